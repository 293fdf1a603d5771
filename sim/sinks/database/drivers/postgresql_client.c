/* See postgresql_client.h. */
#include "sim/sinks/database/drivers/postgresql_client.h"

#include "sim/sinks/wire/sql.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#define FUNCTIONS(X)                                                                               \
    X(PQconnectdbParams) X(PQstatus) X(PQserverVersion) X(PQfinish) X(PQerrorMessage) X(PQexec)    \
    X(PQexecParams) X(PQresultStatus) X(PQclear) X(PQntuples) X(PQnfields) X(PQgetvalue)           \
    X(PQgetisnull) X(PQgetResult) X(PQgetCopyData) X(PQputCopyData) X(PQputCopyEnd) X(PQfreemem) \
    X(PQsendQuery) X(PQisBusy) X(PQconsumeInput) X(PQsocket) X(PQdb) X(PQsetNoticeProcessor)   \
    X(PQresultErrorField) X(PQtransactionStatus) X(PQbackendPID)
SIM_DB_FUNCTIONS(pq, FUNCTIONS);
const struct sim_db_library sim_pg_library = {"libpq.so.5", "libpq5", pq_names, &pq};

enum { OLDEST_VERSION = 130000, WITH_TRANSACTION_TIMEOUT = 170000, COPY_BYTES = 1 << 20 };

/* The first line; further ones quote the statement. */
static bool fail(const PGconn *connection, struct text *error) {
    const char *message = pq.PQerrorMessage(connection);
    message += strncmp(message, "ERROR:  ", strlen("ERROR:  ")) == 0 ? strlen("ERROR:  ") : 0;
    text_put(error, (text_view){message, strcspn(message, "\n")});
    return false;
}

static bool finish(PGconn *connection, PGresult *result, ExecStatusType expected,
                   struct text *error) {
    ExecStatusType status = pq.PQresultStatus(result);
    pq.PQclear(result);
    return status == expected || (expected == PGRES_COMMAND_OK && status == PGRES_TUPLES_OK) ||
           fail(connection, error);
}

static bool has_input(const PGconn *connection, int timeout_ms) {
    struct pollfd input = {.fd = pq.PQsocket(connection), .events = POLLIN};
    int count;
    while ((count = poll(&input, 1, timeout_ms)) < 0 && errno == EINTR) {
    }
    return count > 0;
}

static PGresult *next_result(PGconn *connection, int timeout_s, struct text *error) {
    while (pq.PQisBusy(connection)) {
        if (!has_input(connection, (timeout_s + 1) * 1000)) {
            text_format(error, "no response within %d s: ", timeout_s);
            shutdown(pq.PQsocket(connection), SHUT_RDWR);
        }
        if (!pq.PQconsumeInput(connection)) {
            break;
        }
    }
    return pq.PQgetResult(connection);
}

/* As PQexec, with a time limit: outside a transaction, the server's would be a session's state. */
static PGresult *execute(PGconn *connection, const char *sql, struct text *error) {
    PGresult *last = NULL, *next;
    bool is_sent = pq.PQsendQuery(connection, sql);
    while (is_sent && (next = next_result(connection, SIM_DB_TIMEOUT_S, error)) != NULL) {
        pq.PQclear(last);
        last = next;
    }
    return last;
}

static void ignore_notice(void *ctx, const char *message) {
    (void)ctx;
    (void)message;
}

static PGconn *log_in(const struct sim_db_url *url, const char *database, struct text *error) {
    char port[8], timeout[8];
    const char *address = getenv("PGHOSTADDR");
    if (address != NULL && address[0] != '\0' && strcmp(address, url->address.host) != 0) {
        text_add(error, "the variable PGHOSTADDR would replace the URL's host; unset it");
        return NULL;
    }
    snprintf(port, sizeof port, "%u", url->address.port);
    snprintf(timeout, sizeof timeout, "%d", SIM_DB_TIMEOUT_S);
    const char *const keys[] = {"host",   "port",            "user",            "password",
                                "dbname", "connect_timeout", "client_encoding", NULL};
    const char *const values[] = {url->address.host, port,    url->user, url->password,
                                  database,          timeout, "UTF8",    NULL};
    PGconn *connection = sim_must(pq.PQconnectdbParams(keys, values, 0));
    if (pq.PQstatus(connection) != CONNECTION_OK) {
        fail(connection, error);
    } else if (pq.PQserverVersion(connection) < OLDEST_VERSION) {
        text_add(error, "version 13 or later is needed");
    } else {
        pq.PQsetNoticeProcessor(connection, ignore_notice, NULL);
        return connection;
    }
    pq.PQfinish(connection);
    return NULL;
}

/* An idle connection has input when the server or a pooler has ended it. */
bool sim_pg_connect(PGconn **connection, const struct sim_db_url *url, const char *database,
                    struct text *error) {
    if (pq.PQstatus(*connection) != CONNECTION_OK || has_input(*connection, 0) ||
        strcmp(pq.PQdb(*connection), database) != 0) {
        pq.PQfinish(*connection);
        *connection = log_in(url, database, error);
    }
    return *connection != NULL;
}

