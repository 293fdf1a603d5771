/* Judges over a restore: what the disks must hold then, what is forgotten, and what is not. */
#include "judge_world.h"

#define BACKUP 7

static const struct world_record ask = {.record_type = WG_COMMAND,
                                        .value_type = WG_VT_CHECKPOINT,
                                        .intent = WG_CHECKPOINT_CREATE,
                                        .key = -1,
                                        .checkpoint = BACKUP};
static const struct world_record activate = {.record_type = WG_COMMAND,
                                             .value_type = WG_VT_JOB_BATCH,
                                             .intent = WG_JOB_BATCH_ACTIVATE,
                                             .key = -1};

static void make(struct world *w, wg_term term, int64_t id, wg_position source) {
    struct world_record made = ask;
    made.record_type = WG_EVENT;
    made.intent = WG_CHECKPOINT_CREATED;
    made.checkpoint = id;
    made.source = source;
    world_entry(w, term, &made, 1);
}

static void create_job(struct world *w, wg_term term, wg_key counter) {
    struct world_record job = {.record_type = WG_EVENT,
                               .value_type = WG_VT_JOB,
                               .intent = WG_JOB_CREATED,
                               .key = (wg_key)1 << 51 | counter,
                               .source = world_entry(w, term, &activate, 1)};
    world_entry(w, term, &job, 1);
}

/* Where the log ended with the checkpoint. */
struct cut {
    uint32_t used;
    wg_index next_index;
    wg_position next_position, checkpoint;
};

static struct world *open_world(void) {
    struct world *w = world_new();
    sim_judges_free(w->judges);
    w->setup.restores = true;
    world_judges(w);
    return w;
}

/* Job 1, the checkpoint, job 2. */
static struct cut fill(struct world *w) {
    create_job(w, 1, 1);
    struct cut cut = {.checkpoint = world_entry(w, 1, &ask, 1)};
    cut.used = w->segments[0][0].used;
    cut.next_index = w->next_index;
    cut.next_position = w->next_position;
    make(w, 1, BACKUP, cut.checkpoint);
    create_job(w, 1, 2);
    return cut;
}

static void keep(struct world *w, wg_node_id node, uint32_t used) {
    struct world_segment *segment = &w->segments[node][0];
    memset(segment->cache + used, 0, WORLD_SEGMENT_BYTES - used);
    memcpy(segment->durable, segment->cache, sizeof segment->durable);
    segment->used = used;
}

/* Node 2 keeps that many bytes more than it should. */
static void restore(struct world *w, const struct cut *cut, int more) {
    for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
        world_end(w, node, SIM_END_KILL);
        keep(w, node, cut->used + (uint32_t)(node == 2 ? more : 0));
    }
    world_fact(w, SIM_FACT_RESTORED, WG_NODE_NONE, BACKUP, 0, 0, 0);
    for (wg_node_id node = 0; node < WORLD_BROKERS; node++) {
        world_start(w, node);
        world_open_file(w, node, 10, "partitions/1/raft-1.log");
    }
    w->next_index = cut->next_index;
    w->next_position = cut->next_position;
}

/* The same keys, positions and IDs stand for other things behind the checkpoint. */
static void goes_on_from_the_checkpoint(void **state) {
    (void)state;
    struct world *w = open_world();
    struct cut cut = fill(w);
    restore(w, &cut, 0);
    make(w, 2, BACKUP, cut.checkpoint);
    create_job(w, 2, 2);
    world_expect_silence(w);
    create_job(w, 2, 1); /* that one was before it */
    world_expect_only(w, "keys");
    world_free(w);
}

static void wants_the_log_up_to_the_checkpoint(void **state) {
    (void)state;
    for (int i = 0; i < 2; i++) {
        struct world *w = open_world();
        struct cut cut = fill(w);
        int all = (int)(w->segments[0][0].used - cut.used);
        restore(w, &cut, i == 0 ? all : -20);
        world_expect_only(w, "restored-log");
        world_free(w);
    }
}

static void wants_a_later_term(void **state) {
    (void)state;
    struct world *w = open_world();
    struct cut cut = fill(w);
    restore(w, &cut, 0);
    make(w, 1, BACKUP, cut.checkpoint);
    world_expect_only(w, "restored-log");
    world_free(w);
}

static void wants_rising_ids(void **state) {
    (void)state;
    struct world *w = open_world();
    make(w, 1, 3, world_entry(w, 1, &activate, 1));
    struct cut cut = fill(w);
    make(w, 1, 9, world_entry(w, 1, &activate, 1));
    restore(w, &cut, 0);
    make(w, 2, BACKUP, cut.checkpoint);
    make(w, 2, 8, world_entry(w, 2, &activate, 1));
    world_expect_silence(w);
    make(w, 2, 8, world_entry(w, 2, &activate, 1));
    world_expect_only(w, "checkpoint-ids");
    world_free(w);
}

