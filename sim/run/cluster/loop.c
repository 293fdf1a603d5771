/* The main loop: the next item happens, then every actor that has something to do runs.
 *
 * Invariants: time never runs back; items meant for a process that has ended are dropped. */
#include "sim/run/cluster/loop.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/held_items.h"
#include "sim/run/cluster/second_process.h"
#include "sim/run/cluster/service_line.h"
#include "sim/run/cluster/store_line.h"
#include "sim/run/cluster/transport.h"

#include <stdlib.h>

static sim_item_handler job_ends, timer_fires, plugin_returns, broker_starts, broker_has_stopped,
    client_is_due, phase_is_looked_at, note_comes;

/* All that can happen in a run, and who sees to it. */
static const struct {
    sim_item_handler *happens; /* NULL = one of the hooks */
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
    [SIM_ITEM_TRIGGER] = {NULL, free},
    [SIM_ITEM_CHECK] = {phase_is_looked_at, NULL},
    [SIM_ITEM_LATE_NOTE] = {note_comes, NULL},
    [SIM_ITEM_STORE] = {sim_store_line_arrives, sim_store_line_drop},
    [SIM_ITEM_SERVICE] = {sim_service_line_due, NULL},
    [SIM_ITEM_RESTORE] = {NULL, sim_store_line_drop}};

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
    sim_item_handler *own = kinds[item->kind].happens;
    (own != NULL ? own : c->hooks->items[item->kind])(c, item);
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
        c->hooks->restore_again(c, item->target);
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

/* --- clients and the run ---------------------------------------------------------------------- */

static void client_is_due(struct sim_cluster *c, const struct sim_item *item) {
    sim_workload_on_timer(c->workload, item->target, c->now);
}

static void phase_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    c->check_due = true;
}
