/* Creating a process instance with variables. */
#include "codec/batch.h"
#include "codec/msgpack.h"
#include "harness.h"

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

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rejection_names_what_was_not_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
