/* Says in the result which of a run's file faults could not be tested. */
#ifndef SIM_RUN_FILE_CHECKS_H
#define SIM_RUN_FILE_CHECKS_H

#include <stdint.h>

struct sim_cluster;

/* How many faults wait for a file operation although no file is traced. They are not tested, which
 * is no mistake in the scenario. */
uint32_t sim_file_checks_untraceable(struct sim_cluster *c);
/* After the exporters have ended. */
void sim_file_checks_finish(struct sim_cluster *c);

#endif
