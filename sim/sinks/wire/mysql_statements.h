/* The kinds of MySQL statement that change nothing but their session and the objects they name.
 * mysql_names.h checks those names. */
#ifndef SIM_WIRE_MYSQL_STATEMENTS_H
#define SIM_WIRE_MYSQL_STATEMENTS_H

#include "sim/sinks/wire/sql.h"

/* The storage engines that keep a table's rows in that table. */
#define SIM_MYSQL_LOCAL_ENGINES                                                                    \
    "InnoDB MyISAM Aria MEMORY HEAP CSV ARCHIVE BLACKHOLE ROCKSDB TokuDB Columnstore ndbcluster"

/* Whether all statements are of such a kind, including those in the bodies of routines. If not,
 * returns up to two keywords of the first other one, such as SET and GLOBAL, but no values. */
bool sim_mysql_is_allowed(enum sim_sql_dialect dialect, text_view sql,
                          text_view ret_keywords[static 2]);

#endif
