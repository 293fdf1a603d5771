/* Boolean query parameters of the management API, converted as Spring converts them. */
#ifndef WAGGLE_QUERY_BOOLEAN_H
#define WAGGLE_QUERY_BOOLEAN_H

#include <stdbool.h>

/* Reads the first parameter called `name` from the decoded `path`. A missing or empty parameter is
 * false. Returns false if the value is not a boolean. */
bool wg_query_boolean(const char *path, const char *name, bool *ret_value);

#endif
