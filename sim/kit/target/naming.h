/* The name by which a summary calls the exporter, and lists of names that fit on a line. */
#ifndef SIM_KIT_SUMMARY_NAMING_H
#define SIM_KIT_SUMMARY_NAMING_H

#include "reports/overview/overview.h"
#include "sim/kit/target/target.h"

struct kit_naming {
    const char *id; /* in scenarios, and so in the messages of a run */
    char name[128]; /* the simple name of its class, its file or type, or else the ID */
    char package[256]; /* of its tests in JUnit: that name, but a scenario's in place of the ID */
    bool is_scenario; /* it is declared in one, so its options are keys */
};

struct kit_naming kit_naming_of(const struct kit_target_words *given,
                                const struct kit_target *target);
/* A copy of a run's message with the name in place of the ID. To be freed. */
char *kit_with_name(const struct kit_naming *naming, const char *text);

/* Adds a row with `before`, the names, which are separated by ", ", and `after`. Without --verbose,
 * the names that do not fit on the line are only counted. */
struct wg_overview_row *kit_add_list(struct wg_overview *overview, enum wg_row_kind kind,
                                     const char *label, const char *before, const char *names,
                                     const char *after);
/* Sets how the user can see the rows that are left out. */
void kit_set_verbose_hint(struct wg_overview *overview);

#endif
