/* See printed.h. */
#include "sim/exporter_host/evidence/printed.h"

#include "reports/evidence.h"
#include "reports/failure.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/os/files.h"

#include <stdlib.h>

enum { TAIL_BYTES = 64 << 10, STACK_BYTES = 8 << 10, ERROR_BYTES = 400 };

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

static void add_stacks(struct wg_evidence *evidence, const char *output) {
    size_t len = strlen(output);
    const char *start = len > STACK_BYTES ? strchr(output + len - STACK_BYTES, '\n') : output;
    char *threads = evidence->stacks;
    evidence->stacks = cli_text("%s%s", threads != NULL ? threads : "", start != NULL ? start : "");
    free(threads);
}

/* The time of a printed exception is unknown. The last one explains only how an exporter ended. */
static void add_exception(struct wg_evidence *evidence, const char *output, bool has_ended) {
    text_view line = sim_exception_in(output);
    char *error = sim_must(strndup(line.ptr, line.len < ERROR_BYTES ? line.len : ERROR_BYTES));
    if (evidence->error == NULL && line.len > 0 && has_ended) {
        evidence->error = sim_must_copy(error);
    }
    if (evidence->place == NULL &&
        wg_evidence_covers(&(struct wg_evidence){.error = evidence->error}, error)) {
        evidence->place = sim_place_in(output);
    }
    free(error);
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
        add_exception(run->evidence, output,
                      wg_is_stall(cause) || strcmp(cause->invariant, "plugin-crash") == 0);
    }
    free(output);
    free(path);
}
