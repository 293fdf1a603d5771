/* What the header of a recording, answers.bin or choices.txt, means for its replay. In each
 * function, either path may be NULL. */
#ifndef SIM_SWEEP_RECORDING_HEADER_H
#define SIM_SWEEP_RECORDING_HEADER_H

#include "sim/base/text.h"
#include "sim/world/spec/scenario.h"

#define CLI_CHOICES_FORMAT " format 3 release "

/* Adds an override, with a note, if the recorded run had the defaults of an earlier release than
 * the scenario's file names. */
void cli_use_recorded_defaults(const char *answers_path, const char *choices_path,
                               const char *scenario_path, struct text *overrides);
/* Makes the loaded scenario run as it did when it was recorded. */
void cli_use_recorded_behaviour(const char *answers_path, const char *choices_path,
                                struct sim_scenario *scenario);

#endif
