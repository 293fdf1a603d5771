/* Which scenarios a command is about: files and folders on the command line, loaded and checked. */
#ifndef SIM_CLI_SELECTION_H
#define SIM_CLI_SELECTION_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"

struct cli_selection {
    struct sim_scenario **scenarios; /* in the order given; folders in byte order of the paths */
    uint32_t count;
    struct json_t *variation; /* if they are variants of one scenario (variants.h), else NULL */
};

/* Loads everything below `paths`. CLI_OK; CLI_USAGE after all errors were printed on stderr;
 * CLI_NOTHING when there is no scenario. The selection is freed by the caller in any case. */
int cli_select(const char *const *paths, uint32_t path_count, struct cli_selection *ret_selection);
/* The same with some keys of each scenario changed (sim/scenario/overrides.h), unless NULL. */
int cli_select_overridden(const char *const *paths, uint32_t path_count, const char *overrides,
                          struct cli_selection *ret_selection);
void cli_selection_done(struct cli_selection *selection);
/* Passes on a file, or the scenarios in a folder. false after a message, or if `take` fails. */
bool cli_each_scenario_file(const char *path, bool (*take)(void *ctx, const char *file), void *ctx);

/* False after a message if --zeebe-version contradicts the scenario. */
bool cli_check_version(const struct sim_scenario *scenario);
/* Whether `text`, which may be NULL, contains a secret of the scenario. */
bool cli_reveals_secret(const struct sim_scenario *scenario, const char *text);

/* Has it exporters that are somebody else's native code? */
bool cli_is_foreign(const struct sim_scenario *scenario);
/* Whether it has a shared object, even if only after an upgrade. */
bool cli_has_shared_object(const struct sim_scenario *scenario);
/* Has it exporters that write to a real address? */
bool cli_has_real_sink(const struct sim_scenario *scenario);
/* Is it known that this run has left nothing outside of the simulation, so that more runs than were
 * asked for do no harm? */
bool cli_stayed_inside(const struct sim_scenario *scenario, const struct wg_run_result *run);
/* For names that come from results and go into paths. */
bool cli_is_scenario_name(const char *name);

#endif
