/* Keeps sessions of PostgreSQL after their clients have left, because a new one costs the server
 * more than a short life of an exporter. A later client gets such a session if it logs in with the
 * same bytes, so a login with SCRAM always gets a new one. */
#ifndef SIM_TCP_PROXY_WARM_SESSIONS_H
#define SIM_TCP_PROXY_WARM_SESSIONS_H

#include "sim/base/text.h"
#include "sim/sinks/tcp_proxy/sockets.h"

enum { SIM_LOGIN_TURNS = 2, SIM_WARM_SESSIONS = 8, SIM_READY_BYTES = 6 };

enum sim_login_phase {
    SIM_LOGIN_NEW,
    SIM_LOGIN_REAL,     /* with the server, and it is being recorded */
    SIM_LOGIN_REPEATED, /* from a recording */
    SIM_LOGIN_DONE,
    SIM_LOGIN_OTHER /* its session cannot be kept */
};

/* All-zero: the client has sent nothing yet. */
struct sim_warm_login {
    enum sim_login_phase phase;
    struct text requests[SIM_LOGIN_TURNS], responses[SIM_LOGIN_TURNS];
    uint32_t turns, repeated;
    char last[SIM_READY_BYTES]; /* of the server's bytes */
};

struct sim_warm_pool {
    int (*connect)(void *ctx); /* to the server; -1 = that has failed */
    void *ctx;
    struct sim_warm_session {
        int fd;
        struct sim_warm_login login;
    } idle[SIM_WARM_SESSIONS];
    uint32_t count;
};

/* For whole messages on their way to the server; the first ones set `*fd`, or leave it -1 after a
 * failure. Returns the response in the server's place, or TEXT_NONE if they are to be sent. */
text_view sim_warm_request(struct sim_warm_pool *pool, struct sim_warm_login *login,
                           text_view request, int *fd);
void sim_warm_note_response(struct sim_warm_login *login, text_view bytes);
bool sim_warm_is_farewell(text_view request);
/* The client has left, between two messages. If the session may be kept, this undoes all that the
 * end of a session would, sets `*fd` to -1, and returns true. */
bool sim_warm_keep(struct sim_warm_pool *pool, struct sim_warm_login *login, bool owes_response,
                   int *fd);
void sim_warm_login_done(struct sim_warm_login *login);
void sim_warm_pool_done(struct sim_warm_pool *pool);

#endif
