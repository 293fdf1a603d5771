/* A plot adds load, steps and faults that are timed to fit together, for situations that
 * independent draws almost never produce. A scenario has at most one plot. */
#ifndef SIM_SWARM_PLOTS_H
#define SIM_SWARM_PLOTS_H

#include "sim/sweep/swarm/parts.h"

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
struct swarm_plot {
    uint32_t per_mille; /* of scenarios; 0 ends a table */
    /* Any of these may be NULL. `outline` changes the times and d->needs; the others add entries to
     * the open list of that name. */
    void (*outline)(struct swarm_draw *d);
    void (*workload)(struct swarm_draw *d);
    void (*steps)(struct swarm_draw *d);
    void (*faults)(struct swarm_draw *d);
    bool has_all_steps; /* no others are drawn */
};

extern const struct swarm_plot swarm_operation_plots[], swarm_rdbms_plots[];
extern const struct swarm_plot swarm_repetition_plots[];
extern const struct swarm_plot swarm_absence_plots[], swarm_quantity_plots[], swarm_change_plots[];

/* Sets d->plot, to an empty one for most scenarios. */
void swarm_draw_plot(struct swarm_draw *d);
/* Opens a step. */
void swarm_open_step(struct swarm_draw *d, uint32_t at_ms, const char *actions);
void swarm_put_step(struct swarm_draw *d, uint32_t at_ms, const char *actions);
/* Opens a workload that starts `instances` of `one-task` within that time. */
void swarm_open_load(struct swarm_draw *d, uint32_t from_s, uint32_t seconds, uint32_t instances);
/* `broker` is WG_NODE_NONE for a fault that has no target. */
void swarm_put_fault(struct swarm_draw *d, uint32_t at_ms, uint32_t for_ms, wg_node_id broker,
                     const char *faults);

#endif
