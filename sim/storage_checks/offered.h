/* The records that one exporter was offered in a run, as it saw them. */
#ifndef SIM_STORAGE_CHECKS_OFFERED_H
#define SIM_STORAGE_CHECKS_OFFERED_H

#include "sim/base/text.h"
#include "waggle/record.h"

struct sim_offered_record {
    struct wg_record record; /* its bytes follow in the same allocation */
    wg_partition_id partition;
    uint32_t copies; /* in the default sink; counted only for `sink.assert` */
    char *document;  /* the last one that a simulated sink got for it, or NULL */
    size_t document_bytes;
};

/* Sorted by position. */
struct sim_offered_partition {
    struct sim_offered_record **records;
    size_t count, capacity, bytes;
    /* For early_acks.c: the highest position that was offered again after its acknowledgement, and
     * the current instance's acknowledgement at its last export call. 0 = none. */
    wg_position repeated, acknowledged;
};

struct sim_offered {
    struct sim_offered_partition *partitions; /* by partition - 1 */
    uint32_t partition_count;
    bool keeps_all;       /* if not, the oldest records are dropped to bound memory */
    bool has_dropped;
    bool position_reused; /* two different records had one position */
};

/* A selection of these records, sorted by partition and position. */
struct sim_feed {
    const struct sim_offered_record **records;
    size_t count;
};

void sim_offered_init(struct sim_offered *offered, uint32_t partition_count, bool keeps_all);
void sim_offered_done(struct sim_offered *offered);
/* Copies the record unless it was offered before. */
void sim_offered_add(struct sim_offered *offered, wg_partition_id partition,
                     const struct wg_record *record);
/* NULL if there is none; any numbers are allowed. */
struct sim_offered_record *sim_offered_find(const struct sim_offered *offered, int64_t partition,
                                            wg_position position);
/* The record as exporters get it in JSON. Empty if its value is malformed. */
void sim_offered_json(const struct sim_offered_record *offered, struct text *ret_json);

/* The caller frees `records`. */
struct sim_feed sim_feed_of(const struct sim_offered *offered);
uint64_t sim_feed_hash(const struct sim_feed *feed);

#endif
