/* Redis's protocol, RESP2 and RESP3 (wire.h).
 *
 * To reject a command, an unknown one is sent in its place. That keeps the order of the replies and
 * aborts a transaction, and only its error has to be replaced. The command's name holds the fault,
 * so replies need not be counted, and only their lines and strings are told apart. */
#include "sim/base/operation_kinds.h"
#include "sim/sinks/wire/redis_route.h"
#include "sim/sinks/wire/redis_scope.h"
#include "sim/sinks/wire/wire.h"

#include <strings.h>

#define BIT(fault) SIM_WIRE_BIT(SIM_WIRE_##fault)
#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define OF_ANY_WRITE (BIT(DISK_FULL) | BIT(NO_REPLICAS) | BIT(READ_ONLY))
#define OF_GROWTH (OF_ANY_WRITE | BIT(OUT_OF_MEMORY))

enum { DIGITS_MAX = 9 };

struct state {
    struct sim_redis_route route;
    bool has_begun, is_in_multi;
    uint32_t earlier_shutdowns; /* before this connection began */
    uint32_t queued; /* the faults that the transaction's accepted commands can meet */
    uint64_t awaited; /* provoked errors */
    bool aborts;     /* the next reply is that of a rejected EXEC */
    enum sim_wire_fault reason;
};

/* Writes that need memory, and those that a full server still accepts. */
static const char *const growing[] = {
    "APPEND", "BITFIELD", "BITOP", "BLMOVE", "BRPOPLPUSH", "COPY", "DECR", "DECRBY", "GEOADD",
    "GETSET", "HINCRBY", "HINCRBYFLOAT", "HMSET", "HSET", "HSETNX", "INCR", "INCRBY",
    "INCRBYFLOAT", "LINSERT", "LMOVE", "LPUSH", "LPUSHX", "LSET", "MSET", "MSETNX", "PFADD",
    "PFMERGE", "PSETEX", "RESTORE", "RPOPLPUSH", "RPUSH", "RPUSHX", "SADD", "SDIFFSTORE", "SET",
    "SETBIT", "SETEX", "SETNX", "SETRANGE", "SINTERSTORE", "SUNIONSTORE", "XADD", "XSETID",
    "ZADD", "ZDIFFSTORE", "ZINCRBY", "ZINTERSTORE", "ZRANGESTORE", "ZUNIONSTORE"};
static const char *const other_writes[] = {
    "DEL", "EXPIRE", "EXPIREAT", "FLUSHALL", "FLUSHDB", "GETDEL", "GETEX", "HDEL", "LPOP", "LREM",
    "LTRIM", "PERSIST", "PEXPIRE", "PEXPIREAT", "RENAME", "RENAMENX", "RPOP", "SMOVE", "SPOP",
    "SREM", "UNLINK", "XACK", "XDEL", "XREADGROUP", "XTRIM", "ZPOPMAX", "ZPOPMIN", "ZREM",
    "ZREMRANGEBYLEX", "ZREMRANGEBYRANK", "ZREMRANGEBYSCORE"};
/* Taken to write. In a transaction, they would fail only while EXEC runs them. */
static const char *const scripts[] = {"EVAL", "EVALSHA", "FCALL"};

static const char *const errors[SIM_WIRE_NO_FAULT] = {
    [SIM_WIRE_OUT_OF_MEMORY] = "OOM command not allowed when used memory > 'maxmemory'.",
    [SIM_WIRE_DISK_FULL] =
        "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist "
        "to disk. Commands that may modify the data set are disabled, because this instance is "
        "configured to report errors during writes if RDB snapshotting fails "
        "(stop-writes-on-bgsave-error option). Please check the Redis logs for details about the "
        "RDB error.",
    [SIM_WIRE_NO_REPLICAS] = "NOREPLICAS Not enough good replicas to write.",
    [SIM_WIRE_READ_ONLY] = "READONLY You can't write against a read only replica."};

/* --- framing: these functions return where something ends that starts at `at` ----------------- */

static bool is_length(size_t end) {
    return end != SIM_WIRE_INCOMPLETE && end != SIM_WIRE_MALFORMED;
}

static size_t end_of_line(text_view bytes, size_t at) {
    const char *end = memchr(bytes.ptr + at, '\n', bytes.len - at);
    return end == NULL ? SIM_WIRE_INCOMPLETE : (size_t)(end - bytes.ptr) + 1;
}

/* A type, a number and CRLF. */
static size_t end_of_header(text_view bytes, size_t at, size_t *ret_number) {
    size_t end = end_of_line(bytes, at);
    *ret_number = 0;
    if (end == SIM_WIRE_INCOMPLETE) {
        return end;
    }
    if (end - at < 4 || end - at > DIGITS_MAX + 3 || bytes.ptr[end - 2] != '\r') {
        return SIM_WIRE_MALFORMED;
    }
    for (at++; at < end - 2; at++) {
        if (bytes.ptr[at] < '0' || bytes.ptr[at] > '9') {
            return SIM_WIRE_MALFORMED;
        }
        *ret_number = *ret_number * 10 + (size_t)(bytes.ptr[at] - '0');
    }
    return end;
}

