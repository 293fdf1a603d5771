/* Reads the rows of all tables of a SQLite database (sqlite.h). */
#include "sim/sinks/database/drivers/sqlite.h"

#include <stdio.h>
#include <stdlib.h>

/* Without the tables in which full-text and spatial indexes keep their pages, and without
 * full-text tables that store no content. */
static const char tables_query[] =
    "SELECT name FROM sqlite_master t WHERE type = 'table' AND name NOT GLOB 'sqlite_*' "
    "AND lower(replace(replace(replace(replace(sql, ' ', ''), '\t', ''), '\r', ''), '\n', '')) "
    "  NOT GLOB 'createvirtual*[^a-z_]content=[,)]*' "
    "AND lower(replace(sql, ' ', '')) "
    "  NOT GLOB 'createvirtual*[^a-z_]content=[[`''\"][]`''\"]*' "
    "AND NOT EXISTS (SELECT 1 FROM sqlite_master v WHERE v.sql LIKE 'CREATE VIRTUAL%' "
    "  AND substr(t.name, 1, length(v.name) + 1) = v.name || '_' "
    "  AND substr(t.name, length(v.name) + 2) IN ('config', 'content', 'data', 'docsize', 'idx', "
    "    'node', 'parent', 'rowid', 'segdir', 'segments', 'stat')) ORDER BY name";

/* The cells of a table's rows: its columns, and then those that identify its parents. These are a
 * parent's other unique columns, or else its integers, and its unique foreign keys. A primary key
 * without an index is the rowid, which SQLite chooses unless the exporter does. A computed column
 * counts only as a key. A unique integer, such as a version, counts as in the other databases, but
 * only if it is positive: 0 and -1 stand for a missing key in a column of records' keys. */
static const char cells_query[] =
    "WITH this(name) AS (SELECT %Q), "
    "links AS (SELECT f.\"from\" AS child, f.\"table\" AS parent, coalesce(f.\"to\", "
    "    (SELECT name FROM pragma_table_info(f.\"table\") WHERE pk = 1)) AS target "
    "  FROM this, pragma_foreign_key_list(this.name) f GROUP BY f.id HAVING count(*) = 1), "
    "described AS (SELECT t.name AS owner, c.cid, c.name, c.type LIKE '%%INT%%' AS is_integer, "
    "  c.type LIKE '%%BIG%%' AS is_big, "
    "  c.type LIKE '%%CHAR%%' OR c.type LIKE '%%TEXT%%' AS is_text, c.hidden AS is_computed, "
    "  c.pk > 0 OR EXISTS (SELECT 1 FROM pragma_index_list(t.name) i, pragma_index_info(i.name) k "
    "    WHERE i.\"unique\" AND k.name = c.name) AS is_key, "
    "  CASE WHEN c.pk > 0 AND NOT EXISTS "
    "      (SELECT 1 FROM pragma_index_list(t.name) WHERE origin = 'pk') THEN 1 "
    "    WHEN c.dflt_value LIKE '%%random%%(%%' THEN 2 "
    "    WHEN c.dflt_value LIKE 'current%%' OR c.dflt_value LIKE '%%(%%''now''%%' "
    "      OR c.dflt_value LIKE '%%()%%' THEN 3 ELSE 0 END AS generator "
    "  FROM (SELECT name FROM this UNION SELECT parent FROM links) t, "
    "    pragma_table_xinfo(t.name) c WHERE c.hidden <> 1), "
    "own AS (SELECT d.* FROM described d, this "
    "  WHERE d.owner = this.name AND (d.is_key OR NOT d.is_computed)), "
    "candidates AS (SELECT l.*, p.*, c.is_key AS child_is_key, "
    "    p.name IN (SELECT \"from\" FROM pragma_foreign_key_list(l.parent)) AS is_link, "
    "    p.name = l.target COLLATE NOCASE AS is_target "
    "  FROM links l JOIN described p ON p.owner = l.parent JOIN own c ON c.name = l.child "
    "  WHERE NOT p.is_computed "
    "    AND l.target COLLATE NOCASE IN (SELECT name FROM pragma_table_xinfo(l.parent))), "
    "ranked AS (SELECT *, is_key AND is_integer AND NOT is_big AND NOT is_link AS is_number, "
    "    max(is_key AND NOT is_link) OVER (PARTITION BY child, parent) AS has_key "
    "  FROM candidates WHERE is_link OR (generator = 0 AND NOT is_target)) "
    "SELECT name, printf('t.\"%%w\"', name), is_key, generator, 0, 0, 0, '' AS child, '', cid "
    "  FROM own UNION ALL "
    "SELECT name, printf('(SELECT min(p.\"%%w\") FROM \"%%w\" p WHERE %%s p.\"%%w\" = ', "
    "    name, parent, CASE WHEN is_number THEN printf('p.\"%%w\" > 0 AND', name) END, target), "
    "  child_is_key, 0, (is_integer AND NOT is_number) OR (is_link AND NOT is_text), is_link, "
    "  is_number, child, parent, cid FROM ranked "
    "  WHERE is_key OR (is_integer AND NOT has_key AND NOT is_link) ORDER BY child, cid";
