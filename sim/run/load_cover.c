/* Compares a period with the times of the workloads and their bursts (load_cover.h). */
#include "sim/run/load_cover.h"

/* Load may be missing for this time, or for a tenth of the period, without changing much. */
#define NEGLIGIBLE (10 * WG_SECOND)
#define SHORTEST_BURST (5 * WG_SECOND)
#define LONGEST_BURST WG_MINUTE

struct period {
    wg_time from, until;
};

static bool is_steady(const struct sim_workload_options *load) {
    return load->rate_per_hour > 0 || load->clients > 0 || load->burst_size == 0;
}

/* Without clients, timers start the instances, and `until` does not stop them. */
static struct period period_of(const struct sim_workload_options *load, wg_time chaos_end) {
    bool has_clients = load->rate_per_hour > 0 || load->clients > 0 || load->burst_size > 0;
    wg_time until = load->until != 0 && has_clients ? load->until : chaos_end;
    return (struct period){load->from, until + SIM_AFTER_LOAD};
}

static bool overlap(struct period a, struct period b) {
    return a.from <= b.until && b.from <= a.until;
}

/* A burst matters until the followers know that it was exported. */
static wg_time burst_length(const struct sim_scenario *scenario) {
    wg_time length = scenario->cluster.distribution_interval;
    return length < SHORTEST_BURST ? SHORTEST_BURST
           : length > LONGEST_BURST ? LONGEST_BURST
                                    : length;
}

/* Whether its rate gives less than a tenth of an instance in the time that matters. */
static bool is_too_rare(const struct sim_scenario *scenario,
                        const struct sim_workload_options *load, struct period span) {
    uint64_t seconds = (uint64_t)((span.until - span.from + burst_length(scenario)) / WG_SECOND);
    return load->rate_per_hour > 0 && load->ramp == 0 && load->clients == 0 &&
           load->burst_size == 0 && 10 * load->rate_per_hour * seconds < 3600;
}

static bool meets_burst(const struct sim_workload_options *load, struct period active,
                        wg_time length, struct period span) {
    wg_time every = load->burst_every, skipped = (span.from - length - load->from) / every;
    for (wg_time since = (skipped > 1 ? skipped : 1) * every;; since += every) {
        struct period burst = {load->from + since, load->from + since + length};
        if (burst.from > span.until || burst.from >= active.until - SIM_AFTER_LOAD) {
            return false;
        }
        bool is_quiet = load->quiet_every != 0 &&
                        since % load->quiet_every >= load->quiet_every - load->quiet_for;
        if (!is_quiet && overlap(burst, span)) {
            return true;
        }
    }
}

static wg_time time_without_load(const struct sim_scenario *scenario, wg_time chaos_end,
                                 struct period span) {
    wg_time missing = 0;
    for (wg_time at = span.from; at < span.until;) {
        wg_time covered = at, next_start = span.until;
        for (uint32_t i = 0; i < scenario->workload_count; i++) {
            if (is_too_rare(scenario, &scenario->workloads[i], span)) {
                continue;
            }
            struct period active = period_of(&scenario->workloads[i], chaos_end);
            covered = active.from <= at && active.until > covered ? active.until : covered;
            next_start = active.from > at && active.from < next_start ? active.from : next_start;
        }
        missing += covered > at ? 0 : next_start - at;
        at = covered > at ? covered : next_start;
    }
    return missing;
}

void sim_set_load_cover(const struct sim_scenario *scenario, wg_time chaos_end,
                        struct wg_action *action) {
    struct period span = {action->at_ns, action->at_ns + action->for_ns};
    bool has_steady_load = false, has_bursts = false, has_met_burst = false;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        struct period active = period_of(load, chaos_end);
        if (!overlap(active, span) || is_too_rare(scenario, load, span)) {
            continue;
        }
        wg_time length = burst_length(scenario);
        bool is_dense = load->burst_size > 0 && load->burst_every <= length &&
                        load->quiet_every == 0;
        has_steady_load = has_steady_load || is_steady(load) || is_dense;
        if (load->burst_size > 0 && !is_dense) {
            has_bursts = true;
            has_met_burst = has_met_burst || meets_burst(load, active, length, span);
        }
    }
    wg_time missing = time_without_load(scenario, chaos_end, span);
    action->missed_bursts = has_bursts && !has_met_burst;
    if (!has_steady_load && !has_met_burst) {
        action->load = WG_LOAD_NONE;
    } else {
        bool is_negligible = missing <= NEGLIGIBLE || missing <= action->for_ns / 10;
        action->load = is_negligible ? WG_LOAD_FULL : WG_LOAD_PARTIAL;
    }
}
