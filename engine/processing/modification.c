/* PROCESS_INSTANCE_MODIFICATION MODIFY: for each activation, the missing flow scopes, the
 * variables and { C ACTIVATE_ELEMENT }; then { C TERMINATE_ELEMENT } for each termination, and
 * { E MODIFIED }. That event counts each activation as a flow that was taken, so that its scope
 * does not complete before the command has its turn. */
#include "processing/instance_change.h"

#define INSTRUCTIONS_MAX 32u /* of each kind */
#define KEYS_MAX (INSTRUCTIONS_MAX * WG_MODEL_DEPTH_MAX)
#define KEY_BYTES 9u

struct keys {
    wg_key each[KEYS_MAX];
    uint32_t count;
};

struct modification {
    struct wg_step *step;
    struct wg_element process;
    struct keys scopes;    /* around activated elements, those of each instruction in turn */
    struct keys activated; /* new element instances */
    struct keys ends;      /* element instances to terminate */
    struct wg_writer instructions; /* of activations, for the event */
};

static bool has_key(const struct keys *keys, wg_key key) {
    uint32_t i = 0;
    while (i < keys->count && keys->each[i] != key) {
        i++;
    }
    return i < keys->count;
}

static void write_keys(struct wg_writer *out, const struct keys *keys, uint32_t from) {
    wg_mp_write_array(out, keys->count - from);
    for (uint32_t i = from; i < keys->count; i++) {
        wg_mp_write_int(out, keys->each[i]);
    }
}

static wg_status invalid(const struct modification *m, const char *format, struct wg_bytes text) {
    return wg_change_problem(m->step, WG_REJECT_INVALID_ARGUMENT, format, text);
}

/* --- activations ------------------------------------------------------------------------------ */

struct activation {
    struct wg_bytes id, variables; /* `variables` is an array of instructions */
    wg_key ancestor;
    uint32_t element;
    uint32_t depth;                   /* of its flow scope; 0 = the process */
    uint16_t path[WG_MODEL_DEPTH_MAX]; /* the scopes by depth */
    uint32_t ancestor_depth;          /* and those that the client has chosen: */
    wg_key chosen[WG_MODEL_DEPTH_MAX];
};

static uint32_t depth_of(const struct wg_model *model, uint32_t element) {
    uint32_t depth = 0;
    for (; element != 0; element = wg_model_at(model, element).scope) {
        depth++;
    }
    return depth;
}

/* The ID of a multi-instance activity stands for its body. */
static uint32_t find_activatable(const struct wg_model *model, struct wg_bytes id) {
    uint32_t element = wg_model_find(model, id);
    uint32_t around = element < model->count ? wg_model_at(model, element).scope : 0;
    return wg_model_at(model, around).kind == WG_MODEL_MULTI ? around : element;
}

static wg_status find_path(const struct modification *m, struct activation *a) {
    const struct wg_model *model = &m->process.model;
    a->element = find_activatable(model, a->id);
    if (a->element == model->count) {
        return invalid(m, "its process has no element '%'", a->id);
    }
    struct wg_model_element e = wg_model_at(model, a->element);
    if (e.in_count == 0 || (e.flags & WG_MODEL_ATTACHED) != 0) {
        return invalid(m, "the element '%' is of a type that cannot be activated", a->id);
    }
    a->depth = depth_of(model, e.scope);
    for (uint32_t scope = e.scope, i = a->depth; i > 0; scope = wg_model_at(model, scope).scope) {
        a->path[i--] = (uint16_t)scope;
        if (wg_model_at(model, scope).kind == WG_MODEL_AD_HOC) {
            return invalid(m, "the element '%' is in an ad-hoc sub-process", a->id);
        }
    }
    return WG_OK;
}

static wg_status find_ancestor(const struct modification *m, struct activation *a) {
    struct wg_element_row row;
    if (a->ancestor < 0) {
        return WG_OK;
    }
    bool is_own = wg_element_get(m->step->state, a->ancestor, &row) &&
                  row.process_instance_key == m->process.key;
    a->ancestor_depth = is_own ? depth_of(&m->process.model, row.element) : 0;
    if (!is_own || a->ancestor_depth > a->depth || a->path[a->ancestor_depth] != row.element) {
        return invalid(m, "the ancestor scope key is not that of an active scope around '%'",
                       a->id);
    }
    wg_key key = a->ancestor;
    for (uint32_t i = a->ancestor_depth; i > 0 && wg_element_get(m->step->state, key, &row); i--) {
        a->chosen[i] = key;
        key = row.flow_scope_key;
    }
    return WG_OK;
}

