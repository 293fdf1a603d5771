/* Keeps the pages that are in memory in one list, by last use, and moves the oldest to scratch
 * storage. A page that has not changed since it was loaded keeps its block and is not stored again.
 */
#include "sim/base/pages.h"

#include "sim/base/grow.h"
#include "sim/base/memory.h"
#include "sim/base/scratch.h"

#include <stdlib.h>
#include <sys/queue.h>

enum { BUDGET_BYTES = 64 << 20, SMALLEST_CAPACITY = 64 };

struct resident {
    TAILQ_ENTRY(resident) by_use;
    struct sim_pages *owner;
    uint64_t number;
    uint8_t *bytes;
    uint32_t size, capacity;
    bool is_pinned;
};

struct page {
    struct resident *resident;      /* NULL if it is not in memory */
    struct sim_scratch_block block; /* none if it is empty or has changed */
};

struct sim_pages {
    struct judge_deque table; /* struct page, from number `first` */
    uint64_t first;
};

static struct {
    TAILQ_HEAD(residents, resident) by_use, pinned; /* the most recent comes last */
    size_t count, bytes;                            /* of `by_use`; of both lists */
    uint64_t loads;
} cache = {.by_use = TAILQ_HEAD_INITIALIZER(cache.by_use),
           .pinned = TAILQ_HEAD_INITIALIZER(cache.pinned)};

static struct page *page_at(const struct sim_pages *pages, uint64_t number) {
    return judge_deque_at(&pages->table, (uint32_t)(number - pages->first));
}

static void enlist(struct resident *resident, bool is_pinned) {
    struct residents *list = is_pinned ? &cache.pinned : &cache.by_use;
    TAILQ_INSERT_TAIL(list, resident, by_use);
    resident->is_pinned = is_pinned;
    cache.count += !is_pinned;
}

static void unlist(struct resident *resident) {
    struct residents *list = resident->is_pinned ? &cache.pinned : &cache.by_use;
    TAILQ_REMOVE(list, resident, by_use);
    cache.count -= !resident->is_pinned;
}

static void release(struct page *page) {
    struct resident *resident = page->resident;
    unlist(resident);
    cache.bytes -= resident->capacity;
    free(resident->bytes);
    free(resident);
    page->resident = NULL;
}

static void make_room(size_t bytes) {
    size_t budget = sim_spill_threshold(BUDGET_BYTES, 0);
    while (cache.bytes + bytes > budget && cache.count > SIM_PAGES_KEPT) {
        const struct resident *oldest = TAILQ_FIRST(&cache.by_use);
        struct page *page = page_at(oldest->owner, oldest->number);
        if (page->block.size == 0 && oldest->size > 0) {
            page->block = sim_scratch_put(oldest->bytes, oldest->size);
        }
        release(page);
    }
}

/* Powers of two, so that the memory of one page suits the next. */
static void reserve(struct resident *resident, uint32_t size) {
    uint32_t capacity = SMALLEST_CAPACITY;
    while (capacity < size) {
        capacity *= 2;
    }
    make_room(capacity - resident->capacity);
    cache.bytes += capacity - resident->capacity;
    resident->bytes = sim_must_realloc(resident->bytes, capacity);
    resident->capacity = capacity;
}

__attribute__((noinline)) static void load(struct sim_pages *pages, uint64_t number, bool pins) {
    struct page *page = page_at(pages, number);
    struct resident *resident = page->resident = sim_must_alloc(sizeof *resident);
    *resident = (struct resident){.owner = pages, .number = number, .size = page->block.size};
    enlist(resident, pins);
    if (resident->size > 0) {
        reserve(resident, resident->size);
        sim_scratch_get(page->block, resident->bytes);
        cache.loads++;
    }
}

static inline struct page *use(struct sim_pages *pages, uint64_t number, bool pins) {
    struct page *page = page_at(pages, number);
    if (page->resident == NULL) {
        load(pages, number, pins);
    } else if (!page->resident->is_pinned && (pins || TAILQ_NEXT(page->resident, by_use) != NULL)) {
        unlist(page->resident);
        enlist(page->resident, pins);
    }
    return page;
}

static inline struct resident *change(struct sim_pages *pages, uint64_t number, bool pins) {
    struct page *page = use(pages, number, pins);
    if (page->block.size > 0) {
        sim_scratch_free(&page->block);
    }
    return page->resident;
}

struct sim_pages *sim_pages_new(uint64_t first) {
    struct sim_pages *pages = sim_must_alloc(sizeof *pages);
    *pages = (struct sim_pages){.table = {.elem = sizeof(struct page)}, .first = first};
    return pages;
}

void sim_pages_free(struct sim_pages *pages) {
    if (pages != NULL) {
        sim_pages_drop_from(pages, pages->first);
        judge_deque_free(&pages->table);
        free(pages);
    }
}

uint64_t sim_pages_add(struct sim_pages *pages) {
    judge_deque_push(&pages->table);
    return pages->first + pages->table.count - 1;
}

const void *sim_pages_read(struct sim_pages *pages, uint64_t number) {
    return use(pages, number, false)->resident->bytes;
}

void *sim_pages_edit(struct sim_pages *pages, uint64_t number) {
    return change(pages, number, false)->bytes;
}

void *sim_pages_pin(struct sim_pages *pages, uint64_t number) {
    return change(pages, number, true)->bytes;
}

void sim_pages_unpin_all(void) {
    for (struct resident *resident; (resident = TAILQ_FIRST(&cache.pinned)) != NULL;) {
        unlist(resident);
        enlist(resident, false);
    }
}

void *sim_pages_resize(struct sim_pages *pages, uint64_t number, uint32_t size) {
    struct resident *resident = change(pages, number, false);
    if (size > resident->capacity) {
        reserve(resident, size);
    }
    resident->size = size;
    return resident->bytes;
}

static void drop(struct page *page) {
    if (page->resident != NULL) {
        release(page);
    }
    sim_scratch_free(&page->block);
}

void sim_pages_drop_before(struct sim_pages *pages, uint64_t number) {
    for (; pages->first < number && pages->table.count > 0; pages->first++) {
        drop(page_at(pages, pages->first));
        judge_deque_pop_front(&pages->table, 1);
    }
}

void sim_pages_drop_from(struct sim_pages *pages, uint64_t number) {
    while (pages->table.count > 0 && pages->first + pages->table.count > number) {
        drop(judge_deque_at(&pages->table, pages->table.count - 1));
        judge_deque_pop_back(&pages->table, 1);
    }
}

uint64_t sim_pages_take_load_count(void) {
    uint64_t loads = cache.loads;
    cache.loads = 0;
    return loads;
}
