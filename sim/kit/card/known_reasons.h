/* Checks the violations that known failures name against the table of reasons. */
#ifndef SIM_KIT_KNOWN_REASONS_H
#define SIM_KIT_KNOWN_REASONS_H

#include "sim/kit/target/known_failures.h"

/* Whether Waggle can report each of them. false after a message with a suggestion. */
bool kit_known_have_reasons(const struct kit_known_failures *known);

#endif
