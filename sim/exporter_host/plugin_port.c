/* Runs plugins on behalf of directors.
 *
 *   start_broker: load -> per exporter create, configure(INT32_MIN), destroy -> up
 *   CONFIGURE creates the instance; OPEN, EXPORT, TIMER, CLOSE call it; DESTROY ends it
 *   end_broker: every instance is destroyed without close, libraries are unloaded; isolated
 * exporters are killed
 *
 * Invariants
 *  1. Plugin code runs only between `before` and `after`, and only for a broker that is up.
 *  2. An instance's host refuses everything outside its phase; what an instance left pending in
 *     its sink is gone with it.
 *  3. Facts, results and times depend on the calls and the choices only: never on addresses, the
 *     real clock or the output folder. */
#include "sim/exporter_host/plugin_internal.h"
#include "sim/sinks/services/services.h"

#include "sim/base/fatal.h"
#include "sim/base/limit.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/exporter_host/sink_access/plugin_http.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OPENS_AGAIN_SINCE 3u /* exporter.h */
#define BESIDE (1u << 30) /* tells apart in facts the instances of two processes of one node */

/* --- memory of the JSON writer ------------------------------------------------------------- */

static void *json_alloc(struct wg_env *env, size_t size) {
    (void)env;
    return sim_must(malloc(size == 0 ? 1 : size));
}

static void json_free(struct wg_env *env, void *ptr, size_t size) {
    (void)env;
    (void)size;
    free(ptr);
}

static void __attribute__((noreturn)) json_panic(struct wg_env *env, const char *file, int line,
                                                 const char *what) {
    (void)env;
    sim_fatal("%s:%d: %s", file, line, what);
}

static const struct wg_env_ops json_ops = {
    .alloc = json_alloc, .free = json_free, .panic = json_panic};

/* --- port ---------------------------------------------------------------------------------- */

void sim_plugin_port_options_init(struct sim_plugin_port_options *options) {
    *options = (struct sim_plugin_port_options){.export_cost = 20 * WG_US,
                                                .call_cost = 20 * WG_US,
                                                .printed = -1};
}

struct sim_plugin_port *sim_plugin_port_new(const struct sim_plugin_port_options *options) {
    struct sim_plugin_port *port = sim_must(calloc(1, sizeof *port));
    uint32_t count = options->exporter_count;
    port->options = *options;
    port->options.watchers = &port->watchers;
    port->options.files = sim_traced_files_new(port);
    port->specs = sim_must(calloc(count + 1u, sizeof *port->specs));
    port->sinks = sim_must(calloc(count + 1u, sizeof(struct sim_sink *)));
    port->errors = sim_must(calloc(count + 1u, sizeof *port->errors));
    port->accepted = sim_must(calloc(count + 1u, sizeof *port->accepted));
    port->acknowledged = sim_must(calloc(count + 1u, sizeof *port->acknowledged));
    port->json_env.ops = &json_ops;
    port->json.env = &port->json_env;
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_plugin_exporter *exporter = &options->exporters[i];
        port->specs[i] = (struct wg_exporter_spec){exporter->id, exporter->type, exporter->path};
        struct sim_sink_options sink = {i,
                                        exporter->sink_base,
                                        exporter->sink_jitter,
                                        options->choices,
                                        options->fact,
                                        options->ctx};
        port->sinks[i] = sim_sink_new(&sink);
    }
    return port;
}

void sim_plugin_port_free(struct sim_plugin_port *port) {
    if (port == NULL) {
        return;
    }
    port->over = true;
    for (uint32_t node = 0; node < port->broker_count; node++) {
        sim_plugin_port_end_broker(port, node);
        free(port->brokers[node].instances);
    }
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        sim_sink_free(port->sinks[i]);
    }
    sim_traced_files_free(port->options.files);
    sim_proxies_free(port);
    sim_wait_free_stacks(port);
    wg_text_free(&port->json);
    free(port->brokers);
    free(port->specs);
    free(port->sinks);
    free(port->errors);
    free(port->accepted);
    free(port->acknowledged);
    free(port->metrics);
    free(port);
}

void sim_plugin_port_set_error(struct sim_plugin_port *port, uint32_t exporter, bool on) {
    port->errors[exporter] = on;
}

void sim_plugin_port_set_sink_down(struct sim_plugin_port *port, uint32_t exporter, bool down) {
    sim_sink_set_down(port->sinks[exporter], down);
}

