/* Judges of committed records and of the process model. */
#include "judge_world.h"

#include "sim/judges/gauges.h"
#include "sim/judges/rule.h"

#define CLIENT 7u /* the stream id that judge_world.c writes */

static struct world_record command(uint8_t value_type, uint8_t intent) {
    return (struct world_record){
        .record_type = WG_COMMAND, .value_type = value_type, .intent = intent, .key = -1};
}

static struct world_record event(uint8_t value_type, uint8_t intent, wg_key key,
                                 wg_position source) {
    return (struct world_record){.record_type = WG_EVENT,
                                 .value_type = value_type,
                                 .intent = intent,
                                 .key = key,
                                 .source = source};
}

static struct world_record of_instance(struct world_record record, wg_key instance) {
    record.instance = instance;
    return record;
}

static wg_key key(int64_t counter) { return wg_key_encode(1, counter); }

static wg_position commit_one(struct world *w, struct world_record record) {
    return world_entry(w, 1, &record, 1);
}

/* --- positions ------------------------------------------------------------------------------- */

static void judge_positions_fires_when_a_position_is_left_out(void **state) {
    (void)state;
    struct world *w = world_new();
    w->next_position = 2;
    commit_one(w, command(WG_VT_JOB, WG_JOB_COMPLETE));
    world_expect_only(w, "positions");
    world_free(w);
}

static void judge_positions_fires_when_a_batch_disagrees_with_its_entry(void **state) {
    (void)state;
    struct world *w = world_new();
    struct world_record records[2] = {command(WG_VT_JOB, WG_JOB_COMPLETE),
                                      command(WG_VT_JOB, WG_JOB_COMPLETE)};
    struct world_frame frame = world_frame(w, 1, records, 2);
    frame.bytes[82]++; /* highest position */
    world_reseal(&frame);
    world_commit(w, &frame);
    world_expect_only(w, "positions");
    world_free(w);
}

static void judge_positions_fires_when_a_record_has_another_position(void **state) {
    (void)state;
    struct world *w = world_new();
    struct world_record record = command(WG_VT_JOB, WG_JOB_COMPLETE);
    record.position = 5;
    commit_one(w, record);
    world_expect_only(w, "positions");
    world_free(w);
}

static void judge_positions_fires_when_the_source_is_no_command(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, command(WG_VT_JOB, WG_JOB_COMPLETE));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 1));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 2));
    world_expect_only(w, "positions");
    world_free(w);
}

static void judge_positions_fires_when_the_source_lies_ahead(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 9));
    world_expect_only(w, "positions");
    world_free(w);
}

static void judge_positions_fires_when_the_bytes_are_damaged(void **state) {
    (void)state;
    struct world *w = world_new();
    struct world_record record = command(WG_VT_JOB, WG_JOB_COMPLETE);
    struct world_frame frame = world_frame(w, 1, &record, 1);
    frame.bytes[frame.len - 20] ^= 1; /* the checksum no longer fits, on every disk */
    world_commit(w, &frame);
    world_expect_only(w, "positions");
    world_free(w);
}

static void judge_positions_stays_silent_on_batches_and_initial_entries(void **state) {
    (void)state;
    struct world *w = world_new();
    world_entry(w, 1, NULL, 0);
    wg_position source = commit_one(w, command(WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL));
    struct world_record batch[3] = {event(WG_VT_JOB, WG_JOB_TIMED_OUT, key(1), source),
                                    command(WG_VT_JOB, WG_JOB_COMPLETE),
                                    event(WG_VT_JOB, WG_JOB_FAILED, key(1), 3)};
    batch[1].source = source;
    world_entry(w, 1, batch, 3);
    world_entry(w, 2, NULL, 0);
    commit_one(w, command(WG_VT_JOB, WG_JOB_COMPLETE));
    world_expect_silence(w);
    world_free(w);
}

/* --- keys ------------------------------------------------------------------------------------ */

static void judge_keys_fires_when_a_key_is_used_twice(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, event(WG_VT_VARIABLE, WG_VARIABLE_CREATED, key(4), 0));
    commit_one(w, event(WG_VT_INCIDENT, WG_INCIDENT_CREATED, key(4), 0));
    world_expect_only(w, "keys");
    world_free(w);
}

