/* The state of `waggle fuzz`, and what becomes of it when the search has ended. */
#ifndef SIM_KIT_FUZZ_REPORT_H
#define SIM_KIT_FUZZ_REPORT_H

#include "sim/base/text.h"
#include "sim/kit/fuzzer/libfuzzer/guided.h"
#include "sim/kit/card/own_scenarios.h"
#include "sim/kit/fuzzer/libfuzzer/inputs.h"
#include "sim/kit/target/command.h"
#include "sim/kit/card/trials.h"

struct kit_fuzz {
    struct kit_command *command;
    struct kit_test test;
    struct kit_guided guided;
    const char *why_unguided;
    uint64_t queued_runs;      /* of inputs with new coverage, or of plain loads */
    int64_t cluster_credit_ns; /* that the rounds of libFuzzer have earned it */
    struct kit_series *series;
    struct kit_own_scenarios saved; /* beside the inputs of --replay */
    uint32_t repeated;              /* the index of the one whose further replays are running */
    uint64_t started_runs, seeded_runs, unfit_runs, asserted_runs, records;
    uint64_t unchecked_runs; /* see reason_if_unchecked */
    uint64_t empty_runs;     /* of those, the ones that have only stored nothing */
    char *why_unchecked;     /* of the first of the others */
    struct kit_input_census census;
    bool has_read_sink;      /* and found something that depends on the log */
    char *why_unread;        /* in the first run that has a reason */
    const char *no_evidence; /* why no run has, although Waggle can read the sink; or NULL */
    uint32_t plain_loads;    /* that were tried to find some */
    struct wg_phrase why_untested; /* any other reason why it has shown nothing, or empty */
    int64_t told_ns;
    bool has_status_line; /* on a terminal */
    bool found, sink_unseen, sink_seen;
    bool is_sink_unused, has_unchecked_saved;
    struct kit_plan plan;    /* if found */
    struct kit_case_result finding; /* likewise */
    struct text printed;     /* by the finding's run */
};

static inline uint64_t kit_fuzz_cluster_runs(const struct kit_fuzz *fuzz) {
    return fuzz->seeded_runs + fuzz->queued_runs;
}

/* Shrinks the finding, and adds advice and the command that repeats it. */
void kit_fuzz_explain(struct kit_fuzz *fuzz);
/* Prints the summary and writes the files. Returns the exit code. */
int kit_fuzz_report(const struct kit_fuzz *fuzz);

#endif
