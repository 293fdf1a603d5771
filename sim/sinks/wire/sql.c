/* See sql.h. Only keywords, quotes, comments and parentheses matter here. */
#include "sim/sinks/wire/sql.h"

#include "sim/base/operation_kinds.h"
#include "sim/sinks/wire/sql_calls.h"

#include <strings.h>

enum { CHANGES_OF_ROWS = 4 }; /* the first verbs; they can also stand inside WITH */
enum { SHAPE_BYTES = 1000 };

static const struct sim_sql_verb verbs[] = {
    {"INSERT", SIM_SQL_WRITES},  {"UPDATE", SIM_SQL_WRITES},       {"DELETE", SIM_SQL_WRITES},
    {"MERGE", SIM_SQL_WRITES},   {"COPY", SIM_SQL_WRITES},         {"TRUNCATE", SIM_SQL_WRITES},
    {"CREATE", SIM_SQL_WRITES},  {"ALTER", SIM_SQL_WRITES},        {"DROP", SIM_SQL_WRITES},
    {"CALL", SIM_SQL_WRITES},    {"DO", SIM_SQL_WRITES},           {"SELECT", SIM_SQL_READS},
    {"WITH", SIM_SQL_READS},     {"BEGIN", SIM_SQL_BEGINS},        {"START", SIM_SQL_BEGINS},
    {"COMMIT", SIM_SQL_COMMITS}, {"ROLLBACK", SIM_SQL_ROLLS_BACK}, {"END", SIM_SQL_COMMITS},
    {"EXECUTE", SIM_SQL_WRITES}, {"ABORT", SIM_SQL_ROLLS_BACK}};
static const struct sim_sql_verb copy_out = {"COPY", SIM_SQL_READS};
static const struct sim_sql_verb writing_query = {"SELECT", SIM_SQL_WRITES};

static bool is_letter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c & 0x80) != 0;
}

static bool is_digit(char c) { return c >= '0' && c <= '9'; }

static bool has_at(text_view sql, size_t at, const char *chars) {
    return sql.len - at >= strlen(chars) && memcmp(sql.ptr + at, chars, strlen(chars)) == 0;
}

static bool is_keyword(text_view token, const char *word) {
    return token.len == strlen(word) && strncasecmp(token.ptr, word, token.len) == 0;
}

/* --- tokens: each function gets the start of one, and returns its end ------------------------- */

static size_t end_of_quotes(text_view sql, size_t at, bool has_escapes) {
    char quote = sql.ptr[at++];
    for (; at < sql.len; at++) {
        bool is_doubled = sql.ptr[at] == quote && at + 1 < sql.len && sql.ptr[at + 1] == quote;
        if (is_doubled || (has_escapes && sql.ptr[at] == '\\')) {
            at++;
        } else if (sql.ptr[at] == quote) {
            return at + 1;
        }
    }
    return sql.len;
}

static size_t end_of_comment(text_view sql, size_t at) {
    size_t depth = 0;
    do {
        bool opens = has_at(sql, at, "/*"), closes = has_at(sql, at, "*/");
        depth = depth + opens - closes;
        at += opens || closes ? 2 : 1;
    } while (depth > 0 && at < sql.len);
    return at;
}

/* A parameter such as $1, or a string between two $tag$. */
static size_t end_of_dollar(text_view sql, size_t at) {
    size_t end = at + 1;
    while (end < sql.len && (is_letter(sql.ptr[end]) || (end > at + 1 && is_digit(sql.ptr[end])))) {
        end++;
    }
    if (!has_at(sql, end, "$")) {
        return end;
    }
    size_t tag = ++end - at;
    const char *found = memmem(sql.ptr + end, sql.len - end, sql.ptr + at, tag);
    return found == NULL ? sql.len : (size_t)(found - sql.ptr) + tag;
}

static size_t end_of_token(text_view sql, size_t at) {
    char first = sql.ptr[at];
    if (first == '\'' || first == '"') {
        return end_of_quotes(sql, at, false);
    }
    if (has_at(sql, at, "E'") || has_at(sql, at, "e'")) {
        return end_of_quotes(sql, at + 1, true);
    }
    if (first == '$') {
        return end_of_dollar(sql, at);
    }
    if (has_at(sql, at, "/*")) {
        return end_of_comment(sql, at);
    }
    if (has_at(sql, at, "--")) {
        while (at < sql.len && sql.ptr[at] != '\n' && sql.ptr[at] != '\r') {
            at++;
        }
        return at;
    }
    do {
        at++;
    } while (is_letter(first) && at < sql.len &&
             (is_letter(sql.ptr[at]) || is_digit(sql.ptr[at]) || sql.ptr[at] == '$'));
    return at;
}

text_view sim_sql_next_token(text_view sql, size_t *at) {
    while (*at < sql.len) {
        size_t start = *at;
        *at = end_of_token(sql, start);
        if ((uint8_t)sql.ptr[start] > ' ' && !has_at(sql, start, "/*") &&
            !has_at(sql, start, "--")) {
            return text_between(sql.ptr + start, sql.ptr + *at);
        }
    }
    return TEXT_NONE;
}

