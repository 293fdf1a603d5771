/* Fills the tables in which MySQL and MariaDB look up named time zones. */
#ifndef SIM_DATABASE_PRIVATE_TIME_ZONES_H
#define SIM_DATABASE_PRIVATE_TIME_ZONES_H

#include "sim/sinks/database/private/programs.h"
#include "sim/sinks/database/url.h"

/* Few exporters need them, so a failure only prints a warning. */
void sim_server_load_time_zones(const struct sim_private_server *server,
                                const struct sim_db_url *url);

#endif
