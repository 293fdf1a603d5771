/* Counts, for one exporter and partition, the records that were stored twice, skipped, lost or
 * missed (reports/figures/figures.h defines these). Checkers read only what was written off.
 *
 * After a restore only the records of the restored log count.
 *
 * Memory: up to 12 bits per record and 8 bytes per third or later copy, never forgotten: the sink
 * is counted at the end. */
#ifndef SIM_JUDGES_MODELS_SINK_TALLY_H
#define SIM_JUDGES_MODELS_SINK_TALLY_H

#include "sim/base/grow.h"
#include "sim/judges/judge.h"

struct judge_tally {
    struct judge_bits stored, twice; /* the sink has it; more than once */
    struct judge_deque more_copies;  /* wg_position of each copy after the second */
    struct judge_bits skipped;       /* by the exporter, or by `skipRecords` */
    struct judge_bits doubted; /* missing, but perhaps omitted on purpose */
    struct judge_bits acknowledged;  /* at a time when the sink did not have it */
    struct judge_bits missed_alerts; /* incidents of which a webhook's receiver never heard */
    struct judge_bits written_off;   /* positions; see write_offs.h */
    struct judge_bits forgone;       /* the records among these that the sink should have */
    struct judge_bits bypassed;      /* not stored when they ceased to be expected in the sink */
    struct judge_bits made_up;       /* of these: filtered later, or given to an unseen sink */
    struct judge_bits filtered;      /* seen not to be for this exporter */
    struct judge_bits orphans;       /* in the sink when the last restore discarded them, ... */
    wg_position orphans_end;         /* ... up to this position */
    uint64_t orphan_count;           /* of all restores */
    wg_position bypassed_to;         /* how far that was looked for */
    wg_position added_from;          /* the first record after the scenario's end; 0 = not known */
    wg_position changed_from;        /* see sim_sink_take_changes */
    uint64_t added_rows, added_copies; /* of the final `sink.contents`, from there on */
    bool are_orphans_unknown;
    bool listed;                     /* `stored` and `twice` come from the final `sink.contents` */
    bool late_sink; /* first used when earlier deliveries were forgotten: their fate is unknown */
};

void judge_tally_init(struct judge_tally *tally);
void judge_tally_free(struct judge_tally *tally);

void judge_tally_store_again(struct judge_tally *tally, wg_position position);
static inline void judge_tally_note_change(struct judge_tally *tally, wg_position position) {
    tally->changed_from = position < tally->changed_from ? position : tally->changed_from;
}
static inline void judge_tally_store(struct judge_tally *tally, wg_position position) {
    judge_tally_note_change(tally, position);
    if (judge_bits_set(&tally->stored, (uint64_t)position)) {
        judge_tally_store_again(tally, position);
    }
}

/* The log was restored up to `last`. */
void judge_tally_log_restored(struct judge_tally *tally, wg_position last);
/* The sink was restored and has no record from `next` on. */
void judge_tally_sink_restored(struct judge_tally *tally, uint64_t next);
/* Handler of STORAGE. */
void judge_tally_storage(struct sim_judges *b, const struct sim_fact *fact);

struct judge_ledger;
/* Whether the sink is known to have the record now. */
bool judge_tally_holds(const struct judge_ledger *ledger, wg_position at);
/* Adds the records of the current log to `counts`, by enum sim_fate. */
void judge_tally_add_fates(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                           uint64_t *counts);

#endif
