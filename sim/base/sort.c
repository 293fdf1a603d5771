/* Merge sort. Halves that are in order already are not merged: sorted input takes linear time. */
#include "sim/base/sort.h"

#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

/* One of the two comparisons is set. */
struct order {
    bool (*plain)(const void *, const void *);
    bool (*with_ctx)(const void *, const void *, const void *);
    const void *ctx;
};

static inline bool precedes(const struct order *order, const void *a, const void *b) {
    return order->with_ctx != NULL ? order->with_ctx(a, b, order->ctx) : order->plain(a, b);
}

static void merge_sort(char *all, size_t count, size_t size, char *spare,
                       const struct order *order) {
    if (count < 2) {
        return;
    }
    size_t half = count / 2 * size;
    char *left = spare, *right = all + half, *end = all + count * size;
    merge_sort(all, count / 2, size, spare, order);
    merge_sort(right, count - count / 2, size, spare, order);
    if (!precedes(order, right, right - size)) {
        return;
    }
    memcpy(spare, all, half);
    for (char *to = all; left < spare + half; to += size) {
        char **from = right < end && precedes(order, right, left) ? &right : &left;
        memcpy(to, *from, size);
        *from += size;
    }
}

static void sort(void *elements, size_t count, size_t size, struct order order) {
    char *spare = sim_must_alloc(count / 2 * size);
    merge_sort(elements, count, size, spare, &order);
    free(spare);
}

void sim_sort(void *elements, size_t count, size_t size,
              bool (*comes_before)(const void *a, const void *b)) {
    sort(elements, count, size, (struct order){.plain = comes_before});
}

void sim_sort_with(void *elements, size_t count, size_t size,
                   bool (*comes_before)(const void *a, const void *b, const void *ctx),
                   const void *ctx) {
    sort(elements, count, size, (struct order){.with_ctx = comes_before, .ctx = ctx});
}
