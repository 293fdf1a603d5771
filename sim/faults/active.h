/* The faults that hold now, and what they come to together. */
#ifndef SIM_FAULTS_ACTIVE_H
#define SIM_FAULTS_ACTIVE_H

#include "sim/faults/fault.h"
#include "sim/faults/plan.h"
#include "sim/world/sim_disk.h"
#include "sim/world/store_faults.h"
#include "waggle/node.h"

struct sim_broker;

/* A fault that holds, on one target. */
struct sim_active_fault {
    const struct sim_fault_row *row;
    struct sim_fault_action action;
    uint64_t incarnation; /* of its broker's process when it began; 0 = it has no broker */
    uint64_t kept;        /* what its own functions want to remember */
};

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
    bool exporting_paused, exporting_soft_paused, processing_paused;

    bool export_fails, sink_down, unconfigured;
    uint32_t disabled; /* by so many faults */
    wg_time sink_slow;

    struct sim_store_faults store;
};

struct sim_conditions sim_conditions_of_broker(const struct sim_cluster *c,
                                               const struct sim_broker *process);
struct sim_conditions sim_conditions_of_exporter(const struct sim_cluster *c, uint32_t exporter);
struct sim_conditions sim_conditions_of_store(const struct sim_cluster *c);
/* Tells each service what its faults come to (service.c). */
void sim_faults_enforce_on_services(struct sim_cluster *c);

/* What the cluster counts for `felt`, where disk, network and plugin port do not. */
struct sim_felt {
    uint64_t slow_jobs, jumped_jobs, drifted_jobs; /* of processes whose clock or pace is off */
    uint64_t late_notes;   /* between actors of one process */
    uint64_t waited;       /* items for a process that stood still */
    uint64_t doubles;      /* processes refused beside an older one, and jobs of the older ones */
    uint64_t unconfigured; /* processes started without an exporter, for each of these */
    uint64_t admin[WG_ADMIN_KIND_COUNT]; /* requests carried out, by replica or coordinator */
};

/* The fault had an effect; for those without a function `felt`. */
void sim_fault_felt(struct sim_cluster *c, const struct sim_active_fault *fault);
/* Calls the fault's `tick` then, if it still holds. */
void sim_fault_tick_at(struct sim_cluster *c, const struct sim_active_fault *fault, wg_time at);
/* SIM_ITEM_FAULT_TICK. */
void sim_fault_tick(struct sim_cluster *c, uint32_t number);
/* The entry of that action, NULL = it is over. Valid until the next begins or ends. */
struct sim_active_fault *sim_active_find(struct sim_cluster *c, uint32_t number);

/* Puts the end of slowness, a true time, into the clock of the process. */
void sim_disk_slow_by_clock(struct sim_disk_faults *faults, const struct sim_broker *broker);
/* What the brokers' disks have counted together of what faults do to them. */
struct sim_disk_counters sim_disks_counted(const struct sim_cluster *c);

/* What the plan asks of the cluster (ports.c), and two of these things (active.c). */
struct sim_fault_ports sim_cluster_fault_ports(struct sim_cluster *c);
void sim_fault_apply(void *ctx, const struct sim_fault_action *action, wg_time now);
void sim_fault_heal(void *ctx, const struct sim_fault_action *action, wg_time now);

#endif
