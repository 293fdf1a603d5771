/* The timers of a scenario, whose phase at a fault or step decides many figures
 * (docs/reference/moments.md). `key` is written as for --set. */
#ifndef SIM_SCENARIO_PERIODS_H
#define SIM_SCENARIO_PERIODS_H

#include "reports/phrase.h"
#include "sim/run/faults/timing.h"

/* The window of --any-moment. */
wg_time sim_longest_period(const struct sim_scenario *scenario);
/* The longest period of its load, or 0 if that has no bursts. */
wg_time sim_burst_period(const struct sim_scenario *scenario);

/* The period that this value sets for an exporter or a service: 0 for none, 1 if it is unknown. */
wg_time sim_period_of(const char *key, const char *value);
/* Whether `anyMoment: timers` chooses the phase of that key's period. */
bool sim_period_has_any_phase(const char *key);
/* For a headline, if the entry moves by less than the period; otherwise empty. */
struct wg_phrase sim_moment_caveat(struct sim_timed_entry entry, wg_time any_moment,
                                   wg_time period);

#endif
