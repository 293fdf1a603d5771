/* The table of servers (servers.h). */
#include "sim/sinks/database/servers.h"

#include "sim/sinks/database/driver.h"

#include <ctype.h>
#include <fnmatch.h>

extern const struct sim_db_driver sim_db_postgresql, sim_db_redis, sim_db_mysql;
extern const struct sim_db_driver sim_db_kafka, sim_db_mongodb, sim_db_sqlite;

/* CMakeLists.txt defines WITH_name as 0 or 1. */
#define DRIVER(name) (WITH_##name ? &sim_db_##name : NULL)
#define OFF "false 0 no off disable disabled"
#define OPTIONAL OFF " allow prefer preferred"
#define DATABASE "db dbname database databasename pgdbname"

/* The harmless parameters only configure TLS in case it is used. */
const struct sim_db_server sim_db_servers[] = {
    {"PostgreSQL", {"postgresql", "postgres"}, 5432, NULL, "libpq-dev", DRIVER(postgresql), "PGSQL",
     .parameters = {
         {DATABASE, SIM_DB_NAMES_DATABASE, ""},
         {"pghost pgport servername portnumber service servicefile", SIM_DB_NAMES_SERVER, ""},
         {"sslcert sslkey sslpassword* sslcrl* sslsni sslcompression ssl*version sslfactory* "
          "sslhostnameverifier sslresponsetimeout", SIM_DB_HARMLESS, ""},
         {"sslnegotiation", SIM_DB_DEMANDS_TLS, "postgres"},
         {"gssencmode channelbinding", SIM_DB_DEMANDS_TLS, OPTIONAL}}},
    {"Redis", {"redis"}, 6379, "0", "libhiredis-dev", DRIVER(redis), "redis",
     .parameters = {{DATABASE, SIM_DB_NAMES_DATABASE, ""},
                    {"sentinel* mastername", SIM_DB_NAMES_SERVER, ""}}},
    {"MySQL", {"mysql", "mariadb"}, 3306, NULL, "libmariadb-dev", DRIVER(mysql), "mysql",
     .request_mib = {64, 16},
     .parameters = {
         {DATABASE, SIM_DB_NAMES_DATABASE, ""},
         {"localsocket pipe namedpipe* sharedmemory propertiestransform", SIM_DB_NAMES_SERVER, ""},
         {"readdefault* optionfiles dnssrv", SIM_DB_NAMES_SERVER, OFF},
         {"protocol", SIM_DB_NAMES_SERVER, "tcp"},
         {"ssldisabled tlsversion* tlsciphersuites", SIM_DB_HARMLESS, ""},
         {"verifyservercertificate", SIM_DB_DEMANDS_TLS, OFF}}},
    {"MongoDB", {"mongodb"}, 27017, NULL, "libmongoc-dev", DRIVER(mongodb), "mongodb",
     .request_mib = {16}, .has_heartbeats = true,
     .parameters = {{"srv* loadbalanced", SIM_DB_NAMES_SERVER, OFF}}},
    {"Kafka", {"kafka"}, 9092, NULL, "librdkafka-dev", DRIVER(kafka), "kafka", .request_mib = {1},
     .parameters = {{"bootstrapservers metadatabrokerlist", SIM_DB_NAMES_SERVER, ""},
                    {"securityprotocol", SIM_DB_DEMANDS_TLS, "plaintext saslplaintext"}}},
};
const size_t sim_db_server_count = sizeof sim_db_servers / sizeof sim_db_servers[0];

const struct sim_db_server sim_db_embedded[] = {
    {"SQLite", {"sqlite"}, .headers = "libsqlite3-dev", .driver = DRIVER(sqlite)},
};
const size_t sim_db_embedded_count = sizeof sim_db_embedded / sizeof sim_db_embedded[0];

const struct sim_db_server *sim_db_embedded_named(const char *name) {
    for (size_t i = 0; i < sim_db_embedded_count; i++) {
        if (strcmp(sim_db_embedded[i].schemes[0], name) == 0) {
            return &sim_db_embedded[i];
        }
    }
    return NULL;
}

static const struct sim_db_parameters common_parameters[] = {
    {"user username", SIM_DB_NAMES_USER, ""},
    {"password", SIM_DB_NAMES_PASSWORD, ""},
    {"host hostaddr hostname address addr port path socket unixsocket* socketpath socketfactory* "
     "cloudsqlinstance proxyhost socksproxyhost", SIM_DB_NAMES_SERVER, ""},
    {"ssl* *ssl tls* *tls", SIM_DB_DEMANDS_TLS, OPTIONAL},
    {"*", SIM_DB_HARMLESS, ""}};

/* Only letters and digits count, in any case: clients write sslMode, ssl-mode or ssl_mode. */
static bool matches(const char *patterns, const char *written) {
    struct text word = {0}, pattern = {0};
    bool found = false;
    for (; *written != '\0'; written++) {
        if (isalnum((unsigned char)*written)) {
            text_put(&word, (text_view){written, 1});
        }
    }
    for (text_view rest = text_of(patterns); rest.len > 0 && !found; pattern.len = 0) {
        text_put(&pattern, text_cut(&rest, ' '));
        found = fnmatch(text_terminate(&pattern), text_terminate(&word), FNM_CASEFOLD) == 0;
    }
    text_free(&word);
    text_free(&pattern);
    return found;
}

enum sim_db_meaning sim_db_meaning_of(const struct sim_db_server *server, const char *name,
                                      const char *value) {
    const struct sim_db_parameters *row = server->parameters;
    while (row->names == NULL || !matches(row->names, name)) {
        row = row->names == NULL ? common_parameters : row + 1;
    }
    return matches(row->harmless_values, value) ? SIM_DB_HARMLESS : row->meaning;
}

bool sim_db_server_load(const struct sim_db_server *server, struct text *error) {
    if (server->driver == NULL) {
        text_format(error, "this build does not support %s; install %s and build Waggle again",
                    server->name, server->headers);
        return false;
    }
    return sim_db_library_load(server->driver->library, error);
}