static size_t end_of_string(text_view bytes, size_t at) {
    size_t len, end = end_of_header(bytes, at, &len);
    return !is_length(end) ? end : bytes.len - end < len + 2 ? SIM_WIRE_INCOMPLETE : end + len + 2;
}

static bool recognises(text_view first) {
    size_t count, end = first.ptr[0] == '*' ? end_of_header(first, 0, &count) : SIM_WIRE_MALFORMED;
    return is_length(end) && (end == first.len || first.ptr[end] == '$');
}

/* An array of strings, or an inline command. */
static size_t request_length(const struct sim_wire_session *session, text_view bytes) {
    (void)session;
    if (bytes.ptr[0] != '*') {
        return end_of_line(bytes, 0);
    }
    size_t count, end = end_of_header(bytes, 0, &count);
    for (; count > 0 && is_length(end); count--) {
        end = end_of_string(bytes, end);
    }
    return end;
}

static size_t response_length(const struct sim_wire_session *session, text_view bytes) {
    bool is_string = bytes.ptr[0] == '$' || bytes.ptr[0] == '=' || bytes.ptr[0] == '!';
    bool is_null = bytes.len > 1 && bytes.ptr[1] == '-';
    (void)session;
    return is_string && !is_null ? end_of_string(bytes, 0) : end_of_line(bytes, 0);
}

/* --- requests --------------------------------------------------------------------------------- */

/* Empty for an inline command. */
static text_view name_of(text_view message) {
    size_t count = 0, len, at = message.ptr[0] == '*' ? end_of_header(message, 0, &count) : 0;
    if (count == 0) {
        return TEXT_NONE;
    }
    at = end_of_header(message, at, &len);
    return (text_view){message.ptr + at, len};
}

/* Of the command's first argument, usually a key, without its last part, which may be an ID. */
static uint64_t shape_of(text_view message) {
    text_view name = name_of(message);
    size_t len, at = name.len == 0 ? message.len : (size_t)(name.ptr - message.ptr) + name.len + 2;
    if (at == message.len) {
        return 0;
    }
    const char *key = message.ptr + end_of_header(message, at, &len);
    const char *colon = memrchr(key, ':', len);
    return sim_operation_kind(0, text_between(key, colon == NULL ? key + len : colon));
}

static bool is_named(text_view name, const char *word) {
    return name.len > 0 && name.len == strlen(word) && strncasecmp(name.ptr, word, name.len) == 0;
}

static bool find_write(text_view name, const char *const *names, size_t count, uint32_t faults,
                       struct sim_wire_operation *ret_operation) {
    for (size_t i = 0; i < count; i++) {
        if (is_named(name, names[i])) {
            *ret_operation = (struct sim_wire_operation){
                .request = SIM_WIRE_WRITE, .name = names[i], .faults = faults | BIT(SHUTDOWN)};
            return true;
        }
    }
    return false;
}

static bool is_write(const struct state *state, text_view name,
                     struct sim_wire_operation *ret_operation) {
    return find_write(name, growing, COUNT(growing), OF_GROWTH, ret_operation) ||
           find_write(name, other_writes, COUNT(other_writes), OF_ANY_WRITE, ret_operation) ||
           (!state->is_in_multi &&
            find_write(name, scripts, COUNT(scripts), OF_GROWTH, ret_operation));
}

static bool take_command(const struct state *state, text_view name,
                         struct sim_wire_operation *ret_operation) {
    if (is_named(name, "EXEC")) {
        uint32_t faults = state->queued | BIT(SHUTDOWN);
        *ret_operation = (struct sim_wire_operation){
            .request = SIM_WIRE_COMMIT, .name = "EXEC", .faults = faults};
        return state->is_in_multi;
    }
    return is_write(state, name, ret_operation);
}

/* The first command also stands for the login: only then is the protocol known. */
static bool next_operation(struct sim_wire_session *session, text_view message,
                           struct sim_wire_operation *ret_operation) {
    struct state *state = session->state;
    if (!state->has_begun) {
        state->has_begun = true;
        state->earlier_shutdowns = session->shutdowns;
        *ret_operation = (struct sim_wire_operation){
            .request = SIM_WIRE_CONNECT, .name = "login", .faults = UINT32_MAX};
        return true;
    }
    if (session->cursor++ > 0 || !take_command(state, name_of(message), ret_operation)) {
        return false;
    }
    ret_operation->shape = shape_of(message);
    return true;
}

/* A server that has restarted knows no script until one is loaded. Returns the message with digests
 * that the real server does not know either. Older connections have not seen the restart. With a
 * route, the scripts that the proxy has not checked are lost too. */
