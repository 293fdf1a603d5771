/* Faults of the real files that exporters keep in the run's folder. They do nothing by themselves:
 * sim/exporter_host/sink_access/traced_files.c asks at each operation whether one of them hits it.
 */
#include "sim/exporter_host/sink_access/traced_files.h"
#include "sim/run/faults/fault.h"

static const char *const errors[] = {[SIM_FILE_EIO] = "EIO", [SIM_FILE_ENOSPC] = "ENOSPC"};
static const char *const holders[] = {[SIM_LOCKED_BY_WRITER] = "writer",
                                      [SIM_LOCKED_BY_READER] = "reader"};

const struct sim_fault_row sim_faults_of_file[] = {
    {.kind = SIM_FAULT_FILE_ERROR,
     .name = "file.error",
     .effect = "Operations on the exporter's files in the run's folder fail and have no effect.",
     .healing = "File operations succeed again.",
     .targets = SIM_TARGETS_EXPORTER,
     .params = {SIM_PARAM_WORD("errno", errors)},
     .by_name = true,
     .hits_operations = true},
    {.kind = SIM_FAULT_FILE_SHORT_WRITE,
     .name = "file.shortWrite",
     .effect = "Writes to the exporter's files store at most half of their bytes, and return "
               "that number.",
     .healing = "Writes store all of their bytes again.",
     .targets = SIM_TARGETS_EXPORTER,
     .by_name = true,
     .hits_operations = true},
    {.kind = SIM_FAULT_FILE_SYNC_ERROR,
     .name = "file.syncError",
     .effect = "Syncs of the exporter's files fail with EIO, and the data stays unsynced.",
     .healing = "Syncs succeed again, but do not write the data of those that failed.",
     .targets = SIM_TARGETS_EXPORTER,
     .by_name = true,
     .hits_operations = true},
    {.kind = SIM_FAULT_FILE_LOCKED,
     .name = "file.locked",
     .effect = "Another client holds a lock on the exporter's SQLite file for longer than its busy "
               "timeout. A `writer` blocks transactions, and a `reader` blocks commits without a "
               "write-ahead log.",
     .healing = "The other client releases its lock.",
     .targets = SIM_TARGETS_EXPORTER,
     .params = {SIM_PARAM_WORD("by", holders)},
     .by_name = true,
     .hits_operations = true},
    {.name = NULL}};
