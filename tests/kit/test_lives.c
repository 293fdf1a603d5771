/* The inputs of guided fuzzing: their format, and that mutations keep them legal. */
#include "sim/kit/fuzzer/libfuzzer/cluster_plan.h"
#include "sim/kit/fuzzer/libfuzzer/fields.h"
#include "sim/kit/fuzzer/libfuzzer/mutator.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/scenario/scenario_load.h"
#include "sim/world/spec/domain.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define VARIABLE                                                                                   \
    "{\"valueType\":\"VARIABLE\",\"intent\":\"CREATED\",\"value\":{\"name\":\"payload\","          \
    "\"value\":\"{\\\"total\\\":3}\",\"bpmnProcessId\":\"order\"}}"

static struct kit_life life, again;
static char why[KIT_LIFE_WHY_BYTES];

static struct kit_target recorder(void) {
    const char *word = "recorder";
    struct kit_target target;
    assert_true(kit_target_load(&(struct kit_target_words){.words = &word, .count = 1}, &target));
    memset(&target.traits.filter, 0xff, sizeof target.traits.filter);
    return target;
}

static void draw_life(struct kit_input *random) {
    life.count = 0;
    for (uint32_t left = kit_choose(random, 20); left > 0; left--) {
        struct kit_life_step step = {.verb = kit_choose(random, KIT_LIFE_VERBS)};
        step.failure = kit_choose(random, KIT_FAILURES);
        step.spared = kit_below(random, KIT_MOST_OPERATIONS + 1);
        step.count = kit_below(random, KIT_MOST_OPERATIONS + 1);
        step.json = text_of(VARIABLE);
        kit_life_add(&life, step);
    }
}

static void a_life_survives_a_round_trip_and_damage_is_located(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 2000; seed++) {
        uint8_t bytes[256];
        struct kit_input random = kit_input_of_seed(seed, bytes, sizeof bytes);
        struct text first = {0}, second = {0};
        draw_life(&random);
        kit_life_write(&life, &first);
        assert_true(kit_life_parse(text_all(&first), &again, why));
        kit_life_write(&again, &second);
        assert_string_equal(text_terminate(&first), text_terminate(&second));
        uint32_t line = 1, at = kit_below(&random, (uint32_t)first.len);
        for (uint32_t i = 0; i < at; i++) {
            line += first.ptr[i] == '\n';
        }
        first.ptr[at] = '?';
        if (!kit_life_parse(text_all(&first), &again, why)) {
            assert_int_equal(strtoul(why + strlen("line "), NULL, 10), line);
        } else { /* it has hit JSON, or joined two records */
            assert_non_null(memchr(first.ptr, '{', at));
        }
        text_free(&first);
        text_free(&second);
    }
}

static void comments_may_precede_the_header_and_no_damage_makes_an_old_input(void **state) {
    static const char *const lines[] = {"# a note\n", "\n", "#\r\n", "# waggle-life 2\n"};
    (void)state;
    for (uint64_t seed = 0; seed < 500; seed++) {
        uint8_t bytes[256];
        struct kit_input random = kit_input_of_seed(seed, bytes, sizeof bytes);
        struct text text = {0};
        assert_false(kit_resembles_life((text_view){(const char *)bytes, sizeof bytes}));
        for (uint32_t left = kit_choose(&random, 4); left > 0; left--) {
            text_add(&text, KIT_PICK(&random, lines));
        }
        draw_life(&random);
        kit_life_add(&life, (struct kit_life_step){.verb = KIT_LIFE_RESTART});
        kit_life_write(&life, &text);
        assert_true(kit_is_life(text_all(&text)) && kit_life_parse(text_all(&text), &again, why));
        assert_int_equal(again.count, life.count);
        text.ptr[kit_below(&random, (uint32_t)text.len)] = '?';
        assert_true(kit_resembles_life(text_all(&text)));
        text_free(&text);
    }
}

static void check_records(const struct kit_target *target) {
    for (uint32_t i = 0; i < life.count; i++) {
        struct sim_stand_in imported;
        struct text path = {0};
        if (life.steps[i].verb != KIT_LIFE_RECORD) {
            continue;
        }
        if (!kit_life_import(target, life.steps[i].json, &imported, why)) {
            fail_msg("%s: %.*s", why, TEXT_ARG(life.steps[i].json));
        }
        json_t *record = kit_life_json_of(&imported.record);
        if (!sim_record_is_in_domains(record, &path)) {
            fail_msg("%s: %.*s", text_terminate(&path), TEXT_ARG(life.steps[i].json));
        }
        json_decref(record);
        text_free(&path);
        free(imported.memory);
    }
}

