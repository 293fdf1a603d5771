/* See mysql_names.h.
 *
 * `a.b` is either a table of a database or a column of a table. It counts as a column only with two
 * signs of that: it stands in an expression, and `a` is declared somewhere, as a table or an alias.
 * So a doubt ends in a refusal or in an error of the server, not in a write to other data. */
#include "sim/sinks/wire/mysql_names.h"

#include <strings.h>

enum { DEPTH_MAX = 64 };

enum clause {
    TABLES, /* also whatever is not known to be an expression */
    JOINED_TABLES,
    JOIN_CONDITION, /* a comma continues the tables */
    EXPRESSION,
    ARGUMENTS_WITH_FROM /* as in EXTRACT(DAY FROM t.at) */
};

struct scan {
    enum sim_sql_dialect dialect;
    text_view sql;
    const char *original, *copy;
    struct text *out;
    size_t at, copied;
    enum sim_mysql_reach reach;

    struct statement {
        text_view verb, previous, before_previous;
        enum clause clauses[DEPTH_MAX]; /* one for each open parenthesis */
        size_t depth;
        bool expects_database, reads_catalogue;
    } statement;
};

static text_view token_at(const struct scan *scan, size_t *at) {
    return sim_sql_next_mysql_token(scan->dialect, scan->sql, at);
}

static text_view peek(const struct scan *scan, size_t at) {
    return token_at(scan, &at);
}

static text_view unquoted(text_view token) {
    bool is_quoted = token.len >= 2 && (token.ptr[0] == '`' || token.ptr[0] == '"');
    return is_quoted ? (text_view){token.ptr + 1, token.len - 2} : token;
}

static bool is_same_name(text_view a, text_view b) {
    return a.len == b.len && strncasecmp(a.ptr, b.ptr, a.len) == 0;
}

static bool is_number(text_view token) {
    size_t digits = 0;
    while (digits < token.len && token.ptr[digits] >= '0' && token.ptr[digits] <= '9') {
        digits++;
    }
    return digits > 0 && digits == token.len;
}

/* Whether the token that was just read is a name before a dot. In `SELECT .5` it is none, but in
 * `a.5` the digits are a name. */
static bool is_qualifier(const struct scan *scan, text_view token) {
    size_t at = scan->at;
    bool has_gap = at < scan->sql.len && scan->sql.ptr[at] != '.';
    return strchr("!%&'()*+,-./:<=>?@^|~", token.ptr[0]) == NULL && !is_number(token) &&
           text_is(token_at(scan, &at), ".") && !(has_gap && is_number(token_at(scan, &at)));
}

static void replace(struct scan *scan, text_view token, char quote) {
    text_put(scan->out, text_between(scan->sql.ptr + scan->copied, token.ptr));
    text_format(scan->out, "%c%s%c", quote, scan->copy, quote);
    scan->copied = (size_t)(token.ptr - scan->sql.ptr) + token.len;
}

static bool is_original(const struct scan *scan, text_view name) {
    return is_same_name(name, text_of(scan->original));
}

static void take_database(struct scan *scan, text_view token) {
    text_view name = unquoted(token);
    bool only_reads = sim_sql_is_one_of(scan->statement.verb, "SELECT SHOW DESCRIBE DESC");
    if (is_original(scan, name)) {
        replace(scan, token, '`');
    } else if (sim_sql_is_one_of(name, "information_schema") ||
               (only_reads && sim_sql_is_one_of(name, "performance_schema"))) {
        scan->statement.reads_catalogue = true;
    } else if (!text_is(name, scan->copy) &&
               !(only_reads && sim_sql_is_one_of(name, "mysql sys"))) {
        scan->reach = SIM_MYSQL_ANOTHER_DATABASE;
    }
}

/* --- qualified names -------------------------------------------------------------------------- */

static enum clause clause_of(const struct statement *statement) {
    return statement->depth < DEPTH_MAX ? statement->clauses[statement->depth] : TABLES;
}

static bool is_declared(const struct scan *scan, text_view name) {
    size_t at = 0;
    for (text_view token; (token = token_at(scan, &at)).len > 0;) {
        if (is_same_name(unquoted(token), name) && !text_is(peek(scan, at), ".")) {
            return true;
        }
    }
    return false;
}

/* A sequence is named like a table, although it stands in an expression. */
static bool expects_sequence(const struct statement *statement) {
    return text_is(statement->previous, "(")
               ? sim_sql_is_one_of(statement->before_previous, "NEXTVAL LASTVAL SETVAL")
               : sim_sql_is_one_of(statement->previous, "FOR") &&
                     sim_sql_is_one_of(statement->before_previous, "VALUE");
}

/* Moves behind the rest of the name. */
static void take_qualified(struct scan *scan, text_view first) {
    size_t parts = 1;
    text_view last = first, name = unquoted(first);
    for (; text_is(peek(scan, scan->at), "."); parts++) {
        token_at(scan, &scan->at);
        last = token_at(scan, &scan->at);
    }
    bool is_variable = text_is(scan->statement.previous, "@");
    bool is_row = !is_original(scan, name) && sim_sql_is_one_of(name, "NEW OLD"); /* in a trigger */
    bool is_column = parts == 2 && !text_is(peek(scan, scan->at), "(") &&
                     !expects_sequence(&scan->statement) &&
                     (clause_of(&scan->statement) >= JOIN_CONDITION || text_is(last, "*"));
    if (!is_variable && !(is_column && (is_row || is_declared(scan, name)))) {
        take_database(scan, first);
    }
}

/* --- other tokens ----------------------------------------------------------------------------- */

