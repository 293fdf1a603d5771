/* Follows the conversation on one connection to a database, and makes the server reject chosen
 * operations. Bytes go in and bytes come out: there is no I/O and no clock.
 *
 * Invariants
 *  1. Unless an operation is rejected, TLS is declined, the server advertises its address or has
 *     lost its scripts, or there is a route, both streams pass unchanged. A MySQL connection is
 *     closed if its pending responses need more than SIM_MYSQL_EXPECTED_MAX entries.
 *  2. A rejected operation leaves the real server in the state that the error implies.
 *  3. An operation holds nothing that the client wrote, so it cannot reveal credentials. */
#ifndef SIM_WIRE_WIRE_H
#define SIM_WIRE_WIRE_H

#include "sim/base/text.h"
#include "sim/sinks/wire/ids.h"
#include "sim/sinks/wire/omissions.h"

#include <stdint.h>

enum sim_wire_request {
    SIM_WIRE_CONNECT,
    SIM_WIRE_READ,
    SIM_WIRE_WRITE,
    SIM_WIRE_COMMIT,
    SIM_WIRE_REQUEST_COUNT
};

/* The first ones are the words of `db.error`, in their order. */
enum sim_wire_fault {
    SIM_WIRE_OUT_OF_MEMORY,
    SIM_WIRE_DISK_FULL,
    SIM_WIRE_DEADLOCK,
    SIM_WIRE_CONFLICT,
    SIM_WIRE_TIMEOUT,
    SIM_WIRE_LOCK_TIMEOUT,
    SIM_WIRE_NO_REPLICAS,
    SIM_WIRE_PARTIAL_BATCH, /* one part of a request fails, and the others take effect */
    SIM_WIRE_UNCONFIRMED,   /* it takes effect, but too few replicas confirm that */
    SIM_WIRE_READ_ONLY, /* from now on, for this connection */
    SIM_WIRE_SHUTDOWN,
    SIM_WIRE_OVERLOADED,
    SIM_WIRE_NO_FAULT
};

#define SIM_WIRE_BIT(fault) (UINT32_C(1) << (fault))
#define SIM_WIRE_ERRORS (SIM_WIRE_BIT(SIM_WIRE_READ_ONLY) - 1)

struct sim_wire_operation {
    enum sim_wire_request request;
    const char *name; /* a literal, such as "INSERT" */
    uint64_t shape;   /* a hash of what it acts on, such as its table, without the values */
    uint32_t faults;  /* bits of those that the real server could produce here */
    bool is_doomed;   /* it is rejected in any case, because the connection is read-only */
};

enum sim_wire_view {
    SIM_WIRE_UNDECIDED, /* nobody has sent anything */
    SIM_WIRE_FOLLOWED,
    SIM_WIRE_ENCRYPTED,
    SIM_WIRE_UNKNOWN
};

struct sim_wire_session;

/* The result of the two functions that find the end of a message. */
#define SIM_WIRE_INCOMPLETE ((size_t)0)
#define SIM_WIRE_MALFORMED SIZE_MAX

struct sim_wire_protocol {
    const char *name;
    const char *read_only_error; /* how reports quote the response to SIM_WIRE_READ_ONLY */
    uint32_t faults[SIM_WIRE_REQUEST_COUNT]; /* bits of those that each request can meet */
    size_t state_size;                       /* the state starts as zeros, and owns no memory */
    bool server_speaks_first;
    bool clients_take_turns; /* its usual clients send a whole batch as one request */
    /* `first`: the connection's first bytes. Waiting for more could block another protocol. */
    bool (*recognises)(text_view first);
    /* The length of the message with which `bytes` begins. */
    size_t (*request_length)(const struct sim_wire_session *session, text_view bytes);
    size_t (*response_length)(const struct sim_wire_session *session, text_view bytes);
    /* Finds the next operation in a message of the client. It is called again after each one that
     * passes. One of `forward` and `reject` then ends the message. */
    bool (*next_operation)(struct sim_wire_session *session, text_view message,
                           struct sim_wire_operation *ret_operation);
    void (*forward)(struct sim_wire_session *session, text_view message);
    void (*reject)(struct sim_wire_session *session, text_view message, enum sim_wire_fault fault);
    /* Passes on, replaces or drops a message of the server. */
    void (*respond)(struct sim_wire_session *session, text_view message);
    /* These may be NULL. See sim_wire_is_background and sim_wire_abandon. */
    bool (*is_background)(text_view bytes);
    void (*abandon)(struct sim_wire_session *session);
    /* See sim_wire_owes_response. NULL = each request gets one message in response. */
    bool (*owes_response)(const struct sim_wire_session *session);
};

