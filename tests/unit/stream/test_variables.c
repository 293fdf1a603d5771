/* Creating a process instance with variables. */
#include "harness.h"
#include "waggle/codec/batch.h"
#include "waggle/codec/msgpack.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static void expect_reason(struct harness *h, const char *id, wg_key key, int32_t version,
                          const char *reason) {
    struct wg_value_process_instance_creation creation;
    assert_int_equal(wg_value_init(WG_VT_PROCESS_INSTANCE_CREATION, &creation), WG_OK);
    creation.bpmn_process_id = wg_bytes_str(id);
    creation.process_definition_key = key;
    creation.version = version;
    harness_request(h, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATE, WG_KEY_NONE, &creation);
    harness_settle(h);
    const struct wg_log_entry *entry = wg_log_entry(h->log, wg_log_last_index(h->log));
    struct wg_record *records;
    uint32_t count;
    bool owned;
    assert_int_equal(wg_batch_records(h->env, entry->frame, &records, &count, &owned), WG_OK);
    assert_int_equal(records[0].rejection_type, WG_REJECT_NOT_FOUND);
    assert_true(wg_bytes_equal(records[0].rejection_reason, wg_bytes_str(reason)));
}

static void rejection_names_what_was_not_found(void **state) {
    (void)state;
    struct harness *h = harness_new();
    harness_lead(h);
    expect_reason(
        h, "nonExisting", -1, -1,
        "Expected to find process definition with process ID 'nonExisting', but none found");
    expect_reason(
        h, "other", -1, 3,
        "Expected to find process definition with process ID 'other' and version '3', but "
        "none found");
    expect_reason(h, "", 77, -1,
                  "Expected to find process definition with key '77', but none found");
    harness_free(h);
}

static void create_with(struct harness *h, struct wg_bytes document) {
    struct wg_value_process_instance_creation creation;
    assert_int_equal(wg_value_init(WG_VT_PROCESS_INSTANCE_CREATION, &creation), WG_OK);
    creation.bpmn_process_id = wg_bytes_str("one-task");
    creation.variables = document;
    harness_request(h, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATE, WG_KEY_NONE, &creation);
    harness_settle(h);
}

/* The one-letter names of the variable records in the last batch. */
static void expect_variables(struct harness *h, const char *wanted) {
    const struct wg_log_entry *entry = wg_log_entry(h->log, wg_log_last_index(h->log));
    struct wg_record *records;
    uint32_t count, found = 0;
    bool owned;
    char names[16] = "";
    assert_int_equal(wg_batch_records(h->env, entry->frame, &records, &count, &owned), WG_OK);
    for (uint32_t i = 0; i < count; i++) {
        struct wg_value_variable variable;
        if (records[i].value_type == WG_VT_VARIABLE) {
            assert_int_equal(wg_value_decode(WG_VT_VARIABLE, records[i].value, &variable), WG_OK);
            names[found++] = (char)variable.name.ptr[0];
        }
    }
    assert_string_equal(names, wanted);
}

static void variables_take_the_order_of_the_document(void **state) {
    (void)state;
    static const char *const orders[] = {"abcd", "dcba", "bdac", "zaqm"};
    struct harness *h = harness_new();
    harness_lead(h);
    harness_deploy(h, "one-task.bpmn", "one-task");
    harness_settle(h);
    for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
        uint8_t bytes[32];
        struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
        wg_mp_write_map(&out, 4);
        for (int k = 0; k < 4; k++) {
            wg_mp_write_str(&out, wg_bytes_of((const uint8_t *)orders[i] + k, 1));
            wg_mp_write_int(&out, k);
        }
        create_with(h, wg_writer_bytes(&out));
        expect_variables(h, orders[i]);
    }
    create_with(h, wg_bytes_str("\x82\xa1x\x01\x02\x03")); /* the second name is a number */
    expect_variables(h, "");
    harness_free(h);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(variables_take_the_order_of_the_document),
        cmocka_unit_test(rejection_names_what_was_not_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
