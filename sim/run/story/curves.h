/* Lag of exporters and size of logs over time, for a few partitions. A point is the worst of its
 * step; when the points run out, steps become twice as long. */
#ifndef SIM_STORY_CURVES_H
#define SIM_STORY_CURVES_H

#include "waggle/ids.h"

struct json_t;
struct sim_cluster;
struct sim_curves;
struct wg_run_result;

/* Partition `first` is followed even in a very large cluster; 0 = none. */
struct sim_curves *sim_curves_new(const struct sim_cluster *c, wg_partition_id first);
void sim_curves_free(struct sim_curves *curves);
void sim_curves_tick(struct sim_curves *curves);
/* Sets `step_ns` and `partitions`, which begin with those that are notable in the result. */
void sim_curves_tell(const struct sim_curves *curves, const struct wg_run_result *result,
                     struct json_t *story);

#endif
