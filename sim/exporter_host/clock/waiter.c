/* See waiter.h. The runtime appends the stack to a file: a heading, and an indented line for each
 * frame. The Java host does so when it finds a request in the file, and Python on a signal.
 * The stacks of native code are brought into the form of Java's (native_stacks.h). */
#include "sim/exporter_host/clock/waiter.h"

#include "sim/exporter_host/black_box.h"
#include "sim/exporter_host/clock/native_stacks.h"
#include "sim/exporter_host/clock/sleepers.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/reach_guard.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/os/secrets/masked_pipe.h"

#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PYTHON_SIGNAL SIGPWR /* waggle_hook.py has the same */
#define PYTHON_FRAME "  File \""
#define JAVA_LIBRARY_FRAME "    "
#define NO_JAVA_THREAD "No thread\n" /* Waiter.java has the same */
#define RESPONSE_LIMIT (5 * WG_SECOND)
#define PAUSE_LIMIT WG_SECOND

enum { STACK_BYTES = 16 << 10, CHECK_EVERY_MS = 10 };
enum { MOST_THREADS = 16, THREADS_SHOWN = 3 };
enum request { ONE_THREAD = 1, OWN_THREADS }; /* its length in bytes; the second is for Java */

struct sim_waiter sim_waiter_of_call(const struct wg_exporter_ctx *ctx) {
    struct sim_program_clock *clock = ctx->port->jumps.clocks;
    while (clock != NULL && (clock->pid != ctx->pid || clock->shared == NULL)) {
        clock = clock->next;
    }
    return (struct sim_waiter){.clock = clock};
}

struct sim_waiter sim_waiter_of_connection(const struct sim_jumps *jumps, uint16_t client_port) {
    for (struct sim_program_clock *each = jumps->clocks; each != NULL; each = each->next) {
        for (int fd = 0; each->shared != NULL && client_port != 0 && fd < WG_CLOCK_SOCKETS; fd++) {
            const struct wg_clock_socket *socket = &each->shared->sockets[fd];
            if (socket->own_port == client_port && sim_program_clock_socket(each, fd) != NULL) {
                struct sim_waiter found = {.clock = each, .has_keep_alive = socket->has_keep_alive};
                found.thread = sim_sleepers_blocked_on(each, fd, &found.has_deadline);
                return found;
            }
        }
    }
    return (struct sim_waiter){.clock = NULL};
}

/* --- asking ----------------------------------------------------------------------------------- */

static bool catches(pid_t pid, int signal) {
    static const char key[] = "\nSigCgt:";
    char path[64];
    size_t len;
    snprintf(path, sizeof path, "/proc/%ld/status", (long)pid);
    char *status = sim_read_file(path, STACK_BYTES, &len);
    const char *line = status == NULL ? NULL : strstr(status, key);
    uint64_t caught = line == NULL ? 0 : strtoull(line + strlen(key), NULL, 16);
    free(status);
    return (caught >> (signal - 1) & 1) != 0;
}

static bool has_native_stacks(const struct sim_program_clock *clock) {
    return sim_program_clock_is_native(clock) && !clock->shared->is_python;
}

static bool ask(struct sim_waiter waiter, enum request request) {
    const struct sim_program_clock *clock = waiter.clock;
    if (clock == NULL || has_native_stacks(clock) ||
        ftruncate(clock->stack_file, 0) != 0 ||
        pwrite(clock->stack_file, "\n\n", request, 0) != (ssize_t)request) {
        return false;
    }
    pid_t thread = waiter.thread != 0 ? waiter.thread : clock->pid;
    return clock->is_java || (catches(clock->pid, PYTHON_SIGNAL) &&
                              syscall(SYS_tgkill, clock->pid, thread, PYTHON_SIGNAL) == 0);
}

/* Python writes in small pieces, so the stack is complete only when the process sleeps again. It
 * may look asleep in its signal handler too, but not after a whole line has stayed the last. A
 * process that never sleeps has finished once it has written nothing for a while. */
static void receive(struct sim_plugin_port *port, const struct sim_program_clock *clock,
                    enum request request, char stack[static STACK_BYTES]) {
    int64_t deadline = cli_monotonic_ns() + RESPONSE_LIMIT;
    for (bool is_complete = false; !is_complete && cli_monotonic_ns() < deadline;) {
        sim_traced_files_wait(port->options.files, CHECK_EVERY_MS);
        sim_reach_guard_serve(port->options.reach); /* the Java host opens the file */
        size_t before = strlen(stack);
        is_complete = before > 0 && (clock->is_java || sim_sleepers_observe(clock).left > 0);
        ssize_t len = pread(clock->stack_file, stack, STACK_BYTES - 1, request);
        stack[len > 0 ? len : 0] = '\0';
        deadline = len > (ssize_t)before ? cli_monotonic_ns() + PAUSE_LIMIT : deadline;
        is_complete = is_complete && (clock->is_java || before == STACK_BYTES - 1 ||
                                      (len == (ssize_t)before && stack[before - 1] == '\n'));
    }
}

