/* See postgresql_client.h. */
#include "sim/sinks/database/drivers/postgresql_client.h"

#include <stdio.h>
#include <stdlib.h>

#define FUNCTIONS(X)                                                                               \
    X(PQconnectdbParams) X(PQstatus) X(PQserverVersion) X(PQfinish) X(PQerrorMessage) X(PQexec)    \
    X(PQexecParams) X(PQresultStatus) X(PQclear) X(PQntuples) X(PQnfields) X(PQgetvalue)           \
    X(PQgetisnull) X(PQgetResult) X(PQgetCopyData) X(PQputCopyData) X(PQputCopyEnd) X(PQfreemem)
SIM_DB_FUNCTIONS(pq, FUNCTIONS);
const struct sim_db_library sim_pg_library = {"libpq.so.5", "libpq5", pq_names, &pq};

enum { OLDEST_VERSION = 130000, WITH_IDLE_TIMEOUT = 140000, COPY_BYTES = 1 << 20 };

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

static bool prepare_session(PGconn *connection, struct text *error) {
    if (pq.PQserverVersion(connection) < OLDEST_VERSION) {
        text_add(error, "version 13 or later is needed");
        return false;
    }
    return sim_pg_run(connection, error,
                      "SET statement_timeout = '%ds'; SET client_min_messages = error;"
                      "SET DateStyle = ISO; SET IntervalStyle = postgres; SET TimeZone = UTC;"
                      "SET extra_float_digits = 3; SET bytea_output = hex; SET row_security = off;"
                      "SET check_function_bodies = off; SET synchronous_commit = off;"
                      "SET jit = off; %s",
                      SIM_DB_TIMEOUT_S,
                      pq.PQserverVersion(connection) >= WITH_IDLE_TIMEOUT
                          ? "SET idle_session_timeout = 0"
                          : "");
}

PGconn *sim_pg_connect(const struct sim_db_url *url, const char *database, struct text *error) {
    char port[8], timeout[8];
    snprintf(port, sizeof port, "%u", url->address.port);
    snprintf(timeout, sizeof timeout, "%d", SIM_DB_TIMEOUT_S);
    const char *const keys[] = {"host",   "port",            "user",            "password",
                                "dbname", "connect_timeout", "client_encoding", NULL};
    const char *const values[] = {url->address.host, port,    url->user, url->password,
                                  database,          timeout, "UTF8",    NULL};
    PGconn *connection = sim_must(pq.PQconnectdbParams(keys, values, 0));
    if (sim_pg_is_connected(connection) ? prepare_session(connection, error)
                                        : fail(connection, error)) {
        return connection;
    }
    pq.PQfinish(connection);
    return NULL;
}

bool sim_pg_is_connected(const PGconn *connection) {
    return pq.PQstatus(connection) == CONNECTION_OK;
}

void sim_pg_disconnect(PGconn *connection) { pq.PQfinish(connection); }

bool sim_pg_run(PGconn *connection, struct text *error, const char *format, ...) {
    struct text sql = {0};
    va_list arguments;
    va_start(arguments, format);
    text_vformat(&sql, format, arguments);
    va_end(arguments);
    PGresult *result = pq.PQexec(connection, text_terminate(&sql));
    text_free(&sql);
    return finish(connection, result, PGRES_COMMAND_OK, error);
}

bool sim_pg_query(PGconn *connection, const char *sql, const char *parameter,
                  struct sim_pg_rows *ret_rows, struct text *error) {
    PGresult *result =
        pq.PQexecParams(connection, sql, parameter != NULL, NULL, &parameter, NULL, NULL, 0);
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

bool sim_pg_copy_in(PGconn *connection, const char *sql, text_view data, struct text *error) {
    bool is_sent = true;
    if (!finish(connection, pq.PQexec(connection, sql), PGRES_COPY_IN, error)) {
        return false;
    }
    for (size_t at = 0; at < data.len && is_sent; at += COPY_BYTES) {
        size_t len = data.len - at < COPY_BYTES ? data.len - at : COPY_BYTES;
        is_sent = pq.PQputCopyData(connection, data.ptr + at, (int)len) == 1;
    }
    pq.PQputCopyEnd(connection, is_sent ? NULL : "the rows could not be sent");
    return end_copy(connection, error);
}
