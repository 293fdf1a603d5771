/* From a test case to the plan of its run. */
#include "sim/kit/cases.h"

#include "sim/base/capabilities.h"
#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/isolation/memory_growth.h"
#include "sim/kit/own_load.h"
#include "sim/kit/text_stream.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"
#include "sim/world/spec/storage.h"

#include <inttypes.h>

#define USUAL_LOAD "failures: 20%"
#define SHORT_LOAD USUAL_LOAD ", workers: { timeout: 1s }"
#define MANY_INCIDENTS "failures: 50%" /* for an exporter that accepts only those */
#define FLOOD_SECONDS 50u
#define FLOOD_INSTANCES_MAX 20000u
#define GROWTH_MINUTES 2u /* so that an exporter that flushes every 10 s can be measured */
#define GROWTH_STEP 4u

/* An exporter shows that it uses these when it is configured. */
#define DECLARED                                                                                   \
    (WG_EXPORTER_CAN_ACCEPT_INTENT | WG_EXPORTER_CAN_ACCEPT_RECORD | WG_EXPORTER_CAN_PURGE |       \
     WG_EXPORTER_CAN_STRICT_ARGS)

uint32_t kit_case_count(void) {
    return kit_broker_case_count + kit_sink_case_count + kit_time_case_count +
           kit_contract_case_count;
}

const struct kit_case *kit_case_at(uint32_t index) {
    if (index < kit_broker_case_count) {
        return &kit_broker_cases[index];
    }
    index -= kit_broker_case_count;
    if (index < kit_sink_case_count) {
        return &kit_sink_cases[index];
    }
    index -= kit_sink_case_count;
    return index < kit_time_case_count ? &kit_time_cases[index]
                                       : &kit_contract_cases[index - kit_time_case_count];
}

static bool version_has(const struct kit_target *target, uint32_t capability) {
    return (capability & ~sim_contract_of_version(target->source->cluster.version)) == 0;
}

char *kit_case_unused(const struct kit_case *test, const struct kit_target *target) {
    if (test->yaml_without_threads != NULL && !kit_target_is_jar(target)) {
        return cli_text("the exporter is not a JAR");
    }
    if (test->capability == 0) {
        return NULL;
    }
    const char *name = sim_capability_names[__builtin_ctz(test->capability)];
    if (!version_has(target, test->capability)) {
        return cli_text("Zeebe %s has no %s; --zeebe-version %s tests it",
                        kit_target_version(target), name, sim_contract_since(test->capability));
    }
    if ((test->capability & DECLARED & ~target->traits.capabilities) == 0) {
        return NULL;
    }
    return cli_text("the exporter does not use %s%s", name,
                    test->capability == WG_EXPORTER_CAN_PURGE
                        ? ": what it has stored outlives a cluster purge, and positions then recur"
                        : "");
}

bool kit_case_fits(const struct kit_case *test, const struct kit_target *target) {
    if (test->records != NULL && target->log_only) {
        return false;
    }
    if (!version_has(target, test->capability & ~target->traits.capabilities)) {
        return false;
    }
    if (test->yaml_without_threads != NULL && !kit_target_is_jar(target)) {
        return false;
    }
    if (test->needs_own_database &&
        (target->exporter->database == NULL || sim_shares_database(target->exporter))) {
        return false;
    }
    if (test->growth_records > 0 && target->exporter->program_json == NULL) {
        return false;
    }
    if (test->must_get_through && target->exporter->service == 0) {
        return false; /* only a simulated service counts its records */
    }
    return test->service_fault == NULL || kit_target_fits_fault(target, test->service_fault);
}

static void put_built_in_load(const char *load, const char *keys, FILE *out) {
    fprintf(out, "workload: [{ process: one-task, %s, %s, variables: 16B, trickle: 4s }]\n", load,
            keys);
}

static const char *or_default(const char *load) {
    return load == NULL ? "rate: 2/s, until: 20s" : load;
}

void kit_put_setting(const struct kit_target *target, const char *cluster, const char *load,
                     bool is_short, FILE *out) {
    kit_put_cluster(target, cluster, out);
    if (target->workload != NULL) {
        kit_put_own_load(target, or_default(load), out);
    } else {
        put_built_in_load(or_default(load), is_short ? SHORT_LOAD : USUAL_LOAD, out);
    }
}

