/* Counts the failures that a checker has excused. */
#ifndef TESTS_UNIT_JUDGES_EXCUSED_H
#define TESTS_UNIT_JUDGES_EXCUSED_H

#include "sim/judges/judge.h"

#include <string.h>

static inline uint64_t count_excused(const struct sim_judges *judges, const char *invariant) {
    uint64_t count = 0;
    const struct sim_not_checked *entry;
    for (uint32_t i = 0; (entry = sim_judges_not_checked_at(judges, i)) != NULL; i++) {
        count += entry->excused && strcmp(entry->check, invariant) == 0 ? entry->count : 0;
    }
    return count;
}

#endif
