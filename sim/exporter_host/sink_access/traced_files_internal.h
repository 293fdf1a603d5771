/* What traced_files.c and crash_contents.c share. */
#ifndef SIM_EXPORTER_HOST_TRACED_FILES_INTERNAL_H
#define SIM_EXPORTER_HOST_TRACED_FILES_INTERNAL_H

#include "sim/exporter_host/sink_access/traced_files.h"
#include "sim/exporter_host/sink_access/watchers.h"
#include "sim/sinks/file_faults/tracer.h"

struct sim_stored_partition {
    bool has_ack;
    bool awaits_repair; /* it has not been checked since a crash */
};

struct sim_traced_files {
    struct sim_plugin_port *port;
    bool has_files; /* otherwise processes are traced only for imitated kills */
    bool is_live; /* `tracer` is in use: this is no replay, and tracing is not switched off */
    struct sim_tracer tracer;
    struct sim_watcher watcher;
    struct sim_file_owner *owners;
    struct sim_held_stop *held;
    struct sim_files_report report;
    enum sim_power_loss power_loss;
    uint32_t power_failures; /* for the report */
    bool has_stream;
    struct sim_stream stream;
    wg_time failed_at;  /* the last power failure, */
    uint32_t postponed; /* and how many of that moment found the files in use */
    bool is_rolled_back; /* at that moment */

    /* crash_contents.c */
    struct sim_stored_partition *partitions; /* by exporter, then by partition */
    wg_position *exported; /* by partition: the highest position that an exporter was given */
    bool has_listed;       /* `contents` has printed a record */
    uint64_t acks;         /* until there is a sample */
    char *sample;          /* a copy of the folder at an early acknowledgement, or NULL */
    struct {
        bool is_allowed;
        const char *command; /* NULL = none has broken off */
        char message[512];
    } broken_off;
    const struct wg_exporter_ctx *resuming; /* whose first export after a crash comes next */
};

#endif
