/* Look-alike characters. They are looked for only where there is an error,
 * since in a question they are welcome. */
#include "sim/scenario/yaml_characters.h"

#include "sim/base/lookalikes.h"
#include "sim/scenario/extends.h"

#include <stdio.h>

void sim_yaml_blame_character(const struct sim_diagnostics *diagnostics,
                              struct sim_diagnostic *error) {
    const struct sim_lookalike *found =
        sim_lookalike_near(diagnostics->source, &error->line, &error->column);
    if (found != NULL) {
        snprintf(error->message, sizeof error->message, "not YAML: found %s", found->name);
        sim_diagnostic_help(error, "replace it with %s", found->remedy);
    }
}

static void explain(const struct sim_diagnostics *diagnostics, struct sim_diagnostic *error) {
    uint32_t line = error->line, column = error->column;
    const char *text = sim_file_with(diagnostics, &line, &column)->source;
    const struct sim_lookalike *found = sim_lookalike_in_word(text, line, &column);
    if (found != NULL) {
        sim_diagnostic_help(error, "column %u has %s; replace it with %s", column, found->name,
                            found->remedy);
    }
}

void sim_yaml_explain_characters(struct sim_diagnostics *diagnostics) {
    for (uint32_t i = 0; i < diagnostics->count && diagnostics->source != NULL; i++) {
        struct sim_diagnostic *entry = &diagnostics->entries[i];
        if (entry->code != SIM_WG_SYNTAX && !entry->warning) {
            explain(diagnostics, entry);
        }
    }
}
