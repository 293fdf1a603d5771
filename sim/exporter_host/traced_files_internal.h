/* What traced_files.c and crash_contents.c share. */
#ifndef SIM_EXPORTER_HOST_TRACED_FILES_INTERNAL_H
#define SIM_EXPORTER_HOST_TRACED_FILES_INTERNAL_H

#include "sim/exporter_host/traced_files.h"
#include "sim/exporter_host/watchers.h"
#include "sim/file_faults/tracer.h"

struct sim_traced_files {
    struct sim_plugin_port *port;
    bool is_live; /* `tracer` is in use: this is no replay, and tracing is not switched off */
    struct sim_tracer tracer;
    struct sim_watcher watcher;
    struct sim_file_owner *owners;
    struct sim_held_stop *held;
    struct sim_files_report report;
    uint32_t power_loss; /* enum sim_power_loss */
    bool has_stream;
    struct sim_stream stream;
    wg_time failed_at;       /* the last power failure, */
    uint32_t postponed;      /* and how many of that moment found a living process */
    bool is_disturbed;       /* a fault has left the files in a state that may need repair */
    /* crash_contents.c */
    wg_position *exported; /* by partition: the highest position that an exporter was given */
    bool has_listed;       /* `contents` has printed a record */
    bool awaits_repair;    /* it is to run again, before the first export after an open */
    bool was_opened;
    bool is_too_late;      /* it failed then too, so re-delivery may hide a loss */
};

#endif
