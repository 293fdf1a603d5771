/* See mysql_statements.h. Between two semicolons, there are any number of openings, such as
 * `IF ... THEN` or the head of a routine, and then one simple statement. */
#include "sim/sinks/wire/mysql_statements.h"

#define VERBS                                                                                      \
    "INSERT SELECT UPDATE DELETE REPLACE COMMIT ROLLBACK SAVEPOINT RELEASE WITH VALUES TABLE "     \
    "CALL DO USE SHOW DESCRIBE DESC EXPLAIN TRUNCATE ANALYZE OPTIMIZE CHECK CHECKSUM REPAIR "      \
    "HANDLER DEALLOCATE END UNTIL RETURN LEAVE ITERATE OPEN FETCH CLOSE SIGNAL RESIGNAL GET"
#define MODIFIERS                                                                                  \
    "OR REPLACE TEMPORARY UNIQUE FULLTEXT SPATIAL VECTOR ONLINE IGNORE AGGREGATE ALGORITHM "       \
    "UNDEFINED MERGE TEMPTABLE SQL SECURITY INVOKER DEFINER"
#define OBJECTS "TABLE TABLES INDEX VIEW SEQUENCE DATABASE SCHEMA PROCEDURE FUNCTION TRIGGER EVENT"
#define CHARACTERISTICS                                                                            \
    "COMMENT LANGUAGE SQL NOT DETERMINISTIC CONTAINS NO READS MODIFIES DATA SECURITY DEFINER "     \
    "INVOKER"

struct parser {
    enum sim_sql_dialect dialect;
    text_view sql, token, previous;
    size_t at;
    int64_t depth;         /* of parentheses before `token` */
    text_view rejected[2]; /* the first one is empty while all is well */
};

static bool is(const struct parser *in, const char *words) {
    return sim_sql_is_one_of(in->token, words);
}

static bool has_ended(const struct parser *in) {
    return in->token.len == 0 || text_is(in->token, ";") || in->rejected[0].len > 0;
}

static bool is_string(text_view token) {
    return token.len >= 2 && (token.ptr[0] == '\'' || token.ptr[0] == '"');
}

static text_view peek(const struct parser *in) {
    return sim_sql_next_mysql_token(in->dialect, in->sql, &(size_t){in->at});
}

static void reject(struct parser *in, text_view first, text_view second) {
    if (in->rejected[0].len == 0) {
        in->rejected[0] = first;
        in->rejected[1] = second;
    }
}

/* Stays at the end of a statement. */
static void advance(struct parser *in) {
    if (has_ended(in)) {
        return;
    }
    in->depth += text_is(in->token, "(") - text_is(in->token, ")");
    in->previous = in->token;
    in->token = sim_sql_next_mysql_token(in->dialect, in->sql, &in->at);
    if (is(in, "OUTFILE DUMPFILE") && sim_sql_is_one_of(in->previous, "INTO")) {
        reject(in, in->previous, in->token);
    }
}

/* `words` may also be one punctuation mark. */
static bool take(struct parser *in, const char *words) {
    bool found = !has_ended(in) && (is(in, words) || text_is(in->token, words));
    if (found) {
        advance(in);
    }
    return found;
}

/* Moves to one of the words outside parentheses and CASE expressions, or else to the end. */
static void skip_to(struct parser *in, const char *words) {
    int64_t cases = 0;
    for (; !has_ended(in) && (cases > 0 || in->depth > 0 || !is(in, words)); advance(in)) {
        cases += is(in, "CASE") - (cases > 0 && is(in, "END"));
    }
}

static void skip_rest(struct parser *in) {
    while (!has_ended(in)) {
        advance(in);
    }
}

/* Without one of the words, the rest is not understood. */
static void skip_past(struct parser *in, text_view verb, const char *words) {
    skip_to(in, words);
    if (!take(in, words)) {
        reject(in, verb, TEXT_NONE);
    }
}

/* --- definitions ------------------------------------------------------------------------------ */

static void check_engine(struct parser *in) {
    text_view option = in->previous;
    bool is_assigned = take(in, "=");
    text_view name = sim_sql_unquoted(in->token);
    /* Without `=`, it may be a column that is called engine. */
    if (is_assigned ? !sim_sql_is_one_of(name, SIM_MYSQL_LOCAL_ENGINES)
                    : sim_sql_is_one_of(name, "FEDERATED CONNECT SPIDER S3 MERGE MRG_MyISAM")) {
        reject(in, option, name);
    }
}

static void check_table(struct parser *in) {
    while (!has_ended(in) && !is(in, "SELECT")) {
        if (in->depth == 0 && is(in, "CONNECTION DIRECTORY") &&
            (text_is(peek(in), "=") || is_string(peek(in)))) {
            reject(in, text_of("TABLE"), in->token);
        } else if (in->depth == 0 && take(in, "ENGINE")) {
            check_engine(in);
        } else {
            advance(in);
        }
    }
    skip_rest(in);
}

