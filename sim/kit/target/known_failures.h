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
/* Marks the accepted violations as tolerated, and passes the run if it has no others. */
void kit_known_accept(const void *known_failures, struct wg_run_result *run);
/* The same for the violations that `baseline` has too. */
void kit_known_accept_like(const struct wg_run_result *baseline, struct wg_run_result *run);
/* The `CASES FAILURES [TEXT]` that would accept this run's failure. To be freed. */
char *kit_known_entry_for(const char *case_name, const struct wg_run_result *run);

/* Whether it has occurred, as a sentence. To be freed. */
char *kit_known_describe(const struct kit_known_failure *entry);
/* NULL if there are none. */
json_t *kit_known_json(const struct kit_known_failures *known);

#endif
