/* A tree of two levels: each leaf is a page, and the sorted list of leaves stays in memory. */
#include "sim/base/paged_pairs.h"

#include "sim/base/pages.h"
#include "sim/base/scratch.h"
#include "sim/base/text.h"

#include <stdlib.h>

enum { PAIRS_PER_LEAF = 2048, FORCED_PAIRS_PER_LEAF = 16 };

struct sim_pair_leaf {
    struct sim_pair last; /* its greatest pair */
    uint32_t page, count;
};

static inline bool is_less(struct sim_pair a, struct sim_pair b) {
    return a.key < b.key || (a.key == b.key && a.value < b.value);
}

static inline struct sim_pair_cursor seek(const struct sim_paged_pairs *pairs,
                                          struct sim_pair pair) {
    uint32_t leaf = 0, slot = 0, end = (uint32_t)pairs->leaf_count;
    while (leaf < end) {
        uint32_t middle = leaf + (end - leaf) / 2;
        if (is_less(pairs->leaves[middle].last, pair)) {
            leaf = middle + 1;
        } else {
            end = middle;
        }
    }
    if (leaf == pairs->leaf_count) {
        return (struct sim_pair_cursor){leaf, 0};
    }
    const struct sim_pair *items = sim_pages_read(pairs->pages, pairs->leaves[leaf].page);
    end = is_less(items[0], pair) ? pairs->leaves[leaf].count - 1 : 0;
    while (slot < end) {
        uint32_t middle = slot + (end - slot) / 2;
        if (is_less(items[middle], pair)) {
            slot = middle + 1;
        } else {
            end = middle;
        }
    }
    return (struct sim_pair_cursor){leaf, slot};
}

struct sim_pair_cursor sim_pairs_seek(const struct sim_paged_pairs *pairs, struct sim_pair pair) {
    return seek(pairs, pair);
}

bool sim_pairs_next(const struct sim_paged_pairs *pairs, struct sim_pair_cursor *cursor,
                    struct sim_pair *ret_pair) {
    if (cursor->leaf == pairs->leaf_count) {
        return false;
    }
    const struct sim_pair_leaf *leaf = &pairs->leaves[cursor->leaf];
    *ret_pair = ((const struct sim_pair *)sim_pages_read(pairs->pages, leaf->page))[cursor->slot];
    if (++cursor->slot == leaf->count) {
        *cursor = (struct sim_pair_cursor){cursor->leaf + 1, 0};
    }
    return true;
}

static struct sim_pair_leaf *add_leaf(struct sim_paged_pairs *pairs, size_t at) {
    pairs->leaves = sim_must_grow(pairs->leaves, &pairs->leaf_capacity, pairs->leaf_count + 1,
                                  sizeof *pairs->leaves);
    struct sim_pair_leaf *leaf = &pairs->leaves[at];
    memmove(leaf + 1, leaf, (pairs->leaf_count++ - at) * sizeof *leaf);
    *leaf = (struct sim_pair_leaf){.page = (uint32_t)sim_pages_add(pairs->pages)};
    return leaf;
}

static struct sim_pair *resize(struct sim_paged_pairs *pairs, struct sim_pair_leaf *leaf,
                               uint32_t count) {
    leaf->count = count;
    return sim_pages_resize(pairs->pages, leaf->page, count * (uint32_t)sizeof(struct sim_pair));
}

/* Splits near the insertion, so that ascending keys leave nearly full leaves behind. Returns the
 * new place of the insertion. */
static struct sim_pair_cursor split(struct sim_paged_pairs *pairs, struct sim_pair_cursor at) {
    uint32_t full = pairs->pairs_per_leaf, most = full - full / 16;
    uint32_t kept = at.slot < full / 2 ? full / 2 : at.slot < most ? at.slot : most;
    struct sim_pair_leaf *right = add_leaf(pairs, at.leaf + 1), *left = right - 1;
    struct sim_pair *moved = resize(pairs, right, full - kept);
    const struct sim_pair *items = sim_pages_read(pairs->pages, left->page);
    memcpy(moved, items + kept, right->count * sizeof *items);
    right->last = left->last;
    left->last = items[kept - 1];
    resize(pairs, left, kept);
    return at.slot <= kept ? at : (struct sim_pair_cursor){at.leaf + 1, at.slot - kept};
}

void sim_pairs_insert(struct sim_paged_pairs *pairs, struct sim_pair pair) {
    struct sim_pair_cursor at = seek(pairs, pair);
    if (pairs->pages == NULL) {
        bool is_forced = sim_spill_mode() == SIM_SPILL_FORCED;
        pairs->pairs_per_leaf = is_forced ? FORCED_PAIRS_PER_LEAF : PAIRS_PER_LEAF;
        pairs->pages = sim_pages_new(0);
        add_leaf(pairs, 0);
    } else if (at.slot == 0 && at.leaf > 0) { /* between two leaves, appending is cheaper */
        at = (struct sim_pair_cursor){at.leaf - 1, pairs->leaves[at.leaf - 1].count};
    }
    if (pairs->leaves[at.leaf].count == pairs->pairs_per_leaf) {
        at = split(pairs, at);
    }
    struct sim_pair_leaf *leaf = &pairs->leaves[at.leaf];
    uint32_t after = leaf->count - at.slot;
    struct sim_pair *place = resize(pairs, leaf, leaf->count + 1) + at.slot;
    if (after > 0) {
        memmove(place + 1, place, after * sizeof *place);
    } else {
        leaf->last = pair;
    }
    *place = pair;
}

void sim_pairs_free(struct sim_paged_pairs *pairs) {
    sim_pages_free(pairs->pages);
    free(pairs->leaves);
    *pairs = (struct sim_paged_pairs){.pages = NULL};
}
