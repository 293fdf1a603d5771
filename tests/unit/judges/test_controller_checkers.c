/* The checkers exporter-controller and exporter-changes, on histories that they must report and
 * ones that they must accept. */
#include "judge_world.h"

#include "sim/judges/controller.h"
#include "sim/judges/response.h"

#define TIMER 7u
#define INSTANCE 100u

static struct world *with_open_exporter(void) {
    struct world *w = world_new();
    world_director(w, 0, 1);
    world_open(w, 0, 0, INSTANCE, -1);
    return w;
}

static void act(struct world *w, enum wg_plugin_action_kind kind) {
    struct wg_plugin_action action = {.kind = (uint8_t)kind, .timer = TIMER, .delay = WG_SECOND};
    sim_judges_exporter_acts(w->judges, ++w->now, 0, 1, 0, &action);
}

/* The violations that the call adds. */
static uint32_t call_after(struct world *w, wg_time delay, enum wg_plugin_call_kind kind) {
    uint32_t before = world_count(w, "exporter-controller");
    struct wg_plugin_call call = {
        .instance = INSTANCE, .kind = (uint8_t)kind, .partition = 1, .timer = TIMER};
    w->now += delay;
    sim_judges_exporter_called(w->judges, w->now, 0, &call);
    return world_count(w, "exporter-controller") - before;
}

static void a_timer_fires_once_and_not_early(void **state) {
    (void)state;
    struct world *w = with_open_exporter();
    act(w, WG_PLUGIN_SCHEDULE);
    assert_int_equal(call_after(w, WG_SECOND, WG_PLUGIN_TIMER), 0);
    assert_int_equal(call_after(w, WG_SECOND, WG_PLUGIN_TIMER), 1);
    act(w, WG_PLUGIN_SCHEDULE);
    assert_int_equal(call_after(w, 900 * WG_MS, WG_PLUGIN_TIMER), 1);
    world_free(w);
}

static void cancelling_and_closing_end_a_timer(void **state) {
    (void)state;
    struct world *w = with_open_exporter();
    act(w, WG_PLUGIN_SCHEDULE);
    act(w, WG_PLUGIN_CANCEL_TIMER);
    assert_int_equal(call_after(w, WG_SECOND, WG_PLUGIN_TIMER), 1);
    act(w, WG_PLUGIN_SCHEDULE);
    assert_int_equal(call_after(w, 1, WG_PLUGIN_CLOSE), 0);
    assert_int_equal(call_after(w, WG_SECOND, WG_PLUGIN_TIMER), 1);
    world_free(w);
}

static void the_end_of_a_request_fires_a_timer(void **state) {
    (void)state;
    struct world *w = with_open_exporter();
    sim_judges_exporter_woken(w->judges, 0, &(struct wg_plugin_call){.partition = 1}, TIMER);
    assert_int_equal(call_after(w, 1, WG_PLUGIN_TIMER), 0);
    world_free(w);
}

static uint32_t accept_change(struct world *w, enum wg_admin_kind kind) {
    uint32_t before = world_count(w, "exporter-changes");
    world_fact(w, SIM_FACT_ADMIN_DONE, 0, 256, kind, WG_OK, 0);
    return world_count(w, "exporter-changes") - before;
}

static void only_valid_changes_are_accepted(void **state) {
    (void)state;
    struct world *w = world_new();
    assert_int_equal(accept_change(w, WG_ADMIN_ENABLE_EXPORTER), 1);
    assert_int_equal(accept_change(w, WG_ADMIN_DELETE_EXPORTER), 1);
    assert_int_equal(accept_change(w, WG_ADMIN_DISABLE_EXPORTER), 0);
    world_claim(w, 0, WG_CLAIM_EXPORTER_SETTING, 0, 0, 0, 0);
    assert_int_equal(accept_change(w, WG_ADMIN_ENABLE_EXPORTER), 0);
    world_claim(w, 0, WG_CLAIM_EXPORTER_SETTING, 0, 1, 1, 2); /* from a source that nobody named */
    assert_int_equal(world_count(w, "exporter-changes"), 3);
    world_free(w);
}

static void the_status_fits_the_decision(void **state) {
    (void)state;
    struct world *w = world_new();
    struct sim_response response = {.subject = SIM_OF_EXPORTER_CHANGE,
                                    .status = 409,
                                    .body = "{}",
                                    .change = WG_ADMIN_DISABLE_EXPORTER,
                                    .outcome = WG_STALE};
    sim_judges_response(w->judges, ++w->now, response);
    world_expect_silence(w);
    response.outcome = WG_INVALID;
    sim_judges_response(w->judges, ++w->now, response);
    world_expect_only(w, "exporter-changes");
    world_free(w);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_timer_fires_once_and_not_early),
                                       cmocka_unit_test(cancelling_and_closing_end_a_timer),
                                       cmocka_unit_test(the_end_of_a_request_fires_a_timer),
                                       cmocka_unit_test(only_valid_changes_are_accepted),
                                       cmocka_unit_test(the_status_fits_the_decision)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
