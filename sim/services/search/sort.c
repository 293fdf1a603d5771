/* Merge sort, which passes over what is in order already: documents mostly are. */
#include "sim/services/search/sort.h"

#include "exporters/common/text.h"

#include <stdlib.h>
#include <string.h>

void search_sort(void *items, size_t count, size_t item_bytes, search_order_fn order,
                 const void *ctx) {
    if (count < 2) {
        return;
    }
    size_t left_bytes = count / 2 * item_bytes;
    char *to = items, *right = to + left_bytes, *end = to + count * item_bytes;
    search_sort(to, count / 2, item_bytes, order, ctx);
    search_sort(right, count - count / 2, item_bytes, order, ctx);
    if (order(right - item_bytes, right, ctx) <= 0) {
        return;
    }
    char *copy = memcpy(exporter_alloc(left_bytes), items, left_bytes);
    for (char *left = copy; left < copy + left_bytes; to += item_bytes) {
        char **from = right < end && order(left, right, ctx) > 0 ? &right : &left;
        memcpy(to, *from, item_bytes);
        *from += item_bytes;
    }
    free(copy);
}
