/* Compares a worker's files or database with its ledger, in its keeper. */
#ifndef SIM_KIT_GUIDED_SINK_READER_H
#define SIM_KIT_GUIDED_SINK_READER_H

#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/target.h"
#include "sim/run/cluster/run_folder.h"

struct kit_sink_reader;

/* Tells the worker about its sink, or sets its `problem`. It must be closed in any case. */
bool kit_sink_reader_open(const struct kit_target *target, struct kit_worker *worker,
                          const struct sim_run_folder *folder, struct kit_sink_reader **ret_reader);
/* See sim_spot_check_expect_rows. */
void kit_sink_reader_expect_rows(struct kit_sink_reader *reader);
/* For the worker's latest input. Sets its `reading`, and returns whether the sink was changed. */
bool kit_sink_reader_compare(struct kit_sink_reader *reader);
void kit_sink_reader_close(struct kit_sink_reader *reader); /* NULL is allowed */

#endif
