/* The zeros behind the window stop every loop, so that only then the end has to be asked for. */
#include "reports/dumps/json_cursor.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/safe_text.h"

#define WINDOW (64u << 10)
#define DEEPEST 2048u
#define LONGEST_TEXT (32u << 20)
#define LONGEST_KEPT (1u << 30)
#define EACH_BYTE UINT64_C(0x0101010101010101)

struct wg_cursor wg_cursor_of_source(struct wg_byte_source source) {
    char *window = sim_must_alloc(WINDOW + WG_CURSOR_PADDING);
    memset(window, 0, WG_CURSOR_PADDING);
    return (struct wg_cursor){window, window, window, source, .line = 1};
}

struct wg_cursor wg_cursor_of_text(const struct text *text, uint64_t line) {
    memset(text->ptr + text->len, 0, WG_CURSOR_PADDING);
    return (struct wg_cursor){.at = text->ptr, .end = text->ptr + text->len, .line = line};
}

void wg_cursor_keep(struct wg_cursor *cursor, struct text *text) {
    text->len = 0;
    cursor->keep = text;
    cursor->keep_from = cursor->at;
}

static size_t largest_of(const struct wg_cursor *cursor) {
    return cursor->largest != 0 ? cursor->largest : LONGEST_KEPT;
}

/* Stops reading the source, because the value may never end. */
static void reject_large_value(struct wg_cursor *cursor) {
    cursor->keep = NULL;
    cursor->source.read = NULL;
    cursor->is_too_large = true;
}

size_t wg_cursor_flush(struct wg_cursor *cursor) {
    struct text *text = cursor->keep;
    text_put(text, text_between(cursor->keep_from, cursor->at));
    cursor->keep_from = cursor->at;
    if (text->len > largest_of(cursor)) {
        reject_large_value(cursor);
    }
    return text->len;
}

static void read_until(struct wg_cursor *cursor, size_t wanted) {
    size_t len = (size_t)(cursor->end - cursor->at);
    wg_cursor_kept(cursor);
    memmove(cursor->window, cursor->at, len);
    while (len < wanted && cursor->source.read != NULL) {
        size_t more = cursor->source.read(cursor->source.ctx, cursor->window + len, WINDOW - len);
        cursor->source.read = more == 0 ? NULL : cursor->source.read;
        len += more;
    }
    memset(cursor->window + len, 0, WG_CURSOR_PADDING);
    cursor->at = cursor->keep_from = cursor->window;
    cursor->end = cursor->window + len;
}

void wg_cursor_refill(struct wg_cursor *cursor) { read_until(cursor, WG_CURSOR_AHEAD); }

void wg_cursor_fill(struct wg_cursor *cursor) {
    if (cursor->source.read != NULL) {
        read_until(cursor, WINDOW);
    }
}

int wg_cursor_skip_space(struct wg_cursor *cursor) {
    for (;; cursor->at++) {
        const char *at = cursor->at;
        while (*at == ' ') {
            at++;
        }
        cursor->at = at;
        int c = wg_cursor_look(cursor);
        bool ends = c == '\n' && cursor->one_line && cursor->at[1] == '{';
        if (ends || (c != ' ' && c != '\n' && c != '\t' && c != '\r')) {
            return c;
        }
        cursor->line += c == '\n';
    }
}

bool wg_cursor_fail(struct wg_cursor *cursor, const char *error) {
    int c = wg_cursor_look(cursor);
    cursor->error = c == '\n' || c == '\r' || c == WG_CURSOR_END ? "it is cut off" : error;
    cursor->error = cursor->is_too_large ? WG_CURSOR_TOO_LARGE : cursor->error;
    return false;
}

/* --- strings ---------------------------------------------------------------------------------- */

/* The first quote, backslash or control character, eight bytes at a time. */
static inline const char *end_of_plain(const char *at) {
    static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "the first byte is the lowest");
    for (;; at += 8) {
        uint64_t word;
        memcpy(&word, at, 8);
        uint64_t below = ((word ^ '"' * EACH_BYTE) - EACH_BYTE) |
                         ((word ^ '\\' * EACH_BYTE) - EACH_BYTE) | (word - ' ' * EACH_BYTE);
        uint64_t found = below & ~word & 0x80 * EACH_BYTE;
        if (found != 0) {
            return at + __builtin_ctzll(found) / 8;
        }
    }
}

/* The UTF-16 code unit of the \uXXXX escape at `at`; -1 if there is none. */
static int32_t code_unit(const char *at) {
    char digits[5] = "";
    memcpy(digits, at + 2, 4);
    bool valid = at[0] == '\\' && at[1] == 'u' && strspn(digits, "0123456789abcdefABCDEF") == 4;
    return valid ? (int32_t)strtol(digits, NULL, 16) : -1;
}

