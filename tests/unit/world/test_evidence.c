/* What an observer concludes from literal histories of calls, requests and errors. */
#include "reports/findings/advice.h"
#include "reports/findings/evidence.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/storage_checks/patterns.h"
#include "sim/os/secrets/secrets.h"
#include "sim/sinks/file_faults/file_operation.h"
#include "waggle/base/bytes.h"

#include <jansson.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <setjmp.h>
#include <cmocka.h>

enum { ERROR, WARNING, DEBUG = 3 };
#define NO_VALUE "\x80"
#define BAD_DATE                                                                                   \
    "\x81\xa7"                                                                                     \
    "dueDate"                                                                                      \
    "\xa8"                                                                                         \
    "tomorrow"

static wg_time now, start = WG_SECOND;
static struct sim_secrets *secrets;
static struct sim_observer *observer;
static struct wg_evidence *seen;
static struct wg_plugin_call call;

static void begin(uint8_t kind, const struct wg_record *record) {
    now += WG_SECOND;
    call = (struct wg_plugin_call){.kind = kind, .partition = 1, .record = record};
    sim_observe_call(observer, 0, &call);
}

static void end(uint8_t result, bool schedules) {
    struct wg_plugin_action action = {.kind = WG_PLUGIN_SCHEDULE, .delay = WG_SECOND};
    struct wg_plugin_return returned = {
        .result = result, .actions = &action, .action_count = schedules};
    sim_observe_return(observer, &call, &returned);
}

/* `error`: NULL if the exporter accepts it. */
static void offer(wg_position position, uint8_t value_type, const char *value, const char *error) {
    static struct wg_record record;
    wg_record_init(&record);
    record.position = position;
    record.record_type = 0;
    record.value_type = value_type;
    record.intent = 0;
    record.value = wg_bytes_str(value);
    begin(WG_PLUGIN_EXPORT, &record);
    sim_observe_log(observer, ERROR, text_of(error != NULL ? error : ""));
    end(error != NULL ? WG_PLUGIN_FAILED : WG_PLUGIN_OK, false);
}

static void send_write(const char *request) {
    sim_observe_request(observer, SIM_REQUEST_WRITE, request);
}

static void idle(int seconds) {
    for (int i = 0; i < seconds; i++) {
        begin(WG_PLUGIN_TIMER, NULL);
        end(WG_PLUGIN_OK, true);
    }
}

static void fill_buffer(void) {
    for (int i = 0; i < 10; i++) {
        offer(9, WG_VT_JOB, NO_VALUE, "IllegalStateException: the buffer is full (Mine.java:3)");
    }
}

static void conclude(const struct wg_result_violation *violation) {
    struct wg_evidence *evidence = sim_observer_evidence(observer, violation);
    json_t *stored = wg_evidence_to_json(evidence);
    wg_evidence_free(seen);
    seen = wg_evidence_from_json(stored);
    json_decref(stored);
    wg_evidence_free(evidence);
}

/* The exporter has a timer, and has stored and acknowledged a job. */
static int set_up(void **state) {
    (void)state;
    now = start;
    secrets = sim_secrets_new();
    sim_secrets_add(secrets, "password", "hunter22", 8, true);
    observer = sim_observer_new((struct sim_observer_options){.exporter = "mine",
                                                              .database = "mariadb",
                                                              .partitions = 1,
                                                              .now = &now,
                                                              .t0 = &start,
                                                              .secrets = secrets});
    begin(WG_PLUGIN_OPEN, NULL);
    end(WG_PLUGIN_OK, true);
    offer(1, WG_VT_JOB, NO_VALUE, NULL);
    idle(1);
    send_write("INSERT");
    sim_observe_acknowledgement(observer, 1, 1);
    return 0;
}

static int tear_down(void **state) {
    (void)state;
    sim_observer_free(observer);
    sim_secrets_free(secrets);
    wg_evidence_free(seen);
    seen = NULL;
    return 0;
}

static void an_exporter_that_owes_nothing_is_not_stuck(void **state) {
    (void)state;
    idle(100);
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_NONE);
    assert_int_equal(sim_observer_standstill(observer).duration, 0);
}

