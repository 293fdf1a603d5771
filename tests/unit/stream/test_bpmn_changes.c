/* Record sequences and rejections of migrations and modifications. Instances are migrated to other
 * elements of their own process; scenarios/processes/migrations.yaml changes the process too. */
#include "unit/stream/bpmn_harness.h"
#include "waggle/codec/msgpack.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define SUB(id, inner) NODE("subProcess", id, inner)
#define JOIN(id) NODE("parallelGateway", id, "")
/* s -> a (timer k) -> b (timer l) -> u -> B[t -> c] */
#define LINE                                                                                       \
    START("s") FLOW("s", "a") TASK("a", "") BOUNDARY("k", "a", TIMER("PT9S")) FLOW("a", "b")       \
    TASK("b", "") BOUNDARY("l", "b", TIMER("PT5S")) FLOW("b", "u") USER("u", "") FLOW("u", "B")    \
    SUB("B", START("t") FLOW("t", "c") TASK("c", ""))

static union wg_any_typed_value last(struct harness *h, uint8_t value_type, uint8_t intent) {
    union wg_any_typed_value value;
    assert_int_equal(wg_value_decode(value_type, bpmn_last(h, value_type, intent).value, &value),
                     WG_OK);
    return value;
}

static struct wg_value_process_instance_creation creation(struct harness *h) {
    return last(h, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED).process_instance_creation;
}

static wg_key newest_task(struct harness *h) {
    return last(h, WG_VT_JOB, WG_JOB_CREATED).job.element_instance_key;
}

static void done(struct harness *h, const char *type) {
    bpmn_complete_job(h, bpmn_job(h, type), NULL, NULL);
}

static void expect_rejection(struct harness *h, enum wg_rejection_type type) {
    harness_settle(h);
    assert_int_equal(h->replies[0].record_type, WG_REJECTION);
    assert_int_equal(h->replies[0].rejection_type, type);
}

static void write_id(struct wg_writer *out, const char *name, const char *letter) {
    wg_mp_write_str(out, wg_bytes_str(name));
    wg_mp_write_str(out, wg_bytes_of(letter, 1));
}

/* `pairs` has two one-letter IDs for each mapping. */
static void migrate(struct harness *h, const char *pairs) {
    uint8_t bytes[256];
    struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
    wg_mp_write_array(&out, (uint32_t)strlen(pairs) / 2);
    for (; *pairs != '\0'; pairs += 2) {
        wg_mp_write_map(&out, 2);
        write_id(&out, "sourceElementId", pairs);
        write_id(&out, "targetElementId", pairs + 1);
    }
    struct wg_value_process_instance_migration value = {
        .process_instance_key = creation(h).process_instance_key,
        .target_process_definition_key = creation(h).process_definition_key,
        .mapping_instructions = wg_writer_bytes(&out)};
    harness_request(h, WG_VT_PROCESS_INSTANCE_MIGRATION, WG_MIGRATE, value.process_instance_key,
                    &value);
}

/* Activates the elements with these one-letter IDs, and terminates `ended` unless that is 0. */
static void send_modification(struct harness *h, wg_key instance, const char *ids, wg_key ended) {
    uint8_t first[256], second[64];
    struct wg_writer activations = wg_writer_on(first, sizeof first);
    struct wg_writer terminations = wg_writer_on(second, sizeof second);
    wg_mp_write_array(&activations, (uint32_t)strlen(ids));
    for (; *ids != '\0'; ids++) {
        wg_mp_write_map(&activations, 1);
        write_id(&activations, "elementId", ids);
    }
    wg_mp_write_array(&terminations, ended != 0);
    if (ended != 0) {
        wg_mp_write_map(&terminations, 1);
        wg_mp_write_str(&terminations, wg_bytes_str("elementInstanceKey"));
        wg_mp_write_int(&terminations, ended);
    }
    struct wg_value_process_instance_modification value = {
        .process_instance_key = instance,
        .activate_instructions = wg_writer_bytes(&activations),
        .terminate_instructions = wg_writer_bytes(&terminations)};
    harness_request(h, WG_VT_PROCESS_INSTANCE_MODIFICATION, WG_MODIFY, value.process_instance_key,
                    &value);
}

/* The same for the newest instance, after all earlier commands have been processed. */
static void modify(struct harness *h, const char *ids, wg_key ended) {
    send_modification(h, creation(h).process_instance_key, ids, ended);
}

static void cancel(struct harness *h) {
    harness_cancel(h, creation(h).process_instance_key);
    bpmn_all_is_over(h);
}

static void a_migrated_task_keeps_its_job_incident_and_timer(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(WG_ZEEBE_8_8, LINE);
    int64_t due = last(h, WG_VT_TIMER, WG_TIMER_CREATED).timer.due_date;
    wg_key job = bpmn_job(h, "a");
    harness_fail(h, job, 0, 0);
    migrate(h, "abkl");
    bpmn_expect(h, "p MIGRATED; b MIGRATED; JOB MIGRATED; INCIDENT MIGRATED; TIMER MIGRATED");
    assert_int_equal(last(h, WG_VT_TIMER, WG_TIMER_MIGRATED).timer.due_date, due);
    harness_update_retries(h, job, 1);
    harness_resolve(h, bpmn_last(h, WG_VT_INCIDENT, WG_INCIDENT_MIGRATED).key);
    done(h, "a");
    bpmn_expect(h, "TIMER CANCELED; b COMPLETED");
    cancel(h);
}

static void an_unmapped_timer_is_replaced(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(WG_ZEEBE_8_6, LINE);
    migrate(h, "ab");
    bpmn_expect(h, "TIMER CANCELED; b MIGRATED; JOB MIGRATED; TIMER CREATED");
    harness_advance(h, 6000);
    bpmn_expect(h, "b TERMINATED");
    bpmn_all_is_over(h);
}

