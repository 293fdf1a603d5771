/* Intents beside those of record.h, which only general processes and their clients need, as on the
 * wire. */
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

#endif
