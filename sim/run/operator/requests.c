/* What the operator asks of replicas: pauses, snapshots and rebalancing, as by the management API.
 *
 * A request reaches a replica at once or, if its broker is down, not at all; nothing is rolled back
 * then, so that replicas may differ, as they may in production. What a replica was last asked for
 * and has not answered OK is asked again every second from the heal phase on; by then that is to
 * resume.
 *
 * Invariants: a request id is used once and names its kind; at most one request per replica and
 * topic is repeated at a time. */
#include "sim/run/operator/parts.h"

#include <stdlib.h>
#include <string.h>

#define RETRY_EVERY WG_SECOND

enum topic { TOPIC_EXPORTING, TOPIC_PROCESSING, TOPIC_COUNT };

/* What one replica was last asked for. */
struct wish {
    bool asked;       /* ever */
    bool done;        /* answered OK */
    uint8_t kind;     /* enum wg_admin_kind */
    uint64_t request; /* the last one sent, 0 = none */
    uint64_t incarnation; /* of the broker it was sent to */
};

struct sim_requests {
    uint64_t last_request;
    bool has_ended_pause; /* healing has resumed exporting, which no step did */
    struct wish *wishes;       /* [(broker * partitions + partition - 1) * TOPIC_COUNT + topic] */
};

struct sim_requests *sim_requests_new(struct sim_cluster *c) {
    struct sim_requests *requests = sim_must_alloc(sizeof *requests);
    size_t wishes = (size_t)c->broker_count * c->partition_count * TOPIC_COUNT;
    memset(requests, 0, sizeof *requests);
    requests->wishes = sim_must_alloc(wishes * sizeof *requests->wishes);
    memset(requests->wishes, 0, wishes * sizeof *requests->wishes);
    return requests;
}

void sim_requests_free(struct sim_requests *requests) {
    if (requests != NULL) {
        free(requests->wishes);
        free(requests);
    }
}

/* --- one request ------------------------------------------------------------------------------ */

static bool is_pause(uint32_t kind) { return kind <= WG_ADMIN_RESUME_PROCESSING; }

/* NULL unless it is something that stays as it was asked for. */
static struct wish *wish_of(const struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                            uint32_t kind) {
    if (!is_pause(kind)) {
        return NULL;
    }
    uint32_t topic = kind <= WG_ADMIN_RESUME_EXPORTING ? TOPIC_EXPORTING : TOPIC_PROCESSING;
    size_t replica = (size_t)node * c->partition_count + partition - 1;
    return &c->operator->requests->wishes[replica * TOPIC_COUNT + topic];
}

static void tell(struct sim_cluster *c, enum sim_fact_kind what, wg_node_id node,
                 wg_partition_id partition, uint64_t request, uint64_t status, int64_t backup) {
    struct sim_fact fact = {.kind = (uint32_t)what,
                            .node = node,
                            .partition = partition,
                            .a = request,
                            .b = request & 0xff,
                            .c = status,
                            .more = (uint64_t)backup};
    sim_cluster_fact(c, &fact);
}

uint64_t sim_requests_send(struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                           uint32_t kind, int64_t backup) {
    struct sim_broker *broker = c->brokers[node];
    struct sim_actor *actor = sim_broker_actor(broker, partition, WG_ACTOR_PARTITION);
    if (actor == NULL || broker->node == NULL || broker->stopping) {
        return 0;
    }
    uint64_t request = ++c->operator->requests->last_request << 8 | kind;
    tell(c, SIM_FACT_ADMIN, node, partition, request, 0, backup);
    struct wg_event event = {
        .kind = WG_EVENT_ADMIN,
        .u.admin = {.request_id = request, .kind = (uint8_t)kind, .backup = backup}};
    sim_actor_deliver(actor, &event, false);
    return request;
}

void sim_operator_request(struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                   uint32_t kind) {
    SIM_ASSERT_ON(node, node < c->broker_count && partition > 0 && kind < WG_ADMIN_KIND_COUNT);
    struct sim_broker *broker = c->brokers[node];
    struct wish *wish = wish_of(c, node, partition, kind);
    bool has_replica = sim_broker_replicates(broker, partition);
    if (wish != NULL && (has_replica || wish->asked)) { /* a former replica may return */
        *wish = (struct wish){.asked = true, .kind = (uint8_t)kind};
    }
    if (!has_replica) {
        return;
    }
    uint64_t request = sim_requests_send(c, node, partition, kind, 0);
    if (wish != NULL && request != 0) {
        wish->request = request;
        wish->incarnation = broker->incarnation;
    }
}

