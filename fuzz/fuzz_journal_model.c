/* A journal behaves like its model under drawn appends, flushes, truncations, compactions, resets,
 * failed writes and syncs, restarts and losses of power. At the end a byte of a frame is damaged:
 * no reader gets that entry, and recovery refuses exactly if it was flushed. */
#include "fuzz/modelled_log.h"

enum { APPLICATION_FRAME = 94, OTHER_FRAME = 66, GATHERED = 70 };

static uint32_t room_left(struct model *m) {
    return m->options.segment_bytes - model_offset(m, m->segment_count - 1, m->last + 1);
}

static wg_position lowest_below(struct model *m, wg_index end) {
    for (wg_index i = end; i > m->first; i--) {
        if (model_at(m, i - 1)->numbers.kind == WG_ENTRY_APPLICATION) {
            return model_at(m, i - 1)->numbers.lowest;
        }
    }
    return m->compacted_lowest;
}

/* From first - 1 to last + 1, and often beside the start of a segment. */
static wg_index draw_index(struct model *m) {
    wg_index index = draw_one_in(2) ? m->segments[draw_below(m->segment_count)]
                                    : m->first + draw_below(m->last + 2 - m->first);
    return index - draw_below(2);
}

/* --- appending ------------------------------------------------------------------------------- */

static struct model_entry draw_entry(struct model *m, wg_index index, wg_position above,
                                     bool is_small) {
    struct model_entry e = {.numbers = {.index = index, .lowest = -1, .highest = -1}};
    e.numbers.term = 1 + draw_below(3);
    e.numbers.kind = draw_one_in(is_small ? 40 : 3) ? 1 + draw_below(2) : 0;
    uint32_t head = e.numbers.kind == 0 ? APPLICATION_FRAME : OTHER_FRAME, len = draw_below(40);
    if (e.numbers.kind == WG_ENTRY_APPLICATION) {
        e.numbers.lowest = (above < 0 ? 0 : above) + 1 + draw_below(3);
        e.numbers.highest = e.numbers.lowest + draw_below(2);
    }
    if (!is_small && draw_one_in(4)) { /* it about fills this segment, or a new one */
        uint32_t room = draw_one_in(4) ? m->options.segment_bytes - 57 : room_left(m);
        len = room > head && room < 2000 ? room - head - 1 + draw_below(3) : len;
    }
    e.data = draw_noise(e.numbers.kind == WG_ENTRY_INITIAL ? 0 : len);
    e.frame = plain_frame(&e.numbers, e.data,
                          wg_zeebe_traits[m->options.zeebe_version].raft_schema_version, false);
    e.numbers.checksum = (uint32_t)wg_load_le(e.frame.ptr + 9, 4);
    return e;
}

static void push(struct model *m, const struct model_entry *e) {
    if (e->frame.len > room_left(m)) {
        m->segments[m->segment_count++] = m->last + 1;
    }
    *model_at(m, ++m->last) = *e;
}

/* As a follower gets it. `is_verified`: somebody has decoded the frame before. */
static struct wg_log_entry received(struct model *m, const struct model_entry *e,
                                    bool is_verified) {
    const struct wg_frame *n = &e->numbers;
    struct wg_buf *frame = wg_buf_copy(m->env, e->frame.ptr, e->frame.len);
    frame->marks = is_verified ? WG_BUF_CHECKSUM_OK : 0;
    return (struct wg_log_entry){n->index, n->term, n->lowest, n->highest, n->kind, n->checksum,
                                 frame};
}

static wg_status append_as_leader(struct model *m, const struct model_entry *e,
                                  wg_status *expected) {
    struct wg_frame n = e->numbers;
    if (n.kind != WG_ENTRY_APPLICATION) {
        n.lowest = n.highest = draw_below(9); /* ignored */
    } else if (*expected == WG_OK && draw_one_in(5)) {
        *expected = WG_INVALID;
        n.lowest = draw_one_in(4) ? n.highest + 1 : lowest_below(m, m->last + 1);
    }
    return wg_log_append(m->log, n.term, (enum wg_entry_kind)n.kind, n.lowest, n.highest, e->data);
}

