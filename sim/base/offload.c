/* See offload.h. The file only grows. It is written with pwrite, so a full disk is an error and
 * not a signal. */
#include "sim/base/offload.h"

#include "sim/base/memory.h"
#include "sim/base/scratch_file.h"

#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#define CHUNK_BYTES ((size_t)64 << 10) /* what Linux maps for one page fault */
#define RESIDENT_CHUNKS 8u
#define SEGMENT_UNIT ((size_t)2 << 20)
#define SMALLEST_MOVED 4096u
#define ALIGNMENT sizeof(uint64_t)

struct segment {
    char *base;
    size_t size;
};

static struct {
    bool is_open, has_failed;
    int file;
    uint64_t size_limit; /* writing beyond it would raise SIGXFSZ */
    size_t file_size;
    struct segment *segments;
    size_t segment_count;
    size_t offset, used; /* of the last segment in the file, and its bytes that are taken */
    uintptr_t resident[RESIDENT_CHUNKS];
    size_t resident_count;
} store;

static bool open_offload_file(void) {
    struct rlimit limit = {RLIM_INFINITY, RLIM_INFINITY};
    getrlimit(RLIMIT_FSIZE, &limit);
    store.size_limit = limit.rlim_cur;
    store.file = sim_scratch_file_open();
    store.is_open = store.file >= 0;
    return store.is_open;
}

/* Each adds a quarter, which keeps them few without wasting address space. */
static bool add_offload_segment(size_t least) {
    size_t offset =
        store.segment_count == 0 ? 0 : store.offset + store.segments[store.segment_count - 1].size;
    size_t size = ((least > offset / 4 ? least : offset / 4) / SEGMENT_UNIT + 1) * SEGMENT_UNIT;
    char *base = mmap(NULL, size, PROT_READ, MAP_SHARED, store.file, (off_t)offset);
    if (base == MAP_FAILED) {
        return false;
    }
    store.segments =
        sim_must_realloc(store.segments, (store.segment_count + 1) * sizeof *store.segments);
    store.segments[store.segment_count++] = (struct segment){base, size};
    store.offset = offset;
    store.used = 0;
    return true;
}

char *sim_offload_reserve(size_t size) {
    bool fits =
        store.segment_count > 0 && store.used + size < store.segments[store.segment_count - 1].size;
    store.has_failed = store.has_failed || !(store.is_open || open_offload_file()) ||
                       !(fits || add_offload_segment(size));
    return store.has_failed ? NULL : store.segments[store.segment_count - 1].base + store.used;
}

static bool write_at(size_t offset, const void *bytes, size_t size) {
    return offset + size <= store.size_limit &&
           pwrite(store.file, bytes, size, (off_t)offset) == (ssize_t)size;
}

/* By whole chunks. Many file systems then cache each as one unit, which is much cheaper to map and
 * unmap than its single pages. */
static bool extend_file(size_t size) {
    static char zeros[CHUNK_BYTES];
    bool good = true;
    store.file_size = store.file_size > store.offset ? store.file_size : store.offset;
    for (; good && store.file_size < size; store.file_size += CHUNK_BYTES) {
        good = write_at(store.file_size, zeros, CHUNK_BYTES);
    }
    return good;
}

bool sim_offload_write(const void *bytes, size_t size) {
    size_t at = store.offset + store.used;
    store.has_failed = !extend_file(at + size) || !write_at(at, bytes, size);
    store.used += (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    return !store.has_failed;
}

void *sim_offload_move(void *block, size_t size) {
    char *moved = size < SMALLEST_MOVED ? NULL : sim_offload_reserve(size);
    if (moved == NULL || !sim_offload_write(block, size)) {
        return block;
    }
    free(block);
    return moved;
}

bool sim_is_offloaded(const void *block) {
    for (size_t i = store.segment_count; i-- > 0;) {
        if ((uintptr_t)block - (uintptr_t)store.segments[i].base < store.segments[i].size) {
            return true;
        }
    }
    return false;
}

void sim_offload_free(void *block) {
    if (!sim_is_offloaded(block)) {
        free(block);
    }
}

void sim_offload_touch(const void *block) {
    uintptr_t chunk = (uintptr_t)block / CHUNK_BYTES;
    for (size_t i = store.resident_count; i-- > 0;) {
        if (store.resident[i] == chunk) {
            return;
        }
    }
    if (!sim_is_offloaded(block)) {
        return;
    }
    if (store.resident_count == RESIDENT_CHUNKS) {
        for (size_t i = 0; i < store.segment_count; i++) {
            madvise(store.segments[i].base, store.segments[i].size, MADV_DONTNEED);
        }
        store.resident_count = 0;
    }
    store.resident[store.resident_count++] = chunk;
}
