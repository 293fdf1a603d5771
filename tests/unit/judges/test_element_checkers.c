/* The checkers of listeners, user tasks, compensation and ad-hoc sub-processes, fed with committed
 * records made by hand. Each history is accepted, and reported with one detail changed. */
#include "sim/judges/elements.h"
#include "sim/judges/rule.h"
#include "tests/unit/judges/excused.h"
#include "tests/unit/judges/json_value.h"
#include "tests/unit/judges/no_disks.h"
#include "waggle/intents.h"

#define RECORDS 48
#define TEXT(literal) {(const uint8_t *)(literal), sizeof(literal) - 1}
#define NAMED(name) .process = TEXT("p"), .id = TEXT(name), .parent = &model[PROCESS]
#define WITH_TOOL .first_activatable = &model[TOOL], .has_inner_instances = true

enum {
    PROCESS, TASK, FORM, JOB_FORM, BOOK, UNDO, THROW,
    AGENT, PLAIN, CONDITIONAL, SAME_NAME, INNER, TOOL, ON_EVENT, START, BODY,
    ELEMENTS
};
enum { INSTANCE = 10, ELEMENT = 20, OTHER = 30, CHILD = 40, JOB = 50, ENTITY = 60 };

static struct sim_judge_listener listeners[] = {{{.literal = TEXT("first")}, 3},
                                                {{.literal = TEXT("second")}, 3}};

static struct sim_judge_header form_headers[] = {{TEXT("io.camunda.zeebe:assignee"), TEXT("ann")},
                                                 {TEXT("team"), TEXT("red")}};

static struct sim_judge_element model[ELEMENTS] = {
    [PROCESS] = {.process = TEXT("p"), .id = TEXT("p")},
    [TASK] = {NAMED("task"), .listeners = listeners, .listener_count = 2,
              .listeners_at[SIM_AT_START] = 2},
    [FORM] = {NAMED("form"), .listeners = listeners, .listener_count = 1,
              .listeners_at[SIM_AT_COMPLETING] = 1},
    [JOB_FORM] = {NAMED("job-form"), .properties = {.headers = form_headers, .header_count = 2}},
    [BOOK] = {NAMED("book"), .compensation.handler = &model[UNDO]},
    [UNDO] = {NAMED("undo"), .compensation.is_handler = true},
    [THROW] = {NAMED("throw"), .compensation.throws = true},
    [AGENT] = {NAMED("agent"), .role = SIM_AS_AD_HOC, .first_event = &model[START],
               .ad_hoc = {WITH_TOOL, .has_job = true, .has_literal = true}},
    [PLAIN] = {NAMED("plain"), .role = SIM_AS_AD_HOC, .first_event = &model[START],
               .ad_hoc = {WITH_TOOL, .has_literal = true}},
    [CONDITIONAL] = {NAMED("conditional"), .role = SIM_AS_AD_HOC,
                     .ad_hoc = {WITH_TOOL, .has_literal = true},
                     .loop = {.has_condition = true, .condition.test = SIM_TEST_TRUE}},
    [SAME_NAME] = {NAMED("same-name"), .role = SIM_AS_AD_HOC, .ad_hoc = {WITH_TOOL},
                   .loop = {.collection = TEXT("tools"), .output = TEXT("tools")}},
    [BODY] = {NAMED("body"), .body = true},
    [ON_EVENT] = {NAMED("on-event"), .role = SIM_AS_EVENT_SUBPROCESS},
    [START] = {.process = TEXT("p"), .id = TEXT("start"), .parent = &model[ON_EVENT],
               .holder = &model[PLAIN], .event = {.on = SIM_ON_ESCALATION, .starts = true}},
    [INNER] = {NAMED("inner"), .role = SIM_AS_INNER_INSTANCE},
    [TOOL] = {NAMED("tool"), .is_activatable = true}};

struct history {
    struct judge_record records[RECORDS];
    uint8_t values[RECORDS][VALUE_BYTES];
    bool begins_entry[RECORDS];
    uint32_t count;
    bool is_since_8_8; /* on every broker, from the start */
    uint64_t excused;  /* set by check() */
};