static void judge_keys_fires_when_a_key_is_of_another_partition(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, event(WG_VT_INCIDENT, WG_INCIDENT_CREATED, wg_key_encode(2, 4), 0));
    commit_one(w, event(WG_VT_VARIABLE, WG_VARIABLE_CREATED, -1, 0));
    assert_int_equal(world_count(w, "keys"), 2);
    world_free(w);
}

static void judge_keys_stays_silent_when_an_entity_lives_on(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, event(WG_VT_VARIABLE, WG_VARIABLE_CREATED, key(4), 0));
    commit_one(w, event(WG_VT_VARIABLE, WG_VARIABLE_UPDATED, key(4), 0));
    commit_one(w, event(WG_VT_INCIDENT, WG_INCIDENT_CREATED, key(3), 0));
    commit_one(w, event(WG_VT_INCIDENT, WG_INCIDENT_RESOLVED, key(3), 0));
    world_expect_silence(w);
    world_free(w);
}

/* --- once ------------------------------------------------------------------------------------ */

static void judge_once_fires_when_a_command_is_followed_up_twice(void **state) {
    (void)state;
    struct world *w = world_new();
    wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), source));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), source));
    world_expect_only(w, "once");
    world_free(w);
}

static void judge_once_fires_when_a_batch_names_two_commands(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    struct world_record batch[2] = {event(WG_VT_JOB, WG_JOB_FAILED, key(1), 1),
                                    event(WG_VT_JOB, WG_JOB_FAILED, key(1), 2)};
    world_entry(w, 1, batch, 2);
    world_expect_only(w, "once");
    world_free(w);
}

static void judge_once_stays_silent_when_commands_follow_in_order(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 1));
    commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL)); /* 4, without a source */
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 2));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 4));
    world_expect_silence(w);
    world_free(w);
}

static struct world *after_identity_events(bool is_required, int64_t count) {
    struct world *w = world_new();
    w->setup.identity_setup = is_required;
    for (int64_t i = 1; i <= count; i++) {
        commit_one(w, event(i <= 4 ? WG_VT_ROLE : WG_VT_AUTHORIZATION, 1, key(i), 0));
    }
    wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(100), source));
    return w;
}

static void judge_once_requires_exactly_one_identity_setup(void **state) {
    static const struct {
        bool is_required;
        int64_t events;
        const char *reason;
    } histories[] = {{true, 43, NULL},
                     {false, 4, NULL}, /* brokers of two versions led in turn */
                     {true, 0, "identity-setup-incomplete"},
                     {true, 42, "identity-setup-incomplete"},
                     {true, 44, "identity-setup-repeated"},
                     {false, 44, "identity-setup-repeated"}};
    (void)state;
    for (size_t i = 0; i < sizeof histories / sizeof *histories; i++) {
        struct world *w = after_identity_events(histories[i].is_required, histories[i].events);
        if (histories[i].reason == NULL) {
            world_expect_silence(w);
        } else {
            world_expect_only(w, "once");
            assert_string_equal(sim_judges_violation(w->judges, 0)->reason.id, histories[i].reason);
        }
        world_free(w);
    }
}

/* --- replay equals processing ---------------------------------------------------------------- */

static void judge_replay_equal_fires_when_a_follower_has_another_state(void **state) {
    (void)state;
    struct world *w = world_new();
    world_claim(w, 0, WG_CLAIM_TRANSITION, WG_ROLE_LEADER, 1, 0, 0);
    wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    world_claim(w, 0, WG_CLAIM_PROCESSED, (uint64_t)source, 0xAA, 0, 0);
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), source));
    world_claim(w, 1, WG_CLAIM_PROCESSED, (uint64_t)source, 0xAB, 1, 0);
    world_expect_only(w, "replay-equal");
    world_free(w);
}

