/* Packs buffers into blocks of scratch storage, and keeps the blocks that were loaded last.
 *
 * A stored block is a table of `struct stored_buf`, followed by the bytes of the buffers. A large
 * buffer, such as the state in a snapshot, is a block by itself and has no table. Those are loaded
 * apart from the others, so that reading the log does not displace a snapshot that is being sent.
 */
#include "sim/world/cold_store.h"

#include "sim/base/memory.h"
#include "sim/base/scratch.h"
#include "waggle/env.h"

#include <stdlib.h>
#include <string.h>

enum {
    PERIOD_OF_ALL_LOGS = 64 << 20,
    SHORTEST_PERIOD = 128 << 10,
    FORCED_PERIOD = 8 << 10,
    LARGEST_BLOCK = 1 << 20,
    LOADED_BLOCKS = 4,
    LOADED_LARGE_BLOCKS = 8,
    LARGE_BUFFER = 4 << 20,
    FORCED_LARGE_BUFFER = 4 << 10,
    SLOT_BITS = 16 /* a buffer's cold_place is the number of its block, then its slot */
};

/* The bytes of a buffer with the mark WG_BUF_COLD_BLOCK. */
struct block {
    struct sim_scratch_block stored;
    uint32_t number, count;
    bool is_large;
};

struct stored_buf {
    uint32_t len, marks;
};

struct loaded_block {
    struct wg_buf **bufs;
    uint32_t number, count; /* count 0 = unused */
};

/* Buffers are freed through the env that made them. */
struct cold_env {
    struct wg_env env;
    struct cold_store *store;
};

struct cold_store {
    struct wg_cold port; /* first */
    struct cold_env of_blocks, of_loaded;
    struct sim_pool *pool;
    uint32_t block_bytes, large_bytes;
    struct wg_buf **blocks; /* by number; NULL = freed. Holds no references */
    uint32_t block_count, block_capacity;
    struct loaded_block loaded[LOADED_BLOCKS]; /* the most recently used one first */
    struct loaded_block loaded_large[LOADED_LARGE_BLOCKS];
    uint8_t *staging;
    size_t staging_bytes;
};

static struct cold_store *store_of(struct wg_env *env) {
    return ((struct cold_env *)(void *)env)->store;
}

static struct block *block_of(struct wg_buf *buf) { return (struct block *)(void *)buf->bytes; }

static void *allocate(struct wg_env *env, size_t size) {
    return sim_pool_alloc(store_of(env)->pool, size);
}

static void release(struct wg_env *env, void *ptr, size_t size) {
    sim_pool_release(store_of(env)->pool, ptr, size);
}

static void release_block(struct wg_env *env, void *ptr, size_t size) {
    struct block *block = block_of(ptr);
    store_of(env)->blocks[block->number] = NULL;
    sim_scratch_free(&block->stored);
    release(env, ptr, size);
}

static uint8_t *staging(struct cold_store *store, size_t bytes) {
    if (store->staging_bytes < bytes) {
        free(store->staging);
        store->staging_bytes = bytes + bytes / 4;
        store->staging = sim_must_alloc(store->staging_bytes);
    }
    return store->staging;
}

static void set_place(struct wg_buf *buf, uint32_t number, uint32_t slot) {
    buf->cold_place = (uint64_t)number << SLOT_BITS | slot;
    buf->marks |= WG_BUF_SEALED;
}

static void unload(struct loaded_block *loaded) {
    for (uint32_t i = 0; i < loaded->count; i++) {
        wg_buf_unref(loaded->bufs[i]);
    }
    free(loaded->bufs);
    *loaded = (struct loaded_block){.bufs = NULL};
}

static void unload_large(struct cold_store *store) {
    for (uint32_t i = 0; i < LOADED_LARGE_BLOCKS; i++) {
        unload(&store->loaded_large[i]);
    }
}

/* --- sealing ---------------------------------------------------------------------------------- */

/* The block that holds the buffer's bytes, or NULL. */
static struct wg_buf *home_of(const struct cold_store *store, const struct wg_buf *buf) {
    return (buf->marks & WG_BUF_SEALED) == 0 ? NULL : store->blocks[buf->cold_place >> SLOT_BITS];
}

static struct wg_buf *new_block(struct cold_store *store, struct sim_scratch_block stored,
                                uint32_t count) {
    if (store->block_count == store->block_capacity) {
        store->block_capacity = 2 * store->block_capacity + 64;
        store->blocks =
            sim_must_realloc(store->blocks, store->block_capacity * sizeof(struct wg_buf *));
    }
    struct wg_buf *buf = wg_buf_new(&store->of_blocks.env, sizeof(struct block));
    buf->marks = WG_BUF_COLD_BLOCK;
    *block_of(buf) = (struct block){stored, store->block_count, count, false};
    store->blocks[store->block_count++] = buf;
    return buf;
}

static struct wg_cold_run pack(struct cold_store *store, struct wg_buf *const *bufs,
                               uint32_t most) {
    uint32_t count = 0;
    size_t size = 0;
    while (count < most && size < store->block_bytes && home_of(store, bufs[count]) == NULL &&
           bufs[count]->len < store->large_bytes) {
        size += bufs[count++]->len;
    }
    size += count * sizeof(struct stored_buf);
    struct stored_buf *table = (void *)staging(store, size);
    uint8_t *at = (uint8_t *)(table + count);
    for (uint32_t i = 0; i < count; i++) {
        table[i] = (struct stored_buf){bufs[i]->len, bufs[i]->marks & WG_BUF_CHECKSUM_OK};
        memcpy(at, bufs[i]->bytes, bufs[i]->len);
        at += bufs[i]->len;
        set_place(bufs[i], store->block_count, i);
    }
    return (struct wg_cold_run){new_block(store, sim_scratch_put(table, size), count), 0,
                                (uint16_t)count};
}

