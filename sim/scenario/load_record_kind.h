/* Reads `[RECORD_TYPE.]VALUE_TYPE.INTENT` into a struct sim_record_kind. */
#ifndef SIM_SCENARIO_LOAD_RECORD_KIND_H
#define SIM_SCENARIO_LOAD_RECORD_KIND_H

#include "sim/scenario/loader.h"

SIM_READER(sim_read_record_kind);

#endif