void sim_plugin_port_set_sink_slow(struct sim_plugin_port *port, uint32_t exporter,
                                   wg_time extra) {
    sim_sink_set_slow(port->sinks[exporter], extra);
}

void sim_plugin_port_set_meter(struct sim_plugin_port *port, uint32_t exporter,
                               struct sim_meter *meter) {
    sim_sink_set_meter(port->sinks[exporter], meter);
}

wg_position sim_plugin_port_stored(const struct sim_plugin_port *port, uint32_t exporter,
                                   wg_partition_id partition) {
    return sim_sink_stored(port->sinks[exporter], partition);
}

void sim_plugin_port_note_stored(struct sim_plugin_port *port, uint32_t exporter,
                                 wg_partition_id partition, wg_position position) {
    sim_sink_note_stored(port->sinks[exporter], partition, position);
}

struct sim_plugin_counters sim_plugin_port_counters(const struct sim_plugin_port *port) {
    struct sim_plugin_counters counters = {.injected_errors = port->injected_errors,
                                           .resources_checked = port->resources_checked,
                                           .has_real_clocks = port->has_real_clocks,
                                           .contract = port->contract};
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        struct sim_sink_counters sink = sim_sink_counters(port->sinks[i]);
        counters.first_refusals += i == 0 ? sink.refusals : 0;
        counters.sink_refusals += sink.refusals;
        counters.sink_slowed += sink.slowed;
    }
    return counters;
}

struct sim_growth_finding sim_plugin_port_growth(const struct sim_plugin_port *port,
                                                 uint32_t exporter) {
    return port->growth[exporter];
}

/* --- instances ----------------------------------------------------------------------------- */

__attribute__((noinline))
static struct wg_exporter_ctx *instance_new(struct sim_plugin_port *port, wg_node_id node,
                                            uint32_t exporter, uint32_t instance,
                                            int32_t partition) {
    struct sim_plugin_broker *broker = &port->brokers[node];
    struct wg_exporter_ctx *ctx = sim_must(calloc(1, sizeof *ctx));
    ctx->port = port;
    ctx->plugin = broker->plugins[exporter];
    ctx->process = port->options.exporters[exporter].isolated ? broker->process : NULL;
    ctx->node = broker->is_beside ? broker->node : node;
    ctx->incarnation = broker->incarnation;
    ctx->broker = node;
    ctx->wait.json.env = &port->json_env;
    ctx->exporter = exporter;
    ctx->instance = broker->is_beside ? instance | BESIDE : instance;
    ctx->partition = partition;
    ctx->waits_for = WG_POSITION_NONE;
    ctx->contract.available = sim_contract_of_version(broker->zeebe_version);
    if (broker->zeebe_version >= WG_ZEEBE_8_9 &&
        sim_services_has_position(port->options.services, exporter)) {
        ctx->contract.available |= WG_EXPORTER_CAN_REQUEST_REPLAY; /* as in the patches of 8.9 */
    }
    ctx->contract.offered = wg_loader_offers(ctx->plugin);
    const char *type = port->options.exporters[exporter].type;
    if (type != NULL && strcmp(type, "elasticsearch") == 0 && ctx->plugin->accept_record != NULL) {
        ctx->contract.is_bundled = true; /* it filters in 8.9, before the API has that method */
        ctx->contract.offered &= ~WG_EXPORTER_CAN_ACCEPT_RECORD;
    }
    sim_sink_session_init(&ctx->session, port->sinks[exporter], ctx->node,
                          (wg_partition_id)partition, ctx->instance);
    return ctx;
}

/* Enters plugin code of `phase`; everything else about the call is set already. */
static void enter(struct wg_exporter_ctx *ctx, enum sim_plugin_phase phase) {
    ctx->phase = (uint32_t)phase;
}

/* A call that fails because our limit denied it memory or address space is not the exporter's
 * fault. The caller has cleared errno before the call. */
static void end_if_memory_was_denied(const struct wg_exporter_ctx *ctx, int32_t answer) {
    bool has_failed = answer == WG_EXPORTER_RETRY || answer == WG_EXPORTER_FATAL;
    if (has_failed && errno == ENOMEM && ctx->process == NULL) {
        sim_memory_limit_reached();
    }
}

