/* Sequence flows and links of a BPMN file. */
#include "sim/base/memory.h"
#include "sim/scenario/bpmn/bpmn_reader.h"

#include <stdlib.h>

static bool decides(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_EXCLUSIVE || e->kind == WG_MODEL_INCLUSIVE;
}

static bool is_link_catch(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_CATCH && e->event == WG_ON_LINK;
}

static uint32_t add_flow(struct bpmn_reader *r, const xmlNode *node, uint32_t source) {
    uint32_t target = bpmn_find(r, node, "targetRef");
    struct wg_model_element *from = &r->elements[source], *to = &r->elements[target];
    const char *id = sim_bpmn_attribute(node, "id");
    if (target == 0) {
        bpmn_problem(r, node,
                     "targetRef of the flow `%s` must refer to an element in the same scope", id);
        return 0;
    }
    if (to->kind == WG_MODEL_START || to->kind == WG_MODEL_EVENT_SUBPROCESS || is_link_catch(to) ||
        sim_bpmn_is(r->nodes[target], "boundaryEvent")) {
        bpmn_problem(r, node, "the flow `%s` leads into `%s`, which cannot have incoming flows", id,
                     bpmn_id(r, target));
    }
    if (sim_bpmn_is(r->nodes[source], "endEvent") || from->kind == WG_MODEL_EVENT_SUBPROCESS ||
        wg_model_leads_on(from)) {
        bpmn_problem(r, node, "the flow `%s` leaves `%s`, which cannot have outgoing flows", id,
                     bpmn_id(r, source));
    }
    uint32_t flow = bpmn_add(r, node, WG_MODEL_FLOW);
    if (flow != 0) {
        r->elements[flow].source = (uint16_t)source;
        r->elements[flow].target = (uint16_t)target;
        to->in_count++;
        from->first_out = from->out_count++ == 0 ? (uint16_t)flow : from->first_out;
    }
    return flow;
}

/* As in Zeebe, a condition counts only behind a gateway that decides, and not on its default. */
static void read_conditions(struct bpmn_reader *r, uint32_t gateway) {
    const struct wg_model_element *e = &r->elements[gateway];
    for (uint32_t flow = e->first_out; flow < (uint32_t)e->first_out + e->out_count; flow++) {
        const xmlNode *condition = sim_bpmn_child(r->nodes[flow], "conditionExpression");
        if ((r->elements[flow].flags & WG_MODEL_DEFAULT) == 0 &&
            !bpmn_property(r, flow, WG_PROP_CONDITION, condition, NULL) && e->out_count > 1) {
            bpmn_problem(r, r->nodes[flow],
                         "the flow `%s` needs a condition unless it is the default flow of `%s`",
                         bpmn_id(r, flow), bpmn_id(r, gateway));
        }
    }
}

/* The flows of one node; the default one last. */
static void connect_node(struct bpmn_reader *r, uint32_t source) {
    const char *standard = sim_bpmn_attribute(r->nodes[source], "default");
    const xmlNode *last = NULL;
    for (const xmlNode *node = r->first_flows[source]; node != NULL; node = node->_private) {
        if (last == NULL && strcmp(sim_bpmn_attribute(node, "id"), standard) == 0) {
            last = node;
        } else {
            add_flow(r, node, source);
        }
    }
    uint32_t flow = last == NULL ? 0 : add_flow(r, last, source);
    if (!decides(&r->elements[source])) {
        return;
    }
    if (flow != 0) {
        r->elements[flow].flags = WG_MODEL_DEFAULT;
    } else if (last == NULL && *standard != '\0') {
        bpmn_problem(r, r->nodes[source],
                     "the default flow of `%s` must be one of its outgoing flows",
                     bpmn_id(r, source));
    }
    read_conditions(r, source);
}

static void connect_link(struct bpmn_reader *r, uint32_t link) {
    const struct bpmn_entry *catchers =
        bpmn_entry_of(r, BPMN_LINKS, r->model->scope, r->names[link]);
    if (catchers->count > 0) {
        r->elements[link].target = (uint16_t)catchers->element;
        r->elements[catchers->element].in_count++;
    }
    if (catchers->count != 1) {
        bpmn_problem(r, r->nodes[link],
                     "the link `%s` needs exactly one catch event in the same scope, not %u",
                     r->names[link], catchers->count);
    }
}

