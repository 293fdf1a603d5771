/* The kinds of server that `sink.database` accepts. */
#ifndef SIM_DATABASE_SERVERS_H
#define SIM_DATABASE_SERVERS_H

#include <stddef.h>
#include <stdint.h>

struct sim_db_server {
    const char *name;
    const char *schemes[2];
    uint16_t default_port;
    const char *default_database; /* NULL = the URL must name one */
    const char *headers;          /* the Debian package that is needed to build the driver */
    const struct sim_db_driver *driver; /* NULL = this build lacks it */
};

extern const struct sim_db_server sim_db_servers[];
extern const size_t sim_db_server_count;

#endif
