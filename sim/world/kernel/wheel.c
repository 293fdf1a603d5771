/* Items by time in a hierarchical wheel of 8 levels with 256 slots each (a monotone radix queue).
 *
 * Why this shape: times are ns over days, yet most events lie 20 us to 5 s ahead, so no single
 * wheel has a slot width that fits, and a heap costs 3 to 5 times more. Read a time as eight
 * digits of 8 bits. An item lives at the level of the highest digit in which it differs from `now`
 * (the time of the last pop), in the slot of that digit's value. So level 0 holds exact times
 * within the current 256 ns, level 2 slots of 65 us within 16 ms, level 3 slots of 16 ms within
 * 4 s, and the top levels are the far future: no extra heap is needed.
 *
 * Pop takes the lowest used slot of the lowest used level. If the slot holds one item, that item
 * is the next one. Otherwise `now` jumps to the earliest time in the slot and its items spread over
 * the levels below, skipping those they need not visit; each item moves down at most 7 times,
 * usually once.
 *
 * Invariants: every level below the one that is popped from is empty at that moment; hence a slot
 * is always a list in order of pushing, and a slot of level 0 holds one exact time: first come
 * first served needs no comparison. Nodes are in one growing array, linked by index, reused last
 * first. */
#include "sim/world/kernel/wheel.h"

#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

#define LEVELS 8u
#define SLOTS 256u
#define DIGIT_BITS 8u
#define NIL UINT32_MAX
#define FIRST_CAPACITY 1024u
/* Draws among equal times look at no more than this many: keeps a tie O(1). */
#define TIE_WINDOW 16u
#define SITE_TIE 1u

struct node {
    struct sim_item item;
    uint32_t next;
};

struct slot {
    uint32_t head, tail; /* meaningless while the slot's bit is clear */
    wg_time earliest;
};

struct sim_wheel {
    uint64_t now; /* of the last pop */
    size_t count;
    uint8_t levels_used;
    uint8_t words_used[LEVELS]; /* which words of slots_used are not 0 */
    uint32_t free_nodes; /* list */
    uint32_t fresh_node; /* nodes from here on were never used */
    uint32_t capacity;
    struct node *nodes;
    struct sim_stream *ties;
    uint64_t slots_used[LEVELS][SLOTS / 64];
    struct slot slots[LEVELS][SLOTS];
};

struct sim_wheel *sim_wheel_new(void) {
    struct sim_wheel *wheel = sim_must_zeros(sizeof *wheel);
    wheel->nodes = sim_must_alloc(FIRST_CAPACITY * sizeof *wheel->nodes);
    wheel->capacity = FIRST_CAPACITY;
    wheel->free_nodes = NIL;
    return wheel;
}

void sim_wheel_free(struct sim_wheel *wheel) {
    if (wheel != NULL) {
        free(wheel->nodes);
        free(wheel);
    }
}

void sim_wheel_reset(struct sim_wheel *wheel) {
    wheel->now = 0;
    wheel->count = 0;
    wheel->levels_used = 0;
    wheel->free_nodes = NIL;
    wheel->fresh_node = 0;
    wheel->ties = NULL;
    memset(wheel->words_used, 0, sizeof wheel->words_used);
    memset(wheel->slots_used, 0, sizeof wheel->slots_used);
}

void sim_wheel_set_ties(struct sim_wheel *wheel, struct sim_stream *ties) { wheel->ties = ties; }

__attribute__((cold, noinline))
static void grow(struct sim_wheel *wheel) {
    uint32_t capacity = wheel->capacity * 2;
    struct node *nodes = NULL;
    if (capacity > wheel->capacity) {
        nodes = realloc(wheel->nodes, (size_t)capacity * sizeof *nodes);
    }
    wheel->nodes = sim_must(nodes);
    wheel->capacity = capacity;
}

static uint32_t node_take(struct sim_wheel *wheel) {
    uint32_t index = wheel->free_nodes;
    if (index != NIL) {
        wheel->free_nodes = wheel->nodes[index].next;
        return index;
    }
    if (wheel->fresh_node == wheel->capacity) {
        grow(wheel);
    }
    return wheel->fresh_node++;
}

static inline unsigned level_of(uint64_t at, uint64_t now) {
    return (63u - (unsigned)__builtin_clzll((at ^ now) | 1u)) / DIGIT_BITS;
}

static inline unsigned digit_of(uint64_t at, unsigned level) {
    return (unsigned)(at >> (level * DIGIT_BITS)) & (SLOTS - 1);
}

/* Appends node `index` to the slot where its time belongs. */
static inline void link_node(struct sim_wheel *wheel, uint32_t index) {
    struct node *node = &wheel->nodes[index];
    uint64_t at = (uint64_t)node->item.at;
    unsigned level = level_of(at, wheel->now);
    unsigned digit = digit_of(at, level);
    struct slot *slot = &wheel->slots[level][digit];
    uint64_t bit = (uint64_t)1 << (digit % 64);
    node->next = NIL;
    if ((wheel->slots_used[level][digit / 64] & bit) != 0) {
        wheel->nodes[slot->tail].next = index;
        slot->earliest = node->item.at < slot->earliest ? node->item.at : slot->earliest;
    } else {
        slot->earliest = node->item.at;
        wheel->slots_used[level][digit / 64] |= bit;
        wheel->words_used[level] |= (uint8_t)(1u << digit / 64);
        wheel->levels_used |= (uint8_t)(1u << level);
        slot->head = index;
    }
    slot->tail = index;
}

