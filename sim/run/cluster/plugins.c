/* The plugin port of a run: its exporters, where their files go, and the black box that names the
 * call in progress should the process die in it. */
#include "sim/run/cluster/plugins.h"

#include "sim/base/references.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/refusals.h"
#include "sim/exporter_host/sequence.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/exporter_host/sink_access/database_rewind.h"
#include "sim/judges/stored.h"
#include "sim/storage_checks/storage_checks.h"
#include "sim/os/secrets/encodings.h"
#include "sim/os/secrets/environment.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/session.h"
#include "sim/run/cluster/error_streak.h"
#include "sim/run/cluster/proxy_hooks.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/cluster/service_line.h"
#include "sim/run/cluster/sink_hooks.h"
#include "sim/run/observers/named_trace.h"
#include "sim/run/observers/trace_text.h"
#include "sim/world/shortcuts.h"
#include "sim/world/spec/storage.h"
#include "sim/world/spec/upgrades.h"

#include <stdlib.h>
#include <string.h>

/* What each call needs to know of its exporter. */
struct sim_callee {
    char name[sizeof((struct sim_black_box *)NULL)->exporter];
    bool is_watched;
    bool keeps_records; /* for the storage checks */
};

/* Somebody else's code, or ours that may leak or fork on purpose. It costs a system call each
 * time. */
static bool is_watched(const struct sim_cluster *c, uint32_t exporter) {
    const char *type = c->plugins.exporters[exporter].type;
    if (c->plugins.exporters[exporter].isolated) {
        return false; /* its process is not this one */
    }
    const char *args = c->plugins.exporters[exporter].args_json;
    bool may_harm =
        sim_upgrade_count(c->scenario) > 0 ||
        (args != NULL && (strstr(args, "leaks") != NULL || strstr(args, "forks") != NULL));
    return type == NULL || (strcmp(type, "faulty") == 0 && may_harm);
}

static void set_text(char *out, size_t size, const char *text) {
    size_t len = strlen(text);
    len = len < size ? len : size - 1;
    memcpy(out, text, len);
    out[len] = '\0';
}

static void before_call(void *ctx, wg_node_id node, const struct wg_plugin_call *call,
                        wg_time now) {
    struct sim_cluster *c = ctx;
    struct sim_black_box *box = c->run->black_box;
    (void)now;
    if (c->run->until != NULL) {
        sim_until_call(c, node, call);
    }
    const struct sim_callee *callee = &c->plugins.callees[call->exporter];
    if (callee->keeps_records && call->kind == WG_PLUGIN_EXPORT && call->record != NULL) {
        if (c->run->exported != NULL) {
            sim_offered_add(c->run->exported, call->partition, call->record);
        } else {
            sim_storage_checks_offer(c->plugins.storage_checks, call, c->judges);
        }
    }
    if (sim_judges_violation_count(c->judges) != box->violations_seen) {
        sim_publish_violation(c);
    }
    memcpy(box->exporter, callee->name, sizeof box->exporter);
    box->call_kind = call->kind;
    if (call->kind == WG_PLUGIN_OPEN) {
        box->old_metadata =
            call->metadata.len > 0 &&
            sim_judges_metadata_is_old(c->judges, node, call->partition, call->exporter);
    }
    box->trial = call->partition == 0;
    box->position = call->record == NULL ? -1 : call->record->position;
    box->in_call = 1;
    struct sim_own_work own = {c->events, sim_pool_stats(c->pool).reserved_bytes};
    sim_plugin_guard_enter(&c->plugins.guard, callee->is_watched, own, box);
}

__attribute__((cold, noinline))
static void tell_fork(struct sim_cluster *c, wg_node_id node, const struct wg_plugin_call *call) {
    static const char text[] = "created a second process with fork()";
    struct sim_fact fact = {.kind = SIM_FACT_PLUGIN_BREACH,
                            .node = node,
                            .partition = call->partition,
                            .at = c->now,
                            .a = call->instance,
                            .b = call->exporter,
                            .c = SIM_BREACH_FORK,
                            .ptr = text,
                            .len = sizeof text - 1};
    sim_cluster_fact(c, &fact);
}

static void after_call(void *ctx, wg_node_id node, const struct wg_plugin_call *call) {
    struct sim_cluster *c = ctx;
    bool forked = sim_plugin_guard_leave(&c->plugins.guard);
    c->run->black_box->in_call = 0;
    if (forked && call->partition != 0) {
        tell_fork(c, node, call);
    }
}

