/* See cluster_request.h. */
#include "sim/world/spec/cluster_request.h"

#include "sim/world/spec/unsimulated.h"
#include "waggle/query_boolean.h"

#include <jansson.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define MOST_DIGITS 10

/* Keeps the first reason. */
__attribute__((format(printf, 2, 3))) static void reject(struct sim_cluster_request *request,
                                                         const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    if (request->error[0] == '\0') {
        vsnprintf(request->error, sizeof request->error, format, arguments);
    }
    va_end(arguments);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool is_given(const json_t *value) { return value != NULL && !json_is_null(value); }

/* A number may be quoted. */
static uint32_t read_number(struct sim_cluster_request *request, const json_t *value,
                            const char *name, uint32_t least) {
    json_int_t number = json_is_integer(value) ? json_integer_value(value) : -1;
    size_t len = json_string_length(value);
    if (len > 0 && len <= MOST_DIGITS && strspn(json_string_value(value), "0123456789") == len) {
        number = strtoll(json_string_value(value), NULL, 10);
    }
    if (number < least || number > INT32_MAX) {
        reject(request, "%s must be a whole number from %u to %d", name, least, INT32_MAX);
        return 0;
    }
    return (uint32_t)number;
}

static uint32_t read_count(struct sim_cluster_request *request, const json_t *value,
                           const char *name) {
    return is_given(value) ? read_number(request, value, name, 1) : 0;
}

static uint64_t read_ids(struct sim_cluster_request *request, const json_t *list, const char *name,
                         bool are_needed) {
    uint64_t brokers = 0;
    if (is_given(list) && !json_is_array(list)) {
        reject(request, "%s must be a list of broker IDs, such as [0,1,2]", name);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        uint32_t id = read_number(request, json_array_get(list, i), "A broker ID", 0);
        brokers |= wg_broker_bit(id);
        if (are_needed && id >= request->brokers_needed) {
            request->brokers_needed = id + 1;
        }
    }
    return brokers;
}

static void read_post(struct sim_cluster_request *request, const char *path, const json_t *body) {
    const char *factor = wg_query_value(path, "replicationFactor");
    request->wanted = read_ids(request, body, "The body", true);
    if (json_array_size(body) == 0) {
        reject(request, "The body must list at least one broker");
    }
    if (strcspn(factor, "&") > 0) {
        json_t *value = json_stringn_nocheck(factor, strcspn(factor, "&"));
        request->replication_factor = read_count(request, value, "`replicationFactor`");
        json_decref(value);
    }
}

/* `members` ends with NULL. */
static const json_t *read_object(struct sim_cluster_request *request, const json_t *value,
                                 const char *name, const char *const *members) {
    size_t known = 0;
    for (; *members != NULL; members++) {
        known += json_object_get(value, *members) != NULL;
    }
    request->has_unknown_member |= known < json_object_size(value);
    if (is_given(value) && !json_is_object(value)) {
        reject(request, "%s must be an object", name);
    }
    return value;
}

static void read_patch(struct sim_cluster_request *request, const json_t *body) {
    read_object(request, body, "The body", (const char *[]){"brokers", "partitions", NULL});
    const json_t *brokers = read_object(request, json_object_get(body, "brokers"), "`brokers`",
                                        (const char *[]){"add", "remove", "count", NULL});
    const json_t *parts = read_object(request, json_object_get(body, "partitions"), "`partitions`",
                                      (const char *[]){"count", "replicationFactor", NULL});
    uint32_t count = read_count(request, json_object_get(brokers, "count"), "`brokers.count`");
    request->wanted = wg_broker_bit(count) - 1;
    request->brokers_needed = count;
    request->added = read_ids(request, json_object_get(brokers, "add"), "`brokers.add`", true);
    request->removed =
        read_ids(request, json_object_get(brokers, "remove"), "`brokers.remove`", false);
    request->partitions =
        read_count(request, json_object_get(parts, "count"), "`partitions.count`");
    request->replication_factor = read_count(request, json_object_get(parts, "replicationFactor"),
                                             "`partitions.replicationFactor`");
    if (count != 0 && (request->force || (request->added | request->removed) != 0)) {
        reject(request, "`brokers.count` cannot be combined with `add`, `remove` or `force`");
    }
    if ((request->added & request->removed) != 0) {
        reject(request, "Broker %u cannot be both added and removed",
               wg_lowest_broker(request->added & request->removed));
    }
}

bool sim_cluster_request_parse(const char *request, const char *body,
                               struct sim_cluster_request *ret_request) {
    bool is_patch = sim_request_is(request, "PATCH /cluster");
    if (!is_patch && !sim_request_is(request, "POST /cluster/brokers") &&
        !sim_request_is(request, "POST /cluster/brokers/")) {
        return false;
    }
    *ret_request = (struct sim_cluster_request){.error = ""};
    if (!wg_query_boolean(request, "dryRun", &ret_request->dry_run) ||
        !wg_query_boolean(request, "force", &ret_request->force)) {
        reject(ret_request, "`dryRun` and `force` must be true or false");
    }
    json_error_t error;
    json_t *json = json_loads(body == NULL ? "" : body, 0, &error);
    if (json == NULL && json_error_code(&error) == json_error_numeric_overflow) {
        reject(ret_request, "The number that ends at byte %d of the body is out of range",
               error.position);
    } else if (json == NULL) {
        reject(ret_request, "The body must be JSON, such as %s",
               is_patch ? "{\"brokers\":{\"add\":[3]}}" : "[0,1,2,3]");
    } else if (is_patch) {
        read_patch(ret_request, json);
    } else {
        read_post(ret_request, request, json);
    }
    json_decref(json);
    return true;
}

/* --- the goal --------------------------------------------------------------------------------- */

static uint32_t fewest_replicas(const struct wg_cluster_state *state) {
    uint32_t fewest = WG_MAX_REPLICAS;
    for (uint32_t i = 0; i < state->partition_count; i++) {
        uint32_t count = state->partitions[i].member_count;
        fewest = count < fewest ? count : fewest;
    }
    return fewest;
}

static void check_forced(struct sim_cluster_request *request, const struct wg_cluster_state *state,
                         uint64_t survivors) {
    if ((survivors & ~state->brokers) != 0) {
        reject(request, "`force` can only remove brokers, but the request adds broker %u",
               wg_lowest_broker(survivors & ~state->brokers));
    }
    if (request->partitions != 0 || request->replication_factor != 0) {
        reject(request, "`force` cannot change the partition count or the replication factor");
    }
    for (uint32_t i = 0; i < state->partition_count; i++) {
        if ((wg_brokers_of(&state->partitions[i]) & survivors) == 0) {
            reject(request, "Partition %u would have no replica left", i + 1);
        }
    }
}

bool sim_cluster_request_goal(struct sim_cluster_request *request,
                              const struct wg_cluster_state *state,
                              const struct wg_zeebe_traits *traits,
                              struct wg_cluster_goal *ret_goal) {
    uint64_t base = request->wanted != 0 ? request->wanted : state->brokers;
    uint32_t factor = request->replication_factor;
    struct wg_cluster_goal goal = {
        .id = state->version + 1,
        .brokers = (base | request->added) & ~request->removed,
        .partitions = request->partitions != 0 ? request->partitions : state->partition_count,
        .replication_factor = factor != 0 ? factor : fewest_replicas(state),
        .force = request->force};
    if (goal.force) {
        check_forced(request, state, goal.brokers);
    } else if (goal.replication_factor > wg_brokers_count(goal.brokers)) {
        reject(request, "The replication factor (%u) would exceed the number of brokers (%u)",
               goal.replication_factor, wg_brokers_count(goal.brokers));
    }
    if (goal.partitions < state->partition_count) {
        reject(request, "The partition count cannot be lowered from %u to %u",
               state->partition_count, goal.partitions);
    } else if (goal.partitions > state->partition_count && !traits->partition_scaling) {
        reject(request, "Adding partitions needs version 8.8 or later");
    }
    *ret_goal = goal;
    return request->error[0] == '\0';
}

/* --- before any change ------------------------------------------------------------------------ */

struct sim_cluster_options sim_initial_cluster(const struct sim_cluster_options *cluster) {
    struct sim_cluster_options initial = *cluster;
    initial.brokers -= cluster->spare_brokers;
    initial.partitions -= cluster->spare_partitions;
    initial.spare_brokers = initial.spare_partitions = 0;
    initial.can_change = false;
    return initial;
}

void sim_initial_topology(const struct sim_cluster_options *cluster,
                          struct wg_cluster_state *ret_state) {
    struct sim_cluster_options initial = sim_initial_cluster(cluster);
    wg_cluster_init(ret_state, initial.brokers, initial.partitions, initial.replication_factor);
}
