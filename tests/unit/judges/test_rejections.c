/* Judge rejections: what is due to commands that name a key, whatever has become of the thing. */
#include "json_value.h"
#include "judge_world.h"
#include "sim/judges/elements.h"
#include "waggle/intents.h"

#define INSTANCE 3

static wg_key key(int64_t counter) { return wg_key_encode(1, counter); }

static struct world *with_clients(void) {
    struct world *w = world_new();
    sim_judges_free(w->judges);
    w->setup.has_process_model = true;
    world_judges(w);
    return w;
}

static wg_position write_one(struct world *w, uint8_t record_type, uint8_t value_type,
                             uint8_t intent, wg_key about, wg_position source) {
    struct world_record record = {.record_type = record_type, .value_type = value_type,
                                  .intent = intent, .key = about, .source = source,
                                  .instance = key(INSTANCE)};
    return world_entry(w, 1, &record, 1);
}

static void happens(struct world *w, uint8_t value_type, uint8_t intent, wg_key about) {
    write_one(w, WG_EVENT, value_type, intent, about, 0);
}

static wg_position asked(struct world *w, uint8_t value_type, uint8_t intent, wg_key about) {
    return write_one(w, WG_COMMAND, value_type, intent, about, 0);
}

static void done(struct world *w, uint8_t value_type, uint8_t command, uint8_t event,
                 wg_key about) {
    wg_position source = asked(w, value_type, command, about);
    write_one(w, WG_EVENT, value_type, event, about, source);
}

static void refused(struct world *w, uint8_t value_type, uint8_t intent, wg_key about,
                    enum wg_rejection_type why) {
    struct world_record record = {.record_type = WG_REJECTION, .value_type = value_type,
                                  .intent = intent, .key = about, .rejection = (uint8_t)why};
    record.source = asked(w, value_type, intent, about);
    world_entry(w, 1, &record, 1);
}

/* With no retries left, and the incident that follows. */
static void fails(struct world *w, wg_key job, wg_key incident) {
    happens(w, WG_VT_JOB, WG_JOB_FAILED, job);
    struct world_record record = {.record_type = WG_EVENT, .value_type = WG_VT_INCIDENT,
                                  .intent = WG_INCIDENT_CREATED, .key = incident, .job = job};
    world_entry(w, 1, &record, 1);
}

static void expect(struct world *w, bool violation) {
    if (violation) {
        assert_int_equal(world_count(w, "rejections"), 1);
    } else {
        assert_int_equal(world_count(w, "rejections"), 0);
    }
    world_free(w);
}

/* --- it must be silent ------------------------------------------------------------------------ */

static void judge_rejections_stays_silent_on_jobs(void **state) {
    (void)state;
    struct world *w = with_clients();
    refused(w, WG_VT_JOB, WG_JOB_COMPLETE, wg_key_encode(2, 5), WG_REJECT_NOT_FOUND);
    happens(w, WG_VT_JOB, WG_JOB_CREATED, key(5));
    refused(w, WG_VT_JOB, WG_JOB_COMPLETE, wg_key_encode(2, 5), WG_REJECT_NOT_FOUND);
    fails(w, key(5), key(6));
    refused(w, WG_VT_JOB, WG_JOB_COMPLETE, key(5), WG_REJECT_INVALID_STATE);
    refused(w, WG_VT_JOB, WG_JOB_FAIL, key(5), WG_REJECT_INVALID_STATE);
    refused(w, WG_VT_INCIDENT, WG_INCIDENT_RESOLVE, key(6), WG_REJECT_INVALID_STATE);
    done(w, WG_VT_JOB, WG_JOB_UPDATE_RETRIES, WG_JOB_RETRIES_UPDATED, key(5));
    struct world_record resolved = {.record_type = WG_EVENT, .value_type = WG_VT_INCIDENT,
                                    .intent = WG_INCIDENT_RESOLVED, .key = key(6), .job = key(5)};
    resolved.source = asked(w, WG_VT_INCIDENT, WG_INCIDENT_RESOLVE, key(6));
    world_entry(w, 1, &resolved, 1);
    refused(w, WG_VT_INCIDENT, WG_INCIDENT_RESOLVE, key(6), WG_REJECT_NOT_FOUND);
    done(w, WG_VT_JOB, WG_JOB_COMPLETE, WG_JOB_COMPLETED, key(5));
    refused(w, WG_VT_JOB, WG_JOB_COMPLETE, key(5), WG_REJECT_NOT_FOUND);
    expect(w, false);
}

