/* Adapts dumps and migrations to a private PostgreSQL (dialect.h). Its messages are in English. */
#include "sim/os/files.h"
#include "sim/sinks/database/private/dialect.h"
#include "sim/sinks/database/schema_notes.h"
#include "sim/sinks/wire/sql.h"

#define LOCALE_NOTE "a locale of the schema is not installed, so the locale C replaces it"

static text_view next(const struct sim_repair *repair, size_t *at) {
    return sim_sql_next_token(text_all(&repair->sql), at);
}

/* Moves past the next of these keywords, and returns it. Empty if there is none. */
static text_view find(const struct sim_repair *repair, const char *keywords, size_t *at) {
    text_view token;
    while ((token = next(repair, at)).len > 0 && !sim_sql_is_one_of(token, keywords)) {
    }
    return token;
}

/* Moves past `optional` if that comes next. Returns the token after it. */
static text_view next_after(const struct sim_repair *repair, const char *optional, size_t *at) {
    text_view token = next(repair, at);
    return text_is(token, optional) ? next(repair, at) : token;
}

/* --- missing objects -------------------------------------------------------------------------- */

/* A dump does not say which roles are members of others, so each one gets all privileges. */
static bool create_role(struct sim_repair *repair) {
    text_add(&repair->first, "CREATE ROLE ");
    sim_sql_put_name(&repair->first, repair->subject, '"');
    text_add(&repair->first, " SUPERUSER NOLOGIN");
    repair->changes_privileges = true;
    return true;
}

/* Flyway creates the schemas that its settings name, and `pg_dump --table` leaves them out. */
static bool create_schema(struct sim_repair *repair) {
    text_add(&repair->first, "CREATE SCHEMA ");
    sim_sql_put_name(&repair->first, repair->subject, '"');
    return true;
}

static bool create_first_schema_of_path(struct sim_repair *repair) {
    text_add(&repair->first, "DO $$BEGIN EXECUTE 'CREATE SCHEMA ' ||"
                             " split_part(current_setting('search_path'), ',', 1); END$$");
    return true;
}

static bool use_current_database(struct sim_repair *repair) {
    size_t at = 0;
    find(repair, "DATABASE", &at);
    text_view name = next(repair, &at);
    if (!sim_repair_names(repair, name)) {
        return false;
    }
    struct text current = {0};
    sim_sql_put_name(&current, text_of(repair->database), '"');
    sim_sql_replace(&repair->sql, name, text_terminate(&current));
    repair->keeps_meaning = true;
    text_free(&current);
    return true;
}

/* It may be meant for another application's database. */
static bool skip_other_database(struct sim_repair *repair) {
    text_format(&repair->note, "the schema does not create the database %.*s; to change the "
                "exporter's own, write `ALTER DATABASE %s`", TEXT_ARG(repair->subject),
                repair->database);
    return sim_repair_skip(repair);
}

/* The clause is [USING INDEX] TABLESPACE [=] name. */
static bool remove_tablespace(struct sim_repair *repair) {
    size_t at = 0;
    for (text_view first; (first = find(repair, "USING TABLESPACE", &at)).len > 0;) {
        size_t end = at;
        bool is_clause = sim_sql_is_one_of(first, "TABLESPACE") ||
                         (sim_sql_is_one_of(next(repair, &end), "INDEX") &&
                          sim_sql_is_one_of(next(repair, &end), "TABLESPACE"));
        if (is_clause && sim_repair_names(repair, next_after(repair, "=", &end))) {
            sim_sql_replace(&repair->sql, text_between(first.ptr, repair->sql.ptr + end), "");
            repair->keeps_meaning = true;
            return true;
        }
    }
    return false;
}

/* --- locales ---------------------------------------------------------------------------------- */

static bool keep_only_encoding(struct sim_repair *repair) {
    struct text plain = {0};
    size_t at = 0;
    find(repair, "DATABASE", &at);
    text_view name = next(repair, &at);
    find(repair, "ENCODING", &at);
    text_view encoding = next_after(repair, "=", &at);
    text_format(&plain, "CREATE DATABASE %.*s TEMPLATE template0%s%.*s", TEXT_ARG(name),
                encoding.len > 0 ? " ENCODING " : "", TEXT_ARG(encoding));
    text_free(&repair->sql);
    repair->sql = plain;
    repair->note.len = 0;
    text_add(&repair->note, "the server rejects the options of CREATE DATABASE, so the database "
                            "has the locale C");
    return true;
}

