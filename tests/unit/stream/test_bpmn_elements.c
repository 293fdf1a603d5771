/* Record sequences and rejections of listeners, compensation and ad-hoc sub-processes. */
#include "unit/stream/bpmn_harness.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define LISTENER_DONE(id)                                                                          \
    "JOB COMPLETED; PROCESS_EVENT TRIGGERING; " id " COMPLETE_EXECUTION_LISTENER; "                \
    "PROCESS_EVENT TRIGGERED"
#define INVOKED(id)                                                                                \
    "COMPENSATION TRIGGERED; " id ":b ACTIVATING; " id ":b ACTIVATED; " id ":b COMPLETING; " id    \
    ":b COMPLETED; undo-" id " ACTIVATE"
#define INNER "h#innerInstance"
#define AD_HOC(attributes, extensions, inner)                                                      \
    START("s") FLOW("s", "h") "<adHocSubProcess id='h' " attributes ">" EXT(extensions) inner      \
    "</adHocSubProcess>"
#define ACTIVE(list) "<z:adHoc activeElementsCollection='=" list "'/>"
#define RESERVED_HEADER                                                                            \
    "<z:taskHeaders><z:header key='io.camunda.zeebe:assignee' value='x'/></z:taskHeaders>"
#define OWN_HEADER                                                                                 \
    "<z:taskListener eventType='creating' type='a'>" RESERVED_HEADER "</z:taskListener>"
#define assert_text(bytes, text) assert_true(wg_bytes_equal(bytes, wg_bytes_str(text)))

static void done(struct harness *h, const char *type, const char *variables) {
    bpmn_complete_job(h, bpmn_job(h, type), variables, NULL);
}

static void decided(struct harness *h, const char *type, struct wg_job_result result) {
    bpmn_complete_job(h, bpmn_job(h, type), NULL, &result);
}

static void expect_rejection(struct harness *h, enum wg_rejection_type type) {
    harness_settle(h);
    assert_int_equal(h->replies[0].record_type, WG_REJECTION);
    assert_int_equal(h->replies[0].rejection_type, type);
}

static union wg_any_typed_value last(struct harness *h, uint8_t value_type, uint8_t intent) {
    union wg_any_typed_value value;
    assert_int_equal(wg_value_decode(value_type, bpmn_last(h, value_type, intent).value, &value),
                     WG_OK);
    return value;
}

static wg_key instance_of(struct harness *h) {
    return last(h, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED)
        .process_instance_creation.process_instance_key;
}

static void resolve(struct harness *h, const char *type) {
    assert_text(last(h, WG_VT_INCIDENT, WG_INCIDENT_CREATED).incident.error_type, type);
    harness_resolve(h, bpmn_last(h, WG_VT_INCIDENT, WG_INCIDENT_CREATED).key);
}

static void run_out_of_retries(struct harness *h, const char *type, const char *incident) {
    wg_key job = bpmn_job(h, type);
    harness_fail(h, job, 0, 0);
    harness_update_retries(h, job, 1);
    resolve(h, incident);
}

static bool has_header(struct harness *h, const char *encoded) {
    struct wg_bytes headers = last(h, WG_VT_JOB, WG_JOB_CREATED).job.custom_headers;
    return memmem(headers.ptr, headers.len, encoded, strlen(encoded)) != NULL;
}

/* --- execution listeners ---------------------------------------------------------------------- */

static void listeners_run_in_order_and_set_variables(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_6,
        EXT(LISTENERS(ON("start", "first") ON("end", "last"))) START("s") FLOW("s", "t")
            TASK("t", LISTENERS(ON("start", "a") ON("end", "c") ON("start", "=next"))));
    bpmn_expect(h, "p ACTIVATING; JOB CREATED");
    struct wg_value_job job = last(h, WG_VT_JOB, WG_JOB_CREATED).job;
    assert_text(job.job_kind, "EXECUTION_LISTENER");
    assert_text(job.job_listener_event_type, "START");
    assert_text(job.element_id, "p");
    done(h, "first", NULL);
    bpmn_expect(h, LISTENER_DONE("p") "; p ACTIVATED");
    assert_text(last(h, WG_VT_JOB, WG_JOB_COMPLETED).job.element_id, "p");
    done(h, "a", "{next: \"b\"}");
    bpmn_expect(h, LISTENER_DONE("t") "; next=b; JOB CREATED");
    assert_int_not_equal(last(h, WG_VT_VARIABLE, WG_VARIABLE_CREATED).variable.scope_key,
                         instance_of(h));
    done(h, "b", NULL);
    bpmn_expect(h, LISTENER_DONE("t") "; JOB CREATED; t ACTIVATED");
    done(h, "t", NULL);
    bpmn_expect(h, "t COMPLETING; PROCESS_EVENT TRIGGERED; JOB CREATED");
    done(h, "c", "{next: 2}");
    bpmn_expect(h,
                LISTENER_DONE("t") "; next=2; t COMPLETED; p COMPLETE; p COMPLETING; JOB CREATED");
    assert_int_equal(last(h, WG_VT_VARIABLE, WG_VARIABLE_CREATED).variable.scope_key,
                     instance_of(h));
    done(h, "last", NULL);
    bpmn_all_is_over(h);
}

