/* Texts in UTF-8, character by character. */
#include "feel/value.h"

#include "waggle/codec/json.h"

struct wg_bytes feel_trim(struct wg_bytes text) {
    uint32_t from = 0, to = text.len;
    while (from < to && text.ptr[from] <= ' ') {
        from++;
    }
    while (from < to && text.ptr[to - 1] <= ' ') {
        to--;
    }
    return feel_slice(text, from, to);
}

struct wg_bytes feel_cut(struct wg_bytes *rest, char separator) {
    uint32_t end = 0;
    while (end < rest->len && rest->ptr[end] != (uint8_t)separator) {
        end++;
    }
    struct wg_bytes first = feel_slice(*rest, 0, end);
    *rest = feel_slice(*rest, end + 1, rest->len);
    return first;
}

uint32_t feel_next_character(struct wg_bytes text, uint32_t *at) {
    uint32_t character = text.ptr[*at];
    uint32_t bytes = character < 0x80 ? 0 : wg_utf8_bytes(text.ptr + *at, text.len - *at);
    character &= 0xffU >> bytes;
    for (++*at; bytes > 1; bytes--) {
        character = character << 6 | (text.ptr[(*at)++] & 0x3f);
    }
    return character;
}

void feel_append_character(struct feel_buffer *buffer, uint32_t character) {
    static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
    uint8_t bytes[4];
    int last = (character >= 0x80) + (character >= 0x800) + (character >= 0x10000);
    for (int i = last; i > 0; i--, character >>= 6) {
        bytes[i] = (uint8_t)(0x80 | (character & 0x3f));
    }
    bytes[0] = (uint8_t)(leads[last] | character);
    feel_append(buffer, wg_bytes_of(bytes, (size_t)last + 1));
}

uint32_t feel_ascii_case(uint32_t character, bool upper) {
    uint32_t from = upper ? 'a' : 'A', to = upper ? 'A' : 'a';
    return character - from <= 'z' - 'a' ? character - from + to : character;
}
