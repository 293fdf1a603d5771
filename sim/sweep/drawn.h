/* Runs that each have a scenario of their own, which is written into the run's folder. */
#ifndef SIM_SWEEP_DRAWN_H
#define SIM_SWEEP_DRAWN_H

#include "sim/world/spec/scenario.h"

struct cli_job;

struct cli_drawer {
    /* The scenario for a file in `folder`, to be freed; NULL with errno set. */
    char *(*draw)(void *ctx, uint64_t seed, const char *folder);
    void *ctx;
    const char *command; /* that draws a run again, if `--seed S` is appended */
    bool keeps_passed;   /* else the folder of a passed run is deleted */
};

/* Gives the job its scenario in place of the planned one. False after a message. */
bool cli_drawn_begin(const struct cli_drawer *drawer, const char *run_dir, struct cli_job *job);
/* Whether the job's file stays in its folder, given its result. */
bool cli_drawn_is_kept(const struct cli_drawer *drawer, const struct cli_job *job);
/* Gives the job its planned scenario back. */
void cli_drawn_end(const struct cli_drawer *drawer, const char *run_dir, struct cli_job *job);

#endif