static void __attribute__((noinline)) tell_of_stand_in(struct sim_cluster *c,
                                                       const struct sim_fact *fact) {
    struct sim_fact judged = sim_stand_ins_fact(c->plugins.stand_ins, fact);
    sim_cluster_fact(c, &judged);
}

/* Facts are told from inside of calls. Who dies of one is us, not the plugin. */
static void __attribute__((noinline)) take_any(void *ctx, const struct sim_fact *fact) {
    struct sim_cluster *c = ctx;
    struct sim_black_box *box = c->run->black_box;
    uint32_t in_call = box->in_call;
    box->in_call = 0;
    sim_sequence_fact(fact);
    sim_refusals_fact(c->plugins.refusals, fact);
    if (fact->len > 0) {
        c->plugins.opened_with_metadata += fact->kind == SIM_FACT_PLUGIN_CALL;
    }
    if (fact->kind == SIM_FACT_SINK_DURABLE && c->plugins.storage_checks != NULL) {
        sim_storage_checks_count_copy(c->plugins.storage_checks, fact);
    }
    if (c->plugins.stand_ins == NULL) {
        sim_cluster_fact(c, fact);
    } else {
        tell_of_stand_in(c, fact);
    }
    if (c->run->until != NULL) {
        sim_until_is_reached(c); /* now a debugger finds the exporter's line on the stack */
    }
    box->in_call = in_call;
}

/* The same for the kinds that come with every record, each in a copy of its own. */
#define TAKE_EVERYDAY(name, KIND)                                                                  \
    static void __attribute__((flatten, noinline)) name(struct sim_cluster *c,                     \
                                                        const struct sim_fact *restrict fact) {    \
        struct sim_black_box *box = c->run->black_box;                                             \
        uint32_t in_call = box->in_call;                                                           \
        box->in_call = 0;                                                                          \
        SIM_ASSERT(fact->kind == (KIND));                                                          \
        sim_refusals_fact(c->plugins.refusals, fact);                                              \
        sim_cluster_everyday_fact(c, fact, KIND);                                                  \
        box->in_call = in_call;                                                                    \
    }
TAKE_EVERYDAY(take_call, SIM_FACT_PLUGIN_CALL)
TAKE_EVERYDAY(take_return, SIM_FACT_PLUGIN_RETURN)
TAKE_EVERYDAY(take_ack, SIM_FACT_PLUGIN_ACK)
TAKE_EVERYDAY(take_put, SIM_FACT_SINK_PUT)
TAKE_EVERYDAY(take_durable, SIM_FACT_SINK_DURABLE)

/* No record has a stand-in, nobody waits for a moment to stop at, and no `assert` needs copies. */
static bool is_everyday(const struct sim_cluster *c) {
    bool asserts = false;
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        asserts |= c->scenario->exporters[i].assertion != NULL;
    }
    return c->plugins.stand_ins == NULL && c->run->until == NULL && !asserts;
}

