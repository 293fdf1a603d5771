/* The compact forms of rows and records have the same content as the plain ones, in less memory. */
#include "sim/sinks/model/packed_values.h"
#include "sim/sinks/model/table_rows.h"
#include "sim/storage_checks/row_store.h"
#include "waggle/base/hash.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum { DOCUMENTS = 2000, ROWS = 1000, DEEPEST = 3 };

static size_t draw(uint64_t *seed, size_t count) {
    *seed = wg_hash_mix(*seed, 1);
    return *seed % count;
}

/* NOLINTNEXTLINE(misc-no-recursion): limited by DEEPEST */
static void put_drawn_json(uint64_t *seed, unsigned depth, struct text *out) {
    static const char *const names[] = {"key", "value", "job-17", "a.b", "a", "b", ""};
    static const char *const leaves[] = {"null", "7", "\"\"", "\"a\\u00e4\\u0000b\"",
                                         "\"\\\"q\\\\u0041\\\"\"", "\"2023-11-14T22:13:20Z\"",
                                         "\"2023-not a date at all\"", "true"};
    size_t kind = depth == 0 ? 0 : depth == DEEPEST ? 2 : draw(seed, 6);
    if (kind >= 2) {
        text_add(out, leaves[draw(seed, sizeof leaves / sizeof leaves[0])]);
        return;
    }
    text_add(out, kind == 0 ? "{" : "[");
    for (size_t i = 0, count = draw(seed, 5); i < count; i++) {
        text_add(out, i > 0 ? "," : "");
        if (kind == 0) {
            text_format(out, "\"%s\":", names[draw(seed, sizeof names / sizeof names[0])]);
        }
        put_drawn_json(seed, depth + 1, out);
    }
    text_add(out, kind == 0 ? "}" : "]");
}

static void packed_values_equal_those_of_a_tree(void **state) {
    (void)state;
    static uint32_t *packed[DOCUMENTS];
    static json_t *trees[DOCUMENTS];
    struct sim_value_packer packer = {0};
    json_t *columns = json_object(), *unused;
    const char *column;
    size_t found = 0;
    for (uint64_t i = 0, seed = 1; i < DOCUMENTS; i++) {
        struct text json = {0};
        put_drawn_json(&seed, 0, &json);
        packed[i] = sim_pack_values(&packer, text_all(&json));
        sim_leaves_visit("", text_all(&json), sim_values_add, trees[i] = json_object());
        json_object_update(columns, trees[i]);
        text_free(&json);
    }
    for (size_t i = 0; i < DOCUMENTS; i++) {
        json_object_foreach(columns, column, unused) {
            text_view expected = sim_only_value(trees[i], column);
            text_view value = sim_packed_value(&packer, packed[i], column);
            assert_int_equal(value.ptr == NULL, expected.ptr == NULL);
            assert_true(text_equal(value, expected));
            found += value.ptr != NULL;
        }
        assert_null(sim_packed_value(&packer, packed[i], "unknown").ptr);
        json_decref(trees[i]);
        free(packed[i]);
    }
    assert_true(found > DOCUMENTS);
    assert_true(packer.values.count < 10); /* equal ones are shared */
    json_decref(columns);
    sim_value_packer_done(&packer);
}

static void rows_are_linked_as_their_values_are(void **state) {
    (void)state;
    const struct sim_table_model table = {
        .position = {"id", 1}, .partition = {"id", 0}, .key = {"job-*.value.key", 0}};
    const struct sim_db_cell cells[] = {
        {.name = "id", .value = text_of("record:2:41")},
        {.name = "id", .value = text_of("9:9"), .flags = SIM_CELL_DETAIL},
        {.name = "job-17", .value = text_of("{\"key\":5,\"value\":{\"key\":77}}")}};
    struct sim_table_rows rows = {0};
    sim_table_rows_add(&rows, &table, cells, 3);
    json_t *values = sim_table_row_values(&rows.items[0]);
    sim_table_rows_add_values(&rows, &table, values);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(rows.items[i].partition, 2);
        assert_int_equal(rows.items[i].position, 41);
        assert_int_equal(rows.items[i].key, 77);
    }
    json_decref(values);
    sim_table_rows_free(&rows);
}

static struct sim_rowset numbered_rows(void) {
    struct sim_rowset rows = {0};
    char number[24];
    for (int i = 0; i < ROWS; i++) {
        snprintf(number, sizeof number, "%d", i);
        struct sim_db_cell cell = {.name = "id", .value = text_of(number), .generated = number};
        sim_rows_add(&rows, (struct sim_row_head){.table = "t", .kind = "t"}, &cell, 1, NULL);
    }
    return rows;
}

static void an_equal_state_needs_no_further_rows(void **state) {
    (void)state;
    struct sim_rowset one = numbered_rows();
    size_t bytes = sim_row_store_bytes();
    struct sim_rowset other = numbered_rows();
    assert_true(bytes > ROWS * sizeof(struct sim_row));
    assert_int_equal(sim_row_store_bytes(), bytes);
    sim_rows_free(&one);
    assert_string_equal(other.items[7]->cells[0].generated, "7");
    sim_rows_free(&other);
    assert_int_equal(sim_row_store_bytes(), 0);
}

static void the_document_of_a_line_is_kept_once(void **state) {
    (void)state;
    char line[4096];
    struct sim_rowset rows = {0};
    int len = snprintf(line, sizeof line, "1|7|{\"text\":\"%04000d\"}", 7);
    sim_rows_split(&rows, line, true);
    assert_in_range(sim_row_store_bytes(), len, len + 500);
    assert_string_equal(rows.items[0]->head.line, line);
    assert_string_equal(rows.items[0]->cells[1].value.ptr, "7");
    assert_string_equal(rows.items[0]->cells[2].value.ptr, line + strlen("1|7|"));
    sim_rows_free(&rows);
}

/* Several of these have the same hash for comparisons, but are printed differently. */
static void rows_that_differ_in_any_way_stay_apart(void **state) {
    (void)state;
    const struct sim_db_cell cells[] = {
        {.name = "a", .value = text_of("{\"x\":1,\"y\":2}")},
        {.name = "a", .value = text_of("{\"y\":2,\"x\":1}")},
        {.name = "a", .value = text_of("")},
        {.name = "a"},
        {.name = "b"},
        {.name = "a", .is_key = true},
        {.name = "a", .generated = "a clock"},
        {.name = "a", .flags = SIM_CELL_DETAIL}};
    const struct sim_row_head heads[] = {{"t", "t", NULL, 0}, {"u", "t", NULL, 0},
                                         {"t", "u", NULL, 0}, {"t", "t", "", 0},
                                         {"t", "t", NULL, SIM_ROW_QUEUED}};
    struct sim_rowset rows = {0};
    for (size_t i = 0; i < sizeof cells / sizeof cells[0]; i++) {
        for (size_t k = 0; k < sizeof heads / sizeof heads[0]; k++) {
            sim_rows_add(&rows, heads[k], &cells[i], 1, NULL);
            assert_int_equal(rows.items[rows.count - 1]->references, 1);
        }
    }
    sim_rows_free(&rows);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(packed_values_equal_those_of_a_tree),
                                       cmocka_unit_test(rows_are_linked_as_their_values_are),
                                       cmocka_unit_test(an_equal_state_needs_no_further_rows),
                                       cmocka_unit_test(the_document_of_a_line_is_kept_once),
                                       cmocka_unit_test(rows_that_differ_in_any_way_stay_apart)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
