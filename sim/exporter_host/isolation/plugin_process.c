/* The host's side of exporters in a process of their own (exporters/process/messages.h).
 *
 * One call is on its way at a time, and virtual time stands still until it has returned or waits
 * for its sink. If the process dies in a call, so does the simulator, in the same way: whoever runs
 * that finds the exporter and its call in the black box, as with a plugin that crashes in here.
 *
 * Invariant: what the exporters tell is the only thing that a run learns of them. So the same words
 * from a tape give the same run. */
#include "sim/exporter_host/isolation/plugin_process.h"

#include "exporters/loader/debugger.h"
#include "exporters/process/channel.h"
#include "exporters/process/http_parcel.h"
#include "exporters/process/messages.h"
#include "exporters/process/sanitizer_setup.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/clock/follow.h"
#include "sim/exporter_host/clock/waiter.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/reach_guard.h"
#include "sim/os/child_process.h"
#include "sim/os/full_disk.h"
#include "sim/os/machine_limits.h"
#include "sim/os/secrets/masked_pipe.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define POLL_MS 5 /* between checks whether the process is still alive */

struct sim_plugin_process {
    const struct sim_plugin_port_options *port;
    struct sim_programs *programs;
    pid_t pid; /* 0 = none: replayed, or ended */
    bool over;
    bool is_called; /* a call has not returned */
    bool is_astray; /* the tape is of another run */
    struct wg_channel *channel;
    struct sim_program_clock clock; /* unused in a replay */
    wg_time turn_began;             /* by the caller's clock */
    int doorbell[2]; /* our end and theirs (wg_channel_give); valid with `channel` */
    struct wg_parcel out;               /* to the exporters */
    struct wg_exporter_plugin *plugins; /* by exporter */
    uint32_t instances;                 /* made so far */
    struct wg_exporter_ctx *caller;     /* of the call on its way; NULL = a library is loaded */
    char *response;                     /* the last one of an exchange, packed */
};

/* What create() returns here: an instance over there. */
struct remote {
    struct wg_exporter_ctx *ctx;
    struct sim_plugin_process *process;
    uint32_t number;
    bool wants_json; /* it asked for that of its last record */
};

/* --- turns ----------------------------------------------------------------------------------- */

static bool is_cut_off(const struct sim_plugin_process *process) {
    return process->caller != NULL && process->caller->wait.is_cut_off;
}

static bool serve_door(const struct sim_plugin_process *process) {
    return process->caller == NULL || sim_door_serve(process->caller);
}

static bool is_gone(void *ctx) {
    const struct sim_plugin_process *process = ctx;
    sim_masked_pipe_drain(process->port->masked); /* also while a library is loaded */
    if (__atomic_exchange_n(&process->channel->wants_release, 0, __ATOMIC_RELAXED) != 0) {
        sim_traced_files_detach(process->port->files, process->pid);
    }
    return !serve_door(process) || sim_child_is_dead(process->pid);
}

static void watch_call(const struct sim_plugin_process *process) {
    struct wg_exporter_ctx *caller = process->caller;
    if (sim_jumps_show_hang(caller->port, sim_jumps_time_of(caller) - process->turn_began)) {
        sim_waiter_report_hang(caller);
    }
    sim_waiter_serve_request(caller);
}

static bool is_gone_after_poll(void *ctx) {
    const struct sim_plugin_process *process = ctx;
    char rings[64];
    struct wg_exporter_ctx *caller = process->caller;
    int bell = process->doorbell[0];
    if (caller != NULL ? sim_jumps_wait(caller->port, caller, bell, POLLIN, POLL_MS)
                       : sim_watchers_wait(process->port->watchers, NULL, bell, POLLIN, POLL_MS)) {
        recv(bell, rings, sizeof rings, MSG_DONTWAIT);
        return false;
    }
    if (caller != NULL && !is_cut_off(process)) {
        watch_call(process);
    }
    return is_cut_off(process) || is_gone(ctx);
}

static bool is_slow(void *unused) {
    (void)unused;
    return true;
}

/* Whether the process can do something during its turn that the simulator has to serve. */
static bool is_watched(const struct sim_plugin_process *process) {
    uint32_t quiet_watchers = sim_reach_guard_is_quiet(process->port->reach) ? 1 : 0;
    return process->port->watchers->count != quiet_watchers;
}

/* A put then needs no turn of its own. Nothing else happens in the run before the host carries it
 * out, so the sink cannot go down meanwhile. After a failure, its time measures the pause. */
