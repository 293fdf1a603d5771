/* See sql.h. Only keywords, quotes, comments and parentheses matter here. */
#include "sim/sinks/wire/sql.h"

#include <strings.h>

enum { CHANGES_OF_ROWS = 4 }; /* the first verbs; they can also stand inside WITH */

static const struct sim_sql_verb verbs[] = {
    {"INSERT", SIM_SQL_WRITES},  {"UPDATE", SIM_SQL_WRITES},       {"DELETE", SIM_SQL_WRITES},
    {"MERGE", SIM_SQL_WRITES},   {"COPY", SIM_SQL_WRITES},         {"TRUNCATE", SIM_SQL_WRITES},
    {"CREATE", SIM_SQL_WRITES},  {"ALTER", SIM_SQL_WRITES},        {"DROP", SIM_SQL_WRITES},
    {"CALL", SIM_SQL_WRITES},    {"DO", SIM_SQL_WRITES},           {"SELECT", SIM_SQL_READS},
    {"WITH", SIM_SQL_READS},     {"BEGIN", SIM_SQL_BEGINS},        {"START", SIM_SQL_BEGINS},
    {"COMMIT", SIM_SQL_COMMITS}, {"ROLLBACK", SIM_SQL_ROLLS_BACK}, {"END", SIM_SQL_COMMITS},
    {"ABORT", SIM_SQL_ROLLS_BACK}};
static const struct sim_sql_verb copy_out = {"COPY", SIM_SQL_READS};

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
        const char *line_end = memchr(sql.ptr + at, '\n', sql.len - at);
        return line_end == NULL ? sql.len : (size_t)(line_end - sql.ptr);
    }
    do {
        at++;
    } while (is_letter(first) && at < sql.len &&
             (is_letter(sql.ptr[at]) || is_digit(sql.ptr[at]) || sql.ptr[at] == '$'));
    return at;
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
    while (*at < sql.len) {
        text_view token = text_between(sql.ptr + *at, sql.ptr + end_of_token(sql, *at));
        *at += token.len;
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
    return verb;
}
