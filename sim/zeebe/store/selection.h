/* Selects the copies of a backup from which one broker is restored, before anything is written. */
#ifndef SIM_STORE_SELECTION_H
#define SIM_STORE_SELECTION_H

#include "sim/zeebe/store/catalog.h"
#include "sim/zeebe/store/placement.h"
#include "waggle/backup/restore.h"

/* The folder in a data directory that holds `partitions/`. The segments are named after it. */
#define STORE_ROOT_UP_TO_8_9 "raft-partition"
#define STORE_ROOT_FROM_8_10 "default"

struct store_selection {
    struct wg_restore_copy *copies; /* the completed ones, by partition; to be freed */
    uint32_t count;
    const char *root;
    char unreadable[STORE_REASON_BYTES]; /* a manifest that was skipped, or "" */
};

/* UNSUPPORTED: the layout of the store or of the backup is unknown. Any other error: the backup
 * cannot be restored with this configuration. Both set catalog->reason. */
wg_status store_select(struct store_catalog *catalog, const struct store_placement *placement,
                       uint64_t id, struct store_selection *ret_selection);

#endif
