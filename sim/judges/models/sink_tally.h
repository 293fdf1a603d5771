/* Counts, for one exporter and partition, the records that were stored twice, skipped, lost or
 * missed (reports/figures.h defines these). Checkers read only what was written off.
 *
 * After a restore only the records of the restored log count.
 *
 * Memory: up to ten bits per record and 8 bytes per third or later copy, never forgotten: the sink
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
    wg_position bypassed_to;         /* how far that was looked for */
    wg_position added_from;          /* the first record after the scenario's end; 0 = not known */
    uint64_t added_rows, added_copies; /* of the final `sink.contents`, from there on */
    bool listed;                     /* `stored` and `twice` come from the final `sink.contents` */
    bool late_sink; /* first used when earlier deliveries were forgotten: their fate is unknown */
};

void judge_tally_init(struct judge_tally *tally);
void judge_tally_free(struct judge_tally *tally);

void judge_tally_store_again(struct judge_tally *tally, wg_position position);
static inline void judge_tally_store(struct judge_tally *tally, wg_position position) {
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

#endif
