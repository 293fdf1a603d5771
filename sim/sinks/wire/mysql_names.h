/* Finds the names of databases in MySQL's SQL, so that it acts on a copy and on nothing else. */
#ifndef SIM_WIRE_MYSQL_NAMES_H
#define SIM_WIRE_MYSQL_NAMES_H

#include "sim/sinks/wire/sql.h"

enum sim_mysql_reach {
    SIM_MYSQL_ONLY_THE_COPY, /* and the server's own catalogues, for reading */
    SIM_MYSQL_ANOTHER_DATABASE,
    SIM_MYSQL_DYNAMIC_SQL /* PREPARE or EXECUTE IMMEDIATE, which could reach anything */
};

/* Appends `sql` with `copy` in place of `original`, and as the target of every USE. The result may
 * be run only if it reaches only the copy. `copy` must need no escaping. */
enum sim_mysql_reach sim_mysql_rename(enum sim_sql_dialect dialect, text_view sql,
                                      const char *original, const char *copy, struct text *out);

#endif
