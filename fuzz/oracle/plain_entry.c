/* See plain_entry.h. */
#include "fuzz/oracle/plain_entry.h"

#include "waggle/codec/frame.h"

/* Of the metadata's block, in order. A block has a field if its length is in the range. */
#define FIELD(name, from, below)                                                                   \
    {offsetof(struct wg_record, name), sizeof((struct wg_record *)NULL)->name, from, below}
static const struct field {
    uint32_t offset, width, from, below;
} fields[] = {FIELD(record_type, 0, UINT32_MAX),
              FIELD(request_stream_id, 0, UINT32_MAX),
              FIELD(request_id, 0, UINT32_MAX),
              FIELD(protocol_version, 0, UINT32_MAX),
              FIELD(value_type, 0, UINT32_MAX),
              FIELD(intent, 0, UINT32_MAX),
              FIELD(rejection_type, 0, 32),
              FIELD(broker_version, 30, UINT32_MAX),
              FIELD(record_version, 32, UINT32_MAX),
              FIELD(rejection_type, 32, UINT32_MAX),
              FIELD(operation_reference, 40, UINT32_MAX),
              FIELD(batch_operation_reference, 48, UINT32_MAX),
              FIELD(request_channel_type, 49, UINT32_MAX)};

static uint8_t draw_enum(uint32_t count) {
    return (uint8_t)(draw_one_in(4) ? (uint64_t)draw_int() : draw_below(count));
}

static struct wg_bytes draw_field(uint32_t most) { return draw_text(draw_one_in(3) ? 0 : most); }

struct wg_record draw_record(uint32_t most) {
    struct wg_record r;
    wg_record_init(&r);
    wg_record_set_writer(&r, &DRAW_FROM(wg_zeebe_traits));
    int64_t *numbers[] = {&r.position, &r.source_position, &r.key, &r.timestamp_ms,
                          &r.operation_reference};
    for (size_t i = 0; i < COUNT_OF(numbers); i++) {
        *numbers[i] = draw_int();
    }
    r.batch_operation_reference = draw_one_in(2) ? draw_int() : -1;
    r.request_id = (uint64_t)draw_int();
    r.request_stream_id = (int32_t)draw_int();
    r.record_type = draw_enum(3);
    r.value_type = draw_enum(80);
    r.intent = draw_enum(16);
    r.rejection_type = draw_enum(8);
    r.skip_processing = draw_enum(2);
    r.request_channel_type = draw_enum(2);
    r.record_version = (uint16_t)draw_int();
    r.protocol_version = draw_one_in(8) ? (uint16_t)draw_int() : (uint16_t)draw_below(13);
    if (draw_one_in(4)) {
        int32_t part = (int32_t)draw_int();
        r.broker_version[draw_below(3)] = part;
    }
    r.rejection_reason = draw_field(most);
    r.authorization = draw_field(most);
    r.value = draw_field(most);
    r.agent = draw_field(most);
    r.request_tool_name = draw_field(most);
    return r;
}

/* --- writing --------------------------------------------------------------------------------- */

struct wg_bytes plain_metadata(const struct wg_record *record, uint32_t version, uint32_t block) {
    struct output out = {0};
    put_le(&out, block, 2);
    put_le(&out, 200, 4);
    put_le(&out, version, 2);
    for (const struct field *f = fields; f < fields + COUNT_OF(fields); f++) {
        if (block >= f->from && block < f->below) {
            put_bytes(&out, wg_bytes_of((const uint8_t *)record + f->offset, f->width));
        }
    }
    put_bytes(&out, draw_noise(8 + block - (uint32_t)out.len));
    static const char unset[] = "\x82\246format\247UNKNOWN\250authData\240";
    static const char unset_8_8[] =
        "\x83\246format\247UNKNOWN\250authData\240\246claims\xc4\x01\x80";
    struct wg_bytes texts[] = {record->rejection_reason, record->authorization, record->agent,
                               record->request_tool_name};
    texts[1] = texts[1].len > 0 ? texts[1] : wg_bytes_str(version >= 6 ? unset_8_8 : unset);
    for (int i = 0; i <= (version >= 4) + (version >= 7) + (version >= 10); i++) {
        put_le(&out, texts[i].len, 4);
        put_bytes(&out, texts[i]);
    }
    return scratch_copy(bytes_in(&out));
}

void plain_entry(struct output *out, const struct wg_record *record) {
    uint32_t least = record->batch_operation_reference == -1 ? 5 : 6;
    uint32_t version = record->protocol_version < least ? least : record->protocol_version;
    version = version > 10 ? 10 : version;
    struct wg_bytes metadata =
        plain_metadata(record, version, version == 5 ? 40 : version < 10 ? 48 : 49);
    put_le(out, 52 + metadata.len + record->value.len, 4);
    put_le(out, 0, 8);
    put_le(out, 1, 2);
    put_le(out, record->skip_processing != 0, 2);
    put_le(out, (uint64_t)record->position, 8);
    put_le(out, (uint64_t)record->source_position, 8);
    put_le(out, (uint64_t)record->key, 8);
    put_le(out, (uint64_t)record->timestamp_ms, 8);
    put_le(out, metadata.len, 4);
    put_bytes(out, metadata);
    put_bytes(out, record->value);
    put_le(out, 0, (uint32_t)(8 - out->len % 8) % 8);
}

/* --- reading --------------------------------------------------------------------------------- */