static void judge_replay_equal_stays_silent_on_an_execution_that_was_lost(void **state) {
    (void)state;
    struct world *w = world_new();
    world_claim(w, 0, WG_CLAIM_TRANSITION, WG_ROLE_LEADER, 1, 0, 0);
    wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    world_claim(w, 0, WG_CLAIM_PROCESSED, (uint64_t)source, 0xAA, 0, 0); /* its batch is lost */
    world_claim(w, 1, WG_CLAIM_TRANSITION, WG_ROLE_LEADER, 2, 0, 0);
    world_claim(w, 1, WG_CLAIM_PROCESSED, (uint64_t)source, 0xBB, 0, 0);
    struct world_record failed = event(WG_VT_JOB, WG_JOB_FAILED, key(1), source);
    world_entry(w, 2, &failed, 1);
    world_claim(w, 0, WG_CLAIM_TRANSITION, WG_ROLE_FOLLOWER, 2, 0, 0);
    world_claim(w, 0, WG_CLAIM_PROCESSED, (uint64_t)source, 0xBB, 1, 0);
    world_claim(w, 2, WG_CLAIM_PROCESSED, (uint64_t)source, 0xBB, 1, 0);
    world_expect_silence(w);
    world_free(w);
}

static void judge_replay_equal_fires_on_two_followers_without_a_leaders_claim(void **state) {
    (void)state;
    struct world *w = world_new();
    wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), source));
    world_claim(w, 1, WG_CLAIM_PROCESSED, (uint64_t)source, 0xAB, 1, 0);
    world_claim(w, 2, WG_CLAIM_PROCESSED, (uint64_t)source, 0xAC, 1, 0);
    world_expect_only(w, "replay-equal");
    world_free(w);
}

/* --- client model ---------------------------------------------------------------------------- */

/* These histories leave out the deployments and keys that the checker `rejections` requires. */
static uint32_t violations(const struct world *w) {
    return sim_judges_violation_count(w->judges) - world_count(w, "rejections");
}

static void expect_no_violation(const struct world *w) { assert_int_equal(violations(w), 0); }

static void expect_only_client_model(const struct world *w) {
    assert_int_not_equal(violations(w), 0);
    assert_int_equal(violations(w), world_count(w, "client-model"));
}

static void request(struct world *w, uint64_t id, uint8_t value_type, uint8_t intent) {
    world_fact(w, SIM_FACT_REQUEST, WG_NODE_NONE, id, CLIENT, (uint64_t)value_type << 8 | intent,
               0);
}

static void reply(struct world *w, uint64_t id, uint8_t record_type, uint8_t value_type,
                  uint8_t intent) {
    world_fact(w, SIM_FACT_REPLY, WG_NODE_NONE, id, CLIENT,
               (uint64_t)record_type << 16 | (uint64_t)value_type << 8 | intent, 0);
}

static wg_position requested(struct world *w, uint64_t id, uint8_t value_type, uint8_t intent) {
    struct world_record record = command(value_type, intent);
    record.request_id = id;
    return commit_one(w, record);
}

/* An instance with key 10 and a job with key 12, as one command makes them. */
static void create_instance(struct world *w, uint64_t id) {
    wg_position source = requested(w, id, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATE);
    struct world_record batch[4] = {
        of_instance(event(WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED, key(9), source),
                    key(10)),
        of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATING, key(10), source),
                    key(10)),
        of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATING, key(11), source),
                    key(10)),
        of_instance(event(WG_VT_JOB, WG_JOB_CREATED, key(12), source), key(10))};
    world_entry(w, 1, batch, 4);
}

static void complete_job(struct world *w, uint64_t id, bool instance_too) {
    wg_position source = requested(w, id, WG_VT_JOB, WG_JOB_COMPLETE);
    struct world_record batch[3] = {
        of_instance(event(WG_VT_JOB, WG_JOB_COMPLETED, key(12), source), key(10)),
        of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_COMPLETED, key(11), source),
                    key(10)),
        of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_COMPLETED, key(10), source),
                    key(10))};
    world_entry(w, 1, batch, instance_too ? 3 : 2);
}

static void finish(struct world *w) {
    world_deliver_all(w, 0, 1, sim_judges_last_position(w->judges, 1));
    sim_judges_finish(w->judges, 1000);
}

