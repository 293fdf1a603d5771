/* A chunk of a snapshot and the request that carries it, which checkers read too. */
#ifndef WAGGLE_SNAPSHOT_MESSAGES_H
#define WAGGLE_SNAPSHOT_MESSAGES_H

#include "waggle/raft_messages.h"

/* Order: index, then processed, then exported (the term is not compared). */
struct wg_snapshot_id {
    wg_index index; /* 0 is possible: nothing may be compacted */
    wg_term term;
    wg_position processed;
    wg_position exported; /* WG_POSITION_MAX = no exporter, 0 = one has nothing acknowledged */
};

/* One piece of a file of the latest snapshot, in the order of sending. */
struct wg_snapshot_chunk {
    struct wg_snapshot_id id;
    uint32_t number;       /* 0.. */
    uint32_t total_files;
    uint32_t snapshot_checksum; /* combined value of the checksum file */
    uint32_t chunk_checksum;
    uint64_t offset;       /* in that file */
    uint64_t file_bytes;
    bool last;             /* the final chunk of the snapshot */
    char file[48];
    struct wg_buf *content; /* referenced; drop with wg_buf_unref */
};

struct raft_install_request {
    struct wg_message base;
    struct raft_request_id id;
    struct wg_snapshot_chunk chunk; /* content is referenced */
};

#endif
