/* See postgresql_scope.h. The server itself confines queries and changes of rows to one database.
 * That leaves the statements that take a kind of object, and the server's own functions: of these,
 * only the listed ones pass. Text that is no statement passes too, so that an exporter that builds
 * bad SQL gets its syntax error. */
#include "sim/sinks/wire/postgresql_scope.h"

#include "sim/sinks/wire/sql.h"
#include "sim/sinks/wire/sql_calls.h"

#include <ctype.h>

enum { NESTING_MAX = 4 }; /* of SQL in strings */

static const char modifiers[] = "OR REPLACE GLOBAL LOCAL TEMP TEMPORARY UNLOGGED UNIQUE RECURSIVE "
                                "MATERIALIZED DEFAULT IF NOT EXISTS";
static const char local_kinds[] =
    "TABLE COLUMN CONSTRAINT INDEX VIEW SEQUENCE SCHEMA TYPE DOMAIN FUNCTION PROCEDURE ROUTINE "
    "AGGREGATE OPERATOR CAST COLLATION CONVERSION TRIGGER EVENT RULE POLICY STATISTICS TEXT LARGE "
    "PRIVILEGES PUBLICATION EXTENSION "
    "NULL IDENTITY EXPRESSION"; /* in the last part of an ALTER TABLE that a routine assembles */
static const char local_languages[] = "sql plpgsql plperl pltcl plv8";
static const char local_extensions[] =
    "plpgsql plperl pltcl plv8 autoinc bloom btree_gin btree_gist citext cube dict_int "
    "earthdistance fuzzystrmatch hll hstore insert_username intarray isn lo ltree moddatetime "
    "pg_jsonschema pg_partman pg_stat_statements pg_trgm pg_uuidv7 pgcrypto postgis* seg tablefunc "
    "tcn timescaledb* tsm_system_* unaccent uuid-ossp vector";
static const char system_functions[] = "pg_* dblink* lo_export";
static const char local_system_functions[] =
    "pg_advisory_* pg_try_advisory_* pg_get_* pg_is_* pg_has_* pg_current_* pg_last_* pg_sleep* "
    "pg_stat_get_* pg_snapshot_* pg_xact_* pg_partition_* pg_sequence_* pg_index* pg_column_* "
    "pg_relation_* pg_tablespace_* pg_event_trigger_* pg_identify_* pg_input_* pg_size_* "
    "pg_encoding_* pg_control_* *_is_visible *_size *_encoding *_time pg_backend_pid pg_notify "
    "pg_blocking_pids pg_listening_channels pg_typeof pg_trigger_depth pg_my_temp_schema "
    "pg_options_to_table pg_describe_object pg_collation_for pg_export_snapshot pg_wal_lsn_diff "
    "pg_visible_in_snapshot pg_show_all_settings";

struct check {
    const char *database;
    struct text *what;
};

/* Functions that look ahead take a copy. */
struct reader {
    text_view sql;
    size_t at;
};

static text_view next(struct reader *reader) {
    return sim_sql_next_token(reader->sql, &reader->at);
}

static bool is(text_view token, const char *words) { return sim_sql_is_one_of(token, words); }

static bool ends_statement(text_view token) { return token.len == 0 || text_is(token, ";"); }

static bool is_word(text_view token) {
    return token.len > 0 && isalpha((unsigned char)token.ptr[0]);
}

static bool is_string(text_view token) {
    return token.len >= 2 && (token.ptr[token.len - 1] == '\'' ||
                              (token.ptr[0] == '$' && token.ptr[token.len - 1] == '$'));
}

static bool fail(const struct check *check, text_view first, text_view second) {
    text_put(check->what, first);
    if (is_word(second) && !is_string(second)) {
        text_format(check->what, " %.*s", TEXT_ARG(second));
    }
    return false;
}

/* --- statements: each function gets what follows the verb ------------------------------------- */

static text_view next_after_modifiers(struct reader *reader) {
    text_view token = next(reader);
    while (is(token, modifiers)) {
        token = next(reader);
    }
    return token;
}

/* The first of `words` outside parentheses, or the end of the statement. */
static text_view find(struct reader *reader, const char *words) {
    text_view token = next(reader);
    for (int64_t depth = 0; !ends_statement(token) && (depth > 0 || !is(token, words));) {
        depth += text_is(token, "(") - text_is(token, ")");
        token = next(reader);
    }
    return token;
}

static bool keeps_own_database(const struct check *check, struct reader rest) {
    return check->database != NULL && text_is(sim_sql_unquoted(next(&rest)), check->database) &&
           is(next(&rest), "SET RESET IS TO FROM");
}

static bool check_definition(const struct check *check, text_view verb, struct reader rest) {
    text_view kind = next_after_modifiers(&rest);
    if (is(verb, "CREATE") && is(kind, "EXTENSION")) {
        text_view name = sim_sql_unquoted(next_after_modifiers(&rest));
        return is(name, local_extensions) || fail(check, text_of("CREATE EXTENSION"), name);
    }
    if (is(verb, "ALTER COMMENT") && is(kind, "DATABASE") && keeps_own_database(check, rest)) {
        return true;
    }
    return !is_word(kind) || is(kind, local_kinds) || fail(check, verb, kind);
}

/* Without ON, it changes the members of a role. The word TABLE is optional. */
static bool check_privileges(const struct check *check, text_view verb, struct reader rest) {
    text_view word = find(&rest, "ON TO FROM");
    if (!is(word, "ON")) {
        return ends_statement(word) || fail(check, verb, TEXT_NONE);
    }
    text_view kind = next(&rest);
    return !is(kind, "DATABASE TABLESPACE PARAMETER") ||
           (is(kind, "DATABASE") && keeps_own_database(check, rest)) || fail(check, verb, kind);
}

