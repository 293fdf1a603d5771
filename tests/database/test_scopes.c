/* Which statements write, and which stay in the run's database. */
#include "sim/sinks/wire/postgresql_scope.h"
#include "sim/sinks/wire/sql.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void expect(const char *sql, const char *refused) {
    struct text what = {0};
    bool stays = sim_pg_stays_in_database(text_of(sql), "own", &what);
    if (stays != (refused[0] == '\0') || strcmp(text_terminate(&what), refused) != 0) {
        fail_msg("`%s` gives `%s`", sql, text_terminate(&what));
    }
    text_free(&what);
}

static void passes(const char *sql) { expect(sql, ""); }

static void statements_of_clients_and_migrations_pass(void **state) {
    (void)state;
    passes("INSERT INTO t VALUES ('; DROP DATABASE x', $$; DROP ROLE y$$) -- ; DROP USER z");
    passes("CREATE UNLOGGED TABLE IF NOT EXISTS role (language text, \"user\" int)");
    passes("ALTER TABLE t DROP database; CREATE UNIQUE INDEX CONCURRENTLY i ON t (a)");
    passes("CREATE EXTENSION IF NOT EXISTS \"uuid-ossp\"; COMMENT ON COLUMN t.a IS 'Drop it'");
    passes("GRANT SELECT (a) ON t TO x; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO x");
    passes("ALTER DATABASE own SET timezone = UTC; GRANT ALL ON DATABASE \"own\" TO x");
    passes("COPY t (a) FROM STDIN; COPY (SELECT a FROM t) TO STDOUT; SET ROLE x; DISCARD ALL");
    passes("SELECT pg_catalog.pg_get_expr(a, b), pg_try_advisory_xact_lock(1) FROM pg_attrdef");
    passes("DO $$DECLARE comment text; load int; BEGIN comment := 'Create user'; load := 1; END$$");
    passes("DO $$BEGIN EXECUTE format('DROP TABLE %I', t); RAISE 'drop failed'; END$$");
    passes("DO $$BEGIN EXECUTE 'ALTER TABLE t ALTER ' || c || ' DROP NOT NULL'; END$$");
    passes("DO $$BEGIN EXECUTE s; INSERT INTO log VALUES ('Create partition'); END$$");
    passes("CREATE FUNCTION f(language text) RETURNS int AS 'SELECT 1' LANGUAGE 'sql'");
    passes("INSERT INTO t VALUES ('it'); s unescaped')");
}

static void statements_that_reach_further_do_not(void **state) {
    (void)state;
    expect("SELECT 1; /* c */ drop database if exists own", "drop database");
    expect("-- c\rALTER SYSTEM SET fsync = off", "ALTER SYSTEM");
    expect("ALTER DATABASE orders SET timezone = UTC", "ALTER DATABASE");
    expect("ALTER DATABASE own RENAME TO x", "ALTER DATABASE");
    expect("CREATE NOVELTY x", "CREATE NOVELTY");
    expect("CREATE EXTENSION dblink", "CREATE EXTENSION dblink");
    expect("COMMENT ON ROLE x IS 'y'", "COMMENT ROLE");
    expect("GRANT admin TO x", "GRANT");
    expect("REVOKE CONNECT ON DATABASE orders FROM PUBLIC", "REVOKE DATABASE");
    expect("COPY (SELECT 1 FROM stdin) TO 'file'", "COPY TO");
    expect("REASSIGN OWNED BY a TO b", "REASSIGN OWNED");
    expect("PREPARE TRANSACTION 'x'", "PREPARE TRANSACTION");
    expect("UPDATE ONLY pg_catalog.pg_database SET datallowconn = false", "UPDATE pg_database");
    expect("SELECT pg_catalog.\"pg_terminate_backend\" (1)", "pg_terminate_backend");
    expect("DO $x$BEGIN IF true THEN CREATE ROLE x; END IF; END$x$", "CREATE ROLE");
    expect("DO 'DECLARE s text := ''DROP ROLE '' || r; BEGIN EXECUTE s; END'", "DROP ROLE");
    expect("DO $$BEGIN IF a = 'drop it' THEN EXECUTE 'DROP ROLE x'; END IF; END$$", "DROP ROLE");
    expect("CREATE OR REPLACE PROCEDURE p() AS 'x' LANGUAGE plpython3u", "LANGUAGE plpython3u");
}

static void expect_effect(const char *sql, enum sim_sql_effect effect) {
    size_t at = 0, mysql_at = 0;
    if (sim_sql_next_statement(text_of(sql), &at)->effect != effect ||
        sim_sql_next_mysql_statement(SIM_SQL_MYSQL, text_of(sql), &mysql_at)->effect != effect) {
        fail_msg("%s", sql);
    }
}

static void a_query_with_an_unknown_function_writes(void **state) {
    (void)state;
    expect_effect("SELECT put(1, 'a')", SIM_SQL_WRITES);
    expect_effect("select * from app.put (1) as result", SIM_SQL_WRITES);
    expect_effect("WITH r AS (SELECT 1 a) SELECT count(put(a)) FROM r", SIM_SQL_WRITES);
    expect_effect("SELECT coalesce(max(a), 0) FROM t WHERE b IN ('put(1)')", SIM_SQL_READS);
    expect_effect("WITH r (a) AS (VALUES (1)) SELECT * FROM (TABLE r) t (b)", SIM_SQL_READS);
    expect_effect("SELECT 1; SELECT put(1)", SIM_SQL_READS);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(statements_of_clients_and_migrations_pass),
                                       cmocka_unit_test(statements_that_reach_further_do_not),
                                       cmocka_unit_test(a_query_with_an_unknown_function_writes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
