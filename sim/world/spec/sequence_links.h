/* Which faults and steps wait for which (docs/reference/sequences.md). */
#ifndef SIM_SPEC_SEQUENCE_LINKS_H
#define SIM_SPEC_SEQUENCE_LINKS_H

#include "sim/world/spec/scenario.h"

/* A fault or a step. */
struct sim_entry {
    bool is_step;
    uint32_t index;
};

/* The entry above it comes before the one of the other list. */
struct sim_predecessors {
    struct sim_entry all[2];
    uint32_t count;
};

/* Leaves out an entry that does not exist. */
struct sim_predecessors sim_predecessors_of(const struct sim_scenario *scenario,
                                            struct sim_entry entry);
/* Call it before that step is removed. Whatever still waits for it gets its time instead, unless it
 * has another predecessor. */
void sim_unlink_step(struct sim_scenario *scenario, uint32_t index);

#endif
