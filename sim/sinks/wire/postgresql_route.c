/* See postgresql_route.h. */
#include "sim/sinks/wire/postgresql_route.h"

#include "sim/sinks/wire/postgresql_scope.h"
#include "sim/sinks/wire/sql.h"

enum { STARTUP_HEADER = 8 }; /* the length and the version */

static text_view parameter_of(text_view rest, const char *wanted) {
    text_view found = TEXT_NONE;
    for (text_view name; (name = text_cut(&rest, '\0')).len > 0;) {
        text_view value = text_cut(&rest, '\0');
        found = text_is(name, wanted) ? value : found;
    }
    return found;
}

static bool allows_startup(struct sim_wire_session *session, text_view parameters) {
    text_view replication = parameter_of(parameters, "replication");
    if (replication.len > 0 && !text_is(replication, "0") &&
        !sim_sql_is_one_of(replication, "false off no")) {
        sim_wire_refuse(session, "it opens a replication connection, which can change the server");
        return false;
    }
    text_view name = parameter_of(parameters, "database");
    return sim_wire_names_database(session, name.len > 0 ? name : parameter_of(parameters, "user"));
}

void sim_pg_route_startup(struct sim_wire_session *session, text_view message) {
    struct text *out = &session->to_server;
    size_t start = out->len;
    text_view rest = {message.ptr + STARTUP_HEADER, message.len - STARTUP_HEADER};
    if (!allows_startup(session, rest)) {
        return;
    }
    text_put(out, (text_view){message.ptr, STARTUP_HEADER});
    for (text_view name; (name = text_cut(&rest, '\0')).len > 0;) {
        text_view value = text_cut(&rest, '\0');
        if (!text_is(name, "database")) {
            text_format(out, "%.*s%c%.*s%c", TEXT_ARG(name), 0, TEXT_ARG(value), 0);
        }
    }
    text_format(out, "database%c%s%c%c", 0, session->route->database, 0, 0);
    for (size_t i = 0; i < 4; i++) {
        out->ptr[start + i] = (char)((out->len - start) >> (24 - 8 * i));
    }
}

/* Drivers call the functions for large objects, from lo_create to lo_truncate64, by their numbers,
 * which are the same in all versions. */
static bool is_for_large_object(text_view call) {
    static const uint32_t numbers[] = {715, 952, 953,  954,  955,  956, 957,
                                       958, 964, 1004, 3170, 3171, 3172};
    uint32_t number = 0;
    bool is_found = false;
    for (size_t i = 0; i < 4 && i < call.len; i++) {
        number = number << 8 | (uint8_t)call.ptr[i];
    }
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        is_found |= numbers[i] == number;
    }
    return is_found;
}

bool sim_pg_route_allows(struct sim_wire_session *session, char type, text_view body) {
    struct text what = {0};
    bool good = true;
    if (type == 'P') {
        text_cut(&body, '\0'); /* the statement's name */
    }
    if (type == 'P' || type == 'Q') {
        good = sim_pg_stays_in_database(text_cut(&body, '\0'), session->route->database, &what);
    } else if (type == 'F' && !is_for_large_object(body)) {
        text_add(&what, "FunctionCall");
        good = false;
    }
    if (!good) {
        sim_wire_refuse_command(session, text_all(&what), TEXT_NONE);
    }
    text_free(&what);
    return good;
}

/* With the letter that names it. */
static text_view field_of(text_view error, char letter) {
    text_view field = text_cut(&error, '\0');
    while (field.len > 0 && field.ptr[0] != letter) {
        field = text_cut(&error, '\0');
    }
    return field;
}

void sim_pg_route_check_error(struct sim_wire_session *session, text_view body) {
    static const char undefined_object[] = "C42P01 C42883 C42704 C3F000";
    text_view code = field_of(body, 'C'), message = field_of(body, 'M');
    if (code.len > 0 && message.len > 0) {
        sim_wire_report_error(session, (text_view){code.ptr + 1, code.len - 1},
                              (text_view){message.ptr + 1, message.len - 1});
    }
    if (session->route == NULL) {
        return;
    }
    if (message.len > 0) {
        sim_wire_note_error(session, (text_view){message.ptr + 1, message.len - 1});
    }
    if (sim_sql_is_one_of(code, undefined_object)) {
        sim_wire_check_missing(session, message);
    } else if (text_is(code, "C3D000") && text_is(field_of(body, 'V'), "VFATAL")) {
        sim_wire_refuse(session, "that database was removed by another client");
    }
}
