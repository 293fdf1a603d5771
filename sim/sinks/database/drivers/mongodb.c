/* The driver for MongoDB (driver.h), and its calls of libmongoc (mongodb.h).
 *
 * A name is claimed by a connection that has it as its application name. */
#include "sim/sinks/database/drivers/mongodb.h"

#include <mongoc/mongoc.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#define FUNCTIONS(X)                                                                               \
    X(bson_as_relaxed_extended_json)                                                               \
    X(bson_destroy)                                                                                \
    X(bson_free)                                                                                   \
    X(bson_get_data)                                                                               \
    X(bson_init_static)                                                                            \
    X(bson_new)                                                                                    \
    X(mongoc_client_command_with_opts)                                                             \
    X(mongoc_client_destroy)                                                                       \
    X(mongoc_client_new_from_uri)                                                                  \
    X(mongoc_client_session_append)                                                                \
    X(mongoc_client_session_destroy)                                                               \
    X(mongoc_client_start_session)                                                                 \
    X(mongoc_init)                                                                                 \
    X(mongoc_log_set_handler)                                                                      \
    X(mongoc_uri_destroy)                                                                          \
    X(mongoc_uri_new_with_error)                                                                   \
    X(mongoc_uri_set_appname)                                                                      \
    X(mongoc_uri_set_option_as_bool)                                                               \
    X(mongoc_uri_set_option_as_int32)
#if MONGOC_MAJOR_VERSION == 2
SIM_DB_LIBRARY(mongoc, FUNCTIONS, "libmongoc2.so.2", "libmongoc2-2");
#else
SIM_DB_LIBRARY(mongoc, FUNCTIONS, "libmongoc-1.0.so.0", "libmongoc-1.0-0");
#endif

struct sim_mongodb_client {
    mongoc_client_t *client;
    mongoc_client_session_t *session; /* a cursor belongs to the session that has opened it */
    bson_t *options;
    char application[SIM_DB_NAME_BYTES];
    bool sees_all_clients; /* false in a sharded cluster, which can have several routers */
};

struct link {
    const struct sim_db_url *url;
    struct sim_mongodb_client *client;
    struct text saved;
};

/* --- connections ------------------------------------------------------------------------------ */

static mongoc_uri_t *uri_of(const struct sim_db_url *url, const char *application) {
    struct text written = {0};
    sim_db_url_write(url, &url->address, url->database, &written);
    mongoc_uri_t *uri = mongoc.mongoc_uri_new_with_error(text_terminate(&written), NULL);
    text_free(&written);
    if (uri != NULL) {
        mongoc.mongoc_uri_set_appname(uri, application);
        mongoc.mongoc_uri_set_option_as_bool(uri, MONGOC_URI_DIRECTCONNECTION, true);
        mongoc.mongoc_uri_set_option_as_int32(uri, MONGOC_URI_CONNECTTIMEOUTMS,
                                              SIM_DB_TIMEOUT_S * 1000);
        mongoc.mongoc_uri_set_option_as_int32(uri, MONGOC_URI_SOCKETTIMEOUTMS,
                                              SIM_DB_TIMEOUT_S * 1000);
        mongoc.mongoc_uri_set_option_as_int32(uri, MONGOC_URI_SERVERSELECTIONTIMEOUTMS,
                                              SIM_DB_TIMEOUT_S * 1000);
    }
    return uri;
}

static bool ask(struct sim_mongodb_client *client, const char *database, struct text *command,
                struct text *result, struct text *error);

static bool is_primary(struct sim_mongodb_client *client, struct text *error) {
    struct text command = sim_mongodb_command("isMaster", NULL), result = {0};
    bool is_good = ask(client, "admin", &command, &result, error);
    text_view hello = text_all(&result);
    if (is_good && sim_bson_number(sim_bson_find(hello, "ismaster"), 0) == 0) {
        text_add(error, "it is not the primary of its replica set; name the primary in the URL");
        is_good = false;
    }
    client->sees_all_clients = !text_is(sim_bson_string(sim_bson_find(hello, "msg")), "isdbgrid") &&
                               !sim_bson_has(hello, "configsvr");
    text_free(&result);
    return is_good;
}

static bool start_session(struct sim_mongodb_client *client, struct text *error) {
    bson_error_t cause;
    client->session = mongoc.mongoc_client_start_session(client->client, NULL, &cause);
    if (client->session == NULL ||
        !mongoc.mongoc_client_session_append(client->session, client->options, &cause)) {
        text_add(error, cause.message);
        return false;
    }
    return is_primary(client, error);
}

static void close_client(struct sim_mongodb_client *client) {
    mongoc.mongoc_client_session_destroy(client->session);
    mongoc.mongoc_client_destroy(client->client);
    mongoc.bson_destroy(client->options);
    free(client);
}