/* --- the summary ------------------------------------------------------------------------------ */

static bool begins(const char *line, const char *prefix) {
    return strncmp(line, prefix, strlen(prefix)) == 0;
}

static bool is_of_library(const char *frame) {
    return begins(frame, JAVA_LIBRARY_FRAME) || strstr(frame, "/lib/python") != NULL ||
           strstr(frame, "/lib64/python") != NULL || strstr(frame, "-packages/") != NULL;
}

/* Without its package or folder. A frame that does not fit is left out. */
static void add_frame(struct sim_stack_summary *summary, const char *frame) {
    char name[200], path[400], line[12], function[80];
    if (sscanf(frame, PYTHON_FRAME "%399[^\"]\", line %11s in %79s", path, line, function) == 3) {
        snprintf(name, sizeof name, "%s(%.80s:%s)", function, basename(path), line);
    } else {
        const char *start = frame + strcspn(frame, "(");
        for (int dots = 0; start > frame && start[-1] != ' '; start--) {
            if (start[-1] == '.' && ++dots == 2) {
                break;
            }
        }
        snprintf(name, sizeof name, "%s", start);
    }
    size_t used = strlen(summary->text), room = sizeof summary->text - used;
    if ((size_t)snprintf(summary->text + used, room, "%s%s", used == 0 ? "at " : " < ", name) >=
        room) {
        summary->text[used] = '\0';
    }
}

