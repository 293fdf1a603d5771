/* See labels.h. A tenant labels records, but does not isolate them: the IDs of processes and the
 * names of messages, signals and job types are shared by all tenants.
 *
 * LABEL  'd', definition key  tenant
 *        'p', process ID      tenant of its latest deployment
 *        't', instance key    encoded tags
 *        'b', instance key    encoded business ID
 *        'u'                  exists once there has been a label */
#include "processing/labels.h"

#include "waggle/codec/msgpack.h"

#define USED "u"
enum { KEY_BYTES = 9, EMPTY_BYTES = 1 };

static struct wg_bytes key_of(uint8_t *out, char kind, wg_key key) {
    out[0] = (uint8_t)kind;
    wg_state_key_u64(out + 1, (uint64_t)key);
    return wg_bytes_of(out, KEY_BYTES);
}

static struct wg_bytes key_of_id(uint8_t *out, struct wg_bytes id) {
    uint32_t len = id.len < WG_STATE_MAX_KEY ? id.len : WG_STATE_MAX_KEY - 1;
    out[0] = 'p';
    memcpy(out + 1, id.ptr, len);
    return wg_bytes_of(out, 1 + (size_t)len);
}

/* Empty if there is none. */
static struct wg_bytes label_at(struct wg_step *step, struct wg_bytes key) {
    struct wg_bytes label;
    return wg_state_get(step->state, WG_CF_LABEL, key, &label) ? wg_step_keep(step, label)
                                                               : wg_bytes_of(NULL, 0);
}

bool wg_labels_exist(const struct wg_state *state) {
    struct wg_bytes row;
    return wg_state_get(state, WG_CF_LABEL, wg_bytes_str(USED), &row);
}

static void put_label(struct wg_state *state, struct wg_bytes key, struct wg_bytes label) {
    wg_state_put(state, WG_CF_LABEL, wg_bytes_str(USED), wg_bytes_str(USED));
    wg_state_put(state, WG_CF_LABEL, key, label);
}

/* --- events ----------------------------------------------------------------------------------- */

static void process_created(struct wg_state *state, const struct wg_value_process *value) {
    uint8_t key[WG_STATE_MAX_KEY];
    if (wg_bytes_equal(value->tenant_id, wg_bytes_str(WG_DEFAULT_TENANT))) {
        wg_state_remove(state, WG_CF_LABEL, key_of_id(key, value->bpmn_process_id));
        return;
    }
    put_label(state, key_of_id(key, value->bpmn_process_id), value->tenant_id);
    put_label(state, key_of(key, 'd', value->process_definition_key), value->tenant_id);
}

static void instance_created(struct wg_state *state,
                             const struct wg_value_process_instance_creation *value) {
    uint8_t key[KEY_BYTES];
    struct wg_reader in = wg_reader_on(value->unknown);
    struct wg_mp_token name;
    for (struct wg_bytes encoded; wg_mp_read(&in, &name) && wg_mp_skip(&in, &encoded);) {
        bool is_tags = wg_bytes_equal(name.bytes, wg_bytes_str("tags"));
        if (encoded.len > EMPTY_BYTES &&
            (is_tags || wg_bytes_equal(name.bytes, wg_bytes_str("businessId")))) {
            put_label(state, key_of(key, is_tags ? 't' : 'b', value->process_instance_key),
                      encoded);
        }
    }
}

static void element_ended(struct wg_state *state, wg_key key,
                          const struct wg_value_process_instance *value) {
    uint8_t bytes[KEY_BYTES];
    if (key == value->process_instance_key) {
        wg_state_remove(state, WG_CF_LABEL, key_of(bytes, 't', key));
        wg_state_remove(state, WG_CF_LABEL, key_of(bytes, 'b', key));
    }
}

void wg_labels_apply(struct wg_state *state, uint8_t value_type, uint8_t intent, wg_key key,
                     const void *value) {
    if (value_type == WG_VT_PROCESS_INSTANCE) {
        if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
            element_ended(state, key, value);
        }
    } else if (value_type == WG_VT_PROCESS_INSTANCE_CREATION) {
        instance_created(state, value);
    } else if (value_type == WG_VT_PROCESS && intent == WG_PROCESS_CREATED) {
        process_created(state, value);
    }
}

/* --- records ---------------------------------------------------------------------------------- */

struct wg_bytes wg_tenant_of(struct wg_step *step, wg_key definition) {
    uint8_t key[KEY_BYTES];
    struct wg_bytes tenant = label_at(step, key_of(key, 'd', definition));
    return tenant.len > 0 ? tenant : wg_bytes_str(WG_DEFAULT_TENANT);
}

/* NULL if the value has no such property. */
static const void *member(const struct wg_schema *schema, const void *value, const char *name) {
    uint32_t row = wg_schema_find(schema, wg_bytes_str(name));
    return row < schema->count ? (const uint8_t *)value + schema->properties[row].offset : NULL;
}

const void *wg_copy_with_tenant(struct wg_step *step, uint8_t value_type, const void *value) {
    const struct wg_schema *schema = &wg_value_schemas[value_type];
    const wg_key *definition = member(schema, value, "processDefinitionKey");
    const struct wg_bytes *id = member(schema, value, "bpmnProcessId");
    const uint8_t *place = member(schema, value, "tenantId");
    uint8_t key[WG_STATE_MAX_KEY];
    struct wg_bytes tenant = {NULL, 0};
    if (place != NULL && definition != NULL) {
        tenant = label_at(step, key_of(key, 'd', *definition));
    } else if (place != NULL && id != NULL && id->len > 0) {
        tenant = label_at(step, key_of_id(key, *id));
    }
    if (tenant.len == 0) {
        return value;
    }
    const uintptr_t align = _Alignof(union wg_any_typed_value);
    uint8_t *copy = wg_results_room(step->results, schema->struct_bytes + (uint32_t)align);
    copy += (align - (uintptr_t)copy % align) % align;
    memcpy(copy, value, schema->struct_bytes);
    memcpy(copy + (place - (const uint8_t *)value), &tenant, sizeof tenant);
    return copy;
}

static void set_label(struct wg_step *step, struct wg_draft *draft, const char *name, char kind,
                      const char *owner) {
    uint8_t key[KEY_BYTES];
    struct wg_bytes label =
        label_at(step, key_of(key, kind, wg_draft_number(draft, owner, WG_KEY_NONE)));
    if (label.len > 0) {
        wg_draft_set_encoded(draft, name, label);
    }
}

/* Called instances inherit the business ID, but not the tags. */
void wg_labels_of_instance(struct wg_step *step, uint8_t value_type, struct wg_draft *draft) {
    if (value_type == WG_VT_PROCESS_INSTANCE_MIGRATION) { /* its typed value has no tenant */
        wg_key target = wg_draft_number(draft, "targetProcessDefinitionKey", WG_KEY_NONE);
        wg_draft_set_text(draft, "tenantId", wg_tenant_of(step, target));
    } else if (value_type != WG_VT_PROCESS_INSTANCE ||
               wg_draft_number(draft, "flowScopeKey", WG_KEY_NONE) < 0) {
        set_label(step, draft, "tags", 't', "processInstanceKey");
        set_label(step, draft, "businessId", 'b', "rootProcessInstanceKey");
    }
}
