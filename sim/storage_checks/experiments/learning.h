/* Gives an exporter's sink its model (docs/reference/sink-checks.md). */
#ifndef SIM_STORAGE_CHECKS_LEARNING_H
#define SIM_STORAGE_CHECKS_LEARNING_H

#include "sim/storage_checks/subject.h"

/* Before the run: sets `subject->model`, and adds its findings. The first run of a command learns
 * it, from repetitions of the records in `originals`. false: `message` says what is wrong with the
 * scenario. */
bool sim_provide_model(struct sim_subject *subject, const struct sim_offered *originals,
                       char *message, size_t size);

#endif
