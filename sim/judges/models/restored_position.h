/* Where an exporter resumes after a restore, read from the snapshots on the restored disks. */
#ifndef SIM_JUDGES_MODELS_RESTORED_POSITION_H
#define SIM_JUDGES_MODELS_RESTORED_POSITION_H

#include "sim/judges/judge.h"

/* Every record after this position is delivered, whichever replica becomes the leader. It is the
 * exporter's position in the snapshot, or the end of the part of the log that the snapshot replaces
 * if that is later, as it is for an exporter that was disabled then. 0 without a snapshot. */
wg_position judge_restored_position(const struct sim_judges *b, wg_partition_id p,
                                    uint32_t exporter);

#endif
