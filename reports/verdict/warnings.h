/* Dangers that a run has come across, whether or not they did harm with its seed. This is
 * `warnings` in results. Those about the speed of exporters are gaps only beside a limit
 * (limit_notices.h). */
#ifndef WG_REPORTS_WARNINGS_H
#define WG_REPORTS_WARNINGS_H

#include "reports/result.h"
#include "reports/verdict/notices.h"

struct wg_warning {
    char *kind;    /* the name of its doubt, or one that another version wrote */
    char *subject; /* "step 1", or the name of a quirk, exporter or service */
    char *message;
    bool is_passed_over; /* a known defect that is off, although the scenario does not say so */
};

/* Copies the strings, unless it has a warning with that kind and subject. */
struct wg_warning *wg_warnings_add(struct wg_warnings *warnings, enum wg_doubt kind,
                                   const char *subject, const char *message);
/* NULL if there is none. */
struct wg_warning *wg_warning_find(const struct wg_warnings *warnings, enum wg_doubt kind,
                                   const char *subject);
void wg_warnings_done(struct wg_warnings *warnings);
/* DOUBT_OTHER_WARNING if its kind is unknown. */
enum wg_doubt wg_warning_kind(const struct wg_warning *warning);
/* Its kind, or the harmless doubt that replaces it in these runs of a scenario. */
enum wg_doubt wg_warning_weigh(const struct wg_warning *warning, const struct wg_run_result *runs,
                               uint32_t count);

#endif
