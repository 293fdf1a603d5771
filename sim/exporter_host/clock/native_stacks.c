/* See native_stacks.h. */
#include "sim/exporter_host/clock/native_stacks.h"

#include "sim/exporter_host/evidence/native_frames.h"
#include "sim/exporter_host/sink_access/traced_files.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"

#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define RESPONSE_LIMIT WG_SECOND /* the thread may block the signal */
#define ANONYMOUS "(anonymous namespace)::"

enum { HANDLER_FRAMES = 2 }; /* the hook's handler, and the C library's return from it */

static bool ask(const struct sim_program_clock *clock, pid_t thread,
                struct sim_traced_files *files) {
    struct wg_clock_shared *shared = clock->shared;
    int64_t deadline = cli_monotonic_ns() + RESPONSE_LIMIT;
    shared->stack[0] = '\0';
    shared->stack_of = thread;
    bool is_sent = syscall(SYS_tgkill, clock->pid, thread, WG_CLOCK_SIGNAL) == 0;
    while (is_sent && shared->stack_of != 0 && cli_monotonic_ns() < deadline) {
        sim_traced_files_wait(files, 1);
    }
    bool has_responded = shared->stack_of == 0;
    shared->stack_of = 0;
    return has_responded;
}

/* Without the parameters of a C++ function. */
static text_view short_name(const char *function) {
    if (strncmp(function, ANONYMOUS, strlen(ANONYMOUS)) == 0) {
        function += strlen(ANONYMOUS);
    }
    return function[0] != '\0' ? (text_view){function, strcspn(function, "(")} : text_of("?");
}

/* A library's frame without a name says nothing. */
static void add_frame(struct text *stack, const struct sim_frame *frame, const char *path) {
    bool is_own = sim_frame_is_own(frame, path);
    if (frame->number < HANDLER_FRAMES || (!is_own && frame->function[0] == '\0')) {
        return;
    }
    text_view name = short_name(frame->function);
    text_format(stack, "%s%.*s", is_own ? "  " : "    ", TEXT_ARG(name));
    if (frame->line != 0) {
        text_format(stack, "(%s:%lu)", basename(frame->file), frame->line);
    } else if (is_own) {
        text_format(stack, "(%s+0x%llx)", basename(frame->module), frame->offset);
    }
    text_format(stack, "\n");
}

__attribute__((noinline))
char *sim_native_stack(const struct sim_program_clock *clock, pid_t thread, const char *path,
                       struct sim_traced_files *files) {
    if (!ask(clock, thread, files)) {
        return NULL;
    }
    char *link = cli_text("/proc/%ld/exe", (long)clock->pid);
    char *program = clock->kind == SIM_CLOCK_OF_PROGRAM ? realpath(link, NULL) : NULL;
    const char *written = clock->shared->stack, *own = program != NULL ? program : path;
    char *lines =
        sim_frames_symbolize((text_view){written, strnlen(written, WG_CLOCK_STACK_BYTES)}, own);
    struct text stack = {0};
    struct sim_frame frame;
    text_format(&stack, "Thread %ld\n", (long)thread);
    for (text_view rest = text_of(lines); rest.len > 0;) {
        if (sim_frame_parse(text_cut(&rest, '\n'), &frame)) {
            add_frame(&stack, &frame, own);
        }
    }
    free(lines);
    free(program);
    free(link);
    return text_terminate(&stack);
}
