/* See redis_scope.h. Only the listed commands pass. */
#include "sim/sinks/wire/redis_scope.h"

#include "sim/sinks/wire/redis_route.h"
#include "sim/sinks/wire/sql.h"

#include <ctype.h>
#include <sha1.h>
#include <stdlib.h>

enum { LONGEST_LIST = 100000 }; /* that a test run fills */

/* Scripts may use these too. */
static const char on_keys[] =
    "SET HSET XADD GET DEL APPEND DECR DECRBY DELEX GETDEL GETEX GETRANGE GETSET INCR INCRBY "
    "INCRBYFLOAT LCS MGET MSET MSETEX MSETNX PSETEX SETEX SETNX SETRANGE STRLEN SUBSTR BITCOUNT "
    "BITFIELD* BITOP BITPOS GETBIT SETBIT DBSIZE DUMP EXISTS EXPIRE* FLUSHDB KEYS OBJECT PERSIST "
    "PEXPIRE* PTTL RANDOMKEY RENAME RENAMENX RESTORE SCAN SORT SORT_RO TOUCH TTL TYPE UNLINK HDEL "
    "HEXISTS HEXPIRE* HGET* HINCRBY* HKEYS HLEN HMGET HMSET HPERSIST HPEXPIRE* HPTTL HRANDFIELD "
    "HSCAN HSETEX HSETNX HSTRLEN HTTL HVALS BLMOVE BLMPOP BLPOP BRPOP* LINDEX LINSERT LLEN LMOVE "
    "LMPOP LPOP LPOS LPUSH* LRANGE LREM LSET LTRIM RPOP* RPUSH* SADD SCARD SDIFF* SINTER* "
    "SISMEMBER SMEMBERS SMISMEMBER SMOVE SPOP SRANDMEMBER SREM SSCAN SUNION* BZMPOP BZPOP* ZADD "
    "ZCARD ZCOUNT ZDIFF* ZINCRBY ZINTER* ZLEXCOUNT ZMPOP ZMSCORE ZPOP* ZRANDMEMBER ZRANGE* ZRANK "
    "ZREM* ZREV* ZSCAN ZSCORE ZUNION* XACK* XAUTOCLAIM XCLAIM XDEL* XGROUP XINFO XLEN XPENDING "
    "XRANGE XREAD XREADGROUP XREVRANGE XSETID XTRIM GEO* PFADD PFCOUNT PFMERGE JSON.* TS.* BF.* "
    "CF.* CMS.* TOPK.* TDIGEST.* ECHO INFO PING TIME";
static const char on_connection[] =
    "MULTI EXEC DISCARD WATCH UNWATCH AUTH HELLO QUIT RESET WAIT WAITAOF COMMAND ROLE LASTSAVE "
    "READONLY READWRITE EVALSHA EVALSHA_RO SELECT FLUSHALL PUBLISH SPUBLISH PUBSUB "
    "*SUBSCRIBE";

static const struct {
    const char *name, *allowed;
} subcommands[] = {
    {"CLIENT", "SETNAME GETNAME SETINFO ID INFO LIST REPLY TRACKING* CACHING GETREDIR NO-EVICT "
               "NO-TOUCH CAPA MAINT_NOTIFICATIONS"},
    {"SCRIPT", "EXISTS"},
    {"CONFIG", "GET"},
    {"ACL", "WHOAMI"},
    {"MEMORY", "USAGE STATS"},
    {"FUNCTION MODULE", "LIST"},
    {"CLUSTER", "INFO NODES SLOTS SHARDS"},
    {"SENTINEL", "MASTERS"}};

static bool is(text_view word, const char *names) { return sim_sql_is_one_of(word, names); }

/* --- scripts ---------------------------------------------------------------------------------- */

static bool is_in_word(char byte) { return isalnum((unsigned char)byte) || byte == '_'; }

/* A word or another character. Comments and strings are read as code, so nothing hides in them. */
static text_view next_token(text_view *rest) {
    const char *at = rest->ptr, *end = rest->ptr + rest->len;
    while (at < end && (unsigned char)*at <= ' ') {
        at++;
    }
    const char *start = at;
    for (at += at < end; at < end && is_in_word(*start) && is_in_word(*at);) {
        at++;
    }
    *rest = text_between(at, end);
    return text_between(start, at);
}

static text_view third_token(text_view rest) {
    next_token(&rest);
    next_token(&rest);
    return next_token(&rest);
}

