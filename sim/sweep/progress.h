/* How far a sweep is, on stderr: a bar on a terminal, which is erased, or else plain lines. */
#ifndef SIM_CLI_PROGRESS_H
#define SIM_CLI_PROGRESS_H

#include "sim/os/real_time.h"
#include "sim/os/secrets/masked_pipe.h"

#include <stdbool.h>
#include <stdint.h>

/* The runs that are under way. All-zero: they differ too much to estimate the time left. */
struct cli_running {
    double share; /* the sum of their completed fractions */
    /* Of the one that began first: */
    int64_t started_ns, virtual_ns, heals_at_ns;
    bool has_backlog;
};

struct cli_progress {
    bool quiet, terminal, color;
    uint32_t total, done, failed;
    int64_t started_ns, shown_ns;
    int64_t preparation_ns; /* how long it took until the runs in `total` began */
    double measured;        /* the runs that were done, with fractions, ... */
    int64_t measured_ns;    /* ... when that last changed noticeably */
    int shown_len;
    struct cli_running running;
};

void cli_progress_start(struct cli_progress *progress, uint32_t total, bool quiet);
/* Call as often as you like; it shows something only now and then. */
void cli_progress_update(struct cli_progress *progress, uint32_t done, uint32_t failed,
                         struct cli_running running);
void cli_progress_end(struct cli_progress *progress);

/* For work without a progress line of its own: says that Waggle is still `activity` `subject` if no
 * progress has been shown for some time. Call it as often as you like. `running` may be NULL. */
void cli_progress_remind(const char *activity, const char *subject,
                         const struct cli_running *running);
/* Waits for a child with such reminders, and drains `pipe`. Returns its wait status, or -1. */
int cli_progress_await(pid_t child, struct sim_masked_pipe *pipe, const char *activity,
                       const char *subject);
/* --quiet: this process shows no progress of any kind. */
void cli_progress_switch_off(void);
/* Where progress goes while standard error is redirected. */
void cli_progress_redirect(int fd);
/* Shows what is being done, on a terminal only, until cli_progress_clear erases it. With --verbose,
 * it prints an ordinary line. */
void cli_progress_status(const char *line);
void cli_progress_clear(void);
/* Prints one line of progress. */
void cli_progress_line(const char *line);
/* The same, after the name of the program. */
void cli_progress_say(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
