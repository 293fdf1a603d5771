/* See unsimulated.h. */
#include "sim/world/spec/unsimulated.h"

#include "sim/world/spec/cluster_request.h"
#include "sim/world/spec/step_table.h"

#include <jansson.h>
#include <string.h>

const char *sim_request_path_below(const char *path, const char *folder) {
    size_t len = strlen(folder);
    return strncmp(path, folder, len) == 0 && strchr("/?", path[len]) != NULL ? path + len : NULL;
}

static bool names_other_tenant(const char *path) {
    static const char key[] = "physicalTenant=", own[] = "default";
    for (const char *at = strchr(path, '?'); at != NULL; at = strchr(at + 1, '&')) {
        if (strncmp(at + 1, key, strlen(key)) != 0) {
            continue;
        }
        const char *value = at + 1 + strlen(key);
        size_t len = strcspn(value, "&");
        if (len > 0 && (len != strlen(own) || strncmp(value, own, len) != 0)) {
            return true;
        }
    }
    return sim_request_path_below(path, "/physical-tenants") != NULL;
}

const char *sim_request_change_id(const char *request) {
    const char *rest = sim_request_path_below(request, "GET /cluster/changes");
    return rest != NULL && rest[0] == '/' ? rest + 1 : NULL;
}

bool sim_request_is(const char *request, const char *call) {
    const char *rest = sim_request_path_below(request, call);
    return rest != NULL && rest[0] != '/';
}

static const char *why_change_is_unsimulated(const struct sim_cluster_options *cluster,
                                             const struct sim_cluster_request *request) {
    if (cluster->can_change && request->error[0] != '\0') {
        return NULL;
    }
    if (cluster->brokers > WG_CHANGE_MAX_BROKERS ||
        request->brokers_needed > WG_CHANGE_MAX_BROKERS ||
        cluster->partitions > WG_CHANGE_MAX_PARTITIONS ||
        request->partitions > WG_CHANGE_MAX_PARTITIONS ||
        (request->replication_factor > WG_MAX_REPLICAS &&
         request->replication_factor <= cluster->brokers)) {
        return "Waggle does not simulate changes beyond broker ID 63, 64 partitions or 7 replicas";
    }
    if (request->partitions > cluster->partitions) {
        return "Set cluster.sparePartitions in the scenario to the number of partitions that "
               "requests may add";
    }
    if (!cluster->can_change || request->brokers_needed > cluster->brokers) {
        return "Set cluster.spareBrokers in the scenario to the number of brokers that requests "
               "may add, which can be 0";
    }
    return NULL;
}

static const char *why_route_is_unsimulated(const char *request, const char *path) {
    static const struct {
        const char *path, *reason;
    } routes[] = {
        {"/cluster/zones", "Waggle does not simulate named zones"},
        {"/cluster/partition-distribution", "Waggle does not simulate named zones"},
        {"/cluster/routing-state", "Waggle does not simulate changing the routing state"},
        {"/cluster/changes", "Waggle does not simulate listing or cancelling changes"},
        {"/cluster/brokers", "Waggle does not simulate requests about single brokers; use PATCH "
                             "/cluster or POST /cluster/brokers"}};
    for (size_t i = 0; i < sizeof routes / sizeof *routes; i++) {
        if (sim_request_path_below(path, routes[i].path) != NULL) {
            return sim_request_change_id(request) != NULL ? NULL : routes[i].reason;
        }
    }
    return NULL;
}

static bool has_request_limit(const char *text) {
    json_t *body = json_loads(text == NULL ? "" : text, 0, NULL);
    const json_t *limit = json_object_get(body, "request");
    bool has_limit = limit != NULL && !json_is_null(limit);
    json_decref(body);
    return has_limit;
}

const char *sim_step_why_unsimulated(const struct sim_scenario *scenario,
                                     const struct sim_step_options *step) {
    const char *request = step->request, *path = request == NULL ? NULL : strchr(request, '/');
    if (path == NULL) {
        return NULL;
    }
    if (names_other_tenant(path)) {
        return "Waggle does not simulate physical tenants other than the default one";
    }
    struct sim_cluster_request change;
    if (sim_cluster_request_parse(request, step->body, &change)) {
        return why_change_is_unsimulated(&scenario->cluster, &change);
    }
    if (sim_request_is(request, "POST /flowControl") && has_request_limit(step->body)) {
        return "Waggle does not simulate changing the request limit; set "
               "cluster.flowControl.request in the scenario";
    }
    if (sim_request_is(request, "POST /cluster/purge") &&
        sim_step_unpurgeable_exporter(scenario) != NULL) {
        return "Waggle does not simulate a purge if an exporter has sink.url, a ring or a receiver";
    }
    return why_route_is_unsimulated(request, path);
}
