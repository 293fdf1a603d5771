/* The checkers of migrations and modifications, fed with committed records made by hand. Each
 * history is accepted, and reported with one detail changed. */
#include "sim/judges/elements.h"
#include "sim/judges/rule.h"
#include "tests/unit/judges/json_value.h"
#include "tests/unit/judges/no_disks.h"
#include "waggle/intents.h"

#define RECORDS 32
#define TEXT(literal)                                                                              \
    { (const uint8_t *)(literal), sizeof(literal) - 1 }
#define IN(owner, name, around) .process = TEXT(owner), .id = TEXT(name), .parent = &model[around]
#define FLOW_NODE .entry = SIM_ENTERED_BY_ONE
#define MAP(from, to) "{'sourceElementId':'" from "','targetElementId':'" to "'}"
#define PLAN MAP("box", "bag") "," MAP("a", "x")

enum { P, BOX, A, B, LATE, Q, BAG, X, OUTSIDE, FORM, DUE, ELEMENTS };
enum { OLD = 1, NEW = 2, INSTANCE = 10, SCOPE = 20, TASK = 30, JOB = 40, TIMER = 50, ADDED = 60 };

static struct sim_judge_element model[ELEMENTS] = {
    [P] = {.process = TEXT("p"), .id = TEXT("p")},
    [BOX] = {IN("p", "box", P), FLOW_NODE, .type = 1},
    [A] = {IN("p", "a", BOX), FLOW_NODE, .type = 2, .first_event = &model[LATE]},
    [B] = {IN("p", "b", BOX), FLOW_NODE, .type = 2},
    [LATE] = {IN("p", "late", BOX), .type = 3, .holder = &model[A], .event.on = SIM_ON_TIMER},
    [Q] = {.process = TEXT("q"), .id = TEXT("q")},
    [BAG] = {IN("q", "bag", Q), .type = 1},
    [X] = {IN("q", "x", BAG), .type = 2, .first_event = &model[DUE]},
    [OUTSIDE] = {IN("q", "outside", Q), .type = 2},
    [FORM] = {IN("q", "form", BAG), .type = 4},
    [DUE] = {IN("q", "due", BAG), .type = 3, .holder = &model[X], .event.on = SIM_ON_TIMER}};

/* Two entries: the instance is started, and then changed. */
struct history {
    struct judge_record records[RECORDS];
    uint8_t values[RECORDS][VALUE_BYTES];
    uint32_t count, changed_at;
};

static struct judge_record *__attribute__((format(printf, 5, 6)))
add(struct history *h, uint8_t type, uint8_t intent, wg_key key, const char *format, ...) {
    assert_true(h->count < RECORDS);
    va_list arguments;
    va_start(arguments, format);
    struct wg_bytes value = json_value(h->values[h->count], format, arguments);
    va_end(arguments);
    h->records[h->count] = (struct judge_record){.position = h->count + 1,
                                                 .key = key,
                                                 .instance = INSTANCE,
                                                 .record_type = WG_EVENT,
                                                 .value_type = type,
                                                 .intent = intent,
                                                 .skip = 1,
                                                 .value = value};
    return &h->records[h->count++];
}

static void element(struct history *h, uint8_t intent, int key, int scope, uint32_t which) {
    const char *type = scope < 0 ? "PROCESS" : scope == INSTANCE ? "SUB_PROCESS" : "SERVICE_TASK";
    bool is_command = intent == WG_PI_ACTIVATE_ELEMENT || intent == WG_PI_TERMINATE_ELEMENT;
    add(h, WG_VT_PROCESS_INSTANCE, intent, key,
        "{'bpmnProcessId':'%s','processDefinitionKey':%d,'elementId':'%s','flowScopeKey':%d,"
        "'bpmnElementType':'%s'}",
        (const char *)model[which].process.ptr, which < Q ? OLD : NEW,
        (const char *)model[which].id.ptr, scope, type)
        ->record_type = is_command ? WG_COMMAND : WG_EVENT;
}

