/* Appending to the log: one write of the frame's shared buffer and one push on the index. The
 * disk's page cache, the index and every replica refer to the same bytes. */
#include "journal/journal_internal.h"

#define GATHERED_MOST 64U /* frames in one call of the disk */

static inline bool is_trusted(const struct wg_buf *frame) {
    return (frame->marks & WG_BUF_CHECKSUM_OK) != 0 && (frame->env->flags & WG_ENV_NO_MARKS) == 0;
}

/* Whether `entry` is known to be what decoding its frame gives: the frame was decoded before, and
 * has the entry's numbers at their usual places. false: decode it. */
static inline bool is_decoded(const struct wg_log_entry *entry) {
    struct wg_frame numbers = {.index = entry->index,
                               .term = entry->term,
                               .lowest = entry->lowest,
                               .highest = entry->highest,
                               .checksum = entry->checksum};
    return entry->kind == WG_ENTRY_APPLICATION && is_trusted(entry->frame) &&
           wg_frame_shows(entry->frame, &numbers);
}

__attribute__((noinline))
wg_status wg_log_entry_decode(struct wg_buf *frame, struct wg_log_entry *ret_entry) {
    struct wg_frame parts;
    wg_status status =
        wg_frame_decode(wg_bytes_of(frame->bytes, frame->len), !is_trusted(frame), &parts);
    if (status == WG_NOT_FOUND || (status == WG_OK && parts.total != frame->len)) {
        status = WG_CORRUPT;
    }
    if (status != WG_OK) {
        return status;
    }
    frame->marks |= WG_BUF_CHECKSUM_OK;
    *ret_entry = (struct wg_log_entry){.index = parts.index,
                                       .term = parts.term,
                                       .lowest = parts.lowest,
                                       .highest = parts.highest,
                                       .kind = parts.kind,
                                       .checksum = parts.checksum,
                                       .frame = frame};
    return WG_OK;
}

static inline bool has_room(const struct wg_log *log, uint64_t bytes) {
    return log->segment_count > 0 && !log_tail(log)->cut_pending && !log_tail(log)->is_ended &&
           bytes <= log_tail(log)->max_bytes - log_tail(log)->used &&
           bytes <= log->options.segment_bytes - WG_SEGMENT_DESCRIPTOR_BYTES;
}

/* Room for `bytes` in the last segment, rolling over to the next one if need be. */
__attribute__((cold, noinline))
static wg_status make_room(struct wg_log *log, uint32_t bytes) {
    if (bytes > log->options.segment_bytes - WG_SEGMENT_DESCRIPTOR_BYTES) {
        return WG_INVALID;
    }
    if (log->segment_count == 0) {
        return segment_start(log); /* a reset failed at its last step */
    }
    struct wg_segment *tail = log_tail(log);
    if (tail->cut_pending) {
        wg_status status = segment_cut(log, tail);
        if (status != WG_OK) {
            return status;
        }
    }
    if (!tail->is_ended && bytes <= tail->max_bytes - tail->used) {
        return WG_OK;
    }
    /* A segment that is still empty (of an older, smaller size) stays, as it has a place in the
     * chain of indexes anyway. */
    wg_status status = segment_start(log);
    if (status == WG_OK) {
        segment_prepare(log);
    }
    return status;
}

void wg_log_end_segment(struct wg_log *log) {
    if (log->segment_count > 0 && log_tail(log)->first_index <= log->last) {
        log_tail(log)->is_ended = true;
    }
}

static inline wg_time cost_of(const struct wg_log *log, uint32_t bytes) {
    return log->options.append_entry_cost +
           (wg_time)((uint64_t)log->options.append_per_kib_cost * bytes / 1024);
}

static inline void claim(const struct wg_log *log, const struct wg_log_entry *entry) {
    wg_claim(log->env, WG_CLAIM_APPEND, log->options.partition, entry->index, entry->term,
             (uint64_t)entry->lowest, (uint64_t)entry->highest);
}

/* Takes over the reference on entry->frame when it succeeds. */
static inline __attribute__((always_inline)) wg_status append(struct wg_log *log,
                                                              const struct wg_log_entry *entry) {
    uint32_t bytes = entry->frame->len;
    wg_status status = has_room(log, bytes) ? WG_OK : make_room(log, bytes);
    if (status != WG_OK) {
        return status;
    }
    struct wg_env *env = log->env;
    struct wg_segment *tail = log_tail(log);
    status = env->disk_ops->write(env->disk, tail->file, tail->used, entry->frame, 0, bytes);
    if (status != WG_OK) {
        return status;
    }
    tail->used += bytes;
    tail->dirty = true;
    log_push(log, entry);
    wg_charge(env, cost_of(log, bytes));
    claim(log, entry);
    return WG_OK;
}