static void incidents_repeat_one_listener_or_all(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_6, NODE("startEvent", "s", EXT(LISTENERS(ON("end", "a") ON("end", "=next")))));
    harness_throw(h, bpmn_job(h, "a"), "E");
    expect_rejection(h, WG_REJECT_INVALID_STATE);
    done(h, "a", NULL);
    resolve(h, "EXTRACT_VALUE_ERROR");
    done(h, "a", "{next: \"b\"}");
    run_out_of_retries(h, "b", "EXECUTION_LISTENER_NO_RETRIES");
    done(h, "b", NULL);
    bpmn_all_is_over(h);
}

static void before_all_and_cancel_listeners_run(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_10,
        EXT(LISTENERS(ON("cancel", "bye"))) START("s") FLOW("s", "t")
            NODE("serviceTask", "t",
                 EXT(JOB("t") "<z:taskHeaders><z:header key='k' value='1'/><z:header key='m' "
                     "value='2'/></z:taskHeaders>" LISTENERS(ON("beforeAll", "all")
                     "<z:executionListener eventType='start' type='each'><z:taskHeaders>"
                     "<z:header key='k' value='3'/></z:taskHeaders></z:executionListener>"))
                 EACH("=items", "")));
    assert_text(last(h, WG_VT_JOB, WG_JOB_CREATED).job.job_listener_event_type, "BEFORE_ALL");
    done(h, "all", "{items: [7]}");
    bpmn_expect(h, "t ACTIVATING; loopCounter=1; JOB CREATED");
    assert_true(has_header(h, "\x82\xa1m\xa1" "2\xa1k\xa1" "3"));
    harness_cancel(h, instance_of(h));
    bpmn_expect(h, "t TERMINATING; JOB CANCELED; t TERMINATED; t TERMINATED; JOB CREATED");
    done(h, "bye", NULL);
    bpmn_expect(h, LISTENER_DONE("p") "; p TERMINATED");
    bpmn_all_is_over(h);
}

/* --- user tasks ------------------------------------------------------------------------------- */

#define ASSIGNED_TASK(listeners)                                                                   \
    START("s") FLOW("s", "u")                                                                      \
    USER("u", "<z:assignmentDefinition assignee='ann'/>" TASK_LISTENERS(listeners))
#define TASK_LISTENER_DONE "JOB COMPLETED; USER_TASK COMPLETE_TASK_LISTENER"

static wg_key task_of(struct harness *h) {
    return bpmn_last(h, WG_VT_USER_TASK, WG_USER_TASK_CREATING).key;
}

static void user_tasks_change_as_in_their_version(void **unused) {
    (void)unused;
    for (int later = 0; later < 2; later++) {
        struct harness *h = bpmn_started(later ? WG_ZEEBE_8_8 : WG_ZEEBE_8_6, ASSIGNED_TASK(""));
        bpmn_expect(
            h, later ? "USER_TASK CREATED; USER_TASK ASSIGNING; USER_TASK ASSIGNED; u ACTIVATED"
                     : "USER_TASK CREATED; u ACTIVATED");
        assert_text(last(h, WG_VT_USER_TASK, WG_USER_TASK_CREATED).user_task.assignee,
                    later ? "" : "ann");
        bpmn_change_task(h, task_of(h), WG_USER_TASK_CLAIM, "bob");
        expect_rejection(h, WG_REJECT_INVALID_STATE);
        bpmn_change_task(h, task_of(h), WG_USER_TASK_ASSIGN, "");
        bpmn_change_task(h, task_of(h), WG_USER_TASK_CLAIM, "bob");
        bpmn_expect(h, later ? "USER_TASK CLAIM; USER_TASK CLAIMING; USER_TASK ASSIGNED"
                             : "USER_TASK CLAIM; USER_TASK ASSIGNING; USER_TASK ASSIGNED");
        assert_int_equal(h->replies[0].intent, WG_USER_TASK_ASSIGNED);
        bpmn_change_task(h, task_of(h), WG_USER_TASK_UPDATE, "");
        harness_complete_user_task(h, task_of(h));
        struct wg_value_user_task task = last(h, WG_VT_USER_TASK, WG_USER_TASK_COMPLETED).user_task;
        assert_text(task.assignee, "bob");
        assert_int_equal(task.priority, 80);
        bpmn_all_is_over(h);
    }
}