static bool accepts_puts(const struct sim_plugin_process *process) {
    const struct wg_exporter_ctx *ctx = process->caller;
    return ctx != NULL && (ctx->phase & SIM_IN_RUNNING) != 0 && !ctx->hangs &&
           !is_watched(process) &&
           process->port->exporters[ctx->exporter].sink != SIM_SINK_SERVICE &&
           sim_sink_accepts_all(ctx->session.sink) &&
           ctx->port->exporters[ctx->exporter].pace.series.attempts == 0;
}

/* Most turns are over before it is worth looking at anything else. */
static bool await_turn(struct sim_plugin_process *process) {
    process->clock.is_called = true;
    process->turn_began = process->caller != NULL ? sim_jumps_time_of(process->caller) : 0;
    bool is_back = (!is_watched(process) &&
                    wg_channel_wait(process->channel, WG_TURN_HOST, is_slow, NULL)) ||
                   wg_channel_poll(process->channel, is_gone_after_poll, process);
    process->clock.is_called = false;
    return is_back;
}

/* Whatever is asked from now on fails, until the run has ended. */
static void go_astray(struct sim_plugin_process *process) {
    struct wg_parcel out = {.bytes = process->channel->to_host, .room = WG_CHANNEL_ROOM};
    const struct wg_ask refusal = {.kind = WG_ASK_RETURN, .a = WG_EXPORTER_RETRY};
    wg_pack_ask(&out, &refusal);
    process->channel->to_host_len = (uint32_t)out.len;
    if (!process->is_astray) {
        process->port->fail(process->port->ctx, SIM_TAPE_STRAY);
    }
    process->is_astray = true;
}

/* A replay prints it again before it dies, so that its finding has the same rows. */
static void record_report(const struct sim_plugin_port_options *port) {
    char *output = sim_read_printed(port->printed);
    const char *report = sim_native_report_in(output);
    if (report != NULL) {
        sim_plugin_tape_put(port->tape, SIM_TAPE_EVIDENCE, report, strlen(report));
    }
    free(output);
}

static void take_recorded(struct sim_plugin_process *process) {
    enum sim_tape_kind kind;
    const uint8_t *bytes;
    size_t len;
    text_view report = sim_observe(process->port->tape, SIM_TAPE_EVIDENCE, nullptr, nullptr);
    if (sim_is_present(report)) {
        fwrite(report.ptr, 1, report.len, stderr);
    }
    if (process->is_astray ||
        !sim_plugin_tape_take(process->port->tape, &kind, &bytes, &len) ||
        kind > SIM_TAPE_DEATH || len > WG_CHANNEL_ROOM) {
        go_astray(process);
        return;
    }
    if (kind == SIM_TAPE_DEATH) {
        int status;
        memcpy(&status, bytes, sizeof status);
        sim_child_die_like(status);
    }
    memcpy(process->channel->to_host, bytes, len);
    process->channel->to_host_len = (uint32_t)len;
}

/* Gives the turn away and has it back; with nothing if the broker has died. */
static struct wg_parcel exchange(struct sim_plugin_process *process) {
    struct wg_channel *channel = process->channel;
    struct sim_plugin_tape *tape = process->port->tape;
    if (!serve_door(process)) {
        return (struct wg_parcel){.bytes = NULL};
    }
    if (sim_plugin_tape_replays(tape)) {
        take_recorded(process);
    } else {
        channel->to_exporters_len = (uint32_t)process->out.len;
        channel->accepts_puts = accepts_puts(process);
        wg_channel_give(channel, WG_TURN_EXPORTERS, -1);
        bool is_back = await_turn(process);
        if (is_cut_off(process)) {
            return (struct wg_parcel){.bytes = NULL};
        }
        if (!is_back) {
            int status = sim_traced_files_end(process->port->files, process->pid);
            sim_stop_if_disk_full(process->port->folder);
            sim_masked_pipe_flush(process->port->masked);
            record_report(process->port);
            sim_plugin_tape_put(tape, SIM_TAPE_DEATH, &status, sizeof status);
            sim_plugin_tape_flush(tape);
            sim_child_die_like(status);
        }
        sim_plugin_tape_put(tape, SIM_TAPE_ANSWER, channel->to_host, channel->to_host_len);
    }
    uint32_t len = channel->to_host_len;
    return (struct wg_parcel){.bytes = channel->to_host,
                              .room = len < WG_CHANNEL_ROOM ? len : WG_CHANNEL_ROOM};
}

