/* Tells the crash model what a decoded system call does. */
#ifndef SIM_FILE_FAULTS_MODEL_UPDATES_H
#define SIM_FILE_FAULTS_MODEL_UPDATES_H

#include "sim/sinks/file_faults/crash_model.h"
#include "sim/sinks/file_faults/file_operation.h"

/* Before the call. Returns whether the model also needs its result. */
bool sim_model_before(struct sim_crash_model *model, const char *folder,
                      const struct sim_file_operation *operation);
/* After it has returned `result`, which is not negative. Takes over `replaced`, which for a rename
 * or an unlink is the result of sim_crash_model_keep, and otherwise -1. */
void sim_model_after(struct sim_crash_model *model, const struct sim_file_operation *operation,
                     int64_t result, int replaced);
/* Instead of both, if a fault makes it fail. */
void sim_model_failed(struct sim_crash_model *model, const char *folder,
                      const struct sim_file_operation *operation);

#endif
