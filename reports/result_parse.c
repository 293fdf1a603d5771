/* A run from its JSON object: what a worker wrote is read by its parent, which trusts nothing. */
#include "reports/fields.h"
#include "reports/figures/accounting.h"
#include "reports/figures/availability.h"
#include "reports/figures/cluster_changes.h"
#include "reports/findings/evidence.h"
#include "reports/moment.h"
#include "reports/result_json.h"
#include "reports/figures/figures.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/limits.h"
#include "reports/verdict/not_checked.h"
#include "reports/scenario_line.h"
#include "reports/figures/step_times.h"
#include "reports/verdict/steps.h"
#include "reports/findings/stored_violation.h"
#include "reports/text.h"
#include "reports/figures/usage.h"
#include "reports/verdict/untested.h"
#include "reports/verdict/warnings.h"
#include "sim/base/memory.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static char *text_of(const json_t *object, const char *key) {
    const char *text = json_string_value(json_object_get(object, key));
    return text == NULL ? NULL : sim_must_copy(text);
}

static uint64_t number_of(const json_t *object, const char *key) {
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

static uint64_t hex_of(const json_t *object, const char *key) {
    const char *text = json_string_value(json_object_get(object, key));
    return text == NULL ? 0 : strtoull(text, NULL, 16);
}

/* A zeroed element for each entry of the list, NULL for none. */
static void *elements(const json_t *list, size_t size, uint32_t *ret_count) {
    size_t count = json_array_size(list);
    *ret_count = (uint32_t)count;
    return count == 0 ? NULL : sim_must(calloc(count, size));
}

static void parse_reason(const json_t *object, struct wg_result_violation *violation) {
    violation->reason = text_of(object, "reason");
    if (violation->reason == NULL) {
        wg_violation_derive_fields(violation);
        return;
    }
    violation->position = (int64_t)number_of(object, "position");
    violation->index = (int64_t)number_of(object, "index");
    violation->record_type = text_of(object, "record_type");
    violation->line = wg_line_from_json(object);
    violation->cause = text_of(object, "cause");
    violation->defect_of = violation->cause == NULL ? NULL : text_of(object, "defect_of");
    violation->location = text_of(object, "location");
    violation->table = text_of(object, "table");
    violation->key = text_of(object, "key");
    violation->column = text_of(object, "column");
    violation->field = text_of(object, "field");
    violation->role = text_of(object, "role");
    violation->row = text_of(object, "row");
    violation->rows = number_of(object, "rows");
    violation->count = number_of(object, "count");
    violation->bound =
        (struct wg_result_bound){text_of(object, "subject"), text_of(object, "unit"),
                                 number_of(object, "value"), number_of(object, "limit"),
                                 text_of(object, "leading_cause")};
}

static void parse_violations(const json_t *list, struct wg_run_result *result) {
    result->violations = elements(list, sizeof *result->violations, &result->violation_count);
    for (uint32_t i = 0; i < result->violation_count; i++) {
        const json_t *object = json_array_get(list, i);
        result->violations[i] = (struct wg_result_violation){
            .invariant = text_of(object, "invariant"),
            .blame = text_of(object, "blame"),
            .message = text_of(object, "message"),
            .at_ns = (int64_t)number_of(object, "at_ns"),
            .partition = (uint32_t)number_of(object, "partition"),
            .exporter = text_of(object, "exporter"),
            .expected = json_is_true(json_object_get(object, "expected")),
            .tolerated = text_of(object, "tolerated"),
        };
        parse_reason(object, &result->violations[i]);
    }
}

static struct wg_result_not_checked *parse_not_checked(const json_t *list, uint32_t *ret_count) {
    struct wg_result_not_checked *entries = elements(list, sizeof *entries, ret_count);
    for (uint32_t i = 0; i < *ret_count; i++) {
        const json_t *object = json_array_get(list, i);
        entries[i] = (struct wg_result_not_checked){
            .check = text_of(object, "check"),
            .code = sim_unchecked_find(json_string_value(json_object_get(object, "code"))),
            .reason = text_of(object, "reason"),
            .exporter = text_of(object, "exporter"),
            .count = number_of(object, "count"),
            .evaluations = number_of(object, "evaluations"),
        };
    }
    return entries;
}

static uint64_t part_of(uint64_t whole, const json_t *object, const char *key) {
    uint64_t part = number_of(object, key);
    return part < whole ? part : whole;
}

static void parse_cluster(const json_t *object, struct wg_result_cluster *cluster) {
    const char *written_for = json_string_value(json_object_get(object, "written_for"));
    if (json_is_object(object)) {
        cluster->version = sim_must_copy(wg_text_field(object, "version"));
        cluster->preset = sim_must_copy(wg_text_field(object, "preset"));
        cluster->written_for = written_for != NULL ? sim_must_copy(written_for) : NULL;
    }
}

static void parse_scope(const json_t *object, struct wg_run_result *result) {
    parse_cluster(json_object_get(object, "cluster"), &result->cluster);
    const json_t *caveats = json_object_get(object, "caveats");
    result->warnings = wg_warnings_from_json(json_object_get(object, "warnings"));
    wg_add_missing_codes(result);
    wg_untested_from_json(json_object_get(object, "untested"), result);
    wg_moments_from_json(json_object_get(object, "moments"), result);
    wg_actions_from_json(json_object_get(object, "actions"), result);
    result->scenario_end_ns = (int64_t)number_of(object, "scenario_end_ns");
    result->added_records = part_of(result->committed, json_object_get(object, "records"), "added");
    result->caveats = elements(caveats, sizeof *result->caveats, &result->caveat_count);
    for (uint32_t i = 0; i < result->caveat_count; i++) {
        const char *text = json_string_value(json_array_get(caveats, i));
        result->caveats[i] = sim_must_copy(text == NULL ? "" : text);
    }
}

static void parse_exports(const json_t *list, struct wg_run_result *result) {
    result->exports = elements(list, sizeof *result->exports, &result->export_count);
    for (uint32_t i = 0; i < result->export_count; i++) {
        const json_t *object = json_array_get(list, i);
        struct wg_result_export *export = &result->exports[i];
        export->exporter = text_of(object, "exporter");
        export->partition = (uint32_t)number_of(object, "partition");
        char *sink = text_of(object, "sink"); /* results of 0.1.0 have none */
        export->sink = sink == NULL || wg_sink_find(sink) < 0 ? 0 : (uint32_t)wg_sink_find(sink);
        free(sink);
        export->stored = number_of(object, "stored");
        export->stored_again = number_of(object, "stored_again");
        export->accepted = number_of(object, "accepted");
        export->delivered = number_of(object, "delivered");
        export->duplicates = number_of(object, "count");
        export->bursts = number_of(object, "bursts");
        export->longest_burst = number_of(object, "longest_burst");
        export->largest_backlog = number_of(object, "largest_backlog");
        const json_t *added = json_object_get(object, "added");
        export->added.delivered = part_of(export->delivered, added, "delivered");
        export->added.duplicates = part_of(export->duplicates, added, "count");
        export->added.stored = part_of(export->stored, added, "stored");
        export->added.stored_again = part_of(export->stored_again, added, "stored_again");
        const json_t *lost = json_object_get(object, "lost");
        export->lost = (struct wg_result_loss){.count = number_of(lost, "count"),
                                               .acknowledged = number_of(lost, "acknowledged"),
                                               .first = (int64_t)number_of(lost, "first"),
                                               .last = (int64_t)number_of(lost, "last")};
        const json_t *causes = json_object_get(object, "causes");
        for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
            const char *name = wg_cause_name(cause);
            export->causes[cause] = name == NULL ? 0 : number_of(causes, name);
        }
    }
}

