/* See table_cells.h. A cell is plain, quoted as in RFC 4180, a JSON string, or a JSON object. */
#include "reports/dumps/table_cells.h"

#include <stdlib.h>

#define LONGEST_ROW (32u << 20)
#define MOST_CELLS 65536u

static void put(struct wg_row *row, int c) {
    if (row->text.len < LONGEST_ROW) {
        *text_room(&row->text, 1) = (char)c;
        row->text.len++;
    } else {
        row->error = "the row has more than 32 MiB";
    }
}

static void read_quoted(struct wg_row *row, struct wg_cursor *cursor) {
    cursor->at++;
    for (int c; (c = wg_cursor_look(cursor)) != '"' || cursor->at[1] == '"';) {
        if (c == WG_CURSOR_END) {
            row->error = "a quoted cell is not closed";
            return;
        }
        cursor->at += c == '"' ? 2 : 1;
        cursor->line += c == '\n';
        put(row, c);
    }
    cursor->at++;
}

/* Delimiters within the object belong to it. */
static void read_object(struct wg_row *row, struct wg_cursor *cursor) {
    bool is_quoted = false, is_escaped = false;
    size_t depth = 0;
    for (int c; (c = wg_cursor_look(cursor)) != '\n' && c != WG_CURSOR_END;) {
        cursor->at++;
        put(row, c);
        is_quoted = is_quoted != (c == '"' && !is_escaped);
        is_escaped = is_quoted && !is_escaped && c == '\\';
        depth += !is_quoted && c == '{';
        if (!is_quoted && c == '}' && --depth == 0) {
            return;
        }
    }
}

static bool is_padding(int c) { return c == ' ' || c == '\r'; }

static void read_cell(struct wg_row *row, struct wg_cursor *cursor, char delimiter) {
    size_t start = row->text.len;
    while (is_padding(wg_cursor_look(cursor))) {
        cursor->at++;
    }
    if (strncmp(cursor->at, "\"{\\\"", 4) == 0) {
        row->error = wg_cursor_unquote(cursor, &row->text) ? row->error : cursor->error;
    } else if (*cursor->at == '"') {
        read_quoted(row, cursor);
    } else if (*cursor->at == '{') {
        read_object(row, cursor);
    }
    for (int c; (c = wg_cursor_look(cursor)) != delimiter && c != '\n' && c != WG_CURSOR_END;) {
        cursor->at++;
        put(row, c);
    }
    while (row->text.len > start && is_padding(row->text.ptr[row->text.len - 1])) {
        row->text.len--;
    }
}

void wg_row_read(struct wg_row *row, struct wg_cursor *cursor, char delimiter) {
    row->text.len = row->count = 0;
    row->error = NULL;
    text_room(&row->text, 0); /* so that its pointer is never NULL */
    for (int c = (unsigned char)delimiter; c == delimiter;) {
        size_t start = row->text.len;
        read_cell(row, cursor, delimiter);
        if (row->count == MOST_CELLS) {
            row->error = "the row has more than 65,536 cells";
        } else if (delimiter != ' ' || row->text.len > start || row->count == 0) {
            row->ends = sim_must_grow(row->ends, &row->capacity, row->count + 1, sizeof *row->ends);
            row->ends[row->count++] = row->text.len;
        }
        c = wg_cursor_look(cursor);
        cursor->at += c != WG_CURSOR_END;
        cursor->line += c == '\n';
    }
}

text_view wg_row_cell(const struct wg_row *row, size_t index) {
    size_t start = index == 0 ? 0 : row->ends[index - 1];
    return (text_view){row->text.ptr + start, row->ends[index] - start};
}

void wg_row_free(struct wg_row *row) {
    text_free(&row->text);
    free(row->ends);
}
