/* See stream_window.h. The window grows only with what was really read, so a length from a damaged
 * file costs no more memory than the file has bytes. */
#include "sim/zeebe/formats/stream_window.h"

#include "sim/base/memory.h"

#include <stdlib.h>

enum { READ_STEP = 256 << 10 };

static size_t read_from_file(void *in, char *out, size_t most) {
    return fread(out, 1, most, in);
}

struct wg_byte_source cli_file_source(FILE *in) {
    return (struct wg_byte_source){read_from_file, in};
}

static void read_more(struct cli_window *window) {
    if (window->capacity - window->len < READ_STEP) {
        window->capacity = window->len + window->len / 4 + READ_STEP;
        window->bytes = sim_must_realloc(window->bytes, window->capacity);
    }
    size_t got = window->source.read(window->source.ctx, window->bytes + window->len, READ_STEP);
    window->len += got;
    window->has_ended = got < READ_STEP;
}

struct wg_bytes cli_window_at(struct cli_window *window, uint64_t offset, uint32_t len) {
    size_t skipped = offset - window->start < window->len ? offset - window->start : window->len;
    if (window->len - skipped < len && !window->has_ended && skipped > 0) {
        window->len -= skipped;
        memmove(window->bytes, window->bytes + skipped, window->len);
        window->start += skipped;
        skipped = 0;
    }
    while (window->len - skipped < len && !window->has_ended) {
        read_more(window);
    }
    size_t left = window->len - skipped;
    return wg_bytes_of(left == 0 ? NULL : window->bytes + skipped, left < len ? left : len);
}

void cli_window_free(struct cli_window *window) {
    free(window->bytes);
    *window = (struct cli_window){0};
}
