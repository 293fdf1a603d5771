/* Writes stored histories (history_file.h). Both functions return an exit code, after a message. */
#ifndef SIM_KIT_BASELINES_HISTORY_H
#define SIM_KIT_BASELINES_HISTORY_H

#include "sim/kit/target/command.h"

/* From real journals and dumps. `inputs` ends with NULL. */
int kit_import_history(const char *const *inputs, const char *path);
/* From a short simulated run, with the target's own workload if it has one. */
int kit_simulate_history(const struct kit_command *command, const char *path);

/* The records of that run, without a file. false after a message. */
typedef void kit_history_visitor(void *ctx, const struct wg_record *record,
                                 wg_partition_id partition);
bool kit_visit_simulated_history(const struct kit_command *command, kit_history_visitor *visit,
                                 void *ctx);

#endif
