/* The stack of a thread of native code, which the clock hook writes on request. */
#ifndef SIM_EXPORTER_HOST_NATIVE_STACKS_H
#define SIM_EXPORTER_HOST_NATIVE_STACKS_H

#include "sim/exporter_host/clock/program_clock.h"

struct sim_traced_files;

/* A heading, and a line such as "flush(ledger.c:84)" for each frame: the exporter's own are
 * indented by two spaces, and others by four. To be freed; NULL if the thread does not respond.
 * `path` is that of the shared object. `files` are served meanwhile, and may be NULL. */
char *sim_native_stack(const struct sim_program_clock *clock, pid_t thread, const char *path,
                       struct sim_traced_files *files);

#endif
