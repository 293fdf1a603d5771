/* Documents lie one behind the other in blocks that are freed with their index; a hash table, over
 * which nothing iterates, finds them by id and shard. */
#include "sim/services/search/index.h"

#include "waggle/base/hash.h"

#include <stdlib.h>

enum { LEAST_BLOCK = 4096, USUAL_BLOCK = 64 * 1024, LEAST_SLOTS = 64 };

struct search_block {
    struct search_block *older;
    size_t used, size;
    char bytes[];
};

struct search_slot {
    uint32_t hash;
    uint32_t number; /* of a document, from 1; 0 = free */
};

static void *take(struct search_index *index, size_t bytes) {
    struct search_block *block = index->block;
    bytes = (bytes + 7) & ~(size_t)7;
    if (block == NULL || block->size - block->used < bytes) {
        size_t size = bytes + (block == NULL ? LEAST_BLOCK : USUAL_BLOCK);
        block = sim_must_alloc(sizeof *block + size);
        *block = (struct search_block){.older = index->block, .size = size};
        index->block = block;
        index->bytes += size;
    }
    block->used += bytes;
    return block->bytes + block->used - bytes;
}

static text_view keep(struct search_index *index, text_view text) {
    return text.len == 0 ? TEXT_NONE
                         : (text_view){memcpy(take(index, text.len), text.ptr, text.len), text.len};
}

void search_index_free(struct search_index *index) {
    while (index->block != NULL) {
        struct search_block *older = index->block->older;
        free(index->block);
        index->block = older;
    }
    search_mapping_free(index->mapping);
    text_free(&index->name);
    text_free(&index->aliases);
    text_free(&index->write_aliases);
    text_free(&index->read_aliases);
    text_free(&index->settings);
    text_free(&index->policy);
    free(index->documents);
    free(index->slots);
    free(index);
}

/* Of equal ids it is equal exactly if their shards are. */
static uint32_t hash_of(const struct search_index *index, text_view id, text_view routing) {
    uint32_t hash = (uint32_t)wg_hash_bytes(id.ptr, id.len, 0);
    uint32_t route = routing.len == 0 ? hash : (uint32_t)wg_hash_bytes(routing.ptr, routing.len, 0);
    return hash + route % index->shards;
}

struct search_document *search_index_find(const struct search_index *index, text_view id,
                                          text_view routing) {
    uint32_t hash = hash_of(index, id, routing);
    size_t mask = index->slot_count - 1;
    for (size_t i = hash & mask; index->count > 0 && index->slots[i].number != 0;
         i = (i + 1) & mask) {
        struct search_document *document = &index->documents[index->slots[i].number - 1];
        if (index->slots[i].hash == hash && text_equal(document->id, id)) {
            return document;
        }
    }
    return NULL;
}

static void place(struct search_index *index, struct search_slot slot) {
    size_t mask = index->slot_count - 1, i = slot.hash & mask;
    while (index->slots[i].number != 0) {
        i = (i + 1) & mask;
    }
    index->slots[i] = slot;
}

static void grow_slots(struct search_index *index) {
    struct search_slot *old = index->slots;
    size_t old_count = index->slot_count;
    index->slot_count = old_count == 0 ? LEAST_SLOTS : 2 * old_count;
    index->slots = sim_must_zeros(index->slot_count * sizeof *old);
    for (size_t i = 0; i < old_count; i++) {
        if (old[i].number != 0) {
            place(index, old[i]);
        }
    }
    free(old);
}

struct search_document *search_index_add(struct search_index *index, text_view id,
                                         text_view routing) {
    if (2 * index->count >= index->slot_count) {
        grow_slots(index);
    }
    index->documents = sim_must_grow(index->documents, &index->capacity, index->count + 1,
                                     sizeof *index->documents);
    struct search_document *document = &index->documents[index->count++];
    document->id = keep(index, id);
    document->routing = keep(index, routing);
    document->newest = NULL;
    place(index, (struct search_slot){hash_of(index, id, routing), (uint32_t)index->count});
    return document;
}

void search_index_write(struct search_index *index, struct search_document *document,
                        const struct search_version *version) {
    const struct search_version *older = document->newest;
    struct search_version *kept = take(index, sizeof *kept);
    *kept = *version;
    kept->older = older;
    kept->seq_no = index->writes++;
    bool is_repeat = older != NULL && text_equal(older->source, version->source);
    kept->source = is_repeat ? older->source : keep(index, version->source);
    document->newest = kept;
    index->has_records = index->has_records || version->record.position != 0;
}