extern const struct sim_wire_protocol sim_wire_postgresql, sim_wire_redis, sim_wire_mysql;
extern const struct sim_wire_protocol sim_wire_kafka, sim_wire_mongodb;
extern const struct sim_wire_protocol *const sim_wire_protocols[];
extern const uint32_t sim_wire_protocol_count;

#define SIM_WIRE_PROXY_HOST "127.0.0.1"

#define SIM_WIRE_RECENT_KEYS 256
#define SIM_WIRE_RECENT_SCRIPTS 256

/* Confines all connections of an exporter to one database, whichever one they name. The protocol
 * rewrites their requests, and nothing reaches the server that it has not seen. */
struct sim_wire_route {
    const char *database;
    const char *original; /* the user's database, which that one stands for */
    const char *refusal;  /* see sim_wire_refuse; NULL = there was none */
    const char *user;     /* with whom Waggle itself has reached the database; NULL = any */
    struct sim_wire_key {
        uint64_t hash;
        uint64_t database; /* that the client had selected */
    } written[SIM_WIRE_RECENT_KEYS]; /* by hash; only for Redis */
    uint64_t scripts[SIM_WIRE_RECENT_SCRIPTS]; /* that were checked; only for Redis */
    size_t script_count;
    uint32_t list_limit;                   /* the highest in a Redis LTRIM; 0 = none */
    bool has_changed_database;             /* only for Redis: that is the reason for `refusal` */
    bool publishes, subscribes;            /* only for Redis */
    const struct sim_omissions *omissions; /* NULL = none */
    uint64_t named;                        /* a hash for sim_wire_names_database; 0 = none */
    struct sim_wire_ids own; /* MySQL's connections of the exporter, or Kafka's listed topics */
    char refusal_text[320];
    uint32_t errors;      /* that an SQL server has returned without a fault */
    char last_error[240]; /* of those */
};

#define SIM_WIRE_TABLES 64
#define SIM_WIRE_TABLE_BYTES 56

/* Is told what the sessions of one exporter carry. A request is named by its verb and its table. */
struct sim_wire_listener {
    void *ctx;
    void (*request)(void *ctx, enum sim_wire_request kind, const char *request);
    /* One of the server's own. `request` may be NULL. */
    void (*error)(void *ctx, const char *protocol, const char *request, text_view error);
    /* The error for a write on a connection that a fault has left read-only. */
    void (*demotion)(void *ctx, const char *protocol, const char *request, text_view error);
    void (*payload)(void *ctx, text_view bytes); /* of the client, before their requests */
    struct {
        uint64_t shape;
        char name[SIM_WIRE_TABLE_BYTES];
    } tables[SIM_WIRE_TABLES]; /* a ring, because a prepared statement is known only by its shape */
    size_t table_count;
};

/* All-zero is a new connection. */
struct sim_wire_session {
    struct text to_server, to_client; /* the user sends and removes these bytes */
    /* Set by the user: where the client has connected to, on SIM_WIRE_PROXY_HOST. That address
     * replaces the one that the server advertises. 0 = nothing is replaced. */
    uint16_t proxy_port;
    struct sim_wire_route *route; /* set by the user; NULL = the client chooses its database */
    struct sim_wire_listener *listener; /* set by the user; may be NULL */
    /* Set by the user, or NULL. It gets a line HOST:PORT for each address that is passed on. */
    struct text *advertised;
    bool declines_tls;                /* set by the user: TLS and compression are declined */
    bool awaits_login_without_tls;    /* TLS was declined, and the login is not complete */
    bool awaits_credentials;          /* the client's next message may hold them */
    /* Some client libraries hide an error while they retry, so the retries of a rejected write fail
     * too, for up to `repeat_limit`. The user sets that and `now`, in any unit. */
    int64_t now, repeat_limit;
    bool has_repeated; /* the user clears it */
    /* The user passes these on to its other sessions. */
    uint32_t shutdowns;       /* injected so far; each empties the server's cache of scripts */
    uint32_t reloaded_after;  /* that many of them, a script was loaded */
    bool was_outlasted;       /* a client retried for longer; no error is repeated any more */
    bool has_several_servers; /* the server is part of a cluster; no address is replaced */
    bool is_closing; /* the stream to the server ends after `to_server` */
    bool has_operation;
    struct sim_wire_operation operation; /* it waits for sim_wire_decide */
    enum sim_wire_view view;
    uint32_t protocol; /* index into sim_wire_protocols, once the view has been FOLLOWED */

