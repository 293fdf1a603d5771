/* What a scenario takes from outside the simulation, apart from code: servers and variables. */
#ifndef SIM_SWEEP_OUTSIDE_USE_H
#define SIM_SWEEP_OUTSIDE_USE_H

#include "sim/world/spec/scenario.h"

/* Such as "the server localhost:5432 and the environment variables A, B", or NULL if it uses
 * nothing. It has no value of a variable, and no secret. The caller frees the result. */
char *cli_outside_use_of_exporter(const struct sim_scenario *scenario,
                                  const struct sim_exporter_options *exporter);
char *cli_outside_use_of_service(const struct sim_service_options *service);

#endif
