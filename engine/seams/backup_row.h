/* Seam: the newest backup that is known to be complete, as a row of the state. Written by
 * engine/processing, read by the snapshot director when backups are continuous. */
#ifndef WG_SEAMS_BACKUP_ROW_H
#define WG_SEAMS_BACKUP_ROW_H

#include "seams/state_store.h"

#include <string.h>

#define WG_BACKUP_ROW_KEY "backup"

/* The position of that backup's checkpoint; WG_POSITION_NONE = there is none. */
static inline wg_position wg_backup_row_get(const struct wg_state *state) {
    wg_position position = WG_POSITION_NONE;
    struct wg_bytes row;
    if (wg_state_get(state, WG_CF_META, wg_bytes_str(WG_BACKUP_ROW_KEY), &row) &&
        row.len == sizeof position) {
        memcpy(&position, row.ptr, sizeof position);
    }
    return position;
}

/* Backups may complete out of order; the row never goes back. */
static inline void wg_backup_row_raise(struct wg_state *state, wg_position position) {
    if (position > wg_backup_row_get(state)) {
        wg_state_put(state, WG_CF_META, wg_bytes_str(WG_BACKUP_ROW_KEY),
                     wg_bytes_of(&position, sizeof position));
    }
}

#endif
