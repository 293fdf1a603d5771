/* See known_reasons.h. */
#include "sim/kit/card/known_reasons.h"

#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/base/text.h"
#include "sim/scenario/diagnostics.h"
#include "sim/scenario/reason_suggestion.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The word may also be a reason without its invariant. */
static void reject_invariant(const char *invariant) {
    const char *names[INVARIANT_CODES - 1];
    for (enum sim_invariant_code code = 1; code < INVARIANT_CODES; code++) {
        names[code - 1] = sim_invariant_name(code);
    }
    char *reason = sim_suggest_reason(NULL, invariant);
    const char *meant =
        reason != NULL ? reason : sim_nearest(invariant, names, INVARIANT_CODES - 1);
    fprintf(stderr, "waggle: unknown invariant '%s' in a known failure", invariant);
    if (meant != NULL) {
        fprintf(stderr, "; did you mean %s?\n", meant);
    } else {
        fputs("; see `waggle list --invariants`\n", stderr);
    }
    free(reason);
}

static void reject_reason(const char *invariant, const char *reason) {
    char *meant = sim_suggest_reason(invariant, reason);
    fprintf(stderr, "waggle: unknown reason '%s' of %s in a known failure", reason, invariant);
    if (meant != NULL) {
        fprintf(stderr, "; did you mean %s?\n", meant);
    } else {
        fprintf(stderr, "; `waggle explain %s` lists its reasons\n", invariant);
    }
    free(meant);
}

/* INVARIANT or INVARIANT/REASON */
static bool is_declared(text_view item) {
    char *invariant = sim_must(strndup(item.ptr, item.len)), *reason = strchr(invariant, '/');
    if (reason != NULL) {
        *reason++ = '\0';
    }
    bool is_invariant = sim_invariant_named(invariant) != INVARIANT_NONE;
    bool good = is_invariant && (reason == NULL || sim_reason_is_declared(invariant, reason));
    if (!is_invariant) {
        reject_invariant(invariant);
    } else if (!good) {
        reject_reason(invariant, reason);
    }
    free(invariant);
    return good;
}

bool kit_known_have_reasons(const struct kit_known_failures *known) {
    bool good = true;
    for (size_t i = 0; i < known->count; i++) {
        for (text_view rest = text_of(known->items[i].failures); good && rest.len > 0;) {
            good = is_declared(text_cut(&rest, ','));
        }
    }
    return good;
}
