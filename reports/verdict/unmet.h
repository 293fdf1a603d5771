/* The options that fail a command, even if each of its runs has passed. */
#ifndef WG_REPORTS_UNMET_H
#define WG_REPORTS_UNMET_H

#include "reports/verdict/notices.h"

#define WG_UNMET_KEY "unmet_requirements" /* in results.json */
#define WG_REQUIREMENTS 4

struct wg_requirements {
    bool is_complete;    /* --require-complete */
    bool has_no_warning; /* --fail-on-warning */
};

/* A count is zero unless its option was given. */
struct wg_unmet {
    uint32_t skipped_runs;    /* --require-complete */
    uint32_t other_gaps;      /* likewise: failed steps, idle faults and so on */
    uint32_t warnings;        /* --fail-on-warning */
    uint32_t unreached_items; /* --require-reached, which is not about notices */
    uint32_t never_met;       /* expectations with `seeds: some`; it needs no option */
};

struct wg_unmet_list {
    uint32_t count;
    struct {
        const char *option;
        struct wg_phrase reason;
    } items[WG_REQUIREMENTS];
};

struct wg_unmet wg_unmet_of(const struct wg_notices *notices, struct wg_requirements requirements);
bool wg_is_any_unmet(struct wg_unmet unmet);
/* The notices give the reasons. */
struct wg_unmet_list wg_unmet_list_of(struct wg_unmet unmet, const struct wg_notices *notices);
/* A new object, or NULL if all requirements are met. */
struct json_t *wg_unmet_to_json(struct wg_unmet unmet);
/* Accepts NULL. */
struct wg_unmet wg_unmet_from_json(const struct json_t *object);

#endif
