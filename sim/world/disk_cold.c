/* Moves the old content of a disk's files to cold storage, and back where something changes it.
 *
 * Adjacent extents of whole buffers become one sealed extent, from which the same extents can be
 * made again. Faults that draw an extent thus draw the same one, whatever is sealed. */
#include "sim/world/disk_model.h"

#include <string.h>

#define LARGEST_BUFFER (1U << 30) /* that scratch storage takes */
#define KEPT_PENDING 64U           /* room for more changes is given back */

/* `from` of a sealed extent holds the first slot and the count of its run. */
static struct disk_extent sealed_extent(uint64_t offset, struct wg_cold_run run, uint32_t len) {
    return (struct disk_extent){offset, run.block, (uint32_t)run.first << 16 | run.count, len};
}

static uint32_t count_of(const struct disk_extent *extent) {
    return sim_cold_is_block(extent->buf) ? extent->from & UINT16_MAX : 1;
}

static struct wg_buf *const *buffers_of(const struct disk_extent *sealed) {
    return sim_cold_load(sealed->buf) + (sealed->from >> 16);
}

/* --- reading ---------------------------------------------------------------------------------- */

struct disk_extent disk_extent_at(const struct disk_extent *extent, uint64_t offset) {
    if (!sim_cold_is_block(extent->buf)) {
        return *extent;
    }
    struct wg_buf *const *buf = buffers_of(extent);
    uint64_t start = extent->offset;
    for (; start + (*buf)->len <= offset; buf++) {
        start += (*buf)->len;
    }
    return (struct disk_extent){start, *buf, 0, (*buf)->len};
}

void disk_extent_read_sealed(const struct disk_extent *sealed, uint64_t offset, uint8_t *out,
                             uint64_t len) {
    struct wg_buf *const *buf = buffers_of(sealed);
    for (uint64_t skip = offset - sealed->offset; len > 0; buf++) {
        uint64_t from = skip < (*buf)->len ? skip : (*buf)->len;
        uint64_t some = (*buf)->len - from < len ? (*buf)->len - from : len;
        memcpy(out, (*buf)->bytes + from, some);
        skip -= from;
        out += some;
        len -= some;
    }
}

uint32_t disk_extents_count(const struct disk_extents *list) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < list->count; i++) {
        count += count_of(&list->items[i]);
    }
    return count;
}

struct disk_extent disk_extents_nth(const struct disk_extents *list, uint32_t number) {
    const struct disk_extent *extent = list->items;
    for (; number >= count_of(extent); extent++) {
        number -= count_of(extent);
    }
    struct disk_extent found = disk_extent_at(extent, extent->offset);
    for (; number > 0; number--) {
        found = disk_extent_at(extent, found.offset + found.len);
    }
    return found;
}

/* --- thawing ---------------------------------------------------------------------------------- */

void disk_extents_thaw(struct disk_extents *list, struct sim_pool *pool, uint32_t index) {
    struct disk_extent sealed = list->items[index];
    uint32_t count = count_of(&sealed);
    if (list->count + count - 1 > list->capacity) {
        disk_extents_reserve(list, pool, 2 * list->count + count);
    }
    struct disk_extent *at = list->items + index;
    memmove(at + count, at + 1, (list->count - index - 1) * sizeof *at);
    list->count += count - 1;
    struct wg_buf *const *bufs = buffers_of(&sealed);
    uint64_t offset = sealed.offset;
    for (uint32_t i = 0; i < count; i++) {
        at[i] = (struct disk_extent){offset, wg_buf_ref(bufs[i]), 0, bufs[i]->len};
        offset += bufs[i]->len;
    }
    wg_buf_unref(sealed.buf);
}

void disk_change_thaw(struct disk_change *change) {
    struct disk_extent sealed = {change->offset, change->buf, change->from, change->len};
    if (sim_cold_is_block(sealed.buf)) {
        change->buf = wg_buf_ref(buffers_of(&sealed)[0]);
        change->from = 0;
        wg_buf_unref(sealed.buf);
    }
}

/* --- sealing ---------------------------------------------------------------------------------- */

static bool can_be_sealed(const struct wg_buf *buf, uint32_t len) {
    return !sim_cold_is_block(buf) && len == buf->len && len <= LARGEST_BUFFER;
}

/* Makes one extent of those at the beginning of `extents`; returns how many it replaces. */
static uint32_t seal_run(struct wg_cold *cold, const struct disk_extent *extents, uint32_t most,
                         struct disk_extent *ret_extent) {
    struct wg_buf *bufs[WG_COLD_RUN_MAX];
    uint32_t count = 0, len = 0, enough = sim_cold_block_bytes(cold);
    while (count < most && count < WG_COLD_RUN_MAX && len < enough &&
           extents[count].offset == extents[0].offset + len &&
           can_be_sealed(extents[count].buf, extents[count].len)) {
        bufs[count] = extents[count].buf;
        len += extents[count++].len;
    }
    if (count == 0) {
        *ret_extent = extents[0];
        return 1;
    }
    struct wg_cold_run run = cold->seal(cold, bufs, count);
    len = 0;
    for (uint32_t i = 0; i < run.count; i++) {
        /* NOLINTNEXTLINE(clang-analyzer-core.uninitialized.Assign): at most `count` are sealed */
        len += extents[i].len;
        wg_buf_unref(bufs[i]);
    }
    *ret_extent = sealed_extent(extents[0].offset, run, len);
    return run.count;
}

/* A part of a buffer would keep all of it in memory. */
static void make_whole(struct wg_disk *disk, struct disk_extent *extent) {
    struct wg_buf *buf = extent->buf;
    if (!sim_cold_is_block(buf) && extent->len < buf->len) {
        extent->buf = wg_buf_copy(&disk->own, buf->bytes + extent->from, extent->len);
        extent->from = 0;
        wg_buf_unref(buf);
    }
}

