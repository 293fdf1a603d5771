/* Events of a BPMN file: which may stand where, and what they catch or throw. */
#include "sim/scenario/bpmn/bpmn_reader.h"

#define ON(event) (1u << WG_ON_##event)
#define FROM_OUTSIDE (ON(TIMER) | ON(MESSAGE) | ON(SIGNAL))
#define FROM_INSIDE (ON(ERROR) | ON(ESCALATION))

static const struct {
    const char *word, *definition;
    const char *reference, *attribute; /* where its name or code stands */
} events[WG_ON_COUNT] = {
    [WG_ON_NONE] = {"none"},
    [WG_ON_TIMER] = {"timer", "timerEventDefinition"},
    [WG_ON_MESSAGE] = {"message", "messageEventDefinition", "messageRef", "name"},
    [WG_ON_ERROR] = {"error", "errorEventDefinition", "errorRef", "errorCode"},
    [WG_ON_SIGNAL] = {"signal", "signalEventDefinition", "signalRef", "name"},
    [WG_ON_ESCALATION] = {"escalation", "escalationEventDefinition", "escalationRef",
                          "escalationCode"},
    [WG_ON_LINK] = {"link", "linkEventDefinition", NULL, "name"},
    [WG_ON_TERMINATE] = {"terminate", "terminateEventDefinition"},
    [WG_ON_COMPENSATION] = {"compensation", "compensateEventDefinition"},
};

static const struct place {
    const char *name;
    enum wg_model_kind kind;
    uint32_t allowed;
} places[] = {
    {"startEvent", WG_MODEL_START, ON(NONE) | FROM_OUTSIDE},
    {"endEvent", WG_MODEL_END,
     ON(NONE) | ON(MESSAGE) | ON(SIGNAL) | FROM_INSIDE | ON(TERMINATE) | ON(COMPENSATION)},
    {"intermediateCatchEvent", WG_MODEL_CATCH, FROM_OUTSIDE | ON(LINK)},
    {"intermediateThrowEvent", WG_MODEL_THROW,
     ON(NONE) | ON(MESSAGE) | ON(SIGNAL) | ON(ESCALATION) | ON(LINK) | ON(COMPENSATION)},
    {"boundaryEvent", WG_MODEL_BOUNDARY, FROM_OUTSIDE | FROM_INSIDE | ON(COMPENSATION)},
};

/* UNSPECIFIED: refused. */
static enum wg_model_event find_definition(struct bpmn_reader *r, const xmlNode *node,
                                           const xmlNode **ret_definition) {
    *ret_definition = NULL;
    BPMN_EACH(child, node) {
        if (child->type == XML_ELEMENT_NODE &&
            strstr((const char *)child->name, "ventDefinition")) {
            if (*ret_definition != NULL) {
                bpmn_problem(r, child, "an event with several definitions is not supported");
            }
            *ret_definition = child;
        }
    }
    if (*ret_definition == NULL) {
        return WG_ON_NONE;
    }
    for (enum wg_model_event on = WG_ON_TIMER; on < WG_ON_COUNT; on++) {
        if (sim_bpmn_is(*ret_definition, events[on].definition)) {
            return on;
        }
    }
    bpmn_problem(r, *ret_definition, "`%s` is not supported",
                 (const char *)(*ret_definition)->name);
    return WG_ON_UNSPECIFIED;
}

static bool throws(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_END || e->kind == WG_MODEL_THROW;
}

static bool starts_process(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_START && e->scope == 0;
}

/* The child of the root that `definition` refers to, or NULL. */
static const xmlNode *referred_to(struct bpmn_reader *r, const xmlNode *definition,
                                  enum wg_model_event on) {
    const char *id = sim_bpmn_attribute(definition, events[on].reference);
    const xmlNode *node = *id == '\0' ? NULL : bpmn_entry_of(r, BPMN_DEFINITIONS, 0, id)->node;
    return node != NULL && sim_bpmn_is(node, events[on].word) ? node : NULL;
}

