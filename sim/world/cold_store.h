/* The cold storage of a run (waggle/cold.h), in scratch storage. Journals, disks and their
 * excerpts each seal the buffers they hold. A sealed buffer remembers its place, so all who share
 * it also share its block. Sealed bytes never change: a fault loads them and damages a copy. */
#ifndef SIM_WORLD_COLD_STORE_H
#define SIM_WORLD_COLD_STORE_H

#include "sim/world/kernel/pool.h"
#include "waggle/cold.h"

/* NULL if spilling is off. `env_flags` are those of the run. */
struct wg_cold *sim_cold_new(struct sim_pool *pool, uint32_t partitions, uint32_t env_flags);
/* After everything that holds a block or a loaded buffer. Accepts NULL. */
void sim_cold_free(struct wg_cold *cold);
/* A block is closed once it has this many bytes. */
uint32_t sim_cold_block_bytes(const struct wg_cold *cold);
/* A buffer of at least this size gets a block of its own. */
uint32_t sim_cold_large_bytes(const struct wg_cold *cold);

static inline bool sim_cold_is_block(const struct wg_buf *buf) {
    return (buf->marks & WG_BUF_COLD_BLOCK) != 0;
}
/* wg_cold.load, for those who have only the block. */
struct wg_buf *const *sim_cold_load(struct wg_buf *buf);

#endif
