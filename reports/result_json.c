/* The members of a run and of its simpler parts, in the order of their keys in JSON. The names are
 * documented; new ones may be added, and none may change. What is read is not trusted. */
#include "reports/result_json.h"

#include "reports/fields.h"
#include "reports/figures/figures.h"
#include "reports/findings/evidence.h"
#include "reports/stored/members.h"
#include "reports/stored/upgrade.h"
#include "reports/text.h"
#include "reports/verdict/limits.h"
#include "sim/base/memory.h"
#include "sim/base/offload.h"

#include <stdlib.h>

json_t *wg_json_text(const char *text) {
    if (text == NULL) {
        return json_null();
    }
    size_t len = strlen(text);
    char *clean = sim_must_alloc(len * 3 + 1);
    size_t used = 0;
    for (size_t i = 0; i < len;) {
        size_t n = wg_utf8_length(text + i, len - i);
        memcpy(clean + used, n == 0 ? "\xef\xbf\xbd" : text + i, n == 0 ? 3 : n);
        used += n == 0 ? 3 : n;
        i += n == 0 ? 1 : n;
    }
    json_t *value = sim_must(json_stringn(clean, used));
    free(clean);
    return value;
}

/* --- checks ----------------------------------------------------------------------------------- */

static void read_defect(const json_t *object, void *owner) {
    struct wg_result_violation *violation = owner;
    const char *release = json_string_value(json_object_get(object, "defect_of"));
    if (violation->cause != nullptr && release != nullptr) {
        violation->defect_of = sim_must_copy(release);
    }
}

#define OWNER struct wg_result_violation
static const struct wg_shape violation_shape = SHAPE(
    {FIELD(invariant), REQUIRED},
    {FIELD(blame), REQUIRED},
    {FIELD(at_ns), EXACT},
    {FIELD(partition)},
    {FIELD(exporter)},
    {FIELD(message)},
    {FIELD(expected)},
    {FIELD(tolerated)},
    {FIELD(reason)},
    {FIELD(position), OPTIONAL, NATURAL, EXACT},
    {FIELD(index), OPTIONAL, NATURAL, EXACT},
    {FIELD(record_type), OPTIONAL},
    {SCENARIO_LINE(line)},
    {FIELD(cause), OPTIONAL},
    {FIELD(defect_of), OPTIONAL, .read = read_defect},
    {FIELD(location), OPTIONAL},
    {FIELD(table), OPTIONAL},
    {FIELD(key), OPTIONAL},
    {FIELD(column), OPTIONAL},
    {FIELD(row), OPTIONAL},
    {FIELD(field), OPTIONAL},
    {FIELD(role), OPTIONAL},
    {FIELD(rows), OPTIONAL},
    {FIELD(count), OPTIONAL},
    {NAMED("subject", bound.subject), OPTIONAL},
    {NAMED("unit", bound.unit), WITH(bound.subject)},
    {NAMED("value", bound.value), WITH(bound.subject), EXACT},
    {NAMED("limit", bound.limit), WITH(bound.subject), EXACT},
    {NAMED("leading_cause", bound.leading_cause), OPTIONAL});
#undef OWNER

static const char *code_name(uint32_t code) { return sim_unchecked_name(code); }

#define OWNER struct wg_result_not_checked
static const struct wg_shape not_checked_shape = SHAPE(
    {FIELD(check), REQUIRED},
    {FIELD(exporter)},
    {FIELD(reason), REQUIRED},
    {CHOICE("code", code), NAMES_BY(code_name, SIM_UNCHECKED_COUNT), OPTIONAL},
    {FIELD(count)},
    {FIELD(evaluations), OPTIONAL});
#undef OWNER

json_t *wg_not_checked_to_json(const struct wg_result_not_checked *entry) {
    return wg_shape_write(&not_checked_shape, entry);
}

/* --- measurements ----------------------------------------------------------------------------- */

json_t *wg_causes_to_json(const uint64_t *causes) {
    json_t *object = sim_must(json_object());
    for (uint32_t i = 0; i < WG_CAUSE_COUNT; i++) {
        if (causes[i] > 0 || i < WG_CAUSES_ALWAYS_WRITTEN) {
            json_object_set_new(object, wg_cause_name(i), json_integer((json_int_t)causes[i]));
        }
    }
    return object;
}

void wg_ratios_to_json(const struct wg_duplicate_ratios *ratios, json_t *object) {
    char text[40];
    wg_format_ratio(wg_per_million(ratios->again, ratios->deliveries), text, sizeof text);
    json_object_set_new(object, "per_delivery", json_string(text));
    wg_format_ratio(wg_per_million(ratios->copies, ratios->records), text, sizeof text);
    json_object_set_new(object, "per_record",
                        ratios->per_record_unknown ? json_null() : json_string(text));
}