text_view sim_sql_unquoted(text_view token) {
    bool has_quotes = token.len >= 2 && token.ptr[0] == token.ptr[token.len - 1] &&
                      (token.ptr[0] == '"' || token.ptr[0] == '`' || token.ptr[0] == '\'');
    return has_quotes ? (text_view){token.ptr + 1, token.len - 2} : token;
}

/* --- statements ------------------------------------------------------------------------------- */

static const struct sim_sql_verb *find_verb(text_view word, size_t count) {
    for (size_t i = 0; i < count; i++) {
        if (is_keyword(word, verbs[i].name)) {
            return &verbs[i];
        }
    }
    return NULL;
}

static bool is_query(const struct sim_sql_verb *verb) {
    return verb != NULL && verb != &copy_out && verb->effect == SIM_SQL_READS;
}

/* What a later word of the statement changes about its effect. */
static const struct sim_sql_verb *refine(const struct sim_sql_verb *verb, text_view word) {
    if (strcmp(verb->name, "WITH") == 0 && find_verb(word, CHANGES_OF_ROWS) != NULL) {
        return find_verb(word, CHANGES_OF_ROWS);
    }
    return strcmp(verb->name, "COPY") == 0 && is_keyword(word, "TO") ? &copy_out : verb;
}

const struct sim_sql_verb *sim_sql_next_statement(text_view sql, size_t *at) {
    const struct sim_sql_verb *verb = NULL;
    bool has_word = false;
    bool has_body = false; /* BEGIN ATOMIC: its semicolons end nothing, so all the rest is taken */
    int64_t depth = 0;
    struct sim_sql_calls calls = {0};
    bool may_write = false;
    for (text_view token; (token = sim_sql_next_token(sql, at)).len > 0;) {
        may_write |= (!has_word || is_query(verb)) &&
                     sim_sql_may_write(sim_sql_called(&calls, token));
        depth += (token.ptr[0] == '(') - (token.ptr[0] == ')');
        if (token.ptr[0] == ';' && depth <= 0 && !has_body) {
            break;
        }
        if (is_letter(token.ptr[0])) {
            verb = !has_word      ? find_verb(token, sizeof verbs / sizeof verbs[0])
                   : verb != NULL ? refine(verb, token)
                                  : NULL;
            has_word = true;
            has_body = has_body || is_keyword(token, "ATOMIC");
        }
    }
    return may_write && is_query(verb) ? &writing_query : verb;
}

uint64_t sim_sql_shape(text_view statement) {
    uint64_t shape = 0;
    for (size_t at = 0; at < statement.len && at < SHAPE_BYTES;) {
        text_view token =
            text_between(statement.ptr + at, statement.ptr + end_of_token(statement, at));
        if (token.ptr[token.len - 1] == '\'' || is_keyword(token, "VALUES")) {
            break;
        }
        bool is_name = is_letter(token.ptr[0]) || token.ptr[0] == '"';
        shape = is_name ? sim_operation_kind(shape, token) : shape;
        at += token.len;
    }
    return shape;
}

/* --- MySQL ------------------------------------------------------------------------------------ */

static const struct sim_sql_verb mysql_verbs[] = {
    {"INSERT", SIM_SQL_WRITES},    {"UPDATE", SIM_SQL_WRITES},      {"DELETE", SIM_SQL_WRITES},
    {"REPLACE", SIM_SQL_WRITES},   {"LOAD", SIM_SQL_WRITES},        {"CALL", SIM_SQL_WRITES},
    {"CREATE", SIM_SQL_DEFINES},   {"ALTER", SIM_SQL_DEFINES},      {"DROP", SIM_SQL_DEFINES},
    {"TRUNCATE", SIM_SQL_DEFINES}, {"RENAME", SIM_SQL_DEFINES},     {"SELECT", SIM_SQL_READS},
    {"WITH", SIM_SQL_READS},       {"BEGIN", SIM_SQL_BEGINS},       {"START", SIM_SQL_BEGINS},
    {"COMMIT", SIM_SQL_COMMITS},   {"ROLLBACK", SIM_SQL_ROLLS_BACK}};

static bool matches(text_view token, text_view word) {
    bool is_suffix = word.len > 0 && word.ptr[0] == '*';
    bool is_part = is_suffix || (word.len > 0 && word.ptr[word.len - 1] == '*');
    size_t len = word.len - is_part;
    if (is_part ? token.len < len : token.len != len) {
        return false;
    }
    return is_suffix ? strncasecmp(token.ptr + token.len - len, word.ptr + 1, len) == 0
                     : strncasecmp(token.ptr, word.ptr, len) == 0;
}

bool sim_sql_is_one_of(text_view token, const char *words) {
    if (token.len == 0 || !is_letter(token.ptr[0])) { /* as most tokens of a long INSERT */
        return false;
    }
    for (text_view rest = text_of(words); rest.len > 0;) {
        if (matches(token, text_cut(&rest, ' '))) {
            return true;
        }
    }
    return false;
}

