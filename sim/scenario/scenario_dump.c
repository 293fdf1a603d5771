/* Writes a scenario by the tables that read it (writer.h). This file names only the keys that need
 * special treatment, and those whose defaults are written out so that a saved scenario does not
 * depend on them. Invariant: loading the text and dumping again gives the same text. */
#include "sim/scenario/scenario_dump.h"

#include "reports/figures/figure_table.h"
#include "sim/base/memory.h"
#include "sim/base/version.h"
#include "sim/run/faults/delay_points.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/bpmn_loading.h"
#include "sim/scenario/load_commands.h"
#include "sim/scenario/caveats.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/load_date.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/load_rewrite.h"
#include "sim/scenario/load_services.h"
#include "sim/scenario/load_storage.h"
#include "sim/scenario/migration.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/writer.h"
#include "sim/scenario/yaml_write.h"
#include "sim/world/spec/stand_in.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/storage.h"
#include "sim/world/spec/trigger_table.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static bool is(const struct sim_field *field, const char *key) {
    return strcmp(field->key, key) == 0;
}

static const struct sim_table *table_of(const struct sim_table *outer, const char *key) {
    const struct sim_field *field = outer->fields;
    while (!is(field, key)) {
        field++;
    }
    return field->table;
}

/* A writer for an entry of a top-level list. */
static struct sim_writer entry_writer(struct sim_copy *copy, const char *always, FILE *out) {
    return (struct sim_writer){
        .copy = copy, .out = out, .indent = 4, .first = "  - ", .always = always};
}

/* A writer for a mapping on one line; the caller closes the brace. */
static struct sim_writer flow_writer(struct sim_copy *copy, const char *always, FILE *out) {
    return (struct sim_writer){.copy = copy, .out = out, .first = "{ ", .always = always};
}

/* A list of the words whose bits are set; nothing if there are none. */
static void put_names(struct sim_writer *writer, const char *key, uint64_t bits,
                      const char *(*name)(uint32_t bit)) {
    if (bits == 0) {
        return;
    }
    FILE *out = sim_write_key(writer, key);
    const char *before = "[";
    for (uint32_t bit = 0; bit < 64; bit++) {
        if ((bits >> bit & 1) != 0) {
            fprintf(out, "%s%s", before, name(bit));
            before = ", ";
        }
    }
    fputc(']', out);
}

/* --- cluster ---------------------------------------------------------------------------------- */

static const char *quirk_name(uint32_t quirk) {
    return wg_quirk_name((enum wg_quirk)quirk);
}

static void put_skip_records(struct sim_writer *writer, const struct sim_cluster_options *cluster) {
    for (uint32_t i = 0; i < cluster->skip_record_count; i++) {
        fprintf(i == 0 ? sim_write_key(writer, "skipRecords") : writer->out, "%s%lld%s",
                i == 0 ? "[" : "", (long long)cluster->skip_records[i],
                i + 1 == cluster->skip_record_count ? "]" : ", ");
    }
}

static void put_free_space(uint64_t bytes, uint32_t share, FILE *out) {
    if (share != 0) {
        sim_write_percent(share, out);
    } else {
        sim_write_size(bytes, out);
    }
}

static void put_date(struct sim_writer *writer, int64_t date_ms) {
    if (date_ms != 0) {
        char *text = sim_date_text(date_ms);
        sim_yaml_write_text(text, sim_write_key(writer, "date"));
        free(text);
    }
}

