/* The times of faults and steps that a run's seed chose. This is `moments` in results. */
#ifndef WG_REPORTS_MOMENT_H
#define WG_REPORTS_MOMENT_H

#include "reports/phrase.h"
#include "reports/result.h"

struct json_t;

/* The periodic events on whose timing a figure can depend. */
enum wg_timer { WG_TIMER_BACKUP, WG_TIMER_BURST, WG_TIMER_DISTRIBUTION, WG_TIMERS };

struct wg_moment {
    char *name; /* of the fault or step */
    int64_t at_ns, earliest_ns, latest_ns;
    /* Until the next backup, and since the last of the others. 0 = unknown. */
    int64_t distance_ns[WG_TIMERS];
};

/* Copies the name. */
void wg_moment_add(struct wg_run_result *run, const char *name, int64_t at_ns, int64_t earliest_ns,
                   int64_t latest_ns);
void wg_moments_free(struct wg_run_result *run);
/* A new reference; NULL if the run has none. */
struct json_t *wg_moments_to_json(const struct wg_run_result *run);

/* "44.8 s", or "470 s": in seconds, which `at` accepts and which can be compared with a period. */
struct wg_phrase wg_moment_time(int64_t ns);
/* "broker.kill at 44.8 s and sink.down at 97 s" */
struct wg_phrase wg_moments_phrase(const struct wg_run_result *run);
/* "14 s before the next backup": the first moment, relative to the timer that the figure follows.
 * May be empty. */
struct wg_phrase wg_relative_moment(const struct wg_run_result *run, const char *figure);
/* The last two together. */
struct wg_phrase wg_worst_moments_phrase(const struct wg_run_result *run, const char *figure);
/* "broker.kill between 30 s and 90 s" */
struct wg_phrase wg_moment_ranges_phrase(const struct wg_run_result *run);

#endif
