/* Ranges of files that are passed on without a copy (see disk_excerpt.h). */
#include "sim/world/disk_excerpt.h"

#include "sim/base/memory.h"
#include "sim/world/disk_model.h"

#include <stdlib.h>

/* The bytes of the buffer. */
struct excerpt {
    struct wg_env env; /* frees the buffer */
    struct wg_disk *disk;
    struct disk_extents extents; /* the first and last may exceed the range */
    uint64_t offset;
    struct disk_extent data; /* of a padded one, which has no disk and no other extent */
};

static struct excerpt *excerpt_of(struct wg_buf *buf) {
    return (struct excerpt *)(void *)buf->bytes;
}

static void release(struct wg_env *env, void *ptr, size_t size) {
    struct excerpt *excerpt = excerpt_of(ptr);
    struct sim_pool *pool = excerpt->disk->pool;
    (void)env, (void)size; /* that of the range */
    disk_extents_clear(&excerpt->extents, pool);
    sim_pool_release(pool, ptr, sizeof(struct wg_buf) + sizeof *excerpt);
}

static const struct wg_env_ops excerpt_ops = {.free = release};

/* A whole buffer stays whole, so that it is sealed only once for all who share it. */
static struct disk_extent clip(struct disk_extent extent, uint64_t start, uint64_t end) {
    if (sim_cold_is_block(extent.buf) || extent.len == extent.buf->len) {
        return extent;
    }
    start = start > extent.offset ? start : extent.offset;
    end = end < extent.offset + extent.len ? end : extent.offset + extent.len;
    uint32_t from = extent.from + (uint32_t)(start - extent.offset);
    return (struct disk_extent){start, extent.buf, from, (uint32_t)(end - start)};
}

struct wg_buf *sim_excerpt_new(struct wg_disk *disk, const struct disk_extents *content,
                               uint64_t offset, uint32_t len) {
    struct wg_buf *buf = sim_pool_alloc(disk->pool, sizeof *buf + sizeof(struct excerpt));
    struct excerpt *excerpt = excerpt_of(buf);
    *buf = (struct wg_buf){.env = &excerpt->env, .refs = 1, .len = len};
    *excerpt = (struct excerpt){.env = {.ops = &excerpt_ops}, .disk = disk, .offset = offset};
    uint32_t first = disk_extents_search(content, offset);
    uint32_t behind = disk_extents_search(content, offset + len);
    behind += behind < content->count && content->items[behind].offset < offset + len;
    if (len == 0 || first == behind) {
        return buf;
    }
    disk_extents_reserve(&excerpt->extents, disk->pool, behind - first);
    for (uint32_t i = first; i < behind; i++) {
        wg_buf_ref(content->items[i].buf);
        disk_extents_append(&excerpt->extents, clip(content->items[i], offset, offset + len));
    }
    return buf;
}

static void release_padded(struct wg_env *, void *ptr, size_t) {
    wg_buf_unref(excerpt_of(ptr)->data.buf);
    free(ptr);
}

static const struct wg_env_ops padded_ops = {.free = release_padded};

struct wg_buf *sim_excerpt_padded(struct wg_buf *data, uint32_t len) {
    struct wg_buf *buf = sim_must_alloc(sizeof *buf + sizeof(struct excerpt));
    struct excerpt *excerpt = excerpt_of(buf);
    *buf = (struct wg_buf){.env = &excerpt->env, .refs = 1, .len = len};
    *excerpt = (struct excerpt){
        .env = {.ops = &padded_ops},
        .extents = {.items = &excerpt->data, .count = data->len > 0, .end = data->len},
        .data = {.buf = data, .len = data->len}};
    return buf;
}

struct wg_buf *sim_excerpt_unpadded(const struct wg_buf *buf) {
    const struct excerpt *own = (const void *)buf->bytes;
    return buf->env->ops == &padded_ops ? own->data.buf : NULL;
}

bool sim_is_excerpt(const struct wg_buf *buf) {
    return buf->env->ops == &excerpt_ops || buf->env->ops == &padded_ops;
}

uint64_t sim_excerpt_data_end(struct wg_buf *excerpt) {
    const struct excerpt *own = excerpt_of(excerpt);
    uint64_t end = own->extents.count == 0 ? 0 : own->extents.end - own->offset;
    return end < excerpt->len ? end : excerpt->len;
}

void sim_excerpt_read(struct wg_buf *excerpt, uint64_t offset, void *out, uint64_t len) {
    struct excerpt *own = excerpt_of(excerpt);
    disk_extents_read(&own->extents, own->offset + offset, out, len);
}

uint64_t sim_excerpt_resident_bytes(const struct wg_buf *excerpt) {
    const struct excerpt *own = (const struct excerpt *)(const void *)excerpt->bytes;
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < own->extents.count; i++) {
        const struct wg_buf *buf = own->extents.items[i].buf;
        bytes += sim_cold_is_block(buf) ? 0 : buf->len;
    }
    return bytes;
}

void sim_excerpt_seal(struct wg_buf *excerpt) {
    struct excerpt *own = excerpt_of(excerpt);
    if (own->disk->cold != NULL) {
        disk_seal_extents(own->disk, &own->extents);
    }
}
