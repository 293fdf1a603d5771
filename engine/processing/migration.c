/* PROCESS_INSTANCE_MIGRATION MIGRATE: level by level from the process, each element instance gets
 * { E ELEMENT_MIGRATED } and a MIGRATED event for everything that it holds; then { E MIGRATED }.
 * Keys stay, and nothing is evaluated again. Only an instance that waits can be migrated, because
 * pending commands and triggers name elements of the old process. */
#include "processing/instance_change.h"

static wg_status invalid_state(const struct wg_migration *m, const char *format,
                               const struct wg_element *element) {
    return wg_change_problem(m->step, WG_REJECT_INVALID_STATE, format, element->value.element_id);
}

/* --- the plan --------------------------------------------------------------------------------- */

static wg_status load_target(struct wg_migration *m, wg_key key) {
    struct wg_step *step = m->step;
    struct wg_bytes row;
    if (!wg_row_get(step->state, WG_CF_PROCESS, key, &row) || row.len != sizeof m->process) {
        return wg_change_problem(step, WG_REJECT_NOT_FOUND,
                                 "no process definition with key '%' was found",
                                 wg_step_number(step, key));
    }
    memcpy(&m->process, row.ptr, sizeof m->process);
    WG_TRY(wg_model_get(step->state, key, wg_model_is_stored(step->state, key),
                        &m->target));
    return wg_model_is_general(&m->target)
               ? WG_OK
               : wg_change_problem(step, WG_REJECT_INVALID_STATE,
                                   "process '%' cannot be the target of a migration",
                                   wg_model_id(&m->target, 0));
}

static wg_status read_mapping(struct wg_migration *m, struct wg_bytes instruction) {
    struct wg_bytes source_id = wg_item_text(wg_item_property(instruction, "sourceElementId"));
    struct wg_bytes target_id = wg_item_text(wg_item_property(instruction, "targetElementId"));
    uint32_t source = wg_model_find(&m->source, source_id);
    uint32_t target = wg_model_find(&m->target, target_id);
    if (source == m->source.count) {
        return wg_change_problem(m->step, WG_REJECT_INVALID_ARGUMENT,
                                 "its process has no source element '%'", source_id);
    }
    if (target == m->target.count) {
        return wg_change_problem(m->step, WG_REJECT_INVALID_ARGUMENT,
                                 "the target process has no element '%'", target_id);
    }
    if (m->targets[source] != 0) {
        return wg_change_problem(m->step, WG_REJECT_INVALID_ARGUMENT,
                                 "the source element '%' is mapped more than once", source_id);
    }
    m->targets[source] = (uint16_t)target;
    m->is_target[target] = true;
    return WG_OK;
}

/* --- what can be migrated --------------------------------------------------------------------- */

static bool is_supported(const struct wg_model_element *e) {
    switch ((enum wg_model_kind)e->kind) {
    case WG_MODEL_TASK:
        return e->guise != WG_AS_THROW_EVENT && e->guise != WG_AS_END_EVENT;
    case WG_MODEL_PROCESS:
    case WG_MODEL_SUBPROCESS:
    case WG_MODEL_EVENT_SUBPROCESS:
    case WG_MODEL_CALL:
    case WG_MODEL_MULTI:
    case WG_MODEL_USER_TASK:
    case WG_MODEL_SCRIPT:
    case WG_MODEL_DECISION:
    case WG_MODEL_TIMER:
    case WG_MODEL_MESSAGE:
    case WG_MODEL_CATCH:
    case WG_MODEL_EXCLUSIVE:
    case WG_MODEL_EVENT_GATEWAY:
        return true;
    default:
        return false;
    }
}

static bool holds(const struct wg_step *step, uint8_t family, const struct wg_element *element) {
    struct wg_bytes row;
    return wg_row_get(step->state, family, element->key, &row);
}

static bool is_waiting(struct wg_step *step, const struct wg_element *element) {
    const struct wg_element_row *row = &element->row;
    struct wg_model_element e = wg_element_of(element);
    if (row->state == WG_PI_ELEMENT_TERMINATING || wg_has_flows_under_way(step->state, element) ||
        (row->interrupted && row->job_key <= 0) || holds(step, WG_CF_BOUNDARY_TRIGGER, element)) {
        return false;
    }
    if (holds(step, WG_CF_INCIDENT_BY_ELEMENT, element) ||
        holds(step, WG_CF_CONTROL_JOB, element)) {
        return true;
    }
    if (row->state != WG_PI_ELEMENT_ACTIVATED || holds(step, WG_CF_EVENT_TRIGGER, element)) {
        return false;
    }
    if (e.kind == WG_MODEL_MULTI) {
        return row->children > 0 &&
               ((e.flags & WG_MODEL_SEQUENTIAL) != 0 || !wg_multi_has_more(step, element));
    }
    bool has_work = e.kind == WG_MODEL_TASK || e.kind == WG_MODEL_USER_TASK;
    return wg_model_is_container(&e)             ? row->children > 0 || row->flows > 0
           : has_work || e.kind == WG_MODEL_CALL ? row->job_key > 0
                                                 : true;
}

