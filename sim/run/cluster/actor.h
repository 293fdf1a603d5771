/* Actors of a broker process. An actor handles one event at a time. Handling an event is a job: the
 * engine's step runs at the job's start, what it emitted (effects, claims, syncs) takes place at
 * the job's end, env->cost later. Until then the actor, and one thread of its pool, are busy. A
 * plugin call prolongs the job of the director that asked for it until the plugin has returned: a
 * slow exporter starves others on its broker, as it would in production. */
#ifndef SIM_CLUSTER_ACTOR_H
#define SIM_CLUSTER_ACTOR_H

#include "waggle/node.h"

struct sim_broker;
struct sim_cluster;

enum sim_pool_group { SIM_GROUP_OWN, SIM_GROUP_CPU, SIM_GROUP_IO, SIM_GROUP_COUNT };
#define SIM_THREADS 2u /* of the CPU pool and of the I/O pool of a process */

struct sim_timer {
    wg_time deadline; /* WG_TIME_NEVER = not armed; broker's clock */
    wg_time queued;   /* when the queued item fires, if is_queued */
    uint32_t generation; /* of the queued item */
    uint32_t armed;   /* counts arming and cancelling: a fired timer that was changed is dropped */
    bool is_queued;
};

struct sim_mail {
    struct wg_event event;
    uint32_t timer_armed; /* TIMER: sim_timer.armed when it fired */
    uint8_t marks;        /* sim/judges/cause.h */
};

#define SIM_FIRST_MAIL 2 /* a power of two */

/* A note to another actor that its sender's thread has not delivered yet (broker.lateNotes). */
struct sim_late_note {
    struct wg_event event;
    bool coalesce;
    uint8_t marks;
    wg_time at;
    struct sim_late_note *next;
};

/* What a job has emitted, until it ends. Few jobs run at a time: the cluster's boxes pass from one
 * to the next, so that their memory stays in the cache however many actors there are. */
struct sim_outbox {
    struct wg_outbox room;     /* what is left */
    struct wg_effect *effects; /* up to room.effect */
    struct wg_claim *claims;   /* up to room.claim */
    struct sim_outbox *next; /* that is free */
};

/* What every event touches comes first, the place of the first mail with it: with many partitions
 * an actor is cold when its turn comes. */
struct sim_actor {
    struct sim_broker *broker;
    wg_partition_id partition;
    uint32_t number; /* index in the cluster's table */
    uint8_t kind;    /* enum wg_actor */
    uint8_t group;   /* enum sim_pool_group */
    bool busy, in_ready, waiting;
    uint8_t marks;         /* the faults that hit its current step, or a step that led to it */
    uint8_t failure_marks; /* of the step in which its service failed, until that is closed */
    uint32_t coalesced; /* bit per enum wg_post that waits in the ring */
    uint32_t mail_head, mail_count, mail_capacity;
    struct sim_mail *mail; /* ring; `first_mail` until that is too short */
    struct sim_actor *next_ready;
    uint64_t job; /* the disk's number of the job that runs, if that waits for a sync; else 0 */
    const struct sim_broker *asker; /* whose message the job handles, or NULL */
    struct sim_outbox *outbox; /* of the job that runs, else NULL */

    struct sim_late_note *late_head; /* to this actor, in the order in which they come */
    struct sim_mail first_mail[SIM_FIRST_MAIL];

    uint8_t call_kind; /* of its last exporter call */
    bool has_started;  /* its service; kept only in runs with delay points */
    bool return_is_stalled; /* its exporter call has ended while its thread was stalled */
    uint32_t called_exporter;
    struct wg_plugin_return returned; /* of the call that runs */
    bool call_waits;                  /* that call is to go on: it has not returned yet */
    struct wg_plugin_action *actions;
    uint32_t action_capacity;
    struct sim_timer timers[WG_TIMER_SLOTS];
    struct sim_late_note *late_tail;
};

/* The actors of all processes, and whose turn it is. */
struct sim_actors {
    struct sim_actor **all; /* by number */
    uint32_t count;
    bool has_delay_points;
    struct sim_actor *ready_head, *ready_tail;
    struct sim_outbox *free_outboxes; /* the one used last first */
};

void sim_actors_init(struct sim_actors *actors, uint32_t replicas);
void sim_actors_done(struct sim_actors *actors);
/* Makes room for those of so many more replicas. */
void sim_actors_grow(struct sim_actors *actors, uint32_t replicas);
/* Runs actors until nobody can start at the present moment. */
void sim_cluster_run_ready(struct sim_cluster *cluster);

/* NULL = the broker has no replica of that partition. */
struct sim_actor *sim_broker_actor(struct sim_broker *broker, wg_partition_id partition,
                                   enum wg_actor kind);
/* Puts an event into the actor's mailbox; owned pointers pass to it. */
void sim_actor_deliver(struct sim_actor *actor, const struct wg_event *event, bool coalesce);
/* Marks the event that was delivered last, without coalescing. */
void sim_actor_mark_mail(struct sim_actor *actor, uint8_t marks);
/* The first of its late notes comes. */
void sim_actor_late_note(struct sim_actor *actor);
void sim_actor_timer_fired(struct sim_actor *actor, uint32_t slot, uint32_t generation);
/* The running job's time is over: its effects take place. */
void sim_actor_job_end(struct sim_actor *actor);
void sim_actor_plugin_returned(struct sim_actor *actor);
/* The process is gone: mail, effects and timers with it. */
void sim_actor_reset(struct sim_actor *actor);
void sim_actor_done(struct sim_actor *actor);
/* The process may go on: whoever has mail starts. */
void sim_broker_wake(struct sim_broker *broker);
/* The broker's clock has changed its pace: its timers are put where they are due now. */
void sim_broker_requeue_timers(struct sim_broker *broker);

/* The engine's env->emit and env->claim: kept until the job ends. */
void sim_actor_emit(struct wg_env *env, const struct wg_effect *effect);
void sim_actor_claim(struct wg_env *env, const struct wg_claim *claim);

#endif
