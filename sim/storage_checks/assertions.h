/* Runs `sink.assert` (docs/reference/sink-checks.md). */
#ifndef SIM_STORAGE_CHECKS_ASSERTIONS_H
#define SIM_STORAGE_CHECKS_ASSERTIONS_H

#include "sim/storage_checks/subject.h"

/* Before any reference run. Adds findings, or does nothing if `records` is NULL. false: the command
 * is at fault, and `message` says how. */
bool sim_run_assertions(const struct sim_subject *subject, const struct sim_feed *records,
                        char *message, size_t size);

#endif