static wg_status read_metadata(struct wg_bytes bytes, struct wg_record *record) {
    struct wg_reader r = wg_reader_on(bytes);
    uint64_t block = wg_read_le(&r, 2), message = wg_read_le(&r, 4), version = wg_read_le(&r, 2);
    if (!r.failed && (message != 200 || block < 18)) {
        return WG_CORRUPT;
    }
    const uint8_t *at = wg_read_bytes(&r, block);
    if (at == NULL) {
        return WG_TRUNCATED;
    }
    memset(record->broker_version, 0, sizeof record->broker_version);
    for (const struct field *f = fields; f < fields + COUNT_OF(fields); f++) {
        if (block >= f->from && block < f->below) {
            memcpy((uint8_t *)record + f->offset, at, f->width);
            at += f->width;
        }
    }
    if (record->record_version == 0 || record->record_version == UINT16_MAX) {
        record->record_version = 1;
    }
    struct wg_bytes *texts[] = {&record->rejection_reason, &record->authorization, &record->agent,
                                &record->request_tool_name};
    int last = (version >= 4) + (version >= 7) + (version >= 10);
    for (int i = 0; i == 0 || (i <= last && wg_reader_left(&r) > 0); i++) {
        size_t len = wg_read_le(&r, 4);
        *texts[i] = wg_bytes_of(wg_read_bytes(&r, len), len);
    }
    return r.failed ? WG_TRUNCATED : WG_OK;
}

static wg_status read_entry(struct wg_bytes bytes, struct wg_record *record, uint32_t *ret_used) {
    if (bytes.len < 52 || wg_load_le(bytes.ptr, 4) > bytes.len) {
        return WG_TRUNCATED;
    }
    const uint8_t *at = bytes.ptr;
    uint64_t len = wg_load_le(at, 4);
    bool is_old = wg_load_le(at + 12, 2) != 1;
    uint64_t metadata = wg_load_le(at + 48, is_old ? 2 : 4);
    wg_record_init(record);
    if (52 + metadata > len || (is_old && metadata > INT16_MAX) ||
        read_metadata(wg_bytes_of(at + 52, metadata), record) != WG_OK) {
        return WG_CORRUPT;
    }
    record->skip_processing = at[14] != 0;
    record->position = (int64_t)wg_load_le(at + 16, 8);
    record->source_position = (int64_t)wg_load_le(at + 24, 8);
    record->key = (int64_t)wg_load_le(at + 32, 8);
    record->timestamp_ms = (int64_t)wg_load_le(at + 40, 8);
    record->value = wg_bytes_of(at + 52 + metadata, len - 52 - metadata);
    while (len % 8 != 0 && len < bytes.len) {
        len++;
    }
    *ret_used = (uint32_t)len;
    return WG_OK;
}

static bool same(const struct wg_record *a, const struct wg_record *b) {
    return fuzz_same_record(a, b) && a->authorization.len == b->authorization.len;
}

void check_metadata(struct wg_bytes bytes) {
    struct wg_record record, expected;
    wg_record_init(&expected);
    wg_status status = wg_metadata_decode(bytes, &record);
    FUZZ_CHECK(status == read_metadata(bytes, &expected));
    FUZZ_CHECK(status != WG_OK || same(&record, &expected));
}

/* Twice, because the records are kept on the frame. `expected` is NULL if the batch is invalid. */
static void check_in_frame(struct wg_bytes batch, const struct wg_record *expected,
                           uint32_t count) {
    struct wg_env *env = test_env_new();
    env->flags |= draw_one_in(2) ? WG_ENV_NO_MARKS : 0;
    uint32_t kind = draw_one_in(16) ? 1 : 0;
    struct wg_buf *frame = wg_frame_encode(env, 1, 1, kind, 1, 1, batch);
    bool is_damaged = draw_one_in(16);
    if (is_damaged) {
        frame->bytes[frame->len - 1] ^= 1;
        frame->marks = env->flags & WG_ENV_NO_MARKS ? frame->marks : 0;
    }
    for (uint32_t round = 0; round < 2; round++) {
        struct wg_record *records = NULL;
        uint32_t found = 0;
        bool owned = false;
        wg_status status = wg_batch_records(env, frame, &records, &found, &owned);
        FUZZ_CHECK(status == (is_damaged || (kind == 0 && expected == NULL) ? WG_CORRUPT : WG_OK));
        FUZZ_CHECK(status != WG_OK || found == (kind == 0 ? count : 0));
        FUZZ_CHECK(status != WG_OK || owned == ((env->flags & WG_ENV_NO_MARKS) != 0));
        for (uint32_t i = 0; expected != NULL && i < found; i++) {
            FUZZ_CHECK(same(&records[i], &expected[i]));
        }
        if (owned) {
            wg_free(env, records, found * sizeof *records);
        }
    }
    wg_buf_unref(frame);
    test_env_free(env);
}

void check_batch(struct wg_bytes bytes) {
    struct output expected = {0};
    uint32_t count = 0;
    wg_status status = WG_OK;
    put_text(&expected, "");
    for (struct wg_bytes rest = bytes; rest.len > 0 && status == WG_OK; count++) {
        struct wg_record record, plain;
        uint32_t used = 0, plain_used = 0;
        status = wg_log_entry_decode_record(rest, &record, &used);
        FUZZ_CHECK(status == read_entry(rest, &plain, &plain_used));
        FUZZ_CHECK(status != WG_OK || (used == plain_used && same(&record, &plain)));
        put_bytes(&expected, wg_bytes_of(&plain, sizeof plain));
        fuzz_take(&rest, used);
    }
    check_in_frame(bytes, status == WG_OK ? (const void *)expected.ptr : NULL, count);
}
