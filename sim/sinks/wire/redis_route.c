/* See redis_route.h. A SELECT precedes the first command after each login. An unknown command
 * precedes that SELECT, so that its reply can be found without counting the others. */
#include "sim/sinks/wire/redis_route.h"

#include "sim/sinks/wire/redis_scope.h"
#include "waggle/base/hash.h"

#include <stdlib.h>
#include <strings.h>

#define MARKER SIM_WIRE_ROUTE_MARKER
#define CHANNEL_PREFIX "waggle:"

text_view sim_redis_next_word(text_view *rest) {
    if (rest->len == 0) {
        return TEXT_NONE;
    }
    size_t len = strtoul(text_cut(rest, '\n').ptr + 1, NULL, 10);
    text_view word = {rest->ptr, len};
    *rest = (text_view){rest->ptr + len + 2, rest->len - len - 2};
    return word;
}

static bool is(text_view word, const char *name) {
    return word.len == strlen(name) && strncasecmp(word.ptr, name, word.len) == 0;
}

/* AUTH [USER] PASSWORD, HELLO VERSION AUTH USER PASSWORD, or RESET. */
static void note_login(const struct sim_wire_route *route, struct sim_redis_route *state,
                       text_view name, text_view arguments) {
    if (is(name, "HELLO")) {
        while (arguments.len > 0 && !is(name, "AUTH")) {
            name = sim_redis_next_word(&arguments);
        }
        if (!is(name, "AUTH")) {
            return;
        }
    }
    text_view user = sim_redis_next_word(&arguments);
    if (arguments.len == 0 || text_is(user, "default")) {
        state->user = SIM_REDIS_DEFAULT_USER;
    } else {
        bool is_known = route->user != NULL && text_is(user, route->user);
        state->user = is_known ? SIM_REDIS_USER_OF_ROUTE : SIM_REDIS_OTHER_USER;
    }
}

/* Commands follow the SELECT at once. If another user may not use it, they reach database 0. */
static bool may_select(const struct sim_wire_route *route, const struct sim_redis_route *state) {
    if (route->user == NULL || state->user == SIM_REDIS_USER_OF_ROUTE) {
        return true;
    }
    return state->user == SIM_REDIS_DEFAULT_USER &&
           (route->user[0] == '\0' || strcmp(route->user, "default") == 0);
}

/* Empty if the write has none, or not in a fixed place. */
static text_view first_key(text_view name, text_view arguments) {
    text_view first = sim_redis_next_word(&arguments);
    if (is(name, "EVAL") || is(name, "EVALSHA")) {
        bool has_keys = !is(sim_redis_next_word(&arguments), "0");
        return has_keys ? sim_redis_next_word(&arguments) : TEXT_NONE;
    }
    bool is_option =
        is(name, "FLUSHALL") || is(name, "FLUSHDB") || is(name, "BITOP") || is(name, "XREADGROUP");
    return is_option ? TEXT_NONE : first;
}

/* The route merges all databases, which would hide that a key's data is split between two. */
static bool changes_database(struct sim_wire_route *route, text_view key, uint64_t database) {
    if (key.len == 0) {
        return false;
    }
    uint64_t hash = wg_hash_bytes(key.ptr, key.len, 0);
    struct sim_wire_key *last = &route->written[hash % SIM_WIRE_RECENT_KEYS];
    bool changes = last->hash == hash && last->database != database;
    *last = (struct sim_wire_key){hash, database};
    return changes;
}

static void note_choice(struct sim_redis_route *state, text_view name, text_view arguments) {
    if (is(name, "SELECT") || is(name, "RESET")) {
        text_view number = sim_redis_next_word(&arguments);
        state->chosen = 0;
        for (size_t i = 0; i < number.len; i++) {
            state->chosen = state->chosen * 10 + (uint8_t)(number.ptr[i] - '0');
        }
    }
}

static void put_select(struct sim_wire_session *session) {
    const char *number = session->route->database;
    text_format(&session->to_server, "*2\r\n$6\r\nSELECT\r\n$%zu\r\n%s\r\n", strlen(number),
                number);
}

static bool publishes(text_view name) { return is(name, "PUBLISH") || is(name, "SPUBLISH"); }

