/* Reports the requests and errors of a session to its listener (wire.h). */
#include "sim/sinks/wire/wire.h"

#include "sim/sinks/wire/sql.h"

#include <stdio.h>

enum { WORDS_BEFORE_TABLE = 40, REQUEST_BYTES = 2 * SIM_WIRE_TABLE_BYTES };

/* "INTO jobs", for example. It ends before any value. */
static void find_table(text_view sql, char table[static SIM_WIRE_TABLE_BYTES]) {
    size_t at = 0;
    text_view word = TEXT_NONE;
    table[0] = '\0';
    for (int i = 0; !sim_sql_is_one_of(word, "INTO UPDATE FROM COPY"); i++) {
        word = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at);
        if (i == WORDS_BEFORE_TABLE || word.len == 0 || strchr("'$(", word.ptr[0]) != NULL) {
            return;
        }
    }
    text_view name;
    do {
        name = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at);
    } while (text_is(sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at), "."));
    if (name.len > 0 && strchr("'$(", name.ptr[0]) == NULL) {
        name = sim_sql_unquoted(name);
        snprintf(table, SIM_WIRE_TABLE_BYTES, "%s%.*s",
                 sim_sql_is_one_of(word, "INTO")   ? " INTO "
                 : sim_sql_is_one_of(word, "FROM") ? " FROM "
                                                   : " ",
                 TEXT_ARG(name));
    }
}

static const char *table_of(const struct sim_wire_listener *listener, uint64_t shape) {
    for (size_t i = 0; i < listener->table_count && i < SIM_WIRE_TABLES; i++) {
        if (listener->tables[i].shape == shape) {
            return listener->tables[i].name;
        }
    }
    return NULL;
}

uint64_t sim_wire_shape_of(struct sim_wire_session *session, text_view statement) {
    struct sim_wire_listener *listener = session->listener;
    uint64_t shape = sim_sql_shape(statement);
    if (listener != NULL && table_of(listener, shape) == NULL) {
        size_t slot = listener->table_count++ % SIM_WIRE_TABLES;
        listener->tables[slot].shape = shape;
        find_table(statement, listener->tables[slot].name);
    }
    return shape;
}

static void add_to_pipeline(struct sim_wire_session *session, const char *name, uint64_t shape,
                            char request[static REQUEST_BYTES]) {
    const char *table = table_of(session->listener, shape);
    snprintf(request, REQUEST_BYTES, "%s%s", name, table != NULL ? table : "");
    size_t used = session->has_responded || session->is_tentative ? 0 : strlen(session->requests);
    if (used == 0 || strstr(session->requests, request) == NULL) {
        snprintf(session->requests + used, sizeof session->requests - used, "%s%s",
                 used > 0 ? " or " : "", request);
    }
    session->has_responded = session->is_tentative = false;
}

void sim_wire_name_message(struct sim_wire_session *session, const char *name, uint64_t shape,
                           bool is_tentative) {
    bool has_operations = !session->has_responded && !session->is_tentative;
    char request[REQUEST_BYTES];
    if (session->listener != NULL && !session->is_reported && !(is_tentative && has_operations)) {
        add_to_pipeline(session, name != NULL ? name : "a statement", shape, request);
        session->is_tentative = is_tentative;
    }
}

void sim_wire_report_operation(struct sim_wire_session *session) {
    const struct sim_wire_operation *operation = &session->operation;
    struct sim_wire_listener *listener = session->listener;
    char request[REQUEST_BYTES];
    if (listener == NULL) {
        return;
    }
    add_to_pipeline(session, operation->name, operation->shape, request);
    session->is_reported = true;
    listener->request(listener->ctx, operation->request, request);
    if (session->is_read_only && operation->is_doomed) {
        const struct sim_wire_protocol *protocol = sim_wire_protocols[session->protocol];
        listener->demotion(listener->ctx, protocol->name, request,
                           text_of(protocol->read_only_error));
    }
}

void sim_wire_report_error(struct sim_wire_session *session, text_view code, text_view message) {
    struct sim_wire_listener *listener = session->listener;
    struct text error = {0};
    if (listener == NULL) {
        return;
    }
    text_format(&error, "%.*s%s%.*s", TEXT_ARG(code), code.len > 0 ? " " : "", TEXT_ARG(message));
    if (strstr(text_terminate(&error), SIM_WIRE_MARKER) == NULL &&
        strstr(error.ptr, SIM_WIRE_ROUTE_MARKER) == NULL) {
        listener->error(listener->ctx, sim_wire_protocols[session->protocol]->name,
                        session->requests[0] != '\0' ? session->requests : NULL, text_all(&error));
    }
    text_free(&error);
}
