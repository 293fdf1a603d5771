/* Reads the results of an earlier sweep, and checks them against its plan. */
#ifndef SIM_SWEEP_STORED_SWEEP_H
#define SIM_SWEEP_STORED_SWEEP_H

#include "reports/result_file.h"
#include "sim/sweep/sweep_plan.h"

/* The plan's scenarios, with only their names and paths. */
struct cli_selection cli_plan_selection(const json_t *plan);
/* As wg_result_file_read. If the sweep was killed, the runs that it did not reach are skipped. */
bool cli_read_sweep(const char *path, struct wg_result_file *ret_file, char *message, size_t size);
/* Whether the folder holds one of several shards. */
bool cli_is_shard_dir(const char *run_dir);

#endif