static struct sim_mongodb_client *new_client(const struct sim_db_url *url,
                                             const char *application) {
    struct sim_mongodb_client *client = sim_must_zeros(sizeof *client);
    snprintf(client->application, sizeof client->application, "%s", application);
    mongoc.mongoc_init();
    mongoc.mongoc_log_set_handler(NULL, NULL);
    mongoc_uri_t *uri = uri_of(url, application);
    client->client = uri == NULL ? NULL : mongoc.mongoc_client_new_from_uri(uri);
    client->options = mongoc.bson_new();
    mongoc.mongoc_uri_destroy(uri);
    return client;
}

static struct sim_mongodb_client *open_client(const struct sim_db_url *url,
                                              const char *application, struct text *error) {
    struct sim_mongodb_client *client = new_client(url, application);
    if (client->client == NULL) { /* the library's message may quote the password */
        text_add(error, "libmongoc does not accept the URL; check its options");
    } else if (start_session(client, error)) {
        return client;
    }
    close_client(client);
    return NULL;
}

/* --- commands --------------------------------------------------------------------------------- */

static text_view nested(text_view document, const char *name) {
    return sim_bson_document(sim_bson_find(document, name));
}

static bool has_no_write_error(text_view result, struct text *error) {
    text_view found = sim_bson_document(sim_bson_first(nested(result, "writeErrors")));
    found = found.len > 0 ? found : nested(result, "writeConcernError");
    text_put(error, sim_bson_string(sim_bson_find(found, "errmsg")));
    return found.len == 0;
}

static text_view first_array(text_view document) {
    struct sim_bson_field field = {0};
    while (sim_bson_next(document, &field)) {
        if (field.type == SIM_BSON_ARRAY) {
            return sim_bson_document(field);
        }
    }
    return TEXT_NONE;
}

/* Starts the command that fetches the next batch, if there is one. */
static void take_batch(text_view result, struct text *documents, struct text *next) {
    text_view cursor = nested(result, "cursor"),
              batch = first_array(cursor.len > 0 ? cursor : result);
    text_view collection = sim_bson_string(sim_bson_find(cursor, "ns"));
    struct sim_bson_field id = sim_bson_find(cursor, "id");
    for (struct sim_bson_field item = {0}; sim_bson_next(batch, &item);) {
        text_put(documents, sim_bson_document(item));
    }
    if (sim_bson_number(id, 0) != 0) {
        text_cut(&collection, '.');
        sim_bson_begin(next);
        sim_bson_put_name(next, id.type, "getMore");
        text_put(next, id.value);
        sim_bson_put_string(next, "collection", collection);
    }
}

/* Ends, sends and frees `command`. The response replaces `result`. */
static bool ask(struct sim_mongodb_client *client, const char *database, struct text *command,
                struct text *result, struct text *error) {
    bson_t request, reply;
    bson_error_t cause;
    sim_bson_end(command, 0);
    mongoc.bson_init_static(&request, (const uint8_t *)command->ptr, command->len);
    bool is_good = mongoc.mongoc_client_command_with_opts(client->client, database, &request, NULL,
                                                          client->options, &reply, &cause);
    result->len = 0;
    text_put(result, (text_view){(const char *)mongoc.bson_get_data(&reply), reply.len});
    text_add(error, is_good ? "" : cause.message);
    mongoc.bson_destroy(&reply);
    text_free(command);
    return is_good && has_no_write_error(text_all(result), error);
}

bool sim_mongodb_run(struct sim_mongodb_client *client, const char *database, struct text *command,
                     struct text *documents, struct text *error) {
    struct text result = {0};
    bool is_good = true;
    while (is_good && command->len > 0) {
        is_good = ask(client, database, command, &result, error);
        if (is_good && documents != NULL) {
            take_batch(text_all(&result), documents, command);
        }
    }
    text_free(&result);
    return is_good;
}

/* A gateway may map names to other databases. The server puts the real one in a cursor's name. */
static bool arrives_in(struct sim_mongodb_client *client, const char *database,
                       struct text *error) {
    struct text command = sim_mongodb_command("listCollections", NULL), result = {0};
    sim_bson_put_bool(&command, "nameOnly", true);
    bool is_good = ask(client, database, &command, &result, error);
    text_view cursor = sim_bson_string(sim_bson_find(nested(text_all(&result), "cursor"), "ns"));
    text_view reached = text_cut(&cursor, '.');
    if (is_good && !text_is(reached, database)) {
        text_format(error, "requests for `%s` arrive in `%.*s`; name the server itself in the URL",
                    database, TEXT_ARG(reached));
        is_good = false;
    }
    text_free(&result);
    return is_good;
}

