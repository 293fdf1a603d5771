/* Reads the compressed files of backups on S3: zstd, gz and deflate. */
#ifndef SIM_STORE_UNPACK_H
#define SIM_STORE_UNPACK_H

#include "waggle/backup/backup_task.h"

extern const struct wg_unpack_ops store_unpack;

#endif
