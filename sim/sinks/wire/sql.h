/* Splits PostgreSQL's SQL into statements, and tells what each one does. */
#ifndef SIM_WIRE_SQL_H
#define SIM_WIRE_SQL_H

#include "sim/base/text.h"

enum sim_sql_effect {
    SIM_SQL_READS,
    SIM_SQL_WRITES,
    SIM_SQL_BEGINS,
    SIM_SQL_COMMITS,
    SIM_SQL_ROLLS_BACK
};

struct sim_sql_verb {
    const char *name;
    enum sim_sql_effect effect;
};

/* Moves `*at` behind the statement that starts there, and its semicolon. Returns NULL for a
 * statement that has none of the effects, such as SET. */
const struct sim_sql_verb *sim_sql_next_statement(text_view sql, size_t *at);

#endif
