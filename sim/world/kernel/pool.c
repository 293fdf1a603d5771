/* Size-class allocator of a run.
 *
 * Classes: every 16 bytes up to 1 KiB, then four per doubling up to 1 MiB (at most a fifth is
 * wasted). A block comes from its class's free list, else from the chunk in use; what is left of a
 * chunk that is too short is cut into free blocks, so nothing is lost. Bigger blocks are malloc'ed
 * one by one and kept in a list, so that a reset finds them.
 *
 * Invariants: a block on a free list belongs to that class; chunks before `chunk_in_use` are carved
 * up, later ones are untouched since the last reset. Under AddressSanitizer everything takes the
 * way of big blocks, so that use after release and wrong sizes are found. */
#include "sim/world/kernel/pool.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

#define CHUNK_BYTES ((size_t)1 << 20)
#define GRAIN WG_SPARE_GRAIN
#define FINE_MAX WG_SPARE_MAX
#define FINE_CLASSES (FINE_MAX / GRAIN + 1) /* class 0 is unused */
#define CLASSES (FINE_CLASSES + 40)
#define CLASS_MAX CHUNK_BYTES
/* Snapshots of a large state follow each other, and fresh pages would cost more than their content.
 */
#define HUGE_BYTES ((size_t)16 << 20)

#if defined(__SANITIZE_ADDRESS__)
#define EVERY_BLOCK_ALONE 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define EVERY_BLOCK_ALONE 1
#endif
#endif
#ifndef EVERY_BLOCK_ALONE
#define EVERY_BLOCK_ALONE 0
#endif

/* Precedes a block of its own; 32 bytes keep the block aligned. */
struct big_block {
    struct big_block *next, *prev;
    size_t size;
    size_t unused;
};

struct sim_pool {
    struct wg_spare_blocks fine; /* its credit is the peak less the live bytes */
    struct wg_spare_block *coarse[CLASSES - FINE_CLASSES];
    uint8_t *at, *end; /* the rest of the chunk in use */
    uint8_t **chunks;
    size_t chunk_count, chunk_in_use; /* chunk_in_use counts those begun */
    struct big_block bigs;            /* ring */
    struct big_block *spare_huge;     /* released last, or NULL */
    size_t peak, big_bytes;
    uint64_t serial;
    int pattern;
};

static inline size_t class_of(size_t size) {
    if (size <= FINE_MAX) {
        return (size + GRAIN - 1 + (size == 0)) / GRAIN;
    }
    size_t last = size - 1;
    unsigned top = 63u - (unsigned)__builtin_clzll(last);
    return FINE_CLASSES + (top - 10) * 4 + ((last >> (top - 2)) & 3);
}

static inline size_t class_bytes(size_t class) {
    if (class < FINE_CLASSES) {
        return class * GRAIN;
    }
    size_t coarse = class - FINE_CLASSES;
    return (5 + coarse % 4) << (coarse / 4 + 8);
}

static inline struct wg_spare_block **list_of(struct sim_pool *pool, size_t class) {
    return class < FINE_CLASSES ? &pool->fine.lists[class - 1]
                                : &pool->coarse[class - FINE_CLASSES];
}

static inline void keep_free(struct sim_pool *pool, size_t class, struct wg_spare_block *block) {
    block->next = *list_of(pool, class);
    *list_of(pool, class) = block;
}

struct sim_pool *sim_pool_new(void) {
    struct sim_pool *pool = sim_must(calloc(1, sizeof *pool));
    pool->bigs.next = &pool->bigs;
    pool->bigs.prev = &pool->bigs;
    sim_pool_set_pattern(pool, -1);
    return pool;
}

static void free_bigs(struct sim_pool *pool) {
    struct big_block *big = pool->bigs.next;
    while (big != &pool->bigs) {
        struct big_block *next = big->next;
        free(big);
        big = next;
    }
    pool->bigs.next = &pool->bigs;
    pool->bigs.prev = &pool->bigs;
    pool->big_bytes = 0;
    free(pool->spare_huge);
    pool->spare_huge = NULL;
}

void sim_pool_free(struct sim_pool *pool) {
    if (pool == NULL) {
        return;
    }
    free_bigs(pool);
    for (size_t i = 0; i < pool->chunk_count; i++) {
        free(pool->chunks[i]);
    }
    free(pool->chunks);
    free(pool);
}

void sim_pool_reset_keep_memory(struct sim_pool *pool) {
    free_bigs(pool);
    memset(&pool->fine, 0, sizeof pool->fine);
    memset(pool->coarse, 0, sizeof pool->coarse);
    pool->at = NULL;
    pool->end = NULL;
    pool->chunk_in_use = 0;
    pool->peak = 0;
}

