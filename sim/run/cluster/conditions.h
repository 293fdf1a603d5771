/* What faults do to the cluster in sum, and how often the cluster has felt it. */
#ifndef SIM_CLUSTER_CONDITIONS_H
#define SIM_CLUSTER_CONDITIONS_H

#include "sim/world/sim_disk.h"
#include "sim/world/store_faults.h"
#include "waggle/node.h"

struct sim_broker;

/* What holds on one broker, on one exporter, or on the store of backups: the sum of its faults. */
struct sim_conditions {
    const struct sim_broker *process; /* NULL: of something else */
    struct sim_disk_faults disk;
    uint32_t tearing_faults, tearing; /* how many, and the strongest, per mille */
    uint32_t slow_factor;             /* 1 = as usual */
    wg_time slow_until;               /* when the last slowness ends */
    wg_time notes_late;               /* up to so much */
    wg_time clock_jumped;
    int64_t clock_ppm;
    bool stands_still;
    uint8_t stalled;           /* a bit for each enum wg_actor */
    uint32_t command_failures; /* per million */
    bool exporting_paused, exporting_soft_paused, processing_paused;

    bool export_fails, sink_down, unconfigured;
    uint32_t disabled; /* by so many faults */
    wg_time sink_slow;

    struct sim_store_faults store;
};

/* What the cluster counts for `felt`, where disk, network and plugin port do not. */
struct sim_felt {
    uint64_t slow_jobs, jumped_jobs, drifted_jobs; /* of processes whose clock or pace is off */
    uint64_t late_notes;   /* between actors of one process */
    uint64_t waited;       /* items for a process that stood still */
    uint64_t stalled;      /* steps that a stalled thread put off */
    uint64_t failed_commands;
    uint64_t doubles;      /* processes refused beside an older one, and jobs of the older ones */
    uint64_t unconfigured; /* processes started without an exporter, for each of these */
    uint64_t admin[WG_ADMIN_KIND_COUNT]; /* requests carried out, by replica or coordinator */
};

#endif
