/* The folder of one run, as pages need it. */
#ifndef SIM_CLI_RUN_FILES_H
#define SIM_CLI_RUN_FILES_H

#include "reports/html/page.h"
#include "sim/exporter_host/black_box.h"

/* A run that has left no story, as green ones do not, is made again for it from the scenario in the
 * run directory: if that needs neither foreign code nor a real sink, and gives the same hash. */
struct wg_run_files cli_run_files(const char *run_dir, const struct wg_run_result *run);
/* The story and the timeline in a folder, of whichever run. */
struct wg_run_files cli_files_in(const char *folder);
/* A new reference; NULL if there is no such file, or after a message if it is not JSON. */
struct json_t *cli_json_in(const char *folder, const char *name);
/* The last moments of a run whose worker has died, from its black box. */
void cli_run_files_from_box(const char *run_dir, const struct wg_run_result *run,
                            const struct sim_black_box *box);
/* The sentence of setup_sentence.h; empty if the run directory lacks the scenario. */
struct wg_phrase cli_run_setup(const char *run_dir, const struct wg_run_result *run);

#endif
