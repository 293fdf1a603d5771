/* See strict_args.h. */
#include "sim/exporter_host/strict_args.h"

#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/files.h"

#include <stdlib.h>
#include <string.h>

#define UNKNOWN "waggleUnknownArgument"

static bool declares_strict(struct sim_plugin_port *port, wg_node_id process, uint32_t exporter,
                            int64_t wall_ms) {
    struct wg_exporter_ctx *ctx =
        sim_plugin_trial_begin(port, process, exporter, WG_PLUGIN_CONFIGURE, wall_ms);
    bool is_strict = sim_plugin_trial_configure(ctx) == WG_EXPORTER_OK &&
                     (ctx->contract.used & WG_EXPORTER_CAN_STRICT_ARGS) != 0;
    sim_plugin_trial_end(ctx);
    return is_strict;
}

/* `args` is a canonical JSON object, or NULL. To be freed. */
static char *with_unknown(const char *args) {
    bool is_empty = args == NULL || strcmp(args, "{}") == 0;
    return cli_text("{\"" UNKNOWN "\":true%s%s", is_empty ? "" : ",", is_empty ? "}" : args + 1);
}

const char *sim_plugin_check_strict_args(struct sim_plugin_port *port, wg_node_id process,
                                         uint32_t exporter, int64_t wall_ms) {
    struct sim_plugin_broker *broker = &port->brokers[process];
    if (!wg_zeebe_traits[broker->zeebe_version].strict_configuration) {
        return "this version of Zeebe ignores unknown arguments";
    }
    if (broker->plugins[exporter] == NULL || !declares_strict(port, process, exporter, wall_ms)) {
        return "the exporter does not declare a strict configuration";
    }
    char *args = broker->doors[exporter].args_json;
    broker->doors[exporter].args_json = with_unknown(args);
    struct wg_exporter_ctx *ctx =
        sim_plugin_trial_begin(port, process, exporter, WG_PLUGIN_CONFIGURE, wall_ms);
    if (sim_plugin_trial_configure(ctx) == WG_EXPORTER_OK) {
        ctx->call = &ctx->wait.call; /* only calls can violate the contract */
        sim_plugin_breach(ctx, SIM_BREACH_UNKNOWN_ARGUMENT, 0,
                          "declares a strict configuration, but accepted the argument " UNKNOWN);
        ctx->call = NULL;
    }
    sim_plugin_trial_end(ctx);
    free(broker->doors[exporter].args_json);
    broker->doors[exporter].args_json = args;
    port->contract.strict_checks++;
    return NULL;
}
