/* Writes JUnit XML by the schema of Jenkins. Any text may be invalid UTF-8. */
#ifndef WG_REPORTS_JUNIT_H
#define WG_REPORTS_JUNIT_H

#include "reports/result.h"

#include <stdio.h>

struct wg_junit_test {
    const char *class_name, *name;
    enum wg_verdict verdict;
    int64_t wall_ns;
    const char *type;    /* of a failure or an error; nullptr = the name of its element */
    const char *message; /* unless it has passed; may be nullptr */
    const char *text;    /* the content of that element, or the output of a pass; may be nullptr */
};

struct wg_junit_totals {
    uint32_t tests, failures, errors, skipped;
    int64_t wall_ns;
};

void wg_junit_count(struct wg_junit_totals *totals, enum wg_verdict verdict, int64_t wall_ns);

void wg_junit_begin(struct wg_junit_totals totals, FILE *out);
void wg_junit_begin_suite(const char *name, struct wg_junit_totals totals, FILE *out);
void wg_junit_put(struct wg_junit_test test, FILE *out);
/* `output` may be nullptr. */
void wg_junit_end_suite(const char *output, FILE *out);
void wg_junit_end(FILE *out);

#endif
