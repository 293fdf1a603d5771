/* See program_talk.h. The tape holds each line that was understood, and how the talk ended. */
#include "sim/exporter_host/isolation/program_talk.h"

#include "exporters/loader/debugger.h"
#include "exporters/loader/launch.h"
#include "sim/exporter_host/clock/follow.h"
#include "sim/exporter_host/clock/jvm_date.h"
#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/full_disk.h"
#include "sim/os/machine_limits.h"
#include "sim/os/scratch.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/sinks/database/database.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define SILENT_PROGRAM "it has never responded; does it flush its standard output after each line?"
#define SILENT_JVM "the exporter's constructor or `configure` has not returned"
#define QUOTED_BYTES 70 /* of a line that is refused */
#define TAIL_BYTES 4096 /* of what was printed, in which the cause of a death is looked for */

struct ending {
    int status; /* as wait() tells it */
    uint32_t is_breach;
    char words[240];
};

static void __attribute__((noreturn))
end_run(const struct sim_program_talk *talk, struct ending *ending) {
    const struct sim_plugin_port_options *port = talk->port;
    ending->words[sizeof ending->words - 1] = '\0';
    sim_secrets_mask_text(port->secrets, ending->words);
    for (char *at = ending->words; *at != '\0'; at++) {
        *at = (char)(*at >= ' ' && *at <= '~' ? *at : '?'); /* any bytes, and cut anywhere */
    }
    if (!sim_plugin_tape_replays(port->tape)) {
        sim_stop_if_disk_full(port->folder);
        sim_plugin_tape_put(port->tape, SIM_TAPE_DEATH, ending, sizeof *ending);
        sim_plugin_tape_flush(port->tape);
    }
    if (port->last_words != NULL) {
        port->last_words(port->ctx, ending->words, ending->is_breach != 0);
    }
    fflush(stdout); /* the trace up to here */
    sim_child_die_like(ending->status);
}

static void __attribute__((noreturn, format(printf, 2, 3)))
breach(struct sim_program_talk *talk, const char *format, ...) {
    struct ending ending = {.is_breach = 1};
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(ending.words, sizeof ending.words, format, arguments);
    va_end(arguments);
    sim_program_pipe_end(&talk->pipe);
    sim_masked_pipe_flush(talk->port->masked);
    end_run(talk, &ending);
}

/* `printed` is open for writing only. */
static void read_tail(int printed, off_t since, char tail[static TAIL_BYTES + 1]) {
    char path[40];
    snprintf(path, sizeof path, "/proc/self/fd/%d", printed);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd >= 0) {
        off_t from = lseek(fd, 0, SEEK_END) - TAIL_BYTES;
        ssize_t got = pread(fd, tail, TAIL_BYTES, from > since ? from : since);
        tail[got > 0 ? got : 0] = '\0';
        close(fd);
    }
}

/* For output without a complete stack trace. */
static const char *cause_in(char *text) {
    const char *last = "", *cause = NULL;
    char *rest;
    for (char *line = strtok_r(text, "\r\n", &rest); line != NULL;
         line = strtok_r(NULL, "\r\n", &rest)) {
        last = line;
        if (line[0] != ' ' && line[0] != '\t' &&
            (strstr(line, "Error") != NULL || strstr(line, "Exception") != NULL ||
             strstr(line, "panic:") != NULL)) {
            cause = line;
        }
    }
    return cause != NULL ? cause : last;
}

static struct wg_exporter_str ask_live(struct sim_program_talk *talk, struct wg_exporter_str line) {
    int printed = talk->port->printed;
    off_t since = printed < 0 ? 0 : lseek(printed, 0, SEEK_CUR);
    struct wg_exporter_str answer;
    switch (sim_program_pipe_ask(&talk->pipe, line, &answer)) {
    case SIM_PIPE_LINE:
        return answer;
    case SIM_PIPE_TOO_LONG:
        breach(talk, "%s: a line may have at most %u bytes", stdio_error_name(STDIO_ERROR_TOO_LONG),
               STDIO_MAX_LINE_BYTES);
    case SIM_PIPE_CLOSED:
        breach(talk, "it closed its standard output");
    case SIM_PIPE_CUT_OFF:
        return (struct wg_exporter_str){NULL, 0};
    case SIM_PIPE_DIED:
        break;
    }
    struct ending ending = {.status = sim_program_pipe_end(&talk->pipe)};
    char tail[TAIL_BYTES + 1] = "";
    sim_masked_pipe_flush(talk->port->masked);
    read_tail(printed, since, tail);
    text_view cause = sim_exception_in(tail);
    cause = cause.len > 0 ? cause : text_of(cause_in(tail));
    snprintf(ending.words, sizeof ending.words, "%.*s", cause.len < 200 ? (int)cause.len : 200,
             cause.ptr);
    end_run(talk, &ending);
}

