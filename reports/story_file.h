/* The story of a run in its folder: as JSON for pages, and its last moments as plain text. */
#ifndef WG_REPORTS_STORY_FILE_H
#define WG_REPORTS_STORY_FILE_H

#include "reports/result.h"

#define WG_STORY_FILE "story.json"
#define WG_MOMENTS_FILE "last-moments.txt"

struct json_t;

/* An object that says whose story it is; a new reference. */
struct json_t *wg_story_new(const struct wg_run_result *run);
/* A run directory that is used again may hold the story of another run with the same seed. */
bool wg_story_is_of(const struct json_t *story, const struct wg_run_result *run);
/* `about`: "record" or "cluster". It goes behind all that are not later. */
void wg_story_add_moment(struct json_t *story, int64_t at_ns, const char *about, const char *text);
/* Ends the moments with what the exporter logged and with the violation, if there is one, and
 * writes the files. Complains on stderr. */
bool wg_story_write(struct json_t *story, const struct wg_run_result *run, const char *folder);

#endif