static void task_listeners_correct_and_deny(void **unused) {
    (void)unused;
    const struct wg_job_result urgent = {.corrected = WG_TASK_PRIORITY, .corrections.priority = 9};
    const struct wg_job_result to_bob = {.corrected = WG_TASK_ASSIGNEE,
                                         .corrections.assignee = wg_bytes_str("bob")};
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_8, ASSIGNED_TASK(AT("creating", "new") AT("assigning", "who")
                                        AT("completing", "a") AT("completing", "b")));
    bpmn_expect(h, "u ACTIVATING; USER_TASK CREATING; JOB CREATED; u ACTIVATED");
    harness_complete_user_task(h, task_of(h));
    expect_rejection(h, WG_REJECT_INVALID_STATE);
    decided(h, "new", to_bob);
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    decided(h, "new", (struct wg_job_result){.denied = true});
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    done(h, "new", "{x: 1}");
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    decided(h, "new", urgent);
    bpmn_expect(h, TASK_LISTENER_DONE
                "; USER_TASK CORRECTED; USER_TASK CREATED; USER_TASK ASSIGNING; JOB CREATED");
    assert_true(has_header(h, "changedAttributes\xac[\"assignee\"]") && has_header(h, "\xa3"
                                                                                      "ann"));
    decided(h, "who", (struct wg_job_result){.denied = true, .corrected = WG_TASK_DUE_DATE});
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    decided(h, "who", (struct wg_job_result){.denied = true});
    bpmn_expect(h, "JOB COMPLETED; USER_TASK DENY_TASK_LISTENER; USER_TASK ASSIGNMENT_DENIED");
    harness_complete_user_task(h, task_of(h));
    decided(h, "a", to_bob);
    run_out_of_retries(h, "b", "TASK_LISTENER_NO_RETRIES");
    decided(h, "b", (struct wg_job_result){.denied = true});
    bpmn_expect(h, "USER_TASK DENY_TASK_LISTENER; USER_TASK COMPLETION_DENIED");
    harness_complete_user_task(h, task_of(h));
    bpmn_expect(h, "USER_TASK COMPLETING; JOB CREATED");
    assert_int_equal(h->replies[0].intent, WG_USER_TASK_COMPLETING);
    decided(h, "a", urgent);
    done(h, "b", NULL);
    bpmn_expect(h,
                TASK_LISTENER_DONE "; JOB CREATED; JOB COMPLETE; " TASK_LISTENER_DONE
                                   "; USER_TASK COMPLETED; PROCESS_EVENT TRIGGERING; u COMPLETE");
    struct wg_value_user_task task = last(h, WG_VT_USER_TASK, WG_USER_TASK_COMPLETED).user_task;
    assert_text(task.assignee, "");
    assert_int_equal(task.priority, 9);
    bpmn_all_is_over(h);
}

static void termination_waits_for_canceling_listeners(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_8, ASSIGNED_TASK(AT("assigning", "who") AT("canceling", "=type"))
                          BOUNDARY("late", "u", TIMER("PT1S")));
    harness_advance(h, 2000);
    bpmn_expect(h, "u TERMINATING; JOB CANCELED; USER_TASK CANCELING; INCIDENT CREATED");
    bpmn_set(h, last(h, WG_VT_INCIDENT, WG_INCIDENT_CREATED).incident.variable_scope_key,
             "{type: \"bye\"}");
    resolve(h, "EXTRACT_VALUE_ERROR");
    done(h, "bye", NULL);
    bpmn_expect(h, TASK_LISTENER_DONE "; USER_TASK CANCELED; u CONTINUE_TERMINATING; u TERMINATED; "
                                      "PROCESS_EVENT TRIGGERED; late ACTIVATING");
    bpmn_all_is_over(h);
}

