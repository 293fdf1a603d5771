/* Events change the state (step 6): one applier per event, used when the event is appended by the
 * leader and again when any replica replays it. An applier reads nothing but the event and the
 * state, so both give the same rows. An event without applier stops the replica (bug P04: passing
 * over it loses state silently). */
#include "processing/command_distribution.h"
#include "processing/control_job.h"
#include "processing/deletion.h"
#include "processing/identity.h"
#include "processing/instance_change.h"
#include "processing/labels.h"
#include "processing/listener.h"
#include "processing/message.h"
#include "processing/scale.h"
#include "processing/start_event.h"
#include "processing/timer.h"
#include "processing/versions.h"
#include "waggle/codec/msgpack.h"

#include <string.h>

static wg_status model_created(struct wg_env *env, struct wg_state *state,
                               const struct wg_value_process *value) {
    uint32_t room = wg_model_extract_room(value->resource);
    uint8_t *bytes = wg_alloc(env, room + 1);
    uint32_t len = wg_model_extract(value->resource, bytes, room);
    struct wg_model model;
    wg_status status = wg_model_read(wg_bytes_of(bytes, len), &model);
    if (status == WG_OK) {
        wg_model_put(state, value->process_definition_key, wg_bytes_of(bytes, len));
    }
    wg_free(env, bytes, room + 1);
    return status;
}

static wg_status process_created(struct wg_env *env, struct wg_state *state,
                                 const struct wg_value_process *value) {
    struct wg_process_row row = {.key = value->process_definition_key, .version = value->version};
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t len = value->checksum.len < WG_CHECKSUM_BYTES ? value->checksum.len
                                                           : (uint32_t)WG_CHECKSUM_BYTES;
    if (len > 0) {
        memcpy(row.checksum, value->checksum.ptr, len);
    }
    struct wg_bytes bytes = wg_bytes_of(&row, sizeof row);
    struct wg_process_row latest;
    /* Versions that partition 1 hands on may come in any order. */
    bool is_latest = !wg_process_get(state, value->bpmn_process_id, 0, &latest) ||
                     latest.version <= row.version;
    wg_row_put(state, WG_CF_PROCESS, row.key, &row, sizeof row);
    wg_state_put(state, WG_CF_PROCESS_BY_ID,
                 wg_process_key(key, value->bpmn_process_id, row.version), bytes);
    if (is_latest) {
        wg_state_put(state, WG_CF_PROCESS_BY_ID, wg_process_key(key, value->bpmn_process_id, 0),
                     bytes);
    }
    return wg_is_one_task(value->bpmn_process_id) ? WG_OK : model_created(env, state, value);
}

static wg_status variable_set(struct wg_env *env, struct wg_state *state, wg_key key,
                              const struct wg_value_variable *value) {
    uint8_t bytes[WG_STATE_MAX_KEY];
    if (value->name.len > WG_VARIABLE_NAME_MAX) {
        return WG_UNSUPPORTED;
    }
    wg_row_put_tagged(env, state, WG_CF_VARIABLE,
                      wg_variable_key(bytes, value->scope_key, value->name), key, value->value);
    return WG_OK;
}

/* One that partition 1 handed on has no resources: it is remembered, as it may come again. Since
 * 8.7 no event has them, so that all are remembered. */
static wg_status deployment_created(struct wg_state *state, wg_key key,
                                    const struct wg_value_deployment *value) {
    struct wg_mp_token array;
    struct wg_reader in = wg_reader_on(value->resources);
    if (value->resources.len > 0 && wg_mp_read(&in, &array) && array.kind == WG_MP_ARRAY &&
        array.number == 0) {
        wg_row_put(state, WG_CF_DEPLOYMENT_RECEIVED, key, NULL, 0);
    }
    return WG_OK;
}

static wg_status error_created(struct wg_state *state, const struct wg_value_error *value) {
    if (value->process_instance_key > 0) {
        wg_row_put(state, WG_CF_BANNED, value->process_instance_key, NULL, 0);
        wg_timers_stop(state, value->process_instance_key);
    }
    return WG_OK;
}