/* A multi-instance body has the ID of what it repeats. */
static uint32_t target_of(const struct wg_migration *m, uint32_t source) {
    struct wg_model_element e = wg_model_at(&m->source, source);
    uint32_t target = m->targets[e.kind == WG_MODEL_MULTI ? e.target : source];
    uint32_t around = wg_model_at(&m->target, target).scope;
    bool is_repeated = wg_model_at(&m->target, around).kind == WG_MODEL_MULTI;
    return e.kind == WG_MODEL_MULTI && is_repeated ? around : target;
}

static wg_status check_element(const struct wg_migration *m, const struct wg_element *element,
                               uint32_t target, uint32_t scope) {
    struct wg_model_element from = wg_element_of(element), to = wg_model_at(&m->target, target);
    if (!is_supported(&from)) {
        return invalid_state(m, "the active element '%' is of a type that cannot be migrated",
                             element);
    }
    if (target == 0 && element->row.element != 0) {
        return invalid_state(m, "the active element '%' is not mapped", element);
    }
    if (from.kind != to.kind || from.guise != to.guise || from.event != to.event) {
        return invalid_state(m, "the mapping changes the type of the active element '%'", element);
    }
    if (to.scope != scope) {
        return invalid_state(m, "the mapping changes the flow scope of the active element '%'",
                             element);
    }
    if (from.kind == WG_MODEL_MULTI && ((from.flags ^ to.flags) & WG_MODEL_SEQUENTIAL) != 0) {
        return invalid_state(m, "the mapping changes whether the loop '%' is sequential", element);
    }
    return is_waiting(m->step, element)
               ? WG_OK
               : invalid_state(m, "the element '%' is taking a sequence flow or handling an event",
                               element);
}

/* --- what an element holds -------------------------------------------------------------------- */

/* As in Zeebe, the events have null in place of the values, which could be too large together. */
static wg_status migrate_variables(struct wg_step *step, const struct wg_element *scope) {
    uint8_t prefix[8], at[WG_STATE_MAX_KEY];
    uint32_t at_len = sizeof prefix;
    struct wg_value_variable value;
    struct wg_bytes row;
    wg_key key;
    WG_TRY(wg_value_init(WG_VT_VARIABLE, &value));
    value.value = wg_bytes_of("\xc0", 1);
    value.scope_key = scope->key;
    value.process_instance_key = scope->row.process_instance_key;
    value.process_definition_key = scope->row.process_key;
    value.bpmn_process_id = scope->value.bpmn_process_id;
    wg_state_key_u64(prefix, (uint64_t)scope->key);
    memcpy(at, prefix, sizeof prefix);
    while (wg_state_next(step->state, WG_CF_VARIABLE, wg_bytes_of(prefix, sizeof prefix),
                         wg_bytes_of(at, at_len), false, at, &at_len, &row) &&
           wg_row_tagged(row, &key, &row)) {
        value.name = wg_bytes_of(at + sizeof prefix, at_len - sizeof prefix);
        WG_TRY(wg_step_event(step, key, WG_VT_VARIABLE, WG_VARIABLE_MIGRATED, &value));
    }
    return WG_OK;
}

static wg_status migrate_job(struct wg_step *step, wg_key key, const struct wg_element *element) {
    struct wg_stored_job job;
    if (key < 0) {
        return WG_OK;
    }
    WG_TRY(wg_job_load(step, key, &job));
    job.value.bpmn_process_id = element->value.bpmn_process_id;
    job.value.process_definition_key = element->row.process_key;
    job.value.process_definition_version = element->row.version;
    job.value.element_id = element->value.element_id;
    WG_TRY(wg_step_event(step, key, WG_VT_JOB, WG_JOB_MIGRATED, &job.value));
    return wg_incident_migrate(step, WG_CF_INCIDENT_BY_JOB, key, element);
}

