/* The timers and subscriptions of an element that is migrated. Those of mapped catch events are
 * migrated and keep their due date, name and correlation key. The others are closed, and events of
 * the target that nothing is mapped to get new ones. */
#include "processing/command_distribution.h"
#include "processing/instance_change.h"
#include "processing/listener.h"
#include "processing/message.h"
#include "processing/timer.h"
#include "processing/versions.h"

/* One of two passes over what an element instance waits for. */
struct pass {
    const struct wg_migration *m;
    const struct wg_element *holder;
    bool closes; /* the first pass */
};

/* Empty if the event is not mapped. */
static struct wg_bytes target_id(const struct wg_migration *m, struct wg_bytes id) {
    uint32_t source = wg_model_find(&m->source, id);
    return source < m->source.count && m->targets[source] != 0
               ? wg_model_id(&m->target, m->targets[source])
               : wg_bytes_str("");
}

static wg_status visit_timers(const struct pass *pass) {
    const struct wg_migration *m = pass->m;
    struct wg_value_timer timer;
    for (wg_key key = 0; wg_timer_next(m->step, pass->holder->key, &m->source, &key, &timer);) {
        struct wg_bytes id = target_id(m, timer.target_element_id);
        if (!pass->closes) {
            timer.target_element_id = id;
            timer.process_definition_key = m->process.key;
            WG_TRY(wg_step_event(m->step, key, WG_VT_TIMER, WG_TIMER_MIGRATED, &timer));
        } else if (id.len == 0) {
            WG_TRY(wg_step_event(m->step, key, WG_VT_TIMER, WG_TIMER_CANCELED, &timer));
        }
    }
    return WG_OK;
}

static wg_status visit_signals(const struct pass *pass) {
    const struct wg_migration *m = pass->m;
    for (struct wg_listener each = {0}; wg_listener_next_of(m->step, pass->holder->key, &each);) {
        struct wg_value_signal_subscription *signal = &each.value.signal;
        struct wg_bytes id = target_id(m, signal->catch_event_id);
        if (!pass->closes) {
            signal->catch_event_id = id;
            signal->process_definition_key = m->process.key;
            signal->bpmn_process_id = wg_model_id(&m->target, 0);
            WG_TRY(wg_step_event(m->step, each.key, WG_VT_SIGNAL_SUBSCRIPTION,
                                 WG_SIGNAL_SUBSCRIPTION_MIGRATED, signal));
        } else if (id.len == 0) {
            WG_TRY(wg_step_event(m->step, each.key, WG_VT_SIGNAL_SUBSCRIPTION,
                                 WG_SIGNAL_SUBSCRIPTION_DELETED, signal));
        }
    }
    return WG_OK;
}

/* --- messages --------------------------------------------------------------------------------- */

/* C MESSAGE_SUBSCRIPTION MIGRATE. Another partition is sent it until it acknowledges. */
static wg_status tell_message_partition(struct wg_step *step,
                                        const struct wg_value_process_message_subscription *own) {
    const uint8_t type = WG_VT_MESSAGE_SUBSCRIPTION, intent = WG_MESSAGE_SUBSCRIPTION_MIGRATE;
    wg_partition_id partition = (wg_partition_id)own->subscription_partition_id;
    struct wg_value_message_subscription value;
    struct wg_bytes bytes;
    WG_TRY(wg_value_init(type, &value));
    value.process_instance_key = own->process_instance_key;
    value.element_instance_key = own->element_instance_key;
    value.message_name = own->message_name;
    value.correlation_key = own->correlation_key;
    value.bpmn_process_id = own->bpmn_process_id;
    value.interrupting = own->interrupting;
    if (partition == step->partition) {
        return wg_step_command(step, WG_KEY_NONE, type, intent, &value);
    }
    WG_TRY(wg_results_value(step->results, type, &value, &bytes));
    return wg_distribute_to(step, partition, type, intent, wg_version_value(step, type, bytes));
}