static void parse_figures(const json_t *list, struct wg_run_result *result) {
    uint32_t count;
    if (json_object_get(json_array_get(list, 0), "figures") == NULL) {
        return; /* written by an earlier version */
    }
    result->export_figures = elements(list, sizeof *result->export_figures, &count);
    for (uint32_t i = 0; i < count; i++) {
        result->export_figures[i] = wg_figures_from_json(json_array_get(list, i));
    }
}

static void parse_latencies(const json_t *list, struct wg_run_result *result) {
    result->latencies = elements(list, sizeof *result->latencies, &result->latency_count);
    for (uint32_t i = 0; i < result->latency_count; i++) {
        const json_t *object = json_array_get(list, i);
        const char *until = json_string_value(json_object_get(object, "until"));
        const json_t *incidents = json_object_get(object, "incidents");
        result->latencies[i] = (struct wg_result_latency){
            .exporter = text_of(object, "exporter"),
            .unseen = until != NULL && strcmp(until, "acknowledged") == 0,
            .records = number_of(object, "records"),
            .median_ns = (int64_t)number_of(object, "median_ns"),
            .p99_ns = (int64_t)number_of(object, "p99_ns"),
            .max_ns = (int64_t)number_of(object, "max_ns"),
            .histogram = text_of(object, "histogram"),
            .incidents = number_of(incidents, "marked"),
            .unmarked_incidents = number_of(incidents, "unmarked"),
            .incident_max_ns = (int64_t)number_of(incidents, "max_ns"),
        };
    }
}

