/* What happens is told here once; everybody who wants to know hears of it. */
#ifndef SIM_CLUSTER_LISTENERS_H
#define SIM_CLUSTER_LISTENERS_H

#include "sim/world/facts.h"
#include "waggle/trace.h"

struct sim_broker;
struct sim_cluster;

/* A bit for each kind that goes to the judges without asking who else might want it. */
struct sim_only_judges {
    uint64_t facts, claims;
};

/* When all who listen have been made. */
void sim_listeners_init(struct sim_cluster *c);
/* For the rest of the run: of a second process, or of a restore, judges must not hear all. */
void sim_listeners_hear_all(struct sim_cluster *c);

/* Something that the simulated world saw; `ctx` = the cluster. It is dated now. */
void sim_cluster_fact(void *ctx, const struct sim_fact *fact);
/* Something that an engine says of itself. */
void sim_cluster_claim(struct sim_cluster *c, const struct sim_broker *from,
                       const struct wg_claim *claim);

#endif
