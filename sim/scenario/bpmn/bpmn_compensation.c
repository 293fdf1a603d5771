/* Connects compensation events of a BPMN file to their handlers and activities. */
#include "sim/scenario/bpmn/bpmn_reader.h"

/* Modelers put an association into any scope around its ends. Others lead to annotations. */
void bpmn_index_associations(struct bpmn_reader *r, const xmlNode *scope) {
    BPMN_EACH(child, scope) {
        if (!sim_bpmn_is(child, "association")) {
            continue;
        }
        const char *id = sim_bpmn_attribute(child, "sourceRef");
        const xmlNode *source = bpmn_entry_of(r, BPMN_IDS, 0, id)->node;
        const xmlNode *target =
            bpmn_entry_of(r, BPMN_IDS, 0, sim_bpmn_attribute(child, "targetRef"))->node;
        if (source != NULL && sim_bpmn_flag(target, "isForCompensation", false) &&
            target->parent == source->parent) {
            struct bpmn_entry *first = bpmn_entry_of(r, BPMN_HANDLERS, 0, id);
            first->node = first->node != NULL ? first->node : child;
        }
    }
}

static uint32_t boundary_of(struct bpmn_reader *r, uint32_t activity) {
    return bpmn_entry_of(r, BPMN_COMPENSATIONS, activity, "")->element;
}

static bool has_boundary_event(struct bpmn_reader *r, uint32_t activity) {
    return bpmn_entry_of(r, BPMN_BOUNDARIES, activity, "")->count > 0;
}

static void connect_boundary(struct bpmn_reader *r, uint32_t element) {
    struct wg_model_element *e = &r->elements[element];
    const xmlNode *node = r->nodes[element];
    const xmlNode *association = bpmn_entry_of(r, BPMN_HANDLERS, 0, bpmn_id(r, element))->node;
    e->target = (uint16_t)bpmn_find(r, association, "targetRef");
    r->elements[0].flags |= WG_MODEL_COMPENSATES;
    if ((r->elements[e->target].flags & WG_MODEL_FOR_COMPENSATION) == 0 || e->out_count > 0) {
        bpmn_problem(r, node,
                     "the compensation event `%s` needs no outgoing flow, but an association to an "
                     "activity in the same scope with isForCompensation=\"true\"",
                     bpmn_id(r, element));
    }
    if (e->source != 0 && boundary_of(r, e->source) != element) {
        bpmn_problem(r, node, "`%s` has more than one compensation event", bpmn_id(r, e->source));
    }
}

static void connect_thrower(struct bpmn_reader *r, uint32_t element) {
    const xmlNode *definition = sim_bpmn_child(r->nodes[element], "compensateEventDefinition");
    const struct wg_model_element *scope = &r->elements[r->model->scope];
    if (!sim_bpmn_flag(definition, "waitForCompletion", true)) {
        bpmn_problem(r, definition, "Zeebe does not support waitForCompletion=\"false\"");
    }
    if (*sim_bpmn_attribute(definition, "activityRef") == '\0') {
        return;
    }
    uint32_t activity = bpmn_find(r, definition, "activityRef");
    if (activity == 0 && scope->kind == WG_MODEL_EVENT_SUBPROCESS) {
        r->model->scope = scope->scope;
        activity = bpmn_find(r, definition, "activityRef");
    }
    r->elements[element].target = (uint16_t)activity;
    if (activity == 0 || (boundary_of(r, activity) == 0 &&
                          strstr((const char *)r->nodes[activity]->name, "ubProcess") == NULL)) {
        bpmn_problem(r, definition,
                     "activityRef must refer to a sub-process, or to an activity with a "
                     "compensation boundary event, in the scope that the event compensates");
    }
}

void bpmn_read_compensation(struct bpmn_reader *r, uint32_t element) {
    const struct wg_model_element *e = &r->elements[element];
    r->model->scope = e->scope;
    if (e->event == WG_ON_COMPENSATION && e->kind == WG_MODEL_BOUNDARY) {
        connect_boundary(r, element);
    } else if (e->event == WG_ON_COMPENSATION) {
        connect_thrower(r, element);
    } else if ((e->flags & WG_MODEL_FOR_COMPENSATION) != 0 &&
               (e->in_count > 0 || e->out_count > 0 || has_boundary_event(r, element) ||
                e->kind == WG_MODEL_EVENT_SUBPROCESS)) {
        bpmn_problem(r, r->nodes[element],
                     "the compensation handler `%s` cannot have sequence flows or boundary events, "
                     "or be an event sub-process",
                     bpmn_id(r, element));
    }
}
