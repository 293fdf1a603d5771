/* Record flow step 3: the log. A batch or a frame of the leader goes in, becomes one entry at
 * last + 1 and is durable after a flush; raft, processor and exporters read it back by index.
 * Implements seams/log_storage.h over the disk port; appends are in journal_append.c.
 *
 * Invariants
 * - The index holds exactly the frames of all segments, without holes: first is the first index of
 *   the first segment, each segment begins where the one before ends.
 * - last_flushed in memory is what the meta store was told last, and never above what is durable:
 *   it is raised after the sync, lowered before bytes go away. So damage at or below it is
 *   corruption, and above it a torn write.
 * - Memory changes only after the disk did; an error leaves both where the crash of that moment
 *   would leave a recovery. */
#include "journal/journal_internal.h"

#define RING_START 64u
#define RING_LEAPS_BELOW 65536u
#define SEGMENTS_START 4u

/* --- the index in memory ---------------------------------------------------------------------- */

__attribute__((noinline)) void log_grow(struct wg_log *log) {
    /* Copying is what appends would pay for: few steps while memory is no matter. */
    uint64_t capacity = log->ring_capacity * (log->ring_capacity < RING_LEAPS_BELOW ? 4 : 2);
    struct wg_log_entry *ring = wg_alloc(log->env, capacity * sizeof *ring);
    const struct wg_log_entry *old = log->ring;
    uint64_t old_mask = log->ring_capacity - 1;
    for (wg_index i = log->hot, last = log->last; i <= last; i++) {
        ring[i & (capacity - 1)] = old[i & old_mask];
    }
    wg_free(log->env, log->ring, log->ring_capacity * sizeof *ring);
    log->ring = ring;
    log->ring_capacity = capacity;
}

void log_pop_after(struct wg_log *log, wg_index index) {
    WG_ASSERT(log->env, index + 1 >= log->first);
    while (log->last > index && log->last >= log->hot) {
        wg_buf_unref(log_slot(log, log->last)->frame);
        log->last--;
    }
    if (log->last > index) {
        log_cold_drop_after(log, index);
    }
    /* The next leader's positions may start below those just dropped. */
    log->last_lowest = log->compacted_lowest;
    for (wg_index i = log->last; i >= log->first; i--) {
        if (log_at(log, i)->kind == WG_ENTRY_APPLICATION) {
            log->last_lowest = log_at(log, i)->lowest;
            break;
        }
    }
}

/* The last application entry at or below `index`, or 0. Entries of other kinds are rare. */
static wg_index application_at_or_below(const struct wg_log *log, wg_index index) {
    for (; index >= log->first; index--) {
        if (log_at(log, index)->kind == WG_ENTRY_APPLICATION) {
            return index;
        }
    }
    return 0;
}

/* Forgets entries below `first`. */
static void shift_until(struct wg_log *log, wg_index first) {
    WG_ASSERT(log->env, first <= log->last + 1);
    wg_index application = application_at_or_below(log, first - 1);
    if (application != 0) {
        log->compacted_lowest = log_at(log, application)->lowest;
    }
    if (log->first < log->hot) {
        log_cold_drop_below(log, first);
    }
    while (log->first < first) {
        struct wg_log_span span = wg_log_span(log, log->first, first - log->first);
        for (const struct wg_log_entry *entry = span.first; entry < span.end; entry++) {
            wg_buf_unref(entry->frame);
        }
        log->first = log->hot += (uint64_t)(span.end - span.first);
    }
}

/* --- open, close, look ------------------------------------------------------------------------ */

wg_status wg_log_open(struct wg_env *env, const struct wg_log_options *options,
                      wg_index last_flushed, struct wg_log **ret_log) {
    WG_ASSERT(env, options->segment_bytes > WG_SEGMENT_DESCRIPTOR_BYTES);
    struct wg_log *log = wg_alloc(env, sizeof *log);
    size_t dir_bytes = strlen(options->dir) + 1;
    *log = (struct wg_log){.env = env,
                           .options = *options,
                           .dir = wg_alloc(env, dir_bytes),
                           .ring_capacity = RING_START,
                           .first = 1,
                           .hot = 1,
                           .seal_due = env->cold == NULL ? UINT64_MAX : env->cold->period,
                           .last_lowest = WG_POSITION_NONE,
                           .compacted_lowest = WG_POSITION_NONE,
                           .segment_capacity = SEGMENTS_START,
                           .next_id = 1,
                           .last_flushed = last_flushed};
    memcpy(log->dir, options->dir, dir_bytes);
    log->options.dir = log->dir;
    log->ring = wg_alloc(env, log->ring_capacity * sizeof *log->ring);
    log->segments = wg_alloc(env, log->segment_capacity * sizeof *log->segments);
    wg_status status = log_recover(log);
    if (status != WG_OK) {
        wg_log_close(log);
        return status;
    }
    *ret_log = log;
    return WG_OK;
}