static bool create(struct wg_exporter_ctx *ctx) {
    enter(ctx, SIM_IN_CREATE);
    errno = 0;
    ctx->self = ctx->plugin->create(sim_plugin_host(), ctx);
    end_if_memory_was_denied(ctx, ctx->self == NULL ? WG_EXPORTER_RETRY : WG_EXPORTER_OK);
    enter(ctx, SIM_IN_OFF);
    return ctx->self != NULL;
}

static int32_t configure(struct wg_exporter_ctx *ctx) {
    enter(ctx, SIM_IN_CONFIGURE);
    errno = 0;
    int32_t answer = ctx->plugin->configure(ctx->self);
    end_if_memory_was_denied(ctx, answer);
    int32_t result = sim_contract_configured(ctx, answer);
    enter(ctx, SIM_IN_OFF);
    return result;
}

/* Host functions may not be called in destroy, nor by a thread or signal of the plugin's own while
 * no call goes on. */
static void tell_outside(struct wg_exporter_ctx *ctx) {
    if (ctx->called_outside) {
        sim_plugin_breach(ctx, SIM_BREACH_PHASE, 0, "called the host in destroy or between calls");
        ctx->called_outside = false;
    }
}

static void instance_free(struct wg_exporter_ctx *ctx) {
    enter(ctx, SIM_IN_OFF);
    if (ctx->self != NULL) {
        ctx->plugin->destroy(ctx->self);
    }
    tell_outside(ctx);
    if (ctx->port->options.checks_close) {
        sim_check_resources(ctx);
    }
    sim_plugin_actions_clear(ctx);
    free(ctx->actions);
    sim_sink_session_done(&ctx->session);
    sim_plugin_files_free(&ctx->files);
    sim_plugin_http_free(ctx);
    wg_text_free(&ctx->wait.json);
    free(ctx);
}

const char *sim_plugin_call_name(uint32_t kind) {
    static const char *const names[] = {"validate", "configure", "open",   "export",
                                        "timer",    "close",     "destroy", "purge"};
    return kind < sizeof names / sizeof names[0] ? names[kind] : "unknown";
}

/* Of a second process the node that it belongs to. */
static wg_node_id node_of(const struct sim_plugin_port *port, wg_node_id process) {
    const struct sim_plugin_broker *broker = &port->brokers[process];
    return broker->is_beside ? broker->node : process;
}

static void before(const struct sim_plugin_port *port, wg_node_id node,
                   const struct wg_plugin_call *call, wg_time now) {
    if (port->options.before != NULL) {
        port->options.before(port->options.ctx, node_of(port, node), call, now);
    }
}

static void after(const struct sim_plugin_port *port, wg_node_id node,
                  const struct wg_plugin_call *call) {
    if (port->options.after != NULL) {
        port->options.after(port->options.ctx, node_of(port, node), call);
    }
}

/* --- brokers ------------------------------------------------------------------------------- */

static struct sim_plugin_broker *broker_of(struct sim_plugin_port *port, wg_node_id node) {
    if (node >= port->broker_count) {
        size_t count = (size_t)node + 1;
        port->brokers = sim_must(realloc(port->brokers, count * sizeof *port->brokers));
        memset(&port->brokers[port->broker_count], 0,
               (count - port->broker_count) * sizeof *port->brokers);
        port->broker_count = (uint32_t)count;
    }
    return &port->brokers[node];
}

/* As a call of its own, so that who dies of it is found out. */
static void close_tried(struct sim_plugin_port *port, wg_node_id node,
                        struct wg_exporter_ctx *ctx) {
    struct wg_plugin_call call = {.exporter = ctx->exporter, .kind = WG_PLUGIN_CLOSE};
    before(port, node, &call, 0);
    enter(ctx, SIM_IN_CREATE);
    ctx->error[0] = '\0';
    int32_t result = ctx->plugin->close(ctx->self);
    enter(ctx, SIM_IN_OFF);
    sim_check_unopened_close(ctx, result);
    after(port, node, &call);
}

/* One instance is made, configured and thrown away: nothing else is called on it, but for the
 * quirk. */