/* Channels belong to the server, so the user's subscribers would receive simulated records. */
static void put_with_own_channel(struct sim_wire_session *session, text_view message,
                                 text_view arguments) {
    struct text *out = &session->to_server;
    text_put(out, text_between(message.ptr, arguments.ptr));
    text_view channel = sim_redis_next_word(&arguments);
    text_format(out, "$%zu\r\n" CHANNEL_PREFIX, strlen(CHANNEL_PREFIX) + (size_t)channel.len);
    text_put(out, text_between(channel.ptr, message.ptr + message.len));
}

static bool allows_channels(struct sim_wire_session *session, text_view name) {
    struct sim_wire_route *route = session->route;
    route->publishes |= publishes(name);
    route->subscribes |= is(name, "SUBSCRIBE") || is(name, "PSUBSCRIBE") || is(name, "SSUBSCRIBE");
    if (route->publishes && route->subscribes) {
        sim_wire_refuse(session, "it both publishes and subscribes, but would not receive its own "
                                 "messages, whose channels the proxy renames");
    }
    return !session->is_closing;
}

void sim_redis_route_request(struct sim_wire_session *session, struct sim_redis_route *state,
                             text_view message, bool is_in_multi, bool is_write) {
    text_view arguments = message;
    if (message.ptr[0] != '*') {
        if (message.len > strlen("\r\n")) {
            sim_wire_refuse(session, "it sends inline commands, which the proxy does not follow");
        }
        return;
    }
    text_cut(&arguments, '\n');
    text_view name = sim_redis_next_word(&arguments);
    if (!sim_redis_allows(session, name, arguments) || !allows_channels(session, name)) {
        return;
    }
    note_choice(state, name, arguments);
    if (is_write && changes_database(session->route, first_key(name, arguments), state->chosen)) {
        session->route->has_changed_database |= session->route->refusal == NULL;
        sim_wire_refuse(session, "it writes one key in two databases. If that is not intended, "
                                 "send SELECT on every new connection");
        return;
    }
    if (is(name, "RESET") || (!is_in_multi && (is(name, "AUTH") || is(name, "HELLO")))) {
        state->has_selected = false;
        note_login(session->route, state, name, arguments);
    } else if (!may_select(session->route, state)) {
        sim_wire_refuse(session, "it does not log in with the user that the URL names");
        return;
    } else if (!state->has_selected) {
        text_format(&session->to_server, "*1\r\n$%zu\r\n" MARKER "\r\n", strlen(MARKER));
        put_select(session);
        state->has_selected = true;
        state->unanswered++;
    }
    if (is(name, "SELECT")) {
        put_select(session);
    } else if (is(name, "FLUSHALL")) {
        text_add(&session->to_server, "*1\r\n$7\r\nFLUSHDB\r\n");
    } else if (publishes(name) && arguments.len > 0) {
        put_with_own_channel(session, message, arguments);
    } else {
        text_put(&session->to_server, message);
    }
}

/* Correct clients provoke many other errors, such as BUSYGROUP or NOSCRIPT. A long command without
 * a login gets a protocol error. */
static void note_error(struct sim_wire_session *session, text_view reply) {
    static const char *const causes[] = {"NOAUTH", "WRONGPASS", "NOPERM", "WRONGTYPE",
                                         "ERR Protocol error"};
    text_view line = text_cut(&reply, '\r');
    sim_wire_report_error(session, TEXT_NONE, line);
    for (size_t i = 0; i < sizeof causes / sizeof *causes; i++) {
        if (line.len >= strlen(causes[i]) && memcmp(line.ptr, causes[i], strlen(causes[i])) == 0) {
            sim_wire_note_error(session, line);
        }
    }
}

bool sim_redis_route_takes(struct sim_wire_session *session, struct sim_redis_route *state,
                           text_view reply) {
    bool is_error = reply.ptr[0] == '-';
    if (!state->is_next) {
        state->is_next = state->unanswered > 0 && is_error &&
                         memmem(reply.ptr, reply.len, MARKER, strlen(MARKER)) != NULL;
        if (is_error) {
            note_error(session, (text_view){reply.ptr + 1, reply.len - 1});
        }
        return state->is_next;
    }
    state->is_next = false;
    state->unanswered--;
    if (is_error && !is(text_cut(&reply, ' '), "-NOAUTH")) {
        sim_wire_refuse(session, "the server does not let it use SELECT");
    }
    return true;
}
