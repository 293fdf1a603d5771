/* Numbered rows of one size, for things that stay open long and are rarely touched. The first rows
 * are in an array, and the others in pages (pages.h), which move to scratch storage.
 *
 * All-zero is empty. A pointer to a row is valid until the next sim_slab_take on that slab, and
 * until the next sim_pages_unpin_all. */
#ifndef SIM_BASE_SLAB_H
#define SIM_BASE_SLAB_H

#include "sim/base/grow.h"

struct sim_slab {
    struct judge_deque array;
    struct judge_deque free; /* the numbers of rows that were given back */
    struct sim_pages *pages; /* NULL while the array has all rows */
    uint32_t count;          /* of all rows, free ones included */
    uint32_t page_shift;     /* a page has 1 << page_shift rows */
};

/* The number of a zeroed row. `bytes` is the same in every call. */
uint32_t sim_slab_take(struct sim_slab *slab, uint32_t bytes);
/* Zeroes the row. The one that was given back last is taken first. */
void sim_slab_give(struct sim_slab *slab, uint32_t number);
void sim_slab_free(struct sim_slab *slab);

__attribute__((returns_nonnull)) void *sim_slab_paged_at(const struct sim_slab *slab,
                                                         uint32_t number);
static inline void *sim_slab_at(const struct sim_slab *slab, uint32_t number) {
    return __builtin_expect(number < slab->array.count, 1) ? judge_deque_at(&slab->array, number)
                                                           : sim_slab_paged_at(slab, number);
}

#endif