static enum wg_loader_code validate(struct sim_plugin_port *port, wg_node_id node,
                                    uint32_t exporter, int64_t wall_ms, char *message,
                                    size_t size) {
    struct wg_plugin_call call = {.exporter = exporter, .kind = WG_PLUGIN_VALIDATE};
    struct wg_exporter_ctx *ctx = instance_new(port, node, exporter, 0, INT32_MIN);
    enum wg_loader_code code = WG_LOADER_OK;
    ctx->wall_ms = wall_ms;
    before(port, node, &call, 0);
    if (!create(ctx)) {
        code = wg_loader_refuse(&port->specs[exporter], WG_LOADER_CREATE_FAILED, "", message,
                                size);
    } else if (configure(ctx) != WG_EXPORTER_OK) {
        code = wg_loader_refuse(&port->specs[exporter], WG_LOADER_CONFIGURE_FAILED, ctx->error,
                                message, size);
    }
    if (code == WG_LOADER_OK && port->closes_tried) {
        after(port, node, &call);
        close_tried(port, node, ctx);
        before(port, node, &call, 0);
    }
    instance_free(ctx);
    after(port, node, &call);
    return code;
}

struct wg_exporter_ctx *sim_plugin_trial_begin(struct sim_plugin_port *port, wg_node_id process,
                                               uint32_t exporter, uint8_t kind, int64_t wall_ms) {
    struct wg_exporter_ctx *ctx = instance_new(port, process, exporter, 0, 1);
    ctx->wall_ms = wall_ms;
    ctx->wait.call = (struct wg_plugin_call){.exporter = exporter, .kind = kind, .partition = 1};
    before(port, process, &ctx->wait.call, 0);
    return ctx;
}

int32_t sim_plugin_trial_configure(struct wg_exporter_ctx *ctx) {
    return create(ctx) ? configure(ctx) : WG_EXPORTER_RETRY;
}

void sim_plugin_trial_end(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_port *port = ctx->port;
    struct wg_plugin_call call = ctx->wait.call;
    wg_node_id process = ctx->broker;
    instance_free(ctx);
    after(port, process, &call);
}

void sim_plugin_port_set_version(struct sim_plugin_port *port, uint32_t version) {
    port->options.zeebe_version = version;
}

void sim_plugin_port_close_tried(struct sim_plugin_port *port, bool on) { port->closes_tried = on; }

bool sim_plugin_port_opens_again(const struct sim_plugin_port *port, wg_node_id node,
                                 uint32_t exporter) {
    const struct wg_exporter_plugin *plugin = port->brokers[node].plugins[exporter];
    return plugin != NULL && plugin->abi_minor >= OPENS_AGAIN_SINCE;
}

void sim_plugin_port_set_absent(struct sim_plugin_port *port, uint32_t absent) {
    port->absent = absent;
}

static bool is_absent(const struct sim_plugin_port *port, uint32_t exporter) {
    return exporter < 32 && (port->absent >> exporter & 1) != 0;
}

/* One process for all isolated exporters of a broker, as they would share its JVM. */
static enum wg_loader_code load_isolated(struct sim_plugin_port *port,
                                         struct sim_plugin_broker *broker, uint32_t exporter,
                                         char *message, size_t size) {
    const struct wg_exporter_spec *spec = &port->specs[exporter];
    if (broker->process == NULL) {
        broker->process = sim_plugin_process_new(&port->options);
    }
    return sim_plugin_process_find(broker->process, exporter, broker->doors[exporter].program_json,
                                   spec, &broker->plugins[exporter], message, size);
}

static enum wg_loader_code load(struct sim_plugin_port *port, struct sim_plugin_broker *broker,
                                uint32_t exporter, char *message, size_t size) {
    port->specs[exporter].path = port->options.exporters[exporter].path; /* upgrades change it */
    if (!sim_door_open(&broker->doors[exporter], &port->options, exporter, message, size)) {
        return WG_LOADER_MISSING;
    }
    if (!sim_proxy_start_broker(port, (wg_node_id)(broker - port->brokers), exporter, message,
                                size)) {
        return WG_LOADER_CONFIGURE_FAILED;
    }
    if (port->options.exporters[exporter].isolated) {
        return load_isolated(port, broker, exporter, message, size);
    }
    return wg_loader_find(broker->loader, &port->specs[exporter], &broker->plugins[exporter],
                          message, size);
}