static void take_fact(void *ctx, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_PLUGIN_CALL && fact->len == 0) {
        take_call(ctx, fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_RETURN) {
        take_return(ctx, fact);
    } else if (fact->kind == SIM_FACT_SINK_PUT) {
        take_put(ctx, fact);
    } else if (fact->kind == SIM_FACT_SINK_DURABLE) {
        take_durable(ctx, fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_ACK) {
        take_ack(ctx, fact);
    } else {
        take_any(ctx, fact);
    }
}

static void take_log(void *ctx, wg_node_id node, wg_partition_id partition, uint32_t exporter,
                     int32_t level, const char *text, size_t len) {
    struct sim_cluster *c = ctx;
    struct sim_log_line line = {.first_at = c->now,
                                .last_at = c->now,
                                .times = 1,
                                .exporter = exporter,
                                .broker = node,
                                .partition = partition,
                                .level = level < 0 ? 0 : level};
    len = text == NULL ? 0 : len;
    if (sim_observe_log(c->plugins.exporters[exporter].observer, level, (text_view){text, len})) {
        return;
    }
    sim_log_line_set_text(&line, text, len);
    size_t mark = strlen(SIM_SEQUENCE_HANDLER_MARK);
    if (strncmp(line.text, SIM_SEQUENCE_HANDLER_MARK, mark) == 0) {
        sim_sequence_note(SIM_SEQUENCE_HANDLER, exporter, partition, "%s", line.text + mark);
        return;
    }
    sim_exporter_log_add(&c->run->black_box->log, &line);
    sim_refusals_log(c->plugins.refusals, &line);
    sim_error_streak_add(c, &line);
    if (c->named_trace != NULL) {
        sim_named_trace_log(c->named_trace, &line, text, len);
    } else if (c->run->trace != NULL) {
        sim_trace_log(c->run->trace, &line, c->exporters[exporter].id, text, len);
    }
}

static void keep_stop_reason(void *ctx, const char *message) {
    const struct sim_cluster *c = ctx;
    struct sim_black_box *box = c->run->black_box;
    set_text(box->stop_reason, sizeof box->stop_reason, message);
    sim_secrets_mask_text(c->scenario->secrets, box->stop_reason);
}

static void stop_run(void *ctx, const char *message) {
    struct sim_cluster *c = ctx;
    if (!c->failed_start) {
        snprintf(c->error, sizeof c->error, "%s", message);
        c->failed_start = c->bad_input = true;
        keep_stop_reason(c, message);
    }
}

static void keep_last_words(void *ctx, const char *words, bool is_breach) {
    struct sim_black_box *box = ((struct sim_cluster *)ctx)->run->black_box;
    set_text(box->last_words, sizeof box->last_words, words);
    box->is_breach = is_breach;
}

static void take_document(void *ctx, uint32_t exporter, int64_t partition, wg_position position,
                          struct wg_exporter_str text) {
    struct sim_cluster *c = ctx;
    struct sim_stored_document document = {
        .exporter = exporter, .partition = partition, .position = position, .text = text};
    sim_storage_checks_document(c->plugins.storage_checks, &document);
    sim_driver_note_document(c->run, exporter, partition, position, text);
}

static void note_kill(void *ctx, uint32_t exporter) {
    struct sim_cluster *c = ctx;
    sim_storage_checks_note_kill(c->plugins.storage_checks, exporter, c->judges);
}

/* The args with the folder and the id of the run in them, as JSON wants it. */
static char *args_for_run(const struct sim_run_folder *folder, const struct sim_exporter_options *e,
                          const char *args) {
    const char *storage = folder == NULL ? NULL : folder->storage;
    char *escaped = sim_encode(storage == NULL ? "" : storage, SIM_ENCODING_JSON);
    const char *id = storage == NULL || e->service != 0 ? SIM_FIXED_RUN_ID : folder->id;
    char *located = sim_expand_embedded(e, args);
    char *named = wg_references_replace(located, SIM_RUN_ID, id);
    char *text = wg_references_replace(named, SIM_RUN_FOLDER, escaped);
    free(named);
    free(located);
    free(escaped);
    return text;
}

static const char *args_of(const struct sim_exporter_options *exporter) {
    return exporter->bound_args_json != NULL ? exporter->bound_args_json : exporter->args_json;
}

/* User-supplied code gets the values of ${env.NAME}. Built-in exporters pass the references on in
 * their requests, and real_sink.c expands them. */
static char *expanded_args(const struct sim_run_folder *folder,
                           const struct sim_exporter_options *e) {
    char *args = args_for_run(folder, e, args_of(e));
    if (e->path == NULL) {
        return args;
    }
    char *expanded = sim_env_expand(args, SIM_ENV_JSON);
    free(args);
    return expanded;
}

/* `faulty` counts its times from the fixed date. */
static int64_t clock_lag_of(const struct sim_cluster *c, const struct sim_exporter_options *e) {
    bool is_faulty = e->type != NULL && strcmp(e->type, "faulty") == 0;
    return is_faulty ? c->scenario->cluster.epoch_offset_ms : 0;
}

static void init_storage_checks(struct sim_cluster *c, struct sim_plugin_port_options *port) {
    port->run_id = c->run->folder == NULL ? SIM_FIXED_RUN_ID : c->run->folder->id;
    port->document = take_document;
    port->died_unlisted = note_kill;
    struct sim_storage_checks_options options = {.scenario = c->scenario,
                                                 .exporters = c->plugins.exporters,
                                                 .folder = port->folder,
                                                 .run_id = port->run_id,
                                                 .services = c->services,
                                                 .output_dir = c->run->output_dir,
                                                 .tape = port->tape,
                                                 .sample = c->run->sample};
    c->plugins.storage_checks = sim_storage_checks_new(&options);
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        c->plugins.callees[i].keeps_records =
            c->run->exported != NULL ||
            sim_storage_checks_wants_records(c->plugins.storage_checks, i);
    }
}