/* Returns the number of its records. */
static size_t check_plan(const struct kit_target *target) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    struct kit_plan plan = kit_plan_for_lives(target, 1);
    kit_plan_add_life(&plan, target, &life);
    char *text = kit_plan_scenario(&plan, target, "plan");
    assert_int_equal(sim_scenario_parse("plan", text, strlen(text), &scenario, &diagnostics), 0);
    size_t count = scenario->stand_in_count;
    sim_scenario_free(scenario);
    sim_diagnostics_done(&diagnostics);
    free(text);
    kit_plan_done(&plan);
    return count;
}

static void mutations_stay_in_the_domains_and_run_in_a_cluster(void **state) {
    static struct wg_comparisons comparisons = {
        .slots = {{WG_COMPARED_TEXT, .wanted.text = "no ID!"},
                  {WG_COMPARED_NUMBER, 1, {.number = -7}, {{.number = 1}}}},
        .used = {0, 1},
        .used_count = 2};
    struct kit_target target = recorder();
    struct kit_mutator mutator = {&target, .comparisons = &comparisons};
    struct text texts[2] = {{0}, {0}};
    uint32_t verbs = 0;
    size_t planned = 0;
    (void)state;
    text_add(&texts[0], "an input of an earlier version, which is converted to records");
    for (uint64_t seed = 0; seed < 1500; seed++) {
        kit_mutate(&mutator, text_all(&texts[seed % 2]), seed, &texts[1 - seed % 2]);
        assert_true(kit_life_parse(text_all(&texts[1 - seed % 2]), &life, why));
        check_records(&target);
        for (uint32_t i = 0; i < life.count; i++) {
            verbs |= 1u << life.steps[i].verb;
        }
        if (seed % 25 == 0) {
            planned += check_plan(&target);
            kit_mutator_learn(&mutator, &life);
        }
    }
    assert_int_equal(verbs, (1u << KIT_LIFE_VERBS) - 1);
    assert_true(planned > 30);
    text_free(&texts[0]);
    text_free(&texts[1]);
    kit_mutator_done(&mutator);
    kit_target_done(&target);
}

static void expect_field(struct wg_comparison compared, const char *field, const char *expected) {
    json_t *record = json_loads(VARIABLE, 0, NULL);
    bool is_changed = kit_edit_compared_field(record, wg_zeebe_traits[0].protocol, &compared, false,
                                              &(struct kit_input){0});
    assert_int_equal(is_changed, json_object_get(record, KIT_EDITED) != NULL);
    assert_string_equal(kit_text_in(json_object_get(record, "value"), field), expected);
    json_decref(record);
}

static void a_compared_value_arrives_in_its_field(void **state) {
    (void)state;
    expect_field(
        (struct wg_comparison){WG_COMPARED_TEXT, 1, {.text = "iban"}, {{.text = "payload"}}},
        "name", "iban");
    expect_field((struct wg_comparison){WG_COMPARED_NUMBER, 1, {.number = 86400}, {{.number = 3}}},
                 "value", "{\"total\":86400}");
    expect_field((struct wg_comparison){WG_COMPARED_TEXT, .wanted.text = "\"name\":\"iban"}, "name",
                 "iban");
    expect_field(
        (struct wg_comparison){WG_COMPARED_TEXT, 1, {.text = "no ID!"}, {{.text = "order"}}},
        "bpmnProcessId", "order");
}

/* Without escapes and wide characters, whose bytes also differ when they are repeated. */
static size_t count_changes_of_byte(const char *text) {
    size_t changes = 0;
    for (size_t i = 1; text[0] != '\0' && text[i] != '\0'; i++) {
        changes += text[i] != text[i - 1] && (unsigned char)text[i] < 0x80 && text[i] != '\\' &&
                   text[i - 1] != '\\';
    }
    return changes;
}

static void some_long_texts_are_hard_to_compress(void **state) {
    (void)state;
    size_t most = 0;
    for (uint64_t seed = 0; seed < 20'000 && most <= 32 << 10; seed++) {
        uint64_t bytes[8];
        for (size_t i = 0; i < KIT_COUNT(bytes); i++) {
            bytes[i] = wg_hash_mix(wg_hash_mix(0, seed), i);
        }
        json_t *record = json_loads(VARIABLE, 0, NULL);
        kit_edit_any_field(record, wg_zeebe_traits[0].protocol,
                           &(struct kit_input){(const uint8_t *)bytes, sizeof bytes});
        char *text = json_dumps(record, 0);
        size_t changes = count_changes_of_byte(text);
        most = changes > most ? changes : most;
        free(text);
        json_decref(record);
    }
    assert_true(most > 32 << 10);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_life_survives_a_round_trip_and_damage_is_located),
        cmocka_unit_test(comments_may_precede_the_header_and_no_damage_makes_an_old_input),
        cmocka_unit_test(mutations_stay_in_the_domains_and_run_in_a_cluster),
        cmocka_unit_test(a_compared_value_arrives_in_its_field),
        cmocka_unit_test(some_long_texts_are_hard_to_compress)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
