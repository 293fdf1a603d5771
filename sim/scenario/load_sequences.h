/* When faults and steps start: `at` or `after`, and the sequences that `after.previous` forms. */
#ifndef SIM_SCENARIO_LOAD_SEQUENCES_H
#define SIM_SCENARIO_LOAD_SEQUENCES_H

#include "sim/scenario/loader.h"

/* In the order of enum sim_milestone. */
extern const struct sim_words sim_milestone_words;

/* The entry must have exactly one of `at` and `after`. `example` shows the second. */
void sim_check_start(struct sim_loader *loader, const struct sim_yaml_node *entry,
                     const char *example);
/* Estimates the `at` of the entries of sequences. Returns whether all got one. */
bool sim_estimate_starts(struct sim_scenario *scenario);
/* When both lists have been read: checks their sequences, and makes those estimates. */
void sim_check_sequences(struct sim_loader *loader, const struct sim_yaml_node *root);
/* Whether step `later` comes after step `earlier` in one sequence. */
bool sim_step_follows(const struct sim_scenario *scenario, uint32_t later, uint32_t earlier);

#endif