static wg_status visit_message(const struct pass *pass, struct wg_process_subscription_row row) {
    const struct wg_migration *m = pass->m;
    const uint8_t type = WG_VT_PROCESS_MESSAGE_SUBSCRIPTION;
    struct wg_value_process_message_subscription value;
    WG_TRY(wg_process_subscription_value(m->step, &row, &value));
    struct wg_bytes id = target_id(m, value.element_id);
    if (!pass->closes) {
        uint8_t flags = wg_model_at(&m->target, wg_model_find(&m->target, id)).flags;
        value.element_id = id;
        value.bpmn_process_id = wg_model_id(&m->target, 0);
        value.interrupting = (flags & WG_MODEL_NON_INTERRUPTING) == 0;
        WG_TRY(wg_step_event(m->step, row.key, type, WG_PROCESS_SUBSCRIPTION_MIGRATED, &value));
        return tell_message_partition(m->step, &value);
    }
    if (id.len == 0) {
        WG_TRY(wg_step_event(m->step, row.key, type, WG_PROCESS_SUBSCRIPTION_DELETING, &value));
        row.state = WG_SUBSCRIPTION_CLOSING;
        row.name = value.message_name;
        return wg_process_subscription_send(m->step, &row, false);
    }
    return row.state == WG_SUBSCRIPTION_OPEN
               ? WG_OK
               : wg_change_problem(m->step, WG_REJECT_INVALID_STATE,
                                   "the message subscription of '%' is still being opened",
                                   value.element_id);
}

static wg_status visit_messages(const struct pass *pass) {
    struct wg_step *step = pass->m->step;
    struct wg_process_subscription_row row;
    struct wg_bytes after = wg_bytes_str("");
    while (wg_process_subscription_next(step->state, pass->holder->key, after, &row)) {
        after = wg_step_keep(step, row.name);
        WG_TRY(row.state == WG_SUBSCRIPTION_CLOSING ? WG_OK : visit_message(pass, row));
    }
    return WG_OK;
}

/* A message that is on its way was reserved for the old process, so that must stay. */
wg_status wg_handle_message_subscription_migrate(struct wg_step *step) {
    struct wg_value_message_subscription value;
    struct wg_subscription_row row;
    WG_TRY(wg_value_decode(WG_VT_MESSAGE_SUBSCRIPTION, step->command->value, &value));
    WG_TRY(wg_is_distributed(step) ? wg_distribution_acknowledge(step) : WG_OK);
    wg_key key = wg_subscription_find(step->state, value.element_instance_key, value.message_name);
    if (key < 0 || !wg_subscription_get(step->state, key, &row)) {
        return wg_step_refuse(step, WG_REJECT_NOT_FOUND,
                              "Expected to migrate a message subscription, but there is none", "");
    }
    if (row.correlating) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE,
                              "Expected to migrate a message subscription, but it is correlating",
                              "");
    }
    value.message_key = row.message_key;
    return wg_step_event(step, key, WG_VT_MESSAGE_SUBSCRIPTION, WG_MESSAGE_SUBSCRIPTION_MIGRATED,
                         &value);
}

/* --- all events of an element ----------------------------------------------------------------- */

static wg_status visit_all(const struct pass *pass) {
    WG_TRY(visit_timers(pass));
    WG_TRY(visit_signals(pass));
    return visit_messages(pass);
}

static const char *mapping_problem(const struct wg_migration *m, uint32_t event, uint32_t holder,
                                   bool *used) {
    struct wg_model_element from = wg_model_at(&m->source, event);
    struct wg_model_element to = wg_model_at(&m->target, m->targets[event]);
    bool was_used = used[m->targets[event]];
    used[m->targets[event]] = true;
    if (from.kind != to.kind || from.event != to.event) {
        return "the mapping changes the type of the catch event '%'";
    }
    if ((to.flags & WG_MODEL_ATTACHED) == 0 || to.source != holder) {
        return "the mapping detaches the catch event '%' from its active element";
    }
    return was_used ? "the catch event '%' and another one have the same target" : NULL;
}

wg_status wg_migration_close_events(const struct wg_migration *m, const struct wg_element *holder,
                                    uint32_t target) {
    bool has_events = wg_element_of(holder).boundaries > 0;
    bool *used = wg_step_array(m->step, has_events ? m->target.count : 0, sizeof *used);
    for (uint32_t i = 0; (i = wg_model_next_attached(&m->source, holder->row.element, i)) != 0;) {
        const char *problem = m->targets[i] == 0 ? NULL : mapping_problem(m, i, target, used);
        if (problem != NULL) {
            return wg_change_problem(m->step, WG_REJECT_INVALID_STATE, problem,
                                     wg_model_id(&m->source, i));
        }
    }
    return visit_all(&(struct pass){m, holder, true});
}

wg_status wg_migration_move_events(const struct wg_migration *m, const struct wg_element *holder) {
    WG_TRY(visit_all(&(struct pass){m, holder, false}));
    return holder->row.state == WG_PI_ELEMENT_ACTIVATED
               ? wg_events_subscribe_except(m->step, holder, m->is_target)
               : WG_OK;
}