    /* For the protocols. */
    void *state;
    struct text notes;    /* state of variable size */
    struct text scratch;  /* a copy of the current message that the protocol works on */
    size_t cursor;        /* of next_operation; 0 at the start of each message */
    struct text farewell; /* the client's last message while `is_closing` */

    struct text from_client, from_server;
    uint64_t unanswered; /* messages of the client, less those that it has received */
    size_t consumed; /* of `from_client` */
    bool is_read_only;
    char requests[160]; /* the different ones of the latest pipeline, for the listener */
    bool has_responded; /* to that pipeline */
    bool is_tentative;  /* it has had no operation, so `requests` is its last message */
    bool is_reported;   /* the current message has had an operation */
};

/* An error that a protocol provokes in the server quotes this, and is then replaced. */
#define SIM_WIRE_MARKER "waggle-injected-error"
#define SIM_WIRE_ROUTE_MARKER "waggle-selects-database"

void sim_wire_from_client(struct sim_wire_session *session, text_view bytes);
void sim_wire_from_server(struct sim_wire_session *session, text_view bytes);
/* Decides the waiting operation, and continues to the next one. A fault that is not among the
 * operation's `faults` counts as none. */
void sim_wire_decide(struct sim_wire_session *session, enum sim_wire_fault fault);
/* Whether the client's next bytes are a message that its library sends by itself, in real time,
 * such as a heartbeat. It holds no operation, and no fault should hit it. */
bool sim_wire_is_background(const struct sim_wire_session *session, text_view bytes);
/* Whether the server has not responded in full to all requests. False unless it is FOLLOWED. */
bool sim_wire_owes_response(const struct sim_wire_session *session);
/* Whether the response is complete, and no further part of its request is to be expected. */
bool sim_wire_has_ended_turn(const struct sim_wire_session *session);
/* The connection is about to end. Adds requests to `to_server`, which get no response, that end
 * what would outlive it in the server. */
void sim_wire_abandon(struct sim_wire_session *session);
/* A stream has ended; an incomplete message is passed on. No operation may be waiting when that of
 * the client ends. */
void sim_wire_end_client(struct sim_wire_session *session);
void sim_wire_end_server(struct sim_wire_session *session);
/* For a protocol, in place of forwarding a request that would leave the route. Closes the
 * connection. `reason` is a clause about the exporter, such as "it sends ...". */
void sim_wire_refuse(struct sim_wire_session *session, const char *reason);
/* The same for a command that is not known to stay in the route's database. Its name is one or two
 * words of the client. */
void sim_wire_refuse_command(struct sim_wire_session *session, text_view first, text_view second);
/* Notes the database that the client has asked for. The route would merge two different ones, so
 * the second is refused, and the result is false. */
bool sim_wire_names_database(struct sim_wire_session *session, text_view name);
/* Takes the text of any error of the server's own. There need not be a route. */
void sim_wire_note_error(struct sim_wire_session *session, text_view error);
/* Takes the text of a server's error about an object that does not exist, and refuses the client if
 * Waggle has left that object out. There need not be a route. */
void sim_wire_check_missing(struct sim_wire_session *session, text_view error);
/* Adds HOST:PORT to `advertised`, unless it is there already. */
void sim_wire_note_advertised(struct sim_wire_session *session, text_view address);
/* listener.c. The first returns sim_sql_shape, and remembers the statement's table. */
uint64_t sim_wire_shape_of(struct sim_wire_session *session, text_view statement);
void sim_wire_report_operation(struct sim_wire_session *session);
/* Names a message that is no operation, but that the server may reject, such as the preparation of
 * a statement. If it is `tentative`, the operations of its pipeline take precedence. */
void sim_wire_name_message(struct sim_wire_session *session, const char *name, uint64_t shape,
                           bool is_tentative);
void sim_wire_report_error(struct sim_wire_session *session, text_view code, text_view message);
void sim_wire_free(struct sim_wire_session *session);

#endif
