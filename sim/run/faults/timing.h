/* The moments of faults and steps that the seed chooses: ranges in `at`, and `anyMoment`
 * (docs/reference/moments.md).
 *
 * They depend only on the seed and use no random stream, so a run equals that of the scenario with
 * these fixed times. */
#ifndef SIM_RUN_FAULTS_TIMING_H
#define SIM_RUN_FAULTS_TIMING_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"
#include "reports/moment.h"

/* A fault or step. */
struct sim_timed_entry {
    const char *name; /* "broker.kill"; NULL = there is none */
    wg_time at, range;
    bool follows_event; /* it then has no `at` */
};

/* The one that has an `at`, or else the shorter range, or else the earlier one. */
struct sim_timed_entry sim_less_free_entry(struct sim_timed_entry a, struct sim_timed_entry b);
/* The same among all entries. The range of each spans its times in these variants of a scenario. */
struct sim_timed_entry sim_least_free_entry(struct sim_scenario *const *variants, uint32_t count);
/* Whether any fault or step has an `at`. */
bool sim_has_timed_entry(const struct sim_scenario *scenario);
/* Whether the seed chooses any time. */
bool sim_has_moments(const struct sim_scenario *scenario);

/* After this time, its bursts and quiet periods repeat; 0 if it has none. */
wg_time sim_load_period(const struct sim_workload_options *workload);

/* Replaces all ranges with the times of this seed. */
void sim_fix_moments(struct sim_scenario *scenario, uint64_t seed);
/* The same for a copy, which shares everything but its workloads, faults and steps. */
struct sim_scenario sim_fixed_copy(const struct sim_scenario *scenario, uint64_t seed);
void sim_fixed_copy_done(struct sim_scenario *copy);

/* Adds the times that the seed chooses to the result. */
void sim_moments_report(const struct sim_scenario *scenario, uint64_t seed,
                        struct wg_run_result *result);
/* Sets the distance to bursts. `moment` may be NULL. */
void sim_moment_set_distances(const struct sim_scenario *fixed, struct wg_moment *moment);

#endif