/* Of the records of the fault-free run. */
static uint64_t records_kept(const struct kit_target *target) {
    uint64_t left_out = target->steady_skipped;
    return target->steady_records > left_out ? target->steady_records - left_out : 0;
}

/* How many records the exporter must be offered to keep `kept` of them. */
static uint64_t records_for(const struct kit_target *target, uint64_t kept) {
    return records_kept(target) == 0 ? kept : kept * target->steady_records / records_kept(target);
}

bool kit_is_flood(const struct kit_target *target, uint64_t instances) {
    return records_kept(target) > 0 &&
           instances * records_kept(target) > target->max_backlog * target->steady_instances;
}

/* `maxBacklog` also counts records that it ignores inside `export`, so it is raised by those. */
static uint64_t backlog_limit(const struct kit_target *target) {
    uint64_t most = target->max_backlog, kept = records_kept(target);
    return most + (kept == 0 ? 0 : most * target->steady_unselected / kept);
}

/* Offers a quarter more than the exporter may buffer, unless that would take too many instances. */
static void put_flood(const struct kit_target *target, const char *cluster, FILE *out) {
    uint64_t most = target->max_backlog;
    uint64_t instances = kit_instances_for(target, records_for(target, most + most / 4));
    bool is_feasible = instances <= FLOOD_INSTANCES_MAX;
    char load[80];
    snprintf(load, sizeof load, "rate: %" PRIu64 "/s, until: %us",
             is_feasible ? instances / FLOOD_SECONDS + 1 : 1, FLOOD_SECONDS);
    kit_put_setting(target, cluster, load, false, out);
    if (is_feasible) {
        fprintf(out, "maxBacklog: %" PRIu64 "\n", backlog_limit(target));
    }
}

uint64_t kit_more_growth_records(const struct kit_case *test, const struct kit_target *target) {
    uint64_t enough = SIM_GROWTH_KEPT_FACTOR * backlog_limit(target) * 3 / 2;
    uint64_t next = GROWTH_STEP * test->growth_records;
    next = 2 * next > enough ? enough : next;
    bool is_feasible = kit_instances_for(target, next) <= FLOOD_INSTANCES_MAX;
    return next > test->growth_records && is_feasible ? next : 0;
}

static void put_growth(const struct kit_case *test, const struct kit_target *target, FILE *out) {
    uint64_t instances = kit_instances_for(target, test->growth_records);
    char load[80];
    snprintf(load, sizeof load, "rate: %" PRIu64 "/m, until: %um",
             instances <= FLOOD_INSTANCES_MAX ? instances / GROWTH_MINUTES + 1 : 1, GROWTH_MINUTES);
    kit_put_setting(target, test->cluster, load, true, out);
    fprintf(out, "leaks: check\nmaxBacklog: %" PRIu64 "\n", backlog_limit(target));
}

struct kit_plan kit_case_plan(const struct kit_case *test, const struct kit_target *target) {
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    /* The long load after healing lets logs be compacted, and generated records find a place. */
    bool is_brief = test != kit_case_at(0) && test->records == NULL;
    if (test->floods) {
        put_flood(target, test->cluster, out);
    } else if (test->whole_load != NULL) {
        kit_put_cluster(target, test->cluster, out);
        fputs(test->whole_load, out);
    } else if (test->growth_records > 0) {
        put_growth(test, target, out);
    } else if (test->records != NULL || test->needs_built_in_load) {
        kit_put_cluster(target, test->cluster, out);
        put_built_in_load(or_default(test->workload),
                          test->records == NULL ? USUAL_LOAD : MANY_INCIDENTS, out);
    } else if (test->workers != NULL && target->workload == NULL) {
        char *keys = cli_text("%s, workers: { %s }", USUAL_LOAD, test->workers);
        kit_put_cluster(target, test->cluster, out);
        put_built_in_load(or_default(test->workload), keys, out);
        free(keys);
    } else {
        kit_put_setting(target, test->cluster, test->workload, is_brief, out);
    }
    fputs(is_brief ? "verify: brief\n" : "", out);
    fputs(test->yaml == NULL ? "" : test->yaml, out);
    if (test->yaml_for_services != NULL && target->exporter->service != 0) {
        fputs(test->yaml_for_services, out);
    }
    return (struct kit_plan){
        .yaml = kit_text_close(&text),
        .neighbour = test->neighbour,
        .records = test->records == NULL ? NULL : test->records(target),
        .checks_leaks = test->claim == KIT_CLAIM_RESOURCES && target->checks_leaks};
}
