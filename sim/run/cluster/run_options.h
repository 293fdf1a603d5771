/* What a run is asked to do. */
#ifndef SIM_CLUSTER_RUN_OPTIONS_H
#define SIM_CLUSTER_RUN_OPTIONS_H

#include "reports/result.h"
#include "sim/exporter_host/black_box.h"
#include "sim/world/spec/scenario.h"
#include "waggle/exporter.h"

#include <stdio.h>

/* How a run ended, apart from its verdict. Not OK: nothing was judged, and `error` says why. */
enum sim_run_status {
    SIM_RUN_OK = 0,
    SIM_RUN_INTERNAL = 1,      /* the simulator itself failed: exit 3 */
    SIM_RUN_FOREIGN_CODE = 2,  /* a plugin could not be loaded: exit 5 */
    SIM_RUN_BAD_INPUT = 3      /* an exporter refused its args, unreadable choices: exit 2 */
};

/* Somebody outside who makes requests of the management API while the run goes on. */
struct sim_session {
    void *ctx;
    /* Waits for his next request and adds it to the scenario's steps, to be made at `now` (since
     * the end of warm-up) or later. False: there will be none. */
    bool (*next)(void *ctx, wg_time now);
    /* Status 0: nobody answers, the broker is down. */
    void (*answer)(void *ctx, uint32_t status, const char *body);
    /* An exporter has written this document to a simulated sink. */
    void (*document)(void *ctx, uint32_t exporter, int64_t partition, wg_position position,
                     struct wg_exporter_str text);
    /* The exporters have ended. The final checks follow, which may empty their storage. */
    void (*before_checks)(void *ctx);
    /* The result is complete, and the cluster still exists. */
    void (*after_checks)(void *ctx, const struct wg_run_result *result);
};

struct sim_run_options {
    struct wg_moment
        *first_moment; /* gets its distances to the cluster's timers, or NULL */
    const struct sim_scenario *scenario;
    uint64_t seed;
    const char *output_dir;   /* exists; files of exporters are made anew here, NULL = none */
    bool record_choices;      /* writes <output_dir>/choices.txt */
    const char *choices_header; /* comment lines at its top, NULL = none */
    bool timeline;            /* writes <output_dir>/timeline.ndjson (timeline.h) */
    const struct wg_run_result *earlier; /* of the run that this one repeats, NULL = none */
    const struct sim_without *without; /* what it leaves out (without.h), NULL = nothing */
    bool coverage;            /* fills the result's coverage (coverage.h) */
    bool history;             /* writes <output_dir>/requests.ndjson (history.h) */
    bool only_failed;         /* these three are written only when the run has failed */
    const char *choices_path; /* replays these instead of the seed, NULL = none */
    const char *answers_path; /* takes what isolated exporters say from there (run_folder.h) */
    const char *record_path;  /* without `output_dir`: records it there, NULL = nowhere */
    const struct sim_run_folder *folder; /* set by sim_run itself */
    const struct sim_offered *sample;    /* likewise: the records of the scenario's `sample` */
    struct sim_offered *exported;        /* gets the records that exporters get, NULL = nobody */
    uint32_t env_flags;       /* enum wg_env_flag */
    FILE *trace;              /* the trace as text, NULL = none */
    const char *trace_filter; /* selects its readable form (trace_filter.h), NULL = numbers */
    FILE *drawn;              /* gets the sim_fault_options that the nemesis draws, NULL = none */
    struct sim_black_box *black_box; /* never NULL */
    const struct sim_session *session; /* NULL = nobody */
    bool perturb_memory;      /* fill fresh and freed memory with noise */
    const char *until;        /* where it stops (until.h), NULL = at its end */
    bool until_traps;         /* ... for a debugger, and may go on */
    bool is_validated;        /* the exporters are known to load and to accept their args */
    /* It only asks whether the first exporter gets stuck, and gives up early. A full run must
     * confirm the answer. */
    bool is_probe;
    bool brief;               /* no trickle of load after healing: for searching, not for proof */
};

/* A replay and the run that writes the sample log call no exporter of the user. */
static inline bool sim_run_counts_work(const struct sim_run_options *options) {
    return options->answers_path == NULL && options->exported == NULL;
}

#endif
