/* How the layers above the cluster take part in a run. The cluster calls faults, the operator and
 * the recorders for reports only through this table, which sim/run/assembly.c fills. */
#ifndef SIM_CLUSTER_HOOKS_H
#define SIM_CLUSTER_HOOKS_H

#include "sim/base/facts.h"
#include "sim/run/cluster/loop.h"
#include "waggle/node.h"
#include "waggle/trace.h"

struct sim_actor;
struct sim_availability;
struct sim_broker;
struct sim_delays;
struct sim_fault_action;
struct sim_incident_marks;
struct sim_log_sizes;
struct sim_operation;
struct sim_usage;

typedef void sim_item_handler(struct sim_cluster *c, const struct sim_item *item);

/* The facts that `delays_fact` gets. */
#define SIM_DELAYS_FACTS (1ULL << SIM_FACT_PLUGIN_ACK | 1ULL << SIM_FACT_SINK_DURABLE)
/* Those that `log_sizes_fact` gets. */
#define SIM_LOG_SIZES_FACTS (1ULL << SIM_FACT_DISK_RENAMED | 1ULL << SIM_FACT_BROKER_END)
/* Those that `usage_fact` gets. */
#define SIM_USAGE_FACTS                                                                            \
    (1ULL << SIM_FACT_DISK_RENAMED | 1ULL << SIM_FACT_FAULT_END | 1ULL << SIM_FACT_ADMIN |         \
     1ULL << SIM_FACT_RESTORED)
/* Those that `availability_fact` gets. */
#define SIM_AVAILABILITY_FACTS                                                                     \
    (1ULL << SIM_FACT_REQUEST | 1ULL << SIM_FACT_REPLY | 1ULL << SIM_FACT_REQUEST_TIMEOUT |        \
     1ULL << SIM_FACT_FAULT_END | 1ULL << SIM_FACT_BROKER_END)
/* Those that `box_fact` and `box_claim` get. */
#define SIM_BOXED_FACTS                                                                            \
    (1ULL << SIM_FACT_PHASE | 1ULL << SIM_FACT_BROKER_START | 1ULL << SIM_FACT_BROKER_END |        \
     1ULL << SIM_FACT_FAULT_BEGIN | 1ULL << SIM_FACT_FAULT_END | 1ULL << SIM_FACT_RESTORED)
#define SIM_BOXED_CLAIMS                                                                           \
    (1ULL << WG_CLAIM_ROLE | 1ULL << WG_CLAIM_TRUNCATE | 1ULL << WG_CLAIM_SNAPSHOT_RECEIVED |      \
     1ULL << WG_CLAIM_PARTITION_FAILED)

struct sim_cluster_hooks {
    /* `open`: the partitions are known and nothing has happened yet. `stop`: nothing more will
     * happen, and the brokers still exist. `close`: they are gone. */
    void (*open)(struct sim_cluster *c);
    void (*stop)(struct sim_cluster *c);
    void (*close)(struct sim_cluster *c);
    /* Handlers of the queue items that the cluster does not handle itself. */
    sim_item_handler *items[SIM_ITEM_KIND_COUNT];

    /* Faults. */
    bool (*wants_trigger)(const struct sim_cluster *c, uint32_t event);
    const uint64_t *(*fault_hits)(struct sim_cluster *c, uint32_t kind,
                                  const struct sim_operation *operation);
    bool (*fault_may_hit)(const struct sim_cluster *c, uint32_t kind, uint32_t exporter);
    const uint64_t *(*fault_always_hits)(const struct sim_cluster *c, uint32_t kind,
                                         uint32_t exporter);
    const char *(*take_service_hit)(struct sim_cluster *c, uint32_t service, uint32_t trouble,
                                    uint64_t ordinal);
    /* An actor is about to handle a post or the return from an exporter call, and may stall. */
    void (*visit_delay_point)(struct sim_actor *actor, const struct wg_event *event);
    /* An actor has run a step, and its claims are about to be made. */
    void (*work_begins)(const struct sim_actor *actor);

    /* The operator. */
    bool (*has_exporter)(const struct sim_cluster *c, uint32_t exporter);
    void (*admin_replied)(struct sim_cluster *c, struct sim_broker *broker,
                          const struct wg_effect *effect);
    /* During a restore: a broker was killed, or is due to start. */
    void (*restore_dies)(struct sim_cluster *c, wg_node_id node);
    void (*restore_again)(struct sim_cluster *c, wg_node_id node);
    /* For faults that imitate an operator's requests. */
    void (*request)(struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                    uint32_t kind);
    void (*change_exporter)(struct sim_cluster *c, uint32_t kind, int32_t exporter);
    /* That fault is about to delete the data of its broker. */
    void (*volume_deleted)(struct sim_cluster *c, const struct sim_fault_action *action);

    /* Listeners: the timeline on request, and all others in every run. */
    void (*delays_fact)(struct sim_delays *delays, const struct sim_fact *fact);
    void (*delays_commit)(struct sim_delays *delays, wg_partition_id partition);
    void (*delays_call)(struct sim_delays *delays, wg_partition_id partition, uint32_t exporter,
                        wg_time spent);
    void (*log_sizes_fact)(struct sim_log_sizes *sizes, const struct sim_fact *fact);
    void (*log_sizes_snapshot)(struct sim_log_sizes *sizes, wg_node_id node,
                               const struct wg_claim *claim);
    void (*usage_fact)(struct sim_usage *usage, const struct sim_fact *fact);
    void (*store_fact)(struct sim_cluster *c, const struct sim_fact *fact); /* OBJECT */
    void (*usage_snapshot)(struct sim_usage *usage, wg_node_id node);
    void (*availability_fact)(struct sim_availability *all, const struct sim_fact *fact);
    void (*availability_claim)(struct sim_availability *all, wg_node_id node,
                               const struct wg_claim *claim);
    wg_time (*time_without_leader)(const struct sim_availability *all, wg_partition_id p);
    void (*availability_fault)(struct sim_availability *all, const struct sim_fault_action *action);
    /* Only in a run with services. */
    void (*incident_marks_fact)(struct sim_incident_marks *marks, const struct sim_fact *fact);
    void (*box_fact)(const struct sim_cluster *c, const struct sim_fact *fact);
    void (*box_claim)(const struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim);
    void (*timeline_fact)(struct sim_cluster *c, const struct sim_fact *fact);
    void (*timeline_claim)(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim);
};

#endif