static void judge_client_model_stays_silent_on_a_whole_instance(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATE);
    create_instance(w, 1);
    reply(w, 1, WG_EVENT, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED);
    request(w, 2, WG_VT_JOB, WG_JOB_COMPLETE);
    complete_job(w, 2, true);
    reply(w, 2, WG_EVENT, WG_VT_JOB, WG_JOB_COMPLETED);
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_stays_silent_when_the_reply_comes_before_the_outcome(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    wg_position source = requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    reply(w, 1, WG_EVENT, WG_VT_JOB, WG_JOB_FAILED);
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), source));
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_stays_silent_when_the_network_doubles_a_request(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), 1));
    reply(w, 1, WG_REJECTION, WG_VT_JOB, WG_JOB_FAIL); /* the answer to the second copy */
    struct world_record rejection = event(WG_VT_JOB, WG_JOB_FAIL, key(1), 2);
    rejection.record_type = WG_REJECTION;
    commit_one(w, rejection);
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_stays_silent_on_timeouts_and_errors(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, CLIENT, 0, 0);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    request(w, 2, WG_VT_JOB, WG_JOB_FAIL);
    world_fact(w, SIM_FACT_REPLY, WG_NODE_NONE, 2, CLIENT, SIM_REPLY_ERROR | 8, 0);
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_fires_when_a_reply_has_no_committed_command(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    reply(w, 1, WG_EVENT, WG_VT_JOB, WG_JOB_FAILED);
    expect_only_client_model(w);
    world_free(w);
}

/* Commands are written and committed all the time; whether anybody processes them, too. */
static void judge_answers_fires_when_nothing_is_processed(void **state) {
    (void)state;
    for (int processed = 0; processed < 2; processed++) {
        struct world *w = world_new();
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
        world_director(w, 0, 1);
        w->now += 20 * WG_SECOND;
        request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
        for (int i = 0; i < 10; i++) {
            w->now += WG_SECOND;
            wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
            if (processed != 0) {
                commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), source));
            }
        }
        world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, CLIENT, 0, 0);
        assert_int_equal(world_count(w, "answers"), 1 - processed);
        world_free(w);
    }
}

static void a_response_needs_a_majority_that_stores_entries(void **state) {
    (void)state;
    for (uint32_t failed = 0; failed < 2; failed++) {
        struct world *w = world_new();
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
        world_director(w, 0, 1);
        judge_life(w->judges, 1, 1)->receiving = true;
        judge_replica(w->judges, 2, 1)->given_up = failed != 0;
        w->now += 20 * WG_SECOND;
        request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
        w->now += 10 * WG_SECOND;
        world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, CLIENT, 0, 0);
        assert_int_equal(world_count(w, "answers"), 1 - failed);
        world_free(w);
    }
}

static void only_the_loss_of_that_request_excuses_its_timeout(void **state) {
    (void)state;
    for (uint64_t lost = 1; lost <= 2; lost++) {
        struct world *w = world_new();
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
        w->now += 20 * WG_SECOND;
        request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
        request(w, 2, WG_VT_JOB, WG_JOB_FAIL);
        sim_judges_request_routed(w->judges, 0, 1, lost, true);
        w->now += 10 * WG_SECOND;
        world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, CLIENT, 0, 0);
        assert_int_equal(world_count(w, "answers"), lost != 1);
        world_free(w);
    }
}

static bool is_kind_one(uint32_t kind) { return kind == 1; }

static uint32_t unanswered_during_fault(uint32_t kind, bool limits_writes) {
    struct world *w = world_new();
    w->setup.is_sink_fault = is_kind_one;
    w->setup.write_limit.enabled = limits_writes;
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    world_director(w, 0, 1);
    w->now += 20 * WG_SECOND;
    world_fact(w, SIM_FACT_FAULT_BEGIN, WG_NODE_NONE, 1, kind, 0, 0);
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    w->now += 10 * WG_SECOND;
    world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, CLIENT, 0, 0);
    uint32_t count = world_count(w, "answers");
    world_free(w);
    return count;
}

static void a_fault_of_a_sink_excuses_no_missing_response(void **state) {
    (void)state;
    assert_int_equal(unanswered_during_fault(1, false), 1);
    assert_int_equal(unanswered_during_fault(1, true), 0);
    assert_int_equal(unanswered_during_fault(2, true), 1); /* it has hit nothing */
}