/* --- the host, as the exporters see it -------------------------------------------------------- */

struct answer {
    int64_t number;
    struct wg_exporter_str text;
};

static int32_t set_filter(struct wg_exporter_ctx *ctx, const struct wg_ask *ask) {
    struct wg_exporter_filter filter = {0};
    if (ask->x.ptr == NULL) {
        return sim_plugin_host()->set_filter(ctx, NULL);
    }
    memcpy(&filter, ask->x.ptr, ask->x.len < sizeof filter ? ask->x.len : sizeof filter);
    return sim_plugin_host()->set_filter(ctx, &filter);
}

static struct wg_exporter_str record_json(struct remote *remote, bool own) {
    struct wg_exporter_record record = {0};
    remote->wants_json = own;
    record.host_record = own && remote->ctx->call != NULL ? remote->ctx->call->record : NULL;
    return sim_plugin_host()->record_json(remote->ctx, own ? &record : NULL);
}

static struct answer use_http(struct remote *remote, const struct wg_ask *ask) {
    const struct wg_exporter_host *host = sim_plugin_host();
    struct wg_exporter_http_request unpacked;
    const struct wg_exporter_http_request *request =
        wg_unpack_request(ask->x, &unpacked) ? &unpacked : NULL;
    struct wg_exporter_http_response response = {.struct_size = ask->b != 0 ? sizeof response : 0};
    struct answer answer = {0};
    if (ask->kind == WG_ASK_HTTP_START) {
        answer.number = host->http_start(remote->ctx, request, (uint32_t)ask->a);
        return answer;
    }
    answer.number = ask->kind == WG_ASK_HTTP
                        ? host->http(remote->ctx, request, &response)
                        : host->http_take(remote->ctx, (uint32_t)ask->a, &response);
    free(remote->process->response);
    remote->process->response = wg_pack_response(&response, WG_CHANNEL_ROOM, &answer.text.len);
    answer.text.ptr = remote->process->response;
    return answer;
}

static struct answer use_contract(struct remote *remote, const struct wg_ask *ask) {
    const struct wg_exporter_host *host = sim_plugin_host();
    struct wg_exporter_ctx *ctx = remote->ctx;
    struct wg_exporter_str none = {NULL, 0};
    switch (ask->kind) {
    case WG_ASK_CAPABILITIES:
        return (struct answer){host->capabilities(ctx), none};
    case WG_ASK_USES:
        host->uses(ctx, (uint32_t)ask->a);
        return (struct answer){0, none};
    case WG_ASK_CONTEXT:
        return (struct answer){0, host->context(ctx, (uint32_t)ask->a)};
    case WG_ASK_INTENTS:
        return (struct answer){host->accept_intents(ctx, (uint32_t)ask->a, (uint64_t)ask->b), none};
    case WG_ASK_STRICT:
        return (struct answer){host->strict_args(ctx, ask->x), none};
    case WG_ASK_REPLAY:
        return (struct answer){host->request_replay(ctx, ask->a), none};
    case WG_ASK_CLEAR:
        return (struct answer){host->sink_clear(ctx), none};
    default:
        go_astray(remote->process);
        return (struct answer){WG_EXPORTER_RETRY, none};
    }
}

