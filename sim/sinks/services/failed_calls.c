/* A failed `open` or `export` of a built-in search exporter needs a cause. One that never succeeds
 * again is reported when the run does not converge; this reports those that a retry or a restart
 * would hide. */
#include "sim/judges/models/models.h"
#include "sim/sinks/services/internal.h"

#include <stdio.h>
#include <string.h>

static uint64_t bit_of(wg_node_id node) { return UINT64_C(1) << node % 64; }

void sim_failed_calls_note_response(struct sim_services *services,
                                    const struct sim_exchange_caller *caller, uint32_t status,
                                    bool was_hit) {
    /* No response, a limit, or a race with retention or with another partition. */
    if (was_hit || status == 0 || status > 400) {
        sim_writer_of(services, caller->exporter, caller->partition)->has_cause |=
            bit_of(caller->node);
    }
}

static bool is_checked(const struct sim_services *services, uint32_t exporter) {
    const char *type = services->ports.scenario->exporters[exporter].type;
    return sim_service_of(services, exporter)->type == services->ports.search && type != NULL &&
           (strcmp(type, "camunda") == 0 || strcmp(type, "elasticsearch") == 0);
}

static void note_failure(struct sim_services *services, const struct sim_fact *fact,
                         struct sim_writer *writer) {
    uint64_t injected_before = services->injected_errors;
    services->injected_errors = services->ports.injected_errors(services->ports.ctx);
    if (!is_checked(services, (uint32_t)fact->b) || services->injected_errors > injected_before ||
        (writer->has_cause & bit_of(fact->node)) != 0) {
        return;
    }
    if (sim_service_of(services, (uint32_t)fact->b)->is_damaged) {
        sim_judges_excused(services->ports.judges, "liveness",
                           "an exporter call failed after the search engine had lost data", 1);
    } else if (writer->unexplained[0] == '\0') {
        snprintf(writer->unexplained, sizeof writer->unexplained, "%s on broker %u, %s%s",
                 fact->c >> 8 == WG_PLUGIN_OPEN ? "open" : "export", fact->node,
                 writer->refusal[0] == '\0' ? "although its sink rejected nothing"
                                            : "when its sink responded: ",
                 writer->refusal);
    }
}

void sim_failed_calls_note_return(struct sim_services *services, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->b;
    uint64_t kind = fact->c >> 8, result = fact->c & 0xff;
    if ((kind != WG_PLUGIN_OPEN && kind != WG_PLUGIN_EXPORT) || result == WG_PLUGIN_PENDING) {
        return;
    }
    struct sim_writer *writer = sim_writer_of(services, exporter, fact->partition);
    if (result == WG_PLUGIN_FAILED) {
        note_failure(services, fact, writer);
    } else if (writer->unexplained[0] != '\0' && !writer->is_reported) {
        writer->is_reported = true;
        sim_service_violate(sim_service_of(services, exporter), "liveness",
                            sim_reason("failure-without-cause"), SIM_BLAME_PLUGIN, fact->partition,
                            (int32_t)exporter,
                            "exporter %s recovered from a failure that no fault or limit explains: "
                            "it failed in %s",
                            services->ports.scenario->exporters[exporter].id, writer->unexplained);
    }
    writer->has_cause &= ~bit_of(fact->node);
}