static bool take_recorded(struct sim_program_talk *talk, struct stdio_answer *ret_answer) {
    enum sim_tape_kind kind;
    const uint8_t *bytes;
    size_t len;
    struct ending ending;
    struct stdio_error error;
    if (!sim_plugin_tape_take(talk->port->tape, &kind, &bytes, &len)) {
        return false;
    }
    if (kind == SIM_TAPE_DEATH && len == sizeof ending) {
        memcpy(&ending, bytes, len);
        end_run(talk, &ending);
    }
    if (kind != SIM_TAPE_ANSWER ||
        !stdio_answer_read((const char *)bytes, len, ret_answer, &error)) {
        return false;
    }
    bool fits = ret_answer->call == talk->calls || sim_plugin_tape_is_abridged(talk->port->tape);
    if (!fits) {
        stdio_answer_done(ret_answer);
    }
    return fits;
}

static void understand(struct sim_program_talk *talk, struct wg_exporter_str line,
                       struct stdio_answer *ret_answer) {
    struct stdio_error error;
    if (!stdio_answer_read(line.ptr, line.len, ret_answer, &error)) {
        bool is_chatter = error.code == STDIO_ERROR_SYNTAX && line.ptr[0] != '{';
        /* In place, and before the line is truncated: the run ends here. */
        sim_secrets_mask(talk->port->secrets, (char *)(uintptr_t)line.ptr, line.len);
        breach(talk, "%s: %s, in the line: %.*s", stdio_error_name(error.code),
               is_chatter
                   ? "standard output is reserved for protocol responses; log to standard error"
                   : error.what,
               line.len < QUOTED_BYTES ? (int)line.len : QUOTED_BYTES, line.ptr);
    }
    if (ret_answer->call != talk->calls) {
        breach(talk, "it responded to call %" PRId64 " instead of call %" PRId64, ret_answer->call,
               talk->calls);
    }
}

/* Told if the run hangs before they are taken back. */
static void leave_words(const struct sim_program_talk *talk, const char *words) {
    if (talk->calls == 1 && talk->port->last_words != NULL) {
        talk->port->last_words(talk->port->ctx, words, false);
    }
}

static bool stop(const struct sim_program_talk *talk, const char *message) {
    talk->port->fail(talk->port->ctx, message);
    return false;
}

/* A clock with the hook catches up only before these calls. */
static void tell_time(const struct sim_program_pipe *pipe, enum stdio_call_kind kind) {
    struct wg_exporter_ctx *ctx = pipe->caller;
    if (pipe->side == nullptr || ctx->call == nullptr || ctx->wait.is_cut_off) {
        return;
    }
    if (pipe->clock->shared == nullptr || !pipe->clock->shared->is_python) {
        sim_side_channel_set_time(pipe->side, ctx->now);
    } else if (kind == STDIO_OPEN || kind == STDIO_EXPORT || kind == STDIO_TIMER ||
               kind == STDIO_IDLE) {
        sim_side_channel_add_shortfall(pipe->side, ctx->now, sim_program_clock_now(pipe->clock),
                                       &ctx->port->clock_shortfall);
    }
}

bool sim_program_talk_ask(struct sim_program_talk *talk, struct stdio_call *call,
                          struct stdio_answer *ret_answer) {
    struct stdio_error error;
    size_t len;
    if (call->kind != STDIO_RESULTS && call->kind != STDIO_HEAP) {
        sim_follow_before_call(talk->pipe.caller, talk->pipe.clock);
        if (call->kind != STDIO_DESTROY) { /* that has the time of the instance's last call */
            sim_jvm_date_update(talk->pipe.caller->port, talk->pipe.clock, call->now_ms);
        }
        tell_time(&talk->pipe, call->kind);
    }
    if (!sim_door_serve(talk->pipe.caller)) { /* what its threads have sent since the last call */
        return false;
    }
    call->call = call->kind == STDIO_RESULTS ? talk->calls : ++talk->calls;
    if (sim_plugin_tape_replays(talk->port->tape)) {
        return take_recorded(talk, ret_answer) || stop(talk, SIM_TAPE_STRAY);
    }
    char *line = stdio_call_write(call, &len, &error);
    if (line == NULL) {
        return stop(talk, error.what);
    }
    if (talk->pipe.history != NULL) {
        json_array_append_new(json_object_get(talk->pipe.history, "lines"),
                              json_stringn_nocheck(line, len));
    }
    struct sim_jumps *jumps = &talk->pipe.caller->port->jumps;
    jumps->is_granting = call->kind == STDIO_IDLE;
    if (call->kind != STDIO_RESULTS) {
        sim_jumps_begin_call(jumps, talk->pipe.clock, call->kind == STDIO_CLOSE);
    }
    leave_words(talk, talk->is_java ? SILENT_JVM : SILENT_PROGRAM);
    struct wg_exporter_str answer = ask_live(talk, (struct wg_exporter_str){line, len});
    jumps->is_granting = false;
    leave_words(talk, "");
    free(line);
    if (answer.ptr == NULL) {
        return false;
    }
    understand(talk, answer, ret_answer);
    sim_plugin_tape_put(talk->port->tape, SIM_TAPE_ANSWER, answer.ptr, answer.len);
    return true;
}

