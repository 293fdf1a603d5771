/* Any text as a dump, with the JSON of its records kept: the reader finds the same however the text
 * is split into reads, and what it keeps of a record is one valid JSON object. */
#include "fuzz/fuzz.h"

#include "reports/dumps/dump_reader.h"

#include <inttypes.h>

static void check_json(text_view json) {
    struct text copy = {0};
    text_put(&copy, json);
    text_room(&copy, WG_CURSOR_PADDING);
    struct wg_cursor cursor = wg_cursor_of_text(&copy, 1);
    FUZZ_CHECK(json.ptr[0] == '{');
    /* The limit on nesting counts from where a value is skipped. */
    FUZZ_CHECK(wg_cursor_skip_value(&cursor) ? cursor.at == cursor.end
                                             : strstr(cursor.error, "nested") != NULL);
    text_free(&copy);
}

static bool take_record(void *ctx, const struct wg_dump_record *record) {
    text_format(ctx, "%" PRIu64 ": %" PRId64 " %" PRId64 " %d ", record->line, record->partition,
                record->position, (int)record->shape);
    text_put(ctx, record->json);
    if (record->json.len > 0) {
        check_json(record->json);
    }
    return true;
}

static bool take_malformed(void *ctx, uint64_t line, const char *why) {
    text_format(ctx, "%" PRIu64 ": %s\n", line, why);
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text at_once = {0}, in_pieces = {0}, listing = {0};
    struct wg_dump_consumer consumer = {.ctx = &at_once,
                                        .record = take_record,
                                        .malformed = take_malformed,
                                        .keeps_json = true,
                                        .accepts_any_object = size % 2 == 1};
    if (size == 0) {
        return 0;
    }
    struct fuzz_pieces whole = {data, size, size}, split = {data, size, 1 + size % 13};
    wg_dump_read((struct wg_byte_source){fuzz_read_piece, &whole}, &consumer);
    consumer.ctx = &in_pieces;
    wg_dump_read((struct wg_byte_source){fuzz_read_piece, &split}, &consumer);
    FUZZ_CHECK(text_equal(text_all(&at_once), text_all(&in_pieces)));
    text_put(&listing, (text_view){(const char *)data, size});
    wg_dump_read_listing(&listing, &consumer);
    text_free(&at_once);
    text_free(&in_pieces);
    text_free(&listing);
    return 0;
}
