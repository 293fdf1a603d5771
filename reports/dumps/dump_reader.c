/* See dump_reader.h. The beginning of the text decides which part reads it. */
#include "reports/dumps/reader_internal.h"

#include "sim/base/utf16.h"

#include <stdlib.h>

/* An input may never end, as with /dev/zero. Logs have long stretches without records. */
#define BYTES_BEFORE_FIRST_RECORD (UINT64_C(64) << 20)
#define LINES_BEFORE_FIRST_RECORD UINT64_C(5000000)
#define BYTES_BETWEEN_RECORDS (UINT64_C(1) << 30)

struct limited_source {
    struct wg_byte_source source;
    struct dump_reader *reader;
    const struct wg_cursor *cursor;
    uint64_t records; /* at the last read */
    uint64_t bytes;   /* read since that number changed */
};

#define ADVICE ", so reading stopped. Pass only the lines that contain records"

static void give_up(struct dump_reader *reader, uint64_t line, const char *why) {
    const struct wg_dump_consumer *consumer = reader->consumer;
    if (consumer->gave_up != NULL) {
        consumer->gave_up(consumer->ctx, line, why);
    }
    reader->has_ended = true;
}

static size_t read_limited(void *ctx, char *out, size_t most) {
    struct limited_source *self = ctx;
    struct dump_reader *reader = self->reader;
    if (self->records != reader->records) {
        self->records = reader->records;
        self->bytes = 0;
    }
    uint64_t limit = reader->records == 0 ? BYTES_BEFORE_FIRST_RECORD : BYTES_BETWEEN_RECORDS;
    uint64_t collected = reader->kept[0].len + reader->text.len; /* values have their own limit */
    bool has_many_lines = reader->records == 0 && self->cursor->keep == NULL &&
                          self->cursor->line > LINES_BEFORE_FIRST_RECORD;
    if (!reader->has_ended && (self->bytes > limit + collected || has_many_lines)) {
        give_up(reader, self->cursor->line,
                reader->records == 0
                    ? "no record was found in the first 64 MiB or 5 million lines" ADVICE
                    : "no further record was found in 1 GiB" ADVICE);
    }
    size_t len = reader->has_ended ? 0 : self->source.read(self->source.ctx, out, most);
    self->bytes += len;
    return len;
}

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
    struct limited_source limited = {.source = source, .reader = &reader};
    struct wg_cursor cursor = wg_cursor_of_source((struct wg_byte_source){read_limited, &limited});
    limited.cursor = &cursor;
    wg_cursor_fill(&cursor);
    const char *problem = sim_encoding_or_line_problem(text_between(cursor.window, cursor.end));
    if (problem != NULL) {
        give_up(&reader, 1, problem);
    } else {
        read_all(&reader, &cursor);
    }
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
