/* External merge sort: the memory is sorted and written as a run whenever it is full. In the end it
 * is shared out among the runs, which a heap merges. */
#include "reports/audit/sorter.h"

#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct run {
    char *window, *at, *end; /* its share of the memory, and what is left of it */
    size_t offset, left;     /* of its rest in the file */
};

struct wg_sorter {
    bool (*comes_before)(const void *, const void *);
    const char *folder;
    char *memory;
    size_t item, room, used, written, window; /* bytes */
    int file, error;
    struct run *heap; /* NULL until the first is taken */
    size_t runs;
};

struct wg_sorter *wg_sorter_new(size_t item_bytes, size_t memory_bytes, const char *scratch_folder,
                                bool (*comes_before)(const void *a, const void *b)) {
    struct wg_sorter *sorter = sim_must_alloc(sizeof *sorter);
    char *memory = sim_must_alloc(memory_bytes);
    *sorter = (struct wg_sorter){.comes_before = comes_before,
                                 .folder = scratch_folder,
                                 .memory = memory,
                                 .item = item_bytes,
                                 .room = memory_bytes / item_bytes * item_bytes,
                                 .file = -1};
    return sorter;
}

void wg_sorter_free(struct wg_sorter *sorter) {
    if (sorter == NULL) {
        return;
    }
    if (sorter->file >= 0) {
        close(sorter->file);
    }
    free(sorter->memory);
    free(sorter->heap);
    free(sorter);
}

int wg_sorter_error(const struct wg_sorter *sorter) {
    return sorter->error;
}

static void write_run(struct wg_sorter *sorter) {
    if (sorter->file < 0 && sorter->error == 0) {
        char path[PATH_MAX];
        snprintf(path, sizeof path, "%s/waggle-audit-XXXXXX", sorter->folder);
        sorter->file = mkstemp(path);
        sorter->error = sorter->file < 0 || unlink(path) != 0 ? errno : 0;
    }
    if (++sorter->runs > sorter->room / sorter->item) { /* each needs room for an item */
        sorter->error = EFBIG;
    }
    sim_sort(sorter->memory, sorter->used / sorter->item, sorter->item, sorter->comes_before);
    for (size_t done = 0; done < sorter->used && sorter->error == 0;) {
        ssize_t n = write(sorter->file, sorter->memory + done, sorter->used - done);
        sorter->error = n < 0 ? errno : 0;
        done += (size_t)n;
    }
    sorter->written += sorter->used;
    sorter->used = 0;
}

void wg_sorter_add(struct wg_sorter *sorter, const void *item) {
    if (sorter->used == sorter->room) {
        write_run(sorter);
    }
    memcpy(sorter->memory + sorter->used, item, sorter->item);
    sorter->used += sorter->item;
}

static void read_on(struct wg_sorter *sorter, struct run *run) {
    size_t len = run->left < sorter->window ? run->left : sorter->window;
    if (pread(sorter->file, run->window, len, (off_t)run->offset) != (ssize_t)len) {
        sorter->error = EIO;
    }
    *run = (struct run){run->window, run->window, run->window + len, run->offset + len,
                        run->left - len};
}

static bool is_ahead(const struct wg_sorter *sorter, const struct run *a, const struct run *b) {
    return a->window < b->window ? !sorter->comes_before(b->at, a->at)
                                 : sorter->comes_before(a->at, b->at);
}

static void sift_down(struct wg_sorter *sorter, size_t i) {
    struct run *heap = sorter->heap;
    for (size_t child = 2 * i + 1; child < sorter->runs; i = child, child = 2 * i + 1) {
        child += child + 1 < sorter->runs && is_ahead(sorter, &heap[child + 1], &heap[child]);
        if (is_ahead(sorter, &heap[i], &heap[child])) {
            return;
        }
        struct run parent = heap[i];
        heap[i] = heap[child];
        heap[child] = parent;
    }
}

static void begin_merge(struct wg_sorter *sorter) {
    sorter->heap = sim_must(calloc(sorter->runs + 1, sizeof *sorter->heap));
    if (sorter->runs == 0) {
        sim_sort(sorter->memory, sorter->used / sorter->item, sorter->item, sorter->comes_before);
        sorter->heap[0] = (struct run){.at = sorter->memory, .end = sorter->memory + sorter->used};
        sorter->runs = sorter->used > 0;
        return;
    }
    write_run(sorter);
    sorter->window = sorter->room / sorter->runs / sorter->item * sorter->item;
    for (size_t i = sorter->runs; i-- > 0 && sorter->error == 0;) {
        size_t offset = i * sorter->room, rest = sorter->written - offset;
        sorter->heap[i] = (struct run){.window = sorter->memory + i * sorter->window,
                                       .offset = offset,
                                       .left = rest < sorter->room ? rest : sorter->room};
        read_on(sorter, &sorter->heap[i]);
        sift_down(sorter, i);
    }
}

bool wg_sorter_take(struct wg_sorter *sorter, void *ret_item) {
    if (sorter->heap == NULL) {
        begin_merge(sorter);
    }
    if (sorter->runs == 0 || sorter->error != 0) {
        return false;
    }
    struct run *run = sorter->heap;
    memcpy(ret_item, run->at, sorter->item);
    run->at += sorter->item;
    if (run->at == run->end && run->left > 0) {
        read_on(sorter, run);
    } else if (run->at == run->end) {
        *run = sorter->heap[--sorter->runs];
    }
    sift_down(sorter, 0);
    return true;
}
