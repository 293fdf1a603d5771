/* From a test case to the plan of its run. */
#include "sim/kit/cases/cases.h"

#include "sim/base/capabilities.h"
#include "sim/exporter_host/contract.h"
#include "sim/kit/cases/first_pass.h"
#include "sim/kit/target/own_load.h"

#include <string.h>
#include <sys/param.h>

#define USUAL_RATE "2/s"

enum { USUAL_INSTANCES = 40, FEWEST_INSTANCES = 8, ENOUGH_RECORDS = 250 }; /* in 20 s */

/* An exporter shows that it uses these when it is configured. */
#define DECLARED                                                                                   \
    (WG_EXPORTER_CAN_ACCEPT_INTENT | WG_EXPORTER_CAN_ACCEPT_RECORD | WG_EXPORTER_CAN_PURGE |       \
     WG_EXPORTER_CAN_STRICT_ARGS)

const struct kit_case_table *const kit_case_tables[] = {
    &kit_broker_cases,   &kit_history_cases, &kit_entity_cases,   &kit_sink_cases,
    &kit_size_cases,     &kit_time_cases,    &kit_contract_cases, &kit_drawn_cases,
    &kit_baseline_cases, &kit_mixed_cases,   NULL};

uint32_t kit_case_count(void) {
    uint32_t count = 0;
    for (const struct kit_case_table *const *table = kit_case_tables; *table != NULL; table++) {
        count += (*table)->count;
    }
    return count;
}

const struct kit_case *kit_case_at(uint32_t index) {
    const struct kit_case_table *const *table = kit_case_tables;
    for (; table[1] != NULL && index >= (*table)->count; table++) {
        index -= (*table)->count;
    }
    return &(*table)->rows[index];
}

const struct kit_case *kit_case_named(const char *name) {
    for (uint32_t i = 0; i < kit_case_count(); i++) {
        if (strcmp(kit_case_at(i)->name, name) == 0) {
            return kit_case_at(i);
        }
    }
    return NULL;
}

struct kit_fit kit_require(bool is_met, enum kit_fit_kind otherwise, const char *reason) {
    struct kit_fit fit = {.kind = is_met ? KIT_FITS : otherwise};
    snprintf(fit.reason, sizeof fit.reason, "%s", reason);
    return fit;
}

struct kit_fit kit_unless_leaks_are_ignored(const struct kit_target *target) {
    return kit_require(!target->ignores_leaks, KIT_NOT_APPLICABLE,
                       "switched off by --leaks ignore");
}

static bool version_has(const struct kit_target *target, uint32_t capability) {
    return (capability & ~sim_contract_of_version(target->source->cluster.version)) == 0;
}

static struct kit_fit fit_of_capability(uint32_t capability, const struct kit_target *target) {
    const char *name = sim_capability_names[__builtin_ctz(capability)];
    bool is_declared = (capability & target->traits.capabilities) != 0;
    struct kit_fit fit = {0};
    if (!version_has(target, capability)) {
        fit.kind = is_declared ? KIT_NOT_APPLICABLE : KIT_UNRELATED;
        snprintf(fit.reason, sizeof fit.reason, "Zeebe %s has no %s; --zeebe-version %s tests it",
                 kit_target_version(target), name, sim_contract_since(capability));
    } else if ((capability & DECLARED) != 0 && !is_declared) {
        fit.kind = KIT_NOT_APPLICABLE;
        snprintf(fit.reason, sizeof fit.reason, "the exporter does not use %s%s", name,
                 capability == WG_EXPORTER_CAN_PURGE
                     ? ": what it has stored outlives a cluster purge, and positions then recur"
                     : "");
    }
    return fit;
}

struct kit_fit kit_case_fit(const struct kit_case *test, const struct kit_target *target) {
    if (test->parts != NULL) {
        return kit_mixed_fit(test, target);
    }
    struct kit_fit fit = kit_require(test->records == NULL || !target->log_only, KIT_UNRELATED,
                                     "the exporter gets no generated records");
    if (fit.kind == KIT_FITS && kit_case_service_fault(test) != NULL) {
        fit = kit_require(kit_target_fits_fault(target, kit_case_service_fault(test)),
                          KIT_UNRELATED, KIT_NO_SUCH_SERVICE);
    }
    if (fit.kind == KIT_FITS && test->capability != 0) {
        fit = fit_of_capability(test->capability, target);
    }
    return fit.kind == KIT_FITS && test->applies != NULL ? test->applies(target) : fit;
}

uint64_t kit_records_kept(const struct kit_target *target) {
    uint64_t left_out = target->steady_skipped;
    return target->steady_records > left_out ? target->steady_records - left_out : 0;
}

/* `maxBacklog` also counts records that it ignores inside `export`, so it is raised by those. */
uint64_t kit_backlog_limit(const struct kit_target *target) {
    uint64_t most = target->max_backlog, kept = kit_records_kept(target);
    return most + (kept == 0 ? 0 : most * target->steady_unselected / kept);
}

const json_t *kit_case_yaml(const struct kit_case *test) {
    return test->yaml == NULL ? NULL : kit_literal("%s", test->yaml);
}

const char *kit_case_service_fault(const struct kit_case *test) {
    const char *first = kit_text_in(kit_entry(kit_case_yaml(test), "faults", 0), "fault");
    return strncmp(first, "service.", strlen("service.")) == 0 ? first : NULL;
}

