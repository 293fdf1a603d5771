/* Keeps a client of PostgreSQL in the database of its session's route (wire.h). Messages are
 * complete, and a `body` is what follows the type and the length. */
#ifndef SIM_WIRE_POSTGRESQL_ROUTE_H
#define SIM_WIRE_POSTGRESQL_ROUTE_H

#include "sim/sinks/wire/wire.h"

/* Sends a startup message with the route's database to the server, or refuses it. */
void sim_pg_route_startup(struct sim_wire_session *session, text_view message);
/* False: the request was refused. */
bool sim_pg_route_allows(struct sim_wire_session *session, char type, text_view body);
/* Refuses the client if Waggle's set-up has caused the server's error. */
void sim_pg_route_check_error(struct sim_wire_session *session, text_view body);

#endif
