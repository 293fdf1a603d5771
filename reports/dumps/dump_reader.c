/* See dump_reader.h. The beginning of the text decides which part reads it. */
#include "reports/dumps/reader_internal.h"

#include <stdlib.h>

static void read_all(struct dump_reader *reader, struct wg_cursor *cursor) {
    dump_index_members(reader);
    wg_cursor_fill(cursor);
    if (!dump_read_container_log(reader, cursor) && !dump_read_table(reader, cursor)) {
        dump_read_lines(reader, cursor);
    }
    text_free(&reader->text);
    text_free(&reader->kept[0]);
    text_free(&reader->kept[1]);
}

bool wg_dump_read(struct wg_byte_source source, const struct wg_dump_consumer *consumer) {
    struct dump_reader reader = {.consumer = consumer};
    struct wg_cursor cursor = wg_cursor_of_source(source);
    read_all(&reader, &cursor);
    free(cursor.window);
    return reader.has_list;
}

void wg_dump_read_listing(struct text *text, const struct wg_dump_consumer *consumer) {
    struct dump_reader reader = {.consumer = consumer, .is_listing = true, .has_pairs = true};
    text_room(text, WG_CURSOR_PADDING);
    struct wg_cursor cursor = wg_cursor_of_text(text, 1);
    cursor.long_strings = true;
    read_all(&reader, &cursor);
}
