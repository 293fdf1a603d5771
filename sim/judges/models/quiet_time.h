/* Since when nothing has disturbed a partition: faults, brokers that come and go, elections,
 * operators, lost broadcasts. Judges of "within a bounded time" wait for calm, because every
 * disturbance may begin the bound anew. Also what brokers are kept from meanwhile: processing
 * paused by an operator or by a full disk, clocks that are set wrongly.
 *
 * Memory: 64 bytes per broker, 16 per replica and partition. */
#ifndef SIM_JUDGES_MODELS_QUIET_TIME_H
#define SIM_JUDGES_MODELS_QUIET_TIME_H

#include "sim/base/facts.h"
#include "waggle/trace.h"

#include <stdbool.h>

struct sim_judges;

struct judge_calm_broker {
    uint32_t space;      /* enum sim_space bits */
    wg_time space_since; /* when they changed last */
    int64_t offset_ms, drift_ppm;
    wg_time clock_since;
    wg_time put_back;      /* when its wall clock was last set to an earlier time; -1 = never */
    wg_time gained;        /* ns that its monotonic clock had gained by then */
    uint32_t held_up;      /* active faults that make its process stand still or late */
    wg_time held_up_since; /* when one of them began or ended last */
    wg_time slowed_until;  /* when the last of the jobs ends that began during one of them */
    uint32_t late_notes;   /* those of them that delay what its threads tell each other */
    wg_time notes_from, notes_until; /* since when there are any, and when the last of them ended */
};

/* When to repeat a scan of so many entries: every 10 s, and less often if they are very many. */
static inline wg_time judge_next_scan(wg_time now, uint64_t entries) {
    return now + 10 * WG_SECOND + (wg_time)entries * WG_MS;
}

struct judge_calm {
    wg_time since;   /* all partitions */
    uint32_t faults; /* begun and not ended */
    wg_time processing_since; /* these two leave out downstream faults */
    uint32_t processing_faults;
    wg_time *partitions;             /* by partition - 1: anything */
    wg_time *elections;              /* same: a change of role, a lost install message */
    struct judge_calm_broker *brokers;
    bool *processing_paused;         /* by replica number: an operator's doing */
    uint64_t *last_pause_request;    /* same: the last request to pause or resume processing */
};

/* Whether something that a thread of the broker told another one at `since` may still be under way.
 */
bool judge_note_is_late(const struct sim_judges *b, wg_node_id node, wg_time since);
void judge_calm_init(struct sim_judges *b);
void judge_calm_free(struct sim_judges *b);
/* WG_TIME_NEVER = there is no calm now. */
wg_time judge_calm_since(const struct sim_judges *b, wg_partition_id p);
/* The same, but services that come and go and lost broadcasts do not count. */
wg_time judge_calm_elections(const struct sim_judges *b, wg_partition_id p);
/* As judge_calm_since, for the stream processor and its clients. Faults of sinks, services and the
 * backup store do not count, unless a write limit lets the exporters' backlog slow down the log. */
wg_time judge_processing_calm_since(const struct sim_judges *b, wg_partition_id p);
/* Wall clock of that broker now, in epoch milliseconds. */
int64_t judge_wall_ms(const struct sim_judges *b, wg_node_id node);
/* When that clock showed `wall_ms`, to a millisecond, unless it was set since. */
wg_time judge_dated(const struct sim_judges *b, wg_node_id node, int64_t wall_ms);
/* Monotonic clock of that broker now: runs fast or slow with its drift, does not jump. */
wg_time judge_own_time(const struct sim_judges *b, wg_node_id node);
/* The broker with an active director that is leader of the partition, or WG_NODE_NONE. */
wg_node_id judge_leader(const struct sim_judges *b, wg_partition_id p);

/* All disks were exchanged: what was stored on them about pauses is gone. */
void judge_calm_restored(struct sim_judges *b);

/* Handlers. */
void judge_calm_fact(struct sim_judges *b, const struct sim_fact *fact);
void judge_calm_return(struct sim_judges *b, const struct sim_fact *fact);
void judge_calm_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);

#endif
