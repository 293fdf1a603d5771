/* The page about one run or a sweep: a pure function of what is given here. */
#ifndef WG_REPORTS_HTML_PAGE_H
#define WG_REPORTS_HTML_PAGE_H

#include "reports/phrase.h"
#include "reports/result.h"
#include "reports/verdict/unmet.h"

#include <stdio.h>

/* Parts that can be done without are begun only while the page is shorter; each is bounded, and
 * so a page stays under 1 MiB. */
#define WG_PAGE_ROOM (450L << 10)

struct json_t;
struct wg_comparison;

/* Sorted by scenario and seed. */
struct wg_runs {
    const struct wg_run_result *all;
    uint32_t count;
};

/* What the folder of a run holds; each NULL if it does not. */
struct wg_run_files {
    struct json_t *story, *timeline; /* the second as a list */
    char *shrunk;
};

/* An earlier sweep, and how the page's own differs from it. */
struct wg_page_comparison {
    const char *name; /* as the user gave it */
    const struct wg_comparison *comparison;
};

struct wg_page {
    const char *version;
    const char *source; /* of the runs, as `waggle report` takes it; NULL = the page's own folder */
    struct wg_runs runs;
    struct wg_runs before;  /* earlier results to compare with; may be none */
    struct json_t *reached; /* as in results.json, or NULL */
    /* What a situation is, or NULL. */
    const char *(*situation)(const char *name);
    /* The page frees them. */
    struct wg_run_files (*files_of)(void *ctx, const struct wg_run_result *run);
    /* A sentence on the cluster and load of the run; empty if they are unknown. */
    struct wg_phrase (*setup_of)(void *ctx, const struct wg_run_result *run);
    void *ctx;
    struct wg_unmet unmet;
    const struct json_t *variation;               /* as in struct wg_report */
    const struct wg_page_comparison *comparisons; /* the newest first */
    uint32_t comparison_count;
};

/* `out` must be able to tell its position. */
void wg_page_write(const struct wg_page *page, FILE *out);

/* The command for the page of a scenario, or of its run with `seed` unless NULL. To be freed. */
char *wg_page_command(const struct wg_page *page, const char *scenario, const uint64_t *seed);
/* Where that command works, as the end of a sentence. */
const char *wg_page_command_place(const struct wg_page *page);

/* Those of one scenario. */
struct wg_runs wg_runs_of(struct wg_runs runs, const char *scenario);
/* The one with the scenario and seed of `like`; NULL if there is none or it was skipped. */
const struct wg_run_result *wg_runs_find(struct wg_runs runs, const struct wg_run_result *like);
/* How many were not skipped. */
uint32_t wg_runs_made(struct wg_runs runs);

#endif
