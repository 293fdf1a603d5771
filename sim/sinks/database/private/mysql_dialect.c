/* Adapts dumps and migrations to a private MySQL or MariaDB (dialect.h). */
#include "sim/os/files.h"
#include "sim/sinks/database/private/dialect.h"
#include "sim/sinks/wire/mysql_names.h"

#include <stdlib.h>

#define CREATES_DATABASE "CREATE ?(OR REPLACE )@(DATABASE|SCHEMA) *"

static text_view next(text_view sql, size_t *at) {
    return sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, at);
}

/* The schema's accounts are not created, so Waggle's account defines views and routines. */
static void remove_definer(struct text *sql) {
    text_view all = text_all(sql), token;
    size_t at = 0;
    if (!sim_sql_is_one_of(next(all, &at), "CREATE ALTER")) {
        return;
    }
    do {
        token = next(all, &at);
    } while (text_is(token, "=") ||
             sim_sql_is_one_of(token, "OR REPLACE ALGORITHM UNDEFINED MERGE TEMPTABLE"));
    if (!sim_sql_is_one_of(token, "DEFINER") || !text_is(next(all, &at), "=")) {
        return;
    }
    next(all, &at); /* the user, whose name may be a keyword */
    const char *kinds = "SQL VIEW TRIGGER PROCEDURE FUNCTION AGGREGATE EVENT PACKAGE";
    size_t end = at;
    for (text_view part; (part = next(all, &at)).len > 0 && !sim_sql_is_one_of(part, kinds);) {
        end = at;
    }
    sim_sql_replace(sql, text_between(token.ptr, all.ptr + end), "");
}

/* --- the rules -------------------------------------------------------------------------------- */

static bool create_database(struct sim_repair *repair) {
    text_add(&repair->first, "CREATE DATABASE ");
    sim_sql_put_name(&repair->first, repair->subject, '`');
    return true;
}

/* Each replacement treats case as the original does. An older server may reject it too. */
static const char *similar_collation(text_view name) {
    static const char *const similar[][2] = {
        {"utf8mb4_0900_bin", "utf8mb4_nopad_bin"},
        {"utf8mb4_nopad_bin", "utf8mb4_0900_bin"},
        {"utf8mb4_*0900_as_cs*", "utf8mb4_nopad_bin"},
        {"utf8mb4_*0900_as_ci", "utf8mb4_uca1400_nopad_as_ci"},
        {"utf8mb4_*0900_ai_ci", "utf8mb4_unicode_520_nopad_ci"},
        {"?(utf8mb4_)uca1400*_cs", "utf8mb4_0900_as_cs"},
        {"?(utf8mb4_)uca1400*_as_ci", "utf8mb4_0900_as_ci"},
        {"utf8mb4_*nopad*_ci", "utf8mb4_0900_ai_ci"},
        {"?(utf8mb4_)uca1400*_ci", "utf8mb4_unicode_520_ci"},
        {"utf8?(mb3)_uca1400*_ai_ci", "utf8mb3_unicode_520_ci"}};
    char *copy = cli_text("%.*s", TEXT_ARG(name));
    const char *found = NULL;
    for (size_t i = 0; found == NULL && i < sizeof similar / sizeof similar[0]; i++) {
        found = sim_script_matches(copy, similar[i][0]) ? similar[i][1] : NULL;
    }
    free(copy);
    return found;
}

static bool replace_collation(struct sim_repair *repair) {
    const char *similar = similar_collation(repair->subject);
    bool is_replaced = false;
    size_t at = 0;
    for (text_view token; similar != NULL && (token = next(text_all(&repair->sql), &at)).len > 0;) {
        if (sim_repair_names(repair, token)) {
            at = sim_sql_replace(&repair->sql, sim_sql_unquoted(token), similar) +
                 (token.len > repair->subject.len);
            is_replaced = true;
        }
    }
    if (is_replaced) {
        text_format(&repair->note, "the server lacks the collation %.*s, so %s replaces it\n",
                    TEXT_ARG(repair->subject), similar);
    }
    return is_replaced;
}

/* Both servers accept the empty item that remains in the list. */
static bool remove_mode(struct sim_repair *repair) {
    text_view mode = repair->subject;
    const char *found = memmem(repair->sql.ptr, repair->sql.len, mode.ptr, mode.len);
    if (found != NULL) {
        text_format(&repair->note, "the server lacks the SQL mode %.*s, so it is left out\n",
                    TEXT_ARG(mode));
        sim_sql_replace(&repair->sql, (text_view){found, mode.len}, "");
    }
    return found != NULL;
}

static const struct sim_repair_rule rules[] = {
    {"*error @(1007|1008)?", "*", sim_repair_skip, NULL}, /* the database exists, or does not */
    {"*@(Unknown|not exist|n't exist)*", "@(DROP|ALTER * DROP) *", sim_repair_skip_cleanup, NULL},
    {"Unknown database *", "*", create_database, NULL},
    {"Unknown collation*", "*", replace_collation, NULL},
    {"Unknown system variable *", "SET *", sim_repair_skip, NULL},
    {"Variable 'sql_mode' can't be set *", "SET *", remove_mode, NULL},

    {"*", "@(SOURCE|\\ .|LOAD DATA) *", NULL,
     "A schema cannot include other files. Join them, or use a folder of migrations"},
    {"*", "@(mysqldump :|mariadb - dump :|Warning :|Enter password) *", NULL,
     "This is a message of the dump program. Remove the line"},
    {"*", "@(\\ *|* pg_catalog *)", NULL,
     "This looks like PostgreSQL's SQL. If it is, use the database postgresql"},
    {"*", "*", NULL,
     "Correct or remove the statement. MySQL and MariaDB differ: if it needs the other one or a "
     "newer version, install that, and name its folder in WAGGLE_SERVER_PATH"}};

