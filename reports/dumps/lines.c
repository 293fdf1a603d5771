/* Looks for JSON in each line. Text between objects is skipped: the beginnings of log lines, the
 * keys that Kafka's tools print. A line may also be a pair of partition and position. */
#include "reports/dumps/reader_internal.h"

#include <errno.h>
#include <stdlib.h>

#define PAIR_BYTES 128u
#define ROW_PREFIX_BYTES (WG_CURSOR_AHEAD - 1)

/* Whether that text follows the bracket at the cursor, behind white space. */
static bool is_followed_by(const struct wg_cursor *cursor, const char *text) {
    size_t space = cursor->at[1] > ' ' ? 0 : strspn(cursor->at + 1, " \t\r\n");
    return space < WG_CURSOR_AHEAD / 2 && memcmp(cursor->at + 1 + space, text, strlen(text)) == 0;
}

static void read_curly(struct dump_reader *reader, struct wg_cursor *cursor) {
    if (wg_cursor_straighten(cursor, &reader->text)) {
        struct wg_cursor within = wg_cursor_of_text(&reader->text, cursor->line);
        reader->in_text = true;
        dump_read_item(reader, &within);
        reader->in_text = false;
    } else if (cursor->is_too_large) {
        dump_complain(reader, cursor->line, cursor->error);
    }
}

/* A broken line of NDJSON is given up. In anything larger there may be more records; and a broken
 * line that has run into the next leaves that one to be read. */
static void recover(struct dump_reader *reader, struct wg_cursor *cursor, uint64_t line) {
    reader->astray = reader->astray || reader->in_list || !cursor->one_line;
    while (!reader->astray && cursor->line == line && wg_cursor_look(cursor) != '\n' &&
           cursor->at != cursor->end) {
        cursor->at++;
    }
}

static bool take_number(char **at, int64_t *ret_number) {
    const char *start = *at;
    errno = 0;
    *ret_number = strtoll(start, at, 10);
    return *at != start && errno == 0;
}

/* "1 1001", "1|1001" or "1,1001". Among other text, two numbers could mean anything. */
static bool read_pair(struct dump_reader *reader, struct wg_cursor *cursor) {
    char line[PAIR_BYTES] = "", *at = line;
    struct dump_object pair = {.line = cursor->line};
    int64_t partition, position;
    size_t len = 0;
    while (len < PAIR_BYTES && cursor->at + len < cursor->end && cursor->at[len] != '\n') {
        len++;
    }
    if (len == PAIR_BYTES ||
        !(reader->has_pairs || (reader->records == 0 && reader->complained_at == 0))) {
        return false;
    }
    memcpy(line, cursor->at, len);
    if (!take_number(&at, &partition) || strspn(at, " \t|,;") == 0) {
        return false;
    }
    at += strspn(at, " \t");
    at += *at == '|' || *at == ',' || *at == ';';
    if (!take_number(&at, &position) || at + strspn(at, " \t\r") != line + len) {
        return false;
    }
    dump_set(&pair, DUMP_PARTITION_ID, partition);
    dump_set(&pair, DUMP_POSITION, position);
    reader->in_row = reader->has_pairs = true;
    reader->row_number_count = 0;
    dump_deliver(reader, &pair, &pair);
    cursor->at += len;
    return true;
}

/* As SQL clients print a row without a header: 1|1001|JOB|{"partitionId": ...
 * Log lines have such bars too, after a time or a thread's number. So one of the numbers must turn
 * out to be the record's position, and they are kept for dump_deliver. */
static bool begins_like_row(struct dump_reader *reader, const struct wg_cursor *cursor) {
    size_t cells = 0, numbers = 0;
    reader->row_number_count = 0;
    for (const char *at = cursor->at; at - cursor->at < ROW_PREFIX_BYTES; cells++) {
        at += strspn(at, " ");
        size_t len = *at == '{' ? 0 : strcspn(at, "|{\n"), digits = strspn(at, "0123456789");
        if (at[len] != '|') {
            bool is_row = *at == '{' && at - cursor->at < ROW_PREFIX_BYTES &&
                          (numbers > 1 || (numbers == 1 && cells == 1));
            reader->row_number_count = is_row ? numbers : 0;
            return is_row;
        }
        if (digits > 0 && digits + strspn(at + digits, " ") == len && numbers < DUMP_ROW_NUMBERS) {
            reader->row_numbers[numbers++] = strtoll(at, NULL, 10);
        }
        at += len + 1;
    }
    return false;
}

/* Returns whether there was anything but white space and lists. */
static bool read_values(struct dump_reader *reader, struct wg_cursor *cursor) {
    uint64_t line = cursor->line;
    bool blank = true;
    for (int c; (c = wg_cursor_look(cursor)) != '\n' && c != WG_CURSOR_END && !reader->has_ended;) {
        bool is_list =
            c == '[' && blank && (is_followed_by(cursor, "{") || is_followed_by(cursor, "]"));
        bool is_object = c == '{' && (is_followed_by(cursor, "\"") ||
                                      (blank && is_followed_by(cursor, "}")));
        reader->depth = 0;
        reader->in_list = false;
        if (is_list && !dump_read_list(reader, cursor, false)) {
            dump_complain(reader, cursor->line, cursor->error);
            reader->astray = true;
        } else if (is_object) {
            if (!dump_read_item(reader, cursor)) {
                recover(reader, cursor, line);
            }
        } else if (c == '{' && is_followed_by(cursor, "“")) {
            read_curly(reader, cursor);
        } else if (!is_list) {
            cursor->at++;
        }
        cursor->keep = NULL;
        blank = blank && (is_list || c == ' ' || c == '\t' || c == '\r');
    }
    return !blank;
}

/* Up to the end of the line in which its last value ends. Kibana's console puts warnings and the
 * request before a response, in lines that begin with '#'. */
static void read_line(struct dump_reader *reader, struct wg_cursor *cursor) {
    uint64_t line = cursor->line;
    int first = wg_cursor_look(cursor);
    reader->understood = first == '#' || reader->is_container_log;
    if (first != '{' && !reader->astray && read_pair(reader, cursor)) {
        return;
    }
    reader->in_row = begins_like_row(reader, cursor);
    if (read_values(reader, cursor) && !reader->understood && !reader->astray) {
        dump_complain(reader, line, WG_DUMP_NO_RECORDS);
    }
}

void dump_read_lines(struct dump_reader *reader, struct wg_cursor *cursor) {
    cursor->triple_quotes = true;
    cursor->largest = reader->consumer->largest_json;
    cursor->long_strings = cursor->long_strings || reader->consumer->keeps_json;
    for (read_line(reader, cursor); !reader->has_ended && wg_cursor_look(cursor) == '\n';
         read_line(reader, cursor)) {
        cursor->at++;
        cursor->line++;
    }
    if (cursor->is_too_large) { /* the rest is unread even if the value ended in the window */
        dump_complain(reader, cursor->line, WG_CURSOR_TOO_LARGE);
    }
}