/* In these two, virtual time stands still; commands and reference runs have their own limits. */
void sim_plugins_prepare_sinks(struct sim_cluster *c) {
    char message[512];
    sim_plugins_use_builds(c, 0); /* the trial starts have ended with the last one */
    c->run->black_box->waits = 1;
    if (!sim_storage_checks_begin(c->plugins.storage_checks, message, sizeof message)) {
        stop_run(c, message);
    }
    c->run->black_box->waits = 0;
}

static void report_gap(struct sim_cluster *c, uint32_t exporter) {
    struct sim_violation violation = {.invariant = "sink-loss",
                                      .blame = SIM_BLAME_SINK,
                                      .at = c->now,
                                      .exporter = (int32_t)exporter};
    snprintf(violation.message, sizeof violation.message,
             "the database of exporter %s has lost committed writes in a failover, and no replay "
             "could bring them back",
             c->exporters[exporter].id);
    sim_judges_report(c->judges, sim_reason("lost-after-response"), &violation);
    sim_storage_checks_note_gap(c->plugins.storage_checks, exporter);
}

/* A listing that breaks off blames the exporter only if it lacks an acknowledged record. */
static void reject_broken_listings(struct sim_cluster *c) {
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        const char *failure = sim_crash_contents_failure(c->port, i);
        if (failure != NULL && !sim_judges_found_loss(c->judges, i)) {
            stop_run(c, failure);
        }
    }
}

void sim_plugins_check_sinks(struct sim_cluster *c) {
    char message[512];
    if (c->run->session != NULL) {
        c->run->session->before_checks(c->run->session->ctx);
    }
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        if (sim_rewind_left_gap(c->port, i)) {
            report_gap(c, i);
        }
    }
    sim_plugins_use_builds(c, sim_upgrade_count(c->scenario));
    sim_storage_checks_note_clock(c->plugins.storage_checks,
                                  sim_plugin_port_counters(c->port).latest_clock_ms);
    c->run->black_box->waits = 1;
    if (!sim_storage_checks_finish(c->plugins.storage_checks, c->judges, c->services, message,
                                   sizeof message)) {
        stop_run(c, message);
    }
    c->run->black_box->waits = 0;
    reject_broken_listings(c);
}

void sim_plugins_done(struct sim_cluster *c) {
    sim_storage_checks_free(c->plugins.storage_checks);
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        free((char *)(uintptr_t)c->plugins.exporters[i].args_json);
        free((char *)(uintptr_t)c->plugins.exporters[i].program_json);
        sim_observer_free(c->plugins.exporters[i].observer);
    }
    free(c->plugins.exporters);
    free(c->plugins.callees);
    free(c->plugins.refusals);
    sim_stand_ins_free(c->plugins.stand_ins);
}

static void set_costs(const struct sim_cluster *c, struct sim_plugin_port_options *options) {
    if (c->zero_costs) {
        options->export_cost = options->call_cost = 0;
    }
    if (c->scenario->cluster.export_per_hour > 0) {
        options->export_cost = 0; /* the measured rate includes the exporters' work */
    }
}

static struct sim_observer *new_observer(const struct sim_cluster *c,
                                         const struct sim_exporter_options *exporter) {
    struct sim_observer_options options = {.exporter = exporter->id,
                                           .index = (uint32_t)(exporter - c->scenario->exporters),
                                           .database = exporter->database,
                                           .partitions = c->partition_count,
                                           .now = &c->now,
                                           .t0 = &c->t0,
                                           .secrets = c->scenario->secrets,
                                           .is_probe = c->run->is_probe};
    return exporter->path != NULL ? sim_observer_new(options) : NULL;
}

static enum sim_sink_kind sink_of(const struct sim_exporter_options *exporter) {
    if (exporter->service != 0) {
        return SIM_SINK_SERVICE;
    }
    return exporter->url != NULL ? SIM_SINK_REAL : SIM_SINK_OWN;
}

static bool names_folder(const char *text) {
    return text != NULL && strstr(text, "${run.folder}") != NULL;
}

/* With a command that reads its storage, it may take the folder from its environment. */
static bool has_files(const struct sim_exporter_options *e) {
    return e->isolated != 0 && (e->sink.is_readable || e->assertion != NULL ||
                                names_folder(args_of(e)) || names_folder(e->program_json));
}

static struct sim_database *database_of(const struct sim_run_folder *folder, uint32_t exporter) {
    return folder != NULL && exporter < folder->database_count ? folder->databases[exporter] : NULL;
}

