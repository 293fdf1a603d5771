/* Reference runs that differ in one respect, and what they show about the sink. */
#ifndef SIM_STORAGE_CHECKS_VARIANTS_H
#define SIM_STORAGE_CHECKS_VARIANTS_H

#include "sim/exporter_host/storage_checks/mask.h"
#include "sim/exporter_host/storage_checks/reference.h"

/* The comparison of one run. The caller sets the first three members, and zeroes the rest. */
struct sim_state_study {
    struct sim_subject *subject;
    const struct sim_feed *feed;
    struct sim_mask mask;
    struct sim_rowset state; /* after the run */
    const struct sim_reference *plain;
    const char *error; /* in the scenario, or NULL */
};

/* NULL if that run has no result, which is then reported. */
const struct sim_reference *sim_study_run(struct sim_state_study *study,
                                          enum sim_reference_variant variant);
struct sim_difference sim_study_compare(struct sim_state_study *study);
bool sim_study_matches(struct sim_state_study *study);

/* These need `plain`. If they return false, they have added a violation, or the reason why the
 * state is not checked. */

/* Extends the mask for as long as the run differs from `plain`. */
bool sim_study_variations(struct sim_state_study *study);
/* Makes the comparison that the scenario's `contract` asks for, if any. */
bool sim_study_contract(struct sim_state_study *study);
bool sim_study_collisions(struct sim_state_study *study);
/* If the plain run has left nothing: returns false after showing that a wrong expiry is why. */
bool sim_study_expiry(struct sim_state_study *study);

/* The run that the scenario's `contract` compares with the plain one; PLAIN = none. */
enum sim_reference_variant sim_requested_variant(const struct sim_subject *subject);
/* For an exporter whose state is not visible: compares what `contents` lists after those runs. */
void sim_compare_listings(struct sim_subject *subject, const struct sim_feed *feed);

#endif