static void a_rejection_names_the_record_that_it_quotes(void **state) {
    (void)state;
    offer(2, WG_VT_USER_TASK, BAD_DATE, NULL);
    offer(3, WG_VT_JOB, NO_VALUE, NULL);
    for (int i = 0; i < 20; i++) {
        idle(1);
        sim_observe_rejection(observer, "mysql", "INSERT", text_of("1292 'tomorrow' by hunter22"));
        sim_observe_log(observer, DEBUG, text_of("waggle-caught: Error: no (a.py:7, in flush)"));
    }
    fill_buffer();
    conclude(NULL);
    assert_string_equal(wg_stall_phrase(seen).text,
                        "MariaDB rejects INSERT on every retry (20 attempts): 1292 'tomorrow' by "
                        "********");
    assert_string_equal(seen->response, "1292 'tomorrow' by ********");
    assert_string_equal(seen->place, "a.py:7, in flush");
    assert_string_equal(seen->field, "dueDate");
    assert_int_equal(seen->likely_suspect, 2);
}

static void rejections_during_a_fault_do_not_explain_a_stall(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    for (int i = 0; i < 5; i++) {
        idle(1);
        sim_observe_fault(observer, "service.error");
        sim_observe_http_response(observer, "POST", 503, text_of("busy"));
    }
    idle(100);
    fill_buffer();
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_IDLE);
    assert_string_equal(seen->response, "503 busy");
    assert_null(seen->record);
}

static void a_rejected_handshake_is_harmless_if_writes_follow(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    for (int i = 0; i < 20; i++) {
        idle(1);
        sim_observe_rejection(observer, "redis", "login", text_of("ERR unknown subcommand"));
        send_write("HSET");
    }
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_KEEPS_SENDING);
    assert_null(seen->response);
}

static void a_full_buffer_does_not_hide_a_missing_task(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    begin(WG_PLUGIN_TIMER, NULL);
    sim_observe_log(observer, WARNING, text_of("IOException: reset (Mine.java:9); flush failed"));
    end(WG_PLUGIN_OK, false);
    fill_buffer();
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_NO_TASK);
    assert_non_null(strstr(seen->tasks, "since the one that failed"));
    assert_string_equal(seen->error, "IOException: reset");
    assert_string_equal(seen->place, "Mine.java:9");
}

static void a_position_that_is_too_low_is_no_missing_task(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    offer(3, WG_VT_JOB, NO_VALUE, NULL);
    begin(WG_PLUGIN_TIMER, NULL);
    send_write("INSERT");
    end(WG_PLUGIN_OK, false);
    sim_observe_acknowledgement(observer, 1, 2);
    now += WG_MINUTE;
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_PARTIAL_ACK);

    offer(4, WG_VT_JOB, NO_VALUE, NULL);
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_NO_TASK);
}

static void only_kinds_that_it_never_acknowledged_count_as_ignored(void **state) {
    (void)state;
    offer(2, WG_VT_USER_TASK, NO_VALUE, NULL);
    idle(100);
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_IGNORES_RECORDS);
    assert_non_null(strstr(seen->unacknowledged, "USER_TASK"));
    offer(3, WG_VT_JOB, NO_VALUE, NULL);
    conclude(NULL);
    assert_int_equal(seen->stall, WG_STALL_IDLE);
}

static void a_commit_inside_a_batch_shows_after_many_other_operations(void **state) {
    (void)state;
    char invariant[] = "sink-state";
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    for (wg_position position = 1; position < 10000; position++) {
        send_write("INSERT");
        sim_observe_request(observer, SIM_REQUEST_COMMIT, "COMMIT");
        send_write("UPDATE");
        if (position == 500) {
            sim_observe_fault(observer, "db.error");
            sim_observe_log(observer, WARNING, text_of("deadlock"));
        } else {
            sim_observe_acknowledgement(observer, 1, position);
        }
    }
    conclude(&(struct wg_result_violation){.invariant = invariant, .at_ns = now});
    assert_string_equal(seen->operations, "acknowledges 499 > INSERT > COMMIT > UPDATE > [db.error]"
                                          " > INSERT > COMMIT > UPDATE > acknowledges 501");
    assert_true(seen->repeated_committed_write);
    assert_false(seen->acknowledged_after_failure);
}

