/* A journal on a disk in memory, and beside it a model of what it should hold: a list of entries,
 * and the index at which each segment begins. */
#ifndef FUZZ_MODELLED_LOG_H
#define FUZZ_MODELLED_LOG_H

#include "fuzz/oracle/plain_frame.h"
#include "tests/lib/mem_disk.h"
#include "waggle/base/paths.h"
#include "waggle/seams/log_storage.h"

enum { MODEL_ENTRIES = 400 };

struct model_entry {
    struct wg_frame numbers;
    struct wg_bytes data, frame;
};

struct model {
    struct wg_env *env;
    struct wg_log_options options;
    struct wg_log *log;
    wg_index stored; /* the last flushed index, as the journal has stored it */

    wg_index first, last, flushed;
    wg_position compacted_lowest; /* of the last application entry compacted since the opening */
    struct model_entry entries[MODEL_ENTRIES]; /* from `first` on */
    wg_index segments[MODEL_ENTRIES + 1];
    uint32_t segment_count;
};

/* With drawn settings. There is one at a time. */
struct model *model_new(void);
void model_free(struct model *m);
/* Closes the journal first, if it is open. */
wg_status model_open(struct model *m);
void model_close(struct model *m);

static inline struct model_entry *model_at(struct model *m, wg_index index) {
    return &m->entries[index - m->first];
}
static inline wg_index model_segment_end(const struct model *m, uint32_t segment) {
    return segment + 1 < m->segment_count ? m->segments[segment + 1] : m->last + 1;
}
/* Of the frame `index`, which is in that segment or would be its next one. */
uint32_t model_offset(struct model *m, uint32_t segment, wg_index index);
/* The numbers of the segment files, ascending; the last file is created ahead. Returns how many. */
uint32_t model_files(struct model *m, uint64_t ids[MODEL_ENTRIES + 2]);
struct wg_path model_path(const struct model *m, uint64_t id);

void model_check_bounds(struct model *m);
/* Every kind of look-up at this index, which need not be in the log. */
void model_check_index(struct model *m, wg_index index);
/* All entries, every byte of the files, and what the offline reader makes of them. */
void model_check_all(struct model *m);

#endif