/* --- databases -------------------------------------------------------------------------------- */

/* The client needs no quotes around a name such as my-shop. */
static char *selected_database(text_view sql) {
    size_t at = 0;
    if (!sim_sql_is_one_of(next(sql, &at), "USE")) {
        return NULL;
    }
    text_view name = next(sql, &at);
    for (; at < sql.len && (unsigned char)sql.ptr[at] > ' '; at++) {
        name.len++;
    }
    return name.len == 0 ? NULL : cli_text("%.*s", TEXT_ARG(sim_sql_unquoted(name)));
}

static bool stays_in(text_view sql, const char *database) {
    struct text ignored = {0};
    bool stays = sim_mysql_rename(SIM_SQL_MYSQL, sql, database, sim_mysql_dialect.target.database,
                                  &ignored) == SIM_MYSQL_ONLY_THE_COPY;
    text_free(&ignored);
    return stays;
}

/* The only database that the statement names, or NULL. */
static char *named_database(text_view sql) {
    size_t at = 0;
    if (stays_in(sql, sim_mysql_dialect.target.database)) {
        return NULL;
    }
    for (text_view previous = TEXT_NONE, token; (token = next(sql, &at)).len > 0;
         previous = token) {
        bool is_qualified = text_is(token, ".");
        if (is_qualified || sim_sql_is_one_of(previous, "DATABASE SCHEMA")) {
            text_view candidate = sim_sql_unquoted(is_qualified ? previous : token);
            char *name = cli_text("%.*s", TEXT_ARG(candidate));
            if (stays_in(sql, name)) {
                return name;
            }
            free(name);
        }
    }
    return NULL;
}

static char *database_of_dump(const char *text) {
    const char *header = strstr(text, "\n-- Host: ");
    const char *label = header != NULL ? strstr(header, "Database: ") : NULL;
    const char *name = label != NULL ? label + strlen("Database: ") : "";
    int len = (int)strcspn(name, "\r\n");
    return len > 0 ? cli_text("%.*s", len, name) : NULL;
}

/* Files that create no database may still qualify some of their tables with its name. Routines are
 * no evidence of that name, because they can refer to databases that do not exist. */
static char *assumed_database(const struct sim_schema_files *files) {
    static const char evidence[] =
        "@(CREATE ?(OR REPLACE |UNIQUE )@(TABLE|INDEX|VIEW)|ALTER @(TABLE|DATABASE|SCHEMA)|"
        "INSERT INTO +([! ]) .|UPDATE|DELETE) *";
    char *name = NULL;
    bool creates_one = false;
    for (size_t i = 0; i < files->count && !creates_one; i++) {
        struct sim_script script = {SIM_SCRIPT_MYSQL, .text = text_of(files->items[i].text)};
        name = name != NULL ? name : database_of_dump(files->items[i].text);
        for (struct sim_statement each; !creates_one && sim_script_next(&script, &each);) {
            char *outline = sim_script_outline(SIM_SCRIPT_MYSQL, each.sql);
            creates_one = sim_script_matches(outline, CREATES_DATABASE);
            if (name == NULL) {
                name = sim_script_matches(outline, evidence) ? named_database(each.sql)
                                                             : selected_database(each.sql);
            }
            free(outline);
        }
    }
    if (creates_one || (name != NULL && sim_sql_is_one_of(text_of(name), "mysql sys"))) {
        free(name);
        return NULL;
    }
    return name;
}

const struct sim_schema_dialect sim_mysql_dialect = {
    .syntax = SIM_SCRIPT_MYSQL,
    .target = {"waggle", "waggle", "tester", true},
    .quote = '`',
    /* A replica would connect to the team's server. */
    .ignored = "@(@(CREATE|CREATE OR REPLACE|ALTER|DROP|RENAME) @(USER|ROLE)|GRANT|REVOKE|"
               "SET @(PASSWORD|ROLE|DEFAULT ROLE)|FLUSH PRIVILEGES|"
               "SET * @(gtid_purged|gtid_slave_pos)|CHANGE @(MASTER|REPLICATION)|"
               "@(START|STOP) @(SLAVE|REPLICA|ALL)|WARNINGS|NOWARNING|EXIT|QUIT) *",
    .harmless = "@(@(DROP|ALTER * DROP|CREATE @(DATABASE|SCHEMA)|"
                "SET * @(gtid_purged|gtid_slave_pos)|WARNINGS|NOWARNING|EXIT|QUIT) *|"
                "SET !(*GLOBAL*|*PERSIST*))",
    .privileges = "@(@(CREATE|CREATE OR REPLACE|ALTER|DROP|RENAME) @(USER|ROLE)|GRANT|REVOKE|"
                  "SET @(PASSWORD|ROLE|DEFAULT ROLE)|FLUSH PRIVILEGES) *",
    .system = "@(CREATE|DROP) DATABASE ?(IF ?(NOT )EXISTS )mysql *",
    .incomplete = "* near '' at line *",
    .rules = rules,
    .selected_database = selected_database,
    .assumed_database = assumed_database,
    .prepare = remove_definer,
    .list_databases = "SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN"
                      " ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1",
    .list_tables = "SHOW TABLES"};
