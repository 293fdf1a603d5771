/* Derives a sink's steady size from its growth, and gives both in words and as JSON. */
#include "reports/figures/growth.h"

#include "reports/figures/expiry.h"
#include "reports/fields.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"

#define DAY_SECONDS 86400
#define DAY_MS (DAY_SECONDS * INT64_C(1000))

static const char *const state_names[WG_GROWTH_STATES] = {"measured", "not_seen", "no_load",
                                                          "unfinished", "interrupted"};
static const char *const steady_names[WG_STEADY_KINDS] = {"unknown", "bounded", "unbounded"};
static const char *const task_names[WG_TASK_KINDS] = {"", "archiver", "history_cleanup"};

static const struct {
    const char *name, *item, *batch_argument;
} tasks[WG_TASK_KINDS] = {
    [WG_TASK_ARCHIVER] = {"the archiver", "instance", "history.rolloverBatchSize"},
    [WG_TASK_HISTORY_CLEANUP] = {"history cleanup", "row", "history.historyCleanupBatchSize"}};

uint64_t wg_scaled_count(uint64_t count, double factor) {
    const uint64_t most = WG_FIELD_MAX;
    double doubled = 2 * (double)count * factor;
    return doubled >= 2 * (double)most ? most : doubled > 0 ? ((uint64_t)doubled + 1) / 2 : 0;
}

struct wg_growth wg_growth_scaled(const struct wg_growth *growth, double factor) {
    struct wg_growth scaled = *growth;
    scaled.instances_per_day = wg_scaled_count(growth->instances_per_day, factor);
    scaled.bytes_per_day = wg_scaled_count(growth->bytes_per_day, factor);
    scaled.documents_per_day = wg_scaled_count(growth->documents_per_day, factor);
    scaled.task.demand_per_day = wg_scaled_count(growth->task.demand_per_day, factor);
    scaled.task.instances.demand_per_day =
        wg_scaled_count(growth->task.instances.demand_per_day, factor);
    return scaled;
}

/* In instances, if they are known. */
static struct wg_cleanup_pace pace_of(const struct wg_sink_task *task) {
    struct wg_cleanup_pace in_items = {.demand_per_day = task->demand_per_day,
                                       .limit_per_day = task->limit_per_day,
                                       .reported_limit_per_day = task->limit_per_day};
    return task->instances.is_known ? task->instances : in_items;
}

bool wg_growth_falls_behind(const struct wg_growth *growth) {
    struct wg_cleanup_pace pace = pace_of(&growth->task);
    return growth->task.kind != WG_TASK_NONE && pace.demand_per_day > pace.reported_limit_per_day;
}

bool wg_growth_is_disputed(const struct wg_growth *growth) {
    struct wg_cleanup_pace pace = pace_of(&growth->task);
    return pace.demand_per_day > pace.limit_per_day &&
           pace.demand_per_day <= pace.reported_limit_per_day;
}

/* The task's demand is unknown unless instances have ended. */
static bool has_demand(const struct wg_growth *growth) { return growth->task.demand_per_day > 0; }

static bool is_pace_known(const struct wg_growth *growth) {
    return wg_growth_falls_behind(growth) ||
           (has_demand(growth) && !growth->is_lower_bound && !wg_growth_is_disputed(growth));
}

enum wg_steady wg_growth_steady(const struct wg_growth *growth) {
    if (growth->state != WG_GROWTH_MEASURED || wg_growth_is_disputed(growth)) {
        return WG_STEADY_UNKNOWN;
    }
    if (growth->retention == WG_STEADY_UNBOUNDED || wg_growth_falls_behind(growth)) {
        return WG_STEADY_UNBOUNDED;
    }
    return growth->task.kind == WG_TASK_NONE || has_demand(growth) ? growth->retention
                                                                   : WG_STEADY_UNKNOWN;
}

uint64_t wg_growth_steady_bytes(const struct wg_growth *growth) {
    return wg_scaled_count(growth->bytes_per_day, (double)growth->kept_ms / DAY_MS);
}

/* --- words ------------------------------------------------------------------------------------ */

static const char *why_unknown(const struct wg_growth *growth) {
    static const char *const reasons[WG_GROWTH_STATES] = {
        [WG_GROWTH_MEASURED] = "no instance ended under the load",
        [WG_GROWTH_NOT_SEEN] = "no document reached a simulated sink",
        [WG_GROWTH_NO_LOAD] = "the load was too short",
        [WG_GROWTH_UNFINISHED] = "the load was not exported in full",
        [WG_GROWTH_INTERRUPTED] = "the log began again, as after a restore or purge"};
    return reasons[growth->state];
}