static bool cluster_key(struct sim_writer *writer, const struct sim_field *field,
                        const void *source) {
    const struct sim_cluster_options *cluster = source;
    if (is(field, "preset")) {
        fputs(field->words->names[cluster->preset], sim_write_key(writer, field->key));
    } else if (is(field, "version")) {
        fprintf(sim_write_key(writer, field->key), cluster->has_version ? "\"%s\"" : "%s",
                sim_version_word(cluster));
    } else if (is(field, "quirks")) {
        put_names(writer, field->key, cluster->quirks, quirk_name);
    } else if (is(field, "brokers")) {
        fprintf(sim_write_key(writer, field->key), "%u", cluster->brokers - cluster->spare_brokers);
    } else if (is(field, "partitions")) {
        fprintf(sim_write_key(writer, field->key), "%u",
                cluster->partitions - cluster->spare_partitions);
    } else if (is(field, "spareBrokers") && cluster->can_change) {
        fprintf(sim_write_key(writer, field->key), "%u", cluster->spare_brokers);
    } else if (is(field, "skipRecords")) {
        put_skip_records(writer, cluster);
    } else if (is(field, "processing")) {
        put_free_space(cluster->min_free_processing, cluster->free_share_processing,
                       sim_write_key(writer, field->key));
    } else if (is(field, "replication")) {
        put_free_space(cluster->min_free_replication, cluster->free_share_replication,
                       sim_write_key(writer, field->key));
    } else if (is(field, "costs")) {
        const char *costs = cluster->production_costs ? "production" : "fast";
        fputs(cluster->zero_costs ? "none" : costs, sim_write_key(writer, field->key));
    } else if (is(field, "date")) {
        put_date(writer, cluster->date_ms);
    } else if (is(field, "deployments")) {
        if (cluster->distribute_deployments) {
            fputs("distributed", sim_write_key(writer, field->key));
        }
    } else {
        return is(field, "backup") && cluster->store.on == 0;
    }
    return true;
}

#define CLUSTER_KEYS                                                                               \
    "brokers partitions replicationFactor behaviour logSegmentSize snapshotChunkSize "             \
    "snapshotPeriod distributionInterval network disk clockSkew"

static void put_cluster(struct sim_copy *copy, FILE *out) {
    bool is_small = copy->scenario->cluster.preset == SIM_PRESET_SMALL;
    struct sim_writer writer = {.copy = copy,
                                .out = out,
                                .indent = 2,
                                .always = is_small ? CLUSTER_KEYS : CLUSTER_KEYS " flowControl",
                                .special = cluster_key};
    struct sim_cluster_options defaults;
    sim_cluster_defaults(&defaults, is_small ? SIM_PRESET_SMALL : SIM_PRESET_ZEEBE,
                         copy->scenario->cluster.version);
    fputs("cluster:", out);
    sim_write_fields(&writer, &sim_cluster_keys, &copy->scenario->cluster, &defaults);
    fputc('\n', out);
}

/* --- processes and workload ------------------------------------------------------------------- */

void sim_scenario_bpmn_name(const struct sim_scenario *scenario, uint32_t process, char *out,
                            size_t size) {
    snprintf(out, size, "%s.%u.bpmn", scenario->name, process + 1);
}

static bool answer_key(struct sim_writer *writer, const struct sim_field *field,
                       const void *source) {
    const struct sim_answer *answer = source;
    if (is(field, "variables") && answer->json != NULL) {
        fputs(answer->json, sim_write_key(writer, field->key));
    }
    return is(field, "variables");
}

static void put_bpmn_keys(struct sim_copy *copy, const struct sim_process *process, FILE *out) {
    if (process->pick != NULL) {
        fputs(", process: ", out);
        sim_yaml_write_text(process->pick, out);
    }
    for (uint32_t i = 0; i < process->answer_count; i++) {
        struct sim_writer writer = flow_writer(copy, "weight", out);
        writer.special = answer_key;
        fputs(i == 0 ? ", answers: [" : ", ", out);
        sim_write_fields(&writer, &sim_answer_keys, &process->answers[i], &(struct sim_answer){0});
        fputs(" }", out);
    }
    fputs(process->answer_count > 0 ? "]" : "", out);
    sim_dump_client_options(copy, process, out);
    fputs(" }\n", out);
}

static void put_processes(struct sim_copy *copy, FILE *out) {
    const struct sim_scenario *scenario = copy->scenario;
    fputs(scenario->process_count == 0 ? "" : "processes:\n", out);
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        if (scenario->processes[i].file != NULL) {
            char name[SIM_BPMN_NAME_ROOM];
            sim_scenario_bpmn_name(scenario, i, name, sizeof name);
            fprintf(out, "  - { bpmn: \"%s\"", name);
            put_bpmn_keys(copy, &scenario->processes[i], out);
        } else if (!scenario->processes[i].stand_in && !scenario->processes[i].is_copy) {
            fprintf(out, "  - %s\n", scenario->processes[i].text);
        }
    }
}

