/* What the files of MySQL's protocol share. mysql.c follows the requests, mysql_responses.c the
 * responses, and mysql_prepared.c the prepared statements. */
#ifndef SIM_WIRE_MYSQL_STATE_H
#define SIM_WIRE_MYSQL_STATE_H

#include "sim/sinks/wire/mysql_packets.h"
#include "sim/sinks/wire/sql.h"
#include "sim/sinks/wire/wire.h"

enum sim_mysql_command {
    SIM_MYSQL_QUIT = 0x01,
    SIM_MYSQL_INIT_DB = 0x02,
    SIM_MYSQL_QUERY = 0x03,
    SIM_MYSQL_FIELD_LIST = 0x04,
    SIM_MYSQL_STATISTICS = 0x09,
    SIM_MYSQL_PING = 0x0e,
    SIM_MYSQL_CHANGE_USER = 0x11,
    SIM_MYSQL_PREPARE = 0x16,
    SIM_MYSQL_EXECUTE = 0x17,
    SIM_MYSQL_SEND_LONG_DATA = 0x18,
    SIM_MYSQL_CLOSE = 0x19,
    SIM_MYSQL_RESET = 0x1a,
    SIM_MYSQL_SET_OPTION = 0x1b,
    SIM_MYSQL_FETCH = 0x1c,
    SIM_MYSQL_RESET_CONNECTION = 0x1f,
    SIM_MYSQL_BULK_EXECUTE = 0xfa
};

enum sim_mysql_capability {
    SIM_MYSQL_WITH_DATABASE = 1 << 3,
    SIM_MYSQL_COMPRESSION = 1 << 5 | 1 << 26,
    SIM_MYSQL_PROTOCOL_41 = 1 << 9,
    SIM_MYSQL_TLS = 1 << 11,
    SIM_MYSQL_ENCODED_AUTHENTICATION = 1 << 21,
    SIM_MYSQL_DEPRECATE_EOF = 1 << 24,
    SIM_MYSQL_OPTIONAL_METADATA = 1 << 25,
    SIM_MYSQL_QUERY_ATTRIBUTES = 1 << 27
};

enum sim_mysql_response {
    SIM_MYSQL_RESULTS, /* OK or a result set, any number of times */
    SIM_MYSQL_HIDDEN,  /* one packet that the client does not see */
    SIM_MYSQL_ONE_PACKET,
    SIM_MYSQL_ROWS, /* without their description */
    SIM_MYSQL_PREPARED,
    SIM_MYSQL_LOGIN_RESULT
};

/* A response that has not ended yet, or several equal ones. */
struct sim_mysql_expected {
    enum sim_mysql_response response;
    enum sim_wire_fault fault;       /* its error replaces the last OK */
    const struct sim_sql_verb *verb; /* of a statement that is being prepared */
    uint64_t shape;                  /* of that statement */
    uint8_t shift;                   /* the client sent so many more packets than the server got */
    uint64_t count;
};

struct sim_mysql_statement {
    uint64_t serial; /* counts the requests to prepare one, from 1; known before the ID */
    uint32_t id;
    uint16_t parameters;
    const struct sim_sql_verb *verb;
    uint64_t shape;
};

/* Predicted from the requests, and corrected whenever the server is idle. */
struct sim_mysql_transaction {
    bool is_open, has_written;
};

enum { SIM_MYSQL_EXPECTED_MAX = 4096, SIM_MYSQL_STATEMENTS_MAX = 4096 };

struct sim_mysql_state {
    bool was_greeted, has_sent_login, is_mariadb;
    bool is_login_rejected; /* commands that the client sends ahead are dropped */
    uint32_t capabilities;  /* those that the client was offered, and later those of both sides */
    bool lacks_autocommit;
    enum sim_sql_dialect dialect;
    struct sim_mysql_transaction transaction, before_operation;

    size_t statement_at; /* in the payload of a query: where the latest operation starts */
    const struct sim_sql_verb *verb; /* of that operation */
    bool is_sending_file;            /* for LOAD DATA LOCAL */

    struct sim_mysql_expected expected[SIM_MYSQL_EXPECTED_MAX]; /* a ring */
    size_t first_expected, expected_count;
    uint32_t ends_left;    /* EOF packets until the end of the current result set */
    uint32_t packets_left; /* until the end of the description of a prepared statement */

    struct sim_mysql_statement statements[SIM_MYSQL_STATEMENTS_MAX], latest;
    size_t statement_count;
    uint64_t answered_prepares;
};

/* --- mysql_responses.c ------------------------------------------------------------------------ */

bool sim_mysql_is_greeting(text_view first);
/* After a request was put into `to_server`. */
void sim_mysql_expect(struct sim_wire_session *session, struct sim_mysql_expected expected);
void sim_mysql_respond(struct sim_wire_session *session, text_view message);
/* The server still responds to what it has received, and then rolls back. */
void sim_mysql_quit(struct sim_wire_session *session);

/* --- mysql_route.c ---------------------------------------------------------------------------- */

/* Rewrites the login or command in `scratch`. False: it has been refused. */
bool sim_mysql_route(struct sim_wire_session *session);
/* These take the payload of a message of the server. There need not be a route. */
void sim_mysql_route_greeting(struct sim_wire_session *session, text_view greeting);
void sim_mysql_route_error(struct sim_wire_session *session, text_view error);

/* --- mysql_prepared.c ------------------------------------------------------------------------- */

/* Where the SQL starts in the payload of a query. */
size_t sim_mysql_sql_offset(const struct sim_mysql_state *state, text_view payload);
void sim_mysql_note_prepared(struct sim_mysql_state *state, struct sim_mysql_statement statement);
/* `payload`: of a command for a prepared statement. NULL if the statement is unknown. */
struct sim_mysql_statement *sim_mysql_statement_of(struct sim_mysql_state *state,
                                                   text_view payload);
void sim_mysql_note_closed(struct sim_mysql_state *state, text_view payload);
/* A client sends the types of the parameters only once, even if that execution fails. So they are
 * taken from an execution that the server does not get, and added to the next one. */
void sim_mysql_keep_types(struct sim_wire_session *session, text_view payload);
void sim_mysql_restore_types(struct sim_wire_session *session, struct text *payload);

#endif
