/* Runs a command that reads a sink, `contents` or `state`, and says what a failure means. */
#ifndef SIM_EXPORTER_HOST_SINK_READING_H
#define SIM_EXPORTER_HOST_SINK_READING_H

#include "sim/exporter_host/sink_access/sink_command.h"

enum sim_read_status {
    SIM_READ_OK,
    SIM_READ_ABSENT,   /* its error names a table or file of the sink that does not exist yet */
    SIM_READ_AS_EMPTY, /* it failed as it does for an empty sink, or as it always does */
    SIM_READ_NO_FILE,  /* it misses some file, which may also be the command's own script */
    SIM_READ_CORRUPT,  /* the exporter has damaged its database */
    SIM_READ_EXITED,   /* with any other exit code */
    SIM_READ_FAILED
};

/* An exporter may create its table or file only when it has something to store. */
static inline bool sim_read_may_be_empty(enum sim_read_status status) {
    return status >= SIM_READ_ABSENT && status <= SIM_READ_NO_FILE;
}

struct sim_reading_hints {
    bool is_empty;     /* the sink has just been emptied, so a failure is remembered */
    const char *clear; /* the command that empties it, or NULL */
};

/* As sim_sink_command_run. `message` is set unless the status is SIM_READ_OK. */
enum sim_read_status sim_sink_command_read(const struct sim_sink_command *command,
                                           struct sim_reading_hints hints, struct text *ret_output,
                                           char *message, size_t size);

#endif