/* The exporter's own frames, after the one of a library that they have called. */
static struct sim_stack_summary summarise(char *stack) {
    struct sim_stack_summary own = {""}, all = {""};
    const char *called = NULL;
    char *rest;
    for (char *line = strtok_r(stack, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        if (line[0] != ' ') {
            continue;
        }
        add_frame(&all, line);
        if (is_of_library(line)) {
            called = begins(line, JAVA_LIBRARY_FRAME "waggle.host.") ? NULL : line;
            continue;
        }
        if (own.text[0] == '\0' && called != NULL) {
            add_frame(&own, called);
        }
        add_frame(&own, line);
    }
    return own.text[0] != '\0' ? own : all;
}

static bool read_stack(struct sim_plugin_port *port, struct sim_waiter waiter,
                       char stack[static STACK_BYTES]) {
    if (ask(waiter, ONE_THREAD)) {
        receive(port, waiter.clock, ONE_THREAD, stack);
    }
    for (char *at = stack; *at != '\0'; at++) {
        *at = (char)(*at == '\n' || (*at >= ' ' && *at <= '~') ? *at : '?');
    }
    sim_secrets_mask_text(port->options.secrets, stack);
    return strstr(stack, "\n ") != NULL;
}

static uint32_t occurrences(const char *text, const char *part) {
    uint32_t count = 0;
    for (const char *at = text; at != NULL && (at = strstr(at, part)) != NULL; at++) {
        count++;
    }
    return count;
}

/* Python shows only the innermost frames, and not every version says so. A whole stack ends with
 * a frame that occurs once. */
static bool ends_within_recursion(const char *stack) {
    const char *last = NULL;
    for (const char *at = stack; (at = strstr(at, PYTHON_FRAME)) != NULL; at++) {
        last = at;
    }
    char *frame = last != NULL ? sim_must(strndup(last, strcspn(last, "\n"))) : NULL;
    bool is_repeated = frame != NULL && occurrences(stack, frame) > 1;
    free(frame);
    return is_repeated;
}

struct sim_recursion sim_waiter_recursion(struct sim_plugin_port *port, struct sim_waiter waiter) {
    char stack[STACK_BYTES] = "", *rest;
    if (!read_stack(port, waiter, stack)) {
        return (struct sim_recursion){.depth = 0};
    }
    struct sim_recursion found = {.is_truncated = strlen(stack) == STACK_BYTES - 1 ||
                                                  ends_within_recursion(stack)};
    for (char *line = strtok_r(stack, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        uint32_t count = 1 + occurrences(rest, line);
        if (count > found.depth && !is_of_library(line)) {
            found.depth = count;
            found.frame.text[0] = '\0';
            add_frame(&found.frame, line);
        }
    }
    return found;
}

/* --- all threads ------------------------------------------------------------------------------ */

struct threads {
    struct text lines, stacks;
    uint32_t count;
    struct sim_traced_files *files; /* may be NULL */
};

static void add_thread(struct threads *threads, text_view stack) {
    char *copy = sim_must(strndup(stack.ptr, stack.len));
    bool has_own_code = false;
    for (text_view rest = stack; rest.len > 0 && !has_own_code;) {
        text_view line = text_cut(&rest, '\n');
        char *frame = sim_must(strndup(line.ptr, line.len));
        has_own_code = frame[0] == ' ' && !is_of_library(frame);
        free(frame);
    }
    struct sim_stack_summary summary = summarise(copy);
    if (has_own_code && (threads->count == 0 || strstr(threads->lines.ptr, summary.text) == NULL)) {
        text_format(&threads->stacks, "%.*s\n", TEXT_ARG(stack));
        if (threads->count++ < THREADS_SHOWN) {
            text_format(&threads->lines, "%s%s", threads->count > 1 ? "\n" : "", summary.text);
            text_terminate(&threads->lines);
        }
    }
    free(copy);
}

static void add_response(struct sim_plugin_port *port, struct sim_waiter waiter,
                         struct threads *threads) {
    enum request request = waiter.clock->is_java ? OWN_THREADS : ONE_THREAD;
    char stacks[STACK_BYTES] = "";
    if (ask(waiter, request)) {
        receive(port, waiter.clock, request, stacks);
    }
    for (const char *at = stacks; *at != '\0';) {
        const char *next = strstr(at, "\nThread \"");
        const char *end = next != NULL ? next + 1 : at + strlen(at);
        add_thread(threads, text_between(at, end));
        at = end;
    }
}

/* Between calls, Python's main thread only waits for the next one. */
static void add_python_threads(struct sim_plugin_port *port, struct sim_waiter waiter,
                               bool is_in_call, struct threads *threads) {
    struct sim_threads all;
    sim_sleepers_list(waiter.clock, &all);
    int64_t deadline = cli_monotonic_ns() + RESPONSE_LIMIT; /* native threads do not respond */
    for (size_t i = 0; i < all.count && i < MOST_THREADS && cli_monotonic_ns() < deadline; i++) {
        waiter.thread = all.ids[i];
        if (is_in_call || waiter.thread != waiter.clock->pid) {
            add_response(port, waiter, threads);
        }
    }
}

/* Frames in a private copy do not tell which of several shared objects it is. */
static const char *shared_object_of(const struct sim_plugin_port *port) {
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        const struct sim_plugin_exporter *each = &port->options.exporters[i];
        if (each->path != NULL && each->program_json == NULL) {
            return each->path;
        }
    }
    return NULL;
}

static void add_native_threads(struct sim_waiter waiter, const char *path,
                               struct threads *threads) {
    struct sim_threads all;
    sim_sleepers_list(waiter.clock, &all);
    int64_t deadline = cli_monotonic_ns() + RESPONSE_LIMIT / 2;
    for (size_t i = 0; i < all.count && i < MOST_THREADS && cli_monotonic_ns() < deadline; i++) {
        char *stack = waiter.thread == 0 || waiter.thread == all.ids[i]
                          ? sim_native_stack(waiter.clock, all.ids[i], path, threads->files)
                          : NULL;
        if (stack != NULL) {
            add_thread(threads, text_of(stack));
        }
        free(stack);
    }
}

static struct sim_stack_summary in_one_line(struct threads *threads, char **ret_stacks) {
    struct sim_stack_summary summary = {""};
    for (text_view rest = text_all(&threads->lines); rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        size_t used = strlen(summary.text);
        snprintf(summary.text + used, sizeof summary.text - used, "%s%.*s",
                 used > 0 ? "; another thread is " : "", TEXT_ARG(line));
    }
    text_free(&threads->lines);
    *ret_stacks = threads->count > 0 ? text_terminate(&threads->stacks) : NULL;
    return summary;
}

struct sim_stack_summary sim_waiter_native_stacks(struct sim_program_clock *clock, const char *path,
                                                  char **ret_stacks) {
    struct threads threads = {0};
    add_native_threads((struct sim_waiter){.clock = clock}, path, &threads);
    return in_one_line(&threads, ret_stacks);
}

static const struct wg_exporter_ctx *instance_in(const struct sim_plugin_port *port,
                                                 uint32_t exporter, pid_t pid) {
    for (uint32_t b = 0; b < port->broker_count; b++) {
        for (uint32_t i = 0; i < port->brokers[b].instance_capacity; i++) {
            const struct wg_exporter_ctx *ctx = port->brokers[b].instances[i];
            if (ctx != NULL && ctx->exporter == exporter && ctx->pid == pid && ctx->was_opened) {
                return ctx;
            }
        }
    }
    return NULL;
}

char *sim_waiting_threads(struct sim_plugin_port *port, uint32_t exporter, char **ret_stacks) {
    struct threads threads = {.files = port->options.files};
    for (struct sim_program_clock *each = port->jumps.clocks; each != NULL; each = each->next) {
        pid_t pid = each->kind == SIM_CLOCK_OF_WAGGLE ? 0 : each->pid;
        const struct wg_exporter_ctx *ctx =
            each->shared != NULL ? instance_in(port, exporter, pid) : NULL;
        struct sim_waiter waiter = {.clock = each};
        if (ctx != NULL && each->is_java) {
            add_response(port, waiter, &threads);
        } else if (ctx != NULL && has_native_stacks(each)) {
            add_native_threads(waiter, port->options.exporters[exporter].path, &threads);
        } else if (ctx != NULL) {
            add_python_threads(port, waiter, ctx->call != NULL, &threads);
        }
    }
    *ret_stacks = threads.count > 0 ? text_terminate(&threads.stacks) : NULL;
    return threads.lines.ptr;
}

/* --- a call that waits too long --------------------------------------------------------------- */

__attribute__((noinline))
struct sim_stack_summary sim_waiter_stack(struct sim_plugin_port *port, struct sim_waiter waiter) {
    char stack[STACK_BYTES] = "", *all = NULL;
    bool is_native = waiter.clock != NULL && has_native_stacks(waiter.clock);
    struct sim_stack_summary native = {""};
    if (is_native) {
        struct threads threads = {.files = port->options.files};
        add_native_threads(waiter, shared_object_of(port), &threads);
        native = in_one_line(&threads, &all);
        snprintf(stack, sizeof stack, "%s", all != NULL ? all : "");
        free(all);
    }
    if (is_native ? stack[0] == '\0' : !read_stack(port, waiter, stack)) {
        return strcmp(stack, NO_JAVA_THREAD) == 0
                   ? (struct sim_stack_summary){"no thread is in its own code"}
                   : (struct sim_stack_summary){"its stack is unknown"};
    }
    sim_masked_pipe_drain(port->options.masked);
    dprintf(port->options.printed < 0 ? STDERR_FILENO : port->options.printed,
            "waggle: the exporter is still waiting. %s", stack);
    return is_native ? native : summarise(stack);
}

struct stack_request {
    struct sim_plugin_port *port;
    struct sim_waiter waiter;
    struct sim_stack_summary summary;
};

static text_view measure_stack(void *self) {
    struct stack_request *request = self;
    request->summary = sim_waiter_stack(request->port, request->waiter);
    return text_of(request->summary.text);
}

struct sim_stack_summary sim_waiter_evidence(struct sim_plugin_port *port,
                                             struct sim_waiter waiter) {
    struct stack_request request = {port, waiter, {""}};
    text_view entry = sim_observe(port->options.tape, SIM_TAPE_STACK,
                                  waiter.clock != NULL ? measure_stack : nullptr, &request);
    sim_entry_to_prefix(entry, request.summary.text, sizeof request.summary.text);
    return request.summary;
}

/* The watchdog need not wait for its limit in real time. */
void sim_waiter_report_hang(const struct wg_exporter_ctx *caller) {
    struct sim_plugin_port *port = caller->port;
    if (port->options.last_words != NULL && port->options.heartbeats != NULL) {
        struct sim_stack_summary stack = sim_waiter_stack(port, sim_waiter_of_call(caller));
        port->options.last_words(port->options.ctx, stack.text, false);
        __atomic_store_n(port->options.heartbeats, SIM_HEARTBEATS_ENDED, __ATOMIC_RELEASE);
    }
}

void sim_waiter_serve_request(const struct wg_exporter_ctx *caller) {
    struct sim_stack_request *request = caller->port->options.stack_request;
    if (request != NULL && __atomic_load_n(&request->is_open, __ATOMIC_RELAXED) != 0 &&
        request->response[0] == '\0') {
        struct sim_stack_summary stack = sim_waiter_stack(caller->port, sim_waiter_of_call(caller));
        snprintf(request->response, sizeof request->response, "%s", stack.text);
    }
}
