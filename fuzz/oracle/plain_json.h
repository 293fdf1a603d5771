/* The JSON form of values and records, written a byte at a time, as a reference for the codec. */
#ifndef FUZZ_ORACLE_PLAIN_JSON_H
#define FUZZ_ORACLE_PLAIN_JSON_H

#include "fuzz/oracle/plain_msgpack.h"
#include "waggle/codec/base64.h"
#include "waggle/codec/json.h"

void plain_string(struct output *out, struct wg_bytes text);
void plain_base64(struct output *out, struct wg_bytes bytes, enum wg_base64_form form);
/* false: the value has no JSON form. */
bool plain_json(struct output *out, const struct node *node);

static inline struct wg_bytes bytes_of_text(const struct wg_text *text) {
    return wg_bytes_of(text->ptr, text->len);
}

/* For any record, wg_record_json writes what the reference does, or both refuse. */
void check_record_json(const struct wg_record *record);

#endif
