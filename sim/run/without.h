/* A run that repeats an earlier one without one fault, one step, one kind of fault that the
 * nemesis drew, or all of them. Everything else keeps its moment, and the load its end. */
#ifndef SIM_RUN_WITHOUT_H
#define SIM_RUN_WITHOUT_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"

enum sim_omitted {
    SIM_OMIT_FAULT,
    SIM_OMIT_STEP,
    SIM_OMIT_DRAWN_KIND,
    SIM_OMIT_ALL,
    SIM_OMIT_SETTINGS /* the scenario lacks them already; only the nemesis and the load are kept */
};

struct sim_without {
    enum sim_omitted what;
    uint32_t index; /* in the scenario's list, or the kind of fault */
    const struct wg_run_result *original;
    const struct sim_fault_options *drawn; /* by the nemesis in that run, in order */
    uint32_t drawn_count;
};

/* When it first acted in the original run; -1 if it never did. */
wg_time sim_without_start(const struct sim_without *without);
/* Changes a result of sim_fixed_copy, which then also owns its `expects`. */
void sim_omit(struct sim_scenario *fixed, const struct sim_without *without);

#endif
