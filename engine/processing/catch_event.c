/* Waiting for timers, messages and signals, and what follows when one comes (step 6). The holder is
 * the element instance that waits: a catch event or receive task itself, an activity for its
 * boundary events, an event-based gateway for the events behind it, a scope for its event
 * sub-processes. */
#include "processing/control_job.h"
#include "processing/instance_change.h"
#include "processing/listener.h"
#include "processing/message.h"
#include "processing/timer.h"

/* An event with its expressions evaluated. */
struct wait {
    uint32_t event;
    enum wg_model_event on;
    struct wg_bytes name, correlation_key;
    struct wg_feel_timer due;
};

struct waits {
    struct wait *each;
    uint32_t count;
};

/* With room for the holder itself and its events. */
static struct waits no_waits(struct wg_step *step, const struct wg_element *holder) {
    uint32_t most = 1, own = holder->row.element;
    for (uint32_t i = 0; (i = wg_model_next_attached(&holder->model, own, i)) != 0;) {
        most++;
    }
    return (struct waits){wg_step_array(step, most, sizeof(struct wait)), 0};
}

/* Subscriptions are told apart by holder and name. */
static bool has_message(const struct wg_state *state, wg_key holder, const struct waits *waits,
                        struct wg_bytes name) {
    struct wg_process_subscription_row row;
    for (uint32_t i = 0; i < waits->count; i++) {
        if (waits->each[i].on == WG_ON_MESSAGE && wg_bytes_equal(waits->each[i].name, name)) {
            return true;
        }
    }
    return wg_process_subscription_get(state, holder, name, &row);
}

static wg_status add_wait(struct wg_step *step, const struct wg_element *holder, uint32_t event,
                          struct waits *waits) {
    struct wg_model_element e = wg_model_at(&holder->model, event);
    struct wait wait = {.event = event, .on = wg_model_event_of(&e)};
    struct wg_site site = wg_element_site(holder);
    site.element = event;
    if (wait.on == WG_ON_TIMER) {
        WG_TRY(wg_timer_evaluate(step, &site, &wait.due));
    } else if (wait.on == WG_ON_SIGNAL || wait.on == WG_ON_MESSAGE) {
        WG_TRY(wg_evaluate_name(step, &site, &wait.name));
    } else {
        return WG_OK;
    }
    if (wait.on == WG_ON_MESSAGE) {
        if (has_message(step->state, holder->key, waits, wait.name)) {
            return wg_trouble(step, WG_EXTRACT_VALUE_ERROR,
                              "Expected one event for the message '%', but there are two",
                              &wait.name);
        }
        if (e.kind == WG_MODEL_BOUNDARY_MESSAGE) {
            site.scope.scope = holder->row.flow_scope_key;
        }
        WG_TRY(wg_evaluate_bytes(step, &site, WG_PROP_CORRELATION_KEY, WG_FEEL_KEY,
                                 &wait.correlation_key));
    }
    waits->each[waits->count++] = wait;
    return WG_OK;
}

static wg_status subscribe(struct wg_step *step, const struct wg_element *holder,
                           const struct wait *wait) {
    struct wg_site site = wg_element_site(holder);
    site.element = wait->event;
    if (wait->on == WG_ON_TIMER) {
        return wg_timer_set(step, &site, &wait->due);
    }
    return wait->on == WG_ON_SIGNAL
               ? wg_listen(step, &site, WG_VT_SIGNAL_SUBSCRIPTION, wait->name)
               : wg_message_subscribe(step, &site, wait->name, wait->correlation_key);
}

wg_status wg_events_subscribe(struct wg_step *step, const struct wg_element *holder, bool starts) {
    uint8_t kind = wg_element_of(holder).kind;
    uint32_t own = holder->row.element;
    struct waits waits = no_waits(step, holder);
    for (uint32_t i = 0; (i = wg_model_next_attached(&holder->model, own, i)) != 0;) {
        if ((wg_model_at(&holder->model, i).kind == WG_MODEL_START) == starts ||
            kind == WG_MODEL_AD_HOC) {
            WG_TRY(add_wait(step, holder, i, &waits));
        }
    }
    if (kind == WG_MODEL_TIMER || kind == WG_MODEL_MESSAGE || kind == WG_MODEL_CATCH) {
        WG_TRY(add_wait(step, holder, own, &waits));
    }
    for (uint32_t i = 0; i < waits.count; i++) {
        WG_TRY(subscribe(step, holder, &waits.each[i]));
    }
    return WG_OK;
}

bool wg_event_is_awaited(const struct wg_state *state, const struct wg_element *holder,
                         uint32_t event) {
    struct wg_bytes trigger;
    if (event == holder->row.element && !wg_model_is_general(&holder->model)) {
        return holder->row.state == WG_PI_ELEMENT_ACTIVATED &&
               !wg_row_get(state, WG_CF_EVENT_TRIGGER, holder->key, &trigger);
    }
    return event < holder->model.count && wg_boundary_may_trigger(state, holder) &&
           !(holder->row.interrupted && wg_model_at(&holder->model, event).kind == WG_MODEL_START);
}

wg_status wg_event_sub_process_start(struct wg_step *step, const struct wg_element *scope,
                                     uint32_t element) {
    struct wg_value_process_instance value;
    wg_element_value(&scope->model, element, &scope->row, &value);
    value.flow_scope_key = scope->key;
    return wg_element_command(step, WG_KEY_NONE, WG_PI_ACTIVATE_ELEMENT, &value);
}

/* Its boundary events stay. */
static wg_status interrupt(struct wg_step *step, wg_key key) {
    struct wg_element scope;
    WG_TRY(wg_element_load(step, key, &scope));
    WG_TRY(wg_element_of(&scope).kind == WG_MODEL_AD_HOC ? wg_ad_hoc_stop(step, &scope) : WG_OK);
    WG_TRY(wg_timers_cancel(step, key, &scope.model, true));
    WG_TRY(wg_message_close(step, &scope, true));
    WG_TRY(wg_listeners_close(step, key, &scope.model, true));
    return wg_scope_clear(step, &scope);
}

wg_status wg_event_reached(struct wg_step *step, const struct wg_element *holder, uint32_t event,
                           struct wg_bytes variables) {
    struct wg_model_element e = wg_model_at(&holder->model, event);
    if (event == holder->row.element || wg_element_of(holder).kind == WG_MODEL_EVENT_GATEWAY) {
        WG_TRY(wg_element_triggering(step, holder, event, variables));
        return wg_element_command(step, holder->key, WG_PI_COMPLETE_ELEMENT, &holder->value);
    }
    if (e.kind != WG_MODEL_START) {
        return wg_boundary_reached(step, holder, event, variables);
    }
    WG_TRY(wg_element_triggering(step, holder, event, variables));
    return (e.flags & WG_MODEL_NON_INTERRUPTING) != 0
               ? wg_event_sub_process_start(step, holder, e.scope)
               : interrupt(step, holder->key);
}

wg_status wg_events_subscribe_except(struct wg_step *step, const struct wg_element *holder,
                                     const bool *skipped) {
    const struct wg_model *model = &holder->model;
    struct waits waits = no_waits(step, holder);
    for (uint32_t i = 0; (i = wg_model_next_attached(model, holder->row.element, i)) != 0;) {
        bool is_over = holder->row.interrupted && wg_model_at(model, i).kind == WG_MODEL_START;
        WG_TRY(skipped[i] || is_over ? WG_OK : add_wait(step, holder, i, &waits));
    }
    for (uint32_t i = 0; i < waits.count; i++) {
        WG_TRY(subscribe(step, holder, &waits.each[i]));
    }
    return WG_OK;
}