/* Whether a variable instruction with that element ID is for the scope at that depth. */
static bool is_for_scope(const struct modification *m, const struct activation *a,
                         struct wg_bytes id, uint32_t depth) {
    const struct wg_model *model = &m->process.model;
    return (id.len == 0 ? 0 : wg_model_find(model, id)) == a->path[depth];
}

static wg_status check_variables(const struct modification *m, const struct activation *a) {
    struct wg_items items = wg_items_of(a->variables);
    for (struct wg_bytes item; wg_items_next(&items, &item);) {
        struct wg_bytes id = wg_item_text(wg_item_property(item, "elementId"));
        uint32_t depth = 0;
        while (depth <= a->depth && !is_for_scope(m, a, id, depth)) {
            depth++;
        }
        if (depth > a->depth) {
            return invalid(m, "the variable scope '%' is not around the activated element", id);
        }
    }
    return WG_OK;
}

static wg_status set_variables(const struct modification *m, const struct activation *a,
                               uint32_t depth, const struct wg_element *scope) {
    struct wg_scope whose = wg_element_scope(scope->key, &scope->value);
    struct wg_items items = wg_items_of(a->variables);
    for (struct wg_bytes item; wg_items_next(&items, &item);) {
        if (is_for_scope(m, a, wg_item_text(wg_item_property(item, "elementId")), depth)) {
            struct wg_bytes document = wg_item_text(wg_item_property(item, "variables"));
            WG_TRY(wg_variables_set_local(m->step, &whose, document));
        }
    }
    return WG_OK;
}

/* Returns the key for a new instance of the element in the scope. */
static wg_key describe_child(struct modification *m, const struct wg_element *scope,
                             uint32_t element, struct wg_value_process_instance *ret_value) {
    wg_element_value(&m->process.model, element, &scope->row, ret_value);
    ret_value->flow_scope_key = scope->key;
    return m->activated.each[m->activated.count++] = wg_step_next_key(m->step);
}

/* Without its start event, input mappings and start listeners. `scope` becomes the new one. */
static wg_status create_scope(struct modification *m, const struct activation *a, uint32_t depth,
                              struct wg_element *scope) {
    struct wg_model_element e = wg_model_at(&m->process.model, a->path[depth]);
    struct wg_value_process_instance value;
    if (e.kind != WG_MODEL_SUBPROCESS || e.in_count == 0) {
        return invalid(m, "a new instance of the scope '%' cannot be created",
                       wg_model_id(&m->process.model, a->path[depth]));
    }
    wg_key key = describe_child(m, scope, a->path[depth], &value);
    WG_TRY(wg_element_event(m->step, key, WG_PI_ELEMENT_ACTIVATING, &value));
    WG_TRY(wg_element_load(m->step, key, scope));
    WG_TRY(set_variables(m, a, depth, scope));
    WG_TRY(wg_events_subscribe(m->step, scope, false));
    WG_TRY(wg_element_event(m->step, key, WG_PI_ELEMENT_ACTIVATED, &value));
    return wg_events_subscribe(m->step, scope, true);
}

static wg_status reuse_scope(const struct modification *m, const struct activation *a,
                             uint32_t depth, wg_key key, struct wg_element *ret_scope) {
    WG_TRY(wg_element_load(m->step, key, ret_scope));
    if (ret_scope->row.state != WG_PI_ELEMENT_ACTIVATED || ret_scope->row.interrupted ||
        wg_has_flows_under_way(m->step->state, ret_scope)) {
        return wg_change_problem(m->step, WG_REJECT_INVALID_STATE,
                                 "the scope '%' is beginning, ending or taking a sequence flow",
                                 ret_scope->value.element_id);
    }
    return set_variables(m, a, depth, ret_scope);
}

/* From `scope` to the one at `depth` inside it. Below a chosen ancestor, all scopes are new. */
static wg_status enter_scope(struct modification *m, const struct activation *a, uint32_t depth,
                             struct wg_element *scope) {
    const struct wg_state *state = m->step->state;
    wg_key found = depth <= a->ancestor_depth ? a->chosen[depth] : WG_KEY_NONE;
    struct wg_element_row row;
    for (wg_key child = 0; a->ancestor < 0 && wg_element_child(state, scope, child + 1, &child);) {
        if (!wg_element_get(state, child, &row) || row.element != a->path[depth]) {
            continue;
        }
        if (found >= 0) {
            return invalid(m, "the scope '%' has several instances, and no ancestor is chosen",
                           wg_model_id(&m->process.model, row.element));
        }
        found = child;
    }
    return found < 0 ? create_scope(m, a, depth, scope) : reuse_scope(m, a, depth, found, scope);
}

