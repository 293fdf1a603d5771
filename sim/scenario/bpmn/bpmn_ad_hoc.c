/* Ad-hoc sub-processes of a BPMN file, and the variable that describes their elements. */
#include "sim/scenario/bpmn/bpmn_reader.h"
#include "waggle/codec/msgpack.h"
#include "waggle/feel/feel.h"

#define INNER_SUFFIX "#innerInstance"

/* A map or an array whose size is known only at its end. */
struct group {
    uint8_t *head;
    uint32_t count;
};
enum { HEAD_ROOM = 3 };

static struct group open_group(struct wg_writer *out) {
    return (struct group){wg_write_room(out, HEAD_ROOM), 0};
}

static void close_group(struct wg_writer *out, struct group group,
                        void (*write_head)(struct wg_writer *, uint32_t)) {
    if (!out->failed) {
        struct wg_writer head = wg_writer_on(group.head, HEAD_ROOM);
        size_t len = (size_t)(out->at - group.head) - HEAD_ROOM;
        write_head(&head, group.count);
        memmove(head.at, group.head + HEAD_ROOM, len);
        out->at = head.at + len;
    }
}

/* An empty value is left out. */
static void put(struct wg_writer *out, struct group *map, const char *name, struct wg_bytes value,
                bool is_text) {
    if (value.len > 0) {
        map->count++;
        wg_mp_write_str(out, wg_bytes_str(name));
        is_text ? wg_mp_write_str(out, value) : wg_write_bytes(out, value.ptr, value.len);
    }
}

static void write_properties(struct wg_writer *out, const xmlNode *node, struct group *map) {
    BPMN_EACH(child, sim_bpmn_extension(node, "properties")) {
        const char *name = sim_bpmn_attribute(child, "name");
        if (*name != '\0') {
            put(out, map, name, wg_bytes_str(sim_bpmn_attribute(child, "value")), true);
        }
    }
}

static void write_parameters(struct bpmn_reader *r, struct wg_writer *out, const xmlNode *node,
                             struct group *list) {
    BPMN_EACH(input, sim_bpmn_extension(node, "ioMapping")) {
        const struct wg_feel_ai_parameter *p = NULL;
        struct wg_bytes text;
        struct wg_feel feel;
        wg_feel_open(&feel, NULL, r->feel_memory, sizeof r->feel_memory);
        if (sim_bpmn_is_zeebe(input, "input") &&
            wg_feel_is_expression(wg_bytes_str(sim_bpmn_attribute(input, "source")), &text) &&
            wg_feel_check(&feel, text) && !wg_feel_ai_parameters(&feel, text, &p)) {
            bpmn_problem(r, input, "%s", feel.message);
            p = NULL;
        }
        for (; p != NULL; p = p->next, list->count++) {
            struct group map = open_group(out);
            put(out, &map, "name", p->name, true);
            put(out, &map, "description", p->description, true);
            put(out, &map, "type", p->type, true);
            put(out, &map, "schema", p->schema, false);
            put(out, &map, "options", p->options, false);
            close_group(out, map, wg_mp_write_map);
        }
        wg_feel_close(&feel);
    }
}

static void describe_element(struct bpmn_reader *r, struct wg_writer *out, const xmlNode *node) {
    const xmlNode *documentation = sim_bpmn_child(node, "documentation");
    xmlChar *text = documentation == NULL ? NULL : late_xml.xmlNodeGetContent(documentation);
    struct group map = open_group(out);
    put(out, &map, "elementId", wg_bytes_str(sim_bpmn_attribute(node, "id")), true);
    put(out, &map, "elementName", wg_bytes_str(sim_bpmn_attribute(node, "name")), true);
    put(out, &map, "documentation", wg_bytes_str(text == NULL ? "" : (const char *)text), true);
    late_xml_free(text);
    for (int is_list = 0; is_list < 2; is_list++) {
        uint8_t *before = out->at;
        wg_mp_write_str(out, wg_bytes_str(is_list ? "parameters" : "properties"));
        struct group inner = open_group(out);
        is_list ? write_parameters(r, out, node, &inner) : write_properties(out, node, &inner);
        close_group(out, inner, is_list ? wg_mp_write_array : wg_mp_write_map);
        map.count += inner.count > 0;
        out->at = inner.count > 0 ? out->at : before;
    }
    close_group(out, map, wg_mp_write_map);
}

