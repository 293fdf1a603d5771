/* The checkers of Raft's messages, leadership, role changes, snapshots and leaked files: each
 * reports a hand-made history, and accepts it once the missing step or cause is added. */
#include "judge_world.h"

#include "sim/judges/models/models.h"
#include "waggle/raft_messages.h"

#define META_FILE 3u

static const struct world_record command = {.record_type = WG_COMMAND,
                                            .value_type = WG_VT_JOB_BATCH};

static const char *extra_file; /* on the disk of broker 0 */

static uint64_t free_bytes(void *ctx, wg_node_id node) {
    (void)ctx, (void)node;
    return UINT64_MAX;
}

static void list(void *ctx, wg_node_id node, void (*each)(void *, const char *, uint64_t),
                 void *each_ctx) {
    (void)ctx;
    if (node == 0 && extra_file != NULL) {
        each(each_ctx, extra_file, 1);
    }
}

static bool never(void *ctx, wg_node_id node) {
    (void)ctx, (void)node;
    return false;
}

static bool never_waits(void *ctx, wg_node_id node, wg_partition_id partition) {
    (void)partition;
    return never(ctx, node);
}

static void install(struct world *w, wg_node_id node, enum wg_role role, wg_term term) {
    world_claim(w, node, WG_CLAIM_TRANSITION, role, term, 0, 0);
    world_claim(w, node, WG_CLAIM_DIRECTOR, role == WG_ROLE_LEADER ? 1 : 2, term, 0, 0);
}

static void store_vote(struct world *w, wg_node_id node, wg_term term, wg_node_id vote) {
    uint8_t meta[256] = {1, 16, 0, 6, 0, 8, 0, 3, 0, (uint8_t)term};
    meta[25] = 1;
    meta[29] = (uint8_t)('0' + vote);
    struct sim_fact fact = {.kind = SIM_FACT_DISK_WRITE, .node = node, .at = ++w->now,
                            .a = META_FILE, .ptr = meta, .len = sizeof meta};
    sim_judges_fact(w->judges, &fact);
}

/* Three followers with their services, in term 1, which have all voted for broker 0. */
static struct world *followers(void) {
    struct world *w = world_new();
    extra_file = NULL;
    w->setup.probe = (struct sim_broker_probe){.ctx = w,
                                               .free_bytes = free_bytes,
                                               .list = list,
                                               .is_stopping = never,
                                               .is_overloaded = never,
                                               .waits_for_exporter = never_waits};
    w->setup.snapshot_period = WG_MINUTE;
    for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
        world_open_file(w, node, META_FILE, "partitions/1/raft.meta");
        store_vote(w, node, 1, 0);
        world_fact(w, SIM_FACT_DISK_SYNCED, node, META_FILE, 1, 0, 0);
        world_claim(w, node, WG_CLAIM_ROLE, WG_ROLE_FOLLOWER, 1, 0, 0);
        install(w, node, WG_ROLE_FOLLOWER, 1);
    }
    return w;
}

/* Sends and delivers a response that accepts a request of that term. */
static void grant(struct world *w, enum wg_message_kind kind, wg_node_id from, wg_node_id to,
                  wg_term term, wg_index index) {
    struct raft_response response = {.base.kind = (uint16_t)kind, .id = {7, term}, .term = term,
                                     .accepted = true, .last_index = index};
    struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_SENT, .node = from, .partition = 1,
                            .at = ++w->now, .a = to, .b = kind, .ptr = &response};
    sim_judges_fact(w->judges, &fact);
    fact.kind = SIM_FACT_MESSAGE_DELIVERED;
    fact.node = to;
    fact.a = from;
    sim_judges_fact(w->judges, &fact);
}

static struct world *led_by_broker_0(void) {
    struct world *w = followers();
    grant(w, WG_MSG_VOTE_RESPONSE, 1, 0, 1, 0);
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    return w;
}

