/* See tables.h. */
#include "sim/sinks/database/tables.h"

#include <stdlib.h>

struct sim_db_size {
    size_t rows, bytes;
};

/* Zeebe also migrates process instances. */
bool sim_db_is_migration_history(const char *table) {
    static const char *const endings[] = {
        "migrations",        "migrationslock", "migrationshistory",    "migrationhistory",
        "schemahistory",     "schemaversion",  "schemaversions",       "alembicversion",
        "databasechangelog", "dbversion",      "databasechangeloglock"};
    struct text plain = {0};
    bool is_found = false;
    sim_put_simplified(&plain, table);
    bool is_of_instances = strstr(text_terminate(&plain), "instance") != NULL;
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        size_t len = strlen(endings[i]);
        is_found |= len <= plain.len && strcmp(plain.ptr + plain.len - len, endings[i]) == 0;
    }
    text_free(&plain);
    return is_found && !is_of_instances;
}

void sim_db_survey_add(void *self, const char *table, const struct sim_db_cell *cells,
                       size_t count) {
    struct sim_db_survey *survey = self;
    size_t known = survey->filled.count, index = sim_db_names_add(&survey->filled, table);
    survey->sizes =
        sim_must_grow(survey->sizes, &survey->capacity, index + 1, sizeof *survey->sizes);
    struct sim_db_size *size = &survey->sizes[index];
    if (index == known) {
        *size = (struct sim_db_size){0};
    }
    for (size_t i = 0; i < count; i++) {
        size->bytes += cells[i].value.len;
    }
    if (++size->rows > SIM_DB_LARGE_ROWS || size->bytes > SIM_DB_LARGE_BYTES) {
        sim_db_names_add(&survey->large, table);
    }
}

size_t sim_db_survey_restart(struct sim_db_survey *survey) {
    size_t most = 0;
    for (size_t i = 0; i < survey->filled.count; i++) {
        most = survey->sizes[i].rows > most ? survey->sizes[i].rows : most;
        survey->sizes[i] = (struct sim_db_size){0};
    }
    return most;
}

void sim_db_survey_done(struct sim_db_survey *survey) {
    sim_db_names_free(&survey->filled);
    sim_db_names_free(&survey->large);
    free(survey->sizes);
}
