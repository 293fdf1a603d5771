/* The checkers under changing members. A configuration is a string with a letter for each broker:
 * V for a voter, L for a learner and - for neither. */
#include "judge_world.h"

#include "sim/judges/models/models.h"

#define META_FILE 3U

static void put(uint8_t **at, uint64_t number, uint32_t bytes) {
    for (uint32_t i = 0; i < bytes; i++) {
        *(*at)++ = (uint8_t)(number >> (8 * i));
    }
}

static struct wg_partition_options members_of(const char *letters) {
    struct wg_partition_options members = {.id = 1};
    for (wg_node_id node = 0; letters[node] != '\0'; node++) {
        if (letters[node] != '-') {
            members.members[members.member_count++] = node;
        }
    }
    return members;
}

/* An epoch above 0 makes it a forced configuration. */
static void store(struct world *w, wg_node_id node, const char *voters, uint64_t epoch) {
    struct wg_partition_options members = members_of(voters);
    uint8_t meta[JUDGE_META_BYTES] = {1, 16, 0, 6, 0, 8, 0, 3, 0, 1}, *at = meta + 64;
    put(&at, members.member_count, 1);
    put(&at, epoch > 0, 1);
    put(&at, epoch, 8);
    at += 16;
    put(&at, UINT64_C(0x10001) * sim_all_members(&members), 8);
    for (uint32_t i = 0; i < members.member_count; i++) {
        put(&at, members.members[i], 4);
    }
    struct sim_fact fact = {.kind = SIM_FACT_DISK_WRITE, .node = node, .at = ++w->now,
                            .a = META_FILE, .ptr = meta, .len = sizeof meta};
    sim_judges_fact(w->judges, &fact);
    world_fact(w, SIM_FACT_DISK_SYNCED, node, META_FILE, 1, 0, 0);
}

static struct world *changeable(void) {
    struct world *w = world_new();
    w->setup.observed = &w->partition;
    judge_membership_restored(w->judges);
    for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
        world_open_file(w, node, META_FILE, "partitions/1/raft.meta");
        store(w, node, "VVV", 0);
    }
    return w;
}

static void put_group(uint8_t **at, const char *letters) {
    struct wg_partition_options members = members_of(letters);
    put(at, 9, 2);
    put(at, members.member_count, 1);
    for (uint32_t i = 0; i < members.member_count; i++) {
        put(at, letters[members.members[i]] == 'V' ? 3 : 2, 1);
        put(at, 0, 8);
        put(at, 1, 4);
        put(at, '0' + members.members[i], 1);
    }
}

static struct world_frame entry_of(struct world *w, const char *old, const char *next) {
    struct world_frame frame = world_frame(w, 1, NULL, 0);
    uint8_t *at = frame.bytes + frame.len + 16;
    frame.bytes[frame.len - 1] = JUDGE_CONFIGURATION;
    put_group(&at, next);
    put_group(&at, old);
    frame.len = (uint32_t)(at - frame.bytes);
    frame.bytes[17] = (uint8_t)(frame.len - 21);
    frame.bytes[45] = (uint8_t)(frame.len - 49);
    world_reseal(&frame);
    return frame;
}

static void commit(struct world *w, const char *old, const char *next) {
    struct world_frame frame = entry_of(w, old, next);
    world_commit(w, &frame);
}

static void change(struct world *w, const char *old, const char *next) {
    commit(w, old, next);
    commit(w, "", next);
}

static void accept_change(struct world *w, const char *expected, bool is_forced) {
    struct wg_partition_options members = members_of(expected);
    sim_judges_change_accepted(w->judges, w->now, 2, is_forced, &members, 1);
}

static void complete_change(struct world *w, const char *reported) {
    struct wg_partition_options members = members_of(reported);
    sim_judges_change_ended(w->judges, w->now, 2, true, &members, 1);
}

static struct world *without_broker_2(void) {
    struct world *w = changeable();
    accept_change(w, "VV-", false);
    change(w, "VVV", "VVL");
    change(w, "VVL", "VV-");
    world_claim(w, 2, WG_CLAIM_REPLICA, WG_REPLICA_REMOVE, 0, 0, 0);
    return w;
}

/* Of the first violation. Frees the world. */
static void expect(struct world *w, const char *reason, enum sim_blame blame) {
    assert_true(sim_judges_violation_count(w->judges) > 0);
    assert_string_equal(sim_judges_violation(w->judges, 0)->reason.id, reason);
    assert_int_equal(sim_judges_violation(w->judges, 0)->blame, blame);
    world_free(w);
}

static void a_correct_leave_passes_and_changes_the_members(void **state) {
    (void)state;
    struct world *w = without_broker_2();
    complete_change(w, "VV-");
    assert_int_equal(w->partition.member_count, 2);
    assert_false(sim_judges_change_is_pending(w->judges));
    world_expect_silence(w);
    world_free(w);
}