enum wg_loader_code sim_plugin_port_start_broker(struct sim_plugin_port *port, wg_node_id node,
                                                 uint32_t incarnation, int64_t wall_ms,
                                                 char *message, size_t size) {
    uint32_t count = port->options.exporter_count;
    sim_plugin_port_end_broker(port, node);
    struct sim_plugin_broker *broker = broker_of(port, node);
    broker->incarnation = incarnation;
    broker->zeebe_version = port->options.zeebe_version;
    broker->loader = wg_loader_new();
    broker->plugins = sim_must(calloc(count + 1u, sizeof(struct wg_exporter_plugin *)));
    broker->doors = sim_must(calloc(count + 1u, sizeof *broker->doors));
    broker->closed = sim_must(calloc(count + 1u, sizeof *broker->closed));
    broker->up = true;
    enum wg_loader_code code = wg_loader_check_ids(port->specs, count, message, size);
    for (uint32_t i = 0; i < count && code == WG_LOADER_OK; i++) {
        if (!is_absent(port, i)) {
            code = load(port, broker, i, message, size);
        }
    }
    for (uint32_t i = 0; i < count && code == WG_LOADER_OK; i++) {
        if (!is_absent(port, i)) {
            code = validate(port, node, i, wall_ms, message, size);
        }
    }
    if (code != WG_LOADER_OK) {
        sim_plugin_port_end_broker(port, node);
    }
    return code;
}

void sim_plugin_port_beside(struct sim_plugin_port *port, wg_node_id process, wg_node_id node) {
    struct sim_plugin_broker *broker = broker_of(port, process);
    broker->is_beside = true;
    broker->node = node;
}

bool sim_plugin_port_is_beside(uint64_t instance) { return (instance & BESIDE) != 0; }

void sim_plugin_port_finish(struct sim_plugin_port *port) {
    sim_proxies_check_use(port);
    for (uint32_t i = 0; i < port->broker_count; i++) {
        if (port->brokers[i].process != NULL) {
            sim_programs_retire(sim_plugin_process_programs(port->brokers[i].process));
            sim_plugin_port_cut_off(port, i); /* a waiting call still refers to its process */
            sim_plugin_process_kill(port->brokers[i].process);
        }
    }
    sim_proxies_finish(port);
    sim_proxies_free(port); /* a reference run may need the same port, and the server's locks */
    sim_plugin_look_at_storage(port, WG_NODE_NONE);
    port->over = true;
}

void sim_plugin_port_cut_off(struct sim_plugin_port *port, wg_node_id node) {
    for (wg_node_id each = 0; each < port->broker_count; each++) {
        struct sim_plugin_broker *broker = &port->brokers[each];
        if (node != WG_NODE_NONE && node != each) {
            continue;
        }
        for (uint32_t i = 0; i < broker->instance_capacity; i++) {
            struct wg_exporter_ctx *ctx = broker->instances[i];
            if (ctx != NULL && ctx->wait.stack != NULL) {
                before(port, each, &ctx->wait.call, ctx->now);
                sim_wait_cut_off(ctx);
                after(port, each, &ctx->wait.call);
            }
        }
        broker->line = NULL;
    }
}

static void destroy_doomed(struct sim_plugin_port *port, wg_node_id node) {
    struct sim_plugin_broker *broker = &port->brokers[node];
    while (broker->doomed != NULL) {
        struct wg_exporter_ctx *ctx = broker->doomed;
        struct wg_plugin_call call = ctx->wait.call;
        broker->doomed = ctx->wait.next;
        before(port, node, &call, ctx->now);
        instance_free(ctx);
        after(port, node, &call);
    }
}

void sim_plugin_port_end_broker(struct sim_plugin_port *port, wg_node_id node) {
    struct sim_plugin_broker *broker = broker_of(port, node);
    if (!broker->up) {
        return;
    }
    if (broker->process != NULL) {
        sim_plugin_process_kill(broker->process);
    }
    sim_proxies_end_broker(port, node);
    for (uint32_t i = 0; i < broker->instance_capacity; i++) {
        struct wg_exporter_ctx *ctx = broker->instances[i];
        if (ctx == NULL) {
            continue;
        }
        struct wg_plugin_call call = {.instance = ctx->instance,
                                      .exporter = ctx->exporter,
                                      .kind = WG_PLUGIN_DESTROY,
                                      .partition = (wg_partition_id)ctx->partition};
        before(port, node, &call, ctx->now);
        instance_free(ctx);
        after(port, node, &call);
        broker->instances[i] = NULL;
    }
    destroy_doomed(port, node);
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        sim_door_close(&broker->doors[i]);
        sim_resources_done(&broker->closed[i].resources);
    }
    free(broker->doors);
    free(broker->closed);
    wg_loader_free(broker->loader);
    free(broker->plugins);
    broker->loader = NULL;
    broker->plugins = NULL;
    broker->up = false;
    if (broker->process != NULL) {
        sim_plugin_process_free(broker->process);
        broker->process = NULL;
        sim_plugin_look_at_storage(port, node_of(port, node));
    }
}