static void describe_elements(struct bpmn_reader *r, uint32_t ad_hoc) {
    struct wg_writer out = wg_writer_on(r->scratch, sizeof r->scratch);
    struct group list = open_group(&out);
    for (uint32_t i = ad_hoc + 1; i < r->model->count; i++) {
        if (r->elements[i].scope == r->elements[ad_hoc].target &&
            wg_model_starts_ad_hoc(&r->elements[i])) {
            describe_element(r, &out, r->nodes[i]);
            list.count++;
        }
    }
    close_group(&out, list, wg_mp_write_array);
    if (out.failed) {
        bpmn_problem(r, r->nodes[ad_hoc],
                     "the names, documentation and parameters of the elements of `%s` have more "
                     "than 64 KiB",
                     bpmn_id(r, ad_hoc));
    } else {
        wg_model_add_property(r->model, ad_hoc, WG_PROP_AD_HOC_ELEMENTS, wg_writer_bytes(&out));
    }
}

static void read_settings(struct bpmn_reader *r, uint32_t element) {
    const xmlNode *node = r->nodes[element], *zeebe = sim_bpmn_extension(node, "adHoc");
    const xmlNode *condition = sim_bpmn_child(node, "completionCondition");
    bool lists = bpmn_property(r, element, WG_PROP_COLLECTION, zeebe, "activeElementsCollection");
    bool decides = bpmn_property(r, element, WG_PROP_CONDITION, condition, NULL);
    bool keeps = !sim_bpmn_flag(node, "cancelRemainingInstances", true);
    bool collects = bpmn_property(r, element, WG_PROP_RESULT_VARIABLE, zeebe, "outputCollection");
    r->elements[element].flags |= keeps ? WG_MODEL_KEEPS_REMAINING : 0;
    if (decides || keeps) {
        bpmn_needs(r, decides ? condition : node, WG_ZEEBE_8_8,
                   decides ? "the completionCondition of an ad-hoc sub-process"
                           : "cancelRemainingInstances=\"false\"");
    }
    if (bpmn_property(r, element, WG_PROP_RESULT, zeebe, "outputElement") != collects) {
        bpmn_problem(r, zeebe, "outputCollection and outputElement must be used together");
    } else if (collects) {
        bpmn_needs(r, zeebe, WG_ZEEBE_8_8, "the outputCollection of an ad-hoc sub-process");
    }
    if (sim_bpmn_extension(node, "taskDefinition") != NULL) {
        bpmn_needs(r, node, WG_ZEEBE_8_8, "an ad-hoc sub-process with a job worker");
        bpmn_read_job(r, element, "");
        r->elements[element].kind = WG_MODEL_AD_HOC;
        if (lists || decides || keeps) {
            bpmn_problem(r, node,
                         "`%s` has a job worker, so it cannot have an activeElementsCollection, a "
                         "completionCondition or cancelRemainingInstances=\"false\"",
                         bpmn_id(r, element));
        }
    }
}

static uint32_t add_inner(struct bpmn_reader *r, uint32_t ad_hoc) {
    char id[WG_MODEL_GENERAL_NAME_MAX + sizeof INNER_SUFFIX];
    snprintf(id, sizeof id, "%s" INNER_SUFFIX, bpmn_id(r, ad_hoc));
    if (strlen(id) > WG_MODEL_GENERAL_NAME_MAX) {
        bpmn_problem(r, r->nodes[ad_hoc],
                     "an ad-hoc sub-process needs an id of up to %zu characters",
                     WG_MODEL_GENERAL_NAME_MAX - strlen(INNER_SUFFIX));
        return 0;
    }
    uint32_t inner =
        wg_model_add(r->model, WG_MODEL_AD_HOC_INNER, wg_bytes_str(id), wg_bytes_str(""), 0);
    if (inner != 0) {
        r->nodes[inner] = r->nodes[ad_hoc];
        r->names[inner] = "";
    }
    r->elements[ad_hoc].target = (uint16_t)inner;
    return inner;
}

static void check_content(struct bpmn_reader *r, uint32_t element) {
    bool has_activity = false;
    BPMN_EACH(child, r->nodes[element]) {
        has_activity |= bpmn_is_activity(child);
        if (sim_bpmn_is(child, "startEvent") || sim_bpmn_is(child, "endEvent")) {
            bpmn_problem(r, child, "an ad-hoc sub-process cannot have start or end events");
        }
    }
    if (!has_activity) {
        bpmn_problem(r, r->nodes[element], "the ad-hoc sub-process `%s` needs an activity",
                     bpmn_id(r, element));
    }
}

void bpmn_read_ad_hoc(struct bpmn_reader *r, uint32_t element) {
    uint32_t around = r->model->scope;
    bpmn_needs(r, r->nodes[element], WG_ZEEBE_8_7, "an ad-hoc sub-process");
    read_settings(r, element);
    check_content(r, element);
    r->model->scope = element;
    uint32_t inner = r->version >= WG_ZEEBE_8_8 ? add_inner(r, element) : 0;
    uint32_t scope = inner != 0 ? inner : element;
    if (bpmn_has_room_inside(r, scope)) {
        bpmn_read_container(r, scope);
    }
    if (inner != 0) {
        describe_elements(r, element);
    }
    r->model->scope = around;
}
