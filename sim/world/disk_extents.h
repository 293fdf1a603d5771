/* The content of one file as a sorted list of extents, each a range of a shared buffer. Ranges
 * without an extent read as zeros. Appending is O(1), anything else a binary search.
 *
 * A sealed extent stands for several adjacent ones, and its `buf` is their block (disk_cold.c). */
#ifndef SIM_WORLD_DISK_EXTENTS_H
#define SIM_WORLD_DISK_EXTENTS_H

#include "sim/world/cold_store.h"

struct disk_extent {
    uint64_t offset; /* in the file */
    struct wg_buf *buf;
    uint32_t from, len; /* in buf->bytes */
};

/* Sorted by offset, never overlapping, never empty. All zero = no content. */
struct disk_extents {
    struct disk_extent *items;
    uint32_t count, capacity;
    uint64_t end;  /* no extent reaches behind it */
    uint32_t hint; /* where the last search ended; readers go forward */
    uint64_t sealed_end; /* nothing before it is left to seal */
    uint64_t old_end;    /* what lies before it is old enough to be sealed */
};

/* The same as disk_extents_write, for any case. */
void disk_extents_overwrite(struct disk_extents *list, struct sim_pool *pool,
                            struct disk_extent extent);
/* Sets the capacity, which is at least the count. */
void disk_extents_reserve(struct disk_extents *list, struct sim_pool *pool, uint32_t capacity);
/* Index of the first extent that ends behind `offset`; count = none. */
uint32_t disk_extents_search(const struct disk_extents *list, uint64_t offset);
/* Room for one more. */
void disk_extents_grow(struct disk_extents *list, struct sim_pool *pool);

/* An extent that is not empty, at or behind `end`, for which there is room. */
static inline void disk_extents_append(struct disk_extents *list, struct disk_extent extent) {
    list->end = extent.offset + extent.len;
    list->items[list->count++] = extent;
}

/* Puts a range of `buf` at `offset` over whatever is there; takes over one reference. Inline for
 * the usual cases: behind everything, and a small file that is written anew. */
static inline void disk_extents_write(struct disk_extents *list, struct sim_pool *pool,
                                      uint64_t offset, struct wg_buf *buf, uint32_t from,
                                      uint32_t len) {
    struct disk_extent *first = list->items;
    if (list->count == 1 && first->offset == offset && first->len == len) {
        struct wg_buf *before = first->buf;
        first->buf = buf;
        first->from = from;
        wg_buf_unref(before);
    } else if (len > 0 && offset >= list->end && list->count < list->capacity) {
        disk_extents_append(list, (struct disk_extent){offset, buf, from, len});
    } else {
        disk_extents_overwrite(list, pool, (struct disk_extent){offset, buf, from, len});
    }
}
/* Makes [start, end) zeros. */
void disk_extents_punch(struct disk_extents *list, struct sim_pool *pool, uint64_t start,
                        uint64_t end);
/* The first extent that ends behind `offset`, NULL = none. It may be sealed. Valid until the next
 * change. */
const struct disk_extent *disk_extents_find(struct disk_extents *list, uint64_t offset);
/* Copies [offset, offset + len) to `out`, zeros where there is nothing. */
void disk_extents_read(struct disk_extents *list, uint64_t offset, void *out, uint64_t len);
/* Drops all content and memory. */
void disk_extents_clear(struct disk_extents *list, struct sim_pool *pool);
/* Makes `list` the same as `source`, sharing its buffers. */
void disk_extents_copy(struct disk_extents *list, struct sim_pool *pool,
                       const struct disk_extents *source);

/* --- disk_cold.c. Returned extents are not sealed, and borrow their buffer until the next load. */
/* The extent itself or, of those that it stands for, the first that ends behind `offset`. */
struct disk_extent disk_extent_at(const struct disk_extent *extent, uint64_t offset);
/* Copies a range of the file that lies within the extent. */
void disk_extent_read_sealed(const struct disk_extent *sealed, uint64_t offset, uint8_t *out,
                             uint64_t len);
/* These count as if nothing were sealed. */
uint32_t disk_extents_count(const struct disk_extents *list);
struct disk_extent disk_extents_nth(const struct disk_extents *list, uint32_t number);
/* Replaces the sealed extent at `index` by those that it stands for. */
void disk_extents_thaw(struct disk_extents *list, struct sim_pool *pool, uint32_t index);

#endif
