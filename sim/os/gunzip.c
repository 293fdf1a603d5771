/* zlib behind a FILE, so that pipes work and readers need not know. */
#include "sim/os/gunzip.h"

#include "sim/base/memory.h"
#include "sim/os/late.h"

#include <stdlib.h>

#define FIRST_BYTE 0x1f
#define WITH_GZIP_HEADER (16 + MAX_WBITS)

struct packed {
    FILE *in;
    bool *damaged;
    z_stream stream;
    bool in_member; /* files that were joined have several */
    unsigned char bytes[1 << 16];
};

static ssize_t read_packed(void *ctx, char *out, size_t most) {
    struct packed *packed = ctx;
    z_stream *stream = &packed->stream;
    stream->next_out = (unsigned char *)out;
    stream->avail_out = (uInt)most;
    while (stream->avail_out > 0 && !*packed->damaged) {
        if (stream->avail_in == 0) {
            stream->next_in = packed->bytes;
            stream->avail_in = (uInt)fread(packed->bytes, 1, sizeof packed->bytes, packed->in);
        }
        if (!packed->in_member && stream->avail_in == 0) {
            break;
        }
        if (!packed->in_member &&
            late.inflateInit2_(stream, WITH_GZIP_HEADER, ZLIB_VERSION, sizeof *stream) != Z_OK) {
            sim_out_of_memory();
        }
        int status = late.inflate(stream, Z_NO_FLUSH);
        packed->in_member = status == Z_OK;
        if (status != Z_OK) {
            late.inflateEnd(stream);
            *packed->damaged = status != Z_STREAM_END;
        }
    }
    return ferror(packed->in) ? -1 : (char *)stream->next_out - out;
}

static int close_packed(void *ctx) {
    struct packed *packed = ctx;
    if (packed->in_member) {
        late.inflateEnd(&packed->stream);
    }
    int status = fclose(packed->in);
    free(packed);
    return status;
}

FILE *cli_gunzip(FILE *in, bool *damaged) {
    *damaged = false;
    if (ungetc(getc(in), in) != FIRST_BYTE) {
        return in;
    }
    if (!late_load_zlib()) {
        fclose(in);
        return NULL;
    }
    struct packed *packed = sim_must_zeros(sizeof *packed);
    packed->in = in;
    packed->damaged = damaged;
    return fopencookie(packed, "r",
                       (cookie_io_functions_t){.read = read_packed, .close = close_packed});
}
