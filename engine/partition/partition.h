/* One partition replica: wires the stages of a record's way and carries them through role changes.
 * The only place that knows the order of the stages (reference: engine 4.6). */
#ifndef WG_PARTITION_PARTITION_H
#define WG_PARTITION_PARTITION_H

#include "seams/topology.h"
#include "waggle/inspect.h"
#include "waggle/management.h"
#include "waggle/node.h"

struct wg_partition;

/* What all partitions of a broker process share. */
struct wg_partition_shared {
    struct wg_env *env;
    struct wg_node_options options; /* partitions, exporters point into the node's copies */
    uint32_t next_instance;         /* plugin instances of this process */
    uint64_t next_call;
    uint32_t backup_tasks;          /* so far */
    wg_status settings_status;      /* of reading the exporters' settings when the process started */
    bool disk_low;                  /* free space is below the watermark of processing */
    struct wg_topology topology;    /* see partition/topology.h */
    wg_partition_id topology_home;  /* on whose actor PARTITION its timer runs; 0 = not started */
    uint32_t topology_syncs;
    struct wg_buf *bootstraps;      /* see new_partitions.c; NULL = none */
};

/* Opens nothing yet: that happens on WG_POST_START, as a job that costs time. `options` and
 * `shared` are borrowed. */
struct wg_partition *wg_partition_new(struct wg_partition_shared *shared,
                                      const struct wg_partition_options *options);
/* Frees memory only. */
void wg_partition_free(struct wg_partition *partition);
void wg_partition_step(struct wg_partition *partition, const struct wg_event *event);
/* With the option `members_change`, WG_POST_START opens nothing, and this function opens, changes
 * and removes the replica. It may be called in any step of the broker, and again with the same
 * change. The change replaces the previous one, is retried until WG_POST_REPLICA_CHANGED reports
 * its end, and is forgotten in a restart. A removal that has begun is always finished first. */
void wg_partition_change(struct wg_partition *p, const struct wg_replica_change *change);
/* Whether it has been opened, even in vain, and not removed since. */
bool wg_partition_exists(const struct wg_partition *p);
/* CLOSED: its services do not run. */
WG_MUST_USE wg_status wg_partition_status(const struct wg_partition *partition,
                                          struct wg_partition_status *ret_status);
void wg_partition_write_limit_changed(struct wg_partition *p);
void wg_partition_end_segment(struct wg_partition *p);
void wg_partition_glance(const struct wg_partition *p, struct wg_partition_view *ret_view);
void wg_partition_add_positions(const struct wg_partition *p, struct wg_partition_view *ret_view);
const struct wg_exporter_metrics *
wg_partition_exporter_metrics(const struct wg_partition *partition);
struct wg_buf *wg_partition_state_file(const struct wg_partition *partition);
wg_status wg_partition_exporter_position(const struct wg_partition *partition, uint32_t exporter,
                                         wg_position *ret_position);

#endif