static void write_activation(struct modification *m, const struct activation *a) {
    struct wg_writer *out = &m->instructions;
    struct wg_bytes variables = a->variables.len > 0 ? a->variables : wg_bytes_str("\x90");
    wg_mp_write_map(out, 4);
    wg_mp_write_str(out, wg_bytes_str("elementId"));
    wg_mp_write_str(out, a->id);
    wg_mp_write_str(out, wg_bytes_str("ancestorScopeKey"));
    wg_mp_write_int(out, a->ancestor);
    wg_mp_write_str(out, wg_bytes_str("variableInstructions"));
    wg_write_bytes(out, variables.ptr, variables.len);
    wg_mp_write_str(out, wg_bytes_str("ancestorScopeKeys"));
    write_keys(out, &m->scopes, m->scopes.count - a->depth - 1);
}

static wg_status activate(struct modification *m, struct wg_bytes instruction) {
    struct activation a = {
        .id = wg_item_text(wg_item_property(instruction, "elementId")),
        .variables = wg_item_property(instruction, "variableInstructions"),
        .ancestor = wg_item_key(wg_item_property(instruction, "ancestorScopeKey")),
    };
    struct wg_value_process_instance value;
    struct wg_element scope;
    WG_TRY(find_path(m, &a));
    WG_TRY(find_ancestor(m, &a));
    WG_TRY(check_variables(m, &a));
    for (uint32_t depth = 0; depth <= a.depth; depth++) {
        WG_TRY(depth == 0 ? reuse_scope(m, &a, 0, m->process.key, &scope)
                          : enter_scope(m, &a, depth, &scope));
        m->scopes.each[m->scopes.count++] = scope.key;
    }
    write_activation(m, &a);
    wg_key key = describe_child(m, &scope, a.element, &value);
    return wg_element_command(m->step, key, WG_PI_ACTIVATE_ELEMENT, &value);
}

/* --- terminations ----------------------------------------------------------------------------- */

static bool is_left_empty(const struct modification *m, const struct wg_element *scope) {
    for (wg_key child = 0; wg_element_child(m->step->state, scope, child + 1, &child);) {
        if (!has_key(&m->ends, child)) {
            return false;
        }
    }
    return scope->row.state == WG_PI_ELEMENT_ACTIVATED && !has_key(&m->scopes, scope->key) &&
           !wg_has_flows_under_way(m->step->state, scope);
}

/* The element instance ends, and with it each scope that it leaves empty. */
static wg_status note_end(struct modification *m, wg_key key) {
    struct wg_element element;
    wg_status status = wg_element_load(m->step, key, &element);
    if (status != WG_OK || element.row.process_instance_key != m->process.key ||
        element.row.state == WG_PI_ELEMENT_TERMINATING) {
        return invalid(m, "it has no active element instance with key '%'",
                       wg_step_number(m->step, key));
    }
    if (has_key(&m->scopes, key)) {
        return invalid(m, "the scope '%' is both terminated and needed for an activation",
                       element.value.element_id);
    }
    while (!has_key(&m->ends, element.key)) {
        m->ends.each[m->ends.count++] = element.key;
        if (wg_element_load(m->step, element.row.flow_scope_key, &element) != WG_OK ||
            !is_left_empty(m, &element)) {
            break;
        }
    }
    return WG_OK;
}

static bool ends_with_its_scope(const struct modification *m, struct wg_element_row row) {
    while (!has_key(&m->ends, row.flow_scope_key)) {
        if (!wg_element_get(m->step->state, row.flow_scope_key, &row)) {
            return false;
        }
    }
    return true;
}

static wg_status terminate(const struct modification *m, wg_key key) {
    struct wg_element element;
    WG_TRY(wg_element_load(m->step, key, &element));
    if (ends_with_its_scope(m, element.row)) {
        return WG_OK;
    }
    struct wg_model_element e = wg_element_of(&element);
    uint8_t around = wg_model_at(&element.model, e.scope).kind;
    if (key == m->process.key && element.row.parent_element_key > 0) {
        return invalid(m, "that would end a called instance of '%'; terminate its call activity",
                       element.value.element_id);
    }
    if (around == WG_MODEL_MULTI || around == WG_MODEL_AD_HOC ||
        (e.flags & WG_MODEL_FOR_COMPENSATION) != 0) {
        return invalid(m, "an instance of '%' cannot be terminated alone",
                       element.value.element_id);
    }
    return wg_element_command(m->step, key, WG_PI_TERMINATE_ELEMENT, &element.value);
}

/* --- the command and its event ---------------------------------------------------------------- */

