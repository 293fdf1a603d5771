/* The usual write to a segment: one frame, right behind the last. Followers store the very bytes
 * that their leader has stored, behind the same log, and those need not be read again. Bytes that a
 * fault has touched are a copy, with another identity. All else goes back to disk_mirror.c. */
#include "sim/judges/models/models.h"

static inline struct judge_mirror_segment *hot_segment(const struct judge_mirror *mirror) {
    struct judge_mirror_segment *segments = (void *)mirror->segments.data;
    return segments + mirror->segments.head + mirror->hot;
}

static inline struct judge_mirror_frame frame_of(const struct sim_fact *fact, uint64_t chain,
                                                 wg_term term, uint32_t checksum) {
    return (struct judge_mirror_frame){chain,     term, checksum, (uint32_t)fact->b,
                                       fact->len, (uint32_t)fact->c};
}

/* Behind `last`, where there is room. */
static inline void extend(struct judge_mirror *mirror, struct judge_mirror_frame *last,
                          const struct sim_fact *fact, uint64_t chain, wg_term term,
                          uint32_t checksum) {
    hot_segment(mirror)->last++;
    mirror->frames.count++;
    last[1] = frame_of(fact, chain, term, checksum);
}

/* No disk has an entry of the index behind `last`, so there is none to compare this one with. */
static void write_first(struct sim_judges *b, const struct sim_fact *fact, wg_partition_id p,
                        struct judge_mirror *mirror, struct judge_mirror_frame *last) {
    struct judge_frame frame;
    if (judge_frame_read((struct wg_bytes){fact->ptr, fact->len}, &frame) != JUDGE_FRAME_OK ||
        frame.total != fact->len || frame.index != judge_mirror_last(mirror) + 1) {
        judge_mirror_write_any(b, fact, p, hot_segment(mirror)->number);
        return;
    }
    uint64_t chain = judge_chain_next(last->chain, frame.index, frame.term, frame.checksum);
    extend(mirror, last, fact, chain, frame.term, frame.checksum);
    struct judge_entry *entry = judge_canon_offer_next(b, fact->node, p, &frame, chain);
    entry->chain_before = last->chain;
    entry->identity = fact->more;
}

/* Whether the write stores the only entry that waits at its index, behind the same log. An engine
 * with a bug may have written into the shared buffer meanwhile. */
static inline bool is_known(const struct judge_entry *known, const struct sim_fact *fact,
                            uint64_t chain_before) {
    return known != NULL && fact->more != 0 && known->identity == fact->more &&
           known->bytes == fact->len &&
           judge_frame_names(fact->ptr, known->index, known->term, known->checksum) &&
           known->chain_before == chain_before && known->chain != 0 && known->next == NULL;
}

/* The log's last frame, if the write begins right behind it and there is room for one more. */
static inline struct judge_mirror_frame *continued(const struct judge_mirror *mirror,
                                                   uint32_t number, uint64_t offset) {
    uint32_t end = sim_paged_end(&mirror->frames);
    if (mirror->frames.count == 0 || end == mirror->frames.cap ||
        mirror->hot >= mirror->segments.count) {
        return NULL;
    }
    const struct judge_mirror_segment *segment = hot_segment(mirror);
    struct judge_mirror_frame *last = (struct judge_mirror_frame *)(void *)mirror->frames.data;
    last += end - 1;
    return segment->number == number && segment->last == judge_mirror_last(mirror) &&
                   last->offset + last->len == offset && last->chain != 0
               ? last
               : NULL;
}

__attribute__((flatten, noinline)) void
judge_mirror_append(struct sim_judges *b, const struct sim_fact *fact, wg_partition_id p,
                    uint32_t number) {
    struct judge_mirror *mirror = judge_mirror(b, fact->node, p);
    struct judge_mirror_frame *last = continued(mirror, number, fact->b);
    if (last == NULL || fact->more == 0) {
        judge_mirror_write_any(b, fact, p, number);
        return;
    }
    const struct judge_canon *canon = judge_canon(b, p);
    wg_index index = judge_mirror_last(mirror) + 1;
    if (judge_canon_is_next(canon, index)) {
        write_first(b, fact, p, mirror, last);
        return;
    }
    struct judge_entry **head = judge_canon_candidates(canon, index);
    const struct judge_entry *known = head == NULL ? NULL : *head;
    if (is_known(known, fact, last->chain)) {
        extend(mirror, last, fact, known->chain, known->term, known->checksum);
    } else {
        judge_mirror_write_any(b, fact, p, number);
    }
}

static inline uint64_t least(uint64_t a, uint64_t b) { return a < b ? a : b; }

__attribute__((noinline)) void judge_mirror_append_known(struct sim_judges *b,
                                                         struct sim_writes *writes,
                                                         wg_partition_id p, uint32_t number) {
    struct judge_mirror *mirror = judge_mirror(b, writes->node, p);
    const struct judge_canon *canon = judge_canon(b, p);
    struct judge_mirror_frame *last = continued(mirror, number, writes->offset);
    struct judge_entry **head = judge_canon_candidates(canon, judge_mirror_last(mirror) + 1);
    if (last == NULL || head == NULL) {
        return;
    }
    uint64_t waiting =
        judge_canon_last(canon) + canon->candidates.count - judge_mirror_last(mirror);
    uint64_t room = mirror->frames.cap - sim_paged_end(&mirror->frames);
    uint64_t most = least((uint64_t)(writes->end - writes->next), least(waiting, room));
    struct sim_writes rest = *writes;
    uint64_t count = 0;
    for (; count < most; count++, last++) {
        struct sim_writes behind = rest;
        struct sim_fact fact = sim_writes_take(&behind);
        const struct judge_entry *known = head[count];
        if (!is_known(known, &fact, last->chain)) {
            break;
        }
        last[1] = frame_of(&fact, known->chain, known->term, known->checksum);
        rest = behind;
    }
    hot_segment(mirror)->last += count;
    mirror->frames.count += (uint32_t)count;
    writes->next += count;
    writes->change += count;
    writes->offset = rest.offset;
}
