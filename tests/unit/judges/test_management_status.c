/* management-status: the phase of the stream processor on a broker that becomes the leader. */
#include "sim/judges/response.h"
#include "unit/judges/judge_world.h"

#include <stdio.h>

static struct world *elected(void) {
    struct world *w = world_new();
    sim_judges_free(w->judges);
    w->setup.exporter_count = 0;
    world_judges(w);
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    return w;
}

static void end_transition(struct world *w) {
    world_claim(w, 0, WG_CLAIM_TRANSITION, WG_ROLE_LEADER, 1, 0, 0);
}

static void end_replay(struct world *w) { world_claim(w, 0, WG_CLAIM_REPLAY_DONE, 0, 0, 0, 0); }

/* Whether the checker objects to a status with that phase, which ends with `end`. */
static bool is_rejected_with(struct world *w, const char *phase, const char *end) {
    const bool at_rest[] = {true};
    uint32_t before = world_count(w, "management-status");
    char body[256];
    snprintf(body, sizeof body,
             "{\"1\":{\"role\":\"LEADER\",\"processedPosition\":-1,\"snapshotId\":null,"
             "\"processedPositionInSnapshot\":null,\"streamProcessorPhase\":\"%s\","
             "\"exporterPhase\":\"EXPORTING\",\"exportedPosition\":-1%s",
             phase, end);
    struct sim_response response = {
        .subject = SIM_OF_PARTITIONS, .status = 200, .body = body, .at_rest = at_rest};
    sim_judges_response(w->judges, w->now, response);
    return world_count(w, "management-status") > before;
}

static bool is_rejected(struct world *w, const char *phase) {
    return is_rejected_with(w, phase, "}}");
}

static void a_malformed_status_is_rejected(void **state) {
    (void)state;
    static const char *const ends[] = {"", "}", "},}", "}}}", "},\"1\":{}}"};
    struct world *w = elected();
    end_transition(w);
    world_claim(w, 0, WG_CLAIM_DIRECTOR, 1, 1, 0, 0);
    assert_false(is_rejected(w, "REPLAY"));
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        assert_true(is_rejected_with(w, "REPLAY", ends[i]));
    }
    world_free(w);
}

static void a_new_leader_replays_first(void **state) {
    (void)state;
    struct world *w = elected();
    end_transition(w);
    assert_false(is_rejected(w, "REPLAY"));
    assert_true(is_rejected(w, "PROCESSING"));
    world_free(w);
}

static void replay_may_end_before_the_step_of_the_transition(void **state) {
    (void)state;
    struct world *w = elected();
    end_replay(w);
    end_transition(w);
    assert_false(is_rejected(w, "PROCESSING"));
    assert_true(is_rejected(w, "REPLAY"));
    world_free(w);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_malformed_status_is_rejected),
        cmocka_unit_test(a_new_leader_replays_first),
        cmocka_unit_test(replay_may_end_before_the_step_of_the_transition),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
