/* The HTML page of a run directory. It is always made from the files there, so that it is the same
 * whenever it is asked for. */
#ifndef SIM_CLI_REPORT_PAGE_H
#define SIM_CLI_REPORT_PAGE_H

#include "reports/report.h"

/* Matches the pages of selected runs, which lie beside the sweep's WG_PAGE_FILE. */
#define CLI_SELECTION_PAGES "report-*.html"
#define CLI_CARD_FILE "card.html"
#define CLI_CARD_SUMMARY_FILE "card-summary.txt"

struct cli_page_request {
    const char *run; /* a run directory, a file of results, or the folder of a report card */
    /* To compare with, the oldest first; without any, those that the run directory names. */
    const char *const *earlier;
    uint32_t earlier_count;
    const char *scenario; /* only this one; NULL = all */
    const uint64_t *seed; /* likewise */
    const char *out;      /* "-" = stdout; NULL = beside the results */
    bool says_where;      /* on stdout; without `out`, a browser may open it too */
};

/* An exit code, after a message unless it is CLI_OK. */
int cli_page_write(const struct cli_page_request *request);
/* The folder in CLI_OUT_FOLDER with the newest results or report card, to be freed; or NULL. */
char *cli_page_last_run(void);
/* Puts a finished page where it was asked for; likewise. */
int cli_page_put(const char *path, const char *text, size_t len);
/* In a run directory that is named by its time: notes which neighbours ran its scenarios last. */
void cli_page_note_earlier(const struct wg_report *report);
/* Writes WG_PAGE_FILE if a run is red; else removes that of an earlier sweep. False if it fails. */
bool cli_page_of_sweep(const struct wg_report *report);

#endif
