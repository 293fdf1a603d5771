/* Reads Protobuf's wire format without a schema. */
#ifndef SIM_MODEL_PROTOBUF_H
#define SIM_MODEL_PROTOBUF_H

#include "sim/base/text.h"

/* Appends the message as a JSON object with members such as "#1", which repeat if their field does.
 * The entries of a map get their keys as names. false: it is no message; nothing was appended. */
bool sim_protobuf_json(struct text *out, text_view message);
/* UTF-8 without control characters other than tabs and line breaks. */
bool sim_is_plain_text(text_view value);

/* Whether a column is such a field, whose numbers mean nothing to a reader. */
static inline bool sim_is_protobuf_field(const char *column) {
    return strstr(column, ".#") != NULL;
}

#endif
