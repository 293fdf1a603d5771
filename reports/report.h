/* What a command did, rendered for people and for machines. Writers only read. */
#ifndef WG_REPORTS_REPORT_H
#define WG_REPORTS_REPORT_H

#include "reports/phrase.h"
#include "reports/verdict/reached.h"
#include "reports/verdict/unmet.h"

#include <stdio.h>

/* In the run directory, if a run is red. */
#define WG_PAGE_FILE "report.html"

struct wg_report {
    const char *version;  /* of waggle */
    const char *program;  /* how the command was called, for lines to paste */
    const struct wg_run_result *runs;
    uint32_t run_count;
    const char *started;  /* UTC, for `timing` */
    int64_t wall_ns;      /* of all together */
    uint32_t jobs;
    const char *run_dir;  /* NULL = none */
    const char *stopped_by; /* why runs were skipped; NULL = unknown */
    const char *trouble;    /* what Waggle itself could not do; NULL = nothing */
    bool is_replay, is_shard;
    uint32_t waived_kinds; /* of notices that are no gaps: a bit for each, as --allow sets them */
    struct wg_unmet unmet;
    const struct wg_reached *reached; /* by all together; NULL = not told */
    bool shows_reached;               /* the terminal report counts it */
    bool list_unreached;              /* the terminal report names what no run reached */
    bool lists_limits;                /* and all that was tolerated, not checked or excused */
    /* Whether the terminal report shows what was excused for that invariant; NULL = for all. */
    bool (*shows_excused)(const char *invariant);
    /* For annotations: a file's path in its repository, to be freed. Either may be NULL. */
    char *(*locate)(const char *path);
    const struct json_t *variation; /* the plan of --vary (compare/variation.h), or NULL */
    /* For the runs of one scenario: those with other settings that they are compared with. */
    const struct wg_run_result *alternatives;
    uint32_t alternative_count;
};

struct wg_report_totals {
    uint32_t passed, failed, errors, skipped;
};

struct wg_report_totals wg_report_count(const struct wg_report *report);
/* The report about the scenario whose first run is `first`. Variants are its alternatives. */
struct wg_report wg_report_part(const struct wg_report *report, uint32_t first);

/* The object of results.json. Without timing, it also lacks the causes of why.h, and is a pure
 * function of scenarios and seeds. */
void wg_report_json(const struct wg_report *report, bool with_timing, FILE *out);
/* Only the timing, as an object of its own. */
void wg_report_timing(const struct wg_report *report, FILE *out);
/* One run per line. */
void wg_report_ndjson(const struct wg_report *report, FILE *out);
void wg_report_junit(const struct wg_report *report, FILE *out);
/* The summary as Markdown, for pull requests and wikis. */
void wg_report_markdown(const struct wg_report *report, FILE *out);
/* Annotations of GitHub's workflow commands, at most ten: one per failure. */
void wg_report_github(const struct wg_report *report, FILE *out);
/* "3 passed, 0 failed, 0 skipped" */
struct wg_phrase wg_closing_line(const struct wg_report *report);
/* The summary and the closing line; with --verbose, also a table and all details. */
void wg_report_human(const struct wg_report *report, FILE *out);
/* The summary of the only run; with --verbose, also everything that is known about it. */
void wg_report_replay(const struct wg_report *report, FILE *out);

#endif
