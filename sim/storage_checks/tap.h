/* Reads output in the Test Anything Protocol (https://testanything.org) by its structure: plans,
 * subtests, directives and diagnostics. It may come from several programs, one after another. */
#ifndef SIM_STORAGE_CHECKS_TAP_H
#define SIM_STORAGE_CHECKS_TAP_H

#include "sim/base/text.h"

struct sim_tap_failure {
    text_view name, after; /* `after` is the rest of the output, which begins with its comments */
};

struct sim_tap {
    bool is_tap;     /* a line "ok" alone does not show that */
    uint64_t passed; /* tests that were not skipped; one with subtests counts as those */
    struct sim_tap_failure *failures; /* without those in a TODO or SKIP; to be freed */
    size_t failure_count;
    const char *problem; /* why the output is incomplete or contradicts itself, or NULL */
};

/* The result borrows from `output`. */
struct sim_tap sim_tap_read(text_view output);

#endif
