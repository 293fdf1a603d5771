/* The parts that all dialects share (dialect.h). */
#include "sim/sinks/database/private/dialect.h"

#include "sim/sinks/wire/sql.h"

#include <stdlib.h>
#include <strings.h>

static text_view last_quoted(const char *error, char quote) {
    const char *encoding = strstr(error, " for encoding "); /* follows the name of a collation */
    size_t len = encoding != NULL ? (size_t)(encoding - error) : strlen(error);
    const char *to = memrchr(error, quote, len);
    const char *from = to != NULL ? memrchr(error, quote, (size_t)(to - error)) : NULL;
    return from != NULL ? text_between(from + 1, to) : text_of("");
}

const char *sim_repair(const struct sim_schema_dialect *dialect, struct sim_repair *repair) {
    char *outline = sim_script_outline(dialect->syntax, text_all(&repair->sql));
    const struct sim_repair_rule *rule = dialect->rules;
    repair->subject = last_quoted(repair->error, dialect->syntax == SIM_SCRIPT_MYSQL ? '\'' : '"');
    repair->first.len = 0;
    while (!sim_script_matches(repair->error, rule->error) ||
           !sim_script_matches(outline, rule->statement) ||
           (rule->apply != NULL && !rule->apply(repair))) {
        rule++;
    }
    free(outline);
    return rule->remedy;
}

void sim_repair_free(struct sim_repair *repair) {
    text_free(&repair->sql);
    text_free(&repair->first);
    text_free(&repair->note);
}

bool sim_repair_skip(struct sim_repair *repair) {
    repair->sql.len = 0;
    return true;
}

bool sim_repair_skip_cleanup(struct sim_repair *repair) {
    return !repair->has_created && sim_repair_skip(repair);
}

bool sim_repair_names(const struct sim_repair *repair, text_view token) {
    text_view name = sim_sql_unquoted(token);
    return name.len > 0 && name.len == repair->subject.len &&
           strncasecmp(name.ptr, repair->subject.ptr, name.len) == 0;
}

size_t sim_sql_replace(struct text *sql, text_view part, const char *replacement) {
    struct text changed = {0};
    text_put(&changed, text_between(sql->ptr, part.ptr));
    text_add(&changed, replacement);
    size_t end = changed.len;
    text_put(&changed, text_between(part.ptr + part.len, sql->ptr + sql->len));
    text_terminate(&changed);
    text_free(sql);
    *sql = changed;
    return end;
}

void sim_sql_put_name(struct text *sql, text_view name, char quote) {
    text_put(sql, (text_view){&quote, 1});
    for (size_t i = 0; i < name.len; i++) {
        text_put(sql, (text_view){&quote, name.ptr[i] == quote});
        text_put(sql, (text_view){&name.ptr[i], 1});
    }
    text_put(sql, (text_view){&quote, 1});
}
