/* Names and event marks of the protocol's enums. */
#include "golden.h"

static void names(void **state) {
    (void)state;
    assert_string_equal(wg_record_type_name(WG_EVENT), "EVENT");
    assert_string_equal(wg_record_type_name(WG_COMMAND), "COMMAND");
    assert_string_equal(wg_record_type_name(WG_REJECTION), "COMMAND_REJECTION");
    assert_string_equal(wg_record_type_name(255), "NULL_VAL");
    assert_null(wg_record_type_name(3));
    assert_string_equal(wg_rejection_type_name(5), "EXCEEDED_BATCH_RECORD_SIZE");
    assert_string_equal(wg_rejection_type_name(255), "NULL_VAL");
    assert_string_equal(wg_rejection_type_name(6), "UNAUTHORIZED");
    assert_string_equal(wg_rejection_type_name(7), "FORBIDDEN");
    assert_null(wg_rejection_type_name(8));
    assert_string_equal(wg_value_type_name(WG_VT_JOB), "JOB");
    assert_string_equal(wg_value_type_name(WG_VT_CHECKPOINT), "CHECKPOINT");
    assert_string_equal(wg_value_type_name(255), "NULL_VAL");
    assert_null(wg_value_type_name(1));
    assert_string_equal(wg_value_type_name(43), "AUTHORIZATION");
    assert_string_equal(wg_value_type_name(60), "BATCH_OPERATION_INITIALIZATION");
    assert_string_equal(wg_value_type_name(78), "AGENT_HISTORY_BATCH");
    assert_null(wg_value_type_name(79));
    assert_string_equal(wg_intent_name(WG_VT_PROCESS_INSTANCE, 9), "COMPLETE_ELEMENT");
    assert_string_equal(wg_intent_name(WG_VT_JOB, 19), "MIGRATED");
    assert_string_equal(wg_intent_name(WG_VT_USER_TASK, 14), "MIGRATED");
    assert_string_equal(wg_intent_name(WG_VT_JOB, 21), "UPDATED");
    assert_null(wg_intent_name(WG_VT_JOB, 25));
    assert_null(wg_intent_name(WG_VT_MESSAGE_CORRELATION, 0));
    assert_string_equal(wg_intent_name(WG_VT_MESSAGE_CORRELATION, 4), "NOT_CORRELATED");
    assert_true(wg_value_type_exists(WG_ZEEBE_8_6, WG_VT_AUTHORIZATION));
    assert_true(wg_value_type_exists(WG_ZEEBE_8_6, WG_VT_CHECKPOINT));
    assert_false(wg_value_type_exists(WG_ZEEBE_8_6, WG_VT_RESOURCE));
    assert_false(wg_value_type_exists(WG_ZEEBE_8_6, 1));
    assert_true(wg_value_type_is_of_8_6(WG_VT_AUTHORIZATION));
    assert_false(wg_value_type_is_of_8_6(WG_VT_RESOURCE));
    assert_null(wg_intent_name(1, 0));
    assert_null(wg_intent_name(255, 255));
}

/* Counted in the published enums. */
static void how_many(void **state) {
    static const struct {
        uint32_t protocol, value_types, intents;
    } versions[] = {{WG_ZEEBE_8_6, 38, 169}, {WG_ZEEBE_8_8, 56, 343}, {WG_ZEEBE_8_10, 74, 445}};
    (void)state;
    uint32_t events = 0;
    for (size_t i = 0; i < sizeof versions / sizeof *versions; i++) {
        uint32_t protocol = versions[i].protocol, value_types = 0, intents = 0;
        events = 0;
        for (uint32_t type = 0; type < 256; type++) {
            value_types += wg_value_type_exists(protocol, (uint8_t)type);
            for (uint32_t intent = 0; intent < 256; intent++) {
                intents += wg_intent_name_in(protocol, (uint8_t)type, (uint8_t)intent) != NULL;
                events += wg_intent_is_event((uint8_t)type, (uint8_t)intent);
            }
        }
        assert_int_equal(value_types, versions[i].value_types);
        assert_int_equal(intents, versions[i].intents);
    }
    assert_int_equal(events, 266);
}

static void events(void **state) {
    (void)state;
    assert_true(wg_intent_is_event(WG_VT_JOB, WG_JOB_CREATED));
    assert_false(wg_intent_is_event(WG_VT_JOB, WG_JOB_COMPLETE));
    assert_true(wg_intent_is_event(WG_VT_JOB_BATCH, WG_JOB_BATCH_ACTIVATED));
    assert_false(wg_intent_is_event(WG_VT_PROCESS_INSTANCE, WG_PI_TERMINATE_ELEMENT));
    assert_true(wg_intent_is_event(WG_VT_ERROR, 0));
    assert_false(wg_intent_is_event(255, 255));
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(names), cmocka_unit_test(how_many),
                                       cmocka_unit_test(events)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
