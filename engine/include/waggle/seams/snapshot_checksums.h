/* A broker reads the checksum file of a snapshot more strictly than a restore, which must also
 * accept Zeebe's files and therefore ignores comments. */
#ifndef WG_SEAMS_SNAPSHOT_CHECKSUMS_H
#define WG_SEAMS_SNAPSHOT_CHECKSUMS_H

#include "waggle/base/paths.h"

/* CORRUPT: a broker would reject the checksum file at `path`. */
WG_MUST_USE wg_status wg_snapshot_check_checksum_file(struct wg_env *env, const char *path);

#endif
