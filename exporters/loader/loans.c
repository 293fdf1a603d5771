/* Copies lie in the slots of a ring, whose pages are accessible only while they are lent. That
 * costs two system calls for each call of the plugin. AddressSanitizer gets a heap block for each
 * copy instead, because it then also notices a read past the end. */
#define _GNU_SOURCE /* MAP_ANONYMOUS */
#include "exporters/loader/loans.h"

#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* A kept pointer is readable again whenever its slot is reused. The number is prime, so that this
 * does not coincide with every flush of a batch. */
enum { SLOTS = 127, SLOT_BYTES = 64 << 10, ALIGNMENT = 16 };

/* NULL unless AddressSanitizer is loaded. */
void wg_asan_init(void) __asm__("__asan_init") __attribute__((weak, visibility("default")));

struct wg_loan_block {
    struct wg_loan_block *next;
    char *bytes;
    size_t size, used;
};

static struct {
    char *pages;
    bool is_lent[SLOTS];
    size_t next;
} ring;

static char *map_pages(size_t size, int protection) {
    char *pages = mmap(NULL, size, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    return sim_must(pages != MAP_FAILED ? pages : NULL);
}

bool wg_loans_was_recalled(const void *address) {
    return ring.pages != NULL &&
           (uintptr_t)address - (uintptr_t)ring.pages < (size_t)SLOTS * SLOT_BYTES;
}

/* Neighbours get different advice, which keeps each slot a mapping of its own. The kernel would
 * otherwise split and merge the ring's mapping for every call. */
static char *map_ring(void) {
    char *pages = map_pages((size_t)SLOTS * SLOT_BYTES, PROT_NONE);
    for (size_t slot = 0; slot < SLOTS; slot += 2) {
        madvise(pages + slot * SLOT_BYTES, SLOT_BYTES, MADV_RANDOM);
    }
    return pages;
}

/* NULL if calls that wait hold them all. */
static char *take_slot(void) {
    if (ring.pages == NULL) {
        ring.pages = map_ring();
    }
    for (size_t tried = 0; tried < SLOTS; tried++) {
        size_t slot = ring.next++ % SLOTS;
        char *bytes = ring.pages + slot * SLOT_BYTES;
        if (!ring.is_lent[slot] && mprotect(bytes, SLOT_BYTES, PROT_READ | PROT_WRITE) == 0) {
            ring.is_lent[slot] = true;
            return bytes;
        }
    }
    return NULL;
}

static void add_block(struct wg_loans *loans, size_t size) {
    struct wg_loan_block *block = sim_must_zeros(sizeof *block);
    if (wg_asan_init != NULL) {
        block->bytes = sim_must(malloc(size > 0 ? size : 1));
    } else {
        block->bytes = size <= SLOT_BYTES ? take_slot() : NULL;
        block->size = block->bytes != NULL ? SLOT_BYTES : size;
        block->bytes =
            block->bytes != NULL ? block->bytes : map_pages(size, PROT_READ | PROT_WRITE);
    }
    block->next = loans->blocks;
    loans->blocks = block;
}

struct wg_exporter_str wg_loans_add(struct wg_loans *loans, struct wg_exporter_str text) {
    if (text.ptr == NULL) {
        return text;
    }
    /* In a slot, zeros follow the text, or a plugin that reads on would see an earlier call's. */
    size_t size = wg_asan_init != NULL ? text.len : (text.len / ALIGNMENT + 1) * ALIGNMENT;
    if (wg_asan_init != NULL || loans->blocks == NULL ||
        loans->blocks->size - loans->blocks->used < size) {
        add_block(loans, size);
    }
    char *copy = loans->blocks->bytes + loans->blocks->used;
    loans->blocks->used += size;
    memcpy(copy, text.ptr, text.len);
    memset(copy + text.len, 0, size - text.len);
    return (struct wg_exporter_str){copy, text.len};
}

void wg_loans_recall(struct wg_loans *loans) {
    while (loans->blocks != NULL) {
        struct wg_loan_block *block = loans->blocks;
        loans->blocks = block->next;
        if (wg_asan_init != NULL) {
            free(block->bytes);
        } else if (wg_loans_was_recalled(block->bytes)) {
            mprotect(block->bytes, SLOT_BYTES, PROT_NONE);
            ring.is_lent[(block->bytes - ring.pages) / SLOT_BYTES] = false;
        } else {
            munmap(block->bytes, block->size);
        }
        free(block);
    }
}