static const char *arrivals_of(const struct kit_case *test) {
    return test->workload == NULL ? "rate: " USUAL_RATE ", until: 20s" : test->workload;
}

static json_t *cluster_of(const struct kit_case *test, const struct kit_target *target) {
    json_t *cluster = kit_keys("%s, distributionInterval: 2s",
                               test->cluster == NULL ? KIT_ONE_BROKER : test->cluster);
    /* A case that sets `deployments` brings its own load. */
    if (target->workload != NULL && json_object_get(cluster, "deployments") == NULL) {
        kit_fit_cluster_to_own_load(cluster, target);
    }
    return cluster;
}

static void add_load(json_t *keys, const struct kit_case *test, const struct kit_target *target) {
    bool is_built_in = test->needs_built_in_load || test->records != NULL;
    if (target->workload != NULL && !is_built_in) {
        kit_add_own_load(keys, target, arrivals_of(test));
        return;
    }
    const char *workers = is_built_in ? KIT_PATIENT_WORKERS : "timeout: 1s";
    unsigned failures = test->records != NULL ? 50 : 20; /* some exporters accept only incidents */
    KIT_ADD(keys, "workload",
            "process: one-task, %s, failures: %u%%, workers: { %s }, variables: 16B, "
            "trickle: 4s",
            arrivals_of(test), failures, test->workers != NULL ? test->workers : workers);
}

json_t *kit_case_keys(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = json_pack("{soss}", "cluster", cluster_of(test, target), "verify", "brief");
    if (test->histories != 0) {
        struct text yaml = {0};
        sim_histories_write(test->histories, target->source->cluster.version, &yaml);
        kit_merge(keys, kit_parse(text_terminate(&yaml)));
        text_free(&yaml);
    } else if (json_object_get(kit_case_yaml(test), "workload") == NULL) {
        add_load(keys, test, target);
    }
    return kit_merge(keys, json_deep_copy(kit_case_yaml(test)));
}

uint64_t kit_enough_instances(const struct kit_target *target) {
    uint64_t kept = kit_records_kept(target);
    uint64_t count =
        kept == 0 ? USUAL_INSTANCES
                  : kit_instances_for(target, ENOUGH_RECORDS * target->steady_records / kept);
    return MAX(count, FEWEST_INSTANCES);
}

static bool has_usual_rate(const struct kit_case *test) {
    return test->keys == NULL && test->histories == 0 &&
           json_object_get(kit_case_yaml(test), "workload") == NULL &&
           strcmp(kit_text_in(kit_literal("{ %s }", arrivals_of(test)), "rate"), USUAL_RATE) == 0;
}

bool kit_case_is_light(const struct kit_case *test, const struct kit_target *target) {
    return !test->needs_full_load && (target->has_external_storage || target->is_slow) &&
           kit_target_can_repeat(target) && has_usual_rate(test) &&
           kit_enough_instances(target) < USUAL_INSTANCES;
}

/* Generated records replace the first ones of the log, and some of those must be left. */
static unsigned light_instances(const struct kit_target *target, const json_t *generated) {
    uint64_t for_room = kit_instances_for(target, json_array_size(generated) * 5 / 4);
    return (unsigned)MAX(kit_enough_instances(target), MIN(for_room, USUAL_INSTANCES));
}

bool kit_case_came_too_early(const struct kit_case *test, const struct kit_target *target,
                             const struct wg_run_result *run) {
    const struct kit_condition *unmet = kit_first_unmet(test->conditions, target, run);
    const json_t *faults = json_object_get(kit_case_yaml(test), "faults");
    return unmet != NULL && unmet->otherwise != NULL && !unmet->is_optional &&
           !test->waits_for_ack && test->keys == NULL && json_array_size(faults) == 1 &&
           json_object_get(json_array_get(faults, 0), "at") != NULL;
}

static void wait_for_ack(json_t *fault) {
    KIT_SET(fault, "after: { event: exporter.ack, from: %s }", kit_text_in(fault, "at"));
    json_object_del(fault, "at");
}

struct kit_plan kit_case_plan(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = (test->keys != NULL ? test->keys : kit_case_keys)(test, target);
    if (test->waits_for_ack) {
        wait_for_ack(kit_entry(keys, "faults", 0));
    }
    json_t *records = test->parts != NULL     ? kit_mixed_records(test, target)
                      : test->records != NULL ? test->records(target)
                                              : NULL;
    if (kit_case_is_light(test, target)) {
        for (size_t i = 0; kit_entry(keys, "workload", i) != NULL; i++) {
            KIT_SET(kit_entry(keys, "workload", i), "rate: %u/m",
                    3 * light_instances(target, records));
        }
    } else if (test->records != NULL) {
        KIT_SET(keys, "verify: full"); /* they find a place in the long load after healing */
    }
    return (struct kit_plan){
        .keys = keys,
        .exporter = test->exporter == NULL ? NULL : test->exporter(target),
        .neighbour = test->neighbour,
        .may_store_nothing = test->may_store_nothing,
        .records = records,
        .follows_flushes = !test->keeps_its_times && test->exporter == NULL &&
                           test->histories == 0 && json_object_get(keys, "faults") != NULL &&
                           strcmp(kit_text_in(keys, "verify"), "brief") == 0,
        .checks_leaks = test->requirement == KIT_REQUIRES_RESOURCES && target->checks_leaks};
}