/* Returns where the name stands, or NULL. What catches without a code catches any. */
static const xmlNode *read_name(struct bpmn_reader *r, uint32_t element, enum wg_model_event on,
                                const xmlNode *definition) {
    const char *reference = events[on].reference, *attribute = events[on].attribute;
    const xmlNode *named = reference == NULL ? definition : referred_to(r, definition, on);
    bool catches_code = (FROM_INSIDE >> on & 1) != 0 && !throws(&r->elements[element]);
    r->names[element] = sim_bpmn_attribute(named, attribute);
    if (reference != NULL && named == NULL) {
        if (!catches_code || *sim_bpmn_attribute(definition, reference) != '\0') {
            bpmn_problem(r, definition, "%s must refer to one of the file's %ss", reference,
                         events[on].word);
        }
    } else if (!bpmn_property(r, element, WG_PROP_NAME, named, attribute) && !catches_code) {
        bpmn_problem(r, named, "the %s has no %s", events[on].word, attribute);
    } else if (catches_code && *r->names[element] == '=') {
        bpmn_problem(r, definition, "an %s cannot be an expression in a catch event", attribute);
    }
    return named;
}

void bpmn_read_message(struct bpmn_reader *r, uint32_t element, const xmlNode *node) {
    const xmlNode *message = read_name(r, element, WG_ON_MESSAGE, node);
    r->elements[element].event = WG_ON_MESSAGE;
    if (message != NULL && !starts_process(&r->elements[element]) &&
        !bpmn_property(r, element, WG_PROP_CORRELATION_KEY,
                       sim_bpmn_extension(message, "subscription"), "correlationKey")) {
        bpmn_problem(r, message, "a message needs zeebe:subscription with correlationKey");
    }
}

static void read_timer(struct bpmn_reader *r, uint32_t element, const xmlNode *timer) {
    const struct wg_model_element *e = &r->elements[element];
    bool repeats = starts_process(e) || (e->flags & WG_MODEL_NON_INTERRUPTING) != 0;
    if (!bpmn_property(r, element, WG_PROP_DURATION, sim_bpmn_child(timer, "timeDuration"), NULL) &&
        !bpmn_property(r, element, WG_PROP_DATE, sim_bpmn_child(timer, "timeDate"), NULL) &&
        !(repeats &&
          bpmn_property(r, element, WG_PROP_CYCLE, sim_bpmn_child(timer, "timeCycle"), NULL))) {
        bpmn_problem(r, timer, "this timer needs a %s",
                     repeats ? "timeDuration, timeDate or timeCycle" : "timeDuration or timeDate");
    }
}

static void read_definition(struct bpmn_reader *r, uint32_t element, const xmlNode *definition) {
    struct wg_model_element *e = &r->elements[element];
    bool boundary = e->kind == WG_MODEL_BOUNDARY, between = e->kind == WG_MODEL_CATCH;
    if (e->event == WG_ON_TIMER) {
        e->kind = boundary ? WG_MODEL_BOUNDARY_TIMER : between ? WG_MODEL_TIMER : e->kind;
        read_timer(r, element, definition);
    } else if (e->event == WG_ON_MESSAGE && throws(e)) {
        e->guise = e->kind == WG_MODEL_END ? WG_AS_END_EVENT : WG_AS_THROW_EVENT;
        bpmn_read_job(r, element, "");
    } else if (e->event == WG_ON_MESSAGE) {
        e->kind = boundary ? WG_MODEL_BOUNDARY_MESSAGE : between ? WG_MODEL_MESSAGE : e->kind;
        bpmn_read_message(r, element, definition);
    } else if (events[e->event].attribute != NULL) {
        e->kind = boundary && e->event == WG_ON_ERROR ? WG_MODEL_BOUNDARY_ERROR : e->kind;
        read_name(r, element, (enum wg_model_event)e->event, definition);
    }
}

/* Zeebe refuses two events of which either could take the same. Of errors and escalations, an event
 * sub-process goes before a boundary event. */