/* Broker 0 keeps sending requests to the others. */
static void send_unanswered(struct world *w, uint32_t seconds) {
    struct raft_configure_request beat = {.base.kind = WG_MSG_CONFIGURE_REQUEST, .id = {1, 1}};
    for (uint32_t i = 0; i < seconds; i++) {
        for (wg_node_id to = 1; to < WORLD_BROKERS; to++) {
            struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_SENT, .partition = 1, .at = w->now,
                                    .a = to, .b = beat.base.kind, .ptr = &beat};
            sim_judges_fact(w->judges, &fact);
        }
        sim_judges_tick(w->judges, w->now += WG_SECOND);
    }
}

/* The same, and broker 1 responds. */
static void wait_seconds(struct world *w, uint32_t seconds) {
    struct raft_response response = {.base.kind = WG_MSG_CONFIGURE_RESPONSE, .id = {1, 1},
                                     .term = 1};
    for (uint32_t i = 0; i < seconds; i++) {
        struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_DELIVERED, .partition = 1, .at = w->now,
                                .a = 1, .b = response.base.kind, .ptr = &response};
        sim_judges_fact(w->judges, &fact);
        send_unanswered(w, 1);
    }
}

/* Frees the world. NULL = no violation is expected. */
static void expect(struct world *w, const char *invariant, const char *reason) {
    if (reason == NULL) {
        world_expect_silence(w);
    } else {
        world_expect_only(w, invariant);
        assert_string_equal(sim_judges_violation(w->judges, 0)->reason.id, reason);
    }
    world_free(w);
}

/* Stores an entry on all brokers, of which broker 1 acknowledges it and broker 0 commits it. */
static void commit_on_leader(struct world *w, bool synced, bool acknowledged) {
    struct world_frame frame = world_frame(w, 1, &command, 1);
    for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
        world_write(w, node, &frame);
        if (synced || node != 1) {
            world_sync(w, node);
        }
    }
    if (acknowledged) {
        grant(w, WG_MSG_APPEND_RESPONSE, 1, 0, 1, frame.index);
    }
    world_claim(w, 0, WG_CLAIM_COMMIT, frame.index, 1, 1, 0);
}

static void a_leader_needs_votes_of_its_own_term(void **state) {
    (void)state;
    for (wg_term term = 1; term <= 2; term++) {
        struct world *w = followers();
        grant(w, WG_MSG_VOTE_RESPONSE, 1, 0, 1, 0);
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, term, 0, 0);
        expect(w, "election-protocol", term == 1 ? NULL : "leader-without-votes");
    }
}

static void a_vote_is_synced_before_it_is_sent(void **state) {
    (void)state;
    for (int synced = 0; synced < 2; synced++) {
        struct world *w = followers();
        store_vote(w, 1, 1, 2);
        if (synced) {
            world_fact(w, SIM_FACT_DISK_SYNCED, 1, META_FILE, 2, 0, 0);
        }
        grant(w, WG_MSG_VOTE_RESPONSE, 1, 2, 1, 0);
        expect(w, "election-protocol", synced ? NULL : "vote-not-durable");
    }
}

static void a_commit_needs_acknowledgements_of_synced_entries(void **state) {
    (void)state;
    static const char *const reasons[] = {NULL, "acknowledged-not-durable",
                                          "commit-without-acknowledgements"};
    for (int flaw = 0; flaw < 3; flaw++) {
        struct world *w = led_by_broker_0();
        commit_on_leader(w, flaw != 1, flaw != 2);
        expect(w, "replication-protocol", reasons[flaw]);
    }
}

static void a_step_down_needs_a_recent_cause_on_that_broker(void **state) {
    (void)state;
    enum { RECENT, OLD, ELSEWHERE, CASES };
    for (int error = RECENT; error < CASES; error++) {
        struct world *w = led_by_broker_0();
        wait_seconds(w, 20);
        world_fact(w, SIM_FACT_DISK_ERROR, error == ELSEWHERE ? 2 : 0, 10, SIM_CALL_WRITE, WG_IO,
                   0);
        wait_seconds(w, error == OLD ? 11 : 1);
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_FOLLOWER, 1, 0, 0);
        expect(w, "leader-stability", error == RECENT ? NULL : "stepped-down-without-cause");
    }
}

