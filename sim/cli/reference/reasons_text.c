/* See reasons_text.h. */
#include "sim/cli/reference/reasons_text.h"

#include "sim/base/reasons.h"

#include <string.h>

static void put_meaning(const struct sim_reason_row *row, FILE *out) {
    if (row->meaning != NULL) {
        fputs(row->meaning, out);
    } else {
        fprintf(out, "The exporter %s.", row->deed);
    }
}

static bool is_named(enum sim_reason_code code, const char *word) {
    const struct sim_reason_row *row = sim_reason_row(code);
    const char *invariant = sim_invariant_name(row->invariant), *slash = strchr(word, '/');
    const char *name = slash == NULL ? word : slash + 1;
    size_t len = strlen(invariant);
    bool fits = slash == NULL || row->invariant == INVARIANT_NONE ||
                (word + len == slash && strncmp(word, invariant, len) == 0);
    return fits && (strcmp(name, row->name) == 0 || sim_reason_is(code, invariant, name));
}

static void explain(const struct sim_reason_row *row, const char *name, FILE *out) {
    const char *invariant = sim_invariant_name(row->invariant);
    bool is_of_all = row->invariant == INVARIANT_NONE;
    fprintf(out, "%s (reason of %s)\n\n", name, is_of_all ? "any invariant" : invariant);
    put_meaning(row, out);
    fputc('\n', out);
    if (!is_of_all) {
        fputc('\n', out);
        if (row->advice != NULL) {
            fprintf(out, "- Next step: %s\n", row->advice);
        }
        fprintf(out, "- Invariant: see `waggle explain %s`.\n", invariant);
        fprintf(out, "- In a known failure: %s/%s%s\n", invariant, name,
                strstr(name, "CALL") != NULL ? ", with the name of the call" : "");
    }
}

bool cli_explain_reason(const char *word, FILE *out) {
    const char *slash = strchr(word, '/');
    bool is_found = false;
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        if (is_named(code, word)) {
            fputs(is_found ? "\nAnother meaning: " : "", out);
            explain(sim_reason_row(code), slash == NULL ? word : slash + 1, out);
            is_found = true;
        }
    }
    return is_found;
}

void cli_list_reasons(const char *invariant, FILE *out) {
    enum sim_invariant_code of = sim_invariant_named(invariant);
    bool is_first = true;
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        if (sim_reason_row(code)->invariant == of) {
            fprintf(out, "%s%s", is_first ? "- Reasons: " : ", ", sim_reason_name(code));
            is_first = false;
        }
    }
    fputs(is_first ? "" : ".\n", out);
}

void cli_reasons_table(const char *invariant, FILE *out) {
    enum sim_invariant_code of = sim_invariant_named(invariant);
    bool is_first = true;
    for (enum sim_reason_code code = 1; code < REASON_CODES; code++) {
        const struct sim_reason_row *row = sim_reason_row(code);
        if (row->invariant == of) {
            fputs(is_first ? "\n| Reason | Meaning and next step |\n|---|---|\n" : "", out);
            fprintf(out, "| `%s` | ", row->name);
            put_meaning(row, out);
            fprintf(out, "%s%s |\n", row->advice != NULL ? " " : "",
                    row->advice != NULL ? row->advice : "");
            is_first = false;
        }
    }
}
