/* How a schema is split into statements, and how those are adapted to a private server. */
#include "sim/sinks/database/private/dialect.h"

#include <setjmp.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define POSTGRESQL (&sim_postgresql_dialect)
#define MYSQL (&sim_mysql_dialect)

struct piece {
    const char *before, *sql, *after, *rows;
};

static const struct piece of_postgresql[] = {
    {"/* a /* ; */ ' */", "SELECT ';\\', E'\\';', \";\"", ";", ""},
    {"", "DO $a$ BEGIN; $$; \\c $a$", " ;", ""},
    {"", "CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2)", ";", ""},
    {"", "CREATE FUNCTION f() BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END; END", ";", ""},
    {"", "BEGIN", ";", ""},
    {"", "COPY t FROM stdin", ";\r\nit's;\r\n\\\\.\r\n\\.\r\n", "it's;\r\n\\\\.\r\n"},
    {"", "\\echo it's; here", "\r\n", ""}};

static const struct piece of_mysql[] = {
    {"# it's;\n", "SELECT '\\';', `;`, \";\" /* ; */, 1--1", ";", ""},
    {"/*M!999999\\- enable the sandbox mode */\n", "/*!40101 SET a = 1 */", ";", ""},
    {"DELIMITER $$\r\n", "BEGIN DO '$$'; END", "$$\ndelimiter ;\n", ""},
    {"DELIMITER ;;\n", "/*!50003 BEGIN DO 1; END */", ";;\nDELIMITER ;\n", ""},
    {"\\d //\n", "DO 1 / 2; DO 3", "//\n\\d ;\n", ""},
    {"-----\n", "USE my-shop", "\n", ""},
    {"", "SHOW TABLES", "\\G", ""}};

static void split_random_script(enum sim_script_syntax syntax, const struct piece *pieces,
                                size_t count, unsigned seed) {
    static const char *const gaps[] = {" ", "\r\n", ";", "-- it's;\n", "/* ; */"};
    const struct piece *chosen[12];
    struct text text = {0};
    struct sim_statement found;
    for (size_t i = 0; i < COUNT(chosen); i++) {
        chosen[i] = &pieces[(size_t)rand_r(&seed) % count];
        text_format(&text, "%s%s%s%s", chosen[i]->before, chosen[i]->sql, chosen[i]->after,
                    gaps[(size_t)rand_r(&seed) % COUNT(gaps)]);
    }
    struct sim_script script = {syntax, .text = text_of(text_terminate(&text))};
    for (size_t i = 0; i < COUNT(chosen); i++) {
        if (!sim_script_next(&script, &found) || !text_is(found.sql, chosen[i]->sql) ||
            !text_is(found.rows, chosen[i]->rows)) {
            fail_msg("statement %zu is `%.*s` in:\n%s", i, TEXT_ARG(found.sql), text.ptr);
        }
    }
    assert_false(sim_script_next(&script, &found));
    text_free(&text);
}

static void random_scripts_are_split_into_their_statements(void **state) {
    (void)state;
    for (unsigned seed = 1; seed <= 300; seed++) {
        split_random_script(SIM_SCRIPT_POSTGRESQL, of_postgresql, COUNT(of_postgresql), seed);
        split_random_script(SIM_SCRIPT_MYSQL, of_mysql, COUNT(of_mysql), seed);
    }
}

static void an_unclosed_comment_does_not_hide_statements(void **state) {
    (void)state;
    for (enum sim_script_syntax each = SIM_SCRIPT_POSTGRESQL; each <= SIM_SCRIPT_MYSQL; each++) {
        struct sim_script script = {each, .text = text_of("\n/* a\nDROP TABLE t;")};
        struct sim_statement found;
        assert_true(sim_script_next(&script, &found) && text_is(found.sql, "/* a\nDROP TABLE t;"));
    }
}

/* `expected` is NULL if the error must be reported. */
static void expect_repair(const struct sim_schema_dialect *dialect, const char *sql,
                          const char *error, const char *expected) {
    struct sim_repair repair = {.error = error, .database = "run", .has_created = true};
    text_add(&repair.sql, sql);
    assert_int_equal(sim_repair(dialect, &repair) != NULL, expected == NULL);
    assert_string_equal(text_terminate(&repair.sql), expected != NULL ? expected : sql);
    sim_repair_free(&repair);
}