static size_t behind(text_view sql, size_t at, const char *chars) {
    const char *found = memmem(sql.ptr + at, sql.len - at, chars, strlen(chars));
    return found == NULL ? sql.len : (size_t)(found - sql.ptr) + strlen(chars);
}

/* Returns `at` if neither white space nor a comment starts there. */
static size_t end_of_mysql_filler(text_view sql, size_t at) {
    if ((uint8_t)sql.ptr[at] <= ' ' || sql.ptr[at] > '/') {
        return at + ((uint8_t)sql.ptr[at] <= ' ');
    }
    if (has_at(sql, at, "/*!") || has_at(sql, at, "/*M!")) {
        for (at = behind(sql, at, "!"); at < sql.len && is_digit(sql.ptr[at]);) {
            at++;
        }
        return at;
    }
    if (has_at(sql, at, "/*")) {
        return behind(sql, at + 2, "*/");
    }
    if (has_at(sql, at, "*/") && !has_at(sql, at, "*/*")) {
        return at + 2;
    }
    bool has_dashes =
        has_at(sql, at, "--") && (at + 2 == sql.len || (uint8_t)sql.ptr[at + 2] <= ' ');
    return has_dashes || sql.ptr[at] == '#' ? behind(sql, at, "\n") : at;
}

static bool is_in_mysql_word(char c) {
    return is_letter(c) || is_digit(c) || c == '$';
}

text_view sim_sql_next_mysql_token(enum sim_sql_dialect dialect, text_view sql, size_t *at) {
    for (size_t end; *at < sql.len && (end = end_of_mysql_filler(sql, *at)) > *at;) {
        *at = end;
    }
    if (*at == sql.len) {
        return TEXT_NONE;
    }
    const char *start = sql.ptr + *at;
    if (*start == '\'' || *start == '"' || *start == '`') {
        *at = end_of_quotes(sql, *at, dialect == SIM_SQL_MYSQL && *start != '`');
    } else {
        do {
            ++*at;
        } while (is_in_mysql_word(*start) && *at < sql.len && is_in_mysql_word(sql.ptr[*at]));
    }
    return text_between(start, sql.ptr + *at);
}

static const struct sim_sql_verb *find_mysql_verb(text_view word) {
    for (size_t i = 0; i < sizeof mysql_verbs / sizeof mysql_verbs[0]; i++) {
        if (is_keyword(word, mysql_verbs[i].name)) {
            return &mysql_verbs[i];
        }
    }
    return NULL;
}

/* What a later word outside parentheses changes about the effect. */
static const struct sim_sql_verb *refine_mysql(const struct sim_sql_verb *verb, text_view word) {
    if (strcmp(verb->name, "WITH") == 0 && sim_sql_is_one_of(word, "SELECT UPDATE DELETE")) {
        return find_mysql_verb(word);
    }
    bool has_no_effect =
        (verb->effect == SIM_SQL_ROLLS_BACK && is_keyword(word, "TO")) ||
        (verb->effect == SIM_SQL_BEGINS && is_keyword(word, "ATOMIC")) ||
        (verb->effect == SIM_SQL_DEFINES && sim_sql_is_one_of(word, "TEMPORARY PREPARE"));
    return has_no_effect ? NULL : verb;
}

const struct sim_sql_verb *sim_sql_next_mysql_statement(enum sim_sql_dialect dialect, text_view sql,
                                                        size_t *at) {
    const struct sim_sql_verb *verb = NULL;
    size_t words = 0;
    bool has_settings = false; /* MariaDB's SET STATEMENT ... FOR, which precedes the verb */
    bool has_body = false;     /* its semicolons end nothing, so all the rest is taken */
    int64_t depth = 0;
    struct sim_sql_calls calls = {0};
    bool may_write = false;
    for (text_view token; (token = sim_sql_next_mysql_token(dialect, sql, at)).len > 0;) {
        may_write |= (words == 0 || is_query(verb)) &&
                     sim_sql_may_write(sim_sql_called(&calls, token));
        depth += (token.ptr[0] == '(') - (token.ptr[0] == ')');
        if (token.ptr[0] == ';' && !has_body) {
            break;
        }
        if (!is_letter(token.ptr[0]) || has_body || (depth > 0 && words > 0)) {
            continue;
        }
        if (words++ == 0) {
            verb = find_mysql_verb(token);
            has_body = sim_sql_is_one_of(token, "IF CASE LOOP WHILE REPEAT FOR");
        } else if (has_settings && is_keyword(token, "FOR")) {
            has_settings = false;
            words = 0;
        } else if (verb == NULL) {
            has_settings = has_settings || (words == 2 && is_keyword(token, "STATEMENT"));
        } else {
            has_body = (verb->effect == SIM_SQL_BEGINS && is_keyword(token, "ATOMIC")) ||
                       (verb->effect == SIM_SQL_DEFINES && strcmp(verb->name, "DROP") != 0 &&
                        sim_sql_is_one_of(token, "PROCEDURE FUNCTION TRIGGER EVENT PACKAGE"));
            verb = refine_mysql(verb, token);
        }
    }
    return may_write && is_query(verb) ? &writing_query : verb;
}
