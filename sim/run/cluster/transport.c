/* The transport between brokers and clients: where something sent goes, and to whom it is handed
 * when it arrives. Latency, loss and cuts are the network's (sim/world/sim_net.c). */
#include "sim/run/cluster/transport.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/second_process.h"
#include "waggle/seams/log_writer.h"

#include <stdlib.h>
#include <string.h>

__attribute__((flatten, noinline))
void sim_transport_send(struct sim_cluster *c, const struct sim_actor *from,
                        struct wg_message *message) {
    SIM_ASSERT_ON(message->from, message->from == from->broker->id);
    SIM_ASSERT_ON(message->from, message->to < c->broker_count);
    struct sim_delivery out[SIM_NET_DELIVERIES];
    wg_node_id to = message->to;
    if (message->from == to) { /* between two partitions of one process: no network */
        sim_cluster_push(c, c->now, SIM_ITEM_MESSAGE, to, from->broker->incarnation, message);
        return;
    }
    uint64_t incarnation = c->brokers[to]->twin == NULL
                               ? c->brokers[to]->incarnation
                               : sim_duplicate_receiver(c->brokers[to], from, message);
    uint32_t count = sim_net_send(c->net, message, c->now, out);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0 || out[i].at - c->now >= SIM_SLOW_MESSAGE) {
            sim_judges_message_hit(c->judges, out[i].message, out[i].at,
                                   sim_net_has_fault(c->net, from->broker->id, to));
        }
        sim_cluster_push(c, out[i].at, SIM_ITEM_MESSAGE, to, incarnation, out[i].message);
    }
}

/* What brokers tell each other is for the broker, whether or not it has a replica of the
 * partition. One actor gets all settings, because another would see them before they are synced. */
static struct sim_actor *receiver_of(struct sim_broker *broker, const struct wg_message *message) {
    struct sim_actor *actor =
        sim_broker_actor(broker, message->partition, (enum wg_actor)message->actor);
    bool is_for_first =
        message->kind == WG_MSG_SETTINGS || (actor == NULL && message->kind == WG_MSG_TOPOLOGY);
    return is_for_first && broker->partition_count > 0
               ? sim_broker_actor(broker, broker->partitions[0].id, WG_ACTOR_PARTITION)
               : actor;
}

__attribute__((flatten, noinline))
void sim_transport_message_arrives(struct sim_cluster *c, const struct sim_item *item) {
    struct wg_message *message = item->ptr;
    struct sim_broker *broker = sim_duplicate_find(c->brokers[item->target], item->a);
    struct sim_actor *actor = broker == NULL ? NULL : receiver_of(broker, message);
    bool cut = sim_net_blocked(c->net, message->from, message->to);
    if (actor == NULL || cut) {
        sim_net_lost(c->net, message, cut ? SIM_LOSS_PARTITION : SIM_LOSS_DOWN, c->now);
        wg_message_unref(message);
        return;
    }
    struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_DELIVERED,
                            .node = message->to,
                            .partition = message->partition,
                            .at = c->now,
                            .a = message->from,
                            .b = message->kind,
                            .c = message->digest,
                            .ptr = message};
    sim_cluster_everyday_fact(c, &fact, SIM_FACT_MESSAGE_DELIVERED);
    struct wg_event event = {.kind = WG_EVENT_MESSAGE, .u.message = message};
    sim_actor_deliver(actor, &event, false);
}

__attribute__((noinline))
void sim_transport_command_handled(const struct sim_actor *actor,
                                   const struct wg_message *message) {
    for (const struct wg_effect *e = actor->outbox->effects; e < actor->outbox->room.effect; e++) {
        if (e->kind == WG_EFFECT_POST && e->u.post.what == WG_POST_APPEND) {
            const struct wg_append_task *task = e->u.post.ptr;
            sim_judges_command_written(actor->broker->cluster->judges, message, task->term,
                                       task->lowest);
        }
    }
}

static bool is_lost_or_late(const struct sim_cluster *c, const struct sim_route *route) {
    return route->count == 0 || route->at[0] - c->now >= SIM_SLOW_MESSAGE;
}

