/* The checkers' table of open element instances, when it is mostly in scratch storage. */
#include "sim/base/pages.h"
#include "sim/base/scratch.h"
#include "sim/judges/models/scopes.h"

#include <malloc.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { ROWS = 30'000, KEY_STEP = 3 };

struct row {
    struct judge_scope scope;
    uint64_t values[12];
};

static wg_key key_of(uint32_t number) { return ((wg_key)2 << 51) + (wg_key)number * KEY_STEP; }

static size_t heap_bytes(void) {
    struct mallinfo2 heap = mallinfo2();
    return heap.uordblks + heap.hblkhd;
}

static void add_rows(struct judge_scopes *scopes, uint32_t from, uint32_t end) {
    for (uint32_t i = from; i < end; i++) {
        sim_pages_unpin_all();
        ((struct row *)judge_scope_add(scopes, key_of(i), sizeof(struct row)))->values[11] = i;
    }
}

static void count_row(void *count, void *) { ++*(uint32_t *)count; }

static void open_rows_take_little_memory_and_are_all_found(void **) {
    struct judge_scopes scopes = {};
    uint32_t visited = 0;
    sim_scratch_reset(SIM_SPILL_FORCED);
    add_rows(&scopes, 0, ROWS / 10);
    size_t before = heap_bytes();
    add_rows(&scopes, ROWS / 10, ROWS);
    for (uint32_t i = 0; i < ROWS; i += 2) {
        sim_pages_unpin_all();
        judge_scope_drop(&scopes, key_of(i));
    }
    judge_scopes_each(&scopes, count_row, &visited);
    assert_int_equal(visited, ROWS / 2);
    assert_in_range(heap_bytes(), 0, before + ROWS * sizeof(struct row) / 6);
    for (uint32_t i = 0; i < ROWS; i++) {
        const struct row *row = judge_scope_find(&scopes, key_of(i));
        assert_true(i % 2 == 0 ? row == NULL : row->values[11] == i);
        assert_null(judge_scope_find(&scopes, key_of(i) + 1));
        judge_scope_drop(&scopes, key_of(i));
    }
    assert_int_equal(scopes.by_key.block_of.count, 0);
    judge_scopes_free(&scopes);
    assert_int_equal(sim_scratch_usage().bytes, 0);
    sim_scratch_reset(SIM_SPILL_AUTO);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(open_rows_take_little_memory_and_are_all_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
