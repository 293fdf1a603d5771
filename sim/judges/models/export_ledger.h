/* The export ledger of one exporter and partition: what was handed to plugins (PLUGIN facts), what
 * its sink made durable (SINK facts), and from there the durable prefix: the highest position up to
 * which everything that passes the filter is durable, or was passed over by the exporter itself.
 *
 * An opaque exporter may have storage of its own, which nobody can see: accepted deliveries stand
 * in for the sink until it gives something to the simulated one. From then on that is the truth,
 * also for what it had acknowledged before.
 *
 * What an acknowledgement vouches for: the records that were handed to this instance, up to the
 * acknowledged position, and those behind all that was handed to it. For a record that the engine
 * has passed over, or that lies before the start of the instance, it cannot vouch.
 *
 * Memory: two bits and, once stored, a 4-byte digest per record above the rollback horizon, one
 * slot per broker, and in it a bit per record since the first that was handed to its instance. */
#ifndef SIM_JUDGES_MODELS_EXPORT_LEDGER_H
#define SIM_JUDGES_MODELS_EXPORT_LEDGER_H

#include "sim/base/grow.h"
#include "sim/judges/judge.h"
#include "sim/judges/models/holdings.h"
#include "sim/judges/models/repeat_causes.h"
#include "sim/judges/models/sink_tally.h"
#include "sim/judges/models/stale_rows.h"

#define JUDGE_NO_INSTANCE UINT64_MAX

/* A call that has lasted so long may keep a director, or the threads that it needs, from going on. */
#define JUDGE_LONG_CALL (2 * WG_SECOND)

/* The current instance on one broker. */
struct judge_slot {
    uint64_t instance;    /* JUDGE_NO_INSTANCE = none */
    uint64_t incarnation; /* of its broker */
    bool opened;
    bool ended; /* it was closed or dropped: the next one may be long in coming */
    bool has_start;
    wg_position start;    /* EXPORTER_START claim */
    wg_time called;       /* when it was opened, or handed a record, last */
    wg_time call_began;   /* a call there has not returned since then; 0 = none is known */
    wg_position last_ok;  /* last successful export, 0 = none */
    struct judge_bits offered; /* records that it was called with, whatever it answered */
    wg_position first_offer, last_offer; /* lowest and highest of them, 0 = none */
    wg_position owed_to; /* the same for struct judge_ledger's `owed` */
    wg_position looked_to; /* what acknowledgements up to there vouch for has been looked at */
    wg_position max_ack;  /* highest PLUGIN_ACK, -1 = none */
    wg_position
        passed; /* the last record that was committed then: those up to it may have passed */
    wg_position stored;   /* last EXPORTER_START or EXPORTER_POSITION claim there */
    /* The next record that it is to get behind `looked_from` lies behind `looked_for`. */
    wg_position looked_from, looked_for;
    uint32_t rank;        /* the director's how-manieth it was to be opened; 0 = not opened */
    struct judge_repeats repeats;
    /* A replay: it gets the records after `replay_from` again, up to `replay_to` (0 = none), and
     * `last_ok` has gone back. */
    wg_position replay_from, replay_to;
    bool has_requested; /* one after `requested`, in the open call that is going on */
    wg_position requested;
    wg_position earlier_progress; /* judge_slot_progress of the instance before it */
};

/* The last record that the instance will not get, or not again. */
static inline wg_position judge_slot_had(const struct judge_slot *slot) {
    return slot->last_ok > slot->start || slot->last_ok < slot->replay_to ? slot->last_ok
                                                                          : slot->start;
}

/* How far the instance that opened last on this broker has come. */
static inline wg_position judge_slot_progress(const struct judge_slot *slot) {
    if (!slot->opened) {
        return slot->earlier_progress;
    }
    return slot->last_ok > slot->start ? slot->last_ok : slot->start;
}

