/* Splits appends and reads at the borders of pages. */
#include "sim/base/paged_bytes.h"

#include "sim/base/pages.h"
#include "sim/base/scratch.h"

enum { PAGE_SHIFT = 18, FORCED_PAGE_SHIFT = 8 };
/* The pages after the first ones are larger, so that the page table of a terabyte stays small. */
enum { SMALL_PAGES = 1024, LARGE_SHIFT = 2 };

struct place {
    uint64_t page;
    size_t at, page_size;
};

static inline struct place place_of(const struct sim_paged_bytes *bytes, uint64_t offset) {
    uint32_t shift = bytes->page_shift;
    uint64_t first = 0;
    if (offset >> shift >= SMALL_PAGES) {
        offset -= (uint64_t)SMALL_PAGES << shift;
        first = SMALL_PAGES;
        shift += LARGE_SHIFT;
    }
    size_t size = (size_t)1 << shift;
    return (struct place){first + (offset >> shift), offset & (size - 1), size};
}

static size_t least(size_t a, size_t b) { return a < b ? a : b; }

uint64_t sim_paged_append(struct sim_paged_bytes *bytes, const void *from, size_t size) {
    if (bytes->pages == NULL) {
        bytes->pages = sim_pages_new(0);
        bytes->page_shift = sim_spill_mode() == SIM_SPILL_FORCED ? FORCED_PAGE_SHIFT : PAGE_SHIFT;
    }
    uint64_t start = bytes->size;
    for (size_t done = 0; done < size;) {
        struct place end = place_of(bytes, bytes->size);
        size_t part = least(size - done, end.page_size - end.at);
        if (end.at == 0) {
            sim_pages_add(bytes->pages);
        }
        if (end.at == 0 && end.page > 0) { /* only the first page grows step by step */
            sim_pages_resize(bytes->pages, end.page, (uint32_t)end.page_size);
        }
        uint8_t *page = sim_pages_resize(bytes->pages, end.page, (uint32_t)(end.at + part));
        memcpy(page + end.at, (const uint8_t *)from + done, part);
        bytes->size += part;
        done += part;
    }
    return start;
}

void sim_paged_copy(const struct sim_paged_bytes *bytes, uint64_t offset, size_t size,
                    void *ret_bytes) {
    for (size_t done = 0; done < size;) {
        struct place place = place_of(bytes, offset + done);
        const uint8_t *page = sim_pages_read(bytes->pages, place.page);
        size_t part = least(size - done, place.page_size - place.at);
        memcpy((uint8_t *)ret_bytes + done, page + place.at, part);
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