static struct wg_result_peak parse_peak(const json_t *replica) {
    const json_t *peak = json_object_get(replica, "peak");
    return (struct wg_result_peak){
        .known = peak != NULL,
        .at_ns = (int64_t)number_of(peak, "at_ns"),
        .used_bytes = number_of(json_object_get(replica, "used_bytes"), "peak"),
        .held_bytes = number_of(peak, "held_bytes"),
        .held_by = text_of(peak, "held_by"),
        .outdated_bytes = number_of(peak, "outdated_positions_bytes"),
        .unsaved_bytes = number_of(peak, "continuous_backup_bytes"),
        .removed = json_is_true(json_object_get(peak, "removed_from_configuration")),
        .paused = json_is_true(json_object_get(peak, "paused")),
        .backup = json_is_true(json_object_get(peak, "backup")),
    };
}

static void parse_retention(const json_t *list, struct wg_run_result *result) {
    result->retention = elements(list, sizeof *result->retention, &result->retention_count);
    for (uint32_t i = 0; i < result->retention_count; i++) {
        const json_t *object = json_array_get(list, i);
        const json_t *bytes = json_object_get(object, "log_bytes");
        const json_t *lowest = json_object_get(object, "lowest_exporter_position");
        result->retention[i] = (struct wg_result_retention){
            .broker = (uint32_t)number_of(object, "broker"),
            .partition = (uint32_t)number_of(object, "partition"),
            .log_bytes_peak = number_of(bytes, "peak"),
            .log_bytes_final = number_of(bytes, "final"),
            .lowest_exporter_position =
                json_is_integer(lowest) ? json_integer_value(lowest) : INT64_MAX,
            .held_by = text_of(object, "held_by"),
            .used_bytes_final = number_of(json_object_get(object, "used_bytes"), "final"),
            .peak = parse_peak(object),
        };
    }
}

static uint64_t *parse_numbers(const json_t *list, uint32_t *ret_count) {
    uint64_t *numbers = elements(list, sizeof *numbers, ret_count);
    for (uint32_t i = 0; i < *ret_count; i++) {
        numbers[i] = (uint64_t)json_integer_value(json_array_get(list, i));
    }
    return numbers;
}

static struct wg_result_counter *parse_counters(json_t *object, uint32_t *ret_count) {
    size_t count = json_object_size(object);
    struct wg_result_counter *counters =
        count == 0 ? NULL : sim_must(calloc(count, sizeof *counters));
    *ret_count = 0;
    *ret_count = 0;
    const char *name;
    json_t *value;
    json_object_foreach(object, name, value) {
        struct wg_result_counter *counter = &counters[(*ret_count)++];
        counter->name = sim_must_copy(name);
        counter->value = (uint64_t)json_integer_value(value);
    }
    return counters;
}

