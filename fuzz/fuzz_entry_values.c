/* Metadata and batches of log entries, beginning with records. In every layout the codec writes the
 * bytes of the reference, and reads the record back. It agrees with the reference on the layouts of
 * other writers and on damaged bytes. */
#include "fuzz/oracle/plain_entry.h"

static void check_layouts(const struct wg_record *record) {
    static const uint32_t layouts[][2] = {{1, 18}, {3, 30}, {4, 32}, {5, 40}, {6, 48}, {10, 49}};
    const uint32_t *layout = DRAW_FROM(layouts);
    struct wg_bytes expected = plain_metadata(record, layout[0], layout[1]);
    bool fits = !draw_one_in(8);
    struct wg_writer w = scratch_writer(expected.len - !fits);
    FUZZ_CHECK(wg_metadata_encode_as(record, (enum wg_metadata_block)layout[1], &w) ==
               (fits ? WG_OK : WG_FULL));
    FUZZ_CHECK(!fits || wg_bytes_equal(wg_writer_bytes(&w), expected));
    check_metadata(expected);
    check_metadata(draw_damaged(expected, 64));
    uint32_t version = draw_below(13);
    check_metadata(plain_metadata(record, version, 18 + draw_below(40)));
}

/* What its layout keeps of a record. */
static struct wg_record as_stored(struct wg_record record) {
    bool has_version = record.record_version != 0 && record.record_version != UINT16_MAX;
    record.record_version = has_version ? record.record_version : 1;
    record.skip_processing = record.skip_processing != 0;
    record.authorization = wg_metadata_authorization(&record);
    record.agent.len = record.protocol_version < 7 ? 0 : record.agent.len;
    if (record.protocol_version < 10) {
        record.request_channel_type = WG_CHANNEL_NULL;
        record.request_tool_name.len = 0;
    }
    return record;
}

static void check_records(const struct wg_record *records, uint32_t count) {
    struct wg_env *env = test_env_new();
    struct wg_buf *batch = wg_batch_encode(env, records, count);
    struct wg_bytes bytes = wg_bytes_of(batch->bytes, batch->len), rest = bytes;
    struct output expected = {0};
    for (uint32_t i = 0; i < count; i++) {
        struct wg_record found, stored = as_stored(records[i]);
        uint32_t used;
        plain_entry(&expected, &records[i]);
        FUZZ_CHECK(wg_log_entry_decode_record(rest, &found, &used) == WG_OK);
        FUZZ_CHECK(fuzz_same_record(&stored, &found) && used == wg_log_entry_bytes(&records[i]));
        FUZZ_CHECK(wg_authorization_is_unset(found.authorization) ==
                   (records[i].authorization.len == 0));
        fuzz_take(&rest, used);
    }
    FUZZ_CHECK(wg_bytes_equal(bytes, bytes_in(&expected)));
    if (count > 0 && draw_one_in(4)) { /* an old writer, whose metadata length has 16 bits */
        expected.ptr[12] = 0;
        expected.ptr[50] = (uint8_t)draw_below(2);
    }
    check_batch(bytes_in(&expected));
    check_batch(draw_damaged(bytes, 64));
    wg_buf_unref(batch);
    test_env_free(env);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct wg_record records[3];
    draw_begin(data, size);
    uint32_t count = draw_below(COUNT_OF(records) + 1);
    for (uint32_t i = 0; i < count; i++) {
        records[i] = draw_record(draw_one_in(16) ? UINT32_MAX : 260);
        check_layouts(&records[i]);
    }
    check_records(records, count);
    draw_end();
    return 0;
}
