/* Exporters that cannot open: the director fails and starts anew (documented), or the instance is
 * opened again (quirk failed-open-is-tried-again); and who is closed. */
#include "harness.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static uint32_t failures_left; /* opens of exporter "b" that fail */
static bool configure_fails;   /* ... and whether its configure does, from the second instance on */
static bool a_fails;           /* exports of exporter "a" */
static struct wg_exporter_setting settings[3];

static enum wg_plugin_result script(struct harness *h, const struct wg_plugin_call *call) {
    if (call->kind == WG_PLUGIN_EXPORT && call->exporter == 0 && a_fails) {
        return WG_PLUGIN_FAILED;
    }
    if (call->kind == WG_PLUGIN_EXPORT) {
        harness_ack(h, call->record->position, NULL);
    }
    if (call->kind == WG_PLUGIN_OPEN && call->exporter == 0) {
        harness_schedule(h, 7, WG_SECOND);
    }
    if (call->kind == WG_PLUGIN_CONFIGURE && call->exporter == 1 && configure_fails) {
        return WG_PLUGIN_FAILED;
    }
    if (call->kind == WG_PLUGIN_OPEN && call->exporter == 1 && failures_left > 0) {
        failures_left--;
        return WG_PLUGIN_FAILED;
    }
    return WG_PLUGIN_OK;
}

static struct harness *with_quirks(uint64_t quirks, uint32_t failures) {
    struct harness *h = harness_new(2);
    h->options.quirks = quirks;
    h->script = script;
    failures_left = failures;
    configure_fails = a_fails = false;
    harness_write(h, 2);
    return h;
}

static uint64_t again(void) { return wg_quirk_bit(WG_QUIRK_OPEN_TRIED_AGAIN); }

static void documented_director_starts_anew(void **state) {
    (void)state;
    struct harness *h = with_quirks(0, 1);
    harness_start(h, WG_DIRECTOR_ACTIVE);
    harness_commit(h);
    assert_string_equal(harness_trace(h), "c0 c1 o0 o1 x0 d0 d1");
    harness_pass(h, 2 * WG_SECOND);
    assert_string_equal(harness_trace(h),
                        "c0 c1 o0 o1 x0 d0 d1 c0 c1 o0 o1 e0:1 e1:1 e0:2 e1:2");
    assert_int_not_equal(h->calls[3].instance, h->calls[10].instance);
    harness_free(h);
}

/* Nobody gets a record before all are open; the timer of who is open runs meanwhile. */
static void quirk_opens_the_same_instance_again(void **state) {
    (void)state;
    struct harness *h = with_quirks(again(), 4);
    harness_start(h, WG_DIRECTOR_ACTIVE);
    harness_commit(h);
    assert_string_equal(harness_trace(h), "c0 c1 o0 o1");
    harness_pass(h, WG_MINUTE);
    assert_string_equal(harness_trace(h), "c0 c1 o0 o1 t0#7 o1 o1 o1 o1 e0:1 e1:1 e0:2 e1:2");
    static const uint32_t opens[] = {3, 5, 6, 7, 8};
    static const wg_time at[] = {0, 2, 6, 14, 24};
    for (uint32_t i = 0; i < 5; i++) {
        assert_int_equal(h->calls[opens[i]].instance, h->calls[3].instance);
        assert_int_equal(h->calls[opens[i]].at - h->calls[3].at, at[i] * WG_SECOND);
    }
    harness_free(h);
}

static void configure_still_ends_the_director(void **state) {
    (void)state;
    struct harness *h = with_quirks(again() | wg_quirk_bit(WG_QUIRK_DIRECTOR_STAYS_DOWN), 0);
    configure_fails = true;
    harness_start(h, WG_DIRECTOR_ACTIVE);
    harness_pass(h, WG_MINUTE);
    assert_string_equal(harness_trace(h), "c0 c1 d0 d1");
    harness_free(h);
}

static void close_ends_the_attempts(void **state) {
    (void)state;
    for (int closes_all = 0; closes_all < 2; closes_all++) {
        uint64_t quirk = closes_all != 0 ? wg_quirk_bit(WG_QUIRK_CLOSE_UNOPENED) : 0;
        struct harness *h = with_quirks(again() | quirk, 100);
        harness_start(h, WG_DIRECTOR_ACTIVE);
        harness_close(h);
        harness_pass(h, WG_MINUTE);
        assert_int_equal(h->closed, 1);
        assert_string_equal(harness_trace(h), closes_all != 0 ? "c0 c1 o0 o1 x0 x1 d0 d1"
                                                              : "c0 c1 o0 o1 x0 d0 d1");
        harness_free(h);
    }
}