static void parse_answers(const json_t *list, struct wg_run_result *result) {
    result->answers = elements(list, sizeof *result->answers, &result->answer_count);
    for (uint32_t i = 0; i < result->answer_count; i++) {
        const json_t *object = json_array_get(list, i);
        const json_t *broker = json_object_get(object, "broker");
        result->answers[i] = (struct wg_result_answer){
            .step = (uint32_t)number_of(object, "step"),
            .action = text_of(object, "do"),
            .request = text_of(object, "request"),
            .broker = json_is_integer(broker) ? (int32_t)json_integer_value(broker) : -1,
            .asked_ns = (int64_t)number_of(object, "asked_ns"),
            .at_ns = (int64_t)number_of(object, "at_ns"),
            .status = (uint32_t)number_of(object, "status"),
            .body = text_of(object, "body"),
            .body_bytes = number_of(object, "body_bytes"),
            .times = (uint32_t)number_of(object, "times"),
        };
    }
}

static void parse_logs(const json_t *list, struct wg_run_result *result) {
    result->logs = elements(list, sizeof *result->logs, &result->log_count);
    for (uint32_t i = 0; i < result->log_count; i++) {
        const json_t *object = json_array_get(list, i);
        result->logs[i] = (struct wg_result_log){
            .exporter = text_of(object, "exporter"),
            .level = text_of(object, "level"),
            .text = text_of(object, "text"),
            .broker = (uint32_t)number_of(object, "broker"),
            .partition = (uint32_t)number_of(object, "partition"),
            .first_ns = (int64_t)number_of(object, "first_ns"),
            .at_ns = (int64_t)number_of(object, "at_ns"),
            .times = number_of(object, "times"),
        };
    }
}

static void parse_hits(const json_t *list, struct wg_run_result *result) {
    result->hits = elements(list, sizeof *result->hits, &result->hit_count);
    for (uint32_t i = 0; i < result->hit_count; i++) {
        const json_t *object = json_array_get(list, i);
        result->hits[i] = (struct wg_result_hit){
            .fault = text_of(object, "fault"),
            .exporter = text_of(object, "exporter"),
            .call = text_of(object, "call"),
            .operation = text_of(object, "operation"),
            .partition = (uint32_t)number_of(object, "partition"),
            .at_ns = (int64_t)number_of(object, "at_ns"),
        };
    }
}

static void parse_observations(const json_t *object, struct wg_run_result *result) {
    parse_hits(json_object_get(object, "fault_hits"), result);
    parse_logs(json_object_get(object, "logs"), result);
    result->evidence = wg_evidence_from_json(json_object_get(object, "evidence"));
}

/* Writers rely on these texts. */
static bool has_names(const struct wg_run_result *result) {
    bool good = true;
    for (uint32_t i = 0; i < result->violation_count; i++) {
        good = good && result->violations[i].invariant != NULL &&
               result->violations[i].blame != NULL;
    }
    for (uint32_t i = 0; i < result->not_checked_count; i++) {
        const struct wg_result_not_checked *entry = &result->not_checked[i];
        good = good && entry->check != NULL && entry->reason != NULL;
    }
    for (uint32_t i = 0; i < result->excused_count; i++) {
        good = good && result->excused[i].check != NULL && result->excused[i].reason != NULL;
    }
    for (uint32_t i = 0; i < result->export_count; i++) {
        good = good && result->exports[i].exporter != NULL;
    }
    for (uint32_t i = 0; i < result->latency_count; i++) {
        good = good && result->latencies[i].exporter != NULL;
    }
    for (uint32_t i = 0; i < result->log_count; i++) {
        const struct wg_result_log *line = &result->logs[i];
        good = good && line->exporter != NULL && line->level != NULL && line->text != NULL;
    }
    for (uint32_t i = 0; i < result->hit_count; i++) {
        const struct wg_result_hit *hit = &result->hits[i];
        good = good && hit->fault != NULL && hit->exporter != NULL && hit->call != NULL &&
               hit->operation != NULL;
    }
    return good;
}

