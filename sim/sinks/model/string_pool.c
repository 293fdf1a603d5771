/* See string_pool.h. The hash table has linear probing, and is at most half full. */
#include "sim/sinks/model/string_pool.h"

#include "waggle/base/hash.h"

#include <stdlib.h>

struct sim_pooled_string {
    uint32_t len;
    char bytes[];
};

text_view sim_string_pool_get(const struct sim_string_pool *pool, uint32_t number) {
    return (text_view){pool->strings[number]->bytes, pool->strings[number]->len};
}

/* The one that has the text's number, or else the free one for it. */
static uint32_t *slot_of_string(const struct sim_string_pool *pool, text_view text) {
    for (uint64_t hash = wg_hash_bytes(text.ptr, text.len, 0);; hash++) {
        uint32_t *slot = &pool->slots[hash & (pool->slot_count - 1)];
        if (*slot == SIM_NO_STRING || text_equal(sim_string_pool_get(pool, *slot), text)) {
            return slot;
        }
    }
}

static void double_string_slots(struct sim_string_pool *pool) {
    free(pool->slots);
    pool->slot_count = pool->slot_count == 0 ? 64 : 2 * pool->slot_count;
    pool->slots = sim_must_alloc(pool->slot_count * sizeof *pool->slots);
    memset(pool->slots, 0xFF, pool->slot_count * sizeof *pool->slots);
    for (uint32_t i = 0; i < pool->count; i++) {
        *slot_of_string(pool, sim_string_pool_get(pool, i)) = i;
    }
}

uint32_t sim_string_pool_add(struct sim_string_pool *pool, text_view text) {
    if (2 * pool->count >= pool->slot_count) {
        double_string_slots(pool);
    }
    uint32_t *slot = slot_of_string(pool, text);
    if (*slot == SIM_NO_STRING) {
        struct sim_pooled_string *copy = sim_must_alloc(sizeof *copy + text.len + 1);
        copy->len = (uint32_t)text.len;
        if (text.len > 0) {
            memcpy(copy->bytes, text.ptr, text.len);
        }
        copy->bytes[text.len] = '\0';
        pool->strings =
            sim_must_grow(pool->strings, &pool->capacity, pool->count + 1, sizeof(void *));
        *slot = (uint32_t)pool->count;
        pool->strings[pool->count++] = copy;
    }
    return *slot;
}

uint32_t sim_string_pool_find(const struct sim_string_pool *pool, text_view text) {
    return pool->count == 0 ? SIM_NO_STRING : *slot_of_string(pool, text);
}

void sim_string_pool_done(struct sim_string_pool *pool) {
    for (size_t i = 0; i < pool->count; i++) {
        free(pool->strings[i]);
    }
    free(pool->strings);
    free(pool->slots);
    *pool = (struct sim_string_pool){0};
}
