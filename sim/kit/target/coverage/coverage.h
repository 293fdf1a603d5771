/* Which of the exporter's own code the runs of a report card have reached. */
#ifndef SIM_KIT_COVERAGE_COVERAGE_H
#define SIM_KIT_COVERAGE_COVERAGE_H

#include "reports/overview/overview.h"
#include "sim/base/text.h"
#include "sim/kit/target/coverage/lcov.h"
#include "sim/kit/target/target.h"

#include <jansson.h>
#include <stdio.h>

/* All-zero: it is not measured. */
struct kit_coverage {
    bool is_wanted;
    char *scratch; /* the folder in which exporters record, while they run */
    char *problem; /* why there are no figures, or NULL */
    struct kit_lcov lines;
    json_t *handlers;   /* objects with file, line, catches and caught; NULL in C */
    json_t *unmeasured; /* names of classes, or NULL */
};

/* measure.c. Start before any process of the exporter does. `own_code`: packages or paths with
 * commas between them, or NULL. Returns an exit code. */
int kit_coverage_start(struct kit_coverage *coverage, const struct kit_target *target,
                       const char *own_code);
/* Evaluates what was recorded, and writes the files for other tools to `folder`. */
void kit_coverage_finish(struct kit_coverage *coverage, const struct kit_target *target,
                         const char *folder);
void kit_coverage_done(struct kit_coverage *coverage);

/* summary.c */
size_t kit_coverage_unreached_handlers(const struct kit_coverage *coverage);
/* Appends their places, such as "Store.java:59, Store.java:71". */
void kit_coverage_list_unreached(const struct kit_coverage *coverage, struct text *out);
/* Without the current folder in front. */
const char *kit_coverage_short_path(const char *path);
void kit_coverage_add_details(struct wg_overview *overview, const struct kit_coverage *coverage);
/* NULL unless it was wanted. */
json_t *kit_coverage_json(const struct kit_coverage *coverage);

/* stored.c: for the shards of a card. `add` returns false if `stored` is damaged. */
json_t *kit_coverage_store(const struct kit_coverage *coverage);
bool kit_coverage_add(struct kit_coverage *coverage, const json_t *stored);

/* source_html.c */
void kit_coverage_html(const struct kit_coverage *coverage, FILE *out);

/* The files of exporters/python-coverage. */
struct kit_coverage_tool {
    const char *language, *name, *text;
};
extern const struct kit_coverage_tool kit_coverage_tools[];
extern const size_t kit_coverage_tool_count;

#endif
