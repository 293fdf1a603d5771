/* Turns the calls of a plugin into calls of the line protocol.
 *
 * A process serves one instance and ends with it, unless it has asked for all of its broker. */
#include "sim/exporter_host/isolation/plugin_program.h"

#include "exporters/loader/launch.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/isolation/program_actions.h"
#include "sim/exporter_host/isolation/program_memory.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/exporter_host/isolation/program_talk.h"
#include "sim/exporter_host/plugin_internal.h"
#include "waggle/codec/base64.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define IDLE_EVERY WG_SECOND

struct process {
    struct process *next;
    const json_t *program;
    struct sim_program_talk talk;
    int64_t instances; /* made so far */
    struct instance *living;
    struct sim_program_memory memory;
    int64_t heap_bytes; /* in its latest response */
    uint16_t sink_port;
    bool is_shared, measures_heap;
};

struct sim_programs {
    const struct sim_plugin_port_options *port;
    json_t **described; /* by exporter: its program_json */
    struct process *processes;
    pid_t awaited;
    bool over;
};

struct instance {
    struct instance *next; /* of its process */
    struct wg_exporter_ctx *ctx;
    struct sim_programs *programs;
    struct process *process;
    int64_t number;
    wg_position accepted, acknowledged;
    bool wants_idle, idle_is_scheduled, is_open;
};

static struct wg_exporter_str view_of(const char *text) {
    return (struct wg_exporter_str){text, text == NULL ? 0 : strlen(text)};
}

/* --- processes -------------------------------------------------------------------------------- */

/* One that takes another instance of that exporter. */
static struct process *process_for(struct sim_programs *programs, uint32_t exporter, char *message,
                                   size_t size) {
    const json_t *program = programs->described[exporter];
    char why[400];
    for (struct process *each = programs->processes; each != NULL; each = each->next) {
        if ((each->is_shared || each->instances == 0) &&
            wg_launch_is_same(each->program, program)) {
            return each;
        }
    }
    struct process *process = sim_must(malloc(sizeof *process));
    *process = (struct process){
        .next = programs->processes, .program = program, .talk.port = programs->port};
    process->talk.pipe = (struct sim_program_pipe){
        .run = programs->port, .files = programs->port->files, .programs = programs,
        .exporter = exporter};
    process->is_shared = sim_program_pool_take(&process->talk, program, &process->instances);
    if (!process->is_shared && !sim_program_talk_start(&process->talk, program, why, sizeof why)) {
        snprintf(message, size, "exporter \"%s\": %s", programs->port->exporters[exporter].id, why);
        free(process);
        return NULL;
    }
    programs->processes = process;
    return process;
}

static void end_process(struct sim_programs *programs, struct process *process) {
    struct process **link = &programs->processes;
    while (*link != process) {
        link = &(*link)->next;
    }
    *link = process->next;
    sim_program_pipe_end(&process->talk.pipe);
    free(process);
}

/* --- calls ------------------------------------------------------------------------------------ */

static bool ask(struct instance *instance, struct stdio_call call,
                struct stdio_answer *ret_answer) {
    call.instance = instance->number;
    call.now_ms = instance->ctx->wall_ms + instance->ctx->spent / WG_MS;
    instance->process->talk.pipe.caller = instance->ctx;
    if (instance->ctx->wait.is_cut_off ||
        !sim_program_talk_prepare(&instance->process->talk, &call)) {
        return false;
    }
    instance->programs->awaited = instance->ctx->pid = instance->process->talk.pipe.pid;
    return sim_program_talk_ask(&instance->process->talk, &call, ret_answer);
}