static struct wg_exporter_ctx **slot_of(struct sim_plugin_broker *broker, uint32_t instance) {
    if (instance >= broker->instance_capacity) {
        uint32_t capacity = instance < 16 ? 32 : instance * 2;
        broker->instances =
            sim_must(realloc(broker->instances, capacity * sizeof(struct wg_exporter_ctx *)));
        for (uint32_t i = broker->instance_capacity; i < capacity; i++) {
            broker->instances[i] = NULL;
        }
        broker->instance_capacity = capacity;
    }
    return &broker->instances[instance];
}

/* --- calls --------------------------------------------------------------------------------- */

static int32_t call_configure(struct wg_exporter_ctx *ctx) {
    return ctx->self == NULL && create(ctx) ? configure(ctx) : WG_EXPORTER_RETRY;
}

static int32_t call_export(struct wg_exporter_ctx *ctx) {
    const struct wg_record *from = ctx->call->record;
    struct wg_exporter_record record = {
        .struct_size = sizeof record,
        .partition_id = ctx->partition,
        .position = from->position,
        .source_record_position = from->source_position,
        .key = from->key,
        .timestamp_ms = from->timestamp_ms,
        .operation_reference = from->operation_reference,
        .record_type = from->record_type,
        .value_type = from->value_type,
        .intent = from->intent,
        .rejection_type = from->rejection_type,
        .record_version = from->record_version,
        .broker_version = {from->broker_version[0], from->broker_version[1],
                           from->broker_version[2]},
        .rejection_reason = {(const char *)from->rejection_reason.ptr, from->rejection_reason.len},
        .value = {(const char *)from->value.ptr, from->value.len},
        .host_record = from,
        .batch_operation_reference = from->batch_operation_reference,
        .request_channel_type =
            from->request_channel_type == WG_CHANNEL_NULL ? -1 : from->request_channel_type,
        .agent = {(const char *)from->agent.ptr, from->agent.len},
        .request_tool_name = {(const char *)from->request_tool_name.ptr,
                              from->request_tool_name.len}};
    enter(ctx, SIM_IN_EXPORT);
    if (ctx->contract.is_bundled ||
        (ctx->contract.offered & ctx->contract.available & WG_EXPORTER_CAN_ACCEPT_RECORD) != 0) {
        int32_t answer = ctx->plugin->accept_record(ctx->self, &record);
        ctx->contract.has_filtered = answer == WG_EXPORTER_FILTERED;
        if (answer != WG_EXPORTER_OK || ctx->hangs) {
            return answer;
        }
    }
    return ctx->plugin->export_record(ctx->self, &record);
}

/* What an instance had under way ended when it was closed. */
static void end_previous_life(struct wg_exporter_ctx *ctx) {
    sim_sink_session_done(&ctx->session);
    sim_plugin_files_free(&ctx->files);
    sim_plugin_http_free(ctx);
    ctx->was_closed = false;
    ctx->backlog = 0;
}

static int32_t call_timer(struct wg_exporter_ctx *ctx) {
    if (ctx->plugin->on_timer == NULL) {
        return WG_EXPORTER_OK;
    }
    enter(ctx, SIM_IN_TIMER);
    return ctx->plugin->on_timer(ctx->self, ctx->call->timer);
}

static int32_t dispatch(struct wg_exporter_ctx *ctx) {
    if (ctx->self == NULL && ctx->call->kind != WG_PLUGIN_CONFIGURE) {
        return WG_EXPORTER_RETRY; /* create() has failed */
    }
    switch (ctx->call->kind) {
    case WG_PLUGIN_CONFIGURE:
        return call_configure(ctx);
    case WG_PLUGIN_OPEN:
        if (ctx->was_closed) {
            end_previous_life(ctx);
        }
        enter(ctx, SIM_IN_OPEN);
        ctx->was_opened = true;
        return ctx->plugin->open(ctx->self);
    case WG_PLUGIN_EXPORT:
        if (ctx->port->errors[ctx->exporter]) {
            ctx->port->injected_errors++;
            return WG_EXPORTER_RETRY;
        }
        return call_export(ctx);
    case WG_PLUGIN_TIMER:
        return call_timer(ctx);
    case WG_PLUGIN_CLOSE:
        enter(ctx, SIM_IN_CLOSE);
        ctx->was_closed = true;
        return ctx->plugin->close(ctx->self);
    default:
        return WG_EXPORTER_RETRY;
    }
}

