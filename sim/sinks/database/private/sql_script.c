/* See sql_script.h. */
#include "sim/sinks/database/private/sql_script.h"

#include "sim/sinks/wire/sql.h"

#include <fnmatch.h>

enum { OUTLINE_TOKENS = 24, OUTLINE_TOKEN_BYTES = 70 };

text_view sim_script_token(enum sim_script_syntax syntax, text_view sql, size_t *at) {
    return syntax == SIM_SCRIPT_MYSQL ? sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, at)
                                      : sim_sql_next_token(sql, at);
}

char *sim_script_outline(enum sim_script_syntax syntax, text_view sql) {
    struct text outline = {0};
    size_t at = 0;
    text_view token;
    for (int i = 0; i < OUTLINE_TOKENS && (token = sim_script_token(syntax, sql, &at)).len > 0;
         i++) {
        bool is_string = token.ptr[token.len - 1] == '\'' || token.ptr[0] == '$' ||
                         token.len > OUTLINE_TOKEN_BYTES;
        text_put(&outline, is_string ? text_of("'") : sim_sql_unquoted(token));
        text_add(&outline, " ");
    }
    return text_terminate(&outline);
}

bool sim_script_matches(const char *text, const char *pattern) {
    return fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD | FNM_NOESCAPE) == 0;
}

static const char *here(const struct sim_script *script) { return script->text.ptr + script->at; }

static void move_to(struct sim_script *script, const char *place) {
    script->at = (size_t)(place - script->text.ptr);
}

static text_view next_token(struct sim_script *script) {
    return sim_script_token(script->syntax, script->text, &script->at);
}

/* Moves past the next `end`, or to the end of the script. Returns the text before it. */
static text_view take_until(struct sim_script *script, const char *end) {
    const char *from = here(script), *last = script->text.ptr + script->text.len;
    const char *found = memmem(from, (size_t)(last - from), end, strlen(end));
    move_to(script, found != NULL ? found + strlen(end) : last);
    return text_between(from, found != NULL ? found : last);
}

static text_view take_line(struct sim_script *script) {
    text_view line = take_until(script, "\n");
    line.len -= line.len > 0 && line.ptr[line.len - 1] == '\r';
    return line;
}

/* --- PostgreSQL ------------------------------------------------------------------------------- */

static text_view take_rows(struct sim_script *script) {
    take_line(script);
    const char *from = here(script), *to = from;
    while (script->at < script->text.len && !text_is(take_line(script), "\\.")) {
        to = here(script);
    }
    return text_between(from, to);
}

/* `rest` has no token. If it ends inside a comment, the server must get it and report that. */
static text_view unclosed_comment(text_view rest) {
    struct text extended = {0};
    size_t at = 0;
    text_put(&extended, rest);
    text_add(&extended, "\n;");
    bool is_closed = sim_sql_next_token(text_all(&extended), &at).len > 0;
    text_free(&extended);
    return is_closed ? TEXT_NONE
                     : text_between(memmem(rest.ptr, rest.len, "/*", 2), rest.ptr + rest.len);
}

static struct sim_statement next_of_postgresql(struct sim_script *script) {
    const char *from = here(script);
    text_view first = next_token(script), previous = TEXT_NONE, token = first;
    struct sim_statement statement = {0};
    int64_t parentheses = 0, blocks = 0;
    bool has_rows = false;
    if (first.len == 0) {
        return (struct sim_statement){.sql = unclosed_comment(text_between(from, here(script)))};
    }
    if (text_is(first, "\\")) {
        move_to(script, first.ptr);
        return (struct sim_statement){.sql = take_line(script)};
    }
    for (; token.len > 0 && (token.ptr[0] != ';' || parentheses > 0 || blocks > 0);
         previous = token, token = next_token(script)) {
        if (text_is(token, "\\")) {
            move_to(script, token.ptr);
            return statement;
        }
        parentheses += (token.ptr[0] == '(') - (token.ptr[0] == ')');
        if (blocks == 0) {
            blocks = sim_sql_is_one_of(token, "ATOMIC") && sim_sql_is_one_of(previous, "BEGIN");
        } else {
            blocks += sim_sql_is_one_of(token, "CASE") - sim_sql_is_one_of(token, "END");
        }
        has_rows |= sim_sql_is_one_of(token, "STDIN") && sim_sql_is_one_of(previous, "FROM") &&
                    sim_sql_is_one_of(first, "COPY");
        statement.sql = text_between(first.ptr, here(script));
    }
    statement.rows = has_rows ? take_rows(script) : TEXT_NONE;
    return statement;
}