/* --- compensation ----------------------------------------------------------------------------- */

#define PASS(id) NODE("task", id, "")
#define BOX(id, inner) NODE("subProcess", id, START(id ":s") inner)

static void compensation_reaches_into_completed_scopes(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_6, START("s") NODE("task", "a", EACH("=[1, 2]", "")) UNDO("a")
                          BOX("box", PASS("b") UNDO("b") FLOW("box:s", "b"))
                              NODE("endEvent", "e", COMPENSATE) FLOW("s", "a") FLOW("a", "box")
                                  FLOW("box", "e"));
    bpmn_expect(h, "box COMPLETING; COMPENSATION CREATED; box COMPLETED");
    bpmn_expect(h, "e ACTIVATED; " INVOKED("a") "; COMPENSATION TRIGGERED; " INVOKED("b"));
    struct wg_value_process_instance handler =
        last(h, WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATED).process_instance;
    assert_text(handler.bpmn_event_type, "COMPENSATION");
    assert_int_equal(handler.flow_scope_key, instance_of(h));
    done(h, "undo-b", NULL);
    done(h, "undo-a", NULL);
    bpmn_expect(h, "undo-b COMPLETED; COMPENSATION COMPLETED; JOB COMPLETE");
    bpmn_expect(h, "undo-a COMPLETED; COMPENSATION COMPLETED; COMPENSATION COMPLETED; e COMPLETE");
    bpmn_all_is_over(h);
}

static void event_sub_process_compensates_one_activity(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_6,
        START("s") PASS("a") UNDO("a") PASS("b") UNDO("b") TASK("t", "") FLOW("s", "a")
            FLOW("a", "b") FLOW("b", "t") EVENT_SUB(
                "fix", "true", "<errorEventDefinition errorRef='E'/>",
                NODE("endEvent", "e", "<compensateEventDefinition activityRef='b'/>")
                    FLOW("fix:s", "e")));
    harness_throw(h, bpmn_job(h, "t"), "E");
    bpmn_expect(h, "e ACTIVATED; " INVOKED("b") "; undo-b ACTIVATING");
    done(h, "undo-b", NULL);
    bpmn_expect(h, "p COMPLETING; COMPENSATION DELETED; p COMPLETED");
    bpmn_all_is_over(h);
}

static void terminated_scopes_are_not_compensated(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_6,
        START("s") BOX("box", PASS("a") UNDO("a") TASK("t", "") FLOW("box:s", "a") FLOW("a", "t"))
            BOUNDARY("late", "box", TIMER("PT1S")) NODE("endEvent", "e", COMPENSATE)
                FLOW("s", "box") FLOW("late", "e"));
    harness_advance(h, 2000);
    bpmn_expect(h, "t TERMINATED; COMPENSATION DELETED; box TERMINATED");
    bpmn_expect(h, "e ACTIVATED; e COMPLETE");
    bpmn_all_is_over(h);
}

/* --- ad-hoc sub-processes --------------------------------------------------------------------- */

#define TOOLS TASK("a", "") TASK("b", "") PASS("c") FLOW("b", "c")

static void version_8_7_has_no_inner_instances(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(WG_ZEEBE_8_7, AD_HOC("", ACTIVE("ids"), TOOLS));
    bpmn_set(h, instance_of(h), "{ids: [\"a\", \"c\"]}");
    resolve(h, "EXTRACT_VALUE_ERROR");
    bpmn_expect(h, "INCIDENT RESOLVED; INCIDENT CREATED");
    bpmn_set(h, instance_of(h), "{ids: [\"a\", \"b\"]}");
    resolve(h, "EXTRACT_VALUE_ERROR");
    bpmn_expect(h, "INCIDENT RESOLVED; h ACTIVATED; a ACTIVATE; b ACTIVATE");
    done(h, "a", NULL);
    done(h, "b", NULL);
    bpmn_expect(h, "c COMPLETED; h COMPLETE; h COMPLETING");
    bpmn_all_is_over(h);
}

