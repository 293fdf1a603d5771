/* See unpack.h. Zeebe names the algorithms as Commons Compress does, in either case. */
#include "sim/zeebe/store/unpack.h"

#include "sim/base/memory.h"
#include "sim/os/late.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum algorithm { ZSTD, GZ, DEFLATE, OTHER };
static const char *const names[] = {"zstd", "gz", "deflate"};

struct wg_unpack {
    enum algorithm algorithm;
    bool whole;
    ZSTD_DStream *zstd;
    z_stream zlib;
};

static enum algorithm algorithm_of(struct wg_bytes name) {
    uint32_t i = 0;
    while (i < OTHER && (name.len != strlen(names[i]) ||
                         strncasecmp((const char *)name.ptr, names[i], name.len) != 0)) {
        i++;
    }
    return (enum algorithm)i;
}

static const char *refuse(struct wg_bytes name) {
    enum algorithm algorithm = algorithm_of(name);
    return algorithm == OTHER  ? "which is not supported: only zstd, gz and deflate are"
           : algorithm == ZSTD ? late_load_zstd() ? NULL : "which needs libzstd.so.1"
           : late_load_zlib()  ? NULL
                               : "which needs libz.so.1";
}

static struct wg_unpack *begin(struct wg_bytes name) {
    struct wg_unpack *unpack = sim_must_zeros(sizeof *unpack);
    unpack->algorithm = algorithm_of(name);
    bool good;
    if (unpack->algorithm == ZSTD) {
        unpack->zstd = late.ZSTD_createDStream();
        good = unpack->zstd != NULL;
    } else {
        int window = unpack->algorithm == GZ ? MAX_WBITS + 16 : MAX_WBITS;
        good = late.inflateInit2_(&unpack->zlib, window, ZLIB_VERSION, sizeof unpack->zlib) == Z_OK;
    }
    if (!good) {
        sim_out_of_memory();
    }
    return unpack;
}

static wg_status next_of_zstd(struct wg_unpack *unpack, struct wg_bytes *packed,
                              ZSTD_outBuffer *out) {
    ZSTD_inBuffer in = {packed->ptr, packed->len, 0};
    size_t left = late.ZSTD_decompressStream(unpack->zstd, out, &in);
    packed->ptr += in.pos;
    packed->len -= (uint32_t)in.pos;
    unpack->whole = left == 0;
    return late.ZSTD_isError(left) != 0 ? WG_CORRUPT : WG_OK;
}

static wg_status next_of_zlib(struct wg_unpack *unpack, struct wg_bytes *packed,
                              ZSTD_outBuffer *out) {
    z_stream *zlib = &unpack->zlib;
    zlib->next_in = (uint8_t *)(uintptr_t)packed->ptr;
    zlib->avail_in = packed->len;
    zlib->next_out = out->dst;
    zlib->avail_out = (uint32_t)out->size;
    int result = late.inflate(zlib, Z_NO_FLUSH);
    packed->ptr = zlib->next_in;
    packed->len = zlib->avail_in;
    out->pos = out->size - zlib->avail_out;
    unpack->whole = result == Z_STREAM_END;
    return result == Z_OK || result == Z_STREAM_END || result == Z_BUF_ERROR ? WG_OK : WG_CORRUPT;
}

static wg_status next(struct wg_unpack *unpack, struct wg_bytes *packed, uint8_t *bytes,
                      uint32_t room, uint32_t *ret_len) {
    ZSTD_outBuffer out = {.size = room};
    out.dst = bytes;
    wg_status status = unpack->whole && packed->len > 0 ? WG_CORRUPT : WG_OK;
    /* Once at least: what has been read may fill more than the room before. */
    for (bool more = !unpack->whole; more;) {
        status = unpack->algorithm == ZSTD ? next_of_zstd(unpack, packed, &out)
                                           : next_of_zlib(unpack, packed, &out);
        more = status == WG_OK && !unpack->whole && out.pos == 0 && packed->len > 0;
    }
    *ret_len = (uint32_t)out.pos;
    return status;
}

static bool is_whole(const struct wg_unpack *unpack) { return unpack->whole; }

static void end(struct wg_unpack *unpack) {
    if (unpack->algorithm == ZSTD) {
        late.ZSTD_freeDStream(unpack->zstd);
    } else {
        late.inflateEnd(&unpack->zlib);
    }
    free(unpack);
}

const struct wg_unpack_ops store_unpack = {refuse, begin, next, is_whole, end};
