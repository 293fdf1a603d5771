/* Checkpoints: C CHECKPOINT CREATE -> E CREATED, or IGNORED if there is one with that id or a
 * higher one. Where a CREATE stands that makes a checkpoint is the cut through this partition: its
 * backup is the log up to there. Always: ids only grow; what is asked for with an old id tells the
 * latest.
 *
 * With continuous backups, C CONFIRM_BACKUP -> E CONFIRMED_BACKUP tells all replicas that the log
 * up to a checkpoint is in the store. */
#include "processing/checkpoint.h"

#include "processing/step.h"
#include "seams/backup_row.h"

#include <string.h>

#define CHECKPOINT_KEY "checkpoint"

struct wg_checkpoint wg_checkpoint_get(const struct wg_state *state) {
    struct wg_checkpoint latest = {-1, WG_POSITION_NONE};
    struct wg_bytes row;
    if (wg_state_get(state, WG_CF_META, wg_bytes_str(CHECKPOINT_KEY), &row) &&
        row.len == sizeof latest) {
        memcpy(&latest, row.ptr, sizeof latest);
    }
    return latest;
}

wg_status wg_apply_checkpoint(struct wg_state *state, uint8_t intent,
                              const struct wg_value_checkpoint *value) {
    struct wg_checkpoint latest = {value->id, value->position};
    if (intent == WG_CHECKPOINT_CONFIRMED_BACKUP) {
        wg_backup_row_raise(state, value->position);
        return WG_OK;
    }
    if (intent == WG_CHECKPOINT_CREATED) {
        wg_state_put(state, WG_CF_META, wg_bytes_str(CHECKPOINT_KEY),
                     wg_bytes_of(&latest, sizeof latest));
    }
    return intent == WG_CHECKPOINT_CREATED || intent == WG_CHECKPOINT_IGNORED ? WG_OK
                                                                             : WG_UNSUPPORTED;
}

wg_status wg_handle_checkpoint_create(struct wg_step *step) {
    struct wg_value_checkpoint value;
    const struct wg_record *command = step->command;
    struct wg_checkpoint latest = wg_checkpoint_get(step->state);
    wg_status status = wg_value_decode(WG_VT_CHECKPOINT, command->value, &value);
    if (status != WG_OK) {
        return status;
    }
    bool is_new = value.id > latest.id;
    value.id = is_new ? value.id : latest.id;
    value.position = is_new ? command->position : latest.position;
    return wg_step_answer(step, command->key, WG_VT_CHECKPOINT,
                          is_new ? WG_CHECKPOINT_CREATED : WG_CHECKPOINT_IGNORED, &value);
}

wg_status wg_handle_checkpoint_confirm(struct wg_step *step) {
    struct wg_value_checkpoint value;
    wg_status status = wg_value_decode(WG_VT_CHECKPOINT, step->command->value, &value);
    if (status != WG_OK) {
        return status;
    }
    return wg_step_answer(step, step->command->key, WG_VT_CHECKPOINT,
                          WG_CHECKPOINT_CONFIRMED_BACKUP, &value);
}
