/* What the checkers exchange with the storage checks, which run real commands and reference runs
 * after the last event and before sim_judges_finish. */
#ifndef SIM_JUDGES_STORED_H
#define SIM_JUDGES_STORED_H

#include "sim/judges/judge.h"

/* The ways to violate sink-state. Recordings hold these numbers: add new ones at the end. */
enum sim_mismatch {
    SIM_MISMATCH_ASSERTION,
    SIM_MISMATCH_APPROVED,
    SIM_MISMATCH_NOT_APPROVED,
    SIM_MISMATCH_BLOCKED, /* by a record of a stored history */
    SIM_MISMATCH_LOST_IN_UPGRADE,
    SIM_MISMATCH_DROPPED_BY_UPGRADE,
    SIM_MISMATCH_FAILS_IN_REFERENCE,
    SIM_MISMATCH_FAILS_IN_SAMPLE,
    SIM_MISMATCH_EARLY_ACK,
    SIM_MISMATCH_OUT_OF_ORDER,
    SIM_MISMATCH_SPLIT_INSTANCE,
    SIM_MISMATCH_RETRY_GROWS,
    SIM_MISMATCH_EMPTY_MESSAGES,
    SIM_MISMATCH_LINES_MISSING,
    SIM_MISMATCH_LINES_EXTRA,
    SIM_MISMATCH_COLLISION,
    SIM_DEPENDS_ON_PARTITIONS,
    SIM_DEPENDS_ON_BATCHES,
    SIM_DEPENDS_ON_TIMESTAMPS,
    SIM_DEPENDS_ON_CHANCE,
    SIM_DEPENDS_ON_DATE,
    SIM_CONTRADICTS_COMPLETENESS,
    SIM_CONTRADICTS_NAMES,
    SIM_CONTRADICTS_EVENTS,
    SIM_CONTRADICTS_VALUES,
    SIM_CONTRADICTS_RUN,
    SIM_CONTRADICTS_REWRITE,
    SIM_CONTRADICTS_END,
    SIM_MISMATCH_WRONG_PARENT,
    SIM_MISMATCH_SHARED_ROW,
    SIM_MISMATCH_ERASED_VALUE,
    SIM_MISMATCH_MISSING_PARENT,
    SIM_MISMATCH_DEAD_LETTER,
    SIM_MISMATCH_SHARED_LETTER,
    SIM_MISMATCH_COUNT
};

/* --- rules/sink_state.c --- */

bool sim_judges_was_disabled(const struct sim_judges *b, uint32_t exporter);
/* Whether the exporter's filter has rejected a record after it has seen its value. */
bool sim_judges_is_filtered(const struct sim_judges *b, uint32_t exporter,
                            wg_partition_id partition, wg_position position);
const char *sim_mismatch_reason(enum sim_mismatch how);
void sim_judges_state_violated(struct sim_judges *b, uint32_t exporter, enum sim_mismatch how,
                               const struct sim_place *place, const char *evidence);
bool sim_judges_was_restored(const struct sim_judges *b);
/* Whether the exporter has acknowledged a record that it was offered. */
bool sim_judges_is_settled(const struct sim_judges *b, uint32_t exporter,
                           wg_partition_id partition, wg_position position);
void sim_judges_state_compared(struct sim_judges *b);

/* --- rules/sink_content.c --- */

void sim_judges_documents_compared(struct sim_judges *b, uint64_t count);
void sim_judges_wrong_content(struct sim_judges *b, uint32_t exporter,
                              wg_partition_id partition, wg_position position,
                              const char *difference);
/* Adds the difference to the first violation that says only that this record was stored again
 * with other content. */
void sim_judges_describe_change(struct sim_judges *b, uint32_t exporter,
                                wg_partition_id partition, wg_position position,
                                const char *difference);

/* --- rules/ack_soundness.c --- */

/* When the exporter last acknowledged anything; -1 if no record is waiting for it to do so. */
wg_time sim_judges_stalled_since(const struct sim_judges *b, uint32_t exporter);
/* Whether some listing has lacked this acknowledged record. */
bool sim_judges_is_lost(const struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                        wg_position position);
/* Whether a listing of the exporter's storage has lacked an acknowledged record. */
bool sim_judges_found_loss(const struct sim_judges *b, uint32_t exporter);
/* The exporter leaves that record out on purpose. Follow these calls with a review, which withdraws
 * the losses reported so far and reports those that remain. */
void sim_judges_unselected(struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                           wg_position position);
/* The same for a record that it may or may not leave out on purpose. */
void sim_judges_doubt_loss(struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                           wg_position position);
void sim_judges_review_losses(struct sim_judges *b, uint32_t exporter);
/* Says where the records that are still reported as lost should have been. */
void sim_judges_place_losses(struct sim_judges *b, uint32_t exporter,
                             const struct sim_place *place);

#endif