static void a_leader_keeps_sending(void **state) {
    (void)state;
    struct world *w = led_by_broker_0();
    sim_judges_tick(w->judges, w->now += 6 * WG_SECOND);
    expect(w, "leader-stability", "follower-neglected");
}

static void an_isolated_leader_steps_down(void **state) {
    (void)state;
    for (int hears = 0; hears < 2; hears++) {
        struct world *w = led_by_broker_0();
        install(w, 0, WG_ROLE_LEADER, 1);
        send_unanswered(w, 8);
        if (hears) {
            grant(w, WG_MSG_CONFIGURE_RESPONSE, 1, 0, 1, 0);
        }
        send_unanswered(w, 8);
        expect(w, "leader-stability", hears ? NULL : "isolated-leader-stays");
    }
}

static void a_follower_waits_for_higher_priorities(void **state) {
    (void)state;
    for (uint32_t priority = 2; priority <= 3; priority++) {
        struct world *w = followers();
        w->partition.target_priority = 3;
        w->partition.priorities[1] = priority;
        struct raft_vote_request poll = {.base.kind = WG_MSG_POLL_REQUEST, .id = {1, 1}};
        struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_SENT, .node = 1, .partition = 1,
                                .at = w->now += 2500 * WG_MS, .b = poll.base.kind, .ptr = &poll};
        sim_judges_fact(w->judges, &fact);
        expect(w, "leader-stability", priority == 3 ? NULL : "election-too-early");
    }
}

static void a_connected_majority_elects_a_leader(void **state) {
    (void)state;
    for (int lost = 0; lost < 2; lost++) {
        struct world *w = followers();
        wait_seconds(w, 20);
        if (lost) {
            world_fact(w, SIM_FACT_MESSAGE_LOST, 0, 1, WG_MSG_POLL_REQUEST, SIM_LOSS_RANDOM, 0);
        }
        wait_seconds(w, 20);
        expect(w, "leader-stability", lost ? NULL : "no-leader-elected");
    }
}

static void a_leader_installs_its_services(void **state) {
    (void)state;
    for (int installs = 0; installs < 2; installs++) {
        struct world *w = led_by_broker_0();
        commit_on_leader(w, true, true);
        if (installs) {
            install(w, 0, WG_ROLE_LEADER, 1);
        }
        wait_seconds(w, 12);
        expect(w, "role-transition", installs ? NULL : "services-not-installed");
    }
}

static void only_a_broker_without_the_topology_may_wait_for_others(void **state) {
    (void)state;
    enum { NOTHING, ONE_PARTITION, WHOLE_DISK };
    for (int wiped = NOTHING; wiped <= WHOLE_DISK; wiped++) {
        struct world *w = followers();
        w->setup.observed = &w->partition;
        judge_membership_restored(w->judges);
        world_claim(w, 0, WG_CLAIM_REPLICA, WG_REPLICA_OPEN, 3, 3, 0);
        for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
            world_end(w, node, SIM_END_KILL);
        }
        if (wiped != NOTHING) {
            world_wipe(w, 0, wiped == ONE_PARTITION ? 1 : 0);
        }
        world_start(w, 0);
        wait_seconds(w, 15);
        expect(w, "role-transition", wiped == WHOLE_DISK ? NULL : "not-running");
    }
}

static void a_follower_learns_the_commit_index(void **state) {
    (void)state;
    for (int learns = 0; learns < 2; learns++) {
        struct world *w = led_by_broker_0();
        commit_on_leader(w, true, true);
        install(w, 0, WG_ROLE_LEADER, 1);
        for (wg_node_id node = 1; node <= (learns ? 2u : 1u); node++) {
            world_claim(w, node, WG_CLAIM_COMMIT, 1, 1, 1, 0);
        }
        wait_seconds(w, 20);
        expect(w, "follower-progress", learns ? NULL : "commit-not-learned");
    }
}

