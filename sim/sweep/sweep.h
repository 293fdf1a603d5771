/* Many runs on a few workers. Which worker does what has no influence on any result; a worker that
 * dies or hangs costs the run it was at, and a fresh one goes on. */
#ifndef SIM_CLI_SWEEP_H
#define SIM_CLI_SWEEP_H

#include "reports/verdict/reached.h"
#include "sim/sweep/drawn.h"
#include "sim/sweep/time_limit.h"
#include "sim/sweep/worker_process.h"
#include "sim/world/spec/scenario.h"

/* How long runs may go on after a time budget is used up. */
#define CLI_BUDGET_GRACE_NS INT64_C(8000000000)

struct cli_job {
    const struct sim_scenario *scenario;
    /* While a run with a drawn scenario lasts, `scenario` is `drawn` instead of `planned`. */
    const struct sim_scenario *planned;
    struct sim_scenario *drawn;
    uint64_t seed;
    bool foreign;     /* needs a process of its own */
    bool is_probe;    /* see struct sim_run_options */
    int64_t last_position; /* of a probe: later records are withheld from exporters; 0 = none */
    char *trial;      /* what the run leaves out (trials.h), or NULL; owned by the caller */
    bool is_fresh;    /* its programs are really started and killed, even if others are reused */
    bool validate;    /* only look at the exporters */
    bool only_built_in; /* ... and of these at no foreign ones */
    bool twice;       /* if it passes and has stayed inside, it is repeated and compared */
    bool earlier;     /* has its result from another process, and is not run */
    bool done;
    bool has_sequence; /* it ran with `writes_sequence`; set by the caller */
    const struct wg_run_result *baseline; /* for `revise`: a run whose failures are no news */
    int64_t pace_limit_ns; /* a run that makes progress is stopped after it; 0 = none */
    bool was_stopped_for_pace;
    bool has_reached_limit; /* of memory or scratch space, which is its error */
    enum cli_time_verdict time_verdict;
    int status;       /* enum sim_run_status */
    struct wg_run_result result; /* SKIPPED until done */
};

struct cli_sweep {
    struct cli_job *jobs;
    uint32_t job_count;
    /* In place of `jobs`: yields the `pending` jobs one by one, which stay with the caller.
     * NULL: that one could not be made. */
    struct cli_job *(*next_job)(void *source);
    /* Whether the next job depends on one that is still running. May be NULL. */
    bool (*must_wait)(void *source);
    void *source;
    uint32_t pending;
    const struct cli_drawer *drawer; /* draws each job's scenario, or NULL; needs a run directory */
    uint32_t workers;
    /* So many further runs may start while others only wait, or processors are idle. */
    uint32_t spare_workers;
    uint32_t max_fail;      /* 0 = no limit */
    bool is_enough;         /* set by `finished`: no further job starts */
    uint32_t retries;       /* of each red run, each in a fresh process */
    int64_t time_budget_ns; /* 0 = none; nothing starts after it, all ends a little later */
    bool has_no_grace;      /* runs are stopped as soon as that budget is used up */
    int64_t run_timeout_ns; /* without any progress of virtual time */
    int64_t run_limit_ns;   /* on the real time of each run; 0 = none */
    bool quiet;
    bool keeps_workers; /* for the next such sweep, which must have the same `worker` options */
    const char *activity; /* of a quiet sweep, for cli_progress_remind; NULL = it stays silent */
    const struct sim_secrets *secrets; /* of all jobs, if workers outlive their scenarios */
    struct cli_worker_options worker;
    int client_socket; /* of a test that drives the only run, which ends without it; 0 = none */
    /* Called as each run ends, or NULL. It may free the job, unless `reached` has its names. */
    void (*finished)(void *ctx, const struct cli_job *job);
    void *ctx;
    /* May change a result before `finished` gets it. May be NULL. */
    void (*revise)(const void *reviser, struct cli_job *job);
    const void *reviser;
    /* results */
    struct wg_reached reached; /* by all runs; needs its names before (reached_names.h) */
    int interrupted; /* 0, SIGINT or SIGTERM */
    const char *stopped_by; /* the option that left jobs undone, or NULL */
    bool broken;     /* workers cannot be started */
    char full_disk[400]; /* the error of a run that met a full disk, or empty */
};

void cli_sweep_run(struct cli_sweep *sweep);
/* Completes the result of a job that was done elsewhere, and counts what it has reached. */
void cli_sweep_count(struct cli_sweep *sweep, struct cli_job *job);
/* Counts the jobs that are `earlier`; the others that are not done are skipped. */
void cli_sweep_count_rest(struct cli_sweep *sweep);
/* Frees the results in the jobs, not the array. */
void cli_jobs_done(struct cli_job *jobs, uint32_t count);

#endif