static void activate(struct history *h, int key, int scope, uint32_t which) {
    element(h, WG_PI_ELEMENT_ACTIVATING, key, scope, which);
    element(h, WG_PI_ELEMENT_ACTIVATED, key, scope, which);
}

static void timer(struct history *h, uint8_t intent, int key, const char *event) {
    add(h, WG_VT_TIMER, intent, key, "{'elementInstanceKey':%d,'targetElementId':'%s'}", TASK,
        event);
}

/* The instance waits at task "a", which has a job and a timer. */
static void start(struct history *h) {
    add(h, WG_VT_PROCESS, WG_PROCESS_CREATED, NEW, "{'bpmnProcessId':'q'}");
    activate(h, INSTANCE, -1, P);
    activate(h, SCOPE, INSTANCE, BOX);
    activate(h, TASK, SCOPE, A);
    add(h, WG_VT_JOB, WG_JOB_CREATED, JOB, "{'elementInstanceKey':%d}", TASK);
    timer(h, WG_TIMER_CREATED, TIMER, "late");
    h->changed_at = h->count;
}

static void reject(struct judge_record *record, uint8_t type) {
    record->record_type = WG_REJECTION;
    record->rejection = type;
}

/* Returns the reason of the first violation, or "". */
static const char *check(struct history *h, const struct judge_rule *rule) {
    const struct wg_partition_options partition = {.id = 1, .member_count = 1};
    const struct sim_judge_setup setup = {.brokers = 1,
                                          .partition_count = 1,
                                          .partitions = &partition,
                                          .changes_instances = true,
                                          .elements = model,
                                          .element_count = ELEMENTS};
    struct sim_judges *judges = sim_judges_new(&setup, &no_disks);
    struct judge_entry entry = {
        .records = h->records, .count = h->changed_at, .values = h->values[0]};
    rule->on.entry(judges, 1, &entry);
    entry.records += h->changed_at;
    entry.count = h->count - h->changed_at;
    rule->on.entry(judges, 1, &entry);
    const char *reason =
        sim_judges_violation_count(judges) > 0 ? sim_judges_violation(judges, 0)->reason.id : "";
    sim_judges_free(judges);
    return reason;
}

/* --- migration -------------------------------------------------------------------------------- */

static struct judge_record *migration(struct history *h, int instance, int target,
                                      const char *plan) {
    return add(h, WG_VT_PROCESS_INSTANCE_MIGRATION, WG_MIGRATED, instance,
               "{'processInstanceKey':%d,'targetProcessDefinitionKey':%d,"
               "'mappingInstructions':[%s]}",
               instance, target, plan);
}

/* One character for each event after those of the scopes: the task goes to "x" or to the "f"orm,
 * its "j"ob and "t"imer are migrated, or the timer is "c"ancelled and a "n"ew one created. */
static const char *migrate(const char *plan, const char *events) {
    struct history h = {0};
    start(&h);
    element(&h, WG_PI_ELEMENT_MIGRATED, INSTANCE, -1, Q);
    element(&h, WG_PI_ELEMENT_MIGRATED, SCOPE, INSTANCE, BAG);
    for (; *events != '\0'; events++) {
        if (*events == 'x' || *events == 'f') {
            element(&h, WG_PI_ELEMENT_MIGRATED, TASK, SCOPE, *events == 'x' ? X : FORM);
        } else if (*events == 'j') {
            add(&h, WG_VT_JOB, WG_JOB_MIGRATED, JOB, "{'elementInstanceKey':%d}", TASK);
        } else if (*events == 'c') {
            timer(&h, WG_TIMER_CANCELED, TIMER, "late");
        } else {
            timer(&h, *events == 't' ? (uint8_t)WG_TIMER_MIGRATED : (uint8_t)WG_TIMER_CREATED,
                  *events == 't' ? TIMER : ADDED, "due");
        }
    }
    migration(&h, INSTANCE, NEW, plan);
    return check(&h, &judge_migration_rule);
}

