/* Lets the clock hook find the offset at which a file was written (its shared.h). */
#ifndef SIM_EXPORTER_HOST_FILE_HISTORY_H
#define SIM_EXPORTER_HOST_FILE_HISTORY_H

#include "exporters/clock-hook/shared.h"

/* Before the wall clock moves by `length`. Other processes of the run may be `lead` ahead of it.
 * It does not allocate. */
void sim_file_history_note_move(struct wg_clock_shared *shared, int64_t length, int64_t lead);
/* No file that is written from now on has this time, or an earlier one. */
int64_t sim_file_history_latest_past();

#endif