struct wg_phrase wg_per_second_phrase(uint64_t per_day) {
    double rate = (double)per_day / DAY_SECONDS;
    return rate < 100 ? wg_phrase("%.3g", rate) : wg_count(per_day / DAY_SECONDS);
}

static const char *at_least(const struct wg_growth *growth) {
    return growth->is_lower_bound ? "at least " : "";
}

struct wg_phrase wg_growth_phrase(const struct wg_growth *growth) {
    if (growth->state != WG_GROWTH_MEASURED) {
        return wg_phrase("unknown (%s)", why_unknown(growth));
    }
    return wg_phrase("%s%s per day%s", at_least(growth), wg_size(growth->bytes_per_day).text,
                     growth->is_lower_bound ? " (many instances never ended)" : "");
}

static struct wg_phrase steady_size(const struct wg_growth *growth) {
    switch (wg_growth_steady(growth)) {
    case WG_STEADY_BOUNDED:
        return wg_phrase("%s%s after %s", at_least(growth),
                         wg_size(wg_growth_steady_bytes(growth)).text,
                         wg_age_phrase(growth->kept_ms).text);
    case WG_STEADY_UNBOUNDED:
        return growth->retention == WG_STEADY_UNBOUNDED
                   ? wg_phrase("unbounded (no retention)")
                   : wg_phrase("unbounded (%s cannot keep up)", wg_task_name(growth));
    default:
        if (wg_growth_is_disputed(growth)) {
            return wg_phrase("unknown (%s if %s keeps up)",
                             wg_size(wg_growth_steady_bytes(growth)).text, wg_task_name(growth));
        }
        return growth->state == WG_GROWTH_MEASURED && growth->retention == WG_STEADY_UNKNOWN
                   ? wg_phrase("unknown (retention is not simulated)")
                   : wg_phrase("unknown (%s)", why_unknown(growth));
    }
}

struct wg_phrase wg_steady_phrase(const struct wg_growth *growth) {
    struct wg_phrase text = steady_size(growth), warning = wg_expiry_warning(growth);
    if (warning.text[0] != '\0') {
        wg_phrase_add(&text, "; warning: %s", warning.text);
    }
    return text;
}

const char *wg_task_name(const struct wg_growth *growth) { return tasks[growth->task.kind].name; }

struct wg_phrase wg_task_pace_phrase(const struct wg_growth *growth) {
    struct wg_cleanup_pace pace = pace_of(&growth->task);
    struct wg_phrase limit = wg_per_second_phrase(pace.limit_per_day);
    const char *item = pace.is_known ? "instance" : tasks[growth->task.kind].item;
    if (!has_demand(growth)) {
        return wg_phrase("has a limit of %s %ss/s; the demand is unknown (%s)", limit.text, item,
                         why_unknown(growth));
    }
    bool is_behind = wg_growth_falls_behind(growth);
    const char *verb = is_behind ? "cannot keep" : is_pace_known(growth) ? "keeps" : "may not keep";
    struct wg_phrase phrase =
        wg_phrase("%s up: %s%s %ss/s become due, and its limit is %s/s", verb, at_least(growth),
                  wg_per_second_phrase(pace.demand_per_day).text, item, limit.text);
    if (wg_growth_is_disputed(growth)) {
        wg_phrase_add(&phrase,
                      " by Camunda's documentation, but %s/s by a later bug report; the sources "
                      "disagree on the defaults, so set the interval and batch sizes yourself",
                      wg_per_second_phrase(pace.reported_limit_per_day).text);
    } else if (is_behind) {
        wg_phrase_add(&phrase, "; raise `%s`",
                      pace.is_known && !pace.is_limited_by_rows
                          ? "history.historyCleanupProcessInstanceBatchSize"
                          : tasks[growth->task.kind].batch_argument);
    }
    return phrase;
}