static bool replace_collation(struct sim_repair *repair) {
    struct sim_repair unqualified = {.subject = repair->subject};
    bool is_replaced = false;
    if (sim_sql_is_one_of(unqualified.subject, "pg_catalog.*")) {
        text_cut(&unqualified.subject, '.');
    }
    for (size_t at = 0; find(repair, "COLLATE FROM", &at).len > 0;) {
        text_view name = next(repair, &at);
        if (text_is(sim_sql_unquoted(name), "pg_catalog")) {
            name = next_after(repair, ".", &at);
        }
        if (sim_repair_names(&unqualified, name)) {
            at = sim_sql_replace(&repair->sql, name, "\"C\"");
            is_replaced = true;
        }
    }
    text_add(&repair->note, repair->note.len == 0 ? LOCALE_NOTE : "");
    return is_replaced;
}

static bool define_collation_as_c(struct sim_repair *repair) {
    size_t at = 0;
    for (text_view token; (token = next(repair, &at)).len > 0;) {
        if (text_is(token, "(")) {
            repair->sql.len = at;
            text_add(&repair->sql, "locale = 'C')");
            text_add(&repair->note, LOCALE_NOTE);
            return true;
        }
    }
    return false;
}

/* --- the rules -------------------------------------------------------------------------------- */

static bool leave_transaction(struct sim_repair *repair) {
    text_add(&repair->first, "COMMIT");
    return true;
}

/* The role that the script has chosen may have more privileges on the team's server. */
static bool become_superuser(struct sim_repair *repair) {
    text_add(&repair->first, "RESET SESSION AUTHORIZATION; RESET ROLE");
    return true;
}

#define MISSING(what) what " \"*\" does not exist*"
#define PRIVILEGES "@(GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) *"
#define SETTING "@(SET|RESET|ALTER @(DATABASE|ROLE|USER|SYSTEM)) *"

static const struct sim_repair_rule rules[] = {
    {"*error @(25001|2D000|55P04)?", "*", leave_transaction, NULL},
    {"*error 42501?", "*", become_superuser, NULL},

    {"*", "DROP @(DATABASE|ROLE|USER|OWNED) *", sim_repair_skip, NULL},
    {"* does not exist*", "@(DROP|ALTER * DROP|SELECT * lo_unlink) *", sim_repair_skip_cleanup,
     NULL},
    {"* does not exist*", "CREATE OR REPLACE VIEW * AS SELECT NULL *", sim_repair_skip_cleanup,
     NULL},
    {"@(database|role|schema) * already exists*",
     "CREATE @(@(DATABASE|ROLE|USER|GROUP) *|SCHEMA public )", sim_repair_skip, NULL},

    /* From a newer version, or from a cloud provider's variant. */
    {"unrecognized configuration parameter *", SETTING, sim_repair_skip, NULL},
    {"invalid value for parameter \"@(*_tablespace*|lc_*)\"*", SETTING, sim_repair_skip, NULL},
    {"@(unrecognized privilege type|role \"pg_)*", PRIVILEGES, sim_repair_skip, NULL},
    {"*", "GRANT * GRANTED BY *", sim_repair_skip, NULL},
    {"*", "SELECT * pg_restore_*_stats *", sim_repair_skip, NULL},

    {MISSING("role"), "*", create_role, NULL},
    {MISSING("schema"), "@(CREATE|GRANT|ALTER DEFAULT) *", create_schema, NULL},
    {"no schema has been selected *", "*", create_first_schema_of_path, NULL},
    {MISSING("database"), "ALTER DATABASE !(* OWNER TO *)", skip_other_database, NULL},
    {MISSING("database"), "*", use_current_database, NULL},
    {MISSING("tablespace"), "* @(SET|ON) TABLESPACE *", sim_repair_skip, NULL},
    {MISSING("tablespace"), "*", remove_tablespace, NULL},

    {"*@(locale|collation|LC_|ICU|encoding|not recognized)*", "CREATE DATABASE *",
     keep_only_encoding, NULL},
    {"collation \"?(pg_catalog.)@([a-z][a-z]_[a-z][a-z]|C.|pg_[cu]|unicode)*does not exist*", "*",
     replace_collation, NULL},
    {"could not create locale *", "CREATE COLLATION *", define_collation_as_c, NULL},

    {"*@(not available|control file)*", "CREATE EXTENSION *", NULL,
     "Install the extension's package, or remove the statement if the exporter does not need it"},
    {"*", "@(* ` |SET @ )*", NULL,
     "This looks like MySQL's SQL. If it is, use the database mysql"},
    {"invalid byte sequence *", "*", NULL, "Save the file as UTF-8"},
    {"* does not exist*", "*", NULL,
     "The schema must create everything that it uses. If it is for a newer PostgreSQL, name the "
     "folder of that version in WAGGLE_SERVER_PATH"},
    {"*", "*", NULL,
     "Correct or remove the statement. If it needs a newer PostgreSQL, name the folder of that "
     "version in WAGGLE_SERVER_PATH"}};

