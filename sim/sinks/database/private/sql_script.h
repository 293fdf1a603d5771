/* Splits a script into statements, as the clients psql and mysql do. */
#ifndef SIM_DATABASE_PRIVATE_SQL_SCRIPT_H
#define SIM_DATABASE_PRIVATE_SQL_SCRIPT_H

#include "sim/base/text.h"

enum sim_script_syntax { SIM_SCRIPT_POSTGRESQL, SIM_SCRIPT_MYSQL };

struct sim_script {
    enum sim_script_syntax syntax;
    text_view text;
    size_t at;
    text_view delimiter; /* set by DELIMITER; empty = a semicolon */
};

/* Both are parts of the script's text. */
struct sim_statement {
    text_view sql;  /* without the delimiter; a command of psql starts with its backslash */
    text_view rows; /* the input of COPY ... FROM STDIN */
};

/* False at the end. Empty statements and DELIMITER are not returned. */
bool sim_script_next(struct sim_script *script, struct sim_statement *ret_statement);
/* Skips white space and comments. Empty at the end. */
text_view sim_script_token(enum sim_script_syntax syntax, text_view sql, size_t *at);
/* The first tokens, each followed by a space, and with only a quote in place of a string. The
 * caller frees the result. */
char *sim_script_outline(enum sim_script_syntax syntax, text_view sql);
/* `pattern` is as in a shell, with @(a|b) and ?(a|b). Case is ignored. */
bool sim_script_matches(const char *text, const char *pattern);

#endif
