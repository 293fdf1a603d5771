/* Every record that the card, the fuzzer and the sample log deliver is one that a broker can write:
 * its fields are in their domains, and it agrees with the earlier events of its key. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/repetitions.h"
#include "reports/phrase.h"
#include "sim/storage_checks/offered.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/generator/hints.h"
#include "sim/kit/fuzzer/libfuzzer/cluster_plan.h"
#include "sim/kit/cases/generator/series.h"
#include "sim/kit/target/hostile.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sinks/model/sample.h"
#include "sim/world/spec/domain.h"

#include <stdlib.h>
#include <unistd.h>

#define START "apiVersion: " SIM_SCENARIO_API "\nname: t\nverify: brief\n"
#define SHORT_RUN                                                                                  \
    START "cluster: { brokers: 1, replicationFactor: 1, partitions: 2 }\nduration: 2s\n"           \
          "exporters: [{ id: e, type: recorder }]\n"                                               \
          "workload: [{ process: one-task, rate: 2/s, until: 1s }]\n"

static const uint32_t versions[] = {WG_ZEEBE_8_6, WG_ZEEBE_8_8, WG_ZEEBE_NEWEST};

/* --- the property ----------------------------------------------------------------------------- */

static bool differs(const json_t *one, const json_t *other, const char *name) {
    return !json_equal(json_object_get(one, name), json_object_get(other, name));
}

static const char *changed_field(const char *type, const json_t *before, json_t *value,
                                 bool was_migrated) {
    const char *name;
    json_t *member;
    json_object_foreach(value, name, member) {
        enum sim_mutability mutability = sim_domain_of_member(type, text_of(name)).mutability;
        if (mutability >= (was_migrated ? SIM_IMMUTABLE : SIM_CHANGED_BY_MIGRATION) &&
            json_object_get(before, name) != NULL && differs(before, value, name)) {
            return name;
        }
    }
    return NULL;
}

/* `latest` has the last event of each entity. Events of other types may refer to an entity by its
 * key, as a migration does. */
static const char *conflict_of(json_t *record, json_t *latest) {
    const char *type = kit_text_in(record, "valueType");
    struct sim_domain key = sim_domain_of(type, "key");
    if (strcmp(kit_text_in(record, "recordType"), "EVENT") != 0 || !key.is_required) {
        return NULL;
    }
    struct wg_phrase id = wg_phrase("%lld", json_integer_value(json_object_get(record, "key")));
    const json_t *before = json_object_get(latest, id.text);
    const char *conflict = NULL;
    if (before != NULL) {
        bool is_other = differs(before, record, "valueType") ||
                        (!key.is_cluster_wide && differs(before, record, "partitionId"));
        conflict = is_other ? "the key of another entity"
                            : changed_field(type, json_object_get(before, "value"),
                                            json_object_get(record, "value"),
                                            strstr(kit_text_in(record, "intent"), "MIGRATED"));
    }
    json_object_set(latest, id.text, record);
    return conflict;
}

/* The simulated engine differs from a broker in these fields (docs/reference/generator.md), and
 * approved states depend on its records. */
static void remove_known_differences(json_t *record) {
    const char *type = kit_text_in(record, "valueType");
    json_t *value = json_object_get(record, "value");
    const char *element = kit_text_in(value, "elementId");
    if (strcmp(type, "PROCESS") == 0 && strstr(kit_text_in(record, "intent"), "DELET") != NULL) {
        json_object_del(value, "resourceName");
    } else if (strcmp(type, "DECISION_EVALUATION") == 0) {
        json_object_del(value, "decisionKey");
        json_object_del(value, "decisionRequirementsId");
        json_object_del(value, "decisionRequirementsKey");
    } else if (strstr(element, "flow:") == element || strstr(element, ":join") != NULL) {
        json_object_del(value, "elementId");
    }
}