bool wg_run_result_from_json(const json_t *object, struct wg_run_result *ret_result) {
    *ret_result = (struct wg_run_result){0};
    const char *verdict = json_string_value(json_object_get(object, "verdict"));
    int number = verdict == NULL ? -1 : wg_verdict_find(verdict);
    if (number < 0 || !json_is_integer(json_object_get(object, "seed"))) {
        return false;
    }
    const json_t *records = json_object_get(object, "records");
    const json_t *bytes = json_object_get(object, "log_bytes");
    *ret_result = (struct wg_run_result){
        .scenario = text_of(object, "scenario"),
        .scenario_path = text_of(object, "path"),
        .seed = number_of(object, "seed"),
        .verdict = (enum wg_verdict)number,
        .error = text_of(object, "error"),
        .sink_model = text_of(object, "sink_model"),
        .sink_tables = wg_sink_tables_from_json(json_object_get(object, "sink_tables")),
        .hash = hex_of(object, "hash"),
        .claim_hash = hex_of(object, "claim_hash"),
        .sim_ns = (int64_t)number_of(object, "sim_ns"),
        .events = number_of(object, "events"),
        .committed = number_of(records, "committed"),
        .exported = number_of(records, "exported"),
        .duplicates = number_of(records, "duplicates"),
        .log_bytes_peak = number_of(bytes, "peak"),
        .log_bytes_final = number_of(bytes, "final"),
        .drawn = json_is_true(json_object_get(object, "drawn")),
        .is_skipped_on_request = json_is_true(json_object_get(object, "skipped_on_request")),
        .more_skipped = (uint32_t)number_of(object, "more_skipped"),
        .retries = (uint32_t)number_of(object, "retries"),
        .retries_alike = (uint32_t)number_of(object, "retries_alike"),
        .logs_dropped = number_of(object, "logs_dropped"),
        .question = text_of(object, "question"),
        .stopped = text_of(object, "stopped"),
        .replay = text_of(object, "replay"),
    };
    parse_violations(json_object_get(object, "violations"), ret_result);
    wg_limits_from_json(json_object_get(object, "limits"), ret_result);
    ret_result->not_checked =
        parse_not_checked(json_object_get(object, "not_checked"), &ret_result->not_checked_count);
    ret_result->excused =
        parse_not_checked(json_object_get(object, "excused"), &ret_result->excused_count);
    parse_exports(json_object_get(object, "duplicates"), ret_result);
    parse_figures(json_object_get(object, "duplicates"), ret_result);
    parse_latencies(json_object_get(object, "latency"), ret_result);
    parse_retention(json_object_get(object, "retention"), ret_result);
    ret_result->accounting = wg_accounting_from_json(json_object_get(object, "accounting"));
    ret_result->usage = wg_usage_from_json(json_object_get(object, "usage"));
    ret_result->availability = wg_availability_from_json(json_object_get(object, "availability"));
    ret_result->counters = parse_counters(json_object_get(object, "counters"), &ret_result->counter_count);
    ret_result->coverage =
        parse_counters(json_object_get(object, "coverage"), &ret_result->coverage_count);
    ret_result->metrics =
        parse_counters(json_object_get(object, "metrics"), &ret_result->metric_count);
    parse_answers(json_object_get(object, "answers"), ret_result);
    wg_change_costs_from_json(json_object_get(object, "cluster_changes"), ret_result);
    wg_step_issues_from_json(json_object_get(object, "step_issues"), ret_result);
    wg_step_times_from_json(json_object_get(object, "step_times"), ret_result);
    parse_scope(object, ret_result);
    parse_observations(object, ret_result);
    ret_result->situations =
        parse_numbers(json_object_get(object, "situations"), &ret_result->situation_count);
    ret_result->judged =
        parse_numbers(json_object_get(object, "judged"), &ret_result->judged_count);
    if (!has_names(ret_result)) {
        wg_run_result_done(ret_result);
        return false;
    }
    return true;
}

bool wg_run_result_from_line(const char *line, size_t len, struct wg_run_result *ret_result) {
    json_t *object = json_loadb(line, len, JSON_REJECT_DUPLICATES, NULL);
    bool good = object != NULL && wg_run_result_from_json(object, ret_result);
    json_decref(object);
    return good;
}
