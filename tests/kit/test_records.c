/* Whatever the kit makes of any bytes is a scenario, and its records are ones that a broker could
 * have written: else a right exporter would be blamed for them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/exporter_host/stand_ins.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/generator/series.h"
#include "sim/kit/fuzzer/libfuzzer/cluster_plan.h"
#include "sim/kit/target/hostile.h"
#include "sim/scenario/scenario_load.h"
#include "sim/world/spec/stand_in.h"
#include "waggle/codec/value_tables.h"
#include "waggle/codec/values.h"

#include <stdlib.h>

static struct kit_target recorder(void) {
    const char *word = "recorder";
    struct kit_target target;
    assert_true(kit_target_load(&(struct kit_target_words){.words = &word, .count = 1}, &target));
    memset(&target.traits.filter, 0xff, sizeof target.traits.filter);
    return target;
}

static struct kit_plan plan_of_input(const struct kit_target *target, struct kit_input input) {
    struct kit_plan plan = kit_plan_for_lives(target, 1);
    json_decref(plan.records);
    plan.records = kit_records_of_input(target, &input);
    return plan;
}

static struct kit_plan plan_of_seed(const struct kit_target *target, uint64_t seed) {
    uint8_t bytes[KIT_INPUT_MAX];
    return plan_of_input(target, kit_input_of_seed(seed, bytes, sizeof bytes));
}

static uint32_t later_records; /* checked ones of a value type that 8.6 does not have */

/* The number of its records. Ends the plan. */
static uint32_t check(struct kit_plan plan, const struct kit_target *target) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    char *text = kit_plan_scenario(&plan, target, "plan");
    if (sim_scenario_parse("plan", text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
        fail();
    }
    uint32_t count = scenario->stand_in_count;
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_record *record = &scenario->stand_ins[i].record;
        union wg_any_typed_value value;
        uint32_t protocol = wg_zeebe_traits[scenario->cluster.version].protocol;
        bool is_typed = wg_value_schemas[record->value_type].count > 0;
        assert_int_equal(wg_value_decode(record->value_type, record->value, &value),
                         is_typed ? WG_OK : WG_UNSUPPORTED);
        assert_non_null(wg_intent_name_in(protocol, record->value_type, record->intent));
        later_records += !is_typed;
        assert_int_equal(wg_intent_is_event(record->value_type, record->intent),
                         record->record_type == WG_EVENT);
        assert_true(
            sim_filter_takes(&target->traits.filter, record->record_type, record->value_type));
    }
    sim_scenario_free(scenario);
    sim_diagnostics_done(&diagnostics);
    free(text);
    kit_plan_done(&plan);
    return count;
}

static void seeds_give_valid_records_that_the_filter_takes(void **state) {
    struct kit_target target = recorder();
    (void)state;
    for (uint64_t seed = 0; seed < 40; seed++) {
        if (seed == 30) {
            target.traits.filter = (struct wg_record_filter){1 << WG_REJECTION, {1 << WG_VT_JOB}};
        }
        assert_true(check(plan_of_seed(&target, seed), &target) > 0);
    }
    kit_target_done(&target);
}

static void so_do_inputs_of_one_byte_and_any_length(void **state) {
    struct kit_target target = recorder();
    uint8_t bytes[KIT_INPUT_MAX];
    (void)state;
    for (size_t byte = 0; byte < 256; byte += 5) {
        memset(bytes, (int)byte, sizeof bytes);
        check(plan_of_input(&target, (struct kit_input){bytes, byte * 8}), &target);
    }
    kit_target_done(&target);
}

static void so_do_the_situations(void **state) {
    struct kit_target target = recorder();
    (void)state;
    for (uint32_t i = 0; i < kit_case_count(); i++) {
        const struct kit_case *test = kit_case_at(i);
        /* A mixed case has only the records of other cases, including the unknown ones. */
        if (test->records != kit_records_unknown && test->parts == NULL &&
            kit_case_fit(test, &target).kind != KIT_UNRELATED) {
            uint32_t count = check(kit_case_plan(test, &target), &target);
            assert_int_equal(count > 0, test->records != NULL);
        }
    }
    kit_target_done(&target);
}

static void later_versions_get_their_own_types(void **state) {
    static const uint32_t versions[] = {WG_ZEEBE_8_7, WG_ZEEBE_8_8, WG_ZEEBE_8_10};
    struct kit_target target = recorder();
    (void)state;
    target.source->cluster.has_version = true;
    for (size_t v = 0; v < sizeof versions / sizeof *versions; v++) {
        target.source->cluster.version = versions[v];
        kit_target_set_folder(&target, NULL);
        later_records = 0;
        for (uint64_t seed = 0; seed < 20; seed++) {
            check(plan_of_seed(&target, seed), &target);
        }
        assert_int_equal(later_records > 0, versions[v] != WG_ZEEBE_8_7);
    }
    for (uint32_t i = 0; i < kit_case_count(); i++) {
        const struct kit_case *test = kit_case_at(i);
        if (test->records != NULL && test->records != kit_records_unknown) {
            assert_true(check(kit_case_plan(test, &target), &target) > 0);
        }
    }
    kit_target_done(&target);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(seeds_give_valid_records_that_the_filter_takes),
        cmocka_unit_test(so_do_inputs_of_one_byte_and_any_length),
        cmocka_unit_test(so_do_the_situations),
        cmocka_unit_test(later_versions_get_their_own_types),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
