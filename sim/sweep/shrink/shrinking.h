/* Shrinks one failure with worker processes and writes the result. */
#ifndef SIM_CLI_SHRINKING_H
#define SIM_CLI_SHRINKING_H

#include "sim/world/spec/scenario.h"

struct cli_shrink {
    const struct sim_scenario *scenario; /* its path is a file */
    uint64_t seed;
    const char *file;  /* for the result; its BPMN files come beside it */
    int64_t budget_ns; /* then the best so far is checked and written; 0 = none */
    int64_t run_timeout_ns;
    bool assertions_report;
    /* results */
    uint64_t shrunk_seed;
    uint32_t faults_before, faults, lines, runs;
    bool has_nemesis, cut_short, written;
    bool without_faults; /* the scenario that was written injects none */
    char why[600]; /* nothing was written */
};

/* An exit code: CLI_OK = written, CLI_NOTHING = there is nothing to shrink or no time for it. After
 * an interrupt the best so far may have been written too. */
int cli_shrink(struct cli_shrink *shrink);
/* Writes the BPMN files that `text` names, or all for NULL, beside `file`. */
bool cli_shrink_write_bpmn(const struct sim_scenario *scenario, const char *text, const char *file);

#endif
