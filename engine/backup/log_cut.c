/* Frames are read a piece at a time, so that a log of any size takes little memory. */
#include "backup/log_cut.h"

#include "waggle/base/paths.h"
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
    struct wg_log_cut cut = {0};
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
        cut.segment = segment.descriptor.id;
        cut.end = segment.at;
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

/* --- appending a later backup ----------------------------------------------------------------- */

struct extension {
    const char *folder;
    struct segment last; /* open */
    struct wg_log_cut *cut;
};

static struct wg_path path_of(struct wg_env *env, const char *folder, uint64_t id) {
    struct wg_path path = wg_path_join(env, folder, "/raft-");
    wg_path_add_number(env, &path, id);
    wg_path_add(env, &path, ".log");
    return path;
}

static wg_status roll_over(struct extension *x) {
    struct wg_env *env = x->last.env;
    struct wg_segment_descriptor descriptor = {.id = x->cut->segment + 1,
                                               .index = x->cut->last + 1,
                                               .max_bytes = x->last.descriptor.max_bytes};
    struct wg_path path = path_of(env, x->folder, descriptor.id);
    wg_file file;
    wg_status status = env->disk_ops->sync(env->disk, x->last.file);
    if (status == WG_OK) {
        status = env->disk_ops->open(env->disk, path.text, true, &file);
    }
    if (status != WG_OK) {
        return status;
    }
    close_segment(&x->last);
    x->last = (struct segment){.env = env,
                               .file = file,
                               .size = descriptor.max_bytes,
                               .head_bytes = WG_SEGMENT_DESCRIPTOR_BYTES,
                               .descriptor = descriptor};
    x->cut->segment = descriptor.id;
    x->cut->end = WG_SEGMENT_DESCRIPTOR_BYTES;
    return end_here(&x->last); /* fills it with zeros and writes the descriptor */
}

/* `frame` was just read from `source`. */
static wg_status append(struct extension *x, const struct segment *source,
                        const struct wg_frame *frame) {
    struct wg_env *env = source->env;
    const uint8_t *bytes = source->piece.ptr + (source->at - source->piece_at);
    bool fits = x->cut->end + frame->total <= x->last.descriptor.max_bytes;
    wg_status status = fits ? WG_OK : roll_over(x);
    if (status == WG_OK) {
        status = env->disk_ops->write(env->disk, x->last.file, x->cut->end, source->piece.buf,
                                      (uint32_t)(bytes - source->piece.buf->bytes), frame->total);
    }
    x->cut->last = frame->index;
    x->cut->end += frame->total;
    return status;
}

/* NOT_FOUND: `position` is not in this segment. */
static wg_status append_segment(struct extension *x, struct segment *source, wg_position position) {
    struct wg_frame frame;
    wg_status status;
    while ((status = read_frame(source, &frame)) == WG_OK) {
        if (frame.index > x->cut->last + 1) {
            return WG_GAP;
        }
        if (frame.highest > position) {
            return WG_INVALID;
        }
        status = frame.index > x->cut->last ? append(x, source, &frame) : WG_OK;
        if (status != WG_OK || frame.highest == position) {
            break;
        }
        source->at += frame.total;
    }
    return status;
}

wg_status wg_log_extend(struct wg_env *env, const char *folder, const char *const *segments,
                        uint32_t count, wg_position position, struct wg_log_cut *cut) {
    struct extension x = {.folder = folder, .cut = cut};
    struct wg_path path = path_of(env, folder, cut->segment);
    wg_status status = open_segment(env, path.text, &x.last);
    if (status != WG_OK) {
        return status;
    }
    status = WG_NOT_FOUND;
    for (uint32_t i = 0; i < count && status == WG_NOT_FOUND; i++) {
        struct segment source;
        status = open_segment(env, segments[i], &source);
        if (status == WG_OK) {
            status = append_segment(&x, &source, position);
            close_segment(&source);
        }
    }
    if (status == WG_OK) {
        status = env->disk_ops->sync(env->disk, x.last.file);
    }
    close_segment(&x.last);
    return status;
}
