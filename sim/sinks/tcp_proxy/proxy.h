/* A single-threaded TCP proxy on the loopback interface that stops at each operation: a new
 * connection, the start of a request, the start of a response. Its user says what happens to each.
 * If sim/sinks/wire knows the protocol, it also stops at the database's operations in a request.
 * It knows nothing of the simulator, and it runs in real time.
 *
 * Connections belong to an owner: the number of the listener that accepted them. */
#ifndef SIM_TCP_PROXY_PROXY_H
#define SIM_TCP_PROXY_PROXY_H

#include "sim/sinks/tcp_proxy/address.h"
#include "sim/sinks/wire/wire.h"

#include <stddef.h>
#include <stdint.h>

#define SIM_TCP_SHARED UINT32_MAX        /* as an owner: its connections belong to every owner */
#define SIM_TCP_NOBODY (UINT32_MAX - 1u) /* as a caller: it is given no operation */

enum sim_tcp_operation_kind {
    SIM_TCP_CONNECT = 1,
    SIM_TCP_REQUEST,
    SIM_TCP_RESPONSE,
    SIM_TCP_DATABASE
};

struct sim_tcp_operation {
    uint64_t id;
    enum sim_tcp_operation_kind kind;
    uint32_t connection; /* counted from 1 */
    size_t bytes;        /* that have arrived so far */
    uint8_t head[1024];  /* the start of the request; for a response, of the one it answers */
    size_t head_len;
    struct sim_wire_operation database; /* of SIM_TCP_DATABASE */
};

enum sim_tcp_action {
    SIM_TCP_PASS,
    SIM_TCP_RESET,        /* both sides; what was held is lost */
    SIM_TCP_RESET_INSIDE, /* a request: the server gets its first half */
    SIM_TCP_STALL,        /* a response: held until the client closes or sends again */
    SIM_TCP_HALF_OPEN,    /* a request: the server's side is closed, the client is not told */
    SIM_TCP_DELAY         /* a request: the client is reset, the server gets it later */
};

/* A connection that has been stalled or half-open for the silence limit. It stays silent, and
 * expires again after each further limit, until sim_tcp_proxy_reset is called. */
struct sim_tcp_expiry {
    uint32_t owner, connection;
    uint32_t count;    /* how often it has expired */
    bool was_replaced; /* the owner has sent requests on other connections meanwhile */
    bool is_half_open;
    uint16_t client_port;
};

/* What the connections have carried so far. */
struct sim_tcp_sightings {
    uint32_t protocols; /* bits by index into sim_wire_protocols */
    bool has_encrypted, has_unknown;
    bool has_statement;    /* an operation of a database other than a login */
    bool has_failed_login; /* after TLS was declined */
    bool has_several_servers, was_outlasted; /* see struct sim_wire_session */
    uint32_t shutdowns, reloaded_after;      /* the same */
};

/* The state of the server for operations that no owner takes. All zero: it is always available. */
struct sim_tcp_outage {
    bool (*refuses)(void *self);
    enum sim_wire_fault (*rejects)(void *self, const struct sim_tcp_operation *operation);
    void *self;
};

struct sim_tcp_proxy;

/* Connects to the server once to check it. NULL: that failed, and `message` says why.
 * `silence_limit_ns`: how long a stalled or half-open connection stays silent at most. */
struct sim_tcp_proxy *sim_tcp_proxy_new(const struct sim_tcp_address *server,
                                        int64_t silence_limit_ns, char *message, size_t size);
void sim_tcp_proxy_free(struct sim_tcp_proxy *proxy);
/* Its clients open no connections for heartbeats, so it need not wait for their first bytes. */
void sim_tcp_proxy_expect_no_heartbeats(struct sim_tcp_proxy *proxy);
/* No fault will wait for an operation, so their number may vary. Responses then pass at once. */
void sim_tcp_proxy_ignore_turns(struct sim_tcp_proxy *proxy);
/* Its server is PostgreSQL, and its route is set (warm_sessions.h). */
void sim_tcp_proxy_keep_sessions(struct sim_tcp_proxy *proxy);
/* Its user decides each operation at once, and then asks for the next, which needs no timer. */
void sim_tcp_proxy_expect_prompt_decisions(struct sim_tcp_proxy *proxy);
/* Readable when sim_tcp_proxy_next has work to do. */
int sim_tcp_proxy_fd(const struct sim_tcp_proxy *proxy);

/* Listens on 127.0.0.1; `port` 0 = any. Returns the port, or 0 with errno set. */
uint16_t sim_tcp_proxy_listen(struct sim_tcp_proxy *proxy, uint32_t owner, uint16_t port);
/* Whether the owner's port refuses new connections from now on. The proxy does not see those. */
void sim_tcp_proxy_set_refusing(struct sim_tcp_proxy *proxy, uint32_t owner, bool refuses);
/* The owner's processes are dead. Closes its listener and connections, and waits briefly until the
 * server has closed its side. A request that was handed out and not decided is lost, and so is any
 * during an outage. */
void sim_tcp_proxy_end_owner(struct sim_tcp_proxy *proxy, uint32_t owner);
/* What the owner sends from now on is a new request, even if the last one had no response. */
void sim_tcp_proxy_end_requests(struct sim_tcp_proxy *proxy, uint32_t owner);