static wg_status __attribute__((noinline))
message_subscription(struct wg_env *env, struct wg_state *state, uint8_t intent, wg_key key,
                     const struct wg_value_message_subscription *value) {
    WG_TRY(wg_apply_message_subscription(env, state, intent, key, value));
    wg_subscription_keep_later(state, WG_VT_MESSAGE_SUBSCRIPTION, value->element_instance_key,
                               value->message_name, value->unknown);
    return WG_OK;
}

static wg_status __attribute__((noinline))
process_subscription(struct wg_env *env, struct wg_state *state, uint8_t intent, wg_key key,
                     const struct wg_value_process_message_subscription *value) {
    WG_TRY(wg_apply_process_subscription(env, state, intent, key, value));
    wg_subscription_keep_later(state, WG_VT_PROCESS_MESSAGE_SUBSCRIPTION,
                               value->element_instance_key, value->message_name, value->unknown);
    return WG_OK;
}

#define EVENT(value_type, intent) ((uint32_t)(value_type) << 8 | (uint32_t)(intent))

/* Events that only general processes have. */
static wg_status apply_general(struct wg_env *env, struct wg_state *state, uint8_t value_type,
                               uint8_t intent, wg_key key, const void *value) {
    if (value_type == WG_VT_COMPENSATION_SUBSCRIPTION) {
        return wg_apply_compensation(env, state, intent, key, value);
    }
    switch (EVENT(value_type, intent)) {
    case EVENT(WG_VT_PROCESS_INSTANCE_MODIFICATION, WG_MODIFIED):
        return wg_apply_modified(state, value);
    case EVENT(WG_VT_PROCESS_INSTANCE_MIGRATION, WG_MIGRATED):
    case EVENT(WG_VT_VARIABLE, WG_VARIABLE_MIGRATED): /* its row names no process */
        return WG_OK;
    case EVENT(WG_VT_INCIDENT, WG_INCIDENT_MIGRATED): /* it replaces the rows */
        return wg_apply_incident(state, WG_INCIDENT_CREATED, key, value);
    case EVENT(WG_VT_TIMER, WG_TIMER_MIGRATED):
        return wg_apply_timer(state, WG_TIMER_CREATED, key, value);
    case EVENT(WG_VT_SIGNAL_SUBSCRIPTION, WG_SIGNAL_SUBSCRIPTION_MIGRATED):
    case EVENT(WG_VT_SIGNAL_SUBSCRIPTION, WG_SIGNAL_SUBSCRIPTION_CREATED):
    case EVENT(WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION, WG_MESSAGE_START_CREATED):
        return wg_apply_listener(env, state, value_type, true, key, value);
    case EVENT(WG_VT_SIGNAL_SUBSCRIPTION, WG_SIGNAL_SUBSCRIPTION_DELETED):
    case EVENT(WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION, WG_MESSAGE_START_DELETED):
        return wg_apply_listener(env, state, value_type, false, key, value);
    case EVENT(WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION, WG_MESSAGE_START_CORRELATED):
        wg_apply_started_by_message(state, value);
        return WG_OK;
    case EVENT(WG_VT_SIGNAL, WG_SIGNAL_BROADCASTED):
    case EVENT(WG_VT_ESCALATION, WG_ESCALATED):
    case EVENT(WG_VT_ESCALATION, WG_NOT_ESCALATED):
    case EVENT(WG_VT_DECISION_EVALUATION, WG_DECISION_EVALUATED):
    case EVENT(WG_VT_VARIABLE_DOCUMENT, WG_VARIABLE_DOCUMENT_UPDATED):
        return WG_OK;
    default:
        return WG_UNSUPPORTED;
    }
}

