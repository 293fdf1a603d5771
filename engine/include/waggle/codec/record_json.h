/* The one record-to-JSON writer, in the shape of Zeebe's exporters (reference: protocol 4).
 * Key order is fixed: partitionId, value, key, timestamp, valueType, brokerVersion, recordType,
 * sourceRecordPosition, intent, rejectionType, rejectionReason, authorizations, recordVersion,
 * operationReference, what later versions added, position. */
#ifndef WG_CODEC_RECORD_JSON_H
#define WG_CODEC_RECORD_JSON_H

#include "waggle/env.h"
#include "waggle/record.h"
#include "waggle/status.h"

/* A growable text the writer appends to; `capacity` grows through env's allocator. */
struct wg_text {
    struct wg_env *env;
    char *ptr;
    size_t len, capacity;
};
void wg_text_free(struct wg_text *text);

/* Appends the JSON object. CORRUPT if the value is not well-formed MessagePack (then `text` is as
 * before the call). */
WG_MUST_USE wg_status wg_record_json(const struct wg_record *record, wg_partition_id partition,
                                     struct wg_text *text);

/* What exporters call the property that has this name on the wire. */
const char *wg_exported_name(uint8_t value_type, const char *wire);
/* Whether the value has a `valueType` and an `intent` of that type. */
static inline bool wg_value_names_command(uint8_t value_type) {
    return value_type == WG_VT_COMMAND_DISTRIBUTION || value_type == WG_VT_ASYNC_REQUEST ||
           value_type == WG_VT_BUFFERED_COMMAND;
}

#endif