/* For a parent's column, EXPRESSION must be completed with the foreign key's value and `)`. */
enum { NAME, EXPRESSION, IS_KEY, GENERATOR, ONLY_IF_KEY, IS_LINK, IS_NUMBER, CHILD, PARENT };

/* For each foreign key, its columns and an expression that names the parent's table if that lacks
 * the row. As in SQLite's own check, a key with a null needs no parent, and the parent's affinity
 * and collation apply. */
static const char orphans_query[] =
    "WITH parts AS (SELECT id, \"table\" AS parent, \"from\" AS child, "
    "  (SELECT name FROM pragma_table_xinfo(f.\"table\") WHERE CASE WHEN f.\"to\" IS NULL "
    "    THEN pk = f.seq + 1 ELSE name = f.\"to\" COLLATE NOCASE END) AS target "
    "  FROM pragma_foreign_key_list(%Q) f ORDER BY id, seq) "
    "SELECT '" SIM_ORPHAN "' || group_concat(child, ', '), "
    "  printf('CASE WHEN %%s AND NOT EXISTS (SELECT 1 FROM \"%%w\" p WHERE %%s) THEN %%Q END', "
    "    group_concat(printf('t.\"%%w\" IS NOT NULL', child), ' AND '), parent, "
    "    group_concat(printf('p.\"%%w\" = +t.\"%%w\"', target, child), ' AND '), parent) "
    "FROM parts GROUP BY id HAVING count(target) = count(*)";
static const char *const generators[] = {NULL, SIM_A_ROW_NUMBER, "a random ID", "a clock"};

struct selection {
    struct text expressions;
    struct sim_db_names names;
    struct sim_db_cell *cells;
    size_t count;
};

struct number_text {
    char digits[32];
};

static bool has_row(sqlite3_stmt *statement) {
    return statement != NULL && sim_sqlite.sqlite3_step(statement) == SQLITE_ROW;
}

static const char *text_at(sqlite3_stmt *row, int column) {
    return (const char *)sim_sqlite.sqlite3_column_text(row, column);
}

static void add_cell(struct selection *s, struct sim_db_cell cell, const char *expression) {
    size_t name = sim_db_names_add(&s->names, cell.name);
    cell.name = s->names.items[name];
    text_format(&s->expressions, "%s%s", s->count > 0 ? ", " : "", expression);
    s->cells = sim_must_realloc(s->cells, (s->count + 1) * sizeof *s->cells);
    s->cells[s->count++] = cell;
}

static int int_at(sqlite3_stmt *row, int column) {
    return sim_sqlite.sqlite3_column_int(row, column);
}

/* A foreign key of the table that is being read, or of one of its ancestors. */
struct link {
    const char *column;
    const char *name, *expression; /* of its cell */
    bool is_key;
    uint32_t depth; /* 0 in the table itself */
};

static bool describe_ancestors(sqlite3 *db, const char *table, struct link link,
                               struct selection *s, struct text *error);

/* NOLINTNEXTLINE(misc-no-recursion): limited by SIM_DB_ANCESTORS_MAX */
static bool add_parent_cell(sqlite3 *db, sqlite3_stmt *about, struct link link, struct selection *s,
                            struct text *error) {
    struct text name = {0}, expression = {0};
    bool is_link = int_at(about, IS_LINK) != 0;
    text_format(&name, "%s" SIM_ARROW "%s", link.name, text_at(about, NAME));
    text_format(&expression, "%s%s)", text_at(about, EXPRESSION), link.expression);
    struct sim_db_cell cell = {.name = text_terminate(&name), .is_key = link.is_key};
    cell.flags = SIM_CELL_OF_PARENT | (int_at(about, ONLY_IF_KEY) ? SIM_CELL_ONLY_IF_KEY : 0u) |
                 (is_link || link.depth > 0 || int_at(about, IS_NUMBER) ? SIM_CELL_OF_LINK : 0u);
    add_cell(s, cell, text_terminate(&expression));
    struct link next = {text_at(about, NAME), name.ptr, expression.ptr, link.is_key,
                        link.depth + 1};
    bool good = !is_link || next.depth == SIM_DB_ANCESTORS_MAX ||
                describe_ancestors(db, text_at(about, PARENT), next, s, error);
    text_free(&name);
    text_free(&expression);
    return good;
}

