/* Growable storage of the judges: arrays that double, a deque that forgets from the front, and a
 * bit set over positions. Running out of memory ends the process: a judge that silently forgets
 * evidence would be worse. */
#ifndef SIM_JUDGES_GROW_H
#define SIM_JUDGES_GROW_H

#include "sim/base/paged_deque.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>


/* Elements of equal size; cheap push at the back and drop at both ends. All-zero is empty once
 * `elem` is set. Pointers are valid until the next push. */
struct judge_deque {
    uint8_t *data;
    uint32_t elem, head, count, cap;
};
void *judge_deque_push(struct judge_deque *deque); /* a zeroed element */
void judge_deque_make_room(struct judge_deque *deque); /* for one more */
void judge_deque_pop_front(struct judge_deque *deque, uint32_t count);
void judge_deque_pop_back(struct judge_deque *deque, uint32_t count);
void judge_deque_free(struct judge_deque *deque);
static inline void *judge_deque_at(const struct judge_deque *deque, uint32_t i) {
    return deque->data + (size_t)(deque->head + i) * deque->elem;
}
/* Like push, but the element holds anything: for a caller that fills all of it. */
static inline void *judge_deque_push_blank(struct judge_deque *deque) {
    if (deque->head + deque->count == deque->cap) {
        judge_deque_make_room(deque);
    }
    return judge_deque_at(deque, deque->count++);
}

/* A bit per number from 0; numbers below the floor are forgotten and read as set. */
struct judge_bits {
    struct sim_paged_deque words;
    uint64_t floor_word;
};
void judge_bits_init(struct judge_bits *bits);
/* NULL = forgotten, or behind all that was ever set. */
static inline const uint64_t *judge_bits_word(const struct judge_bits *bits, uint64_t number) {
    uint64_t at = number / 64 - bits->floor_word; /* huge below the floor */
    return at < bits->words.count ? sim_paged_at_sized(&bits->words, at, sizeof(uint64_t)) : NULL;
}
/* judge_bits_set of a number whose word is paged or does not exist. */
__attribute__((cold, noinline)) bool judge_bits_set_outside(struct judge_bits *bits,
                                                            uint64_t number);
/* Whether the bit was set before. Ignores (true) numbers below the floor. */
static inline bool judge_bits_set(struct judge_bits *bits, uint64_t number) {
    uint64_t at = number / 64 - bits->floor_word;
    int64_t slot = bits->words.head + (int64_t)at;
    if (at >= bits->words.count || slot < 0) {
        return judge_bits_set_outside(bits, number);
    }
    uint64_t *word = (uint64_t *)(void *)bits->words.data + slot;
    bool before = (*word >> (number % 64) & 1) != 0;
    *word |= UINT64_C(1) << (number % 64);
    return before;
}
static inline bool judge_bits_get(const struct judge_bits *bits, uint64_t number) {
    const uint64_t *word = judge_bits_word(bits, number);
    return word == NULL ? number / 64 < bits->floor_word : (*word >> (number % 64) & 1) != 0;
}
/* Forgets whole words below `number`. */
void judge_bits_forget(struct judge_bits *bits, uint64_t number);
/* None is set from `number` on, as far as they are remembered. */
void judge_bits_cut(struct judge_bits *bits, uint64_t number);
/* The same, remembered or not; those below it are as they were, or forgotten. */
void judge_bits_roll_back(struct judge_bits *bits, uint64_t number);
/* None is set any more; numbers below `floor`, whole words of them, are forgotten. Keeps the memory. */
void judge_bits_restart(struct judge_bits *bits, uint64_t floor);
void judge_bits_free(struct judge_bits *bits);

#endif