static bool workload_key(struct sim_writer *writer, const struct sim_field *field,
                         const void *source) {
    const struct sim_workload_options *workload = source;
    if (is(field, "process")) {
        sim_yaml_write_text(workload->process == SIM_PROCESS_ONE_TASK
                                ? "one-task"
                                : writer->copy->scenario->processes[workload->process - 1].id,
                            sim_write_key(writer, field->key));
        return true;
    }
    if (is(field, "migrateTo")) {
        if (workload->migration_target != 0 && workload->migrate_to != 0) {
            sim_yaml_write_text(writer->copy->scenario->processes[workload->migrate_to - 1].id,
                                sim_write_key(writer, field->key));
        }
        return true;
    }
    if (is(field, "rate") && workload->ramp == 0) {
        if (workload->rate_per_hour > 0) {
            fprintf(sim_write_key(writer, field->key), "%" PRIu64 "/h", workload->rate_per_hour);
        }
        return true;
    }
    return (is(field, "failures") && writer->nested) || /* `workers` repeats the workload's key */
           (is(field, "burst") && workload->burst_size == 0) ||
           (is(field, "quiet") && workload->quiet_every == 0) ||
           (is(field, "think") && workload->clients == 0);
}

static void put_workloads(struct sim_copy *copy, FILE *out) {
    static const struct sim_workload_options defaults = {.workers = SIM_WORKERS_STANDARD,
                                                         .messages = SIM_MESSAGES_STANDARD};
    for (uint32_t i = 0; i < copy->scenario->workload_count; i++) {
        struct sim_writer writer = flow_writer(copy, "think from failures variables", out);
        writer.special = workload_key;
        fputs(i == 0 ? "workload:\n  - " : "  - ", out);
        sim_write_fields(&writer, &sim_workload_keys, &copy->scenario->workloads[i], &defaults);
        fputs(" }\n", out);
    }
}

/* --- services and exporters ------------------------------------------------------------------- */

static bool service_key(struct sim_writer *writer, const struct sim_field *field,
                        const void *source) {
    const struct sim_service_options *service = source;
    if (is(field, "body") && service->response_body != NULL) {
        sim_yaml_write_text(service->response_body, sim_write_key(writer, field->key));
    }
    if (writer->nested) {
        return is(field, "body");
    }
    if (!sim_service_has_key(service->kind, field->key)) {
        return true;
    }
    if (is(field, "token") && service->token != NULL) {
        sim_yaml_write_hidden(service->token, writer->copy->scenario->secrets,
                              sim_write_key(writer, field->key));
    }
    return is(field, "token");
}

static void put_services(struct sim_copy *copy, FILE *out) {
    for (uint32_t i = 0; i < copy->scenario->service_count; i++) {
        const struct sim_service_options *service = &copy->scenario->services[i];
        struct sim_writer writer = entry_writer(copy, SIM_ALL_KEYS, out);
        writer.special = service_key;
        fputs(i == 0 ? "services:\n" : "", out);
        sim_write_fields(&writer, &sim_service_keys, service, service);
        fputc('\n', out);
    }
}

static void put_paths(struct sim_copy *copy, const struct sim_patterns *paths, FILE *out) {
    for (uint32_t i = 0; i < paths->count; i++) {
        fputs(i == 0 ? "[" : ", ", out);
        if (paths->items[i][0] == '/') {
            sim_copy_write_path(copy, paths->items[i], out);
        } else { /* ${env.NAME} */
            sim_yaml_write_text(paths->items[i], out);
        }
    }
    fputc(']', out);
}

static bool sink_key(struct sim_writer *writer, const struct sim_field *field, const void *source) {
    const struct sim_exporter_options *exporter = source;
    if (is(field, "writesTo") && exporter->writes_to.count > 0) {
        put_paths(writer->copy, &exporter->writes_to, sim_write_key(writer, field->key));
        return true;
    }
    const char *path = is(field, "directory")  ? exporter->place
                       : is(field, "approved") ? exporter->approved
                       : is(field, "history")  ? exporter->history
                       : is(field, "schema")   ? exporter->schema
                                               : NULL;
    if (path != NULL) {
        sim_copy_write_path(writer->copy, path, sim_write_key(writer, field->key));
    }
    return is(field, "directory") || is(field, "approved") || is(field, "history") ||
           is(field, "schema") || (is(field, "latency") && exporter->service != 0);
}

static void put_sink(struct sim_copy *copy, const struct sim_exporter_options *exporter,
                     FILE *out) {
    struct sim_writer writer = flow_writer(
        copy, exporter->sink.has_proxy ? "latency stallLimit reconnectLimit" : "latency", out);
    struct sim_exporter_options defaults;
    writer.special = sink_key;
    sim_exporter_defaults(&defaults);
    fputs("\n    sink: ", out);
    sim_write_fields(&writer, table_of(&sim_exporter_keys, "sink"), exporter, &defaults);
    fputs(" }", out);
    free(defaults.args_json);
}