static void a_rejected_migration_changes_nothing(void **unused) {
    (void)unused;
    static const struct {
        const char *pairs;
        enum wg_rejection_type type;
    } cases[] = {{"zb", WG_REJECT_INVALID_ARGUMENT},   {"az", WG_REJECT_INVALID_ARGUMENT},
                 {"abaa", WG_REJECT_INVALID_ARGUMENT}, {"", WG_REJECT_INVALID_STATE},
                 {"au", WG_REJECT_INVALID_STATE},      {"ac", WG_REJECT_INVALID_STATE},
                 {"abkk", WG_REJECT_INVALID_STATE}};
    struct harness *h = bpmn_started(WG_ZEEBE_8_6, LINE);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        migrate(h, cases[i].pairs);
        expect_rejection(h, cases[i].type);
    }
    assert_false(bpmn_logged(h, "p MIGRATED"));
    done(h, "a");
    bpmn_expect(h, "a COMPLETED");
    cancel(h);
}

static void a_path_at_a_join_is_migrated_since_8_8(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_8, START("s") FLOW("s", "f") JOIN("f") FLOW("f", "a") TASK("a", "") JOIN("j")
                          FLOW("a", "j") "<sequenceFlow id='w' sourceRef='f' targetRef='j'/>");
    migrate(h, "aajj");
    expect_rejection(h, WG_REJECT_INVALID_STATE);
    migrate(h, "aajjww");
    bpmn_expect(h, "w SEQUENCE_FLOW_DELETED; p MIGRATED; w SEQUENCE_FLOW_TAKEN; a MIGRATED");
    done(h, "a");
    bpmn_all_is_over(h);
}

static void a_modification_creates_and_ends_scopes(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(WG_ZEEBE_8_6, LINE);
    modify(h, "c", newest_task(h));
    bpmn_expect(h, "B ACTIVATING; B ACTIVATED; c ACTIVATE; a TERMINATE");
    bpmn_expect(h, "c ACTIVATED; a TERMINATING; JOB CANCELED; TIMER CANCELED; a TERMINATED");
    modify(h, "", newest_task(h));
    bpmn_expect(h, "c TERMINATED; B TERMINATED; p TERMINATED");
    bpmn_all_is_over(h);
}

static void a_modification_leaves_the_paths_at_a_join(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_6,
        START("s") FLOW("s", "f") JOIN("f") FLOW("f", "j") FLOW("f", "a") TASK("a", "")
            FLOW("a", "B") SUB("B", START("t") FLOW("t", "c") TASK("c", "")) FLOW("B", "j")
                JOIN("j"));
    migrate(h, "aa");
    expect_rejection(h, WG_REJECT_INVALID_STATE);
    modify(h, "c", newest_task(h));
    bpmn_expect(h, "a TERMINATED");
    done(h, "c");
    bpmn_expect(h, "j COMPLETED; p COMPLETE");
    bpmn_all_is_over(h);
}

/* s -> a (with a handler) -> t, which compensates after its listener -> b */
#define COMPENSATED                                                                                \
    START("s") FLOW("s", "a") TASK("a", "") UNDO("a") FLOW("a", "t")                               \
    NODE("intermediateThrowEvent", "t", EXT(LISTENERS(ON("start", "t"))) COMPENSATE)               \
    FLOW("t", "b") TASK("b", "")

/* Returns the key of the throw event, which waits for its listener. */
static wg_key reach_throw_event(struct harness *h) {
    done(h, "a");
    bpmn_expect(h, "t ACTIVATING; JOB CREATED");
    return newest_task(h);
}

static void a_running_handler_outlives_its_throw_event(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(WG_ZEEBE_8_6, COMPENSATED);
    wg_key thrower = reach_throw_event(h);
    done(h, "t");
    bpmn_expect(h, "undo-a ACTIVATED");
    modify(h, "", thrower);
    bpmn_expect(h, "t TERMINATED");
    done(h, "undo-a");
    bpmn_expect(h, "undo-a COMPLETED; p COMPLETE");
    bpmn_all_is_over(h);
}

static void no_handler_starts_after_its_throw_event_was_terminated(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(WG_ZEEBE_8_6, COMPENSATED);
    wg_key thrower = reach_throw_event(h), instance = creation(h).process_instance_key;
    h->options.max_commands_in_batch = 1;
    done(h, "t");
    send_modification(h, instance, "b", thrower);
    bpmn_expect(h, "t TERMINATED; undo-a ACTIVATE rejected");
    done(h, "b");
    bpmn_all_is_over(h);
}

static void a_rejected_modification_changes_nothing(void **unused) {
    (void)unused;
    static const char *const invalid[] = {"cz", "cs", "ck"};
    struct harness *h = bpmn_started(WG_ZEEBE_8_6, LINE);
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        modify(h, invalid[i], 0);
        expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    }
    modify(h, "c", bpmn_job(h, "a"));
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    modify(h, "c", creation(h).process_instance_key);
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    assert_false(bpmn_logged(h, "B ACTIVATING"));
    cancel(h);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_migrated_task_keeps_its_job_incident_and_timer),
        cmocka_unit_test(an_unmapped_timer_is_replaced),
        cmocka_unit_test(a_rejected_migration_changes_nothing),
        cmocka_unit_test(a_path_at_a_join_is_migrated_since_8_8),
        cmocka_unit_test(a_modification_creates_and_ends_scopes),
        cmocka_unit_test(a_modification_leaves_the_paths_at_a_join),
        cmocka_unit_test(a_running_handler_outlives_its_throw_event),
        cmocka_unit_test(no_handler_starts_after_its_throw_event_was_terminated),
        cmocka_unit_test(a_rejected_modification_changes_nothing)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