/* An event whose value is JSON with single quotes. */
static struct judge_record *__attribute__((format(printf, 5, 6)))
add(struct history *h, uint8_t type, uint8_t intent, wg_key key, const char *format, ...) {
    assert_true(h->count < RECORDS);
    va_list arguments;
    va_start(arguments, format);
    struct wg_bytes value = json_value(h->values[h->count], format, arguments);
    va_end(arguments);
    h->records[h->count] =
        (struct judge_record){.position = h->count + 1,
                              .key = key,
                              .instance = INSTANCE,
                              .record_type = WG_EVENT,
                              .value_type = type,
                              .intent = intent,
                              .value = value};
    return &h->records[h->count++];
}

static struct judge_record *element(struct history *h, uint8_t intent, int key, int scope,
                                    uint32_t which) {
    return add(h, WG_VT_PROCESS_INSTANCE, intent, key,
               "{'bpmnProcessId':'p','elementId':'%s','flowScopeKey':%d%s}",
               (const char *)model[which].id.ptr, scope,
               model[which].body ? ",'bpmnElementType':'MULTI_INSTANCE_BODY'" : "");
}

/* All events from `first` to `last`. */
static void pass(struct history *h, uint8_t first, uint8_t last, int key, int scope,
                 uint32_t which) {
    for (uint8_t intent = first; intent <= last; intent++) {
        element(h, intent, key, scope, which);
    }
}

static void activate(struct history *h, int key, int scope, uint32_t which) {
    pass(h, WG_PI_ELEMENT_ACTIVATING, WG_PI_ELEMENT_ACTIVATED, key, scope, which);
}

static void complete(struct history *h, int key, int scope, uint32_t which) {
    pass(h, WG_PI_ELEMENT_COMPLETING, WG_PI_ELEMENT_COMPLETED, key, scope, which);
}

/* Returns the reason of the first violation, or "". */
static const char *check(struct history *h, const struct judge_rule *rule) {
    const struct wg_partition_options partition = {.id = 1, .member_count = 1};
    const struct sim_judge_setup setup = {.brokers = 1,
                                          .partition_count = 1,
                                          .partitions = &partition,
                                          .identity_setup = h->is_since_8_8,
                                          .elements = model,
                                          .element_count = ELEMENTS};
    struct sim_judges *judges = sim_judges_new(&setup, &no_disks);
    for (uint32_t first = 0, end = 1; end <= h->count; end++) {
        if (end == h->count || h->begins_entry[end]) {
            struct judge_entry entry = {
                .records = &h->records[first], .count = end - first, .values = h->values[first]};
            rule->on.entry(judges, 1, &entry);
            first = end;
        }
    }
    if (rule->on.finish != NULL) {
        rule->on.finish(judges);
    }
    const char *reason =
        sim_judges_violation_count(judges) > 0 ? sim_judges_violation(judges, 0)->reason.id : "";
    h->excused = count_excused(judges, rule->id);
    sim_judges_free(judges);
    return reason;
}

/* --- listeners -------------------------------------------------------------------------------- */

/* One character for each event: "1" and "2" create the job of that listener, "c" completes a job,
 * and "i" resolves an incident of the element. */
static const char *start_task(const char *events) {
    struct history h = {0};
    activate(&h, INSTANCE, -1, PROCESS);
    element(&h, WG_PI_ELEMENT_ACTIVATING, ELEMENT, INSTANCE, TASK);
    for (; *events != '\0'; events++) {
        add(&h, *events == 'i' ? WG_VT_INCIDENT : WG_VT_JOB,
            *events == 'i'   ? WG_INCIDENT_RESOLVED
            : *events == 'c' ? WG_JOB_COMPLETED
                             : WG_JOB_CREATED,
            JOB,
            "{'elementInstanceKey':%d,'jobKind':'EXECUTION_LISTENER',"
            "'jobListenerEventType':'START','retries':3,'type':'%s'}",
            ELEMENT, *events == '1' ? "first" : "second");
    }
    element(&h, WG_PI_ELEMENT_ACTIVATED, ELEMENT, INSTANCE, TASK);
    return check(&h, &judge_listeners_rule);
}