static void a_swallowed_exception_may_be_reported_after_the_acknowledgement(void **state) {
    (void)state;
    char invariant[] = "sink-state";
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_fault(observer, "sink.down");
    sim_observe_acknowledgement(observer, 1, 2);
    sim_observe_log(observer, DEBUG, text_of("waggle-caught: Error: no (A.java:7, in flush)"));
    offer(3, WG_VT_JOB, NO_VALUE, "Error: of a later call (A.java:9)");
    conclude(&(struct wg_result_violation){.invariant = invariant, .at_ns = now});
    assert_non_null(seen->place);
    assert_string_equal(seen->place, "A.java:7, in flush");
}

/* --- following a record ----------------------------------------------------------------------- */

static void send_record(wg_position position) {
    sim_observe_payload(observer, text_of(wg_phrase("{\"at\":%d}", (int)position).text));
    send_write("POST");
}

/* Each of these batches has one record, and gets a harmless error first. */
static void store(wg_position from, wg_position end) {
    for (wg_position position = from; position < end; position++) {
        offer(position, WG_VT_JOB, NO_VALUE, NULL);
        sim_observe_rejection(observer, NULL, "PUT", text_of("400 exists already"));
        send_record(position);
        sim_observe_acknowledgement(observer, 1, position);
    }
}

/* `position` is 0 for totals. Returns the advice. */
static const char *conclude_damage(enum sim_damage_kind kind, wg_position position,
                                   const char *reason) {
    char invariant[] = "sink-state", blame[] = "plugin", exporter[] = "mine", column[] = "n";
    struct wg_phrase own = wg_phrase("%s", reason);
    struct wg_result_violation violation = {
        invariant,         blame,           .at_ns = now, .exporter = exporter, .reason = own.text,
        .table = exporter, .column = column};
    sim_observe_damage(observer, (struct sim_damage){kind, 1, position, 0});
    conclude(&violation);
    return wg_finding_advice(&(struct wg_run_result){.evidence = seen}, &violation);
}

