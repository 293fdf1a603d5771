/* How far a sweep is, on stderr: a bar on a terminal, plain lines otherwise. */
#ifndef SIM_CLI_PROGRESS_H
#define SIM_CLI_PROGRESS_H

#include "sim/os/real_time.h"

#include <stdbool.h>
#include <stdint.h>

/* The runs that are under way. All-zero: they differ too much to estimate the time left. */
struct cli_running {
    double share; /* the sum of their completed fractions */
    /* Of the one that began first: */
    int64_t started_ns, virtual_ns, heals_at_ns;
};

struct cli_progress {
    bool quiet, terminal, color;
    uint32_t total, done, failed;
    int64_t started_ns, shown_ns;
    int shown_len;
    struct cli_running running;
};

void cli_progress_start(struct cli_progress *progress, uint32_t total, bool quiet);
/* Call as often as you like; it shows something only now and then. */
void cli_progress_update(struct cli_progress *progress, uint32_t done, uint32_t failed,
                         struct cli_running running);
void cli_progress_end(struct cli_progress *progress);

#endif
