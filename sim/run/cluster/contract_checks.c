/* See contract_checks.h. The brokers' exporters have been killed, so the host starts once more. */
#include "sim/run/cluster/contract_checks.h"

#include "sim/exporter_host/purge.h"
#include "sim/exporter_host/strict_args.h"
#include "sim/run/cluster/cluster.h"

static void check_exporter(struct sim_cluster *c, uint32_t exporter) {
    int64_t wall_ms = sim_cluster_wall_ms(c);
    if (c->scenario->contract_check == SIM_CHECK_PURGE) {
        enum sim_purge_outcome outcome = sim_plugin_purge(c->port, 0, exporter, wall_ms);
        const char *excuse = sim_purge_excuse(outcome);
        sim_judges_not_checked_because(c->judges, sim_purge_excuse_code(outcome), (int32_t)exporter,
                                       excuse, excuse != NULL);
        return;
    }
    const char *excuse = sim_plugin_check_strict_args(c->port, 0, exporter, wall_ms);
    sim_judges_not_checked_because(
        c->judges, SIM_UNCHECKED_CONTRACT_UNCHECKED, (int32_t)exporter, excuse, excuse != NULL);
}

static void note_unknown_growth(struct sim_cluster *c) {
    for (uint32_t i = 0; c->scenario->checks_leaks != 0 && i < c->scenario->exporter_count; i++) {
        enum sim_growth_verdict verdict = sim_plugin_port_growth(c->port, i).verdict;
        bool is_unknown = verdict == SIM_GROWTH_UNMEASURED || verdict == SIM_GROWTH_RISING;
        sim_judges_not_checked_because(
            c->judges, SIM_UNCHECKED_UNKNOWN_GROWTH, (int32_t)i,
            verdict == SIM_GROWTH_RISING
                ? "its memory was still growing, which may be a leak"
                : "its memory was not measured over enough records",
            is_unknown && c->scenario->exporters[i].program_json != NULL);
    }
}

static void note_sequential_exporters(struct sim_cluster *c) {
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        sim_judges_not_checked_because(
            c->judges, SIM_UNCHECKED_CONTRACT_UNCHECKED, (int32_t)i,
            "only the instances of a JAR can run on parallel threads",
            c->scenario->exporters[i].bound_args_json == NULL);
    }
}

void sim_contract_checks_finish(struct sim_cluster *c) {
    uint32_t check = c->scenario->contract_check;
    note_unknown_growth(c);
    if (check == SIM_CHECK_CONCURRENCY) {
        note_sequential_exporters(c);
    }
    if (check != SIM_CHECK_PURGE && check != SIM_CHECK_STRICT_CONFIGURATION) {
        return;
    }
    sim_plugin_port_cut_off(c->port, WG_NODE_NONE);
    if (sim_plugin_port_start_broker(c->port, 0, 1, sim_cluster_wall_ms(c), c->error,
                                     sizeof c->error) != WG_LOADER_OK) {
        c->failed_start = true;
        return;
    }
    for (uint32_t i = 0; i < c->scenario->exporter_count && !c->failed_start; i++) {
        check_exporter(c, i);
    }
    sim_plugin_port_end_broker(c->port, 0);
}