/* Only reserved words start an expression, because other ones can be aliases. */
static enum clause next_clause(const struct statement *statement, text_view token, text_view next) {
    enum clause clause = clause_of(statement);
    text_view previous = statement->previous;
    bool is_condition = clause != JOIN_CONDITION && !sim_sql_is_one_of(previous, "END") &&
                        sim_sql_is_one_of(token, "IF ELSEIF CASE WHEN");
    bool is_in_hint = sim_sql_is_one_of(statement->before_previous, "FOR"); /* FOR ORDER BY (i) */
    if (sim_sql_is_one_of(token, "SELECT SET WHERE VALUES HAVING RETURN RETURNING WHILE") ||
        (sim_sql_is_one_of(token, "BY") && !is_in_hint) ||
        (sim_sql_is_one_of(token, "UPDATE") && sim_sql_is_one_of(previous, "KEY")) ||
        (sim_sql_is_one_of(token, "DEFAULT") && sim_sql_is_one_of(next, "NEW OLD")) ||
        is_condition) {
        return EXPRESSION;
    }
    if (sim_sql_is_one_of(token, "JOIN STRAIGHT_JOIN") && !sim_sql_is_one_of(previous, "SELECT")) {
        return JOINED_TABLES;
    }
    if (clause == JOINED_TABLES && sim_sql_is_one_of(token, "ON")) {
        return JOIN_CONDITION;
    }
    if (clause == JOIN_CONDITION && text_is(token, ",")) {
        return JOINED_TABLES;
    }
    bool starts_tables =
        sim_sql_is_one_of(token, "INTO UPDATE DELETE TABLE REFERENCES RENAME CALL CREATE DROP") ||
        sim_sql_is_one_of(token, "ALTER LOCK OPTIMIZE ANALYZE") ||
        (sim_sql_is_one_of(token, "FROM") && clause != ARGUMENTS_WITH_FROM) ||
        (sim_sql_is_one_of(token, "INSERT REPLACE TRUNCATE EXISTS") && !text_is(next, "("));
    return starts_tables ? TABLES : clause;
}

static void follow_clause(struct statement *statement, text_view token, text_view next) {
    enum clause clause = next_clause(statement, token, next);
    if (text_is(token, "(")) {
        bool has_from = sim_sql_is_one_of(statement->previous, "EXTRACT TRIM SUBSTRING SUBSTR MID");
        bool has_arguments = sim_sql_is_one_of(statement->before_previous, "CALL INTO") ||
                             sim_sql_is_one_of(statement->previous, "JSON_TABLE");
        clause = has_from                                    ? ARGUMENTS_WITH_FROM
                 : has_arguments || clause >= JOIN_CONDITION ? EXPRESSION
                                                             : TABLES;
        statement->depth++;
    } else if (text_is(token, ")") && statement->depth > 0) {
        statement->depth--;
        return;
    }
    if (statement->depth < DEPTH_MAX) {
        statement->clauses[statement->depth] = clause;
    }
}

static bool is_original_in_show(const struct scan *scan, text_view token) {
    const struct statement *statement = &scan->statement;
    return sim_sql_is_one_of(statement->verb, "SHOW") && is_original(scan, unquoted(token)) &&
           sim_sql_is_one_of(statement->previous, "FROM IN") &&
           !sim_sql_is_one_of(statement->before_previous, "COLUMNS FIELDS INDEX INDEXES KEYS");
}

static void take_token(struct scan *scan, text_view token) {
    struct statement *statement = &scan->statement;
    text_view previous = statement->previous;
    if (statement->expects_database && !sim_sql_is_one_of(token, "IF NOT EXISTS")) {
        statement->expects_database = false;
        if (!sim_sql_is_one_of(token, "DEFAULT CHARACTER COLLATE")) { /* of the current database */
            take_database(scan, token);
        }
    } else if (sim_sql_is_one_of(token, "DATABASE SCHEMA")) {
        statement->expects_database = sim_sql_is_one_of(previous, "CREATE REPLACE ALTER DROP");
    } else if ((sim_sql_is_one_of(previous, "USE") && !sim_sql_is_one_of(token, "INDEX KEY")) ||
               is_original_in_show(scan, token)) {
        replace(scan, token, '`');
    } else if (statement->reads_catalogue && token.ptr[0] == '\'' && token.len > 2 &&
               is_original(scan, (text_view){token.ptr + 1, token.len - 2})) {
        if (!sim_sql_is_one_of(statement->before_previous, "table_name")) {
            replace(scan, token, '\'');
        }
    } else if ((sim_sql_is_one_of(token, "FROM") &&
                sim_sql_is_one_of(statement->before_previous, "PREPARE")) ||
               (sim_sql_is_one_of(token, "IMMEDIATE") && sim_sql_is_one_of(previous, "EXECUTE"))) {
        scan->reach = SIM_MYSQL_DYNAMIC_SQL;
    }
    follow_clause(statement, token, peek(scan, scan->at));
}

enum sim_mysql_reach sim_mysql_rename(enum sim_sql_dialect dialect, text_view sql,
                                      const char *original, const char *copy, struct text *out) {
    struct scan scan = {
        .dialect = dialect, .sql = sql, .original = original, .copy = copy, .out = out};
    struct statement *statement = &scan.statement;
    for (text_view token; (token = token_at(&scan, &scan.at)).len > 0;) {
        statement->verb = statement->verb.len > 0 ? statement->verb : token;
        if (text_is(token, ";")) {
            *statement = (struct statement){.depth = 0};
            continue;
        }
        if (is_qualifier(&scan, token)) {
            take_qualified(&scan, token);
        } else {
            take_token(&scan, token);
        }
        statement->before_previous = statement->previous;
        statement->previous = token;
    }
    if (scan.copied < sql.len) {
        text_put(out, (text_view){sql.ptr + scan.copied, sql.len - scan.copied});
    }
    return scan.reach;
}
