/* See inflate.h. */
#include "sim/os/inflate.h"

#include "sim/os/late.h"

enum { STEP = 64 << 10, GZIP_OR_ZLIB = 32 + MAX_WBITS, HEADERLESS = -MAX_WBITS };

bool sim_inflate(text_view packed, bool has_header, uint64_t limit, struct text *out) {
    z_stream stream = {.next_in = (Bytef *)(uintptr_t)packed.ptr, .avail_in = (uInt)packed.len};
    int window_bits = has_header ? GZIP_OR_ZLIB : HEADERLESS;
    int status = late_load_zlib() ? Z_STREAM_END : Z_ERRNO;
    out->len = 0;
    while (status == Z_STREAM_END && stream.avail_in > 0) {
        status = late.inflateInit2_(&stream, window_bits, ZLIB_VERSION, sizeof stream);
        while (status == Z_OK && out->len <= limit) {
            stream.next_out = (Bytef *)text_room(out, STEP);
            stream.avail_out = STEP;
            status = late.inflate(&stream, Z_NO_FLUSH);
            out->len += STEP - stream.avail_out;
        }
        late.inflateEnd(&stream);
    }
    return status == Z_STREAM_END || out->len > limit;
}
