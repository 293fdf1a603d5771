/* Cuts a log of a backup behind its checkpoint. A backup holds all segments as they were, so also
 * what was written after the checkpoint, and perhaps never committed. */
#ifndef WG_BACKUP_LOG_CUT_H
#define WG_BACKUP_LOG_CUT_H

#include "waggle/env.h"

struct wg_log_cut {
    wg_index first, last; /* what is left; last = the entry of the checkpoint */
    uint64_t segment, end; /* the number of the last segment, and the offset after that entry */
};

/* `segments`: paths on env->disk in the order of their numbers. The entry that holds `position`,
 * and nothing else, becomes the last one; later segments are deleted. NOT_FOUND: the log ends
 * before it; INVALID: the position lies within an entry; CORRUPT: the log cannot be read up to
 * there; IO, NO_SPACE. After an error the log is worthless. */
WG_MUST_USE wg_status wg_log_cut(struct wg_env *env, const char *const *segments, uint32_t count,
                                 wg_position position, struct wg_log_cut *ret_cut);

/* Continues the log in `folder`, which ends as `cut` says, with the entries of a later backup up to
 * `position`. Its `segments` may come from another broker, and so have other boundaries. Errors as
 * above, and GAP if they begin too late. Unless the disk has failed, `cut` stays valid. */
WG_MUST_USE wg_status wg_log_extend(struct wg_env *env, const char *folder,
                                    const char *const *segments, uint32_t count,
                                    wg_position position, struct wg_log_cut *cut);

#endif
