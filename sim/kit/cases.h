/* The test cases of `waggle plugin test` that consist of one run each. */
#ifndef SIM_KIT_CASES_H
#define SIM_KIT_CASES_H

#include "sim/kit/conditions.h"
#include "sim/kit/plan.h"

/* What must be observable for a case to be checked. */
enum kit_claim {
    KIT_CLAIM_STORED,       /* nothing is lost: the stored records, or the sink's state */
    KIT_CLAIM_CALLS,        /* only calls and acknowledgements */
    KIT_CLAIM_ACKNOWLEDGED, /* the stored records at the moment of a kill */
    KIT_CLAIM_STATE,        /* everything that the exporter writes */
    KIT_CLAIM_CONTENT,      /* whole documents */
    KIT_CLAIM_SYNCED,       /* the stored records, and a power loss that reaches them */
    KIT_CLAIM_RESOURCES     /* memory, threads and descriptors */
};

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
struct kit_case {
    const char *name, *expected, *advice;
    const char *cluster;  /* its keys; NULL = one broker */
    const char *workload; /* its keys; NULL = a light one for 20 s */
    const char *workers;  /* the keys of the built-in workload's workers, or NULL */
    const char *whole_load; /* YAML of processes and workload in place of these two, or NULL */
    const char *yaml;     /* faults and steps, or NULL; as in a plan, and `neighbour` too */
    /* Replaces `yaml` in a second run, which shows whether an excessive backlog was lost. */
    const char *yaml_with_recovery;
    /* Only if the instances run on threads, which needs a JAR. Replaces `yaml` in a second run,
     * which shows whether a failure needs the threads. */
    const char *yaml_without_threads;
    const char *yaml_for_services; /* follows `yaml` if the sink is a simulated service */
    /* Replaces `yaml` in a second run if the first one met only the first of two conditions. The
     * second run needs only the other. */
    const char *yaml_if_unmet;
    const char *neighbour;
    json_t *(*records)(const struct kit_target *target);
    struct kit_condition conditions[KIT_CONDITIONS_MAX]; /* at least one */
    enum kit_claim claim;
    /* The case exists only for exporters whose service or `sink.url` this fault fits. */
    const char *service_fault;
    uint32_t capability; /* WG_EXPORTER_CAN_ bit that the version must have, or 0 */
    bool needs_built_in_load;
    bool compares_entities; /* between reference runs, which simulated services do not have */
    bool needs_own_database; /* it exists only if each run gets one */
    bool needs_simulated_sink;
    bool not_for_files; /* its fault has no counterpart for files */
    bool must_get_through; /* retrying is no failure here, but it does not show the claim either */
    /* The case is about the memory of a program or a JAR, and offers it so many records. */
    uint64_t growth_records;
    bool floods;        /* offers more records than --max-backlog */
};

/* The first one has no faults. */
uint32_t kit_case_count(void);
const struct kit_case *kit_case_at(uint32_t index);
bool kit_case_fits(const struct kit_case *test, const struct kit_target *target);
/* Why a case with a capability, or for JARs, need not be run, to be freed; NULL = it must. */
char *kit_case_unused(const struct kit_case *test, const struct kit_target *target);
/* The YAML of cluster and workload. `cluster` and `load` are keys; NULL = the defaults.
 * `is_short`: the built-in workers stop polling, and so writing records, soon after the load. */
void kit_put_setting(const struct kit_target *target, const char *cluster, const char *load,
                     bool is_short, FILE *out);
/* Whether so many process instances give the exporter more to store than it may buffer. */
bool kit_is_flood(const struct kit_target *target, uint64_t instances);
/* growth_records for the next run, if memory was still growing in this one; 0 = there is none. */
uint64_t kit_more_growth_records(const struct kit_case *test, const struct kit_target *target);
struct kit_plan kit_case_plan(const struct kit_case *test, const struct kit_target *target);

/* The tables: broker_cases.c, sink_cases.c, time_cases.c and contract_cases.c. */
extern const struct kit_case kit_broker_cases[], kit_sink_cases[], kit_contract_cases[];
extern const struct kit_case kit_time_cases[];
extern const uint32_t kit_time_case_count;
extern const uint32_t kit_broker_case_count, kit_sink_case_count, kit_contract_case_count;

#define KIT_ONE_BROKER "brokers: 1, replicationFactor: 1"
/* Processes and a workload with versions, a deletion, incidents and a cancellation. */
extern const char kit_history[];
#define KIT_HISTORY_CLUSTER(count) KIT_ONE_BROKER ", deployments: distributed, partitions: " count

#endif
