/* Writes strings and JSON as YAML that libyaml reads back unchanged. */
#ifndef SIM_SCENARIO_YAML_WRITE_H
#define SIM_SCENARIO_YAML_WRITE_H

#include "sim/os/secrets/secrets.h"

#include <stdio.h>

/* ${secret.NAME} stands for a literal secret. With the suffix it is a number, not a string. */
#define SIM_SECRET_REFERENCE "${secret."
#define SIM_SECRET_NUMBER ":number"

/* In double quotes, with escapes for the characters that YAML rejects or treats as line breaks. */
void sim_yaml_write_text(const char *text, FILE *out);
/* The same, with a reference in place of each literal secret. */
void sim_yaml_write_hidden(const char *text, const struct sim_secrets *secrets, FILE *out);
/* Compact JSON on one line, with references in place of literal secrets in its values. */
void sim_yaml_write_json(const char *json, const struct sim_secrets *secrets, FILE *out);
/* What must precede a key of `bytes` as written: YAML limits the length of implicit keys. */
const char *sim_yaml_key_prefix(size_t bytes);

#endif
