/* See schema_notes.h. The shared value has a tab after each warning. */
#include "sim/sinks/database/schema_notes.h"

#include "sim/os/files.h"
#include "sim/os/shared_values.h"
#include "waggle/base/hash.h"

#include <stdlib.h>

/* The copies of a scenario may reach its schema by other paths. */
static uint64_t key_of(const char *database, const char *schema) {
    char *real = realpath(schema, NULL);
    char *text = cli_text("schema notes %s %s", database, real != NULL ? real : schema);
    uint64_t key = wg_hash_bytes(text, strlen(text), 0);
    free(text);
    free(real);
    return key;
}

void sim_schema_notes_write(const struct sim_db_names *notes, const char *kind,
                            struct text *lines) {
    for (size_t i = 0; i < notes->count; i++) {
        text_format(lines, "\n%s", kind);
        for (const char *at = notes->items[i]; *at != '\0'; at++) {
            text_put(lines, (text_view){(unsigned char)*at < ' ' ? "?" : at, 1});
        }
    }
}

void sim_schema_notes_publish(const char *database, const char *schema, char *lines,
                              const struct sim_secrets *secrets) {
    struct text warnings = {0};
    for (char *line; (line = strtok_r(lines, "\n", &lines)) != NULL;) {
        sim_secrets_mask_text(secrets, line + 1);
        fprintf(stderr, "waggle: schema: %s\n", line + 1);
        if (line[0] == SIM_SCHEMA_WARNING[0]) {
            text_format(&warnings, "%s\t", line + 1);
        }
    }
    sim_shared_values_init();
    sim_shared_put(key_of(database, schema), text_terminate(&warnings));
    text_free(&warnings);
}

void sim_schema_notes_publish_files(const char *database, const char *schema,
                                    const struct sim_secrets *secrets) {
    char *known = sim_shared_get(key_of(database, schema));
    struct sim_schema_files files = {0};
    struct text lines = {0}, ignored = {0};
    if (known == NULL && sim_schema_files_read(schema, SIM_SQLITE_TARGET, &files, &ignored)) {
        sim_schema_notes_write(&files.warnings, SIM_SCHEMA_WARNING, &lines);
        sim_schema_notes_publish(database, schema, text_terminate(&lines), secrets);
    }
    sim_schema_files_free(&files);
    text_free(&ignored);
    text_free(&lines);
    free(known);
}

struct sim_db_names sim_schema_warnings(const char *database, const char *schema) {
    struct sim_db_names warnings = {0};
    char *all = sim_shared_get(key_of(database, schema)), *rest = all;
    for (const char *each; all != NULL && (each = strtok_r(rest, "\t", &rest)) != NULL;) {
        sim_db_names_add(&warnings, each);
    }
    free(all);
    return warnings;
}