/* Cuts the rest of the chunk in use into free blocks, the biggest first. */
static void carve_rest(struct sim_pool *pool) {
    while (pool->end - pool->at >= (ptrdiff_t)GRAIN) {
        size_t left = (size_t)(pool->end - pool->at);
        size_t class = class_of(left);
        if (class_bytes(class) > left) {
            class--;
        }
        keep_free(pool, class, (void *)pool->at);
        pool->at += class_bytes(class);
    }
}

__attribute__((noinline))
static void *carve_next_chunk(struct sim_pool *pool, size_t bytes) {
    carve_rest(pool);
    if (pool->chunk_in_use == pool->chunk_count) {
        size_t table = (pool->chunk_count + 1) * sizeof *pool->chunks;
        pool->chunks = sim_must(realloc(pool->chunks, table));
        pool->chunks[pool->chunk_count++] = sim_must(malloc(CHUNK_BYTES));
    }
    uint8_t *chunk = pool->chunks[pool->chunk_in_use++];
    pool->at = chunk + bytes;
    pool->end = chunk + CHUNK_BYTES;
    return chunk;
}

static void *carve(struct sim_pool *pool, size_t bytes) {
    if ((size_t)(pool->end - pool->at) < bytes) {
        return carve_next_chunk(pool, bytes);
    }
    void *block = pool->at;
    pool->at += bytes;
    return block;
}

__attribute__((noinline))
static void *big_alloc(struct sim_pool *pool, size_t size) {
    struct big_block *big = NULL;
    if (size >= HUGE_BYTES) {
        big = pool->spare_huge;
        pool->spare_huge = NULL;
    }
    big = sim_must(realloc(big, sizeof *big + size));
    big->size = size;
    big->next = pool->bigs.next;
    big->prev = &pool->bigs;
    big->next->prev = big;
    pool->bigs.next = big;
    pool->big_bytes += sizeof *big + size;
    return big + 1;
}

static void big_release(struct sim_pool *pool, void *ptr, size_t size) {
    struct big_block *big = (struct big_block *)ptr - 1;
    if (big->size != size) {
        abort(); /* the caller gave back another size than it asked for */
    }
    big->next->prev = big->prev;
    big->prev->next = big->next;
    pool->big_bytes -= sizeof *big + size;
    if (size >= HUGE_BYTES && !EVERY_BLOCK_ALONE && pool->spare_huge == NULL) {
        pool->spare_huge = big;
    } else {
        free(big);
    }
}

static inline void *take(struct sim_pool *pool, size_t class) {
    struct wg_spare_block **list = list_of(pool, class), *block = *list;
    if (block == NULL) {
        return carve(pool, class_bytes(class));
    }
    *list = block->next;
    __builtin_prefetch(block->next);
    return block;
}

/* Whatever is not a small block that may stay as it is. */
static void *__attribute__((noinline)) alloc_otherwise(struct sim_pool *pool, size_t size) {
    bool alone = EVERY_BLOCK_ALONE || size > CLASS_MAX;
    void *block = alone ? big_alloc(pool, size) : take(pool, class_of(size));
    if (pool->pattern >= 0) {
        memset(block, pool->pattern, size);
    }
    return block;
}

struct wg_spare_blocks *sim_pool_spare(struct sim_pool *pool) {
    return EVERY_BLOCK_ALONE || pool->pattern >= 0 ? NULL : &pool->fine;
}

void *sim_pool_alloc(struct sim_pool *pool, size_t size) {
    pool->fine.credit -= (ptrdiff_t)size;
    if (pool->fine.credit < 0) {
        pool->peak += (size_t)-pool->fine.credit;
        pool->fine.credit = 0;
    }
    return size - 1 < FINE_MAX && sim_pool_spare(pool) != NULL ? take(pool, class_of(size))
                                                               : alloc_otherwise(pool, size);
}

static void __attribute__((noinline)) release_otherwise(struct sim_pool *pool, void *ptr,
                                                        size_t size) {
    if (EVERY_BLOCK_ALONE || size > CLASS_MAX) {
        big_release(pool, ptr, size);
    } else {
        keep_free(pool, class_of(size), ptr);
    }
}

void sim_pool_release(struct sim_pool *pool, void *ptr, size_t size) {
    if (ptr != NULL && (EVERY_BLOCK_ALONE || !wg_spare_give(&pool->fine, ptr, size))) {
        pool->fine.credit += (ptrdiff_t)size;
        release_otherwise(pool, ptr, size);
    }
}

void sim_pool_set_pattern(struct sim_pool *pool, int pattern) { pool->pattern = pattern; }

uint64_t sim_pool_serial(struct sim_pool *pool) { return ++pool->serial; }

struct sim_pool_stats sim_pool_stats(const struct sim_pool *pool) {
    struct sim_pool_stats stats = {pool->peak - (size_t)pool->fine.credit, pool->peak,
                                   pool->chunk_count * CHUNK_BYTES + pool->big_bytes};
    return stats;
}
