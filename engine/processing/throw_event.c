/* End events and intermediate throw events (step 6). One that throws an error never completes: it
 * is terminated with its scope, or has an incident if nothing catches the error. An escalation need
 * not be caught. A signal is a command of its own. */
#include "processing/element.h"
#include "processing/labels.h"

/* An event sub-process goes before a boundary event, then an exact code before any; 0 = none. No
 * event sub-process catches what comes `from` itself. */
static uint32_t catches(const struct wg_element *at, uint32_t from, enum wg_model_event thrown,
                        struct wg_bytes code) {
    uint32_t best = 0, best_rank = 0;
    for (uint32_t i = 0; (i = wg_model_next_attached(&at->model, at->row.element, i)) != 0;) {
        struct wg_model_element e = wg_model_at(&at->model, i);
        struct wg_bytes wanted = wg_model_text(&at->model, i);
        bool starts = e.kind == WG_MODEL_START;
        uint32_t rank = (starts ? 3u : 1u) + (wanted.len > 0);
        if (wg_model_event_of(&e) == thrown && (wanted.len == 0 || wg_bytes_equal(wanted, code)) &&
            !(starts && (at->row.interrupted || e.scope == from)) && rank > best_rank) {
            best = i;
            best_rank = rank;
        }
    }
    return best;
}

wg_status wg_throw_find_catcher(struct wg_step *step, enum wg_model_event thrown,
                                struct wg_bytes code, struct wg_element *at, uint32_t *ret_event) {
    uint32_t from = 0;
    while ((*ret_event = catches(at, from, thrown, code)) == 0) {
        from = at->row.element;
        wg_key outer = from == 0 ? at->value.parent_element_instance_key : at->row.flow_scope_key;
        WG_TRY(wg_element_load(step, outer, at));
    }
    return WG_OK;
}

static wg_status escalated(struct wg_step *step, const struct wg_element *event,
                           struct wg_bytes code, struct wg_bytes catcher) {
    struct wg_value_escalation value = {.process_instance_key = event->row.process_instance_key,
                                        .escalation_code = code,
                                        .throw_element_id = event->value.element_id,
                                        .catch_element_id = catcher};
    return wg_step_event(step, wg_step_next_key(step), WG_VT_ESCALATION,
                         catcher.len > 0 ? WG_ESCALATED : WG_NOT_ESCALATED, &value);
}

static wg_status throw_code(struct wg_step *step, const struct wg_element *event,
                            enum wg_model_event thrown, struct wg_bytes code) {
    struct wg_element at = *event;
    struct wg_bytes none = {NULL, 0};
    uint32_t catcher;
    wg_status status = wg_throw_find_catcher(step, thrown, code, &at, &catcher);
    if (status != WG_OK && status != WG_NOT_FOUND) {
        return status;
    }
    if (status == WG_NOT_FOUND && thrown == WG_ON_ERROR) {
        return wg_trouble(step, "UNHANDLED_ERROR_EVENT",
                          "Expected to throw an error event with the code '%', but it was not "
                          "caught. No error events are available in the scope.",
                          &code);
    }
    WG_TRY(wg_element_event(step, event->key, WG_PI_ELEMENT_ACTIVATED, &event->value));
    bool caught = status == WG_OK && wg_event_is_awaited(step->state, &at, catcher);
    if (caught) {
        WG_TRY(wg_event_reached(step, &at, catcher, none));
    }
    if (thrown == WG_ON_ERROR) {
        return WG_OK; /* what no longer waits for it is about to be terminated anyway */
    }
    WG_TRY(escalated(step, event, code, caught ? wg_model_id(&at.model, catcher) : none));
    return caught && (wg_model_at(&at.model, catcher).flags & WG_MODEL_NON_INTERRUPTING) == 0
               ? WG_OK
               : wg_element_command(step, event->key, WG_PI_COMPLETE_ELEMENT, &event->value);
}

wg_status wg_throw_activate(struct wg_step *step, const struct wg_element *event) {
    enum wg_model_event thrown = (enum wg_model_event)wg_element_of(event).event;
    struct wg_site site = wg_element_site(event);
    if (thrown == WG_ON_ERROR || thrown == WG_ON_ESCALATION) {
        struct wg_bytes code;
        WG_TRY(wg_evaluate_name(step, &site, &code));
        return throw_code(step, event, thrown, code);
    }
    if (thrown == WG_ON_COMPENSATION) {
        return wg_compensation_throw(step, event);
    }
    if (thrown == WG_ON_SIGNAL) {
        struct wg_value_signal signal;
        WG_TRY(wg_value_init(WG_VT_SIGNAL, &signal));
        WG_TRY(wg_evaluate_name(step, &site, &signal.signal_name));
        WG_TRY(wg_variables_local(step, &site.scope, &signal.variables));
        signal.tenant_id = wg_tenant_of(step, event->row.process_key);
        WG_TRY(wg_step_command(step, wg_step_next_key(step), WG_VT_SIGNAL, WG_SIGNAL_BROADCAST,
                               &signal));
    }
    return wg_element_activated(step, site.model, site.element, event->key, &event->value);
}
