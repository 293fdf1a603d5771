/* Damaged values in stored documents are found, and harmless encodings are not reported. */
#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/storage_checks/document_compare.h"
#include "sim/world/kernel/choice.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define RECORD                                                                                     \
    "{\"partitionId\":1,\"position\":7,\"key\":9007199254740993,\"timestamp\":1700000000123,"      \
    "\"valueType\":\"JOB\",\"intent\":\"TIMED_OUT\",\"value\":{\"worker\":\"Z\xC3\xBCrich\","      \
    "\"retries\":3,\"json\":\"{\\\"a\\\": [1, "                                                    \
    "true]}\",\"text\":\"\\\"x\\\"\",\"nul\":\"a\\u0000\"}}"
#define SHAPED(members) "{\"valueType\":\"JOB\",\"intent\":\"TIMED_OUT\"," members "}"

static void expect(const char *document, enum sim_comparison wanted, const char *difference) {
    struct sim_matchers none = {0};
    struct text text = {0};
    enum sim_comparison result =
        sim_document_compare(text_of(RECORD), text_of(document), &none, NULL, &text);
    assert_string_equal(text_terminate(&text), difference);
    assert_int_equal(result, wanted);
    text_free(&text);
}

static void accepts_other_encodings(void **state) {
    static const char *const documents[] = {
        RECORD,
        SHAPED("\"key\":\"9007199254740993\",\"added\":18446744073709551615"),
        SHAPED("\"timestamp\":\"2023-11-14T22:13:20.123Z\""),
        SHAPED("\"timestamp\":1700000000"),
        SHAPED("\"timestamp\":1700000000123000"),
        SHAPED("\"value\":{\"worker\":\"Z\\u00fcrich\",\"retries\":3.0,\"nul\":\"a\"}"),
        SHAPED("\"value\":{\"worker\":null,\"json\":{\"a\":[1,true]},\"text\":\"x\"}"),
        SHAPED("\"value\":{\"json\":\"{\\\"a\\\":[1,true]}\"}"),
        SHAPED("\"value\":\"{\\\"retries\\\":3}\""),
        "{\"valueType\":\"job\",\"intent\":\"timedOut\"}",
        "{\"intent\":\"overdue\",\"key\":9007199254740993}",
        "{\"intent\":\"JOB.TIMED_OUT\",\"key\":12,\"worker\":\"another meaning\"}"};
    (void)state;
    for (size_t i = 0; i < sizeof documents / sizeof documents[0]; i++) {
        expect(documents[i], SIM_DOCUMENT_AGREES, "");
    }
}

static void finds_damage(void **state) {
    static const char *const cases[][2] = {
        {SHAPED("\"key\":9007199254740992"),
         "key: expected 9007199254740993, stored 9007199254740992"},
        {"{\"key\":9.007199254740992e15}",
         "key: expected 9007199254740993, stored 9007199254740992.0"},
        {"{\"intent\":\"FAILED\"}", "intent: expected \"TIMED_OUT\", stored \"FAILED\""},
        {"{\"intent\":\"failed\"}", "intent: expected \"TIMED_OUT\", stored \"failed\""},
        {"{\"intent\":\"UNKNOWN\"}", "intent: expected \"TIMED_OUT\", stored \"UNKNOWN\""},
        {"{\"intent\":\"timed_o\"}", "intent: expected \"TIMED_OUT\", stored \"timed_o\""},
        {"{\"intent\":\"null\"}", "intent: expected \"TIMED_OUT\", stored \"null\""},
        {"{\"intent\":\"Intent@1a\"}", "intent: expected \"TIMED_OUT\", stored \"Intent@1a\""},
        {"{\"worker\":\"Z?rich\"}", "value.worker: expected \"Z\xC3\xBCrich\", stored \"Z?rich\""},
        {SHAPED("\"value\":{\"worker\":\"Z\xFCrich\"}"),
         "value.worker: expected \"Z\xC3\xBCrich\", stored \"Z\xEF\xBF\xBDrich\""},
        {SHAPED("\"value\":{\"json\":{\"a\":[1,false]}}"),
         "value.json.a[1]: expected true, stored false"},
        {"{\"row\":" SHAPED("\"position\":7,\"value\":{\"retries\":2}") "}",
         "value.retries: expected 3, stored 2"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        expect(cases[i][0], SIM_DOCUMENT_DIFFERS, cases[i][1]);
    }
}

static void spaces_count_only_within_values(void **) {
    static const char record[] = "{\"valueType\":\"JOB\",\"intent\":\"a,b\",\"key\":12}";
    static const struct {
        const char *document;
        enum sim_comparison result;
    } cases[] = {
        {"{\"valueType\": \"JOB\", \"intent\": \"a,b\", \"key\": 12}", SIM_DOCUMENT_AGREES},
        {"{\"valueType\": \"JOB\", \"intent\": \"a, b\", \"key\": 12}", SIM_DOCUMENT_DIFFERS},
        {"{\"valueType\": \"JOB\", \"intent\": \"a,b\", \"key\": 13}", SIM_DOCUMENT_DIFFERS},
        {"{\"valueType\": \"JOB\", \"intent\": \"a,b\", \"key\": 1 2}", SIM_NOT_COMPARED},
        {"{\"valueType\": \"JOB\", \"intent\": \"a,b\", \"key\": 12", SIM_NOT_COMPARED}};
    struct text text = {0};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_int_equal(sim_document_compare(text_of(record), text_of(cases[i].document),
                                              &(struct sim_matchers){0}, NULL, &text),
                         cases[i].result);
    }
    text_free(&text);
}

