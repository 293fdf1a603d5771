/* Reads the segment files of a journal without changing them: every sound entry in order, every
 * place where something is wrong, and what recovery (journal_recover.c) would keep. Also reads
 * Zeebe's own files. */
#ifndef WG_JOURNAL_JOURNAL_VERIFY_H
#define WG_JOURNAL_JOURNAL_VERIFY_H

#include "waggle/codec/frame.h"

/* A frame is the most that is held in memory. This is the size of Zeebe's usual segment. */
#define WG_VERIFY_FRAME_MAX (128u << 20)
#define WG_VERIFY_FRAME_TOO_LARGE "an entry is larger than 128 MiB, and was not read"

/* A frame whose checksum is right. */
struct wg_verify_entry {
    uint32_t file;
    uint64_t offset;
    struct wg_frame frame;
    struct wg_bytes bytes; /* the whole frame */
};

/* Something wrong. `offset` is the first byte that may be bad: where bytes do not match their
 * checksum, that is the checksum's own. */
struct wg_verify_finding {
    uint32_t file;
    uint64_t offset;
    const char *what;
    bool ends_file; /* recovery reads no further in this file, or drops it */
};

struct wg_verify_source {
    void *ctx;
    uint32_t files; /* segment files, in order of the numbers in their names */
    /* `len` bytes at `offset`, or fewer if the file ends; valid until the next call. Files are read
     * in order, each from its start, and without going back or leaving a gap. */
    struct wg_bytes (*content)(void *ctx, uint32_t file, uint64_t offset, uint32_t len);
    /* Either may be NULL. Entries are told as they are read: those of a segment that fails, too. */
    void (*entry)(void *ctx, const struct wg_verify_entry *entry);
    void (*finding)(void *ctx, const struct wg_verify_finding *finding);
};

/* What recovery keeps: indexes first to last (none: 1 to 0) in files 0 to files - 1, the last of
 * them up to offset `end`. `refused`: it would not open the journal, because an entry that was
 * promised (at or below last_flushed) is not among them. */
struct wg_verify_result {
    wg_index first, last;
    uint32_t files;
    uint64_t end;
    bool refused;
    uint64_t entries, records;
    uint32_t findings;
    bool is_unread; /* a frame with a right checksum is too large, so the rest means nothing */
};

/* `content` for a file that is in memory. */
static inline struct wg_bytes wg_verify_part(struct wg_bytes file, uint64_t offset, uint32_t len) {
    if (offset >= file.len) {
        return wg_bytes_of(NULL, 0);
    }
    return wg_bytes_of(file.ptr + offset, file.len - offset < len ? file.len - offset : len);
}

void wg_journal_verify(const struct wg_verify_source *source, wg_index last_flushed,
                       struct wg_verify_result *ret_result);

#endif