static void listeners_run_once_and_in_order(void **state) {
    (void)state;
    assert_string_equal(start_task("1c2c"), "");
    assert_string_equal(start_task("1ci1c2c"), "");
    assert_string_equal(start_task("1c1c2c"), "wrong-listener");
    assert_string_equal(start_task("2c1c"), "wrong-listener");
    assert_string_equal(start_task("12cc"), "listener-too-early");
    assert_string_equal(start_task("1c2"), "listener-skipped");
}

/* --- user tasks ------------------------------------------------------------------------------- */

static void user_task(struct history *h, uint8_t intent, int priority, const char *changed) {
    add(h, WG_VT_USER_TASK, intent, ENTITY,
        "{'elementInstanceKey':%d,'priority':%d,'changedAttributes':[%s]}", ELEMENT, priority,
        changed);
}

/* A task of priority 50 is completed, up to the end of its listener. */
static void listen_to_completion(struct history *h, const char *result) {
    activate(h, INSTANCE, -1, PROCESS);
    activate(h, ELEMENT, INSTANCE, FORM);
    user_task(h, WG_USER_TASK_CREATING, 50, "");
    user_task(h, WG_USER_TASK_CREATED, 50, "");
    user_task(h, WG_USER_TASK_COMPLETING, 50, "");
    for (uint32_t i = 0; i < 2; i++) {
        add(h, WG_VT_JOB, i == 0 ? WG_JOB_CREATED : WG_JOB_COMPLETED, JOB,
            "{'elementInstanceKey':%d,'jobKind':'TASK_LISTENER','retries':3,'type':'first',"
            "'jobListenerEventType':'COMPLETING','result':{%s},'customHeaders':"
            "{'io.camunda.zeebe:priority':'50','io.camunda.zeebe:userTaskKey':'%d'}}",
            ELEMENT, result, ENTITY);
    }
}

static const char *decide(const char *result, uint8_t intent) {
    struct history h = {0};
    listen_to_completion(&h, result);
    user_task(&h, intent, 50, "");
    return check(&h, &judge_listeners_rule);
}

static void only_the_job_of_a_user_task_may_replace_a_reserved_header(void **state) {
    (void)state;
    static const struct {
        const char *type, *headers, *reason;
        uint64_t excused;
    } rows[] = {
        {"io.camunda.zeebe:userTask", "'io.camunda.zeebe:assignee':'ann','team':'red'", "", 0},
        {"io.camunda.zeebe:userTask", "'io.camunda.zeebe:assignee':'bob','team':'red'", "", 1},
        {"io.camunda.zeebe:userTask", "'io.camunda.zeebe:assignee':'ann','team':'blue'",
         "wrong-property", 0},
        {"io.camunda.zeebe:userTask", "'team':'red'", "wrong-property", 0},
        {"mail", "'io.camunda.zeebe:assignee':'bob','team':'red'", "wrong-property", 0}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct history h = {0};
        element(&h, WG_PI_ELEMENT_ACTIVATING, ELEMENT, INSTANCE, JOB_FORM);
        add(&h, WG_VT_JOB, WG_JOB_CREATED, JOB,
            "{'elementInstanceKey':%d,'type':'%s','customHeaders':{%s}}", ELEMENT, rows[i].type,
            rows[i].headers);
        assert_string_equal(check(&h, &judge_element_properties_rule), rows[i].reason);
        assert_int_equal(h.excused, rows[i].excused);
    }
}

static void only_a_denial_reverts_a_transition(void **state) {
    (void)state;
    assert_string_equal(decide("", WG_USER_TASK_COMPLETED), "");
    assert_string_equal(decide("'denied':true", WG_USER_TASK_COMPLETION_DENIED), "");
    assert_string_equal(decide("'denied':true", WG_USER_TASK_COMPLETED), "wrong-denial");
    assert_string_equal(decide("", WG_USER_TASK_COMPLETION_DENIED), "wrong-denial");
}

static const char *correct(bool is_recorded, int priority, const char *changed) {
    struct history h = {0};
    listen_to_completion(&h, "'correctedAttributes':['priority'],'corrections':{'priority':80}");
    if (is_recorded) {
        user_task(&h, WG_USER_TASK_CORRECTED, 80, "'priority'");
    }
    user_task(&h, WG_USER_TASK_COMPLETED, priority, changed);
    return check(&h, &judge_user_tasks_rule);
}

