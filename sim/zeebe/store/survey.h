/* Sorts the names of a store's objects into those of the known backup layouts and others, so that a
 * store in an unknown layout is not taken for an empty one. */
#ifndef SIM_STORE_SURVEY_H
#define SIM_STORE_SURVEY_H

#include "sim/zeebe/store/store.h"

/* Each string is the first name of its kind, or "". */
struct store_survey {
    bool is_folder; /* set by the caller: the store is no bucket, so a name may be a link */
    bool has_manifests;              /* in a known layout */
    char unknown[STORE_KEY_BYTES];   /* a manifest where ours are, but in another layout */
    char elsewhere[STORE_KEY_BYTES]; /* a manifest in some other folder */
    char foreign[STORE_KEY_BYTES];   /* any object that belongs to no known layout */
};

/* `name` is relative to the base path. */
void store_survey_add(struct store_survey *survey, const char *name);
/* The object that shows that the store has backups in an unknown layout, or NULL. */
const char *store_survey_unknown_layout(const struct store_survey *survey);

#endif