wg_status wg_log_append(struct wg_log *log, wg_term term, enum wg_entry_kind kind,
                        wg_position lowest, wg_position highest, struct wg_bytes data) {
    struct wg_env *env = log->env;
    bool application = kind == WG_ENTRY_APPLICATION;
    if (application && (lowest <= log->last_lowest || highest < lowest)) {
        return WG_INVALID;
    }
    if (!application) {
        lowest = highest = WG_POSITION_NONE;
    }
    if (data.len >= log->options.segment_bytes) {
        return WG_INVALID;
    }
    struct wg_buf *frame =
        wg_frame_encode_as(env, &wg_zeebe_traits[log->options.zeebe_version], log->last + 1, term,
                           (uint32_t)kind, lowest, highest, data);
    struct wg_log_entry entry = {.index = log->last + 1,
                                 .term = term,
                                 .lowest = lowest,
                                 .highest = highest,
                                 .kind = (uint32_t)kind,
                                 .checksum = wg_frame_checksum(frame),
                                 .frame = frame};
    if (!is_decoded(&entry)) {
        struct wg_log_entry read = entry; /* so that `entry` may live in registers */
        wg_status status = wg_log_entry_decode(frame, &read);
        WG_ASSERT(env, status == WG_OK && read.index == log->last + 1 && read.term == term);
        entry = read;
    }
    wg_status status = append(log, &entry);
    if (status != WG_OK) {
        wg_buf_unref(frame);
    }
    return status;
}

static wg_status __attribute__((noinline))
check_and_append(struct wg_log *log, const struct wg_log_entry *entry, bool copy) {
    struct wg_env *env = log->env;
    struct wg_buf *frame = copy ? wg_buf_copy(env, entry->frame->bytes, entry->frame->len)
                                : wg_buf_ref(entry->frame);
    struct wg_log_entry checked = *entry;
    checked.frame = frame;
    wg_status status = is_decoded(&checked) ? WG_OK : wg_log_entry_decode(frame, &checked);
    if (status == WG_TRUNCATED || (status == WG_OK && checked.checksum != entry->checksum)) {
        status = WG_CORRUPT;
    }
    if (status == WG_OK && checked.index != log->last + 1) {
        status = WG_GAP;
    }
    if (status == WG_OK) {
        status = append(log, &checked);
    }
    if (status != WG_OK) {
        wg_buf_unref(frame);
    }
    return status;
}

wg_status wg_log_append_frame(struct wg_log *log, const struct wg_log_entry *entry) {
    bool copy = (log->env->flags & WG_ENV_NO_SHARED_BYTES) != 0;
    if (copy || entry->index != log->last + 1 || !is_decoded(entry)) {
        return check_and_append(log, entry, copy);
    }
    wg_status status = append(log, entry);
    if (status == WG_OK) {
        wg_buf_ref(entry->frame);
    }
    return status;
}

/* --- many frames at once ---------------------------------------------------------------------- */

struct gathered {
    uint32_t count;
    uint64_t bytes;
};

/* Those at the beginning that go on from the end of the log and need not be read. */
static inline struct gathered gather(const struct wg_log *log, const struct wg_log_entry *entries,
                                     uint32_t most, struct wg_buf **frames) {
    wg_index next = log->last + 1;
    uint64_t bytes = 0;
    size_t count = 0;
    for (; count < most && entries[count].index == next + count && is_decoded(&entries[count]);
         count++) {
        bytes += entries[count].frame->len;
        frames[count] = entries[count].frame;
    }
    return (struct gathered){(uint32_t)count, bytes};
}

/* Application entries that were written, and for which the index has room. */
static inline void push_all(struct wg_log *log, const struct wg_log_entry *entries,
                            uint32_t count) {
    struct wg_log_entry *ring = log->ring;
    uint64_t mask = log->ring_capacity - 1;
    wg_time cost = 0;
    for (const struct wg_log_entry *entry = entries; entry < entries + count; entry++) {
        cost += cost_of(log, wg_buf_ref(entry->frame)->len);
        ring[entry->index & mask] = *entry;
        claim(log, entry);
    }
    wg_charge(log->env, cost);
    log->last += count;
    log->last_lowest = entries[count - 1].lowest;
}

uint32_t wg_log_append_frames(struct wg_log *log, const struct wg_log_entry *entries,
                              uint32_t count) {
    struct wg_env *env = log->env;
    if (env->write_all == NULL || (env->flags & WG_ENV_NO_SHARED_BYTES) != 0) {
        return 0;
    }
    struct wg_buf *frames[GATHERED_MOST];
    struct gathered all =
        gather(log, entries, count < GATHERED_MOST ? count : GATHERED_MOST, frames);
    if (all.count == 0 || !has_room(log, all.bytes) ||
        log->last + 1 - log->hot + all.count > log->ring_capacity) {
        return 0;
    }
    struct wg_segment *tail = log_tail(log);
    if (!env->write_all(env->disk, tail->file, tail->used, frames, all.count, all.bytes)) {
        return 0;
    }
    tail->used += (uint32_t)all.bytes;
    tail->dirty = true;
    push_all(log, entries, all.count);
    return all.count;
}