static void followers_close_what_they_never_opened(void **state) {
    (void)state;
    for (int quirk = 0; quirk < 2; quirk++) {
        struct harness *h =
            with_quirks(quirk != 0 ? wg_quirk_bit(WG_QUIRK_CLOSE_UNOPENED) : 0, 0);
        harness_start(h, WG_DIRECTOR_PASSIVE);
        harness_close(h);
        assert_string_equal(harness_trace(h), quirk != 0 ? "c0 c1 x0 x1 d0 d1" : "c0 c1 d0 d1");
        harness_free(h);
    }
}

/* --- enabling at run time ------------------------------------------------------------------------
 */

static void set(struct harness *h, bool enabled) {
    settings[1].version += enabled;
    settings[1].enabled = enabled;
    harness_post(h, WG_POST_SETTINGS, 0);
}

/* "b" is enabled beside "a" and cannot open. */
static struct harness *enabled_in_vain(uint32_t failures) {
    struct harness *h = with_quirks(again(), failures);
    for (uint32_t e = 0; e < 2; e++) {
        settings[e] = (struct wg_exporter_setting){e == 0, 0, WG_NO_EXPORTER, false, false};
    }
    h->options.exporter_settings = settings;
    harness_start(h, WG_DIRECTOR_ACTIVE);
    harness_commit(h);
    h->call_count = 0;
    set(h, true);
    return h;
}

static void enabling_is_tried_again_while_the_others_go_on(void **state) {
    (void)state;
    struct harness *h = enabled_in_vain(2);
    harness_write(h, 1);
    harness_commit(h);
    assert_string_equal(harness_trace(h), "c1 o1 d1 e0:3");
    assert_int_equal(harness_position(h, "b"), 2); /* holds the log from where it was enabled */
    harness_pass(h, WG_MINUTE);
    assert_string_equal(harness_trace(h),
                        "c1 o1 d1 e0:3 t0#7 c1 o1 d1 c1 o1 e1:3"); /* and is owed that */
    assert_int_equal(h->calls[9].at - h->calls[1].at, 6 * WG_SECOND);
    harness_write(h, 1);
    harness_commit(h);
    assert_int_equal(harness_position(h, "b"), 4);
    harness_free(h);
}

/* Its time comes while another exporter fails: it waits for the end of that record, and nothing
 * spins. */
static void enabling_waits_for_a_record_that_is_tried_again(void **state) {
    (void)state;
    struct harness *h = enabled_in_vain(1);
    a_fails = true;
    harness_write(h, 1);
    harness_commit(h);
    harness_pass(h, 5 * WG_SECOND);
    assert_string_equal(harness_trace(h), "c1 o1 d1 e0:3 t0#7 e0:3");
    a_fails = false;
    harness_pass(h, WG_MINUTE);
    assert_string_equal(harness_trace(h), "c1 o1 d1 e0:3 t0#7 e0:3 e0:3 c1 o1 e1:3");
    harness_free(h);
}

static void who_is_disabled_meanwhile_is_not_tried_again(void **state) {
    (void)state;
    struct harness *h = enabled_in_vain(100);
    assert_int_equal(harness_position(h, "b"), 2);
    set(h, false);
    harness_pass(h, WG_MINUTE);
    assert_string_equal(harness_trace(h), "c1 o1 d1 t0#7");
    assert_int_equal(harness_position(h, "b"), -2);
    harness_free(h);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(documented_director_starts_anew),
        cmocka_unit_test(quirk_opens_the_same_instance_again),
        cmocka_unit_test(configure_still_ends_the_director),
        cmocka_unit_test(close_ends_the_attempts),
        cmocka_unit_test(followers_close_what_they_never_opened),
        cmocka_unit_test(enabling_is_tried_again_while_the_others_go_on),
        cmocka_unit_test(enabling_waits_for_a_record_that_is_tried_again),
        cmocka_unit_test(who_is_disabled_meanwhile_is_not_tried_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
