/* Drawn scenarios are valid, and can contain every fault and every operator action during it. */
#include "lib/repetitions.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/swarm/bpmn.h"
#include "sim/sweep/swarm/swarm.h"
#include "sim/world/spec/step_table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define SEEDS_MAX 200000
#define SEEDS_LOADED test_repetitions(1000) /* later ones only if they have something new */

/* File and TCP faults need a user's exporter. It is never started here. */
static const char users_scenario[] =
    "apiVersion: waggle/v1alpha1\nname: mine\ncluster: { version: \"8.8\" }\ncontract: purge\n"
    "processes: [{ id: order, steps: [{ task: pack }] }]\n"
    "workload: [{ process: order, rate: 1/s, until: 1m }]\n"
    "exporters:\n"
    "  - { id: mine, type: stdio, command: [sh], sink: { proxy: \"localhost:1\" } }\n"
    "tolerate:\n"
    "  - { invariant: sink-content, exporter: mine, max: 2, reason: known }\n"
    "  - { invariant: sink-content, partition: 1, max: 2, reason: local }\n";

struct search {
    char *folder, *path;
    struct sim_scenario *given;
    bool seen[SIM_FAULT_KINDS_MAX][SIM_STEP_ACTION_COUNT];
};

static struct sim_scenario *parse(const char *path, const char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse(path, text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
        fail_msg("invalid:\n%s", text);
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

static int set_up(void **state) {
    struct search *search = test_calloc(1, sizeof *search);
    search->folder = cli_scratch_folder();
    search->path = cli_text("%s/drawn.yaml", search->folder);
    search->given = parse(search->path, users_scenario);
    *state = search;
    return 0;
}

static int tear_down(void **state) {
    struct search *search = *state;
    cli_remove_folder(search->folder);
    sim_scenario_free(search->given);
    free(search->folder);
    free(search->path);
    test_free(search);
    return 0;
}

static struct sim_scenario *draw(const struct search *search, const struct swarm_source *source,
                                 uint64_t seed) {
    char *model = cli_text("%s/" SWARM_BPMN_FILE, search->folder);
    remove(model); /* the last seed's was loaded, so it would not be overwritten */
    free(model);
    char *text = swarm_scenario(source, seed, search->folder);
    assert_non_null(text);
    struct sim_scenario *scenario = parse(search->path, text);
    free(text);
    return scenario;
}

static void note_pairs(struct search *search, const struct sim_scenario *scenario) {
    const struct sim_nemesis_options *nemesis = &scenario->nemesis;
    for (uint32_t i = 0; i < scenario->step_count && nemesis->on; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        for (uint32_t kind = 0; kind < SIM_FAULT_KINDS_MAX; kind++) {
            search->seen[kind][step->action] |=
                nemesis->weights[kind] > 0 && step->at > nemesis->from && step->at < nemesis->until;
        }
    }
}

static bool find_missing(const struct search *search, uint32_t *kind, uint32_t *action) {
    /* After this fault, most exporters' sinks can no longer be checked. */
    const uint32_t never_drawn = (uint32_t)sim_fault_find("db.rewind"), kinds = sim_fault_count();
    for (*kind = 0; *kind < kinds; (*kind)++) {
        for (*action = 0; *action < SIM_STEP_ACTION_COUNT; (*action)++) {
            assert_false(search->seen[*kind][*action] && *kind == never_drawn);
            /* A copy needs two equal sinks, which swarm does not draw. */
            if (!search->seen[*kind][*action] && *kind != never_drawn &&
                *action != SIM_STEP_COPY_SINK) {
                return true;
            }
        }
    }
    return false;
}

static bool mentions(const struct swarm_source *source, uint64_t seed, uint32_t kind,
                     uint32_t action) {
    char *text = swarm_scenario(source, seed, NULL);
    bool found = strstr(text, sim_fault_row(kind)->name) != NULL &&
                 strstr(text, sim_step_name(action)) != NULL;
    free(text);
    return found;
}

static void every_action_can_occur_during_every_fault(void **state) {
    struct search *search = *state;
    const struct swarm_source sources[] = {{.name = "swarm"},
                                           {.name = "mine-swarm", .given = search->given}};
    uint32_t kind = 0, action = 0;
    bool is_missing = true;
    for (uint64_t seed = 0; seed < SEEDS_MAX && (is_missing || seed < SEEDS_LOADED); seed++) {
        const struct swarm_source *source = &sources[seed % 4 == 0];
        if (seed < SEEDS_LOADED || mentions(source, seed, kind, action)) {
            struct sim_scenario *scenario = draw(search, source, seed);
            note_pairs(search, scenario);
            sim_scenario_free(scenario);
            is_missing = find_missing(search, &kind, &action);
        }
    }
    if (is_missing) {
        fail_msg("%s is never drawn during %s", sim_step_name(action), sim_fault_row(kind)->name);
    }
}

static void a_given_scenario_keeps_its_exporters_and_processes(void **state) {
    const struct search *search = *state;
    const struct sim_scenario *given = search->given;
    uint32_t sizes = 0;
    for (uint64_t seed = 0; seed < 50; seed++) {
        struct sim_scenario *drawn =
            draw(search, &(struct swarm_source){.name = "drawn", .given = given}, seed);
        assert_int_equal(drawn->exporter_count, 1);
        assert_string_equal(drawn->exporters[0].program_json, given->exporters[0].program_json);
        assert_string_equal(drawn->exporters[0].proxy, "localhost:1");
        assert_int_equal(drawn->process_count, 1);
        assert_string_equal(drawn->processes[0].text, given->processes[0].text);
        assert_int_equal(drawn->workloads[0].process, 1);
        assert_int_equal(drawn->cluster.version, given->cluster.version);
        assert_string_equal(drawn->tolerates[drawn->tolerate_count - 1].reason, "known");
        sizes |= 1U << drawn->cluster.brokers;
        sim_scenario_free(drawn);
    }
    assert_true(__builtin_popcount(sizes) >= 3);
}

static void a_slow_network_never_gets_the_smallest_chunks(void **state) {
    uint32_t slow = 0;
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct sim_scenario *drawn = draw(*state, &(struct swarm_source){.name = "drawn"}, seed);
        if (drawn->cluster.network.jitter >= 200 * WG_MS) {
            assert_true(drawn->cluster.snapshot_chunk_bytes >= 4096);
            slow++;
        }
        sim_scenario_free(drawn);
    }
    assert_true(slow >= 15);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_action_can_occur_during_every_fault),
        cmocka_unit_test(a_slow_network_never_gets_the_smallest_chunks),
        cmocka_unit_test(a_given_scenario_keeps_its_exporters_and_processes)};
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