static wg_status append_as_follower(struct model *m, const struct model_entry *e,
                                    wg_status *expected) {
    uint32_t flaw = *expected == WG_OK ? draw_below(20) : 0;
    struct model_entry sent = *e;
    if (flaw == 1) {
        sent = draw_entry(m, m->last + (draw_one_in(2) ? 2 : 0), 0, true);
    }
    struct wg_log_entry entry = received(m, &sent, flaw != 2 && draw_one_in(2));
    entry.frame->bytes[entry.frame->len - 1] ^= flaw == 2;
    entry.checksum += flaw == 3;
    /* What the frame says counts, not what comes with it. */
    entry.term += flaw == 4;
    entry.lowest += flaw == 5;
    entry.highest += flaw == 6;
    *expected = flaw == 1 ? WG_GAP : flaw == 2 || flaw == 3 ? WG_CORRUPT : *expected;
    wg_status status = wg_log_append_frame(m->log, &entry);
    wg_buf_unref(entry.frame);
    return status;
}

static void append(struct model *m) {
    struct model_entry e = draw_entry(m, m->last + 1, lowest_below(m, m->last + 1), false);
    wg_status expected = e.frame.len + 57 > m->options.segment_bytes ? WG_INVALID : WG_OK;
    if (expected == WG_OK && draw_one_in(16)) {
        mem_disk_arm(m->env->disk, MEM_DISK_WRITE, 0, 1);
        expected = WG_IO;
    }
    wg_status status = (draw_one_in(2) ? append_as_leader : append_as_follower)(m, &e, &expected);
    FUZZ_CHECK(status == expected);
    mem_disk_arm(m->env->disk, 0, 0, 0);
    if (status == WG_OK) {
        push(m, &e);
    }
}

