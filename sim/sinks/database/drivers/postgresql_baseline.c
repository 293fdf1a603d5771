/* See postgresql_baseline.h. A fingerprint is the number of rows and the sum of their transaction
 * IDs, which every insert, update and delete changes. */
#include "sim/sinks/database/drivers/postgresql_baseline.h"

#include <poll.h>
#include <stdlib.h>

enum { SESSION_POLLS = 1000, SHORTCUTS_IN_A_ROW = 30 };
enum { MOST_DROPS = 100 }; /* dead rows pile up in the server's catalog */

#define FINGERPRINT "ARRAY[count(*), sum(xmin::text::bigint)]"
#define AND_OF(catalog, oid) " UNION ALL SELECT xmin FROM " catalog " WHERE " oid " >= 16384"
#define SCHEMAS "pg_namespace WHERE nspname !~ '^pg_'"
/* `t`: whatever has rows or a value, also if it belongs to an extension. */
#define RELATIONS                                                                                  \
    "WITH t AS (SELECT oid, relkind, reltoastrelid,"                                               \
    " format('%s.%I', relnamespace::regnamespace, relname) AS name,"                               \
    " pg_relation_size(oid) = 0 AND relkind = 'r' AS is_empty FROM pg_class"                       \
    " WHERE oid >= 16384 AND relkind IN ('r', 'm', 'S') AND relispopulated) "

/* Almost every object has a row in pg_depend, so the other catalogs matter for ALTER. */
static const char catalog[] =
    "SELECT " FINGERPRINT " FROM (SELECT xmin FROM " SCHEMAS
    AND_OF("pg_depend", "objid") AND_OF("pg_class", "oid") AND_OF("pg_attribute", "attrelid")
    AND_OF("pg_proc", "oid") AND_OF("pg_type", "oid") AND_OF("pg_enum", "oid")
    AND_OF("pg_constraint", "oid") AND_OF("pg_trigger", "oid") AND_OF("pg_rewrite", "oid")
    AND_OF("pg_policy", "oid") AND_OF("pg_sequence", "seqrelid") AND_OF("pg_description", "objoid")
    AND_OF("pg_publication", "oid") AND_OF("pg_default_acl", "oid")
    " UNION ALL SELECT xmin FROM pg_largeobject_metadata"
    " UNION ALL SELECT s.xmin FROM pg_db_role_setting s JOIN pg_database d ON setdatabase = d.oid"
    "  WHERE datname = current_database()) c";

/* Only a superuser could see that a large object has changed. */
static const char last_oid[] =
    "SELECT greatest(16383::oid, max(objid), (SELECT max(oid) FROM pg_namespace)) FROM pg_depend"
    " HAVING NOT EXISTS (SELECT FROM pg_largeobject_metadata)";

static const char rows_query[] = RELATIONS
    "SELECT concat('SELECT ARRAY[NULL::text', string_agg(format(', (SELECT " FINGERPRINT
    "::text FROM ONLY %s)', name), ''), ']') FROM t WHERE relkind <> 'S'";

/* Deleted rows slow down every scan. This gives the query for a statement that removes them, which
 * is empty while they are few. */
static const char compaction_query[] = RELATIONS
    "SELECT format('SELECT CASE WHEN 0 %s > 1e6 THEN %L ELSE %L END',"
    " string_agg(format('+ pg_relation_size(%s) + coalesce(pg_relation_size(%s), 0)', oid,"
    "  reltoastrelid), ''), 'TRUNCATE ' || string_agg('ONLY ' || name, ', '), '')"
    " FROM t WHERE is_empty";

/* Gives the query for `undo`. Foreign keys are checked only after the one statement that deletes.
 */
static const char undo_query[] = RELATIONS
    "SELECT concat('SELECT ', quote_literal(concat('WITH ' || string_agg("
    "  format('t%s AS (DELETE FROM ONLY %s)', oid, name), ', ') FILTER (WHERE is_empty),"
    "  ' SELECT; SET CONSTRAINTS ALL IMMEDIATE;')),"
    " string_agg(format(' || (SELECT format(''SELECT setval(%s, %%s, %%L);'', last_value,"
    "  is_called) FROM %s)', oid, name), '') FILTER (WHERE relkind = 'S')) FROM t";

/* What belongs to another new object has a higher OID, and is gone by its turn. */
static const char drops[] =
    "SELECT concat(string_agg(format('DROP %s IF EXISTS %s CASCADE;', type, identity), ''"
    "  ORDER BY type = 'sequence', objid), 'SELECT lo_unlink(oid) FROM pg_largeobject_metadata')"
    " FROM (SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass"
    "  UNION ALL SELECT tableoid, oid FROM " SCHEMAS ") o, pg_identify_object(classid, objid, 0)"
    " WHERE objid > $1::oid AND type IN ('schema', 'extension', 'table', 'view', 'sequence',"
    "  'materialized view', 'function', 'procedure', 'type')";

/* A session that waits in a pool has no state. */
#define OTHER_SESSIONS                                                                             \
    " FROM pg_stat_get_activity(NULL) WHERE usesysid IS NOT NULL AND pid <> pg_backend_pid()"      \
    " AND (state, query) IS DISTINCT FROM ('idle', 'DISCARD ALL')"                                 \
    " AND datid = (SELECT oid FROM pg_database WHERE datname = current_database())"
static const char end_sessions[] =
    "SELECT count(pg_terminate_backend(pid)), pg_stat_clear_snapshot()" OTHER_SESSIONS;

