/* What editors, word processors and web pages do to the characters of a scenario. */
#ifndef SIM_SCENARIO_YAML_CHARACTERS_H
#define SIM_SCENARIO_YAML_CHARACTERS_H

#include "sim/scenario/diagnostics.h"

/* If a character that only looks like YAML stands in the line of a syntax error, or in the one
 * before, the error is made to name it and its place. */
void sim_yaml_blame_character(const struct sim_diagnostics *diagnostics,
                              struct sim_diagnostic *error);

/* Errors about a key or value with such a character in it get a help that names it. */
void sim_yaml_explain_characters(struct sim_diagnostics *diagnostics);

#endif