static void each_configuration_must_follow_from_the_last(void **state) {
    (void)state;
    static const char *const cases[][3] = {{"", "VVL", "no-joint-consensus"},
                                           {"VVV", "VV-", "phase-skipped"},
                                           {"VVV", "VLL", "changes-overlap"},
                                           {"VVV", "VVL", "too-few-voters"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct world *w = changeable();
        accept_change(w, "VVV", false);
        commit(w, cases[i][0], cases[i][1]);
        expect(w, cases[i][2], SIM_BLAME_ENGINE);
    }
}

static void a_joint_commit_needs_both_majorities(void **state) {
    (void)state;
    struct world *w = changeable();
    w->late = 1 + 1;
    commit(w, "VVV", "VVL");
    expect(w, "not-on-majority", SIM_BLAME_ENGINE);

    w = changeable();
    change(w, "VVV", "VVL");
    w->late = 1 + 1;
    commit(w, "VVL", "VVV");
    expect(w, "not-on-majority", SIM_BLAME_ENGINE);
}

/* Broker 0 stalls as leader, and ends the joint configuration after term 2 has used that index. */
static void a_deposed_leader_goes_by_its_own_late_entry(void **state) {
    (void)state;
    struct world *w = changeable();
    commit(w, "VVV", "VVL");
    struct world_frame late = entry_of(w, "", "VVL");
    w->late = 1 + 0;
    world_entry(w, 2, NULL, 0);
    assert_int_equal(judge_members_at(w->judges, 0, 1)->old_non_voters, 0);
    world_write(w, 0, &late);
    assert_int_equal(judge_members_at(w->judges, 0, 1)->old_non_voters, 1U << 2);
    assert_int_equal(judge_members_at(w->judges, 1, 1)->old_non_voters, 0);
    world_free(w);
}

static void a_completed_change_must_have_its_result(void **state) {
    (void)state;
    struct world *w = without_broker_2();
    complete_change(w, "VVV");
    expect(w, "topology-differs", SIM_BLAME_ENGINE);

    w = changeable();
    accept_change(w, "VV-", false);
    complete_change(w, "VV-");
    expect(w, "log-differs", SIM_BLAME_ENGINE);

    w = changeable();
    accept_change(w, "VV-", true);
    store(w, 1, "VV-", 2);
    complete_change(w, "VV-");
    expect(w, "forced-not-stored", SIM_BLAME_ENGINE);
}

static void only_an_unsafe_forced_loss_blames_the_configuration(void **state) {
    (void)state;
    for (int is_safe = 0; is_safe < 2; is_safe++) {
        struct world *w = changeable();
        w->late = 1 + 2;
        world_commands(w, 1, 3);
        store(w, 2, is_safe ? "-VV" : "--V", 2);
        world_claim(w, 2, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
        assert_true(sim_judges_log_is_lost(w->judges));
        expect(w, "forced-loss", is_safe ? SIM_BLAME_ENGINE : SIM_BLAME_CONFIGURATION);
    }
}

static void a_deleted_replica_counts_only_for_entries_that_it_had_synced(void **state) {
    (void)state;
    for (int has_synced = 0; has_synced < 2; has_synced++) {
        struct world *w = changeable();
        struct world_frame frame = world_frame(w, 1, NULL, 0);
        world_write(w, 0, &frame);
        world_sync(w, 0);
        world_write(w, 2, &frame);
        if (has_synced) {
            world_sync(w, 2);
        }
        store(w, 1, "VV-", 2);
        world_claim(w, 2, WG_CLAIM_REPLICA, WG_REPLICA_REMOVE, 0, 0, 0);
        world_claim(w, 0, WG_CLAIM_COMMIT, frame.index, 1, 1, 0);
        assert_int_equal(world_count(w, "committed-durable"), !has_synced);
        world_free(w);
    }
}

static void a_leader_on_each_side_is_a_fork(void **state) {
    (void)state;
    struct world *w = changeable();
    world_commands(w, 1, 3);
    store(w, 2, "--V", 2);
    world_claim(w, 2, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
    world_expect_silence(w);
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
    expect(w, "forced-fork", SIM_BLAME_CONFIGURATION);
}

static void a_removed_replica_does_nothing_and_a_voter_is_not_removed(void **state) {
    (void)state;
    struct world *w = without_broker_2();
    world_claim(w, 2, WG_CLAIM_ROLE, WG_ROLE_FOLLOWER, 1, 0, 0);
    expect(w, "runs", SIM_BLAME_ENGINE);

    w = without_broker_2();
    world_claim(w, 2, WG_CLAIM_BACKUP, 1, WG_BACKUP_IN_PROGRESS, 0, 0);
    assert_int_equal(world_count(w, "removed-replica"), 1);
    w->late = 1 + 2;
    world_commands(w, 1, 1);
    world_open(w, 2, 0, 1, WG_POSITION_NONE);
    world_export(w, 2, 0, 1, 1, true);
    assert_int_equal(world_count(w, "removed-replica"), 2);
    world_free(w);

    w = changeable();
    world_claim(w, 2, WG_CLAIM_REPLICA, WG_REPLICA_REMOVE, 0, 0, 0);
    expect(w, "voter-deleted", SIM_BLAME_ENGINE);
}

static void a_replica_keeps_its_priority_until_it_opens(void **state) {
    (void)state;
    struct world *w = world_new();
    w->partition.priorities[1] = 2;
    w->setup.observed = &w->partition;
    judge_membership_restored(w->judges);
    world_claim(w, 0, WG_CLAIM_REPLICA, WG_REPLICA_OPEN, 3, 3, 0);
    assert_int_equal(judge_members(w->judges, 1)->priorities[1], 2);
    world_free(w);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_correct_leave_passes_and_changes_the_members),
        cmocka_unit_test(a_replica_keeps_its_priority_until_it_opens),
        cmocka_unit_test(each_configuration_must_follow_from_the_last),
        cmocka_unit_test(a_joint_commit_needs_both_majorities),
        cmocka_unit_test(a_deposed_leader_goes_by_its_own_late_entry),
        cmocka_unit_test(a_completed_change_must_have_its_result),
        cmocka_unit_test(only_an_unsafe_forced_loss_blames_the_configuration),
        cmocka_unit_test(a_deleted_replica_counts_only_for_entries_that_it_had_synced),
        cmocka_unit_test(a_leader_on_each_side_is_a_fork),
        cmocka_unit_test(a_removed_replica_does_nothing_and_a_voter_is_not_removed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