static void set_folder(const struct sim_run_folder *folder,
                       struct sim_plugin_port_options *options) {
    if (folder != NULL) {
        options->folder = folder->storage;
        options->printed = folder->printed;
        options->masked = folder->masked;
        options->tape = folder->tape;
    }
}

static void set_contract(const struct sim_scenario *scenario,
                         struct sim_plugin_port_options *options) {
    options->scenario = scenario->name;
    options->zeebe_version = scenario->cluster.version;
    options->has_license_key = scenario->contract_check == SIM_CHECK_CONTEXT;
    options->is_concurrent = scenario->contract_check == SIM_CHECK_CONCURRENCY;
    options->checks_close = scenario->checks_close != 0;
    options->checks_growth = scenario->checks_leaks != 0;
    options->outage_check = scenario->outage_check;
    options->max_backlog = scenario->max_backlog;
}

struct sim_plugin_exporter sim_hosted_exporter(const struct sim_exporter_options *e,
                                               const struct sim_run_folder *folder,
                                               uint32_t index) {
    char *program = e->program_json != NULL ? args_for_run(folder, e, e->program_json) : NULL;
    return (struct sim_plugin_exporter){.id = e->id,
                                        .type = e->type,
                                        .path = e->path,
                                        .args_json = expanded_args(folder, e),
                                        .program_json = program,
                                        .sink_base = e->sink_latency.base,
                                        .sink_jitter = e->sink_latency.jitter,
                                        .sink = sink_of(e),
                                        .isolated = e->isolated,
                                        .has_files = has_files(e),
                                        .is_java = e->bound_args_json != NULL,
                                        .is_untraced = e->untraced != 0,
                                        .power_loss = e->power_loss,
                                        .has_proxy = e->sink.has_proxy,
                                        .proxy = e->proxy,
                                        .database = database_of(folder, index),
                                        .proxy_port = (uint16_t)e->proxy_port,
                                        .entry = e,
                                        .stall_limit = e->stall_limit,
                                        .reconnect_limit = e->reconnect_limit,
                                        .pool_size = e->pool_size,
                                        .lists_records = e->sink.lists_records,
                                        .contents = e->contents,
                                        .place = e->place};
}

struct sim_plugin_port *sim_plugins_init(struct sim_cluster *c) {
    uint32_t count = c->scenario->exporter_count;
    c->plugins.exporters = sim_must_alloc((count + 1) * sizeof *c->plugins.exporters);
    c->plugins.callees = sim_must_zeros((count + 1) * sizeof *c->plugins.callees);
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_exporter_options *e = &c->scenario->exporters[i];
        c->plugins.exporters[i] = sim_hosted_exporter(e, c->run->folder, i);
        c->plugins.exporters[i].clock_lag_ms = clock_lag_of(c, e);
        c->plugins.exporters[i].observer = new_observer(c, e);
        set_text(c->plugins.callees[i].name, sizeof c->plugins.callees[i].name, e->id);
        c->plugins.callees[i].is_watched = is_watched(c, i);
    }
    c->plugins.guard.memory.always_asks = (c->run->env_flags & SIM_NO_HEAP_WATCH) != 0;
    c->plugins.stand_ins = sim_stand_ins_new(c->scenario);
    c->plugins.refusals = sim_refusals_new(count, c->partition_count);
    memset(&c->run->black_box->log, 0, sizeof c->run->black_box->log);
    struct sim_plugin_port_options options;
    sim_plugin_port_options_init(&options);
    options.exporters = c->plugins.exporters;
    options.exporter_count = count;
    options.counts_work = sim_run_counts_work(c->run);
    options.choices = c->choices;
    options.fact = is_everyday(c) ? take_fact : take_any;
    options.fact = sim_sequence_begin(&c->now, &c->t0) ? take_any : options.fact;
    options.before = before_call;
    options.after = after_call;
    options.log = take_log;
    options.fail = stop_run;
    options.will_fail = keep_stop_reason;
    options.last_words = keep_last_words;
    options.wake = sim_service_line_wake;
    options.heartbeats = &c->run->black_box->heartbeats;
    options.awaits_jvm = &c->run->black_box->awaits_jvm;
    options.stack_request = &c->run->black_box->stack_request;
    options.hooks = &sim_cluster_sink_hooks;
    options.proxy_hooks = &sim_cluster_proxy_hooks;
    options.holds_calls = sim_scenario_holds_calls(c->scenario);
    options.closes_in_order = c->scenario->old.orderly_close;
    set_contract(c->scenario, &options);
    options.services = c->services;
    options.ctx = c;
    options.partition_count = c->partition_count;
    options.output_dir = c->run->output_dir;
    options.secrets = c->scenario->secrets;
    set_folder(c->run->folder, &options);
    init_storage_checks(c, &options);
    set_costs(c, &options);
    return sim_plugin_port_new(&options);
}

