/* See unrealistic.h. Each cause lists every figure that it improves, by the beginnings of the names
 * of their limits. */
#include "reports/verdict/unrealistic.h"

#include "reports/figures/cluster_changes.h"
#include "reports/figures/step_times.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/warnings.h"

#include <string.h>

constexpr uint64_t SLOWEST_REAL_SCALING = 50; /* times as long */

const char *const wg_limits_on_export_speed[] = {"catch up", "exporting recovery", "backlog",
                                                 "time until", nullptr};
const char *const wg_limits_on_space[] = {"disk ",      "log peak",       "log size at the peak",
                                          "broker log", "failed request", "rejected ",
                                          nullptr};
static const char *const on_load[] = {
    "disk ",     "log ",     "broker log",      "failed request", "rejected ",      "timed out",
    "catch up",  "backlog",  "time until",      "sink ",          "open instances", "exporting ",
    "committed", "exported", "delivered again", "stored twice",   "duplicate",      nullptr};
static const char *const on_duplicates[] = {"delivered again", "stored twice", "duplicate",
                                            nullptr};
static const char *const on_steps[] = {"longest step", nullptr};
static const char *const on_outages[] = {
    "longest disruption", "time without leader", "failed request",    "rejected ",
    "timed out",          "request latency",     "instance duration", nullptr};

/* Assumed, not measured: what a real gateway, network and broker may add to the model's times. */
static const struct {
    const char *names[2];
    int64_t ns;
} overheads[] = {{{"request latency"}, 250'000'000}, {{"instance duration"}, 1'000'000'000}};

struct search {
    const struct wg_limit *limit;
    wg_doubt_visitor *visit;
    void *ctx;
};

static void report_fast_step(const struct search *search, uint32_t step, const char *reason) {
    struct wg_limit_doubt doubt = {.doubt = DOUBT_FAST_STEP,
                                   .gap.step = step,
                                   .brief = wg_phrase("step %u is unrealistically fast", step)};
    struct wg_phrase detail = wg_phrase("%s (%s)", doubt.brief.text, reason);
    doubt.detail = detail.text;
    doubt.remedy = wg_phrase("remove the limit on \"%s\", and time the step in a real cluster",
                             search->limit->name);
    search->visit(search->ctx, search->limit, &doubt);
}

static void find_fast_steps(const struct search *search, const struct wg_run_result *run) {
    bool is_on_steps = wg_limit_is_one_of(search->limit, on_steps);
    for (uint32_t i = 0; is_on_steps && i < run->cluster_change_count; i++) {
        const struct wg_change_cost *change = &run->cluster_changes[i];
        if (change->moves_replicas &&
            change->of[WG_COST_DURATION] > search->limit->max / SLOWEST_REAL_SCALING) {
            report_fast_step(search, change->step, "real scaling takes 2 to 50 times as long");
        }
    }
    for (uint32_t i = 0; i < run->step_time_count; i++) {
        const struct wg_step_time *time = &run->step_times[i];
        if ((time->restarts_brokers && is_on_steps) ||
            (time->stops_majority && wg_limit_is_one_of(search->limit, on_outages))) {
            report_fast_step(search, time->step, "brokers start in no time");
        }
    }
}

static void find_fast_exporter(const struct search *search, const char *exporter) {
    const struct wg_limit *limit = search->limit;
    if (wg_limit_is_one_of(limit, wg_limits_on_space) ||
        (wg_limit_is_one_of(limit, wg_limits_on_export_speed) &&
         (limit->exporter == nullptr || strcmp(limit->exporter, exporter) == 0))) {
        struct wg_limit_doubt doubt = {.doubt = DOUBT_FAST_EXPORTER,
                                       .gap.exporter = exporter,
                                       .brief =
                                           wg_phrase("%s exports unrealistically fast", exporter)};
        search->visit(search->ctx, limit, &doubt);
    }
}

static void find_fixed_flush(const struct search *search, const struct wg_warning *warning) {
    const struct wg_limit *limit = search->limit;
    if (wg_limit_is_one_of(limit, on_duplicates) &&
        (limit->exporter == nullptr || strcmp(limit->exporter, warning->subject) == 0)) {
        struct wg_limit_doubt doubt = {
            .doubt = DOUBT_FIXED_FLUSH,
            .gap.exporter = warning->subject,
            .brief = wg_phrase("the flushes of %s had one phase", warning->subject),
            .detail = warning->message};
        search->visit(search->ctx, limit, &doubt);
    }
}

/* A real broker runs the loop until somebody cancels it, and writes records all that time. */
static void find_endless_loop(const struct search *search, const char *message) {
    if (wg_limit_is_one_of(search->limit, on_load)) {
        struct wg_limit_doubt doubt = {.doubt = DOUBT_LIMIT_ON_ENDLESS_LOOP, .detail = message};
        search->visit(search->ctx, search->limit, &doubt);
    }
}

static void find_narrow_margin(const struct search *search, int64_t overhead) {
    const struct wg_limit *limit = search->limit;
    if (limit->max - limit->value.value >= (uint64_t)overhead) {
        return;
    }
    struct wg_phrase detail = wg_phrase("latencies are not calibrated (a real cluster may add %s)",
                                        wg_span(overhead).text);
    struct wg_limit_doubt doubt = {.doubt = DOUBT_UNCALIBRATED_LATENCY, .detail = detail.text};
    search->visit(search->ctx, limit, &doubt);
}

void wg_each_unrealistic_cause(const struct wg_run_result *run, const struct wg_limit *limit,
                               wg_doubt_visitor *visit, void *ctx) {
    struct search search = {limit, visit, ctx};
    if (!wg_limit_is_met_maximum(limit)) {
        return;
    }
    for (uint32_t i = 0; i < run->warnings.count; i++) {
        const struct wg_warning *own = &run->warnings.all[i];
        if (wg_warning_kind(own) == DOUBT_FAST_EXPORTER) {
            find_fast_exporter(&search, own->subject);
        } else if (wg_warning_kind(own) == DOUBT_FIXED_FLUSH) {
            find_fixed_flush(&search, own);
        } else if (wg_warning_kind(own) == DOUBT_ENDLESS_LOOP) {
            find_endless_loop(&search, own->message);
        }
    }
    for (size_t i = 0; i < sizeof overheads / sizeof *overheads; i++) {
        if (wg_limit_is_one_of(limit, overheads[i].names)) {
            find_narrow_margin(&search, overheads[i].ns);
        }
    }
    find_fast_steps(&search, run);
}

static void note(void *found, const struct wg_limit *, const struct wg_limit_doubt *) {
    *(bool *)found = true;
}

bool wg_is_unrealistic(const struct wg_run_result *run, const struct wg_limit *limit) {
    bool found = false;
    wg_each_unrealistic_cause(run, limit, note, &found);
    return found;
}