static void put_code(struct sim_copy *copy, const struct sim_exporter_options *exporter,
                     FILE *out) {
    if (exporter->program_json != NULL) {
        sim_dump_program(exporter, copy, out);
    } else if (exporter->path != NULL) {
        fputs("\n    path: ", out);
        sim_copy_write_path(copy, exporter->path, out);
    } else {
        fputs("\n    type: ", out);
        sim_yaml_write_text(exporter->type, out);
    }
}

/* The keys of an exporter, indented one level deeper. */
static void put_build(struct sim_copy *copy, const struct sim_exporter_options *build, FILE *out) {
    char *text;
    size_t len;
    FILE *keys = sim_must(open_memstream(&text, &len));
    put_code(copy, build, keys);
    fputs("\n    args: ", keys);
    sim_yaml_write_json(build->args_json, copy->scenario->secrets, keys);
    fclose(keys);
    fputs("    build:", out);
    for (size_t i = 0; i < len; i++) {
        fputc(text[i], out);
        fputs(text[i] == '\n' ? "  " : "", out);
    }
    fputc('\n', out);
    free(text);
}

static bool exporter_key(struct sim_writer *writer, const struct sim_field *field,
                         const void *source) {
    (void)writer;
    (void)source;
    return sim_is_listed("id type path sink args", field->key); /* put_exporters has written them */
}

static void put_exporters(struct sim_copy *copy, FILE *out) {
    const struct sim_scenario *scenario = copy->scenario;
    if (scenario->exporters_from != NULL) {
        fputs("exportersFrom: ", out);
        sim_copy_write_path(copy, scenario->exporters_from, out);
        fputc('\n', out);
    }
    fputs(scenario->exporter_count == 0 ? "" : "exporters:\n", out);
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        fputs("  - id: ", out);
        sim_yaml_write_text(exporter->id, out);
        put_code(copy, exporter, out);
        put_sink(copy, exporter, out);
        fputs("\n    args: ", out);
        sim_yaml_write_json(exporter->args_json, scenario->secrets, out);
        struct sim_writer writer = {.copy = copy, .out = out, .indent = 4, .special = exporter_key};
        struct sim_exporter_options defaults = {.isolated = exporter->isolated == 0 &&
                                                            sim_is_isolated_by_default(exporter)};
        sim_write_fields(&writer, &sim_exporter_keys, exporter, &defaults);
        fputc('\n', out);
    }
}

/* --- faults ----------------------------------------------------------------------------------- */

static void put_target(struct sim_writer *writer, uint32_t kind, uint32_t target) {
    const char *role = kind == SIM_TARGET_NODE          ? "broker"
                       : kind == SIM_TARGET_LEADER_OF   ? "leaderOf"
                       : kind == SIM_TARGET_FOLLOWER_OF ? "followerOf"
                                                        : NULL;
    if (role != NULL) {
        fprintf(sim_write_key(writer, "target"), "{ %s: %u }", role, target);
    } else if (kind == SIM_TARGET_ALL || kind == SIM_TARGET_RANDOM) {
        fputs(kind == SIM_TARGET_ALL ? "all" : "random", sim_write_key(writer, "target"));
    }
}

static void put_group(const struct sim_fault_options *fault, uint32_t side, uint32_t brokers,
                      FILE *out) {
    const struct sim_node_set *group = side == 0 ? &fault->group_a : &fault->group_b;
    const char *before = "[";
    for (uint32_t i = 0; i < fault->role_count; i++) {
        const struct sim_group_role *role = &fault->roles[i];
        if (role->group == side) {
            fprintf(out, "%s{ %s: %u }", before,
                    role->kind == SIM_TARGET_LEADER_OF ? "leaderOf" : "followerOf",
                    role->partition);
            before = ", ";
        }
    }
    for (uint32_t node = sim_nodes_next(group, 0); node < SIM_NODES_MAX;
         node = sim_nodes_next(group, node + 1)) {
        fputs(before, out);
        before = ", ";
        if (node == brokers) {
            fputs("clients", out);
        } else {
            fprintf(out, "%u", node);
        }
    }
    fputc(']', out);
}

