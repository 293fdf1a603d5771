/* Management endpoints that depend on the version or that the gateway responds to by itself. The
 * others are in the engine's table (waggle/management.h), and api.c carries them out. */
#include "sim/run/operator/scaling.h"

#include "sim/world/spec/step_table.h"
#include "sim/world/spec/unsimulated.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

const struct wg_zeebe_traits *sim_gateway_traits(const struct sim_cluster *c) {
    return wg_traits_of(&sim_coordinator(c)->options);
}

/* --- responses -------------------------------------------------------------------------------- */

void sim_respond(struct sim_cluster *c, uint32_t step, uint32_t status, json_t *body) {
    size_t flags = JSON_COMPACT | JSON_REAL_PRECISION(12);
    char *text = body == NULL ? NULL : sim_must(json_dumps(body, flags));
    const char *request = c->scenario->steps[step].request;
    sim_api_keep(c, step, request != NULL ? request : "POST /cluster/purge", c->now, status,
                 text == NULL ? "" : text);
    free(text);
    json_decref(body);
}

void sim_respond_message(struct sim_cluster *c, uint32_t step, uint32_t status, const char *format,
                         ...) {
    va_list arguments;
    va_start(arguments, format);
    json_t *message = json_vsprintf(format, arguments);
    va_end(arguments);
    sim_respond(c, step, status, json_pack("{so?}", "message", message));
}

json_t *sim_json_instant(int64_t epoch_ms) {
    time_t seconds = (time_t)(epoch_ms / 1000);
    struct tm date;
    char text[32];
    strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &date));
    return json_sprintf("%s.%03dZ", text, (int)(epoch_ms % 1000));
}

/* --- routes ----------------------------------------------------------------------------------- */

static const struct route {
    const char *method, *path;
    void (*respond)(struct sim_cluster *c, uint32_t step);
} routes[] = {
    {"GET", "/health", sim_route_health},
    {"GET", "/health/readiness", sim_route_health},
    {"GET", "/health/liveness", sim_route_liveness},
    {"GET", "/health/startup", sim_route_liveness},
    {"GET", "/cluster", sim_route_cluster},
    {"PATCH", "/cluster", sim_route_change_cluster},
    {"POST", "/cluster/brokers", sim_route_change_cluster},
    {"POST", "/cluster/brokers/", sim_route_change_cluster}, /* as in Camunda's API reference */
    {"POST", "/cluster/purge", sim_route_purge},
    {"GET", "/flowControl", sim_route_get_flow_control},
    {"POST", "/flowControl", sim_route_set_flow_control},
};

static bool take_from_table(struct sim_cluster *c, uint32_t step, const char *method,
                            const char *path) {
    bool is_known = false;
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        const char *rest = sim_request_path_below(path, routes[i].path);
        if (rest == NULL || rest[0] == '/') {
            continue;
        }
        if (strcmp(method, routes[i].method) == 0) {
            routes[i].respond(c, step);
            return true;
        }
        is_known = true;
    }
    if (is_known) {
        sim_respond(c, step, 405, NULL);
    }
    return is_known;
}

bool sim_routes_take(struct sim_cluster *c, uint32_t step) {
    const char *request = c->scenario->steps[step].request;
    const char *path = strchr(request, '/');
    char method[SIM_METHOD_MAX + 1];
    snprintf(method, sizeof method, "%.*s", (int)strcspn(request, " "), request);
    bool has_runtime = sim_gateway_traits(c)->backup_runtime_route;
    const char *runtime_path = sim_request_path_below(path, "/backupRuntime");
    const char *unsimulated = sim_step_why_unsimulated(c->scenario, &c->scenario->steps[step]);
    if (sim_request_path_below(path, "/cluster/purge") != NULL && !sim_gateway_traits(c)->purge) {
        return false;
    }
    if (unsimulated != NULL) {
        sim_respond_message(c, step, 501, "%s", unsimulated);
    } else if (sim_request_change_id(request) != NULL) {
        sim_route_change(c, step);
    } else if (has_runtime && runtime_path != NULL) {
        sim_route_backup_runtime(c, step, method, runtime_path);
    } else if (has_runtime && sim_request_path_below(path, "/backups") != NULL) {
        sim_respond_message(c, step, 404,
                            "From version 8.8, the endpoint is /actuator/backupRuntime; only a "
                            "standalone broker still has /actuator/backups");
    } else {
        return take_from_table(c, step, method, path);
    }
    return true;
}