static bool is_primary(const struct wg_partition_options *partition, wg_node_id node) {
    for (uint32_t m = 0; m < partition->member_count; m++) {
        if (partition->members[m] == node) {
            return partition->priorities[m] == partition->target_priority;
        }
    }
    return false;
}

/* Counts what was asked for and done; of rebalancing, leaders that are about to step down. */
static void note_effect(struct sim_cluster *c, const struct sim_broker *broker,
                        wg_partition_id partition, uint32_t kind, uint32_t status) {
    bool counts = status == WG_OK;
    if (kind == WG_ADMIN_REBALANCE) {
        struct wg_partition_view view;
        counts = counts && !is_primary(&c->partitions[partition - 1], broker->id) &&
                 wg_node_inspect(broker->node, partition, &view) == WG_OK &&
                 view.role == WG_ROLE_LEADER;
    }
    c->felt.admin[kind] += counts;
}

uint64_t sim_requests_last(const struct sim_cluster *c) {
    return c->operator->requests->last_request;
}

void sim_requests_replied(struct sim_cluster *c, struct sim_broker *broker,
                       wg_partition_id partition, uint64_t request, uint32_t status) {
    tell(c, SIM_FACT_ADMIN_DONE, broker->id, partition, request, status, 0);
    sim_api_replied(c, request >> 8, status);
    sim_steps_replied(c, request >> 8, status);
    note_effect(c, broker, partition, (uint32_t)(request & 0xff), status);
    struct wish *wish = wish_of(c, broker->id, partition, (uint32_t)(request & 0xff));
    if (wish != NULL && wish->request == request) {
        wish->done = status == WG_OK;
        wish->request = 0;
    }
}

/* --- healing ---------------------------------------------------------------------------------- */

/* Asks again where the last request was not answered OK, unless an answer is still to come. */
static bool repeat(struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                   const struct wish *wish) {
    const struct sim_broker *broker = c->brokers[node];
    if (!wish->asked || wish->done || !sim_broker_replicates(broker, partition)) {
        return false;
    }
    bool waits = wish->request != 0 && broker->node != NULL &&
                 broker->incarnation == wish->incarnation;
    if (!waits) {
        sim_operator_request(c, node, partition, wish->kind);
    }
    return true;
}

void sim_operator_repeat_requests(struct sim_cluster *c) {
    bool any = false;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            for (uint32_t kind = WG_ADMIN_RESUME_EXPORTING; kind <= WG_ADMIN_RESUME_PROCESSING;
                 kind += WG_ADMIN_RESUME_PROCESSING - WG_ADMIN_RESUME_EXPORTING) {
                any |= repeat(c, node, p, wish_of(c, node, p, kind));
            }
        }
    }
    if (any) {
        sim_cluster_push(c, c->now + RETRY_EVERY, SIM_ITEM_REQUESTS, 0, 0, NULL);
    }
}

/* A restore also ends a pause. */
static bool may_be_paused(const struct sim_broker *broker, wg_partition_id p) {
    struct wg_partition_status status;
    return sim_broker_replicates(broker, p) &&
           (broker->node == NULL || wg_node_partition_status(broker->node, p, &status) != WG_OK ||
            status.exporting != WG_EXPORTING);
}

bool sim_operator_left_exporting_paused(const struct sim_cluster *c) {
    return c->operator->requests->has_ended_pause;
}

void sim_requests_heal(struct sim_cluster *c) {
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            const struct wish *exporting = wish_of(c, node, p, WG_ADMIN_RESUME_EXPORTING);
            const struct wish *processing = wish_of(c, node, p, WG_ADMIN_RESUME_PROCESSING);
            if (exporting->asked && exporting->kind != WG_ADMIN_RESUME_EXPORTING) {
                c->operator->requests->has_ended_pause |= may_be_paused(c->brokers[node], p);
                sim_operator_request(c, node, p, WG_ADMIN_RESUME_EXPORTING);
            }
            if (processing->asked && processing->kind != WG_ADMIN_RESUME_PROCESSING) {
                sim_operator_request(c, node, p, WG_ADMIN_RESUME_PROCESSING);
            }
        }
    }
    sim_cluster_push(c, c->now + RETRY_EVERY, SIM_ITEM_REQUESTS, 0, 0, NULL);
}
