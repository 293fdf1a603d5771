/* The summary of `waggle fuzz`. */
#ifndef SIM_KIT_SUMMARY_FUZZ_SUMMARY_H
#define SIM_KIT_SUMMARY_FUZZ_SUMMARY_H

#include "reports/overview/overview.h"
#include "sim/kit/fuzzer/libfuzzer/guided.h"
#include "sim/kit/cases/case_result.h"
#include "sim/kit/fuzzer/libfuzzer/inputs.h"
#include "sim/kit/target/command.h"

struct kit_search_outcome {
    const struct kit_case_result *finding; /* or NULL */
    const char *saved;              /* the file of --save, or NULL */
    const struct kit_guided *guided;
    const char *why_unguided;       /* although it is instrumented; or NULL */
    struct wg_phrase why_untested;  /* empty if it has checked the exporter */
    bool is_sink_unseen;
    uint64_t runs, asserted_runs, empty_runs, unchecked_runs;
    uint64_t cluster_runs; /* those that were fit to be checked; `runs` includes libFuzzer's */
    const struct wg_notices *notices; /* of its runs */
    const char *why_unchecked; /* of the first such run */
    const char *no_evidence;   /* why nothing was read from a sink that is visible; or NULL */
    const struct kit_input_census *census;
};

struct wg_notices kit_search_notices(const struct kit_command *command,
                                     const struct kit_search_outcome *outcome);
struct wg_overview kit_fuzz_summary(const struct kit_command *command,
                                    const struct kit_search_outcome *outcome);

#endif