static void a_correction_shows_in_the_task(void **state) {
    (void)state;
    assert_string_equal(correct(true, 80, "'priority'"), "");
    assert_string_equal(correct(false, 80, "'priority'"), "correction-not-recorded");
    assert_string_equal(correct(true, 50, ""), "wrong-attributes");
    assert_string_equal(correct(true, 80, ""), "wrong-changed-attributes");
}

static void assignee_event(struct history *h, uint8_t intent, const char *assignee, bool changes) {
    add(h, WG_VT_USER_TASK, intent, ENTITY,
        "{'elementInstanceKey':%d,'assignee':'%s','changedAttributes':[%s]}", ELEMENT, assignee,
        changes ? "'assignee'" : "");
}

/* The model says "ann". Without `assigned`, no assignment follows the creation. */
static const char *create_task(bool is_since_8_8, const char *created, const char *assigned) {
    struct history h = {.is_since_8_8 = is_since_8_8};
    assignee_event(&h, WG_USER_TASK_CREATING, "ann", false);
    assignee_event(&h, WG_USER_TASK_CREATED, created, false);
    if (assigned != NULL) {
        assignee_event(&h, WG_USER_TASK_ASSIGNING, assigned, true);
        assignee_event(&h, WG_USER_TASK_ASSIGNED, assigned, true);
    }
    return check(&h, &judge_user_tasks_rule);
}

static void the_modelled_assignee_is_set_after_creation(void **state) {
    (void)state;
    assert_string_equal(create_task(true, "", "ann"), "");
    assert_string_equal(create_task(true, "ann", NULL), "assignment-missing");
    assert_string_equal(create_task(true, "ann", "ann"), "wrong-attributes");
    assert_string_equal(create_task(true, "", "bob"), "wrong-attributes");
    /* A cluster that starts with an older version may be upgraded. */
    assert_string_equal(create_task(false, "ann", NULL), "");
    assert_string_equal(create_task(false, "", "ann"), "");
    assert_string_equal(create_task(false, "", NULL), "wrong-attributes");
}

/* --- compensation ----------------------------------------------------------------------------- */

static void subscription(struct history *h, uint8_t intent) {
    add(h, WG_VT_COMPENSATION_SUBSCRIPTION, intent, ENTITY,
        "{'compensableActivityId':'book','compensableActivityInstanceKey':%d,"
        "'compensableActivityScopeKey':%d,'compensationHandlerId':'undo','throwEventId':'throw',"
        "'throwEventInstanceKey':%d,'compensationHandlerInstanceKey':%d}",
        ELEMENT, INSTANCE, OTHER, CHILD);
}

/* After the throw event is activated: "t" triggers the subscription and "c" completes it, "h" runs
 * the handler, and "e" ends the throw event. */
static const char *compensate(const char *events) {
    struct history h = {0};
    activate(&h, INSTANCE, -1, PROCESS);
    pass(&h, WG_PI_ELEMENT_ACTIVATING, WG_PI_ELEMENT_COMPLETING, ELEMENT, INSTANCE, BOOK);
    subscription(&h, WG_COMPENSATION_CREATED);
    element(&h, WG_PI_ELEMENT_COMPLETED, ELEMENT, INSTANCE, BOOK);
    activate(&h, OTHER, INSTANCE, THROW);
    for (; *events != '\0'; events++) {
        if (*events == 'h') {
            pass(&h, WG_PI_ELEMENT_ACTIVATING, WG_PI_ELEMENT_COMPLETED, CHILD, INSTANCE, UNDO);
        } else if (*events == 'e') {
            complete(&h, OTHER, INSTANCE, THROW);
        } else {
            subscription(&h,
                         *events == 't' ? WG_COMPENSATION_TRIGGERED : WG_COMPENSATION_COMPLETED);
        }
    }
    return check(&h, &judge_compensation_rule);
}

