/* Arrays that double, a deque and a bit set (see grow.h). */
#include "sim/base/grow.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

#define FIRST_CAPACITY 16u

/* Room for one more: move down when half of the array is forgotten, so that a deque of steady
 * length never grows; double otherwise. */
__attribute__((cold, noinline))
void judge_deque_make_room(struct judge_deque *deque) {
    if (deque->head > 0 && deque->head >= deque->cap / 2) {
        memmove(deque->data, judge_deque_at(deque, 0), (size_t)deque->count * deque->elem);
        deque->head = 0;
        return;
    }
    deque->cap = deque->cap == 0 ? FIRST_CAPACITY : deque->cap * 2;
    deque->data = sim_must_realloc(deque->data, (size_t)deque->cap * deque->elem);
}

void *judge_deque_push(struct judge_deque *deque) {
    void *element = judge_deque_push_blank(deque);
    memset(element, 0, deque->elem);
    return element;
}

void judge_deque_pop_front(struct judge_deque *deque, uint32_t count) {
    count = count < deque->count ? count : deque->count;
    deque->head += count;
    deque->count -= count;
    if (deque->count == 0) {
        deque->head = 0;
    }
}

void judge_deque_pop_back(struct judge_deque *deque, uint32_t count) {
    deque->count -= count < deque->count ? count : deque->count;
    if (deque->count == 0) {
        deque->head = 0;
    }
}

void judge_deque_free(struct judge_deque *deque) {
    free(deque->data);
    deque->data = NULL;
    deque->head = deque->count = deque->cap = 0;
}

void judge_bits_init(struct judge_bits *bits) {
    memset(bits, 0, sizeof *bits);
    bits->words.elem = sizeof(uint64_t);
}

bool judge_bits_set_outside(struct judge_bits *bits, uint64_t number) {
    if (number / 64 < bits->floor_word) {
        return true;
    }
    uint64_t at = number / 64 - bits->floor_word, bit = UINT64_C(1) << (number % 64);
    while (bits->words.count <= at) {
        sim_paged_push(&bits->words);
    }
    uint64_t *word = sim_paged_edit(&bits->words, at);
    bool before = (*word & bit) != 0;
    *word |= bit;
    return before;
}

void judge_bits_forget(struct judge_bits *bits, uint64_t number) {
    uint64_t word = number / 64;
    if (word <= bits->floor_word) {
        return;
    }
    uint64_t drop = word - bits->floor_word;
    sim_paged_pop_front(&bits->words, drop < UINT32_MAX ? (uint32_t)drop : UINT32_MAX);
    bits->floor_word = word;
}

void judge_bits_cut(struct judge_bits *bits, uint64_t number) {
    uint64_t word = number / 64;
    uint64_t kept = word < bits->floor_word ? 0 : word - bits->floor_word + 1;
    if (kept < bits->words.count) {
        sim_paged_pop_back(&bits->words, bits->words.count - (uint32_t)kept);
    }
    if (kept > 0 && kept == bits->words.count) {
        uint64_t *last = sim_paged_edit(&bits->words, kept - 1);
        *last &= (UINT64_C(1) << (number % 64)) - 1;
    }
}

void judge_bits_roll_back(struct judge_bits *bits, uint64_t number) {
    if (number / 64 >= bits->floor_word) {
        judge_bits_cut(bits, number);
        return;
    }
    judge_bits_restart(bits, number);
    for (uint64_t at = number / 64 * 64; at < number; at++) {
        judge_bits_set(bits, at);
    }
}

void judge_bits_restart(struct judge_bits *bits, uint64_t floor) {
    sim_paged_pop_front(&bits->words, bits->words.count);
    bits->floor_word = floor / 64;
}

void judge_bits_free(struct judge_bits *bits) { sim_paged_free(&bits->words); }
