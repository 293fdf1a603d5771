/* Parses JSON into Jansson's values. Jansson's own parser makes several calls for each byte, which
 * takes longer for a response with a document than the round trip that brought it. */
#ifndef WG_EXPORTERS_STDIO_JSON_TREE_H
#define WG_EXPORTERS_STDIO_JSON_TREE_H

#include <jansson.h>

/* Gives the same value or error as json_loadb. `reterr` may be NULL, and is set only on failure. */
json_t *wg_json_tree(const char *text, size_t len, size_t flags, json_error_t *reterr);

#endif
