/* Keeps and weighs the warnings of a run, and converts them to and from JSON. */
#include "reports/verdict/warnings.h"

#include "reports/figures/figures.h"
#include "reports/result_parts.h"
#include "reports/stored/members.h"
#include "reports/verdict/doubts.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

static struct wg_warning *find(const struct wg_warnings *warnings, const char *kind,
                               const char *subject) {
    for (uint32_t i = 0; i < warnings->count; i++) {
        if (strcmp(warnings->all[i].kind, kind) == 0 &&
            strcmp(warnings->all[i].subject, subject) == 0) {
            return &warnings->all[i];
        }
    }
    return NULL;
}

static struct wg_warning *add(struct wg_warnings *warnings, const char *kind, const char *subject,
                              const char *message) {
    struct wg_warning *known = find(warnings, kind, subject);
    if (known != NULL) {
        return known;
    }
    warnings->all = sim_must_realloc(warnings->all, (warnings->count + 1) * sizeof *warnings->all);
    warnings->all[warnings->count] = (struct wg_warning){.kind = sim_must_copy(kind),
                                                         .subject = sim_must_copy(subject),
                                                         .message = sim_must_copy(message)};
    return &warnings->all[warnings->count++];
}

struct wg_warning *wg_warning_find(const struct wg_warnings *warnings, enum wg_doubt kind,
                                   const char *subject) {
    return find(warnings, wg_doubt_row(kind)->name, subject);
}

struct wg_warning *wg_warnings_add(struct wg_warnings *warnings, enum wg_doubt kind,
                                   const char *subject, const char *message) {
    return add(warnings, wg_doubt_row(kind)->name, subject, message);
}

void wg_warnings_done(struct wg_warnings *warnings) {
    wg_run_result_done(&(struct wg_run_result){.warnings = *warnings});
    *warnings = (struct wg_warnings){0};
}

enum wg_doubt wg_warning_kind(const struct wg_warning *warning) {
    enum wg_doubt doubt = wg_doubt_named(warning->kind);
    return wg_doubt_row(doubt)->warns != WG_WARNS_NEVER ? doubt : DOUBT_OTHER_WARNING;
}

enum wg_doubt wg_warning_weigh(const struct wg_warning *warning, const struct wg_run_result *runs,
                               uint32_t count) {
    enum wg_doubt kind = wg_warning_kind(warning);
    if (kind == DOUBT_KNOWN_DEFECT && !warning->is_passed_over) {
        return DOUBT_SETTLED_DEFECT;
    }
    bool is_danger = kind == DOUBT_UNSAFE_REMOVAL || kind == DOUBT_SLOW_READER;
    WG_FOR_RUNS(run, runs, is_danger ? count : 0) {
        if (wg_warning_find(&run->warnings, kind, warning->subject) != NULL &&
            (run->violation_count > 0 || wg_run_figures(run, NULL).of[WG_FIGURE_LOST].value > 0)) {
            return DOUBT_REALISED_DANGER;
        }
    }
    return kind;
}

#define OWNER struct wg_warning
const struct wg_shape wg_warning_shape = SHAPE(
    {FIELD(kind), OR_EMPTY},
    {FIELD(subject), OR_EMPTY},
    {FIELD(message), OR_EMPTY},
    {NAMED("passed_over", is_passed_over), OPTIONAL});
#undef OWNER
