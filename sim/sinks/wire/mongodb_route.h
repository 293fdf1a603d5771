/* Makes a request to MongoDB act on the run's database, whichever database it names. */
#ifndef SIM_WIRE_MONGODB_ROUTE_H
#define SIM_WIRE_MONGODB_ROUTE_H

#include "sim/sinks/wire/mongodb_message.h"
#include "sim/sinks/wire/wire.h"

/* Adds the request to `to_server`, or refuses it. It has a body, and is an OP_MSG or a handshake.
 * A login to the run's database goes to the original, because that is where the user is defined. */
void sim_mongodb_route(struct sim_wire_session *session, const struct sim_mongodb_message *request);

#endif
