/* Frames are read a piece at a time, so that a log of any size takes little memory. */
#include "backup/log_cut.h"

#include "waggle/codec/frame.h"

#define PIECE_BYTES (1u << 20)
#define LARGEST_FRAME (64u << 20)

struct segment {
    struct wg_env *env;
    wg_file file;
    uint64_t size, at;   /* at = where the next frame begins */
    uint32_t head_bytes; /* of the descriptor */
    struct wg_segment_descriptor descriptor;
    struct wg_disk_view piece; /* buf == NULL: none */
    uint64_t piece_at;
};

static void drop_piece(struct segment *segment) {
    wg_buf_unref(segment->piece.buf);
    segment->piece = (struct wg_disk_view){NULL, NULL, 0};
}

static wg_status view(struct segment *segment, uint32_t bytes) {
    drop_piece(segment);
    segment->piece_at = segment->at;
    return segment->env->disk_ops->view(segment->env->disk, segment->file, segment->at, bytes,
                                        &segment->piece);
}

static wg_status open_segment(struct wg_env *env, const char *path, struct segment *ret_segment) {
    struct segment segment = {.env = env};
    wg_status status = env->disk_ops->open(env->disk, path, false, &segment.file);
    if (status != WG_OK) {
        return status == WG_NOT_FOUND ? WG_IO : status;
    }
    status = env->disk_ops->size(env->disk, segment.file, &segment.size);
    if (status == WG_OK) {
        status = view(&segment, WG_SEGMENT_DESCRIPTOR_BYTES);
    }
    if (status == WG_OK) {
        struct wg_bytes head = {segment.piece.ptr, segment.piece.len};
        /* The last segment of a log may be one that was only prepared. */
        bool unused = head.len > 0 && head.ptr[0] == 0;
        status = unused
                     ? WG_NOT_FOUND
                     : wg_segment_descriptor_decode(head, &segment.descriptor, &segment.head_bytes);
    }
    drop_piece(&segment);
    if (status != WG_OK) {
        env->disk_ops->close(env->disk, segment.file);
        return status;
    }
    segment.at = segment.head_bytes;
    *ret_segment = segment;
    return WG_OK;
}

static void close_segment(struct segment *segment) {
    drop_piece(segment);
    segment->env->disk_ops->close(segment->env->disk, segment->file);
}

/* The frame at segment->at. NOT_FOUND: the segment ends there. */
static wg_status read_frame(struct segment *segment, struct wg_frame *ret_frame) {
    for (uint32_t bytes = PIECE_BYTES; segment->at < segment->size;) {
        uint64_t skipped = segment->at - segment->piece_at;
        if (segment->piece.buf != NULL && skipped < segment->piece.len) {
            struct wg_bytes rest = {segment->piece.ptr + skipped,
                                    segment->piece.len - (uint32_t)skipped};
            wg_status status = wg_frame_decode(rest, true, ret_frame);
            bool cut_off = status == WG_TRUNCATED && segment->at + rest.len < segment->size;
            if (!cut_off || bytes > LARGEST_FRAME) {
                return status == WG_TRUNCATED ? WG_CORRUPT : status;
            }
            bytes = skipped == 0 ? bytes * 2 : bytes;
        }
        wg_status status = view(segment, bytes);
        if (status != WG_OK) {
            return status;
        }
    }
    return WG_NOT_FOUND;
}

/* Nothing behind segment->at may ever be taken for an entry, and no hint may name one. */
static wg_status end_here(struct segment *segment) {
    struct wg_env *env = segment->env;
    wg_status status = env->disk_ops->resize(env->disk, segment->file, segment->at);
    if (status == WG_OK) {
        status = env->disk_ops->resize(env->disk, segment->file, segment->size);
    }
    if (status == WG_OK && segment->head_bytes == WG_SEGMENT_DESCRIPTOR_BYTES) {
        struct wg_segment_descriptor descriptor = segment->descriptor;
        descriptor.last_index = 0;
        descriptor.last_position = 0;
        struct wg_buf *head = wg_buf_new(env, WG_SEGMENT_DESCRIPTOR_BYTES);
        wg_segment_descriptor_encode(&descriptor, head->bytes);
        status = env->disk_ops->write(env->disk, segment->file, 0, head, 0, head->len);
        wg_buf_unref(head);
    }
    return status == WG_OK ? env->disk_ops->sync(env->disk, segment->file) : status;
}

/* Reads the segment's frames, whose first must follow cut->last, up to the one at `position`.
 * NOT_FOUND: it is not in this segment. */
static wg_status seek(struct segment *segment, wg_position position, struct wg_log_cut *cut) {
    for (;;) {
        struct wg_frame frame;
        wg_status status = read_frame(segment, &frame);
        if (status != WG_OK) {
            return status;
        }
        if (frame.index != cut->last + 1) {
            return WG_CORRUPT;
        }
        cut->last = frame.index;
        segment->at += frame.total;
        if (frame.highest >= position) {
            return frame.lowest == position && frame.highest == position ? WG_OK : WG_INVALID;
        }
    }
}

wg_status wg_log_cut(struct wg_env *env, const char *const *segments, uint32_t count,
                     wg_position position, struct wg_log_cut *ret_cut) {
    struct wg_log_cut cut = {0, 0};
    wg_status status = WG_NOT_FOUND;
    uint32_t i = 0;
    for (; i < count && status == WG_NOT_FOUND; i++) {
        struct segment segment;
        status = open_segment(env, segments[i], &segment);
        if (status != WG_OK) {
            return status;
        }
        if (i == 0) {
            cut.first = segment.descriptor.index;
            cut.last = cut.first - 1;
        }
        status = seek(&segment, position, &cut);
        if (status == WG_OK) {
            status = end_here(&segment);
        }
        close_segment(&segment);
    }
    for (; i < count && status == WG_OK; i++) {
        status = env->disk_ops->remove(env->disk, segments[i]);
    }
    if (status == WG_OK) {
        *ret_cut = cut;
    }
    return status;
}