/* Adds `next` to `extent` if both are sealed and it continues the run. */
static bool join(struct disk_extent *extent, const struct disk_extent *next) {
    if (extent->buf != next->buf || !sim_cold_is_block(next->buf) ||
        extent->offset + extent->len != next->offset ||
        (extent->from >> 16) + count_of(extent) != next->from >> 16) {
        return false;
    }
    extent->from += count_of(next);
    extent->len += next->len;
    wg_buf_unref(next->buf);
    return true;
}

/* Of extents `first` to `behind`, those that the list had when the disk last looked at it. Returns
 * by how many the list has become shorter. */
static uint32_t seal_range(struct wg_disk *disk, struct disk_extents *list, uint32_t first,
                           uint32_t behind) {
    uint32_t from = disk_extents_search(list, list->sealed_end);
    uint32_t end = disk_extents_search(list, list->old_end);
    from = from > first ? from : first;
    end = end < behind ? end : behind;
    if (from >= end) {
        return 0;
    }
    uint32_t start = from, to = from;
    while (from < end) {
        struct disk_extent next;
        make_whole(disk, &list->items[from]);
        from += seal_run(disk->cold, list->items + from, end - from, &next);
        if (to == start || !join(&list->items[to - 1], &next)) {
            list->items[to++] = next;
        }
    }
    memmove(list->items + to, list->items + end, (list->count - end) * sizeof *list->items);
    list->count -= end - to;
    list->sealed_end = list->items[to - 1].offset + list->items[to - 1].len;
    return end - to;
}

static void age(struct wg_disk *disk, struct disk_extents *list) {
    if (list->sealed_end > 0 && list->count < list->capacity / 4) {
        disk_extents_reserve(list, disk->pool, list->count + 1);
    }
    list->old_end = list->count == 0 ? 0 : list->end;
}

/* A restore writes a whole segment before it syncs. The recovery after it writes every frame again,
 * and none of them is durable before it ends. */
static void seal_pending(struct wg_cold *cold, struct disk_inode *inode) {
    const struct wg_buf *last =
        inode->pending_count == 0 ? NULL : inode->pending[inode->pending_count - 1].buf;
    if (last != NULL && sim_cold_is_block(last)) {
        return;
    }
    for (uint32_t i = 0; i < inode->pending_count; i++) {
        struct disk_change *change = &inode->pending[i];
        struct disk_extent extent = {change->offset, change->buf, change->from, change->len};
        if (change->buf != NULL && (change->len >= sim_cold_block_bytes(cold) ||
                                    (change->buf->marks & WG_BUF_SEALED) != 0)) {
            seal_run(cold, &extent, 1, &extent);
            change->buf = extent.buf;
            change->from = extent.from;
            inode->has_sealed_changes = true;
        }
    }
}

/* A run never mixes extents that are entered as durable with those that are only appended. */
static void seal_file(struct wg_disk *disk, struct disk_inode *inode) {
    struct disk_extents *cache = &inode->cache;
    seal_range(disk, cache, 0, cache->count - inode->appended);
    inode->appended -= seal_range(disk, cache, cache->count - inode->appended,
                                  cache->count - inode->unsynced);
    seal_range(disk, &inode->durable, 0, inode->durable.count);
    seal_pending(disk->cold, inode);
    if (inode->pending_count == 0 && inode->pending_capacity > KEPT_PENDING) {
        sim_pool_release(disk->pool, inode->pending,
                         inode->pending_capacity * sizeof *inode->pending);
        inode->pending = NULL;
        inode->pending_capacity = 0;
    }
    age(disk, cache);
    age(disk, &inode->durable);
}

void disk_seal_extents(struct wg_disk *disk, struct disk_extents *list) {
    age(disk, list);
    seal_range(disk, list, 0, list->count);
    age(disk, list);
}

void disk_seal_committed(struct wg_disk *disk, struct disk_inode *inode) {
    inode->has_sealed_changes = inode->pending_count > 0;
    disk_seal_extents(disk, &inode->durable);
}

void disk_seal(struct wg_disk *disk) {
    for (uint32_t i = 0; i < disk->cached.count; i++) {
        seal_file(disk, disk->cached.items[i].inode);
    }
    /* A removed file keeps its content until its directory is synced. */
    for (uint32_t i = 0; i < disk->change_count; i++) {
        if (disk->changes[i].kind == DISK_NAME_REMOVE) {
            seal_file(disk, disk->changes[i].inode);
        }
    }
    disk->seal_due = disk->counters.written_bytes + disk->seal_period;
}

void disk_seal_large_files(struct wg_disk *disk) {
    uint64_t written = disk->counters.written_bytes - disk->large_sealed_at;
    if (disk->cold == NULL || written < sim_cold_large_bytes(disk->cold)) {
        return;
    }
    disk->large_sealed_at = disk->counters.written_bytes;
    for (uint32_t i = 0; i < disk->cached.count; i++) {
        struct disk_inode *inode = disk->cached.items[i].inode;
        const struct disk_extent *whole = inode->cache.count == 1 ? inode->cache.items : NULL;
        if (whole != NULL && whole->len >= sim_cold_large_bytes(disk->cold) &&
            !sim_cold_is_block(whole->buf)) {
            age(disk, &inode->cache);
            age(disk, &inode->durable);
            seal_file(disk, inode);
        }
    }
}

void sim_disk_use_cold(struct wg_disk *disk, struct wg_cold *cold, uint32_t logs) {
    disk->cold = cold;
    if (cold != NULL && logs > 0) {
        disk->seal_due = disk->seal_period = cold->period * logs;
    }
}
