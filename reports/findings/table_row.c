/* See table_row.h. */
#include "reports/findings/table_row.h"

#include <string.h>

static const struct {
    const char *role, *condition;
} conditions[] = {{"housekeeping", "is only housekeeping, such as a lock or a log of errors"},
                  {"dead-letters", "holds records that cannot be exported"},
                  {"projection", "need not have a row for each record"}};

static struct wg_phrase declaration_of(const struct wg_result_violation *violation,
                                       enum wg_option_style style) {
    const char *sign = violation->role != NULL ? strrchr(violation->role, '=') : NULL;
    struct wg_phrase text = {""};
    for (size_t i = 0; sign != NULL && i < sizeof conditions / sizeof *conditions; i++) {
        int len = (int)(sign - violation->role);
        if (strcmp(sign + 1, conditions[i].role) != 0) {
            continue;
        }
        text = wg_phrase("If `%.*s` %s, ", len, violation->role, conditions[i].condition);
        if (style == WG_AS_JUNIT_CALL) {
            wg_phrase_add(&text, "call `role(\"%.*s\", \"%s\")`.", len, violation->role, sign + 1);
        } else {
            wg_phrase_add(&text,
                          style == WG_AS_KEY ? "set `sink.roles: ['%s']`." : "pass `--role '%s'`.",
                          violation->role);
        }
    }
    return text;
}

void wg_add_table_row(struct wg_overview *overview, const struct wg_result_violation *violation,
                      const struct wg_evidence *evidence, enum wg_option_style style,
                      int priority) {
    if (violation == NULL) {
        return;
    }
    /* No role explains why only large records are missing. */
    bool is_explained = wg_declaration(violation, style).text[0] != '\0' || evidence->is_oversized;
    struct wg_phrase declaration =
        is_explained ? (struct wg_phrase){""} : declaration_of(violation, style);
    bool is_unnamed = violation->table != NULL &&
                      strstr(violation->message, violation->table) == NULL &&
                      strstr(declaration.text, violation->table) == NULL;
    if (is_unnamed || declaration.text[0] != '\0') {
        wg_overview_add(overview, WG_ROW_STEP, "table", "%s%s%s",
                        is_unnamed ? violation->table : "",
                        is_unnamed && declaration.text[0] != '\0' ? ". " : "", declaration.text)
            ->priority = priority;
    }
}
