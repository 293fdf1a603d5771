/* Which curves of memory count as bounded, as still rising, and as a leak. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "sim/exporter_host/isolation/memory_growth.h"

enum { KEPT = 5000, RECORD_BYTES = 700, BASE = 1 << 20 };

typedef int64_t curve(int64_t records);

static int64_t leak(int64_t records) { return 20 * records; }
static int64_t cache(int64_t records) { return RECORD_BYTES * (records < KEPT ? records : KEPT); }
static int64_t one_step(int64_t records) { return records > 9000 ? BASE : 0; }
static int64_t one_empty_buffer(int64_t records) { return records / 150 == 12 ? 0 : 50000; }

/* The verdict after so many records. No earlier one may be a leak unless this is. */
static enum sim_growth_verdict after(uint64_t records, curve *bytes, bool is_heap) {
    struct sim_growth growth = {.is_heap = is_heap};
    enum sim_growth_verdict verdict = SIM_GROWTH_UNMEASURED;
    while (++growth.records <= records && verdict != SIM_GROWTH_LEAKS) {
        if (sim_growth_wants_sample(&growth)) {
            sim_growth_add(&growth, BASE + bytes((int64_t)growth.records));
            verdict = sim_growth_judge(&growth, KEPT).verdict;
        }
    }
    return verdict;
}

static void a_leak_is_proved_only_when_a_cache_would_be_full(void **state) {
    (void)state;
    assert_int_equal(after(2000, leak, true), SIM_GROWTH_UNMEASURED);
    assert_int_equal(after(9000, leak, true), SIM_GROWTH_RISING);
    assert_int_equal(after(12500, leak, true), SIM_GROWTH_LEAKS);
}

static void caches_steps_and_buffers_are_no_leaks(void **state) {
    (void)state;
    assert_int_equal(after(3200, cache, true), SIM_GROWTH_RISING);
    assert_int_equal(after(12500, cache, true), SIM_GROWTH_BOUNDED);
    assert_int_equal(after(12500, one_step, true), SIM_GROWTH_RISING);
    assert_int_equal(after(50000, one_step, true), SIM_GROWTH_BOUNDED);
    assert_int_equal(after(3200, one_empty_buffer, true), SIM_GROWTH_BOUNDED);
}

static int64_t doubling_buffer(int64_t records) {
    int64_t capacity = 16;
    while (capacity < 300 * records) {
        capacity *= 2;
    }
    return capacity;
}

static void a_leak_into_a_doubling_buffer_is_never_bounded(void **state) {
    (void)state;
    for (uint64_t records = 2600; records < 60000; records += records / 20) {
        assert_int_not_equal(after(records, doubling_buffer, true), SIM_GROWTH_BOUNDED);
    }
}

static void nor_is_it_if_acknowledgements_are_rare(void **state) {
    struct sim_growth growth = {.is_heap = true};
    (void)state;
    while (growth.records < 3000) {
        growth.records += 300;
        sim_growth_add(&growth, growth.records < 1450 ? BASE : growth.records < 2900 ? 2 * BASE
                                                                                     : 4 * BASE);
    }
    assert_int_equal(sim_growth_judge(&growth, KEPT).verdict, SIM_GROWTH_RISING);
}

static int64_t garbage(int64_t records) { return 2000 * records; }

static void resident_memory_proves_no_leak(void **state) {
    (void)state;
    assert_int_equal(after(50000, garbage, false), SIM_GROWTH_RISING);
    assert_int_equal(after(12500, cache, false), SIM_GROWTH_BOUNDED);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_leak_is_proved_only_when_a_cache_would_be_full),
        cmocka_unit_test(caches_steps_and_buffers_are_no_leaks),
        cmocka_unit_test(a_leak_into_a_doubling_buffer_is_never_bounded),
        cmocka_unit_test(nor_is_it_if_acknowledgements_are_rare),
        cmocka_unit_test(resident_memory_proves_no_leak)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