static struct answer answer_to(struct remote *remote, const struct wg_ask *ask) {
    const struct wg_exporter_host *host = sim_plugin_host();
    struct wg_exporter_ctx *ctx = remote->ctx;
    struct wg_exporter_str none = {NULL, 0};
    switch (ask->kind) {
    case WG_ASK_SET_FILTER:
        return (struct answer){set_filter(ctx, ask), none};
    case WG_ASK_ACKNOWLEDGE:
        return (struct answer){host->acknowledge(ctx, ask->a, ask->x), none};
    case WG_ASK_METADATA:
        return (struct answer){0, host->metadata(ctx)};
    case WG_ASK_SCHEDULE:
        return (struct answer){host->schedule(ctx, (uint32_t)ask->a, ask->b), none};
    case WG_ASK_CANCEL:
        return (struct answer){host->cancel(ctx, (uint32_t)ask->a), none};
    case WG_ASK_NOW:
        return (struct answer){host->now_ms(ctx), none};
    case WG_ASK_SPEND:
        host->spend(ctx, ask->a);
        return (struct answer){0, none};
    case WG_ASK_METRIC:
        host->metric(ctx, ask->x, ask->a);
        return (struct answer){0, none};
    case WG_ASK_LOG:
        host->log(ctx, (int32_t)ask->a, ask->x);
        return (struct answer){0, none};
    case WG_ASK_JSON:
        return (struct answer){0, record_json(remote, ask->a != 0)};
    case WG_ASK_CHOOSE:
        return (struct answer){host->choose(ctx, ask->x, (uint32_t)ask->a), none};
    case WG_ASK_PUT:
        return (struct answer){host->sink_put(ctx, ask->a, ask->x), none};
    case WG_ASK_FLUSH:
        return (struct answer){host->sink_flush(ctx), none};
    case WG_ASK_APPEND:
        return (struct answer){host->file_append(ctx, ask->x, ask->a, ask->y), none};
    case WG_ASK_SYNC:
        return (struct answer){host->file_sync(ctx, ask->x), none};
    case WG_ASK_COMPLETE:
        return (struct answer){host->complete(ctx, ask->a, (int32_t)ask->b), none};
    case WG_ASK_SKIP:
        return (struct answer){host->skip(ctx, ask->a), none};
    case WG_ASK_HTTP:
    case WG_ASK_HTTP_START:
    case WG_ASK_HTTP_TAKE:
        return use_http(remote, ask);
    default:
        return use_contract(remote, ask);
    }
}

/* --- calls ----------------------------------------------------------------------------------- */

static void begin(struct sim_plugin_process *process, const struct wg_call_head *head) {
    struct wg_exporter_str bytes = {(const char *)head, sizeof *head};
    process->out = (struct wg_parcel){.bytes = process->channel->to_exporters,
                                      .room = WG_CHANNEL_ROOM};
    wg_pack_text(&process->out, bytes);
}

static void pack_answer(struct wg_parcel *out, const struct answer *answer) {
    size_t before = out->len;
    wg_pack_number(out, answer->number);
    wg_pack_text(out, answer->text);
    if (out->broken) { /* no room left in this call */
        out->len = before;
        out->broken = false;
        wg_pack_number(out, WG_EXPORTER_RETRY);
        wg_pack_text(out, (struct wg_exporter_str){NULL, 0});
    }
}

/* Hands the call over that was packed, and answers until it has returned. */
static struct wg_ask converse(struct sim_plugin_process *process, struct remote *remote) {
    process->caller = remote == NULL ? NULL : remote->ctx;
    process->is_called = true;
    if (remote != NULL && process->pid != 0) {
        struct wg_exporter_ctx *ctx = remote->ctx;
        sim_follow_before_call(ctx, &process->clock);
        sim_jumps_begin_call(&ctx->port->jumps, &process->clock, ctx->phase == SIM_IN_CLOSE);
    }
    for (;;) {
        struct wg_parcel in = exchange(process);
        while (!in.broken) {
            struct wg_ask ask = wg_unpack_ask(&in);
            if (in.broken || ask.kind == WG_ASK_RETURN) {
                process->is_called = in.broken;
                return ask;
            }
            if (remote == NULL) { /* nobody asks while a library is loaded */
                go_astray(process);
                break;
            }
            struct answer answer = answer_to(remote, &ask);
            if (ask.wants) {
                pack_answer(&process->out, &answer);
                break;
            }
        }
    }
}

static int32_t call(struct remote *remote, enum wg_call_kind kind, int32_t detail) {
    const struct wg_exporter_ctx *ctx = remote->ctx;
    struct wg_call_head head = {.kind = kind,
                                .exporter = ctx->exporter,
                                .instance = remote->number,
                                .detail = detail,
                                .now_ms = ctx->wall_ms,
                                .last_position = ctx->call == NULL ? WG_POSITION_NONE
                                                                   : ctx->call->last_position};
    begin(remote->process, &head);
    return (int32_t)converse(remote->process, remote).a;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct remote *remote = sim_must(calloc(1, sizeof *remote));
    struct sim_plugin_process *process = ctx->process;
    *remote = (struct remote){.ctx = ctx, .process = process, .number = process->instances++};
    ctx->pid = process->pid;
    struct wg_call_head head = {.kind = WG_CALL_CREATE,
                                .exporter = ctx->exporter,
                                .instance = remote->number,
                                .detail = ctx->partition};
    begin(process, &head);
    wg_pack_text(&process->out, host->id(ctx));
    wg_pack_text(&process->out, host->args_json(ctx));
    if (converse(process, remote).a == 0) {
        free(remote);
        return NULL;
    }
    return remote;
}