static void judge_rejections_stays_silent_on_instances_and_user_tasks(void **state) {
    (void)state;
    struct world *w = with_clients();
    happens(w, WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATING, key(INSTANCE));
    happens(w, WG_VT_USER_TASK, WG_USER_TASK_CREATED, key(7));
    refused(w, WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL, key(7), WG_REJECT_NOT_FOUND);
    done(w, WG_VT_USER_TASK, WG_USER_TASK_COMPLETE, WG_USER_TASK_COMPLETED, key(7));
    refused(w, WG_VT_USER_TASK, WG_USER_TASK_COMPLETE, key(7), WG_REJECT_NOT_FOUND);
    done(w, WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL, WG_PI_ELEMENT_TERMINATING, key(INSTANCE));
    refused(w, WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL, key(INSTANCE), WG_REJECT_NOT_FOUND);
    happens(w, WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_TERMINATED, key(INSTANCE));
    refused(w, WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL, key(INSTANCE), WG_REJECT_NOT_FOUND);
    expect(w, false);
}

/* --- it must speak ---------------------------------------------------------------------------- */

static void judge_rejections_fires_when_a_job_that_is_there_is_not_found(void **state) {
    (void)state;
    struct world *w = with_clients();
    happens(w, WG_VT_JOB, WG_JOB_CREATED, key(5));
    refused(w, WG_VT_JOB, WG_JOB_COMPLETE, key(5), WG_REJECT_NOT_FOUND);
    expect(w, true);
}

static void judge_rejections_fires_when_a_failed_job_is_completed(void **state) {
    (void)state;
    struct world *w = with_clients();
    happens(w, WG_VT_JOB, WG_JOB_CREATED, key(5));
    fails(w, key(5), key(6));
    done(w, WG_VT_JOB, WG_JOB_COMPLETE, WG_JOB_COMPLETED, key(5));
    expect(w, true);
}

static void judge_rejections_fires_when_the_reason_is_another(void **state) {
    (void)state;
    struct world *w = with_clients();
    refused(w, WG_VT_PROCESS_INSTANCE, WG_PI_CANCEL, key(INSTANCE), WG_REJECT_INVALID_STATE);
    expect(w, true);
}

static void judge_rejections_fires_when_the_job_of_another_is_taken(void **state) {
    (void)state;
    struct world *w = with_clients();
    happens(w, WG_VT_JOB, WG_JOB_CREATED, key(5));
    wg_position source = asked(w, WG_VT_JOB, WG_JOB_COMPLETE, wg_key_encode(2, 5));
    write_one(w, WG_EVENT, WG_VT_JOB, WG_JOB_COMPLETED, key(5), source);
    expect(w, true);
}

/* --- results of listeners --------------------------------------------------------------------- */

#define LISTENER_JOB                                                                               \
    "'elementInstanceKey':4,'jobKind':'TASK_LISTENER','jobListenerEventType':'CREATING'"

static struct world *with_listeners(void) {
    static struct sim_judge_listener listeners[2];
    static struct sim_judge_element task = {
        .listeners = listeners, .listener_count = 2, .listeners_at[SIM_AT_CREATING] = 2};
    struct world *w = with_clients();
    sim_judges_free(w->judges);
    w->setup.elements = &task;
    w->setup.element_count = 1;
    world_judges(w);
    return w;
}