static void only_the_error_that_passing_batches_lack_is_shown(void **state) {
    (void)state;
    store(100, 105);
    offer(105, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_rejection(observer, NULL, "PUT", text_of("400 exists already"));
    send_record(105);
    sim_observe_rejection(observer, NULL, "POST", text_of("429 for an item"));
    sim_observe_acknowledgement(observer, 1, 105);
    conclude_damage(SIM_MISSING, 105, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_NOT_REPEATED);
    assert_string_equal(seen->response, "429 for an item");
    assert_string_equal(seen->operations, "receives 105 > POST > response 429 > acknowledges 105");
}

static void an_error_before_the_first_fault_is_not_its_result(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    for (int attempt = 0; attempt < 2; attempt++) {
        sim_observe_rejection(observer, "redis", "CLIENT", text_of("ERR unknown subcommand"));
        send_write("HSET");
        sim_observe_fault(observer, "tcp.reset");
    }
    sim_observe_acknowledgement(observer, 1, 2);
    conclude_damage(SIM_MISSING, 2, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_NOT_REPEATED);
    assert_null(seen->response);
}

static void a_harmless_fault_in_an_earlier_batch_is_not_shown(void **state) {
    (void)state;
    store(100, 105);
    sim_observe_fault(observer, "service.error");
    store(105, 107);
    offer(107, WG_VT_JOB, NO_VALUE, NULL);
    store(108, 109);
    conclude_damage(SIM_MISSING, 107, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_NOT_SENT);
    assert_null(strstr(seen->operations, "service.error"));
}

static void a_log_line_is_no_failed_request(void **state) {
    (void)state;
    store(100, 105);
    offer(105, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_log(observer, WARNING, text_of("the buffer is too small"));
    store(106, 107);
    assert_null(strstr(conclude_damage(SIM_MISSING, 105, "lines-missing"), "retry"));
    assert_int_equal(seen->fate, WG_FATE_NOT_SENT);
    assert_string_equal(seen->error, "the buffer is too small");
}

static void the_rejection_of_a_clean_up_explains_no_missing_record(void **state) {
    (void)state;
    store(100, 105);
    offer(105, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_rejection(observer, "redis", "XTRIM", text_of("ERR no such key"));
    sim_observe_log(observer, WARNING, text_of("cannot trim: no such key"));
    store(106, 107);
    conclude_damage(SIM_MISSING, 105, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_NOT_SENT);
    assert_null(seen->response);
    assert_null(seen->error);
}

static void advice_needs_more_than_the_checker(void **state) {
    (void)state;
    static const char *const reasons[] = {"lines-missing", "lines-extra", "not-repeatable",
                                          "left-open", "fails-without-faults"};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++) {
        assert_string_equal(conclude_damage(SIM_UNDAMAGED, 0, reasons[i]), "");
    }
}

static void a_record_is_not_called_unsent_if_requests_show_none(void **state) {
    (void)state;
    for (wg_position position = 100; position < 110; position++) {
        offer(position, WG_VT_JOB, NO_VALUE, NULL);
        sim_observe_payload(observer, text_of("compressed"));
        send_write("POST");
        sim_observe_acknowledgement(observer, 1, position);
    }
    conclude_damage(SIM_MISSING, 107, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_LEFT_OUT);
}

/* In batches of three. */
static void store_batches(wg_position from, wg_position end, uint8_t type, const char *value) {
    for (wg_position position = from; position < end; position++) {
        offer(position, type, value, NULL);
        send_record(position);
        if ((position - from) % 3 == 2 || position + 1 == end) {
            sim_observe_acknowledgement(observer, 1, position);
        }
    }
}

static void lose(wg_position position) {
    sim_observe_damage(observer, (struct sim_damage){SIM_MISSING, 1, position, 0});
}

static void a_large_record_is_named_even_if_its_batch_is_lost_too(void **state) {
    (void)state;
    store_batches(100, 106, WG_VT_JOB, NO_VALUE);
    store_batches(106, 107, WG_VT_PROCESS, BAD_DATE);
    lose(105);
    conclude_damage(SIM_MISSING, 106, "lines-missing");
    assert_null(seen->distinction);
    store_batches(107, 108, WG_VT_JOB, BAD_DATE);
    assert_non_null(strstr(conclude_damage(SIM_MISSING, 107, "lines-missing"), "on the size"));
    assert_string_equal(seen->distinction,
                        "record 107 has a value of 18 B; the largest intact record has 1 B");
}

static void a_large_record_does_not_explain_the_batch_that_a_fault_has_hit(void **state) {
    (void)state;
    store_batches(100, 106, WG_VT_JOB, NO_VALUE);
    offer(106, WG_VT_JOB, NO_VALUE, NULL);
    offer(107, WG_VT_JOB, BAD_DATE, NULL);
    sim_observe_fault(observer, "service.error");
    sim_observe_acknowledgement(observer, 1, 107);
    lose(107);
    conclude_damage(SIM_MISSING, 106, "lines-missing");
    assert_null(seen->distinction);
}

static void a_kind_is_named_only_if_no_record_of_it_is_intact(void **state) {
    (void)state;
    store_batches(100, 106, WG_VT_JOB, NO_VALUE);
    store_batches(106, 109, WG_VT_INCIDENT, NO_VALUE);
    lose(106);
    conclude_damage(SIM_MISSING, 107, "lines-missing");
    assert_null(seen->distinction);
    conclude_damage(SIM_MISSING, 108, "lines-missing");
    assert_non_null(strstr(seen->distinction, "all 3 damaged records are INCIDENT CREATED"));
}

static void the_last_record_of_each_batch_is_named(void **state) {
    (void)state;
    store_batches(100, 112, WG_VT_JOB, NO_VALUE);
    lose(102);
    lose(105);
    conclude_damage(SIM_MISSING, 111, "lines-missing");
    assert_non_null(strstr(seen->distinction, "each of the 3 damaged records is the last"));
    conclude_damage(SIM_MISSING, 107, "lines-missing");
    assert_null(seen->distinction);
}

static void a_retry_with_a_part_of_the_batch_is_counted(void **state) {
    (void)state;
    store(100, 105);
    for (wg_position position = 105; position < 110; position++) {
        offer(position, WG_VT_JOB, NO_VALUE, NULL);
        send_record(position);
    }
    sim_observe_fault(observer, "service.error");
    send_record(108);
    send_record(109);
    sim_observe_acknowledgement(observer, 1, 109);
    assert_non_null(strstr(conclude_damage(SIM_MISSING, 105, "lines-missing"), "retry lacked"));
    assert_string_equal(seen->retry,
                        "the later writes had 2 of the 5 records sent before the error");
}

static void the_last_line_before_a_loss_is_shown_unless_a_passing_run_has_it(void **state) {
    (void)state;
    store(100, 105);
    offer(105, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_fault(observer, "tcp.reset");
    sim_observe_log(observer, WARNING, text_of("EOFException after 1 attempt"));
    sim_observe_log(observer, WARNING, text_of("skipping 1 record for hunter22"));
    sim_observe_log(observer, WARNING, text_of("EOFException after 2 attempt"));
    sim_observe_acknowledgement(observer, 1, 105);
    offer(106, WG_VT_JOB, NO_VALUE, "of a later batch");
    conclude_damage(SIM_MISSING, 105, "lines-missing");
    assert_string_equal(seen->error, "EOFException after 1 attempt");
    assert_string_equal(seen->logged, "skipping 1 record for ********");
    wg_evidence_add_usual(seen, "skipping 7 record for ********");
    assert_null(seen->logged);
}

static void touch(enum sim_file_kind kind, const char *from, const char *path) {
    static struct sim_file_operation operation;
    char description[200];
    operation.kind = kind;
    strcpy(operation.from, from);
    strcpy(operation.path, path);
    sim_file_describe(&operation, "/run", description, sizeof description);
    sim_observe_file(observer, &operation, "/run", description);
}

static void a_replaced_file_is_found_under_its_later_name(void **state) {
    (void)state;
    static const char *const names[] = {"/run/a", "/run/b", "/run/c", "/run/b", "/run/d"};
    for (wg_position i = 0; i < 5; i++) {
        offer(100 + i, WG_VT_JOB, NO_VALUE, NULL);
        touch(SIM_FILE_WRITE, "", "/run/position.new");
        touch(SIM_FILE_RENAME, "/run/position.new", "/run/position");
        touch(SIM_FILE_WRITE, "", "/run/new");
        touch(SIM_FILE_RENAME, "/run/new", names[i]);
        sim_observe_acknowledgement(observer, 1, 100 + i);
    }
    conclude_damage(SIM_MISSING, 101, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_FILE_REPLACED);
    assert_non_null(strstr(seen->observed, "rename of new to b"));
}

static void a_power_loss_explains_only_the_writes_after_the_last_sync(void **state) {
    (void)state;
    for (wg_position position = 100; position <= 101; position++) {
        offer(position, WG_VT_JOB, NO_VALUE, NULL);
        touch(SIM_FILE_WRITE, "", "/run/log");
        touch(SIM_FILE_SYNC, "", position == 100 ? "/run/log" : "/run");
        sim_observe_acknowledgement(observer, 1, position);
    }
    sim_observe_unsynced(observer, "/run/log", false);
    assert_non_null(strstr(conclude_damage(SIM_MISSING, 101, "lines-missing"), "Sync a file"));
    assert_non_null(strstr(seen->observed, "acknowledged while log was not synced"));
    conclude_damage(SIM_MISSING, 100, "lines-missing");
    assert_int_equal(seen->position, 100);
    assert_int_not_equal(seen->fate, WG_FATE_NOT_SYNCED);
}

static void a_statement_that_deletes_the_record_is_found_much_later(void **state) {
    (void)state;
    store(100, 105);
    send_write("DELETE FROM other");
    store(105, 140);
    sim_observe_payload(observer, text_of("DELETE FROM mine WHERE position = 102"));
    send_write("DELETE FROM mine");
    conclude_damage(SIM_MISSING, 102, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_REMOVED);
    assert_non_null(strstr(seen->operations, "DELETE FROM mine"));
    assert_null(strstr(seen->operations, "DELETE FROM other"));
}

static void a_clean_up_that_does_not_name_the_record_is_shown_but_not_blamed(void **state) {
    (void)state;
    store(100, 140);
    send_write("DELETE FROM other");
    conclude_damage(SIM_MISSING, 102, "lines-missing");
    assert_null(strstr(seen->observed, "DELETE"));
    send_write("DELETE FROM mine");
    conclude_damage(SIM_MISSING, 102, "lines-missing");
    assert_int_equal(seen->fate, WG_FATE_IGNORED_BY_SINK);
    assert_non_null(strstr(seen->observed, "also sent DELETE FROM mine"));
}

static void a_fault_in_the_middle_of_a_long_batch_is_shown(void **state) {
    (void)state;
    offer(100, WG_VT_JOB, NO_VALUE, NULL);
    for (int i = 0; i < 60; i++) {
        send_write(i % 2 == 0 ? "INSERT" : "UPDATE");
        if (i == 10 || i == 30) {
            sim_observe_fault(observer, i == 10 ? "db.error" : "tcp.reset");
        }
    }
    sim_observe_acknowledgement(observer, 1, 100);
    conclude_damage(SIM_MISSING, 100, "lines-missing");
    assert_non_null(strstr(seen->operations, "[db.error]"));
    assert_non_null(strstr(seen->operations, "... > [tcp.reset] > ..."));
}

static void a_total_that_is_too_high_points_to_the_lost_response(void **state) {
    (void)state;
    static const char *const faults[] = {"db.error", "tcp.responseLoss", "db.shutdown"};
    for (wg_position i = 0; i < 3; i++) {
        offer(100 + i, WG_VT_JOB, NO_VALUE, NULL);
        send_write("UPDATE");
        sim_observe_request(observer, SIM_REQUEST_COMMIT, "COMMIT");
        sim_observe_fault(observer, faults[i]);
        sim_observe_log(observer, WARNING, text_of(faults[i]));
        send_write("UPDATE");
        sim_observe_acknowledgement(observer, 1, 100 + i);
    }
    assert_non_null(strstr(conclude_damage(SIM_STORED_TWICE, 0, "lines-missing"), "idempotent"));
    assert_non_null(strstr(seen->operations, "COMMIT > [tcp.responseLoss] > UPDATE"));
    assert_true(seen->is_one_of_several);
    assert_null(seen->error);
}

static void a_column_is_not_to_be_ignored_if_large_batches_lose_rows(void **state) {
    (void)state;
    assert_string_equal(conclude_damage(SIM_UNDAMAGED, 0, "batch-ends"), ""); /* a declaration */
    assert_string_equal(conclude_damage(SIM_MISSING, 0, "batch-ends"), "");
    assert_int_equal(seen->fate, WG_FATE_LOST_IN_LARGE_BATCH);
}

static void an_error_of_a_passing_run_is_withdrawn(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_log(observer, WARNING, text_of("slow: 12 ms"));
    sim_observe_acknowledgement(observer, 1, 2);
    conclude_damage(SIM_MISSING, 2, "lines-missing");
    assert_non_null(seen->error);
    wg_evidence_add_usual(seen, "slow: 15 ms");
    assert_null(seen->error);
    assert_true(wg_evidence_covers(seen, "slow: 99 ms"));
}

static void fail_in_timer(const char *error) {
    begin(WG_PLUGIN_TIMER, NULL);
    sim_observe_log(observer, WARNING, text_of(error));
    end(WG_PLUGIN_OK, true);
}

static void get_stuck(void) {
    for (int i = 0; i < 20; i++) {
        fail_in_timer("SQLException: too many parameters (Mine.java:9)");
    }
    conclude(NULL);
}

static void meet_outage(void) {
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    idle(1);
    sim_observe_fault(observer, "sink.down");
    sim_observe_log(observer, WARNING, text_of("Version mismatch: 15 is old"));
    sim_observe_log(observer, WARNING, text_of("SocketException: reset (Mine.java:7)"));
}

static void a_stall_does_not_begin_with_the_remark_of_a_library(void **state) {
    (void)state;
    meet_outage();
    get_stuck();
    assert_string_equal(seen->first_error, "SocketException: reset (Mine.java:7)");
}

static void nor_with_an_error_from_which_the_exporter_recovered(void **state) {
    (void)state;
    meet_outage();
    idle(1);
    send_write("INSERT");
    get_stuck();
    assert_non_null(seen->error);
    assert_null(seen->first_error);
}

static void nor_with_one_that_a_passing_run_has(void **state) {
    char id[] = "mine", level[] = "warn", text[] = "the flush failed: SocketException: reset";
    struct wg_result_log line = {.exporter = id, .level = level, .text = text};
    struct wg_run_result other = {.verdict = WG_FAILED, .logs = &line, .log_count = 1};
    (void)state;
    meet_outage();
    get_stuck();
    wg_evidence_contrast(seen, &other);
    assert_non_null(seen->first_error);
    other.verdict = WG_PASSED;
    wg_evidence_contrast(seen, &other);
    assert_null(seen->first_error);
    assert_non_null(seen->error);
}

static wg_time back_off_after(int attempts, const char *error) {
    wg_time delay = 0;
    for (int i = 0; i < attempts; i++) {
        fail_in_timer(error);
        delay = sim_observer_back_off(observer);
    }
    return delay;
}

static void only_hundreds_of_equal_failures_delay_a_timer(void **state) {
    (void)state;
    offer(2, WG_VT_JOB, NO_VALUE, NULL);
    assert_int_equal(back_off_after(300, "too large"), 0);
    assert_int_equal(back_off_after(1, "too large"), 10 * WG_SECOND);
    idle(1);
    assert_int_equal(sim_observer_back_off(observer), 0);
    assert_int_equal(back_off_after(300, "too old"), 0);
    sim_observe_fault(observer, "sink.down");
    assert_int_equal(back_off_after(300, "too old"), 0);
    offer(3, WG_VT_JOB, NO_VALUE, NULL);
    sim_observe_acknowledgement(observer, 1, 2);
    assert_int_equal(back_off_after(300, "too old"), 0);
}

static void signatures_leave_out_values_but_keep_names(void **state) {
    (void)state;
    assert_string_equal(wg_error_signature("1292 Bad: 'it's' for `db_3f`.`due` at row 2").text,
                        "1292 Bad for due at row");
    assert_string_equal(wg_error_signature("column \"due\" can't take: \"a b\"").text,
                        "column due can t take");
    assert_string_equal(wg_error_signature("1366 Bad: 'it's' for column 'due' at row 2").text,
                        "1366 Bad for column due at row");
}

static void expect_place(const char *output, const char *expected) {
    char *place = sim_place_in(output);
    assert_string_equal(place != NULL ? place : "", expected);
    free(place);
}

static void the_place_is_the_innermost_frame_outside_libraries(void **state) {
    (void)state;
    expect_place("Traceback (most recent call last):\n  File \"/a.py\", line 9, in <module>\n"
                 "  File \"/a.py\", line 2, in flush\n    post(\"http://host:80\")\n"
                 "  File \"/site-packages/b.py\", line 1, in post\nOSError: no\n",
                 "a.py:2, in flush");
    expect_place("TypeError: no\n    at g (/node_modules/b.js:5:1)\n    at f (/x/a.js:3:1)\n",
                 "a.js:3");
    expect_place("panic: no\n\ngoroutine 1 [running]:\nmain.main()\n\t/x/a.go:4 +0x1\n", "a.go:4");
    expect_place("IOException: no\n\tat java.base/java.io.File.read(File.java:1)\n", "");
    expect_place("no space\nmain.write\n\t/x/a.go:4\nmain.main\n\t/x/a.go:9\n", "a.go:4");
    expect_place("nil map\ngoroutine 1 [running]:\nmain.main.func1()\n\t/x/a.go:2 +0x1\n"
                 "panic({0x1})\n\t/usr/local/go/src/runtime/panic.go:7 +0x1\n"
                 "main.main()\n\t/x/a.go:4 +0x1\n",
                 "a.go:4");
}

static void the_place_comes_from_the_trace_of_the_reported_error(void **state) {
    (void)state;
    char error[] = "the flush has failed: Invalid time value";
    char output[] = "RangeError: Invalid time value\n    at f (/x/a.js:3:1)\n"
                    "Error: the buffer is full\n    at g (/x/a.js:9:1)\n";
    struct wg_evidence evidence = {.error = error};
    sim_evidence_add_exception(&evidence, output, true);
    assert_string_equal(evidence.place, "a.js:3");
    free(evidence.place);
}

static void a_trace_gives_no_place_if_the_exporter_has_reported_no_error(void **state) {
    (void)state;
    char output[] = "Error: the buffer is full\n    at g (/x/a.js:9:1)\n";
    struct wg_evidence evidence = {0};
    sim_evidence_add_exception(&evidence, output, false);
    assert_null(evidence.place);
}

static void a_filter_is_declared_only_if_its_field_is_known(void **state) {
    (void)state;
    char reason[] = "incomplete", field[] = "JOB.type";
    struct wg_result_violation violation = {.invariant = "sink-state", .reason = reason};
    assert_string_equal(wg_declaration(&violation, WG_AS_OPTION).text, "");
    violation.field = field;
    assert_non_null(strstr(wg_declaration(&violation, WG_AS_KEY).text, "selectsBy: ['JOB.type']"));
}

static void the_suggested_pattern_hides_only_its_column(void **state) {
    (void)state;
    char reason[] = "partition-order", table[] = "jobs", column[] = "by";
    struct wg_result_violation violation = {
        .invariant = "sink-state", .reason = reason, .table = table, .column = column};
    assert_non_null(strstr(wg_declaration(&violation, WG_AS_JUNIT_CALL).text,
                           "options(\"--state-ignore\", \"\\\\bby="));
    struct wg_phrase advice = wg_declaration(&violation, WG_AS_OPTION);
    *strrchr(advice.text, '\'') = '\0';
    char *pattern = strrchr(advice.text, '\'') + 1;
    struct sim_matchers matchers =
        sim_matchers_compile(&(struct sim_patterns){.items = &pattern, .count = 1});
    struct text row = {0};
    text_add(&row, "jobs: made_by=a | by=partition 2 | key=1");
    sim_matchers_replace(&matchers, &row, "-");
    assert_string_equal(text_terminate(&row), "jobs: made_by=a | - | key=1");
    text_free(&row);
    sim_matchers_done(&matchers);
}

#define OBSERVED(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        OBSERVED(an_exporter_that_owes_nothing_is_not_stuck),
        OBSERVED(a_rejection_names_the_record_that_it_quotes),
        OBSERVED(rejections_during_a_fault_do_not_explain_a_stall),
        OBSERVED(a_rejected_handshake_is_harmless_if_writes_follow),
        OBSERVED(a_full_buffer_does_not_hide_a_missing_task),
        OBSERVED(a_position_that_is_too_low_is_no_missing_task),
        OBSERVED(only_kinds_that_it_never_acknowledged_count_as_ignored),
        OBSERVED(a_commit_inside_a_batch_shows_after_many_other_operations),
        OBSERVED(a_swallowed_exception_may_be_reported_after_the_acknowledgement),
        OBSERVED(only_the_error_that_passing_batches_lack_is_shown),
        OBSERVED(an_error_before_the_first_fault_is_not_its_result),
        OBSERVED(a_harmless_fault_in_an_earlier_batch_is_not_shown),
        OBSERVED(a_log_line_is_no_failed_request),
        OBSERVED(the_rejection_of_a_clean_up_explains_no_missing_record),
        OBSERVED(advice_needs_more_than_the_checker),
        OBSERVED(a_record_is_not_called_unsent_if_requests_show_none),
        OBSERVED(a_large_record_is_named_even_if_its_batch_is_lost_too),
        OBSERVED(a_large_record_does_not_explain_the_batch_that_a_fault_has_hit),
        OBSERVED(a_kind_is_named_only_if_no_record_of_it_is_intact),
        OBSERVED(the_last_record_of_each_batch_is_named),
        OBSERVED(a_retry_with_a_part_of_the_batch_is_counted),
        OBSERVED(the_last_line_before_a_loss_is_shown_unless_a_passing_run_has_it),
        OBSERVED(a_replaced_file_is_found_under_its_later_name),
        OBSERVED(a_power_loss_explains_only_the_writes_after_the_last_sync),
        OBSERVED(a_statement_that_deletes_the_record_is_found_much_later),
        OBSERVED(a_clean_up_that_does_not_name_the_record_is_shown_but_not_blamed),
        OBSERVED(a_fault_in_the_middle_of_a_long_batch_is_shown),
        OBSERVED(a_total_that_is_too_high_points_to_the_lost_response),
        OBSERVED(a_column_is_not_to_be_ignored_if_large_batches_lose_rows),
        OBSERVED(an_error_of_a_passing_run_is_withdrawn),
        OBSERVED(a_stall_does_not_begin_with_the_remark_of_a_library),
        OBSERVED(nor_with_an_error_from_which_the_exporter_recovered),
        OBSERVED(nor_with_one_that_a_passing_run_has),
        OBSERVED(only_hundreds_of_equal_failures_delay_a_timer),
        cmocka_unit_test(a_trace_gives_no_place_if_the_exporter_has_reported_no_error),
        cmocka_unit_test(a_filter_is_declared_only_if_its_field_is_known),
        cmocka_unit_test(the_suggested_pattern_hides_only_its_column),
        cmocka_unit_test(signatures_leave_out_values_but_keep_names),
        cmocka_unit_test(the_place_comes_from_the_trace_of_the_reported_error),
        cmocka_unit_test(the_place_is_the_innermost_frame_outside_libraries)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
