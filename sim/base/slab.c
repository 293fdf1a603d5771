/* See slab.h. Pages are small, because things end in any order. */
#include "sim/base/slab.h"

#include "sim/base/pages.h"
#include "sim/base/scratch.h"

#include <string.h>

enum { ARRAY_BYTES = 64 << 10, FORCED_ARRAY_BYTES = 512 };
enum { PAGE_BYTES = 16 << 10, FORCED_PAGE_BYTES = 1024 };

static bool has_room_in_array(const struct sim_slab *slab) {
    return slab->array.count < slab->array.cap ||
           (size_t)slab->array.cap * slab->array.elem <
               sim_spill_threshold(ARRAY_BYTES, FORCED_ARRAY_BYTES);
}

static void begin_paging(struct sim_slab *slab) {
    slab->pages = sim_pages_new(0);
    while (slab->array.elem << (slab->page_shift + 1) <=
           sim_spill_threshold(PAGE_BYTES, FORCED_PAGE_BYTES)) {
        slab->page_shift++;
    }
}

static uint32_t place_in_page(const struct sim_slab *slab, uint32_t number) {
    return (number - slab->array.count) & ((1u << slab->page_shift) - 1);
}

static uint32_t add_row(struct sim_slab *slab) {
    if (slab->pages == NULL && !has_room_in_array(slab)) {
        begin_paging(slab);
    }
    if (slab->pages == NULL) {
        judge_deque_push(&slab->array);
    } else if (place_in_page(slab, slab->count) == 0) {
        uint32_t bytes = slab->array.elem << slab->page_shift;
        uint64_t page = sim_pages_add(slab->pages);
        sim_pages_pin(slab->pages, page);
        memset(sim_pages_resize(slab->pages, page, bytes), 0, bytes);
    }
    return slab->count++;
}

uint32_t sim_slab_take(struct sim_slab *slab, uint32_t bytes) {
    slab->array.elem = bytes;
    if (slab->free.count == 0) {
        return add_row(slab);
    }
    uint32_t number = *(uint32_t *)judge_deque_at(&slab->free, slab->free.count - 1);
    judge_deque_pop_back(&slab->free, 1);
    return number;
}

void sim_slab_give(struct sim_slab *slab, uint32_t number) {
    memset(sim_slab_at(slab, number), 0, slab->array.elem);
    slab->free.elem = sizeof number;
    *(uint32_t *)judge_deque_push_blank(&slab->free) = number;
}

__attribute__((noinline)) void *sim_slab_paged_at(const struct sim_slab *slab, uint32_t number) {
    uint8_t *page = sim_pages_pin(slab->pages, (number - slab->array.count) >> slab->page_shift);
    return page + (size_t)place_in_page(slab, number) * slab->array.elem;
}

void sim_slab_free(struct sim_slab *slab) {
    judge_deque_free(&slab->array);
    judge_deque_free(&slab->free);
    sim_pages_free(slab->pages);
    *slab = (struct sim_slab){};
}
