/* The simulated cluster of one run: world, engine processes, clients, faults and judges on one
 * event queue.
 *
 * Set-up is cluster.c. What happens then begins in loop.c. Each part has its own header; state that
 * only one part needs lives there. */
#ifndef SIM_CLUSTER_CLUSTER_H
#define SIM_CLUSTER_CLUSTER_H

#include "sim/base/memory.h"
#include "sim/base/quorum.h"
#include "sim/judges/judge.h"
#include "sim/run/cluster/broker.h"
#include "sim/run/cluster/conditions.h"
#include "sim/run/cluster/held_items.h"
#include "sim/run/cluster/hooks.h"
#include "sim/run/cluster/judge_inputs.h"
#include "sim/run/cluster/listeners.h"
#include "sim/run/cluster/loop.h"
#include "sim/run/cluster/plugins.h"
#include "sim/run/cluster/run_options.h"
#include "sim/run/cluster/triggers.h"
#include "sim/run/cluster/until.h"
#include "sim/run/observers/coverage.h"
#include "sim/run/observers/exposure.h"
#include "sim/run/observers/history.h"
#include "sim/run/observers/situations.h"
#include "sim/run/workload/workload.h"
#include "sim/world/kernel/assert.h"
#include "sim/world/kernel/pool.h"
#include "sim/world/kernel/queue.h"
#include "sim/world/kernel/run_hash.h"
#include "sim/world/sim_net.h"
#include "waggle/inspect.h"

struct sim_cluster {
    /* what the run was asked for */
    const struct sim_scenario *scenario;
    const struct sim_run_options *run;
    const struct sim_cluster_hooks *hooks;
    struct sim_asserted_run asserted;
    uint32_t broker_count, partition_count;
    struct wg_partition_options *partitions; /* all; id i + 1 at [i] */
    struct wg_exporter_options *exporters;
    struct wg_partition_options *initial_partitions; /* as the brokers are configured */
    bool layout_is_outdated;                         /* a change of these was requested */
    struct wg_bytes restored_bootstraps;             /* see wg_node_restore_bootstraps */
    bool zero_costs;

    /* time, memory and chance */
    wg_time now, t0; /* t0 = the end of warm-up, when the scenario's clock starts */
    wg_time first_backup_at; /* the first scheduled one, since t0 */
    wg_time chaos_ended_at; /* 0 until then */
    uint32_t phase;  /* enum sim_phase */
    struct sim_queue *queue;
    struct sim_pool *pool;
    struct wg_cold *cold; /* NULL = spilling is off */
    struct wg_recent_rows recent_rows;
    struct sim_choices *choices;

    /* the world and who lives in it */
    struct sim_net *net;
    struct sim_broker **brokers; /* of each node the newest process */
    struct sim_actors actors;
    wg_index *committed;   /* by partition - 1: the highest commit index that anybody claimed */
    struct sim_plugin_port *port;
    struct sim_plugins plugins;
    struct sim_workload *workload;
    struct sim_client_view *client_view;
    struct sim_operator *operator;
    struct sim_store *store; /* of backups; NULL = the scenario has none */
    struct sim_services *services; /* NULL = there is neither a service nor a real sink */
    struct real_sink *real_sink;
    bool restoring;          /* the operator fills new disks; no broker runs */

    struct sim_fault_plan *faults;
    struct sim_fault_ports *fault_ports;
    struct sim_active_fault *active; /* those that hold, in order of beginning */
    uint32_t active_count, active_capacity;
    struct sim_felt felt;
    wg_time work_planned_until; /* no actor step that a fault may have slowed ends later */
    struct sim_command_failures *command_failures;
    struct sim_held_items held;
    struct sim_segment_ends *segment_ends; /* NULL = segments end only when they are full */

    /* who hears of what happens */
    struct sim_judges *judges;
    bool ordinary; /* nobody traces or retells the run, and judges may hear all of it */
    struct sim_judge_inputs judge_inputs;
    struct sim_triggers triggers;
    struct sim_run_hash hash, claim_hash;
    struct sim_timeline *timeline; /* NULL = not asked for */
    struct sim_story *story;       /* same */
    struct sim_history *history;   /* same */
    struct sim_coverage *coverage; /* same */
    struct sim_exposure *exposure; /* same */
    struct sim_named_trace *named_trace; /* same */
    struct sim_situations *situations;
    uint64_t quirks_reached[WG_ZEEBE_VERSION_COUNT]; /* by brokers of each version */
    struct sim_delays *delays;
    struct sim_log_sizes *log_sizes;
    struct sim_usage *usage;
    struct sim_availability *availability;
    struct sim_incident_marks *incident_marks;
    struct sim_scenario_end *scenario_end; /* NULL until the figures are taken */

    /* what the run driver and the result ask for */
    struct sim_until until;
    bool check_due;    /* SIM_ITEM_CHECK came */
    bool visited;      /* chaos goes on while requests come from outside */
    bool failed_start; /* a broker's startup validation failed, or the run cannot go on */
    bool bad_input;    /* because of what the user gave: not our bug */
    char error[512];
    uint64_t events, steps, claims;
    bool is_out_of_work; /* the run was stopped at `maxWork` */
    uint64_t ended[4]; /* processes, by enum sim_end */
    wg_time skipped;   /* by advancing all clocks to long timers */
    uint64_t assertions; /* of the engine that did not hold and were only reported */
};

struct sim_cluster *sim_cluster_new(const struct sim_run_options *run,
                                    const struct sim_cluster_hooks *hooks);
void sim_cluster_free(struct sim_cluster *c);
/* A deterministic measure of the run's cost. One event can replay many batches, each of which the
 * engine reports. */
static inline uint64_t sim_cluster_work(const struct sim_cluster *c) {
    return c->events + c->claims;
}
static inline void sim_cluster_plan_work(struct sim_cluster *c, wg_time cost) {
    wg_time end = c->now + cost;
    c->work_planned_until = end > c->work_planned_until ? end : c->work_planned_until;
}
/* The members that are among these brokers, as a set of sim/base/quorum.h. */
static inline uint32_t sim_members_among(const struct wg_partition_options *partition,
                                         struct sim_node_set nodes) {
    uint32_t set = 0;
    for (uint32_t m = 0; m < partition->member_count; m++) {
        set |= (uint32_t)sim_nodes_has(&nodes, partition->members[m]) << m;
    }
    return set;
}
/* Those that exist; the others are spare. */
static inline uint32_t sim_cluster_partitions(const struct sim_cluster *c) {
    uint32_t count = c->partition_count;
    while (c->partitions[count - 1].member_count == 0) {
        count--;
    }
    return count;
}
int64_t sim_cluster_wall_ms(const struct sim_cluster *c);
/* Bits of wg_quirk_bit that are on, by name or by behaviour. */
uint64_t sim_cluster_quirks(const struct sim_cluster *c);
/* Whether the scenario has named the version of the gateway, in `cluster` or in an upgrade. */
bool sim_cluster_has_version(const struct sim_cluster *c);
/* Whether requests about backups are answered as Zeebe's page on them shows. */
bool sim_cluster_documents_backups(const struct sim_cluster *c);
/* The broker that leads `partition` by its own word with the highest term; WG_NODE_NONE =
 * nobody. */
wg_node_id sim_cluster_leader(const struct sim_cluster *c, wg_partition_id partition);

#endif
