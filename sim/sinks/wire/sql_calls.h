/* Finds the calls of functions among the tokens of a statement, in any dialect of SQL. */
#ifndef SIM_WIRE_SQL_CALLS_H
#define SIM_WIRE_SQL_CALLS_H

#include "sim/base/text.h"

/* All-zero at the start of a statement. */
struct sim_sql_calls {
    text_view last;   /* the latest token */
    text_view before; /* the one before it, or before the qualified name that it ends */
};

/* Takes each token except white space and comments. If it opens the arguments of a call, returns
 * the function's name without schema and quotes; otherwise nothing. */
text_view sim_sql_called(struct sim_sql_calls *calls, text_view token);
/* False for no name, and for the servers' own functions that are known to change no data. */
bool sim_sql_may_write(text_view function);

#endif