static json_t *causes_of(const void *owner) {
    const struct wg_result_export *row = owner;
    return wg_causes_to_json(row->causes);
}

static bool is_listed(const void *owner) {
    const struct wg_result_export *row = owner;
    return row->sink == WG_SINK_TOLD;
}

static bool has_added(const void *owner) {
    const struct wg_result_export *row = owner;
    return row->added.delivered + row->added.stored > 0;
}

static void limit_to(uint64_t *part, uint64_t whole) { *part = *part < whole ? *part : whole; }

static void limit_added(const json_t *, void *owner) {
    struct wg_result_export *row = owner;
    limit_to(&row->added.delivered, row->delivered);
    limit_to(&row->added.duplicates, row->duplicates);
    limit_to(&row->added.stored, row->stored);
    limit_to(&row->added.stored_again, row->stored_again);
}

#define OWNER struct wg_result_export
static const struct wg_shape export_shape = SHAPE(
    {FIELD(exporter), REQUIRED},
    {FIELD(partition)},
    {CHOICE("sink", sink), NAMES_BY(wg_sink_name, WG_SINK_COMPARED + 1)},
    {FIELD(stored), WHEN(is_listed)},
    {FIELD(stored_again), WHEN(is_listed)},
    {FIELD(accepted)},
    {FIELD(delivered)},
    {NAMED("count", duplicates)},
    {FIELD(bursts)},
    {FIELD(longest_burst)},
    {FIELD(largest_backlog), OPTIONAL},
    {TALLY("causes", causes), NAMES_BY(wg_cause_name, WG_CAUSE_COUNT), .value = causes_of},
    {GROUP("lost"), WITH(lost.count), ROWS(
        {NAMED("count", lost.count)},
        {NAMED("acknowledged", lost.acknowledged)},
        {NAMED("first", lost.first), EXACT},
        {NAMED("last", lost.last), EXACT})},
    {GROUP("added"), WHEN(has_added), ROWS(
        {NAMED("delivered", added.delivered)},
        {NAMED("count", added.duplicates)},
        {NAMED("stored", added.stored)},
        {NAMED("stored_again", added.stored_again)})},
    {CUSTOM, .read = limit_added});
#undef OWNER

static const char *const latency_ends[] = {[false] = "stored", [true] = "acknowledged"};

static bool has_incidents(const void *owner) {
    const struct wg_result_latency *latency = owner;
    return latency->incidents + latency->unmarked_incidents > 0;
}

#define OWNER struct wg_result_latency
static const struct wg_shape latency_shape = SHAPE(
    {FIELD(exporter), REQUIRED},
    {CHOICE("until", unseen), NAMES(latency_ends)},
    {FIELD(records)},
    {FIELD(median_ns)},
    {FIELD(p99_ns)},
    {FIELD(max_ns)},
    {FIELD(histogram)},
    {GROUP("incidents"), WHEN(has_incidents), ROWS(
        {NAMED("marked", incidents)},
        {NAMED("unmarked", unmarked_incidents)},
        {NAMED("max_ns", incident_max_ns)})});
#undef OWNER

#define OWNER struct wg_result_retention
static const struct wg_shape retention_shape = SHAPE(
    {FIELD(broker)},
    {FIELD(partition)},
    {GROUP("log_bytes"), ROWS(
        {NAMED("peak", log_bytes_peak)},
        {NAMED("final", log_bytes_final)})},
    {GROUP("used_bytes"), WITH(peak.known), ROWS(
        {NAMED("peak", peak.used_bytes)},
        {NAMED("final", used_bytes_final)})},
    {GROUP("peak"), KNOWN_BY(peak.known), ROWS(
        {NAMED("at_ns", peak.at_ns)},
        {NAMED("held_by", peak.held_by), OPTIONAL},
        {NAMED("held_bytes", peak.held_bytes), WITH(peak.held_by)},
        {NAMED("outdated_positions_bytes", peak.outdated_bytes), OPTIONAL},
        {NAMED("continuous_backup_bytes", peak.unsaved_bytes), OPTIONAL},
        {NAMED("removed_from_configuration", peak.removed), OPTIONAL},
        {NAMED("paused", peak.paused), OPTIONAL},
        {NAMED("backup", peak.backup), OPTIONAL})},
    {FIELD(lowest_exporter_position), EXACT, .none = INT64_MAX, OR_NULL},
    {FIELD(held_by)});
#undef OWNER

json_t *wg_retention_to_json(const struct wg_result_retention *entry) {
    return wg_shape_write(&retention_shape, entry);
}

/* --- events ----------------------------------------------------------------------------------- */

#define OWNER struct wg_result_counter
static const struct wg_shape counter_shape = SHAPE({FIELD(name)}, {FIELD(value)});
#undef OWNER