static bool confirm(PGconn *connection, struct text *error) {
    struct sim_pg_rows reached;
    bool good =
        sim_pg_query(connection, "SELECT pg_catalog.current_database()", NULL, &reached, error);
    const char *name = reached.count > 0 && reached.values[0] != NULL ? reached.values[0] : "";
    if (good && strcmp(name, pq.PQdb(connection)) != 0) {
        text_format(error,
                    "a connection for `%s` arrives in `%s`. Connect to the server directly, or "
                    "let the pooler pass on the names of databases",
                    pq.PQdb(connection), name);
        good = false;
    }
    sim_pg_rows_free(&reached);
    return good;
}

bool sim_pg_begin(PGconn *connection, enum sim_pg_access access, struct text *error) {
    return sim_pg_run(connection, error,
                      "BEGIN %s; SET LOCAL statement_timeout = '%ds'; SET LOCAL jit = off;"
                      "SET LOCAL DateStyle = ISO; SET LOCAL IntervalStyle = postgres;"
                      "SET LOCAL TimeZone = UTC; SET LOCAL extra_float_digits = 3;"
                      "SET LOCAL bytea_output = hex; SET LOCAL row_security = off;"
                      "SET LOCAL check_function_bodies = off; SET LOCAL synchronous_commit = off;"
                      "SET LOCAL idle_in_transaction_session_timeout = 0; %s",
                      access == SIM_PG_WRITE ? "ISOLATION LEVEL READ COMMITTED"
                                             : "ISOLATION LEVEL REPEATABLE READ READ ONLY",
                      SIM_DB_TIMEOUT_S,
                      pq.PQserverVersion(connection) >= WITH_TRANSACTION_TIMEOUT
                          ? "SET LOCAL transaction_timeout = 0"
                          : "") &&
           (access == SIM_PG_READ_ANY || confirm(connection, error));
}

bool sim_pg_end(PGconn *connection, bool is_good, struct text *error) {
    struct text ignored = {0};
    if (is_good) {
        return sim_pg_run(connection, error, "COMMIT");
    }
    sim_pg_run(connection, &ignored, "ROLLBACK");
    text_free(&ignored);
    return false;
}

void sim_pg_disconnect(PGconn *connection) { pq.PQfinish(connection); }

bool sim_pg_run(PGconn *connection, struct text *error, const char *format, ...) {
    struct text sql = {0};
    va_list arguments;
    va_start(arguments, format);
    text_vformat(&sql, format, arguments);
    va_end(arguments);
    PGresult *result = execute(connection, text_terminate(&sql), error);
    text_free(&sql);
    return finish(connection, result, PGRES_COMMAND_OK, error);
}

static bool take_pg_rows(PGconn *connection, PGresult *result, struct sim_pg_rows *ret_rows,
                         struct text *error) {
    *ret_rows = (struct sim_pg_rows){.result = result};
    if (pq.PQresultStatus(result) != PGRES_TUPLES_OK) {
        return fail(connection, error);
    }
    int count = pq.PQntuples(result), width = pq.PQnfields(result);
    ret_rows->count = (size_t)count;
    ret_rows->width = (size_t)width;
    const char **value = ret_rows->values =
        sim_must_alloc(ret_rows->count * ret_rows->width * sizeof *value);
    for (int row = 0; row < count; row++) {
        for (int at = 0; at < width; at++) {
            *value++ = pq.PQgetisnull(result, row, at) ? NULL : pq.PQgetvalue(result, row, at);
        }
    }
    return true;
}

bool sim_pg_query(PGconn *connection, const char *sql, const char *parameter,
                  struct sim_pg_rows *ret_rows, struct text *error) {
    PGresult *result =
        pq.PQexecParams(connection, sql, parameter != NULL, NULL, &parameter, NULL, NULL, 0);
    return take_pg_rows(connection, result, ret_rows, error);
}

bool sim_pg_query_last(PGconn *connection, const char *sql, struct sim_pg_rows *ret_rows,
                       struct text *error) {
    return take_pg_rows(connection, pq.PQexec(connection, sql), ret_rows, error);
}

bool sim_pg_query_prepared(PGconn *connection, const char *name, const char *sql,
                           struct sim_pg_rows *ret_rows, struct text *error) {
    struct text query = {0};
    /* A pooler reports a process ID of its own. Then there is no row. */
    text_format(&query,
                "SELECT count(*) FROM pg_catalog.pg_prepared_statements WHERE name = $1"
                " HAVING pg_catalog.pg_backend_pid() = %d",
                pq.PQbackendPID(connection));
    bool good = sim_pg_query(connection, text_terminate(&query), name, ret_rows, error);
    bool is_direct = good && ret_rows->count > 0;
    if (is_direct && ret_rows->values[0][0] == '0') {
        good = sim_pg_run(connection, error, "PREPARE %s AS %s", name, sql);
    }
    if (good) {
        sim_pg_rows_free(ret_rows);
        query.len = 0;
        text_format(&query, "EXECUTE %s", name);
        good = sim_pg_query(connection, is_direct ? text_terminate(&query) : sql, NULL, ret_rows,
                            error);
    }
    text_free(&query);
    return good;
}

