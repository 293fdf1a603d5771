/* Splits SQL into statements, and tells what each one does. */
#ifndef SIM_WIRE_SQL_H
#define SIM_WIRE_SQL_H

#include "sim/base/text.h"

#include <stdint.h>

enum sim_sql_dialect {
    SIM_SQL_MYSQL,
    SIM_SQL_MYSQL_WITHOUT_ESCAPES /* the mode NO_BACKSLASH_ESCAPES */
};

enum sim_sql_effect {
    SIM_SQL_READS,
    SIM_SQL_WRITES,
    SIM_SQL_DEFINES, /* in MySQL: a write that first commits the open transaction */
    SIM_SQL_BEGINS,
    SIM_SQL_COMMITS,
    SIM_SQL_ROLLS_BACK
};

struct sim_sql_verb {
    const char *name;
    enum sim_sql_effect effect;
};

/* Moves `*at` behind PostgreSQL's statement that starts there, and its semicolon. Returns NULL for
 * a statement that has none of the effects, such as SET. */
const struct sim_sql_verb *sim_sql_next_statement(text_view sql, size_t *at);
/* The same for MySQL, in one of its two dialects. */
const struct sim_sql_verb *sim_sql_next_mysql_statement(enum sim_sql_dialect dialect, text_view sql,
                                                        size_t *at);
/* The next word, quoted text or other character of MySQL's SQL, without white space and comments.
 * The contents of an executable comment count as SQL. Empty at the end. */
text_view sim_sql_next_mysql_token(enum sim_sql_dialect dialect, text_view sql, size_t *at);
/* The same for PostgreSQL, where a string between dollar signs is one token too. */
text_view sim_sql_next_token(text_view sql, size_t *at);
/* A hash of the text before the statement's first value, in any dialect. */
uint64_t sim_sql_shape(text_view statement);
/* `words`: separated by spaces; one may start or end with `*` for any text. Case is ignored. */
bool sim_sql_is_one_of(text_view token, const char *words);
/* The token without the quotes of a name or a string, if it has any. */
text_view sim_sql_unquoted(text_view token);

#endif
