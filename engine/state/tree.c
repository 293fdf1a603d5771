/* B+tree with copy on write. Invariants: every page but an emptied root has at least one slot;
 * prefix[i] of an inner page equals prefix[0] of its child i; all leaves are at level 0; a page is
 * written only while its reference count is 1. Comparing the eight prefix bytes decides nearly
 * always, because most keys are one or two 8-byte numbers; ties look at the row itself. */
#include "state/tree.h"

#include "waggle/base/assert.h"
#include "waggle/base/bytes.h"

#include <string.h>

#define MERGE_BELOW (WG_TREE_FANOUT / 4)

static inline uint64_t word_at(const uint8_t *at) { return __builtin_bswap64(wg_load_le(at, 8)); }

static inline uint64_t prefix_of(struct wg_bytes key) {
    if (key.len >= 8) {
        return word_at(key.ptr);
    }
    if (key.len >= 4) { /* two halves that overlap */
        uint32_t second = key.len - 4;
        return __builtin_bswap64(wg_load_le(key.ptr, 4) |
                                 wg_load_le(key.ptr + second, 4) << 8 * second);
    }
    uint64_t prefix = 0;
    for (uint32_t i = 0; i < key.len; i++) {
        prefix |= (uint64_t)key.ptr[i] << (56 - 8 * i);
    }
    return prefix;
}

/* Of two keys with the same prefix. */
static inline int compare_keys(struct wg_bytes a, struct wg_bytes b) {
    uint32_t shorter = a.len < b.len ? a.len : b.len;
    for (uint32_t end = 8; end < shorter;) {
        end = end + 8 < shorter ? end + 8 : shorter;
        uint64_t of_a = word_at(a.ptr + end - 8), of_b = word_at(b.ptr + end - 8);
        if (of_a != of_b) {
            return of_a < of_b ? -1 : 1;
        }
    }
    return (int)a.len - (int)b.len;
}

static const struct wg_row *first_row(const struct wg_node_page *page) {
    while (page->level > 0) {
        page = page->u.child[0];
    }
    return page->u.row[0];
}

static inline struct wg_bytes key_at(const struct wg_node_page *page, uint32_t i) {
    return wg_row_key(page->level == 0 ? page->u.row[i] : first_row(page->u.child[i]));
}

/* Number of slots whose prefix is <= `prefix`. Keys grow, and most work is done on the newest. */
static inline uint32_t prefixes_up_to(const struct wg_node_page *page, uint64_t prefix) {
    uint32_t count = page->count;
    while (count > 4 && page->prefix[count - 4] > prefix) {
        count -= 4;
    }
    while (count > 0 && page->prefix[count - 1] > prefix) {
        count--;
    }
    return count;
}

struct place {
    uint32_t at; /* the slot whose first key is the one sought, or else the first behind it */
    bool found;
};

/* Names of variables and types of jobs give many slots one prefix. Looks at those below `high`. */
static struct place __attribute__((noinline))
place_among_equals(const struct wg_node_page *page, uint32_t high, struct wg_bytes key) {
    uint64_t prefix = page->prefix[high];
    uint32_t low = 0;
    while (low < high) {
        uint32_t middle = (low + high) / 2;
        int order = page->prefix[middle] < prefix ? -1 : compare_keys(key_at(page, middle), key);
        if (order == 0) {
            return (struct place){middle, true};
        }
        low = order < 0 ? middle + 1 : low;
        high = order < 0 ? high : middle;
    }
    return (struct place){low, false};
}

/* Inlined, it is known whether the page is a leaf, and often how long the key is. */
static inline __attribute__((always_inline)) struct place
place_of(const struct wg_node_page *page, uint64_t prefix, struct wg_bytes key) {
    uint32_t behind = prefixes_up_to(page, prefix);
    if (behind == 0 || page->prefix[behind - 1] != prefix) {
        return (struct place){behind, false};
    }
    int order = compare_keys(key_at(page, behind - 1), key);
    if (order == 0) {
        return (struct place){behind - 1, true};
    }
    return order < 0 ? (struct place){behind, false} : place_among_equals(page, behind - 1, key);
}

/* The child that holds `key` if any does. */
static inline uint32_t child_slot(const struct wg_node_page *page, uint64_t prefix,
                                  struct wg_bytes key) {
    struct place place = place_of(page, prefix, key);
    return place.found || place.at == 0 ? place.at : place.at - 1;
}

static inline __attribute__((always_inline)) struct wg_row *
find(const struct wg_node_page *root, struct wg_bytes key, uint32_t max_refs) {
    if (root == NULL || root->refs > max_refs) {
        return NULL;
    }
    uint64_t prefix = prefix_of(key);
    while (root->level > 0) {
        root = root->u.child[child_slot(root, prefix, key)];
        if (root->refs > max_refs) {
            return NULL;
        }
    }
    struct place place = place_of(root, prefix, key);
    return place.found ? root->u.row[place.at] : NULL;
}

struct wg_row *wg_tree_find(const struct wg_node_page *root, struct wg_bytes key) {
    return find(root, key, UINT32_MAX);
}

