/* Every test case and every fault point is a valid scenario, whatever the sink. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/base/memory.h"
#include "sim/kit/cases/fault_points.h"
#include "sim/kit/cases/generator/draw.h"
#include "sim/kit/cases/case_result.h"
#include "sim/kit/target/size_limit.h"
#include "sim/os/files.h"
#include "sim/run/observers/commits.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/scenario_load.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#define EVENTS 3u
#define SERVICE(type) "services: [{ id: s, type: " type " }]\n"
#define EXPORTER(keys) "exporters:\n  - { id: it, " keys " }\n"
#define PROGRAM(sink) EXPORTER("type: stdio, command: [cat], sink: { " sink " }")
#define IN_SERVICE EXPORTER("type: recorder, sink: { service: s }")

static const struct sink {
    const char *yaml;
    const char *events; /* those that only some sinks have */
} sinks[] = {
    {EXPORTER("type: recorder"), ""},
    {PROGRAM("contents: \"cat ${run.folder}/rows\""), "file."},
    {PROGRAM("proxy: \"127.0.0.1:1\""), "tcp."},
    {PROGRAM("database: \"postgresql://127.0.0.1:1/mine\""), "db."},
    {SERVICE("table") EXPORTER("className: a.B, classPath: [.], sink: { service: s }"), "http."},
    {SERVICE("topic") IN_SERVICE, "http."},
    {SERVICE("table") IN_SERVICE, "http."},
    {SERVICE("ring") IN_SERVICE, "http."},
    {SERVICE("search") PROGRAM("service: s"), "http."},
};