static void the_time_to_learn_the_commit_index_starts_with_each_leader(void **state) {
    (void)state;
    for (uint32_t seconds = 10; seconds <= 20; seconds += 10) {
        struct world *w = led_by_broker_0();
        commit_on_leader(w, true, true);
        world_claim(w, 1, WG_CLAIM_COMMIT, 1, 1, 1, 0);
        wait_seconds(w, 10);
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
        struct world_frame first = world_frame(w, 2, NULL, 0);
        for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
            world_write(w, node, &first);
            world_sync(w, node);
        }
        wait_seconds(w, seconds);
        assert_int_equal(world_count(w, "follower-progress"), seconds == 20);
        world_free(w);
    }
}

/* Broker 2 has synced the entry, and a fault corrupts it while that broker is down. */
static void a_corrupted_entry_may_go_unless_it_was_acknowledged(void **state) {
    (void)state;
    for (int acknowledged = 0; acknowledged < 2; acknowledged++) {
        struct world *w = led_by_broker_0();
        uint32_t offset = w->segments[2][0].used;
        commit_on_leader(w, true, true);
        if (acknowledged) {
            grant(w, WG_MSG_APPEND_RESPONSE, 2, 0, 1, 1);
        }
        world_end(w, 2, SIM_END_KILL);
        world_rot(w, 2, 1, offset + 40, false);
        world_start(w, 2);
        world_truncate(w, 2, offset);
        expect(w, "committed-stable", acknowledged ? "entry-truncated" : NULL);
    }
}

static void admin(struct world *w, enum sim_fact_kind kind, uint64_t id, enum wg_admin_kind what) {
    struct sim_fact fact = {.kind = kind, .node = 1, .partition = 1, .at = ++w->now, .a = id,
                            .b = what, .c = WG_OK};
    sim_judges_fact(w->judges, &fact);
}

static void the_response_to_a_resume_does_not_end_a_later_pause(void **state) {
    (void)state;
    for (int paused = 0; paused < 2; paused++) {
        struct world *w = led_by_broker_0();
        struct world_record result = {.record_type = WG_EVENT, .value_type = WG_VT_JOB_BATCH,
                                      .source = world_entry(w, 1, &command, 1)};
        world_entry(w, 1, &result, 1);
        admin(w, SIM_FACT_ADMIN, 1, WG_ADMIN_RESUME_PROCESSING);
        if (paused) {
            admin(w, SIM_FACT_ADMIN, 2, WG_ADMIN_PAUSE_PROCESSING);
        }
        admin(w, SIM_FACT_ADMIN_DONE, 1, WG_ADMIN_RESUME_PROCESSING);
        world_claim(w, 2, WG_CLAIM_PROCESSED, 1, 5, 1, 0);
        wait_seconds(w, 20);
        assert_int_equal(world_count(w, "follower-progress"), !paused);
        world_free(w);
    }
}

static void a_replica_takes_snapshots_unless_its_own_disk_fails(void **state) {
    (void)state;
    for (wg_node_id failing = 1; failing <= 2; failing++) {
        struct world *w = led_by_broker_0();
        world_claim(w, 1, WG_CLAIM_PROCESSED, 1, 5, 1, 0);
        wait_seconds(w, 60);
        world_fact(w, SIM_FACT_DISK_ERROR, failing, 10, SIM_CALL_WRITE, WG_IO, 0);
        wait_seconds(w, 15);
        expect(w, "snapshot-progress", failing == 1 ? NULL : "snapshot-not-taken");
    }
}

static void obsolete_files_are_removed(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"partitions/1/raft-7.log", NULL},
        {"partitions/1/raft-7.log_0-deleted", "deleted-segment-kept"},
        {"partitions/1/pending/5-1-9-9/state.bin", "pending-snapshot-kept"},
        {"partitions/1/snapshots/5-1-9-9/state.bin", "old-snapshot-kept"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct world *w = led_by_broker_0();
        extra_file = cases[i][0];
        wait_seconds(w, 12);
        expect(w, "disk-leaks", cases[i][1]);
    }
}