static bool check_copy(const struct check *check, text_view verb, struct reader rest) {
    text_view direction = find(&rest, "TO FROM");
    return ends_statement(direction) || is(next(&rest), "STDIN STDOUT") ||
           fail(check, verb, direction);
}

/* In a routine, most of these verbs can also be the names of variables. */
static bool check_statement(const struct check *check, text_view verb, struct reader rest) {
    struct reader further = rest;
    text_view second = next(&further);
    if (is(verb, "CREATE ALTER DROP")) {
        return check_definition(check, verb, rest);
    }
    if (is(verb, "COMMENT") && is(second, "ON")) {
        return check_definition(check, verb, further);
    }
    if (is(verb, "GRANT REVOKE")) {
        return check_privileges(check, verb, rest);
    }
    if (is(verb, "COPY") && !text_is(second, ":")) {
        return check_copy(check, verb, rest);
    }
    bool is_never_local =
        (is(verb, "LOAD") && is_string(second)) || (is(verb, "IMPORT REASSIGN SECURITY PREPARE") &&
                                                    is(second, "FOREIGN OWNED LABEL TRANSACTION"));
    return !is_never_local || fail(check, verb, second);
}

/* --- words anywhere in a statement ------------------------------------------------------------ */

/* A superuser can change the catalogues that all databases share. */
static bool check_target(const struct check *check, text_view verb, struct reader rest) {
    text_view table = next(&rest);
    while (text_is(table, ".") || is(sim_sql_unquoted(table), "INTO FROM ONLY TABLE pg_catalog")) {
        table = next(&rest);
    }
    table = sim_sql_unquoted(table);
    return !is(table, "pg_*") || is(table, "pg_temp pg_settings") || fail(check, verb, table);
}

static bool check_call(const struct check *check, text_view function) {
    return !is(function, system_functions) || is(function, local_system_functions) ||
           fail(check, function, TEXT_NONE);
}

static bool check_language(const struct check *check, struct reader rest) {
    text_view keyword = find(&rest, "LANGUAGE");
    text_view name = sim_sql_unquoted(next(&rest));
    return ends_statement(keyword) || is(name, local_languages) || fail(check, keyword, name);
}

/* --- SQL in strings --------------------------------------------------------------------------- */

static void put_contents(struct text *out, text_view string) {
    if (string.ptr[0] == '$') {
        size_t tag = (size_t)((char *)memchr(string.ptr + 1, '$', string.len - 1) - string.ptr) + 1;
        text_put(out, string.len >= 2 * tag ? (text_view){string.ptr + tag, string.len - 2 * tag}
                                            : TEXT_NONE);
        return;
    }
    bool has_escapes = string.ptr[0] != '\'';
    for (size_t at = 1 + (size_t)has_escapes; at + 1 < string.len; at++) {
        bool is_escape = has_escapes && string.ptr[at] == '\\';
        at += is_escape || string.ptr[at] == '\'';
        bool is_space = is_escape && strchr("nrt", string.ptr[at]) != NULL;
        text_put(out, (text_view){is_space ? "\n" : string.ptr + at, 1});
    }
}

static bool defines_routine(text_view verb, struct reader rest) {
    return is(verb, "DO") ||
           (is(verb, "CREATE") && is(next_after_modifiers(&rest), "FUNCTION PROCEDURE"));
}

static bool has_dynamic_sql(struct reader body) {
    for (text_view token; (token = next(&body)).len > 0;) {
        if (is(token, "EXECUTE") && !is(next(&body), "FUNCTION PROCEDURE ON")) {
            return true;
        }
    }
    return false;
}

static bool check_text(const struct check *check, text_view sql, int nesting);

/* NOLINTNEXTLINE(misc-no-recursion): limited by NESTING_MAX */
static bool check_string(const struct check *check, text_view string, int nesting) {
    struct text contents = {0};
    put_contents(&contents, string);
    bool good = nesting < NESTING_MAX ? check_text(check, text_all(&contents), nesting + 1)
                                      : fail(check, text_of("EXECUTE"), TEXT_NONE);
    text_free(&contents);
    return good;
}

/* In a routine that executes strings, any string may be SQL, except in a message, a row or a
 * condition. */
/* NOLINTNEXTLINE(misc-no-recursion): limited by NESTING_MAX */
static bool check_text(const struct check *check, text_view sql, int nesting) {
    struct reader rest = {sql, 0};
    struct sim_sql_calls calls = {0};
    bool is_dynamic = nesting > 0 && has_dynamic_sql(rest);
    bool good = true, is_start = true, has_sql_in_strings = false;
    for (text_view token; good && (token = next(&rest)).len > 0;) {
        if (is_start) {
            bool is_routine = defines_routine(token, rest);
            has_sql_in_strings =
                is_routine || (is_dynamic && !is(token, "RAISE INSERT UPDATE IF ELSIF"));
            good = is_routine ? check_language(check, rest) : check_statement(check, token, rest);
        }
        good = good && check_call(check, sim_sql_called(&calls, token));
        if (good && is(token, "INSERT UPDATE DELETE MERGE TRUNCATE")) {
            good = check_target(check, token, rest);
        } else if (good && has_sql_in_strings && is_string(token)) {
            good = check_string(check, token, nesting);
        }
        is_start = text_is(token, ";") || (nesting > 0 && is(token, "BEGIN THEN ELSE LOOP"));
    }
    return good;
}

bool sim_pg_stays_in_database(text_view sql, const char *database, struct text *what) {
    return check_text(&(struct check){database, what}, sql, 0);
}
