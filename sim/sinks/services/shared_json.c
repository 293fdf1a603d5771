/* Remembers the latest record of each partition. It is recognised by its whole content, because a
 * restore or another run puts other records at the same position. */
#include "sim/sinks/services/shared_json.h"

#include "waggle/codec/json.h"

#include <stddef.h>
#include <string.h>

/* Large records gain nothing: rendering them is mostly copying. */
enum { SLOTS = 32, SLOT_BYTES = 8192, PARTS = 5 };

static_assert(sizeof(struct wg_record) == 88 + PARTS * sizeof(struct wg_bytes),
              "is_remembered must compare every field");

static struct slot {
    wg_partition_id partition;
    struct wg_record record; /* its parts point into `bytes` */
    struct wg_bytes json;    /* so does this; empty = the slot is unused */
    uint8_t bytes[SLOT_BYTES];
} slots[SLOTS];

static bool is_remembered(const struct slot *slot, const struct wg_record *record,
                          wg_partition_id partition) {
    const struct wg_record *known = &slot->record;
    size_t numbers = offsetof(struct wg_record, protocol_version) + sizeof known->protocol_version;
    return slot->json.len > 0 && slot->partition == partition &&
           memcmp(known, record, numbers) == 0 &&
           memcmp(known->broker_version, record->broker_version, sizeof known->broker_version) ==
               0 &&
           wg_bytes_equal(known->value, record->value) &&
           wg_bytes_equal(known->rejection_reason, record->rejection_reason) &&
           wg_bytes_equal(known->authorization, record->authorization) &&
           wg_bytes_equal(known->agent, record->agent) &&
           wg_bytes_equal(known->request_tool_name, record->request_tool_name);
}

static void remember(struct slot *slot, const struct wg_record *record, wg_partition_id partition,
                     struct wg_bytes json) {
    struct wg_record *known = &slot->record;
    struct wg_bytes *parts[PARTS + 1] = {&slot->json,           &known->value,
                                         &known->authorization, &known->rejection_reason,
                                         &known->agent,         &known->request_tool_name};
    slot->partition = partition;
    slot->record = *record;
    slot->json = json;
    for (size_t i = 0, used = 0; i <= PARTS; used += parts[i++]->len) {
        if (parts[i]->len > SLOT_BYTES - used) {
            slot->json.len = 0;
            return;
        }
        if (parts[i]->len > 0) {
            parts[i]->ptr = memcpy(slot->bytes + used, parts[i]->ptr, parts[i]->len);
        }
    }
}

wg_status sim_shared_json(const struct wg_record *record, wg_partition_id partition,
                          struct wg_text *text) {
    struct slot *slot = &slots[partition % SLOTS];
    if (is_remembered(slot, record, partition)) {
        wg_text_put(text, (const char *)slot->json.ptr, slot->json.len);
        return WG_OK;
    }
    size_t start = text->len;
    wg_status status = wg_record_json(record, partition, text);
    if (status == WG_OK) {
        remember(slot, record, partition, wg_bytes_of(text->ptr + start, text->len - start));
    }
    return status;
}