void bpmn_attach(struct bpmn_reader *r, uint32_t event, uint32_t holder) {
    struct wg_model_element *e = &r->elements[event];
    bool has_code = (FROM_INSIDE >> e->event & 1) != 0;
    uint32_t owner = holder << 16 | (uint32_t)e->event << 8 | (has_code ? e->kind : 0u);
    struct bpmn_entry *first = bpmn_entry_of(r, BPMN_CATCHERS, owner, r->names[event]);
    bool holder_catches = !has_code && r->elements[holder].event == e->event &&
                          strcmp(r->names[holder], r->names[event]) == 0;
    const xmlNode *other = holder_catches ? r->nodes[holder] : first->node;
    if (other != NULL && (has_code || *r->names[event] != '\0')) {
        bpmn_problem(r, r->nodes[event], "the event on line %u catches the same %ss",
                     sim_bpmn_line(other), events[e->event].word);
    }
    first->node = first->node != NULL ? first->node : r->nodes[event];
    e->flags |= WG_MODEL_ATTACHED;
    wg_model_attach(r->model, event, holder);
}

static void attach_to_activity(struct bpmn_reader *r, uint32_t event) {
    uint32_t activity = bpmn_find(r, r->nodes[event], "attachedToRef");
    const char *name = (const char *)r->nodes[activity]->name;
    if (activity == 0 || strstr(name, "Event") != NULL || strstr(name, "Gateway") != NULL ||
        r->elements[activity].kind == WG_MODEL_EVENT_SUBPROCESS) {
        bpmn_problem(r, r->nodes[event],
                     "attachedToRef must refer to an activity in the same scope as the event");
        return;
    }
    bpmn_entry_of(r, BPMN_BOUNDARIES, activity, "")->count++;
    if (r->elements[event].event == WG_ON_COMPENSATION) {
        struct bpmn_entry *first = bpmn_entry_of(r, BPMN_COMPENSATIONS, activity, "");
        first->element = first->element != 0 ? first->element : event;
        r->elements[event].source = (uint16_t)activity; /* the activity does not wait for it */
    } else {
        bpmn_attach(r, event, activity);
    }
}

static void read_event(struct bpmn_reader *r, uint32_t element, const struct place *place) {
    struct wg_model_element *e = &r->elements[element];
    const struct wg_model_element *scope = &r->elements[e->scope];
    const xmlNode *node = r->nodes[element], *definition;
    bool inner = e->kind == WG_MODEL_START && e->scope != 0;
    bool awaited = inner && scope->kind == WG_MODEL_EVENT_SUBPROCESS;
    bool boundary = e->kind == WG_MODEL_BOUNDARY;
    uint32_t allowed = awaited ? FROM_OUTSIDE | FROM_INSIDE : inner ? ON(NONE) : place->allowed;
    enum wg_model_event on = find_definition(r, node, &definition);
    if (on != WG_ON_UNSPECIFIED && (allowed >> on & 1) == 0) {
        bpmn_problem(r, node, "this %s cannot be of the type `%s`", place->name, events[on].word);
        on = WG_ON_UNSPECIFIED;
    }
    e->event = on & 15u;
    if ((awaited || boundary) &&
        !sim_bpmn_flag(node, boundary ? "cancelActivity" : "isInterrupting", true)) {
        e->flags = WG_MODEL_NON_INTERRUPTING;
        if (on == WG_ON_ERROR && !boundary) { /* stored scenarios may have such boundary events */
            bpmn_problem(r, node, "an error start event must be interrupting");
        }
    }
    read_definition(r, element, definition);
    if (e->kind == WG_MODEL_CATCH && on == WG_ON_LINK) {
        struct bpmn_entry *link = bpmn_entry_of(r, BPMN_LINKS, e->scope, r->names[element]);
        link->element = element;
        link->count++;
    }
    if (boundary) {
        attach_to_activity(r, element);
    } else if (awaited) {
        bpmn_attach(r, element, scope->scope);
    }
    bpmn_read_mappings(r, element);
}

bool bpmn_read_event(struct bpmn_reader *r, const xmlNode *node) {
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        if (sim_bpmn_is(node, places[i].name)) {
            uint32_t element = bpmn_add(r, node, places[i].kind);
            if (element != 0) {
                read_event(r, element, &places[i]);
            }
            return true;
        }
    }
    return false;
}