static void a_completed_activity_is_compensated_once(void **state) {
    (void)state;
    assert_string_equal(compensate("thce"), "");
    assert_string_equal(compensate("e"), "not-compensated");
    assert_string_equal(compensate("tthce"), "triggered-without-cause");
    assert_string_equal(compensate("thche"), "handler-without-trigger");
    assert_string_equal(compensate("tehc"), "handler-not-awaited");
    assert_string_equal(compensate("tche"), "ended-without-cause");
    assert_string_equal(compensate("the"), "subscription-left");
}

/* --- ad-hoc sub-processes --------------------------------------------------------------------- */

#define ONE_TOOL "'activateElements':[{'elementId':'tool'}]"

static void agent_job(struct history *h, uint8_t intent) {
    add(h, WG_VT_JOB, intent, JOB,
        "{'elementInstanceKey':%d,'jobKind':'AD_HOC_SUB_PROCESS','result':{" ONE_TOOL "}}",
        ELEMENT);
}

static struct judge_record *instruction(struct history *h, uint8_t intent) {
    return add(h, WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION, intent, ELEMENT,
               "{'adHocSubProcessInstanceKey':%d," ONE_TOOL "}", ELEMENT);
}

static void start_tool(struct history *h, int inner) {
    activate(h, inner, ELEMENT, INNER);
    element(h, WG_PI_ACTIVATE_ELEMENT, -1, inner, TOOL)->record_type = WG_COMMAND;
}

/* The worker asks for one tool. `jobs` are created when the first inner instance has completed. */
static const char *run_agent(int tools, int jobs, bool completes) {
    struct history h = {0};
    activate(&h, INSTANCE, -1, PROCESS);
    element(&h, WG_PI_ELEMENT_ACTIVATING, ELEMENT, INSTANCE, AGENT);
    agent_job(&h, WG_JOB_CREATED);
    element(&h, WG_PI_ELEMENT_ACTIVATED, ELEMENT, INSTANCE, AGENT);
    agent_job(&h, WG_JOB_COMPLETED);
    instruction(&h, WG_AD_HOC_ACTIVATE)->record_type = WG_COMMAND;
    for (int i = 0; i < tools; i++) {
        start_tool(&h, CHILD + i);
    }
    instruction(&h, WG_AD_HOC_ACTIVATED);
    complete(&h, CHILD, ELEMENT, INNER);
    for (int i = 0; i < jobs; i++) {
        agent_job(&h, WG_JOB_CREATED);
    }
    if (completes) {
        complete(&h, ELEMENT, INSTANCE, AGENT);
    }
    return check(&h, &judge_ad_hoc_sub_processes_rule);
}

static void an_ad_hoc_sub_process_follows_its_worker(void **state) {
    (void)state;
    assert_string_equal(run_agent(1, 1, false), "");
    assert_string_equal(run_agent(2, 1, false), "wrong-activations");
    assert_string_equal(run_agent(1, 0, false), "job-missing");
    assert_string_equal(run_agent(1, 2, false), "extra-job");
    assert_string_equal(run_agent(1, 1, true), "completed-too-early");
}

/* An instruction starts the inner instance `next`, and may cancel those from `oldest` on. */
static void request_tool(struct history *h, int oldest, int next, bool cancels) {
    for (int key = oldest; cancels && key < next; key++) {
        element(h, WG_PI_TERMINATE_ELEMENT, key, ELEMENT, INNER)->record_type = WG_COMMAND;
    }
    start_tool(h, next);
    add(h, WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION, WG_AD_HOC_ACTIVATED, ELEMENT,
        "{'adHocSubProcessInstanceKey':%d,'cancelRemainingInstances':%s," ONE_TOOL "}", ELEMENT,
        cancels ? "true" : "false");
}

/*   b, s  the event sub-process begins, and its start event runs
 *   k, K  it is terminated; "K" after an instruction that cancels the remaining instances
 *   E     the ad-hoc sub-process completes */
