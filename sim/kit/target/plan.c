/* From a plan to a scenario. */
#include "sim/kit/target/plan.h"

#include "sim/base/version.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/kit/target/fitting.h"
#include "sim/kit/target/variant_args.h"
#include "sim/scenario/load_date.h"
#include "sim/scenario/load_rewrite.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/migration.h"
#include "sim/scenario/scenario_load.h"
#include "sim/world/spec/stand_in.h"
#include "sim/world/spec/storage.h"

#include <stdlib.h>
#include <sys/param.h>

void kit_plan_done(struct kit_plan *plan) {
    json_decref(plan->keys);
    json_decref(plan->records);
    free(plan->bpmn);
    json_decref(plan->rewrite);
    *plan = (struct kit_plan){0};
}

const char *kit_fault_for(const struct kit_target *target, const char *fault) {
    bool is_service = target->exporter->service != 0;
    if (strcmp(fault, "sink.down") == 0) {
        return is_service ? "service.refused" : kit_target_has_files(target) ? "file.error" : fault;
    }
    return is_service && strcmp(fault, "sink.slow") == 0 ? "service.slow" : fault;
}

static void fit_entries(json_t *list, const struct kit_target *target) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *entry = json_array_get(list, i);
        const char *fault = kit_fault_for(target, kit_text_in(entry, "fault"));
        /* An outage of a neighbour would keep records from the exporter under test. */
        if (strcmp(fault, "sink.down") == 0 ||
            strcmp(kit_text_in(entry, "exporter"), "tested") == 0) {
            json_object_set_new(entry, "exporter", kit_quoted(target->exporter->id));
        }
        if (*fault != '\0') {
            json_object_set_new(entry, "fault", json_string(fault));
        }
    }
}

static void add_exporters(json_t *document, const struct kit_plan *plan,
                          const struct kit_target *target) {
    kit_merge(document, json_deep_copy(plan->exporter != NULL ? plan->exporter : target->setup));
    json_t *tested = kit_entry(document, "exporters", 0);
    if (plan->may_store_nothing && target->exporter->sink.lists_records &&
        target->exporter->selects_by.count == 0) {
        KIT_SET(tested, "sink: { selectsBy: [" SIM_ALWAYS_SELECTABLE "] }");
    }
    if (plan->variant != NULL) {
        json_object_set_new(tested, "args", kit_variant_args(target, plan->variant));
    }
    if (plan->neighbour != NULL) {
        KIT_ADD(document, "exporters", "id: its-neighbour, type: faulty, args: { %s }",
                plan->neighbour);
    }
}

/* The scenario must give the same records on another day. */
static void add_date(json_t *document, const struct kit_plan *plan,
                     const struct kit_target *target) {
    const json_t *sink = json_object_get(kit_entry(document, "exporters", 0), "sink");
    bool is_for_approval =
        plan->exporter != NULL && (sink == NULL || json_object_get(sink, "approved") != NULL);
    int64_t date_ms = kit_target_date(target);
    if (date_ms != 0 && !is_for_approval) {
        char *date = sim_date_text(date_ms);
        KIT_SET(document, "cluster: { date: '%s' }", date);
        free(date);
    }
}

static json_t *document_of(const struct kit_plan *plan, const struct kit_target *target,
                           const char *name) {
    json_t *document = json_pack("{ssssss}", "apiVersion", SIM_SCENARIO_API, SIM_WRITTEN_FOR,
                                 CLI_VERSION, "name", name);
    add_exporters(document, plan, target);
    /* Its short runs must fill segments, and its faults aim at certain moments. */
    KIT_SET(document, "cluster: { preset: small, costs: fast, version: '%s' }, anyMoment: off",
            sim_version_word(&target->source->cluster));
    if (target->source->cluster.job_completed_variables != 0) {
        KIT_SET(document, "cluster: { includeVariablesInJobCompletedEvent: true }");
    }
    add_date(document, plan, target);
    kit_merge(document, json_deep_copy(plan->keys));
    if (plan->exporter == NULL && json_array_size(plan->rewrite) == 0) {
        kit_fit_load(document, target);
    }
    if (plan->follows_flushes) {
        kit_fit_times(document, target);
    }
    for (size_t i = 0; plan->bpmn != NULL && kit_entry(document, "processes", i) != NULL; i++) {
        if (json_object_get(kit_entry(document, "processes", i), "bpmn") != NULL) {
            KIT_SET(kit_entry(document, "processes", i), "bpmn: %s.yaml" KIT_PLAN_BPMN, name);
        }
    }
    fit_entries(json_object_get(document, "faults"), target);
    fit_entries(json_object_get(document, "steps"), target);
    fit_entries(json_object_get(document, "tolerate"), target);
    return plan->checks_leaks ? KIT_SET(document, "leaks: check") : document;
}

static void put_rewrite(const json_t *list, FILE *out) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *each = json_array_get(list, i);
        struct sim_rewrite change = {
            .kind = (uint32_t)json_integer_value(json_object_get(each, "kind")),
            .except_first = (uint32_t)json_integer_value(json_object_get(each, "except")),
            .name = (char *)(uintptr_t)json_string_value(json_object_get(each, "name")),
            .json = sim_must(json_dumps(json_object_get(each, "value"), JSON_ENCODE_ANY))};
        fputs(i == 0 ? "rewrite:\n" : "", out);
        sim_rewrite_dump(&change, out);
        free(change.json);
    }
}

static void put_record(const json_t *record, uint64_t from, FILE *out, size_t *bytes) {
    char *json = sim_must(json_dumps(record, JSON_ENSURE_ASCII));
    fputs(*bytes == 0 ? "records:\n" : "", out);
    sim_stand_in_dump(from, json, true, out);
    *bytes += strlen(json);
    free(json);
}

/* So that most batches have one. A usual load gives the exporter about 24 records a second. */
static void put_set_aside(const struct kit_plan *plan, const struct kit_target *target, FILE *out) {
    enum { ONE_IN = 8, EACH_SECOND = 3, MOST = 200, MOST_BYTES = 1 << 20 };
    const char *until = kit_text_in(kit_entry(plan->keys, "workload", 0), "until");
    int64_t count = EACH_SECOND * (sim_quantity_value(&sim_durations, until) / WG_SECOND + 1);
    uint64_t step = ONE_IN * target->steady->committed / target->steady_records;
    for (size_t i = 0, bytes = 0; (int64_t)i < MIN(count, MOST) && bytes < MOST_BYTES; i++) {
        put_record(json_array_get(target->set_aside, i % json_array_size(target->set_aside)),
                   i * step + step / 2, out, &bytes);
    }
}

char *kit_plan_scenario(const struct kit_plan *plan, const struct kit_target *target,
                        const char *name) {
    json_t *document = document_of(plan, target, name);
    char *beginning = kit_document_text(document);
    struct text text = {0};
    FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
    fputs(beginning, out);
    free(beginning);
    json_decref(document);
    put_rewrite(plan->rewrite, out);
    for (size_t i = 0, bytes = 0; i < json_array_size(plan->records); i++) {
        put_record(json_array_get(plan->records, i), i == 0 ? plan->records_from : 0, out, &bytes);
    }
    if (json_array_size(plan->records) == 0 && plan->follows_flushes && target->set_aside != NULL) {
        put_set_aside(plan, target, out);
    }
    fclose(out);
    return text.ptr;
}
