/* Keeps a client of Redis in the database of its session's route (wire.h). */
#ifndef SIM_WIRE_REDIS_ROUTE_H
#define SIM_WIRE_REDIS_ROUTE_H

#include "sim/sinks/wire/wire.h"

/* All-zero is a new connection. */
struct sim_redis_route {
    bool has_selected;
    uint64_t chosen; /* the database that the client believes it is in */
    enum { SIM_REDIS_DEFAULT_USER, SIM_REDIS_USER_OF_ROUTE, SIM_REDIS_OTHER_USER } user;
    uint32_t unanswered; /* of the proxy's own SELECT commands */
    bool is_next;        /* the reply to one of them */
};

/* `rest` is the unread part of an array of strings, whose framing has been checked. */
text_view sim_redis_next_word(text_view *rest);
/* Sends a complete command to the server, or what replaces it, or refuses it. */
void sim_redis_route_request(struct sim_wire_session *session, struct sim_redis_route *state,
                             text_view message, bool is_in_multi, bool is_write);
/* Whether the reply is meant for the proxy, which has then dealt with it. */
bool sim_redis_route_takes(struct sim_wire_session *session, struct sim_redis_route *state,
                           text_view reply);

#endif
