/* The test cases of `waggle test` that consist of one run each. */
#ifndef SIM_KIT_CASES_H
#define SIM_KIT_CASES_H

#include "sim/kit/target/conditions.h"
#include "sim/kit/target/plan.h"
#include "sim/scenario/histories.h"

/* What must be observable for a case to be checked. */
enum kit_requirement {
    KIT_REQUIRES_STORED,       /* nothing is lost: the stored records, or the sink's state */
    KIT_REQUIRES_CALLS,        /* only calls and acknowledgements */
    KIT_REQUIRES_ACKNOWLEDGED, /* the stored records at the moment of a kill */
    KIT_REQUIRES_STATE,        /* everything that the exporter writes */
    KIT_REQUIRES_CONTENT,      /* whole documents */
    KIT_REQUIRES_SYNCED,       /* the stored records, and a power loss that reaches them */
    KIT_REQUIRES_RESOURCES     /* memory, threads and descriptors */
};

/* Whether a case is run for an exporter. All-zero means that it is. */
struct kit_fit {
    enum kit_fit_kind {
        KIT_FITS,
        KIT_UNRELATED,      /* `n/a`, and on the card only if --only names it */
        KIT_NOT_APPLICABLE, /* `n/a` */
        KIT_UNTESTABLE      /* `not tested` */
    } kind;
    char reason[160];
    const char *option; /* KIT_UNTESTABLE: what would test it, or NULL */
};

/* Cases run by rising rank, and those without one follow in the order of their tables. `--quick`
 * runs the ranked ones. Rank a case by the defects that it finds and by its cost;
 * `script/bench --exporters` measures both. */
#define KIT_RANK_ALONE UINT32_MAX /* not in --quick, and only after all other runs have ended */
#define KIT_RANK_LAST (UINT32_MAX - 1) /* in --quick, but after the cases without a rank */

#define KIT_ARGUMENTS_CASE "arguments"

struct kit_case_result;
struct kit_part;
struct kit_reruns;
struct kit_test;
struct kit_trials;

/* A plain case needs only the first three members, `yaml` and a condition. */
/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
struct kit_case {
    const char *name, *expected;
    const char *limits; /* Markdown for the manual, or NULL */
    uint32_t rank;
    bool is_in_first_pass;    /* its rank then applies only if it fails */
    const struct kit_part *parts; /* of a mixed case (first_pass.h), or NULL */
    bool needs_new_processes; /* it neither reuses a program nor imitates its kill */
    bool is_slow_with_jar;    /* for what it finds, so the quick card of a JAR leaves it out */
    bool runs_beside_first;   /* its plan needs nothing from `steady`; only for a ranked case */

    /* YAML, which is parsed before it is used (document.h). Each may be NULL. */
    const char *cluster;   /* its keys; NULL = one broker */
    const char *workload;  /* the keys for arrivals, with `until`; NULL = a light load for 20 s */
    const char *workers;   /* the keys of the built-in workload's workers */
    const char *yaml;      /* more of a plan's `keys`. A `workload` there replaces the usual one */
    uint32_t histories;    /* a set (histories.h) that replaces the usual workload, or 0 */
    const char *neighbour; /* these two as in a plan */
    bool may_store_nothing;
    bool keeps_its_times;     /* else see kit_fit_times, if it has faults */
    bool needs_full_load;     /* else see kit_case_is_light */
    bool needs_built_in_load; /* also with --workload own; `records` implies it */
    json_t *(*records)(const struct kit_target *target);

    struct kit_condition conditions[KIT_CONDITIONS_MAX]; /* at least one */
    enum kit_requirement requirement;
    uint32_t capability; /* WG_EXPORTER_CAN_ bit that the version must have, or 0 */

    /* The case's own functions, in the order of their use. Each may be NULL. */

    struct kit_fit (*applies)(const struct kit_target *target);
    const char *needs; /* what `applies` requires, for the manual */
    /* Replaces the single run with others. The functions below are then not used. */
    void (*plan_runs)(struct kit_test *test, struct kit_trials *trials);
    /* These return the members of a plan with the same names; `keys` replaces kit_case_keys. */
    const json_t *(*exporter)(const struct kit_target *target);
    json_t *(*keys)(const struct kit_case *test, const struct kit_target *target);
    /* Sets the verdict of a run without a failure in place of kit_decide. */
    void (*decide)(struct kit_case_result *result, const struct kit_case *test,
                   const struct kit_target *target);
    /* Whether another run may decide the case if `run` does not. `next` is a copy of the row with
     * the next `round`, and may be changed. It is asked more than once about the same run. */
    bool (*next_run)(struct kit_case *next, const struct kit_target *target,
                     const struct wg_run_result *run);
    uint32_t round; /* how many runs came before; 0 in the tables */
    bool waits_for_ack; /* its fault does, from its time on; false in the tables */
    uint32_t instances; /* that `next_run` has chosen, for `keys`; 0 in the tables */
    /* After a failure: may find a better explanation with `reruns`. */
    void (*diagnose)(struct kit_test *test, const struct kit_case *failed,
                     struct kit_case_result *result, const struct kit_reruns *reruns);
};