static text_view hide_lost_scripts(struct sim_wire_session *session, text_view message) {
    const struct state *state = session->state;
    bool has_restarted = state->earlier_shutdowns > session->reloaded_after;
    if ((!has_restarted && session->route == NULL) || name_of(message).len == 0) {
        return message;
    }
    session->scratch.len = 0;
    text_put(&session->scratch, message);
    text_view rest = message;
    text_cut(&rest, '\n');
    text_view name = sim_redis_next_word(&rest);
    text_view verb = is_named(name, "SCRIPT") ? sim_redis_next_word(&rest) : TEXT_NONE;
    if (has_restarted &&
        (is_named(name, "EVAL") || is_named(name, "EVAL_RO") || is_named(verb, "LOAD"))) {
        session->reloaded_after = session->shutdowns;
    }
    size_t digests = is_named(verb, "EXISTS")
                         ? SIZE_MAX
                         : (size_t)(is_named(name, "EVALSHA") || is_named(name, "EVALSHA_RO"));
    for (; digests > 0 && rest.len > 0; digests--) {
        text_view digest = sim_redis_next_word(&rest);
        if (has_restarted || !sim_redis_knows_script(session->route, digest)) {
            memset(session->scratch.ptr + (digest.ptr - message.ptr), '0', digest.len);
        }
    }
    return text_all(&session->scratch);
}

static void forward(struct sim_wire_session *session, text_view message) {
    struct state *state = session->state;
    struct sim_wire_operation write;
    text_view name = name_of(message);
    bool writes = is_write(state, name, &write);
    message = hide_lost_scripts(session, message);
    if (session->route != NULL) {
        sim_redis_route_request(session, &state->route, message, state->is_in_multi, writes);
    } else {
        text_put(&session->to_server, message);
    }
    if (is_named(name, "MULTI") && !state->is_in_multi) {
        state->is_in_multi = true;
        state->queued = 0;
    } else if (is_named(name, "EXEC") || is_named(name, "DISCARD") || is_named(name, "RESET")) {
        state->is_in_multi = false;
    } else if (state->is_in_multi && writes) {
        state->queued |= write.faults;
    }
}

/* The unknown command ends in two letters: the fault, and whether the client's EXEC follows. */
static void reject(struct sim_wire_session *session, text_view message, enum sim_wire_fault fault) {
    struct state *state = session->state;
    bool is_commit = session->operation.request == SIM_WIRE_COMMIT;
    if (fault == SIM_WIRE_SHUTDOWN || fault == SIM_WIRE_OVERLOADED) {
        text_add(&session->farewell,
                 fault == SIM_WIRE_OVERLOADED ? "-ERR max number of clients reached\r\n" : "");
        session->shutdowns += fault == SIM_WIRE_SHUTDOWN;
        session->is_closing = true;
        return;
    }
    text_format(&session->to_server, "*1\r\n$%zu\r\n" SIM_WIRE_MARKER "-%c%c\r\n",
                strlen(SIM_WIRE_MARKER) + 3, 'a' + (int)fault, is_commit ? 'y' : 'n');
    state->awaited++;
    if (is_commit) {
        forward(session, message);
    }
}

/* --- responses -------------------------------------------------------------------------------- */

/* The two letters of `reject`, if this is the error that it has provoked. */
static const char *letters_in(text_view message) {
    static const char prefix[] = SIM_WIRE_MARKER "-";
    const char *found = message.ptr[0] != '-' || message.len < 2
                            ? NULL
                            : memmem(message.ptr, message.len - 2, prefix, sizeof prefix - 1);
    const char *letters = found == NULL ? NULL : found + sizeof prefix - 1;
    bool is_known = letters != NULL && letters[0] >= 'a' && letters[0] < 'a' + SIM_WIRE_NO_FAULT &&
                    errors[letters[0] - 'a'] != NULL;
    return is_known ? letters : NULL;
}

static void respond(struct sim_wire_session *session, text_view message) {
    struct state *state = session->state;
    if (sim_redis_route_takes(session, &state->route, message)) {
        return;
    }
    const char *letters = state->awaited > 0 ? letters_in(message) : NULL;
    state->awaited -= letters != NULL;
    if (state->aborts && message.ptr[0] == '-') {
        state->aborts = false;
        text_format(&session->to_client, "-EXECABORT Transaction discarded because of: %s\r\n",
                    errors[state->reason]);
    } else if (letters == NULL) {
        text_put(&session->to_client, message);
    } else if (letters[1] == 'y') {
        state->aborts = true;
        state->reason = (enum sim_wire_fault)(letters[0] - 'a');
    } else {
        text_format(&session->to_client, "-%s\r\n", errors[letters[0] - 'a']);
    }
}

const struct sim_wire_protocol sim_wire_redis = {
    .name = "redis",
    .read_only_error = "READONLY You can't write against a read only replica.",
    .faults = {[SIM_WIRE_CONNECT] = BIT(SHUTDOWN) | BIT(OVERLOADED),
               [SIM_WIRE_WRITE] = OF_GROWTH | BIT(SHUTDOWN),
               [SIM_WIRE_COMMIT] = OF_GROWTH | BIT(SHUTDOWN)},
    .state_size = sizeof(struct state),
    .recognises = recognises,
    .request_length = request_length,
    .response_length = response_length,
    .next_operation = next_operation,
    .forward = forward,
    .reject = reject,
    .respond = respond};
