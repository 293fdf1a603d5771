/* The files of isolated exporters below the run's folder: their operations are events that faults
 * can hit, and a power loss rolls back what is not synced (docs/reference/file-faults.md).
 *
 * A replay traces nothing; it takes what happened from the recording. Every function accepts NULL
 * for `files`, which means that no exporter of the run has files to trace. */
#ifndef SIM_EXPORTER_HOST_TRACED_FILES_H
#define SIM_EXPORTER_HOST_TRACED_FILES_H

#include "sim/base/fault_kinds.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/os/child_process.h"

/* The parameters of file.error and file.locked. */
enum { SIM_FILE_EIO, SIM_FILE_ENOSPC };
enum { SIM_LOCKED_BY_WRITER, SIM_LOCKED_BY_READER };

/* Stands for all shared objects of a broker, which live in one process. */
#define SIM_SHARED_OBJECTS UINT32_MAX

struct sim_files_report {
    uint64_t operations;     /* also outside the exporters' calls */
    uint32_t power_failures; /* all that happened */
    uint32_t power_losses;   /* those that were applied to traced files */
    uint32_t under_living;   /* those that were not, because the files were still in use */
    uint32_t unread;         /* times that `contents` failed although the exporter was open again */
    uint8_t is_refused, is_switched_off, has_mapping, has_async_io;
    uint8_t keeps_all; /* sink.powerLoss is `keep` */
    uint8_t is_disturbed;    /* a fault has left the files in a state that may need repair */
    uint8_t is_inconclusive; /* the last output of `contents` (crash_contents.h) */
    uint8_t swaps_outside;   /* RENAME_EXCHANGE with a path outside the folder */
};

struct sim_traced_files *sim_traced_files_new(struct sim_plugin_port *port);
/* After all processes have ended. */
void sim_traced_files_free(struct sim_traced_files *files);

/* As sim_child_start and sim_child_end, for a process of `exporter` on the broker whose exporters
 * `programs` belongs to. */
pid_t sim_traced_files_start(struct sim_traced_files *files,
                             const struct sim_child_options *options, const void *programs,
                             uint32_t exporter);
int sim_traced_files_end(struct sim_traced_files *files, pid_t pid);
/* See sim_tracer_detach; the process should be ended soon. false: it is still traced. */
bool sim_traced_files_detach(struct sim_traced_files *files, pid_t pid);
bool sim_traced_files_traces(const struct sim_traced_files *files, uint32_t exporter);
/* Whether the system has denied ptrace, so that those processes run untraced after all. */
bool sim_traced_files_is_refused(const struct sim_traced_files *files);
/* Waits once for up to `limit_ms`, and lets a stopped thread continue without any event. */
void sim_traced_files_wait(struct sim_traced_files *files, int limit_ms);
/* A process lives on after this run, or joins it from an earlier one (program_pool.h). */
void sim_traced_files_leave(struct sim_traced_files *files, pid_t pid);
void sim_traced_files_adopt(struct sim_traced_files *files, pid_t pid, const void *programs,
                            uint32_t exporter);

/* That broker has lost power, and its processes have been ended. */
void sim_plugin_port_power_loss(struct sim_plugin_port *port, wg_node_id node, wg_time now);
/* The state so far; NULL without traced files. It is recorded, so a replay must ask at the same
 * points of the run. */
const struct sim_files_report *sim_plugin_port_files(struct sim_plugin_port *port);

#endif
