/* Whether the sink's state is the same after any part of the log. */
#ifndef SIM_STORAGE_CHECKS_CHECKS_CONSTANT_STATE_H
#define SIM_STORAGE_CHECKS_CHECKS_CONSTANT_STATE_H

#include "sim/storage_checks/checks/roles.h"

/* The study's plain reference run has a result. */
bool sim_state_is_constant(struct sim_study *study);

#endif
