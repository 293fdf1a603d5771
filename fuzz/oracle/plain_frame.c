/* See plain_frame.h. */
#include "fuzz/oracle/plain_frame.h"

enum { JOURNAL = 7, RAFT = 8, JOURNAL_VERSION = 2 };

uint32_t plain_crc32c(struct wg_bytes bytes) {
    uint32_t crc = UINT32_MAX;
    for (uint32_t i = 0; i < bytes.len; i++) {
        crc ^= bytes.ptr[i];
        for (int bit = 0; bit < 8; bit++) {
            crc = crc >> 1 ^ (0x82f63b78U & (0U - (crc & 1U)));
        }
    }
    return ~crc;
}

/* --- writing --------------------------------------------------------------------------------- */

/* A header and a block of two numbers; the second has `width` bytes. */
static void put_message(struct output *out, const uint32_t header[3], uint64_t first,
                        uint64_t second, uint32_t width, bool extended) {
    uint32_t more = extended && draw_one_in(3) ? 1 + draw_below(9) : 0;
    put_le(out, 8 + width + more, 2);
    for (size_t i = 0; i < 3; i++) {
        put_le(out, header[i], 2);
    }
    put_le(out, first, 8);
    put_le(out, second, width);
    if (more > 0) {
        put_bytes(out, draw_noise(more));
    }
}

struct wg_bytes plain_frame(const struct wg_frame *numbers, struct wg_bytes data,
                            uint32_t raft_version, bool extended) {
    struct output entry = {0}, record = {0}, frame = {0};
    put_message(&entry, (uint32_t[]){1, RAFT, raft_version}, numbers->term, numbers->kind, 1,
                extended);
    if (numbers->kind == 0) {
        put_message(&entry, (uint32_t[]){2, RAFT, raft_version}, (uint64_t)numbers->lowest,
                    (uint64_t)numbers->highest, 8, extended);
        put_le(&entry, data.len, 4);
    }
    put_bytes(&entry, data);
    put_message(&record, (uint32_t[]){2, JOURNAL, JOURNAL_VERSION}, numbers->index,
                (uint64_t)(numbers->kind == 0 ? numbers->lowest : -1), 8, extended);
    put_le(&record, entry.len, 4);
    put_bytes(&record, bytes_in(&entry));
    put_le(&frame, 1, 1);
    put_message(&frame, (uint32_t[]){1, JOURNAL, JOURNAL_VERSION}, plain_crc32c(bytes_in(&record)),
                record.len, 4, extended);
    put_bytes(&frame, bytes_in(&record));
    return scratch_copy(bytes_in(&frame));
}

struct wg_bytes plain_descriptor(const struct wg_segment_descriptor *descriptor, uint32_t block) {
    struct output covered = {0}, whole = {0};
    put_le(&covered, block, 2);
    put_le(&covered, 3, 2);
    put_le(&covered, JOURNAL, 2);
    put_le(&covered, JOURNAL_VERSION, 2);
    put_le(&covered, descriptor->id, 8);
    put_le(&covered, descriptor->index, 8);
    put_le(&covered, descriptor->max_bytes, 4);
    put_le(&covered, descriptor->last_index, 8);
    put_le(&covered, descriptor->last_position, 4);
    put_le(&covered, UINT64_MAX, 8);
    FUZZ_CHECK(8 + block <= covered.len);
    covered.len = 8 + block;
    put_le(&whole, 2, 1);
    put_message(&whole, (uint32_t[]){4, JOURNAL, JOURNAL_VERSION}, plain_crc32c(bytes_in(&covered)),
                0, 0, false);
    put_bytes(&whole, bytes_in(&covered));
    return scratch_copy(bytes_in(&whole));
}

/* --- reading --------------------------------------------------------------------------------- */

/* The first error stays. */
struct cursor {
    struct wg_reader r;
    wg_status status;
};

static void require(struct cursor *c, bool condition, wg_status otherwise) {
    c->status = c->status == WG_OK && !condition ? otherwise : c->status;
}

static struct wg_reader take_bytes(struct cursor *c, uint64_t len) {
    const uint8_t *at = wg_read_bytes(&c->r, len);
    require(c, at != NULL, WG_TRUNCATED);
    return wg_reader_on(wg_bytes_of(at, at == NULL ? 0 : len));
}

static uint64_t take_number(struct cursor *c, uint32_t width) {
    struct wg_reader number = take_bytes(c, width);
    return wg_read_le(&number, width);
}

/* Returns its block. */
static struct wg_reader take_message(struct cursor *c, uint64_t id, uint64_t schema,
                                     uint64_t least) {
    uint64_t header = take_number(c, 8), block = header & UINT16_MAX;
    require(c, (uint32_t)(header >> 16) == (schema << 16 | id) && block >= least, WG_CORRUPT);
    return take_bytes(c, block);
}

