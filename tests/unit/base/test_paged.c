/* The paged structures behave like plain arrays in every spill mode, and release their blocks. */
#include "sim/base/grow.h"
#include "sim/base/paged_bytes.h"
#include "sim/base/paged_pairs.h"
#include "sim/base/pages.h"
#include "sim/base/scratch.h"
#include "sim/base/slab.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SEEDS = 4, STEPS = 3000, MODEL_SIZE = 1 << 20 };

static uint32_t random_below(uint64_t *seed, uint32_t bound) {
    *seed = *seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(*seed >> 33) % bound;
}

static void in_all_modes(void (*property)(uint64_t seed)) {
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        for (enum sim_spill_mode mode = SIM_SPILL_AUTO; mode <= SIM_SPILL_FORCED; mode++) {
            sim_scratch_reset(mode);
            property(seed);
            assert_int_equal(sim_scratch_usage().gets > 0, mode == SIM_SPILL_FORCED);
            assert_int_equal(sim_scratch_usage().bytes, 0);
        }
    }
    sim_scratch_reset(SIM_SPILL_AUTO);
}

struct element {
    uint32_t parts[3];
};

static void deque_property(uint64_t seed) {
    struct sim_paged_deque deque = {.elem = sizeof(struct element)};
    struct element *model = calloc(MODEL_SIZE, sizeof *model);
    uint32_t first = 0, end = 0;
    for (uint32_t step = 0; step < STEPS; step++) {
        uint32_t action = random_below(&seed, 10), count = end - first;
        uint32_t amount = random_below(&seed, random_below(&seed, 100) == 0 ? 2 * count + 1 : 30);
        if (action == 0) {
            sim_paged_pop_front(&deque, amount);
            first += amount < count ? amount : count;
        } else if (action == 1) {
            sim_paged_pop_back(&deque, amount);
            end -= amount < count ? amount : count;
        } else if (action < 5 && count > 0) {
            uint32_t i = random_below(&seed, count);
            ((struct element *)sim_paged_edit(&deque, i))->parts[1] = step;
            model[first + i].parts[1] = step;
        }
        for (uint32_t i = 0; action >= 5 && i < amount % 30; i++) {
            ((struct element *)sim_paged_push(&deque))->parts[2] = step + i;
            model[end++] = (struct element){{0, 0, step + i}};
        }
        assert_int_equal(deque.count, end - first);
        if (end > first) {
            uint32_t i = random_below(&seed, end - first);
            assert_memory_equal(sim_paged_at(&deque, i), &model[first + i], sizeof *model);
            assert_memory_equal(deque.data + (sim_paged_end(&deque) - 1) * sizeof *model,
                                &model[end - 1], sizeof *model);
        }
    }
    sim_paged_free(&deque);
    free(model);
}

static void bits_property(uint64_t seed) {
    struct judge_bits bits;
    bool *model = calloc(MODEL_SIZE, sizeof *model);
    uint32_t floor = 0;
    judge_bits_init(&bits);
    for (uint32_t step = 1; step < STEPS; step++) {
        uint32_t reach = 100 * step, number = random_below(&seed, reach);
        if (random_below(&seed, 200) == 0) {
            floor += number / 640 * 64 > floor ? number / 640 * 64 - floor : 0;
            judge_bits_forget(&bits, floor);
        } else if (random_below(&seed, 200) == 0) {
            judge_bits_cut(&bits, number);
            memset(model + number, 0, reach - number);
        }
        assert_int_equal(judge_bits_set(&bits, number), number < floor || model[number]);
        model[number] = true;
    }
    for (uint32_t number = 0; number < 100 * STEPS; number++) {
        assert_int_equal(judge_bits_get(&bits, number), number < floor || model[number]);
    }
    judge_bits_free(&bits);
    free(model);
}

static void bytes_property(uint64_t seed) {
    struct sim_paged_bytes bytes = {.pages = NULL};
    struct text model = {.ptr = NULL}, copy = {.ptr = NULL};
    while (model.len < MODEL_SIZE) {
        size_t start = model.len, size = random_below(&seed, 3000);
        for (size_t i = 0; i < size; i++) {
            *text_room(&model, 1) = (char)random_below(&seed, 4);
            model.len++;
        }
        assert_int_equal(sim_paged_append(&bytes, text_terminate(&model) + start, size), start);
        start = random_below(&seed, (uint32_t)model.len + 1);
        size = random_below(&seed, (uint32_t)(model.len - start) % 5000 + 1);
        assert_true(text_equal(sim_paged_text(&bytes, start, size, &copy),
                               (text_view){model.ptr + start, size}));
    }
    sim_paged_bytes_free(&bytes);
    text_free(&model);
    text_free(&copy);
}

