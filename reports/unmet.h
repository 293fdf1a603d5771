/* The --require-* options that fail a sweep, even if each of its runs has passed. */
#ifndef WG_REPORTS_UNMET_H
#define WG_REPORTS_UNMET_H

#include "reports/phrase.h"

#define WG_UNMET_KEY "unmet_requirements" /* in results.json */
#define WG_REQUIREMENTS 2

struct json_t;

/* A count is zero unless its option was given. */
struct wg_unmet {
    uint32_t skipped_runs;    /* --require-complete */
    uint32_t unreached_items; /* --require-reached */
};

struct wg_unmet_list {
    uint32_t count;
    struct {
        const char *option;
        struct wg_phrase reason;
    } items[WG_REQUIREMENTS];
};

struct wg_unmet_list wg_unmet_list_of(struct wg_unmet unmet);
/* A new object, or NULL if all requirements are met. */
struct json_t *wg_unmet_to_json(struct wg_unmet unmet);
/* Accepts NULL. */
struct wg_unmet wg_unmet_from_json(const struct json_t *object);

#endif
