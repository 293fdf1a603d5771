/* Which records a simulated sink holds, during a run. */
#ifndef SIM_JUDGES_HELD_RECORDS_H
#define SIM_JUDGES_HELD_RECORDS_H

#include "sim/judges/judge.h"

/* Unlike sim_gauge_is_stored, it is exact also for records that the log has compacted. */
bool sim_sink_holds(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                    wg_position position);

#endif
