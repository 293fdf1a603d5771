/* SQLite's driver describes a table once for each schema. */
#include "sim/os/files.h"
#include "sim/sinks/database/drivers/sqlite.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

extern const struct sim_db_driver sim_db_sqlite;

static __typeof__(sqlite3_prepare_v2) *real_prepare;
static int descriptions;

static int counting_prepare(sqlite3 *db, const char *sql, int len, sqlite3_stmt **ret_statement,
                            const char **ret_rest) {
    descriptions += strstr(sql, "pragma_index_list") != NULL;
    return real_prepare(db, sql, len, ret_statement, ret_rest);
}

static void print_row(void *out, const char *table, const struct sim_db_cell *cells, size_t count) {
    text_add(out, table);
    for (size_t i = 0; i < count; i++) {
        text_format(out, " %s%s=%.*s", cells[i].is_key ? "*" : "", cells[i].name,
                    TEXT_ARG(cells[i].value));
    }
    text_add(out, ";");
}

static void expect_after(const char *path, const char *sql, const char *rows, int described) {
    struct text out = {0}, error = {0};
    sqlite3 *db = NULL;
    sim_sqlite.sqlite3_open(path, &db);
    assert_int_equal(sim_sqlite.sqlite3_exec(db, sql, NULL, NULL, NULL), SQLITE_OK);
    sim_sqlite.sqlite3_close(db);
    descriptions = 0;
    struct sim_db_reader reader = {.ctx = &out, .row = print_row};
    assert_true(sim_db_sqlite.read(NULL, path, &reader, &error));
    assert_string_equal(text_terminate(&out), rows);
    assert_int_equal(descriptions, described);
    text_free(&out);
}

static void only_another_schema_is_described_again(void **state) {
    (void)state;
    struct text error = {0};
    char *folder = cli_scratch_folder();
    char *one = cli_text("%s/one", folder), *other = cli_text("%s/other", folder);
    assert_true(sim_db_server_load(sim_db_embedded_named("sqlite"), &error));
    real_prepare = sim_sqlite.sqlite3_prepare_v2;
    sim_sqlite.sqlite3_prepare_v2 = counting_prepare;
    expect_after(one, "CREATE TABLE t (a); INSERT INTO t VALUES (1)", "t a=1;", 1);
    expect_after(one, "INSERT INTO t VALUES (2)", "t a=1;t a=2;", 0);
    expect_after(other, "CREATE TABLE t (a); INSERT INTO t VALUES (3)", "t a=3;", 0);
    expect_after(other, "CREATE UNIQUE INDEX i ON t (a)", "t *a=3;", 1);
    expect_after(other, "ALTER TABLE t ADD b DEFAULT 4", "t *a=3 b=4;", 1);
    expect_after(one, "", "t a=1;t a=2;", 1);
    cli_remove_folder(folder);
    free(folder);
    free(one);
    free(other);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_another_schema_is_described_again)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
