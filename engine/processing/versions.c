/* Derives the properties that later versions added from the state (versions.h).
 *
 * Always: what an event does to the state depends on the event alone, not on the version of the
 * broker that applies it. Replicas of different versions therefore have equal states.
 *
 * SUBSCRIPTION_LATER  value type, element key, hash of the message name  encoded properties */
#include "processing/versions.h"

#include "processing/element.h"
#include "processing/labels.h"
#include "processing/message_rows.h"
#include "processing/paths.h"

/* Zeebe numbers the ways in which an event is applied. Ascending for each event. */
static const struct {
    uint8_t value_type, intent, since, record_version;
} record_versions[] = {
    {WG_VT_PROCESS_INSTANCE, WG_PI_ELEMENT_ACTIVATING, WG_ZEEBE_8_7, 2},
    {WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED, WG_ZEEBE_8_8, 2},
    {WG_VT_DEPLOYMENT, WG_DEPLOYMENT_CREATED, WG_ZEEBE_8_8, 3},
};

static bool has(const struct wg_draft *draft, const char *name) {
    return wg_layout_find(&draft->layout, wg_bytes_str(name)) < draft->layout.count;
}

struct wg_bytes wg_results_draft(struct wg_results *results, const struct wg_draft *draft) {
    uint32_t room = wg_draft_room(draft);
    struct wg_writer out = wg_writer_on(wg_results_room(results, room), room);
    wg_draft_write(draft, &out);
    results->arena = out.at; /* the rest of the room is free again */
    return wg_writer_bytes(&out);
}

/* --- instances -------------------------------------------------------------------------------- */

/* An instance that is not active yet: the command that activates it names its caller, if any. */
static wg_key announced_caller(const struct wg_results *results, wg_key instance) {
    for (uint32_t i = results->count; i > 0; i--) {
        const struct wg_record *record = &results->records[i - 1];
        struct wg_value_process_instance value;
        if (record->value_type == WG_VT_PROCESS_INSTANCE && record->key == instance &&
            wg_value_decode(WG_VT_PROCESS_INSTANCE, record->value, &value) == WG_OK) {
            return value.parent_process_instance_key;
        }
    }
    return WG_KEY_NONE;
}

static void set_root(const struct wg_step *step, struct wg_draft *draft) {
    static const char name[] = "rootProcessInstanceKey";
    if (!has(draft, name) || wg_draft_number(draft, name, WG_KEY_NONE) >= 0) {
        return;
    }
    wg_key root = wg_draft_number(draft, "processInstanceKey", WG_KEY_NONE);
    if (root < 0 || wg_key_partition(root) != step->partition) {
        return;
    }
    for (wg_key caller = root; caller > 0;) {
        struct wg_element_row row;
        root = caller;
        caller = wg_element_get(step->state, root, &row) ? row.parent_instance_key
                                                         : announced_caller(step->results, root);
    }
    wg_draft_set_number(draft, name, root);
}

static void set_paths(struct wg_step *step, struct wg_draft *draft, wg_key element) {
    struct wg_paths paths = wg_element_paths(step, element);
    wg_draft_set_encoded(draft, "elementInstancePath", paths.elements);
    wg_draft_set_encoded(draft, "processDefinitionPath", paths.processes);
    wg_draft_set_encoded(draft, "callingElementPath", paths.calls);
}

/* Copies the instance's and the process's keys from an element instance, if that still exists. */
static bool set_owner(const struct wg_step *step, struct wg_draft *draft, const char *key_name,
                      struct wg_element_row *ret_row) {
    wg_key key = wg_draft_number(draft, key_name, WG_KEY_NONE);
    if (key < 0 || !wg_element_get(step->state, key, ret_row)) {
        return false;
    }
    wg_draft_set_number(draft, "processInstanceKey", ret_row->process_instance_key);
    wg_draft_set_number(draft, "processDefinitionKey", ret_row->process_key);
    return true;
}

/* Sets the ID and the type of an element of the value's process, and the ID of that process. */
static void describe(const struct wg_step *step, struct wg_draft *draft, struct wg_bytes id) {
    wg_key process = wg_draft_number(draft, "processDefinitionKey", WG_KEY_NONE);
    struct wg_value_process_instance described;
    struct wg_model model;
    wg_draft_set_text(draft, "elementId", id);
    if (wg_model_get(step->state, process, true, &model) != WG_OK) {
        return;
    }
    uint32_t element = wg_model_find(&model, id);
    if (element < model.count) {
        wg_model_describe(&model, element, &described);
        wg_draft_set_text(draft, "bpmnProcessId", described.bpmn_process_id);
        wg_draft_set_text(draft, "elementType", described.bpmn_element_type);
        wg_draft_set_text(draft, "bpmnElementType", described.bpmn_element_type);
    }
}

static void derive_job(const struct wg_step *step, struct wg_draft *draft) {
    struct wg_value_process_instance described;
    struct wg_element_row row;
    struct wg_model model;
    if (set_owner(step, draft, "elementInstanceKey", &row) &&
        wg_model_get(step->state, row.process_key, row.modelled != 0, &model) == WG_OK) {
        wg_model_describe(&model, row.element, &described);
        wg_draft_set_text(draft, "elementType", described.bpmn_element_type);
    }
}

