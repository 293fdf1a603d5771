/* Inside of the journal: the index of entries in memory and the segment files under it. */
#ifndef WG_JOURNAL_INTERNAL_H
#define WG_JOURNAL_INTERNAL_H

#include "waggle/base/paths.h"
#include "waggle/codec/frame.h"
#include "waggle/seams/log_storage.h"

/* One segment file. Everything behind `used` reads zero, unless cut_pending. */
struct wg_segment {
    uint64_t id;          /* number in the file name */
    wg_index first_index; /* of the first frame, there or to come */
    uint32_t max_bytes;
    uint32_t used;        /* offset of the next frame */
    wg_file file;
    bool dirty;           /* holds writes that are not synced */
    bool sync_failed;     /* what is durable is unknown: write again before the next sync */
    bool unnamed;         /* deleted, though maybe not durably: no part of the log any more */
    bool cut_pending;     /* bytes behind `used` are old: cut before the next append */
    bool is_ended;        /* it counts as full (wg_log_end_segment) */
    /* journal_damage.c */
    uint32_t checked_epoch; /* env->disk_epoch at which it was compared with its file */
    uint32_t damage;        /* wg_status of reading entries from damaged_from on; OK = sound */
    wg_index damaged_from;
};

struct wg_log {
    struct wg_env *env;
    struct wg_log_entry *ring; /* from `hot` on: entry i at ring[i & (ring_capacity - 1)] */
    uint64_t ring_capacity;    /* power of two */
    wg_index first, last;      /* empty: first == last + 1 */
    wg_index hot;              /* first <= hot <= last + 1; entries below it are in `cold` */
    wg_index last_flushed;     /* as stored; 0 = nothing */
    bool store_failed;         /* so a higher index than that may be stored */
    wg_position last_lowest;   /* lowest position of the last application entry ever kept */
    wg_position compacted_lowest; /* the same of those compacted */

    struct wg_segment *segments; /* in order of id; the last one is written */
    uint32_t segment_count, segment_capacity;
    uint32_t settled; /* so many of the first are full, synced and within last_flushed */
    struct wg_segment next; /* created ahead, without descriptor */
    bool has_next;

    uint64_t next_id;      /* of the next file */
    uint64_t deletions;    /* distinguishes names of deleted files */
    uint32_t resets;       /* that were begun */
    bool names_pending;    /* a deletion is not durable: before anything else is promised */
    uint32_t opened_epoch; /* env->disk_epoch when recovery had read everything */

    struct log_cold *cold; /* NULL until something is sealed */
    uint64_t seal_due;     /* log_seal is due when the last segment has used so many bytes */
    wg_index seal_below;   /* what it will seal */

    struct wg_log_options options; /* options.dir points to `dir` */
    char *dir;
};

static inline struct wg_log_entry *log_slot(const struct wg_log *log, wg_index index) {
    return &log->ring[index & (log->ring_capacity - 1)];
}
static inline struct wg_segment *log_tail(const struct wg_log *log) {
    return &log->segments[log->segment_count - 1];
}
/* Index of the last entry that segment number `at` holds; first_index - 1 when it holds none. */
static inline wg_index segment_last_index(const struct wg_log *log, uint32_t at) {
    return at + 1 < log->segment_count ? log->segments[at + 1].first_index - 1 : log->last;
}

/* journal_cold.c: the entries below log->hot */
/* Seals the entries that the log had at the previous call. */
__attribute__((noinline)) void log_seal(struct wg_log *log);
struct wg_log_span log_cold_span(const struct wg_log *log, wg_index first, uint64_t count);
/* Whether the last application entry up to `index` begins above `position`. Returns false if that
 * is not known without loading entries. */
bool log_cold_begins_above(const struct wg_log *log, wg_index index, wg_position position,
                           bool *ret_above);
/* The ring is empty. */
void log_cold_drop_after(struct wg_log *log, wg_index index);
/* Raises log->first, at most to log->hot. */
void log_cold_drop_below(struct wg_log *log, wg_index index);
/* The log is empty. */
void log_cold_free(struct wg_log *log);

/* Any entry that the log has. */
static inline const struct wg_log_entry *log_at(const struct wg_log *log, wg_index index) {
    return __builtin_expect(index >= log->hot, 1) ? log_slot(log, index)
                                                  : log_cold_span(log, index, 1).first;
}
static inline void log_seal_if_due(struct wg_log *log, const struct wg_segment *last) {
    if (__builtin_expect(last->used >= log->seal_due, 0)) {
        log_seal(log);
        log->seal_due = last->used + log->env->cold->period;
    }
}
/* Another segment follows it: seal_due now counts from the start of that one. */
static inline void log_close_segment(struct wg_log *log, const struct wg_segment *segment) {
    log->seal_due -= segment->used < log->seal_due ? segment->used : log->seal_due;
}
/* Of a log that holds no entry. */
static inline void log_begin_at(struct wg_log *log, wg_index first) {
    log->first = log->hot = first;
    log->last = first - 1;
}

/* journal.c: the index in memory */
void log_grow(struct wg_log *log);
void log_pop_after(struct wg_log *log, wg_index index);

/* Takes over the reference. */
static inline void log_push(struct wg_log *log, const struct wg_log_entry *entry) {
    WG_ASSERT(log->env, entry->index == log->last + 1);
    if (log->last + 1 - log->hot == log->ring_capacity) {
        log_grow(log);
    }
    log->last++;
    *log_slot(log, log->last) = *entry;
    if (entry->kind == WG_ENTRY_APPLICATION) {
        log->last_lowest = entry->lowest;
    }
}

/* segment.c: segment files */
struct wg_path segment_path(const struct wg_log *log, uint64_t id);
void segment_push(struct wg_log *log, const struct wg_segment *segment);
/* A new empty segment behind the last one, whose first entry is last + 1. */
WG_MUST_USE wg_status segment_start(struct wg_log *log);
/* Creates the file of the segment after this one; that it fails is no error yet. */
void segment_prepare(struct wg_log *log);
/* Cuts the file behind `used`, fills it with zeros again and syncs. */
WG_MUST_USE wg_status segment_cut(struct wg_log *log, struct wg_segment *segment);
/* Writes the entries from `from` on to their places again, and before them the descriptor. */
WG_MUST_USE wg_status segment_write_again(struct wg_log *log, uint32_t at, wg_index from);
WG_MUST_USE wg_status segment_sync(struct wg_log *log, uint32_t at);
/* Durably out of the way, then gone. The caller forgets the segment. */
WG_MUST_USE wg_status segment_delete(struct wg_log *log, struct wg_segment *segment);
/* Removes the files of deleted segments, as far as the disk allows. */
void segment_remove_deleted(struct wg_log *log, const struct wg_segment *in_use /* or NULL */);
/* Makes deletions durable whose sync failed, and frees their space. */
WG_MUST_USE wg_status segment_finish_deletions(struct wg_log *log);

/* journal_recover.c */
WG_MUST_USE wg_status log_recover(struct wg_log *log);

#endif
