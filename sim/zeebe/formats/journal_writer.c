/* See journal_writer.h. The layout is that of engine/journal/segment.c: a descriptor, frames,
 * zeros up to the segment's size. */
#include "sim/zeebe/formats/journal_writer.h"

#include "sim/base/exit_codes.h"
#include "sim/os/file_disk.h"
#include "waggle/codec/frame.h"
#include "waggle/seams/meta_store.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 };

/* The name of a segment under way, or its last one. */
static bool path_of(const struct cli_journal_writer *w, bool complete, uint64_t id,
                    char path[PATH_BYTES]) {
    return snprintf(path, PATH_BYTES, "%s/%s%" PRIu64 "%s", w->dir, complete ? "raft-" : "import-",
                    id, complete ? ".log" : ".part") < PATH_BYTES;
}

static bool complain(const struct cli_journal_writer *w) {
    cli_usage_error("%s: %s", w->dir, strerror(errno));
    return false;
}

bool cli_journal_begin(struct cli_journal_writer *w, const char *dir, uint32_t segment_bytes) {
    *w = (struct cli_journal_writer){.dir = dir,
                                     .segment_bytes = segment_bytes,
                                     .last_position = WG_POSITION_NONE};
    w->made_dir = mkdir(dir, 0777) == 0;
    if (!w->made_dir && errno != EEXIST) {
        return complain(w);
    }
    char path[PATH_BYTES];
    /* Parts of an import that was killed. */
    for (uint64_t id = 1; path_of(w, false, id, path) && unlink(path) == 0; id++) {
    }
    return true;
}

/* The rest of the segment is zeros. */
static bool end_segment(struct cli_journal_writer *w) {
    bool good = fflush(w->file) == 0 && ftruncate(fileno(w->file), w->segment_bytes) == 0;
    good = fclose(w->file) == 0 && good;
    w->file = NULL;
    return good;
}

static bool next_segment(struct cli_journal_writer *w, wg_index index) {
    char path[PATH_BYTES];
    uint8_t bytes[WG_SEGMENT_DESCRIPTOR_BYTES];
    if (w->file != NULL && !end_segment(w)) {
        return false;
    }
    w->id++;
    w->used = sizeof bytes;
    w->file = path_of(w, false, w->id, path) ? fopen(path, "wb") : NULL;
    struct wg_segment_descriptor descriptor = {
        .id = w->id, .index = index, .max_bytes = w->segment_bytes};
    wg_segment_descriptor_encode(&descriptor, bytes);
    return w->file != NULL && fwrite(bytes, 1, sizeof bytes, w->file) == sizeof bytes;
}

const char *cli_journal_add(struct cli_journal_writer *w, wg_index index, wg_position lowest,
                            const struct wg_buf *frame) {
    if (w->id > 0 && index != w->last + 1) {
        return "its index must follow that of the previous entry";
    }
    if (lowest != WG_POSITION_NONE && lowest <= w->last_position) {
        return "its positions must be higher than the previous ones";
    }
    if (frame->len > w->segment_bytes - WG_SEGMENT_DESCRIPTOR_BYTES) {
        return "it is larger than a segment (--segment-bytes)";
    }
    if (w->id == 0 || w->used + frame->len > w->segment_bytes) {
        if (!next_segment(w, index)) {
            return strerror(errno);
        }
    }
    if (fwrite(frame->bytes, 1, frame->len, w->file) != frame->len) {
        return strerror(errno);
    }
    w->used += frame->len;
    w->first = w->first == 0 ? index : w->first;
    w->last = index;
    w->last_position = lowest == WG_POSITION_NONE ? w->last_position : lowest;
    return NULL;
}

static bool sync_path(const char *path) {
    int file = open(path, O_RDONLY | O_CLOEXEC);
    bool good = file >= 0 && fsync(file) == 0;
    if (file >= 0) {
        close(file);
    }
    return good;
}

/* As a broker's: what is flushed is promised. */
static bool store_meta(const struct cli_journal_writer *w, struct wg_env *env) {
    struct wg_meta meta;
    struct wg_meta_store *store = NULL;
    if (!cli_file_disk_open(env, w->dir)) {
        return false;
    }
    wg_status status = wg_meta_open(env, "journal", 0, &store, &meta);
    if (status == WG_OK) {
        meta = (struct wg_meta){.term = 1, .voted_for = WG_NODE_NONE, .last_flushed = w->last};
        status = wg_meta_store(store, &meta);
        wg_meta_close(store);
    }
    cli_file_disk_close(env);
    if (status != WG_OK) {
        cli_usage_error("%s: %s", w->dir, wg_status_text(status));
    }
    return status == WG_OK;
}

bool cli_journal_finish(struct cli_journal_writer *w, struct wg_env *env) {
    char part[PATH_BYTES];
    char path[PATH_BYTES];
    bool good = w->file == NULL || end_segment(w);
    for (uint64_t id = 1; good && id <= w->id; id++) {
        good = path_of(w, false, id, part) && sync_path(part);
    }
    if (!good) {
        return complain(w);
    }
    if (!store_meta(w, env)) {
        return false;
    }
    for (uint64_t id = 1; good && id <= w->id; id++) {
        good = path_of(w, false, id, part) && path_of(w, true, id, path) && rename(part, path) == 0;
    }
    return (good && sync_path(w->dir)) || complain(w);
}

void cli_journal_abandon(struct cli_journal_writer *w) {
    char path[PATH_BYTES];
    if (w->file != NULL) {
        fclose(w->file);
    }
    for (uint64_t id = 1; id <= w->id; id++) {
        if (path_of(w, false, id, path)) {
            (void)unlink(path);
        }
    }
    if (w->made_dir) {
        (void)rmdir(w->dir);
    }
}