struct wg_phrase wg_task_backlog_phrase(const struct wg_growth *growth) {
    const struct wg_sink_task *task = &growth->task;
    if (task->largest_backlog == 0) {
        return wg_phrase("no backlog, as nothing became due during the run");
    }
    return wg_phrase("largest backlog %s, longest delay %s",
                     wg_counted(task->largest_backlog, tasks[task->kind].item).text,
                     wg_span(task->longest_delay_ns).text);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *count_if(bool is_known, uint64_t count) {
    return is_known ? json_integer((json_int_t)count) : json_null();
}

static json_t *pace_to_json(const struct wg_cleanup_pace *pace) {
    return json_pack("{s:o, s:I, s:I, s:I, s:b}", "demand_per_day",
                     count_if(pace->demand_per_day > 0, pace->demand_per_day), "limit_per_day",
                     (json_int_t)pace->limit_per_day, "reported_limit_per_day",
                     (json_int_t)pace->reported_limit_per_day, "rows_per_thousand",
                     (json_int_t)pace->rows_per_thousand, "limited_by_rows",
                     pace->is_limited_by_rows);
}

static struct wg_cleanup_pace pace_from_json(const json_t *object) {
    return (struct wg_cleanup_pace){
        .is_known = json_is_object(object),
        .is_limited_by_rows = json_is_true(json_object_get(object, "limited_by_rows")),
        .demand_per_day = wg_count_field(object, "demand_per_day"),
        .limit_per_day = wg_count_field(object, "limit_per_day"),
        .reported_limit_per_day = wg_count_field(object, "reported_limit_per_day"),
        .rows_per_thousand = wg_count_field(object, "rows_per_thousand")};
}

static json_t *task_to_json(const struct wg_growth *growth) {
    const struct wg_sink_task *task = &growth->task;
    if (task->kind == WG_TASK_NONE) {
        return json_null();
    }
    return json_pack("{s:s, s:o, s:I, s:o?, s:I, s:I, s:o*}", "kind", task_names[task->kind],
                     "demand_per_day", count_if(has_demand(growth), task->demand_per_day),
                     "limit_per_day", (json_int_t)task->limit_per_day, "keeps_up",
                     is_pace_known(growth) ? json_boolean(!wg_growth_falls_behind(growth)) : NULL,
                     "largest_backlog", (json_int_t)task->largest_backlog, "longest_delay_ns",
                     (json_int_t)task->longest_delay_ns, "instances",
                     task->instances.is_known ? pace_to_json(&task->instances) : NULL);
}

json_t *wg_growth_to_json(const struct wg_growth *growth) {
    bool is_measured = growth->state == WG_GROWTH_MEASURED;
    enum wg_steady steady = wg_growth_steady(growth);
    return sim_must(json_pack(
        "{s:o, s:s, s:o, s:o, s:o, s:s, s:o, s:s, s:o, s:o, s:b, s:o*}", "exporter",
        wg_json_text(growth->exporter), "state", state_names[growth->state], "instances_per_day",
        count_if(is_measured, growth->instances_per_day), "bytes_per_day",
        count_if(is_measured, growth->bytes_per_day), "documents_per_day",
        count_if(is_measured, growth->documents_per_day), "retention",
        steady_names[growth->retention], "kept_ms",
        count_if(growth->retention == WG_STEADY_BOUNDED, (uint64_t)growth->kept_ms), "steady",
        steady_names[steady], "steady_bytes",
        count_if(steady == WG_STEADY_BOUNDED, wg_growth_steady_bytes(growth)), "task",
        task_to_json(growth), "lower_bound", growth->is_lower_bound, "expiry",
        wg_expiry_to_json(&growth->expiry)));
}

static uint32_t choice_of(const json_t *object, const char *key, const char *const *names,
                          uint32_t count, uint32_t otherwise) {
    for (uint32_t i = 0; i < count; i++) {
        if (wg_field_is(object, key, names[i])) {
            return i;
        }
    }
    return otherwise;
}

struct wg_growth wg_growth_from_json(const json_t *object) {
    const json_t *task = json_object_get(object, "task");
    return (struct wg_growth){
        .exporter = sim_must_copy(wg_text_field(object, "exporter")),
        .state = choice_of(object, "state", state_names, WG_GROWTH_STATES, WG_GROWTH_NOT_SEEN),
        .is_lower_bound = json_is_true(json_object_get(object, "lower_bound")),
        .instances_per_day = wg_count_field(object, "instances_per_day"),
        .bytes_per_day = wg_count_field(object, "bytes_per_day"),
        .documents_per_day = wg_count_field(object, "documents_per_day"),
        .retention =
            choice_of(object, "retention", steady_names, WG_STEADY_KINDS, WG_STEADY_UNKNOWN),
        .kept_ms = (int64_t)wg_count_field(object, "kept_ms"),
        .expiry = wg_expiry_from_json(json_object_get(object, "expiry")),
        .task = {.kind = choice_of(task, "kind", task_names, WG_TASK_KINDS, WG_TASK_NONE),
                 .demand_per_day = wg_count_field(task, "demand_per_day"),
                 .limit_per_day = wg_count_field(task, "limit_per_day"),
                 .largest_backlog = wg_count_field(task, "largest_backlog"),
                 .longest_delay_ns = wg_int_field(task, "longest_delay_ns"),
                 .instances = pace_from_json(json_object_get(task, "instances"))}};
}