static void event_step(struct history *h, uint32_t which, char step) {
    if (step == 'K') {
        element(h, WG_PI_TERMINATE_ELEMENT, OTHER, ELEMENT, ON_EVENT)->record_type = WG_COMMAND;
        request_tool(h, CHILD, CHILD, true);
    }
    if (step == 'b') {
        activate(h, OTHER, ELEMENT, ON_EVENT);
    } else if (step == 's') {
        pass(h, WG_PI_ELEMENT_ACTIVATING, WG_PI_ELEMENT_COMPLETED, OTHER + 1, OTHER, START);
    } else if (step == 'k' || step == 'K') {
        pass(h, WG_PI_ELEMENT_TERMINATING, WG_PI_ELEMENT_TERMINATED, OTHER, ELEMENT, ON_EVENT);
    } else if (step == 'E') {
        complete(h, ELEMENT, INSTANCE, which);
    } else {
        h->begins_entry[h->count] = true;
    }
}

/* One character for each step of an active sub-process; a space begins the next entry.
 *   a, x  an instruction activates a tool; "x" also cancels the remaining instances
 *   f     an instruction says that the completion condition is fulfilled
 *   c, t  the oldest inner instance completes, or is terminated
 *   q, e  the event sub-process is triggered and queued, or runs to its end
 *   B, C  the commands BATCH TERMINATE and COMPLETE_ELEMENT of the sub-process
 * The remaining characters are those of event_step. */
static const char *check_ad_hoc(const struct judge_rule *rule, uint32_t which, const char *steps) {
    struct history h = {0};
    int oldest = CHILD, next = CHILD;
    activate(&h, INSTANCE, -1, PROCESS);
    element(&h, WG_PI_ELEMENT_ACTIVATING, ELEMENT, INSTANCE, which);
    if (model[which].ad_hoc.has_job) {
        agent_job(&h, WG_JOB_CREATED);
    }
    element(&h, WG_PI_ELEMENT_ACTIVATED, ELEMENT, INSTANCE, which);
    for (h.begins_entry[h.count] = true; *steps != '\0'; steps++) {
        switch (*steps) {
        case 'a':
        case 'x':
            request_tool(&h, oldest, next++, *steps == 'x');
            break;
        case 'f':
            add(&h, WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION, WG_AD_HOC_COMPLETED, ELEMENT,
                "{'adHocSubProcessInstanceKey':%d,'completionConditionFulfilled':true}", ELEMENT);
            break;
        case 'c':
            complete(&h, oldest++, ELEMENT, INNER);
            break;
        case 't':
            pass(&h, WG_PI_ELEMENT_TERMINATING, WG_PI_ELEMENT_TERMINATED, oldest++, ELEMENT, INNER);
            break;
        case 'q':
            add(&h, WG_VT_PROCESS_EVENT, WG_PROCESS_EVENT_TRIGGERING, ENTITY,
                "{'scopeKey':%d,'targetElementId':'start'}", ELEMENT);
            element(&h, WG_PI_ACTIVATE_ELEMENT, OTHER, ELEMENT, ON_EVENT)->record_type = WG_COMMAND;
            break;
        case 'e':
            pass(&h, WG_PI_ELEMENT_ACTIVATING, WG_PI_ELEMENT_COMPLETED, OTHER, ELEMENT, ON_EVENT);
            break;
        case 'B':
            add(&h, WG_VT_PROCESS_INSTANCE_BATCH, WG_PI_BATCH_TERMINATE, ENTITY,
                "{'batchElementInstanceKey':%d}", ELEMENT)
                ->record_type = WG_COMMAND;
            break;
        case 'C':
            element(&h, WG_PI_COMPLETE_ELEMENT, ELEMENT, INSTANCE, which)->record_type = WG_COMMAND;
            break;
        default:
            event_step(&h, which, *steps);
        }
    }
    return check(&h, rule);
}

static const char *run_ad_hoc(uint32_t which, const char *steps) {
    return check_ad_hoc(&judge_ad_hoc_sub_processes_rule, which, steps);
}

static void a_queued_event_sub_process_delays_completion(void **state) {
    (void)state;
    assert_string_equal(run_ad_hoc(AGENT, "q f eC"), "");
    assert_string_equal(run_ad_hoc(AGENT, "q f e"), "completion-missing");
    assert_string_equal(run_ad_hoc(AGENT, "f"), "completion-missing");
    assert_string_equal(run_ad_hoc(PLAIN, "a q c eC"), "");
    assert_string_equal(run_ad_hoc(PLAIN, "a q c e"), "completion-missing");
    assert_string_equal(run_ad_hoc(PLAIN, "a c"), "completion-missing");
}