static void differences_between_servers_are_repaired(void **state) {
    (void)state;
    expect_repair(POSTGRESQL, "CREATE TABLE t (a int UNIQUE USING INDEX TABLESPACE Fast)",
                  "tablespace \"fast\" does not exist", "CREATE TABLE t (a int UNIQUE )");
    expect_repair(POSTGRESQL, "ALTER DATABASE shop SET search_path = shop",
                  "database \"shop\" does not exist", "");
    expect_repair(POSTGRESQL, "GRANT CONNECT ON DATABASE shop TO a",
                  "database \"shop\" does not exist", "GRANT CONNECT ON DATABASE \"run\" TO a");
    expect_repair(POSTGRESQL, "CREATE DATABASE d ENCODING = 'LATIN1' LOCALE = 'de_CH'",
                  "invalid locale name: \"de_CH\"",
                  "CREATE DATABASE d TEMPLATE template0 ENCODING 'LATIN1'");
    expect_repair(POSTGRESQL, "GRANT MAINTAIN ON t TO a",
                  "unrecognized privilege type \"maintain\"", "");
    expect_repair(MYSQL, "SET a = 'utf8mb4_0900_bin', b = utf8mb4_0900_bin",
                  "Unknown collation: 'utf8mb4_0900_bin'",
                  "SET a = 'utf8mb4_nopad_bin', b = utf8mb4_nopad_bin");
    expect_repair(MYSQL, "SET sql_mode = 'A,OLD'",
                  "Variable 'sql_mode' can't be set to the value of 'OLD'", "SET sql_mode = 'A,'");
}

static void mistakes_are_not_repaired(void **state) {
    (void)state;
    expect_repair(POSTGRESQL, "DROP INDEX typo", "index \"typo\" does not exist", NULL);
    expect_repair(POSTGRESQL, "GRANT ALL ON typo TO a", "relation \"typo\" does not exist", NULL);
    expect_repair(POSTGRESQL, "CREATE TABLE t ()", "relation \"t\" already exists", NULL);
    expect_repair(POSTGRESQL, "CREATE TABLE t (a text COLLATE any_case)",
                  "collation \"any_case\" for encoding \"UTF8\" does not exist", NULL);
    expect_repair(MYSQL, "ALTER TABLE t COLLATE typo", "Unknown collation: 'typo'", NULL);
}

static bool is_ignored(const struct sim_schema_dialect *dialect, const char *sql) {
    char *outline = sim_script_outline(dialect->syntax, text_of(sql));
    bool matches = sim_script_matches(outline, dialect->ignored);
    free(outline);
    return matches;
}

static void replication_and_changes_of_the_login_are_ignored(void **state) {
    (void)state;
    assert_true(is_ignored(POSTGRESQL, "create subscription s connection '' publication p"));
    assert_true(is_ignored(POSTGRESQL, "ALTER USER \"postgres\" WITH LOGIN PASSWORD 'a'"));
    assert_false(is_ignored(POSTGRESQL, "ALTER ROLE postgres SET search_path = a"));
    assert_false(is_ignored(POSTGRESQL, "CREATE TABLE subscription ()"));
    assert_true(is_ignored(MYSQL, "CHANGE MASTER TO MASTER_LOG_POS = 4"));
    assert_true(is_ignored(MYSQL, "DROP USER tester"));
    assert_false(is_ignored(MYSQL, "CREATE TABLE user (role int)"));
}

static void expect_database(const char *sql, const char *expected) {
    struct sim_schema_file file = {.text = sim_must_copy(sql)};
    char *name = MYSQL->assumed_database(&(struct sim_schema_files){.items = &file, .count = 1});
    assert_string_equal(name != NULL ? name : "", expected);
    free(name);
    free(file.text);
}

static void a_script_starts_in_the_database_that_it_assumes(void **state) {
    (void)state;
    expect_database("CREATE TABLE t (a int); ALTER TABLE `shop`.t ADD b int", "shop");
    expect_database("--\r\n-- Host: db    Database: shop\r\n", "shop");
    expect_database("CREATE TABLE t (a int); USE my-shop;", "my-shop");
    expect_database("CREATE VIEW v AS SELECT t.a FROM t", "");
    expect_database("CREATE DATABASE shop; USE shop", "");
    expect_database("CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW DELETE FROM audit.t", "");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(random_scripts_are_split_into_their_statements),
        cmocka_unit_test(an_unclosed_comment_does_not_hide_statements),
        cmocka_unit_test(differences_between_servers_are_repaired),
        cmocka_unit_test(mistakes_are_not_repaired),
        cmocka_unit_test(replication_and_changes_of_the_login_are_ignored),
        cmocka_unit_test(a_script_starts_in_the_database_that_it_assumes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