static void destroy(void *self) {
    struct remote *remote = self;
    if (!remote->process->over) {
        call(remote, WG_CALL_DESTROY, 0);
    }
    free(remote);
}

static int32_t configure(void *self) { return call(self, WG_CALL_CONFIGURE, 0); }
static int32_t open_it(void *self) { return call(self, WG_CALL_OPEN, 0); }
static int32_t close_it(void *self) { return call(self, WG_CALL_CLOSE, 0); }
static int32_t purge(void *self) { return call(self, WG_CALL_PURGE, 0); }
static int32_t on_timer(void *self, uint32_t timer) {
    return call(self, WG_CALL_TIMER, (int32_t)timer);
}

static int32_t pass_record(struct remote *remote, enum wg_call_kind kind,
                           const struct wg_exporter_record *record) {
    struct sim_plugin_process *process = remote->process;
    struct wg_exporter_ctx *ctx = remote->ctx;
    struct wg_exporter_str none = {NULL, 0};
    struct wg_call_head head = {.kind = kind,
                                .exporter = ctx->exporter,
                                .instance = remote->number,
                                .now_ms = ctx->wall_ms,
                                .last_position = ctx->call->last_position};
    begin(process, &head);
    wg_pack_text(&process->out,
                 (struct wg_exporter_str){(const char *)record, sizeof *record});
    wg_pack_text(&process->out, record->rejection_reason);
    wg_pack_text(&process->out, record->value);
    wg_pack_text(&process->out,
                 remote->wants_json ? sim_plugin_host()->record_json(ctx, record) : none);
    wg_pack_text(&process->out, record->agent);
    wg_pack_text(&process->out, record->request_tool_name);
    return (int32_t)converse(process, remote).a;
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    return pass_record(self, WG_CALL_EXPORT, record);
}

static int32_t accept_record(void *self, const struct wg_exporter_record *record) {
    return pass_record(self, WG_CALL_ACCEPT, record);
}

/* --- the process ------------------------------------------------------------------------------ */

static void close_doorbell(const struct sim_plugin_process *process) {
    close(process->doorbell[0]);
    close(process->doorbell[1]);
}

/* A reference run has no hooks. */
static bool checks_leaks(const struct sim_plugin_process *process) {
    return process->port->checks_growth && process->port->hooks != NULL;
}

static bool start(struct sim_plugin_process *process) {
    const char *leaks = process->port->printed >= 0 ? WG_SERVE_LEAK_PLACES : WG_SERVE_LEAKS;
    const char *argv[] = {"waggle", "__exporters", checks_leaks(process) ? leaks : "-",
                          wg_debugger_is_enabled() ? WG_SERVE_DEBUG : NULL, NULL};
    int fd;
    sim_require_descriptors();
    /* Both ends stay open here, or ours would always be readable once the process has died. */
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, process->doorbell) != 0) {
        return false;
    }
    process->channel = wg_channel_new(&fd);
    if (process->channel == NULL) {
        close_doorbell(process);
        return false;
    }
    process->channel->waits_at_acknowledge = process->port->holds_calls;
    int printed = sim_masked_pipe_input(process->port->masked, process->port->printed);
    struct sim_child_options options = {.program = "/proc/self/exe",
                                        .argv = argv,
                                        .extra = fd,
                                        .in = process->doorbell[1],
                                        .out = printed,
                                        .err = printed,
                                        .folder = process->port->folder};
    bool replays = sim_plugin_tape_replays(process->port->tape);
    struct sim_guarded_process guarded = {process->programs, SIM_SHARED_OBJECTS};
    process->pid = replays ? 0 : sim_reach_guard_start(process->port, options, guarded);
    close(fd);
    process->clock = (struct sim_program_clock){.kind = SIM_CLOCK_OF_ISOLATED,
                                                .shared = &process->channel->clock,
                                                .was_seen_attached = true,
                                                .pid = process->pid};
    return replays || process->pid > 0;
}

struct sim_plugin_process *sim_plugin_process_new(const struct sim_plugin_port_options *port) {
    struct sim_plugin_process *process = sim_must(calloc(1, sizeof *process));
    process->port = port;
    process->plugins = sim_must(calloc(port->exporter_count + 1u, sizeof *process->plugins));
    process->programs = sim_programs_new(port);
    return process;
}

struct sim_programs *sim_plugin_process_programs(const struct sim_plugin_process *process) {
    return process->programs;
}

