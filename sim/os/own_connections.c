/* See own_connections.h. */
#include "sim/os/own_connections.h"

static _Thread_local bool has_own_connections;

bool sim_set_connections_own(bool are_own) {
    bool before = has_own_connections;
    has_own_connections = are_own;
    return before;
}

bool sim_connections_are_own(void) { return has_own_connections; }