static int32_t conclude(struct instance *instance, const struct stdio_answer *answer) {
    bool stored = sim_program_act(instance->ctx, answer, &instance->acknowledged, NULL);
    if (answer->is_misconfigured && answer->result != WG_EXPORTER_OK) {
        sim_plugin_breach(instance->ctx, SIM_BREACH_MISCONFIGURED, 0, "cannot run: %.*s",
                          (int)answer->reason.len,
                          answer->reason.len == 0 ? "" : answer->reason.ptr);
    }
    if (answer->result != WG_EXPORTER_OK && answer->reason.len > 0) {
        sim_plugin_host()->log(instance->ctx, 0, answer->reason);
    }
    return stored || answer->result != WG_EXPORTER_OK ? answer->result : WG_EXPORTER_RETRY;
}

/* Whether the hook for Python has made its clocks virtual. */
static bool has_hooked_clocks(const struct instance *instance) {
    return sim_observe_mark(instance->programs->port->tape, SIM_TAPE_CLOCK,
                            sim_side_channel_has_clock(instance->process->talk.pipe.side));
}

static void take_features(struct instance *instance, uint32_t features) {
    bool has_virtual_clocks = has_hooked_clocks(instance) || (features & STDIO_FEATURE_CLOCK) != 0;
    instance->ctx->port->has_real_clocks |= instance->ctx->exporter == 0 && !has_virtual_clocks;
    instance->process->is_shared |= (features & STDIO_FEATURE_INSTANCES) != 0;
    instance->process->measures_heap |= (features & STDIO_FEATURE_HEAP) != 0;
    instance->wants_idle = (features & STDIO_FEATURE_IDLE) != 0;
    /* The table of functions is the same for all programs. */
    instance->ctx->contract.offered =
        ((features & STDIO_FEATURE_PURGE) != 0 ? WG_EXPORTER_CAN_PURGE : 0) |
        ((features & STDIO_FEATURE_ACCEPT_RECORD) != 0 ? WG_EXPORTER_CAN_ACCEPT_RECORD : 0);
}

static void take_exceptions(const struct instance *instance) {
    const struct wg_exporter_ctx *ctx = instance->ctx;
    char note[SIM_SIDE_NOTE_BYTES];
    while (sim_side_channel_take_note(instance->process->talk.pipe.side, note)) {
        sim_observe_log(sim_plugin_observer(ctx->port, ctx->exporter), INT32_MAX, text_of(note));
    }
}

static int32_t converse(struct instance *instance, struct stdio_call call) {
    struct stdio_answer answer;
    bool answered = ask(instance, call, &answer);
    while (answered && answer.goes_on) {
        json_t *results = sim_must(json_array());
        sim_program_act(instance->ctx, &answer, &instance->acknowledged, results);
        stdio_answer_done(&answer);
        answered =
            ask(instance, (struct stdio_call){.kind = STDIO_RESULTS, .results = results}, &answer);
        json_decref(results);
    }
    if (!answered) {
        return WG_EXPORTER_RETRY;
    }
    if (call.kind == STDIO_CONFIGURE) {
        take_features(instance, answer.features);
    }
    instance->process->heap_bytes = answer.heap_bytes;
    take_exceptions(instance);
    int32_t result = conclude(instance, &answer);
    stdio_answer_done(&answer);
    return result;
}

static struct sim_memory_sample measure_memory(struct instance *instance) {
    struct process *process = instance->process;
    struct sim_memory_sample sample = {.bytes = -1, .is_heap = true};
    if (!process->measures_heap) {
        sample = sim_program_memory_measure(&process->talk.pipe);
    } else if (converse(instance, (struct stdio_call){.kind = STDIO_HEAP}) == WG_EXPORTER_OK &&
               process->heap_bytes > 0) {
        sample.bytes = process->heap_bytes;
    }
    return sample;
}

static void check_memory(struct instance *instance) {
    struct process *process = instance->process;
    struct sim_memory_sample sample = measure_memory(instance);
    if (instance->ctx->wait.is_cut_off) {
        return;
    }
    uint64_t instances = 0;
    for (const struct instance *each = process->living; each != NULL; each = each->next) {
        instances++;
    }
    sim_program_memory_check(&process->memory, instance->ctx, sample, instances);
}

