/* Finds by experiment the record that a failure needs, and then the field of that record. */
#ifndef SIM_KIT_FINDINGS_CULPRIT_H
#define SIM_KIT_FINDINGS_CULPRIT_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"

/* All-zero: none was found. */
struct kit_culprit {
    char *record, *field, *value; /* as in struct wg_evidence */
};

struct kit_experimenter {
    void *ctx;
    /* Withholds the records after `last_position`, unless that is 0. The verdict is WG_ERROR if the
     * run could not be made, for example because the budget is spent. */
    struct wg_run_result (*run)(void *ctx, const struct sim_scenario *scenario,
                                int64_t last_position);
};

/* `failed` is a run of `scenario`. */
struct kit_culprit kit_find_culprit(struct kit_experimenter experimenter,
                                    const struct sim_scenario *scenario,
                                    const struct wg_run_result *failed);
/* Adds it to the run's evidence. */
void kit_culprit_move(struct kit_culprit *culprit, struct wg_run_result *run);
void kit_culprit_done(struct kit_culprit *culprit);

#endif
