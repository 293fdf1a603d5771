/* See generated_record.h. Ordinary IDs and versions contain the record's number, because a sink
 * may rightly require that they identify one definition or user. */
#include "sim/scenario/generated_record.h"

#include "sim/base/epoch.h"
#include "sim/world/spec/domain.h"
#include "sim/world/spec/scenario.h"
#include "waggle/codec/base64.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_layout.h"

#define FIRST_COUNTER INT64_C(800000001) /* also above those of the sample log */
#define KEYS_PER_RECORD INT64_C(10000)

struct completion {
    struct sim_record_place place;
    uint32_t protocol;
    bool is_event;
    json_t *record;
    uint64_t next_key; /* as partition 1 gets it */
};

wg_key sim_generated_key(struct sim_record_place place) {
    return wg_key_encode(place.partition, FIRST_COUNTER + place.index * KEYS_PER_RECORD);
}

uint8_t sim_element_value_type(const struct wg_property *property) {
    return strcmp(property->name, "jobs") == 0 ? WG_VT_JOB : WG_VT_NULL;
}

static json_t *new_key(struct completion *c, const struct sim_domain *domain) {
    wg_partition_id offset = domain->is_cluster_wide ? 0 : c->place.partition - 1;
    uint64_t key = c->next_key + (uint64_t)wg_key_encode(offset, 0);
    c->next_key += 2;
    return json_integer((json_int_t)key);
}

static void assign_keys(struct completion *c, const struct sim_domain *domain, json_t *given) {
    for (size_t i = 0; i < json_array_size(given); i++) {
        assign_keys(c, domain, json_array_get(given, i));
    }
    if (json_integer_value(given) == SIM_NEW_KEY) {
        json_t *key = new_key(c, domain);
        json_integer_set(given, json_integer_value(key));
        json_decref(key);
    }
}

static json_t *ordinary_text(const struct completion *c, const struct sim_domain *domain,
                             const json_t *id) {
    struct text text = {0}, encoded = {0};
    for (const char *at = domain->ordinary; *at != '\0'; at++) {
        if (*at != '#') {
            text_put(&text, (text_view){at, 1});
        } else if (json_string_length(id) > 0) {
            text_escaped(&text, (text_view){json_string_value(id), json_string_length(id)});
        } else {
            text_format(&text, "n%u", c->place.index + 1);
        }
    }
    if (domain->syntax == SIM_SYNTAX_FILE) {
        char *room = text_room(&encoded, wg_base64_length(text.len, WG_BASE64_STANDARD));
        encoded.len = wg_base64_encode(room, text.ptr, text.len, WG_BASE64_STANDARD);
    }
    json_t *string = json_string(text_terminate(encoded.len > 0 ? &encoded : &text));
    text_free(&text);
    text_free(&encoded);
    return string;
}

/* NULL if the property's default will do. */
static json_t *ordinary(struct completion *c, const struct wg_property *property,
                        const struct sim_domain *domain, const json_t *object) {
    const char *name = domain->source != NULL ? domain->source : "";
    const json_t *source = json_object_get(strcmp(name, "key") == 0 ? c->record : object, name);
    if (property->kind == WG_P_STR || property->kind == WG_P_BIN) {
        bool needs_text = domain->ordinary != NULL && property->text_len == 0;
        return needs_text ? ordinary_text(c, domain, source) : NULL;
    }
    if ((property->kind != WG_P_INT64 && property->kind != WG_P_INT32) || property->number != -1) {
        return NULL;
    }
    if (domain->syntax == SIM_SYNTAX_KEY) {
        return json_integer_value(source) > 0 ? json_deep_copy(source) : new_key(c, domain);
    }
    if (domain->min == 1) {
        return json_integer(domain->max == INT32_MAX ? c->place.index + 1 : 1);
    }
    return domain->max >= SIM_LAST_TIMESTAMP_MS ? json_integer(SIM_EPOCH_MS) : NULL;
}

static void complete_object(struct completion *c, json_t *object, const struct wg_layout *layout,
                            uint8_t value_type);

static void complete_elements(struct completion *c, const struct wg_property *property,
                              json_t *given) {
    struct wg_layout layout;
    wg_layout_of_element(c->protocol, property, &layout);
    if (json_is_object(given)) {
        complete_object(c, given, &layout, WG_VT_NULL);
    }
    for (size_t i = 0; i < json_array_size(given); i++) {
        complete_object(c, json_array_get(given, i), &layout, sim_element_value_type(property));
    }
}

/* Two passes: fields that depend on another one come last. */
static void complete_object(struct completion *c, json_t *object, const struct wg_layout *layout,
                            uint8_t value_type) {
    bool is_nested = value_type == WG_VT_NULL;
    for (uint32_t i = 0; i < 2 * layout->count; i++) {
        const struct wg_property *property = layout->properties[i % layout->count];
        const char *name = wg_exported_name(value_type, property->name);
        struct sim_domain domain =
            sim_domain_of_member(is_nested ? "" : wg_value_type_name(value_type), text_of(name));
        if ((domain.source != NULL) != (i >= layout->count)) {
            continue;
        }
        json_t *given = json_object_get(object, name);
        bool is_usual = domain.is_required || domain.source != NULL || is_nested ||
                        domain.syntax == SIM_SYNTAX_FILE;
        if (given == NULL && (property->required || (c->is_event && is_usual))) {
            json_t *made = ordinary(c, property, &domain, object);
            if (made != NULL) {
                json_object_set_new(object, name, made);
            }
        } else if (domain.syntax == SIM_SYNTAX_KEY) {
            assign_keys(c, &domain, given);
        } else if (given != NULL && property->element != NULL) {
            complete_elements(c, property, given);
        }
    }
}

/* A batch has one key for each job. */
static void pair_jobs_with_keys(json_t *value) {
    json_t *keys = json_array();
    for (size_t i = 0; i < json_array_size(json_object_get(value, "jobs")); i++) {
        json_array_append_new(keys, json_integer(SIM_NEW_KEY));
    }
    json_object_set_new(value, "jobKeys", keys);
}

static void add_element_type(json_t *value, const char *intent) {
    bool is_flow = intent != NULL && strstr(intent, "SEQUENCE_FLOW") != NULL;
    json_object_update_missing_new(
        value, json_pack("{ss}", "bpmnElementType", is_flow ? "SEQUENCE_FLOW" : "SERVICE_TASK"));
}

void sim_complete_generated(json_t *record, const struct wg_record *head,
                            struct sim_record_place place) {
    wg_key given = json_integer_value(json_object_get(record, "key"));
    wg_key first = given > 0 ? given : sim_generated_key((struct sim_record_place){place.index, 1});
    struct completion c = {place, wg_traits_of_writer(head->broker_version)->protocol,
                           head->record_type == WG_EVENT, record, (uint64_t)first};
    const char *type = wg_value_type_name(head->value_type);
    json_t *value = json_object_get(record, "value");
    if (given >= 0) {
        struct sim_domain domain = sim_domain_of(type != NULL ? type : "", "key");
        json_object_set_new(record, "key", new_key(&c, &domain));
    }
    if (head->value_type == WG_VT_JOB_BATCH) {
        pair_jobs_with_keys(value);
    } else if (head->value_type == WG_VT_PROCESS_INSTANCE && c.is_event) {
        add_element_type(value, json_string_value(json_object_get(record, "intent")));
    }
    struct wg_layout layout;
    wg_layout_of_value(c.protocol, head->value_type, &layout);
    complete_object(&c, value, &layout, head->value_type);
}