/* NOLINTNEXTLINE(misc-no-recursion): limited by SIM_DB_ANCESTORS_MAX */
static bool describe_ancestors(sqlite3 *db, const char *table, struct link link,
                               struct selection *s, struct text *error) {
    sqlite3_stmt *about = sim_sqlite_prepare(db, error, cells_query, table);
    bool good = true;
    while (good && has_row(about)) {
        good = strcmp(text_at(about, CHILD), link.column) != 0 ||
               add_parent_cell(db, about, link, s, error);
    }
    return sim_sqlite_finish(db, about, error) && good;
}

static bool describe_orphans(sqlite3 *db, const char *table, struct selection *s,
                             struct text *error) {
    sqlite3_stmt *about = sim_sqlite_prepare(db, error, orphans_query, table);
    while (has_row(about)) {
        add_cell(s, (struct sim_db_cell){.name = text_at(about, NAME), .flags = SIM_ORPHAN_FLAGS},
                 text_at(about, EXPRESSION));
    }
    return sim_sqlite_finish(db, about, error);
}

static const char *expression_of(const char *column, struct text *out) {
    text_add(out, "t.\"");
    for (; *column != '\0'; column++) {
        text_put(out, *column == '"' ? text_of("\"\"") : (text_view){column, 1});
    }
    text_add(out, "\"");
    return text_terminate(out);
}

static bool describe(sqlite3 *db, const char *table, struct selection *s, struct text *error) {
    sqlite3_stmt *about = sim_sqlite_prepare(db, error, cells_query, table);
    bool good = true;
    while (good && has_row(about)) {
        const char *child = text_at(about, CHILD);
        struct sim_db_cell cell = {.name = text_at(about, NAME),
                                   .is_key = int_at(about, IS_KEY) != 0,
                                   .generated = generators[int_at(about, GENERATOR)]};
        if (child[0] == '\0') {
            add_cell(s, cell, text_at(about, EXPRESSION));
        } else {
            struct text own = {0};
            struct link link = {child, child, expression_of(child, &own), cell.is_key, 0};
            good = add_parent_cell(db, about, link, s, error);
            text_free(&own);
        }
    }
    return sim_sqlite_finish(db, about, error) && good && describe_orphans(db, table, s, error);
}

/* SQLite's own conversion keeps only 15 digits, and a record's key has at least 16. */
static text_view exact_text(double number, struct number_text *buffer) {
    for (int digits = number >= 1e15 ? 17 : 15; digits <= 17; digits++) {
        snprintf(buffer->digits, sizeof buffer->digits, "%.*g", digits, number);
        if (strtod(buffer->digits, NULL) == number) {
            break;
        }
    }
    return text_of(buffer->digits);
}

static text_view value_at(sqlite3_stmt *row, int column, struct number_text *buffer) {
    int type = sim_sqlite.sqlite3_column_type(row, column);
    if (type == SQLITE_NULL) {
        return TEXT_NONE;
    }
    if (type == SQLITE_FLOAT) {
        return exact_text(sim_sqlite.sqlite3_column_double(row, column), buffer);
    }
    const char *bytes =
        type == SQLITE_BLOB ? sim_sqlite.sqlite3_column_blob(row, column) : text_at(row, column);
    size_t len = (size_t)sim_sqlite.sqlite3_column_bytes(row, column);
    return bytes != NULL ? (text_view){bytes, len} : text_of("");
}