static void condition_cancels_or_waits(void **unused) {
    (void)unused;
    struct harness *h =
        bpmn_started(WG_ZEEBE_8_8, AD_HOC("", ACTIVE("[\"a\", \"b\"]"), TOOLS UNTIL("=stop")));
    bpmn_expect(h, "h ACTIVATED; " INNER " ACTIVATING; " INNER " ACTIVATED; a ACTIVATE");
    done(h, "a", NULL);
    bpmn_set(h, instance_of(h), "{stop: true}");
    resolve(h, "EXTRACT_VALUE_ERROR");
    bpmn_expect(h, "b TERMINATED; " INNER " TERMINATED; h COMPLETE");
    bpmn_all_is_over(h);

    h = bpmn_started(WG_ZEEBE_8_8,
                     AD_HOC("cancelRemainingInstances='false'", "", TOOLS UNTIL("=true")));
    struct wg_ad_hoc_instruction start = {
        .key = bpmn_last(h, WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATED).key,
        .activate_elements = bpmn_activations("ac")};
    bpmn_instruct(h, &start);
    expect_rejection(h, WG_REJECT_NOT_FOUND);
    start.activate_elements = bpmn_activations("ab");
    bpmn_instruct(h, &start);
    bpmn_expect(h, INNER " ACTIVATED; n=2; b ACTIVATE; INSTRUCTION ACTIVATED");
    done(h, "a", NULL);
    done(h, "b", NULL);
    bpmn_expect(h, INNER " COMPLETED; h COMPLETE");
    bpmn_instruct(h, &start);
    expect_rejection(h, WG_REJECT_NOT_FOUND);
    bpmn_all_is_over(h);
}

static void cancelling_by_instruction_meets_no_condition(void **unused) {
    (void)unused;
    struct harness *h =
        bpmn_started(WG_ZEEBE_8_8, AD_HOC("", ACTIVE("[\"a\"]"), TOOLS UNTIL("=stop = true")));
    struct wg_ad_hoc_instruction instruction = {
        .key = last(h, WG_VT_VARIABLE, WG_VARIABLE_CREATED).variable.scope_key,
        .cancel_remaining = true};
    bpmn_instruct(h, &instruction);
    bpmn_expect(h, "a TERMINATED; " INNER " TERMINATED");
    assert_false(bpmn_logged(h, "h COMPLETE"));
    instruction.activate_elements = bpmn_activations("a");
    bpmn_instruct(h, &instruction);
    done(h, "a", "{stop: true}");
    bpmn_all_is_over(h);
}

static void worker_drives_the_sub_process(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_8,
        AD_HOC("", JOB("agent") "<z:adHoc outputCollection='all' outputElement='=n'/>",
               "<serviceTask id='a' name='Add'><documentation>Adds</documentation>" EXT(
                   JOB("a") "<z:properties><z:property name='k' value='v'/></z:properties>"
                            "<z:ioMapping><z:input target='x' source='=fromAi(toolCall.x, \"X\")'/>"
                            "</z:ioMapping>") "</serviceTask>" TASK("b", "")));
    bpmn_expect(h, "h ACTIVATING; adHocSubProcessElements=list2 map5 elementId a elementName Add "
                   "documentation Adds properties map1 k v parameters list1 map2 name toolCall.x "
                   "description X map1 elementId b; all=list0; JOB CREATED; h ACTIVATED");
    struct wg_job_result result = {.fulfilled = true, .activate_elements = bpmn_activations("aab")};
    decided(h, "agent", result);
    expect_rejection(h, WG_REJECT_INVALID_ARGUMENT);
    result.fulfilled = false;
    run_out_of_retries(h, "agent", "AD_HOC_SUB_PROCESS_NO_RETRIES");
    decided(h, "agent", result);
    bpmn_expect(h, "JOB COMPLETED; INSTRUCTION ACTIVATE; " INNER " ACTIVATING");
    wg_job_result_read(last(h, WG_VT_JOB, WG_JOB_COMPLETED).job.unknown, &result);
    assert_true(wg_bytes_equal(result.activate_elements, bpmn_activations("aab")));
    done(h, "b", NULL);
    done(h, "a", NULL);
    bpmn_expect(h, "all=list2 3 1; " INNER " COMPLETED; JOB CANCELED; JOB CREATED");
    decided(h, "agent", (struct wg_job_result){.fulfilled = true, .cancel_remaining = true});
    bpmn_expect(h, "JOB COMPLETED; INSTRUCTION COMPLETE; INSTRUCTION COMPLETED; BATCH TERMINATE");
    bpmn_expect(h, INNER " TERMINATED; h COMPLETE; h COMPLETING; all=list2 3 1; h COMPLETED");
    bpmn_all_is_over(h);
}

