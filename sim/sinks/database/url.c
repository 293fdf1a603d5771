/* Parses and writes the URLs of databases (url.h). */
#include "sim/sinks/database/url.h"

#include "sim/base/percent.h"
#include "sim/sinks/database/private/recipes.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#define BAD_ESCAPE "`%` must be followed by two hexadecimal digits, other than 00"
#define RESERVED "write `/`, `?`, `#` and `@` in a user or a password as %2F, %3F, %23 and %40"
#define NO_TLS                                                                                     \
    "it asks for TLS, which the proxy cannot read; turn TLS off for tests, or use sink.proxy "     \
    "with your own commands"
#define ONLY_HOST_AND_PORT                                                                         \
    "name the server only as HOST:PORT after `//`; sockets, DNS seed lists and parameters such "   \
    "as `host`, `port`, `service` or `socketFactory` would lead around the proxy"

static bool decode(text_view encoded, char **target) {
    struct text out = {0};
    bool good = sim_percent_decode(&out, encoded, false);
    free(*target);
    *target = text_terminate(&out);
    return good;
}

static void find_server(text_view scheme, struct sim_db_url *url) {
    for (size_t i = 0; i < sim_db_server_count; i++) {
        const struct sim_db_server *server = &sim_db_servers[i];
        for (size_t k = 0; k < sizeof server->schemes / sizeof server->schemes[0]; k++) {
            const char *known = server->schemes[k];
            if (known != NULL && strlen(known) == scheme.len &&
                strncasecmp(known, scheme.ptr, scheme.len) == 0) {
                url->server = server;
                url->scheme = known;
            }
        }
    }
}

static const char *parse_address(text_view written, struct sim_db_url *url) {
    struct text address = {0};
    if (written.len > 0 && written.ptr[0] == '%') { /* the encoded path of a socket */
        return ONLY_HOST_AND_PORT;
    }
    text_put(&address, written);
    if (strchr(text_terminate(&address), ':') == NULL || address.ptr[address.len - 1] == ']') {
        text_format(&address, ":%u", url->server->default_port);
    }
    const char *problem = strchr(text_terminate(&address), ',') != NULL
                              ? "it must name a single server"
                              : sim_tcp_address_parse(address.ptr, &url->address);
    text_free(&address);
    return problem;
}

/* As for redis-cli and Lettuce, in redis://WORD@HOST. */
static bool has_password_first(const struct sim_db_url *url) {
    return strcmp(url->scheme, "redis") == 0;
}

/* The credentials of the query, which has been parsed, take precedence. */
static const char *parse_authority(text_view authority, struct sim_db_url *url) {
    const char *at = memrchr(authority.ptr, '@', authority.len);
    if (at != NULL) {
        text_view password = text_between(authority.ptr, at);
        bool has_user = !has_password_first(url) || url->password[0] != '\0' ||
                        memchr(password.ptr, ':', password.len) != NULL;
        text_view user = has_user ? text_cut(&password, ':') : TEXT_NONE;
        if ((url->user[0] == '\0' && !decode(user, &url->user)) ||
            (url->password[0] == '\0' && !decode(password, &url->password))) {
            return BAD_ESCAPE;
        }
        authority = text_between(at + 1, authority.ptr + authority.len);
    }
    return parse_address(authority, url);
}

/* Clients disagree on which of two names applies. */
static const char *set_database(text_view encoded, struct sim_db_url *url) {
    char *earlier = url->database;
    url->database = NULL;
    const char *problem = decode(encoded, &url->database) ? NULL : BAD_ESCAPE;
    if (problem == NULL && earlier[0] != '\0' && strcmp(earlier, url->database) != 0) {
        problem = "it names two databases; remove the parameter, such as `db` or `dbname`";
    }
    free(earlier);
    return problem;
}

static enum sim_db_meaning meaning_of(const struct sim_db_url *url, text_view parameter) {
    char *name = NULL, *value = NULL;
    decode(text_cut(&parameter, '='), &name);
    decode(parameter, &value);
    enum sim_db_meaning meaning = sim_db_meaning_of(url->server, name, value);
    free(name);
    free(value);
    return meaning;
}

/* For some clients, a semicolon starts another parameter. */
static const char *keep_parameter(text_view parameter, const struct sim_db_url *url,
                                  struct text *kept) {
    for (text_view rest = parameter; rest.len > 0;) {
        if (meaning_of(url, text_cut(&rest, ';')) != SIM_DB_HARMLESS) {
            return "separate its parameters with `&`, not with `;`";
        }
    }
    text_add(kept, kept->len > 0 && parameter.len > 0 ? "&" : "");
    text_put(kept, parameter);
    return NULL;
}

static const char *parse_parameter(text_view parameter, struct sim_db_url *url, struct text *kept) {
    text_view value = parameter;
    text_cut(&value, '=');
    switch (meaning_of(url, parameter)) {
    case SIM_DB_NAMES_USER:
        return decode(value, &url->user) ? NULL : BAD_ESCAPE;
    case SIM_DB_NAMES_PASSWORD:
        return decode(value, &url->password) ? NULL : BAD_ESCAPE;
    case SIM_DB_NAMES_DATABASE:
        return value.len > 0 ? set_database(value, url) : "the parameter for the database is empty";
    case SIM_DB_NAMES_SERVER:
        return ONLY_HOST_AND_PORT;
    case SIM_DB_DEMANDS_TLS:
        return NO_TLS;
    default:
        return keep_parameter(parameter, url, kept);
    }
}

static const char *parse_query(text_view rest, struct sim_db_url *url) {
    struct text kept = {0};
    const char *problem = NULL;
    while (rest.len > 0 && problem == NULL) {
        problem = parse_parameter(text_cut(&rest, '&'), url, &kept);
    }
    free(url->query);
    url->query = text_terminate(&kept);
    return problem;
}

