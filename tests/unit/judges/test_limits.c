/* Judges of what the configuration promises: log-limits, flow-control, and the size of a snapshot's
 * parts. */
#include "judge_world.h"

static struct world *with(void (*change)(struct sim_judge_setup *setup)) {
    struct world *w = world_new();
    sim_judges_free(w->judges);
    change(&w->setup);
    world_judges(w);
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    return w;
}

static void expect(struct world *w, const char *invariant, uint32_t violations) {
    assert_int_equal(world_count(w, invariant), violations);
    world_free(w);
}

/* --- log-limits --------------------------------------------------------------------------------
 */

static void keep_free(struct sim_judge_setup *setup) {
    setup->min_free_replication = 3 * WORLD_SEGMENT_BYTES;
}

static void begin_segment(struct world *w, uint64_t size, uint64_t free_before) {
    world_open_file(w, 0, 77, "partitions/1/raft-9.log");
    struct sim_fact fact = {.kind = SIM_FACT_DISK_RESIZE, .node = 0, .a = 77, .b = size, .c = 1,
                            .more = free_before + 1, .at = ++w->now};
    sim_judges_fact(w->judges, &fact);
}

static void judge_log_limits_stays_silent_while_there_is_room(void **state) {
    (void)state;
    struct world *w = with(keep_free);
    begin_segment(w, WORLD_SEGMENT_BYTES, 3 * WORLD_SEGMENT_BYTES);
    world_commands(w, 1, 3);
    expect(w, "log-limits", 0);
}

static void judge_log_limits_fires_below_the_watermark(void **state) {
    (void)state;
    struct world *w = with(keep_free);
    begin_segment(w, WORLD_SEGMENT_BYTES, 3 * WORLD_SEGMENT_BYTES - 1);
    expect(w, "log-limits", 1);
}

static void judge_log_limits_fires_when_a_segment_is_too_long(void **state) {
    (void)state;
    struct world *w = with(keep_free);
    begin_segment(w, WORLD_SEGMENT_BYTES + 1, 9 * WORLD_SEGMENT_BYTES);
    expect(w, "log-limits", 1);
}

static void small_messages(struct sim_judge_setup *setup) { setup->max_message_bytes = 400; }

static void judge_log_limits_knows_how_large_an_entry_may_be(void **state) {
    (void)state;
    struct world_record records[8] = {{0}};
    for (uint32_t i = 0; i < 8; i++) {
        records[i] = (struct world_record){.record_type = WG_COMMAND, .value_type = WG_VT_JOB,
                                           .intent = WG_JOB_TIME_OUT, .key = -1};
    }
    struct world *w = with(small_messages);
    world_entry(w, 1, records, 2);
    assert_int_equal(world_count(w, "log-limits"), 0);
    world_entry(w, 1, records, 8);
    expect(w, "log-limits", 1);
}

/* --- flow-control ------------------------------------------------------------------------------
 */

static void three_requests(struct sim_judge_setup *setup) {
    setup->request_limit = (struct wg_limit_options){.enabled = 1, .algorithm = WG_LIMIT_FIXED,
                                                     .fixed = 3};
}

static void ask(struct world *w, uint8_t intent) {
    struct world_record record = {.record_type = WG_COMMAND,
                                  .value_type = WG_VT_JOB,
                                  .intent = intent,
                                  .key = -1,
                                  .request_id = (uint64_t)w->next_position};
    world_entry(w, 1, &record, 1);
}

static void judge_flow_control_stays_silent_while_commands_are_processed(void **state) {
    (void)state;
    struct world *w = with(three_requests);
    for (uint32_t i = 0; i < 3; i++) {
        ask(w, WG_JOB_UPDATE_RETRIES);
    }
    ask(w, WG_JOB_COMPLETE); /* passes always, and counts */
    world_claim(w, 0, WG_CLAIM_PROCESSED, 2, 0, 0, 0);
    ask(w, WG_JOB_UPDATE_RETRIES);
    expect(w, "flow-control", 0);
}

static void judge_flow_control_fires_when_too_many_commands_wait(void **state) {
    (void)state;
    struct world *w = with(three_requests);
    for (uint32_t i = 0; i < 4; i++) {
        ask(w, WG_JOB_UPDATE_RETRIES);
    }
    expect(w, "flow-control", 1);
}

static void two_appends(struct sim_judge_setup *setup) { setup->append_limit = 2; }

/* Entries that no follower has yet. */
static void write_ahead(struct world *w, uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        struct world_record record = {.record_type = WG_COMMAND, .value_type = WG_VT_JOB,
                                      .intent = WG_JOB_TIME_OUT, .key = -1};
        struct world_frame frame = world_frame(w, 1, &record, 1);
        world_write(w, 0, &frame);
        w->next_index++;
        w->next_position++;
    }
}

static void three_records_a_second(struct sim_judge_setup *setup) {
    setup->write_limit = (struct wg_write_limit_options){.enabled = 1, .limit = 3};
}

/* All records of this world have the same timestamp. */
static void judge_flow_control_fires_beyond_the_write_limit(void **state) {
    (void)state;
    struct world *w = with(three_records_a_second);
    write_ahead(w, 4);
    assert_int_equal(world_count(w, "flow-control"), 0);
    write_ahead(w, 1);
    expect(w, "flow-control", 1);
}

static void judge_flow_control_counts_batches_that_are_not_committed(void **state) {
    (void)state;
    struct world *w = with(two_appends);
    world_commands(w, 1, 5);
    write_ahead(w, 2);
    assert_int_equal(world_count(w, "flow-control"), 0);
    write_ahead(w, 1);
    expect(w, "flow-control", 1);
}

/* --- snapshot-install --------------------------------------------------------------------------
 */

static void send_part(struct world *w, uint64_t bytes) {
    struct sim_fact fact = {.kind = SIM_FACT_MESSAGE_SENT, .node = 0, .partition = 1, .a = 1,
                            .b = WG_MSG_INSTALL_REQUEST, .more = bytes, .at = ++w->now};
    sim_judges_fact(w->judges, &fact);
}

static void judge_snapshot_install_knows_how_large_a_part_may_be(void **state) {
    (void)state;
    struct world *w = world_new();
    send_part(w, w->setup.snapshot_chunk_bytes + 200);
    assert_int_equal(world_count(w, "snapshot-install"), 0);
    send_part(w, 4 * w->setup.snapshot_chunk_bytes);
    expect(w, "snapshot-install", 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(judge_log_limits_stays_silent_while_there_is_room),
        cmocka_unit_test(judge_log_limits_fires_below_the_watermark),
        cmocka_unit_test(judge_log_limits_fires_when_a_segment_is_too_long),
        cmocka_unit_test(judge_log_limits_knows_how_large_an_entry_may_be),
        cmocka_unit_test(judge_flow_control_stays_silent_while_commands_are_processed),
        cmocka_unit_test(judge_flow_control_fires_when_too_many_commands_wait),
        cmocka_unit_test(judge_flow_control_fires_beyond_the_write_limit),
        cmocka_unit_test(judge_flow_control_counts_batches_that_are_not_committed),
        cmocka_unit_test(judge_snapshot_install_knows_how_large_a_part_may_be),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