static size_t count_less(const struct sim_pair *model, size_t count, struct sim_pair pair) {
    size_t less = 0;
    for (size_t i = 0; i < count; i++) {
        less +=
            model[i].key < pair.key || (model[i].key == pair.key && model[i].value < pair.value);
    }
    return less;
}

/* By seed: random keys, keys that ascend, that descend, and several ascending sequences. */
static void pairs_property(uint64_t seed) {
    struct sim_paged_pairs pairs = {.pages = NULL};
    struct sim_pair *model = calloc(STEPS, sizeof *model), found;
    uint64_t pattern = seed % 4;
    for (uint32_t count = 0; count < STEPS; count++) {
        uint64_t keys[] = {random_below(&seed, 500), count, STEPS - count,
                           (uint64_t)random_below(&seed, 5) << 61 | count};
        struct sim_pair pair = {keys[pattern], random_below(&seed, 4)};
        size_t at = count_less(model, count, pair);
        memmove(model + at + 1, model + at, (count - at) * sizeof *model);
        model[at] = pair;
        sim_pairs_insert(&pairs, pair);
        pair = (struct sim_pair){model[random_below(&seed, count + 1)].key, random_below(&seed, 5)};
        at = count_less(model, count + 1, pair);
        struct sim_pair_cursor cursor = sim_pairs_seek(&pairs, pair);
        assert_int_equal(sim_pairs_next(&pairs, &cursor, &found), at <= count);
        assert_true(at > count || memcmp(&found, &model[at], sizeof found) == 0);
    }
    struct sim_pair_cursor cursor = {0, 0};
    for (uint32_t i = 0; i < STEPS; i++) {
        assert_true(sim_pairs_next(&pairs, &cursor, &found));
        assert_memory_equal(&found, &model[i], sizeof found);
    }
    assert_false(sim_pairs_next(&pairs, &cursor, &found));
    sim_pairs_free(&pairs);
    free(model);
}

static void test_the_deque_equals_an_array(void **state) {
    (void)state;
    in_all_modes(deque_property);
}

static void test_the_bit_set_equals_an_array(void **state) {
    (void)state;
    in_all_modes(bits_property);
}

static void test_bytes_come_back_across_pages(void **state) {
    (void)state;
    in_all_modes(bytes_property);
}

static void test_pairs_equal_a_sorted_array(void **state) {
    (void)state;
    in_all_modes(pairs_property);
}

static void test_only_large_history_is_spilled_and_only_once(void **state) {
    (void)state;
    struct sim_paged_deque deque = {.elem = 1024};
    for (uint32_t i = 0; i < 80 << 10; i++) {
        assert_true(i > 60 << 10 || sim_scratch_usage().puts == 0);
        *(uint32_t *)sim_paged_push(&deque) = i;
    }
    uint64_t puts[2];
    for (size_t round = 0; round < 2; round++) {
        for (uint32_t i = 0; i < deque.count; i++) {
            assert_int_equal(*(const uint32_t *)sim_paged_at(&deque, i), i);
        }
        puts[round] = sim_scratch_usage().puts;
    }
    assert_true(puts[0] > 0);
    assert_int_equal(puts[1], puts[0]);
    sim_paged_free(&deque);
    sim_scratch_reset(SIM_SPILL_AUTO);
}

/* Each row that is in use holds its number. */
static void slab_property(uint64_t seed) {
    struct sim_slab slab = {};
    uint32_t used[STEPS], count = 0, most = 0;
    for (uint32_t step = 0; step < STEPS; step++) {
        sim_pages_unpin_all();
        if (count > 0 && random_below(&seed, 4) == 0) {
            uint32_t i = random_below(&seed, count);
            assert_int_equal(*(uint32_t *)sim_slab_at(&slab, used[i]), used[i]);
            sim_slab_give(&slab, used[i]);
            used[i] = used[--count];
        } else {
            used[count] = sim_slab_take(&slab, 100);
            uint32_t *row = sim_slab_at(&slab, used[count]);
            assert_int_equal(*row, 0);
            *row = used[count++];
            most = count > most ? count : most;
        }
    }
    assert_int_equal(slab.count, most);
    const uint32_t *held[STEPS];
    for (uint32_t i = 0; i < count; i++) {
        held[i] = sim_slab_at(&slab, used[i]);
    }
    for (uint32_t i = 0; i < count; i++) {
        assert_int_equal(*held[i], used[i]);
    }
    sim_slab_free(&slab);
}

static void test_rows_of_a_slab_are_reused_and_stay_while_pinned(void **) {
    in_all_modes(slab_property);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_deque_equals_an_array),
        cmocka_unit_test(test_the_bit_set_equals_an_array),
        cmocka_unit_test(test_bytes_come_back_across_pages),
        cmocka_unit_test(test_pairs_equal_a_sorted_array),
        cmocka_unit_test(test_rows_of_a_slab_are_reused_and_stay_while_pinned),
        cmocka_unit_test(test_only_large_history_is_spilled_and_only_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
