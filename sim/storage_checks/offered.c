/* Keeps copies of the records that an exporter is offered (offered.h). */
#include "sim/storage_checks/offered.h"

#include "sim/os/host_env.h"
#include "waggle/base/hash.h"
#include "waggle/codec/metadata.h"
#include "waggle/codec/record_json.h"

#include <stdlib.h>

enum { RECENT_BYTES = 8 << 20 }; /* of all partitions, unless everything is kept */

void sim_offered_init(struct sim_offered *offered, uint32_t partition_count, bool keeps_all) {
    *offered = (struct sim_offered){
        .partitions = sim_must_zeros(partition_count * sizeof *offered->partitions),
        .partition_count = partition_count,
        .keeps_all = keeps_all};
}

static size_t size_of(const struct wg_record *record) {
    return sizeof(struct sim_offered_record) + record->rejection_reason.len +
           record->authorization.len + record->agent.len + record->request_tool_name.len +
           record->value.len;
}

static void drop_oldest(struct sim_offered_partition *list, size_t count) {
    if (count == 0) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        list->bytes -= size_of(&list->records[i]->record);
        free(list->records[i]->document);
        free(list->records[i]);
    }
    list->count -= count;
    memmove(list->records, list->records + count, list->count * sizeof(void *));
}

void sim_offered_done(struct sim_offered *offered) {
    for (uint32_t i = 0; i < offered->partition_count; i++) {
        drop_oldest(&offered->partitions[i], offered->partitions[i].count);
        free(offered->partitions[i].records);
    }
    free(offered->partitions);
}

/* The index of the first record at or after `position`. */
static size_t index_of(const struct sim_offered_partition *list, wg_position position) {
    size_t low = 0, high = list->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (list->records[middle]->record.position < position) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static uint8_t *move_bytes(struct wg_bytes *bytes, uint8_t *to) {
    if (bytes->len > 0) {
        memcpy(to, bytes->ptr, bytes->len);
    }
    bytes->ptr = to;
    return to + bytes->len;
}

static uint64_t hash_of(const struct wg_record *r, uint64_t seed) {
    const int64_t numbers[] = {r->position,          r->source_position,
                               r->key,               r->timestamp_ms,
                               r->record_type,       r->operation_reference,
                               r->value_type,        r->batch_operation_reference,
                               r->intent,            r->rejection_type,
                               r->record_version,    r->broker_version[0],
                               r->broker_version[1], r->broker_version[2]};
    uint64_t hash = wg_hash_bytes(numbers, sizeof numbers, seed);
    hash = wg_hash_bytes(r->rejection_reason.ptr, r->rejection_reason.len, hash);
    struct wg_bytes authorization = wg_metadata_authorization(r);
    hash = wg_hash_bytes(authorization.ptr, authorization.len, hash);
    return wg_hash_bytes(r->value.ptr, r->value.len, hash);
}

void sim_offered_add(struct sim_offered *offered, wg_partition_id partition,
                     const struct wg_record *record) {
    struct sim_offered_partition *list = &offered->partitions[partition - 1];
    if (!offered->keeps_all && list->bytes > RECENT_BYTES / offered->partition_count) {
        drop_oldest(list, list->count / 2);
        offered->has_dropped = true;
    }
    size_t at = index_of(list, record->position);
    if (at < list->count && list->records[at]->record.position == record->position) {
        offered->position_reused |= hash_of(record, 0) != hash_of(&list->records[at]->record, 0);
        return;
    }
    struct sim_offered_record *copy = sim_must_alloc(size_of(record));
    *copy = (struct sim_offered_record){.record = *record, .partition = partition};
    uint8_t *bytes = move_bytes(&copy->record.rejection_reason, (uint8_t *)(copy + 1));
    bytes = move_bytes(&copy->record.request_tool_name, move_bytes(&copy->record.agent, bytes));
    move_bytes(&copy->record.value, move_bytes(&copy->record.authorization, bytes));
    list->records = sim_must_grow(list->records, &list->capacity, list->count + 1, sizeof(void *));
    memmove(list->records + at + 1, list->records + at, (list->count++ - at) * sizeof(void *));
    list->records[at] = copy;
    list->bytes += size_of(record);
}

struct sim_offered_record *sim_offered_find(const struct sim_offered *offered, int64_t partition,
                                            wg_position position) {
    if (partition < 1 || partition > offered->partition_count) {
        return NULL;
    }
    const struct sim_offered_partition *list = &offered->partitions[partition - 1];
    size_t at = index_of(list, position);
    return at < list->count && list->records[at]->record.position == position ? list->records[at]
                                                                              : NULL;
}

void sim_offered_json(const struct sim_offered_record *offered, struct text *ret_json) {
    struct wg_env env = cli_host_env();
    struct wg_text json = {.env = &env};
    ret_json->len = 0;
    if (wg_record_json(&offered->record, offered->partition, &json) == WG_OK) {
        text_put(ret_json, (text_view){json.ptr, json.len});
    }
    wg_text_free(&json);
}

struct sim_feed sim_feed_of(const struct sim_offered *offered) {
    struct sim_feed feed = {0};
    size_t capacity = 0;
    for (uint32_t p = 0; p < offered->partition_count; p++) {
        for (size_t i = 0; i < offered->partitions[p].count; i++) {
            feed.records = sim_must_grow(feed.records, &capacity, feed.count + 1, sizeof(void *));
            feed.records[feed.count++] = offered->partitions[p].records[i];
        }
    }
    return feed;
}

uint64_t sim_feed_hash(const struct sim_feed *feed) {
    uint64_t hash = feed->count;
    for (size_t i = 0; i < feed->count; i++) {
        hash = hash_of(&feed->records[i]->record, hash + feed->records[i]->partition);
    }
    return hash;
}