static void judge_answers_knows_that_a_new_leader_waits_for_exporters(void **state) {
    (void)state;
    for (uint32_t installed = 0; installed < 2; installed++) {
        struct world *w = world_new();
        world_director(w, 0, 1); /* of its former leadership */
        world_claim(w, 0, WG_CLAIM_TRANSITION, WG_ROLE_LEADER, 1, 0, 0);
        world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 2, 0, 0);
        sim_judges_exporter_works(w->judges, 0, w->now + 40 * WG_SECOND);
        if (installed != 0) {
            world_claim(w, 0, WG_CLAIM_TRANSITION, WG_ROLE_LEADER, 2, 0, 0);
        }
        w->now += 20 * WG_SECOND;
        request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
        w->now += 10 * WG_SECOND;
        world_fact(w, SIM_FACT_REQUEST_TIMEOUT, WG_NODE_NONE, 1, CLIENT, 0, 0);
        assert_int_equal(world_count(w, "answers"), installed);
        world_free(w);
    }
}

static const char *job_only(uint8_t value_type) { return value_type == WG_VT_JOB ? "JOB" : NULL; }

static const char *name_of_intent(uint8_t value_type, uint8_t intent) {
    (void)value_type;
    return intent == WG_JOB_COMPLETE ? "COMPLETE" : "COMPLETED";
}

static void judge_client_model_fires_when_the_outcome_is_another(void **state) {
    (void)state;
    struct world *w = world_new();
    w->setup.value_type_name = job_only;
    w->setup.intent_name = name_of_intent;
    request(w, 1, WG_VT_JOB, WG_JOB_COMPLETE);
    wg_position source = requested(w, 1, WG_VT_JOB, WG_JOB_COMPLETE);
    reply(w, 1, WG_EVENT, WG_VT_JOB, WG_JOB_COMPLETED);
    struct world_record rejection = event(WG_VT_JOB, WG_JOB_COMPLETE, key(1), source);
    rejection.record_type = WG_REJECTION;
    commit_one(w, rejection);
    expect_only_client_model(w);
    assert_string_equal(sim_judges_violation(w->judges, 0)->message,
                        "a client received the response JOB COMPLETED for command 1, but the "
                        "committed outcome is different "
                        "(first outcome: rejection (INVALID_ARGUMENT) of "
        "JOB COMPLETE)");
    world_free(w);
}

static void judge_client_model_fires_when_an_acknowledged_command_has_no_effect(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    reply(w, 1, WG_EVENT, WG_VT_JOB, WG_JOB_FAILED);
    wg_position later = commit_one(w, command(WG_VT_JOB, WG_JOB_FAIL));
    commit_one(w, event(WG_VT_JOB, WG_JOB_FAILED, key(1), later));
    finish(w);
    assert_int_equal(world_count(w, "client-model"), 1);
    assert_int_equal(world_count(w, "command-results"), 1);
    world_free(w);
}

static void judge_client_model_stays_silent_when_the_run_ends_before_the_outcome(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    reply(w, 1, WG_EVENT, WG_VT_JOB, WG_JOB_FAILED);
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_fires_when_a_job_is_completed_twice(void **state) {
    (void)state;
    struct world *w = world_new();
    create_instance(w, 1);
    complete_job(w, 2, true);
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_COMPLETED, key(12), 0), key(10)));
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_an_instance_is_completed_without_its_job(void **state) {
    (void)state;
    struct world *w = world_new();
    create_instance(w, 1);
    commit_one(w, of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_COMPLETED, key(10), 0),
                              key(10)));
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_an_instance_hangs_after_its_job(void **state) {
    (void)state;
    struct world *w = world_new();
    create_instance(w, 1);
    complete_job(w, 2, false);
    finish(w);
    expect_only_client_model(w);
    world_free(w);
}

static void timer(struct world *w, uint8_t intent) {
    commit_one(w, of_instance(event(WG_VT_TIMER, intent, key(15), 0), key(10)));
}

static void end_instance(struct world *w) {
    commit_one(w, of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_COMPLETED, key(10), 0),
                              key(10)));
}

/* An instance of a process with a timer, after its job. */
static struct world *world_at_timer(void) {
    struct world *w = world_new();
    w->setup.only_one_task = false;
    create_instance(w, 1);
    complete_job(w, 2, false);
    timer(w, WG_TIMER_CREATED);
    return w;
}

