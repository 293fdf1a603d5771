/* See purge.h. */
#include "sim/exporter_host/purge.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/sinks/services/services.h"
#include "sim/world/spec/scenario.h"

#include <stdio.h>
#include <string.h>

struct purge {
    struct sim_plugin_port *port;
    wg_node_id process;
    uint32_t exporter;
    int64_t wall_ms;
    char error[sizeof((struct wg_exporter_ctx *)NULL)->error];
};

static void tell(const struct purge *purge, enum sim_contract_event event, uint64_t value) {
    const struct sim_plugin_broker *broker = &purge->port->brokers[purge->process];
    struct sim_fact fact = {.kind = SIM_FACT_PLUGIN_CONTRACT,
                            .node = broker->is_beside ? broker->node : purge->process,
                            .partition = 1,
                            .b = purge->exporter,
                            .c = event,
                            .d = value,
                            .ptr = purge->error,
                            .len = (uint32_t)strlen(purge->error)};
    purge->port->options.fact(purge->port->options.ctx, &fact);
}

static bool is_simulated(const struct purge *purge) {
    const struct sim_plugin_port_options *options = &purge->port->options;
    return options->exporters[purge->exporter].sink == SIM_SINK_OWN ||
           sim_services_can_purge(options->services, purge->exporter);
}

/* With only commands, `connectsTo` may name the sink itself. Older recordings have such purges. */
static bool may_use_second_server(const struct purge *purge) {
    const struct sim_plugin_port_options *options = &purge->port->options;
    const struct sim_exporter_options *entry = options->exporters[purge->exporter].entry;
    return entry != NULL && entry->connects_to.count > 0 &&
           (entry->service != 0 || entry->database != NULL || entry->proxy != NULL) &&
           sim_observe_mark(options->tape, SIM_TAPE_PURGE_WITHHELD, true);
}

/* A lower bound: of the simulated sink, only the last record of each partition is known. */
static uint64_t count_records(const struct purge *purge) {
    const struct sim_plugin_port_options *options = &purge->port->options;
    uint64_t count = sim_plugin_count_contents(purge->port, purge->exporter);
    if (options->exporters[purge->exporter].sink != SIM_SINK_OWN) {
        return count + sim_services_count(options->services, purge->exporter);
    }
    for (wg_partition_id p = 1; p <= options->partition_count; p++) {
        count += sim_plugin_port_stored(purge->port, purge->exporter, p) != WG_POSITION_NONE;
    }
    return count;
}

/* UNSEEN stands for success, unless `may_call` is false. */
static enum sim_purge_outcome purge_once(struct purge *purge, bool may_call) {
    enum sim_purge_outcome outcome = SIM_PURGE_FAILED;
    struct wg_exporter_ctx *ctx = sim_plugin_trial_begin(
        purge->port, purge->process, purge->exporter, WG_PLUGIN_PURGE, purge->wall_ms);
    bool is_configured = sim_plugin_trial_configure(ctx) == WG_EXPORTER_OK;
    if (is_configured && (ctx->contract.offered & WG_EXPORTER_CAN_PURGE) == 0) {
        outcome = SIM_PURGE_NOT_OFFERED;
    } else if (is_configured && !is_simulated(purge)) {
        outcome = SIM_PURGE_NOT_SIMULATED;
    } else if (is_configured && may_use_second_server(purge)) {
        outcome = SIM_PURGE_SECOND_SERVER;
    } else if (is_configured && !may_call) {
        outcome = SIM_PURGE_UNSEEN;
    } else if (is_configured) {
        ctx->phase = SIM_IN_PURGE;
        ctx->error[0] = '\0';
        outcome = ctx->plugin->purge(ctx->self) == WG_EXPORTER_OK ? SIM_PURGE_UNSEEN : outcome;
        snprintf(purge->error, sizeof purge->error, "%s", ctx->error);
        ctx->plugin->close(ctx->self);
    } else {
        snprintf(purge->error, sizeof purge->error, "%s", ctx->error);
    }
    sim_plugin_trial_end(ctx);
    return outcome;
}

enum sim_purge_outcome sim_plugin_purge(struct sim_plugin_port *port, wg_node_id process,
                                        uint32_t exporter, int64_t wall_ms) {
    const struct sim_plugin_broker *broker = &port->brokers[process];
    struct purge purge = {port, process, exporter, wall_ms, ""};
    if (!wg_zeebe_traits[broker->zeebe_version].purge) {
        return SIM_PURGE_NOT_IN_VERSION;
    }
    if (broker->plugins[exporter] == NULL) {
        return SIM_PURGE_NOT_OFFERED;
    }
    uint64_t before = is_simulated(&purge) ? count_records(&purge) : 0;
    /* A user's exporter that has stored nothing here may be connected to the user's own data. */
    bool may_call = before > 0 || port->options.exporters[exporter].path == NULL;
    for (uint64_t round = 0; round < (may_call ? 2 : 1); round++) {
        enum sim_purge_outcome outcome = purge_once(&purge, may_call);
        if (outcome == SIM_PURGE_FAILED) {
            tell(&purge, SIM_CONTRACT_PURGE_FAILED, round);
        }
        if (outcome != SIM_PURGE_UNSEEN) {
            return outcome;
        }
        uint64_t left = round == 0 && before > 0 ? count_records(&purge) : 0;
        if (left > 0) {
            tell(&purge, SIM_CONTRACT_PURGED, left);
            return SIM_PURGE_LEFT_RECORDS;
        }
    }
    if (before == 0) {
        return SIM_PURGE_UNSEEN;
    }
    port->contract.purges_checked++;
    tell(&purge, SIM_CONTRACT_PURGED, 0);
    return SIM_PURGE_EMPTIED;
}

enum sim_unchecked sim_purge_excuse_code(enum sim_purge_outcome outcome) {
    return outcome == SIM_PURGE_UNSEEN ? SIM_UNCHECKED_PURGE_UNSEEN : SIM_UNCHECKED_NOT_PURGED;
}

const char *sim_purge_excuse(enum sim_purge_outcome outcome) {
    switch (outcome) {
    case SIM_PURGE_UNSEEN:
        return "no stored record was visible in the run's sink, so it was not purged";
    case SIM_PURGE_NOT_IN_VERSION:
        return "this version of Zeebe never calls purge";
    case SIM_PURGE_NOT_OFFERED:
        return "the exporter does not implement purge";
    case SIM_PURGE_SECOND_SERVER:
        return "purge was not called, because it might also empty a server in sink.connectsTo; "
               "test it without that key";
    case SIM_PURGE_NOT_SIMULATED:
        return "purge is not simulated with sink.url, a ring or a receiver";
    default:
        return NULL;
    }
}
