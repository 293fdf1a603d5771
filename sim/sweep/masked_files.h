/* Masks secrets in files that an exporter has written. */
#ifndef SIM_SWEEP_MASKED_FILES_H
#define SIM_SWEEP_MASKED_FILES_H

#include "sim/os/secrets/secrets.h"

#include <time.h>

/* Masks a file, or all files below a folder, that changed at `since` or later. It follows no link,
 * and deletes a file that it cannot mask. Nothing may be writing there. */
void sim_secrets_mask_files(const struct sim_secrets *secrets, const char *path, time_t since);

#endif
