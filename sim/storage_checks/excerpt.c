/* Cuts stored data to the part that a reader needs to see (excerpt.h). */
#include "sim/storage_checks/excerpt.h"

#include "sim/exporter_host/isolation/lenient_json.h"

size_t sim_common_prefix(text_view one, text_view other) {
    size_t len = 0;
    while (len < one.len && len < other.len && one.ptr[len] == other.ptr[len]) {
        len++;
    }
    return len;
}

static size_t character_start(text_view text, size_t at) {
    for (int i = 0; i < 3 && at > 0 && at < text.len && (text.ptr[at] & 0xC0) == 0x80; i++) {
        at--;
    }
    return at;
}

void sim_excerpt(struct text *out, text_view text, text_view other, size_t width) {
    size_t same = sim_common_prefix(text, other), first = out->len;
    size_t from = text.len > width && same > width * 2 / 3 ? same - width / 2 : 0;
    size_t to = character_start(text, from + width < text.len ? from + width : text.len);
    from = character_start(text, from);
    text_add(out, from > 0 ? "..." : "");
    sim_put_valid_utf8(out, (text_view){text.ptr + from, to - from});
    text_add(out, to < text.len ? "..." : "");
    for (size_t i = first; i < out->len; i++) {
        if ((unsigned char)out->ptr[i] < ' ' || out->ptr[i] == '\x7f') {
            out->ptr[i] = ' ';
        }
    }
}
