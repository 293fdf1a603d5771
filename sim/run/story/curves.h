/* Lag of exporters and size of logs over time, for a few partitions. A point is the worst of its
 * step; when the points run out, steps become twice as long. */
#ifndef SIM_STORY_CURVES_H
#define SIM_STORY_CURVES_H

#include "waggle/ids.h"

struct json_t;
struct sim_cluster;
struct sim_curves;

/* Partition `first` is among them, and is told first; 0 = any. */
struct sim_curves *sim_curves_new(const struct sim_cluster *c, wg_partition_id first);
void sim_curves_free(struct sim_curves *curves);
void sim_curves_tick(struct sim_curves *curves);
/* Sets `step_ns` and `partitions`. */
void sim_curves_tell(const struct sim_curves *curves, struct json_t *story);

#endif