void sim_plugins_use_builds(struct sim_cluster *c, uint32_t upgrades) {
    for (uint32_t i = 0; upgrades != c->plugins.upgrades && i < c->scenario->exporter_count; i++) {
        const struct sim_exporter_options *build = sim_build_after(c->scenario, upgrades, i);
        struct sim_plugin_exporter *exporter = &c->plugins.exporters[i];
        if (build == sim_build_after(c->scenario, c->plugins.upgrades, i)) {
            continue;
        }
        free((char *)(uintptr_t)exporter->args_json);
        free((char *)(uintptr_t)exporter->program_json);
        exporter->path = build->path;
        exporter->args_json = expanded_args(c->run->folder, build);
        exporter->program_json = build->program_json == NULL
                                     ? NULL
                                     : args_for_run(c->run->folder, build, build->program_json);
    }
    c->plugins.upgrades = upgrades;
}

/* enum sim_run_status for what the loader found. */
static int status_of_loader(enum wg_loader_code code) {
    switch (code) {
    case WG_LOADER_OK:
        return SIM_RUN_OK;
    case WG_LOADER_DUPLICATE_ID:
    case WG_LOADER_UNKNOWN_TYPE:
    case WG_LOADER_CONFIGURE_FAILED:
        return SIM_RUN_BAD_INPUT;
    default:
        return SIM_RUN_FOREIGN_CODE;
    }
}

static enum wg_loader_code try_start(struct sim_cluster *c, uint32_t upgrades, char *message,
                                     size_t size) {
    sim_plugins_use_builds(c, upgrades);
    sim_plugin_port_set_version(c->port, sim_version_after(c->scenario, upgrades));
    enum wg_loader_code code =
        sim_plugin_port_start_broker(c->port, 0, 1, sim_cluster_wall_ms(c), message, size);
    sim_plugin_port_end_broker(c->port, 0);
    if (code != WG_LOADER_OK && upgrades > 0) {
        size_t used = strlen(message);
        snprintf(message + used, size - used, " (after the upgrade of step %u)",
                 sim_upgrade_step(c->scenario, upgrades) + 1);
    }
    return code;
}

int sim_plugins_validate(struct sim_cluster *c, char *message, size_t size) {
    enum wg_loader_code code = WG_LOADER_OK;
    uint32_t upgrades = sim_upgrade_count(c->scenario);
    const struct sim_run_folder *folder = c->run->folder;
    bool is_validated =
        c->run->is_validated || (folder != NULL && sim_plugin_tape_is_abridged(folder->tape));
    for (uint32_t i = 0; i <= upgrades && code == WG_LOADER_OK && !is_validated; i++) {
        code = try_start(c, i, message, size);
    }
    if (c->failed_start) { /* this is why an exporter may have rejected its configuration */
        snprintf(message, size, "%.500s", c->error);
        return SIM_RUN_BAD_INPUT;
    }
    /* Not here: what it brings to light is a mistake of the exporter, not of its configuration. */
    bool close = (sim_cluster_quirks(c) & wg_quirk_bit(WG_QUIRK_CLOSE_UNOPENED)) != 0;
    sim_plugin_port_close_tried(c->port, close);
    return status_of_loader(code);
}

__attribute__((noinline))
void sim_plugins_report_hang(struct sim_cluster *c, const struct sim_broker *broker,
                             const struct wg_plugin_call *call) {
    struct sim_violation violation = {.invariant = "plugin-hang",
                                      .blame = SIM_BLAME_PLUGIN,
                                      .at = c->now,
                                      .partition = call->partition,
                                      .exporter = (int32_t)call->exporter};
    struct sim_reason reason = sim_reason("call-never-returns");
    char record[40] = "";
    if (call->record != NULL) {
        reason = sim_reason_record(reason.id, call->record->position, call->record->record_type);
        snprintf(record, sizeof record, " for record %lld", (long long)call->record->position);
    }
    snprintf(violation.message, sizeof violation.message,
             "exporter \"%s\" on broker %u never returned from its %s call%s: its director and one "
             "I/O thread of the broker are blocked",
             c->exporters[call->exporter].id, broker->id, sim_plugin_call_name(call->kind), record);
    sim_judges_report(c->judges, reason, &violation);
}
