/* Names of Zeebe's enums as its exporters print them, up to version 8.10; which intents are events;
 * and a record's null values.
 *
 * One list per value type: intent numbers count from 0, E() is an event, C() a command, GAP a
 * number that nothing has. E8() and C8() exist since 8.8, E10() and C10() since 8.10. A rejection
 * keeps its command's intent. Later versions only added to the lists, but for AUTHORIZATION, whose
 * intents 8.8 renumbered. Retired numbers have no name. */
#include "waggle/record.h"

/* clang-format off */
#define JOB_INTENTS                                                                                \
    E(CREATED) C(COMPLETE) E(COMPLETED) C(TIME_OUT) E(TIMED_OUT) C(FAIL) E(FAILED)                 \
    C(UPDATE_RETRIES) E(RETRIES_UPDATED) C(CANCEL) E(CANCELED) C(THROW_ERROR) E(ERROR_THROWN)      \
    C(RECUR_AFTER_BACKOFF) E(RECURRED_AFTER_BACKOFF) C(YIELD) E(YIELDED) C(UPDATE_TIMEOUT)         \
    E(TIMEOUT_UPDATED) E(MIGRATED) C(UPDATE) E(UPDATED) E10(PRIORITY_UPDATED) E10(SUSPENDED)       \
    E10(RESUMED)
#define DEPLOYMENT_INTENTS                                                                         \
    C(CREATE) E(CREATED) C(DISTRIBUTE) E(DISTRIBUTED) E(FULLY_DISTRIBUTED) C8(RECONSTRUCT)         \
    E8(RECONSTRUCTED) E8(RECONSTRUCTED_ALL)
#define PROCESS_INSTANCE_INTENTS                                                                   \
    C(CANCEL) E(SEQUENCE_FLOW_TAKEN) E(ELEMENT_ACTIVATING) E(ELEMENT_ACTIVATED)                    \
    E(ELEMENT_COMPLETING) E(ELEMENT_COMPLETED) E(ELEMENT_TERMINATING) E(ELEMENT_TERMINATED)        \
    C(ACTIVATE_ELEMENT) C(COMPLETE_ELEMENT) C(TERMINATE_ELEMENT) E(ELEMENT_MIGRATED)               \
    C(COMPLETE_EXECUTION_LISTENER) E8(ANCESTOR_MIGRATED) C8(CONTINUE_TERMINATING_ELEMENT)          \
    E8(SEQUENCE_FLOW_DELETED) E10(CANCELING) C10(SUSPEND) E10(SUSPENDED) C10(RESUME) E10(RESUMED)  \
    E10(RESUMING) C10(COMPLETE_RESUMING) C10(RESUME_JOBS)
#define INCIDENT_INTENTS E(CREATED) C(RESOLVE) E(RESOLVED) E(MIGRATED)
#define MESSAGE_INTENTS C(PUBLISH) E(PUBLISHED) C(EXPIRE) E(EXPIRED)
#define MESSAGE_SUBSCRIPTION_INTENTS                                                               \
    C(CREATE) E(CREATED) C(CORRELATE) E(CORRELATED) C(REJECT) E(REJECTED) C(DELETE) E(DELETED)     \
    E(CORRELATING) C(MIGRATE) E(MIGRATED)
#define PROCESS_MESSAGE_SUBSCRIPTION_INTENTS                                                       \
    E(CREATING) C(CREATE) E(CREATED) C(CORRELATE) E(CORRELATED) E(DELETING) C(DELETE) E(DELETED)   \
    E(MIGRATED) C10(REOPEN)
#define JOB_BATCH_INTENTS C(ACTIVATE) E(ACTIVATED)
#define TIMER_INTENTS                                                                              \
    E(CREATED) C(TRIGGER) E(TRIGGERED) C(CANCEL) E(CANCELED) E(MIGRATED) E10(SUSPENDED)            \
    E10(RESUMED)