/* A call in which it may store records. Its buffer is emptiest when it has acknowledged some. */
static int32_t work(struct instance *instance, struct stdio_call call) {
    wg_position acknowledged = instance->acknowledged;
    int32_t result = converse(instance, call);
    if (!instance->programs->port->checks_growth || result != WG_EXPORTER_OK ||
        instance->ctx->wait.is_cut_off) {
        return result;
    }
    struct sim_program_memory *memory = &instance->process->memory;
    memory->growth.records += call.kind == STDIO_EXPORT;
    if (instance->acknowledged > acknowledged && !memory->is_over &&
        sim_growth_wants_sample(&memory->growth)) {
        check_memory(instance);
    }
    return result;
}

/* What its threads acknowledge behind the last record needs a call to be told in. */
static void schedule_idle(struct instance *instance) {
    if (instance->wants_idle && !instance->idle_is_scheduled &&
        instance->accepted > instance->acknowledged) {
        instance->idle_is_scheduled = true;
        sim_plugin_host()->schedule(instance->ctx, SIM_IDLE_TIMER, IDLE_EVERY);
    }
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct sim_programs *programs = sim_plugin_process_programs(ctx->process);
    char message[512];
    struct process *process = process_for(programs, ctx->exporter, message, sizeof message);
    (void)host;
    if (process == NULL) {
        programs->port->fail(programs->port->ctx, message);
        return NULL;
    }
    ctx->pid = process->talk.pipe.pid;
    const struct sim_plugin_door *door = sim_door_of(ctx);
    process->sink_port = door->proxy_port != 0 ? door->proxy_port : door->http_port;
    struct instance *instance = sim_must(malloc(sizeof *instance));
    *instance = (struct instance){.next = process->living,
                                  .ctx = ctx,
                                  .programs = programs,
                                  .process = process,
                                  .number = ++process->instances,
                                  .accepted = WG_POSITION_NONE,
                                  .acknowledged = WG_POSITION_NONE};
    process->living = instance;
    ctx->contract.offered = 0; /* until it names its features */
    return instance;
}

static void destroy(void *self) {
    struct instance *instance = self;
    if (!instance->programs->over && instance->process->is_shared) {
        struct instance **link = &instance->process->living;
        while (*link != instance) {
            link = &(*link)->next;
        }
        *link = instance->next;
        converse(instance, (struct stdio_call){.kind = STDIO_DESTROY});
    } else if (!instance->programs->over) {
        end_process(instance->programs, instance->process);
    }
    free(instance);
}

static int32_t configure(void *self) {
    struct instance *instance = self;
    struct wg_exporter_ctx *ctx = instance->ctx;
    const json_t *program = instance->programs->described[ctx->exporter];
    struct wg_exporter_str text = sim_plugin_host()->args_json(ctx);
    json_error_t error;
    json_t *args = json_loadb(text.ptr, text.len, JSON_ALLOW_NUL, &error);
    if (args == NULL) { /* a number beyond what a double holds */
        sim_plugin_host()->log(ctx, 0, view_of(error.text));
        return WG_EXPORTER_RETRY;
    }
    struct stdio_call call = {
        .kind = STDIO_CONFIGURE,
        .exporter = sim_plugin_host()->id(ctx),
        .jar_path = view_of(json_string_value(json_object_get(program, "jarPath"))),
        .class_name = view_of(json_string_value(json_object_get(program, "className"))),
        .zeebe_version = sim_contract_text(ctx, WG_EXPORTER_ZEEBE_VERSION),
        .capabilities = ctx->contract.available,
        .cluster_id = sim_contract_text(ctx, WG_EXPORTER_CLUSTER_ID),
        .physical_tenant_id = sim_contract_text(ctx, WG_EXPORTER_PHYSICAL_TENANT_ID),
        .license_key = sim_contract_text(ctx, WG_EXPORTER_LICENSE_KEY),
        .partition = ctx->partition,
        .args = args};
    call.scenario = view_of(call.class_name.len > 0 ? instance->programs->port->scenario : NULL);
    int32_t result = converse(instance, call);
    json_decref(args);
    return result;
}