void sim_transport_request(void *ctx, wg_node_id node, const struct wg_request *request) {
    struct sim_cluster *c = ctx;
    SIM_ASSERT_ON(node, node < c->broker_count && request->partition <= c->partition_count);
    struct sim_route route =
        sim_net_route(c->net, c->broker_count, node, request->value.len + 64, c->now);
    sim_judges_request_routed(c->judges, node, request->partition, request->request_id,
                              is_lost_or_late(c, &route));
    for (uint32_t i = 0; i < route.count; i++) {
        if (i > 0) {
            sim_judges_request_doubled(c->judges, request->partition, (uint32_t)request->stream_id,
                                       request->request_id);
        }
        struct wg_request *copy = sim_must_alloc(sizeof *copy + request->value.len);
        *copy = *request;
        if (request->value.len > 0) {
            memcpy(copy + 1, request->value.ptr, request->value.len);
        }
        copy->value.ptr = (const uint8_t *)(copy + 1);
        sim_cluster_push(c, route.at[i], SIM_ITEM_REQUEST, node, request->request_id, copy);
    }
}

/* A broker without a replica of the partition says so at once, as Zeebe's command API does. */
static void refuse_stranger(struct sim_cluster *c, const struct sim_broker *broker,
                            const struct wg_request *request) {
    struct wg_reply reply = {.request_id = request->request_id,
                             .stream_id = request->stream_id,
                             .error = WG_ERR_PARTITION_LEADER_MISMATCH,
                             .partition = request->partition,
                             .key = WG_KEY_NONE};
    sim_transport_reply(c, broker, &reply);
}

void sim_transport_request_arrives(struct sim_cluster *c, const struct sim_item *item) {
    struct wg_request *request = item->ptr;
    struct sim_broker *broker = c->brokers[item->target];
    struct sim_actor *actor = broker->node == NULL ? NULL
                                                   : sim_broker_actor(broker, request->partition,
                                                                      WG_ACTOR_PROCESSOR);
    bool heard = broker->node != NULL && !sim_net_blocked(c->net, c->broker_count, broker->id);
    if (actor == NULL || !heard) {
        if (heard && !broker->paused) {
            refuse_stranger(c, broker, request);
        } else {
            sim_transport_mark(c, item);
        }
        free(request);
        return;
    }
    struct wg_event event = {.kind = WG_EVENT_REQUEST, .u.request = request};
    sim_actor_deliver(actor, &event, false);
}

void sim_transport_reply(struct sim_cluster *c, const struct sim_broker *from,
                         struct wg_reply *reply) {
    SIM_ASSERT_ON(from->id, from->node != NULL);
    if (c->brokers[from->id] == from) {
        sim_judges_response_sent(c->judges, c->now, from->id, reply);
    }
    uint32_t bytes = 64 + (reply->value == NULL ? 0 : reply->value->len);
    struct sim_route route = sim_net_route(c->net, from->id, c->broker_count, bytes, c->now);
    if (is_lost_or_late(c, &route)) {
        sim_judges_request_routed(c->judges, from->id, reply->partition, reply->request_id, true);
    }
    for (uint32_t i = 0; i < route.count; i++) {
        struct wg_reply *copy = sim_must_alloc(sizeof *copy);
        *copy = *reply;
        if (copy->value != NULL) {
            wg_buf_ref(copy->value);
        }
        sim_cluster_push(c, route.at[i], SIM_ITEM_REPLY, from->id, reply->request_id, copy);
    }
    wg_buf_unref(reply->value);
}

void sim_transport_reply_arrives(struct sim_cluster *c, const struct sim_item *item) {
    struct wg_reply *reply = item->ptr;
    if (!sim_net_blocked(c->net, item->target, c->broker_count)) {
        sim_workload_on_reply(c->workload, reply, c->now);
    } else {
        sim_transport_mark(c, item);
    }
    sim_transport_drop_reply(reply);
}

void sim_transport_mark(struct sim_cluster *c, const struct sim_item *item) {
    if (item->kind == SIM_ITEM_MESSAGE) {
        sim_judges_message_hit(c->judges, item->ptr, c->now, true);
    } else if (item->kind == SIM_ITEM_REQUEST) {
        const struct wg_request *request = item->ptr;
        sim_judges_request_routed(c->judges, item->target, request->partition, item->a, true);
    } else if (item->kind == SIM_ITEM_REPLY) {
        const struct wg_reply *reply = item->ptr;
        sim_judges_request_routed(c->judges, item->target, reply->partition, item->a, true);
    }
}

void sim_transport_drop_message(void *message) { wg_message_unref(message); }

void sim_transport_drop_reply(void *reply) {
    wg_buf_unref(((struct wg_reply *)reply)->value);
    free(reply);
}