#define OWNER struct wg_result_answer
static const struct wg_shape answer_shape = SHAPE(
    {FIELD(step)},
    {NAMED("do", action)},
    {FIELD(request)},
    {FIELD(broker), NULL_IF_NEGATIVE},
    {FIELD(asked_ns)},
    {FIELD(at_ns)},
    {FIELD(status), OR_NULL},
    {FIELD(body)},
    {FIELD(body_bytes)},
    {FIELD(times)});
#undef OWNER

#define OWNER struct wg_result_log
static const struct wg_shape log_shape = SHAPE(
    {FIELD(exporter), REQUIRED},
    {FIELD(broker)},
    {FIELD(partition)},
    {FIELD(level), REQUIRED},
    {FIELD(text), REQUIRED},
    {FIELD(first_ns)},
    {FIELD(at_ns)},
    {FIELD(times)});
#undef OWNER

#define OWNER struct wg_result_hit
static const struct wg_shape hit_shape = SHAPE(
    {FIELD(fault), REQUIRED},
    {FIELD(exporter), REQUIRED},
    {FIELD(partition)},
    {FIELD(at_ns)},
    {FIELD(call), REQUIRED},
    {FIELD(operation), REQUIRED});
#undef OWNER

json_t *wg_hits_to_json(const struct wg_run_result *result) {
    return wg_shape_write_all(&hit_shape, result->hits, result->hit_count);
}

/* --- the run ---------------------------------------------------------------------------------- */

static const char *verdict_name(uint32_t verdict) { return wg_verdict_name(verdict); }

static void limit_added_records(const json_t *, void *owner) {
    struct wg_run_result *run = owner;
    limit_to(&run->added_records, run->committed);
}

static void write_total_figures(const void *run, json_t *object) {
    struct wg_figures figures = wg_run_figures(run, nullptr);
    wg_figures_to_json(&figures, object);
}

/* They are part of the rows of `duplicates`. If they are unknown, so are the duplicates that a
 * restore has caused. */
static void write_export_figures(const void *owner, json_t *object) {
    const struct wg_run_result *run = owner;
    for (uint32_t i = 0; i < run->export_count; i++) {
        json_t *row = json_array_get(json_object_get(object, "duplicates"), i);
        if (run->export_figures == nullptr) {
            json_object_del(json_object_get(row, "causes"), "restore");
            continue;
        }
        struct wg_duplicate_ratios ratios = {};
        wg_duplicate_ratios_add(&ratios, run, i);
        wg_ratios_to_json(&ratios, row);
        wg_figures_to_json(&run->export_figures[i], row);
    }
}

static void read_export_figures(const json_t *object, void *owner) {
    struct wg_run_result *run = owner;
    const json_t *rows = json_object_get(object, "duplicates");
    if (json_object_get(json_array_get(rows, 0), "figures") != nullptr) {
        run->export_figures = sim_must_alloc(run->export_count * sizeof *run->export_figures);
        for (uint32_t i = 0; i < run->export_count; i++) {
            run->export_figures[i] = wg_figures_from_json(json_array_get(rows, i));
        }
    }
}

static const struct wg_shape figures_shape = {.size = sizeof(struct wg_figures),
                                              .members = (const struct wg_member[]){{}}};

static json_t *limits_of(const void *run) { return wg_limits_to_json(run); }

static void read_limits(const json_t *object, void *run) {
    wg_limits_from_json(json_object_get(object, "limits"), run);
}

static json_t *tables_of(const void *owner) {
    const struct wg_run_result *run = owner;
    return wg_sink_tables_to_json(&run->sink_tables);
}

static void read_tables(const json_t *object, void *owner) {
    struct wg_run_result *run = owner;
    run->sink_tables = wg_sink_tables_from_json(json_object_get(object, "sink_tables"));
}

static void read_evidence(const json_t *object, void *owner) {
    struct wg_run_result *run = owner;
    run->evidence = wg_evidence_from_json(json_object_get(object, "evidence"));
}

