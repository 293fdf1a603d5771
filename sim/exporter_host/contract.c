/* See contract.h. Only the host asks what the broker's version can do: the engine gets no action
 * that its version lacks, and the checkers learn of each use from a fact. */
#include "sim/exporter_host/contract.h"

#include "exporters/common/args.h"
#include "sim/base/capabilities.h"
#include "sim/base/text.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/sinks/services/services.h"

#include <stdio.h>
#include <string.h>

#define CLUSTER_ID "77616767-6c65-4000-8000-000000000001"
#define LICENSE_KEY "waggle-test-license-key-7c41e09b"

uint32_t sim_contract_of_version(uint32_t version) {
    const struct wg_zeebe_traits *traits = &wg_zeebe_traits[version];
    return (traits->accept_intent ? WG_EXPORTER_CAN_ACCEPT_INTENT : 0) |
           (traits->purge ? WG_EXPORTER_CAN_PURGE : 0) |
           (traits->accept_record ? WG_EXPORTER_CAN_ACCEPT_RECORD : 0) |
           (traits->request_replay ? WG_EXPORTER_CAN_REQUEST_REPLAY : 0) |
           (traits->reopen ? WG_EXPORTER_CAN_REOPEN : 0) |
           (traits->strict_configuration ? WG_EXPORTER_CAN_STRICT_ARGS : 0) |
           (traits->context_identity ? WG_EXPORTER_CAN_CONTEXT : 0);
}

const char *sim_contract_since(uint32_t capability) {
    uint32_t version = 0;
    while (version < WG_ZEEBE_NEWEST && (sim_contract_of_version(version) & capability) == 0) {
        version++;
    }
    return wg_zeebe_version_names[version];
}

static void tell(const struct wg_exporter_ctx *ctx, enum sim_contract_event event, int64_t value,
                 const void *bytes, size_t len) {
    if (ctx->call != NULL) {
        sim_plugin_fact(ctx, SIM_FACT_PLUGIN_CONTRACT, event, (uint64_t)value, bytes,
                        (uint32_t)len);
    }
}

static const char *version_of(const struct wg_exporter_ctx *ctx) {
    return wg_zeebe_version_names[ctx->port->brokers[ctx->broker].zeebe_version];
}

static void tell_missing(const struct wg_exporter_ctx *ctx, uint32_t capability) {
    char clause[120];
    int index = __builtin_ctz(capability);
    int len = snprintf(clause, sizeof clause, "%s needs Zeebe %s and was not used with %s",
                       sim_capability_names[index], sim_contract_since(capability),
                       version_of(ctx));
    tell(ctx, SIM_CONTRACT_MISSING, index, clause, (size_t)len);
}

bool sim_contract_use(struct wg_exporter_ctx *ctx, uint32_t capability) {
    bool is_available = (ctx->contract.available & capability) != 0;
    bool is_first = (ctx->contract.used & capability) == 0;
    ctx->contract.used |= capability;
    /* A purge that nobody asks for makes no difference to a run. */
    if (is_first && !is_available && capability != WG_EXPORTER_CAN_PURGE) {
        tell_missing(ctx, capability);
    }
    if (is_available && capability == WG_EXPORTER_CAN_CONTEXT) {
        ctx->port->contract.context_reads++;
    }
    return is_available;
}

static void use_all(struct wg_exporter_ctx *ctx, uint32_t capabilities) {
    for (uint32_t i = 0; i < SIM_CAPABILITY_COUNT; i++) {
        if ((capabilities >> i & 1) != 0) {
            sim_contract_use(ctx, 1u << i);
        }
    }
}

int32_t sim_contract_configured(struct wg_exporter_ctx *ctx, int32_t result) {
    use_all(ctx, ctx->contract.offered);
    return ctx->contract.rejects_args && result == WG_EXPORTER_OK ? WG_EXPORTER_RETRY : result;
}

void sim_contract_reopen(struct wg_exporter_ctx *ctx) {
    if (!ctx->hangs && sim_contract_use(ctx, WG_EXPORTER_CAN_REOPEN) &&
        sim_plugin_add_action(ctx, WG_PLUGIN_REOPEN) != NULL) {
        ctx->port->contract.reopens++;
        tell(ctx, SIM_CONTRACT_REOPEN, 0, NULL, 0);
    }
}

/* --- context ---------------------------------------------------------------------------------- */

struct wg_exporter_str sim_contract_text(const struct wg_exporter_ctx *ctx, uint32_t key) {
    const char *texts[] = {
        [WG_EXPORTER_CLUSTER_ID] = CLUSTER_ID,
        [WG_EXPORTER_PHYSICAL_TENANT_ID] = "default",
        [WG_EXPORTER_LICENSE_KEY] = ctx->port->options.has_license_key ? LICENSE_KEY : ""};
    if (key == WG_EXPORTER_ZEEBE_VERSION) {
        return text_of(version_of(ctx));
    }
    bool is_known = key <= WG_EXPORTER_LICENSE_KEY &&
                    (ctx->contract.available & WG_EXPORTER_CAN_CONTEXT) != 0;
    return text_of(is_known ? texts[key] : "");
}

