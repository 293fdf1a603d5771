/* The table of servers (servers.h). */
#include "sim/sinks/database/servers.h"

#include "sim/sinks/database/driver.h"

extern const struct sim_db_driver sim_db_postgresql, sim_db_redis, sim_db_mysql;
extern const struct sim_db_driver sim_db_kafka, sim_db_mongodb;

/* CMakeLists.txt defines WITH_name as 0 or 1. */
#define DRIVER(name) (WITH_##name ? &sim_db_##name : NULL)

const struct sim_db_server sim_db_servers[] = {
    {"PostgreSQL", {"postgresql", "postgres"}, 5432, NULL, "libpq-dev", DRIVER(postgresql)},

    {"Redis", {"redis"}, 6379, "0", "libhiredis-dev", DRIVER(redis)},

    {"MySQL", {"mysql", "mariadb"}, 3306, NULL, "libmariadb-dev", DRIVER(mysql)},

    {"MongoDB", {"mongodb"}, 27017, NULL, "libmongoc-dev", DRIVER(mongodb)},

    {"Kafka", {"kafka"}, 9092, NULL, "librdkafka-dev", DRIVER(kafka)},
};
const size_t sim_db_server_count = sizeof sim_db_servers / sizeof sim_db_servers[0];

bool sim_db_server_load(const struct sim_db_server *server, struct text *error) {
    if (server->driver == NULL) {
        text_format(error, "this build does not support %s; install %s and build Waggle again",
                    server->name, server->headers);
        return false;
    }
    return sim_db_library_load(server->driver->library, error);
}
