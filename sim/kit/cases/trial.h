/* The state of a card or a search, and the runs that a test case asks the scheduler for. */
#ifndef SIM_KIT_CASES_TRIAL_H
#define SIM_KIT_CASES_TRIAL_H

#include "sim/kit/cases/card_results.h"
#include "sim/kit/target/command.h"
#include "sim/sweep/progress.h"

/* One `waggle test`, or one `waggle fuzz`, whose card stays empty. */
struct kit_test {
    struct kit_command *command;
    struct kit_card card;
    const char *page;                  /* the path of the card's page */
    const struct cli_job *steady;      /* while the other cases run, or NULL */
    const struct kit_case *early_case; /* that has had its turn right after `steady`, or NULL */
    struct kit_early_run *early_runs;  /* see early_runs.h */
    bool is_search;                    /* the fuzzer's, which has time to shrink its one finding */
    struct wg_notices notices;         /* of the runs of that search */
    uint32_t printed;                  /* results so far */
    uint32_t hangs;
    uint32_t confirmations, shrink_runs;
    bool has_announced;    /* a failure that was not confirmed yet */
    uint32_t bad_inputs;   /* consecutive runs that a user's command or setting has ended */
    /* The first case that saw no timeout of a TCP client, or NULL. */
    const struct kit_case_result *saw_no_timeout;
    char *bypass;                 /* how the exporter bypasses its TCP proxy, or NULL */
    bool has_failure;             /* among the results that were shown */
    struct cli_progress progress; /* its total is 0 until all runs are known */
    uint64_t runs_done;           /* of that total */
    json_t *shard;                /* the contents of its file (shards/shard.h), or NULL */
    int messages;                 /* standard error, which runs redirect */
};

/* One run. */
struct kit_trial {
    struct cli_job job;
    uint64_t index;                  /* among the runs of its case */
    bool may_reuse;                  /* processes, when it was made */
    struct wg_run_result repetition; /* if it is flaky: one that passed */
};

/* The runs of one case. */
struct kit_trials {
    struct kit_case_result *result; /* is shown after the last run; NULL = it is no case */
    uint64_t count;
    uint64_t optional;   /* this many are usually left out */
    bool is_early;       /* see early_runs.h */
    int64_t deadline_ns; /* no further run starts after it; 0 = none */
    /* Whether the next run depends on one that has not been taken. May be NULL. */
    bool (*must_wait)(const struct kit_trials *trials);
    /* Makes the job, or hands over one that is done. false: this run is left out. */
    bool (*make)(struct kit_test *test, const struct kit_trials *trials, struct kit_trial *trial);
    /* Told of each run in their order; may move its job away. Returns whether to continue. */
    bool (*take)(struct kit_test *test, const struct kit_trials *trials, struct kit_trial *trial);
    /* Whether taking it will start other runs although it has not failed. The workers must
     * then stop first. May be NULL. */
    bool (*starts_more)(const struct kit_test *test, const struct kit_trials *trials,
                        const struct kit_trial *trial);
    /* Called after the last `take`, unless the card was cut short before. May be NULL. */
    void (*end)(struct kit_test *test, const struct kit_trials *trials);
    void (*release)(void *ctx); /* at the end of the card; may be NULL */
    const void *subject;
    void *ctx;
};
static inline uint64_t kit_expected_runs(const struct kit_trials *trials) {
    return trials->count - trials->optional;
}

struct kit_variant {
    const char *yaml, *suffix;
    bool (*is_better)(const struct wg_result_violation *violation);
};

/* The scheduler passes these to a case's `diagnose`. */
struct kit_reruns {
    /* Runs a failed case again with other `yaml`, as NAME-SUFFIX. If that fails too and `is_better`
     * (NULL = always), this run replaces that of the result, and it returns true. */
    bool (*try_variant)(struct kit_test *test, const struct kit_case *failed,
                        struct kit_variant variant, struct kit_case_result *result);
    /* Runs a changed copy of the case, whose verdict replaces that of the result. */
    void (*run_instead)(struct kit_test *test, const struct kit_case *changed,
                        struct kit_case_result *result);
};

#endif
