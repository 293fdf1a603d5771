/* Runs the shrinker's candidates for a failed job of a card or search, in reused processes. */
#ifndef SIM_KIT_FINDINGS_CANDIDATES_H
#define SIM_KIT_FINDINGS_CANDIDATES_H

#include "sim/kit/findings/culprit.h"
#include "sim/kit/target/command.h"
#include "sim/sweep/shrink/shrink.h"

struct kit_shrinking {
    struct kit_command *command;
    enum shrink_passes passes;
    uint32_t least_runs; /* these are made even if --shrink leaves no time for them */
    uint32_t most_runs;
    bool uses_probes; /* for a stall; see struct sim_run_options */
    /* results */
    uint32_t runs;
    struct kit_culprit culprit;
    struct shrink_output output; /* without its text */
};

/* false: nothing could be removed. Otherwise *ret_job has a smaller scenario, and has not run. */
bool kit_shrink(struct kit_shrinking *shrinking, const struct cli_job *failed,
                struct cli_job *ret_job);

#endif
