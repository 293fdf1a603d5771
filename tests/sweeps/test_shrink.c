/* The shrinker against made-up bugs, whose smallest scenario is known; no run is simulated. */
#include "reports/findings/failure.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/shrink/document.h"
#include "sim/sweep/shrink/shrink.h"

#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define HEAD "apiVersion: waggle/v1alpha1\nname: x\n"
#define DRAWN 24

static struct sim_scenario *parse(const char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse("x.yaml", text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
        abort();
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

static struct wg_run_result failed_by(const char *invariant, const char *reason) {
    struct wg_run_result run = {.verdict = WG_FAILED, .violation_count = 1};
    run.violations = sim_must(calloc(1, sizeof *run.violations));
    *run.violations = (struct wg_result_violation){.invariant = strdup(invariant),
                                                   .blame = strdup("engine"),
                                                   .reason = strdup(reason),
                                                   .message = strdup("the same for all"),
                                                   .at_ns = 60 * WG_MINUTE};
    return run;
}

static uint32_t kind_of(const char *name) {
    return (uint32_t)sim_fault_find(name);
}

static bool has(const struct sim_scenario *scenario, const char *fault) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        found = found || scenario->faults[i].kind == kind_of(fault);
    }
    return found;
}

/* The bug needs a wipe, a kill and some load; and noise, but for seed 2. Without it there is
 * another failure, to which the search must not slip. */
static bool run_made_up(void *ctx, const char *text, const struct sim_scenario *scenario,
                        uint64_t seed, struct wg_run_result *ret_result) {
    uint32_t *runs_left = ctx;
    (void)text;
    if (*runs_left == 0) {
        return false;
    }
    --*runs_left;
    bool bug = has(scenario, "broker.wipe") && has(scenario, "broker.kill") &&
               (has(scenario, "broker.stop") || seed == 2) && scenario->workload_count > 0 &&
               scenario->workloads[0].rate_per_hour >= 7000;
    *ret_result = failed_by("liveness", bug ? "no-leader" : "replica-lags");
    return true;
}

static struct shrink_output shrink_drawn(uint64_t seed, uint32_t runs) {
    struct sim_scenario *scenario =
        parse(HEAD "cluster: { brokers: 7, partitions: 4, clockSkew: 1s }\n"
                   "workload: [{ process: one-task, rate: 80/s, until: 5m, failures: 2% }]\n"
                   "exporters: [{ id: a, type: recorder }, { id: b, type: recorder }]\n"
                   "nemesis: { until: 5m, every: { mean: 9s }, weights: { all: 1 } }\n");
    struct sim_fault_options drawn[DRAWN];
    for (uint32_t i = 0; i < DRAWN; i++) {
        uint64_t draw = sim_scenario_seed("fault", seed * DRAWN + i);
        drawn[i] = (struct sim_fault_options){.kind = kind_of("broker.stop"),
                                              .at = (wg_time)(draw % (5 * WG_MINUTE)),
                                              .duration = 25 * WG_SECOND,
                                              .exporter = -1,
                                              .target_kind = SIM_TARGET_NODE,
                                              .target = (uint32_t)(draw % 7)};
    }
    drawn[sim_scenario_seed("wipe", seed) % (DRAWN / 2)].kind = kind_of("broker.wipe");
    drawn[DRAWN - 1 - sim_scenario_seed("kill", seed) % (DRAWN / 2)].kind = kind_of("broker.kill");
    struct wg_run_result failed = failed_by("liveness", "no-leader");
    struct shrink_input input = {scenario, &failed, drawn, DRAWN, SHRINK_THOROUGH};
    struct shrink_runner runner = {&runs, "x.yaml", run_made_up, NULL};
    struct shrink_output output;
    assert_true(shrink_scenario(&input, &runner, &output));
    wg_run_result_done(&failed);
    sim_scenario_free(scenario);
    return output;
}

static void finds_what_the_bug_needs_and_keeps_the_budget(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 4; seed++) {
        struct shrink_output output = shrink_drawn(seed, 200);
        struct sim_scenario *small = parse(output.text);
        assert_false(output.cut_short || output.has_nemesis);
        assert_int_equal(output.seed, 2);
        assert_int_equal(small->fault_count, 2);
        assert_non_null(strstr(output.text, "for: 10s, budget: keep }"));
        assert_non_null(strstr(output.text, "[{ process: one-task, rate: 2/s, until: 1s }]"));
        assert_null(strstr(output.text, "brokers")); /* three replicas, for the wipe's sake */
        assert_int_equal(small->exporter_count, 0);
        assert_in_range(small->faults[1].at, 0, 2 * WG_SECOND);
        sim_scenario_free(small);
        free(output.text);
    }
}

