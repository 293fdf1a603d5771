/* Seam: the file that says that a data directory holds half a restore (engine/backup writes and
 * removes it, engine/partition starts no broker beside it). */
#ifndef WG_SEAMS_RESTORE_MARKER_H
#define WG_SEAMS_RESTORE_MARKER_H

#include "waggle/env.h"

#define WG_RESTORE_MARKER "restore-unfinished"

static inline bool wg_restore_is_unfinished(struct wg_env *env) {
    wg_file file;
    bool found = env->disk_ops->open(env->disk, WG_RESTORE_MARKER, false, &file) == WG_OK;
    if (found) {
        env->disk_ops->close(env->disk, file);
    }
    return found;
}

#endif
