/* Makes MySQL's requests act on the run's database (mysql_state.h). */
#include "sim/sinks/wire/mysql_names.h"
#include "sim/sinks/wire/mysql_state.h"

#define ANOTHER_DATABASE "its SQL names a database other than the one in the URL"
#define DYNAMIC_SQL "it uses PREPARE or EXECUTE IMMEDIATE in SQL, which could reach any database"

enum { LOGIN_HEADER = 32, CREATE_DATABASE = 0x05, DROP_DATABASE = 0x06 };

/* The user and the response to the challenge precede the database. */
static void route_login(const struct sim_wire_session *session, text_view payload, size_t user_at,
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
        text_cut(&rest, '\0');
    } else {
        out->ptr[0] |= SIM_MYSQL_WITH_DATABASE;
    }
    text_put(out, rest);
}

static const char *route_sql(const struct sim_wire_session *session, text_view payload,
                             struct text *out) {
    const struct sim_mysql_state *state = session->state;
    text_put(out, sim_mysql_take(&payload, sim_mysql_sql_offset(state, payload)));
    enum sim_mysql_reach reach = sim_mysql_rename(state->dialect, payload, session->route->original,
                                                  session->route->database, out);
    return reach == SIM_MYSQL_ANOTHER_DATABASE ? ANOTHER_DATABASE
           : reach == SIM_MYSQL_DYNAMIC_SQL    ? DYNAMIC_SQL
                                               : NULL;
}

const char *sim_mysql_route(struct sim_wire_session *session) {
    const struct sim_mysql_state *state = session->state;
    text_view payload = text_all(&session->scratch), rest = payload;
    uint64_t command = sim_mysql_take_number(&rest, 1);
    struct text out = {0};
    const char *refusal = NULL;
    if (!state->has_sent_login || command == SIM_MYSQL_CHANGE_USER) {
        route_login(session, payload, state->has_sent_login ? 1 : LOGIN_HEADER, &out);
    } else if (command == SIM_MYSQL_INIT_DB) {
        text_format(&out, "%c%s", SIM_MYSQL_INIT_DB, session->route->database);
    } else if (command == SIM_MYSQL_QUERY || command == SIM_MYSQL_PREPARE) {
        refusal = route_sql(session, payload, &out);
    } else {
        return command == CREATE_DATABASE || command == DROP_DATABASE ? ANOTHER_DATABASE : NULL;
    }
    text_free(&session->scratch);
    session->scratch = out;
    return refusal;
}
