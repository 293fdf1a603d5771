/* The shrinker. Takes a scenario, a failed run of it and somebody who runs candidates; gives YAML.
 * What the nemesis drew becomes a list of faults; then passes try smaller candidates until none
 * fails any more. The best candidate has always been seen to fail in the way of the first run. */
#include "sim/sweep/shrink/shrink.h"

#include "reports/findings/traits.h"
#include "reports/verdict/actions.h"
#include "sim/base/memory.h"
#include "sim/run/faults/fault.h"
#include "reports/findings/failure.h"
#include "sim/run/faults/timing.h"
#include "sim/sweep/shrink/search.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/upgrades.h"

#include <stdlib.h>

#define FEW_SEEDS 3
#define MANY_SEEDS 48
/* So many faults are understood at a glance: not worth many seeds. */
#define FEW_FAULTS 2

/* The expectation that fails the run, if it is an upper bound and no more. */
static struct sim_expect_options *exceeded_bound(const struct sim_scenario *scenario,
                                                 const struct wg_result_violation *cause) {
    uint32_t line = cause->line;
    struct sim_expect_options *found = NULL;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        struct sim_expect_options *expect = &scenario->expects[i];
        if (expect->in_some_seed != 0) {
            continue;
        }
        if (expect->line == line && (expect->min > 0 || expect->kind == SIM_EXPECT_VIOLATION)) {
            return NULL;
        }
        found = expect->line == line ? expect : found;
    }
    return found;
}

static bool is_expectation(const struct wg_result_violation *cause) {
    return wg_violates(cause, INVARIANT_EXPECTATION);
}

const char *shrink_obstacle(const struct sim_scenario *scenario, const struct wg_run_result *run) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    if (cause == NULL) {
        return "the run does not fail";
    }
    if (wg_has_reason(cause, REASON_WORK_LIMIT)) {
        return "the run only reaches its limit on work, and so would every candidate that is kept";
    }
    if (wg_violates(cause, INVARIANT_FAULT_TARGET) ||
        (is_expectation(cause) && exceeded_bound(scenario, cause) == NULL)) {
        return "the run only misses an expectation, which an empty scenario would miss too";
    }
    return NULL;
}

/* Only what was exceeded, and the violations that are known: the rest asks for things that a
 * smaller scenario need not do. */
static void choose_expectations(struct sim_scenario *scenario,
                                const struct wg_result_violation *cause) {
    const struct sim_expect_options *all = scenario->expects;
    uint32_t count = scenario->expect_count;
    scenario->expects = sim_must(calloc(count + 1, sizeof *all));
    scenario->expect_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (all[i].kind == SIM_EXPECT_VIOLATION || all[i].line == cause->line) {
            scenario->expects[scenario->expect_count++] = all[i];
        }
    }
}

static bool begin_without_nemesis(struct shrink_search *search, struct sim_scenario scenario,
                                  const struct shrink_input *input) {
    const struct sim_fault_options *own_faults = scenario.faults;
    uint32_t own = scenario.fault_count;
    scenario.fault_count += input->drawn_count;
    scenario.faults = sim_must(calloc(scenario.fault_count + 1, sizeof *scenario.faults));
    for (uint32_t i = 0; i < scenario.fault_count; i++) {
        struct sim_fault_options *fault = &scenario.faults[i];
        *fault = i < own ? own_faults[i] : input->drawn[i - own];
        const struct sim_fault_row *row = sim_fault_row(fault->kind);
        fault->duration = row->is_momentary ? 0 : fault->duration;
        /* Otherwise, shrinking could turn drawn damage into a loss that no system survives. */
        fault->keeps_budget |= i >= own && row->destroys && !scenario.budget_exceed;
    }
    if (scenario.nemesis.until > scenario.duration && scenario.nemesis.until >= WG_SECOND) {
        scenario.duration = scenario.nemesis.until;
    }
    scenario.nemesis.on = false;
    bool good = shrink_begin(search, &scenario);
    free(scenario.faults);
    return good;
}

/* Only load with an end can be shortened. A run that died has no actions; if that was before the
 * planned end of its load, that end will do. */
static void end_open_load(struct sim_scenario *scenario, const struct wg_run_result *failed) {
    const struct wg_action *load = wg_action_find(failed, WG_ACTION_WORKLOAD);
    wg_time planned = sim_load_end(scenario);
    wg_time end = load != NULL               ? load->at_ns + load->for_ns
                  : failed->sim_ns < planned ? planned
                                             : 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        if (scenario->workloads[i].until == 0) {
            scenario->workloads[i].until = end;
        }
    }
}

static bool begin(struct shrink_search *search, const struct shrink_input *input) {
    struct sim_scenario scenario = sim_fixed_copy(input->scenario, input->failed->seed);
    end_open_load(&scenario, input->failed);
    choose_expectations(&scenario, wg_failure_cause(input->failed));
    bool good = (scenario.nemesis.on && begin_without_nemesis(search, scenario, input)) ||
                shrink_begin(search, &scenario);
    free(scenario.expects);
    sim_fixed_copy_done(&scenario);
    return good;
}