static void put_between(struct sim_writer *writer, const struct sim_fault_options *fault) {
    if (!sim_nodes_empty(&fault->group_a) || fault->role_count > 0) {
        FILE *out = sim_write_key(writer, "between");
        fputc('[', out);
        put_group(fault, 0, writer->copy->scenario->cluster.brokers, out);
        fputs(", ", out);
        put_group(fault, 1, writer->copy->scenario->cluster.brokers, out);
        fputc(']', out);
    }
}

static void put_param(const struct sim_fault_param *param, uint64_t value, FILE *out) {
    int64_t with_sign = (int64_t)value;
    switch ((enum sim_param_unit)param->unit) {
    case SIM_UNIT_PROBABILITY:
        sim_write_percent(value, out);
        break;
    case SIM_UNIT_DURATION:
        sim_write_duration((wg_time)value, out);
        break;
    case SIM_UNIT_SIZE:
        sim_write_size(value, out);
        break;
    case SIM_UNIT_WORD:
        fputs(param->words[value], out);
        break;
    case SIM_UNIT_SIGNED_DURATION:
        fputs(with_sign < 0 ? "-" : "", out);
        sim_write_duration(with_sign < 0 ? -with_sign : with_sign, out);
        break;
    case SIM_UNIT_PPM:
        fprintf(out, "%" PRId64, with_sign);
        break;
    case SIM_UNIT_NONE:
    case SIM_UNIT_COUNT:
        fprintf(out, "%" PRIu64, value);
        break;
    }
}

static bool fault_key(struct sim_writer *writer, const struct sim_field *field,
                      const void *source) {
    const struct sim_fault_options *fault = source;
    const struct sim_fault_row *row = sim_fault_row(fault->kind);
    if (writer->nested && fault->trigger == SIM_AFTER_PREVIOUS) {
        return !sim_is_listed("previous step delay count every", field->key) ||
               (is(field, "previous") && fault->milestone == SIM_UNRELATED) ||
               (is(field, "step") && fault->after_step == 0) ||
               (is(field, "delay") && fault->delay == 0);
    }
    if (writer->nested) { /* in `after` or `repeat` */
        bool has_record = fault->event == SIM_TRIGGER_RECORD;
        if (is(field, "record") && has_record) {
            fputs(fault->record.name, sim_write_key(writer, field->key));
        }
        return sim_is_listed("record previous step", field->key) ||
               (is(field, "event") && has_record) ||
               (is(field, "exporter") && !sim_trigger_row(fault->event)->of_exporter) ||
               (is(field, "since") && fault->counts_from == SIM_FROM_START) ||
               (is(field, "from") && fault->counts_at == 0) ||
               (is(field, "delay") && fault->delay == 0);
    }
    if (is(field, "fault")) {
        fputs(row->name, sim_write_key(writer, field->key));
    } else if (is(field, "target")) {
        put_target(writer, fault->target_kind, fault->target);
    } else if (is(field, "between")) {
        put_between(writer, fault);
    } else {
        return is(field, fault->trigger == SIM_AT ? "after" : "at") ||
               (is(field, "direction") && row->targets != SIM_TARGETS_LINKS) ||
               (is(field, "exporter") && row->targets != SIM_TARGETS_EXPORTER);
    }
    return true;
}

static void put_fault(struct sim_copy *copy, const struct sim_fault_options *fault, FILE *out) {
    static const struct sim_fault_options defaults = {.exporter = -1};
    const struct sim_fault_param *params = sim_fault_row(fault->kind)->params;
    struct sim_writer writer = entry_writer(copy, "at after direction", out);
    writer.special = fault_key;
    sim_write_fields(&writer, &sim_fault_keys, fault, &defaults);
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
        if (params[i].name != NULL) {
            put_param(&params[i], fault->params[i], sim_write_key(&writer, params[i].name));
        }
    }
    fputc('\n', out);
}

static const char *event_name(uint32_t event) {
    return sim_trigger_row(event)->name;
}

static const char *delay_point_name(uint32_t point) {
    return sim_delay_point_names[point];
}

