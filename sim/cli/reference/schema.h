/* The scenario format as its tables tell it: JSON Schema, reference page, single keys. */
#ifndef SIM_CLI_SCHEMA_H
#define SIM_CLI_SCHEMA_H

#include "sim/scenario/schema_fields.h"

#include <stdio.h>

/* Room for what cli_field_value and cli_param_value write; lists of words can be long. */
/* A JSON Schema (draft-07, which editors know). */
void cli_schema_json(FILE *out);
/* The whole format on one page. */
void cli_schema_page(FILE *out);
/* One chapter as a page of the manual: keys, faults, events, exporters or errors. */
void cli_schema_chapter(const char *format, FILE *out);
/* docs/reference/invariants.md */
void cli_invariants_page(FILE *out);
/* docs/reference/trace-events.md */
void cli_trace_page(FILE *out);

#endif
