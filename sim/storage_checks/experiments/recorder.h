/* Records the logs and rows that the checks of one exporter see, for unit tests without a server
 * (docs/contributing/testing.md). Nothing happens unless WAGGLE_OBSERVATIONS names a folder. */
#ifndef SIM_STORAGE_CHECKS_RECORDER_H
#define SIM_STORAGE_CHECKS_RECORDER_H

#include "sim/storage_checks/subject.h"

void sim_recording_begin(const struct sim_subject *subject);
void sim_recording_end(void);
bool sim_is_recording(void);

void sim_record_clock(int64_t latest_ms);
/* Starts a reading of the sink. The result passes the rows on to `reader`. */
struct sim_db_reader sim_record_scan(const struct sim_db_reader *reader);
/* These refer to the latest reading. */
void sim_record_step(bool is_settled);
void sim_record_log(const char *role, const struct sim_feed *feed);
void sim_record_result(const char *name, const struct sim_trial *trial,
                       const struct sim_reference *result);

#endif