static bool nemesis_key(struct sim_writer *writer, const struct sim_field *field,
                        const void *source) {
    const struct sim_nemesis_options *nemesis = source;
    if (is(field, "after")) {
        put_names(writer, field->key, nemesis->after, event_name);
    } else if (is(field, "delayPoints")) {
        put_names(writer, field->key, nemesis->delay_points, delay_point_name);
    } else if (is(field, "weights")) {
        fputs("\n  weights:", writer->out);
        for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
            if (nemesis->weights[kind] > 0) {
                fprintf(writer->out, "\n    %s: %u", sim_fault_row(kind)->name,
                        nemesis->weights[kind]);
            }
        }
    }
    return sim_is_listed("after delayPoints weights", field->key);
}

static void put_nemesis(struct sim_copy *copy, FILE *out) {
    static const struct sim_nemesis_options defaults;
    struct sim_writer writer = {
        .copy = copy, .out = out, .indent = 2, .always = "from", .special = nemesis_key};
    fputs("nemesis:", out);
    sim_write_fields(&writer, &sim_nemesis_keys, &copy->scenario->nemesis, &defaults);
    fputc('\n', out);
}

/* --- expectations and steps ------------------------------------------------------------------- */

static void put_amount(enum wg_unit unit, uint64_t value, FILE *out) {
    static const uint32_t units[] = {[WG_UNIT_COUNT] = SIM_UNIT_COUNT,
                                     [WG_UNIT_NS] = SIM_UNIT_DURATION,
                                     [WG_UNIT_BYTES] = SIM_UNIT_SIZE,
                                     [WG_UNIT_PER_MILLION] = SIM_UNIT_PROBABILITY};
    put_param(&(struct sim_fault_param){.unit = units[unit]}, value, out);
}

static bool expect_key(struct sim_writer *writer, const struct sim_field *field,
                       const void *source) {
    const struct sim_expect_options *expect = source;
    if (is(field, "that")) {
        fputs(sim_expect_kinds.names[expect->kind], sim_write_key(writer, field->key));
    } else if (field->shape == SIM_SHAPE_FIGURE) {
        fputs(expect->figure, sim_write_key(writer, field->key));
    } else if (is(field, "json")) {
        if (expect->json != NULL) {
            sim_yaml_write_json(expect->json, writer->copy->scenario->secrets,
                                sim_write_key(writer, field->key));
        }
    } else if (field->shape == SIM_SHAPE_AMOUNT) {
        uint64_t value = is(field, "min") ? expect->min : expect->max;
        if (value != UINT64_MAX) {
            put_amount(wg_figure_named(expect->figure)->unit, value,
                       sim_write_key(writer, field->key));
        }
    } else if (is(field, "at")) {
        fputs(expect->at_peak ? "peak" : "end", sim_write_key(writer, field->key));
    } else {
        return is(field, "per") && expect->kind == SIM_EXPECT_LOG_BYTES; /* has only one value */
    }
    return true;
}

static void put_expect(struct sim_copy *copy, const struct sim_expect_options *expect, FILE *out) {
    static const struct sim_expect_options defaults;
    struct sim_writer writer = entry_writer(copy, "min max blame status", out);
    writer.special = expect_key;
    sim_write_fields(&writer, sim_expect_keys(expect->kind), expect, &defaults);
    fputc('\n', out);
}

static void put_tolerate(struct sim_copy *copy, const struct sim_tolerate_options *tolerate,
                         FILE *out) {
    struct sim_writer writer = entry_writer(copy, SIM_ALL_KEYS, out);
    sim_write_fields(&writer, &sim_tolerate_keys, tolerate, tolerate);
    fputc('\n', out);
}

static bool step_key(struct sim_writer *writer, const struct sim_field *field, const void *source) {
    const struct sim_step_options *step = source;
    if (is(field, step->follows ? "at" : "after") || (is(field, "delay") && step->delay == 0) ||
        (is(field, "previous") && step->milestone == SIM_UNRELATED) ||
        (is(field, "fault") && step->after_fault == 0)) {
        return true;
    }
    if (is(field, "target") && step->exporter < 0 && step->action != SIM_STEP_EXPORTER_STATUS &&
        step->action < SIM_STEP_REQUEST && !sim_step_is_of_backups(step->action)) {
        put_target(writer, step->target_kind, step->target);
    }
    return is(field, "target") || (is(field, "source") && step->action != SIM_STEP_COPY_SINK);
}