static int32_t open_it(void *self) {
    struct instance *instance = self;
    struct wg_exporter_str metadata = sim_plugin_host()->metadata(instance->ctx);
    char *encoded = sim_must_zeros(wg_base64_length(metadata.len, WG_BASE64_STANDARD) + 1);
    wg_base64_encode(encoded, metadata.ptr, metadata.len, WG_BASE64_STANDARD);
    struct stdio_call call = {.kind = STDIO_OPEN,
                              .position = sim_plugin_host()->last_position(instance->ctx),
                              .has_metadata = metadata.len > 0,
                              .metadata = metadata,
                              .metadata_base64 = view_of(encoded)};
    int32_t result = converse(instance, call);
    instance->is_open = true;
    instance->idle_is_scheduled = false; /* a reopened instance has lost its timers */
    if (result == WG_EXPORTER_OK) {
        schedule_idle(instance);
    }
    free(encoded);
    return result;
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct instance *instance = self;
    struct stdio_call call = {.kind = STDIO_EXPORT,
                              .record_text = sim_plugin_host()->record_json(instance->ctx, record)};
    int32_t result = work(instance, call);
    if (result == WG_EXPORTER_OK) {
        instance->accepted =
            record->position > instance->accepted ? record->position : instance->accepted;
        schedule_idle(instance);
        if (sim_outage_wants_memory(instance->ctx)) {
            struct sim_memory_sample sample = measure_memory(instance);
            sim_outage_note_memory(instance->ctx, sample.bytes, sample.is_heap != 0);
        }
    }
    return result;
}

static int32_t accept_record(void *self, const struct wg_exporter_record *record) {
    struct instance *instance = self;
    struct stdio_call call = {.kind = STDIO_ACCEPT,
                              .record_text = sim_plugin_host()->record_json(instance->ctx, record)};
    return converse(instance, call);
}

static int32_t purge(void *self) {
    return converse(self, (struct stdio_call){.kind = STDIO_PURGE});
}

static int32_t on_timer(void *self, uint32_t timer) {
    struct instance *instance = self;
    if (timer != SIM_IDLE_TIMER || !instance->wants_idle) {
        return work(instance, (struct stdio_call){.kind = STDIO_TIMER, .timer = timer});
    }
    int32_t result = WG_EXPORTER_OK;
    instance->ctx->flush_timer.is_idle_call = true;
    if (instance->accepted > instance->acknowledged && !sim_flush_is_scheduled(instance->ctx)) {
        result = work(instance, (struct stdio_call){.kind = STDIO_IDLE});
    }
    instance->idle_is_scheduled = false;
    schedule_idle(instance);
    return result;
}

static int32_t close_it(void *self) {
    ((struct instance *)self)->is_open = false;
    return converse(self, (struct stdio_call){.kind = STDIO_CLOSE});
}

/* --- back to the pool ------------------------------------------------------------------------- */

/* A call after the end of the run: its actions are not carried out. */
static bool call_afterwards(struct instance *instance, enum stdio_call_kind kind) {
    struct stdio_answer answer;
    bool answered = ask(instance, (struct stdio_call){.kind = kind}, &answer);
    while (answered && answer.goes_on) {
        json_t *results = sim_must(json_array());
        for (uint32_t i = 0; i < answer.action_count; i++) {
            json_array_append_new(results,
                                  sim_program_result(answer.actions[i].kind, WG_EXPORTER_OK));
        }
        stdio_answer_done(&answer);
        answered =
            ask(instance, (struct stdio_call){.kind = STDIO_RESULTS, .results = results}, &answer);
        json_decref(results);
    }
    if (answered) {
        stdio_answer_done(&answer);
    }
    return answered;
}

static bool is_busy(const struct process *process) {
    bool has_work = false;
    for (const struct instance *each = process->living; each != NULL; each = each->next) {
        has_work |= each->accepted > each->acknowledged || each->ctx->wait.stack != NULL ||
                    each->ctx->wait.is_cut_off;
    }
    return has_work;
}

