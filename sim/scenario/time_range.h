/* The key `at` of faults and steps: a time, or a range such as `30s..90s`. */
#ifndef SIM_SCENARIO_TIME_RANGE_H
#define SIM_SCENARIO_TIME_RANGE_H

#include "sim/scenario/loader.h"

#include <stdio.h>

/* Fills the member `at` that the field names, and `at_range`, which follows it. */
SIM_READER(sim_read_time_range);
/* `at` points to the first of these two members. */
void sim_write_time_range(const wg_time *at, FILE *out);
/* false if the text is neither a time nor a range. */
bool sim_parse_time_range(const char *text, wg_time *ret_at, wg_time *ret_range);

#endif
