/* A stable sort: the order in which qsort leaves equal elements differs between C libraries. */
#ifndef WG_REPORTS_SORT_H
#define WG_REPORTS_SORT_H

#include <stdbool.h>
#include <stddef.h>

void wg_sort(void *elements, size_t count, size_t size,
             bool (*comes_before)(const void *a, const void *b));

#endif
