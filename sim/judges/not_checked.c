/* Counts the checks that checkers had to leave out, so that a pass does not claim them. */
#include "sim/judges/models/models.h"

#include <assert.h>
#include <string.h>

void sim_judges_not_checked(struct sim_judges *judges, const char *check, int32_t exporter,
                            const char *reason, uint64_t count) {
    assert(exporter >= -1 && exporter < (int32_t)judges->exporter_count);
    if (count == 0 || judges->goes_back) { /* the log replayed at a restore was counted before */
        return;
    }
    for (uint32_t i = 0; i < judges->not_checked.count; i++) {
        struct sim_not_checked *entry = judge_deque_at(&judges->not_checked, i);
        if (entry->exporter == exporter && strcmp(entry->check, check) == 0 &&
            strcmp(entry->reason, reason) == 0) {
            entry->count += count;
            return;
        }
    }
    judges->not_checked.elem = sizeof(struct sim_not_checked);
    struct sim_not_checked *entry = judge_deque_push(&judges->not_checked);
    *entry = (struct sim_not_checked){check, exporter, reason, count};
}

const struct sim_not_checked *sim_judges_not_checked_at(const struct sim_judges *judges,
                                                        uint32_t i) {
    return i < judges->not_checked.count ? judge_deque_at(&judges->not_checked, i) : NULL;
}