static void skip_parameters(struct parser *in) {
    while (!has_ended(in) && (in->depth > 0 || !text_is(in->previous, ")"))) {
        advance(in);
    }
}

static void skip_modifiers(struct parser *in) {
    while (take(in, MODIFIERS)) {
        if (take(in, "=")) { /* an algorithm, or an account in any of its forms */
            advance(in);
            skip_to(in, "VIEW PROCEDURE FUNCTION TRIGGER EVENT PACKAGE");
        }
    }
}

static void check_definition(struct parser *in, text_view verb) {
    bool creates = sim_sql_is_one_of(verb, "CREATE");
    skip_modifiers(in);
    text_view object = in->token;
    if (take(in, "TABLE")) {
        check_table(in);
    } else if (take(in, "EVENT")) {
        skip_to(in, "DO");
        take(in, "DO");
    } else if (creates && take(in, "TRIGGER")) {
        skip_past(in, verb, "EACH");
        if (take(in, "ROW") && take(in, "FOLLOWS PRECEDES")) {
            advance(in);
        }
    } else if (creates && take(in, "PROCEDURE")) {
        skip_parameters(in);
        while (!has_ended(in) && (is(in, CHARACTERISTICS) || is_string(in->token))) {
            advance(in);
        }
    } else if (creates && take(in, "FUNCTION")) {
        skip_parameters(in);
        skip_to(in, "RETURN BEGIN IF CASE LOOP WHILE REPEAT FOR");
        if (has_ended(in)) { /* a shared library, or another language */
            reject(in, verb, object);
        }
    } else if (is(in, OBJECTS)) {
        skip_rest(in);
    } else {
        reject(in, verb, object);
    }
}

/* --- other statements ------------------------------------------------------------------------- */

static void check_assignments(struct parser *in, text_view verb) {
    do {
        bool is_user_variable = take(in, "@") && !take(in, "@");
        if (!is_user_variable &&
            (is(in, "PASSWORD") ||
             (is(in, "GLOBAL PERSIST PERSIST_ONLY DEFAULT RESOURCE") && !text_is(peek(in), "=")))) {
            reject(in, verb, in->token);
        }
        while (!has_ended(in) && (in->depth > 0 || !text_is(in->token, ","))) {
            advance(in);
        }
    } while (take(in, ","));
}

static void skip_declaration(struct parser *in) {
    if (!take(in, "CONTINUE EXIT UNDO") || !take(in, "HANDLER") || !take(in, "FOR")) {
        skip_rest(in);
        return;
    }
    do {
        take(in, "NOT SQLSTATE");
        take(in, "VALUE");
        advance(in);
    } while (take(in, ","));
}

static bool starts_simple_statement(const struct parser *in) {
    return is(in, VERBS) || (is(in, "START") && sim_sql_is_one_of(peek(in), "TRANSACTION")) ||
           (is(in, "LOCK UNLOCK RENAME") && sim_sql_is_one_of(peek(in), "TABLE TABLES")) ||
           (is(in, "LOAD") && sim_sql_is_one_of(peek(in), "DATA XML"));
}

/* Reads one opening, or the simple statement. */
static void check_next(struct parser *in) {
    text_view verb = in->token;
    if (text_is(peek(in), ":")) { /* a label */
        advance(in);
        advance(in);
    } else if (starts_simple_statement(in)) {
        skip_rest(in);
    } else if (take(in, "SET")) {
        if (!text_is(peek(in), "=") && take(in, "STATEMENT")) {
            skip_past(in, verb, "FOR");
        } else {
            check_assignments(in, verb);
        }
    } else if (take(in, "CREATE ALTER DROP")) {
        check_definition(in, verb);
    } else if (take(in, "BEGIN")) {
        take(in, "NOT");
        take(in, "ATOMIC WORK");
    } else if (take(in, "IF ELSEIF CASE WHEN")) {
        skip_past(in, verb, "THEN");
    } else if (take(in, "WHILE FOR")) {
        skip_past(in, verb, "DO");
    } else if (take(in, "DECLARE")) {
        skip_declaration(in);
    } else if (!take(in, "ELSE LOOP REPEAT") && !take(in, "(")) {
        reject(in, verb, is(in, "START LOCK RENAME LOAD EXECUTE") ? peek(in) : TEXT_NONE);
    }
}

bool sim_mysql_is_allowed(enum sim_sql_dialect dialect, text_view sql,
                          text_view ret_keywords[static 2]) {
    struct parser in = {.dialect = dialect, .sql = sql};
    while (in.at < sql.len && in.rejected[0].len == 0) {
        in.token = sim_sql_next_mysql_token(dialect, sql, &in.at);
        in.depth = 0;
        while (!has_ended(&in)) {
            check_next(&in);
        }
    }
    for (size_t i = 0; i < 2; i++) {
        ret_keywords[i] = is_string(in.rejected[i]) ? text_of("...") : in.rejected[i];
    }
    return in.rejected[0].len == 0;
}