/* Only if closing has nothing left to store, so that it cannot hide a loss that a kill would show.
 */
static bool empty_out(struct process *process) {
    bool is_idle = true;
    for (struct instance *each = process->living; is_idle && each != NULL; each = each->next) {
        is_idle = (!each->is_open || call_afterwards(each, STDIO_CLOSE)) &&
                  call_afterwards(each, STDIO_DESTROY);
    }
    return is_idle;
}

static bool spare(struct process *process) {
    return process->is_shared && sim_program_pool_spare(&process->talk, process->program,
                                                        process->sink_port, is_busy(process));
}

/* A busy process is left to the kill, because a waiting call still refers to it. */
static bool retire(struct process *process) {
    return process->is_shared && !is_busy(process) &&
           (spare(process) ||
            (empty_out(process) &&
             sim_program_pool_put(&process->talk, process->program, process->instances)));
}

static void hand_over(struct sim_programs *programs, bool (*give)(struct process *)) {
    struct process **link = &programs->processes;
    while (*link != NULL && sim_program_pool_serves(programs->port)) {
        struct process *process = *link;
        if (give(process)) {
            *link = process->next;
            free(process);
        } else {
            link = &process->next;
        }
    }
}

/* A replay has no process to retire, and so does not make these calls. */
void sim_programs_retire(struct sim_programs *programs) {
    sim_plugin_tape_pause(programs->port->tape, true);
    hand_over(programs, retire);
    sim_plugin_tape_pause(programs->port->tape, false);
}

/* --- a broker's programs ---------------------------------------------------------------------- */

struct sim_programs *sim_programs_new(const struct sim_plugin_port_options *port) {
    struct sim_programs *programs = sim_must(calloc(1, sizeof *programs));
    programs->port = port;
    programs->described = sim_must(calloc(port->exporter_count + 1u, sizeof(json_t *)));
    return programs;
}

pid_t sim_programs_awaited(const struct sim_programs *programs) { return programs->awaited; }

void sim_programs_kill(struct sim_programs *programs) {
    hand_over(programs, spare);
    while (programs->processes != NULL) {
        end_process(programs, programs->processes);
    }
    programs->over = true;
}

void sim_programs_free(struct sim_programs *programs) {
    sim_programs_kill(programs);
    for (uint32_t i = 0; i < programs->port->exporter_count; i++) {
        json_decref(programs->described[i]);
    }
    free(programs->described);
    free(programs);
}

enum wg_loader_code sim_programs_find(struct sim_programs *programs, uint32_t exporter,
                                      const char *program_json,
                                      const struct wg_exporter_plugin **ret_plugin, char *message,
                                      size_t size) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "stdio",
                                                     .version = "",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_it,
                                                     .accept_record = accept_record,
                                                     .purge = purge};
    const struct sim_plugin_exporter *options = &programs->port->exporters[exporter];
    programs->described[exporter] = json_loads(program_json, 0, NULL);
    if (programs->described[exporter] == NULL) {
        snprintf(message, size, "exporter \"%s\": the folder of the run is not valid UTF-8",
                 options->id);
        return WG_LOADER_MISSING;
    }
    if (wg_launch_is_java(programs->described[exporter])) {
        json_object_set_new(programs->described[exporter], WG_LAUNCH_ZEEBE_VERSION,
                            json_string(wg_zeebe_version_names[programs->port->zeebe_version]));
        json_object_set_new(programs->described[exporter], WG_LAUNCH_CONCURRENT,
                            json_boolean(programs->port->is_concurrent));
        json_object_set_new(programs->described[exporter], WG_LAUNCH_RESETTABLE,
                            json_boolean(sim_program_pool_serves(programs->port) &&
                                         sim_program_pool_can_reset(options)));
    }
    *ret_plugin = &plugin;
    return process_for(programs, exporter, message, size) != NULL ? WG_LOADER_OK
                                                                  : WG_LOADER_MISSING;
}
