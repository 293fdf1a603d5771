/* See store_line.h. An item of the queue stands for a call on its way, and then for its answer; who
 * is gone when that comes never learns what became of the call. */
#include "sim/run/cluster/store_line.h"

#include "sim/run/cluster/second_process.h"
#include "sim/world/sim_store.h"

void sim_store_line_open(struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    if (o->store.on != 0) {
        c->store = sim_store_new(&o->store, c->broker_count, c->choices, sim_cluster_fact, c);
    }
}

static void schedule(struct sim_cluster *c, struct sim_errand *errand, wg_time at) {
    if (errand->is_hit) {
        sim_judges_hit(c->judges, WG_NODE_NONE, errand->partition, SIM_CAUSE_STORE, at);
    }
    sim_cluster_push(c, at, SIM_ITEM_STORE, errand->node, errand->incarnation, errand);
}

void sim_store_line_call(const struct sim_actor *from, struct wg_store_call *call) {
    struct sim_broker *broker = from->broker;
    struct sim_cluster *c = broker->cluster;
    wg_time at;
    SIM_ASSERT_ON(broker->id, c->store != NULL);
    struct sim_errand *errand =
        sim_store_send(c->store, broker->id, from->partition, call, c->now, &at);
    errand->incarnation = broker->incarnation;
    wg_free(&broker->env, call, sizeof *call);
    schedule(c, errand, at);
}

void sim_store_line_arrives(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_errand *errand = item->ptr;
    if (!errand->done) {
        schedule(c, errand, sim_store_do(c->store, errand, c->now));
        return;
    }
    struct sim_broker *broker = sim_duplicate_find(c->brokers[item->target], item->a);
    if (broker == NULL || broker->node == NULL) {
        sim_errand_free(errand);
        return;
    }
    struct wg_event event = {.kind = WG_EVENT_STORE_ANSWER, .u.answer = &errand->answer};
    struct sim_actor *actor = sim_broker_actor(broker, errand->partition, WG_ACTOR_PARTITION);
    sim_actor_deliver(actor, &event, false);
    sim_actor_mark_mail(actor, errand->is_hit ? SIM_BY(STORE) : 0);
}

void sim_store_line_drop(void *errand) {
    if (errand != NULL) {
        sim_errand_free(errand);
    }
}

void sim_store_line_read(const struct wg_store_answer *answer) {
    sim_errand_free((struct sim_errand *)(uintptr_t)answer);
}