static void a_canceled_event_sub_process_uses_only_its_own_trigger(void **state) {
    (void)state;
    const struct judge_rule *rule = &judge_catch_events_rule;
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qb K E"), "");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qbs K E"), "");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qb K qbs k E"), "");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qe E"), "trigger-lost");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qb q K E"), "trigger-lost");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qbs q K E"), "trigger-lost");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "qb K bs"), "activated-without-trigger");
    assert_string_equal(check_ad_hoc(rule, PLAIN, "b K"), "activated-without-trigger");
}

static void an_event_sub_process_is_canceled_only_on_request(void **state) {
    (void)state;
    assert_string_equal(run_ad_hoc(PLAIN, "qb K"), "");
    assert_string_equal(run_ad_hoc(PLAIN, "qb kC"), "canceled-without-cause");
}

static void a_met_condition_also_cancels_what_a_client_starts_later(void **state) {
    (void)state;
    assert_string_equal(run_ad_hoc(CONDITIONAL, "a a cB x t tC"), "");
    /* Without a met condition, the instruction cancels only what was active before it. */
    assert_string_equal(run_ad_hoc(CONDITIONAL, "a x t"), "");
    assert_string_equal(run_ad_hoc(CONDITIONAL, "a x t tC"), "canceled-without-cause");
}

static void set_tools(struct history *h, int scope, const char *items) {
    add(h, WG_VT_VARIABLE, WG_VARIABLE_CREATED, ENTITY,
        "{'name':'tools','value':[%s],'scopeKey':%d,'processInstanceKey':%d}", items, scope,
        INSTANCE);
}

/* The collection names one tool. Then the empty output collection hides it. */
static const char *activate_collection(int tools) {
    struct history h = {0};
    activate(&h, INSTANCE, -1, PROCESS);
    set_tools(&h, INSTANCE, "'tool'");
    element(&h, WG_PI_ELEMENT_ACTIVATING, ELEMENT, INSTANCE, SAME_NAME);
    set_tools(&h, ELEMENT, "");
    element(&h, WG_PI_ELEMENT_ACTIVATED, ELEMENT, INSTANCE, SAME_NAME);
    for (int i = 0; i < tools; i++) {
        start_tool(&h, CHILD + i);
    }
    return check(&h, &judge_ad_hoc_sub_processes_rule);
}

static void the_output_collection_may_have_the_name_of_the_input(void **state) {
    (void)state;
    assert_string_equal(activate_collection(1), "");
    assert_string_equal(activate_collection(0), "wrong-activations");
    assert_string_equal(activate_collection(2), "wrong-activations");
}

/* The sub-process has collected [1] and sets its body's variable to `propagated`, if at all. Then
 * the body collects into the same variable. */
static const char *complete_in_body(const char *before, const char *propagated, bool has_incident) {
    struct history h = {0};
    activate(&h, INSTANCE, -1, PROCESS);
    activate(&h, OTHER, INSTANCE, BODY);
    set_tools(&h, OTHER, before);
    element(&h, WG_PI_ELEMENT_ACTIVATING, ELEMENT, OTHER, SAME_NAME);
    set_tools(&h, ELEMENT, "");
    element(&h, WG_PI_ELEMENT_ACTIVATED, ELEMENT, OTHER, SAME_NAME);
    h.begins_entry[h.count] = true;
    request_tool(&h, CHILD, CHILD, false);
    element(&h, WG_PI_ELEMENT_COMPLETING, CHILD, ELEMENT, INNER);
    set_tools(&h, ELEMENT, "1");
    element(&h, WG_PI_ELEMENT_COMPLETED, CHILD, ELEMENT, INNER);
    element(&h, WG_PI_COMPLETE_ELEMENT, ELEMENT, OTHER, SAME_NAME)->record_type = WG_COMMAND;
    element(&h, WG_PI_ELEMENT_COMPLETING, ELEMENT, OTHER, SAME_NAME);
    if (has_incident) {
        add(&h, WG_VT_INCIDENT, WG_INCIDENT_CREATED, ENTITY, "{'elementInstanceKey':%d}", ELEMENT);
        h.begins_entry[h.count] = true;
        add(&h, WG_VT_INCIDENT, WG_INCIDENT_RESOLVED, ENTITY, "{'elementInstanceKey':%d}", ELEMENT);
    }
    if (propagated != NULL) {
        set_tools(&h, OTHER, propagated);
    }
    set_tools(&h, OTHER, "[1]");
    element(&h, WG_PI_ELEMENT_COMPLETED, ELEMENT, OTHER, SAME_NAME);
    return check(&h, &judge_ad_hoc_sub_processes_rule);
}

