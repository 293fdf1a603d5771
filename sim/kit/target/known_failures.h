/* Failures that the user accepts: `CASES FAILURES [TEXT] because REASON`. */
#ifndef SIM_KIT_KNOWN_FAILURES_H
#define SIM_KIT_KNOWN_FAILURES_H

#include "reports/result.h"

#include <jansson.h>

struct kit_known_failure {
    char *entry; /* all before `because` */
    char *cases, *failures, *text, *reason;
    json_t *messages; /* the first that it has accepted, by the name of the case */
    bool was_tested;  /* all its cases have run without another failure */
};

/* All-zero is empty. */
struct kit_known_failures {
    struct kit_known_failure *items;
    size_t count;
    const char *only_case; /* to which all runs belong; NULL = their names tell */
};

/* false: it does not have that form. */
bool kit_known_add(struct kit_known_failures *known, const char *given);
void kit_known_done(struct kit_known_failures *known);

bool kit_known_covers(const struct kit_known_failure *entry, const char *case_name);
/* Whether a list with commas, such as `cases` or `failures`, has the item. */
bool kit_has_item(const char *list, const char *item);
/* Whether it stands for the violations beyond the listed ones. */
bool kit_is_unlisted(const struct wg_result_violation *violation);
/* The `CASES FAILURES [TEXT]` that would accept this run's failure. To be freed. */
char *kit_known_entry_for(const char *case_name, const struct wg_run_result *run);

/* Whether it has occurred, as a sentence. To be freed. */
char *kit_known_describe(const struct kit_known_failure *entry);
/* NULL if there are none. */
json_t *kit_known_json(const struct kit_known_failures *known);

#endif
