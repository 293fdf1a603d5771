/* sink-content and sink-loss, with the copies of one record in a service. */
#include "excused.h"
#include "judge_world.h"

static struct world *world_with_a_record(void) {
    struct world *w = world_new();
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    world_commands(w, 1, 1);
    return w;
}

static void write_copy(struct world *w, wg_node_id node, uint64_t content, enum sim_holding how) {
    world_fact(w, SIM_FACT_SINK_HOLDS, node, 0, 1, content << 40, how);
}

static void restore_copy(struct world *w, uint64_t content) {
    write_copy(w, WG_NODE_NONE, content, SIM_HOLD_ADDED);
}

static void a_restored_copy_is_compared_with_later_writes(void **state) {
    (void)state;
    struct world *w = world_with_a_record();
    restore_copy(w, 1);
    restore_copy(w, 1);
    write_copy(w, 0, 1, SIM_HOLD_REPLACED);
    assert_int_equal(world_count(w, "sink-content"), 0);
    write_copy(w, 0, 2, SIM_HOLD_REPLACED);
    assert_int_equal(world_count(w, "sink-content"), 1);
    world_free(w);
}

static void restored_copies_that_differ_are_compared_when_one_is_left(void **state) {
    (void)state;
    struct world *w = world_with_a_record();
    restore_copy(w, 1);
    restore_copy(w, 2);
    write_copy(w, 0, 1, SIM_HOLD_REPLACED);
    write_copy(w, 0, 2, SIM_HOLD_REPLACED);
    world_fact(w, SIM_FACT_SINK_HOLDS, WG_NODE_NONE, 0, 1, 0, SIM_HOLD_EXPIRED);
    write_copy(w, 0, 1, SIM_HOLD_REPLACED);
    assert_int_equal(world_count(w, "sink-content"), 0);
    write_copy(w, 0, 3, SIM_HOLD_REPLACED);
    assert_int_equal(world_count(w, "sink-content"), 1);
    world_free(w);
}

static void a_record_that_has_expired_cannot_be_lost_by_the_service(void **state) {
    (void)state;
    for (uint32_t expired = 0; expired < 2; expired++) {
        struct world *w = world_with_a_record();
        if (expired != 0) {
            write_copy(w, 0, 1, SIM_HOLD_ADDED);
            write_copy(w, WG_NODE_NONE, 1, SIM_HOLD_EXPIRED);
        }
        write_copy(w, 0, 1, SIM_HOLD_ADDED);
        write_copy(w, WG_NODE_NONE, 1, SIM_HOLD_FORGOTTEN);
        sim_judges_finish(w->judges, w->now);
        assert_int_equal(world_count(w, "sink-loss"), 1 - expired);
        assert_int_equal(count_excused(w->judges, "sink-loss"), expired);
        world_free(w);
    }
}

static void nothing_is_excused_if_the_record_is_stored_at_the_end(void **state) {
    (void)state;
    struct world *w = world_with_a_record();
    for (uint32_t copy = 0; copy < 3; copy++) {
        write_copy(w, 0, 1, SIM_HOLD_ADDED);
    }
    write_copy(w, WG_NODE_NONE, 1, SIM_HOLD_EXPIRED);
    write_copy(w, WG_NODE_NONE, 1, SIM_HOLD_FORGOTTEN);
    sim_judges_finish(w->judges, w->now);
    assert_int_equal(world_count(w, "sink-loss"), 0);
    assert_int_equal(count_excused(w->judges, "sink-loss"), 0);
    world_free(w);
}

static void only_a_loss_by_the_service_is_excused_after_expiry(void **state) {
    (void)state;
    const uint32_t fates[] = {SIM_HOLD_EXPIRED, SIM_HOLD_DELETED};
    for (uint32_t i = 0; i < 2; i++) {
        struct world *w = world_with_a_record();
        write_copy(w, 0, 1, SIM_HOLD_ADDED);
        write_copy(w, WG_NODE_NONE, 1, SIM_HOLD_EXPIRED);
        write_copy(w, 0, 1, SIM_HOLD_ADDED);
        write_copy(w, WG_NODE_NONE, 1, fates[i]);
        sim_judges_finish(w->judges, w->now);
        assert_int_equal(world_count(w, "sink-loss"), fates[i] == SIM_HOLD_DELETED);
        assert_int_equal(count_excused(w->judges, "sink-loss"), 0);
        world_free(w);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_restored_copy_is_compared_with_later_writes),
        cmocka_unit_test(restored_copies_that_differ_are_compared_when_one_is_left),
        cmocka_unit_test(nothing_is_excused_if_the_record_is_stored_at_the_end),
        cmocka_unit_test(only_a_loss_by_the_service_is_excused_after_expiry),
        cmocka_unit_test(a_record_that_has_expired_cannot_be_lost_by_the_service),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
