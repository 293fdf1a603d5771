/* Whether two process instances are equal enough to be stored alike, and the experiment that makes
 * them so. `one` and `model` are the indexes of an event of each. */
#ifndef SIM_STORAGE_CHECKS_TWINS_H
#define SIM_STORAGE_CHECKS_TWINS_H

#include "sim/exporter_host/storage_checks/subject.h"

/* The caller sets `feed`, and zeroes the rest. */
struct sim_twins {
    const struct sim_feed *feed;
    json_t *records; /* an array, as the feed; filled when it is first needed */
    json_t *shapes;  /* for each instance, the set of the fields that have a value */
};

/* Whether the instance of `one` has a value wherever that of `model` has. */
bool sim_twins_has_shape(struct sim_twins *twins, size_t one, size_t model);
/* Exports the feed with the values of the instance of `model` in that of `one`, except for keys and
 * times. Returns the reference run. */
const struct sim_reference *sim_twins_run(struct sim_twins *twins, struct sim_subject *subject,
                                          size_t one, size_t model);
void sim_twins_done(struct sim_twins *twins);

#endif