/* The first violation, or "". Frees the records. */
static struct wg_phrase violation_in(struct sim_offered records) {
    struct sim_feed feed = sim_feed_of(&records);
    struct wg_phrase violation = {0};
    struct text json = {0}, path = {0};
    json_t *latest = json_object();
    assert_true(feed.count > 0);
    for (size_t i = 0; i < feed.count && violation.text[0] == '\0'; i++) {
        json.len = 0;
        sim_offered_json(feed.records[i], &json);
        json_t *record = json_loadb(json.ptr, json.len, JSON_ALLOW_NUL, NULL);
        assert_non_null(record);
        remove_known_differences(record);
        const char *problem = sim_record_is_in_domains(record, &path) ? conflict_of(record, latest)
                                                                      : text_terminate(&path);
        if (problem != NULL) {
            violation = wg_phrase("%s %s: %s", kit_text_in(record, "valueType"),
                                  kit_text_in(record, "intent"), problem);
        }
        json_decref(record);
    }
    json_decref(latest);
    text_free(&json);
    text_free(&path);
    free(feed.records);
    sim_offered_done(&records);
    return violation;
}

/* --- running ---------------------------------------------------------------------------------- */

static struct sim_scenario *parse(const char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse("domains.yaml", text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

static struct sim_offered delivered_by(const struct sim_scenario *scenario) {
    struct sim_offered records;
    struct sim_black_box box = {0};
    struct wg_run_result result;
    struct sim_run_options options = {
        .scenario = scenario, .seed = 1, .black_box = &box, .exported = &records};
    assert_non_null(scenario);
    sim_offered_init(&records, scenario->cluster.partitions, true);
    assert_int_equal(sim_run(&options, &result), SIM_RUN_OK);
    wg_run_result_done(&result);
    return records;
}

static void expect_violation(const char *text, const char *expected) {
    struct sim_scenario *scenario = parse(text);
    struct wg_phrase violation = violation_in(delivered_by(scenario));
    assert_string_equal(violation.text, expected);
    sim_scenario_free(scenario);
}

static void check_plan(struct kit_plan plan, const struct kit_target *target) {
    char *text = kit_plan_scenario(&plan, target, "domains");
    if (plan.bpmn != NULL) {
        FILE *file = fopen("domains.yaml" KIT_PLAN_BPMN, "w");
        assert_non_null(file);
        fputs(plan.bpmn, file);
        fclose(file);
    }
    expect_violation(text, "");
    remove("domains.yaml" KIT_PLAN_BPMN);
    free(text);
    kit_plan_done(&plan);
}

static struct kit_target recorder(uint32_t version) {
    const char *word = "recorder";
    struct kit_target target;
    assert_true(kit_target_load(&(struct kit_target_words){.words = &word, .count = 1}, &target));
    memset(&target.traits.filter, 0xff, sizeof target.traits.filter);
    target.source->cluster.has_version = true;
    target.source->cluster.version = version;
    target.steady_records = 1500;
    target.steady_instances = 45;
    kit_target_set_folder(&target, NULL);
    return target;
}

/* --- tests ------------------------------------------------------------------------------------ */

/* The other cases only add faults to the load of these. */
static void cases_with_their_own_records_stay_in_the_domains(void **state) {
    (void)state;
    for (uint32_t v = 0; v < KIT_COUNT(versions); v += 2) { /* the oldest and the newest */
        struct kit_target target = recorder(versions[v]);
        uint32_t count = 0;
        for (uint32_t i = 0; i < kit_case_count(); i++) {
            const struct kit_case *test = kit_case_at(i);
            bool has_own = test->records != NULL || test->histories != 0 || test->parts != NULL ||
                           strstr("new-year clock-jumps gaps", test->name) != NULL;
            if (has_own && kit_case_fit(test, &target).kind == KIT_FITS) {
                check_plan(kit_case_plan(test, &target), &target);
                count++;
            }
        }
        assert_true(count >= 16);
        kit_target_done(&target);
    }
}

static size_t longest_drawn_process_id(uint32_t version) {
    struct kit_target target = recorder(version);
    size_t longest = 0;
    for (uint64_t seed = 0; seed < 300; seed++) {
        uint8_t bytes[KIT_INPUT_MAX];
        struct kit_input input = kit_input_of_seed(seed, bytes, sizeof bytes);
        json_t *records = kit_records_of_input(&target, &input);
        for (size_t i = 0; i < json_array_size(records); i++) {
            const json_t *value = json_object_get(json_array_get(records, i), "value");
            size_t len = strlen(kit_text_in(value, "bpmnProcessId"));
            char first = kit_text_in(value, "bpmnProcessId")[0]; /* large texts are varied */
            bool is_ascii = first >= 'A' && first <= 'x';
            longest = is_ascii && len > longest ? len : longest;
        }
        json_decref(records);
    }
    kit_target_done(&target);
    return longest;
}

static void ids_are_limited_from_8_9(void **state) {
    (void)state;
    assert_int_equal(longest_drawn_process_id(WG_ZEEBE_8_8), 65537);
    assert_int_equal(longest_drawn_process_id(WG_ZEEBE_8_9), 32768);
}

static void drawn_plans_stay_in_the_domains(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < test_repetitions(24); seed++) {
        struct kit_target target = recorder(versions[seed % KIT_COUNT(versions)]);
        uint8_t bytes[KIT_INPUT_MAX];
        struct kit_input input = kit_input_of_seed(seed, bytes, sizeof bytes);
        struct kit_input of_records = input;
        struct kit_plan generated = kit_plan_for_lives(&target, 1);
        json_decref(generated.records);
        generated.records = kit_records_of_input(&target, &of_records);
        check_plan(generated, &target);
        struct kit_draw draw = {.target = &target};
        struct kit_history history = kit_draw_history(&draw, KIT_HISTORY_DRAWN, &input);
        struct kit_plan plan = {.rewrite = json_array()};
        kit_plan_history(&target, &history, &plan);
        kit_draw_values(&draw, &history, &input, plan.rewrite);
        check_plan(plan, &target);
        kit_target_done(&target);
    }
}

static void values_from_the_exporters_code_stay_in_the_domains(void **state) {
    static const char *const reports[][3] = {{"tenantId", "<default>", "two words"},
                                             {"name", "task", "1st task"},
                                             {"key", "", "io.camunda.zeebe:dueDate"}};
    struct kit_target target = recorder(WG_ZEEBE_8_8);
    struct kit_draw draw = {.target = &target};
    struct kit_input input = {0};
    struct kit_history history = kit_draw_history(&draw, KIT_HISTORY_SURVEY, &input);
    (void)state;
    for (uint32_t i = 0; i < KIT_COUNT(reports); i++) {
        struct kit_hint hint = {.report = json_pack("{ssssss}", "field", reports[i][0], "seen",
                                                    reports[i][1], "value", reports[i][2])};
        struct kit_plan plan = {.rewrite = kit_hint_use(&hint, &draw, &history, &input)};
        kit_plan_history(&target, &history, &plan);
        check_plan(plan, &target);
        json_decref(hint.report);
    }
    kit_target_done(&target);
}

static void the_sample_log_stays_in_the_domains(void **state) {
    struct sim_scenario *scenario =
        parse(START "duration: 1s\nexporters: [{ id: e, type: stdio, command: [cat], "
                    "sink: { database: 'postgresql://127.0.0.1:1/unused' } }]");
    struct sim_offered log = delivered_by(scenario->sample);
    size_t count = log.partitions[0].count;
    const struct wg_record **originals = sim_must_zeros(count * sizeof(void *));
    (void)state;
    for (size_t i = 0; i < count; i++) {
        originals[i] = &log.partitions[0].records[i]->record;
    }
    for (int is_unusual = 0; is_unusual < 2; is_unusual++) {
        struct sim_sample sample;
        struct sim_offered records;
        sim_sample_make(&sample, &(struct sim_sample_options){.originals = originals,
                                                              .count = count,
                                                              .other_partition = 4,
                                                              .is_unusual = is_unusual});
        sim_offered_init(&records, 4, true);
        for (size_t i = 0; i < sample.count; i++) {
            sim_offered_add(&records, sample.records[i].partition, &sample.records[i].record);
        }
        struct wg_phrase violation = violation_in(records);
        assert_string_equal(violation.text, "");
        sim_sample_done(&sample);
    }
    free(originals);
    sim_offered_done(&log);
    sim_scenario_free(scenario);
}

#define ENTRY(type, members, keys)                                                                 \
    "- { json: '{\"valueType\": \"" type "\", \"intent\": \"CREATED\", " members "}'" keys " }\n"
#define GENERATED ", generated: true"
#define ONE_KEY "\"key\": 2251799913685249"

static void pasted_records_stay_as_they_are(void **state) {
    (void)state;
    expect_violation(SHORT_RUN "records:\n" ENTRY("JOB", "\"value\": {}", ""),
                     "JOB CREATED: value.type");
    expect_violation(SHORT_RUN "records:\n" ENTRY("JOB", "\"value\": {}", GENERATED), "");
    assert_null(parse(SHORT_RUN
                      "records:\n" ENTRY("JOB", "\"value\": {\"tenantId\": \"a b\"}", GENERATED)));
}

static void the_property_detects_shared_keys_and_changed_fields(void **state) {
    (void)state;
    expect_violation(SHORT_RUN "records:\n" ENTRY("JOB", ONE_KEY, GENERATED)
                         ENTRY("INCIDENT", ONE_KEY, GENERATED),
                     "INCIDENT CREATED: the key of another entity");
    expect_violation(SHORT_RUN "records:\n" ENTRY("INCIDENT", ONE_KEY, GENERATED)
                         ENTRY("INCIDENT", ONE_KEY, GENERATED),
                     "INCIDENT CREATED: bpmnProcessId");
}

static void values_are_fitted_to_the_edges_of_their_domains(void **state) {
    static const char *const examples[][4] = {
        {"JOB", "value.tenantId", "\"1234567890123456789012345678901234\"",
         "\"1234567890123456789012345678901\""},
        {"JOB_BATCH", "value.jobs.tenantId", "\"a b\"", ""},
        {"JOB", "value.variables.tenantId", "\"a b\"", "\"a b\""},
        {"JOB", "value.elementId", "\"1st\"", ""},
        {"JOB", "value.processDefinitionVersion", "-1", "1"},
        {"JOB", "timestamp", "253402300800000", "253402300799999"},
        {"TIMER", "value.dueDate", "253402300800000", "253402300800000"},
        {"USER_TASK", "value.dueDate", "\"2030-01-01\"", ""},
        {"USER_TASK", "value.dueDate", "\"2030-01-01T00:00Z[GMT]\"", "\"2030-01-01T00:00Z[GMT]\""},
        {"USER_TASK", "value.priority", "255", "100"}};
    (void)state;
    for (uint32_t i = 0; i < KIT_COUNT(examples); i++) {
        struct sim_domain domain = sim_domain_of(examples[i][0], examples[i][1]);
        json_t *given = json_loads(examples[i][2], JSON_DECODE_ANY, NULL);
        json_t *fit = sim_domain_fit(&domain, given);
        char *text = json_dumps(fit, JSON_ENCODE_ANY);
        assert_string_equal(text != NULL ? text : "", examples[i][3]);
        free(text);
        json_decref(given);
        json_decref(fit);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cases_with_their_own_records_stay_in_the_domains),
        cmocka_unit_test(ids_are_limited_from_8_9),
        cmocka_unit_test(drawn_plans_stay_in_the_domains),
        cmocka_unit_test(values_from_the_exporters_code_stay_in_the_domains),
        cmocka_unit_test(the_sample_log_stays_in_the_domains),
        cmocka_unit_test(pasted_records_stay_as_they_are),
        cmocka_unit_test(the_property_detects_shared_keys_and_changed_fields),
        cmocka_unit_test(values_are_fitted_to_the_edges_of_their_domains),
    };
    char folder[] = "/tmp/waggle-domains-XXXXXX"; /* for drawn BPMN files */
    if (mkdtemp(folder) == NULL || chdir(folder) != 0) {
        return 1;
    }
    int failures = cmocka_run_group_tests(tests, NULL, NULL);
    rmdir(folder);
    return failures;
}