#define MESSAGE_START_EVENT_SUBSCRIPTION_INTENTS E(CREATED) E(CORRELATED) E(DELETED)
#define VARIABLE_INTENTS E(CREATED) E(UPDATED) E(MIGRATED)
#define VARIABLE_DOCUMENT_INTENTS C(UPDATE) E(UPDATED) E8(UPDATING) E8(UPDATE_DENIED)
#define PROCESS_INSTANCE_CREATION_INTENTS C(CREATE) E(CREATED) C(CREATE_WITH_AWAITING_RESULT)
#define ERROR_INTENTS E(CREATED)
#define PROCESS_INSTANCE_RESULT_INTENTS E(COMPLETED)
#define PROCESS_INTENTS                                                                            \
    E(CREATED) E(DELETING) E(DELETED) E10(DRAINING) C10(DELETE_COMPLETE) E10(DELETE_COMPLETED)     \
    E10(FULLY_DELETED)
#define DEPLOYMENT_DISTRIBUTION_INTENTS E(DISTRIBUTING) C(COMPLETE) E(COMPLETED)
#define PROCESS_EVENT_INTENTS E(TRIGGERING) E(TRIGGERED)
#define DECISION_INTENTS E(CREATED) E(DELETED)
#define DECISION_REQUIREMENTS_INTENTS E(CREATED) E(DELETED)
#define DECISION_EVALUATION_INTENTS E(EVALUATED) E(FAILED) C(EVALUATE)
#define PROCESS_INSTANCE_MODIFICATION_INTENTS C(MODIFY) E(MODIFIED)
#define ESCALATION_INTENTS E(ESCALATED) E(NOT_ESCALATED)
#define SIGNAL_SUBSCRIPTION_INTENTS E(CREATED) E(DELETED) E(MIGRATED)
#define SIGNAL_INTENTS C(BROADCAST) E(BROADCASTED)
#define RESOURCE_DELETION_INTENTS C(DELETE) E(DELETING) E(DELETED)
#define COMMAND_DISTRIBUTION_INTENTS                                                               \
    E(STARTED) E(DISTRIBUTING) C(ACKNOWLEDGE) E(ACKNOWLEDGED) E(FINISHED) E(ENQUEUED)              \
    E(CONTINUATION_REQUESTED) E(CONTINUED) C(FINISH) C(CONTINUE)
#define PROCESS_INSTANCE_BATCH_INTENTS C(TERMINATE) C(ACTIVATE) E8(TERMINATED) E8(ACTIVATED)
#define MESSAGE_BATCH_INTENTS C(EXPIRE)
#define FORM_INTENTS E(CREATED) E(DELETED)
#define USER_TASK_INTENTS                                                                          \
    E(CREATING) E(CREATED) C(COMPLETE) E(COMPLETING) E(COMPLETED) E(CANCELING) E(CANCELED)         \
    C(ASSIGN) E(ASSIGNING) E(ASSIGNED) C(CLAIM) C(UPDATE) E(UPDATING) E(UPDATED) E(MIGRATED)       \
    C8(COMPLETE_TASK_LISTENER) C8(DENY_TASK_LISTENER) E8(COMPLETION_DENIED) E8(CORRECTED)          \
    E8(ASSIGNMENT_DENIED) E8(CLAIMING) E8(UPDATE_DENIED) C8(CREATE) C8(CANCEL)
#define PROCESS_INSTANCE_MIGRATION_INTENTS C(MIGRATE) E(MIGRATED)
#define COMPENSATION_SUBSCRIPTION_INTENTS                                                          \
    E(CREATED) E(TRIGGERED) E(COMPLETED) E(DELETED) E8(MIGRATED)
#define MESSAGE_CORRELATION_INTENTS GAP C(CORRELATE) E(CORRELATING) E(CORRELATED) E(NOT_CORRELATED)
#define USER_INTENTS                                                                               \
    C(CREATE) E(CREATED) C(UPDATE) E(UPDATED) C8(DELETE) E8(DELETED) C8(CREATE_INITIAL_ADMIN)      \
    E8(INITIAL_ADMIN_CREATED)
#define CLOCK_INTENTS C(PIN) E(PINNED) C(RESET) E(RESETTED)
#define AUTHORIZATION_INTENTS C8(CREATE) E8(CREATED) C8(DELETE) E8(DELETED) C8(UPDATE) E8(UPDATED)
#define RESOURCE_INTENTS E8(CREATED) E8(DELETED) C8(FETCH) E8(FETCHED) E10(REEXPORTED)
#define TENANT_INTENTS                                                                             \
    C8(CREATE) E8(CREATED) C8(UPDATE) E8(UPDATED) C8(DELETE) E8(DELETED) C8(ADD_ENTITY)            \
    E8(ENTITY_ADDED) C8(REMOVE_ENTITY) E8(ENTITY_REMOVED)