/* Sometimes enough of them that the index has to grow. One may be out of place. */
static void append_many(struct model *m) {
    struct model_entry sent[GATHERED];
    struct wg_log_entry entries[GATHERED];
    uint32_t count = 1 + draw_below(m->options.segment_bytes > 2000 ? GATHERED : 5);
    uint32_t gap = draw_one_in(8) ? draw_below(count) : count;
    wg_position above = lowest_below(m, m->last + 1);
    for (uint32_t i = 0; i < count; i++) {
        sent[i] = draw_entry(m, m->last + 1 + i + (i >= gap), above, true);
        above = sent[i].numbers.kind == WG_ENTRY_APPLICATION ? sent[i].numbers.lowest : above;
        entries[i] = received(m, &sent[i], true);
    }
    for (uint32_t done = 0; done < gap;) {
        uint32_t end = done + wg_log_append_frames(m->log, entries + done, count - done);
        FUZZ_CHECK(end <= gap);
        FUZZ_CHECK(end > done || wg_log_append_frame(m->log, &entries[end++]) == WG_OK);
        while (done < end) {
            push(m, &sent[done++]);
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        wg_buf_unref(entries[i].frame);
    }
}

/* --- other steps ----------------------------------------------------------------------------- */

static void drop_after(struct model *m, wg_index index) {
    m->last = index;
    while (m->segment_count > 1 && m->segments[m->segment_count - 1] > index) {
        m->segment_count--;
    }
}

static void truncate_log(struct model *m) {
    wg_index index = draw_index(m);
    FUZZ_CHECK(wg_log_truncate_after(m->log, index) == WG_OK);
    if (index < m->last) {
        drop_after(m, index);
        m->flushed = m->flushed < index ? m->flushed : index;
    }
}

static void compact(struct model *m) {
    wg_index index = draw_index(m);
    wg_log_compact(m->log, index);
    while (m->segment_count > 1 && m->segments[1] <= index && m->segments[1] <= m->flushed) {
        wg_index first = m->segments[1];
        m->compacted_lowest = lowest_below(m, first);
        memmove(m->entries, model_at(m, first), (m->last + 1 - first) * sizeof *m->entries);
        memmove(m->segments, m->segments + 1, --m->segment_count * sizeof *m->segments);
        m->first = first;
    }
}

static void reset(struct model *m) {
    m->first = m->segments[0] = 1 + (draw_one_in(2) ? draw_index(m) : (uint32_t)draw_int());
    m->segment_count = 1;
    m->last = m->first - 1;
    m->flushed = 0;
    m->compacted_lowest = WG_POSITION_NONE;
    FUZZ_CHECK(wg_log_reset(m->log, m->first) == WG_OK);
}

/* Entries above `durable` may be gone, and an empty last segment may remain. */
static void recover(struct model *m, wg_index durable) {
    FUZZ_CHECK(model_open(m) == WG_OK);
    wg_index last = wg_log_last_index(m->log);
    FUZZ_CHECK(last >= durable && last + 1 >= m->first && last <= m->last);
    uint32_t most = m->segment_count;
    drop_after(m, last);
    if (m->segment_count < most && m->segments[m->segment_count] == last + 1) {
        m->segment_count += wg_log_bytes(m->log) / m->options.segment_bytes > m->segment_count + 1;
    }
    model_check_all(m);
}

static void lose_power(struct model *m, wg_index durable) {
    model_close(m);
    uint64_t seed = draw_bits();
    mem_disk_power_loss(m->env->disk, (enum mem_disk_survival)draw_below(MEM_DISK_SURVIVALS), seed);
    recover(m, durable);
}

static void restart(struct model *m) {
    recover(m, m->last);
    if (draw_one_in(2)) { /* recovery has made durable what it found */
        lose_power(m, m->last);
    }
}

static void flush(struct model *m) {
    bool may_fail = draw_one_in(6);
    mem_disk_arm(m->env->disk, may_fail ? MEM_DISK_SYNC : 0, draw_below(2), 1);
    wg_status status = wg_log_flush(m->log);
    mem_disk_arm(m->env->disk, 0, 0, 0);
    if (status == WG_OK) {
        m->flushed = m->last >= m->first ? m->last : m->flushed;
    } else {
        FUZZ_CHECK(may_fail && status == WG_IO && m->stored >= m->flushed && m->stored <= m->last);
        m->flushed = m->stored;
        if (draw_one_in(3)) { /* the disk has forgotten what it was to write */
            restart(m);
        }
    }
}

static void damage(struct model *m) {
    uint64_t ids[MODEL_ENTRIES + 2];
    uint32_t segment = draw_below(m->segment_count);
    wg_index end = model_segment_end(m, segment);
    if (m->segments[segment] == end || model_files(m, ids) <= segment) {
        return;
    }
    wg_index index = m->segments[segment] + draw_below(end - m->segments[segment]);
    /* Some of the first nine bytes are versions, which no reader compares. */
    uint32_t at = model_offset(m, segment, index) + 9;
    at += draw_below(model_at(m, index)->frame.len - 9);
    struct wg_path path = model_path(m, ids[segment]);
    mem_disk_flip(m->env->disk, path.text, at, (uint8_t)(1U << draw_below(8)));
    bool is_cached = segment + 1 == m->segment_count;
    for (wg_index i = m->first; i <= m->last; i++) {
        FUZZ_CHECK(wg_log_check(m->log, i) ==
                   (!is_cached && i >= index && i < end ? WG_CORRUPT : WG_OK));
    }
    if (index <= m->flushed) {
        FUZZ_CHECK(model_open(m) == WG_CORRUPT);
    } else {
        m->last = index - 1;
        recover(m, m->last);
    }
}

static void step(struct model *m) {
    uint32_t kind = draw_below(40);
    if (kind < 17) {
        append(m);
    } else if (kind < 21) {
        append_many(m);
    } else if (kind < 29) {
        flush(m);
    } else if (kind < 32) {
        truncate_log(m);
    } else if (kind < 36) {
        compact(m);
    } else if (kind < 37) {
        reset(m);
    } else if (kind < 38) {
        restart(m);
    } else if (kind < 39) {
        lose_power(m, m->flushed);
    }
    model_check_bounds(m);
    model_check_index(m, draw_index(m));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    struct model *m = model_new();
    for (uint32_t left = 4 + draw_below(40); left > 0; left--) {
        if (m->last + 1 - m->first + GATHERED < MODEL_ENTRIES) {
            step(m);
        }
    }
    model_check_all(m);
    if (draw_one_in(2)) {
        damage(m);
    } else {
        lose_power(m, m->flushed);
    }
    model_free(m);
    draw_end();
    return 0;
}