struct wg_row *wg_tree_find_unshared(const struct wg_node_page *root, struct wg_bytes key) {
    return find(root, key, 1);
}

const struct wg_row *wg_tree_seek(const struct wg_node_page *root, struct wg_bytes key,
                                  bool inclusive) {
    if (root == NULL) {
        return NULL;
    }
    uint64_t prefix = prefix_of(key);
    const struct wg_node_page *right = NULL; /* nearest subtree right of the way down */
    while (root->level > 0) {
        uint32_t i = child_slot(root, prefix, key);
        if (i + 1u < root->count) {
            right = root->u.child[i + 1];
        }
        root = root->u.child[i];
    }
    struct place place = place_of(root, prefix, key);
    uint32_t i = place.at + (place.found && !inclusive);
    if (i < root->count) {
        return root->u.row[i];
    }
    return right == NULL ? NULL : first_row(right);
}

static struct wg_node_page *page_new(struct wg_env *env, uint16_t level) {
    struct wg_node_page *page = wg_alloc(env, sizeof *page);
    page->refs = 1;
    page->count = 0;
    page->level = level;
    return page;
}

static void page_release(struct wg_env *env, struct wg_node_page *page) {
    wg_free(env, page, sizeof *page);
}

void wg_tree_unref(struct wg_env *env, struct wg_node_page *root) {
    if (root == NULL || --root->refs > 0) {
        return;
    }
    for (uint32_t i = 0; i < root->count; i++) {
        if (root->level == 0) {
            wg_row_unref(env, root->u.row[i]);
        } else {
            wg_tree_unref(env, root->u.child[i]);
        }
    }
    page_release(env, root);
}

static struct wg_node_page *__attribute__((noinline)) unshare(struct wg_env *env,
                                                              struct wg_node_page **page) {
    struct wg_node_page *old = *page;
    struct wg_node_page *copy = page_new(env, old->level);
    copy->count = old->count;
    memcpy(copy->prefix, old->prefix, old->count * sizeof old->prefix[0]);
    memcpy(&copy->u, &old->u, old->count * sizeof old->u.row[0]);
    for (uint32_t i = 0; i < copy->count; i++) {
        if (copy->level == 0) {
            copy->u.row[i]->refs++;
        } else {
            copy->u.child[i]->refs++;
        }
    }
    old->refs--;
    *page = copy;
    return copy;
}

/* Makes *page safe to write. */
static inline struct wg_node_page *own(struct wg_env *env, struct wg_node_page **page) {
    return (*page)->refs == 1 ? *page : unshare(env, page);
}

static void slot_open(struct wg_node_page *page, uint32_t at) {
    uint32_t moved = page->count - at;
    if (moved > 0) {
        memmove(&page->prefix[at + 1], &page->prefix[at], moved * sizeof page->prefix[0]);
        memmove(&page->u.row[at + 1], &page->u.row[at], moved * sizeof page->u.row[0]);
    }
    page->count++;
}

static void slot_close(struct wg_node_page *page, uint32_t at) {
    page->count--;
    uint32_t moved = page->count - at;
    if (moved > 0) {
        memmove(&page->prefix[at], &page->prefix[at + 1], moved * sizeof page->prefix[0]);
        memmove(&page->u.row[at], &page->u.row[at + 1], moved * sizeof page->u.row[0]);
    }
}

/* Moves the slots from `at` on to the end of `to`. */
static void slots_move(struct wg_node_page *from, uint32_t at, struct wg_node_page *to) {
    uint32_t moved = from->count - at;
    memcpy(&to->prefix[to->count], &from->prefix[at], moved * sizeof from->prefix[0]);
    memcpy(&to->u.row[to->count], &from->u.row[at], moved * sizeof from->u.row[0]);
    to->count = (uint16_t)(to->count + moved);
    from->count = (uint16_t)at;
}

/* Opens slot `at` of a page that may be full; the new right sibling, or NULL. *ret_page and *at
 * say where the slot is. Keys mostly grow, so a full page stays full when the slot is its last. */
static struct wg_node_page *open_or_split(struct wg_env *env, struct wg_node_page *page,
                                          uint32_t *at, struct wg_node_page **ret_page) {
    struct wg_node_page *right = NULL;
    if (page->count == WG_TREE_FANOUT) {
        right = page_new(env, page->level);
        slots_move(page, *at == page->count ? page->count : WG_TREE_FANOUT / 2, right);
        if (*at >= page->count && (*at > page->count || right->count == 0)) {
            *at -= page->count;
            page = right;
        }
    }
    slot_open(page, *at);
    *ret_page = page;
    return right;
}

struct put_call {
    struct wg_env *env;
    struct wg_row *row;
    struct wg_row *replaced;
    uint64_t prefix;
};

static inline __attribute__((always_inline)) struct wg_node_page *
put_leaf(struct put_call *call, struct wg_node_page *page) {
    struct place place = place_of(page, call->prefix, wg_row_key(call->row));
    uint32_t at = place.at;
    if (place.found) {
        call->replaced = page->u.row[at];
        page->u.row[at] = call->row;
        return NULL;
    }
    struct wg_node_page *target;
    struct wg_node_page *right = open_or_split(call->env, page, &at, &target);
    target->prefix[at] = call->prefix;
    target->u.row[at] = call->row;
    return right;
}

