/* Merges changes of the same entity, and writes all entities as one bulk. */
#include "exporters/camunda/batch.h"

#include <stdlib.h>

struct camunda_entity {
    enum camunda_family family;
    uint32_t before; /* in its bucket, from 1 */
    int64_t routing, version;
    struct text id, document, patch;
};

static uint32_t *bucket_of(struct camunda_batch *batch, const struct camunda_change *change) {
    uint32_t hash = change->family;
    for (size_t i = 0; i < change->id.len; i++) {
        hash = hash * 31 + (unsigned char)change->id.ptr[i];
    }
    return &batch->buckets[hash % (sizeof batch->buckets / sizeof batch->buckets[0])];
}

static struct camunda_entity *entity_of(struct camunda_batch *batch,
                                        const struct camunda_change *change) {
    uint32_t *bucket = bucket_of(batch, change);
    for (uint32_t number = *bucket; number != 0; number = batch->entities[number - 1].before) {
        struct camunda_entity *entity = &batch->entities[number - 1];
        if (entity->family == change->family && text_equal(text_all(&entity->id), change->id)) {
            return entity;
        }
    }
    if (batch->count == batch->made) {
        batch->entities = sim_must_grow(batch->entities, &batch->capacity, batch->made + 1,
                                        sizeof *batch->entities);
        batch->entities[batch->made++] = (struct camunda_entity){.before = 0};
    }
    struct camunda_entity *entity = &batch->entities[batch->count++];
    entity->family = change->family;
    entity->routing = change->routing;
    entity->id.len = entity->document.len = entity->patch.len = 0;
    text_put(&entity->id, change->id);
    entity->before = *bucket;
    *bucket = (uint32_t)batch->count;
    return entity;
}

static void apply_patch(struct camunda_batch *batch, struct text *object, text_view patch) {
    batch->spare.len = 0;
    scan_merge(&batch->spare, text_all(object), patch);
    object->len = 0;
    text_put(object, text_all(&batch->spare));
}

void camunda_batch_add(struct camunda_batch *batch, const struct camunda_change *change,
                       int64_t position) {
    struct camunda_entity *entity = entity_of(batch, change);
    batch->bytes -= entity->document.len + entity->patch.len;
    if (entity->document.len > 0 && change->patch.len > 0) {
        apply_patch(batch, &entity->document, change->patch);
        apply_patch(batch, &entity->patch, change->patch);
    } else {
        entity->document.len = entity->patch.len = 0;
        entity->version = change->version;
        text_put(&entity->document, change->document);
        text_put(&entity->patch, change->patch);
    }
    batch->bytes += entity->document.len + entity->patch.len;
    if (batch->position_count == 0 || batch->positions[batch->position_count - 1] != position) {
        batch->positions = sim_must_grow(batch->positions, &batch->position_capacity,
                                         batch->position_count + 1, sizeof position);
        batch->positions[batch->position_count++] = position;
    }
}

static void put_operation(struct text *lines, const struct camunda_entity *entity,
                          const char *index) {
    bool updates = entity->patch.len > 0;
    text_add(lines, updates ? "{\"update\":{\"_index\":\"" : "{\"index\":{\"_index\":\"");
    text_add(lines, index);
    text_add(lines, "\",\"_id\":\"");
    text_put(lines, text_all(&entity->id));
    if (entity->routing != 0) {
        text_add(lines, "\",\"routing\":\"");
        text_int(lines, entity->routing);
    }
    text_add(lines, "\"");
    if (updates) {
        text_add(lines, ",\"retry_on_conflict\":3}}\n{\"doc\":");
        text_put(lines, text_all(&entity->patch));
    } else if (entity->version != 0) {
        text_add(lines, ",\"version_type\":\"external\",\"version\":");
        text_int(lines, entity->version);
    }
    text_add(lines, updates ? ",\"upsert\":" : "}}\n");
    text_put(lines, text_all(&entity->document));
    text_add(lines, updates ? "}\n" : "\n");
}

bool camunda_batch_flush(struct camunda_batch *batch, const struct camunda_indices *indices,
                         struct search_client *client) {
    search_bulk_clear(&batch->bulk);
    for (size_t i = 0; i < batch->count; i++) {
        put_operation(&batch->bulk.lines, &batch->entities[i],
                      indices->names[batch->entities[i].family]);
        search_bulk_end_item(&batch->bulk);
    }
    if (!search_bulk_flush(&batch->bulk, client, batch->positions, batch->position_count)) {
        return false;
    }
    batch->count = batch->bytes = batch->position_count = 0;
    memset(batch->buckets, 0, sizeof batch->buckets);
    return true;
}

void camunda_batch_free(struct camunda_batch *batch) {
    for (size_t i = 0; i < batch->made; i++) {
        text_free(&batch->entities[i].id);
        text_free(&batch->entities[i].document);
        text_free(&batch->entities[i].patch);
    }
    free(batch->entities);
    free(batch->positions);
    search_bulk_free(&batch->bulk);
    text_free(&batch->spare);
}
