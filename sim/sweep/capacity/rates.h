/* Measures the inputs of the model in short runs. */
#ifndef SIM_CAPACITY_SHORT_RUNS_H
#define SIM_CAPACITY_SHORT_RUNS_H

#include "sim/run/growth/rates.h"

/* Makes the short runs, for at most `budget_ns` of wall time. Returns CLI_OK even if they measured
 * nothing; otherwise the exit code for an interruption or an internal error. */
int capacity_measure(const struct sim_scenario *scenario, int64_t budget_ns,
                     struct capacity_rates *ret_rates);
/* The same for only those rates on which the size of the log depends without an outage. */
int capacity_measure_log(const struct sim_scenario *scenario, int64_t budget_ns,
                         struct capacity_rates *ret_rates);
void capacity_rates_done(struct capacity_rates *rates);

/* False if the exporter's filters were measured to pass hardly any records. */
bool capacity_receives_records(const struct sim_scenario *scenario,
                               const struct capacity_rates *rates, uint32_t exporter);
/* Whether an outage of the services is known to stop a built-in exporter. Other exporters may drop
 * or buffer records. */
bool capacity_has_known_service(const struct sim_scenario *scenario,
                                const struct capacity_rates *rates);

#endif
