/* Decides whether a command or a script for Redis stays in the selected database. */
#ifndef SIM_WIRE_REDIS_SCOPE_H
#define SIM_WIRE_REDIS_SCOPE_H

#include "sim/sinks/wire/wire.h"

/* False: the command was refused. SELECT, FLUSHALL and PUBLISH pass, and must be redirected. */
bool sim_redis_allows(struct sim_wire_session *session, text_view name, text_view arguments);
/* Whether a script with that digest has passed. Others in the server's cache are not checked. */
bool sim_redis_knows_script(const struct sim_wire_route *route, text_view digest);

#endif
