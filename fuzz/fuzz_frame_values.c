/* Checksums, frames and segment descriptors, beginning with values. The codec writes the bytes of
 * the reference and reads the values back. Damage is detected or changes nothing that is read. The
 * offline reader counts the records of a segment, and reports exactly the flaws among them. */
#include "fuzz/oracle/plain_entry.h"
#include "fuzz/oracle/plain_frame.h"

#include "waggle/base/crc32c.h"
#include "waggle/journal/journal_verify.h"
#include "waggle/seams/log_storage.h"

static void check_checksum(void) {
    struct wg_bytes bytes = draw_binary(4100);
    fuzz_take(&bytes, draw_one_in(2) ? draw_below(8) : 0); /* any alignment */
    uint32_t expected = plain_crc32c(bytes), head = draw_below(bytes.len + 1);
    FUZZ_CHECK(wg_crc32c(0, bytes.ptr, bytes.len) == expected);
    FUZZ_CHECK(wg_crc32c(wg_crc32c(0, bytes.ptr, head), bytes.ptr + head, bytes.len - head) ==
               expected);
    FUZZ_CHECK(wg_crc32c_table(wg_crc32c_table(0, bytes.ptr, head), bytes.ptr + head,
                               bytes.len - head) == expected);
}

static void check_damage(struct wg_env *env, struct wg_bytes bytes, const struct wg_frame *sound) {
    struct wg_bytes damaged = draw_damaged(bytes, 100);
    struct wg_frame found;
    check_frame(damaged, false, &found);
    wg_status status = check_frame(damaged, true, &found);
    if (status == WG_OK) {
        FUZZ_CHECK(same_frame(&found, sound));
        FUZZ_CHECK(memcmp(damaged.ptr + found.data_offset, bytes.ptr + found.data_offset,
                          found.data_len) == 0);
    }
    struct wg_buf *buf = wg_buf_copy(env, damaged.ptr, damaged.len);
    struct wg_log_entry entry;
    bool is_whole = status == WG_OK && found.total == damaged.len;
    FUZZ_CHECK((wg_log_entry_decode(buf, &entry) == WG_OK) == is_whole);
    wg_buf_unref(buf);
}

static void check_frames(struct wg_env *env) {
    const struct wg_zeebe_traits *writer = &DRAW_FROM(wg_zeebe_traits);
    struct wg_frame f = {.kind = draw_one_in(2) ? draw_below(3) : 0}, found;
    f.index = (uint64_t)draw_int();
    f.term = (uint64_t)draw_int();
    f.lowest = draw_int();
    f.highest = draw_int();
    struct wg_bytes data = draw_binary(draw_one_in(32) ? UINT32_MAX : 400);
    struct wg_bytes bytes = plain_frame(&f, data, writer->raft_schema_version, false);
    struct wg_buf *buf =
        wg_frame_encode_as(env, writer, f.index, f.term, f.kind, f.lowest, f.highest, data);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(buf->bytes, buf->len), bytes));
    f.checksum = plain_crc32c(wg_bytes_of(bytes.ptr + 21, bytes.len - 21));
    FUZZ_CHECK(wg_frame_checksum(buf) == f.checksum && wg_frame_shows(buf, &f) == (f.kind == 0));
    wg_buf_unref(buf);

    struct output out = {0};
    put_bytes(&out, draw_one_in(3) ? plain_frame(&f, data, draw_below(9), true) : bytes);
    uint32_t total = (uint32_t)out.len;
    put_bytes(&out, draw_binary(draw_one_in(2) ? 100 : 0));
    bytes = scratch_copy(bytes_in(&out));
    FUZZ_CHECK(check_frame(bytes, true, &found) == WG_OK);
    FUZZ_CHECK(found.index == f.index && found.term == f.term && found.kind == f.kind);
    FUZZ_CHECK(f.kind != 0 || (found.lowest == f.lowest && found.highest == f.highest));
    FUZZ_CHECK(found.total == total);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(bytes.ptr + found.data_offset, found.data_len), data));
    for (uint32_t i = 0; i < 4; i++) {
        check_damage(env, bytes, &found);
    }
}

static void check_descriptors(void) {
    struct wg_segment_descriptor d, found, again;
    d.id = (uint64_t)draw_int();
    d.index = (uint64_t)draw_int();
    d.max_bytes = (uint32_t)draw_int();
    d.last_index = (uint64_t)draw_int();
    d.last_position = (uint32_t)draw_int();
    uint8_t written[WG_SEGMENT_DESCRIPTOR_BYTES];
    wg_segment_descriptor_encode(&d, written);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(written, sizeof written), plain_descriptor(&d, 32)));
    struct wg_bytes bytes = plain_descriptor(&d, draw_one_in(2) ? 19 + draw_below(22) : 32);
    if (check_descriptor(bytes, &found) == WG_OK) {
        FUZZ_CHECK(found.id == d.id && found.index == d.index && found.max_bytes == d.max_bytes);
        FUZZ_CHECK(check_descriptor(draw_damaged(bytes, UINT32_MAX), &again) != WG_OK ||
                   same_descriptor(&found, &again));
    }
}

static struct wg_bytes segment_content(void *segment, uint32_t file, uint64_t offset,
                                       uint32_t len) {
    FUZZ_CHECK(file == 0);
    return scratch_copy(wg_verify_part(bytes_in(segment), offset, len));
}

static void check_offline_reader(void) {
    static const char *const values[] = {"\x80", "\x81\xa0\x01", "\x90", "\x80\x01", "\x81\xa0"};
    struct output batch = {0}, segment = {0};
    struct wg_frame f = {.index = 1 + draw_below(3), .lowest = 7, .highest = 6};
    uint32_t count = 1 + draw_below(3), flaws = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct wg_record record;
        wg_record_init(&record);
        int64_t step = draw_one_in(8) ? 2 * draw_below(2) : 1;
        uint32_t value = draw_below(draw_one_in(4) ? COUNT_OF(values) : 2);
        record.position = f.highest += step;
        record.value = wg_bytes_str(values[value]);
        flaws += (uint32_t)(step != 1) + (value >= 2);
        plain_entry(&batch, &record);
    }
    if (draw_one_in(8)) {
        f.highest += draw_one_in(2) ? 1 : -1;
        flaws++;
    }
    struct wg_bytes frame = plain_frame(&f, bytes_in(&batch), 1, false);
    uint32_t end = WG_SEGMENT_DESCRIPTOR_BYTES + frame.len;
    struct wg_segment_descriptor d = {.id = 1, .index = f.index, .max_bytes = end + draw_below(2)};
    put_bytes(&segment, plain_descriptor(&d, 32));
    put_bytes(&segment, frame);
    struct wg_verify_source source = {.ctx = &segment, .files = 1, .content = segment_content};
    struct wg_verify_result result;
    wg_index flushed = draw_below(5);
    wg_journal_verify(&source, flushed, &result);
    FUZZ_CHECK(result.first == f.index && result.last == f.index && result.end == end);
    FUZZ_CHECK(result.entries == 1 && result.records == count && result.findings == flaws);
    FUZZ_CHECK(result.refused == (flushed > f.index));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    struct wg_env *env = test_env_new();
    check_frames(env);
    check_descriptors();
    if (draw_one_in(3)) {
        check_checksum();
    } else if (draw_one_in(3)) {
        check_offline_reader();
    }
    test_env_free(env);
    draw_end();
    return 0;
}