static void file_fact(struct world *w, enum sim_fact_kind kind, uint64_t file, const char *path) {
    struct sim_fact fact = {
        .kind = kind, .at = ++w->now, .a = file, .ptr = path, .len = (uint32_t)strlen(path)};
    sim_judges_fact(w->judges, &fact);
}

/* A power loss can undo a removal. Another file with the same name is not corrupted. */
static void a_corrupted_snapshot_may_remain_if_its_removal_was_lost(void **state) {
    (void)state;
    const char *path = "partitions/1/snapshots/5-1-9-9/state.bin";
    for (uint64_t opened = 40; opened <= 41; opened++) {
        struct world *w = led_by_broker_0();
        file_fact(w, SIM_FACT_DISK_DAMAGED, 40, path);
        file_fact(w, SIM_FACT_DISK_REMOVED, 40, path);
        world_open_file(w, 0, opened, path);
        extra_file = path;
        wait_seconds(w, 12);
        expect(w, "disk-leaks", opened == 40 ? NULL : "old-snapshot-kept");
    }
}

static void a_reserved_snapshot_is_not_waste(void **state) {
    (void)state;
    const char *old = "partitions/1/snapshots/2-1-2-2/state.bin";
    struct world *w = world_new();
    world_commands(w, 1, 6);
    for (wg_index index = 2; index <= 4; index++) {
        world_snapshot(w, 0, index, (wg_position)index, (wg_position)index);
    }
    assert_true(sim_judges_is_waste(w->judges, 0, old));
    world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 1, 1, 2, 2);
    assert_false(sim_judges_is_waste(w->judges, 0, old));
    assert_true(sim_judges_is_waste(w->judges, 0, "partitions/1/snapshots/1-1-1-1/state.bin"));
    world_free(w);
}

/* The broker installs a snapshot, then reports an older one of its own, and is killed. */
static void a_late_report_does_not_hide_a_newer_snapshot(void **state) {
    (void)state;
    static const char names[] = "partitions/1/snapshots/5-1-5-5.checksum.tmp\0"
                                "partitions/1/snapshots/5-1-5-5.checksum";
    struct world *w = world_new();
    world_commands(w, 1, 6);
    struct sim_fact fact = {.kind = SIM_FACT_DISK_RENAMED, .at = ++w->now, .ptr = names,
                            .len = sizeof names - 1};
    sim_judges_fact(w->judges, &fact);
    world_snapshot(w, 0, 2, 2, 2);
    world_end(w, 0, SIM_END_KILL);
    world_start(w, 0);
    assert_int_equal(judge_replica(w->judges, 0, 1)->snapshot.index, 5);
    world_free(w);
}

/* The first segment is too short, but the second one was opened last. */
static void giving_up_names_the_segment_that_does_not_fit(void **state) {
    (void)state;
    struct world *w = world_new();
    world_commands(w, 1, 2);
    world_open_file(w, 2, META_FILE, "partitions/1/raft.meta");
    uint8_t meta[256] = {1, 16, 0, 6, 0, 8, 0, 3, 0, 1, [17] = 5};
    struct sim_fact fact = {.kind = SIM_FACT_DISK_WRITE, .node = 2, .at = ++w->now,
                            .a = META_FILE, .ptr = meta, .len = sizeof meta};
    sim_judges_fact(w->judges, &fact);
    world_roll(w, 2, 3);
    world_claim(w, 2, WG_CLAIM_PARTITION_FAILED, WG_CORRUPT, WG_ACTOR_PARTITION, 1, 0);
    assert_non_null(strstr(sim_judges_violation(w->judges, 0)->message,
                           "raft-1.log, where the log ends at entry 2"));
    expect(w, "giving-up", "gave-up-without-cause");
}

static void a_gap_before_the_log_needs_a_quirk_that_can_cause_it(void **state) {
    (void)state;
    for (int can = 0; can < 2; can++) {
        struct world *w = world_new();
        w->setup.quirks = wg_quirk_bit(can ? WG_QUIRK_RESUME_MAKES_ZERO : WG_QUIRK_BACKUP_UNSEEN);
        world_fact(w, SIM_FACT_PLUGIN_RETURN, 2, 1, 0, WG_PLUGIN_OPEN << 8 | WG_PLUGIN_FAILED, 0);
        world_claim(w, 2, WG_CLAIM_PARTITION_FAILED, WG_GAP, WG_ACTOR_EXPORTER, 0, 0);
        expect(w, "giving-up", can ? NULL : "gave-up-without-cause");
    }
}

