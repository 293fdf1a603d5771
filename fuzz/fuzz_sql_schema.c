/* Bytes as a schema. As a script, its statements are parts of it, in order, and each gets a repair
 * or a remedy for the error in the first line. As a list of Flyway's files, it has the same order
 * when reversed. As a migration, it is unchanged unless it has a placeholder. */
#include "fuzz/fuzz.h"
#include "sim/sinks/database/flyway.h"
#include "sim/sinks/database/flyway_settings.h"
#include "sim/sinks/database/private/dialect.h"

#include <stdlib.h>

enum { NAMES_MAX = 16, ERROR_BYTES = 120 };

static void require(bool holds) {
    if (!holds) {
        __builtin_trap();
    }
}

static void as_script(const struct sim_schema_dialect *dialect, const char *text) {
    struct sim_script script = {dialect->syntax, .text = text_of(text)};
    text_view line = text_cut(&script.text, '\n');
    char *error = sim_must(strndup(text, line.len < ERROR_BYTES ? line.len : ERROR_BYTES));
    const char *end = text;
    for (struct sim_statement each; sim_script_next(&script, &each);) {
        struct sim_repair repair = {.error = error, .database = "waggle"};
        require(each.sql.ptr >= end && script.at <= script.text.len);
        end = each.sql.ptr + each.sql.len;
        require(end + each.rows.len <= script.text.ptr + script.at);
        free(dialect->selected_database(each.sql));
        text_put(&repair.sql, each.sql);
        const char *remedy = sim_repair(dialect, &repair);
        require(remedy == NULL || text_equal(text_all(&repair.sql), each.sql));
        if (dialect->prepare != NULL) {
            dialect->prepare(&repair.sql);
        }
        sim_repair_free(&repair);
    }
    free(error);
}

static void as_names(char *text) {
    char *names[NAMES_MAX], *reversed[NAMES_MAX];
    struct sim_schema_files one = {0}, other = {0};
    struct text error = {0};
    size_t count = 0;
    for (char *name; count < NAMES_MAX && (name = strtok_r(text, "\n", &text)) != NULL; count++) {
        names[count] = reversed[NAMES_MAX - 1 - count] = name;
    }
    bool is_valid = sim_flyway_order(names, count, &one, &error);
    require(is_valid == sim_flyway_order(reversed + NAMES_MAX - count, count, &other, &error));
    require(is_valid == (error.len == 0) && one.count == other.count);
    for (size_t i = 0; i < one.count; i++) {
        require(strcmp(one.items[i].path, other.items[i].path) == 0);
    }
    sim_schema_files_free(&one);
    sim_schema_files_free(&other);
    text_free(&error);
}

static void as_settings(const char *text) {
    struct sim_schema_files files = {0};
    sim_flyway_read_schemas(text, &files);
    sim_flyway_check_file("flyway.conf", text, SIM_SQLITE_TARGET, &files.warnings);
    require(files.schemas.count == 0 || files.warnings.count > 0);
    sim_schema_files_free(&files);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text given = {0}, error = {0};
    text_put(&given, (text_view){(const char *)data, size});
    char *text = text_terminate(&given), path[] = "V1__a.sql";
    struct sim_schema_file file = {path, sim_must_copy(text), SIM_SCHEMA_MIGRATION};
    as_script(&sim_postgresql_dialect, text);
    as_script(&sim_mysql_dialect, text);
    free(
        sim_mysql_dialect.assumed_database(&(struct sim_schema_files){.items = &file, .count = 1}));
    bool is_expanded = sim_flyway_expand(&file, text, &error);
    require(strstr(text, "${") != NULL || (is_expanded && strcmp(file.text, text) == 0));
    as_settings(text);
    as_names(text);
    free(file.text);
    text_free(&error);
    text_free(&given);
    return 0;
}