#define OWNER struct wg_run_result
const struct wg_shape wg_run_shape = SHAPE(
    {FIELD(scenario), .home = WG_HOME_HEAP},
    {NAMED("path", scenario_path), .home = WG_HOME_HEAP},
    {FIELD(seed), EXACT},
    {CHOICE("verdict", verdict), NAMES_BY(verdict_name, WG_SKIPPED + 1), REQUIRED},
    {FIELD(error)},
    {HASH(hash)},
    {HASH(claim_hash)},
    {FIELD(sim_ns), EXACT},
    {FIELD(events)},
    {GROUP("records"), ROWS(
        {FIELD(committed)},
        {FIELD(exported)},
        {FIELD(duplicates)},
        {NAMED("added", added_records), OPTIONAL},
        {CUSTOM, .read = limit_added_records})},
    {GROUP("cluster"), WITH(cluster.version), ROWS(
        {NAMED("version", cluster.version), OR_EMPTY},
        {NAMED("preset", cluster.preset), OR_EMPTY},
        {NAMED("written_for", cluster.written_for), OPTIONAL})},
    {FIELD(scenario_end_ns), OPTIONAL, NATURAL, EXACT},
    {LIST("caveats", caveats, caveat_count, wg_text_shape), OPTIONAL},
    {CUSTOM, .write = write_total_figures},
    {GROUP("log_bytes"), ROWS(
        {NAMED("peak", log_bytes_peak)},
        {NAMED("final", log_bytes_final)})},
    {LIST("violations", violations, violation_count, violation_shape)},
    {LIST("limits", limits, limit_count, wg_limit_shape), OPTIONAL, .value = limits_of,
     .read = read_limits},
    {FIELD(sink_model), OPTIONAL},
    {DERIVED("sink_tables", tables_of), WITH(sink_tables.count), .read = read_tables},
    {LIST("not_checked", not_checked, not_checked_count, not_checked_shape), OPTIONAL},
    {LIST("excused", excused, excused_count, not_checked_shape), OPTIONAL},
    {LIST("fault_hits", hits, hit_count, hit_shape), OPTIONAL},
    {POINTER(evidence, wg_evidence_shape), .read = read_evidence},
    {LIST("duplicates", exports, export_count, export_shape)},
    {LIST(nullptr, export_figures, export_count, figures_shape), .write = write_export_figures,
     .read = read_export_figures},
    {LIST("retention", retention, retention_count, retention_shape)},
    {POINTER(accounting, wg_accounting_shape)},
    {POINTER(usage, wg_usage_shape)},
    {POINTER(availability, wg_availability_shape)},
    {LIST("latency", latencies, latency_count, latency_shape), OPTIONAL},
    {COUNTERS(counters, counter_count, counter_shape)},
    {COUNTERS(coverage, coverage_count, counter_shape), OPTIONAL},
    {LIST("situations", situations, situation_count, wg_count_shape), OPTIONAL,
     .home = WG_HOME_RARELY_READ},
    {LIST("judged", judged, judged_count, wg_count_shape), WITH(situation_count),
     .home = WG_HOME_RARELY_READ},
    {COUNTERS(metrics, metric_count, counter_shape), .home = WG_HOME_RARELY_READ},
    {LIST("answers", answers, answer_count, answer_shape), OPTIONAL},
    {LIST("cluster_changes", cluster_changes, cluster_change_count, wg_change_cost_shape),
     OPTIONAL},
    {LIST("step_issues", step_issues, step_issue_count, wg_step_issue_shape), OPTIONAL},
    {LIST("warnings", warnings.all, warnings.count, wg_warning_shape), OPTIONAL},
    {LIST("untested", untested, untested_count, wg_untested_shape), OPTIONAL,
     .skips_invalid = true},
    {LIST("step_times", step_times, step_time_count, wg_step_time_shape), OPTIONAL},
    {LIST("actions", actions, action_count, wg_action_shape), OPTIONAL, .skips_invalid = true},
    {FIELD(question), OPTIONAL},
    {LIST("moments", moments, moment_count, wg_moment_shape), OPTIONAL},
    {FIELD(drawn), OPTIONAL},
    {NAMED("skipped_on_request", is_skipped_on_request), OPTIONAL},
    {FIELD(more_skipped), OPTIONAL},
    {FIELD(retries), OPTIONAL},
    {FIELD(retries_alike), WITH(retries)},
    {LIST("logs", logs, log_count, log_shape), OPTIONAL},
    {FIELD(logs_dropped), WITH(log_count)},
    {FIELD(stopped), OPTIONAL},
    {FIELD(replay), .home = WG_HOME_HEAP});
#undef OWNER

json_t *wg_run_result_to_json(const struct wg_run_result *result) {
    sim_offload_touch(result->metrics);
    return wg_shape_write(&wg_run_shape, result);
}

bool wg_run_result_from_json(json_t *object, struct wg_run_result *ret_result) {
    *ret_result = (struct wg_run_result){};
    if (!json_is_integer(json_object_get(object, "seed"))) {
        return false;
    }
    wg_result_upgrade(object);
    if (!wg_shape_read(&wg_run_shape, object, ret_result)) {
        wg_run_result_done(ret_result);
        return false;
    }
    return true;
}

char *wg_run_result_to_line(const struct wg_run_result *result) {
    json_t *object = wg_run_result_to_json(result);
    char *line = sim_must(json_dumps(object, JSON_COMPACT));
    json_decref(object);
    return line;
}

bool wg_run_result_from_line(const char *line, size_t len, struct wg_run_result *ret_result) {
    json_t *object = json_loadb(line, len, JSON_REJECT_DUPLICATES, nullptr);
    bool good = object != nullptr && wg_run_result_from_json(object, ret_result);
    json_decref(object);
    return good;
}
