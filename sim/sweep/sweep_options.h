/* What a sweep was asked to do. */
#ifndef SIM_CLI_SWEEP_OPTIONS_H
#define SIM_CLI_SWEEP_OPTIONS_H

#include "sim/base/exit_codes.h"
#include "sim/sweep/causes.h"
#include "sim/sweep/selection.h"
#include "sim/sweep/sweep.h"

#define CLI_PATHS_MAX 4096
#define CLI_REPORTERS_MAX 16
#define CLI_REPORTER_FORMS "junit=F|json=F|md=F|csv=F|html=F|github"
#define CLI_INDEX_MAX UINT64_C(1000000000) /* of seeds and shards */

enum cli_format { CLI_HUMAN, CLI_JSON, CLI_NDJSON };
enum cli_profile { CLI_DEMO, CLI_CI, CLI_NIGHTLY };
enum cli_seed_source { CLI_SEEDS_OF_PROFILE, CLI_SEEDS_BY_INDEX, CLI_SEED_LITERAL };

enum cli_reporter_kind { CLI_JUNIT, CLI_JSON_FILE, CLI_MARKDOWN, CLI_CSV, CLI_HTML, CLI_GITHUB };

struct cli_reporter {
    uint32_t kind;    /* enum cli_reporter_kind */
    const char *path; /* NULL for GITHUB */
};

struct cli_run_arguments {
    const char *paths[CLI_PATHS_MAX];
    uint32_t path_count;
    uint32_t seed_source;              /* enum cli_seed_source */
    uint64_t seed;                     /* literal */
    uint64_t first_index, last_index;  /* of the seeds of each scenario */
    uint64_t index_offset;             /* added to every index; at most CLI_INDEX_MAX */
    uint32_t profile;                  /* enum cli_profile */
    uint32_t jobs;
    uint64_t shard, shards;            /* shard from 1; shards 1 = everything */
    uint32_t max_fail;
    int64_t time_budget_ns, run_timeout_ns;
    uint32_t format;                   /* enum cli_format */
    struct cli_reporter reporters[CLI_REPORTERS_MAX];
    uint32_t reporter_count;
    bool no_foreign_code, quiet;
    const char *out;
    uint32_t shortcuts_off; /* flags, see sim/world/shortcuts.h */
    bool perturb, twice;
    bool all_timelines; /* else only of failed runs */
    bool history;       /* of all runs; else only of failed ones */
    bool keep_storage; /* of exporters, also of runs that passed */
    bool coverage;
    bool require_reached, require_complete, fail_on_warning, list_unreached, list_limits;
    bool resume;
    bool debug;
    uint32_t retries;        /* of each red run */
    uint32_t repeat_percent; /* of the green ones */
    int64_t shrink_ns;       /* 0 = nothing is shrunk */
    bool shrink_asked;       /* then that time comes on top of the budget */
    enum cli_why why;
    bool assertions_report; /* else a failed engine assertion ends the run */
    const char *live_step;  /* worker_process.h */
    int live_socket;
    int client_socket;     /* sweep.h */
    uint32_t waived_kinds; /* reports/report.h */
    const struct cli_drawer *drawer; /* of `waggle swarm`, or NULL */
};

#endif
