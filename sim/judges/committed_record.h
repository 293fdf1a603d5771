/* Looks up a record in the checkers' copy of the committed log, and of a sink. */
#ifndef SIM_JUDGES_COMMITTED_RECORD_H
#define SIM_JUDGES_COMMITTED_RECORD_H

#include "sim/judges/judge.h"

/* Fills in its position, key and kind. false if it is not committed, or no longer kept. */
bool sim_committed_record(const struct sim_judges *b, wg_partition_id p, wg_position position,
                          struct wg_record *ret_record);
/* Whether it counts among the lost records of a run that has ended. */
bool sim_record_is_lost(const struct sim_judges *b, uint32_t exporter, wg_partition_id p,
                        wg_position position);
/* How many copies of it the exporter's service has, or else whether its default sink has it. */
uint32_t sim_stored_copies(const struct sim_judges *b, uint32_t exporter, wg_partition_id p,
                           wg_position position, bool in_service);

#endif