static void identity_alone_is_no_comparison(void **state) {
    (void)state;
    expect("{\"partitionId\":1,\"position\":7}", SIM_NOT_COMPARED, "");
    expect("7,JOB,TIMED_OUT", SIM_NOT_COMPARED, "");
}

static void names_what_changed(void **state) {
    struct sim_matchers none = {0};
    struct text text = {0};
    (void)state;
    sim_document_change(text_of("{\"a\":1,\"b\":{\"c\":2}}"), text_of("{\"a\":1,\"b\":{\"c\":3}}"),
                        &none, NULL, &text);
    assert_string_equal(text_terminate(&text), "b.c: was 2, now 3");
    text_free(&text);
}

static void finds_json_without_its_end(void **state) {
    char cut[41], difference[64];
    (void)state;
    memcpy(cut, RECORD, sizeof cut - 1);
    cut[sizeof cut - 1] = '\0';
    snprintf(difference, sizeof difference, "the JSON is cut off after 40 of %zu bytes",
             strlen(RECORD));
    expect(cut, SIM_DOCUMENT_DIFFERS, difference);
}

/* Whatever bytes and surrogates a string holds, the members around it are read. */
static void lenient_reader_keeps_the_rest(void **state) {
    static const char *const pieces[] = {"a",        "\\ud83d", "\\ude00", "\xC3",  "\xBC", "\\\\",
                                         "\xED\xA0", "\\\"",    "\xF4\x90", "1e999", "\xFF"};
    struct sim_choices *choices = sim_choices_new(1);
    struct sim_stream stream;
    (void)state;
    sim_stream_init(&stream, choices, SIM_CONCERN_PLUGIN, 0);
    for (int round = 0; round < 2000; round++) {
        struct text text = {0};
        text_add(&text, "{\"big\":9223372036854775808,\"text\":\"");
        for (uint32_t n = sim_choose(&stream, 0, 8); n > 0; n--) {
            text_add(&text, pieces[sim_choose(&stream, 0, sizeof pieces / sizeof pieces[0])]);
        }
        text_add(&text, "\",\"last\":-9223372036854775808}");
        json_t *value = sim_json_lenient(text_all(&text), 0);
        assert_non_null(value);
        assert_string_equal(json_string_value(json_object_get(value, "big")),
                            "9223372036854775808");
        assert_true(json_integer_value(json_object_get(value, "last")) == INT64_MIN);
        json_decref(value);
        text_free(&text);
    }
    sim_choices_free(choices);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(accepts_other_encodings), cmocka_unit_test(finds_damage),
        cmocka_unit_test(identity_alone_is_no_comparison), cmocka_unit_test(names_what_changed),
        cmocka_unit_test(finds_json_without_its_end),
        cmocka_unit_test(spaces_count_only_within_values),
        cmocka_unit_test(lenient_reader_keeps_the_rest)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