static bool pass_rows(sqlite3 *db, const char *table, struct selection *s,
                      const struct sim_db_reader *reader, struct text *error) {
    struct sim_db_cell *cells = sim_must_zeros((s->count + 1) * sizeof *cells);
    struct number_text *buffers = sim_must_zeros((s->count + 1) * sizeof *buffers);
    sqlite3_stmt *row = sim_sqlite_prepare(db, error, "SELECT %s FROM \"%w\" t LIMIT %d",
                                           text_terminate(&s->expressions), table,
                                           reader->most_rows > 0 ? (int)reader->most_rows : -1);
    while (has_row(row)) {
        for (size_t i = 0; i < s->count; i++) {
            cells[i] = s->cells[i];
            cells[i].value = value_at(row, (int)i, &buffers[i]);
        }
        reader->row(reader->ctx, table, cells, sim_keep_natural_keys(cells, s->count));
    }
    free(buffers);
    free(cells);
    return sim_sqlite_finish(db, row, error);
}

/* --- descriptions of the latest schema -------------------------------------------------------- */

/* Describing a table takes as long as reading thousands of rows, and the fuzzer reads small
 * databases with one schema all the time. */
static struct {
    struct text schema;
    struct sim_db_names tables;
    struct selection *selections; /* as `tables`; without cells until it is described */
} described;

static void clear_selection(struct selection *s) {
    text_free(&s->expressions);
    sim_db_names_free(&s->names);
    free(s->cells);
    *s = (struct selection){0};
}

static bool note_schema(sqlite3 *db, struct text *error) {
    struct text schema = {0};
    sqlite3_stmt *entry = sim_sqlite_prepare(db, error, "%s", "SELECT sql FROM sqlite_master");
    while (has_row(entry)) {
        const char *sql = text_at(entry, 0);
        text_put(&schema, sql != NULL ? (text_view){sql, strlen(sql) + 1} : TEXT_NONE);
    }
    if (!text_equal(text_all(&schema), text_all(&described.schema))) {
        for (size_t i = 0; i < described.tables.count; i++) {
            clear_selection(&described.selections[i]);
        }
        sim_db_names_free(&described.tables);
    }
    text_free(&described.schema);
    described.schema = schema;
    return sim_sqlite_finish(db, entry, error);
}

static struct selection *selection_of(const char *table) {
    size_t known = described.tables.count, index = sim_db_names_add(&described.tables, table);
    if (index == known) {
        described.selections =
            sim_must_realloc(described.selections, (known + 1) * sizeof *described.selections);
        described.selections[index] = (struct selection){0};
    }
    return &described.selections[index];
}

/* --- the database ----------------------------------------------------------------------------- */

static bool read_table(sqlite3 *db, const char *table, const struct sim_db_reader *reader,
                       struct text *error) {
    struct selection *s = selection_of(table);
    bool good = (s->count > 0 || describe(db, table, s, error)) &&
                pass_rows(db, table, s, reader, error);
    if (!good) {
        clear_selection(s);
        text_format(error, " (table %s)", table);
        if (!sim_sqlite_found_corruption) {
            text_add(error, ". List the rows yourself, with sink.rows (--rows)");
        }
    }
    return good;
}

/* An index can be damaged while its table is whole. The check cannot run if an index needs the
 * exporter's own function or collation. Full-text tables may lag behind their source by design. */
static bool has_intact_indexes(sqlite3 *db, struct text *error) {
    struct text ignored = {0};
    sqlite3_stmt *flaw = sim_sqlite_prepare(
        db, &ignored, "%s",
        "SELECT replace(integrity_check, char(10), ' ') AS flaw FROM pragma_integrity_check "
        "WHERE (flaw LIKE '% index %' OR flaw LIKE '%page %') AND flaw NOT GLOB '* FTS[345] *'");
    bool has_flaw = has_row(flaw);
    if (has_flaw) {
        sim_sqlite_found_corruption = true;
        text_format(error, SIM_SQLITE_CORRUPT "%.100s", text_at(flaw, 0));
    } else if (sim_sqlite.sqlite3_errcode(db) == SQLITE_CORRUPT) {
        has_flaw = !sim_sqlite_fail(db, error);
    }
    sim_sqlite_finish(db, flaw, &ignored);
    text_free(&ignored);
    return !has_flaw;
}

bool sim_sqlite_read(sqlite3 *db, const struct sim_db_reader *reader, struct text *error) {
    if (!note_schema(db, error)) {
        return false;
    }
    sqlite3_stmt *tables = sim_sqlite_prepare(db, error, "%s", tables_query);
    bool good = true;
    while (good && has_row(tables)) {
        const char *table = text_at(tables, 0);
        good = !sim_db_reader_takes(reader, table) || read_table(db, table, reader, error);
    }
    return sim_sqlite_finish(db, tables, error) && good && has_intact_indexes(db, error);
}
