/* Topologies and operations in the responses of the management API. */
#include "sim/run/operator/scaling.h"

#include "sim/base/epoch.h"

#include <stdlib.h>

static const char *const operation_names[] = {
    [WG_BROKER_ADD] = "BROKER_ADD",
    [WG_BROKER_REMOVE] = "BROKER_REMOVE",
    [WG_PARTITION_JOIN] = "PARTITION_JOIN",
    [WG_PARTITION_LEAVE] = "PARTITION_LEAVE",
    [WG_PARTITION_RECONFIGURE_PRIORITY] = "PARTITION_RECONFIGURE_PRIORITY",
    [WG_PARTITION_FORCE_RECONFIGURE] = "PARTITION_FORCE_RECONFIGURE",
    [WG_START_PARTITION_SCALE_UP] = "START_PARTITION_SCALE_UP",
    [WG_PARTITION_BOOTSTRAP] = "PARTITION_BOOTSTRAP",
    [WG_AWAIT_REDISTRIBUTION] = "AWAIT_REDISTRIBUTION",
    [WG_AWAIT_RELOCATION] = "AWAIT_RELOCATION"};

json_t *sim_brokers_json(const struct wg_node *node, const struct wg_management_cluster *cluster) {
    struct wg_json_out out = {NULL, 0, 0};
    wg_node_topology_json(node, cluster, &out);
    out = (struct wg_json_out){sim_must_zeros(out.len + 1), out.len + 1, 0};
    wg_node_topology_json(node, cluster, &out);
    json_t *brokers = sim_must(json_loads(out.text, 0, NULL));
    free(out.text);
    return brokers;
}

static json_t *with_id(const json_t *list, uint32_t id) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (json_integer_value(json_object_get(json_array_get(list, i), "id")) == id) {
            return json_array_get(list, i);
        }
    }
    return NULL;
}

json_t *sim_state_json(const struct sim_cluster *c, const struct wg_node *node,
                       const struct wg_cluster_state *state) {
    struct wg_cluster_state shown = *state;
    struct wg_cluster_operation next;
    bool is_moving =
        wg_cluster_next(state, &next) && (state->has_begun || next.kind == WG_PARTITION_LEAVE);
    if (is_moving && state->has_begun) {
        wg_cluster_advance(&shown);
    }
    struct wg_management_cluster cluster = {c->broker_count, shown.partitions,
                                            shown.partition_count, ~shown.brokers};
    json_t *brokers = sim_brokers_json(node, &cluster);
    for (uint64_t left = shown.brokers; left != 0; left &= left - 1) {
        const struct sim_scaling_broker *own =
            &c->operator->scaling->brokers[wg_lowest_broker(left)];
        json_t *broker = with_id(brokers, wg_lowest_broker(left));
        json_object_set_new(broker, "version", json_integer((json_int_t)own->version));
        int64_t start_ms = SIM_EPOCH_MS + c->scenario->cluster.epoch_offset_ms;
        json_object_set_new(broker, "lastUpdatedAt",
                            sim_json_instant(own->version == 0 ? start_ms : own->updated_ms));
    }
    if (is_moving) {
        const json_t *replicas = json_object_get(with_id(brokers, next.broker), "partitions");
        json_object_set_new(with_id(replicas, next.partition), "state",
                            json_string(state->has_begun ? "JOINING" : "LEAVING"));
    }
    return brokers;
}

static json_t *unless_zero(uint32_t number) { return number == 0 ? NULL : json_integer(number); }

static json_t *operation_json(const struct wg_cluster_operation *operation) {
    json_t *brokers = operation->brokers == 0 ? NULL : json_array();
    for (uint64_t left = operation->brokers; left != 0; left &= left - 1) {
        json_array_append_new(brokers, json_integer(wg_lowest_broker(left)));
    }
    return json_pack("{sssiso*so*so*}", "operation", operation_names[operation->kind], "brokerId",
                     (int)operation->broker, "partitionId", unless_zero(operation->partition),
                     "priority", unless_zero(operation->priority), "brokers", brokers);
}

json_t *sim_operations_json(struct wg_cluster_state *state, uint32_t most) {
    json_t *list = sim_must(json_array());
    struct wg_cluster_operation operation;
    while (json_array_size(list) < most && wg_cluster_next(state, &operation)) {
        json_array_append_new(list, operation_json(&operation));
        wg_cluster_advance(state);
    }
    return list;
}
