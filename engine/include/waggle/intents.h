/* Intents beside those of record.h, which only general processes, their clients and the setup of a
 * partition need, as on the wire. */
#ifndef WAGGLE_INTENTS_H
#define WAGGLE_INTENTS_H

enum wg_intent_message_start_event_subscription {
    WG_MESSAGE_START_CREATED = 0,
    WG_MESSAGE_START_CORRELATED = 1,
    WG_MESSAGE_START_DELETED = 2
};
enum wg_intent_signal { WG_SIGNAL_BROADCAST = 0, WG_SIGNAL_BROADCASTED = 1 };
enum wg_intent_signal_subscription {
    WG_SIGNAL_SUBSCRIPTION_CREATED = 0,
    WG_SIGNAL_SUBSCRIPTION_DELETED = 1
};
enum wg_intent_escalation { WG_ESCALATED = 0, WG_NOT_ESCALATED = 1 };
enum wg_intent_decision_evaluation { WG_DECISION_EVALUATED = 0 };
enum wg_intent_variable_document {
    WG_VARIABLE_DOCUMENT_UPDATE = 0,
    WG_VARIABLE_DOCUMENT_UPDATED = 1
};

enum wg_intent_listener {
    WG_PI_COMPLETE_EXECUTION_LISTENER = 12,
    WG_PI_CONTINUE_TERMINATING_ELEMENT = 14 /* since 8.8 */
};
enum wg_intent_user_task_change {
    WG_USER_TASK_ASSIGN = 7,
    WG_USER_TASK_ASSIGNING = 8,
    WG_USER_TASK_ASSIGNED = 9,
    WG_USER_TASK_CLAIM = 10,
    WG_USER_TASK_UPDATE = 11,
    WG_USER_TASK_UPDATING = 12,
    WG_USER_TASK_UPDATED = 13,
    /* since 8.8 */
    WG_USER_TASK_COMPLETE_TASK_LISTENER = 15,
    WG_USER_TASK_DENY_TASK_LISTENER = 16,
    WG_USER_TASK_COMPLETION_DENIED = 17,
    WG_USER_TASK_CORRECTED = 18,
    WG_USER_TASK_ASSIGNMENT_DENIED = 19,
    WG_USER_TASK_CLAIMING = 20,
    WG_USER_TASK_UPDATE_DENIED = 21
};
enum wg_intent_compensation_subscription {
    WG_COMPENSATION_CREATED = 0,
    WG_COMPENSATION_TRIGGERED = 1,
    WG_COMPENSATION_COMPLETED = 2,
    WG_COMPENSATION_DELETED = 3
};
enum wg_intent_migration { WG_MIGRATE = 0, WG_MIGRATED = 1 };
enum wg_intent_modification { WG_MODIFY = 0, WG_MODIFIED = 1 };
/* What a migration writes for the other value types. */
enum wg_intent_migrated {
    WG_PI_ELEMENT_MIGRATED = 11,
    WG_PI_ANCESTOR_MIGRATED = 13, /* since 8.8 */
    WG_PI_SEQUENCE_FLOW_DELETED = 15, /* since 8.8 */
    WG_JOB_MIGRATED = 19,
    WG_VARIABLE_MIGRATED = 2,
    WG_INCIDENT_MIGRATED = 3,
    WG_USER_TASK_MIGRATED = 14,
    WG_TIMER_MIGRATED = 5,
    WG_SIGNAL_SUBSCRIPTION_MIGRATED = 2,
    WG_PROCESS_SUBSCRIPTION_MIGRATED = 8,
    WG_MESSAGE_SUBSCRIPTION_MIGRATE = 9,
    WG_MESSAGE_SUBSCRIPTION_MIGRATED = 10,
    WG_COMPENSATION_MIGRATED = 4 /* since 8.8 */
};
/* AD_HOC_SUB_PROCESS_INSTRUCTION, since 8.8. */
enum wg_intent_ad_hoc {
    WG_AD_HOC_ACTIVATE = 0,
    WG_AD_HOC_ACTIVATED = 1,
    WG_AD_HOC_COMPLETE = 2,
    WG_AD_HOC_COMPLETED = 3
};

/* Since 8.8. ROLE, TENANT and AUTHORIZATION share the last four. */
enum wg_intent_usage_metric { WG_USAGE_EXPORT = 0, WG_USAGE_EXPORTED = 1 };
enum wg_intent_identity_setup { WG_IDENTITY_INITIALIZE = 0, WG_IDENTITY_INITIALIZED = 1 };
enum wg_intent_identity {
    WG_IDENTITY_CREATE = 0,
    WG_IDENTITY_CREATED = 1,
    WG_IDENTITY_ADD_ENTITY = 6,
    WG_IDENTITY_ENTITY_ADDED = 7
};

enum wg_intent_scale {
    WG_SCALE_UP = 1,
    WG_SCALING_UP = 2,
    WG_SCALED_UP = 3,
    WG_SCALE_MARK_BOOTSTRAPPED = 6,
    WG_SCALE_BOOTSTRAPPED = 7
};

#endif
