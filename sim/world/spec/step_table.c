/* The names of step_table.h. */
#include "sim/world/spec/step_table.h"

#include "sim/world/spec/word_list.h"

#include <string.h>

/* In the order of enum wg_admin_kind and enum sim_step_action. */
static const char *const names[] = {"pauseExporting",  "softPauseExporting", "resumeExporting",
                                    "pauseProcessing", "resumeProcessing",   "takeSnapshot",
                                    "rebalance",       "enableExporter",     "disableExporter",
                                    "takeBackup", "backupStatus", "listBackups", "deleteBackup",
                                    "deleteExporter",
                                    "prepareUpgrade",  "partitionStatus",    "exporterStatus",
                                    "restoreBackup",   "dumpSinks",          "request",
                                    "upgrade",         "purge",              "copySink"};
_Static_assert(SIM_COUNT_OF(names) == SIM_STEP_ACTION_COUNT, "a name for each action");
const struct sim_words sim_step_words = {names, SIM_COUNT_OF(names)};

const char *sim_step_name(uint32_t action) {
    return names[action];
}

bool sim_step_is_request(const char *text) {
    size_t method = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
    return method > 0 && method <= SIM_METHOD_MAX && text[method] == ' ' &&
           text[method + 1] == '/' && strlen(text) <= SIM_REQUEST_MAX;
}

void sim_request_drop_prefix(char *request) {
    static const char prefix[] = "/actuator/";
    char *target = strchr(request, ' ');
    const char *found = target == NULL ? NULL : strstr(target, prefix);
    if (found != NULL && found < target + strcspn(target, "?")) {
        const char *path = found + strlen(prefix) - 1;
        memmove(target + 1, path, strlen(path) + 1);
    }
}

bool sim_step_has_answer(const struct sim_step_options *step) {
    return step->partition == 0 &&
           (step->action != WG_ADMIN_REBALANCE || step->target_kind == SIM_TARGET_ALL);
}

const char *sim_step_unpurgeable_exporter(const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        uint32_t service = scenario->exporters[i].service;
        uint32_t kind = service == 0 ? SIM_SERVICE_TABLE : scenario->services[service - 1].kind;
        if (scenario->exporters[i].url != NULL || kind == SIM_SERVICE_RING ||
            kind == SIM_SERVICE_RECEIVER) {
            return scenario->exporters[i].id;
        }
    }
    return NULL;
}

/* The first exporter from `next` on that shares the service of `named`, or the number of all. */
static uint32_t next_sharing(const struct sim_scenario *scenario, int32_t named, uint32_t next) {
    uint32_t service = scenario->exporters[named].service;
    while (next < scenario->exporter_count &&
           (next == (uint32_t)named || service == 0 ||
            scenario->exporters[next].service != service)) {
        next++;
    }
    return next;
}

bool sim_sink_heirs(const struct sim_scenario *scenario, const struct sim_step_options *step,
                    uint32_t heirs[SIM_EXPORTERS_MAX]) {
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        heirs[e] = e;
    }
    heirs[step->copied] = (uint32_t)step->exporter;
    uint32_t from = next_sharing(scenario, step->copied, 0);
    uint32_t to = next_sharing(scenario, step->exporter, 0);
    while (from < scenario->exporter_count && to < scenario->exporter_count) {
        heirs[from] = to;
        from = next_sharing(scenario, step->copied, from + 1);
        to = next_sharing(scenario, step->exporter, to + 1);
    }
    return from == to;
}