static wg_status migrate_work(struct wg_step *step, const struct wg_element *element) {
    struct wg_bytes row;
    wg_key control_job;
    if (wg_element_of(element).kind == WG_MODEL_TASK) {
        WG_TRY(migrate_job(step, element->row.job_key, element));
    } else if (wg_user_task_remains(step->state, element)) {
        WG_TRY(wg_user_task_migrate(step, element));
    }
    if (wg_row_get(step->state, WG_CF_CONTROL_JOB, element->key, &row) &&
        wg_row_tagged(row, &control_job, &row)) {
        WG_TRY(migrate_job(step, control_job, element));
    }
    return wg_incident_migrate(step, WG_CF_INCIDENT_BY_ELEMENT, element->key, element);
}

/* --- paths that wait at a joining gateway ------------------------------------------------------
 */

static bool can_move_flow(const struct wg_migration *m, const struct wg_element *scope,
                          uint32_t flow, uint32_t target_scope) {
    uint32_t gateway = wg_model_at(&m->source, flow).target;
    struct wg_model_element from = wg_model_at(&m->source, gateway);
    struct wg_model_element to = wg_model_at(&m->target, m->targets[gateway]);
    struct wg_model_element moved = wg_model_at(&m->target, m->targets[flow]);
    return wg_step_has_intent(m->step, WG_VT_PROCESS_INSTANCE, WG_PI_SEQUENCE_FLOW_DELETED) &&
           moved.kind == WG_MODEL_FLOW && moved.target == m->targets[gateway] &&
           to.kind == from.kind && to.in_count >= from.in_count && to.scope == target_scope &&
           !wg_join_is_ready(m->step, &m->source, gateway, scope->key);
}

static wg_status flow_event(struct wg_step *step, const struct wg_element *scope, uint32_t flow,
                            uint8_t intent) {
    struct wg_value_process_instance value;
    wg_element_value(&scope->model, flow, &scope->row, &value);
    value.flow_scope_key = scope->key;
    return wg_element_event(step, wg_step_next_key(step), intent, &value);
}

/* They are deleted before their scope is migrated. `ret_flows` gets their targets, to be taken
 * afterwards. */
static wg_status delete_flows(const struct wg_migration *m, const struct wg_element *scope,
                              uint32_t target_scope, uint16_t *ret_flows) {
    for (uint32_t flow = 1, count = 0; flow < m->source.count && count < scope->row.flows; flow++) {
        uint64_t taken = wg_taken_get(m->step->state, scope->key, flow);
        if (taken > 0 && !can_move_flow(m, scope, flow, target_scope)) {
            return wg_change_problem(m->step, WG_REJECT_INVALID_STATE,
                                     "the taken sequence flow '%' cannot be migrated",
                                     wg_model_id(&m->source, flow));
        }
        for (; taken > 0 && count < scope->row.flows; taken--) {
            ret_flows[count++] = m->targets[flow];
            WG_TRY(flow_event(m->step, scope, flow, WG_PI_SEQUENCE_FLOW_DELETED));
        }
    }
    return WG_OK;
}

/* --- elements --------------------------------------------------------------------------------- */

static wg_key called_by(const struct wg_element *element) {
    return wg_element_of(element).kind == WG_MODEL_CALL ? element->row.job_key : WG_KEY_NONE;
}

/* The paths of everything in a called instance have changed. */
static wg_status tell_descendants(struct wg_step *step, wg_key key) {
    struct wg_element element;
    if (key < 0) {
        return WG_OK;
    }
    WG_TRY(wg_element_load(step, key, &element));
    WG_TRY(wg_element_event(step, key, WG_PI_ANCESTOR_MIGRATED, &element.value));
    for (wg_key child = 0; wg_element_child(step->state, &element, child + 1, &child);) {
        WG_TRY(tell_descendants(step, child));
    }
    return tell_descendants(step, called_by(&element));
}

/* `scope` is the element of the target process that the instance's flow scope has become. */
static wg_status migrate_element(const struct wg_migration *m, wg_key key, uint32_t scope) {
    struct wg_step *step = m->step;
    struct wg_element element;
    WG_TRY(wg_element_load(step, key, &element));
    uint32_t target = element.row.element == 0 ? 0 : target_of(m, element.row.element);
    WG_TRY(check_element(m, &element, target, scope));
    WG_TRY(wg_migration_close_events(m, &element, target));
    uint16_t *flows = wg_step_array(step, element.row.flows, sizeof *flows);
    WG_TRY(delete_flows(m, &element, target, flows));

    element.model = m->target;
    element.row.element = (uint16_t)target;
    element.row.process_key = m->process.key;
    element.row.version = m->process.version;
    wg_element_value(&m->target, target, &element.row, &element.value);
    WG_TRY(wg_element_event(step, key, WG_PI_ELEMENT_MIGRATED, &element.value));
    WG_TRY(migrate_work(step, &element));
    WG_TRY(migrate_variables(step, &element));
    WG_TRY(wg_migration_move_events(m, &element));
    for (uint32_t i = 0; i < element.row.flows; i++) {
        WG_TRY(flow_event(step, &element, flows[i], WG_PI_SEQUENCE_FLOW_TAKEN));
    }
    return wg_step_has_intent(step, WG_VT_PROCESS_INSTANCE, WG_PI_ANCESTOR_MIGRATED)
               ? tell_descendants(step, called_by(&element))
               : WG_OK;
}

