/* A driver for any server: the user's command `sink.rows` lists the rows
 * (docs/reference/sinks.md). It never changes the sink; `sink.clear` does. */
#ifndef SIM_DATABASE_LISTED_ROWS_H
#define SIM_DATABASE_LISTED_ROWS_H

#include "sim/sinks/database/driver.h"

/* Its driver's link is the struct sim_database_options, and it has only `read`. */
extern const struct sim_db_server sim_db_any_server;

#endif
