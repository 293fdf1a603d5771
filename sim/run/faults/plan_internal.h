/* Inside of the fault plan, shared by its own files only: plan.c (books and timing),
 * select.c (whom a fault hits), nemesis.c (faults drawn at random). */
#ifndef SIM_FAULTS_PLAN_INTERNAL_H
#define SIM_FAULTS_PLAN_INTERNAL_H

#include "sim/run/faults/added.h"
#include "sim/run/faults/delay_points.h"
#include "sim/run/faults/fault.h"
#include "sim/run/faults/plan.h"
#include "sim/run/faults/spans.h"

/* What the plan knows about one fault of the scenario. */
struct fault_state {
    struct sim_stream stream; /* draws of its selector */
    uint32_t seen;            /* events that match its trigger */
    bool has_recovered;       /* SIM_FROM_RECOVERY: its events are counted */
    bool triggered;           /* its event has come, or it is released; it begins `delay` later */
    wg_node_id event_node;    /* where, WG_NODE_NONE = no event */
    wg_time due;              /* when it begins next, once triggered or begun */
    uint32_t starts;          /* how often it has begun, or would have */
    struct sim_fault_span span;
};

struct sim_fault_plan {
    const struct sim_scenario *scenario;
    const struct sim_fault_ports *ports;
    bool started, closed;
    wg_time t0;
    struct fault_state *faults;      /* as in the scenario */
    struct sim_fault_action *active; /* in order of number */
    uint32_t active_count, active_capacity;
    uint32_t last_number;
    uint64_t waiting_events; /* bit per event that some fault waits for */
    /* By partition from 0: the end of its log when a fault last ended. May be NULL. */
    wg_position *recovery_goals;
    uint32_t held_down[SIM_NODES_MAX]; /* active faults that keep this broker down */
    struct sim_stream nemesis_time, nemesis_draw;
    /* `nemesis.after` */
    wg_node_id follow_up_node;  /* of the event that the next fault follows */
    bool awaits_follow_up;      /* its timer is set */
    wg_time ignored_until[64];  /* by event */
    /* `nemesis.delayPoints` */
    struct sim_stream delay_draw;
    wg_time delay_ends; /* of the last stall */
    wg_time undelayed_until[WG_ACTOR_COUNT][SIM_DELAY_SITES];
    struct sim_fault_counters counters;
    bool has_library_timer; /* a jump of the clocks has brought a request (rare_requests.c) */
    wg_time last_end; /* of any fault; 0 = none has ended */
};

/* Where and by whom a fault is set off: what its selector may refer to. */
struct fault_moment {
    wg_time now;
    wg_node_id event_node; /* WG_NODE_NONE unless set off by an event */
};

/* --- plan.c --- */
/* Begins `fault` now on what it selects; false when that is nothing. `line` 0 = the nemesis. */
bool fault_begin(struct sim_fault_plan *plan, const struct sim_fault_options *fault,
                 struct sim_stream *stream, struct fault_moment moment);
/* Whether fault `i` of the scenario has yet to begin, for the first time or again. */
bool fault_has_starts_left(const struct sim_fault_plan *plan, uint32_t i);

/* --- recovery.c --- */
void recovery_init(struct sim_fault_plan *plan);
void recovery_note_end(struct sim_fault_plan *plan);
/* Whether the events that fault `i` of the scenario waits for are counted by now. */
bool recovery_allows(struct sim_fault_plan *plan, uint32_t i);

/* --- select.c --- */
/* All brokers of the cluster. */
struct sim_node_set fault_all_brokers(const struct sim_fault_plan *plan);
/* Those that run and that no active fault holds down. */
struct sim_node_set fault_alive(const struct sim_fault_plan *plan);
/* Draws one of a set of brokers; 0 is the lowest. The set must not be empty. */
wg_node_id fault_draw_node(struct sim_stream *stream, struct sim_node_set nodes);
/* The brokers that the fault's target names now; empty = none. */
struct sim_node_set fault_nodes(const struct sim_fault_plan *plan, const struct sim_fault_options *fault,
                     struct sim_stream *stream, struct fault_moment moment);
/* The links of a network fault into `action`; false when the target names nobody. */
bool fault_links(const struct sim_fault_plan *plan, const struct sim_fault_options *fault,
                 struct sim_stream *stream, struct fault_moment moment,
                 struct sim_fault_action *action);

/* --- nemesis.c --- */
void nemesis_start(struct sim_fault_plan *plan);
/* Its timer: maybe a fault, then the next timer. */
void nemesis_tick(struct sim_fault_plan *plan, wg_time now);
/* Whether that event may be followed by a fault, as far as is known without the time. */
bool nemesis_wants(const struct sim_fault_plan *plan, uint32_t event);
void nemesis_on_event(struct sim_fault_plan *plan, uint32_t event, struct fault_moment moment);
/* Its second timer: the fault that follows an event. */
#define NEMESIS_FOLLOW_UP_TIMER UINT32_MAX
void nemesis_follow_up(struct sim_fault_plan *plan, wg_time now);
/* That thread has reached a delay point, and may stall there. `site` < SIM_DELAY_SITES. */
void nemesis_at_delay_point(struct sim_fault_plan *plan, enum wg_actor thread, uint32_t site,
                            struct fault_moment moment);
/* Whether the fault budget allows such a fault on that broker now. */
bool nemesis_affords(const struct sim_fault_plan *plan, uint32_t kind, const uint64_t *params,
                     wg_node_id node);
uint32_t nemesis_timer(const struct sim_fault_plan *plan);

#endif