#define GROUP_INTENTS                                                                              \
    C8(CREATE) E8(CREATED) C8(UPDATE) E8(UPDATED) C8(DELETE) E8(DELETED) C8(ADD_ENTITY)            \
    E8(ENTITY_ADDED) C8(REMOVE_ENTITY) E8(ENTITY_REMOVED)
#define MAPPING_RULE_INTENTS C8(CREATE) E8(CREATED) C8(DELETE) E8(DELETED) C8(UPDATE) E8(UPDATED)
#define IDENTITY_SETUP_INTENTS C8(INITIALIZE) E8(INITIALIZED)
#define ROLE_INTENTS                                                                               \
    C8(CREATE) E8(CREATED) C8(UPDATE) E8(UPDATED) C8(DELETE) E8(DELETED) C8(ADD_ENTITY)            \
    E8(ENTITY_ADDED) C8(REMOVE_ENTITY) E8(ENTITY_REMOVED)
#define BATCH_OPERATION_CREATION_INTENTS                                                           \
    C8(CREATE) E8(CREATED) C8(INITIALIZE) E8(INITIALIZING) C8(FINISH_INITIALIZATION)               \
    E8(INITIALIZED) C8(FAIL) E8(FAILED) C8(CANCEL) E8(CANCELED) C8(SUSPEND) E8(SUSPENDED)          \
    C8(RESUME) E8(RESUMED) C8(COMPLETE) E8(COMPLETED) C8(COMPLETE_PARTITION)                       \
    E8(PARTITION_COMPLETED) C8(FAIL_PARTITION) E8(PARTITION_FAILED)
#define BATCH_OPERATION_EXECUTION_INTENTS C8(EXECUTE) E8(EXECUTING) E8(EXECUTED)
#define BATCH_OPERATION_CHUNK_INTENTS C8(CREATE) E8(CREATED)
#define AD_HOC_SUB_PROCESS_INSTRUCTION_INTENTS C8(ACTIVATE) E8(ACTIVATED) C8(COMPLETE) E8(COMPLETED)
#define BATCH_OPERATION_LIFECYCLE_MANAGEMENT_INTENTS BATCH_OPERATION_CREATION_INTENTS
#define BATCH_OPERATION_PARTITION_LIFECYCLE_INTENTS BATCH_OPERATION_CREATION_INTENTS
#define ASYNC_REQUEST_INTENTS E8(RECEIVED) E8(PROCESSED)
#define USAGE_METRIC_INTENTS C8(EXPORT) E8(EXPORTED)
#define MULTI_INSTANCE_INTENTS E8(INPUT_COLLECTION_EVALUATED)
#define RUNTIME_INSTRUCTION_INTENTS E8(INTERRUPTED)
#define BATCH_OPERATION_INITIALIZATION_INTENTS BATCH_OPERATION_CREATION_INTENTS
#define CLUSTER_VARIABLE_INTENTS                                                                   \
    C10(CREATE) E10(CREATED) C10(UPDATE) E10(UPDATED) C10(DELETE) E10(DELETED)
#define HISTORY_DELETION_INTENTS C10(DELETE) E10(DELETED)
#define CONDITIONAL_SUBSCRIPTION_INTENTS                                                           \
    E10(CREATED) C10(TRIGGER) E10(TRIGGERED) E10(DELETED) E10(MIGRATED)
#define CONDITIONAL_EVALUATION_INTENTS C10(EVALUATE) E10(EVALUATED)
#define GLOBAL_LISTENER_BATCH_INTENTS C10(CONFIGURE) E10(CONFIGURED)
#define EXPRESSION_INTENTS C10(EVALUATE) E10(EVALUATED)
#define JOB_METRICS_BATCH_INTENTS C10(EXPORT) E10(EXPORTED)
#define GLOBAL_LISTENER_INTENTS                                                                    \
    C10(CREATE) E10(CREATED) C10(UPDATE) E10(UPDATED) C10(DELETE) E10(DELETED)
