/* Execution listeners and task listeners of a BPMN file, and where Zeebe allows them. */
#include "sim/scenario/bpmn/bpmn_reader.h"
#include "waggle/codec/msgpack.h"

#define RESERVED_PREFIX "io.camunda.zeebe:"

static const struct event {
    const char *listener, *word;
    const char *old_word; /* deprecated, but Zeebe accepts it */
    enum wg_zeebe_version since;
} events[WG_AT_COUNT] = {
    [WG_AT_START] = {"executionListener", "start", "start", WG_ZEEBE_8_6},
    [WG_AT_END] = {"executionListener", "end", "end", WG_ZEEBE_8_6},
    [WG_AT_BEFORE_ALL] = {"executionListener", "beforeAll", "beforeAll", WG_ZEEBE_8_10},
    [WG_AT_CANCEL] = {"executionListener", "cancel", "cancel", WG_ZEEBE_8_10},
    [WG_AT_CREATING] = {"taskListener", "creating", "create", WG_ZEEBE_8_8},
    [WG_AT_ASSIGNING] = {"taskListener", "assigning", "assignment", WG_ZEEBE_8_8},
    [WG_AT_UPDATING] = {"taskListener", "updating", "update", WG_ZEEBE_8_8},
    [WG_AT_COMPLETING] = {"taskListener", "completing", "complete", WG_ZEEBE_8_8},
    [WG_AT_CANCELING] = {"taskListener", "canceling", "cancel", WG_ZEEBE_8_8},
};

static enum wg_listener_event event_of(const xmlNode *node) {
    const char *word = sim_bpmn_attribute(node, "eventType");
    for (enum wg_listener_event at = WG_AT_START; at < WG_AT_COUNT; at++) {
        if (sim_bpmn_is_zeebe(node, events[at].listener) &&
            (strcmp(word, events[at].word) == 0 || strcmp(word, events[at].old_word) == 0)) {
            return at;
        }
    }
    return WG_AT_NOTHING;
}

/* Why the element cannot have such a listener; NULL if it can. */
static const char *why_misplaced(const struct bpmn_reader *r, uint32_t element,
                                 enum wg_listener_event at) {
    const struct wg_model_element *e = &r->elements[element];
    bool boundary = sim_bpmn_is(r->nodes[element], "boundaryEvent");
    if (wg_is_task_listener_event(at)) {
        return e->kind == WG_MODEL_USER_TASK ? NULL : "it is not a user task with zeebe:userTask";
    }
    if (e->kind == WG_MODEL_FLOW || (boundary && e->event == WG_ON_COMPENSATION)) {
        return "sequence flows and compensation boundary events have no listeners";
    }
    switch (at) {
    case WG_AT_START:
        return boundary || e->kind == WG_MODEL_START ? "it is a start or boundary event" : NULL;
    case WG_AT_END:
        return strstr((const char *)r->nodes[element]->name, "Gateway") != NULL ||
                       (e->kind == WG_MODEL_END && e->event == WG_ON_ERROR)
                   ? "it is a gateway or an error end event"
                   : NULL;
    case WG_AT_BEFORE_ALL:
        return r->elements[e->scope].kind == WG_MODEL_MULTI ? NULL : "it is not multi-instance";
    default:
        return element == 0 ? NULL : "it is not a process";
    }
}

static void check_siblings(struct bpmn_reader *r, const xmlNode *node, enum wg_listener_event at) {
    const char *type = sim_bpmn_attribute(node, "type");
    uint32_t count = 0;
    for (const xmlNode *before = node->prev; before != NULL; before = before->prev) {
        count += event_of(before) == at;
        if (event_of(before) == at && !wg_is_task_listener_event(at) &&
            strcmp(sim_bpmn_attribute(before, "type"), type) == 0) {
            bpmn_problem(r, node, "duplicate `%s` listener of the type `%s`", events[at].word,
                         type);
        }
    }
    if (count == WG_MODEL_LISTENERS_MAX) {
        bpmn_problem(r, node, "more than %u `%s` listeners", count, events[at].word);
    }
}

