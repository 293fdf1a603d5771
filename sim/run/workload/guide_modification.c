/* The command that modifies an instance where it waits. Clients repeat or skip an element, and add
 * or remove an instance of it only if no gateway counts paths, so that the instance can finish. */
#include "sim/run/workload/guide.h"
#include "waggle/codec/msgpack.h"

enum { SITE_WAY = 30, SITE_OUTWARDS, SITE_ANCESTOR, SITE_VARIABLES, SITE_ENTER };
enum way { REPEAT, SKIP, ADD, REMOVE };
enum mistake {
    NO_MISTAKE,
    UNKNOWN_INSTANCE,
    UNKNOWN_ELEMENT,
    SEQUENCE_FLOW,
    UNKNOWN_ELEMENT_INSTANCE,
    WRONG_ANCESTOR,
    WRONG_VARIABLE_SCOPE,
    MISTAKES
};

struct activation {
    struct wg_bytes id; /* empty = there is none */
    wg_key ancestor;
    bool has_variables;
    struct wg_bytes variable_scope;
};

static bool has_join(const struct wg_model *model) {
    for (uint32_t i = 1; i < model->count; i++) {
        struct wg_model_element e = wg_model_at(model, i);
        if (wg_model_is_join(&e)) {
            return true;
        }
    }
    return false;
}

static bool is_entered_by_flows(const struct wg_model_element *e) {
    return e->in_count > 0 && (e->flags & WG_MODEL_ATTACHED) == 0 && !wg_model_is_join(e);
}

static bool is_inside(const struct wg_model *model, uint32_t element, enum wg_model_kind kind) {
    while (element != 0) {
        element = wg_model_at(model, element).scope;
        if (wg_model_at(model, element).kind == kind) {
            return true;
        }
    }
    return false;
}

/* An inclusive gateway would go on waiting for a path that was terminated. */
const struct thing *guide_element_to_modify(const struct guide *g, const struct thing *element) {
    for (; element != NULL; element = guide_find(g, element->holder)) {
        const struct wg_model *model = &g->models[element->process];
        struct wg_model_element e = wg_model_at(model, element->element);
        if ((wg_model_at(model, 0).flags & WG_MODEL_INCLUSIVE_JOINS) != 0) {
            return NULL;
        }
        if (is_entered_by_flows(&e) && !is_inside(model, element->element, WG_MODEL_AD_HOC)) {
            return element;
        }
    }
    return NULL;
}

/* What its only outgoing flow leads to, if that can be activated; else 0. */
static uint32_t successor_of(const struct wg_model *model, uint32_t element) {
    struct wg_model_element e = wg_model_at(model, element);
    uint32_t next = e.out_count == 1 ? wg_model_at(model, e.first_out).target : 0;
    struct wg_model_element target = wg_model_at(model, next);
    return is_entered_by_flows(&target) ? next : 0;
}

/* Instead of a sub-process, often the first element in it. The engine then creates the scope. */
static uint32_t enter(struct guide *g, const struct wg_model *model, uint32_t element) {
    struct wg_model_element e = wg_model_at(model, element);
    uint32_t first = e.kind == WG_MODEL_SUBPROCESS ? successor_of(model, e.target) : 0;
    return first != 0 && sim_choose(&g->changes, SITE_ENTER, 4) != 3 ? enter(g, model, first)
                                                                     : element;
}

static struct activation draw_activation(struct guide *g, const struct thing *waiting,
                                         enum way way) {
    const struct wg_model *model = &g->models[waiting->process];
    uint32_t next = way == SKIP ? successor_of(model, waiting->element) : 0;
    uint32_t beside = next != 0 ? next : waiting->element;
    uint32_t element = enter(g, model, beside), scope = wg_model_at(model, element).scope;
    bool needs_ancestor = element != beside || is_inside(model, element, WG_MODEL_MULTI);
    bool has_ancestor = needs_ancestor || sim_choose(&g->changes, SITE_ANCESTOR, 3) == 1;
    uint32_t variables = sim_choose(&g->changes, SITE_VARIABLES, 3);
    return (struct activation){
        .id = way == REMOVE ? wg_bytes_str("") : wg_model_id(model, element),
        .ancestor = has_ancestor ? waiting->holder : WG_KEY_NONE,
        .has_variables = variables > 0,
        .variable_scope = variables == 2 ? wg_model_id(model, scope) : wg_bytes_str(""),
    };
}