/* LeakSanitizer opens the file for its report. */
static bool is_gone_while_checking(void *ctx) {
    const struct sim_plugin_process *process = ctx;
    sim_reach_guard_serve(process->port->reach);
    return is_gone(ctx);
}

/* Outside of the recording, which gets only the outcome of the whole run. */
enum wg_leak_outcome sim_plugin_process_find_leaks(struct sim_plugin_process *process) {
    if (!checks_leaks(process) || process->pid == 0 || process->is_called ||
        wg_debugger_is_enabled() || !sim_traced_files_detach(process->port->files, process->pid)) {
        return WG_LEAKS_UNCHECKED;
    }
    process->caller = NULL;
    process->is_called = true;
    begin(process, &(struct wg_call_head){.kind = WG_CALL_FIND_LEAKS});
    process->channel->to_exporters_len = (uint32_t)process->out.len;
    wg_channel_give(process->channel, WG_TURN_EXPORTERS, -1);
    if (!wg_channel_wait(process->channel, WG_TURN_HOST, is_gone_while_checking, process)) {
        return WG_LEAKS_UNCHECKED; /* LeakSanitizer exits if it may not use ptrace */
    }
    struct wg_parcel in = {.bytes = process->channel->to_host, .room = WG_CHANNEL_ROOM};
    return (enum wg_leak_outcome)wg_unpack_ask(&in).a;
}

void sim_plugin_process_kill(struct sim_plugin_process *process) {
    sim_programs_kill(process->programs);
    sim_program_clock_unlink(&process->clock);
    if (process->pid != 0) {
        sim_traced_files_end(process->port->files, process->pid);
        process->pid = 0;
    }
    process->over = true;
}

void sim_plugin_process_free(struct sim_plugin_process *process) {
    if (process != NULL) {
        sim_plugin_process_kill(process);
        sim_programs_free(process->programs);
        if (process->channel != NULL) {
            close_doorbell(process);
        }
        wg_channel_unmap(process->channel);
        free(process->response);
        free(process->plugins);
        free(process);
    }
}

enum wg_loader_code sim_plugin_process_find(struct sim_plugin_process *process, uint32_t exporter,
                                            const char *program_json,
                                            const struct wg_exporter_spec *spec,
                                            const struct wg_exporter_plugin **ret_plugin,
                                            char *message, size_t size) {
    if (program_json != NULL) {
        return sim_programs_find(process->programs, exporter, program_json, ret_plugin, message,
                                 size);
    }
    if (process->channel == NULL && !start(process)) {
        sim_stop_if_start_was_limited(errno);
        process->pid = 0;
        snprintf(message, size, "exporter \"%s\": cannot start a process for it: %s", spec->id,
                 strerror(errno));
        return WG_LOADER_MISSING;
    }
    struct wg_call_head head = {.kind = WG_CALL_LOAD, .exporter = exporter};
    begin(process, &head);
    wg_pack_text(&process->out, (struct wg_exporter_str){spec->id, strlen(spec->id)});
    wg_pack_text(&process->out, (struct wg_exporter_str){spec->path, strlen(spec->path)});
    struct wg_ask found = converse(process, NULL);
    if (process->is_astray) {
        snprintf(message, size, SIM_TAPE_STRAY);
        return WG_LOADER_CONFIGURE_FAILED;
    }
    if (found.a != WG_LOADER_OK) {
        snprintf(message, size, "%.*s", (int)found.x.len, found.x.ptr == NULL ? "" : found.x.ptr);
        return (enum wg_loader_code)found.a;
    }
    process->plugins[exporter] =
        (struct wg_exporter_plugin){.struct_size = sizeof *process->plugins,
                                    .abi_major = WG_EXPORTER_ABI_MAJOR,
                                    .abi_minor = (uint32_t)found.b,
                                    .name = spec->id,
                                    .version = "",
                                    .create = create,
                                    .destroy = destroy,
                                    .configure = configure,
                                    .open = open_it,
                                    .export_record = export_record,
                                    .on_timer = on_timer,
                                    .close = close_it};
    int64_t offers = found.b >> WG_OFFERS_SHIFT;
    process->plugins[exporter].accept_record =
        (offers & WG_EXPORTER_CAN_ACCEPT_RECORD) != 0 ? accept_record : NULL;
    process->plugins[exporter].purge = (offers & WG_EXPORTER_CAN_PURGE) != 0 ? purge : NULL;
    *ret_plugin = &process->plugins[exporter];
    return WG_LOADER_OK;
}
