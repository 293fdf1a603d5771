/* See timing.h. Each range has an irrational factor, and its moment is the fractional part of the
 * seed times that factor. Consecutive seeds therefore cover the range evenly, and also the phases
 * of most shorter periods within it, which equal distances would not. */
#include "sim/run/faults/timing.h"

#include "reports/moment.h"
#include "sim/base/memory.h"
#include "sim/run/faults/fault.h"
#include "sim/world/spec/step_table.h"

#include <stdlib.h>
#include <string.h>

/* Fractional parts, times 2^64: of the golden ratio, and of the square roots of 2, 3, 7, 11, 13. */
static const uint64_t factors[] = {UINT64_C(0x9e3779b97f4a7c15), UINT64_C(0x6a09e667f3bcc909),
                                   UINT64_C(0xbb67ae8584caa73b), UINT64_C(0xa54ff53a5f1d36f1),
                                   UINT64_C(0x510e527fade682d1), UINT64_C(0x9b05688c2b3e6c1f)};
#define FACTORS (sizeof factors / sizeof *factors)
#define SCATTER_DIVISOR 50

struct chooser {
    uint64_t seed;
    uint32_t used; /* ranges so far */
};

/* In a long range, the even steps can be close to a multiple of a short period: in 4 minutes, they
 * would meet a timer of 5 seconds in only three phases. A small random offset prevents that. It
 * grows with the part of the range that exceeds a minute. */
static wg_time scatter(const struct chooser *chooser, wg_time range) {
    uint64_t most = range > WG_MINUTE ? (uint64_t)(range - WG_MINUTE) / SCATTER_DIVISOR : 0;
    uint64_t random = chooser->seed ^ (uint64_t)chooser->used << 53;
    for (int round = 0; round < 2; round++) {
        random *= factors[0];
        random ^= random >> 31;
    }
    return (wg_time)(random % (most + 1));
}

/* From 0 to below `range`; whole milliseconds if that is a second or more. */
static wg_time choose(struct chooser *chooser, wg_time range) {
    if (range == 0) {
        return 0;
    }
    uint64_t factor = factors[chooser->used % FACTORS];
    for (uint32_t round = 0; round < chooser->used / FACTORS; round++) {
        factor *= factors[0]; /* overflows, and so gives an unrelated factor */
    }
    chooser->used++;
    wg_time unit = range >= WG_SECOND ? WG_MS : 1;
    uint64_t fraction = (chooser->seed * factor) >> 32;
    wg_time even = (wg_time)(((uint64_t)(range / unit) * fraction) >> 32);
    return (even + scatter(chooser, range) / unit) % (range / unit) * unit;
}

static uint32_t entry_count(const struct sim_scenario *scenario) {
    return scenario->fault_count + scenario->step_count;
}

/* Faults come first. */
static struct sim_timed_entry entry_at(const struct sim_scenario *scenario, uint32_t index) {
    if (index >= scenario->fault_count) {
        const struct sim_step_options *step = &scenario->steps[index - scenario->fault_count];
        return (struct sim_timed_entry){sim_step_name(step->action), step->at, step->at_range,
                                        step->follows};
    }
    const struct sim_fault_options *fault = &scenario->faults[index];
    return (struct sim_timed_entry){sim_fault_row(fault->kind)->name, fault->at, fault->at_range,
                                    fault->trigger != SIM_AT};
}

struct sim_timed_entry sim_less_free_entry(struct sim_timed_entry a, struct sim_timed_entry b) {
    bool is_b_less = b.range != a.range ? b.range < a.range : b.at < a.at;
    is_b_less = a.follows_event != b.follows_event ? a.follows_event : is_b_less;
    return b.name != NULL && (a.name == NULL || is_b_less) ? b : a;
}

static struct sim_timed_entry least_free_entry(const struct sim_scenario *scenario) {
    struct sim_timed_entry least = {0};
    for (uint32_t i = 0; i < entry_count(scenario); i++) {
        least = sim_less_free_entry(least, entry_at(scenario, i));
    }
    return least;
}

bool sim_has_timed_entry(const struct sim_scenario *scenario) {
    struct sim_timed_entry least = least_free_entry(scenario);
    return least.name != NULL && !least.follows_event;
}

/* With a range from its earliest to its latest time in any variant. */
static struct sim_timed_entry entry_of_variants(struct sim_scenario *const *variants,
                                                uint32_t count, uint32_t index) {
    struct sim_timed_entry all = entry_at(variants[0], index);
    wg_time latest = all.at + all.range;
    for (uint32_t i = 1; i < count && index < entry_count(variants[i]); i++) {
        struct sim_timed_entry own = entry_at(variants[i], index);
        all.at = own.at < all.at ? own.at : all.at;
        latest = own.at + own.range > latest ? own.at + own.range : latest;
    }
    all.range = latest - all.at;
    return all;
}

