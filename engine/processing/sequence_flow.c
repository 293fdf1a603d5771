/* Sequence flows (step 6): which ones an element takes, when a gateway has all that it joins, and
 * what follows when a path ends. */
#include "processing/control_job.h"

static wg_status activate(struct wg_step *step, const struct wg_model *model, uint32_t element,
                          const struct wg_element_row *beside) {
    struct wg_value_process_instance next;
    wg_element_value(model, element, beside, &next);
    return wg_element_command(step, wg_step_next_key(step), WG_PI_ACTIVATE_ELEMENT, &next);
}

/* E SEQUENCE_FLOW_TAKEN, and C ACTIVATE_ELEMENT of where it leads. */
static wg_status take_flow(struct wg_step *step, const struct wg_model *model, uint32_t flow,
                           const struct wg_value_process_instance *value) {
    struct wg_element_row row = wg_element_row_of(value);
    struct wg_value_process_instance taken;
    wg_element_value(model, flow, &row, &taken);
    WG_TRY(wg_element_event(step, wg_step_next_key(step), WG_PI_SEQUENCE_FLOW_TAKEN, &taken));
    return activate(step, model, wg_model_at(model, flow).target, &row);
}

static wg_status holds(struct wg_step *step, const struct wg_site *flow, bool *ret_holds) {
    struct wg_model_element e = wg_model_at(flow->model, flow->element);
    if (wg_model_property(flow->model, flow->element, WG_PROP_CONDITION).len > 0) {
        return wg_evaluate_condition(step, flow, ret_holds);
    }
    *ret_holds =
        e.text_len == 0 || wg_variable_equals(step->state, &flow->scope,
                                              wg_model_text(flow->model, flow->element), e.number);
    return WG_OK;
}

struct choice {
    uint16_t *flows;
    uint32_t count;
};

/* A default flow stands last. Conditions see the variables of `scope`. */
static wg_status choose(struct wg_step *step, const struct wg_model *model, uint32_t element,
                        wg_key scope, const struct wg_value_process_instance *value,
                        struct choice *ret_choice) {
    struct wg_model_element e = wg_model_at(model, element);
    bool decides = e.kind == WG_MODEL_EXCLUSIVE || e.kind == WG_MODEL_INCLUSIVE;
    *ret_choice = (struct choice){wg_step_array(step, e.out_count, sizeof *ret_choice->flows), 0};
    for (uint32_t flow = e.first_out; flow < (uint32_t)e.first_out + e.out_count; flow++) {
        bool taken = true;
        if (decides) {
            struct wg_site site = {.model = model,
                                   .element = flow,
                                   .scope = wg_element_scope(scope, value)};
            bool is_default = (wg_model_at(model, flow).flags & WG_MODEL_DEFAULT) != 0;
            if (ret_choice->count > 0 && (e.kind == WG_MODEL_EXCLUSIVE || is_default)) {
                break;
            }
            WG_TRY(holds(step, &site, &taken));
        }
        if (taken) {
            ret_choice->flows[ret_choice->count++] = (uint16_t)flow;
        }
    }
    return ret_choice->count > 0 || e.out_count == 0
               ? WG_OK
               : wg_trouble(step, "CONDITION_ERROR",
                            "Expected at least one condition to evaluate to true, or to have a "
                            "default flow",
                            NULL);
}

wg_status wg_flows_check(struct wg_step *step, const struct wg_element *gateway) {
    struct choice choice;
    return choose(step, &gateway->model, gateway->row.element, gateway->key, &gateway->value,
                  &choice);
}

/* Which incoming flows of a gateway an element can reach: one without a token, or one with. */
enum { TO_MISSING = 1, TO_COME = 2 };

struct upstream {
    uint32_t gateway, pending_count;
    uint16_t *pending; /* marked, but what leads to them is not yet */
    uint8_t *marks;
};

static void mark(struct upstream *up, uint32_t element, uint8_t how) {
    if ((up->marks[element] & how) == 0) {
        up->marks[element] |= how;
        up->pending[up->pending_count++] = (uint16_t)element;
    }
}

/* Marks the flow and all from where a way leads to it, other than through the gateway. */
static void mark_upstream(const struct wg_model *model, struct upstream *up, uint32_t flow,
                          uint8_t how) {
    mark(up, flow, how);
    while (up->pending_count > 0) {
        uint32_t at = up->pending[--up->pending_count];
        struct wg_model_element e = wg_model_at(model, at);
        bool has_source = e.kind == WG_MODEL_FLOW || (e.flags & WG_MODEL_ATTACHED) != 0;
        if (has_source && e.source != up->gateway) {
            mark(up, e.source, how);
        }
        for (uint32_t i = 0; e.in_count > 0 && (i = wg_model_next_in(model, at, i)) != 0;) {
            mark(up, i, how);
        }
    }
}

