/* See mongodb_route.h. Only the commands that are listed here pass. */
#include "sim/sinks/wire/mongodb_route.h"

struct route {
    struct sim_wire_session *session;
    text_view database, original;
    text_view command;
};

static bool is_login(text_view command) {
    return SIM_BSON_IS_AMONG(command, "saslStart", "saslContinue", "authenticate", "logout");
}

/* These only read the server's status, or concern the client's own sessions. */
static bool ignores_database(text_view command) {
    return SIM_BSON_IS_AMONG(command, "hello", "isMaster", "ismaster", "ping", "buildInfo",
                             "buildinfo", "serverStatus", "connectionStatus", "getParameter",
                             "hostInfo", "whatsmyuri", "listCommands", "getLastError",
                             "getlasterror", "replSetGetStatus", "getDefaultRWConcern",
                             "listDatabases", "startSession", "refreshSessions", "endSessions",
                             "commitTransaction", "abortTransaction");
}

static bool may_use_admin(text_view command) {
    return ignores_database(command) ||
           SIM_BSON_IS_AMONG(command, "bulkWrite", "getMore", "killCursors", "renameCollection");
}

static bool stays_in_database(text_view command) {
    return SIM_BSON_IS_AMONG(command, "insert", "update", "delete", "findAndModify",
                             "findandmodify", "find", "aggregate", "count", "distinct", "mapReduce",
                             "mapreduce", "explain", "create", "createIndexes", "collMod", "drop",
                             "dropIndexes", "deleteIndexes", "dropDatabase", "convertToCapped",
                             "listCollections", "listIndexes", "collStats", "collstats", "dbStats",
                             "dbstats", "dbHash", "validate", "filemd5", "createSearchIndexes",
                             "updateSearchIndex", "dropSearchIndex");
}

/* The field's value is DATABASE or DATABASE.REST. With `only`, other databases are kept. */
static bool put_moved(struct text *out, struct sim_bson_field field, text_view only, text_view to) {
    text_view value = sim_bson_string(field), rest = value, from = text_cut(&rest, '.');
    if (field.type != SIM_BSON_STRING || (only.len > 0 && !text_equal(from, only))) {
        return false;
    }
    struct text moved = {0};
    text_put(&moved, to);
    text_put(&moved, (text_view){value.ptr + from.len, value.len - from.len});
    sim_bson_put_string(out, field.name.ptr, text_all(&moved));
    text_free(&moved);
    return true;
}

static bool put_routed(struct text *out, struct sim_bson_field field, const struct route *route) {
    text_view rest = sim_bson_string(field), name = text_cut(&rest, '.');
    if (name.len > 0 && !ignores_database(route->command)) {
        sim_wire_names_database(route->session, name);
    }
    return put_moved(out, field, TEXT_NONE, route->database);
}

static bool edit_names(struct text *out, struct sim_bson_field field, const void *context) {
    return SIM_BSON_IS_AMONG(field.name, "db", "ns") && put_routed(out, field, context);
}

static bool edit_target(struct text *out, struct sim_bson_field field, const void *context) {
    return text_is(field.name, "into") ? sim_bson_put_edited_field(out, field, edit_names, context)
                                       : edit_names(out, field, context);
}

/* A stage of a pipeline, or a collection of bulkWrite. */
static bool edit_item(struct text *out, struct sim_bson_field field, const void *context) {
    return SIM_BSON_IS_AMONG(field.name, "$out", "$merge")
               ? sim_bson_put_edited_field(out, field, edit_target, context)
               : edit_names(out, field, context);
}

static void put_item(struct text *out, text_view item, const void *context) {
    sim_bson_put_edited(out, item, edit_item, context);
}

static bool edit_login(struct text *out, struct sim_bson_field field, const void *context) {
    const struct route *route = context;
    return SIM_BSON_IS_AMONG(field.name, "$db", "db", "saslSupportedMechs") &&
           put_moved(out, field, route->database, route->original);
}

static bool edit_command(struct text *out, struct sim_bson_field field, const void *context) {
    const struct route *route = context;
    if (is_login(route->command) || text_is(field.name, "saslSupportedMechs")) {
        return edit_login(out, field, route);
    }
    if (text_is(field.name, "speculativeAuthenticate")) {
        return sim_bson_put_edited_field(out, field, edit_login, route);
    }
    if (text_is(field.name, "out")) { /* of mapReduce */
        return sim_bson_put_edited_field(out, field, edit_names, route);
    }
    bool stays = text_is(sim_bson_string(field), "admin") && may_use_admin(route->command);
    bool moves = text_is(field.name, "$db")
                     ? !stays
                     : text_is(route->command, "renameCollection") &&
                           SIM_BSON_IS_AMONG(field.name, "renameCollection", "to");
    return moves && put_routed(out, field, route);
}

void sim_mongodb_route(struct sim_wire_session *session,
                       const struct sim_mongodb_message *request) {
    struct route route = {session, text_of(session->route->database),
                          text_of(session->route->original), sim_bson_first(request->body).name};
    if (!request->is_legacy && !stays_in_database(route.command) && !is_login(route.command) &&
        !may_use_admin(route.command)) {
        sim_wire_refuse_command(session, route.command, TEXT_NONE);
        return;
    }
    struct text *out = &session->to_server;
    size_t start = out->len;
    const char *items = text_is(route.command, "bulkWrite") ? "nsInfo" : "pipeline";
    struct text edited = {0};
    sim_mongodb_put_edited(&edited, request, edit_command, &route);
    struct sim_mongodb_message next = sim_mongodb_parse(text_all(&edited));
    sim_mongodb_put_edited_item(out, &next, items, SIM_MONGODB_EVERY_ITEM, put_item, &route);
    out->len = session->is_closing ? start : out->len; /* it has named a second database */
    text_free(&edited);
}
