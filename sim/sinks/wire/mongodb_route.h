/* Makes a request to MongoDB act on the run's database, whichever database it names. */
#ifndef SIM_WIRE_MONGODB_ROUTE_H
#define SIM_WIRE_MONGODB_ROUTE_H

#include "sim/sinks/wire/mongodb_message.h"

/* False for commands that name their targets in ways of their own. */
bool sim_mongodb_can_route(const struct sim_mongodb_message *request);
/* `request` has a body, and is an OP_MSG or a handshake. A login to `database` goes to `original`,
 * because that is where the user is defined. */
void sim_mongodb_put_routed(struct text *out, const struct sim_mongodb_message *request,
                            const char *database, const char *original);

#endif
