/* The faults that hold now, and what they come to together. */
#ifndef SIM_FAULTS_ACTIVE_H
#define SIM_FAULTS_ACTIVE_H

#include "sim/run/cluster/conditions.h"
#include "sim/run/faults/fault.h"
#include "sim/run/faults/plan.h"
#include "waggle/node.h"

struct sim_actor;
struct sim_item;
struct sim_operation;

/* A fault that holds, on one target. */
struct sim_active_fault {
    const struct sim_fault_row *row;
    struct sim_fault_action action;
    uint64_t incarnation; /* of its broker's process when it began; 0 = it has no broker */
    uint64_t kept;        /* what its own functions want to remember */
    uint32_t hits;        /* operations that it has hit */
};

struct sim_conditions sim_conditions_of_broker(const struct sim_cluster *c,
                                               const struct sim_broker *process);
struct sim_conditions sim_conditions_of_exporter(const struct sim_cluster *c, uint32_t exporter);
struct sim_conditions sim_conditions_of_store(const struct sim_cluster *c);
/* Tells each service what its faults come to (service.c). */
void sim_faults_enforce_on_services(struct sim_cluster *c);
/* As `take_hit` of struct sim_services_ports. */
const char *sim_faults_take_service_hit(struct sim_cluster *c, uint32_t service, uint32_t trouble,
                                        uint64_t ordinal);

/* The fault had an effect; for those without a function `felt`. */
void sim_fault_felt(struct sim_cluster *c, const struct sim_active_fault *fault);
/* Calls the fault's `tick` then, if it still holds. */
void sim_fault_tick_at(struct sim_cluster *c, const struct sim_active_fault *fault, wg_time at);
/* SIM_ITEM_FAULT_TICK. */
void sim_fault_tick(struct sim_cluster *c, uint32_t number);
/* The entry of that action, NULL = it is over. Valid until the next begins or ends. */
struct sim_active_fault *sim_active_find(struct sim_cluster *c, uint32_t number);

/* hits.c */
bool sim_fault_has_hits_left(const struct sim_active_fault *fault);
/* As sim_sink_fault_hits. */
const uint64_t *sim_fault_hits(struct sim_cluster *c, uint32_t kind,
                               const struct sim_operation *operation);

/* As `may_hit` and `always_hits` of struct sim_proxy_hooks. */
bool sim_fault_may_hit(const struct sim_cluster *c, uint32_t kind, uint32_t exporter);
const uint64_t *sim_fault_always_hits(const struct sim_cluster *c, uint32_t kind,
                                      uint32_t exporter);

/* rare_requests.c */
/* As `awaits_hit` of struct sim_fault_ports. */
bool sim_fault_awaits_hit(void *ctx, const struct sim_fault_action *action);
/* Each second: lets the timers of client libraries run if a fault waits for their request. */
void sim_faults_await_requests(struct sim_cluster *c);

/* damage.c */
/* Whether its disk holds what it should, as far as the fault budget is concerned. */
bool sim_broker_intact(struct sim_broker *broker);
/* Whether it destroys data even if the other replicas cannot make up for that. */
bool sim_fault_ignores_budget(const struct sim_cluster *c, const struct sim_fault_action *action);
/* Whether enough other replicas of the partition hold all that was committed when this broker's
 * process ended, so that its own can be done without. */
bool sim_broker_can_be_spared(const struct sim_broker *broker, wg_partition_id partition);

/* Puts the end of slowness, a true time, into the clock of the process. */
void sim_disk_slow_by_clock(struct sim_disk_faults *faults, const struct sim_broker *broker);
/* What the brokers' disks have counted together of what faults do to them. */
struct sim_disk_counters sim_disks_counted(const struct sim_cluster *c);

/* What the plan asks of the cluster (ports.c), and three of these things (active.c). */
struct sim_fault_ports sim_cluster_fault_ports(struct sim_cluster *c);
void sim_fault_apply(void *ctx, const struct sim_fault_action *action, wg_time now);
void sim_fault_heal(void *ctx, const struct sim_fault_action *action, wg_time now);
void sim_fault_prolong(void *ctx, const struct sim_fault_action *action);

/* work.c: a job has run its step and goes on until its end; its claims are those it will make. */
void sim_work_begins(const struct sim_actor *actor);

/* process.c: SIM_ITEM_DUPLICATE. */
void sim_fault_second_process_is_due(struct sim_cluster *c, const struct sim_item *item);

#endif
