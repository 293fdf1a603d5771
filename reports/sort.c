/* Merge sort. */
#include "reports/sort.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

static void sort_with(char *all, size_t count, size_t size, char *spare,
                      bool (*comes_before)(const void *, const void *)) {
    if (count < 2) {
        return;
    }
    size_t half = count / 2 * size;
    char *left = spare, *right = all + half, *end = all + count * size;
    sort_with(all, count / 2, size, spare, comes_before);
    sort_with(right, count - count / 2, size, spare, comes_before);
    if (!comes_before(right, right - size)) {
        return;
    }
    memcpy(spare, all, half);
    for (char *to = all; left < spare + half; to += size) {
        char **from = right < end && comes_before(right, left) ? &right : &left;
        memcpy(to, *from, size);
        *from += size;
    }
}

void wg_sort(void *elements, size_t count, size_t size,
             bool (*comes_before)(const void *a, const void *b)) {
    char *spare = sim_must_alloc(count / 2 * size + 1);
    sort_with(elements, count, size, spare, comes_before);
    free(spare);
}
