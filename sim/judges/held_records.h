/* Which records a simulated sink holds, during a run. */
#ifndef SIM_JUDGES_HELD_RECORDS_H
#define SIM_JUDGES_HELD_RECORDS_H

#include "sim/judges/judge.h"

/* Unlike sim_gauge_is_stored, it is exact also for records that the log has compacted. */
bool sim_sink_holds(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                    wg_position position);
/* A position below which sim_sink_holds has not changed since the previous call, and had been
 * committed by then. The first call returns 1. No checker depends on these calls. */
wg_position sim_sink_take_changes(struct sim_judges *b, wg_partition_id p, uint32_t exporter);

#endif
