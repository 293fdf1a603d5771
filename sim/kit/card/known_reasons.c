/* See known_reasons.h. */
#include "sim/kit/card/known_reasons.h"

#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/base/text.h"
#include "sim/scenario/diagnostics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct names {
    char **items;
    size_t count;
};

static void add_name(void *ctx, const char *name) {
    struct names *names = ctx;
    names->items = sim_must_realloc(names->items, (names->count + 1) * sizeof *names->items);
    names->items[names->count++] = sim_must_copy(name);
}

/* Prints the nearest name and frees them all. false if none is near. */
static bool suggest_nearest(const char *word, const char *invariant, struct names *names) {
    const char *nearest = sim_nearest(word, (const char *const *)names->items, names->count);
    bool is_found = nearest != NULL;
    if (is_found) {
        fprintf(stderr, "; did you mean %s%s%s?\n", invariant, *invariant != '\0' ? "/" : "",
                nearest);
    }
    for (size_t i = 0; i < names->count; i++) {
        free(names->items[i]);
    }
    free(names->items);
    return is_found;
}

/* For a reason that was given with the wrong invariant, or with none. */
static bool suggest_owner(const char *reason) {
    for (enum sim_invariant_code code = 1; code < INVARIANT_CODES; code++) {
        enum sim_reason_code found = sim_reason_named(sim_invariant_name(code), reason);
        if (sim_reason_row(found)->invariant == code) {
            fprintf(stderr, "; did you mean %s/%s?\n", sim_invariant_name(code), reason);
            return true;
        }
    }
    return false;
}

static void reject_invariant(const char *invariant) {
    fprintf(stderr, "waggle: unknown invariant '%s' in a known failure", invariant);
    if (suggest_owner(invariant)) {
        return;
    }
    struct names names = {0};
    for (enum sim_invariant_code code = 1; code < INVARIANT_CODES; code++) {
        add_name(&names, sim_invariant_name(code));
    }
    if (!suggest_nearest(invariant, "", &names)) {
        fputs("; see `waggle list --invariants`\n", stderr);
    }
}

static void reject_reason(const char *invariant, const char *reason) {
    fprintf(stderr, "waggle: unknown reason '%s' of %s in a known failure", reason, invariant);
    if (suggest_owner(reason)) {
        return;
    }
    struct names names = {0};
    enum sim_invariant_code of = sim_invariant_named(invariant);
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        if (sim_reason_row(code)->invariant == of) {
            sim_reason_walk_names(code, add_name, &names);
        }
    }
    if (!suggest_nearest(reason, invariant, &names)) {
        fprintf(stderr, "; `waggle explain %s` lists its reasons\n", invariant);
    }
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