static void judge_client_model_stays_silent_on_an_instance_with_a_timer(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    timer(w, WG_TIMER_TRIGGERED);
    end_instance(w);
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_stays_silent_while_a_timer_is_open(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_fires_when_a_timer_is_triggered_twice(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    timer(w, WG_TIMER_TRIGGERED);
    timer(w, WG_TIMER_TRIGGERED);
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_an_instance_is_completed_before_its_timer(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    end_instance(w);
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_an_instance_hangs_after_its_timer(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    timer(w, WG_TIMER_TRIGGERED);
    finish(w);
    expect_only_client_model(w);
    world_free(w);
}

static void user_task(struct world *w, uint8_t intent) {
    commit_one(w, of_instance(event(WG_VT_USER_TASK, intent, key(16), 0), key(10)));
}

static void terminate_instance(struct world *w) {
    commit_one(w, of_instance(event(WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_TERMINATED, key(10), 0),
                              key(10)));
}

static void judge_client_model_stays_silent_on_a_cancelled_instance(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    user_task(w, WG_USER_TASK_CREATING);
    user_task(w, WG_USER_TASK_CANCELED);
    timer(w, WG_TIMER_CANCELED);
    terminate_instance(w);
    finish(w);
    expect_no_violation(w);
    world_free(w);
}

static void judge_client_model_fires_when_a_cancelled_instance_keeps_its_timer(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    terminate_instance(w);
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_an_instance_ends_twice(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    timer(w, WG_TIMER_CANCELED);
    terminate_instance(w);
    terminate_instance(w);
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_an_instance_is_completed_before_its_user_task(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    timer(w, WG_TIMER_TRIGGERED);
    user_task(w, WG_USER_TASK_CREATING);
    end_instance(w);
    expect_only_client_model(w);
    world_free(w);
}

static void judge_client_model_fires_when_a_user_task_is_completed_twice(void **state) {
    (void)state;
    struct world *w = world_at_timer();
    user_task(w, WG_USER_TASK_CREATING);
    user_task(w, WG_USER_TASK_COMPLETED);
    user_task(w, WG_USER_TASK_COMPLETED);
    expect_only_client_model(w);
    world_free(w);
}

/* It stands still without a job or timer, and may be cancelled all the same. */
static void judge_client_model_knows_banned_instances(void **state) {
    (void)state;
    for (int cancels = 0; cancels < 2; cancels++) {
        struct world *w = world_at_timer();
        timer(w, WG_TIMER_TRIGGERED);
        commit_one(w, of_instance(event(WG_VT_ERROR, WG_ERROR_CREATED, key(15), 0), key(10)));
        if (cancels != 0) {
            terminate_instance(w);
        }
        finish(w);
        expect_no_violation(w);
        world_free(w);
    }
}

static void judge_client_model_fires_when_a_creation_makes_no_instance(void **state) {
    (void)state;
    struct world *w = world_new();
    commit_one(w, event(WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED, key(9), 0));
    finish(w);
    expect_only_client_model(w);
    world_free(w);
}

/* --- refused requests ------------------------------------------------------------------------ */

static void refused(struct world *w, uint64_t id, uint32_t code, uint64_t flags) {
    world_fact(w, SIM_FACT_REPLY, WG_NODE_NONE, id, CLIENT, SIM_REPLY_ERROR | code | flags, 0);
}

static void judge_refused_requests_stays_silent_when_nothing_follows(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATE);
    refused(w, 1, WG_ERR_RESOURCE_EXHAUSTED, SIM_REPLY_OVER_LIMIT);
    request(w, 2, WG_VT_JOB, WG_JOB_COMPLETE); /* a full disk refuses everything */
    refused(w, 2, WG_ERR_RESOURCE_EXHAUSTED, 0);
    request(w, 3, WG_VT_JOB, WG_JOB_FAIL);
    refused(w, 3, WG_ERR_INTERNAL, 0); /* maybe */
    requested(w, 3, WG_VT_JOB, WG_JOB_FAIL);
    finish(w);
    world_expect_silence(w);
    world_free(w);
}

static void judge_refused_requests_stays_silent_when_another_copy_was_taken(void **state) {
    (void)state;
    struct world *w = world_new();
    for (uint64_t id = 1; id <= 2; id++) {
        request(w, id, WG_VT_JOB, WG_JOB_FAIL);
        sim_judges_request_doubled(w->judges, 1, CLIENT, id);
    }
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    refused(w, 1, WG_ERR_PARTITION_LEADER_MISMATCH, 0);
    refused(w, 2, WG_ERR_PARTITION_LEADER_MISMATCH, 0);
    requested(w, 2, WG_VT_JOB, WG_JOB_FAIL);
    finish(w);
    world_expect_silence(w);
    world_free(w);
}

static void judge_refused_requests_fires_when_the_command_is_there(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    refused(w, 1, WG_ERR_RESOURCE_EXHAUSTED, 0);
    world_expect_only(w, "refused-requests");
    world_free(w);
}

static void judge_refused_requests_fires_when_the_command_follows(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    sim_judges_request_doubled(w->judges, 1, CLIENT, 1);
    refused(w, 1, WG_ERR_RESOURCE_EXHAUSTED, 0);
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL); /* the other copy */
    requested(w, 1, WG_VT_JOB, WG_JOB_FAIL);
    world_expect_only(w, "refused-requests");
    world_free(w);
}

static void judge_refused_requests_fires_when_the_limit_refuses_what_frees(void **state) {
    (void)state;
    struct world *w = world_new();
    request(w, 1, WG_VT_JOB, WG_JOB_COMPLETE);
    refused(w, 1, WG_ERR_RESOURCE_EXHAUSTED, SIM_REPLY_OVER_LIMIT);
    world_expect_only(w, "refused-requests");
    world_free(w);
}

static void a_job_is_abandoned_when_polls_pass_it_by(void **state) {
    (void)state;
    struct world *w = world_new();
    wg_position source = commit_one(w, command(WG_VT_JOB_BATCH, WG_JOB_BATCH_ACTIVATE));
    struct world_record poll = event(WG_VT_JOB_BATCH, WG_JOB_BATCH_ACTIVATED, key(3), source);
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_CREATED, key(2), source), key(1)));
    commit_one(w, poll);
    assert_int_equal(sim_judges_abandoned_jobs(w->judges, 1), 0);
    w->now += WG_MINUTE;
    commit_one(w, poll);
    assert_int_equal(sim_judges_abandoned_jobs(w->judges, 1), 1);
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_CANCELED, key(2), source), key(1)));
    assert_int_equal(sim_judges_abandoned_jobs(w->judges, 1), 0);
    world_free(w);
}

