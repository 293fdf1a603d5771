/* The commands under `sink` in a scenario: `contents`, `state` and `clear`. */
#ifndef SIM_EXPORTER_HOST_SINK_COMMAND_H
#define SIM_EXPORTER_HOST_SINK_COMMAND_H

#include "sim/base/text.h"
#include "sim/os/secrets/secrets.h"

#define SIM_SINK_COMMAND_LIMIT_S 20 /* real seconds; then it is killed */
#define SIM_SINK_OUTPUT_LIMIT_MIB 1000 /* more would exhaust the memory of a worker */

struct sim_sink_command {
    const char *command; /* for the shell */
    const char *place;   /* where it is run; NULL = here */
    const char *folder;  /* of the run; NULL = none */
    const char *run_id;
    const struct sim_secrets *secrets; /* masked in messages; may be NULL */
    struct sim_database *database;     /* may be NULL */
    struct text *errors;               /* gets its standard error; may be NULL */
};

/* Appends the standard output, unmasked, and terminates it with a NUL. false: the command failed,
 * and `message` says how. */
bool sim_sink_command_run(const struct sim_sink_command *options, struct text *ret_output,
                          char *message, size_t size);
/* The same for a command of the user, with this environment; NULL = ours. Returns its exit code, or
 * -1 if it has none. */
int sim_sink_command_exit(const struct sim_sink_command *options, char *const *variables,
                          struct text *ret_output, char *message, size_t size);
/* Writes the masked command, followed by `why`. */
void sim_sink_command_complain(const struct sim_sink_command *options, const char *why,
                               char *message, size_t size);

#endif
