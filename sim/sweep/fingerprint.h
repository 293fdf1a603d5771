/* Hashes by which it can be told later whether something is still what was run. */
#ifndef SIM_CLI_FINGERPRINT_H
#define SIM_CLI_FINGERPRINT_H

#include "sim/world/spec/scenario.h"

uint64_t cli_fingerprint_file(const char *path);
/* Of the files that a scenario names (models and exporters), and of the options laid over it. */
uint64_t cli_fingerprint_inputs(const struct sim_scenario *scenario);
/* The same with its base files, and without the options. */
uint64_t cli_fingerprint_files(const struct sim_scenario *scenario);
/* It reveals nothing about the secrets in the text. `secrets` may be NULL. */
uint64_t cli_fingerprint_text(const struct sim_secrets *secrets, const char *text);
/* Of this program's sources (source_hash.cmake). */
uint64_t cli_fingerprint_build(void);
/* Of the faults, situations and judges, which runs count by number. */
uint64_t cli_fingerprint_tables(void);

#endif