static void a_migration_moves_everything_as_planned(void **unused) {
    (void)unused;
    const char *plan = PLAN "," MAP("late", "due");
    assert_string_equal(migrate(plan, "xjt"), "");
    assert_string_equal(migrate(plan, "xt"), "entity-left-behind");
    assert_string_equal(migrate(plan, ""), "element-left-behind");
    assert_string_equal(migrate(plan, "fjt"), "wrong-target");
    assert_string_equal(migrate(plan, "xjtx"), "migrated-twice");
    assert_string_equal(migrate(plan, "cxjn"), "wrong-catch-event");
}

static void an_event_without_a_mapping_starts_again(void **unused) {
    (void)unused;
    assert_string_equal(migrate(PLAN, "cxjn"), "");
    assert_string_equal(migrate(PLAN, "cxj"), "wrong-subscriptions");
    assert_string_equal(migrate(PLAN, "xjt"), "wrong-catch-event");
}

static bool may_reject(int instance, int target, const char *plan, uint8_t type) {
    struct history h = {0};
    start(&h);
    reject(migration(&h, instance, target, plan), type);
    return *check(&h, &judge_migration_rule) == '\0';
}

static void a_migration_is_rejected_for_its_cause(void **unused) {
    (void)unused;
    static const struct {
        int instance, target;
        const char *plan;
        uint8_t type;
    } cases[] = {
        {TASK, NEW, PLAN, WG_REJECT_NOT_FOUND},
        {INSTANCE, 3, PLAN, WG_REJECT_NOT_FOUND},
        {INSTANCE, NEW, PLAN "," MAP("z", "x"), WG_REJECT_INVALID_ARGUMENT},
        {INSTANCE, NEW, PLAN "," MAP("b", "z"), WG_REJECT_INVALID_ARGUMENT},
        {INSTANCE, NEW, PLAN "," MAP("a", "x"), WG_REJECT_INVALID_ARGUMENT},
        {INSTANCE, NEW, MAP("box", "bag"), WG_REJECT_INVALID_STATE},
        {INSTANCE, NEW, MAP("box", "bag") "," MAP("a", "form"), WG_REJECT_INVALID_STATE},
        {INSTANCE, NEW, MAP("box", "bag") "," MAP("a", "outside"), WG_REJECT_INVALID_STATE},
        {INSTANCE, NEW, PLAN "," MAP("late", "due"), WG_REJECT_NULL}, /* it is valid */
    };
    const uint8_t types[] = {WG_REJECT_NOT_FOUND, WG_REJECT_INVALID_ARGUMENT,
                             WG_REJECT_INVALID_STATE};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (size_t j = 0; j < sizeof types; j++) {
            assert_int_equal(
                may_reject(cases[i].instance, cases[i].target, cases[i].plan, types[j]),
                types[j] == cases[i].type);
        }
    }
    assert_string_equal(migrate(MAP("box", "bag") "," MAP("a", "form"), "cfj"), "wrong-result");
}

/* --- modification ----------------------------------------------------------------------------- */

#define ACTIVATE(id, ancestor, scope, variables)                                                   \
    "{'elementId':'" id "','ancestorScopeKey':" #ancestor ",'ancestorScopeKeys':[10," #scope "],"  \
    "'variableInstructions':[" variables "]}"
#define TERMINATE(key) "{'elementInstanceKey':" #key "}"

static struct judge_record *modification(struct history *h, const char *activations,
                                         const char *terminations) {
    return add(h, WG_VT_PROCESS_INSTANCE_MODIFICATION, WG_MODIFIED, INSTANCE,
               "{'processInstanceKey':%d,'activateInstructions':[%s],'terminateInstructions':[%s]}",
               INSTANCE, activations, terminations);
}

/* One character for each record: a "n"ew scope, "b" is activated in the newest scope, the "t"ask or
 * the "i"nstance is terminated, and a variable is set "l"ocally or "g"lobally. */
