/* The limit on the real time of one run, watched from outside the worker. */
#ifndef SIM_SWEEP_TIME_LIMIT_H
#define SIM_SWEEP_TIME_LIMIT_H

#include "reports/result.h"
#include "sim/exporter_host/black_box.h"
#include "sim/os/own_time.h"
#include "sim/world/spec/scenario.h"

#include <sys/types.h>

enum cli_time_verdict {
    CLI_IN_TIME,
    CLI_STUCK,   /* an exporter keeps failing or waiting in real time, and acknowledges nothing */
    CLI_TOO_SLOW /* the limit was reached, which says nothing about the exporter */
};

/* Real time without an acknowledgement of the first exporter, or an operation that a fault hits. */
struct cli_idle_stretch {
    uint64_t progress;            /* the number of those, at its start */
    int64_t began_ns, sampled_ns; /* real time */
    int64_t idle_ns;              /* the part in which no thread of the run has worked */
    int64_t settled_at;           /* virtual time after the reaction to the last fault; 0 before */
};

/* All zero at the start of a run, but for `worker`. */
struct cli_time_watch {
    pid_t worker;
    struct cli_idle_stretch stretch;
    bool is_idle;                /* that stretch is the reason for CLI_STUCK */
    enum cli_time_verdict due;   /* the verdict, while the run is asked for a stack */
    int64_t due_ns;              /* since when */
    int64_t checked_ns, used_ns; /* real time */
    int64_t stall_mark;          /* of the black box, at the last check */
    uint64_t acknowledgements;   /* likewise */
    bool has_advanced;           /* their number had risen since the check before */
    int64_t stall_began_at;      /* virtual time at which that mark was first seen */
    int64_t wasted_ns;           /* real time in slow calls since then */
    int64_t call_at, call_ns;    /* the current call: its virtual time, and its real duration */
    int64_t call_position;       /* of the last export call that was seen */
    bool is_first_delivery;      /* the current call exports a record for the first time */
    uint32_t streak, errors;     /* number and count of the streak of errors, at the last check */
    struct sim_own_time streak_time;
    bool keeps_failing;          /* that streak is the reason for CLI_STUCK */
    struct sim_log_line last_error;
};

/* So much of the time in the current call was the machine's (own_time.h). */
void cli_time_excuse(struct cli_time_watch *watch, int64_t withheld_ns);
/* Whether the run waits for a sink that another one is using. */
bool cli_waits_for_sink(const struct sim_black_box *box);
/* To be called several times a second while the run lasts. `limit_ns` is for the whole run, and
 * may be 0 for none. While `due` is set, the caller asks the run where its exporter waits. */
enum cli_time_verdict cli_time_check(struct cli_time_watch *watch, int64_t limit_ns,
                                     int64_t run_timeout_ns, const struct sim_scenario *scenario,
                                     const struct sim_black_box *box);
/* Whether the run has taken `limit_ns`, if that is not 0, and can be given up without hiding a bug:
 * only just after a new acknowledgement, and before any error, violation or final check. */
bool cli_time_is_slow(const struct cli_time_watch *watch, int64_t limit_ns,
                      const struct sim_black_box *box);
/* Gives the result of the stopped run its verdict. It fails with the violation that it already had,
 * and with `liveness` if it was stuck. Otherwise it is skipped, with an explanation. */
void cli_time_explain(const struct cli_time_watch *watch, enum cli_time_verdict verdict,
                      const struct sim_scenario *scenario, const struct sim_black_box *box,
                      struct wg_run_result *result);

#endif