/* Puts into the subtree; the right sibling that a split made, or NULL. */
static struct wg_node_page *put_page(struct put_call *call, struct wg_node_page **slot) {
    struct wg_node_page *page = own(call->env, slot);
    if (page->level == 0) {
        return put_leaf(call, page);
    }
    uint32_t i = child_slot(page, call->prefix, wg_row_key(call->row));
    struct wg_node_page *split = put_page(call, &page->u.child[i]);
    page->prefix[i] = page->u.child[i]->prefix[0];
    if (split == NULL) {
        return NULL;
    }
    uint32_t at = i + 1;
    struct wg_node_page *target;
    struct wg_node_page *right = open_or_split(call->env, page, &at, &target);
    target->prefix[at] = split->prefix[0];
    target->u.child[at] = split;
    return right;
}

struct wg_row *wg_tree_put(struct wg_env *env, struct wg_node_page **root,
                           struct wg_row *row) {
    if (*root == NULL) {
        *root = page_new(env, 0);
    }
    struct put_call call = {env, row, NULL, prefix_of(wg_row_key(row))};
    struct wg_node_page *right =
        (*root)->level == 0 ? put_leaf(&call, own(env, root)) : put_page(&call, root);
    if (right != NULL) {
        struct wg_node_page *top = page_new(env, (uint16_t)(right->level + 1));
        WG_ASSERT(env, top->level < WG_TREE_MAX_LEVEL);
        top->count = 2;
        top->prefix[0] = (*root)->prefix[0];
        top->prefix[1] = right->prefix[0];
        top->u.child[0] = *root;
        top->u.child[1] = right;
        *root = top;
    }
    return call.replaced;
}

/* Child i of `page` has become small: drop it when empty, else join it to a neighbour with room. */
static void shrink_child(struct wg_env *env, struct wg_node_page *page, uint32_t i) {
    struct wg_node_page *child = page->u.child[i];
    if (child->count == 0) {
        page_release(env, child);
        slot_close(page, i);
        return;
    }
    page->prefix[i] = child->prefix[0];
    if (child->count >= MERGE_BELOW || page->count < 2) {
        return;
    }
    uint32_t left = i > 0 ? i - 1 : 0;
    uint32_t sum = (uint32_t)page->u.child[left]->count + page->u.child[left + 1]->count;
    if (sum > WG_TREE_FANOUT - MERGE_BELOW) {
        return; /* leave room, or the next put would split it again */
    }
    struct wg_node_page *into = own(env, &page->u.child[left]);
    struct wg_node_page *from = own(env, &page->u.child[left + 1]);
    slots_move(from, 0, into);
    page_release(env, from);
    slot_close(page, left + 1);
}

/* The key is known to be in the subtree. */
static struct wg_row *remove_in(struct wg_env *env, struct wg_node_page **slot,
                                uint64_t prefix, struct wg_bytes key) {
    struct wg_node_page *page = own(env, slot);
    if (page->level > 0) {
        uint32_t i = child_slot(page, prefix, key);
        struct wg_row *row = remove_in(env, &page->u.child[i], prefix, key);
        shrink_child(env, page, i);
        return row;
    }
    uint32_t at = place_of(page, prefix, key).at;
    struct wg_row *row = page->u.row[at];
    slot_close(page, at);
    return row;
}

struct wg_row *wg_tree_remove(struct wg_env *env, struct wg_node_page **root,
                              struct wg_bytes key) {
    if (wg_tree_find(*root, key) == NULL) {
        return NULL; /* nothing is copied for a miss */
    }
    struct wg_row *row = remove_in(env, root, prefix_of(key), key);
    while (*root != NULL && (*root)->count <= 1) {
        struct wg_node_page *top = *root;
        if (top->count == 1 && top->level == 0) {
            break;
        }
        *root = top->count == 0 ? NULL : top->u.child[0];
        page_release(env, top);
    }
    return row;
}

void wg_tree_each(const struct wg_node_page *root,
                  void (*each)(void *ctx, const struct wg_row *row), void *ctx) {
    for (uint32_t i = 0; root != NULL && i < root->count; i++) {
        if (root->level == 0) {
            each(ctx, root->u.row[i]);
        } else {
            wg_tree_each(root->u.child[i], each, ctx);
        }
    }
}

void wg_tree_each_under(const struct wg_node_page *root, uint64_t number,
                        void (*each)(void *ctx, const struct wg_row *row), void *ctx) {
    uint32_t end = root == NULL ? 0 : prefixes_up_to(root, number), first = end;
    while (first > 0 && root->prefix[first - 1] == number) {
        first--;
    }
    if (first > 0 && root->level > 0) {
        first--; /* that child may end with such rows */
    }
    for (uint32_t i = first; i < end; i++) {
        if (root->level > 0) {
            wg_tree_each_under(root->u.child[i], number, each, ctx);
        } else if (root->u.row[i]->key_len >= 8) {
            each(ctx, root->u.row[i]);
        }
    }
}