/* --- MySQL ------------------------------------------------------------------------------------ */

static bool has_at(const struct sim_script *script, const char *place, text_view text) {
    size_t left = script->text.len - (size_t)(place - script->text.ptr);
    return left >= text.len && memcmp(place, text.ptr, text.len) == 0;
}

static bool sees(const struct sim_script *script, const char *text) {
    return has_at(script, here(script), text_of(text));
}

/* The server executes some comments. The one for version 999999 is for MariaDB's client. */
static void skip_comments(struct sim_script *script) {
    while (script->at < script->text.len) {
        bool is_executed = (sees(script, "/*!") && !sees(script, "/*!999999")) ||
                           (sees(script, "/*M!") && !sees(script, "/*M!999999"));
        if (sees(script, "--") || sees(script, "#")) {
            take_line(script);
        } else if (sees(script, "/*") && !is_executed &&
                   memmem(here(script), script->text.len - script->at, "*/", 2) != NULL) {
            script->at += 2;
            take_until(script, "*/");
        } else if ((unsigned char)*here(script) <= ' ') {
            script->at++;
        } else {
            return;
        }
    }
}

static text_view first_word(text_view line) {
    size_t from = 0, len = 0;
    while (from < line.len && (unsigned char)line.ptr[from] <= ' ') {
        from++;
    }
    while (from + len < line.len && (unsigned char)line.ptr[from + len] > ' ') {
        len++;
    }
    return (text_view){line.ptr + from, len};
}

/* If a delimiter starts within the token, as in END$$, moves past it and returns its start. */
static const char *take_delimiter(struct sim_script *script, text_view token) {
    const text_view delimiters[] = {script->delimiter.len > 0 ? script->delimiter : text_of(";"),
                                    text_of("\\g"), text_of("\\G")};
    bool is_quoted = strchr("'\"`", token.ptr[0]) != NULL;
    for (const char *c = token.ptr; !is_quoted && c < token.ptr + token.len; c++) {
        for (size_t i = 0; i < sizeof delimiters / sizeof delimiters[0]; i++) {
            if (*c == delimiters[i].ptr[0] && has_at(script, c, delimiters[i])) {
                move_to(script, c + delimiters[i].len);
                return c;
            }
        }
    }
    return NULL;
}

static text_view next_of_mysql(struct sim_script *script) {
    skip_comments(script);
    const char *from = here(script);
    text_view token = next_token(script);
    bool is_short_form = text_is(token, "\\") && sees(script, "d");
    if (is_short_form || sim_sql_is_one_of(token, "DELIMITER")) {
        script->at += is_short_form;
        script->delimiter = sim_sql_unquoted(first_word(take_line(script)));
        return TEXT_NONE;
    }
    bool is_use = token.ptr == from && sim_sql_is_one_of(token, "USE"); /* needs no delimiter */
    for (int count = 1; token.len > 0; token = next_token(script), count++) {
        const char *end = take_delimiter(script, token);
        if (end != NULL) {
            return text_between(from, end);
        }
        if (is_use && count > 1 &&
            (script->at == script->text.len || (unsigned char)*here(script) <= ' ')) {
            break;
        }
    }
    return text_between(from, here(script));
}

bool sim_script_next(struct sim_script *script, struct sim_statement *ret_statement) {
    *ret_statement = (struct sim_statement){0};
    while (script->at < script->text.len && ret_statement->sql.len == 0) {
        *ret_statement = script->syntax == SIM_SCRIPT_MYSQL
                             ? (struct sim_statement){.sql = next_of_mysql(script)}
                             : next_of_postgresql(script);
    }
    return ret_statement->sql.len > 0;
}
