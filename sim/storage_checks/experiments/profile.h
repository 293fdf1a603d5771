/* An exporter's profile: what runs on a fixed log show about it. Each part is learned by the first
 * run of a command that needs it, and never changes. No part depends on that run's own records or
 * faults, so no verdict depends on the order of runs. */
#ifndef SIM_STORAGE_CHECKS_PROFILE_H
#define SIM_STORAGE_CHECKS_PROFILE_H

#include "sim/storage_checks/subject.h"

struct sim_profile_part {
    const char *name;
    /* Returns an object. Findings that it adds to `subject` are discarded. */
    json_t *(*learn)(struct sim_subject *subject, const struct sim_feed *log, void *ctx);
    void *ctx;
};

/* A part with this member blames the exporter, so a confirmation learns it in new processes. */
#define SIM_PROFILE_BLAMES "blames"

/* A new reference, or NULL if the exporter has no profile. Learning overwrites the run's sink. */
json_t *sim_profile_get(const struct sim_subject *subject, struct sim_profile_part part);
/* From now on, runs in new processes use nothing that was learned in reused ones. */
void sim_profile_distrust_reuse(void);

#endif
