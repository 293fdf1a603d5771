/* See cell.h. */
#include "sim/sinks/model/cell.h"

#include "exporters/common/json_scan.h"
#include "reports/text.h"
#include "sim/sinks/model/protobuf.h"
#include "waggle/base/hash.h"

#include <ctype.h>

#define DIGITS "0123456789"
enum { KEY_BITS = 51, USED_BITS = 44, PARTITIONS_MAX = 512 };
enum { EARLIEST_SECONDS = 1500000000 }; /* since 1970; a lower number is not a time */

/* Leaving out a time or an ID must not hide the counter in the next field. Counters, positions and
 * documents share a column, because the sample log need not have the names of their fields. */
bool sim_field_has_own_column(text_view field, text_view value) {
    bool is_document =
        (scan_begins(value, '{') || scan_begins(value, '[')) && sim_is_plain_text(value);
    return !sim_has_digit(field) && sim_is_plain_text(field) && !is_document &&
           scan_int_or(value, EARLIEST_SECONDS) >= EARLIEST_SECONDS;
}

text_view sim_foreign_key(const char *name) {
    const char *arrow = strstr(name, SIM_ARROW);
    return text_between(name, arrow != NULL ? arrow : name);
}

const char *sim_parent_column(const char *name) {
    for (const char *arrow; (arrow = strstr(name, SIM_ARROW)) != NULL;) {
        name = arrow + strlen(SIM_ARROW);
    }
    return name;
}

static bool is_behind(const char *name, const char *link) {
    size_t len = strlen(link);
    return strncmp(name, link, len) == 0 && strncmp(name + len, SIM_ARROW, strlen(SIM_ARROW)) == 0;
}

static bool is_natural_key(const struct sim_db_cell *cells, size_t count,
                           const struct sim_db_cell *cell) {
    bool is_natural = sim_is_key(cell->value) ||
                      (cell->value.ptr != NULL && (cell->flags & SIM_CELL_ONLY_IF_KEY) == 0);
    for (size_t i = 0; is_natural && i < count; i++) {
        is_natural = !(is_behind(cell->name, cells[i].name) && sim_is_key(cells[i].value));
    }
    return is_natural;
}

size_t sim_keep_natural_keys(struct sim_db_cell *cells, size_t count) {
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t flags = cells[i].flags;
        if ((flags & SIM_CELL_OF_PARENT) != 0
                ? is_natural_key(cells, kept, &cells[i])
                : (flags & SIM_CELL_NO_PARENT) == 0 || cells[i].value.ptr != NULL) {
            cells[kept++] = cells[i];
        }
    }
    return kept;
}

uint32_t sim_row_flags(const struct sim_db_cell *cells, size_t count) {
    uint32_t flags = 0;
    for (size_t i = 0; i < count; i++) {
        flags |= cells[i].flags;
    }
    return flags;
}

uint32_t sim_row_layout(const struct sim_db_cell *cells, size_t count) {
    uint64_t hash = 0;
    for (size_t i = 0; i < count; i++) {
        const struct sim_db_cell *cell = &cells[i];
        if ((cell->flags & SIM_CELL_DETAIL) == 0) {
            hash = wg_hash_bytes(cell->name, strcspn(cell->name, DIGITS), hash + cell->is_key);
        }
    }
    return (uint32_t)hash;
}

uint64_t sim_row_hash(const char *table, const struct sim_db_cell *cells, size_t count) {
    uint64_t hash = wg_hash_bytes(table, strlen(table), 0);
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        if (cell->value.ptr != NULL && (cell->flags & SIM_CELL_DETAIL) == 0) {
            hash = wg_hash_bytes(cell->name, strlen(cell->name), hash);
            hash = wg_hash_bytes(cell->value.ptr, cell->value.len, hash);
        }
    }
    return hash;
}

static bool is_in_word(char byte) { return isalnum((unsigned char)byte) || (byte & 0x80) != 0; }

/* A group of a UUID may have only letters. */
static bool is_data(text_view word, text_view name) {
    size_t dashes = 0, digits = 0;
    for (size_t i = 0; i < name.len; i++) {
        dashes += name.ptr[i] == '-';
    }
    while (digits < word.len && isxdigit((unsigned char)word.ptr[digits])) {
        digits++;
    }
    return sim_has_digit(word) || (dashes >= 4 && digits == word.len && digits % 4 == 0);
}

const char *sim_row_table(const char *table, const struct sim_db_cell *cells, size_t count,
                          struct text *name) {
    text_view given = text_of(table);
    for (size_t i = 0; i < count; i++) {
        given = (cells[i].flags & SIM_CELL_NAMES_TABLE) != 0 ? cells[i].value : given;
    }
    name->len = 0;
    for (size_t from = 0, to = 1; from < given.len; from = to++) {
        while (to < given.len && is_in_word(given.ptr[from]) && is_in_word(given.ptr[to])) {
            to++;
        }
        text_view word = {given.ptr + from, to - from};
        sim_put_printable(name, is_data(word, given) ? text_of("*") : word, SIZE_MAX);
    }
    return text_terminate(name);
}

text_view sim_row_own_name(const char *table, const struct sim_db_cell *cells, size_t count) {
    size_t prefix = strcspn(table, "*");
    bool is_member = count > 0 && cells->is_key && (cells->flags & SIM_CELL_NAMES_TABLE) == 0 &&
                     strcmp(table + prefix, "*") == 0 && cells->value.len > prefix &&
                     memcmp(cells->value.ptr, table, prefix) == 0 && !sim_has_digit(cells->value);
    return is_member ? cells->value : TEXT_NONE;
}

text_view sim_next_digits(text_view *rest) {
    size_t from = 0;
    while (from < rest->len && !isdigit((unsigned char)rest->ptr[from])) {
        from++;
    }
    size_t to = from;
    while (to < rest->len && isdigit((unsigned char)rest->ptr[to])) {
        to++;
    }
    if (to == from) {
        return TEXT_NONE;
    }
    text_view digits = {rest->ptr + from, to - from};
    *rest = (text_view){rest->ptr + to, rest->len - to};
    return digits;
}

bool sim_has_digit(text_view text) { return sim_next_digits(&text).len > 0; }

/* A key has its partition above 51 bits that count up from 0. Times in microseconds are below the
 * first key, and those in nanoseconds above the last. */
bool sim_is_key(text_view text) {
    int64_t number = text.len > 0 && text.ptr[0] != '"' ? scan_int_or(text, 0) : 0;
    return number >> KEY_BITS > 0 && number >> KEY_BITS < PARTITIONS_MAX &&
           (number & ((INT64_C(1) << KEY_BITS) - 1)) >> USED_BITS == 0;
}

void sim_put_simplified(struct text *out, const char *name) {
    for (; *name != '\0'; name++) {
        char lower = (char)tolower((unsigned char)*name);
        text_put(out, (text_view){&lower, isalnum((unsigned char)lower) != 0});
    }
}

void sim_put_printable(struct text *out, text_view text, size_t width) {
    size_t at = 0;
    while (at < text.len && at < width && (signed char)text.ptr[at] >= ' ') {
        at++;
    }
    text_put(out, (text_view){text.ptr, at});
    while (at < text.len && at < width) {
        bool is_control = (unsigned char)text.ptr[at] < ' ';
        size_t len = is_control ? 0 : wg_utf8_length(text.ptr + at, text.len - at);
        text_put(out, len == 0 ? text_of("?") : (text_view){text.ptr + at, len});
        at += len == 0 ? 1 : len;
    }
    text_add(out, at < text.len ? "..." : "");
}