static const char *modify(const char *activations, const char *terminations, const char *records) {
    struct history h = {0};
    int scope = SCOPE;
    start(&h);
    for (; *records != '\0'; records++) {
        if (*records == 'n') {
            activate(&h, scope = ADDED, INSTANCE, BOX);
        } else if (*records == 'b') {
            element(&h, WG_PI_ACTIVATE_ELEMENT, ADDED + 1, scope, B);
        } else if (*records == 't') {
            element(&h, WG_PI_TERMINATE_ELEMENT, TASK, SCOPE, A);
        } else if (*records == 'i') {
            element(&h, WG_PI_TERMINATE_ELEMENT, INSTANCE, -1, P);
        } else {
            add(&h, WG_VT_VARIABLE, WG_VARIABLE_CREATED, ADDED + 2,
                "{'name':'v','value':7,'scopeKey':%d,'processInstanceKey':%d}",
                *records == 'l' ? scope : INSTANCE, INSTANCE);
        }
    }
    modification(&h, activations, terminations);
    return check(&h, &judge_modification_rule);
}

static void a_modification_activates_in_the_chosen_scope(void **unused) {
    (void)unused;
    assert_string_equal(modify(ACTIVATE("b", -1, 20, ""), "", "b"), "");
    assert_string_equal(modify(ACTIVATE("b", -1, 20, ""), "", ""), "not-activated");
    assert_string_equal(modify(ACTIVATE("b", -1, 60, ""), "", "nb"), "wrong-scope");
    assert_string_equal(modify(ACTIVATE("b", 10, 60, ""), "", "nb"), "");
    assert_string_equal(modify(ACTIVATE("b", 10, 20, ""), "", "b"), "wrong-scope");
}

static void a_modification_sets_variables_in_their_scope(void **unused) {
    (void)unused;
    const char *local = ACTIVATE("b", -1, 20, "{'elementId':'box','variables':{'v':7}}");
    const char *global = ACTIVATE("b", -1, 20, "{'elementId':'','variables':{'v':7}}");
    assert_string_equal(modify(local, "", "lb"), "");
    assert_string_equal(modify(global, "", "gb"), "");
    assert_string_equal(modify(local, "", "gb"), "variables-not-set");
    assert_string_equal(modify(global, "", "lb"), "variables-not-set");
}

static void a_modification_terminates_the_scopes_that_it_empties(void **unused) {
    (void)unused;
    const char *activation = ACTIVATE("b", -1, 20, "");
    assert_string_equal(modify(activation, TERMINATE(30), "bt"), "");
    assert_string_equal(modify(activation, TERMINATE(30), "b"), "not-terminated");
    assert_string_equal(modify(activation, TERMINATE(30), "bi"), "terminated-without-cause");
    assert_string_equal(modify("", TERMINATE(30), "i"), "");
    assert_string_equal(modify("", TERMINATE(30), "t"), "not-terminated");
}

static void a_modification_is_rejected_for_its_cause(void **unused) {
    (void)unused;
    static const char *const cases[][3] = {
        {ACTIVATE("z", -1, 20, ""), "", ""},
        {ACTIVATE("late", -1, 20, ""), "", ""},
        {ACTIVATE("b", 30, 20, ""), "", ""},
        {ACTIVATE("b", -1, 20, "{'elementId':'a'}"), "", ""},
        {"", TERMINATE(40), ""},
        {ACTIVATE("b", -1, 20, ""), TERMINATE(30), "wrong-result"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct history h = {0};
        start(&h);
        reject(modification(&h, cases[i][0], cases[i][1]), WG_REJECT_INVALID_ARGUMENT);
        assert_string_equal(check(&h, &judge_modification_rule), cases[i][2]);
    }
    assert_string_equal(modify("", TERMINATE(40), ""), "wrong-result");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_migration_moves_everything_as_planned),
        cmocka_unit_test(an_event_without_a_mapping_starts_again),
        cmocka_unit_test(a_migration_is_rejected_for_its_cause),
        cmocka_unit_test(a_modification_activates_in_the_chosen_scope),
        cmocka_unit_test(a_modification_sets_variables_in_their_scope),
        cmocka_unit_test(a_modification_terminates_the_scopes_that_it_empties),
        cmocka_unit_test(a_modification_is_rejected_for_its_cause)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
