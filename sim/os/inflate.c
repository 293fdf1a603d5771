/* One stream serves both memory and files. A FILE hides it from readers, and lets pipes work. */
#include "sim/os/inflate.h"

#include "sim/os/late.h"

#include <stdlib.h>

enum { STEP = 64 << 10, FIRST_BYTE_OF_GZIP = 0x1f };
enum { GZIP = 16 + MAX_WBITS, GZIP_OR_ZLIB = 32 + MAX_WBITS, HEADERLESS = -MAX_WBITS };

struct source {
    z_stream stream;
    int window_bits;
    bool in_member; /* files that were joined have several */
    bool *damaged;
    FILE *in;              /* NULL if `stream` has all the input from the start */
    unsigned char bytes[]; /* STEP of them, with `in` */
};

/* Returns less than `most` only at the end of the data, or at damage. */
static ssize_t read_source(void *ctx, char *out, size_t most) {
    struct source *source = ctx;
    z_stream *stream = &source->stream;
    stream->next_out = (unsigned char *)out;
    stream->avail_out = (uInt)most;
    while (stream->avail_out > 0 && !*source->damaged) {
        if (stream->avail_in == 0 && source->in != NULL) {
            stream->next_in = source->bytes;
            stream->avail_in = (uInt)fread(source->bytes, 1, STEP, source->in);
        }
        if (!source->in_member && stream->avail_in == 0) {
            break;
        }
        if (!source->in_member &&
            late.inflateInit2_(stream, source->window_bits, ZLIB_VERSION, sizeof *stream) != Z_OK) {
            sim_out_of_memory();
        }
        int status = late.inflate(stream, Z_NO_FLUSH);
        source->in_member = status == Z_OK;
        if (status != Z_OK) {
            late.inflateEnd(stream);
            *source->damaged = status != Z_STREAM_END;
        }
    }
    return source->in != NULL && ferror(source->in) ? -1 : (char *)stream->next_out - out;
}

static int close_source(void *ctx) {
    struct source *source = ctx;
    if (source->in_member) {
        late.inflateEnd(&source->stream);
    }
    int status = source->in == NULL ? 0 : fclose(source->in);
    free(source);
    return status;
}

bool sim_inflate(text_view packed, bool has_header, uint64_t limit, struct text *out) {
    bool damaged = !late_load_zlib();
    struct source *source = sim_must_alloc(sizeof *source);
    *source = (struct source){
        .stream = {.next_in = (Bytef *)(uintptr_t)packed.ptr, .avail_in = (uInt)packed.len},
        .window_bits = has_header ? GZIP_OR_ZLIB : HEADERLESS,
        .damaged = &damaged};
    out->len = 0;
    for (size_t added = STEP; added == STEP && out->len <= limit; out->len += added) {
        added = (size_t)read_source(source, text_room(out, STEP), STEP);
    }
    close_source(source);
    return !damaged || out->len > limit;
}

FILE *cli_gunzip(FILE *in, bool *damaged) {
    *damaged = false;
    if (ungetc(getc(in), in) != FIRST_BYTE_OF_GZIP) {
        return in;
    }
    if (!late_load_zlib()) {
        fclose(in);
        return NULL;
    }
    struct source *source = sim_must_alloc(sizeof *source + STEP);
    *source = (struct source){.window_bits = GZIP, .damaged = damaged, .in = in};
    return fopencookie(source, "r",
                       (cookie_io_functions_t){.read = read_source, .close = close_source});
}
