/* A sequence of bytes in pages (pages.h) that only grows. All-zero is empty. */
#ifndef SIM_BASE_PAGED_BYTES_H
#define SIM_BASE_PAGED_BYTES_H

#include "sim/base/text.h"

#include <stdint.h>

struct sim_paged_bytes {
    struct sim_pages *pages;
    uint64_t size;
    uint32_t page_shift; /* the first page has 1 << page_shift bytes */
};

/* Returns the offset at which they start. */
uint64_t sim_paged_append(struct sim_paged_bytes *bytes, const void *from, size_t size);
void sim_paged_copy(const struct sim_paged_bytes *bytes, uint64_t offset, size_t size,
                    void *ret_bytes);
/* Replaces the content of `buffer` with the copy, and returns that. */
text_view sim_paged_text(const struct sim_paged_bytes *bytes, uint64_t offset, size_t size,
                         struct text *buffer);
void sim_paged_bytes_free(struct sim_paged_bytes *bytes);

#endif
