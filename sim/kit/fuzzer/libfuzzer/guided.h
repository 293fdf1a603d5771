/* The fast stage of `waggle fuzz` for a shared object: libFuzzer mutates lives of the exporter in
 * processes that stay alive, in rounds. Between those, the caller runs the cluster. */
#ifndef SIM_KIT_GUIDED_GUIDED_H
#define SIM_KIT_GUIDED_GUIDED_H

#include "sim/kit/fuzzer/libfuzzer/finding.h"
#include "sim/kit/fuzzer/libfuzzer/lines.h"
#include "sim/kit/fuzzer/libfuzzer/saved_corpus.h"

/* All-zero: it has not been opened, and has done nothing. */
struct kit_guided {
    struct kit_keepers keepers;
    char corpus[PATH_MAX]; /* libFuzzer's own, which ends with the command */
    struct kit_saved_corpus saved;
    uint64_t inputs, exports, peak_bytes;
    struct kit_input_counts counts;
    uint64_t inputs_in_cluster; /* of those with new coverage */
    struct wg_phrase slow_clock; /* as in struct kit_worker */
    struct kit_life_finding finding;
    struct kit_lines lines; /* after kit_guided_measure */
    /* Private. */
    uint32_t rounds, dequeued, plans, saved_count;
    int64_t round_ns, started_ns, mutating_since_ns, deadline_ns, told_ns;
};

/* Seeds the corpus, except for --replay. false after a message. */
bool kit_guided_open(struct kit_guided *guided, struct kit_command *command);
/* These two return whether there is a `finding`. A round mutates inputs for `ns`, and ends earlier
 * at the deadline or after `most_inputs`. A replay continues after the inputs that have run. */
bool kit_guided_fuzz(struct kit_guided *guided, int64_t ns, int64_t deadline_ns,
                     uint64_t most_inputs);
bool kit_guided_replay(struct kit_guided *guided);
/* A plan for the next few inputs with new coverage. false: none is left. */
bool kit_guided_next_plan(struct kit_guided *guided, struct kit_plan *ret_plan);
/* Whether some input has ended without a finding. A replay's `inputs` also count its scenarios. */
static inline bool kit_guided_has_played(const struct kit_guided *guided) {
    return guided->counts.caught_up + guided->counts.undecided > 0;
}
void kit_guided_measure(struct kit_guided *guided);
void kit_guided_close(struct kit_guided *guided);

#endif