static int32_t enter_plugin(struct wg_exporter_ctx *ctx) {
    errno = 0;
    int32_t answer = dispatch(ctx);
    end_if_memory_was_denied(ctx, answer);
    return answer;
}

static void begin_call(struct wg_exporter_ctx *ctx, const struct wg_plugin_call *call,
                       wg_time now, int64_t wall_ms) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    sim_plugin_actions_clear(ctx);
    ctx->call = call;
    ctx->now = now;
    ctx->wall_ms = wall_ms;
    ctx->spent = call->kind == WG_PLUGIN_EXPORT ? options->export_cost : options->call_cost;
    ctx->waited = 0;
    ctx->retries = (struct sim_retries){0};
    ctx->hangs = false;
    ctx->error[0] = '\0';
}

static uint64_t call_position(const struct wg_plugin_call *call) {
    return call->kind == WG_PLUGIN_EXPORT ? (uint64_t)call->record->position : 0;
}

__attribute__((noinline))
static void destroy(struct sim_plugin_port *port, struct wg_exporter_ctx **slot,
                    const struct wg_plugin_call *call, wg_time now) {
    struct wg_exporter_ctx *ctx = *slot;
    *slot = NULL;
    ctx->now = now;
    ctx->call = call;
    sim_plugin_fact(ctx, SIM_FACT_PLUGIN_CALL, WG_PLUGIN_DESTROY, 0, NULL, 0);
    struct sim_plugin_broker *broker = &port->brokers[ctx->broker];
    if (ctx->process != NULL && broker->line != NULL) {
        sim_plugin_http_free(ctx);
        ctx->call = NULL;
        ctx->wait.call = *call;
        ctx->wait.next = broker->doomed;
        broker->doomed = ctx;
        return;
    }
    before(port, ctx->node, call, now);
    wg_node_id node = ctx->node;
    instance_free(ctx);
    after(port, node, call);
}

/* What the engine hears. Whatever is no result counts as a failure. */
static enum wg_plugin_result judge_answer(struct wg_exporter_ctx *ctx, int32_t answer) {
    uint32_t kind = ctx->call->kind;
    const char *name = sim_plugin_call_name(kind);
    int64_t position = (int64_t)call_position(ctx->call);
    if (answer == WG_EXPORTER_OK) {
        return WG_PLUGIN_OK;
    }
    if (answer == WG_EXPORTER_PENDING && kind == WG_PLUGIN_EXPORT) {
        ctx->waits_for = position;
        return WG_PLUGIN_PENDING;
    }
    if (answer == WG_EXPORTER_FILTERED && kind == WG_PLUGIN_EXPORT && ctx->contract.has_filtered) {
        ctx->port->contract.filtered_records++;
        return WG_PLUGIN_FILTERED;
    }
    if (answer == WG_EXPORTER_REOPEN && kind == WG_PLUGIN_EXPORT) {
        sim_contract_reopen(ctx);
    } else if (answer == WG_EXPORTER_FATAL && !ctx->hangs) {
        sim_plugin_breach(ctx, SIM_BREACH_FATAL, position,
                          "returned FATAL from its %s call (position %lld)%s%s", name,
                          (long long)position, ctx->error[0] == '\0' ? "" : ": ", ctx->error);
    } else if (answer != WG_EXPORTER_RETRY && !ctx->hangs) {
        sim_plugin_breach(ctx, SIM_BREACH_RESULT, answer,
                          "returned %d from its %s call, which is not a valid result", answer,
                          name);
    }
    return WG_PLUGIN_FAILED;
}

/* Whether it has returned. */
static bool run_call(struct sim_plugin_port *port, struct wg_exporter_ctx *ctx,
                     const struct wg_plugin_call *call) {
    uint64_t position = call_position(call);
    struct wg_bytes metadata = {NULL, 0};
    if (call->kind == WG_PLUGIN_OPEN) {
        metadata = call->metadata;
    }
    /* The record is for judges to look at, not bytes to hash: it holds pointers. */
    const void *shown = call->kind == WG_PLUGIN_EXPORT ? (const void *)call->record : metadata.ptr;
    sim_plugin_fact(ctx, SIM_FACT_PLUGIN_CALL, call->kind, position, shown, metadata.len);
    tell_outside(ctx);
    before(port, ctx->node, call, ctx->now);
    if (sim_wait_is_possible(ctx)) {
        return sim_wait_run(ctx, enter_plugin);
    }
    ctx->wait.answer = enter_plugin(ctx);
    return true;
}

