/* Dangers that a run has come across, whether or not they did harm with its seed. This is
 * `warnings` in results. They never change a verdict. */
#ifndef WG_REPORTS_WARNINGS_H
#define WG_REPORTS_WARNINGS_H

#include "reports/overview.h"
#include "reports/result.h"

#define WG_WARNING_UNSAFE_REMOVAL "unsafe-removal"
#define WG_WARNING_KNOWN_DEFECT "known-defect"

struct wg_warning {
    char *kind;
    char *subject; /* "step 1", or the name of a quirk */
    char *message;
};

/* Copies the strings, unless it has a warning with that kind and subject. */
void wg_warnings_add(struct wg_warnings *warnings, const char *kind, const char *subject,
                     const char *message);
void wg_warnings_done(struct wg_warnings *warnings);

/* Both give each warning of the runs once, with the scenario's name if there are several. They
 * leave out sweeps in which each seed has drawn its own scenario. Lines are not escaped. */
void wg_warning_lines(const struct wg_run_result *runs, uint32_t count,
                      void (*put)(const char *line, FILE *out), FILE *out);
void wg_add_warning_rows(struct wg_overview *overview, const struct wg_run_result *runs,
                         uint32_t count);

/* A new reference. */
struct json_t *wg_warnings_to_json(const struct wg_warnings *warnings);
struct wg_warnings wg_warnings_from_json(const struct json_t *list);

#endif
