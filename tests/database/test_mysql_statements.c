/* Which of MySQL's statements may pass, alone and in every place of a routine. */
#include "sim/sinks/wire/mysql_statements.h"

#include <setjmp.h>
#include <stdint.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])

/* What stands before and after a statement. */
static const char *const places[][2] = {
    {"", ""},
    {"/* a; */ SELECT ';'; ", ";"},
    {"/*!50000 ", " */"},
    {"SET STATEMENT max_statement_time = 1 FOR ", ""},
    {"CREATE DEFINER = `a`@`%` PROCEDURE p(a decimal(3, 1)) COMMENT 'c' MODIFIES SQL DATA ", ""},
    {"CREATE FUNCTION IF NOT EXISTS f() RETURNS char(1) CHARACTER SET utf8 l: BEGIN ",
     "; RETURN 1; END l"},
    {"CREATE OR REPLACE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW FOLLOWS h ", ""},
    {"CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO ", ""},
    {"BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLSTATE VALUE '1', NOT FOUND, 5 ", "; END"},
    {"IF CASE a WHEN 1 THEN b END THEN ", "; END IF"},
    {"CASE a WHEN 1 THEN DO 0; WHEN 2 THEN DO 0; ELSE ", "; END CASE"},
    {"l: WHILE (a) DO REPEAT ", "; UNTIL a END REPEAT; END WHILE"}};

/* A statement, and the keywords for which it is rejected. */
static const char *const statements[][2] = {
    {"INSERT INTO user (global, password) VALUES ('GRANT', 1)", ""},
    {"UPDATE t SET password = 1, global = CASE WHEN a THEN flush ELSE shutdown END", ""},
    {"(SELECT @@global.read_only) UNION (SELECT 1)", ""},
    {"SET NAMES utf8mb4, sql_mode = concat('a', @@global.sql_mode), @global := 1", ""},
    {"SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED", ""},
    {"SHOW GLOBAL VARIABLES", ""},
    {"START TRANSACTION READ ONLY", ""},
    {"LOCK TABLES t WRITE", ""},
    {"LOAD DATA LOCAL INFILE 'f' INTO TABLE t", ""},
    {"CREATE TABLE user (engine text, connection int) ENGINE = 'InnoDB'", ""},
    {"ALTER TABLE t ADD engine text, ADD directory text", ""},
    {"CREATE ALGORITHM = MERGE SQL SECURITY INVOKER VIEW v AS SELECT 1", ""},
    {"CREATE UNIQUE INDEX i ON t (a)", ""},
    {"SET GLOBAL read_only = 1", "SET GLOBAL"},
    {"SET a = f(1, 2), @@persist.b = 1", "SET persist"},
    {"SET PASSWORD = 'secret'", "SET PASSWORD"},
    {"SET DEFAULT ROLE r", "SET DEFAULT"},
    {"CREATE OR REPLACE USER u", "CREATE USER"},
    {"RENAME USER u TO v", "RENAME USER"},
    {"GRANT SELECT ON t TO u", "GRANT"},
    {"START REPLICA", "START REPLICA"},
    {"FLUSH TABLES WITH READ LOCK", "FLUSH"},
    {"XA PREPARE 'x'", "XA"},
    {"SELECT 1 INTO OUTFILE 'f'", "INTO OUTFILE"},
    {"CREATE TABLE t (a int) ENGINE = FEDERATED", "ENGINE FEDERATED"},
    {"CREATE TABLE t (a int) DATA DIRECTORY 'd'", "TABLE DIRECTORY"},
    {"CREATE FUNCTION f RETURNS STRING SONAME 'f.so'", "CREATE FUNCTION"},
    {"INVENTED 'secret'", "INVENTED"}};

static void a_statement_has_the_same_verdict_in_every_place(void **state) {
    (void)state;
    for (size_t i = 0; i < COUNT(places) * COUNT(statements); i++) {
        const char *const *place = places[i % COUNT(places)];
        const char *const *statement = statements[i / COUNT(places)];
        struct text sql = {0}, found = {0};
        text_view words[2];
        text_format(&sql, "%s%s%s", place[0], statement[0], place[1]);
        if (!sim_mysql_is_allowed(SIM_SQL_MYSQL, text_all(&sql), words)) {
            text_format(&found, "%.*s%s%.*s", TEXT_ARG(words[0]), words[1].len > 0 ? " " : "",
                        TEXT_ARG(words[1]));
        }
        if (strcmp(text_terminate(&found), statement[1]) != 0) {
            fail_msg("%s: \"%s\"", text_terminate(&sql), found.ptr);
        }
        text_free(&sql);
        text_free(&found);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_statement_has_the_same_verdict_in_every_place)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
