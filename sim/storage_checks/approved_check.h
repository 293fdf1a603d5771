/* Checks `sink.history` and `sink.approved`. A run never writes to the approved folder. */
#ifndef SIM_STORAGE_CHECKS_APPROVED_CHECK_H
#define SIM_STORAGE_CHECKS_APPROVED_CHECK_H

#include "sim/storage_checks/subject.h"

/* These take the run's folder and the exporter. */
#define SIM_DIFFERENCES_FILE "%s/differences-%s.txt"
#define SIM_PROPOSAL_FILE "%s/unapproved-%s.txt" /* if the folder has records, but no state */

/* Replaces the sink's contents, and adds findings. `output_dir` may be NULL. false: a file or the
 * scenario is at fault, and `message` says why. */
bool sim_check_stored_histories(const struct sim_subject *subject, const char *output_dir,
                                char *message, size_t size);

#endif
