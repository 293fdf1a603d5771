/* Derives a sink's steady size from its growth, and gives both in words and as JSON. */
#include "reports/figures/growth.h"

#include "reports/figures/expiry.h"
#include "reports/fields.h"
#include "reports/stored/members.h"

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

#define OWNER struct wg_cleanup_pace
static const struct wg_shape pace_shape = SHAPE(
    {FIELD(demand_per_day), OR_NULL},
    {FIELD(limit_per_day)},
    {FIELD(reported_limit_per_day)},
    {FIELD(rows_per_thousand)},
    {NAMED("limited_by_rows", is_limited_by_rows)});
#undef OWNER

static bool has_rates(const void *owner) {
    const struct wg_growth *growth = owner;
    return growth->state == WG_GROWTH_MEASURED;
}

static bool has_retention(const void *owner) {
    const struct wg_growth *growth = owner;
    return growth->retention == WG_STEADY_BOUNDED;
}

static bool has_expiry(const void *owner) {
    const struct wg_growth *growth = owner;
    return growth->expiry.documents != 0 || growth->expiry.index_period_ms != 0;
}

static json_t *steady_name(const void *growth) {
    return json_string(steady_names[wg_growth_steady(growth)]);
}

static json_t *steady_bytes(const void *growth) {
    bool is_bounded = wg_growth_steady(growth) == WG_STEADY_BOUNDED;
    return is_bounded ? json_integer((json_int_t)wg_growth_steady_bytes(growth)) : json_null();
}

static json_t *keeps_up(const void *growth) {
    return is_pace_known(growth) ? json_boolean(!wg_growth_falls_behind(growth)) : json_null();
}

#define OWNER struct wg_growth
const struct wg_shape wg_growth_shape = SHAPE(
    {FIELD(exporter), OR_EMPTY},
    {CHOICE("state", state), NAMES(state_names), .fallback = WG_GROWTH_NOT_SEEN},
    {FIELD(instances_per_day), WHEN(has_rates), OR_NULL},
    {FIELD(bytes_per_day), WHEN(has_rates), OR_NULL},
    {FIELD(documents_per_day), WHEN(has_rates), OR_NULL},
    {CHOICE("retention", retention), NAMES(steady_names)},
    {FIELD(kept_ms), WHEN(has_retention), OR_NULL, NATURAL},
    {DERIVED("steady", steady_name)},
    {DERIVED("steady_bytes", steady_bytes)},
    {GROUP("task"), WITH(task.kind), OR_NULL, ROWS(
        {CHOICE("kind", task.kind), NAMES(task_names)},
        {NAMED("demand_per_day", task.demand_per_day), OR_NULL},
        {NAMED("limit_per_day", task.limit_per_day)},
        {DERIVED("keeps_up", keeps_up)},
        {NAMED("largest_backlog", task.largest_backlog)},
        {NAMED("longest_delay_ns", task.longest_delay_ns)},
        {STRUCT("instances", task.instances, pace_shape), KNOWN_BY(task.instances.is_known)})},
    {NAMED("lower_bound", is_lower_bound)},
    {STRUCT("expiry", expiry, wg_expiry_shape), WHEN(has_expiry)});
#undef OWNER

json_t *wg_growth_to_json(const struct wg_growth *growth) {
    return wg_shape_write(&wg_growth_shape, growth);
}
