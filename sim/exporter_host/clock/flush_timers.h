/* Learns from its calls how rarely an exporter flushes, so that runs wait for its next flush. */
#ifndef SIM_EXPORTER_HOST_FLUSH_TIMERS_H
#define SIM_EXPORTER_HOST_FLUSH_TIMERS_H

#include "waggle/exporter.h"
#include "waggle/ids.h"

#define SIM_RARE_FLUSH (10 * WG_SECOND) /* longer intervals count as rare */
#define SIM_LONGEST_FLUSH (60 * WG_MINUTE)

enum { SIM_SLOW_TIMERS = 8 }; /* further ones of an instance are ignored */

struct sim_plugin_port;

/* Of one instance. All times are virtual. */
struct sim_flush_timer {
    wg_position offered, acknowledged;
    wg_time waiting_since; /* for the next acknowledgement */
    struct sim_slow_timer {
        uint32_t number;
        wg_time delay; /* 0 = unused */
    } pending[SIM_SLOW_TIMERS];
    wg_time fired_delay, fired_at; /* a slow timer that found records waiting */
    uint32_t phase;                /* of its first flush (flush_phase.h) */
    bool is_idle_call;             /* the current call is Waggle's timer, not the exporter's */
    bool has_used_sink;            /* in the current call */
    bool has_read_clock;           /* the same; only known for a shared object in this process */
    bool has_failed;               /* or met a fault, since its last acknowledgement */
};

/* Of one exporter, over all its instances. */
struct sim_flush_habits {
    wg_time interval;      /* the longest between rare flushes; 0 = none was seen */
    wg_time own_interval;  /* the same without those that waited for a library's timer */
    wg_time longest_delay; /* of its slow timers, without those that may be a back-off */
    wg_time delay_in_open; /* the longest for which a cluster may idle (flush_phase.h) */
    wg_time last_tick;     /* a timer call that neither used the sink nor reported an error */
    uint32_t ticks;        /* all calls of its timers */
    bool reads_clock;      /* as the latest of those calls has shown */
    bool has_quick_ack;    /* a quick timer has acknowledged, whether rarely or not */
    bool has_quick_flush;  /* and has used the sink in the same call */
    bool is_synchronous;   /* a slow timer has stored and acknowledged within its call */
    bool record_starts_timer; /* an export call has scheduled a slow one */
};

/* When a call of a user's exporter returns. */
void sim_flush_note_return(struct wg_exporter_ctx *ctx);
/* Whether only a slow timer is awaited, so that the instance's threads need no real time. */
bool sim_flush_is_scheduled(const struct wg_exporter_ctx *ctx);
/* Whether a wait that has exceeded its usual limit by `overdue` should continue for a flush. */
bool sim_flush_is_awaited(const struct sim_plugin_port *port, wg_time now, wg_time overdue);

#endif