static void derive_change(const struct wg_step *step, struct wg_draft *draft) {
    struct wg_element_row row;
    struct wg_model model;
    if (set_owner(step, draft, "processInstanceKey", &row) &&
        wg_model_get(step->state, row.process_key, true, &model) == WG_OK) {
        wg_draft_set_text(draft, "bpmnProcessId", wg_model_id(&model, 0));
    }
}

static void derive_variable(const struct wg_step *step, struct wg_draft *draft) {
    static const char from_client[] = "\x81\xa4type\xa3" "API";
    uint8_t cause = step->command->value_type;
    wg_draft_set_number(draft, "elementInstanceKey", wg_draft_number(draft, "scopeKey", -1));
    if (cause == WG_VT_VARIABLE_DOCUMENT || cause == WG_VT_PROCESS_INSTANCE_CREATION) {
        wg_draft_set_encoded(draft, "source", wg_bytes_of(from_client, sizeof from_client - 1));
    }
}

/* --- message subscriptions -------------------------------------------------------------------- */

enum { LATER_KEY_BYTES = 17 };

static struct wg_bytes later_key(uint8_t *out, uint8_t value_type, wg_key element,
                                 struct wg_bytes name) {
    out[0] = value_type;
    wg_state_key_u64(out + 1, (uint64_t)element);
    wg_state_key_u64(out + 9, wg_message_hash(name, wg_bytes_of(NULL, 0)));
    return wg_bytes_of(out, LATER_KEY_BYTES);
}

void wg_subscription_keep_later(struct wg_state *state, uint8_t value_type, wg_key element,
                                struct wg_bytes name, struct wg_bytes properties) {
    uint8_t bytes[LATER_KEY_BYTES];
    struct wg_bytes key = later_key(bytes, value_type, element, name);
    struct wg_process_subscription_row row;
    struct wg_bytes kept;
    if (properties.len == 0 && !wg_state_get(state, WG_CF_SUBSCRIPTION_LATER, key, &kept)) {
        return;
    }
    bool exists = value_type == WG_VT_MESSAGE_SUBSCRIPTION
                      ? wg_subscription_find(state, element, name) != WG_KEY_NONE
                      : wg_process_subscription_get(state, element, name, &row);
    if (!exists) {
        wg_state_remove(state, WG_CF_SUBSCRIPTION_LATER, key);
    } else if (properties.len > 0) {
        wg_state_put(state, WG_CF_SUBSCRIPTION_LATER, key, properties);
    }
}

/* The response to a command may be sent when the subscription is gone. */
static void take_from_command(const struct wg_record *command, wg_key element,
                              struct wg_draft *draft) {
    struct wg_value_message_subscription of_message;
    struct wg_value_process_message_subscription of_process;
    uint8_t type = command->value_type;
    if (type == WG_VT_MESSAGE_SUBSCRIPTION &&
        wg_value_decode(type, command->value, &of_message) == WG_OK &&
        of_message.element_instance_key == element) {
        wg_draft_take_pairs(draft, of_message.unknown);
    } else if (type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION &&
               wg_value_decode(type, command->value, &of_process) == WG_OK &&
               of_process.element_instance_key == element) {
        wg_draft_take_pairs(draft, of_process.unknown);
    }
}

/* A subscription that is closing, or whose migration is still to come, stays with its process. */
static bool was_left_behind(const struct wg_step *step, const struct wg_draft *draft,
                            wg_key element) {
    struct wg_bytes id = wg_draft_text(draft, "bpmnProcessId");
    struct wg_element_row row;
    struct wg_model model;
    return id.len > 0 && wg_element_get(step->state, element, &row) &&
           wg_model_get(step->state, row.process_key, true, &model) == WG_OK &&
           !wg_bytes_equal(id, wg_model_id(&model, 0));
}

static void derive_subscription(const struct wg_step *step, uint8_t value_type,
                                struct wg_draft *draft) {
    static const uint8_t sides[] = {WG_VT_MESSAGE_SUBSCRIPTION, WG_VT_PROCESS_MESSAGE_SUBSCRIPTION};
    wg_key element = wg_draft_number(draft, "elementInstanceKey", WG_KEY_NONE);
    struct wg_bytes name = wg_draft_text(draft, "messageName");
    struct wg_process_subscription_row subscription;
    struct wg_element_row row;
    struct wg_bytes own_id = wg_draft_text(draft, "elementId");
    take_from_command(step->command, element, draft);
    for (uint32_t i = 0; i < sizeof sides; i++) {
        uint8_t bytes[LATER_KEY_BYTES];
        struct wg_bytes kept;
        if (wg_state_get(step->state, WG_CF_SUBSCRIPTION_LATER,
                         later_key(bytes, sides[i], element, name), &kept)) {
            wg_draft_take_pairs(draft, kept);
        }
    }
    if (step->command->value_type == WG_VT_MESSAGE_SUBSCRIPTION &&
        step->command->intent == WG_MESSAGE_SUBSCRIPTION_MIGRATE) {
        take_from_command(step->command, element, draft); /* it replaces what was kept */
    }
    if (value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION && own_id.len > 0) {
        wg_draft_set_text(draft, "elementId", own_id); /* the other side is migrated later */
    }
    if (was_left_behind(step, draft, element)) {
        return;
    }
    bool migrates = step->command->value_type == WG_VT_PROCESS_INSTANCE_MIGRATION &&
                    value_type == WG_VT_MESSAGE_SUBSCRIPTION;
    if ((migrates || wg_draft_text(draft, "elementId").len == 0) &&
        wg_process_subscription_get(step->state, element, name, &subscription)) {
        wg_draft_set_text(draft, "elementId", subscription.element_id);
    }
    if (set_owner(step, draft, "elementInstanceKey", &row)) {
        describe(step, draft, wg_draft_text(draft, "elementId"));
        set_root(step, draft);
    }
}

