/* A journal whose old entries are sealed, against a model of what it should hold. */
#include "sim/base/scratch.h"
#include "sim/world/cold_store.h"
#include "tests/unit/journal/harness.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { STEPS = 1500, SEEDS = 12 };

struct model {
    struct bench bench;
    uint64_t random;
    wg_term term;
    struct {
        wg_term term;
        uint32_t bytes;
    } entries[2 * STEPS];
};

static uint32_t below(struct model *m, uint64_t bound) {
    m->random = m->random * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)((m->random >> 33) % bound);
}

static void append(struct model *m) {
    wg_index index = wg_log_last_index(m->bench.log) + 1;
    m->entries[index].term = m->term;
    m->entries[index].bytes = 8 * (1 + below(m, 40));
    assert_int_equal(bench_append(&m->bench, m->term, m->entries[index].bytes), WG_OK);
    assert_int_equal(wg_log_flush(m->bench.log), WG_OK);
}

static void check_from(struct model *m, wg_index index) {
    const struct wg_log *log = m->bench.log;
    wg_index first = wg_log_first_index(log), last = wg_log_last_index(log), holder = index;
    bench_expect_entry(&m->bench, index, m->entries[index].term, m->entries[index].bytes);
    while (holder >= first && bench_kind(holder) != WG_ENTRY_APPLICATION) {
        holder--;
    }
    assert_int_equal(wg_log_index_of_position(log, (wg_position)(10 * index + below(m, 10))),
                     holder < first ? 0 : holder);
    struct wg_log_span span = wg_log_span(log, index, last + 1 - index);
    assert_in_range(span.end - span.first, 1, last + 1 - index);
    for (; span.first < span.end; span.first++, index++) {
        assert_int_equal(span.first->index, index);
        assert_int_equal(span.first->term, m->entries[index].term);
    }
    assert_null(wg_log_entry(log, first - 1));
}

static void step(struct model *m) {
    append(m);
    struct wg_log *log = m->bench.log;
    wg_index first = wg_log_first_index(log), last = wg_log_last_index(log);
    wg_index somewhere = first + below(m, last + 1 - first);
    check_from(m, somewhere);
    uint32_t what = below(m, 400);
    m->term += what < 2;
    if (what < 2) {
        assert_int_equal(wg_log_truncate_after(log, somewhere), WG_OK);
    } else if (what < 5) {
        wg_log_compact(log, somewhere);
    } else if (what < 8) {
        bench_close(&m->bench);
        assert_int_equal(bench_open(&m->bench), WG_OK);
        assert_int_equal(wg_log_last_index(m->bench.log), last);
    } else if (what == 8 && last % 4 == 0) {
        assert_int_equal(wg_log_reset(log, last + 2), WG_OK);
    }
}

static void test_sealed_entries_read_as_they_were_appended(void **state) {
    (void)state;
    static struct model m;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        sim_scratch_reset(SIM_SPILL_FORCED);
        struct sim_pool *pool = sim_pool_new();
        struct wg_cold *cold = sim_cold_new(pool, 1, 0);
        m.random = m.term = seed;
        bench_new(&m.bench);
        m.bench.env->cold = cold;
        assert_int_equal(bench_open(&m.bench), WG_OK);
        for (uint32_t i = 0; i < STEPS; i++) {
            step(&m);
        }
        bench_free(&m.bench);
        sim_cold_free(cold);
        assert_true(sim_scratch_usage().gets > 100);
        assert_int_equal(sim_scratch_usage().bytes, 0);
        assert_int_equal(sim_pool_stats(pool).live_bytes, 0);
        sim_pool_free(pool);
    }
    sim_scratch_reset(SIM_SPILL_AUTO);
}

static void test_a_buffer_is_stored_once_whoever_seals_it(void **state) {
    (void)state;
    sim_scratch_reset(SIM_SPILL_FORCED);
    struct sim_pool *pool = sim_pool_new();
    struct wg_cold *cold = sim_cold_new(pool, 1, 0);
    struct wg_env *env = test_env_new();
    struct wg_buf *bufs[] = {wg_buf_copy(env, "one", 3), wg_buf_copy(env, "two", 3),
                             wg_buf_copy(env, "three", 5)};
    struct wg_cold_run leader = cold->seal(cold, bufs, 2);
    struct wg_cold_run follower = cold->seal(cold, bufs + 1, 2);
    struct wg_cold_run late = cold->seal(cold, cold->load(cold, leader.block), 2);
    assert_true(follower.block == leader.block && follower.first == 1 && follower.count == 1);
    assert_true(late.block == leader.block && late.count == 2);
    assert_int_equal(sim_scratch_usage().puts, 1);
    wg_buf_unref(leader.block);
    wg_buf_unref(follower.block);
    wg_buf_unref(late.block);

    struct wg_cold_run again = cold->seal(cold, bufs, 3); /* their first block is gone */
    assert_int_equal(again.count, 3);
    assert_memory_equal(cold->load(cold, again.block)[2]->bytes, "three", 5);
    wg_buf_unref(again.block);
    for (size_t i = 0; i < 3; i++) {
        wg_buf_unref(bufs[i]);
    }
    sim_cold_free(cold);
    sim_pool_free(pool);
    test_env_free(env);
    sim_scratch_reset(SIM_SPILL_AUTO);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_sealed_entries_read_as_they_were_appended),
        cmocka_unit_test(test_a_buffer_is_stored_once_whoever_seals_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