/* The job of a task listener gets the task's data in headers with that prefix. */
static void check_reserved_headers(struct bpmn_reader *r, const xmlNode *headers) {
    BPMN_EACH(header, headers) {
        const char *key = sim_bpmn_attribute(header, "key");
        if (strncmp(key, RESERVED_PREFIX, strlen(RESERVED_PREFIX)) == 0) {
            bpmn_problem(r, header, "the header key `%.60s` is reserved for task listeners", key);
        }
    }
}

static struct wg_bytes read_headers(struct bpmn_reader *r, const xmlNode *listener) {
    struct wg_writer out = wg_writer_on(r->scratch, sizeof r->scratch);
    BPMN_EACH(list, listener) {
        const xmlNode *headers = sim_bpmn_is_zeebe(list, "taskHeaders") ? list : NULL;
        check_reserved_headers(r, sim_bpmn_is_zeebe(listener, "taskListener") ? headers : NULL);
        BPMN_EACH(header, headers) {
            const char *key = sim_bpmn_attribute(header, "key");
            const char *value = sim_bpmn_attribute(header, "value");
            if (*key == '\0' || *value == '\0') {
                continue;
            }
            for (const xmlNode *before = header->prev; before != NULL; before = before->prev) {
                if (strcmp(sim_bpmn_attribute(before, "key"), key) == 0) {
                    bpmn_problem(r, header, "duplicate header key `%s`", key);
                }
            }
            bpmn_needs(r, header, WG_ZEEBE_8_10, "a header of a listener");
            wg_mp_write_str(&out, wg_bytes_str(key));
            wg_mp_write_str(&out, wg_bytes_str(value));
        }
    }
    r->model->failed |= out.failed;
    return wg_writer_bytes(&out);
}

static void read_listener(struct bpmn_reader *r, uint32_t element, const xmlNode *node) {
    enum wg_listener_event at = event_of(node);
    if (at == WG_AT_NOTHING) {
        bpmn_problem(r, node, "`%s` has the unknown eventType `%.40s`", (const char *)node->name,
                     sim_bpmn_attribute(node, "eventType"));
        return;
    }
    char what[40];
    snprintf(what, sizeof what, "the `%s` listener", events[at].word);
    bpmn_needs(r, node, events[at].since, what);
    const char *why = why_misplaced(r, element, at);
    if (why != NULL) {
        bpmn_problem(r, node, "`%s` cannot have %s: %s", bpmn_id(r, element), what, why);
        return;
    }
    check_siblings(r, node, at);
    struct wg_model_listener listener = {.headers = read_headers(r, node)};
    listener.type = bpmn_checked(r, WG_PROP_NAME, node, "type");
    listener.retries = bpmn_checked(r, WG_PROP_RETRIES, node, "retries");
    if (listener.type.len == 0) {
        bpmn_problem(r, node, "%s needs a type", what);
    }
    wg_model_add_listener(r->model, at == WG_AT_BEFORE_ALL ? r->elements[element].scope : element,
                          at, &listener);
}

void bpmn_read_listeners(struct bpmn_reader *r, uint32_t element) {
    uint8_t kind = r->elements[element].kind;
    if (kind == WG_MODEL_MULTI || kind == WG_MODEL_AD_HOC_INNER) {
        return; /* another element has the same node */
    }
    bool has_task_listener = false;
    BPMN_EACH(list, sim_bpmn_child(r->nodes[element], "extensionElements")) {
        BPMN_EACH(child, list) {
            if (sim_bpmn_is_zeebe(child, "executionListener") ||
                sim_bpmn_is_zeebe(child, "taskListener")) {
                read_listener(r, element, child);
            }
            has_task_listener |= sim_bpmn_is_zeebe(child, "taskListener");
        }
    }
    if (has_task_listener) {
        check_reserved_headers(r, sim_bpmn_extension(r->nodes[element], "taskHeaders"));
    }
}
