/* The documents of a request are found however they are laid out, and never in half a body. */
#include "sim/base/text.h"
#include "sim/sinks/services/documents.h"
#include "sim/world/kernel/choice.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static bool read_body(const char *body, size_t bytes, struct judge_deque *documents) {
    struct sim_service_request request = {.body = body, .body_bytes = bytes, .partition = 9};
    struct sim_service_answer answer = {.status = 200};
    judge_deque_pop_back(documents, documents->count);
    bool good = sim_documents_read(&request, documents, &answer);
    assert_int_equal(answer.status, good ? 200 : 400);
    free(answer.body.ptr);
    return good;
}

static struct text draw_body(struct sim_stream *stream, uint32_t count) {
    static const char *const gaps[] = {"", "\n", "\r\n", "\n\n \t"};
    struct text body = {0};
    bool is_array = sim_choose(stream, 0, 2) == 1;
    text_format(&body, "%s%s", sim_choose(stream, 0, 4) == 0 ? "\xEF\xBB\xBF" : "",
                      is_array ? "[" : "");
    for (uint32_t i = 0; i < count; i++) {
        const char *quote = sim_choose(stream, 0, 2) == 0 ? "" : "\"";
        text_format(&body, "%s%s{%s\"position\" : %s%u%s,\"value\":{\"position\":\"}\"}}",
                          is_array && i > 0 ? "," : "", gaps[sim_choose(stream, 0, 4)],
                          i % 2 == 0 ? "\"partitionId\":2," : "", quote, 100 + i, quote);
    }
    text_format(&body, "%s", is_array ? "]" : "");
    return body;
}

static void documents_are_found_in_any_layout(void **state) {
    struct sim_choices *choices = sim_choices_new(1);
    struct judge_deque documents = {.elem = sizeof(struct sim_document)};
    struct sim_stream stream;
    (void)state;
    sim_stream_init(&stream, choices, SIM_CONCERN_SINK, 0);
    for (uint32_t round = 0; round < 500; round++) {
        uint32_t count = 1 + sim_choose(&stream, 0, 8);
        struct text body = draw_body(&stream, count);
        assert_true(read_body(body.ptr, body.len, &documents));
        assert_int_equal(documents.count, count);
        for (uint32_t i = 0; i < count; i++) {
            const struct sim_document *document = judge_deque_at(&documents, i);
            assert_int_equal(document->record.position, 100 + i);
            assert_int_equal(document->record.partition, i % 2 == 0 ? 2 : 9);
        }
        size_t cut = body.len - 1 - sim_choose(&stream, 0, 30);
        assert_false(read_body(body.ptr, cut, &documents));
        free(body.ptr);
    }
    judge_deque_free(&documents);
    sim_choices_free(choices);
}

/* The positions of the documents that are found, as one number with a digit for each. */
static int64_t positions_in(const char *body, const char *path) {
    struct sim_service_request request = {
        .body = body, .body_bytes = strlen(body), .partition = 9, .records_path = path};
    struct judge_deque documents = {.elem = sizeof(struct sim_document)};
    struct sim_service_answer answer = {.status = 200};
    int64_t digits = 0;
    assert_true(sim_documents_read(&request, &documents, &answer));
    for (uint32_t i = 0; i < documents.count; i++) {
        const struct sim_document *document = judge_deque_at(&documents, i);
        digits = digits * 10 + document->record.position;
    }
    judge_deque_free(&documents);
    return digits;
}

#define RECORD(n) "{\"partitionId\":1,\"position\":" #n ",\"valueType\":\"JOB\"}"

static void records_are_found_in_envelopes(void **state) {
    (void)state;
    static const char ambiguous[] = "{\"a\":[{\"v\":" RECORD(1) "}],\"b\":" RECORD(2) "}";
    assert_int_equal(positions_in("{\"n\":2,\"events\":[" RECORD(1) "," RECORD(2) "]}", NULL), 12);
    assert_int_equal(positions_in("{\"event\":" RECORD(1) "}\n{\"event\":" RECORD(2) "}", NULL),
                     12);
    assert_int_equal(positions_in("{\"r\":[{\"v\":" RECORD(3) "},{\"v\":" RECORD(4) "}]}", NULL),
                     34);
    assert_int_equal(positions_in("{\"position\":2,\"e\":[" RECORD(1) "," RECORD(2) "]}", NULL),
                     12);
    assert_int_equal(positions_in(ambiguous, NULL), 0);
    assert_int_equal(positions_in(ambiguous, "a.v"), 1);
    assert_int_equal(positions_in(ambiguous, "c"), 0);
}

static void the_content_of_a_record_is_no_record(void **state) {
    (void)state;
    assert_int_equal(positions_in("{\"position\":5,\"valueType\":\"\",\"v\":" RECORD(1) "}", NULL),
                     5);
    assert_int_equal(
        positions_in("{\"position\":5,\"v\":{\"partitionId\":1,\"position\":1}}", NULL), 5);
    assert_int_equal(positions_in("{\"cursor\":{\"position\":1}}", NULL), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(documents_are_found_in_any_layout),
                                       cmocka_unit_test(records_are_found_in_envelopes),
                                       cmocka_unit_test(the_content_of_a_record_is_no_record)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
