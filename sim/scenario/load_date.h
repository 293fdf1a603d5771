/* `cluster.date`: when a run takes place ("Dates" in docs/reference/sinks.md). */
#ifndef SIM_SCENARIO_LOAD_DATE_H
#define SIM_SCENARIO_LOAD_DATE_H

#include "sim/scenario/loader.h"

SIM_READER(sim_read_date); /* int64_t */
/* Sets `present_ms` and `epoch_offset_ms`, once all keys are read. */
void sim_resolve_date(struct sim_loader *loader);
/* Replaces `today` with what it means, also where it is that exporter's default. */
int64_t sim_date_for(int64_t date_ms, const struct sim_exporter_options *exporter);
/* As a scenario has it. The caller frees it. */
char *sim_date_text(int64_t date_ms);
/* Makes `today` mean that date, or the fixed one for 0, in this process and in its workers. */
void sim_set_today(int64_t present_ms);

#endif
