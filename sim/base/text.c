/* Appending to texts. */
#include "sim/base/text.h"

#include <stdio.h>
#include <stdlib.h>

enum { LEAST_ITEMS = 16, USUAL_LINE = 256 };

void *sim_must_grow(void *items, size_t *capacity, size_t count, size_t item_bytes) {
    if (count <= *capacity) {
        return items;
    }
    size_t doubled = *capacity < LEAST_ITEMS ? LEAST_ITEMS : 2 * *capacity;
    *capacity = count > doubled ? count : doubled;
    return sim_must(realloc(items, *capacity * item_bytes));
}

text_view text_cut(text_view *rest, char mark) {
    text_view all = *rest;
    const char *at = all.len == 0 ? NULL : memchr(all.ptr, mark, all.len);
    *rest = at == NULL ? TEXT_NONE : text_between(at + 1, all.ptr + all.len);
    return at == NULL ? all : text_between(all.ptr, at);
}

void text_int(struct text *text, int64_t number) {
    char digits[20];
    char *at = digits + sizeof digits;
    uint64_t rest = number < 0 ? 0 - (uint64_t)number : (uint64_t)number;
    do {
        *--at = (char)('0' + rest % 10);
        rest /= 10;
    } while (rest > 0);
    if (number < 0) {
        *--at = '-';
    }
    text_put(text, text_between(at, digits + sizeof digits));
}

void text_vformat(struct text *text, const char *format, va_list arguments) {
    for (size_t room = USUAL_LINE;;) {
        va_list list;
        va_copy(list, arguments);
        int len = vsnprintf(text_room(text, room), room, format, list);
        va_end(list);
        if (len < 0 || (size_t)len < room) {
            text->len += len < 0 ? 0 : (size_t)len;
            return;
        }
        room = (size_t)len + 1;
    }
}

void text_format(struct text *text, const char *format, ...) {
    va_list list;
    va_start(list, format);
    text_vformat(text, format, list);
    va_end(list);
}

void text_escaped(struct text *text, text_view chars) {
    for (size_t i = 0; i < chars.len; i++) {
        unsigned char c = (unsigned char)chars.ptr[i];
        if (c < ' ') {
            text_format(text, "\\u%04X", c);
            continue;
        }
        if (c == '"' || c == '\\') {
            text_add(text, "\\");
        }
        text_put(text, (text_view){chars.ptr + i, 1});
    }
}

void text_quoted(struct text *text, text_view chars) {
    text_add(text, "\"");
    text_escaped(text, chars);
    text_add(text, "\"");
}

void text_comma(struct text *text) {
    if (text->len > 0 && text->ptr[text->len - 1] != '{' && text->ptr[text->len - 1] != '[') {
        text_add(text, ",");
    }
}

void text_free(struct text *text) {
    free(text->ptr);
    *text = (struct text){.ptr = NULL};
}
