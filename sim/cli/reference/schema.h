/* The scenario format as its tables tell it: JSON Schema, reference page, single keys. */
#ifndef SIM_CLI_SCHEMA_H
#define SIM_CLI_SCHEMA_H

#include "sim/scenario/schema_fields.h"

#include <stdio.h>

/* Room for what cli_field_value and cli_param_value write; lists of words can be long. */
/* A JSON Schema (draft-07, which editors know). */
void cli_schema_json(FILE *out);
/* docs/reference/scenarios.md and docs/reference/invariants.md. */
void cli_schema_page(FILE *out);
void cli_invariants_page(FILE *out);

#endif
