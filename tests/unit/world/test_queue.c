/* Event queue against a list that is searched for its least (time, kind); kinds count up. */
#include "world_env.h"

#include "sim/world/kernel/queue.h"

#define MODEL_MAX 4096

struct model {
    struct sim_item items[MODEL_MAX];
    size_t count;
    wg_time now;
};

static void model_push(struct model *model, struct sim_item item) {
    assert_true(model->count < MODEL_MAX);
    item.at = item.at < model->now ? model->now : item.at;
    model->items[model->count++] = item;
}

static struct sim_item model_pop(struct model *model) {
    size_t best = 0;
    for (size_t i = 1; i < model->count; i++) {
        const struct sim_item *a = &model->items[i];
        const struct sim_item *b = &model->items[best];
        if (a->at < b->at || (a->at == b->at && a->kind < b->kind)) {
            best = i;
        }
    }
    struct sim_item item = model->items[best];
    model->items[best] = model->items[--model->count];
    model->now = item.at;
    return item;
}

static wg_time model_peek(const struct model *model) {
    wg_time least = WG_TIME_NEVER;
    for (size_t i = 0; i < model->count; i++) {
        least = model->items[i].at < least ? model->items[i].at : least;
    }
    return least;
}

/* Deltas of every magnitude: equal times, the same 256 ns, up to years ahead, and the past. */
static wg_time random_time(uint64_t *random, wg_time now) {
    switch (test_below(random, 8)) {
    case 0:
        return now;
    case 1:
        return now - (wg_time)test_below(random, 1000);
    case 2:
        return now + 5;
    default:
        return now + (wg_time)(test_random(random) >> (8 + test_below(random, 56)));
    }
}

static void check_pop(struct sim_queue *queue, struct model *model) {
    struct sim_item got;
    assert_int_equal(sim_queue_peek_time(queue), model_peek(model));
    assert_true(sim_queue_pop(queue, &got));
    struct sim_item want = model_pop(model);
    assert_int_equal(got.at, want.at);
    assert_int_equal(got.kind, want.kind);
    assert_int_equal(got.a, want.a);
    assert_ptr_equal(got.ptr, want.ptr);
}

static void run_against_model(struct sim_queue *queue, uint64_t seed, uint32_t most) {
    struct model *model = calloc(1, sizeof *model);
    assert_non_null(model);
    uint64_t random = seed;
    for (uint32_t step = 0; step < 6000; step++) {
        bool push = model->count == 0 || (model->count < most && test_below(&random, 100) < 52);
        if (push) {
            struct sim_item item = {.at = random_time(&random, model->now),
                                    .kind = step,
                                    .a = test_random(&random),
                                    .ptr = &random};
            if (item.at > INT64_MAX / 2 || item.at < 0) {
                item.at = INT64_MAX / 2;
            }
            sim_queue_push(queue, &item);
            model_push(model, item);
        } else {
            check_pop(queue, model);
        }
        assert_int_equal(sim_queue_count(queue), model->count);
    }
    while (model->count > 0) {
        check_pop(queue, model);
    }
    struct sim_item none;
    assert_false(sim_queue_pop(queue, &none));
    assert_int_equal(sim_queue_peek_time(queue), WG_TIME_NEVER);
    free(model);
}

static void test_order_equals_model(void **state) {
    (void)state;
    struct sim_queue *queue = sim_queue_new();
    for (uint64_t seed = 1; seed <= 30; seed++) {
        run_against_model(queue, seed, seed % 3 == 0 ? 5 : 2000);
        sim_queue_reset(queue);
    }
    sim_queue_free(queue);
}

static void test_many_items_grow(void **state) {
    (void)state;
    struct sim_queue *queue = sim_queue_new();
    uint64_t random = 7;
    for (uint32_t i = 0; i < 100000; i++) {
        struct sim_item item = {.at = (wg_time)test_below(&random, 1000000), .kind = i};
        sim_queue_push(queue, &item);
    }
    struct sim_item last = {.at = -1};
    struct sim_item item;
    while (sim_queue_pop(queue, &item)) {
        assert_true(item.at > last.at || (item.at == last.at && item.kind > last.kind));
        last = item;
    }
    assert_int_equal(sim_queue_count(queue), 0);
    sim_queue_free(queue);
}

