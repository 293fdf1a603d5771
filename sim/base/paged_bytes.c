/* Splits appends and reads at the borders of pages. */
#include "sim/base/paged_bytes.h"

#include "sim/base/pages.h"
#include "sim/base/scratch.h"

enum { PAGE_SHIFT = 18, FORCED_PAGE_SHIFT = 10 };

static size_t least(size_t a, size_t b) { return a < b ? a : b; }

uint64_t sim_paged_append(struct sim_paged_bytes *bytes, const void *from, size_t size) {
    if (bytes->pages == NULL) {
        bytes->pages = sim_pages_new(0);
        bytes->page_shift = sim_spill_mode() == SIM_SPILL_FORCED ? FORCED_PAGE_SHIFT : PAGE_SHIFT;
    }
    uint64_t start = bytes->size;
    size_t page_size = (size_t)1 << bytes->page_shift;
    for (size_t done = 0; done < size;) {
        uint64_t number = bytes->size >> bytes->page_shift;
        size_t used = bytes->size & (page_size - 1), part = least(size - done, page_size - used);
        if (used == 0) {
            sim_pages_add(bytes->pages);
        }
        if (used == 0 && number > 0) { /* only the first page grows step by step */
            sim_pages_resize(bytes->pages, number, (uint32_t)page_size);
        }
        uint8_t *page = sim_pages_resize(bytes->pages, number, (uint32_t)(used + part));
        memcpy(page + used, (const uint8_t *)from + done, part);
        bytes->size += part;
        done += part;
    }
    return start;
}

void sim_paged_copy(const struct sim_paged_bytes *bytes, uint64_t offset, size_t size,
                    void *ret_bytes) {
    size_t page_size = (size_t)1 << bytes->page_shift;
    for (size_t done = 0; done < size;) {
        const uint8_t *page = sim_pages_read(bytes->pages, (offset + done) >> bytes->page_shift);
        size_t at = (offset + done) & (page_size - 1), part = least(size - done, page_size - at);
        memcpy((uint8_t *)ret_bytes + done, page + at, part);
        done += part;
    }
}

text_view sim_paged_text(const struct sim_paged_bytes *bytes, uint64_t offset, size_t size,
                         struct text *buffer) {
    buffer->len = 0;
    if (size == 0) {
        return TEXT_NONE;
    }
    sim_paged_copy(bytes, offset, size, text_room(buffer, size));
    buffer->len = size;
    return text_all(buffer);
}

void sim_paged_bytes_free(struct sim_paged_bytes *bytes) {
    sim_pages_free(bytes->pages);
    *bytes = (struct sim_paged_bytes){.pages = NULL};
}