static inline void mark_slot_empty(struct sim_wheel *wheel, unsigned level, unsigned digit) {
    uint64_t *word = &wheel->slots_used[level][digit / 64];
    *word &= ~((uint64_t)1 << (digit % 64));
    if (*word == 0) {
        wheel->words_used[level] &= (uint8_t)~(1u << digit / 64);
        if (wheel->words_used[level] == 0) {
            wheel->levels_used &= (uint8_t)~(1u << level);
        }
    }
}

void sim_wheel_push(struct sim_wheel *wheel, const struct sim_item *item) {
    uint32_t index = node_take(wheel);
    struct node *node = &wheel->nodes[index];
    node->item = *item;
    wheel->count++;
    link_node(wheel, index);
}

/* Lowest used slot of the lowest used level; the wheel must not be empty. */
static inline unsigned first_level(const struct sim_wheel *wheel) {
    return (unsigned)__builtin_ctz(wheel->levels_used);
}

static inline unsigned first_digit(const struct sim_wheel *wheel, unsigned level) {
    unsigned word = (unsigned)__builtin_ctz(wheel->words_used[level]);
    return word * 64 + (unsigned)__builtin_ctzll(wheel->slots_used[level][word]);
}

/* Moves `now` to the earliest time of a slot with several items and spreads them below it. Returns
 * the first one of that time, which is left out; NIL if ties are drawn. */
static uint32_t spread(struct sim_wheel *wheel, unsigned level, unsigned digit) {
    uint32_t index = wheel->slots[level][digit].head;
    wg_time earliest = wheel->slots[level][digit].earliest;
    uint32_t first = NIL;
    mark_slot_empty(wheel, level, digit);
    wheel->now = (uint64_t)earliest;
    while (index != NIL) {
        uint32_t next = wheel->nodes[index].next;
        if (wheel->nodes[index].item.at == earliest && first == NIL && wheel->ties == NULL) {
            first = index;
        } else {
            link_node(wheel, index);
        }
        index = next;
    }
    return first;
}

/* How many nodes before the one to take next, among those of equal time. */
static uint32_t choose_tie(struct sim_wheel *wheel, const struct slot *slot) {
    uint32_t count = 0;
    for (uint32_t i = slot->head; i != NIL && count < TIE_WINDOW; i = wheel->nodes[i].next) {
        count++;
    }
    return sim_choose(wheel->ties, SITE_TIE, count);
}

/* Unlinks the node after `skip` others of a slot. */
static uint32_t unlink_node(struct sim_wheel *wheel, unsigned level, unsigned digit,
                            uint32_t skip) {
    struct slot *slot = &wheel->slots[level][digit];
    uint32_t before = NIL;
    uint32_t index = slot->head;
    for (; skip > 0; skip--) {
        before = index;
        index = wheel->nodes[index].next;
    }
    uint32_t next = wheel->nodes[index].next;
    if (before != NIL) {
        wheel->nodes[before].next = next;
        slot->tail = next == NIL ? before : slot->tail;
    } else if (next != NIL) {
        slot->head = next;
    } else {
        mark_slot_empty(wheel, level, digit);
    }
    return index;
}

/* The node to pop, out of its list; the wheel must not be empty. */
static inline uint32_t take_next(struct sim_wheel *wheel) {
    unsigned level = first_level(wheel);
    unsigned digit = first_digit(wheel, level);
    struct slot *slot = &wheel->slots[level][digit];
    if (level > 0 && slot->head != slot->tail) {
        uint32_t first = spread(wheel, level, digit);
        if (first != NIL) {
            return first;
        }
        level = 0;
        digit = digit_of(wheel->now, 0);
        slot = &wheel->slots[level][digit];
    }
    uint32_t skip = 0;
    if (wheel->ties != NULL && slot->head != slot->tail) {
        skip = choose_tie(wheel, slot);
    }
    return unlink_node(wheel, level, digit, skip);
}

bool sim_wheel_pop(struct sim_wheel *wheel, struct sim_item *ret_item) {
    if (wheel->count == 0) {
        return false;
    }
    uint32_t index = take_next(wheel);
    struct node *node = &wheel->nodes[index];
    *ret_item = node->item;
    wheel->now = (uint64_t)node->item.at;
    node->next = wheel->free_nodes;
    wheel->free_nodes = index;
    wheel->count--;
    return true;
}

wg_time sim_wheel_peek_time(const struct sim_wheel *wheel) {
    if (wheel->count == 0) {
        return WG_TIME_NEVER;
    }
    unsigned level = first_level(wheel);
    return wheel->slots[level][first_digit(wheel, level)].earliest;
}

size_t sim_wheel_count(const struct sim_wheel *wheel) { return wheel->count; }
