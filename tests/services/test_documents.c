/* The documents of a request are found however they are laid out, and never in half a body. */
#include "sim/base/text.h"
#include "sim/kernel/choice.h"
#include "sim/services/documents.h"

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

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(documents_are_found_in_any_layout)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