static void test_push_after_peek_is_seen(void **state) {
    (void)state;
    struct sim_queue *queue = sim_queue_new();
    struct sim_item late = {.at = 5 * WG_SECOND, .kind = 1};
    struct sim_item later = {.at = 5 * WG_SECOND + 3, .kind = 2};
    struct sim_item early = {.at = 20 * WG_US, .kind = 3};
    sim_queue_push(queue, &late);
    sim_queue_push(queue, &later);
    assert_int_equal(sim_queue_peek_time(queue), late.at);
    sim_queue_push(queue, &early);
    assert_int_equal(sim_queue_peek_time(queue), early.at);
    struct sim_item got;
    assert_true(sim_queue_pop(queue, &got));
    assert_int_equal(got.kind, 3);
    assert_int_equal(sim_queue_peek_time(queue), late.at);
    sim_queue_free(queue);
}

/* Pops all of 10 items of one time and returns the order as a number of digits. */
static uint64_t tie_order(uint64_t seed, bool drawn) {
    struct sim_choices *choices = sim_choices_new(seed);
    struct sim_stream ties;
    sim_stream_init(&ties, choices, SIM_CONCERN_SCHEDULE, 0);
    struct sim_queue *queue = sim_queue_new();
    sim_queue_set_ties(queue, drawn ? &ties : NULL);
    for (uint32_t i = 0; i < 10; i++) {
        struct sim_item item = {.at = WG_SECOND, .kind = i};
        sim_queue_push(queue, &item);
    }
    uint64_t order = 0;
    uint32_t seen = 0;
    struct sim_item item;
    while (sim_queue_pop(queue, &item)) {
        order = order * 10 + item.kind;
        seen |= 1u << item.kind;
    }
    assert_int_equal(seen, (1u << 10) - 1); /* each exactly once */
    sim_queue_free(queue);
    sim_choices_free(choices);
    return order;
}

static void test_ties(void **state) {
    (void)state;
    assert_int_equal(tie_order(1, false), 123456789);
    assert_int_equal(tie_order(2, false), 123456789);
    assert_int_equal(tie_order(1, true), tie_order(1, true));
    assert_true(tie_order(1, true) != tie_order(2, true) ||
                tie_order(1, true) != tie_order(3, true));
}

/* On a coarse grid, so that items of one time enter the wheel early, the short array late, and
 * the wheel again when that is full. */
static void test_equal_times_keep_their_order_near_and_far(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 200; seed++) {
        struct sim_queue *queue = sim_queue_new();
        struct model *model = calloc(1, sizeof *model);
        uint64_t random = seed;
        for (uint32_t step = 0; step < 400; step++) {
            struct sim_item item = {.at = model->now + (wg_time)test_below(&random, 8) * WG_MS,
                                    .kind = step};
            sim_queue_push(queue, &item);
            model_push(model, item);
            if (model->count > seed % 50) {
                check_pop(queue, model);
            }
        }
        free(model);
        sim_queue_free(queue);
    }
}

static void test_the_end_of_time(void **state) {
    (void)state;
    struct sim_queue *queue = sim_queue_new();
    for (uint32_t i = 0; i < 3; i++) {
        struct sim_item item = {.at = WG_TIME_NEVER, .kind = i};
        sim_queue_push(queue, &item);
        assert_true(sim_queue_pop(queue, &item));
        assert_int_equal(item.kind, i);
    }
    sim_queue_free(queue);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_order_equals_model),
        cmocka_unit_test(test_many_items_grow),
        cmocka_unit_test(test_push_after_peek_is_seen),
        cmocka_unit_test(test_ties),
        cmocka_unit_test(test_the_end_of_time),
        cmocka_unit_test(test_equal_times_keep_their_order_near_and_far),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
