/* Why an invariant failed and what the failure is about, as data. Grouping, advice, shrinking and
 * reports use only this, so the message of a violation can be reworded freely. */
#ifndef SIM_JUDGES_REASON_H
#define SIM_JUDGES_REASON_H

#include "waggle/record.h"

/* Of liveness and export-at-least-once, if the blame is the configuration's for that reason. */
#define SIM_REASON_DISKS_FULL "disks-full"

/* Where a sink is wrong. Empty or 0 = unknown. */
#define SIM_PLACE_BYTES 80
struct sim_place {
    char table[SIM_PLACE_BYTES], key[SIM_PLACE_BYTES], column[SIM_PLACE_BYTES];
    char example[SIM_PLACE_BYTES]; /* the first of the `rows` */
    char field[SIM_PLACE_BYTES];   /* of the record, which the column should copy */
    char role[SIM_PLACE_BYTES + 16]; /* TABLE=ROLE, if another role would explain the failure */
    uint32_t rows;                 /* if they are all missing or all extra */
};

struct sim_reason {
    const char *id;       /* a literal in kebab case, unique within its invariant; never renamed */
    wg_position position; /* of the record; 0 or less = none */
    wg_index index;       /* of the log entry; 0 = none */
    uint32_t line;        /* in the scenario file; 0 = none */
    uint32_t count;       /* of the unlisted violations that this one summarises; 0 = none */
    bool has_record_type; /* if not, the type of a committed record is looked up by its position */
    uint8_t record_type;  /* enum wg_record_type */
    const struct judge_context *context; /* only while it is being reported; may be NULL */
};

static inline struct sim_reason sim_reason(const char *id) { return (struct sim_reason){.id = id}; }

static inline struct sim_reason sim_reason_position(const char *id, wg_position position) {
    return (struct sim_reason){.id = id, .position = position};
}

static inline struct sim_reason sim_reason_record(const char *id, wg_position position,
                                                  uint8_t record_type) {
    return (struct sim_reason){
        .id = id, .position = position, .has_record_type = true, .record_type = record_type};
}

static inline struct sim_reason sim_reason_entry(const char *id, wg_index index) {
    return (struct sim_reason){.id = id, .index = index};
}

#endif