/* --- databases -------------------------------------------------------------------------------- */

/* pg_dump writes \connect NAME, or \connect -reuse-previous=on "dbname='NAME'". */
static char *selected_database(text_view sql) {
    size_t at = 1;
    if (sql.ptr[0] != '\\' || !sim_sql_is_one_of(sim_sql_next_token(sql, &at), "c connect")) {
        return NULL;
    }
    const char *key = memmem(sql.ptr, sql.len, "dbname=", strlen("dbname="));
    at = key != NULL ? (size_t)(key - sql.ptr) + strlen("dbname=") : at;
    text_view token = sim_sql_next_token(sql, &at), name = sim_sql_unquoted(token);
    for (; name.ptr == token.ptr && at < sql.len && strchr(" \t;\"'", sql.ptr[at]) == NULL; at++) {
        name.len++;
    }
    return name.len == 0 || text_is(name, "-") ? NULL : cli_text("%.*s", TEXT_ARG(name));
}

#define TABLES " FROM pg_tables WHERE schemaname !~ '^(pg_|information_schema$)'"

/* The settings of the schema's roles, which apply in this database. */
#define ROLE_SETTINGS                                                                              \
    "(SELECT rolname, split_part(s, '=', 1) AS key, substr(s, strpos(s, '=') + 1) AS value"        \
    " FROM pg_db_role_setting JOIN pg_roles r ON r.oid = setrole, unnest(setconfig) s"             \
    " WHERE rolname <> current_user AND setdatabase IN"                                            \
    " (0, (SELECT oid FROM pg_database WHERE datname = current_database()))) AS settings"
#define PATHS                                                                                      \
    "(SELECT rolname, replace(value, '\"$user\"', quote_ident(rolname)) AS value FROM "            \
    ROLE_SETTINGS " WHERE key = 'search_path' UNION SELECT rolname, quote_ident(rolname)"          \
    " FROM pg_roles WHERE rolname <> current_user AND rolname IN (SELECT schemaname" TABLES "))"   \
    " AS paths"
#define TABLES_ON_PATH                                                                             \
    "(SELECT count(*)" TABLES " AND schemaname <> 'public' AND"                                    \
    " quote_ident(schemaname) = ANY (string_to_array(value, ', ')))"
#define HAS_CHOSEN "current_setting('waggle.roles', true) <> ''"
#define WARN(format) "SELECT format('" SIM_SCHEMA_WARNING format "', "

/* The exporter logs in as `postgres`, so it needs the search path of the team's role: the one that
 * the schema sets, or the schema with the role's name. Adding any other schema would hide the bug
 * of an exporter that forgets its own SET search_path when it reconnects. Nothing says which role
 * is the exporter's, so paths with more tables come first, and other settings are only named. */
