/* The checkers command-results and error-responses: failures and errors need a cause. */
#include "judge_world.h"

static wg_key key(int64_t counter) { return wg_key_encode(1, counter); }

static struct world_record timer(uint8_t record_type, uint8_t intent, wg_position source) {
    return (struct world_record){.record_type = record_type,
                                 .value_type = WG_VT_TIMER,
                                 .intent = intent,
                                 .key = key(7),
                                 .source = source,
                                 .instance = key(3)};
}

static wg_position trigger(struct world *w) {
    struct world_record command = timer(WG_COMMAND, WG_TIMER_TRIGGER, 0);
    return world_entry(w, 1, &command, 1);
}

/* `banned`: 0 = no instance. */
static void reject(struct world *w, wg_position command, uint8_t type, wg_key banned) {
    struct world_record records[] = {timer(WG_REJECTION, WG_TIMER_TRIGGER, command),
                                     {.record_type = WG_EVENT,
                                      .value_type = WG_VT_ERROR,
                                      .intent = WG_ERROR_CREATED,
                                      .key = key(7),
                                      .source = command,
                                      .instance = banned}};
    records[0].rejection = type;
    world_entry(w, 1, records, banned != 0 ? 2 : 1);
}

static void expect(struct world *w, const char *reason) {
    assert_int_equal(sim_judges_violation_count(w->judges), reason != NULL);
    if (reason != NULL) {
        assert_string_equal(sim_judges_violation(w->judges, 0)->reason.id, reason);
    }
    world_free(w);
}

static void fails_once(bool injected, uint8_t type, wg_key banned, const char *reason) {
    struct world *w = world_new();
    wg_position command = trigger(w);
    if (injected) {
        sim_judges_command_fails(w->judges, 1, command);
    }
    reject(w, command, type, banned);
    expect(w, reason);
}

static void a_failure_needs_a_fault_and_bans_its_instance(void **state) {
    (void)state;
    fails_once(true, WG_REJECT_PROCESSING_ERROR, key(3), NULL);
    fails_once(false, WG_REJECT_PROCESSING_ERROR, key(3), "failed-without-cause");
    fails_once(true, WG_REJECT_PROCESSING_ERROR, 0, "ban-missing");
    fails_once(true, WG_REJECT_PROCESSING_ERROR, key(4), "wrong-instance-banned");
    fails_once(true, WG_REJECT_NOT_FOUND, 0, "failure-not-rolled-back");
}

static void no_command_is_skipped(void **state) {
    (void)state;
    struct world *w = world_new();
    struct world_record skipped = timer(WG_COMMAND, WG_TIMER_TRIGGER, 0);
    skipped.key = key(8);
    world_entry(w, 1, &skipped, 1);
    reject(w, trigger(w), WG_REJECT_NOT_FOUND, 0);
    expect(w, "command-skipped");
}

static void a_banned_instance_does_not_continue(void **state) {
    (void)state;
    struct world *w = world_new();
    wg_position command = trigger(w);
    sim_judges_command_fails(w->judges, 1, command);
    reject(w, command, WG_REJECT_PROCESSING_ERROR, key(3));
    reject(w, trigger(w), WG_REJECT_NOT_FOUND, 0);
    expect(w, "banned-instance-continues");
}

static void rejects_the_last_of(uint64_t requests, const char *reason) {
    struct world *w = world_new();
    w->setup.request_limit =
        (struct wg_limit_options){.enabled = 1, .algorithm = WG_LIMIT_FIXED, .fixed = 2};
    for (uint64_t id = 1; id <= requests; id++) {
        struct wg_request request = {.request_id = id, .partition = 1};
        sim_judges_request_taken(w->judges, 0, &request);
    }
    struct wg_reply reply = {.request_id = requests,
                             .partition = 1,
                             .error = WG_ERR_RESOURCE_EXHAUSTED,
                             .exhausted = WG_EXHAUSTED_REQUESTS};
    sim_judges_response_sent(w->judges, w->now, 0, &reply);
    expect(w, reason);
}

static void the_request_limit_must_be_reached(void **state) {
    (void)state;
    rejects_the_last_of(3, NULL);
    rejects_the_last_of(2, "request-limit-not-reached");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failure_needs_a_fault_and_bans_its_instance),
        cmocka_unit_test(no_command_is_skipped),
        cmocka_unit_test(a_banned_instance_does_not_continue),
        cmocka_unit_test(the_request_limit_must_be_reached),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