#define RESOURCE_REEXPORT_INTENTS C10(START) E10(STARTED) C10(REEXPORT) E10(FINISHED)
#define AGENT_INSTANCE_INTENTS                                                                     \
    C10(CREATE) E10(CREATED) C10(UPDATE) E10(UPDATED) C10(COMPLETE) E10(COMPLETED) E10(MIGRATED)
#define MESSAGE_START_PROCESS_INSTANCE_REQUEST_INTENTS                                             \
    C10(REQUEST) E10(REQUESTED) C10(START) E10(STARTED) C10(REJECT_UNIQUENESS)                     \
    E10(UNIQUENESS_REJECTED) C10(REJECT_NO_SUBSCRIPTION) E10(NO_SUBSCRIPTION_REJECTED)             \
    C10(SWEEP_EXPIRED_DEDUPS) E10(EXPIRED_DEDUP_DELETED) C10(REJECT_EXPIRED) E10(EXPIRED_REJECTED)
#define AGENT_HISTORY_INTENTS E10(CREATED) C10(COMMIT) E10(COMMITTED) C10(DISCARD) E10(DISCARDED)
#define MESSAGE_START_CORRELATION_KEY_LOCK_RELEASE_INTENTS                                         \
    C10(QUERY) E10(QUERIED) C10(RELEASE) E10(RELEASED) E10(PUSHED)
#define PROCESS_INSTANCE_BUSINESS_ID_INTENTS C10(ASSIGN) E10(ASSIGNED)
#define SECRET_REFERENCE_INTENTS                                                                   \
    C10(RESOLUTION_COMPLETE) C10(RESOLUTION_FAIL) C10(BATCH_REACTIVATE_JOBS)                       \
    C10(BATCH_CREATE_INCIDENTS) E10(RESOLUTION_REQUESTED) E10(RESOLUTION_COMPLETED)                \
    E10(RESOLUTION_FAILED) E10(BATCH_JOBS_REACTIVATED) E10(BATCH_INCIDENTS_CREATED)
#define BUFFERED_COMMAND_INTENTS C10(BUFFER) E10(BUFFERED) C10(DRAIN) E10(DRAINED)
#define AGENT_DEFINITION_INTENTS E10(CREATED) E10(DELETED)
#define AGENT_HISTORY_BATCH_INTENTS C10(CLEAN_UP) E10(CLEANED)
#define SCALE_INTENTS                                                                              \
    GAP C8(SCALE_UP) E8(SCALING_UP) E8(SCALED_UP) C8(STATUS) E8(STATUS_RESPONSE)                   \
    C8(MARK_PARTITION_BOOTSTRAPPED) E8(PARTITION_BOOTSTRAPPED)
#define CHECKPOINT_INTENTS                                                                         \
    C(CREATE) E(CREATED) E(IGNORED) C8(CONFIRM_BACKUP) E8(CONFIRMED_BACKUP) C10(DELETE_BACKUP)     \
    E10(DELETED_BACKUP) C10(CLEAR_STATE) E10(STATE_CLEARED)