static void what_is_cut_short_still_fails(void **state) {
    (void)state;
    for (uint32_t runs = 1; runs < 40; runs += 13) {
        struct shrink_output output = shrink_drawn(runs, runs);
        struct sim_scenario *small = parse(output.text);
        assert_true(output.cut_short && has(small, "broker.wipe") && has(small, "broker.kill"));
        sim_scenario_free(small);
        free(output.text);
    }
}

static void assert_same_meaning(struct sim_scenario *scenario) {
    struct shrink_node root;
    assert_true(shrink_document_of(scenario, &root));
    char *text = shrink_document_text(&root);
    struct sim_scenario *again = parse(text);
    char *before = shrink_dump(scenario), *after = shrink_dump(again);
    assert_string_equal(before, after);
    free(before);
    free(after);
    free(text);
    sim_scenario_free(again);
    shrink_document_done(&root);
}

static void documents_mean_what_their_scenarios_mean(void **state) {
    (void)state;
    struct sim_scenario *scenario = parse(
        HEAD
        "duration: 100.000000001s\nexporters: [{ id: 'no', path: /x.so, args: { 'a: b': "
        "['true', '120s', '', 'null', 1.50, -3, [], {}, \"\\\"\\\\\\n\xc3\xa9, #\", null] } }]");
    assert_same_meaning(scenario);
    sim_scenario_free(scenario);
    glob_t files;
    assert_int_equal(glob("scenarios/*.yaml", 0, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct sim_diagnostics diagnostics = {0};
        assert_int_equal(sim_scenario_load(files.gl_pathv[i], &scenario, &diagnostics), 0);
        if (scenario->process_count == 0) { /* the dump has them as they were spelt */
            assert_same_meaning(scenario);
        }
        sim_scenario_free(scenario);
        sim_diagnostics_done(&diagnostics);
    }
    globfree(&files);
}

static void quantities_read_back(void **state) {
    (void)state;
    for (uint64_t i = 0; i < 5000; i++) {
        struct shrink_quantity back,
            quantity = {(enum shrink_measure)(i % 4),
                        (int64_t)(sim_scenario_seed("value", i) >> i % 55) * (i % 3 == 0 ? 60 : 1)};
        char text[SHRINK_QUANTITY_ROOM];
        shrink_quantity_write(quantity, text);
        assert_true(shrink_quantity_read(text, &back));
        assert_int_equal(back.measure, quantity.measure);
        assert_int_equal(back.value, quantity.value);
    }
}

static bool alike(const char *reason_a, const char *location_a, const char *reason_b,
                  const char *location_b) {
    struct wg_run_result first = failed_by("keys", reason_a), second = failed_by("keys", reason_b);
    first.violations->location = location_a == NULL ? NULL : strdup(location_a);
    second.violations->location = location_b == NULL ? NULL : strdup(location_b);
    second.violations->position = 90;
    bool same = wg_fail_alike(&first, &second);
    wg_run_result_done(&first);
    wg_run_result_done(&second);
    return same;
}

static void numbers_make_no_other_failure_but_places_do(void **state) {
    (void)state;
    assert_true(alike("key-reused", NULL, "key-reused", NULL));
    assert_false(alike("key-reused", NULL, "wrong-partition", NULL));
    assert_true(alike(sim_reason_name(REASON_ASSERTION_FAILED), "raft.c:7",
                      sim_reason_name(REASON_ASSERTION_FAILED), "raft.c:7"));
    assert_false(alike(sim_reason_name(REASON_ASSERTION_FAILED), "raft.c:7",
                       sim_reason_name(REASON_ASSERTION_FAILED), "raft.c:70"));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(finds_what_the_bug_needs_and_keeps_the_budget),
        cmocka_unit_test(what_is_cut_short_still_fails),
        cmocka_unit_test(documents_mean_what_their_scenarios_mean),
        cmocka_unit_test(quantities_read_back),
        cmocka_unit_test(numbers_make_no_other_failure_but_places_do),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