static const char finish[] =
    "DO $$DECLARE path text; roles text; BEGIN"
    " SELECT string_agg(value, ', ' ORDER BY " TABLES_ON_PATH " DESC, value) INTO path"
    "  FROM (SELECT DISTINCT value FROM " PATHS ") AS each;"
    " SELECT string_agg(DISTINCT rolname::text, ', ') INTO roles FROM " PATHS ";"
    " IF path <> '' AND"
    "  (SELECT source = 'default' FROM pg_settings WHERE name = 'search_path') THEN"
    "  path := CASE WHEN EXISTS (SELECT" TABLES " AND schemaname = 'public')"
    "   THEN 'public, ' || path ELSE path || ', public' END;"
    "  EXECUTE format('ALTER DATABASE %I SET search_path = %s', current_database(), path);"
    "  PERFORM set_config('search_path', path, false), set_config('waggle.roles', roles, false);"
    " END IF; END$$;"
    "SELECT format('%sthe exporter gets the search path %s, from the role%s %s. To choose another, "
    "add `ALTER DATABASE %I SET search_path = ...;`',"
    " CASE WHEN count(DISTINCT value) > 1 THEN '" SIM_SCHEMA_WARNING "' ELSE '" SIM_SCHEMA_REMARK
    "' END, current_setting('search_path'), CASE WHEN count(DISTINCT rolname) > 1 THEN 's' END,"
    " current_setting('waggle.roles', true), current_database())"
    " FROM " PATHS " HAVING " HAS_CHOSEN ";"
    WARN("the role %s sets %s, which the exporter does not get. If that role is the exporter''s, "
         "use `ALTER DATABASE %I SET` instead")
    " rolname, string_agg(DISTINCT key, ', '), current_database()) FROM " ROLE_SETTINGS
    " WHERE key <> 'search_path' OR (" HAS_CHOSEN ") IS NOT TRUE GROUP BY rolname ORDER BY rolname;"
    WARN("the connection limit of %s does not apply to the exporter")
    " string_agg(name, ', ' ORDER BY name)) FROM (SELECT rolname::text AS name FROM pg_roles"
    " WHERE rolconnlimit > 0 UNION SELECT datname::text FROM pg_database WHERE datconnlimit > 0)"
    " AS limited HAVING count(*) > 0;"
    WARN("the row security of %s does not apply to the exporter")
    " string_agg(tablename::text, ', ' ORDER BY tablename))" TABLES
    " AND rowsecurity HAVING count(*) > 0;"
    WARN("ALTER SYSTEM has no effect on %s. Use `ALTER DATABASE %I SET` instead")
    " string_agg(name, ', ' ORDER BY name), current_database()) FROM pg_file_settings f"
    " WHERE sourcefile LIKE '%auto.conf' AND NOT EXISTS (SELECT FROM pg_settings s"
    " WHERE s.name = f.name AND s.sourcefile = f.sourcefile) HAVING count(*) > 0;"
    "SELECT format('" SIM_SCHEMA_REMARK "no table is on the search path. If the exporter does not "
    "name their schema, add `ALTER DATABASE %I SET search_path = %I;`', current_database(),"
    " min(schemaname::text))" TABLES
    " HAVING NOT bool_or(schemaname = ANY (current_schemas(false)))";

const struct sim_schema_dialect sim_postgresql_dialect = {
    .syntax = SIM_SCRIPT_POSTGRESQL,
    .target = {"public", "waggle", "postgres", true},
    .quote = '"',
    /* A subscription would connect to the team's server, and a tablespace would use its folder. */
    .ignored = "@(\\ @(c|connect|restrict|unrestrict|echo|timing|encoding SQL_ASCII|"
               "set ON_ERROR_STOP @(on|1|true))|"
               "@(CREATE|ALTER|DROP|COMMENT ON) @(SUBSCRIPTION|TABLESPACE)|SECURITY LABEL|"
               "DROP DATABASE ?(IF EXISTS )@(postgres|template1)|"
               "ALTER @(ROLE|USER) @(postgres|CURRENT_USER) "
               "?(* )@(PASSWORD|NOSUPERUSER|NOLOGIN)) *",
    /* A session's own settings end with it, and a tablespace only says where data is kept. */
    .harmless = "@(\\|SET|RESET|DROP|ALTER * DROP|SELECT * @(lo_unlink|pg_restore_*_stats)|"
                "CREATE OR REPLACE VIEW * AS SELECT NULL|CREATE @(DATABASE|SCHEMA)|COMMENT ON|"
                "* TABLESPACE|ALTER DATABASE * OWNER TO) *",
    .privileges = "@(" PRIVILEGES "|@(CREATE @(ROLE|USER|GROUP)|SECURITY LABEL) *|"
                  "ALTER @(ROLE|USER) !(* SET *))",
    .rules = rules,
    .selected_database = selected_database,
    .begin_migration = "BEGIN",
    .end_migration = "RESET SESSION AUTHORIZATION; RESET ROLE; RESET search_path",
    .list_databases = "SELECT datname FROM pg_catalog.pg_database"
                      " WHERE datallowconn AND datname <> 'template1' ORDER BY 1",
    .list_tables = "SELECT tablename" TABLES,
    .finish = finish};