/* The first value of the result, to be freed; NULL after a failure or without `sql`. */
static char *ask(PGconn *copy, const char *sql, const char *parameter) {
    struct sim_pg_rows rows = {0};
    struct text ignored = {0};
    bool good = sql != NULL && sim_pg_query(copy, sql, parameter, &rows, &ignored) &&
                rows.count > 0 && rows.values[0] != NULL;
    char *value = good ? sim_must_copy(rows.values[0]) : NULL;
    sim_pg_rows_free(&rows);
    text_free(&ignored);
    return value;
}

static bool gives(PGconn *copy, const char *sql, const char *expected) {
    char *value = ask(copy, sql, NULL);
    bool is_equal = value != NULL && strcmp(value, expected) == 0;
    free(value);
    return is_equal;
}

static bool run(PGconn *copy, const char *sql) {
    struct text ignored = {0};
    bool good = sql != NULL && sim_pg_run(copy, &ignored, "%s", sql);
    text_free(&ignored);
    return good;
}

bool sim_pg_baseline_take(struct sim_pg_baseline *baseline, PGconn *copy) {
    char *undo = ask(copy, undo_query, NULL);
    sim_pg_baseline_free(baseline);
    baseline->last_oid = ask(copy, last_oid, NULL);
    baseline->catalog = ask(copy, catalog, NULL);
    baseline->rows_query = ask(copy, rows_query, NULL);
    baseline->rows = ask(copy, baseline->rows_query, NULL);
    baseline->compaction_query = ask(copy, compaction_query, NULL);
    baseline->undo = ask(copy, undo, NULL); /* fails too if an earlier query has */
    free(undo);
    if (baseline->last_oid == NULL || baseline->undo == NULL) {
        sim_pg_baseline_free(baseline);
    }
    return baseline->undo != NULL;
}

/* One of them may be in the middle of a commit. */
static bool end_other_sessions(PGconn *copy) {
    for (int i = 0; i < SESSION_POLLS; i++) {
        char *count = ask(copy, end_sessions, NULL);
        bool has_failed = count == NULL, is_alone = !has_failed && strcmp(count, "0") == 0;
        free(count);
        if (has_failed || is_alone) {
            return is_alone;
        }
        poll(NULL, 0, 2);
    }
    return false;
}

static bool revert_catalog(struct sim_pg_baseline *baseline, PGconn *copy) {
    if (baseline->drops == 0 && gives(copy, catalog, baseline->catalog)) {
        return true;
    }
    if (baseline->drops++ == MOST_DROPS) {
        return false;
    }
    char *statements = ask(copy, drops, baseline->last_oid);
    bool good = run(copy, statements) && gives(copy, catalog, baseline->catalog);
    free(statements);
    return good;
}

/* TRUNCATE changes the catalog. */
static bool compact(struct sim_pg_baseline *baseline, PGconn *copy) {
    char *statement = ask(copy, baseline->compaction_query, NULL);
    bool good = statement != NULL && statement[0] == '\0';
    if (!good && run(copy, statement)) {
        free(baseline->catalog);
        baseline->catalog = ask(copy, catalog, NULL);
        good = baseline->catalog != NULL;
    }
    free(statement);
    return good;
}

/* Both statements divide by zero if the fingerprint differs. */
static bool prepare_shortcut(struct sim_pg_baseline *baseline, PGconn *copy) {
    struct text ignored = {0};
    if (baseline->drops > 0 || !sim_pg_is_direct(copy)) {
        return true;
    }
    baseline->shortcuts_left = SHORTCUTS_IN_A_ROW;
    bool good =
        gives(copy, "SELECT count(*) FROM pg_prepared_statements WHERE name = 'same_rows'", "1") ||
        sim_pg_run(copy, &ignored,
                   "PREPARE same_catalog(text) AS SELECT 1 / ((%s)::text = $1 AND NOT EXISTS"
                   " (SELECT" OTHER_SESSIONS "))::int;"
                   "PREPARE same_rows(text) AS SELECT 1 / ((%s)::text = $1)::int",
                   catalog, baseline->rows_query);
    text_free(&ignored);
    return good;
}

/* The catalog comes first, so that deleting fires no trigger that the exporter has added. */
bool sim_pg_baseline_revert(struct sim_pg_baseline *baseline, PGconn *copy) {
    baseline->shortcuts_left = 0;
    return baseline->undo != NULL && end_other_sessions(copy) && revert_catalog(baseline, copy) &&
           compact(baseline, copy) && run(copy, baseline->undo) &&
           gives(copy, baseline->rows_query, baseline->rows) && prepare_shortcut(baseline, copy);
}

/* Any other connection, as to the original database, fails at the first prepared statement. */
bool sim_pg_baseline_take_shortcut(struct sim_pg_baseline *baseline, PGconn *copy) {
    struct text ignored = {0};
    bool good = baseline->shortcuts_left > 0 && copy != NULL &&
                sim_pg_run(copy, &ignored,
                           "SET LOCAL row_security = off; SET LOCAL synchronous_commit = off;"
                           "EXECUTE same_catalog('%s'); %s; EXECUTE same_rows('%s')",
                           baseline->catalog, baseline->undo, baseline->rows);
    baseline->shortcuts_left -= good;
    text_free(&ignored);
    return good;
}

void sim_pg_baseline_free(struct sim_pg_baseline *baseline) {
    free(baseline->last_oid);
    free(baseline->catalog);
    free(baseline->rows_query);
    free(baseline->rows);
    free(baseline->compaction_query);
    free(baseline->undo);
    *baseline = (struct sim_pg_baseline){0};
}