/* Broker 0 leads with ten entries of term 2. Broker 1 has ten of `term`. Broker 2 has failed. */
static struct world *with_one_follower(wg_term term) {
    struct world *w = followers();
    for (wg_node_id node = 0; node < 2; node++) {
        for (w->next_index = 1; w->next_index <= 10; w->next_index++) {
            struct world_frame frame = world_frame(w, node == 0 ? 2 : term, NULL, 0);
            world_write(w, node, &frame);
        }
    }
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
    install(w, 0, WG_ROLE_LEADER, 2);
    judge_replica(w->judges, 2, 1)->given_up = true;
    w->now += 20 * WG_SECOND;
    return w;
}

/* Violations if a request times out while broker 1 rejects appends, each `step` entries earlier. */
static uint32_t unanswered_during_rejections(wg_term follower_term, wg_index step) {
    struct world *w = with_one_follower(follower_term);
    struct raft_response response = {.base.kind = WG_MSG_APPEND_RESPONSE, .id = {7, 2}, .term = 2};
    world_fact(w, SIM_FACT_REQUEST, WG_NODE_NONE, 1, 0, 0, 0);
    for (wg_index i = 0; i < 10; i++) {
        response.last_index = 9 - i * step;
        struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_SENT, .node = 1, .partition = 1,
                                .at = w->now += WG_SECOND, .b = response.base.kind,
                                .ptr = &response};
        sim_judges_fact(w->judges, &fact);
    }
    world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, 0, 0, 0);
    uint32_t count = world_count(w, "answers");
    world_free(w);
    return count;
}

static void a_response_may_wait_for_backtracking_through_conflicting_entries(void **state) {
    (void)state;
    assert_int_equal(unanswered_during_rejections(1, 1), 0);
    assert_int_equal(unanswered_during_rejections(1, 0), 1); /* no progress */
    assert_int_equal(unanswered_during_rejections(2, 1), 1); /* no conflict */
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_leader_needs_votes_of_its_own_term),
        cmocka_unit_test(a_vote_is_synced_before_it_is_sent),
        cmocka_unit_test(a_commit_needs_acknowledgements_of_synced_entries),
        cmocka_unit_test(a_step_down_needs_a_recent_cause_on_that_broker),
        cmocka_unit_test(a_leader_keeps_sending),
        cmocka_unit_test(an_isolated_leader_steps_down),
        cmocka_unit_test(a_follower_waits_for_higher_priorities),
        cmocka_unit_test(a_connected_majority_elects_a_leader),
        cmocka_unit_test(a_leader_installs_its_services),
        cmocka_unit_test(only_a_broker_without_the_topology_may_wait_for_others),
        cmocka_unit_test(a_follower_learns_the_commit_index),
        cmocka_unit_test(the_time_to_learn_the_commit_index_starts_with_each_leader),
        cmocka_unit_test(a_corrupted_entry_may_go_unless_it_was_acknowledged),
        cmocka_unit_test(the_response_to_a_resume_does_not_end_a_later_pause),
        cmocka_unit_test(a_replica_takes_snapshots_unless_its_own_disk_fails),
        cmocka_unit_test(obsolete_files_are_removed),
        cmocka_unit_test(a_corrupted_snapshot_may_remain_if_its_removal_was_lost),
        cmocka_unit_test(a_reserved_snapshot_is_not_waste),
        cmocka_unit_test(a_late_report_does_not_hide_a_newer_snapshot),
        cmocka_unit_test(giving_up_names_the_segment_that_does_not_fit),
        cmocka_unit_test(a_gap_before_the_log_needs_a_quirk_that_can_cause_it),
        cmocka_unit_test(a_response_may_wait_for_backtracking_through_conflicting_entries),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
