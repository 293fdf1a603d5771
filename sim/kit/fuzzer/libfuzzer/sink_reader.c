/* See sink_reader.h. The checks are those of an ordinary run, and share the exporter's profile. */
#include "sim/kit/fuzzer/libfuzzer/sink_reader.h"

#include "sim/kit/fuzzer/libfuzzer/player.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/run/cluster/plugins.h"
#include "sim/run/run.h"
#include "sim/scenario/sample_scenario.h"
#include "sim/scenario/scenario_load.h"
#include "sim/storage_checks/spot_check.h"

/* In inputs of an exporter with such a sink. */
enum { COST_OF_LISTING = 1, COST_OF_COMMAND = 2, COST_OF_REFERENCE_RUN = 20 };

struct kit_sink_reader {
    const struct kit_target *target;
    struct kit_worker *worker;
    struct sim_scenario alone;
    struct sim_plugin_exporter hosted;
    struct sim_spot_check *check;
};

static const struct sim_offered *fixed_log(const struct sim_cluster_options *cluster) {
    static const struct sim_offered *log;
    if (log == NULL) {
        struct sim_scenario *sample = sim_sample_scenario(cluster);
        log = sim_records_of_sample(sample);
        sim_scenario_free(sample);
    }
    return log;
}

bool kit_sink_reader_open(const struct kit_target *target, struct kit_worker *worker,
                          const struct sim_run_folder *folder,
                          struct kit_sink_reader **ret_reader) {
    struct kit_sink_reader *reader = *ret_reader = sim_must_zeros(sizeof *reader);
    reader->target = target;
    reader->worker = worker;
    reader->alone = *target->source;
    reader->alone.exporters += target->exporter - target->source->exporters;
    reader->alone.exporter_count = reader->alone.cluster.partitions = 1;
    reader->hosted = sim_hosted_exporter(target->exporter, folder, 0);
    struct sim_spot_options options = {
        &reader->alone, &reader->hosted, {.folder = folder->storage, .id = folder->id}, fixed_log};
    reader->check = sim_spot_check_new(options, worker->problem, sizeof worker->problem);
    if (reader->check == NULL) {
        return false;
    }
    worker->may_need_history = sim_spot_check_needs_history(reader->check);
    worker->lists_records = sim_spot_check_lists_records(reader->check);
    return true;
}

void kit_sink_reader_expect_rows(struct kit_sink_reader *reader) {
    sim_spot_check_expect_rows(reader->check);
}

void kit_sink_reader_close(struct kit_sink_reader *reader) {
    if (reader != NULL) {
        sim_spot_check_free(reader->check);
        free((char *)(uintptr_t)reader->hosted.args_json);
        free(reader);
    }
}

/* Reference runs need it too, or the record before it would never be acknowledged. */
static void append_extra(const struct kit_sink_reader *reader, struct kit_life_log *log,
                         struct sim_stand_in *imported) {
    const struct kit_extra *extra = &reader->worker->extra;
    text_view json = {extra->json, strnlen(extra->json, sizeof extra->json)};
    char why[KIT_LIFE_WHY_BYTES];
    if (reader->worker->ledger.last > log->last &&
        kit_life_import(reader->target, json, imported, why)) {
        imported->record.key = extra->key;
        kit_log_take_step(log, &(struct kit_life_step){.verb = KIT_LIFE_RECORD}, &imported->record);
    }
}

/* Returns whether the plugin has had no other record. */
static bool collect_owed(const struct kit_sink_reader *reader, struct sim_offered *owed) {
    static struct kit_life life;
    static struct sim_stand_in imported[KIT_LIFE_STEPS];
    const struct kit_worker *worker = reader->worker;
    struct kit_life_log log = {.last = 0};
    struct sim_stand_in extra = {0};
    struct text converted = {0};
    char why[KIT_LIFE_WHY_BYTES];
    bool is_settled = true;
    kit_life_read(reader->target, (text_view){worker->input, worker->input_len}, &life, &converted,
                  why);
    for (uint32_t i = 0; i < life.count; i++) {
        imported[i].memory = NULL;
        bool is_record = life.steps[i].verb == KIT_LIFE_RECORD &&
                         kit_life_import(reader->target, life.steps[i].json, &imported[i], why);
        kit_log_take_step(&log, &life.steps[i], is_record ? &imported[i].record : NULL);
    }
    append_extra(reader, &log, &extra);
    for (wg_position position = 1; position <= log.last; position++) {
        struct wg_record record = kit_log_record(&log, position);
        if (kit_ledger_owes(&worker->ledger, position)) {
            sim_offered_add(owed, 1, &record);
        } else {
            is_settled &= worker->ledger.marks[position] != KIT_OFFERED;
        }
    }
    for (uint32_t i = 0; i < life.count; i++) {
        free(imported[i].memory);
    }
    free(extra.memory);
    text_free(&converted);
    return is_settled;
}

static void describe_loss(const struct sim_spot_result *result, struct kit_reading *reading) {
    if (result->lost == NULL) {
        reading->ending = KIT_ENDED_BY_LOST_ROWS;
        snprintf(reading->message, sizeof reading->message, "%s", result->difference);
        return;
    }
    reading->ending = KIT_ENDED_BY_LOSS;
    reading->lost = result->lost_count;
    snprintf(reading->message, sizeof reading->message,
             "it acknowledged %s, which is not in its sink (records missing: %zu)%s",
             kit_name_record(&result->lost->record).text, result->lost_count,
             result->is_lost_without_faults
                 ? "; that needs no failure, so if it is a filter, call `skip` or use --selects-by"
                 : "");
}

bool kit_sink_reader_compare(struct kit_sink_reader *reader) {
    const struct sim_exporter_options *exporter = reader->target->exporter;
    struct kit_worker *worker = reader->worker;
    struct sim_offered owed;
    sim_offered_init(&owed, 1, true);
    bool is_settled = collect_owed(reader, &owed);
    struct sim_spot_result result =
        sim_spot_check(reader->check, &owed, is_settled, worker->ledger.clock_ms);
    bool has_command =
        exporter->contents != NULL || exporter->state != NULL || exporter->rows != NULL;
    worker->reading =
        (struct kit_reading){.ending = KIT_ENDED_WELL,
                             .is_conclusive = result.outcome != SIM_UNKNOWN,
                             .cost = (has_command ? COST_OF_COMMAND : COST_OF_LISTING) +
                                     result.reference_runs * COST_OF_REFERENCE_RUN};
    if (result.outcome == SIM_VIOLATED) {
        describe_loss(&result, &worker->reading);
        worker->damaged = result.lost != NULL ? result.lost->record.position : 0;
    }
    sim_offered_done(&owed);
    return result.reference_runs > 0;
}
