/* The record that a finding is about. Its steps, its page and its `follow` command all use it. */
#ifndef WG_REPORTS_DAMAGED_RECORD_H
#define WG_REPORTS_DAMAGED_RECORD_H

#include "reports/result.h"

/* Borrows from the run. */
struct wg_damaged_record {
    uint32_t partition;
    int64_t position; /* 0 = the violation is about no single record */
    /* The violation whose message names that record, or else the given one. */
    const struct wg_result_violation *violation;
};

/* The first record that was lost, stored twice or wrong; for a stall, the first one that was not
 * acknowledged. It can differ from the record in the violation: an exporter that acknowledges too
 * early usually stores its first records afterwards. `violation` may be NULL. */
struct wg_damaged_record wg_damaged_record(const struct wg_run_result *run,
                                           const struct wg_result_violation *violation);

static inline bool wg_names_record(const struct wg_result_violation *violation,
                                   struct wg_damaged_record record) {
    return violation->partition == record.partition && violation->position == record.position;
}

#endif
