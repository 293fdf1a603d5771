/* A stable sort: the C library's leaves the order of equal items to the machine. */
#ifndef SIM_SERVICES_SEARCH_SORT_H
#define SIM_SERVICES_SEARCH_SORT_H

#include <stddef.h>

typedef int (*search_order_fn)(const void *a, const void *b, const void *ctx);
void search_sort(void *items, size_t count, size_t item_bytes, search_order_fn order,
                 const void *ctx);

#endif
