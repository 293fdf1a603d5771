/* Draws a BPMN file. bpmn.c arranges the elements, bpmn_events.c defines the events, and
 * bpmn_listeners.c the listeners. */
#ifndef SIM_SWARM_BPMN_H
#define SIM_SWARM_BPMN_H

#include "sim/sweep/swarm/parts.h"

#define SWARM_BPMN_FILE "model.bpmn"
#define SWARM_CALLED_MAX 2

/* A file uses a random subset of these. */
enum bpmn_feature {
    BPMN_TIMERS,
    BPMN_MESSAGES,
    BPMN_SIGNALS,
    BPMN_ERRORS,
    BPMN_ESCALATIONS,
    BPMN_BOUNDARIES,
    BPMN_EVENT_SUBPROCESSES,
    BPMN_SUBPROCESSES,
    BPMN_CALLS,
    BPMN_MULTI_INSTANCE,
    BPMN_GATEWAYS,
    BPMN_LOOPS,
    BPMN_MAPPINGS,
    BPMN_EXECUTION_LISTENERS, /* these are rarer, and some need a later version */
    BPMN_COMPENSATION,
    BPMN_AD_HOC,
    BPMN_AD_HOC_WORKERS, /* and completion conditions and output collections */
    BPMN_TASK_LISTENERS,
    BPMN_LATER_LISTENERS /* `beforeAll`, `cancel`, and headers of their own */
};

struct bpmn_draw {
    struct swarm_writer *w; /* inside the list of answers */
    struct text *xml;
    uint32_t features; /* bits by enum bpmn_feature */
    uint32_t ids;      /* elements are named e1, e2 and so on */
    uint32_t steps_left, last_id; /* limits of the current process */
    uint32_t called_count, called_records[SWARM_CALLED_MAX];
    uint32_t records;     /* of the current process, estimated */
    uint32_t orders_left; /* catch events for the message that may also start this process */
    bool has_alarm;       /* some event uses that signal */
    bool has_fan_out;     /* some signal is caught without interrupting */
    uint32_t compensable; /* the last activity with a handler in the current scope, or 0 */
    bool is_ad_hoc;       /* the current scope, which then has no end events */
    enum bpmn_feature last_kind; /* of an event */
};

#define BPMN_WEEK "P7D" /* the only timer of more than an hour */

/* Where an event stands. */
enum bpmn_position { BPMN_IN_FLOW, BPMN_AT_BOUNDARY, BPMN_IN_SUBPROCESS, BPMN_AT_START };

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
struct bpmn_event {
    enum bpmn_feature kind; /* BPMN_TIMERS to BPMN_ESCALATIONS */
    const char *name;       /* empty for a timer, or to catch any code */
    bool interrupts;
};

static inline bool bpmn_has(const struct bpmn_draw *m, enum bpmn_feature feature) {
    return (m->features >> feature & 1) != 0;
}

static inline bool bpmn_uses(struct bpmn_draw *m, enum bpmn_feature feature, uint32_t percent) {
    return bpmn_has(m, feature) && swarm_chance(m->w, percent);
}

/* Writes one of `choices` between the other two. */
void bpmn_pick(struct bpmn_draw *m, const char *before, const char *choices, const char *after);
/* `taken` has a bit for each name that the same element already waits for. */
struct bpmn_event bpmn_draw_event(struct bpmn_draw *m, enum bpmn_position position,
                                  uint32_t *taken);
void bpmn_write_event(struct bpmn_draw *m, struct bpmn_event event, enum bpmn_position position);
/* The definition of an end event or an intermediate throw event, which may be empty. */
void bpmn_write_throw(struct bpmn_draw *m, bool ends);
/* The messages, signals, errors and escalations that events refer to. */
void bpmn_write_names(struct bpmn_draw *m);
/* The definition of an event that triggers compensation. */
void bpmn_write_compensation(struct bpmn_draw *m);

/* These may write nothing. `events` are the choices, and `times` is how often the element runs. */
void bpmn_write_execution_listeners(struct bpmn_draw *m, const char *events, uint32_t times);
void bpmn_write_task_listeners(struct bpmn_draw *m, uint32_t times);
/* The extensions of an element that can have none but execution listeners. */
void bpmn_write_extensions(struct bpmn_draw *m, const char *events, uint32_t times);

#endif
