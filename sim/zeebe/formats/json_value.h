/* Builds a jansson tree from a JSON cursor, which is much faster than jansson's own parser. */
#ifndef SIM_CLI_JSON_VALUE_H
#define SIM_CLI_JSON_VALUE_H

#include "reports/dumps/json_cursor.h"

#include <jansson.h>

/* Reads the next value. It accepts what json_loadb accepts with JSON_ALLOW_NUL and JSON_DECODE_ANY.
 * The caller releases the value. NULL: see the cursor's `error` and `line`. `scratch` is working
 * memory that can be reused between calls. */
json_t *cli_json_value(struct wg_cursor *cursor, struct text *scratch);

#endif
