/* See sequence_links.h. */
#include "sim/world/spec/sequence_links.h"

/* `other` counts from 1, in a list of `other_count` entries. */
static struct sim_predecessors links_of(struct sim_entry entry, uint32_t milestone, uint32_t other,
                                        uint32_t other_count) {
    struct sim_predecessors links = {};
    if (milestone != SIM_UNRELATED && entry.index > 0) {
        links.all[links.count++] = (struct sim_entry){entry.is_step, entry.index - 1};
    }
    if (other > 0 && other <= other_count) {
        links.all[links.count++] = (struct sim_entry){!entry.is_step, other - 1};
    }
    return links;
}

struct sim_predecessors sim_predecessors_of(const struct sim_scenario *scenario,
                                            struct sim_entry entry) {
    if (entry.is_step) {
        const struct sim_step_options *step = &scenario->steps[entry.index];
        return step->follows
                   ? links_of(entry, step->milestone, step->after_fault, scenario->fault_count)
                   : (struct sim_predecessors){};
    }
    const struct sim_fault_options *fault = &scenario->faults[entry.index];
    return fault->trigger == SIM_AFTER_PREVIOUS
               ? links_of(entry, fault->milestone, fault->after_step, scenario->step_count)
               : (struct sim_predecessors){};
}

/* A step that follows it takes its place in the sequence. */
static void unlink_next(const struct sim_step_options *step, struct sim_step_options *next) {
    if (!next->follows || next->milestone == SIM_UNRELATED) {
        return;
    }
    if (step->follows && next->after_fault == 0) {
        next->after_fault = step->after_fault;
    }
    if (!step->follows || step->milestone == SIM_UNRELATED) {
        next->milestone = SIM_UNRELATED;
        next->follows = next->after_fault > 0;
        next->at = step->at + next->delay;
    }
}

void sim_unlink_step(struct sim_scenario *scenario, uint32_t index) {
    struct sim_step_options *step = &scenario->steps[index];
    if (index + 1 < scenario->step_count) {
        unlink_next(step, step + 1);
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct sim_fault_options *fault = &scenario->faults[i];
        if (fault->after_step > index + 1) {
            fault->after_step--;
        } else if (fault->after_step == index + 1 && fault->trigger == SIM_AFTER_PREVIOUS) {
            fault->after_step = 0;
            if (sim_predecessors_of(scenario, (struct sim_entry){false, i}).count == 0) {
                fault->trigger = SIM_AT;
                fault->at = step->at + fault->delay;
            }
        }
    }
}