static enum wg_plugin_result tell_return(struct sim_plugin_port *port,
                                         struct wg_exporter_ctx *ctx) {
    const struct wg_plugin_call *call = ctx->call;
    uint64_t position = call_position(call);
    enum wg_plugin_result result = judge_answer(ctx, ctx->wait.answer);
    if (call->kind == WG_PLUGIN_OPEN && result != WG_PLUGIN_OK) {
        sim_plugin_http_free(ctx); /* void like its timers */
    }
    bool accepted = call->kind == WG_PLUGIN_EXPORT && result == WG_PLUGIN_OK;
    port->accepted[ctx->exporter] = port->accepted[ctx->exporter] || accepted;
    if (port->options.max_backlog != 0 && accepted) {
        sim_check_backlog(ctx);
    }
    if (!ctx->hangs) {
        sim_plugin_return_fact(ctx, (uint64_t)call->kind << 8 | (uint64_t)result, position);
    }
    return result;
}

static void leave_plugin(struct wg_exporter_ctx *ctx, bool has_returned,
                         struct sim_plugin_outcome *outcome) {
    enter(ctx, SIM_IN_OFF);
    after(ctx->port, ctx->node, ctx->call);
    outcome->call = ctx->call;
    if (!has_returned) {
        outcome->waits = true;
        outcome->waited = ctx->wait.until > ctx->now ? ctx->wait.until - ctx->now : 0;
        outcome->spent = outcome->waited;
        return;
    }
    outcome->returned.result = (uint8_t)tell_return(ctx->port, ctx);
    outcome->returned.actions = ctx->actions;
    outcome->returned.action_count = ctx->action_count;
    outcome->waited = ctx->waited;
    outcome->spent = ctx->hangs ? WG_TIME_NEVER : ctx->spent;
    ctx->call = NULL;
}

void sim_plugin_port_resume(struct sim_plugin_port *port, wg_node_id node, uint32_t instance,
                            wg_time now, int64_t wall_ms, struct sim_plugin_outcome *ret_outcome) {
    struct wg_exporter_ctx *ctx = port->brokers[node].instances[instance];
    *ret_outcome = (struct sim_plugin_outcome){
        .returned = {ctx->call->call_id, instance, WG_PLUGIN_FAILED, NULL, 0}};
    ctx->now = now;
    ctx->wall_ms = wall_ms;
    ctx->spent = ctx->waited = 0;
    before(port, ctx->node, ctx->call, now);
    leave_plugin(ctx, sim_wait_resume(ctx), ret_outcome);
    if (!ret_outcome->waits && ctx->process != NULL) {
        destroy_doomed(port, node); /* the next in line has not begun yet */
    }
}

void sim_plugin_port_call(struct sim_plugin_port *port, wg_node_id node,
                          const struct wg_plugin_call *call, wg_time now, int64_t wall_ms,
                          struct sim_plugin_outcome *ret_outcome) {
    struct sim_plugin_broker *broker = broker_of(port, node);
    *ret_outcome = (struct sim_plugin_outcome){
        .returned = {call->call_id, call->instance, WG_PLUGIN_FAILED, NULL, 0},
        .spent = port->options.call_cost};
    if (!broker->up || call->exporter >= port->options.exporter_count) {
        return;
    }
    struct wg_exporter_ctx **slot = slot_of(broker, call->instance);
    if (call->kind == WG_PLUGIN_CONFIGURE && *slot == NULL) {
        *slot = instance_new(port, node, call->exporter, call->instance, (int32_t)call->partition);
    }
    struct wg_exporter_ctx *ctx = *slot;
    if (ctx == NULL) {
        return;
    }
    if (call->kind == WG_PLUGIN_DESTROY) {
        destroy(port, slot, call, now);
        return;
    }
    if (ctx->process != NULL && port->options.files != NULL && call->kind == WG_PLUGIN_EXPORT) {
        sim_crash_contents_before_export(port->options.files, ctx, call->record->position);
    }
    begin_call(ctx, call, now, wall_ms);
    leave_plugin(ctx, run_call(port, ctx, call), ret_outcome);
}