/* Consumes the escape at the cursor and returns its code point; -1 if it is invalid. */
static int32_t take_escape(struct wg_cursor *cursor) {
    static const char meant[128] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
                                    ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};
    unsigned char c = (unsigned char)cursor->at[1];
    if (c < sizeof meant && meant[c] != 0) {
        cursor->at += 2;
        return meant[c];
    }
    int32_t unit = code_unit(cursor->at);
    cursor->at += unit < 0 ? 1 : 6;
    int32_t low = unit >= 0xd800 && unit < 0xdc00 ? code_unit(cursor->at) : -1;
    if (low < 0xdc00 || low >= 0xe000) {
        return unit;
    }
    cursor->at += 6;
    return 0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00);
}

static bool make_room(struct wg_cursor *cursor, struct text *text, size_t more) {
    if (text->len + more > LONGEST_TEXT && !cursor->long_strings) {
        return wg_cursor_fail(cursor, "a record within a string has more than 32 MiB");
    }
    if (text->len + more > largest_of(cursor)) {
        reject_large_value(cursor);
        return wg_cursor_fail(cursor, WG_CURSOR_TOO_LARGE);
    }
    text_room(text, more + WG_CURSOR_PADDING);
    return true;
}

/* Copies plain bytes and escaped quotes, of which JSON within a string has one every few bytes. */
static void copy_plain(struct wg_cursor *cursor, struct text *text) {
    char *to = text->ptr + text->len;
    for (const char *at = cursor->at;; at += 2) {
        size_t len = (size_t)(end_of_plain(at) - at);
        for (size_t i = 0; i < len; i += 8) {
            memcpy(to + i, at + i, 8);
        }
        at += len;
        to += len;
        if (at[0] != '\\' || at[1] != '"') {
            cursor->at = at;
            text->len = (size_t)(to - text->ptr);
            return;
        }
        *to++ = '"';
    }
}

/* From within a string to behind it. `text` may be NULL. */
static bool finish_string(struct wg_cursor *cursor, struct text *text) {
    for (;;) {
        if (text == NULL) {
            cursor->at = end_of_plain(cursor->at);
        } else if (make_room(cursor, text, (size_t)(cursor->end - cursor->at) + 1)) {
            copy_plain(cursor, text);
        } else {
            return false;
        }
        int c = wg_cursor_look(cursor);
        if (c == '"') {
            cursor->at++;
            return true;
        }
        int32_t escaped = c == '\\' ? take_escape(cursor) : 0;
        if (c < ' ' || escaped < 0) {
            return wg_cursor_fail(cursor, "a string has a control character or an unknown escape");
        }
        if (c == '\\' && text != NULL) {
            text->len += wg_utf8_encode((uint32_t)escaped, text->ptr + text->len);
        }
    }
}

static bool is_at_triple_quote(struct wg_cursor *cursor) {
    return cursor->triple_quotes && wg_cursor_look(cursor) == '"' &&
           memcmp(cursor->at, "\"\"\"", 3) == 0;
}

/* Passes one byte, or all that are in sight before one of `stops`. `text` may be NULL. */
static bool copy_until(struct wg_cursor *cursor, struct text *text, const char *stops) {
    size_t len = strcspn(cursor->at, stops);
    len += len == 0;
    if (text != NULL) {
        if (!make_room(cursor, text, len)) {
            return false;
        }
        text_put(text, (text_view){cursor->at, len});
    }
    cursor->line += *cursor->at == '\n';
    cursor->at += len;
    return true;
}

/* The string ends with the last three of a run of quotes. It is kept as an ordinary string. */
static bool read_triple_quoted(struct wg_cursor *cursor, struct text *text) {
    wg_cursor_kept(cursor);
    struct text *keep = cursor->keep, own = {0};
    text = text == NULL && keep != NULL ? &own : text;
    size_t start = text == NULL ? 0 : text->len;
    bool good = text == NULL || make_room(cursor, text, 1);
    cursor->keep = NULL;
    cursor->at += 3;
    while (good && (!is_at_triple_quote(cursor) || cursor->at[3] == '"')) {
        good = (cursor->at != cursor->end || wg_cursor_fail(cursor, "a string is not closed")) &&
               copy_until(cursor, text, "\"\n");
    }
    cursor->at += good ? 3 : 0;
    if (good && keep != NULL) {
        text_quoted(keep, (text_view){text->ptr + start, text->len - start});
        cursor->keep = keep;
        cursor->keep_from = cursor->at;
    }
    text_free(&own);
    return good;
}

static inline bool skip_string(struct wg_cursor *cursor) {
    if (cursor->at[1] <= '"' && is_at_triple_quote(cursor)) {
        return read_triple_quoted(cursor, NULL);
    }
    const char *end = end_of_plain(cursor->at + 1);
    cursor->at = end + (*end == '"');
    return *end == '"' || finish_string(cursor, NULL);
}

static bool is_escape(const char *at) {
    return at[0] == '\\' &&
           ((at[1] != '\0' && strchr("\"\\/bfnrt", at[1]) != NULL) || code_unit(at) >= 0);
}

