/* Cold storage: a host may keep buffers that are rarely read somewhere else than in memory, so that
 * a long log does not fill it. This costs no virtual time, cannot fail and changes no result. */
#ifndef WAGGLE_COLD_H
#define WAGGLE_COLD_H

#include "waggle/buf.h"

#define WG_COLD_RUN_MAX 2048U /* buffers */

/* Sealed buffers that follow each other in one block. The block is a buffer with the mark
 * WG_BUF_COLD_BLOCK, whose bytes only the host understands; its contents go with its last
 * reference. */
struct wg_cold_run {
    struct wg_buf *block;
    uint16_t first, count;
};

struct wg_cold {
    /* Seals at least the first of `count` buffers, and returns a new reference on their block. The
     * caller then drops its references on them. A buffer is stored once, whoever seals it. */
    struct wg_cold_run (*seal)(struct wg_cold *, struct wg_buf *const *bufs, uint32_t count);
    /* Buffers with the same bytes as all those of the block. Borrowed until the next call. */
    struct wg_buf *const *(*load)(struct wg_cold *, struct wg_buf *block);
    /* Whenever a log has grown by so many bytes, it seals what it held the time before. */
    uint64_t period;
};

#endif