/* The literal first argument after `opening`; empty if there is none. */
static text_view called_command(text_view rest, const char *opening) {
    text_view quote = text_is(next_token(&rest), opening) ? next_token(&rest) : TEXT_NONE;
    if (!text_is(quote, "'") && !text_is(quote, "\"")) {
        return TEXT_NONE;
    }
    text_view name = text_cut(&rest, quote.ptr[0]);
    text_view after = rest.len > 0 ? next_token(&rest) : TEXT_NONE;
    return text_is(after, ",") || text_is(after, ")") ? name : TEXT_NONE;
}

static bool allows_call(struct sim_wire_session *session, text_view command) {
    if (is(command, "LTRIM")) {
        session->route->list_limit = LONGEST_LIST; /* its arguments are unknown */
    }
    if (command.len == 0) {
        sim_wire_refuse(session, "one of its scripts calls a command whose name is no literal in "
                                 "`redis.call(...)`, and so may reach other databases");
    } else if (!is(command, on_keys)) {
        sim_wire_refuse_command(session, command, text_of("in a script"));
    }
    return !session->is_closing;
}

static bool knows(const struct sim_wire_route *route, uint64_t digest) {
    for (size_t i = 0; i < route->script_count && i < SIM_WIRE_RECENT_SCRIPTS; i++) {
        if (route->scripts[i] == digest) {
            return true;
        }
    }
    return false;
}

/* The first 64 bits of its SHA-1, by which Redis names it. */
static uint64_t name_of_script(text_view script) {
    char digits[SHA1_DIGEST_STRING_LENGTH];
    SHA1Data((const uint8_t *)script.ptr, script.len, digits);
    digits[16] = '\0';
    return strtoull(digits, NULL, 16);
}

static bool allows_script(struct sim_wire_session *session, text_view script) {
    struct sim_wire_route *route = session->route;
    uint64_t digest = name_of_script(script);
    const char *protected_call = NULL; /* the word `call` in `pcall(redis.call, ...)` */
    for (text_view last = TEXT_NONE; script.len > 0;) {
        text_view token = next_token(&script);
        bool is_call = (text_is(last, ".") && is(token, "call pcall")) ||
                       (is(last, "redis server") && text_is(token, "["));
        if (text_is(last, "pcall") && text_is(token, "(")) {
            protected_call = third_token(script).ptr;
        }
        const char *opening = token.ptr == protected_call ? "," : "(";
        if (is_call && !allows_call(session, called_command(script, opening))) {
            return false;
        }
        last = token;
    }
    if (!knows(route, digest)) {
        route->scripts[route->script_count++ % SIM_WIRE_RECENT_SCRIPTS] = digest;
    }
    return true;
}

bool sim_redis_knows_script(const struct sim_wire_route *route, text_view digest) {
    char start[2 * sizeof(uint64_t) + 1] = "";
    if (digest.len < sizeof start) {
        return false;
    }
    memcpy(start, digest.ptr, sizeof start - 1);
    return knows(route, strtoull(start, NULL, 16));
}

/* --- commands --------------------------------------------------------------------------------- */

/* `options` follow the source key. */
static bool copies_locally(text_view options) {
    sim_redis_next_word(&options);
    return options.len == 0 || (is(sim_redis_next_word(&options), "REPLACE") && options.len == 0);
}

/* The range is `-N -1` or `0 N`. */
static void note_limit(struct sim_wire_route *route, text_view range) {
    for (int i = 0; i < 2; i++) {
        text_view word = sim_redis_next_word(&range);
        uint32_t size = 0;
        for (size_t k = 0; k < word.len && size <= LONGEST_LIST; k++) {
            size = isdigit((unsigned char)word.ptr[k]) ? 10 * size + (uint32_t)(word.ptr[k] - '0')
                                                       : size;
        }
        route->list_limit =
            size <= LONGEST_LIST && size > route->list_limit ? size : route->list_limit;
    }
}

bool sim_redis_allows(struct sim_wire_session *session, text_view name, text_view arguments) {
    text_view first = sim_redis_next_word(&arguments), shown = TEXT_NONE;
    if (is(name, "EVAL EVAL_RO")) {
        return allows_script(session, first);
    }
    if (is(name, "SCRIPT") && is(first, "LOAD")) {
        return allows_script(session, sim_redis_next_word(&arguments));
    }
    if (is(name, "LTRIM")) {
        note_limit(session->route, arguments);
    }
    bool good = is(name, on_keys) || is(name, on_connection) ||
                (is(name, "COPY") && copies_locally(arguments));
    for (size_t i = 0; !good && i < sizeof subcommands / sizeof subcommands[0]; i++) {
        if (is(name, subcommands[i].name)) {
            good = is(first, subcommands[i].allowed);
            shown = first;
        }
    }
    if (!good) {
        sim_wire_refuse_command(session, name, shown);
    }
    return good;
}
