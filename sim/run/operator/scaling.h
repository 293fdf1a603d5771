/* Changes of brokers, replicas and partitions, as the operator requests and observes them. */
#ifndef SIM_OPERATOR_SCALING_H
#define SIM_OPERATOR_SCALING_H

#include "reports/verdict/warnings.h"
#include "sim/base/text.h"
#include "sim/run/operator/parts.h"
#include "waggle/cluster_change.h"

struct sim_scaling_broker {
    uint64_t revision; /* of the topology that it has, or had when it went down */
    uint64_t version;  /* how often an operation has changed it */
    int64_t updated_ms;
    struct wg_cluster_goal goal; /* of the last request that it was sent */
    uint32_t step;               /* that sent that */
    uint64_t incarnation;        /* of the process that got it */
    uint32_t unanswered;         /* requests to that process, also those that have timed out */
};

/* Only a cluster that can change has one. */
struct sim_scaling {
    struct wg_cluster_state newest; /* that any broker has */
    struct wg_cluster_state start;  /* of the change in progress; else it has no goal */
    uint64_t last_id;               /* of the last change that has completed */
    struct sim_scaling_broker brokers[WG_CHANGE_MAX_BROKERS];
    uint32_t step; /* whose request waits for the coordinator, or SIM_NO_STEP */
    wg_node_id asked; /* the broker that has its request */
    json_t *plan; /* its response, if the coordinator accepts */
    struct text bootstraps[WG_CHANGE_MAX_PARTITIONS + 1]; /* by partition count, for restores */
    struct sim_change_costs *costs;
    struct sim_failback *failback;
    struct wg_warnings warnings;
};

/* --- scaling.c. All of these can be called for any cluster. ----------------------------------- */
struct sim_scaling *sim_scaling_new(const struct sim_cluster *c);
void sim_scaling_free(struct sim_scaling *scaling);
/* PATCH /cluster and POST /cluster/brokers */
void sim_route_change_cluster(struct sim_cluster *c, uint32_t step);
/* The coordinator has responded to that step, or never will (WG_CLOSED). */
void sim_scaling_replied(struct sim_cluster *c, uint32_t step, wg_status status);
/* WG_EFFECT_ADMIN_REPLY to a change of the cluster. The step may have timed out. */
void sim_scaling_broker_replied(struct sim_cluster *c, const struct sim_broker *broker,
                                wg_status status);
/* WG_EFFECT_TOPOLOGY */
void sim_scaling_observe(struct sim_cluster *c, const struct sim_broker *broker);
/* All disks were replaced, so the configured brokers have that many partitions. */
void sim_scaling_reset(struct sim_cluster *c, uint32_t partitions);
/* The members that a partition then has. */
struct wg_partition_options sim_restored_members(const struct sim_cluster *c, wg_partition_id p);
/* Whether a change is in progress or waits at another broker, or the coordinator has yet to learn
 * of one. */
bool sim_scaling_is_busy(const struct sim_cluster *c);
/* The broker that takes requests for the whole cluster. It may be down. */
struct sim_broker *sim_coordinator(const struct sim_cluster *c);
/* As the coordinator has it, or else as the operator last saw it. Members must be able to change.
 */
const struct wg_cluster_state *sim_known_topology(const struct sim_cluster *c);
struct wg_management_cluster sim_known_cluster(const struct sim_cluster *c);

/* --- plan_json.c. `node` supplies the exporters' settings. ------------------------------------ */
json_t *sim_brokers_json(const struct wg_node *node, const struct wg_management_cluster *cluster);
json_t *sim_state_json(const struct sim_cluster *c, const struct wg_node *node,
                       const struct wg_cluster_state *state);
/* The operations of the change in `state`, at most `most`. It advances past them. */
json_t *sim_operations_json(struct wg_cluster_state *state, uint32_t most);

/* --- change_costs.c --------------------------------------------------------------------------- */
struct sim_change_costs *sim_change_costs_new(void);
void sim_change_costs_free(struct sim_change_costs *costs);
void sim_change_costs_begin(struct sim_cluster *c, uint32_t step, uint32_t operations,
                            const struct wg_cluster_state *planned);
void sim_change_costs_end(struct sim_cluster *c, bool completed);
void sim_change_costs_measure(struct sim_cluster *c);
/* After a failback, both regions have the same documents. */
void sim_change_costs_note_equal_sinks(struct sim_cluster *c);
void sim_change_costs_fill(struct sim_cluster *c, struct wg_run_result *result);

#endif