wg_status wg_apply(struct wg_env *env, struct wg_state *state, uint8_t value_type, uint8_t intent,
                   wg_key key, const void *value) {
    wg_labels_apply(state, value_type, intent, key, value);
    if (value_type == WG_VT_PROCESS_INSTANCE) {
        return wg_apply_element(env, state, intent, key, value);
    }
    if (value_type == WG_VT_JOB) {
        return wg_apply_job(state, intent, key, value);
    }
    if (value_type == WG_VT_MESSAGE) {
        return wg_apply_message(env, state, intent, key, value);
    }
    if (value_type == WG_VT_MESSAGE_SUBSCRIPTION) {
        return message_subscription(env, state, intent, key, value);
    }
    if (value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION) {
        return process_subscription(env, state, intent, key, value);
    }
    if (value_type == WG_VT_COMMAND_DISTRIBUTION) {
        return wg_apply_distribution(env, state, intent, key, value);
    }
    if (value_type == WG_VT_USER_TASK) {
        return intent == WG_USER_TASK_MIGRATED
                   ? wg_apply_user_task_migrated(env, state, key, value)
                   : wg_apply_user_task(env, state, intent, key, value);
    }
    if (value_type == WG_VT_CHECKPOINT) {
        return wg_apply_checkpoint(state, intent, value);
    }
    switch (EVENT(value_type, intent)) {
    case EVENT(WG_VT_VARIABLE, WG_VARIABLE_CREATED):
    case EVENT(WG_VT_VARIABLE, WG_VARIABLE_UPDATED):
        return variable_set(env, state, key, value);
    case EVENT(WG_VT_PROCESS_EVENT, WG_PROCESS_EVENT_TRIGGERING):
    case EVENT(WG_VT_PROCESS_EVENT, WG_PROCESS_EVENT_TRIGGERED):
        return wg_apply_process_event(env, state, intent, key, value);
    case EVENT(WG_VT_JOB_BATCH, WG_JOB_BATCH_ACTIVATED):
        return wg_apply_job_batch(state, value);
    case EVENT(WG_VT_INCIDENT, WG_INCIDENT_CREATED):
    case EVENT(WG_VT_INCIDENT, WG_INCIDENT_RESOLVED):
        return wg_apply_incident(state, intent, key, value);
    case EVENT(WG_VT_PROCESS, WG_PROCESS_CREATED):
        return process_created(env, state, value);
    case EVENT(WG_VT_TIMER, WG_TIMER_CREATED):
    case EVENT(WG_VT_TIMER, WG_TIMER_TRIGGERED):
    case EVENT(WG_VT_TIMER, WG_TIMER_CANCELED):
        return wg_apply_timer(state, intent, key, value);
    case EVENT(WG_VT_ERROR, WG_ERROR_CREATED):
        return error_created(state, value);
    case EVENT(WG_VT_DEPLOYMENT, WG_DEPLOYMENT_CREATED):
        return deployment_created(state, key, value);
    case EVENT(WG_VT_PROCESS, WG_PROCESS_DELETED):
        return wg_apply_process_deleted(state, value);
    case EVENT(WG_VT_PROCESS, WG_PROCESS_DELETING):
    case EVENT(WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETING):
    case EVENT(WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETED):
    case EVENT(WG_VT_PROCESS_INSTANCE_CREATION, WG_PIC_CREATED):
        return WG_OK; /* it tells the client and changes nothing */
    default:
        return apply_general(env, state, value_type, intent, key, value);
    }
}

wg_status wg_processing_apply(struct wg_env *env, struct wg_state *state, wg_partition_id partition,
                              const struct wg_record *event) {
    (void)partition;
    union wg_any_value value;
    wg_status status = wg_value_decode(event->value_type, event->value, &value);
    if (event->value_type == WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION) {
        return wg_apply_ad_hoc(state, event);
    }
    if (status != WG_OK && event->value_type == WG_VT_SCALE) {
        return wg_apply_scale(env, state, event->intent, event->value);
    }
    if (status != WG_OK) {
        return wg_is_identity_event(event) ? WG_OK : status;
    }
    return wg_apply(env, state, event->value_type, event->intent, event->key, &value);
}
