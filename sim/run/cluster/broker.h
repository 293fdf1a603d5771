/* A simulated machine with one broker process: its actors, thread pools, disk and clock. */
#ifndef SIM_CLUSTER_BROKER_H
#define SIM_CLUSTER_BROKER_H

#include "sim/run/cluster/actor.h"
#include "sim/world/sim_disk.h"
#include "waggle/node.h"

struct sim_cluster;
struct sim_broker;

/* The clocks of a machine, as they differ from true time. */
struct sim_broker_clock {
    wg_time skew;    /* of the wall clock from the start (cluster.clockSkew) */
    wg_time jumped;  /* by the faults that hold now */
    wg_time stuck;   /* by faults that are over and left it so */
    wg_time drifted; /* wall clock: gained at earlier rates since it was last put right */
    wg_time gained;  /* monotonic clock: gained at earlier rates; never taken back */
    int64_t ppm;     /* how much both gain now, from `since` on */
    wg_time since;
};

/* The end of a replica's log, and the term it knew: whatever it acknowledged or voted for is within. */
struct sim_promise {
    wg_index last_index;
    wg_term term;
};

/* One process at a time, and what belongs to its machine. A node that is started beside its old
 * process (broker.duplicate) has a second one of these on the same disk: `twin` of each other. */
struct sim_broker {
    struct wg_env env; /* first: the engine hands it back */
    struct sim_cluster *cluster;
    struct sim_broker *twin; /* NULL = never needed. It may be down */
    wg_node_id process;      /* in the plugin port */
    bool hears_answers;      /* as an old process: to what it sent itself */
    struct wg_disk *disk;
    struct wg_node *node; /* NULL = down */
    wg_node_id id;
    uint64_t incarnation; /* of the running or last process */
    wg_time started_at;   /* likewise */
    struct sim_actor *running;               /* whose step is being executed */
    struct sim_actor *actors;                /* [partition_count * WG_ACTOR_COUNT] */
    uint32_t *partition_slot;                /* [cluster partitions + 1] -> slot or UINT32_MAX */
    uint32_t free_threads[SIM_GROUP_COUNT];
    struct sim_actor *waiting_head[SIM_GROUP_COUNT], *waiting_tail[SIM_GROUP_COUNT];
    wg_time notes_late;   /* notes between its actors come up to this much later; 0 = at once */
    bool stopping;        /* a graceful stop is under way */
    bool crashing;        /* it ends at this very time; its jobs have no effect (disk_calls.c) */
    bool paused;          /* stands still since paused_at (held_items.c) */
    uint8_t stalled;      /* a bit for each enum wg_actor that takes no step */
    bool altered;         /* slow, or a clock is off: ask sim_broker_alter_* */
    /* Every job touches what stands above, few what follows. */
    uint32_t unconfigured; /* bit per exporter that the process does not have in its configuration */
    uint32_t stopped_partitions;
    wg_time paused_at;
    uint32_t slow_factor; /* 1 = as usual */
    wg_time slow_until;
    struct sim_stream late_stream; /* of these delays */
    struct sim_broker_clock clock;
    bool damaged;         /* its files were harmed and nobody has wiped them */
    bool rejoining;       /* was wiped; intact again at rejoin_at */
    wg_index *left_at;    /* by replica: highest commit index of the partition when the process ended */
    struct sim_promise *promised; /* by replica: what it may have acknowledged by then */
    wg_index *rejoin_at;  /* the same when it was wiped */
    uint32_t upgrades;    /* how many of the scenario's upgrades its next process has */
    uint32_t command_failures; /* by processing.error, per million */
    uint32_t tearing;     /* by disk.tornWrites, per mille */

    struct wg_node_options options;
    struct wg_partition_options *partitions; /* replicas on this broker */
    uint32_t partition_count;
    struct sim_stream *engine_streams;       /* [partition_count * WG_CHOOSE_SITE_COUNT] */
};

void sim_broker_init(struct sim_broker *broker, struct sim_cluster *cluster, wg_node_id id);
void sim_broker_done(struct sim_broker *broker);
/* Of it and its twin, when no message is left that one of them has made. */
void sim_broker_free(struct sim_broker *broker);
/* Makes `twin`, which may have been its twin before, ready for a process beside that of `broker`. */
void sim_broker_init_twin(struct sim_broker *twin, struct sim_broker *broker);
/* What a machine is like goes for both processes on it. */
void sim_broker_share_machine(const struct sim_broker *from, struct sim_broker *to);
/* false: it does not run: startup validation failed (the cluster's failed_start, with its error text),
 * or another process holds the data directory. */
bool sim_broker_start(struct sim_broker *broker);
/* The first part of a start: loads and validates the exporters of the present configuration. */
bool sim_broker_load_exporters(struct sim_broker *broker);
/* Ends the process; a power loss (how, enum sim_end) ends all that run on the machine. */
void sim_broker_kill(struct sim_broker *broker, uint32_t how);
/* Ends the one that runs on beside it, if any. */
void sim_broker_kill_older(struct sim_broker *broker, uint32_t how);
void sim_broker_stop(struct sim_broker *broker);
/* The process that runs on beside this newer one, or NULL. */
static inline struct sim_broker *sim_broker_older(const struct sim_broker *broker) {
    return broker->twin != NULL && broker->twin->node != NULL ? broker->twin : NULL;
}
/* What faults make of a broker. */
struct sim_conditions;
void sim_broker_set_tearing(struct sim_broker *broker, const struct sim_conditions *sum);
void sim_broker_set_pace(struct sim_broker *broker, const struct sim_conditions *sum);
void sim_broker_stand_still(struct sim_broker *broker, bool still);
void sim_broker_stall(struct sim_broker *broker, uint8_t actors);
void sim_broker_init_clock(struct sim_broker *broker);
int64_t sim_broker_wall_ms(const struct sim_broker *broker);
/* Its monotonic clock, and the first true time at which that shows `at`. */
wg_time sim_broker_now(const struct sim_broker *broker);
wg_time sim_broker_true_time(const struct sim_broker *broker, wg_time at);
/* When broker->altered: counts the job among the effects of clock faults; its time. */
void sim_broker_alter_job(struct sim_broker *broker);
wg_time sim_broker_alter_cost(struct sim_broker *broker, wg_time cost);
/* Emits the CLOCK fact. */
void sim_broker_tell_clock(struct sim_broker *broker);
/* An operator sets the wall clock to what it was at the start. */
void sim_broker_mend_clock(struct sim_broker *broker);
/* Ends a pause. */
void sim_broker_resume(struct sim_broker *broker);

#endif