static struct sim_scenario *parse(const char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse("plan", text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
        fail();
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

static struct kit_target target_of(const struct sink *sink) {
    char text[400];
    snprintf(text, sizeof text, "apiVersion: " SIM_SCENARIO_API "\nname: t\nduration: 1s\n%s",
             sink->yaml);
    struct kit_target target = {.source = parse(text), .max_backlog = 100};
    target.exporter = target.source->exporters;
    kit_target_set_folder(&target, NULL);
    target.writes_files = target.exporter->sink.lists_records;
    target.has_external_storage = target.writes_files || target.exporter->sink.has_proxy;
    target.size_limit = kit_size_limit(&target, &(struct wg_run_result){0});
    memset(&target.traits.filter, 0xff, sizeof target.traits.filter);
    return target;
}

/* The text of the plan's scenario, to be freed. Ends the plan. */
static char *valid_text(struct kit_plan plan, const struct kit_target *target) {
    char *text = kit_plan_scenario(&plan, target, "plan");
    if (plan.bpmn != NULL) {
        assert_true(cli_replace_file("plan.yaml" KIT_PLAN_BPMN, plan.bpmn, strlen(plan.bpmn)));
    }
    sim_scenario_free(parse(text));
    remove("plan.yaml" KIT_PLAN_BPMN);
    kit_plan_done(&plan);
    return text;
}

/* Each condition names a counter that exists, and an empty run does not meet it. */
static void read_counters(const struct kit_condition *all, const struct kit_target *target) {
    for (uint32_t i = 0; i < KIT_CONDITIONS_MAX && all[i].counter != NULL; i++) {
        struct kit_condition one[KIT_CONDITIONS_MAX] = {all[i]};
        assert_non_null(kit_first_unmet(one, target, &(struct wg_run_result){0}));
    }
}

static void a_misspelt_counter_does_not_read_as_zero(void **state) {
    static const char *const names[] = {"exposed.kils", "fault.effect.sink.dwn", "reached.db.writ",
                                        "sink.stateCompared", "kills"};
    (void)state;
    for (size_t i = 0; i < KIT_COUNT(names); i++) {
        int status;
        pid_t child = fork();
        if (child == 0) {
            setrlimit(RLIMIT_CORE, &(struct rlimit){0});
            _exit((int)kit_counter(&(struct wg_run_result){0}, names[i]));
        }
        assert_int_equal(waitpid(child, &status, 0), child);
        assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    }
}

static void the_code_of_a_reason_decides_whatever_its_wording(void **state) {
    char words[] = "any words";
    struct wg_result_not_checked entry = {.check = words, .reason = words};
    struct wg_run_result run = {.not_checked = &entry, .not_checked_count = 1};
    struct kit_target target = target_of(&sinks[0]);
    struct kit_case_result result = {0};
    (void)state;
    assert_true(kit_result_can_check(&result, KIT_REQUIRES_STATE, &target, &run));
    entry.code = SIM_UNCHECKED_DOCUMENTS_VARY;
    assert_false(kit_result_can_check(&result, KIT_REQUIRES_STATE, &target, &run));
    assert_string_equal(result.happened, words);
    for (enum sim_unchecked code = 0; code < SIM_UNCHECKED_COUNT; code++) {
        assert_int_equal(sim_unchecked_find(sim_unchecked_name(code)), code);
    }
    free(result.happened);
    kit_target_done(&target);
}

static void every_case_is_a_scenario_for_some_sink(void **state) {
    (void)state;
    for (uint32_t i = 0; i < kit_case_count(); i++) {
        const struct kit_case *test = kit_case_at(i);
        uint32_t fitting = 0;
        assert_non_null(test->conditions[0].counter);
        assert_true((test->applies == NULL) == (test->needs == NULL));
        for (const struct sink *sink = sinks; sink < sinks + KIT_COUNT(sinks); sink++) {
            struct kit_target target = target_of(sink);
            target.variants = json_array();
            target.with_approved = json_incref(target.setup);
            target.with_history = json_incref(target.setup);
            target.previous = json_incref(target.setup);
            target.build = kit_keys("args: {}");
            if (test->capability != 0 || kit_case_fit(test, &target).kind == KIT_UNRELATED) {
                target.source->cluster.version = WG_ZEEBE_NEWEST;
                target.source->cluster.has_version = true;
                kit_target_set_folder(&target, NULL);
            }
            bool is_repeat = test->records != NULL && fitting > 0; /* some records are huge */
            if (kit_case_fit(test, &target).kind != KIT_UNRELATED && !is_repeat) {
                free(valid_text(kit_case_plan(test, &target), &target));
                read_counters(test->conditions, &target);
                target.flush_seconds = 3600;
                for (target.load = 1; target.load <= 2 && test->records == NULL && fitting == 0;
                     target.load++) {
                    free(valid_text(kit_case_plan(test, &target), &target));
                }
                fitting++;
            }
            kit_target_done(&target);
        }
        assert_true(fitting > 0);
    }
}

/* As if each event of this sink had occurred EVENTS times in each log. */
static struct kit_points points_of(const struct sink *sink, const struct kit_target *target) {
    static char names[][32] = {
        "reached.exporter.export", "reached.exporter.ack", "reached.file.operation",
        "reached.file.write",      "reached.file.sync",    "reached.tcp.connect",
        "reached.tcp.request",     "reached.tcp.response", "reached.http.sent",
        "reached.http.served",     "reached.file.newKind", "reached.db.connect",
        "reached.db.read",         "reached.db.write",     "reached.db.commit",
        "db.protocol.postgresql",  "db.protocol.redis",    "db.protocol.mysql",
        "db.protocol.kafka",       "db.protocol.mongodb",  "reached.db.newKind",
        "reached.http.newKind",    "reached.file.lock"};
    static const char *const calls[] = {"open", "export", "timer", "close"};
    static const char *const commits[] = {"db.commit", "db.write", "tcp.response", "http.sent"};
    static char last[KIT_COUNT(calls) * KIT_COUNT(commits)][SIM_COMMIT_NAME_BYTES];
    struct wg_result_counter counters[KIT_COUNT(names) + KIT_COUNT(last)];
    for (uint32_t i = 0; i < KIT_COUNT(last); i++) {
        snprintf(last[i], sizeof last[i], SIM_COMMIT_COUNTER, calls[i % KIT_COUNT(calls)],
                 commits[i / KIT_COUNT(calls)]);
    }
    for (uint32_t i = 0; i < KIT_COUNT(counters); i++) {
        char *name = i < KIT_COUNT(names) ? names[i] : last[i - KIT_COUNT(names)];
        bool occurs = i < 2 || (sink->events[0] != '\0' && strstr(name, sink->events) != NULL);
        counters[i] = (struct wg_result_counter){.name = name, .value = occurs ? EVENTS : 0};
    }
    struct wg_run_result run = {.counters = counters, .counter_count = KIT_COUNT(counters)};
    return kit_points_of(target, (const struct wg_run_result *[]){&run, &run, &run, &run, &run});
}

static void check_group(const struct kit_point_group *group, const struct kit_target *target) {
    json_t *seen = json_object();
    for (uint64_t i = 0; i < group->chosen; i++) {
        char *text = valid_text(kit_point_plan(target, group, i, 1), target);
        json_object_set_new(seen, text, json_true());
        free(text);
    }
    assert_int_equal(json_object_size(seen), group->points);
    json_decref(seen);
}

static void every_injection_gives_distinct_scenarios_for_some_sink(void **state) {
    bool(*is_used)[KIT_INJECTIONS_MAX] = sim_must_zeros(kit_family_count * sizeof *is_used);
    (void)state;
    for (const struct sink *sink = sinks; sink < sinks + KIT_COUNT(sinks); sink++) {
        struct kit_target target = target_of(sink);
        struct kit_points points = points_of(sink, &target);
        kit_points_choose(&points, UINT64_MAX, false);
        for (const struct kit_point_group *g = points.groups; g < points.groups + points.count;
             g++) {
            check_group(g, &target);
            read_counters(g->family->conditions, &target);
            is_used[g->family - kit_families][g->injection - g->family->injections] = true;
        }
        free(points.groups);
        kit_target_done(&target);
    }
    for (uint32_t i = 0; i < kit_family_count; i++) {
        for (uint32_t k = 0; kit_families[i].injections[k].event != NULL; k++) {
            assert_true(is_used[i][k]);
        }
    }
    free(is_used);
}

static char *drawn_text(const struct kit_target *target, uint64_t seed) {
    uint8_t bytes[KIT_INPUT_MAX];
    struct kit_input input = kit_input_of_seed(seed, bytes, sizeof bytes);
    struct kit_draw draw = {.target = target, .is_quick = seed % 8 == 0, .may_be_slow = true};
    struct kit_history history = kit_draw_history(&draw, KIT_HISTORY_DRAWN, &input);
    struct kit_plan plan = {.rewrite = json_array()};
    kit_plan_history(target, &history, &plan);
    kit_draw_faults(&draw, &history, &input, &plan);
    if (seed % 4 == 0) {
        kit_draw_values(&draw, &history, &input, plan.rewrite);
    }
    return valid_text(plan, target);
}

static void expect_drawn(const char *all, const char *fault) {
    if (strstr(all, fault) == NULL) {
        fail_msg("%s was never drawn", fault);
    }
}

static void drawn_plans_are_scenarios_and_have_all_faults_of_the_card(void **state) {
    struct text all = {0};
    uint64_t seed = 0;
    (void)state;
    for (const struct sink *sink = sinks; sink < sinks + KIT_COUNT(sinks); sink++) {
        struct kit_target target = target_of(sink);
        for (int i = 0; i < (strstr(sink->yaml, "search") != NULL ? 800 : 200); i++) {
            char *text = drawn_text(&target, seed++);
            text_add(&all, text);
            free(text);
        }
        kit_target_done(&target);
    }
    expect_drawn(text_terminate(&all), "db.rewind");
    for (uint32_t i = 0; i < kit_family_count; i++) {
        for (const struct kit_injection *each = kit_families[i].injections; each->event; each++) {
            expect_drawn(all.ptr, kit_injection_fault(each));
        }
    }
    for (uint32_t i = 0; i < kit_case_count(); i++) {
        if (kit_case_service_fault(kit_case_at(i)) != NULL) {
            expect_drawn(all.ptr, kit_case_service_fault(kit_case_at(i)));
        }
    }
    text_free(&all);
}

static uint32_t count_processes_that_take_a_week(const struct sink *sink) {
    struct kit_target target = target_of(sink);
    struct kit_history history = {.processes = KIT_DRAWN_BPMN};
    uint32_t count = 0;
    kit_history_make_pair(&history);
    for (; history.selection < 300; history.selection++) {
        struct kit_plan plan = {0};
        kit_plan_history(&target, &history, &plan);
        count += strstr(plan.bpmn, ">P7D<") != NULL;
        kit_plan_done(&plan);
    }
    kit_target_done(&target);
    return count;
}

static void drawn_processes_stay_in_the_present_with_a_real_server(void **state) {
    const struct sink real = {PROGRAM("proxy: \"127.0.0.1:1\""), ""};
    (void)state;
    assert_true(count_processes_that_take_a_week(&sinks[0]) > 0);
    assert_int_equal(count_processes_that_take_a_week(&real), 0);
}

/* As the loader understands the case. To be freed. */
static char *dump_of_case(const struct kit_case *test, const struct kit_target *target) {
    char *text = valid_text(kit_case_plan(test, target), target);
    struct sim_scenario *scenario = parse(text);
    char *dump = sim_scenario_text(scenario, NULL);
    sim_scenario_free(scenario);
    free(text);
    return dump;
}

static void the_layout_of_a_case_does_not_matter(void **state) {
    static const struct kit_case usual = {
        .workload = "rate: 2/s, until: 9s",
        .yaml = "faults: [{ at: 4s, fault: service.busy, for: 2s },\n"
                "         { at: 7s, fault: sink.down, for: 1s }]\n"
                "steps: [{ at: 8s, do: disableExporter, exporter: tested }]\n"};
    static const struct kit_case reformatted = {
        .workload = "until: '9s',rate:  \"2/s\"",
        .yaml = "# tolerate: fault: service.reset\n"
                "steps:\n- exporter: 'tested'\n  do: disableExporter\n  at: 8s\n"
                "faults:\n- for: 2s\n  fault:   \"service.busy\"\n  at: 4s\n"
                "- {for: 1s, at: 7s, 'fault': sink.down}\n"};
    struct kit_target target = target_of(&sinks[KIT_COUNT(sinks) - 1]);
    (void)state;
    target.has_external_storage = true;
    target.steady_records = 1500;
    target.steady_instances = 45;
    char *one = dump_of_case(&usual, &target), *other = dump_of_case(&reformatted, &target);
    assert_string_equal(one, other);
    assert_non_null(strstr(other, "fault: service.refused"));
    assert_true(kit_case_is_light(&reformatted, &target));
    /* The generator reads a case only through these two. */
    assert_string_equal(kit_case_service_fault(&reformatted), "service.busy");
    assert_null(json_object_get(kit_case_yaml(&reformatted), "tolerate"));
    free(one);
    free(other);
    kit_target_done(&target);
}

static void the_exporter_gets_its_args_unchanged(void **state) {
    static const struct sink sink = {
        EXPORTER("type: stdio, command: [cat], args: { real: 1.10, text: '5', 'on': 'true', "
                 "'': [null, {}, []], 'a: b': \"x, y\\n\", fault: sink.down, exporter: tested }"),
        ""};
    struct kit_target target = target_of(&sink);
    char *text = valid_text(kit_case_plan(kit_case_at(0), &target), &target);
    struct sim_scenario *scenario = parse(text);
    (void)state;
    assert_string_equal(scenario->exporters->args_json, target.exporter->args_json);
    sim_scenario_free(scenario);
    free(text);
    kit_target_done(&target);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_misspelt_counter_does_not_read_as_zero),
        cmocka_unit_test(the_code_of_a_reason_decides_whatever_its_wording),
        cmocka_unit_test(every_case_is_a_scenario_for_some_sink),
        cmocka_unit_test(every_injection_gives_distinct_scenarios_for_some_sink),
        cmocka_unit_test(drawn_processes_stay_in_the_present_with_a_real_server),
        cmocka_unit_test(drawn_plans_are_scenarios_and_have_all_faults_of_the_card),
        cmocka_unit_test(the_layout_of_a_case_does_not_matter),
        cmocka_unit_test(the_exporter_gets_its_args_unchanged),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
