/* Which build and scenario produced stored data. A seed reproduces a run within one version only,
 * so whoever repeats or compares stored runs is told about differences. */
#ifndef SIM_CLI_PROVENANCE_H
#define SIM_CLI_PROVENANCE_H

#include "sim/world/spec/scenario.h"

#include <stdio.h>

/* The comment lines at the top of choices.txt, to be freed. `run_dir` may be NULL. */
char *cli_choices_header(const struct sim_scenario *scenario, const char *run_dir);
/* Warns on stderr if the file was recorded by another build, or with another scenario. */
void cli_warn_about_choices(const char *path, const struct sim_scenario *scenario);
/* Warns on stderr if `path` is, or lies in, a run directory of another version or build. True if
 * it did. */
bool cli_warn_about_run_dir(const char *path);
/* The plan of --vary (reports/compare/variation.h) as a new reference, or NULL. */
struct json_t *cli_variation_of(const char *run_dir);
/* One line for each difference in build, scenario text or exporter code between two results that
 * lie in run directories. */
void cli_print_provenance_changes(const char *before, const char *after, FILE *out);

#endif
