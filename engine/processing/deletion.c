/* RESOURCE_DELETION DELETE (step 6): { E DELETING ; E PROCESS DELETING ; E PROCESS DELETED ;
 * E DELETED }, handed on to all other partitions as deployments are.
 *
 * The version's row by id stays, so that its number is not given again, and so does its model:
 * instances that run go on to their end. (Zeebe 8.6 rejects the command while there are any.) */
#include "processing/deletion.h"

#include "processing/command_distribution.h"
#include "processing/start_event.h"

#define BEHIND_ID 9u /* bytes of a row's key: a zero and the version */

bool wg_process_exists(const struct wg_state *state, wg_key key) {
    struct wg_bytes row;
    return wg_row_get(state, WG_CF_PROCESS, key, &row);
}

static bool find_process(struct wg_step *step, wg_key key, struct wg_value_process *value) {
    uint8_t at[WG_STATE_MAX_KEY];
    uint32_t at_len = 0;
    struct wg_bytes bytes;
    struct wg_process_row row;
    while (wg_state_next(step->state, WG_CF_PROCESS_BY_ID, wg_bytes_of(NULL, 0),
                         wg_bytes_of(at, at_len), at_len == 0, at, &at_len, &bytes) &&
           bytes.len == sizeof row) {
        memcpy(&row, bytes.ptr, sizeof row);
        if (row.key == key) {
            value->bpmn_process_id = wg_step_keep(step, wg_bytes_of(at, at_len - BEHIND_ID));
            value->checksum = wg_step_keep(step, wg_bytes_of(row.checksum, WG_CHECKSUM_BYTES));
            value->version = row.version;
            value->process_definition_key = key;
            return wg_process_exists(step->state, key);
        }
    }
    return false;
}

static wg_status delete_process(struct wg_step *step,
                                const struct wg_value_resource_deletion *value,
                                const struct wg_value_process *process) {
    wg_key latest = wg_process_latest(step->state, process->bpmn_process_id);
    bool handed_on = wg_is_distributed(step);
    wg_key key = handed_on ? step->command->key : wg_step_next_key(step);
    wg_status status =
        handed_on ? wg_step_event(step, key, WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETING, value)
                  : wg_step_answer(step, key, WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETING, value);
    for (uint8_t intent = WG_PROCESS_DELETING; status == WG_OK && intent <= WG_PROCESS_DELETED;
         intent++) {
        status = wg_step_event(step, value->resource_key, WG_VT_PROCESS, intent, process);
    }
    if (status == WG_OK) {
        WG_TRY(wg_start_events_renew(step, process->bpmn_process_id, latest));
        status = wg_step_event(step, key, WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETED, value);
    }
    if (status != WG_OK || handed_on || !step->results->cluster.distribute_deployments) {
        return status;
    }
    return wg_distribute(step, key, WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETE,
                         wg_step_keep(step, step->command->value));
}

wg_status wg_handle_resource_delete(struct wg_step *step) {
    struct wg_value_resource_deletion value;
    struct wg_value_process process;
    wg_status status = wg_value_decode(WG_VT_RESOURCE_DELETION, step->command->value, &value);
    if (status == WG_OK) {
        status = wg_value_init(WG_VT_PROCESS, &process);
    }
    if (status == WG_OK && wg_is_distributed(step)) {
        status = wg_distribution_acknowledge(step);
    }
    if (status != WG_OK) {
        return status;
    }
    if (find_process(step, value.resource_key, &process)) {
        return delete_process(step, &value, &process);
    }
    const struct wg_bytes parts[] = {wg_bytes_str("Expected to delete the resource with key '"),
                                     wg_step_number(step, value.resource_key),
                                     wg_bytes_str("', but there is none"),
                                     {NULL, 0}};
    return wg_step_refuse_text(step, WG_REJECT_NOT_FOUND, parts);
}

wg_status wg_apply_process_deleted(struct wg_state *state, const struct wg_value_process *value) {
    uint8_t bytes[WG_STATE_MAX_KEY];
    struct wg_bytes latest = wg_process_key(bytes, value->bpmn_process_id, 0);
    struct wg_process_row row;
    if (!wg_row_remove(state, WG_CF_PROCESS, value->process_definition_key) ||
        !wg_process_get(state, value->bpmn_process_id, 0, &row)) {
        return WG_CORRUPT;
    }
    for (int64_t version = row.version; version > 0; version--) {
        if (wg_process_get(state, value->bpmn_process_id, version, &row) &&
            wg_process_exists(state, row.key)) {
            wg_state_put(state, WG_CF_PROCESS_BY_ID, latest, wg_bytes_of(&row, sizeof row));
            return WG_OK;
        }
    }
    wg_state_remove(state, WG_CF_PROCESS_BY_ID, latest);
    return WG_OK;
}
