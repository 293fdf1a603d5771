/* Gives a failure of delivery the same observer as a run in the cluster has. Only the replays that
 * confirm a finding ask for it (kit_worker.journal.is_on); otherwise these functions do nothing. */
#ifndef SIM_KIT_GUIDED_WITNESS_H
#define SIM_KIT_GUIDED_WITNESS_H

#include "sim/base/reasons.h"
#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/target.h"

struct sim_observer;

/* Replaces the observer of the previous play, which has stayed for the comparison with the sink.
 * `now` is borrowed until kit_witness_end_play. May return NULL. */
struct sim_observer *kit_witness_begin_play(const struct kit_target *target,
                                            struct kit_worker *worker, const wg_time *now);
void kit_witness_end_play(void);
/* Reports the failures that have been injected since the last report. */
void kit_witness_note_failures(void);
/* Leaves the evidence about the latest play in the worker. The records from its `damaged` up to
 * `last` are missing, unless the ledger knows better. */
void kit_witness_conclude(enum kit_ending ending, wg_position last);

/* Of the violation that a failure becomes. */
enum sim_reason_code kit_reason_of(enum kit_ending ending);

#endif