static void event_sub_processes_recall_or_dismiss_the_worker(void **unused) {
    (void)unused;
    struct harness *h = bpmn_started(
        WG_ZEEBE_8_8, AD_HOC("", JOB("agent"), TOOLS EVENT_SUB("soon", "false", TIMER("PT1S"), "")
                                                   EVENT_SUB("late", "true", TIMER("PT5S"), "")));
    harness_advance(h, 2000);
    bpmn_expect(h, "soon COMPLETED; JOB CANCELED; JOB CREATED");
    harness_advance(h, 5000);
    bpmn_expect(h, "PROCESS_EVENT TRIGGERING; JOB CANCELED; late ACTIVATE");
    bpmn_expect(h, "late COMPLETED; h COMPLETE");
    bpmn_all_is_over(h);
}

/* --- the rest --------------------------------------------------------------------------------- */

/* Small batches leave the commands for later instances behind the first instance's completion. */
static void met_condition_ends_a_large_body(void **unused) {
    (void)unused;
    struct harness *h = bpmn_deployed(
        WG_ZEEBE_8_6, 1,
        START("s") FLOW("s", "t") NODE("serviceTask", "t",
            EXT(JOB("t")) EACH("=for i in 1..200 return i", UNTIL("=loopCounter = 1"))));
    h->options.max_message_bytes = 12000;
    harness_lead(h);
    harness_create_of(h, "p", NULL, 0);
    wg_key job;
    while (bpmn_keys(h, WG_CF_JOB, &job, 1) == 0) {
        harness_commit(h, h->commit + 1);
    }
    bpmn_complete_job(h, job, NULL, NULL);
    bpmn_expect(h, "BATCH ACTIVATE rejected");
    bpmn_all_is_over(h);
}

/* Each signal triggers an event sub-process that never starts. */
static void banned_instance_accepts_any_number_of_signals(void **unused) {
    (void)unused;
    struct harness *h = bpmn_deployed(
        WG_ZEEBE_8_6, 100,
        START("s") FLOW("s", "t") NODE("intermediateCatchEvent", "t", TIMER("PT1S"))
            EVENT_SUB("each", "false", "<signalEventDefinition signalRef='S'/>", ""));
    harness_create_of(h, "p", "waggle:poison", 1);
    harness_settle(h);
    harness_advance(h, 2000);
    bpmn_expect(h, "ERROR CREATED");
    struct wg_value_signal signal;
    assert_int_equal(wg_value_init(WG_VT_SIGNAL, &signal), WG_OK);
    signal.signal_name = wg_bytes_str("S");
    for (int i = 0; i < 300; i++) {
        harness_request(h, WG_VT_SIGNAL, WG_SIGNAL_BROADCAST, WG_KEY_NONE, &signal);
        harness_settle(h);
        assert_int_equal(h->replies[0].record_type, WG_EVENT);
    }
    harness_cancel(h, instance_of(h));
    bpmn_expect(h, "p TERMINATED");
    wg_key left;
    assert_int_equal(bpmn_keys(h, WG_CF_SCOPE_TRIGGER, &left, 1), 0);
    harness_free(h);
}

