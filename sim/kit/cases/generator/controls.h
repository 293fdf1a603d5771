/* Finds an argument of --vary that the exporter ignores. The plans that had another value of it run
 * again with the usual args, until one of these controls differs. */
#ifndef SIM_KIT_GENERATOR_CONTROLS_H
#define SIM_KIT_GENERATOR_CONTROLS_H

#include "sim/kit/target/command.h"

struct kit_controls {
    struct kit_control *all;
    size_t count;
    size_t next;      /* the first that has neither run nor been left out */
    json_t *effects; /* whether each argument has shown one, by its name; nullptr before any */
};

/* Whether the exporter's arguments need controls. The others are known to be settings. */
bool kit_controls_apply(const struct kit_target *target);
/* Takes the plan over. It is kept if it changes one argument. */
void kit_controls_add(struct kit_controls *controls, struct kit_plan plan,
                      const struct wg_run_result *run);
/* Writes the next control as a job. false: none is needed, or the command has stopped. */
bool kit_controls_next(struct kit_controls *controls, struct kit_command *command,
                       const char *name, struct cli_job *ret_job);
/* The result of the latest job. */
void kit_controls_take(struct kit_controls *controls, const struct wg_run_result *run);
/* An argument whose values have changed no run, or nullptr. */
const char *kit_controls_idle_argument(const struct kit_controls *controls);
void kit_controls_done(struct kit_controls *controls);

#endif
