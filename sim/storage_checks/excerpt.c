/* Cuts stored data to the part that a reader needs to see (excerpt.h). */
#include "sim/storage_checks/excerpt.h"

#include "sim/base/safe_text.h"
#include "sim/exporter_host/isolation/lenient_json.h"

size_t sim_common_prefix(text_view one, text_view other) {
    size_t len = 0;
    while (len < one.len && len < other.len && one.ptr[len] == other.ptr[len]) {
        len++;
    }
    return len;
}

void sim_excerpt(struct text *out, text_view text, text_view other, size_t width) {
    size_t same = sim_common_prefix(text, other), first = out->len;
    size_t from = text.len > width && same > width * 2 / 3 ? same - width / 2 : 0;
    size_t to = wg_utf8_cut(text.ptr, text.len, from + width);
    from = wg_utf8_cut(text.ptr, text.len, from);
    text_add(out, from > 0 ? "..." : "");
    sim_put_valid_utf8(out, (text_view){text.ptr + from, to - from});
    text_add(out, to < text.len ? "..." : "");
    for (size_t i = first; i < out->len; i++) {
        if ((unsigned char)out->ptr[i] < ' ' || out->ptr[i] == '\x7f') {
            out->ptr[i] = ' ';
        }
    }
}
