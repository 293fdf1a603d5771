/* Dangers that a run has come across, whether or not they did harm with its seed. This is
 * `warnings` in results. They change a verdict only with --fail-on-warning. */
#ifndef WG_REPORTS_WARNINGS_H
#define WG_REPORTS_WARNINGS_H

#include "reports/result.h"

struct json_t;

#define WG_WARNING_UNSAFE_REMOVAL "unsafe-removal"
#define WG_WARNING_KNOWN_DEFECT "known-defect"
#define WG_WARNING_LATE_FAULTS "late-faults"

struct wg_warning {
    char *kind;
    char *subject; /* "step 1", or the name of a quirk */
    char *message;
};

/* Copies the strings, unless it has a warning with that kind and subject. */
void wg_warnings_add(struct wg_warnings *warnings, const char *kind, const char *subject,
                     const char *message);
void wg_warnings_done(struct wg_warnings *warnings);
/* Whether it concerns the brokers, faults or steps, and not an exporter or its set-up. */
bool wg_warning_is_about_cluster(const struct wg_warning *warning);

/* A new reference. */
struct json_t *wg_warnings_to_json(const struct wg_warnings *warnings);
struct wg_warnings wg_warnings_from_json(const struct json_t *list);

#endif