/* The element instances that are `depth` levels below one that is migrated already. */
static wg_status migrate_level(const struct wg_migration *m, wg_key key, uint32_t depth) {
    struct wg_element scope = {.key = key};
    if (!wg_element_get(m->step->state, key, &scope.row)) {
        return WG_CORRUPT;
    }
    for (wg_key child = 0; wg_element_child(m->step->state, &scope, child + 1, &child);) {
        WG_TRY(depth == 1 ? migrate_element(m, child, scope.row.element)
                          : migrate_level(m, child, depth - 1));
    }
    return WG_OK;
}

static wg_status migrate(struct wg_step *step,
                         const struct wg_value_process_instance_migration *value) {
    struct wg_migration m = {.step = step};
    struct wg_items mappings = wg_items_of(value->mapping_instructions);
    struct wg_element process;
    WG_TRY(wg_change_load_instance(step, value->process_instance_key, &process));
    m.source = process.model;
    WG_TRY(load_target(&m, value->target_process_definition_key));
    m.targets = wg_step_array(step, m.source.count, sizeof *m.targets);
    m.is_target = wg_step_array(step, m.target.count, sizeof *m.is_target);
    for (struct wg_bytes instruction; wg_items_next(&mappings, &instruction);) {
        WG_TRY(read_mapping(&m, instruction));
    }
    if (holds(step, WG_CF_START_LOCK_OF, &process) &&
        !wg_bytes_equal(process.value.bpmn_process_id, wg_model_id(&m.target, 0))) {
        return invalid_state(&m, "it holds the correlation key of a start event of process '%'",
                             &process);
    }
    WG_TRY(migrate_element(&m, process.key, 0));
    for (uint32_t depth = 1; depth < WG_MODEL_DEPTH_MAX; depth++) {
        WG_TRY(migrate_level(&m, process.key, depth));
    }
    WG_TRY(wg_compensation_migrate(&m, process.key));
    return wg_step_answer(step, process.key, WG_VT_PROCESS_INSTANCE_MIGRATION, WG_MIGRATED, value);
}

wg_status wg_handle_migrate(struct wg_step *step) {
    struct wg_value_process_instance_migration value;
    WG_TRY(wg_value_decode(WG_VT_PROCESS_INSTANCE_MIGRATION, step->command->value, &value));
    return wg_change_finish(step, migrate(step, &value), "migrate", value.process_instance_key);
}

wg_status wg_apply_element_migrated(struct wg_state *state, wg_key key,
                                    const struct wg_value_process_instance *value) {
    struct wg_element_row row, scope;
    struct wg_model model;
    WG_TRY(wg_model_get(state, value->process_definition_key, true, &model));
    uint32_t element = wg_model_find_instance(&model, value);
    if (element == model.count || !wg_element_get(state, key, &row)) {
        return WG_CORRUPT;
    }
    /* An interrupted scope names the event sub-process that may still move in it. */
    if (wg_element_get(state, row.flow_scope_key, &scope) && scope.interrupted) {
        scope.job_key = element;
        wg_element_put(state, row.flow_scope_key, &scope);
    }
    row.element = (uint16_t)element;
    row.process_key = value->process_definition_key;
    row.version = value->version;
    wg_element_put(state, key, &row);
    return WG_OK;
}

wg_status wg_apply_flow_deleted(struct wg_state *state,
                                const struct wg_value_process_instance *value) {
    struct wg_element_row scope;
    struct wg_model model;
    WG_TRY(wg_model_get(state, value->process_definition_key, true, &model));
    uint32_t flow = wg_model_find(&model, value->element_id);
    uint64_t taken = wg_taken_get(state, value->flow_scope_key, flow);
    if (taken == 0 || !wg_element_get(state, value->flow_scope_key, &scope)) {
        return WG_CORRUPT;
    }
    scope.flows--;
    wg_taken_set(state, value->flow_scope_key, flow, taken - 1);
    wg_element_put(state, value->flow_scope_key, &scope);
    return WG_OK;
}
