/* The main loop: the next item happens, then every actor that has something to do runs.
 *
 * Invariants: time never runs back; items meant for a process that has ended are dropped. */
#include "sim/cluster/loop.h"

#include "sim/cluster/cluster.h"
#include "sim/cluster/held_items.h"
#include "sim/cluster/second_process.h"
#include "sim/cluster/service_line.h"
#include "sim/cluster/store_line.h"
#include "sim/cluster/transport.h"
#include "sim/operator/operator.h"

#include <stdlib.h>

typedef void item_handler(struct sim_cluster *c, const struct sim_item *item);

static item_handler job_ends, timer_fires, plugin_returns, broker_starts, broker_has_stopped,
    client_is_due, fault_is_due, fault_ticks, trigger_strikes, second_process_starts, step_is_due,
    requests_are_repeated, backup_is_looked_at, exporter_change_is_looked_at, phase_is_looked_at,
    note_comes;

/* All that can happen in a run, and who sees to it. */
static const struct {
    item_handler *happens;
    void (*drop)(void *ptr); /* of an item that never happens; NULL = it owns nothing */
} kinds[SIM_ITEM_KIND_COUNT] = {
    [SIM_ITEM_JOB_END] = {job_ends, NULL},
    [SIM_ITEM_TIMER] = {timer_fires, NULL},
    [SIM_ITEM_PLUGIN_RETURN] = {plugin_returns, NULL},
    [SIM_ITEM_MESSAGE] = {sim_transport_message_arrives, sim_transport_drop_message},
    [SIM_ITEM_REQUEST] = {sim_transport_request_arrives, free},
    [SIM_ITEM_REPLY] = {sim_transport_reply_arrives, sim_transport_drop_reply},
    [SIM_ITEM_BROKER_START] = {broker_starts, NULL},
    [SIM_ITEM_BROKER_STOPPED] = {broker_has_stopped, NULL},
    [SIM_ITEM_WORKLOAD_TIMER] = {client_is_due, NULL},
    [SIM_ITEM_FAULT_TIMER] = {fault_is_due, NULL},
    [SIM_ITEM_FAULT_TICK] = {fault_ticks, NULL},
    [SIM_ITEM_TRIGGER] = {trigger_strikes, free},
    [SIM_ITEM_DUPLICATE] = {second_process_starts, NULL},
    [SIM_ITEM_STEP] = {step_is_due, NULL},
    [SIM_ITEM_REQUESTS] = {requests_are_repeated, NULL},
    [SIM_ITEM_EXPORTER_CHANGE] = {exporter_change_is_looked_at, NULL},
    [SIM_ITEM_CHECK] = {phase_is_looked_at, NULL},
    [SIM_ITEM_LATE_NOTE] = {note_comes, NULL},
    [SIM_ITEM_STORE] = {sim_store_line_arrives, sim_store_line_drop},
    [SIM_ITEM_SERVICE] = {sim_service_line_due, NULL},
    [SIM_ITEM_BACKUP] = {backup_is_looked_at, NULL},
    [SIM_ITEM_RESTORE] = {sim_operator_restore_goes_on, sim_store_line_drop},
    [SIM_ITEM_SCHEDULE] = {sim_operator_keeps_schedule, NULL}};

/* Most items are of three kinds, and a branch is foreseen better than a call through the table. */
static inline void happen(struct sim_cluster *c, const struct sim_item *item) {
    if (item->kind == SIM_ITEM_JOB_END) {
        job_ends(c, item);
    } else if (item->kind == SIM_ITEM_PLUGIN_RETURN) {
        plugin_returns(c, item);
    } else if (item->kind == SIM_ITEM_MESSAGE) {
        sim_transport_message_arrives(c, item);
    } else {
        sim_cluster_handle(c, item);
    }
}

bool sim_cluster_step(struct sim_cluster *c) {
    struct sim_item item;
    if (!sim_queue_pop(c->queue, &item)) {
        return false;
    }
    SIM_ASSERT(item.at >= c->now);
    c->now = item.at;
    c->events++;
    c->run->black_box->sim_ns = c->now;
    if (!c->held.possible || !sim_hold_item(c, &item)) {
        happen(c, &item);
    }
    sim_cluster_run_ready(c);
    return true;
}

