/* Which settings of the exporters a broker's directors see (engine/partition/exporter_settings.h). */
#include "tests/unit/partition/harness.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

static bool enabled(const struct rig *rig, uint32_t exporter) {
    struct wg_exporter_setting setting;
    (void)wg_node_exporter_setting(rig->node, exporter, &setting);
    return setting.enabled;
}

/* The directors run beside the job that writes the file: nothing is in force before it has ended. A
 * director that started meanwhile had an exporter open that was enabled nowhere yet. */
static void settings_are_in_force_behind_the_job_that_stores_them(void **state) {
    (void)state;
    struct rig *rig = rig_new(1, 2);
    rig_start(rig);
    rig_run(rig);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[0].id, NULL);
    assert_true(rig_step(rig));
    assert_int_equal(rig->admin_count, 1);
    assert_true(enabled(rig, 0));
    rig_run(rig);
    assert_false(enabled(rig, 0));
    rig_admin_exporter(rig, WG_ADMIN_ENABLE_EXPORTER, rig->exporters[0].id, NULL);
    assert_true(rig_step(rig));
    assert_false(enabled(rig, 0));
    rig_run(rig);
    assert_true(enabled(rig, 0));
    assert_true(enabled(rig, 1));
    rig_free(rig);
}

/* A process that starts has them before its first director does. */
static void stored_settings_are_in_force_from_the_start(void **state) {
    (void)state;
    struct rig *rig = rig_new(1, 2);
    rig_start(rig);
    rig_run(rig);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[1].id, NULL);
    rig_run(rig);
    rig_start(rig);
    assert_true(enabled(rig, 1)); /* not read yet */
    assert_true(rig_step(rig));
    assert_false(enabled(rig, 1));
    rig_free(rig);
}

/* Broker 0 of three may have lost what was stored: its first change waits until another one has said what it
 * knows, and is refused if nobody does. Only one may wait. That it is carried out then: management-requests. */
static void first_change_waits_for_the_others(void **state) {
    (void)state;
    struct rig *rig = rig_new(1, 2);
    rig->options.settings_brokers = 3;
    rig_start(rig);
    rig_run(rig);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[0].id, NULL);
    rig_run(rig);
    assert_int_equal(rig->admin_count, 0);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[1].id, NULL);
    rig_run(rig);
    assert_int_equal(rig->admin_count, 1);
    assert_int_equal(rig->admin_status, WG_CLOSED);
    rig_pass(rig, 900 * WG_MS);
    assert_int_equal(rig->admin_count, 1);
    rig_pass(rig, 200 * WG_MS);
    assert_int_equal(rig->admin_count, 2);
    assert_int_equal(rig->admin_status, WG_CLOSED);
    assert_true(enabled(rig, 0));
    rig_free(rig);
}

static void a_change_keeps_settings_that_were_unreadable_at_the_start(void **state) {
    (void)state;
    struct rig *rig = rig_new(1, 2);
    rig_start(rig);
    rig_run(rig);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[1].id, NULL);
    rig_run(rig);
    rig_start(rig);
    mem_disk_arm(rig->disk, MEM_DISK_VIEW, 0, 2);
    rig_run(rig);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[0].id, NULL);
    rig_run(rig);
    assert_int_equal(rig->admin_status, WG_IO);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[0].id, NULL);
    rig_run(rig);
    assert_int_equal(rig->admin_status, WG_OK);
    assert_false(enabled(rig, 0));
    assert_false(enabled(rig, 1));
    rig_free(rig);
}

/* Broker 1 of three, which has stored and announced that exporter 1 is disabled. */
static struct rig *peer_with_settings(void) {
    struct rig *peer = rig_new(1, 2);
    rig_start(peer);
    rig_run(peer);
    rig_admin_exporter(peer, WG_ADMIN_DISABLE_EXPORTER, peer->exporters[1].id, NULL);
    rig_run(peer);
    peer->options.settings_brokers = 3;
    rig_start(peer);
    rig_run(peer);
    peer->settings_sent->from = 1;
    return peer;
}

/* A change based on the defaults would be overwritten by the newer settings of the peer. */
static void a_change_waits_for_newer_settings_that_could_not_be_stored(void **state) {
    (void)state;
    struct rig *peer = peer_with_settings();
    struct rig *rig = rig_new(1, 2);
    rig->options.settings_brokers = 3;
    rig_start(rig);
    rig_run(rig);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[0].id, NULL);
    mem_disk_arm(rig->disk, MEM_DISK_WRITE, 0, 1);
    rig_receive(rig, peer->settings_sent);
    rig_run(rig);
    assert_int_equal(rig->admin_count, 1);
    assert_int_equal(rig->admin_status, WG_IO);
    rig_admin_exporter(rig, WG_ADMIN_DISABLE_EXPORTER, rig->exporters[0].id, NULL);
    rig_run(rig);
    assert_int_equal(rig->admin_count, 1);
    rig_receive(rig, peer->settings_sent);
    rig_run(rig);
    assert_int_equal(rig->admin_status, WG_OK);
    assert_false(enabled(rig, 0));
    assert_false(enabled(rig, 1));
    rig_free(rig);
    rig_free(peer);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(settings_are_in_force_behind_the_job_that_stores_them),
        cmocka_unit_test(stored_settings_are_in_force_from_the_start),
        cmocka_unit_test(a_change_keeps_settings_that_were_unreadable_at_the_start),
        cmocka_unit_test(a_change_waits_for_newer_settings_that_could_not_be_stored),
        cmocka_unit_test(first_change_waits_for_the_others)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
