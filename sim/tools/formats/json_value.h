/* One JSON value as a tree of the JSON library, which would take twice as long to read it. */
#ifndef SIM_CLI_JSON_VALUE_H
#define SIM_CLI_JSON_VALUE_H

#include <jansson.h>
#include <stddef.h>

/* An object or a list, from its first bracket to its last. NULL and *ret_error as json_loadb with
 * JSON_ALLOW_NUL, which has the word on all that is not plain. The caller releases it. */
json_t *cli_json_value(const char *text, size_t len, json_error_t *ret_error);

#endif