static void spoil(struct activation *a, const struct wg_model *model, const struct thing *waiting,
                  enum mistake mistake) {
    uint32_t flow = 1;
    while (flow + 1 < model->count && wg_model_at(model, flow).kind != WG_MODEL_FLOW) {
        flow++;
    }
    if (mistake == UNKNOWN_ELEMENT || mistake == SEQUENCE_FLOW) {
        a->id =
            mistake == SEQUENCE_FLOW ? wg_model_id(model, flow) : wg_bytes_str("no-such-element");
    } else if (mistake == WRONG_ANCESTOR) {
        a->ancestor = waiting->key + (INT64_C(1) << 40);
    } else if (mistake == WRONG_VARIABLE_SCOPE) {
        a->has_variables = true;
        a->variable_scope = wg_model_id(model, flow);
    }
}

static void write_variables(struct guide *g, struct wg_writer *out, struct wg_bytes scope) {
    uint8_t bytes[32];
    struct wg_writer document = wg_writer_on(bytes, sizeof bytes);
    wg_mp_write_map(&document, 1);
    wg_mp_write_str(&document, wg_bytes_str("modification"));
    wg_mp_write_int(&document, (int64_t)++g->serial);
    wg_mp_write_map(out, 2);
    wg_mp_write_str(out, wg_bytes_str("variables"));
    wg_mp_write_bin(out, wg_writer_bytes(&document));
    wg_mp_write_str(out, wg_bytes_str("elementId"));
    wg_mp_write_str(out, scope);
}

static struct wg_bytes write_activations(struct guide *g, const struct activation *a) {
    struct wg_writer out = wg_writer_on(g->activations, GUIDE_DOCUMENT_MAX);
    wg_mp_write_array(&out, a->id.len > 0);
    if (a->id.len > 0) {
        wg_mp_write_map(&out, 4);
        wg_mp_write_str(&out, wg_bytes_str("elementId"));
        wg_mp_write_str(&out, a->id);
        wg_mp_write_str(&out, wg_bytes_str("ancestorScopeKey"));
        wg_mp_write_int(&out, a->ancestor);
        wg_mp_write_str(&out, wg_bytes_str("variableInstructions"));
        wg_mp_write_array(&out, a->has_variables);
        if (a->has_variables) {
            write_variables(g, &out, a->variable_scope);
        }
        wg_mp_write_str(&out, wg_bytes_str("ancestorScopeKeys"));
        wg_mp_write_array(&out, 0);
    }
    return wg_writer_bytes(&out);
}

/* `key` 0 = none. */
static struct wg_bytes write_terminations(struct guide *g, wg_key key) {
    struct wg_writer out = wg_writer_on(g->result, GUIDE_DOCUMENT_MAX);
    wg_mp_write_array(&out, key != 0);
    if (key != 0) {
        wg_mp_write_map(&out, 1);
        wg_mp_write_str(&out, wg_bytes_str("elementInstanceKey"));
        wg_mp_write_int(&out, key);
    }
    return wg_writer_bytes(&out);
}

bool guide_send_modification(struct sim_workload *w, uint32_t slot, wg_time now) {
    static const enum way ways[] = {REPEAT, SKIP, SKIP, ADD, REMOVE};
    struct guide *g = w->guide;
    const struct job_slot *j = &w->jobs[slot];
    const struct thing *waiting = guide_element_to_modify(g, guide_find(g, j->job));
    const struct thing *around = guide_element_to_modify(g, guide_find(g, waiting->holder));
    waiting = around != NULL && sim_choose(&g->changes, SITE_OUTWARDS, 3) == 1 ? around : waiting;
    const struct wg_model *model = &g->models[waiting->process];
    enum way way = ways[sim_choose(&g->changes, SITE_WAY, has_join(model) ? 3 : 5)];
    enum mistake mistake = (enum mistake)guide_draw_mistake(w, MISTAKES);
    struct activation activation = draw_activation(g, waiting, way);
    spoil(&activation, model, waiting, mistake);
    wg_key instance = guide_instance_of(g, waiting)->key;
    wg_key unknown = guide_newest_definition(g, j->partition, waiting->process);
    wg_key ended = way == ADD ? 0 : waiting->key;
    struct wg_value_process_instance_modification value = {
        .process_instance_key = mistake == UNKNOWN_INSTANCE ? unknown : instance,
        .terminate_instructions =
            write_terminations(g, mistake == UNKNOWN_ELEMENT_INSTANCE ? unknown : ended),
        .activate_instructions = write_activations(g, &activation),
    };
    return workload_send(w, now, PURPOSE_MODIFY, j->partition, slot,
                         WG_VT_PROCESS_INSTANCE_MODIFICATION, WG_MODIFY, value.process_instance_key,
                         workload_encoded(w, WG_VT_PROCESS_INSTANCE_MODIFICATION, &value));
}