void sim_scenario_dump_step(const struct sim_scenario *scenario, uint32_t index, FILE *out) {
    static const struct sim_step_options defaults;
    struct sim_copy copy = {.scenario = scenario};
    struct sim_writer writer =
        entry_writer(&copy, scenario->steps[index].waits ? "at after waitFor" : "at after", out);
    writer.special = step_key;
    fputs(index == 0 ? "steps:\n" : "", out);
    sim_write_fields(&writer, &sim_step_keys, &scenario->steps[index], &defaults);
    fputc('\n', out);
}

/* --- the scenario ----------------------------------------------------------------------------- */

/* The keys that sim_scenario_dump_into writes itself, in an order that suits readers. */
#define SECTIONS                                                                                   \
    "apiVersion writtenFor name question cluster processes workload services exporters "           \
    "exportersFrom records rewrite faults nemesis expect tolerate caveats budget origin steps"

static bool top_key(struct sim_writer *writer, const struct sim_field *field, const void *source) {
    const struct sim_scenario *scenario = source;
    if (writer->nested) {
        return (is(field, "finding") && scenario->finding_seed == 0) ||
               (is(field, "replays") && scenario->finding_replays == 0);
    }
    writer->first = "\n";
    if (is(field, "anyMoment")) {
        FILE *out = sim_write_key(writer, field->key);
        if (scenario->any_moment > 0) {
            sim_write_duration(scenario->any_moment, out);
        } else {
            fputs(scenario->has_any_phase ? "timers" : "off", out);
        }
        return true;
    }
    return sim_is_listed(SECTIONS, field->key) || field->read == sim_read_extends ||
           (is(field, "verify") && scenario->verify == sim_default_verify(scenario) &&
            scenario->verify == SIM_VERIFY_FULL);
}

static void put_settings(struct sim_copy *copy, FILE *out) {
    static const struct sim_scenario defaults;
    struct sim_writer writer = {
        .copy = copy, .out = out, .always = "verify seeds", .special = top_key};
    fprintf(out, "budget: %s", copy->scenario->budget_exceed ? "exceed" : "keep");
    sim_write_fields(&writer, &sim_top_keys, copy->scenario, &defaults);
    fputc('\n', out);
}

void sim_scenario_dump(const struct sim_scenario *scenario, FILE *out) {
    sim_scenario_dump_into(scenario, NULL, out);
}

void sim_scenario_dump_into(const struct sim_scenario *scenario, const char *folder, FILE *out) {
    struct sim_copy copy = {.scenario = scenario, .folder = folder};
    fputs("apiVersion: " SIM_SCENARIO_API "\n" SIM_WRITTEN_FOR ": " CLI_VERSION "\nname: ", out);
    sim_yaml_write_text(scenario->name, out);
    fputc('\n', out);
    if (scenario->description != NULL) {
        fputs("question: ", out);
        sim_yaml_write_text(scenario->description, out);
        fputc('\n', out);
    }
    put_cluster(&copy, out);
    put_processes(&copy, out);
    put_workloads(&copy, out);
    put_services(&copy, out);
    put_exporters(&copy, out);
    sim_dump_records(scenario, out);
    sim_rewrites_dump(scenario->rewrites, out);
    fputs(scenario->fault_count == 0 ? "" : "faults:\n", out);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        put_fault(&copy, &scenario->faults[i], out);
    }
    if (scenario->nemesis.on) {
        put_nemesis(&copy, out);
    }
    fputs(scenario->expect_count == 0 ? "" : "expect:\n", out);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        put_expect(&copy, &scenario->expects[i], out);
    }
    fputs(scenario->tolerate_count == 0 ? "" : "tolerate:\n", out);
    for (uint32_t i = 0; i < scenario->tolerate_count; i++) {
        put_tolerate(&copy, &scenario->tolerates[i], out);
    }
    fputs(scenario->caveat_count == 0 ? "" : "caveats:\n", out);
    for (uint32_t i = 0; i < scenario->caveat_count; i++) {
        sim_write_caveat(&scenario->caveats[i], out);
    }
    put_settings(&copy, out);
    sim_copy_write_origin(&copy, out);
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        sim_scenario_dump_step(scenario, i, out);
        if (scenario->steps[i].build != NULL) {
            put_build(&copy, scenario->steps[i].build, out);
        }
    }
}

/* Inlined, it causes a false -Wdangling-pointer warning with gcc -O3. */
__attribute__((noinline)) char *sim_scenario_text(const struct sim_scenario *scenario,
                                                  const char *folder) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    sim_scenario_dump_into(scenario, folder, out);
    fclose(out);
    return text;
}