struct wg_exporter_str sim_contract_context(struct wg_exporter_ctx *ctx, uint32_t key) {
    if (!sim_plugin_allowed(ctx, SIM_IN_ANY, "context")) {
        return (struct wg_exporter_str){NULL, 0};
    }
    if (key != WG_EXPORTER_ZEEBE_VERSION) {
        sim_contract_use(ctx, WG_EXPORTER_CAN_CONTEXT);
    }
    return sim_contract_text(ctx, key);
}

void sim_contract_check_log(const struct wg_exporter_ctx *ctx, struct wg_exporter_str line) {
    if (ctx->port->options.has_license_key && line.ptr != NULL &&
        memmem(line.ptr, line.len, LICENSE_KEY, strlen(LICENSE_KEY)) != NULL) {
        sim_plugin_breach(ctx, SIM_BREACH_LICENSE_KEY, 0, "wrote the licence key to its log");
    }
}

/* --- the other host functions ----------------------------------------------------------------- */

uint32_t sim_contract_capabilities(struct wg_exporter_ctx *ctx) {
    return sim_plugin_allowed(ctx, SIM_IN_ANY, "capabilities") ? ctx->contract.available : 0;
}

void sim_contract_uses(struct wg_exporter_ctx *ctx, uint32_t capabilities) {
    if (sim_plugin_allowed(ctx, SIM_IN_ANY, "uses")) {
        use_all(ctx, capabilities);
    }
}

int32_t sim_contract_accept_intents(struct wg_exporter_ctx *ctx, uint32_t value_type,
                                    uint64_t intents) {
    if (!sim_plugin_allowed(ctx, SIM_IN_CONFIGURE, "accept_intents")) {
        return WG_EXPORTER_RETRY;
    }
    if (value_type > UINT8_MAX) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_FILTER, value_type,
                          "passed accept_intents the value type %u", value_type);
        return WG_EXPORTER_FATAL;
    }
    if (!sim_contract_use(ctx, WG_EXPORTER_CAN_ACCEPT_INTENT)) {
        return WG_EXPORTER_OK;
    }
    struct wg_plugin_action *action = sim_plugin_add_action(ctx, WG_PLUGIN_REJECT_INTENTS);
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    action->value_type = (uint8_t)value_type;
    action->intents = ~intents;
    ctx->port->contract.intent_filters++;
    tell(ctx, SIM_CONTRACT_INTENTS, value_type, &action->intents, sizeof action->intents);
    return WG_EXPORTER_OK;
}

int32_t sim_contract_strict_args(struct wg_exporter_ctx *ctx, struct wg_exporter_str unknown) {
    char message[sizeof ctx->error];
    if (!sim_plugin_allowed(ctx, SIM_IN_CONFIGURE, "strict_args")) {
        return WG_EXPORTER_RETRY;
    }
    if (!sim_contract_use(ctx, WG_EXPORTER_CAN_STRICT_ARGS) || unknown.ptr == NULL ||
        unknown.len == 0) {
        return WG_EXPORTER_OK;
    }
    ctx->contract.rejects_args = true;
    snprintf(message, sizeof message, EXPORTER_ARGS_UNKNOWN "%.*s\"",
             unknown.len < 200 ? (int)unknown.len : 200, unknown.ptr);
    sim_plugin_host()->log(ctx, 0, text_of(message));
    return WG_EXPORTER_RETRY;
}

int32_t sim_contract_request_replay(struct wg_exporter_ctx *ctx, int64_t position) {
    if (!sim_plugin_allowed(ctx, SIM_IN_OPEN, "request_replay") ||
        !sim_contract_use(ctx, WG_EXPORTER_CAN_REQUEST_REPLAY)) {
        return WG_EXPORTER_RETRY;
    }
    position = position < 0 ? 0 : position;
    if (position < ctx->call->compacted_to) {
        ctx->port->contract.refused_replays++;
        ctx->port->exporters[ctx->exporter].replay.was_rejected = true;
        tell(ctx, SIM_CONTRACT_REPLAY_REFUSED, position, NULL, 0);
        return WG_EXPORTER_RETRY;
    }
    struct wg_plugin_action *action = sim_plugin_add_action(ctx, WG_PLUGIN_REPLAY);
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    action->position = position;
    ctx->port->contract.replays++;
    ctx->port->exporters[ctx->exporter].replay.was_granted = true;
    tell(ctx, SIM_CONTRACT_REPLAY_GRANTED, position, NULL, 0);
    return WG_EXPORTER_OK;
}

int32_t sim_contract_sink_clear(struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    if (!sim_plugin_allowed(ctx, SIM_IN_PURGE, "sink_clear") ||
        !sim_sink_delete_all(ctx->session.sink)) {
        return WG_EXPORTER_RETRY;
    }
    if (options->exporters[ctx->exporter].sink != SIM_SINK_OWN) {
        sim_services_clear(options->services, ctx->exporter);
    }
    sim_plugin_files_delete(sim_sink_files(ctx->session.sink), options->output_dir);
    return WG_EXPORTER_OK;
}