/* Of job 1, which is before the checkpoint, and of job 2, which is not. */
static void wants_the_states_of_before(void **state) {
    (void)state;
    for (uint64_t hash = 0xA; hash <= 0xB; hash++) {
        struct world *w = open_world();
        struct cut cut = fill(w);
        world_claim(w, 1, WG_CLAIM_PROCESSED, 1, 0xA, 1, 0);
        world_claim(w, 1, WG_CLAIM_PROCESSED, 5, 0xC, 1, 0);
        restore(w, &cut, 0);
        world_claim(w, 2, WG_CLAIM_PROCESSED, 1, hash, 1, 0);
        make(w, 2, BACKUP, cut.checkpoint);
        create_job(w, 2, 2);
        world_claim(w, 2, WG_CLAIM_PROCESSED, 5, 0xD, 1, 0);
        if (hash == 0xA) {
            world_expect_silence(w);
        } else {
            world_expect_only(w, "replay-equal");
        }
        world_free(w);
    }
}

/* What sinks have of the abandoned log does not count for the new one. */
static void wants_new_records_in_sinks(void **state) {
    (void)state;
    struct world *w = open_world();
    struct cut cut = fill(w);
    wg_position last = w->next_position - 1;
    world_deliver_all(w, 0, 1, last);
    restore(w, &cut, 0);
    assert_true(sim_judges_all_delivered(w->judges, 1, 0));
    make(w, 2, BACKUP, cut.checkpoint);
    assert_int_equal(sim_judges_last_position(w->judges, 1), cut.checkpoint + 1);
    assert_false(sim_judges_all_delivered(w->judges, 1, 0));
    world_director(w, 1, 2);
    world_open(w, 1, 0, 200, cut.checkpoint);
    world_export(w, 1, 0, 200, cut.checkpoint + 1, true);
    world_durable(w, 0, cut.checkpoint + 1);
    assert_true(sim_judges_all_delivered(w->judges, 1, 0));
    world_free(w);
}

/* A sink that was restored to before the checkpoint is owed what it has lost; one that has more
 * than the log is wrong. */
static void wants_sinks_that_go_back_as_far(void **state) {
    (void)state;
    for (wg_position more = -1; more <= 1; more++) {
        struct world *w = open_world();
        struct cut cut = fill(w);
        world_deliver_all(w, 0, 1, w->next_position - 1);
        restore(w, &cut, 0);
        wg_position stored = cut.checkpoint + more;
        world_fact(w, SIM_FACT_SINK_RESTORED, WG_NODE_NONE, 0, (uint64_t)stored, 0, 0);
        assert_int_equal(world_count(w, "restored-sinks"), more > 0);
        assert_int_equal(sim_judges_all_delivered(w->judges, 1, 0), more >= 0);
        if (more < 0) {
            world_director(w, 1, 2);
            world_open(w, 1, 0, 200, stored);
            world_export(w, 1, 0, 200, cut.checkpoint, true);
            world_durable(w, 0, cut.checkpoint);
            assert_true(sim_judges_all_delivered(w->judges, 1, 0));
        }
        world_free(w);
    }
}

/* The exporter resumes after a record that it had skipped, which follows the last stored one. */
static void keeps_skips_from_before_the_dump(void **state) {
    (void)state;
    for (wg_position before = 0; before <= 1; before++) {
        struct world *w = open_world();
        struct cut cut = fill(w);
        world_deliver_all(w, 0, 1, cut.checkpoint - 1);
        world_fact(w, SIM_FACT_PLUGIN_SKIP, 0, 100, 0, (uint64_t)cut.checkpoint, 0);
        restore(w, &cut, 0);
        struct sim_fact fact = {.kind = SIM_FACT_SINK_RESTORED,
                                .node = WG_NODE_NONE,
                                .partition = 1,
                                .at = w->now,
                                .b = (uint64_t)(cut.checkpoint - 1),
                                .more = (uint64_t)(cut.checkpoint - 1 + before)};
        sim_judges_fact(w->judges, &fact);
        assert_int_equal(sim_judges_all_delivered(w->judges, 1, 0), before);
        world_free(w);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(goes_on_from_the_checkpoint),
        cmocka_unit_test(wants_the_log_up_to_the_checkpoint),
        cmocka_unit_test(wants_a_later_term),
        cmocka_unit_test(wants_rising_ids),
        cmocka_unit_test(wants_the_states_of_before),
        cmocka_unit_test(wants_new_records_in_sinks),
        cmocka_unit_test(keeps_skips_from_before_the_dump),
        cmocka_unit_test(wants_sinks_that_go_back_as_far),
    };
    return cmocka_run_group_tests_name("restore_judges", tests, NULL, NULL);
}
