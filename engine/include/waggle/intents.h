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

/* Since 8.8. ROLE, TENANT and AUTHORIZATION share the last four. */
enum wg_intent_usage_metric { WG_USAGE_EXPORT = 0, WG_USAGE_EXPORTED = 1 };
enum wg_intent_identity_setup { WG_IDENTITY_INITIALIZE = 0, WG_IDENTITY_INITIALIZED = 1 };
enum wg_intent_identity {
    WG_IDENTITY_CREATE = 0,
    WG_IDENTITY_CREATED = 1,
    WG_IDENTITY_ADD_ENTITY = 6,
    WG_IDENTITY_ENTITY_ADDED = 7
};

#endif
