/* The value of `sink.database`: [jdbc:]SCHEME://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE][?QUERY] */
#ifndef SIM_DATABASE_URL_H
#define SIM_DATABASE_URL_H

#include "sim/base/text.h"
#include "sim/sinks/database/servers.h"
#include "sim/sinks/tcp_proxy/address.h"

/* Strings are never NULL; a missing part is empty, or has the server's default. */
struct sim_db_url {
    const struct sim_db_server *server;
    const char *scheme; /* one of the server's */
    struct sim_tcp_address address;
    char *user, *password, *database; /* decoded; they may also come from the query */
    char *query;                      /* as written, without `?` and those three */
};

/* Returns NULL, or a clause that says what is wrong and quotes nothing of `text`. The caller frees
 * the URL in both cases. */
const char *sim_db_url_parse(const char *text, struct sim_db_url *ret_url);
void sim_db_url_free(struct sim_db_url *url);
/* The decoded value of the last parameter with that name, in any case, or NULL if there is none.
 * A `+` stays as it is. The caller frees the result. */
char *sim_db_url_parameter(const struct sim_db_url *url, const char *name);
/* Appends the URL, with its credentials and without `jdbc:`, for another address and database. */
void sim_db_url_write(const struct sim_db_url *url, const struct sim_tcp_address *address,
                      const char *database, struct text *out);
/* The same for a JDBC driver, which takes the credentials as parameters. */
void sim_db_url_write_jdbc(const struct sim_db_url *url, const struct sim_tcp_address *address,
                           const char *database, struct text *out);

#endif