/* The library converts only documents, so the value is cut out of `{ "" : VALUE }`. */
void sim_mongodb_put_json(struct text *out, struct sim_bson_field field) {
    struct text wrapped = {0};
    bson_t document;
    sim_bson_begin(&wrapped);
    sim_bson_put_name(&wrapped, field.type, "");
    text_put(&wrapped, field.value);
    sim_bson_end(&wrapped, 0);
    mongoc.bson_init_static(&document, (const uint8_t *)wrapped.ptr, wrapped.len);
    char *json = mongoc.bson_as_relaxed_extended_json(&document, NULL);
    if (json == NULL) { /* it holds a string that is not UTF-8 */
        text_quoted(out, field.value);
    } else {
        text_add(out, strchr(json, ':') + strlen(": "));
        out->len -= strlen(" }");
    }
    mongoc.bson_free(json);
    text_free(&wrapped);
}

/* --- the driver ------------------------------------------------------------------------------- */

static void *connect_link(const struct sim_db_url *url, struct text *error) {
    struct sim_mongodb_client *client = open_client(url, "waggle", error);
    struct link *link = client == NULL ? NULL : sim_must_alloc(sizeof *link);
    if (link != NULL) {
        *link = (struct link){.url = url, .client = client};
    }
    return link;
}

static void disconnect_link(void *self) {
    struct link *link = self;
    close_client(link->client);
    text_free(&link->saved);
    free(link);
}

static bool read_all(void *self, const char *database, const struct sim_db_reader *reader,
                     struct text *error) {
    const struct link *link = self;
    return sim_mongodb_read(link->client, database, reader, error);
}

static bool may_share(void *self, struct text *error) {
    const struct link *link = self;
    return arrives_in(link->client, link->url->database, error);
}

static bool empty(void *self, const char *database, const struct sim_db_names *tables,
                  struct text *error) {
    const struct link *link = self;
    bool is_good = true;
    for (size_t i = 0; is_good && i < tables->count; i++) {
        struct text command = sim_mongodb_command("delete", tables->items[i]);
        size_t array = sim_bson_begin_field(&command, SIM_BSON_ARRAY, "deletes");
        size_t item = sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "0");
        sim_bson_end(&command, sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "q"));
        sim_bson_put_int32(&command, "limit", 0);
        sim_bson_end(&command, item);
        sim_bson_end(&command, array);
        is_good = sim_mongodb_run(link->client, database, &command, NULL, error);
    }
    return is_good;
}

/* A connection gets its application name when it opens, so the claim replaces the link's one. */
static bool claim(struct link *link, const char *name, struct text *error) {
    struct sim_mongodb_client *named = open_client(link->url, name, error);
    if (named != NULL) {
        close_client(link->client);
        link->client = named;
    }
    return named != NULL;
}

static bool drop(void *self, const char *name, struct text *error) {
    const struct link *link = self;
    if (!arrives_in(link->client, name, error)) {
        return false;
    }
    struct text command = sim_mongodb_command("dropDatabase", NULL);
    return sim_mongodb_run(link->client, name, &command, NULL, error);
}

/* Also if there is nothing to copy, a missing privilege should show before the exporter starts. */
static bool may_drop(struct link *link, const char *name, struct text *error) {
    struct text cause = {0};
    bool is_good = drop(link, name, &cause);
    if (strstr(text_terminate(&cause), "not authorized") != NULL) {
        text_add(error, "the user is not authorized to create databases, which needs the roles "
                        "readWriteAnyDatabase and dbAdminAnyDatabase. " SIM_DB_ASK_FOR_CONSENT);
    } else {
        text_put(error, text_all(&cause));
    }
    text_free(&cause);
    return is_good;
}

static bool create(void *self, const char *name, const struct sim_db_names *exported,
                   char ret_database[static SIM_DB_NAME_BYTES], struct text *error) {
    struct link *link = self;
    struct text image = {0};
    snprintf(ret_database, SIM_DB_NAME_BYTES, "%s", name);
    bool is_good =
        claim(link, name, error) && may_drop(link, name, error) &&
        sim_mongodb_capture(link->client, link->url->database, exported, &image, error) &&
        sim_mongodb_rebuild(link->client, name, &image, error);
    text_free(&image);
    return is_good;
}

static bool list(void *self, struct sim_db_names *names, struct text *error) {
    const struct link *link = self;
    struct text command = sim_mongodb_command("listDatabases", NULL), all = {0};
    sim_bson_put_bool(&command, "nameOnly", true);
    bool is_good = sim_mongodb_run(link->client, "admin", &command, &all, error);
    for (text_view each = TEXT_NONE; sim_mongodb_next_document(&all, &each);) {
        text_view name = sim_bson_string(sim_bson_find(each, "name"));
        if (name.len > 0) {
            sim_db_names_add(names, name.ptr);
        }
    }
    text_free(&all);
    return is_good;
}