struct sim_timed_entry sim_least_free_entry(struct sim_scenario *const *variants, uint32_t count) {
    struct sim_timed_entry least = {0};
    for (uint32_t i = 0; i < entry_count(variants[0]); i++) {
        least = sim_less_free_entry(least, entry_of_variants(variants, count, i));
    }
    return least;
}

static bool has_ranges(const struct sim_scenario *scenario) {
    bool found = false;
    for (uint32_t i = 0; i < entry_count(scenario); i++) {
        found |= entry_at(scenario, i).range > 0;
    }
    return found;
}

bool sim_has_moments(const struct sim_scenario *scenario) {
    return scenario->any_moment > 0 || has_ranges(scenario);
}

/* A time of 0 means the start of the run, or that the key is not set. */
static void postpone(wg_time *time, wg_time delay) {
    *time += *time > 0 ? delay : 0;
}

wg_time sim_load_period(const struct sim_workload_options *workload) {
    return workload->quiet_every > workload->burst_every ? workload->quiet_every
                                                         : workload->burst_every;
}

void sim_fix_moments(struct sim_scenario *scenario, uint64_t seed) {
    struct chooser chooser = {.seed = seed};
    wg_time delay = choose(&chooser, scenario->any_moment);
    scenario->any_moment = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct sim_fault_options *fault = &scenario->faults[i];
        fault->at +=
            fault->trigger != SIM_AFTER_EVENT ? delay + choose(&chooser, fault->at_range) : 0;
        fault->at_range = 0;
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        struct sim_step_options *step = &scenario->steps[i];
        step->at += delay + choose(&chooser, step->at_range);
        step->at_range = 0;
        postpone(&step->from, delay);
        postpone(&step->to, delay);
    }
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        /* Bursts count from the start of their load, and must not move with the faults. */
        wg_time period = sim_load_period(&scenario->workloads[i]);
        postpone(&scenario->workloads[i].from, period > 0 ? delay - delay % period : delay);
        postpone(&scenario->workloads[i].until, delay);
        postpone(&scenario->workloads[i].workers.until, delay);
    }
    postpone(&scenario->nemesis.from, delay);
    postpone(&scenario->nemesis.until, delay);
    postpone(&scenario->duration, delay);
}

static void *copy_of(const void *items, size_t bytes) {
    void *copy = sim_must_zeros(bytes + 1);
    return bytes > 0 ? memcpy(copy, items, bytes) : copy;
}

struct sim_scenario sim_fixed_copy(const struct sim_scenario *scenario, uint64_t seed) {
    struct sim_scenario copy = *scenario;
    copy.workloads = copy_of(copy.workloads, copy.workload_count * sizeof *copy.workloads);
    copy.faults = copy_of(copy.faults, copy.fault_count * sizeof *copy.faults);
    copy.steps = copy_of(copy.steps, copy.step_count * sizeof *copy.steps);
    sim_fix_moments(&copy, seed);
    return copy;
}

void sim_fixed_copy_done(struct sim_scenario *copy) {
    free(copy->workloads);
    free(copy->faults);
    free(copy->steps);
}

/* Without ranges everything moves together, so the first entry stands for all. */
void sim_moments_report(const struct sim_scenario *scenario, uint64_t seed,
                        struct wg_run_result *result) {
    struct chooser chooser = {.seed = seed};
    wg_time window = scenario->any_moment, delay = choose(&chooser, window);
    struct sim_timed_entry first = least_free_entry(scenario);
    if (window > 0 && sim_has_timed_entry(scenario) && !has_ranges(scenario)) {
        wg_moment_add(result, first.name, first.at + delay, first.at, first.at + window);
    }
    for (uint32_t i = 0; i < entry_count(scenario); i++) {
        struct sim_timed_entry entry = entry_at(scenario, i);
        if (entry.range > 0) {
            wg_moment_add(result, entry.name, entry.at + delay + choose(&chooser, entry.range),
                          entry.at, entry.at + entry.range + window);
        }
    }
}

void sim_moment_set_distances(const struct sim_scenario *fixed, struct wg_moment *moment) {
    for (uint32_t i = 0; moment != NULL && i < fixed->workload_count; i++) {
        const struct sim_workload_options *load = &fixed->workloads[i];
        if (load->burst_size > 0 && load->from < moment->at_ns && moment->at_ns < load->until) {
            wg_time since = (moment->at_ns - load->from) % load->burst_every;
            int64_t *least = &moment->distance_ns[WG_TIMER_BURST];
            *least = *least == 0 || since < *least ? since : *least;
        }
    }
}