/* As BPMN has it: a path that may also come where one has come belongs to the next round. */
static bool has_path_under_way(struct wg_step *step, const struct wg_model *model, uint32_t gateway,
                               wg_key scope) {
    const struct wg_element around = {.key = scope, .row = {.modelled = 1}};
    size_t bytes = (size_t)model->count * (sizeof(uint16_t) + 1);
    struct upstream up = {.gateway = gateway, .pending = wg_alloc(step->env, bytes)};
    struct wg_element_row row;
    bool found = false;
    up.marks = memset(up.pending + model->count, 0, model->count);
    for (uint32_t i = 0; (i = wg_model_next_in(model, gateway, i)) != 0;) {
        bool has_come = wg_taken_get(step->state, scope, i) > 0;
        mark_upstream(model, &up, i, has_come ? TO_COME : TO_MISSING);
    }
    for (wg_key child = 0; !found && wg_element_child(step->state, &around, child + 1, &child);) {
        found = wg_element_get(step->state, child, &row) && up.marks[row.element] == TO_MISSING;
    }
    for (uint32_t i = 0; !found && (i = wg_taken_next(step->state, scope, i)) != 0;) {
        found = up.marks[i] == TO_MISSING;
    }
    wg_free(step->env, up.pending, bytes);
    return found;
}

bool wg_join_is_ready(struct wg_step *step, const struct wg_model *model, uint32_t gateway,
                      wg_key scope) {
    struct wg_model_element e = wg_model_at(model, gateway);
    struct wg_element_row around;
    bool needs_all = e.kind == WG_MODEL_PARALLEL;
    if (!wg_element_get(step->state, scope, &around) || (needs_all && around.flows < e.in_count)) {
        return false;
    }
    uint32_t come = 0;
    for (uint32_t i = 0; (i = wg_model_next_in(model, gateway, i)) != 0;) {
        come += wg_taken_get(step->state, scope, i) > 0;
    }
    if (needs_all || come == 0 || come == e.in_count) {
        return come > 0 && come == e.in_count;
    }
    bool is_all_here = around.children == 0 && around.flows == come;
    return is_all_here || !has_path_under_way(step, model, gateway, scope);
}

/* The first inclusive join above `after` at which a flow of the scope waits; 0 = none. */
static uint32_t next_waiting_join(const struct wg_state *state, const struct wg_model *model,
                                  wg_key scope, uint32_t after) {
    uint32_t first = 0;
    for (uint32_t flow = 0; (flow = wg_taken_next(state, scope, flow)) != 0;) {
        uint32_t target = wg_model_at(model, flow).target;
        struct wg_model_element e = wg_model_at(model, target);
        if (e.kind == WG_MODEL_INCLUSIVE && wg_model_is_join(&e) && target > after &&
            (first == 0 || target < first)) {
            first = target;
        }
    }
    return first;
}

/* A path that an inclusive gateway waited for may just have turned away from it. */
static wg_status release_joins(struct wg_step *step, const struct wg_model *model,
                               const struct choice *taken,
                               const struct wg_value_process_instance *value) {
    struct wg_element_row row = wg_element_row_of(value);
    wg_key scope = value->flow_scope_key;
    for (uint32_t i = 0; (i = next_waiting_join(step->state, model, scope, i)) != 0;) {
        bool unasked = true;
        for (uint32_t j = 0; unasked && j < taken->count; j++) {
            unasked = wg_model_at(model, taken->flows[j]).target != i;
        }
        if (unasked && wg_join_is_ready(step, model, i, scope)) {
            WG_TRY(activate(step, model, i, &row));
        }
    }
    return WG_OK;
}

static wg_status path_ended(struct wg_step *step, wg_key scope_key) {
    struct wg_element scope;
    wg_status status = wg_element_load(step, scope_key, &scope);
    if (status != WG_OK) {
        return status == WG_NOT_FOUND ? WG_OK : status;
    }
    if (wg_element_of(&scope).kind == WG_MODEL_AD_HOC) {
        return wg_ad_hoc_continue(step, &scope);
    }
    if (wg_element_of(&scope).kind == WG_MODEL_MULTI) {
        return wg_multi_left(step, &scope);
    }
    return scope.row.children > 0 || scope.row.flows > 0
               ? WG_OK
               : wg_element_command(step, scope_key, WG_PI_COMPLETE_ELEMENT, &scope.value);
}

static wg_status take_flows(struct wg_step *step, const struct wg_model *model,
                            const struct choice *choice,
                            const struct wg_value_process_instance *value) {
    /* Real logs begin with the flow that stands last in the file. */
    for (uint32_t i = choice->count; i-- > 0;) {
        WG_TRY(take_flow(step, model, choice->flows[i], value));
    }
    if ((wg_model_at(model, 0).flags & WG_MODEL_INCLUSIVE_JOINS) != 0) {
        WG_TRY(release_joins(step, model, choice, value));
    }
    return choice->count > 0 ? WG_OK : path_ended(step, value->flow_scope_key);
}

wg_status wg_flows_follow(struct wg_step *step, const struct wg_model *model, uint32_t element,
                          const struct wg_value_process_instance *value) {
    struct wg_model_element e = wg_model_at(model, element);
    struct choice choice;
    if (wg_model_leads_on(&e)) {
        struct wg_element_row row = wg_element_row_of(value);
        return activate(step, model, e.target, &row);
    }
    WG_TRY(choose(step, model, element, value->flow_scope_key, value, &choice));
    return take_flows(step, model, &choice, value);
}

/* It chooses first, because its own variables end with it. */
wg_status wg_gateway_complete(struct wg_step *step, const struct wg_model *model, uint32_t element,
                              wg_key key, const struct wg_value_process_instance *value) {
    struct choice choice;
    WG_TRY(choose(step, model, element, key, value, &choice));
    WG_TRY(wg_element_event(step, key, WG_PI_ELEMENT_COMPLETING, value));
    WG_TRY(wg_element_event(step, key, WG_PI_ELEMENT_COMPLETED, value));
    return take_flows(step, model, &choice, value);
}
