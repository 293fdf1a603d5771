/* When faults and steps start: `at` or `after`, and the sequences that `after.previous` forms. */
#ifndef SIM_SCENARIO_LOAD_SEQUENCES_H
#define SIM_SCENARIO_LOAD_SEQUENCES_H

#include "sim/scenario/loader.h"

/* In the order of enum sim_milestone. */
extern const struct sim_words sim_milestone_words;

/* The entry must have exactly one of `at` and `after`. `example` shows the second. */
void sim_check_start(struct sim_loader *loader, const struct sim_yaml_node *entry,
                     const char *example);
/* Check the sequences of a list that has been read, and estimate the `at` of their entries. */
void sim_link_faults(struct sim_loader *loader, const struct sim_yaml_node *list);
void sim_link_steps(struct sim_loader *loader, const struct sim_yaml_node *list);
/* Whether step `later` comes after step `earlier` in one sequence. */
bool sim_step_follows(const struct sim_scenario *scenario, uint32_t later, uint32_t earlier);

#endif