static const char *parse_database(text_view path, struct sim_db_url *url) {
    if (path.len > 1) {
        return set_database((text_view){path.ptr + 1, path.len - 1}, url);
    }
    if (url->database[0] != '\0') {
        return NULL;
    }
    if (url->server->default_database == NULL) {
        return "the name of the database (for Kafka: of the topic) is missing after the host";
    }
    return set_database(text_of(url->server->default_database), url);
}

static const char *problem_of_scheme(const char *text) {
    static const char *const known[][2] = {{"rediss:", NO_TLS},
                                           {"mongodb+srv:", ONLY_HOST_AND_PORT},
                                           {"mysql+srv:", ONLY_HOST_AND_PORT},
                                           {"redis-socket:", ONLY_HOST_AND_PORT},
                                           {"unix:", ONLY_HOST_AND_PORT}};
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        if (strncasecmp(text, known[i][0], strlen(known[i][0])) == 0) {
            return known[i][1];
        }
    }
    return "it must start with postgresql://, redis://, mysql://, mariadb://, mongodb:// or "
           "kafka://, or be just sqlite, " SIM_RECIPE_NAMES;
}

const char *sim_db_url_parse(const char *text, struct sim_db_url *ret_url) {
    *ret_url = (struct sim_db_url){.user = sim_must_copy(""),
                                   .password = sim_must_copy(""),
                                   .database = sim_must_copy(""),
                                   .query = sim_must_copy("")};
    text += strncasecmp(text, "jdbc:", strlen("jdbc:")) == 0 ? strlen("jdbc:") : 0;
    const char *authority = strstr(text, "://");
    if (authority != NULL) {
        find_server(text_between(text, authority), ret_url);
    }
    if (authority == NULL || ret_url->server == NULL) {
        return problem_of_scheme(text);
    }
    authority += strlen("://");
    const char *path = authority + strcspn(authority, "/?"), *query = path + strcspn(path, "?");
    /* Otherwise a part of a password could be taken for the host, which messages show. */
    if (strchr(authority, '#') != NULL || strcspn(path, "@") < strcspn(path, "=")) {
        return RESERVED;
    }
    const char *problem = parse_query(text_of(query + (*query == '?')), ret_url);
    problem = problem != NULL ? problem : parse_authority(text_between(authority, path), ret_url);
    return problem != NULL ? problem : parse_database(text_between(path, query), ret_url);
}

char *sim_db_url_parameter(const struct sim_db_url *url, const char *name) {
    char *found = NULL, *value = NULL;
    for (text_view rest = text_of(url->query); rest.len > 0;) {
        text_view parameter = text_cut(&rest, '&');
        if (decode(text_cut(&parameter, '='), &found) && strcasecmp(found, name) == 0) {
            decode(parameter, &value);
        }
    }
    free(found);
    return value;
}

void sim_db_url_free(struct sim_db_url *url) {
    free(url->user);
    free(url->password);
    free(url->database);
    free(url->query);
}

static void put_encoded(struct text *out, const char *text, const char *also_plain) {
    for (; *text != '\0'; text++) {
        unsigned char byte = (unsigned char)*text;
        if (isalnum(byte) || strchr("-._~", byte) != NULL || strchr(also_plain, byte) != NULL) {
            text_put(out, (text_view){text, 1});
        } else {
            text_format(out, "%%%02X", byte);
        }
    }
}

static void put_location(const struct sim_db_url *url, const struct sim_tcp_address *address,
                         const char *database, struct text *out) {
    bool is_v6 = strpbrk(address->host, ":%") != NULL;
    text_format(out, "%s%s%s:%u/", is_v6 ? "[" : "", address->host, is_v6 ? "]" : "",
                address->port);
    put_encoded(out, database, ",");
    text_format(out, "%s%s", url->query[0] != '\0' ? "?" : "", url->query);
}

void sim_db_url_write(const struct sim_db_url *url, const struct sim_tcp_address *address,
                      const char *database, struct text *out) {
    text_format(out, "%s://", url->scheme);
    put_encoded(out, url->user, "");
    bool has_colon = url->password[0] != '\0' || (url->user[0] != '\0' && has_password_first(url));
    text_add(out, has_colon ? ":" : "");
    put_encoded(out, url->password, "");
    text_add(out, url->user[0] != '\0' || url->password[0] != '\0' ? "@" : "");
    put_location(url, address, database, out);
}

/* MariaDB's driver does not decode parameters. */
static void put_jdbc_value(const struct sim_db_url *url, const char *value, struct text *out) {
    if (strcmp(url->scheme, "mariadb") == 0) {
        text_add(out, value);
    } else {
        put_encoded(out, value, "");
    }
}

void sim_db_url_write_jdbc(const struct sim_db_url *url, const struct sim_tcp_address *address,
                           const char *database, struct text *out) {
    const char *const login[][2] = {{"user", url->user}, {"password", url->password}};
    char separator = url->query[0] != '\0' ? '&' : '?';
    const char *scheme = strcmp(url->scheme, "postgres") == 0 ? "postgresql" : url->scheme;
    text_format(out, "jdbc:%s://", scheme);
    put_location(url, address, database, out);
    for (size_t i = 0; i < sizeof login / sizeof login[0]; i++) {
        if (login[i][1][0] != '\0') {
            text_format(out, "%c%s=", separator, login[i][0]);
            put_jdbc_value(url, login[i][1], out);
            separator = '&';
        }
    }
    /* From version 4, MariaDB's driver requires TLS by default, which the URL does not. */
    if (strcmp(scheme, "mariadb") == 0 && strstr(url->query, "sslMode=") == NULL) {
        text_format(out, "%csslMode=disable", separator);
    }
}
