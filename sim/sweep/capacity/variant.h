/* Variants of the user's scenario: the same cluster, backups and exporters under a constant load,
 * with production costs and without the scenario's own faults, steps and expectations. */
#ifndef SIM_CAPACITY_VARIANT_H
#define SIM_CAPACITY_VARIANT_H

#include "sim/world/spec/scenario.h"

#define CAPACITY_EXACT "exact" /* the suffix of the exact run, whose name determines its seed */

/* `scenario` borrows from the original and points into this struct, which must not be moved. */
struct capacity_variant {
    struct sim_scenario scenario;
    struct sim_fault_options fault;
    struct sim_step_options steps[2];
};

/* The load is that of the workloads which overlap at the busiest time, each at its highest rate,
 * with bursts spread evenly. `suffix` is appended to the name. */
void capacity_variant_init(struct capacity_variant *variant, const struct sim_scenario *original,
                           const char *suffix);
void capacity_variant_done(struct capacity_variant *variant);

/* Instances per second; 0 if it depends on clients that wait for their responses. */
double capacity_variant_rate(const struct capacity_variant *variant);
/* Lets the load run until then, multiplied by `factor`. */
void capacity_variant_load(struct capacity_variant *variant, wg_time until, double factor);
/* At most two. */
void capacity_variant_step(struct capacity_variant *variant, wg_time at, enum wg_admin_kind action);
/* An outage that stops all exporters: of their services, or else of their export calls. */
void capacity_variant_outage(struct capacity_variant *variant, bool has_service, wg_time at,
                             wg_time duration);
/* Writes it and its BPMN files. `heading` is made of comment lines. False with errno set. */
bool capacity_variant_write(const struct capacity_variant *variant, const char *heading,
                            const char *path);

/* Not faults that only slow a sink down, or that reject only some requests or documents. */
bool capacity_is_outage(const struct sim_fault_options *fault);
/* The longest outage of a sink or pause of exporting in the scenario; 0 if it has none. */
wg_time capacity_outage_of(const struct sim_scenario *scenario);
/* Whether its steps pause exporting, and do not resume it. */
bool capacity_stays_paused(const struct sim_scenario *scenario);
/* Removes the doubts about the size of the volume if an option has set it. */
void capacity_drop_resolved_caveats(struct sim_scenario *scenario);

#endif
