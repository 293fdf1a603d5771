/* The names of databases in MySQL's SQL. The original is `shop`, and its copy is `run`. */
#include "sim/sinks/wire/mysql_names.h"

#include <setjmp.h>
#include <stdint.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])

/* Each ~ is a place where a database is named. A plain `shop` is something else. */
static const char *const with_databases[] = {
    "INSERT INTO ~.t (shop, bank) VALUES ('shop.t', 1.5) -- shop.t",
    "INSERT ~ /* */ . shop SET bank = shop.a",
    "REPLACE LOW_PRIORITY ~.t (shop, bank) SELECT shop.a FROM ~.shop",
    "UPDATE t value, ~.u SET shop = 1, bank = ~.u.a",
    "UPDATE t JOIN ~.shop bank ON t.a = shop.a, (~.v, ~.w) SET bank.a = ~.f(1)",
    "DELETE t FROM t, ~.shop bank WHERE shop.a IN (SELECT 1 FROM u, ~.v)",
    "DELETE FROM t USING t, ~.shop bank",
    "/*!50000 TRUNCATE ~.shop */; SELECT bank FROM ~.t",
    "DROP TABLE IF EXISTS ~.shop, ~.bank, shop, bank",
    "CREATE TABLE IF NOT EXISTS ~.t (shop int, bank int REFERENCES ~.u (a))",
    "CREATE INDEX shop ON ~.t (bank)",
    "ALTER TABLE t ALTER shop SET DEFAULT 1, ADD bank int, RENAME TO ~.u",
    ("CREATE TRIGGER shop AFTER INSERT ON ~.t FOR EACH ROW BEGIN IF NEW.a THEN CALL ~.p(NEW.a); "
     "END IF; INSERT INTO ~.u (bank) VALUES (NEW.b); END"),
    "SELECT NEXT VALUE FOR ~.s",
    "INSERT INTO shop (bank) VALUES (NEXT VALUE FOR ~.s), (NEXTVAL(~.s)), (SETVAL(~.s, 1))",
    "CREATE TABLE shop (bank text CHARACTER SET utf8mb4, a int DEFAULT nextval(~.s))",
    "UPDATE t JOIN u ON IF(t.a, 1, 0), ~.v SET shop = bank",
    "UPDATE t JOIN u ON CASE t.a WHEN u.a THEN 1 END, ~.v SET shop = bank",
    "UPDATE shop USE INDEX FOR ORDER BY (bank), ~.u SET b = 1",
    "IF shop = bank THEN ALTER SEQUENCE ~.s RESTART",
    "SET STATEMENT a = 1 FOR LOCK TABLES shop READ, ~.bank WRITE",
    "CREATE DATABASE IF NOT EXISTS ~",
    "DROP SCHEMA ~"};

static const char *const without_databases[] = {
    "SELECT shop.a, x.*, EXTRACT(DAY FROM shop.b), .5, 1.e3 FROM shop, t x ORDER BY x.a, shop.b",
    "SELECT .5 FROM t USE INDEX (shop) WHERE EXISTS (SELECT 1 FROM u WHERE u.a = t.a)",
    "INSERT INTO t VALUES (1) AS n ON DUPLICATE KEY UPDATE a = t.a, b = IF(n.b, t.b, n.b)",
    "SELECT t.a FROM t LEFT JOIN u ON (u.a = t.a AND f(u.b, t.b)) JOIN v ON v.a = REPLACE(t.a)",
    "SET @@session.autocommit = 0, @a.b = 1",
    "INSERT INTO t (t.a, t.b) SELECT j.a, 1 FROM u, JSON_TABLE(u.doc, '$' COLUMNS (a int)) j",
    "BEGIN DECLARE a int; DECLARE b int DEFAULT NEW.b; CASE NEW.a WHEN 1 THEN DO 0; END CASE; END",
    "DELETE shop.* FROM shop",
    "SELECT user FROM mysql.user",
    "SHOW COLUMNS FROM shop",
    "ALTER DATABASE CHARACTER SET utf8mb4",
    "INSERT INTO run.t VALUES ('\\' shop.t')"};

static void expect(const char *sql, const char *renamed, enum sim_mysql_reach reach) {
    struct text out = {0};
    enum sim_mysql_reach found = sim_mysql_rename(SIM_SQL_MYSQL, text_of(sql), "shop", "run", &out);
    if (found != reach) {
        fail_msg("%s has the reach %d", sql, found);
    }
    assert_string_equal(text_terminate(&out), renamed);
    text_free(&out);
}

/* Puts `name` at the place number `nth`, and the copy at the other ones. */
static const char *fill(struct text *out, const char *pattern, size_t nth, const char *name) {
    out->len = 0;
    for (size_t place = 0; *pattern != '\0'; pattern++) {
        text_put(out, *pattern != '~' ? (text_view){pattern, 1}
                                      : text_of(place++ == nth ? name : "`run`"));
    }
    return text_terminate(out);
}

static void the_original_is_replaced_and_another_database_is_reported(void **state) {
    const char *const originals[] = {"shop", "`shop`", "\"shop\"", "SHOP"};
    struct text sql = {0}, renamed = {0};
    (void)state;
    for (size_t i = 0; i < COUNT(with_databases); i++) {
        const char *pattern = with_databases[i];
        size_t nth = 0;
        for (const char *at = pattern; (at = strchr(at, '~')) != NULL; at++, nth++) {
            for (size_t k = 0; k < COUNT(originals); k++) {
                expect(fill(&sql, pattern, nth, originals[k]), fill(&renamed, pattern, 0, "`run`"),
                       SIM_MYSQL_ONLY_THE_COPY);
            }
            fill(&sql, pattern, nth, "bank");
            expect(sql.ptr, sql.ptr, SIM_MYSQL_ANOTHER_DATABASE);
        }
    }
    text_free(&sql);
    text_free(&renamed);
}

static void other_names_stay(void **state) {
    (void)state;
    for (size_t i = 0; i < COUNT(without_databases); i++) {
        expect(without_databases[i], without_databases[i], SIM_MYSQL_ONLY_THE_COPY);
    }
}

static void questions_about_the_schema_describe_the_copy(void **state) {
    (void)state;
    expect("USE bank; SHOW TABLES FROM shop", "USE `run`; SHOW TABLES FROM `run`",
           SIM_MYSQL_ONLY_THE_COPY);
    expect("SELECT 1 FROM information_schema.tables WHERE table_schema = 'shop' AND "
           "table_name = 'shop'",
           "SELECT 1 FROM information_schema.tables WHERE table_schema = 'run' AND "
           "table_name = 'shop'",
           SIM_MYSQL_ONLY_THE_COPY);
}

static void what_could_write_elsewhere_is_reported(void **state) {
    (void)state;
    expect("PREPARE s FROM @sql", "PREPARE s FROM @sql", SIM_MYSQL_DYNAMIC_SQL);
    expect("EXECUTE IMMEDIATE @sql", "EXECUTE IMMEDIATE @sql", SIM_MYSQL_DYNAMIC_SQL);
    expect("DELETE FROM mysql.user", "DELETE FROM mysql.user", SIM_MYSQL_ANOTHER_DATABASE);
    expect("DELETE FROM bank.1", "DELETE FROM bank.1", SIM_MYSQL_ANOTHER_DATABASE);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_original_is_replaced_and_another_database_is_reported),
        cmocka_unit_test(other_names_stay),
        cmocka_unit_test(questions_about_the_schema_describe_the_copy),
        cmocka_unit_test(what_could_write_elsewhere_is_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
