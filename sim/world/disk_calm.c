/* Writes that cannot fail, as nearly all are. They cost, count and tell what sim_disk.c would. */
#include "sim/world/disk_model.h"
#include "sim/world/fact_hash.h"
#include "sim/world/shortcuts.h"

/* Every replica of a partition stores the same buffer, so what the run hash and the judges want to
 * know of it is worked out once and kept there. */
static inline void mark(struct wg_disk *disk, struct wg_buf *buf) {
    if ((buf->marks & WG_BUF_DIGEST) == 0) {
        buf->digest = sim_fact_digest(buf->bytes, buf->len);
        bool known = (disk->env->flags & SIM_NO_KNOWN_FRAMES) == 0;
        buf->identity = known ? sim_pool_serial(disk->pool) : 0;
        buf->marks |= WG_BUF_DIGEST;
    }
}

bool disk_is_calm(const struct wg_disk *disk) {
    return !disk->disturbed && disk->slow_percent == 100 && disk->user_count == 1 &&
           disk->env != NULL && disk->fact != NULL && (disk->env->flags & WG_ENV_NO_MARKS) == 0;
}

static inline __attribute__((always_inline)) wg_status
tell_written(struct wg_disk *disk, const struct disk_inode *inode, uint64_t offset,
             struct wg_buf *buf) {
    struct sim_fact fact = disk_count_write(disk, inode, offset, buf->bytes, buf->len);
    fact.at = disk->last_now = disk->env->now;
    fact.digest = buf->digest;
    fact.more = buf->identity;
    wg_charge(disk->env, disk_per_kib(disk->options.write_per_kib, fact.len));
    disk->fact(disk->fact_ctx, &fact);
    return WG_OK;
}

static inline bool is_append(const struct wg_disk *disk, const struct disk_inode *inode,
                             uint64_t offset, uint64_t len) {
    return offset >= inode->cache.end && inode->pending_count == 0 && disk->after == 0 &&
           offset + len <= inode->durable_size && (disk->env->flags & SIM_NO_LAZY_APPENDS) == 0;
}

static inline void append(struct disk_inode *inode, uint64_t offset, struct wg_buf *buf) {
    disk_extents_append(&inode->cache, (struct disk_extent){offset, wg_buf_ref(buf), 0, buf->len});
    inode->appended++;
    inode->unsynced++;
}

wg_status disk_write_whole(struct wg_disk *disk, struct disk_inode *inode, uint64_t offset,
                           struct wg_buf *buf) {
    mark(disk, buf);
    if (!is_append(disk, inode, offset, buf->len)) {
        disk_inode_write(disk, inode, offset, wg_buf_ref(buf), 0, buf->len);
        return tell_written(disk, inode, offset, buf);
    }
    if (inode->cache.count == inode->cache.capacity) {
        disk_extents_grow(&inode->cache, disk->pool);
    }
    append(inode, offset, buf);
    return tell_written(disk, inode, offset, buf);
}

void sim_disk_gather_writes(struct wg_disk *disk, sim_disk_writes_fn writes) {
    disk->writes = writes;
}

static void __attribute__((noinline, cold)) mark_first_seen(struct wg_disk *disk,
                                                            struct wg_buf *buf) {
    mark(disk, buf);
}

/* Behind the last extent, where there is room; returns what it costs. */
static inline wg_time append_all(struct wg_disk *disk, struct disk_extents *cache,
                                 struct sim_writes writes) {
    struct disk_extent *extent = cache->items + cache->count;
    wg_time cost = 0;
    for (; writes.next < writes.end; writes.next++) {
        struct wg_buf *buf = *writes.next;
        if ((buf->marks & WG_BUF_DIGEST) == 0) {
            mark_first_seen(disk, buf);
        }
        uint32_t len = buf->len;
        *extent++ = (struct disk_extent){writes.offset, wg_buf_ref(buf), 0, len};
        writes.offset += len;
        cost += disk_per_kib(disk->options.write_per_kib, len);
    }
    cache->end = writes.offset;
    return cost;
}

bool disk_append_all(struct wg_disk *disk, struct disk_inode *inode, uint64_t offset,
                     struct wg_buf *const *bufs, uint32_t count, uint64_t bytes) {
    if (disk->writes == NULL || !is_append(disk, inode, offset, bytes) ||
        count > inode->cache.capacity - inode->cache.count) {
        return false;
    }
    struct sim_writes writes = {.node = disk->node,
                                .at = disk->env->now,
                                .file = inode->number,
                                .offset = offset,
                                .change = disk_inode_last_change(inode) + 1,
                                .next = bufs,
                                .end = bufs + count};
    wg_charge(disk->env, append_all(disk, &inode->cache, writes));
    inode->cache.count += count;
    inode->appended += count;
    inode->unsynced += count;
    disk->counters.writes += count;
    disk->counters.written_bytes += bytes;
    disk->last_now = writes.at;
    disk->writes(disk->fact_ctx, &writes);
    return true;
}
