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
                             uint64_t offset, uint32_t len) {
    return offset >= inode->cache.end && inode->pending_count == 0 && disk->after == 0 &&
           offset + len <= inode->durable_size && (disk->env->flags & SIM_NO_LAZY_APPENDS) == 0;
}

static inline void append(struct disk_inode *inode, uint64_t offset, struct wg_buf *buf) {
    disk_extents_append(&inode->cache, (struct disk_extent){offset, wg_buf_ref(buf), 0, buf->len});
    inode->appended++;
    inode->unsynced++;
}

__attribute__((noinline, flatten)) wg_status
disk_write_whole(struct wg_disk *disk, struct disk_inode *inode, uint64_t offset,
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