static void attach_events(struct bpmn_reader *r, uint32_t gateway) {
    const struct wg_model_element *e = &r->elements[gateway];
    if (e->out_count < 2) {
        bpmn_problem(r, r->nodes[gateway],
                     "an event-based gateway needs two or more outgoing flows");
    }
    for (uint32_t i = 0; i < e->out_count; i++) {
        uint32_t event = r->elements[e->first_out + i].target;
        if (!sim_bpmn_is(r->nodes[event], "intermediateCatchEvent") ||
            r->elements[event].in_count > 1) {
            bpmn_problem(r, r->nodes[event],
                         "after an event-based gateway, `%s` must be a catch event with no other "
                         "incoming flow",
                         bpmn_id(r, event));
        } else {
            bpmn_attach(r, event, gateway);
        }
    }
}

void bpmn_read_flows(struct bpmn_reader *r) {
    uint32_t scope = r->model->scope;
    for (xmlNode *node = r->nodes[scope]->last; node != NULL; node = node->prev) {
        if (sim_bpmn_is(node, "sequenceFlow")) {
            uint32_t source = bpmn_find(r, node, "sourceRef");
            node->_private = r->first_flows[source];
            r->first_flows[source] = node;
        }
    }
    BPMN_EACH(node, r->nodes[scope]) {
        if (sim_bpmn_is(node, "sequenceFlow") && bpmn_find(r, node, "sourceRef") == 0) {
            bpmn_problem(r, node, "sourceRef of a flow must refer to an element in the same scope");
        }
        uint32_t source = node->type == XML_ELEMENT_NODE ? bpmn_find(r, node, "id") : 0;
        if (source != 0 && r->nodes[source] == node) {
            connect_node(r, source);
        }
    }
    for (uint32_t i = scope + 1; i < r->model->count; i++) {
        const struct wg_model_element *e = &r->elements[i];
        if (e->scope != scope) {
            continue;
        }
        if (e->kind == WG_MODEL_THROW && e->event == WG_ON_LINK) {
            connect_link(r, i);
        } else if (e->kind == WG_MODEL_EVENT_GATEWAY) {
            attach_events(r, i);
        } else if (e->kind == WG_MODEL_INCLUSIVE && wg_model_is_join(e)) {
            r->elements[0].flags |= WG_MODEL_INCLUSIVE_JOINS;
        }
    }
}

/* It neither waits nor sets a variable. */
static bool changes_nothing(const struct bpmn_reader *r, uint32_t element) {
    const struct wg_model_element *e = &r->elements[element];
    const xmlNode *node = r->nodes[element];
    return (decides(e) || e->kind == WG_MODEL_THROW || is_link_catch(e) ||
            e->kind == WG_MODEL_FLOW || (e->kind == WG_MODEL_PARALLEL && e->in_count < 2) ||
            sim_bpmn_is(node, "task") || sim_bpmn_is(node, "manualTask")) &&
           sim_bpmn_extension(node, "ioMapping") == NULL &&
           sim_bpmn_extension(node, "executionListeners") == NULL;
}

enum visit { UNSEEN, ON_THE_WAY, DONE };

/* The path of a depth-first search, which may be as long as the process. */
struct loop_search {
    struct {
        uint16_t element, exits_tried;
    } path[WG_MODEL_ELEMENTS_MAX];
    uint32_t depth;
    uint8_t visits[];
};

static void step_to(struct bpmn_reader *r, struct loop_search *search, uint32_t element) {
    if (search->visits[element] == ON_THE_WAY) {
        bpmn_problem(
            r, r->nodes[element],
            "`%s` is part of an infinite loop: nothing in the loop waits or changes a variable",
            bpmn_id(r, element));
    }
    if (search->visits[element] == UNSEEN && changes_nothing(r, element)) {
        search->visits[element] = ON_THE_WAY;
        search->path[search->depth].element = (uint16_t)element;
        search->path[search->depth++].exits_tried = 0;
    }
}

void bpmn_check_circles(struct bpmn_reader *r) {
    struct loop_search *search = sim_must_alloc(sizeof *search + r->model->count);
    search->depth = 0;
    memset(search->visits, UNSEEN, r->model->count);
    for (uint32_t i = 1; i < r->model->count; i++) {
        step_to(r, search, i);
        while (search->depth > 0) {
            uint32_t element = search->path[search->depth - 1].element;
            uint32_t tried = search->path[search->depth - 1].exits_tried++;
            const struct wg_model_element *e = &r->elements[element];
            if (tried < e->out_count) {
                step_to(r, search, e->first_out + tried);
            } else if (tried == e->out_count && wg_model_leads_on(e)) {
                step_to(r, search, e->target);
            } else {
                search->visits[element] = DONE;
                search->depth--;
            }
        }
    }
    free(search);
}