bool wg_cursor_word(struct wg_cursor *cursor, struct wg_cursor_word *ret_word) {
    if (wg_cursor_next(cursor) != '"') {
        return wg_cursor_fail(cursor, "a name in quotes was expected");
    }
    wg_cursor_look(cursor);
    const char *text = cursor->at + 1, *end = end_of_plain(text);
    while (is_escape(end)) {
        end = end_of_plain(end + 2);
    }
    if (*end != '"' || end - cursor->at >= WG_CURSOR_AHEAD ||
        (end == text && is_at_triple_quote(cursor))) {
        *ret_word = (struct wg_cursor_word){"", 0};
        return skip_string(cursor);
    }
    *ret_word = (struct wg_cursor_word){text, (size_t)(end - text)};
    cursor->at = end + 1;
    return true;
}

bool wg_cursor_unquote(struct wg_cursor *cursor, struct text *text) {
    if (is_at_triple_quote(cursor)) {
        return read_triple_quoted(cursor, text);
    }
    cursor->at++;
    return finish_string(cursor, text);
}

bool wg_cursor_straighten(struct wg_cursor *cursor, struct text *text) {
    text->len = 0;
    while (make_room(cursor, text, 1)) {
        int c = wg_cursor_look(cursor);
        if (c == '\n' || c == WG_CURSOR_END) {
            return true;
        }
        if (memcmp(cursor->at, "“", 3) == 0 || memcmp(cursor->at, "”", 3) == 0) {
            text->ptr[text->len++] = '"';
            cursor->at += 3;
        } else if (!copy_until(cursor, text, "\n\xe2")) { /* curly quotes begin with 0xe2 */
            return false;
        }
    }
    return false;
}

/* --- other values ----------------------------------------------------------------------------- */

static bool is_digit(int c) {
    return c >= '0' && c <= '9';
}

bool wg_cursor_integer(struct wg_cursor *cursor, int64_t *ret_number) {
    bool quoted = wg_cursor_next(cursor) == '"';
    wg_cursor_look(cursor);
    bool negative = cursor->at[quoted] == '-';
    const char *first = cursor->at + quoted + negative, *at = first;
    uint64_t number = 0;
    for (; is_digit(*at); at++) {
        number = number * 10 + (uint64_t)(*at - '0');
    }
    if (at == first || at - first > 19 || number > INT64_MAX ||
        (quoted ? *at != '"' : *at == '.' || *at == 'e' || *at == 'E')) {
        return false;
    }
    *ret_number = negative ? -(int64_t)number : (int64_t)number;
    cursor->at = at + quoted;
    return true;
}

static bool skip_digits(struct wg_cursor *cursor) {
    bool any = false;
    while (is_digit(wg_cursor_look(cursor))) {
        const char *at = cursor->at;
        while (is_digit(*at)) {
            at++;
        }
        cursor->at = at;
        any = true;
    }
    return any;
}

static bool skip_scalar(struct wg_cursor *cursor) {
    int c = wg_cursor_look(cursor);
    if (memcmp(cursor->at, "true", 4) == 0 || memcmp(cursor->at, "null", 4) == 0 ||
        memcmp(cursor->at, "false", 5) == 0) {
        cursor->at += c == 'f' ? 5 : 4;
        return true;
    }
    cursor->at += c == '-';
    bool good = skip_digits(cursor);
    if (good && *cursor->at == '.') {
        cursor->at++;
        good = skip_digits(cursor);
    }
    if (good && (*cursor->at == 'e' || *cursor->at == 'E')) {
        cursor->at += cursor->at[1] == '+' || cursor->at[1] == '-' ? 2 : 1;
        good = skip_digits(cursor);
    }
    return good || wg_cursor_fail(cursor, "a value was expected");
}

static bool skip_name(struct wg_cursor *cursor) {
    if (wg_cursor_next(cursor) != '"') {
        return wg_cursor_fail(cursor, "a name in quotes was expected");
    }
    return skip_string(cursor) &&
           (wg_cursor_take(cursor, ':') || wg_cursor_fail(cursor, "a colon was expected"));
}

static bool skip_nested(struct wg_cursor *cursor, uint32_t depth) {
    int c = wg_cursor_next(cursor);
    if (c != '{' && c != '[') {
        return c == '"' ? skip_string(cursor) : skip_scalar(cursor);
    }
    if (depth == DEEPEST) {
        return wg_cursor_fail(cursor, "values are nested more than 2,048 deep");
    }
    char close = c == '{' ? '}' : ']';
    cursor->at++;
    if (wg_cursor_take(cursor, close)) {
        return true;
    }
    do {
        if ((c == '{' && !skip_name(cursor)) || !skip_nested(cursor, depth + 1)) {
            return false;
        }
    } while (wg_cursor_take(cursor, ','));
    return wg_cursor_take(cursor, close) || wg_cursor_fail(cursor, "a comma was expected");
}

bool wg_cursor_skip_value(struct wg_cursor *cursor) {
    return skip_nested(cursor, 0);
}