void wg_log_close(struct wg_log *log) {
    if (log == NULL) {
        return;
    }
    struct wg_env *env = log->env;
    for (uint32_t i = 0; i < log->segment_count; i++) {
        env->disk_ops->close(env->disk, log->segments[i].file);
    }
    if (log->has_next) {
        env->disk_ops->close(env->disk, log->next.file);
    }
    log_pop_after(log, log->first - 1);
    log_cold_free(log);
    wg_free(env, log->ring, log->ring_capacity * sizeof *log->ring);
    wg_free(env, log->segments, log->segment_capacity * sizeof *log->segments);
    wg_free(env, log->dir, strlen(log->dir) + 1);
    wg_free(env, log, sizeof *log);
}

wg_index wg_log_first_index(const struct wg_log *log) { return log->first; }
wg_index wg_log_last_index(const struct wg_log *log) { return log->last; }
bool wg_log_is_empty(const struct wg_log *log) { return log->last < log->first; }
wg_index wg_log_last_flushed(const struct wg_log *log) { return log->last_flushed; }

const struct wg_log_entry *wg_log_entry(const struct wg_log *log, wg_index index) {
    if (__builtin_expect(index < log->hot, 0)) {
        return index < log->first ? NULL : log_cold_span(log, index, 1).first;
    }
    return index > log->last ? NULL : log_slot(log, index);
}

struct wg_log_span wg_log_span(const struct wg_log *log, wg_index first, uint64_t count) {
    if (__builtin_expect(first < log->hot, 0)) {
        return log_cold_span(log, first, count);
    }
    uint64_t at = first & (log->ring_capacity - 1);
    uint64_t end = at + count < log->ring_capacity ? at + count : log->ring_capacity;
    return (struct wg_log_span){log->ring + at, log->ring + end};
}

uint64_t wg_log_bytes(const struct wg_log *log) {
    uint64_t bytes = log->has_next ? log->next.max_bytes : 0;
    for (uint32_t i = 0; i < log->segment_count; i++) {
        bytes += log->segments[i].max_bytes;
    }
    return bytes;
}

/* Whether an application entry at or below `index` begins above `position`. */
static bool begins_above(const struct wg_log *log, wg_index index, wg_position position) {
    bool above;
    if (index < log->hot && log_cold_begins_above(log, index, position, &above)) {
        return above;
    }
    wg_index application = application_at_or_below(log, index);
    return application != 0 && log_at(log, application)->lowest > position;
}

wg_index wg_log_index_of_position(const struct wg_log *log, wg_position position) {
    if (wg_log_is_empty(log)) {
        return 0;
    }
    /* Most questions are about the end: leap back from there, twice as far each time. */
    wg_index above = log->last + 1; /* begins above, or is behind the end */
    wg_index below = log->last;
    for (uint64_t leap = 1; begins_above(log, below, position); leap *= 2) {
        above = below;
        if (below - log->first < leap) {
            below = log->first - 1;
            break;
        }
        below -= leap;
    }
    while (above - below > 1) {
        wg_index middle = below + (above - below) / 2;
        if (begins_above(log, middle, position)) {
            above = middle;
        } else {
            below = middle;
        }
    }
    return below < log->first ? 0 : application_at_or_below(log, below);
}

/* --- flush ------------------------------------------------------------------------------------ */

static wg_status store_last_flushed(struct wg_log *log, wg_index index) {
    if (index == log->last_flushed && !log->store_failed) {
        return WG_OK;
    }
    wg_status status = log->options.store_last_flushed(log->options.ctx, index);
    log->store_failed = status != WG_OK;
    if (status == WG_OK) {
        log->last_flushed = index;
    }
    return status;
}

/* A deleted segment whose name could come back would stand before those that replaced it. */
static wg_status sync_names(struct wg_log *log) {
    return log->names_pending ? segment_finish_deletions(log) : WG_OK;
}