static void drop(struct shrink_search *search, struct shrink_node *node) {
    shrink_strike(search, node);
    shrink_decide(search);
}

static void fewer_faults(struct shrink_search *search) {
    shrink_cross_links(search, shrink_part(search, "faults"));
    shrink_cross_links(search, shrink_part(search, "steps"));
    shrink_entries(search, shrink_part(search, "faults"));
    shrink_entries(search, shrink_child(shrink_part(search, "nemesis"), "weights"));
}

/* What makes runs cheap comes early, and so does what helps the reader most. */
static void all_passes(struct shrink_search *search) {
    shrink_aftermath(search);
    search->other_seeds = FEW_SEEDS; /* together they cost less than one run under full load */
    shrink_heavy_load(search);
    search->other_seeds = 0;
    shrink_partitions(search);
    fewer_faults(search);
    shrink_entries(search, shrink_part(search, "workload"));
    shrink_load(search);
    shrink_entries(search, shrink_part(search, "steps"));
    shrink_entries(search, shrink_part(search, "rewrite"));
    shrink_entries(search, shrink_part(search, "records"));
    shrink_values(search);
    drop(search, shrink_part(search, "leaks"));
    shrink_named(search, "exporters", "exporter");
    shrink_named(search, "services", "service");
    shrink_entries(search, shrink_part(search, "processes"));
    shrink_entries(search, shrink_part(search, "expect"));
    shrink_brokers(search);
    shrink_defaults(search);
    shrink_settings(search);
}

static void shorten(struct shrink_search *search) {
    shrink_waits(search);
    shrink_ends(search);
    shrink_fault_amounts(search);
}

/* A fault may matter only in that it moves others to the right moment, which another seed does as
 * well. */
static void fewer_faults_with_other_seeds(struct shrink_search *search) {
    for (uint32_t seeds = FEW_SEEDS; seeds <= MANY_SEEDS; seeds *= 4) {
        uint32_t gains = search->gains;
        search->other_seeds = seeds;
        fewer_faults(search);
        search->other_seeds = 0;
        if (search->gains != gains || search->scenario->fault_count <= FEW_FAULTS) {
            return;
        }
    }
}

static void search_smallest(struct shrink_search *search) {
    uint32_t gains;
    do {
        gains = search->gains;
        if (is_expectation(wg_failure_cause(search->failed))) {
            /* A bound was chosen for this load on this cluster. */
            fewer_faults(search);
            shrink_fault_amounts(search);
            continue;
        }
        all_passes(search);
        if (search->gains == gains) {
            fewer_faults_with_other_seeds(search);
        }
        /* The tighter the times, the less else can go: with many faults left they come last. */
        if (search->gains == gains || search->scenario->fault_count <= FEW_FAULTS) {
            shorten(search);
        }
    } while (search->gains != gains && !search->stopped);
}

static void remove_inputs(struct shrink_search *search, struct shrink_output *output) {
    bool has_upgrade = sim_upgrade_count(search->scenario) > 0;
    struct shrink_node *exporters = shrink_part(search, "exporters");
    shrink_quiet_periods(search);
    fewer_faults(search);
    output->ignores_values = shrink_to_default_values(search);
    shrink_strike(search, shrink_part(search, "contract"));
    drop(search, shrink_child(shrink_part(search, "cluster"), "skipRecords"));
    if (!has_upgrade) { /* or only the old build would run */
        shrink_entries(search, shrink_part(search, "steps"));
    }
    shrink_entries(search, shrink_part(search, "rewrite"));
    shrink_entries(search, shrink_part(search, "records"));
    drop(search, shrink_next(exporters, shrink_next(exporters, NULL)));
    shrink_partitions(search);
    shrink_brokers(search);
    output->is_minimal = !search->stopped && !has_upgrade;
    if (!search->stopped && search->runner->explain != NULL) {
        search->runner->explain(search->runner->ctx, search->scenario, &search->run);
    }
    if (search->scenario->workload_count > 1) {
        shrink_entries(search, shrink_part(search, "workload"));
        shrink_entries(search, shrink_part(search, "processes"));
    }
    shrink_load(search);
}

bool shrink_scenario(const struct shrink_input *input, const struct shrink_runner *runner,
                     struct shrink_output *ret_output) {
    struct shrink_search search = {
        .runner = runner, .failed = input->failed, .seed = input->failed->seed};
    bool good = begin(&search, input);
    *ret_output = (struct shrink_output){0};
    if (good) {
        if (input->passes != SHRINK_THOROUGH && !is_expectation(wg_failure_cause(input->failed))) {
            remove_inputs(&search, ret_output);
        }
        if (input->passes != SHRINK_INPUTS) {
            search_smallest(&search);
        }
        shrink_defaults(&search);
        ret_output->is_smaller = search.gains > 1; /* the beginning counts as a gain */
        ret_output->text = shrink_document_text(&search.root);
        ret_output->seed = search.seed;
        ret_output->faults = search.scenario->fault_count;
        ret_output->has_nemesis = search.scenario->nemesis.on;
    }
    ret_output->cut_short = search.stopped;
    shrink_search_done(&search);
    return good;
}