static wg_status modify(struct wg_step *step, struct wg_value_process_instance_modification value) {
    struct modification m = {.step = step};
    struct wg_items activations = wg_items_of(value.activate_instructions);
    struct wg_items terminations = wg_items_of(value.terminate_instructions);
    WG_TRY(wg_change_load_instance(step, value.process_instance_key, &m.process));
    if (activations.left > INSTRUCTIONS_MAX || terminations.left > INSTRUCTIONS_MAX) {
        return invalid(&m, "there are more than % instructions of one kind",
                       wg_step_number(step, INSTRUCTIONS_MAX));
    }
    m.instructions = wg_step_writer(step, KEY_BYTES + value.activate_instructions.len +
                                              activations.left * 32 * KEY_BYTES);
    wg_mp_write_array(&m.instructions, activations.left);
    for (struct wg_bytes item; wg_items_next(&activations, &item);) {
        WG_TRY(activate(&m, item));
    }
    for (struct wg_bytes item; wg_items_next(&terminations, &item);) {
        WG_TRY(note_end(&m, wg_item_key(wg_item_property(item, "elementInstanceKey"))));
    }
    for (uint32_t i = 0; i < m.ends.count; i++) {
        WG_TRY(terminate(&m, m.ends.each[i]));
    }
    struct wg_writer activated = wg_step_writer(step, (m.activated.count + 1) * KEY_BYTES);
    write_keys(&activated, &m.activated, 0);
    value.activated_element_instance_keys = wg_writer_bytes(&activated);
    value.activate_instructions = wg_writer_bytes(&m.instructions);
    return wg_step_answer(step, m.process.key, WG_VT_PROCESS_INSTANCE_MODIFICATION, WG_MODIFIED,
                          &value);
}

wg_status wg_handle_modify(struct wg_step *step) {
    struct wg_value_process_instance_modification value;
    WG_TRY(wg_value_decode(WG_VT_PROCESS_INSTANCE_MODIFICATION, step->command->value, &value));
    return wg_change_finish(step, modify(step, value), "modify", value.process_instance_key);
}

static wg_status load_scope(const struct wg_state *state, wg_key key,
                            struct wg_element_row *ret_row, struct wg_model *ret_model) {
    return wg_element_get(state, key, ret_row)
               ? wg_model_get(state, ret_row->process_key, true, ret_model)
               : WG_CORRUPT;
}

/* A new scope has used up a flow of the scope around it, if one was waiting at a gateway. */
static wg_status restore_flows(struct wg_state *state, struct wg_bytes instruction) {
    struct wg_items scopes = wg_items_of(wg_item_property(instruction, "ancestorScopeKeys"));
    struct wg_element_row scope;
    struct wg_model model;
    for (struct wg_bytes item; wg_items_next(&scopes, &item);) {
        WG_TRY(load_scope(state, wg_item_key(item), &scope, &model));
        scope.flows = (uint16_t)wg_flows_at_joins(state, &model, wg_item_key(item));
        wg_element_put(state, wg_item_key(item), &scope);
    }
    return WG_OK;
}

/* The first flow into the element, or all that a parallel gateway joins. */
static wg_status take_flows(struct wg_state *state, struct wg_bytes instruction) {
    struct wg_items scopes = wg_items_of(wg_item_property(instruction, "ancestorScopeKeys"));
    struct wg_bytes innermost = wg_bytes_str("");
    struct wg_element_row scope;
    struct wg_model model;
    while (wg_items_next(&scopes, &innermost)) {
    }
    wg_key key = wg_item_key(innermost);
    WG_TRY(load_scope(state, key, &scope, &model));
    uint32_t element =
        find_activatable(&model, wg_item_text(wg_item_property(instruction, "elementId")));
    if (element == model.count) {
        return WG_CORRUPT;
    }
    struct wg_model_element e = wg_model_at(&model, element);
    uint32_t left = e.kind == WG_MODEL_PARALLEL ? e.in_count : 1;
    for (uint32_t i = 1; i < model.count && left > 0; i++) {
        struct wg_model_element flow = wg_model_at(&model, i);
        if (flow.target == element && wg_model_leads_on(&flow)) {
            struct wg_value_process_instance taken = {.process_definition_key = scope.process_key,
                                                      .flow_scope_key = key};
            wg_model_describe(&model, i, &taken);
            WG_TRY(wg_apply_element(NULL, state, WG_PI_SEQUENCE_FLOW_TAKEN, WG_KEY_NONE, &taken));
            left--;
        }
    }
    return WG_OK;
}

wg_status wg_apply_modified(struct wg_state *state,
                            const struct wg_value_process_instance_modification *value) {
    struct wg_items activations = wg_items_of(value->activate_instructions);
    for (struct wg_bytes item; wg_items_next(&activations, &item);) {
        WG_TRY(restore_flows(state, item));
    }
    activations = wg_items_of(value->activate_instructions);
    for (struct wg_bytes item; wg_items_next(&activations, &item);) {
        WG_TRY(take_flows(state, item));
    }
    return WG_OK;
}
