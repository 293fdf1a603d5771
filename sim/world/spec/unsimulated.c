/* See unsimulated.h. */
#include "sim/world/spec/unsimulated.h"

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

/* `call`: "METHOD /path". The request may also have a query. */
static bool is_call(const char *request, const char *call) {
    const char *rest = sim_request_path_below(request, call);
    return rest != NULL && rest[0] != '/';
}

static bool is_scaling(const char *request, const char *path) {
    return is_call(request, "PATCH /cluster") ||
           sim_request_path_below(path, "/cluster/brokers") != NULL ||
           sim_request_path_below(path, "/cluster/changes") != NULL ||
           sim_request_path_below(path, "/cluster/routing-state") != NULL;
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
        return "Waggle does not simulate physical tenants other than \"default\"";
    }
    if (is_scaling(request, path)) {
        return "Waggle does not simulate scaling: brokers, partitions and replicas stay as the "
               "scenario sets them";
    }
    if (is_call(request, "POST /flowControl") && has_request_limit(step->body)) {
        return "Waggle does not simulate changing the request limit; set "
               "cluster.flowControl.request in the scenario";
    }
    if (is_call(request, "POST /cluster/purge") &&
        sim_step_unpurgeable_exporter(scenario) != NULL) {
        return "Waggle does not simulate a purge if an exporter has sink.url, a ring or a receiver";
    }
    return NULL;
}
