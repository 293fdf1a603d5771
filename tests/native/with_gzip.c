/* Stores each batch as a gzip file in the folder `url`. With -DBUG=one_buffer, it keeps only the
 * first 32 KiB of the compressed bytes. */
#include "batching.h"

#include <fcntl.h>
#include <zlib.h>

enum { none, one_buffer };
#ifndef BUG
#define BUG none
#endif

enum { GZIP = MAX_WBITS + 16, MEMORY_LEVEL = 8 };

static void disconnect(struct batch *batch) { (void)batch; }

static int compress_into(FILE *out, z_stream *stream, const char *text, int flush) {
    unsigned char buffer[32 << 10];
    stream->next_in = (unsigned char *)text;
    stream->avail_in = (unsigned)strlen(text);
    do {
        stream->next_out = buffer;
        stream->avail_out = sizeof buffer;
        deflate(stream, flush);
        fwrite(buffer, 1, sizeof buffer - stream->avail_out, out);
    } while (stream->avail_out == 0 && BUG != one_buffer);
    return !ferror(out) && stream->avail_in == 0;
}

static int write_batch(FILE *out, const struct batch *batch) {
    z_stream stream = {0};
    if (deflateInit2(&stream, 1, Z_DEFLATED, GZIP, MEMORY_LEVEL, Z_DEFAULT_STRATEGY) != Z_OK) {
        return 0;
    }
    int is_whole = 1;
    for (int i = 0; is_whole && i < batch->count; i++) {
        is_whole = compress_into(out, &stream, batch->documents[i], Z_NO_FLUSH) &&
                   compress_into(out, &stream, "\n", Z_NO_FLUSH);
    }
    if (is_whole) {
        compress_into(out, &stream, "", Z_FINISH);
    }
    deflateEnd(&stream);
    return fflush(out) == 0 && !ferror(out) && fsync(fileno(out)) == 0;
}

static int store(struct batch *batch) {
    char draft[600], path[600];
    int partition = batch->host->partition_id(batch->ctx);
    snprintf(draft, sizeof draft, "%s/%d-%d.draft", batch->url, partition, (int)getpid());
    snprintf(path, sizeof path, "%s/%d-%019lld-%lld.gz", batch->url, partition,
             (long long)batch->positions[0], (long long)batch->positions[batch->count - 1]);
    FILE *out = fopen(draft, "w");
    int folder = open(batch->url, O_RDONLY), is_good = out != NULL && write_batch(out, batch);
    is_good = out != NULL && fclose(out) == 0 && is_good && rename(draft, path) == 0;
    is_good = is_good && fsync(folder) == 0;
    close(folder);
    return is_good;
}