struct judge_ledger {
    struct wg_record_filter filter;
    bool filters_more;          /* than by types: by intent or by record */
    bool may_refilter;          /* a broker was upgraded, so acceptRecord may decide differently */
    uint64_t *rejected_intents; /* by value type; may be NULL */
    struct judge_bits filtered; /* by acceptRecord; never forgotten */
    struct judge_bits delivered, durable;
    struct judge_bits passed_over; /* by the exporter: not for its sink */
    bool uses_sink;                /* it has given something to the simulated one */
    /* If its own storage is told: acknowledged by an instance that had been handed them, so that
     * the storage must have them whoever dies. Never forgotten. */
    struct judge_bits owed;
    struct judge_stale_rows stale_rows;
    struct judge_bits vouched; /* acknowledged by who vouched for it, and not durable then */
    wg_position ahead_from, ahead_to; /* the same of records that were not committed then; 0 = none */
    wg_position unsound; /* the first such record of the last acknowledgement, 0 = none */
    struct sim_paged_deque digests; /* uint32_t, from position `first_digest`; 0 = none stored */
    wg_position first_digest;
    wg_position prefix;       /* see above */
    wg_position restored; /* behind it the sink may hold records of another log, if `went_back` */
    wg_position excused;      /* up to there nothing is owed since it was enabled last; 0 = not excused */
    struct judge_deque excuses; /* wg_position: each value that `excused` had in this log */
    wg_position written_off_to; /* an operator may have left gaps in its sink up to there */
    wg_position copied_to;      /* its sink was replaced by one that had come so far */
    wg_position reached;      /* highest position delivered since then, 0 = none */
    wg_position sink_highest; /* -1 = none */
    wg_position max_ack;      /* -1 = none */
    wg_position stored_highest; /* highest EXPORTER_POSITION of any replica, -1 = none */
    wg_position put_highest;  /* highest position that the plugin gave to its sink, -1 = none */
    wg_position most_behind;  /* the largest lag that has ended since it was last taken */
    wg_time moved_at;         /* when max_ack or stored_highest rose last */
    wg_time refused_at;       /* a call but close failed then; 0 = an open or export since was good */
    wg_position rejected;     /* the last record whose export failed, 0 = none */
    uint64_t rejections;      /* of that record in a row, on any broker */
    wg_time last_call;        /* when it was called last, 0 = never */
    wg_time called_at;        /* a call has not returned since then; 0 = none goes on */
    wg_time awaited_at;       /* an export answered PENDING then, and nothing since; 0 = none did */
    struct judge_slot *slots; /* per broker */
    uint32_t brokers;
    uint32_t instances;       /* opened so far */
    wg_node_id last_node;     /* where the last instance opened */
    uint64_t last_incarnation;
    bool went_back; /* the cluster was restored or purged */
    bool in_burst;
    uint64_t burst;
    struct sim_export_stats stats; /* accepted: up to `prefix` */
    struct judge_holdings holdings; /* if its sink is a service */
    struct judge_repeat_history repeats;
    struct judge_tally tally;
};

/* The position after which no operator's action has left a gap in the sink. */
static inline wg_position judge_ledger_whole_after(const struct judge_ledger *ledger) {
    wg_position gap = ledger->excused > ledger->copied_to ? ledger->excused : 0;
    return gap > ledger->written_off_to ? gap : ledger->written_off_to;
}

void judge_ledger_init(struct judge_ledger *ledger, uint32_t brokers);
void judge_ledger_free(struct judge_ledger *ledger);
bool judge_ledger_accepts(const struct judge_ledger *ledger, uint8_t record_type,
                          uint8_t value_type);
/* Whether the exporter is to get that committed record. */
bool judge_ledger_takes(const struct sim_judges *b, wg_partition_id p,
                        const struct judge_ledger *ledger, wg_position position);
/* Whether the exporter's instance on that broker was called with the record. */
bool judge_ledger_was_offered(const struct judge_slot *slot, wg_position position);
/* Whether the exporter has acknowledged the record, and could vouch for it, before it was durable. */
bool judge_ledger_is_vouched(const struct judge_ledger *ledger, wg_position position);
/* The position that the exporter's instance on that broker has earned, by what it was handed and
 * acknowledged and by the committed records behind that which are not for it: those move its
 * position when they come by and it holds nothing. Not further than another exporter has let the
 * director read. -1 = none. */
wg_position judge_ledger_earned(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                uint32_t exporter);
/* Whether accepted deliveries stand in for the sink. */
bool judge_ledger_is_opaque(const struct sim_judges *b, wg_partition_id p, uint32_t exporter);
/* Moves the durable prefix as far as it goes. */
void judge_ledger_advance(struct sim_judges *b, wg_partition_id p, uint32_t exporter);
/* Notes the records up to there that a disabled exporter has missed so far. */
void judge_ledger_bypass(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position up_to);
/* What is owed begins anew: nothing up to that position is. */
void judge_ledger_excuse(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position up_to);
/* Adds what is missing and what waits, and to `accepted` what is behind the prefix. */
void judge_ledger_count(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                        struct sim_export_stats *stats);
void judge_ledger_forget(struct judge_ledger *ledger, wg_position below);

/* The cluster was restored from a backup: before and after the log is told anew. The sink keeps
 * what it has, and only what it has of the log as it is now counts. */
void judge_ledger_goes_back(struct judge_ledger *ledger);
void judge_ledger_went_back(struct sim_judges *b, wg_partition_id p, uint32_t exporter);
/* After that the sink went back as well: it has the records up to a position, no others. Those up
 * to fact->more that the exporter had skipped are not delivered again, and stay skipped. */
void judge_ledger_sink_restored(struct sim_judges *b, const struct sim_fact *fact);

/* Handlers. */
void judge_ledger_filter(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_broker_start(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_contract(struct sim_judges *b, const struct sim_fact *fact);
/* sim_judges_refuser */
int32_t judge_ledger_refuser(const struct sim_judges *b, wg_partition_id p);
void judge_ledger_call(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_return(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_ack(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_resumed(struct sim_judges *b, const struct sim_fact *fact); /* ADMIN_DONE */
void judge_ledger_skip(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_put(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_durable(struct sim_judges *b, const struct sim_fact *fact);
void judge_ledger_start(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
void judge_ledger_stored(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);

#endif
