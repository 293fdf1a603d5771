/* See reason_suggestion.h. */
#include "sim/scenario/reason_suggestion.h"

#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/base/text.h"
#include "sim/scenario/diagnostics.h"

#include <stdlib.h>

struct reason_names {
    char **items;
    size_t count;
};

static void add_reason_name(void *ctx, const char *name) {
    struct reason_names *names = ctx;
    names->items = sim_must_realloc(names->items, (names->count + 1) * sizeof *names->items);
    names->items[names->count++] = sim_must_copy(name);
}

static char *with_invariant(enum sim_invariant_code invariant, const char *reason) {
    struct text whole = {0};
    text_format(&whole, "%s/%s", sim_invariant_name(invariant), reason);
    return text_terminate(&whole);
}

static char *similar_reason(enum sim_invariant_code invariant, const char *reason) {
    struct reason_names names = {0};
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        if (sim_reason_row(code)->invariant == invariant) {
            sim_reason_walk_names(code, add_reason_name, &names);
        }
    }
    const char *nearest = sim_nearest(reason, (const char *const *)names.items, names.count);
    char *whole = nearest != NULL ? with_invariant(invariant, nearest) : NULL;
    for (size_t i = 0; i < names.count; i++) {
        free(names.items[i]);
    }
    free(names.items);
    return whole;
}

char *sim_suggest_reason(const char *invariant, const char *reason) {
    for (enum sim_invariant_code code = 1; code < INVARIANT_CODES; code++) {
        if (sim_reason_row(sim_reason_named(sim_invariant_name(code), reason))->invariant == code) {
            return with_invariant(code, reason);
        }
    }
    enum sim_invariant_code given = sim_invariant_named(invariant);
    return given != INVARIANT_NONE ? similar_reason(given, reason) : NULL;
}
