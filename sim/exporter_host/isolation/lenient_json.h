/* Reads stored documents, which may hold what the JSON library rejects. */
#ifndef SIM_EXPORTER_HOST_LENIENT_JSON_H
#define SIM_EXPORTER_HOST_LENIENT_JSON_H

#include "sim/base/text.h"

#include <jansson.h>

#define SIM_REPLACEMENT_CHARACTER "\xEF\xBF\xBD"

/* Parses any JSON value, with Jansson's `flags`; NULL if it is none. A number that is out of range
 * becomes a string. Invalid UTF-8 and unpaired surrogates become U+FFFD. */
json_t *sim_json_lenient(text_view text, size_t flags);
/* Appends `text` with U+FFFD in place of each byte that is not valid UTF-8. */
void sim_put_valid_utf8(struct text *out, text_view text);

#endif