__attribute__((flatten, noinline)) bool sim_cluster_go_on(struct sim_cluster *c) {
    bool one_by_one = c->run->until != NULL;
    do {
        if (!sim_cluster_step(c)) {
            return false;
        }
    } while (!(one_by_one || c->check_due || c->visited || c->failed_start));
    return true;
}

void sim_cluster_push(struct sim_cluster *c, wg_time at, enum sim_item_kind kind, uint32_t target,
                      uint64_t a, void *ptr) {
    SIM_ASSERT(at >= c->now && kind < SIM_ITEM_KIND_COUNT);
    struct sim_item item = {
        .at = at, .kind = (uint32_t)kind, .target = target, .a = a, .ptr = ptr};
    sim_queue_push(c->queue, &item);
}

void sim_cluster_handle(struct sim_cluster *c, const struct sim_item *item) {
    SIM_ASSERT(item->kind < SIM_ITEM_KIND_COUNT);
    kinds[item->kind].happens(c, item);
}

void sim_cluster_drop(const struct sim_item *item) {
    if (kinds[item->kind].drop != NULL) {
        kinds[item->kind].drop(item->ptr);
    }
}

/* --- brokers ---------------------------------------------------------------------------------- */

/* The actor, or NULL: its process has ended since. */
static struct sim_actor *actor_of(const struct sim_cluster *c, const struct sim_item *item) {
    struct sim_actor *actor = c->actors.all[item->target];
    return actor->broker->node != NULL && actor->broker->incarnation == item->a ? actor : NULL;
}

static void job_ends(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_actor *actor = actor_of(c, item);
    if (actor != NULL) {
        sim_actor_job_end(actor);
    }
}

static void plugin_returns(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_actor *actor = actor_of(c, item);
    if (actor != NULL) {
        sim_actor_plugin_returned(actor);
    }
}

static void note_comes(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_actor *actor = actor_of(c, item);
    if (actor != NULL) {
        sim_actor_late_note(actor);
    }
}

static void timer_fires(struct sim_cluster *c, const struct sim_item *item) {
    sim_actor_timer_fired(c->actors.all[item->target / WG_TIMER_SLOTS],
                          item->target % WG_TIMER_SLOTS, (uint32_t)item->a);
}

static void broker_starts(struct sim_cluster *c, const struct sim_item *item) {
    if (c->restoring) {
        sim_operator_restore_again(c, item->target);
        return;
    }
    sim_broker_start(c->brokers[item->target]);
}

static void broker_has_stopped(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_broker *broker = sim_duplicate_find(c->brokers[item->target], item->a);
    if (broker != NULL && broker->stopping) {
        sim_broker_kill(broker, SIM_END_STOP);
    }
}

/* --- clients and faults ----------------------------------------------------------------------- */

static void client_is_due(struct sim_cluster *c, const struct sim_item *item) {
    sim_workload_on_timer(c->workload, item->target, c->now);
}

static void fault_is_due(struct sim_cluster *c, const struct sim_item *item) {
    sim_fault_plan_on_timer(c->faults, item->target, c->now);
}

static void fault_ticks(struct sim_cluster *c, const struct sim_item *item) {
    sim_fault_tick(c, item->target);
}

static void trigger_strikes(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_trigger_hit *hit = item->ptr;
    sim_fault_plan_on_trigger(c->faults, hit->event, hit->exporter, hit->node, hit->partition,
                              c->now);
    free(hit);
}

static void second_process_starts(struct sim_cluster *c, const struct sim_item *item) {
    sim_duplicate_try(c, item->target);
}

/* --- the operator and the run ----------------------------------------------------------------- */

static void step_is_due(struct sim_cluster *c, const struct sim_item *item) {
    if (item->a != 0) {
        sim_operator_request_is_over(c, item->target);
        return;
    }
    sim_operator_step(c, item->target);
}

static void requests_are_repeated(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    sim_operator_repeat_requests(c);
}

static void exporter_change_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    sim_operator_look_at_change(c);
}

static void backup_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    sim_operator_look_at_backup(c, item->target);
}

static void phase_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    c->check_due = true;
}
