/* Makes MySQL's requests act on the run's database (mysql_state.h). */
#include "sim/sinks/wire/mysql_names.h"
#include "sim/sinks/wire/mysql_state.h"
#include "sim/sinks/wire/mysql_statements.h"

#include <stdio.h>

#define ANOTHER_DATABASE "its SQL names a database other than the one in the URL"
#define DYNAMIC_SQL "it uses PREPARE or EXECUTE IMMEDIATE in SQL, which could reach any database"

enum { LOGIN_HEADER = 32, NO_SUCH_TABLE = 1146, NO_SUCH_ROUTINE = 1305 };

/* Clients select one of the server's databases in order to create their own. */
static void note_database(struct sim_wire_session *session, text_view name) {
    if (name.len > 0 && !sim_sql_is_one_of(name, "mysql information_schema")) {
        sim_wire_names_database(session, name);
    }
}

/* The user and the response to the challenge precede the database. */
static void route_login(struct sim_wire_session *session, text_view payload, size_t user_at,
                        struct text *out) {
    text_view rest = payload, flags = payload;
    bool is_first = user_at == LOGIN_HEADER;
    uint64_t capabilities = is_first ? sim_mysql_take_number(&flags, 4) : SIM_MYSQL_WITH_DATABASE;
    sim_mysql_take(&rest, user_at);
    text_cut(&rest, '\0');
    if ((capabilities & SIM_MYSQL_ENCODED_AUTHENTICATION) != 0) {
        sim_mysql_take_encoded_text(&rest);
    } else {
        sim_mysql_take(&rest, sim_mysql_take_number(&rest, 1));
    }
    text_put(out, (text_view){payload.ptr, payload.len - rest.len});
    text_format(out, "%s%c", session->route->database, 0);
    if ((capabilities & SIM_MYSQL_WITH_DATABASE) != 0) {
        note_database(session, text_cut(&rest, '\0'));
    } else {
        out->ptr[0] |= SIM_MYSQL_WITH_DATABASE;
    }
    text_put(out, rest);
}

/* JDBC drivers cancel a statement with KILL on a second connection. */
static bool kills_own_connection(const struct sim_wire_session *session, text_view sql) {
    size_t at = 0;
    if (!sim_sql_is_one_of(sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at), "KILL")) {
        return false;
    }
    text_view id = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at);
    if (sim_sql_is_one_of(id, "QUERY CONNECTION")) {
        id = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at);
    }
    return at == sql.len && sim_wire_ids_have(&session->route->own, id);
}

static void note_uses(struct sim_wire_session *session, text_view sql) {
    const struct sim_mysql_state *state = session->state;
    text_view token, previous = text_of(";");
    for (size_t at = 0; (token = sim_sql_next_mysql_token(state->dialect, sql, &at)).len > 0;) {
        if (text_is(previous, ";") && sim_sql_is_one_of(token, "USE")) {
            token = sim_sql_next_mysql_token(state->dialect, sql, &at);
            note_database(session, sim_sql_unquoted(token));
        }
        previous = token;
    }
}

static void route_sql(struct sim_wire_session *session, text_view payload, struct text *out) {
    const struct sim_mysql_state *state = session->state;
    text_view keywords[2];
    text_put(out, sim_mysql_take(&payload, sim_mysql_sql_offset(state, payload)));
    enum sim_mysql_reach reach = sim_mysql_rename(state->dialect, payload, session->route->original,
                                                  session->route->database, out);
    if (reach == SIM_MYSQL_DYNAMIC_SQL) {
        sim_wire_refuse(session, DYNAMIC_SQL);
    } else if (!sim_mysql_is_allowed(state->dialect, payload, keywords) &&
               !kills_own_connection(session, payload)) {
        sim_wire_refuse_command(session, keywords[0], keywords[1]);
    } else if (reach == SIM_MYSQL_ANOTHER_DATABASE) {
        sim_wire_refuse(session, ANOTHER_DATABASE);
    } else {
        note_uses(session, payload);
    }
}

static bool stays_in_session(uint64_t command) {
    static const uint8_t commands[] = {
        SIM_MYSQL_QUIT,       SIM_MYSQL_FIELD_LIST, SIM_MYSQL_STATISTICS,
        SIM_MYSQL_PING,       SIM_MYSQL_EXECUTE,    SIM_MYSQL_SEND_LONG_DATA,
        SIM_MYSQL_CLOSE,      SIM_MYSQL_RESET,      SIM_MYSQL_RESET_CONNECTION,
        SIM_MYSQL_SET_OPTION, SIM_MYSQL_FETCH,      SIM_MYSQL_BULK_EXECUTE};
    return memchr(commands, (int)command, sizeof commands) != NULL;
}

bool sim_mysql_route(struct sim_wire_session *session) {
    const struct sim_mysql_state *state = session->state;
    text_view payload = text_all(&session->scratch), rest = payload;
    uint64_t command = sim_mysql_take_number(&rest, 1);
    struct text out = {0};
    if (!state->has_sent_login || command == SIM_MYSQL_CHANGE_USER) {
        route_login(session, payload, state->has_sent_login ? 1 : LOGIN_HEADER, &out);
    } else if (command == SIM_MYSQL_INIT_DB) {
        note_database(session, text_cut(&rest, '\0'));
        text_format(&out, "%c%s", SIM_MYSQL_INIT_DB, session->route->database);
    } else if (command == SIM_MYSQL_QUERY || command == SIM_MYSQL_PREPARE) {
        route_sql(session, payload, &out);
    } else if (stays_in_session(command)) {
        return true;
    } else {
        char code[8];
        snprintf(code, sizeof code, "0x%02x", (uint8_t)command);
        sim_wire_refuse_command(session, text_of("command"), text_of(code));
    }
    text_free(&session->scratch);
    session->scratch = out;
    return !session->is_closing;
}

void sim_mysql_route_greeting(struct sim_wire_session *session, text_view greeting) {
    char id[SIM_WIRE_ID_BYTES];
    text_cut(&greeting, '\0'); /* the versions */
    snprintf(id, sizeof id, "%u", (unsigned)sim_mysql_take_number(&greeting, 4));
    if (session->route != NULL) {
        sim_wire_ids_add(&session->route->own, text_of(id));
    }
}

void sim_mysql_route_error(struct sim_wire_session *session, text_view error) {
    uint64_t code = sim_mysql_take_number(&error, 3) >> 8;
    sim_mysql_take(&error, strlen("#42000"));
    char digits[12];
    snprintf(digits, sizeof digits, "%u", (unsigned)code);
    sim_wire_report_error(session, text_of(digits), error);
    sim_wire_note_error(session, error);
    if (code == NO_SUCH_TABLE || code == NO_SUCH_ROUTINE) {
        sim_wire_check_missing(session, error);
    }
}
