/* Reads which lines ran from an LCOV tracefile, which the tools of all languages write. */
#ifndef SIM_KIT_COVERAGE_LCOV_H
#define SIM_KIT_COVERAGE_LCOV_H

#include "sim/base/text.h"

#include <stdint.h>

#define KIT_LCOV_LINE_MAX 1000000 /* later lines of a file are left out */

enum { KIT_LINE_HAS_CODE = 1, KIT_LINE_RAN = 2, KIT_LINE_MISSES_BRANCH = 4 };

struct kit_lcov_file {
    char *path;
    struct text lines; /* KIT_LINE_ bits, by the line's number */
};

/* All-zero is empty. */
struct kit_lcov {
    struct kit_lcov_file *files;
    size_t count, capacity;
};

struct kit_line_totals {
    uint32_t all, unreached;
};

/* Ignores what it does not understand. */
void kit_lcov_read(struct kit_lcov *lcov, text_view tracefile);
/* Adds another measurement of a file, which has each line's bits as a digit. A line then misses a
 * branch unless one measurement has taken them all. */
void kit_lcov_add(struct kit_lcov *lcov, const char *path, const char *digits);
uint32_t kit_lcov_line(const struct kit_lcov_file *file, size_t number);
struct kit_line_totals kit_lcov_totals(const struct kit_lcov_file *files, size_t count);
void kit_lcov_done(struct kit_lcov *lcov);

#endif
