/* Keeps the warnings of a run, and converts them to and from JSON. */
#include "reports/verdict/warnings.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

void wg_warnings_add(struct wg_warnings *warnings, const char *kind, const char *subject,
                     const char *message) {
    for (uint32_t i = 0; i < warnings->count; i++) {
        if (strcmp(warnings->all[i].kind, kind) == 0 &&
            strcmp(warnings->all[i].subject, subject) == 0) {
            return;
        }
    }
    warnings->all = sim_must_realloc(warnings->all, (warnings->count + 1) * sizeof *warnings->all);
    warnings->all[warnings->count++] =
        (struct wg_warning){sim_must_copy(kind), sim_must_copy(subject), sim_must_copy(message)};
}

void wg_warnings_done(struct wg_warnings *warnings) {
    for (uint32_t i = 0; i < warnings->count; i++) {
        free(warnings->all[i].kind);
        free(warnings->all[i].subject);
        free(warnings->all[i].message);
    }
    free(warnings->all);
    *warnings = (struct wg_warnings){0};
}

bool wg_warning_is_about_cluster(const struct wg_warning *warning) {
    return strcmp(warning->kind, WG_WARNING_UNSAFE_REMOVAL) == 0 ||
           strcmp(warning->kind, WG_WARNING_KNOWN_DEFECT) == 0 ||
           strcmp(warning->kind, WG_WARNING_LATE_FAULTS) == 0;
}

json_t *wg_warnings_to_json(const struct wg_warnings *warnings) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < warnings->count; i++) {
        const struct wg_warning *own = &warnings->all[i];
        json_array_append_new(list, json_pack("{s:o, s:o, s:o}", "kind", wg_json_text(own->kind),
                                              "subject", wg_json_text(own->subject), "message",
                                              wg_json_text(own->message)));
    }
    return list;
}

struct wg_warnings wg_warnings_from_json(const json_t *list) {
    struct wg_warnings warnings = {0};
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *object = json_array_get(list, i);
        wg_warnings_add(&warnings, wg_text_field(object, "kind"), wg_text_field(object, "subject"),
                        wg_text_field(object, "message"));
    }
    return warnings;
}