static struct wg_bytes rest_of(struct wg_reader r) { return wg_bytes_of(r.at, wg_reader_left(&r)); }

static bool read_record(struct cursor c, const uint8_t *start, struct wg_frame *frame) {
    struct wg_reader block = take_message(&c, 2, JOURNAL, 16);
    frame->index = wg_read_le(&block, 8);
    frame->asqn = (int64_t)wg_read_le(&block, 8);
    c.r = take_bytes(&c, take_number(&c, 4));
    block = take_message(&c, 1, RAFT, 9);
    frame->term = wg_read_le(&block, 8);
    frame->kind = (uint32_t)wg_read_le(&block, 1);
    frame->lowest = frame->highest = -1;
    if (frame->kind == 0) {
        block = take_message(&c, 2, RAFT, 16);
        frame->lowest = (int64_t)wg_read_le(&block, 8);
        frame->highest = (int64_t)wg_read_le(&block, 8);
        c.r = take_bytes(&c, take_number(&c, 4));
    }
    if (c.status != WG_OK || frame->kind > 2) {
        return false;
    }
    frame->data_offset = (uint32_t)(c.r.at - start);
    frame->data_len = rest_of(c.r).len;
    return true;
}

bool same_frame(const struct wg_frame *a, const struct wg_frame *b) {
    return a->index == b->index && a->asqn == b->asqn && a->checksum == b->checksum &&
           a->term == b->term && a->kind == b->kind && a->lowest == b->lowest &&
           a->highest == b->highest && a->data_offset == b->data_offset &&
           a->data_len == b->data_len && a->total == b->total;
}

wg_status check_frame(struct wg_bytes bytes, bool verify, struct wg_frame *ret_frame) {
    struct cursor c = {wg_reader_on(bytes), WG_OK};
    require(&c, take_number(&c, 1) != 0, WG_NOT_FOUND);
    struct wg_reader block = take_message(&c, 1, JOURNAL, 12);
    uint64_t checksum = wg_read_le(&block, 8), len = wg_read_le(&block, 4);
    require(&c, len <= INT32_MAX, WG_CORRUPT);
    struct wg_reader record = take_bytes(&c, len);
    require(&c, verify ? checksum == plain_crc32c(rest_of(record)) : checksum <= UINT32_MAX,
            WG_CORRUPT);
    struct wg_frame expected = {.checksum = (uint32_t)checksum,
                                .total = bytes.len - rest_of(c.r).len};
    require(&c, read_record((struct cursor){record, WG_OK}, bytes.ptr, &expected), WG_CORRUPT);
    FUZZ_CHECK(wg_frame_decode(bytes, verify, ret_frame) == c.status);
    FUZZ_CHECK(c.status != WG_OK || same_frame(ret_frame, &expected));
    return c.status;
}

bool same_descriptor(const struct wg_segment_descriptor *a, const struct wg_segment_descriptor *b) {
    return a->id == b->id && a->index == b->index && a->max_bytes == b->max_bytes &&
           a->last_index == b->last_index && a->last_position == b->last_position;
}

wg_status check_descriptor(struct wg_bytes bytes, struct wg_segment_descriptor *ret_descriptor) {
    struct cursor c = {wg_reader_on(bytes), WG_OK};
    require(&c, take_number(&c, 1) == 2, WG_UNSUPPORTED);
    struct wg_reader head = take_message(&c, 4, JOURNAL, 8);
    struct wg_bytes covered = rest_of(c.r);
    struct wg_reader block = take_message(&c, 3, JOURNAL, 20);
    covered.len -= rest_of(c.r).len;
    require(&c, wg_read_le(&head, 8) == plain_crc32c(covered), WG_CORRUPT);
    struct wg_segment_descriptor expected = {0};
    expected.id = wg_read_le(&block, 8);
    expected.index = wg_read_le(&block, 8);
    expected.max_bytes = (uint32_t)wg_read_le(&block, 4);
    if (wg_reader_left(&block) >= 12) {
        uint64_t index = wg_read_le(&block, 8), position = wg_read_le(&block, 4);
        expected.last_index = index == UINT64_MAX ? 0 : index;
        expected.last_position = position == UINT32_MAX ? 0 : (uint32_t)position;
    }
    require(&c, expected.id != 0 && expected.index != 0, WG_CORRUPT);
    uint32_t used = 0;
    FUZZ_CHECK(wg_segment_descriptor_decode(bytes, ret_descriptor, &used) == c.status);
    FUZZ_CHECK(c.status != WG_OK || (same_descriptor(ret_descriptor, &expected) &&
                                     used == bytes.len - rest_of(c.r).len));
    return c.status;
}
