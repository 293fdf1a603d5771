/* The rows of a summary on how long steps, restarted brokers and incidents took. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/availability.h"
#include "reports/figures/cluster_changes.h"
#include "reports/figures/step_times.h"
#include "reports/figures/usage.h"
#include "reports/result_parts.h"

#define NOTABLE_STEP_NS INT64_C(2000000000)
#define STEPS_LISTED 4u
#define BROKERS_LISTED 16u

/* Added to the priority of figures, on the scale of overview_figures.c. */
enum { RESTART = 5, INCIDENT = 12, LEADERS = 14, STEP = 16 };

static void add(struct wg_overview *overview, int rank, const char *label, struct wg_phrase text) {
    wg_overview_add(overview, WG_ROW_FIGURE, label, "%s", text.text)->priority += rank;
}

static const char *at_worst(const struct wg_report *part) {
    return part->run_count > 1 ? " (at worst)" : "";
}

/* --- steps ------------------------------------------------------------------------------------ */

static int64_t duration_of(const struct wg_step_time *time) { return time->duration_ns; }

static int64_t most_leaders(const struct wg_step_time *time) {
    int64_t most = 0;
    for (uint32_t i = 0; i < time->broker_count; i++) {
        most = time->leaders[i] > most ? time->leaders[i] : most;
    }
    return most;
}

/* The same step in the run in which it has the highest value. */
static const struct wg_step_time *worst_of(const struct wg_report *part,
                                           const struct wg_step_time *worst,
                                           int64_t (*value_of)(const struct wg_step_time *)) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->step_time_count; i++) {
            const struct wg_step_time *own = &run->step_times[i];
            worst = own->step == worst->step && value_of(own) > value_of(worst) ? own : worst;
        }
    }
    return worst;
}

static bool changes_cluster(const struct wg_run_result *run, uint32_t step) {
    struct wg_change_cost cost = {0};
    return wg_next_change_cost(run, 1, step - 1, &cost) > 0 && cost.step == step;
}

/* Changes of the cluster have their own rows. */
static void add_steps(struct wg_overview *overview, const struct wg_report *part,
                      const struct wg_run_result *run) {
    struct wg_phrase text = {""};
    uint32_t listed = 0;
    bool restarts = false;
    for (uint32_t i = 0; i < run->step_time_count; i++) {
        const struct wg_step_time *own = worst_of(part, &run->step_times[i], duration_of);
        bool is_notable = own->restarts_brokers || own->duration_ns >= NOTABLE_STEP_NS;
        if (is_notable && own->duration_ns >= 0 && !changes_cluster(run, own->step) &&
            listed++ < STEPS_LISTED) {
            wg_phrase_add(&text, "%s%s (step %u) %s%s", listed == 1 ? "" : ", ", own->label,
                          own->step, listed == 1 ? "took " : "", wg_span(own->duration_ns).text);
            restarts = restarts || own->restarts_brokers;
        }
    }
    if (listed > 0) {
        wg_phrase_add(&text, "%s%s%s", listed > STEPS_LISTED ? ", and others" : "", at_worst(part),
                      restarts ? "; add the time that real brokers need to start" : "");
        add(overview, STEP, "duration", text);
    }
}

/* The row has the last two such steps, which are typically a change and a rebalancing. */
static void add_leaders(struct wg_overview *overview, const struct wg_report *part,
                        const struct wg_run_result *run) {
    const struct wg_step_time *last[2] = {NULL, NULL};
    for (uint32_t i = 0; i < run->step_time_count; i++) {
        if (run->step_times[i].broker_count > 1) {
            last[0] = last[1];
            last[1] = &run->step_times[i];
        }
    }
    if (last[1] == NULL) {
        return;
    }
    struct wg_phrase text = wg_phrase("partitions led by brokers 0 to %u",
                                      last[1]->broker_count - 1);
    for (uint32_t i = last[0] == NULL; i < 2; i++) {
        const struct wg_step_time *own = worst_of(part, last[i], most_leaders);
        bool lists_all = own->broker_count <= BROKERS_LISTED;
        wg_phrase_add(&text, "%s", i == 1 && last[0] != NULL ? ";" : ":");
        for (uint32_t broker = 0; lists_all && broker < own->broker_count; broker++) {
            wg_phrase_add(&text, " %u", own->leaders[broker]);
        }
        if (!lists_all) {
            wg_phrase_add(&text, " up to %d each", (int)most_leaders(own));
        }
        wg_phrase_add(&text, " after step %u", own->step);
    }
    wg_phrase_add(&text, "%s", at_worst(part));
    add(overview, LEADERS, "leaders", text);
}

/* --- restarts and incidents ------------------------------------------------------------------- */

static void add_restarts(struct wg_overview *overview, const struct wg_report *part) {
    const struct wg_restart *slowest = NULL;
    bool are_several = part->run_count > 1;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; run->availability && i < run->availability->restart_count; i++) {
            const struct wg_restart *own = &run->availability->restarts[i];
            are_several = are_several || i > 0;
            if (slowest == NULL || (uint64_t)own->catch_up_ns > (uint64_t)slowest->catch_up_ns) {
                slowest = own; /* an unknown time is the longest */
            }
        }
    }
    if (slowest != NULL && slowest->catch_up_ns < 0) {
        add(overview, STEP, "restart", wg_phrase("broker %u did not catch up", slowest->broker));
    } else if (slowest != NULL) {
        add(overview, RESTART, "restart",
            wg_phrase("broker %u caught up within %s of its start%s", slowest->broker,
                      wg_span(slowest->catch_up_ns).text, are_several ? " (at worst)" : ""));
    }
}

static void add_incidents(struct wg_overview *overview, const struct wg_report *part) {
    const struct wg_result_latency *slowest = NULL;
    bool are_all_marked = true;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->latency_count; i++) {
            const struct wg_result_latency *own = &run->latencies[i];
            are_all_marked = are_all_marked && own->unmarked_incidents == 0;
            if (own->incidents > 0 &&
                (slowest == NULL || own->incident_max_ns > slowest->incident_max_ns)) {
                slowest = own;
            }
        }
    }
    if (!are_all_marked) {
        add(overview, INCIDENT, "incidents", wg_phrase("some did not become visible"));
    } else if (slowest != NULL && !wg_has_limit_on(part, "timeUntilIncidentVisible")) {
        add(overview, INCIDENT, "incidents",
            wg_phrase("visible within %s (%s); rare ones took 45 to 90 s in a real 8.8",
                      wg_span(slowest->incident_max_ns).text, slowest->exporter));
    }
}

void wg_add_times(struct wg_overview *overview, const struct wg_report *part) {
    add_steps(overview, part, wg_first_completed(part));
    add_leaders(overview, part, wg_first_completed(part));
    add_restarts(overview, part);
    add_incidents(overview, part);
}