/* Omits idle sessions: they outlive their connections, and every killed exporter leaves some. */
static struct text command_to_list_connections(const char *application) {
    struct text command = sim_mongodb_command("aggregate", NULL);
    size_t pipeline = sim_bson_begin_field(&command, SIM_BSON_ARRAY, "pipeline");

    size_t stage = sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "0");
    size_t options = sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "$currentOp");
    sim_bson_put_bool(&command, "allUsers", true);
    sim_bson_put_bool(&command, "idleConnections", true);
    sim_bson_put_bool(&command, "idleSessions", false);
    sim_bson_end(&command, options);
    sim_bson_end(&command, stage);

    stage = sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "1");
    size_t filter = sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "$match");
    sim_bson_put_string(&command, "appName", text_of(application));
    sim_bson_end(&command, filter);
    sim_bson_end(&command, stage);

    sim_bson_end(&command, pipeline);
    sim_bson_end(&command, sim_bson_begin_field(&command, SIM_BSON_DOCUMENT, "cursor"));
    return command;
}

static bool has_connection(struct sim_mongodb_client *client, const char *application,
                           bool if_unknown) {
    struct text command = command_to_list_connections(application), found = {0}, error = {0};
    bool is_known = sim_mongodb_run(client, "admin", &command, &found, &error);
    bool result = is_known ? found.len > 0 : if_unknown;
    text_free(&found);
    text_free(&error);
    return result;
}

/* A pooler hides the application names of its clients, and so also that of this link. */
static bool is_claimed(void *self, const char *name) {
    struct sim_mongodb_client *client = ((const struct link *)self)->client;
    return !client->sees_all_clients || has_connection(client, name, true) ||
           !has_connection(client, client->application, false);
}

static bool save(void *self, const char *database, struct text *error) {
    struct link *link = self;
    link->saved.len = 0;
    return sim_mongodb_capture(link->client, database, &(struct sim_db_names){0}, &link->saved,
                               error);
}

/* The server continues a bulk write whose connection is gone, which may collide with the copy. */
static bool restore(void *self, const char *database, struct text *error) {
    enum { ATTEMPTS = 8, BACK_OFF_MS = 250 };
    const struct link *link = self;
    size_t len = error->len;
    bool is_restored = false;
    for (int i = 0; i < ATTEMPTS && !is_restored; i++) {
        error->len = len;
        poll(NULL, 0, i * BACK_OFF_MS);
        if (!drop(self, database, error)) {
            return false;
        }
        is_restored = sim_mongodb_rebuild(link->client, database, &link->saved, error);
    }
    return is_restored;
}

/* --- a new private server --------------------------------------------------------------------- */

static bool start_replica_set(struct sim_mongodb_client *client, struct text *error) {
    enum { POLL_MS = 20 };
    struct text command = sim_mongodb_command("replSetInitiate", NULL);
    if (!sim_mongodb_run(client, "admin", &command, NULL, error)) {
        return false;
    }
    size_t before = error->len;
    for (int waited = 0; !is_primary(client, error); waited += POLL_MS) {
        if (waited > SIM_DB_TIMEOUT_S * 1000) {
            return false;
        }
        error->len = before;
        poll(NULL, 0, POLL_MS);
    }
    return true;
}

static bool create_user(struct sim_mongodb_client *client, const struct sim_db_url *url,
                        struct text *error) {
    struct text command = sim_mongodb_command("createUser", url->user);
    sim_bson_put_string(&command, "pwd", text_of(url->password));
    size_t roles = sim_bson_begin_field(&command, SIM_BSON_ARRAY, "roles");
    sim_bson_put_string(&command, "0", text_of("root"));
    sim_bson_end(&command, roles);
    return sim_mongodb_run(client, "admin", &command, NULL, error);
}

/* A server without users allows both steps on loopback. */
static bool initialise(const struct sim_db_url *url, struct text *error) {
    char none[] = "";
    struct sim_db_url anonymous = *url;
    anonymous.user = anonymous.password = anonymous.query = none;
    struct sim_mongodb_client *client = new_client(&anonymous, "waggle");
    bool is_good = start_replica_set(client, error) && create_user(client, url, error);
    close_client(client);
    return is_good;
}

const struct sim_db_driver sim_db_mongodb = {.library = &mongoc_library,
                                             .connect = connect_link,
                                             .disconnect = disconnect_link,
                                             .read = read_all,
                                             .empty = empty,
                                             .may_share = may_share,
                                             .initialise = initialise,
                                             .create = create,
                                             .drop = drop,
                                             .list = list,
                                             .is_claimed = is_claimed,
                                             .save = save,
                                             .restore = restore};