#define AUTHORIZATION_8_6_INTENTS C(ADD_PERMISSION) E(PERMISSION_ADDED)
#define VALUE_TYPES(X)                                                                             \
    X(JOB) X(DEPLOYMENT) X(PROCESS_INSTANCE) X(INCIDENT) X(MESSAGE) X(MESSAGE_SUBSCRIPTION)        \
    X(PROCESS_MESSAGE_SUBSCRIPTION) X(JOB_BATCH) X(TIMER) X(MESSAGE_START_EVENT_SUBSCRIPTION)      \
    X(VARIABLE) X(VARIABLE_DOCUMENT) X(PROCESS_INSTANCE_CREATION) X(ERROR)                         \
    X(PROCESS_INSTANCE_RESULT) X(PROCESS) X(DEPLOYMENT_DISTRIBUTION) X(PROCESS_EVENT) X(DECISION)  \
    X(DECISION_REQUIREMENTS) X(DECISION_EVALUATION) X(PROCESS_INSTANCE_MODIFICATION) X(ESCALATION) \
    X(SIGNAL_SUBSCRIPTION) X(SIGNAL) X(RESOURCE_DELETION) X(COMMAND_DISTRIBUTION)                  \
    X(PROCESS_INSTANCE_BATCH) X(MESSAGE_BATCH) X(FORM) X(USER_TASK) X(PROCESS_INSTANCE_MIGRATION)  \
    X(COMPENSATION_SUBSCRIPTION) X(MESSAGE_CORRELATION) X(USER) X(CLOCK) X(AUTHORIZATION)          \
    X(RESOURCE) X(TENANT) X(GROUP) X(MAPPING_RULE) X(IDENTITY_SETUP) X(ROLE)                       \
    X(BATCH_OPERATION_CREATION) X(BATCH_OPERATION_EXECUTION) X(BATCH_OPERATION_CHUNK)              \
    X(AD_HOC_SUB_PROCESS_INSTRUCTION) X(BATCH_OPERATION_LIFECYCLE_MANAGEMENT)                      \
    X(BATCH_OPERATION_PARTITION_LIFECYCLE) X(ASYNC_REQUEST) X(USAGE_METRIC) X(MULTI_INSTANCE)      \
    X(RUNTIME_INSTRUCTION) X(BATCH_OPERATION_INITIALIZATION) X(CLUSTER_VARIABLE)                   \
    X(HISTORY_DELETION) X(CONDITIONAL_SUBSCRIPTION) X(CONDITIONAL_EVALUATION)                      \
    X(GLOBAL_LISTENER_BATCH) X(EXPRESSION) X(JOB_METRICS_BATCH) X(GLOBAL_LISTENER)                 \
    X(RESOURCE_REEXPORT) X(AGENT_INSTANCE) X(MESSAGE_START_PROCESS_INSTANCE_REQUEST)               \
    X(AGENT_HISTORY) X(MESSAGE_START_CORRELATION_KEY_LOCK_RELEASE) X(PROCESS_INSTANCE_BUSINESS_ID) \
    X(SECRET_REFERENCE) X(BUFFERED_COMMAND) X(AGENT_DEFINITION) X(AGENT_HISTORY_BATCH) X(SCALE)    \
    X(CHECKPOINT)
/* clang-format on */

struct intent {
    const char *name;
    bool event;
    uint8_t since; /* enum wg_zeebe_version */
};

#define E(name) {#name, true, WG_ZEEBE_8_6},
#define C(name) {#name, false, WG_ZEEBE_8_6},
#define E8(name) {#name, true, WG_ZEEBE_8_8},
#define C8(name) {#name, false, WG_ZEEBE_8_8},
#define E10(name) {#name, true, WG_ZEEBE_8_10},
#define C10(name) {#name, false, WG_ZEEBE_8_10},
#define GAP {NULL, false, WG_ZEEBE_VERSION_COUNT},
#define INTENT_LIST(type) static const struct intent type##_intents[] = {type##_INTENTS};
VALUE_TYPES(INTENT_LIST)
INTENT_LIST(AUTHORIZATION_8_6)

struct value_type {
    const char *name;
    const struct intent *intents;
    uint32_t intent_count;
};