/* SQLite's JDBC driver unpacks a megabyte, which a killed JVM would leave behind. Returns the
 * program with a folder for that, unless no library could be loaded from there. */
static json_t *with_native_folder(struct sim_program_talk *talk, const json_t *program) {
    json_t *copy = sim_must(json_deep_copy(program));
    struct statvfs mount;
    if (wg_launch_is_java(program) &&
        sim_database_file(talk->port->exporters[talk->pipe.exporter].database) != NULL &&
        statvfs(sim_scratch_root(), &mount) == 0 && (mount.f_flag & ST_NOEXEC) == 0) {
        talk->pipe.scratch = cli_scratch_folder();
        json_object_set_new(copy, WG_LAUNCH_NATIVE_FOLDER, json_string(talk->pipe.scratch));
    }
    return copy;
}

bool sim_program_talk_start(struct sim_program_talk *talk, const json_t *program, char *message,
                            size_t size) {
    struct wg_launch launch;
    if (sim_plugin_tape_replays(talk->port->tape)) {
        return true;
    }
    sim_require_descriptors();
    json_t *completed = with_native_folder(talk, program);
    bool good = wg_launch_init(&launch, completed, message, size);
    json_decref(completed);
    if (good) {
        bool measures = talk->port->checks_growth || talk->port->outage_check == SIM_OUTAGE_MEMORY;
        talk->is_java = talk->pipe.is_starting = wg_launch_is_java(program);
        talk->pipe.side = talk->is_java ? NULL : sim_side_channel_new(&launch, measures);
        const char *place = json_string_value(json_object_get(program, "directory"));
        talk->pipe.clock = sim_program_clock_new(&launch, place, talk->is_java);
        struct sim_child_options options = {
            .program = launch.argv[0],
            .argv = (const char *const *)launch.argv,
            .err = sim_masked_pipe_input(talk->port->masked, talk->port->printed),
            .place = place,
            .folder = talk->port->folder,
            .variables = launch.variables};
        good = sim_program_pipe_start(&talk->pipe, options);
        if (!good) {
            sim_stop_if_start_was_limited(errno);
            snprintf(message, size, "cannot start `%s` in %s: %s", options.program, options.place,
                     strerror(errno));
            sim_side_channel_free(talk->pipe.side);
            talk->pipe.side = NULL;
            sim_program_clock_free(talk->pipe.clock);
            talk->pipe.clock = NULL;
        }
    }
    wg_launch_done(&launch);
    if (good && wg_launch_is_java(program) && wg_debugger_is_enabled()) {
        talk->pipe.history = json_pack("{s:o, s:[]}", "program", json_deep_copy(program), "lines");
    }
    return good;
}

/* Sends the calls so far again. Their responses have been acted on and recorded already. */
static bool restart_for_debugger(struct sim_program_talk *talk, json_t *history) {
    json_t *program = json_object_get(history, "program");
    const json_t *lines = json_object_get(history, "lines");
    char message[400] = "--debug: no loopback port is free";
    uint16_t port = wg_debugger_free_port();
    json_object_set_new(program, WG_LAUNCH_DEBUG_PORT, json_integer(port));
    sim_program_pipe_end(&talk->pipe);
    if (port == 0 || !sim_program_talk_start(talk, program, message, sizeof message)) {
        return stop(talk, message);
    }
    json_decref(talk->pipe.history);
    talk->pipe.history = NULL;
    wg_debugger_announce(port, talk->pipe.pid, talk->port->exporters[talk->pipe.exporter].id);
    for (size_t i = 0; i < json_array_size(lines); i++) {
        const json_t *line = json_array_get(lines, i);
        struct wg_exporter_str text = {json_string_value(line), json_string_length(line)};
        if (ask_live(talk, text).ptr == NULL) {
            return false;
        }
    }
    return true;
}

bool sim_program_talk_prepare(struct sim_program_talk *talk, const struct stdio_call *call) {
    if (talk->pipe.history == NULL || call->kind == STDIO_CONFIGURE || call->kind == STDIO_CLOSE ||
        call->kind == STDIO_DESTROY || call->kind == STDIO_RESULTS) {
        return true;
    }
    json_t *history = json_incref(talk->pipe.history);
    bool good = restart_for_debugger(talk, history);
    json_decref(history);
    return good;
}
