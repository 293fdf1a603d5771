/* The parameters with which clients' URLs choose a server, a database, an account or TLS. */
#ifndef SIM_DATABASE_URL_PARAMETERS_H
#define SIM_DATABASE_URL_PARAMETERS_H

#include "sim/sinks/database/servers.h"

enum sim_db_meaning {
    SIM_DB_HARMLESS, /* it is passed on to the exporter */
    SIM_DB_NAMES_USER,
    SIM_DB_NAMES_PASSWORD,
    SIM_DB_NAMES_DATABASE,
    SIM_DB_NAMES_SERVER,
    SIM_DB_DEMANDS_TLS
};

/* `name` and `value` are decoded. */
enum sim_db_meaning sim_db_meaning_of(const struct sim_db_server *server, const char *name,
                                      const char *value);

#endif