static void reader_names_versions_and_mistakes(void **unused) {
    (void)unused;
    static const struct {
        enum wg_zeebe_version version;
        const char *content, *words;
    } rows[] = {
        {WG_ZEEBE_8_6, AD_HOC("", "", TOOLS), "needs Zeebe 8.7 or later"},
        {WG_ZEEBE_8_7, AD_HOC("", "", TOOLS UNTIL("=x")), "needs Zeebe 8.8"},
        {WG_ZEEBE_8_7, AD_HOC("", JOB("agent"), TOOLS), "needs Zeebe 8.8"},
        {WG_ZEEBE_8_7, ASSIGNED_TASK(AT("creating", "a")), "needs Zeebe 8.8"},
        {WG_ZEEBE_8_9, EXT(LISTENERS(ON("cancel", "a"))) START("s"), "needs Zeebe 8.10"},
        {WG_ZEEBE_8_8, AD_HOC("", "", TOOLS START("x")), "start or end events"},
        {WG_ZEEBE_8_8, AD_HOC("cancelRemainingInstances='0'", JOB("a"), TOOLS), "has a job worker"},
        {WG_ZEEBE_8_8, AD_HOC("", "", ""), "needs an activity"},
        {WG_ZEEBE_8_8, AD_HOC("", JOB("agent") ACTIVE("x"), TOOLS), "has a job worker"},
        {WG_ZEEBE_8_8, START("s") TASK("t", TASK_LISTENERS(AT("creating", "a"))),
         "not a user task"},
        {WG_ZEEBE_8_8, NODE("startEvent", "s", EXT(LISTENERS(ON("start", "a")))), "a start or"},
        {WG_ZEEBE_8_8, START("s") NODE("parallelGateway", "g", EXT(LISTENERS(ON("end", "a")))),
         "a gateway"},
        {WG_ZEEBE_8_8, START("s") TASK("t", LISTENERS(ON("end", "a") ON("end", "a"))), "duplicate"},
        {WG_ZEEBE_8_8,
         START("s") USER("t", TASK_LISTENERS(AT("creating", "a")) RESERVED_HEADER), "is reserved"},
        {WG_ZEEBE_8_10, START("s") USER("t", TASK_LISTENERS(OWN_HEADER)), "is reserved"},
        {WG_ZEEBE_8_8, START("s") TASK("t", LISTENERS(ON("end", ""))), "needs a type"},
        {WG_ZEEBE_8_8, START("s") TASK("t", LISTENERS(ON("end", "=1 +"))), "type `=1 +`"},
        {WG_ZEEBE_8_10, START("s") TASK("t", LISTENERS(ON("beforeAll", "a"))), "multi-instance"},
        {WG_ZEEBE_8_10, START("s") TASK("t", LISTENERS(ON("cancel", "a"))), "not a process"},
        {WG_ZEEBE_8_6, START("s") PASS("a") BOUNDARY("b", "a", COMPENSATE), "an association"},
        {WG_ZEEBE_8_6, START("s") PASS("a") UNDO("a") FLOW("s", "undo-a"), "sequence flows"},
        {WG_ZEEBE_8_6,
         START("s") PASS("a") NODE("endEvent", "e", "<compensateEventDefinition activityRef='a'/>"),
         "activityRef"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const char *problem = bpmn_problem_of(rows[i].version, rows[i].content);
        if (strstr(problem, rows[i].words) == NULL) {
            fail_msg("row %zu: \"%s\" does not say \"%s\"", i, problem, rows[i].words);
        }
    }
}

static void header_keys_are_reserved_only_for_task_listeners(void **unused) {
    (void)unused;
    const char *models[] = {
        START("s") USER("t", RESERVED_HEADER),
        START("s") USER("t", LISTENERS(ON("start", "a")) RESERVED_HEADER),
        START("s") TASK("t", LISTENERS("<z:executionListener eventType='start' type='a'>"
                                       RESERVED_HEADER "</z:executionListener>"))};
    for (size_t i = 0; i < sizeof models / sizeof *models; i++) {
        assert_string_equal(bpmn_problem_of(WG_ZEEBE_8_10, models[i]), "");
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(listeners_run_in_order_and_set_variables),
        cmocka_unit_test(incidents_repeat_one_listener_or_all),
        cmocka_unit_test(before_all_and_cancel_listeners_run),
        cmocka_unit_test(user_tasks_change_as_in_their_version),
        cmocka_unit_test(task_listeners_correct_and_deny),
        cmocka_unit_test(termination_waits_for_canceling_listeners),
        cmocka_unit_test(compensation_reaches_into_completed_scopes),
        cmocka_unit_test(event_sub_process_compensates_one_activity),
        cmocka_unit_test(terminated_scopes_are_not_compensated),
        cmocka_unit_test(version_8_7_has_no_inner_instances),
        cmocka_unit_test(condition_cancels_or_waits),
        cmocka_unit_test(cancelling_by_instruction_meets_no_condition),
        cmocka_unit_test(worker_drives_the_sub_process),
        cmocka_unit_test(event_sub_processes_recall_or_dismiss_the_worker),
        cmocka_unit_test(met_condition_ends_a_large_body),
        cmocka_unit_test(banned_instance_accepts_any_number_of_signals),
        cmocka_unit_test(header_keys_are_reserved_only_for_task_listeners),
        cmocka_unit_test(reader_names_versions_and_mistakes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