static void a_job_that_recurs_is_available_again(void **state) {
    (void)state;
    struct world *w = world_new();
    wg_position source = commit_one(w, command(WG_VT_JOB_BATCH, WG_JOB_BATCH_ACTIVATE));
    struct world_record poll = event(WG_VT_JOB_BATCH, WG_JOB_BATCH_ACTIVATED, key(3), source);
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_CREATED, key(2), source), key(1)));
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_FAILED, key(2), source), key(1)));
    w->now += WG_MINUTE;
    commit_one(w, poll);
    assert_int_equal(sim_judges_abandoned_jobs(w->judges, 1), 0);
    struct world_record recurred = event(WG_VT_JOB, WG_JOB_RECURRED_AFTER_BACKOFF, key(2), source);
    commit_one(w, of_instance(recurred, key(1)));
    w->now += WG_MINUTE;
    commit_one(w, poll);
    assert_int_equal(sim_judges_abandoned_jobs(w->judges, 1), 1);
    world_free(w);
}

static void only_completed_jobs_count_as_progress(void **unused) {
    (void)unused;
    struct world *w = world_new();
    wg_position source = commit_one(w, command(WG_VT_JOB, WG_JOB_COMPLETE));
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_CANCELED, key(2), source), key(1)));
    assert_int_equal(sim_gauge_jobs_completed(w->judges, 1), 0);
    commit_one(w, of_instance(event(WG_VT_JOB, WG_JOB_COMPLETED, key(3), source), key(1)));
    assert_int_equal(sim_gauge_jobs_completed(w->judges, 1), 1);
    world_free(w);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(judge_positions_fires_when_a_position_is_left_out),
        cmocka_unit_test(judge_positions_fires_when_a_batch_disagrees_with_its_entry),
        cmocka_unit_test(a_job_is_abandoned_when_polls_pass_it_by),
        cmocka_unit_test(a_job_that_recurs_is_available_again),
        cmocka_unit_test(only_completed_jobs_count_as_progress),
        cmocka_unit_test(judge_positions_fires_when_a_record_has_another_position),
        cmocka_unit_test(judge_positions_fires_when_the_source_is_no_command),
        cmocka_unit_test(judge_positions_fires_when_the_source_lies_ahead),
        cmocka_unit_test(judge_positions_fires_when_the_bytes_are_damaged),
        cmocka_unit_test(judge_positions_stays_silent_on_batches_and_initial_entries),
        cmocka_unit_test(judge_keys_fires_when_a_key_is_used_twice),
        cmocka_unit_test(judge_keys_fires_when_a_key_is_of_another_partition),
        cmocka_unit_test(judge_keys_stays_silent_when_an_entity_lives_on),
        cmocka_unit_test(judge_once_fires_when_a_command_is_followed_up_twice),
        cmocka_unit_test(judge_once_fires_when_a_batch_names_two_commands),
        cmocka_unit_test(judge_once_stays_silent_when_commands_follow_in_order),
        cmocka_unit_test(judge_once_requires_exactly_one_identity_setup),
        cmocka_unit_test(judge_replay_equal_fires_when_a_follower_has_another_state),
        cmocka_unit_test(judge_replay_equal_stays_silent_on_an_execution_that_was_lost),
        cmocka_unit_test(judge_replay_equal_fires_on_two_followers_without_a_leaders_claim),
        cmocka_unit_test(judge_refused_requests_stays_silent_when_nothing_follows),
        cmocka_unit_test(judge_refused_requests_stays_silent_when_another_copy_was_taken),
        cmocka_unit_test(judge_refused_requests_fires_when_the_command_is_there),
        cmocka_unit_test(judge_refused_requests_fires_when_the_command_follows),
        cmocka_unit_test(judge_refused_requests_fires_when_the_limit_refuses_what_frees),
        cmocka_unit_test(judge_answers_fires_when_nothing_is_processed),
        cmocka_unit_test(a_response_needs_a_majority_that_stores_entries),
        cmocka_unit_test(only_the_loss_of_that_request_excuses_its_timeout),
        cmocka_unit_test(a_fault_of_a_sink_excuses_no_missing_response),
        cmocka_unit_test(judge_answers_knows_that_a_new_leader_waits_for_exporters),
        cmocka_unit_test(judge_client_model_stays_silent_on_a_whole_instance),
        cmocka_unit_test(judge_client_model_stays_silent_when_the_reply_comes_before_the_outcome),
        cmocka_unit_test(judge_client_model_stays_silent_when_the_network_doubles_a_request),
        cmocka_unit_test(judge_client_model_stays_silent_on_timeouts_and_errors),
        cmocka_unit_test(judge_client_model_fires_when_a_reply_has_no_committed_command),
        cmocka_unit_test(judge_client_model_fires_when_the_outcome_is_another),
        cmocka_unit_test(judge_client_model_fires_when_an_acknowledged_command_has_no_effect),
        cmocka_unit_test(judge_client_model_stays_silent_when_the_run_ends_before_the_outcome),
        cmocka_unit_test(judge_client_model_fires_when_a_job_is_completed_twice),
        cmocka_unit_test(judge_client_model_fires_when_an_instance_is_completed_without_its_job),
        cmocka_unit_test(judge_client_model_fires_when_an_instance_hangs_after_its_job),
        cmocka_unit_test(judge_client_model_stays_silent_on_an_instance_with_a_timer),
        cmocka_unit_test(judge_client_model_stays_silent_while_a_timer_is_open),
        cmocka_unit_test(judge_client_model_stays_silent_on_a_cancelled_instance),
        cmocka_unit_test(judge_client_model_fires_when_a_cancelled_instance_keeps_its_timer),
        cmocka_unit_test(judge_client_model_fires_when_an_instance_ends_twice),
        cmocka_unit_test(
            judge_client_model_fires_when_an_instance_is_completed_before_its_user_task),
        cmocka_unit_test(judge_client_model_fires_when_a_user_task_is_completed_twice),
        cmocka_unit_test(judge_client_model_knows_banned_instances),
        cmocka_unit_test(judge_client_model_fires_when_a_timer_is_triggered_twice),
        cmocka_unit_test(judge_client_model_fires_when_an_instance_is_completed_before_its_timer),
        cmocka_unit_test(judge_client_model_fires_when_an_instance_hangs_after_its_timer),
        cmocka_unit_test(judge_client_model_fires_when_a_creation_makes_no_instance),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
