/* What judges are told of the elements of general processes. Texts are borrowed. */
#ifndef SIM_JUDGES_ELEMENTS_H
#define SIM_JUDGES_ELEMENTS_H

#include "waggle/record.h"

struct sim_judge_mapping {
    bool output;
    struct wg_bytes target; /* the variable */
    struct wg_bytes
        copies; /* the variable that it becomes equal to; empty = it is not that simple */
};

enum sim_judge_entry {
    SIM_ENTERED_BY_EVENT,
    SIM_ENTERED_BY_ONE,
    SIM_ENTERED_BY_SOME,
    SIM_ENTERED_BY_ALL
};

struct sim_judge_element {
    struct wg_bytes process, id;
    bool body, calls;
    enum sim_judge_entry entry;                         /* which of its flows it needs */
    const struct sim_judge_element *leads_to;           /* of a flow or link */
    const struct sim_judge_element *first_in, *next_in; /* the flows and links into an element */
    bool interrupts;                                    /* all else in its scope */
    bool keeps_parent, keeps_child;                     /* of a call: their variables */
    struct sim_judge_mapping *mappings;
    uint32_t mapping_count;
};

#endif