/* Forwards what can be forwarded, and hands out the next operation of `caller`, if there is one.
 * Operations of other owners wait 20 ms for their owner's call, and then pass unless there is an
 * outage: the caller may be waiting for a lock that they hold in the server. */
bool sim_tcp_proxy_next(struct sim_tcp_proxy *proxy, uint32_t caller,
                        struct sim_tcp_operation *ret_operation);
/* Whether an operation that was handed out still waits for its decision. */
bool sim_tcp_proxy_is_pending(const struct sim_tcp_proxy *proxy, uint64_t operation);
/* Does nothing if the operation is no longer pending. */
void sim_tcp_proxy_decide(struct sim_tcp_proxy *proxy, uint64_t operation,
                          enum sim_tcp_action action);
/* The same for SIM_TCP_DATABASE. */
void sim_tcp_proxy_decide_database(struct sim_tcp_proxy *proxy, uint64_t operation,
                                   enum sim_wire_fault fault);
/* Decides it like an operation that no owner has taken. */
void sim_tcp_proxy_leave_to_outage(struct sim_tcp_proxy *proxy, uint64_t operation);
void sim_tcp_proxy_set_outage(struct sim_tcp_proxy *proxy, struct sim_tcp_outage outage);
/* Whether to decline offers of TLS from now on. Once a login has failed after that, the client or
 * the server is taken to require TLS, and it passes again. */
void sim_tcp_proxy_decline_tls(struct sim_tcp_proxy *proxy, bool declines);
/* See `repeat_limit` in struct sim_wire_session. */
void sim_tcp_proxy_repeat_errors(struct sim_tcp_proxy *proxy, int64_t limit_ns);
/* For all connections; the proxy borrows it. TLS is then always declined. */
void sim_tcp_proxy_set_route(struct sim_tcp_proxy *proxy, struct sim_wire_route *route);
void sim_tcp_proxy_set_listener(struct sim_tcp_proxy *proxy, struct sim_wire_listener *listener);
/* Sends the delayed requests to the server, and waits briefly for its responses. This also happens
 * when the server leaves another request unanswered for long, as it may wait for them. They are
 * lost while it refuses requests. */
void sim_tcp_proxy_deliver_delayed(struct sim_tcp_proxy *proxy);

/* Whether a connection is stalled or half-open. */
bool sim_tcp_proxy_is_silent(const struct sim_tcp_proxy *proxy);
/* The client's port of the first such connection, or 0. */
uint16_t sim_tcp_proxy_silent_port(const struct sim_tcp_proxy *proxy);
/* Whether the clients have nothing to expect: the server owes no response that they would get. */
bool sim_tcp_proxy_is_idle(const struct sim_tcp_proxy *proxy);
/* On the connections of one owner, without heartbeats. A later value outranks the others. */
enum sim_tcp_traffic { SIM_TCP_NO_TRAFFIC, SIM_TCP_POSSIBLE_TRAFFIC, SIM_TCP_RESPONSE_DUE };
enum sim_tcp_traffic sim_tcp_proxy_traffic(const struct sim_tcp_proxy *proxy, uint32_t owner);
/* Whether a retry was rejected since the last call; see sim_tcp_proxy_repeat_errors. */
bool sim_tcp_proxy_repeats_error(struct sim_tcp_proxy *proxy);
/* The clocks of the clients have jumped, so each silence has lasted that much longer. */
void sim_tcp_proxy_skip(struct sim_tcp_proxy *proxy, int64_t ns);
/* Takes one expiry; false = there was none since the last call. */
bool sim_tcp_proxy_take_expiry(struct sim_tcp_proxy *proxy, struct sim_tcp_expiry *ret_expiry);
/* Resets the connection with that number. */
void sim_tcp_proxy_reset(struct sim_tcp_proxy *proxy, uint32_t connection);
/* Resets all connections. Their delayed requests are lost. */
void sim_tcp_proxy_reset_all(struct sim_tcp_proxy *proxy);
/* The number of connections that were accepted so far, without those that have carried only
 * heartbeats, and the number of all that are still open. */
uint32_t sim_tcp_proxy_accepted(const struct sim_tcp_proxy *proxy);
uint32_t sim_tcp_proxy_open(const struct sim_tcp_proxy *proxy);
/* The number of bytes that it has sent to the server. */
uint64_t sim_tcp_proxy_forwarded(const struct sim_tcp_proxy *proxy);
/* Sees the clients' bytes on their way to the server. */
struct sim_tcp_observer {
    void (*see)(void *self, text_view bytes);
    void *self;
};
void sim_tcp_proxy_observe(struct sim_tcp_proxy *proxy, struct sim_tcp_observer observer);
struct sim_tcp_sightings sim_tcp_proxy_sightings(const struct sim_tcp_proxy *proxy);
/* A line HOST:PORT for each address that the server has given to a client. */
const char *sim_tcp_proxy_advertised(struct sim_tcp_proxy *proxy);
/* The errno of the first connection that could not be accepted or passed on, or 0. */
int sim_tcp_proxy_error(const struct sim_tcp_proxy *proxy);

#endif
