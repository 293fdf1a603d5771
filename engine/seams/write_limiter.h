/* Seam: the limit on records that a partition's leader writes per second, which can fall while
 * exporters are behind. Implemented by engine/logstream. */
#ifndef WG_SEAMS_WRITE_LIMITER_H
#define WG_SEAMS_WRITE_LIMITER_H

#include "waggle/env.h"
#include "waggle/node.h"

struct wg_write_limiter; /* lives as long as one leadership */

/* Positions are dense, so their differences are numbers of records. */
struct wg_write_progress {
    wg_position written;  /* the last record in the log */
    wg_position exported; /* the last one that every exporter has handled; may be above `written` */
};

/* NULL if the limit is not enabled. `options` is borrowed. */
struct wg_write_limiter *wg_write_limiter_new(struct wg_env *env,
                                              const struct wg_write_limit_options *options,
                                              struct wg_write_progress progress);
/* NULL is fine. */
void wg_write_limiter_free(struct wg_write_limiter *limiter);
/* Whether a batch, of any size, may be written now. */
bool wg_write_limiter_admits(struct wg_write_limiter *limiter, struct wg_write_progress progress,
                             bool from_client);
/* A batch of that many records was written. */
void wg_write_limiter_charge(struct wg_write_limiter *limiter, uint32_t records);
/* The permitted records per second at the last call of wg_write_limiter_admits. */
uint32_t wg_write_limiter_rate(const struct wg_write_limiter *limiter);

#endif