__attribute__((flatten, noinline))
wg_status wg_log_flush(struct wg_log *log) {
    wg_status status = sync_names(log);
    wg_index flushed = log->last_flushed;
    for (uint32_t i = log->settled; i < log->segment_count && status == WG_OK; i++) {
        if (log->segments[i].dirty) {
            status = segment_sync(log, i);
        }
        wg_index last = segment_last_index(log, i);
        if (status == WG_OK && last >= log->segments[i].first_index) {
            flushed = last;
        }
    }
    /* A later segment failing does not make the earlier ones less durable. */
    wg_status stored = flushed > log->last_flushed ? store_last_flushed(log, flushed) : WG_OK;
    status = status == WG_OK ? stored : status;
    if (status == WG_OK && log->segment_count > 0) {
        log->settled = log->segment_count - 1;
        log_seal_if_due(log, log_tail(log));
    }
    return status;
}

/* --- dropping entries ------------------------------------------------------------------------- */

/* segment_delete closes the file only when the new name is durable. */
static void forget_deleted(struct wg_log *log, const struct wg_segment *segment, wg_status status) {
    if (status != WG_OK) {
        log->env->disk_ops->close(log->env->disk, segment->file);
    }
}

static wg_status delete_tail(struct wg_log *log) {
    struct wg_segment *tail = log_tail(log);
    wg_status status = segment_delete(log, tail);
    if (status == WG_OK || tail->unnamed) {
        /* Without its name it is no part of the log, so nothing may be appended behind it. */
        forget_deleted(log, tail, status);
        log_pop_after(log, tail->first_index - 1);
        log->segment_count--;
    }
    return status;
}

wg_status wg_log_truncate_after(struct wg_log *log, wg_index index) {
    WG_ASSERT(log->env, index + 1 >= log->first);
    if (index >= log->last) {
        return WG_OK;
    }
    log->settled = 0;
    /* First the promise, then the bytes; a crash in between only forgets that they were flushed. */
    wg_status status = WG_OK;
    if (log->last_flushed > index) {
        status = store_last_flushed(log, index);
    } else if (log->store_failed) {
        status = store_last_flushed(log, log->last_flushed);
    }
    if (log->segment_count > 1 && log_tail(log)->first_index > index) {
        wg_met(log->env, WG_MET_CUT_OVER_SEGMENTS);
    }
    while (status == WG_OK && log->segment_count > 1 && log_tail(log)->first_index > index) {
        status = delete_tail(log);
    }
    if (status != WG_OK) {
        return status;
    }
    struct wg_segment *tail = log_tail(log);
    for (wg_index i = log->last; i > index; i--) {
        tail->used -= log_at(log, i)->frame->len;
    }
    bool shorter = log->last > index;
    log_pop_after(log, index);
    wg_claim(log->env, WG_CLAIM_TRUNCATE, log->options.partition, index, 0, 0, 0);
    return shorter ? segment_cut(log, tail) : WG_OK;
}

uint32_t wg_log_resets(const struct wg_log *log) {
    return log->resets;
}

wg_status wg_log_reset(struct wg_log *log, wg_index next_index) {
    WG_ASSERT(log->env, next_index > 0);
    log->resets++;
    log->settled = 0;
    wg_status status = store_last_flushed(log, 0);
    if (status == WG_OK && log->has_next) {
        status = segment_delete(log, &log->next);
        log->has_next = status != WG_OK && !log->next.unnamed;
        if (!log->has_next) {
            forget_deleted(log, &log->next, status);
        }
    }
    /* From the end, so that what a crash leaves is the beginning of the old log. */
    while (status == WG_OK && log->segment_count > 0) {
        status = delete_tail(log);
    }
    if (status != WG_OK) {
        return status;
    }
    log->next_id = 1;
    log_begin_at(log, next_index);
    log->last_lowest = log->compacted_lowest = WG_POSITION_NONE;
    status = segment_start(log);
    if (status == WG_OK) {
        status = segment_sync(log, 0);
    }
    if (status == WG_OK) {
        segment_prepare(log);
        wg_claim(log->env, WG_CLAIM_LOG_RESET, log->options.partition, next_index, 0, 0, 0);
    }
    return status;
}

void wg_log_compact(struct wg_log *log, wg_index index) {
    uint32_t done = 0;
    /* The segment that becomes the first must be durable, or a crash leaves no log at all. */
    wg_index bound = index < log->last_flushed ? index : log->last_flushed;
    while (done + 1 < log->segment_count && log->segments[done + 1].first_index <= bound) {
        /* A failure is no harm: the rest goes with the next compaction. */
        if (segment_delete(log, &log->segments[done]) != WG_OK) {
            break;
        }
        done++;
    }
    if (done == 0) {
        return;
    }
    log->segment_count -= done;
    log->settled = 0;
    memmove(log->segments, log->segments + done, log->segment_count * sizeof *log->segments);
    shift_until(log, log->segments[0].first_index);
    wg_claim(log->env, WG_CLAIM_COMPACT, log->options.partition, log->first, index, 0, 0);
}