static struct wg_cold_run pack_large(struct cold_store *store, struct wg_buf *buf) {
    unload_large(store);
    set_place(buf, store->block_count, 0);
    struct wg_buf *block = new_block(store, sim_scratch_put(buf->bytes, buf->len), 1);
    block_of(block)->is_large = true;
    return (struct wg_cold_run){block, 0, 1};
}

static struct wg_cold_run seal(struct wg_cold *cold, struct wg_buf *const *bufs, uint32_t most) {
    struct cold_store *store = (struct cold_store *)cold;
    struct wg_buf *home = home_of(store, bufs[0]);
    if (home == NULL) {
        return bufs[0]->len < store->large_bytes ? pack(store, bufs, most)
                                                 : pack_large(store, bufs[0]);
    }
    uint64_t place = bufs[0]->cold_place;
    uint16_t count = 1;
    while (count < most && (bufs[count]->marks & WG_BUF_SEALED) != 0 &&
           bufs[count]->cold_place == place + count) {
        count++;
    }
    return (struct wg_cold_run){wg_buf_ref(home), (uint16_t)place, count};
}

/* --- loading ---------------------------------------------------------------------------------- */

static struct loaded_block unpack(struct cold_store *store, const struct block *block) {
    struct loaded_block loaded = {sim_must_alloc(block->count * sizeof(struct wg_buf *)),
                                  block->number, block->count};
    if (block->is_large) {
        loaded.bufs[0] = wg_buf_new(&store->of_loaded.env, block->stored.size);
        sim_scratch_get(block->stored, loaded.bufs[0]->bytes);
        set_place(loaded.bufs[0], block->number, 0);
        return loaded;
    }
    struct stored_buf *table = (void *)staging(store, block->stored.size);
    sim_scratch_get(block->stored, table);
    const uint8_t *at = (const uint8_t *)(table + block->count);
    for (uint32_t i = 0; i < block->count; i++) {
        loaded.bufs[i] = wg_buf_copy(&store->of_loaded.env, at, table[i].len);
        loaded.bufs[i]->marks = table[i].marks;
        set_place(loaded.bufs[i], block->number, i);
        at += table[i].len;
    }
    return loaded;
}

static bool is_of(const struct loaded_block *loaded, const struct block *block) {
    return loaded->count > 0 && loaded->number == block->number;
}

struct wg_buf *const *sim_cold_load(struct wg_buf *buf) {
    struct cold_store *store = store_of(buf->env);
    const struct block *block = block_of(buf);
    struct loaded_block *all = block->is_large ? store->loaded_large : store->loaded;
    uint32_t at = 0, count = block->is_large ? LOADED_LARGE_BLOCKS : LOADED_BLOCKS;
    while (at + 1 < count && !is_of(&all[at], block)) {
        at++;
    }
    if (!is_of(&all[at], block)) {
        unload(&all[at]);
        all[at] = unpack(store, block);
    }
    struct loaded_block found = all[at];
    memmove(all + 1, all, at * sizeof *all);
    all[0] = found;
    return found.bufs;
}

static struct wg_buf *const *load(struct wg_cold *cold, struct wg_buf *block) {
    (void)cold;
    return sim_cold_load(block);
}

/* --- the store -------------------------------------------------------------------------------- */

struct wg_cold *sim_cold_new(struct sim_pool *pool, uint32_t partitions, uint32_t env_flags) {
    static const struct wg_env_ops of_blocks = {.alloc = allocate, .free = release_block};
    static const struct wg_env_ops of_loaded = {.alloc = allocate, .free = release};
    if (sim_spill_mode() == SIM_SPILL_OFF) {
        return NULL;
    }
    size_t share = PERIOD_OF_ALL_LOGS / partitions;
    size_t period =
        sim_spill_threshold(share > SHORTEST_PERIOD ? share : SHORTEST_PERIOD, FORCED_PERIOD);
    struct cold_store *store = sim_must_zeros(sizeof *store);
    store->port = (struct wg_cold){seal, load, period};
    store->of_blocks = (struct cold_env){{.ops = &of_blocks}, store};
    store->of_loaded = (struct cold_env){{.ops = &of_loaded, .flags = env_flags}, store};
    store->pool = pool;
    store->block_bytes = period / 2 < LARGEST_BLOCK ? (uint32_t)period / 2 : LARGEST_BLOCK;
    store->large_bytes = (uint32_t)sim_spill_threshold(LARGE_BUFFER, FORCED_LARGE_BUFFER);
    return &store->port;
}

void sim_cold_free(struct wg_cold *cold) {
    struct cold_store *store = (struct cold_store *)cold;
    if (store == NULL) {
        return;
    }
    for (uint32_t i = 0; i < LOADED_BLOCKS; i++) {
        unload(&store->loaded[i]);
    }
    unload_large(store);
    free(store->blocks);
    free(store->staging);
    free(store);
}

uint32_t sim_cold_block_bytes(const struct wg_cold *cold) {
    return ((const struct cold_store *)cold)->block_bytes;
}

uint32_t sim_cold_large_bytes(const struct wg_cold *cold) {
    return ((const struct cold_store *)cold)->large_bytes;
}
