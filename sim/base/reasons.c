/* Builds the two tables of reasons.h, and looks names up in them. */
#include "sim/base/reasons.h"

#include "sim/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Advice that several rows share. */
#define ADD_ONCE                                                                                   \
    "After a failed export, the broker offers the same record again. Add it to the batch only "    \
    "once, and build each request from an empty buffer."
#define BACKLOG                                                                                    \
    "The load exceeds what the sinks or disks of this scenario can handle. Lower the rate, or "    \
    "make them faster or larger."
#define SAME_FILTER                                                                                \
    "Let acceptRecord depend only on the record, so that every instance decides alike."
#define NEWER_ZEEBE                                                                                \
    "The exporter needs a newer version of Zeebe. Set `cluster.version`, or --zeebe-version."

static const struct sim_invariant_row invariant_rows[INVARIANT_CODES] = {
    {.name = ""},
#define INVARIANT(constant, id, ...) {.name = id, __VA_ARGS__},
#include "sim/base/invariant_table.h"
#undef INVARIANT
};

static const struct sim_reason_row reason_rows[REASON_CODES] = {
    {.name = ""},
#define REASON(constant, of, id, ...) {.invariant = INVARIANT_##of, .name = id, __VA_ARGS__},
#include "sim/base/reason_table.h"
#undef REASON
};

static const char *const exporter_calls[] = {"validate", "configure", "open",  "export", "timer",
                                             "close",    "destroy",   "purge", "unknown"};
#define EXPORTER_CALLS (sizeof exporter_calls / sizeof *exporter_calls)

const struct sim_invariant_row *sim_invariant_row(enum sim_invariant_code invariant) {
    return &invariant_rows[invariant];
}

const struct sim_reason_row *sim_reason_row(enum sim_reason_code reason) {
    return &reason_rows[reason];
}

const char *sim_invariant_name(enum sim_invariant_code invariant) {
    return invariant_rows[invariant].name;
}

const char *sim_reason_name(enum sim_reason_code reason) { return reason_rows[reason].name; }

char *sim_reason_in_call(enum sim_reason_code reason, const char *call) {
    const char *name = reason_rows[reason].name, *place = strstr(name, "CALL");
    struct text whole = {0};
    text_put(&whole, place == NULL ? text_of(name) : (text_view){name, (size_t)(place - name)});
    text_put(&whole, text_of(place == NULL ? "" : call));
    return text_terminate(&whole);
}

enum sim_invariant_code sim_invariant_named(const char *invariant) {
    for (enum sim_invariant_code code = 1; invariant != NULL && code < INVARIANT_CODES; code++) {
        if (strcmp(invariant_rows[code].name, invariant) == 0) {
            return code;
        }
    }
    return INVARIANT_NONE;
}

static bool has_name(const struct sim_reason_row *row, const char *name) {
    const char *call = strstr(row->name, "CALL");
    if (call == NULL) {
        return strcmp(row->name, name) == 0;
    }
    size_t len = (size_t)(call - row->name);
    for (size_t i = 0; i < EXPORTER_CALLS && strncmp(row->name, name, len) == 0; i++) {
        if (strcmp(name + len, exporter_calls[i]) == 0) {
            return true;
        }
    }
    return false;
}

bool sim_reason_is(enum sim_reason_code code, const char *invariant, const char *reason) {
    const struct sim_reason_row *row = &reason_rows[code];
    return invariant != NULL && reason != NULL && has_name(row, reason) &&
           (row->invariant == INVARIANT_NONE ||
            strcmp(invariant_rows[row->invariant].name, invariant) == 0);
}

enum sim_reason_code sim_reason_named(const char *invariant, const char *reason) {
    enum sim_invariant_code of = sim_invariant_named(invariant);
    for (enum sim_reason_code code = 1; reason != NULL && code < REASON_CODES; code++) {
        const struct sim_reason_row *row = &reason_rows[code];
        if ((row->invariant == of || row->invariant == INVARIANT_NONE) && has_name(row, reason)) {
            return code;
        }
    }
    return REASON_NONE;
}

uint32_t sim_traits_of(const char *invariant, const char *reason) {
    return invariant_rows[sim_invariant_named(invariant)].traits |
           reason_rows[sim_reason_named(invariant, reason)].traits;
}

bool sim_reason_is_declared(const char *invariant, const char *reason) {
    enum sim_invariant_code of = sim_invariant_named(invariant);
    bool lists_reasons = false;
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        lists_reasons |= reason_rows[code].invariant == of;
    }
    return of != INVARIANT_NONE &&
           (!lists_reasons || sim_reason_named(invariant, reason) != REASON_NONE);
}

void sim_reason_require(const char *invariant, const char *reason) {
    if (WG_DEBUG_BUILD && !sim_reason_is_declared(invariant, reason)) {
        fprintf(stderr, "waggle: %s/%s has no row in sim/base/reason_table.h\n", invariant, reason);
        abort();
    }
}

void sim_reason_walk_names(enum sim_reason_code reason, void (*each)(void *ctx, const char *name),
                           void *ctx) {
    size_t count = strstr(reason_rows[reason].name, "CALL") != NULL ? EXPORTER_CALLS : 1;
    for (size_t i = 0; i < count; i++) {
        char *name = sim_reason_in_call(reason, exporter_calls[i]);
        each(ctx, name);
        free(name);
    }
}