static void a_multi_instance_body_may_collect_into_the_same_variable(void **state) {
    (void)state;
    assert_string_equal(complete_in_body("0", "1", false), "");
    assert_string_equal(complete_in_body("0", "1", true), "");
    assert_string_equal(complete_in_body("1", NULL, false), ""); /* no change, so no event */
    assert_string_equal(complete_in_body("0", NULL, false), "output-not-propagated");
    assert_string_equal(complete_in_body("0", "2", false), "output-not-propagated");
}

/* --- bans ------------------------------------------------------------------------------------- */

/* The job of a called instance ends with that event, and nothing follows it. */
static const char *end_called_job(uint8_t intent, bool is_caller_banned) {
    struct history h = {0};
    add(&h, WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED, ENTITY, "{'processInstanceKey':%d}",
        INSTANCE);
    activate(&h, INSTANCE, -1, PROCESS);
    activate(&h, OTHER, INSTANCE, BOOK);
    uint32_t called = h.count;
    add(&h, WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATING, CHILD,
        "{'bpmnProcessId':'p','elementId':'p','flowScopeKey':-1,'parentElementInstanceKey':%d}",
        OTHER);
    element(&h, WG_PI_ELEMENT_ACTIVATED, CHILD, -1, PROCESS);
    activate(&h, ELEMENT, CHILD, TOOL);
    add(&h, WG_VT_JOB, WG_JOB_CREATED, JOB, "{'elementInstanceKey':%d}", ELEMENT);
    add(&h, WG_VT_JOB, intent, JOB, "{'elementInstanceKey':%d}", ELEMENT)->caught =
        intent == WG_JOB_ERROR_THROWN;
    for (; called < h.count; called++) {
        h.records[called].instance = CHILD;
    }
    if (is_caller_banned) {
        add(&h, WG_VT_ERROR, WG_ERROR_CREATED, OTHER, "{'processInstanceKey':%d}", INSTANCE);
    }
    return check(&h, &judge_process_flow_rule);
}

static void a_banned_caller_may_leave_the_thrower_of_an_error_open(void **state) {
    (void)state;
    assert_string_equal(end_called_job(WG_JOB_ERROR_THROWN, true), "");
    assert_string_equal(end_called_job(WG_JOB_ERROR_THROWN, false), "element-stuck");
    assert_string_equal(end_called_job(WG_JOB_COMPLETED, true), "element-stuck");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(listeners_run_once_and_in_order),
        cmocka_unit_test(only_the_job_of_a_user_task_may_replace_a_reserved_header),
        cmocka_unit_test(only_a_denial_reverts_a_transition),
        cmocka_unit_test(a_correction_shows_in_the_task),
        cmocka_unit_test(the_modelled_assignee_is_set_after_creation),
        cmocka_unit_test(a_completed_activity_is_compensated_once),
        cmocka_unit_test(an_ad_hoc_sub_process_follows_its_worker),
        cmocka_unit_test(a_queued_event_sub_process_delays_completion),
        cmocka_unit_test(a_canceled_event_sub_process_uses_only_its_own_trigger),
        cmocka_unit_test(an_event_sub_process_is_canceled_only_on_request),
        cmocka_unit_test(a_met_condition_also_cancels_what_a_client_starts_later),
        cmocka_unit_test(the_output_collection_may_have_the_name_of_the_input),
        cmocka_unit_test(a_multi_instance_body_may_collect_into_the_same_variable),
        cmocka_unit_test(a_banned_caller_may_leave_the_thrower_of_an_error_open)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
