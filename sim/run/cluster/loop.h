/* The event loop of a run. Everything that happens is an item of its queue, or a consequence of one
 * at the same virtual time. */
#ifndef SIM_CLUSTER_LOOP_H
#define SIM_CLUSTER_LOOP_H

#include "sim/world/kernel/queue.h"

#include <stdbool.h>

struct sim_cluster;

enum sim_item_kind {
    SIM_ITEM_JOB_END,       /* target = actor, a = incarnation */
    SIM_ITEM_TIMER,         /* target = actor * WG_TIMER_SLOTS + slot, a = generation */
    SIM_ITEM_PLUGIN_RETURN, /* target = actor, a = incarnation */
    SIM_ITEM_MESSAGE,       /* target = node, a = incarnation it was sent to, ptr = wg_message */
    SIM_ITEM_REQUEST,       /* target = node, ptr = wg_request (malloc) */
    SIM_ITEM_REPLY,         /* target = node, ptr = wg_reply (malloc) */
    SIM_ITEM_WORKLOAD_TIMER, /* target = id */
    SIM_ITEM_FAULT_TIMER,   /* target = id */
    SIM_ITEM_TRIGGER,       /* ptr = struct sim_trigger_hit (malloc) */
    SIM_ITEM_BROKER_START,  /* target = node */
    SIM_ITEM_BROKER_STOPPED, /* target = node, a = incarnation */
    SIM_ITEM_STEP_WAIT,     /* target = index of a step that has waited long enough for its event */
    SIM_ITEM_STEP,          /* target = index of a step, a = 1: a request is given up */
    SIM_ITEM_REQUESTS,      /* the operator asks again who has not answered */
    SIM_ITEM_FAULT_TICK,    /* target = number of an action that does something now and then */
    SIM_ITEM_CHECK,         /* the run driver looks at the phase */
    SIM_ITEM_DUPLICATE,     /* target = number of an action: its broker is started anew */
    SIM_ITEM_EXPORTER_CHANGE, /* the operator looks whether it is carried out */
    SIM_ITEM_LATE_NOTE,     /* target = actor that it is for, a = incarnation */
    SIM_ITEM_STORE,         /* target = node, a = incarnation, ptr = struct sim_errand */
    SIM_ITEM_BACKUP,        /* target = number of the operator's call about backups */
    SIM_ITEM_RESTORE,       /* target = node, a = number of its process, ptr = struct sim_errand */
    SIM_ITEM_SCHEDULE,      /* of the operator's backups at intervals: target, a = schedule.c's */
    SIM_ITEM_SERVICE,       /* target, a = those of sim_services_due */
    SIM_ITEM_UPGRADE,       /* the operator looks whether a broker is back */
    SIM_ITEM_PURGE,         /* the operator looks whether all brokers have stopped */
    SIM_ITEM_KIND_COUNT
};

void sim_cluster_push(struct sim_cluster *c, wg_time at, enum sim_item_kind kind, uint32_t target,
                      uint64_t a, void *ptr);
/* Handles the next item and runs the actors that it has woken; false = nothing left. */
bool sim_cluster_step(struct sim_cluster *c);
/* The same until the run's driver has something to look at. */
bool sim_cluster_go_on(struct sim_cluster *c);
/* Does what an item stands for. */
void sim_cluster_handle(struct sim_cluster *c, const struct sim_item *item);
/* Frees what an item owns that will not happen any more. */
void sim_cluster_drop(const struct sim_item *item);

#endif