/* The cases of one file, which are one section of the manual. */
struct kit_case_table {
    const char *title;
    const struct kit_case *rows;
    uint32_t count;
};
extern const struct kit_case_table kit_broker_cases, kit_sink_cases, kit_time_cases;
extern const struct kit_case_table kit_entity_cases, kit_contract_cases, kit_drawn_cases;
extern const struct kit_case_table kit_baseline_cases, kit_history_cases, kit_size_cases;
extern const struct kit_case_table kit_mixed_cases;
extern const struct kit_case_table *const kit_case_tables[]; /* ends with NULL */

/* Over all tables. The first one has no faults. */
uint32_t kit_case_count(void);
const struct kit_case *kit_case_at(uint32_t index);
/* NULL if it is an enumerated case, or none. */
const struct kit_case *kit_case_named(const char *name);
struct kit_fit kit_case_fit(const struct kit_case *test, const struct kit_target *target);
/* Whether the case gets fewer instances than it names, because each record costs real time. If that
 * run decides nothing, one with `needs_full_load` follows. */
bool kit_case_is_light(const struct kit_case *test, const struct kit_target *target);
/* Its `yaml` as data, or NULL. */
const json_t *kit_case_yaml(const struct kit_case *test);
/* Its first fault if that is a `service.*`, or NULL. The case exists only where that fits. */
const char *kit_case_service_fault(const struct kit_case *test);
/* Whether its fault may have come before the exporter had sent anything, in `run`. */
bool kit_case_came_too_early(const struct kit_case *test, const struct kit_target *target,
                             const struct wg_run_result *run);
struct kit_plan kit_case_plan(const struct kit_case *test, const struct kit_target *target);

/* --- for a case's own functions --------------------------------------------------------------- */

#define KIT_INSTANCES_MAX 20000u /* a case with more would take too long */
#define KIT_NO_SUCH_SERVICE "its sink is no simulated service with this fault"

/* KIT_FITS if `is_met`. */
struct kit_fit kit_require(bool is_met, enum kit_fit_kind otherwise, const char *reason);
struct kit_fit kit_unless_leaks_are_ignored(const struct kit_target *target);

/* A plan's `keys`, from the members `cluster`, `workload`, `workers`, `histories` and `yaml`. */
json_t *kit_case_keys(const struct kit_case *test, const struct kit_target *target);

/* How many records of `steady` the exporter stored. */
uint64_t kit_records_kept(const struct kit_target *target);
/* How many instances give it a few hundred records to store. */
uint64_t kit_enough_instances(const struct kit_target *target);
/* The scenario's `maxBacklog` that stands for --max-backlog. */
uint64_t kit_backlog_limit(const struct kit_target *target);

/* By default, the built-in workers stop polling, and so writing records, soon after the load. */
#define KIT_PATIENT_WORKERS "timeout: 30s"
#define KIT_ONE_BROKER "brokers: 1, replicationFactor: 1"
/* Those of the cases `rejections` and `every-element`. */
#define KIT_FAILURE_HISTORIES (SIM_HISTORY(REJECTIONS) | SIM_HISTORY(BAN) | SIM_HISTORY(INCIDENTS))
#define KIT_ELEMENT_HISTORIES                                                                      \
    (SIM_ALL_HISTORIES & ~(KIT_FAILURE_HISTORIES | SIM_HISTORY(VERSIONS) | SIM_HISTORY(NEW_YEAR)))
/* A short log in which entities are created, changed and deleted. */
#define KIT_ENTITY_HISTORIES                                                                       \
    (SIM_HISTORY(VERSIONS) | SIM_HISTORY(CANCELLATION) | SIM_HISTORY(CALLS))
#define KIT_HISTORY_CLUSTER(count) KIT_ONE_BROKER ", deployments: distributed, partitions: " count

#endif
