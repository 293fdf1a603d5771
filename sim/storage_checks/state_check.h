/* Compares the state of a sink after a run with that of a reference run. */
#ifndef SIM_STORAGE_CHECKS_STATE_CHECK_H
#define SIM_STORAGE_CHECKS_STATE_CHECK_H

#include "sim/storage_checks/subject.h"

struct sim_judges;

struct sim_state_check {
    const struct sim_feed *offered; /* every record that the exporter got */
    const struct sim_feed *settled; /* those that it also acknowledged */
    const char *output_dir;         /* for the file with the differing lines, or NULL */
    const struct sim_feed *asserted; /* for `sink.assert`, once the state has been read; or NULL */
    struct sim_subject *old_build;   /* that wrote to the sink before an upgrade, or NULL */
    const struct sim_judges *judges;
    bool has_whole_history;
};

/* Adds findings. false: the scenario is at fault, and `message` says why. */
bool sim_check_state(struct sim_subject *subject, const struct sim_state_check *check,
                     char *message, size_t size);
/* The same for an exporter whose `contents` lacks acknowledged records: excuses those of `feed`
 * that it omits by design. */
bool sim_check_selection(struct sim_subject *subject, const struct sim_judges *judges,
                         const struct sim_feed *feed, char *message, size_t size);
/* Before any reference run: excuses the records that a cap has removed. Returns the newer ones; the
 * caller frees `records`. */
struct sim_feed sim_excuse_capped(struct sim_subject *subject, const struct sim_judges *judges);

#endif
