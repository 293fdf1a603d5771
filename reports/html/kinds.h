/* Failures by kind, now and in the results before. A kind is a rule and who is to blame, in one
 * scenario. A seed counts for every kind that it shows: by its first alone, one hides the others.
 */
#ifndef WG_REPORTS_HTML_KINDS_H
#define WG_REPORTS_HTML_KINDS_H

#include "reports/html/page.h"
#include "reports/phrase.h"

struct wg_kind {
    const struct wg_run_result *run;             /* that shows or showed it; if any, a shrunk one */
    const struct wg_result_violation *violation; /* of that one; NULL = it ended in an error */
    const struct wg_result_violation *worst;     /* furthest from its expectation, or NULL */
    const struct wg_run_result *counted;         /* last */
    uint32_t seeds, seeds_before;
    uint32_t of, of_before; /* seeds of its scenario */
    bool tried_again;       /* a seed that showed it before has run now */
};

/* New ones first, then by the number of seeds. */
struct wg_kinds {
    struct wg_kind *all;
    uint32_t count;
};

struct wg_kinds wg_kinds_of(const struct wg_page *page);
bool wg_kind_is_new(const struct wg_kind *kind);
struct wg_phrase wg_kind_phrase(const struct wg_kind *kind);
/* "exporter search", "engine" */
struct wg_phrase wg_blame_phrase(const struct wg_result_violation *violation);
/* What is new, resolved or rare. */
void wg_kinds_news(const struct wg_page *page, const struct wg_kinds *kinds, FILE *out);

#endif
