/* Capabilities that an exporter uses although its broker's version lacks them. The user is told of
 * each, and a failure that may follow from one is not simply blamed on the exporter. */
#ifndef SIM_JUDGES_MODELS_MISSING_CAPABILITIES_H
#define SIM_JUDGES_MODELS_MISSING_CAPABILITIES_H

#include "sim/judges/judge.h"

/* Handler of PLUGIN_CONTRACT. */
void judge_missing_note(struct sim_judges *b, const struct sim_fact *fact);
/* Amends the violations that have been filed. */
void judge_missing_finish(struct sim_judges *b);
void judge_missing_free(struct sim_judges *b);

#endif