/* --- values and records ----------------------------------------------------------------------- */

static void derive(const struct wg_step *step, uint8_t value_type, struct wg_draft *draft) {
    struct wg_element_row row;
    if (!has(draft, "storageOrdinal")) {
        return; /* it came with everything that is derived here */
    }
    switch (value_type) {
    case WG_VT_JOB:
        derive_job(step, draft);
        break;
    case WG_VT_VARIABLE:
        derive_variable(step, draft);
        break;
    case WG_VT_TIMER:
        describe(step, draft, wg_draft_text(draft, "targetElementId"));
        break;
    case WG_VT_SIGNAL_SUBSCRIPTION:
        wg_draft_set_number(draft, "elementInstanceKey",
                            wg_draft_number(draft, "catchEventInstanceKey", WG_KEY_NONE));
        set_owner(step, draft, "elementInstanceKey", &row);
        describe(step, draft, wg_draft_text(draft, "catchEventId"));
        break;
    case WG_VT_PROCESS_INSTANCE_MIGRATION:
    case WG_VT_PROCESS_INSTANCE_MODIFICATION:
        derive_change(step, draft);
        break;
    case WG_VT_PROCESS_INSTANCE_BATCH:
        set_owner(step, draft, "batchElementInstanceKey", &row);
        break;
    case WG_VT_MESSAGE_SUBSCRIPTION:
    case WG_VT_PROCESS_MESSAGE_SUBSCRIPTION:
        derive_subscription(step, value_type, draft);
        return;
    default:
        break;
    }
    set_root(step, draft);
}

/* false: the value stays as it is, because its type has no later properties or it is malformed. */
static bool open_draft(const struct wg_results *results, uint8_t value_type, struct wg_bytes value,
                       struct wg_draft *ret_draft) {
    if (wg_later_schemas[value_type].count == 0) {
        return false;
    }
    wg_draft_init(ret_draft, results->cluster.later->protocol, value_type);
    return ret_draft->layout.count > 0 && wg_draft_take(ret_draft, value);
}

struct wg_bytes wg_version_value(struct wg_step *step, uint8_t value_type, struct wg_bytes value) {
    struct wg_draft draft;
    if (!wg_writes_later_records(step->results) ||
        !open_draft(step->results, value_type, value, &draft)) {
        return value;
    }
    derive(step, value_type, &draft);
    if (step->results->has_labels) {
        wg_labels_of_instance(step, value_type, &draft);
    }
    return wg_results_draft(step->results, &draft);
}

void wg_processing_version_command(struct wg_results *results, struct wg_record *command) {
    struct wg_draft draft;
    wg_record_set_writer(command, results->cluster.later);
    if (open_draft(results, command->value_type, command->value, &draft)) {
        command->value = wg_results_draft(results, &draft);
    }
}

static void set_record_version(struct wg_record *event, uint32_t protocol) {
    for (size_t i = 0; i < sizeof record_versions / sizeof *record_versions; i++) {
        if (record_versions[i].value_type == event->value_type &&
            record_versions[i].intent == event->intent && record_versions[i].since <= protocol) {
            event->record_version = record_versions[i].record_version;
        }
    }
}

void wg_version_record(struct wg_step *step, struct wg_record *record) {
    struct wg_draft draft;
    bool is_event = record->record_type == WG_EVENT;
    if (record->record_type == WG_REJECTION) {
        wg_processing_version_command(step->results, record);
        return;
    }
    wg_record_set_writer(record, step->results->cluster.later);
    if (is_event) {
        set_record_version(record, step->results->cluster.later->protocol);
    }
    if (!open_draft(step->results, record->value_type, record->value, &draft)) {
        return;
    }
    derive(step, record->value_type, &draft);
    if (step->results->has_labels) {
        wg_labels_of_instance(step, record->value_type, &draft);
    }
    if (is_event && wg_event_has_paths(record->value_type, record->intent) &&
        has(&draft, "elementInstancePath")) {
        set_paths(step, &draft, record->key);
    }
    record->value = wg_results_draft(step->results, &draft);
}