static wg_position __attribute__((format(printf, 3, 4)))
write_json(struct world *w, struct world_record record, const char *format, ...) {
    uint8_t buffer[VALUE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    record.value = json_value(buffer, format, arguments);
    va_end(arguments);
    return world_entry(w, 1, &record, 1);
}

static void task_event(struct world *w, uint8_t intent, const char *assignee) {
    struct world_record event = {
        .record_type = WG_EVENT, .value_type = WG_VT_USER_TASK, .intent = intent, .key = key(7)};
    write_json(w, event, "{'elementInstanceKey':4,'assignee':'%s'}", assignee);
}

/* A creating listener is shown the assignee `before`, and asks for `after`. */
static void correct_assignee(struct world *w, wg_key job, const char *before, const char *after,
                             bool is_accepted) {
    struct world_record created = {
        .record_type = WG_EVENT, .value_type = WG_VT_JOB, .intent = WG_JOB_CREATED, .key = job};
    struct world_record command = {.record_type = WG_COMMAND, .value_type = WG_VT_JOB,
                                   .intent = WG_JOB_COMPLETE, .key = job, .request_id = 1};
    write_json(w, created, "{" LISTENER_JOB ",'customHeaders':{'io.camunda.zeebe:assignee':'%s'}}",
               before);
    wg_position source = write_json(
        w, command,
        "{'result':{'correctedAttributes':['assignee'],'corrections':{'assignee':'%s'}}}", after);
    if (is_accepted) {
        write_one(w, WG_EVENT, WG_VT_JOB, WG_JOB_COMPLETED, job, source);
        task_event(w, WG_USER_TASK_CORRECTED, after);
    } else {
        command.record_type = WG_REJECTION;
        command.rejection = WG_REJECT_INVALID_ARGUMENT;
        command.source = source;
        world_entry(w, 1, &command, 1);
    }
}

static void a_second_creating_listener_may_correct_the_assignee(void **state) {
    (void)state;
    for (int is_accepted = 1; is_accepted >= 0; is_accepted--) {
        struct world *w = with_listeners();
        task_event(w, WG_USER_TASK_CREATING, "");
        correct_assignee(w, key(8), "", "ann", true);
        correct_assignee(w, key(9), "ann", "bob", is_accepted);
        expect(w, !is_accepted);
    }
}

static void no_creating_listener_may_correct_a_modelled_assignee(void **state) {
    (void)state;
    for (int is_accepted = 1; is_accepted >= 0; is_accepted--) {
        struct world *w = with_listeners();
        task_event(w, WG_USER_TASK_CREATING, "ann");
        correct_assignee(w, key(8), "ann", "bob", is_accepted);
        expect(w, is_accepted);
    }
}

static void a_migration_that_names_no_instance_may_be_rejected(void **state) {
    (void)state;
    struct world *w = with_clients();
    struct world_record record = {.record_type = WG_COMMAND, .key = -1, .request_id = 1,
                                  .value_type = WG_VT_PROCESS_INSTANCE_MIGRATION,
                                  .intent = WG_MIGRATE};
    record.source = world_entry(w, 1, &record, 1);
    record.record_type = WG_REJECTION;
    record.rejection = WG_REJECT_NOT_FOUND;
    world_entry(w, 1, &record, 1);
    expect(w, false);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(judge_rejections_stays_silent_on_jobs),
        cmocka_unit_test(judge_rejections_stays_silent_on_instances_and_user_tasks),
        cmocka_unit_test(judge_rejections_fires_when_a_job_that_is_there_is_not_found),
        cmocka_unit_test(judge_rejections_fires_when_a_failed_job_is_completed),
        cmocka_unit_test(judge_rejections_fires_when_the_reason_is_another),
        cmocka_unit_test(judge_rejections_fires_when_the_job_of_another_is_taken),
        cmocka_unit_test(a_second_creating_listener_may_correct_the_assignee),
        cmocka_unit_test(no_creating_listener_may_correct_a_modelled_assignee),
        cmocka_unit_test(a_migration_that_names_no_instance_may_be_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
