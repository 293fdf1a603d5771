/* A cause counts only at the place that it hit, and a mark only for its own step. */
#include "excused.h"
#include "judge_world.h"

#include "sim/judges/rule.h"

/* Two partitions. Broker 0 has led the first one for a minute. */
static struct world *settled(void) {
    static struct wg_partition_options partitions[2];
    struct world *w = world_new();
    sim_judges_free(w->judges);
    partitions[0] = partitions[1] = w->partition;
    partitions[1].id = 2;
    w->setup.partitions = partitions;
    w->setup.partition_count = 2;
    world_judges(w);
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    w->now += WG_MINUTE;
    return w;
}

static bool is_undisturbed(const struct world *w, struct judge_place place, uint64_t causes) {
    return judge_disturbed(w->judges, place, causes).until < w->now - WG_SECOND;
}

static void a_partition_needs_only_its_leader_and_a_majority(void **state) {
    (void)state;
    struct world *w = settled();
    struct judge_place partition = judge_at_partition(1, WG_NODE_NONE);
    world_end(w, 2, SIM_END_KILL);
    assert_true(is_undisturbed(w, partition, JUDGE_DELAYS_PROCESSING));
    assert_false(is_undisturbed(w, judge_at_partition(1, 2), JUDGE_DELAYS_PROCESSING));
    assert_false(is_undisturbed(w, judge_at_majority(0, 1, 1U << 1), JUDGE_DELAYS_PROCESSING));
    world_fact(w, SIM_FACT_MESSAGE_LOST, 1, 0, WG_MSG_APPEND_RESPONSE, SIM_LOSS_PARTITION, 0);
    wg_time lost_at = w->judges->now;
    w->judges->now += WG_MINUTE;
    struct judge_disturbance last = judge_disturbed(w->judges, partition, JUDGE_DELAYS_PROCESSING);
    assert_int_equal(last.cause, SIM_CAUSE_RAFT_FAULT);
    assert_int_equal(last.until, lost_at);
    world_free(w);
}

static void a_frozen_leader_does_not_hide_its_successor(void **state) {
    (void)state;
    struct world *w = settled();
    world_director(w, 0, 1);
    world_fact(w, SIM_FACT_BROKER_PAUSED, 0, 1, 0, 0, 0);
    assert_int_equal(judge_leader(w->judges, 1), 0);
    world_claim(w, 1, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
    world_director(w, 1, 2);
    assert_int_equal(judge_leader(w->judges, 1), 1);
    world_free(w);
}

static void a_lost_message_disturbs_only_its_link(void **state) {
    (void)state;
    struct world *w = settled();
    world_fact(w, SIM_FACT_MESSAGE_LOST, 0, 1, WG_MSG_APPEND_REQUEST, SIM_LOSS_RANDOM, 0);
    assert_false(is_undisturbed(w, judge_at_link(1, 0, 1), JUDGE_BAD_LINK));
    assert_true(is_undisturbed(w, judge_at_link(1, 0, 1), SIM_BY(RAFT_FAULT)));
    assert_true(is_undisturbed(w, judge_at_link(0, 2, 1), JUDGE_BAD_LINK));
    assert_true(is_undisturbed(w, judge_at_link(0, 1, 2), JUDGE_BAD_LINK));
    world_free(w);
}

static void a_failed_call_disturbs_only_the_replica_that_made_it(void **state) {
    (void)state;
    struct world *w = settled();
    sim_judges_marked_step(w->judges, w->now, 1, 2, SIM_BY(DISK_ERROR));
    world_fact(w, SIM_FACT_DISK_ERROR, 1, 99, SIM_CALL_READ, WG_IO, 0);
    assert_false(is_undisturbed(w, judge_at_replica(1, 2), JUDGE_BAD_DISK));
    assert_false(is_undisturbed(w, judge_at_broker(1), JUDGE_BAD_DISK));
    assert_true(is_undisturbed(w, judge_at_replica(1, 1), JUDGE_BAD_DISK));
    assert_true(is_undisturbed(w, judge_at_broker(0), JUDGE_BAD_DISK));
    world_free(w);
}

static void a_long_call_ends_with_its_process(void **state) {
    (void)state;
    struct world *w = settled();
    sim_judges_exporter_works(w->judges, 1, w->now + 10 * WG_MINUTE);
    w->now += WG_MINUTE;
    world_end(w, 1, SIM_END_KILL);
    assert_false(is_undisturbed(w, judge_at_broker(1), SIM_BY(LONG_CALL)));
    w->now += WG_MINUTE;
    world_start(w, 1);
    assert_true(is_undisturbed(w, judge_at_broker(1), SIM_BY(LONG_CALL)));
    world_free(w);
}

static void a_failure_needs_the_mark_and_is_counted_with_its_denominator(void **state) {
    (void)state;
    struct world *w = settled();
    sim_judges_marked_step(w->judges, w->now, 1, 1, SIM_BY(DISK_ERROR));
    world_claim(w, 1, WG_CLAIM_PARTITION_FAILED, WG_IO, WG_ACTOR_PROCESSOR, 0, 0);
    world_expect_silence(w);
    sim_judges_marked_step(w->judges, w->now, 1, 1, 0);
    world_claim(w, 1, WG_CLAIM_PARTITION_FAILED, WG_IO, WG_ACTOR_SNAPSHOT, 0, 0);
    world_expect_only(w, "giving-up");
    assert_int_equal(count_excused(w->judges, "giving-up"), 1);
    assert_int_equal(sim_judges_evaluations(w->judges, "giving-up"), 2);
    assert_int_equal(sim_judges_judged(w->judges, RULE_GIVING_UP), 2);
    sim_judges_excused(w->judges, "giving-up", "it could not be evaluated", 1);
    assert_int_equal(sim_judges_judged(w->judges, RULE_GIVING_UP), 1);
    assert_string_equal(sim_judges_not_checked_at(w->judges, 0)->reason, "a disk call failed");
    world_free(w);
}

static void a_later_reservation_does_not_hide_an_earlier_one(void **state) {
    (void)state;
    struct world *w = settled();
    wg_time before = w->now;
    for (wg_index index = 100; index <= 2000; index += 100) {
        w->now += WG_MINUTE;
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, index, 1, index, 0);
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, index, 0, index, 0);
        assert_int_equal(judge_kept_from(w->judges, 0, 1, before), 100);
        assert_int_equal(judge_kept_from(w->judges, 0, 1, w->now - WG_SECOND), index);
    }
    world_free(w);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_partition_needs_only_its_leader_and_a_majority),
        cmocka_unit_test(a_frozen_leader_does_not_hide_its_successor),
        cmocka_unit_test(a_lost_message_disturbs_only_its_link),
        cmocka_unit_test(a_failed_call_disturbs_only_the_replica_that_made_it),
        cmocka_unit_test(a_long_call_ends_with_its_process),
        cmocka_unit_test(a_failure_needs_the_mark_and_is_counted_with_its_denominator),
        cmocka_unit_test(a_later_reservation_does_not_hide_an_earlier_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
