/* Reads a stream of any size from front to back, and holds only the current part. */
#ifndef SIM_ZEEBE_STREAM_WINDOW_H
#define SIM_ZEEBE_STREAM_WINDOW_H

#include "reports/dumps/json_cursor.h"
#include "waggle/base/bytes.h"

#include <stdio.h>

/* All-zero but for `source` is a window at the start. */
struct cli_window {
    struct wg_byte_source source;
    char *bytes;
    uint64_t start; /* the offset of `bytes` in the stream */
    size_t len, capacity;
    bool has_ended;
};

/* The caller checks `in` for errors. */
struct wg_byte_source cli_file_source(FILE *in);
/* `len` bytes at `offset`, or fewer at the end; valid until the next call. The offset lies within
 * the previous result, or right after it. */
struct wg_bytes cli_window_at(struct cli_window *window, uint64_t offset, uint32_t len);
void cli_window_free(struct cli_window *window);

#endif