bool sim_pg_is_direct(PGconn *connection) {
    struct sim_pg_rows rows = {0};
    struct text ignored = {0};
    bool is_direct =
        sim_pg_query(connection, "SELECT pg_catalog.pg_backend_pid()", NULL, &rows, &ignored) &&
        rows.count > 0 && strtol(rows.values[0], NULL, 10) == pq.PQbackendPID(connection);
    sim_pg_rows_free(&rows);
    text_free(&ignored);
    return is_direct;
}

void sim_pg_rows_free(struct sim_pg_rows *rows) {
    pq.PQclear(rows->result);
    free(rows->values);
}

static bool end_copy(PGconn *connection, struct text *error) {
    bool good = finish(connection, pq.PQgetResult(connection), PGRES_COMMAND_OK, error);
    pq.PQclear(pq.PQgetResult(connection));
    return good;
}

bool sim_pg_copy_out(PGconn *connection, const char *sql, struct text *data, struct text *error) {
    char *row;
    if (!finish(connection, pq.PQexec(connection, sql), PGRES_COPY_OUT, error)) {
        return false;
    }
    for (int len; (len = pq.PQgetCopyData(connection, &row, 0)) > 0; pq.PQfreemem(row)) {
        text_put(data, (text_view){row, (size_t)len});
    }
    return end_copy(connection, error);
}

static void send_rows(PGconn *connection, text_view data) {
    bool is_sent = true;
    for (size_t at = 0; at < data.len && is_sent; at += COPY_BYTES) {
        size_t len = data.len - at < COPY_BYTES ? data.len - at : COPY_BYTES;
        is_sent = pq.PQputCopyData(connection, data.ptr + at, (int)len) == 1;
    }
    pq.PQputCopyEnd(connection, is_sent ? NULL : "the rows could not be sent");
}

bool sim_pg_copy_in(PGconn *connection, const char *sql, text_view data, struct text *error) {
    if (!finish(connection, pq.PQexec(connection, sql), PGRES_COPY_IN, error)) {
        return false;
    }
    send_rows(connection, data);
    return end_copy(connection, error);
}

/* --- scripts ---------------------------------------------------------------------------------- */

static void *open_script(const struct sim_db_url *url, struct text *error) {
    return log_in(url, url->database, error);
}

static void close_script(void *session) { pq.PQfinish(session); }

static bool take_result(PGconn *connection, const PGresult *result, text_view rows,
                        struct sim_db_names *values, struct text *error) {
    const char *code = pq.PQresultErrorField(result, PG_DIAG_SQLSTATE);
    ExecStatusType status = pq.PQresultStatus(result);
    if (status == PGRES_COPY_IN) {
        send_rows(connection, rows);
    }
    for (char *row; status == PGRES_COPY_OUT && pq.PQgetCopyData(connection, &row, 0) > 0;) {
        pq.PQfreemem(row);
    }
    for (int row = 0; values != NULL && row < pq.PQntuples(result); row++) {
        sim_db_names_add(values, pq.PQgetvalue(result, row, 0));
    }
    if (code != NULL) {
        text_format(error, "%s (error %s)", pq.PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY),
                    code);
        return false;
    }
    return status != PGRES_FATAL_ERROR || fail(connection, error);
}

static bool controls_transaction(text_view sql) {
    size_t at = 0;
    return sim_sql_is_one_of(sim_sql_next_token(sql, &at),
                             "BEGIN START COMMIT END ROLLBACK ABORT SAVEPOINT RELEASE") ||
           sim_sql_is_one_of(sim_sql_next_token(sql, &at), "TRANSACTION");
}

static bool execute_script(void *session, text_view sql, text_view rows,
                           struct sim_db_names *values, struct text *error) {
    struct text copy = {0};
    text_put(&copy, sql);
    bool has_savepoint = pq.PQtransactionStatus(session) == PQTRANS_INTRANS &&
                         !controls_transaction(sql) &&
                         sim_pg_run(session, error, "SAVEPOINT waggle");
    bool good = pq.PQsendQuery(session, text_terminate(&copy)) || fail(session, error);
    text_free(&copy);
    for (PGresult *result; pq.PQstatus(session) == CONNECTION_OK &&
                           (result = next_result(session, SIM_DB_SCRIPT_TIMEOUT_S, error)) != NULL;
         pq.PQclear(result)) {
        good = good && take_result(session, result, rows, values, error);
    }
    const char *undo = good ? "" : "ROLLBACK TO waggle;";
    return (!has_savepoint || sim_pg_run(session, error, "%s RELEASE waggle", undo)) && good;
}

const struct sim_db_scripts sim_pg_scripts = {open_script, execute_script, close_script};