#define VALUE_TYPE_ROW(type)                                                                       \
    [WG_VT_##type] = {#type, type##_intents, sizeof type##_intents / sizeof *type##_intents},
static const struct value_type value_types[256] = {VALUE_TYPES(VALUE_TYPE_ROW)};

static const struct intent *find_intent(uint8_t value_type, uint8_t intent) {
    const struct value_type *type = &value_types[value_type];
    return intent < type->intent_count ? &type->intents[intent] : NULL;
}

const char *wg_value_type_name(uint8_t value_type) {
    return value_type == WG_VT_NULL ? "NULL_VAL" : value_types[value_type].name;
}

const char *wg_intent_name(uint8_t value_type, uint8_t intent) {
    const struct intent *found = find_intent(value_type, intent);
    return found == NULL ? NULL : found->name;
}

const char *wg_intent_name_in(uint32_t protocol, uint8_t value_type, uint8_t intent) {
    enum { OLD_COUNT = sizeof AUTHORIZATION_8_6_intents / sizeof *AUTHORIZATION_8_6_intents };
    const struct intent *found = find_intent(value_type, intent);
    if (found != NULL && found->since <= protocol) {
        return found->name;
    }
    bool is_old = value_type == WG_VT_AUTHORIZATION && intent < OLD_COUNT;
    return is_old ? AUTHORIZATION_8_6_intents[intent].name : NULL;
}

const char *wg_intent_name_of(const int32_t broker_version[3], uint8_t value_type, uint8_t intent) {
    return value_type == WG_VT_AUTHORIZATION
               ? wg_intent_name_in(wg_traits_of_writer(broker_version)->protocol, value_type,
                                   intent)
               : wg_intent_name(value_type, intent);
}

bool wg_value_type_exists(uint32_t protocol, uint8_t value_type) {
    const struct intent *first = value_types[value_type].intents;
    if (first != NULL && first->since <= protocol) {
        return true; /* the director asks for every record */
    }
    /* A new value type has its first intent, number 0 or 1, from the beginning. */
    return wg_intent_name_in(protocol, value_type, 0) != NULL ||
           wg_intent_name_in(protocol, value_type, 1) != NULL;
}

bool wg_value_type_is_of_8_6(uint8_t value_type) {
    return wg_value_type_exists(WG_ZEEBE_8_6, value_type);
}

bool wg_intent_is_event(uint8_t value_type, uint8_t intent) {
    const struct intent *found = find_intent(value_type, intent);
    return found != NULL && found->event;
}

const char *wg_record_type_name(uint8_t record_type) {
    switch (record_type) {
    case WG_EVENT:
        return "EVENT";
    case WG_COMMAND:
        return "COMMAND";
    case WG_REJECTION:
        return "COMMAND_REJECTION";
    case WG_RECORD_TYPE_NULL:
        return "NULL_VAL";
    default:
        return NULL;
    }
}

const char *wg_rejection_type_name(uint8_t rejection_type) {
    switch (rejection_type) {
    case WG_REJECT_INVALID_ARGUMENT:
        return "INVALID_ARGUMENT";
    case WG_REJECT_NOT_FOUND:
        return "NOT_FOUND";
    case WG_REJECT_ALREADY_EXISTS:
        return "ALREADY_EXISTS";
    case WG_REJECT_INVALID_STATE:
        return "INVALID_STATE";
    case WG_REJECT_PROCESSING_ERROR:
        return "PROCESSING_ERROR";
    case WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE:
        return "EXCEEDED_BATCH_RECORD_SIZE";
    case WG_REJECT_UNAUTHORIZED:
        return "UNAUTHORIZED";
    case WG_REJECT_FORBIDDEN:
        return "FORBIDDEN";
    case WG_REJECT_NULL:
        return "NULL_VAL";
    default:
        return NULL;
    }
}

const char *wg_channel_type_name(uint8_t channel_type) {
    static const char *const names[] = {"GRPC", "MCP", "REST", "INTERNAL"};
    if (channel_type == WG_CHANNEL_NULL) {
        return "NULL_VAL";
    }
    return channel_type < sizeof names / sizeof *names ? names[channel_type] : NULL;
}

/* The versions are not null: they are those of 8.6. */
void wg_record_init(struct wg_record *record) {
    *record = (struct wg_record){.position = WG_POSITION_NONE,
                                 .source_position = WG_POSITION_NONE,
                                 .key = WG_KEY_NONE,
                                 .timestamp_ms = -1,
                                 .operation_reference = -1,
                                 .batch_operation_reference = -1,
                                 .request_id = UINT64_MAX,
                                 .request_stream_id = INT32_MIN,
                                 .record_type = WG_RECORD_TYPE_NULL,
                                 .value_type = WG_VT_NULL,
                                 .intent = WG_INTENT_NULL,
                                 .rejection_type = WG_REJECT_NULL,
                                 .request_channel_type = WG_CHANNEL_NULL,
                                 .record_version = 1,
                                 .protocol_version = 5,
                                 .broker_version = {8, 6, 0}};
}

void wg_record_set_writer(struct wg_record *record, const struct wg_zeebe_traits *writer) {
    record->protocol_version = writer->metadata_version;
    for (uint32_t i = 0; i < 3; i++) {
        record->broker_version[i] = writer->broker_version[i];
    }
}
