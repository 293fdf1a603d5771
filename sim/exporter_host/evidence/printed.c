/* See printed.h. */
#include "sim/exporter_host/evidence/printed.h"

#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/os/files.h"

#include <stdlib.h>

enum { TAIL_BYTES = 64 << 10, STACK_BYTES = 8 << 10, ERROR_BYTES = 400, MOST_TRACES = 50 };

char *sim_read_tail(const char *path) {
    char *tail = sim_must_zeros(TAIL_BYTES + 1);
    FILE *in = fopen(path, "re");
    if (in != NULL) {
        if (fseek(in, -TAIL_BYTES, SEEK_END) != 0) {
            fseek(in, 0, SEEK_SET);
        }
        tail[fread(tail, 1, TAIL_BYTES, in)] = '\0';
        fclose(in);
    }
    return tail;
}

char *sim_read_printed(int fd) {
    char *path = cli_text("/proc/self/fd/%d", fd), *tail = sim_read_tail(path);
    free(path);
    return tail;
}

static void add_stacks(struct wg_evidence *evidence, const char *output) {
    size_t len = strlen(output);
    const char *start = len > STACK_BYTES ? strchr(output + len - STACK_BYTES, '\n') : output;
    char *threads = evidence->stacks;
    evidence->stacks = cli_text("%s%s", threads != NULL ? threads : "", start != NULL ? start : "");
    free(threads);
}

static char *copy_of_error(text_view line) {
    return sim_must(strndup(line.ptr, line.len < ERROR_BYTES ? line.len : ERROR_BYTES));
}

/* Either text may have a prefix, such as a time or "the flush failed". */
static bool is_same_error(const struct wg_evidence *evidence, text_view line) {
    struct wg_evidence reported = {.error = evidence->error, .response = evidence->response};
    struct wg_evidence printed = {.error = copy_of_error(line)};
    bool is_same = wg_evidence_covers(&reported, printed.error) ||
                   wg_evidence_covers(&printed, reported.error);
    free(printed.error);
    return is_same;
}

void sim_evidence_add_exception(struct wg_evidence *evidence, char *output, bool has_ended) {
    text_view line = sim_exception_in(output);
    if (evidence->error == NULL && line.len > 0 && has_ended) {
        evidence->error = copy_of_error(line);
    }
    for (int i = 0; i < MOST_TRACES && line.len > 0 && evidence->place == NULL; i++) {
        evidence->place = is_same_error(evidence, line) ? sim_place_in(output) : NULL;
        output[line.ptr - output] = '\0';
        line = sim_exception_in(output);
    }
}

void sim_evidence_add_printed(struct wg_run_result *run, const char *folder) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    char *path = cli_text("%s/exporters.txt", folder), *output = sim_read_tail(path);
    bool has_stack = sim_exception_in(output).len > 0 || strstr(output, "still waiting.") != NULL;
    if (cause != NULL && cause->exporter != NULL && has_stack) {
        if (run->evidence == NULL) {
            run->evidence = sim_must_zeros(sizeof *run->evidence);
            run->evidence->exporter = sim_must_copy(cause->exporter);
        }
        add_stacks(run->evidence, output);
        bool has_ended = wg_is_stall(cause) || wg_violates(cause, INVARIANT_PLUGIN_CRASH);
        sim_evidence_add_exception(run->evidence, output, has_ended);
    }
    free(output);
    free(path);
}
