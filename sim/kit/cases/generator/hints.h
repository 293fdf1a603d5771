/* Strings and numbers that a JAR's code has compared or looked up, and the changes that put them
 * into records. */
#ifndef SIM_KIT_GENERATOR_HINTS_H
#define SIM_KIT_GENERATOR_HINTS_H

#include "sim/kit/cases/generator/draw.h"

/* What led the exporter to a comparison. */
struct kit_hint_origin {
    uint64_t run;
    struct kit_history history;
    json_t *rewrite; /* only the changes that came from hints; may be NULL */
};

struct kit_hint {
    json_t *report; /* `field`, `value`, and the record's side as `seen` */
    struct kit_hint_origin origin;
    uint32_t uses;
};

/* All-zero is empty. */
struct kit_hints {
    struct kit_hint *items;
    size_t count, capacity;
};

/* Adds those of a run's reports that are new. */
void kit_hints_add(struct kit_hints *hints, const json_t *reports,
                   const struct kit_hint_origin *origin);
/* The least used one from the first `runs` runs, or NULL. */
struct kit_hint *kit_hints_next(const struct kit_hints *hints, uint64_t runs);
/* Whether it still deserves plans of its own. */
bool kit_hint_is_fresh(const struct kit_hint *hint);
/* The history for its next use. */
struct kit_history kit_hint_history(const struct kit_hint *hint);
/* Returns a new `rewrite`: that of its origin, and the hint in the next of its forms. */
json_t *kit_hint_use(struct kit_hint *hint, const struct kit_draw *draw,
                     const struct kit_history *history, struct kit_input *input);
void kit_hints_done(struct kit_hints *hints);

#endif
