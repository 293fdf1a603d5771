/* Parses and writes the URLs of databases (url.h). */
#include "sim/sinks/database/url.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#define BAD_ESCAPE "`%` must be followed by two hexadecimal digits, other than 00"
#define RESERVED "write `/`, `?`, `#` and `@` in a user or a password as %2F, %3F, %23 and %40"

static bool decode(text_view encoded, char **target) {
    struct text out = {0};
    bool good = true;
    for (size_t i = 0; i < encoded.len && good; i++) {
        char byte = encoded.ptr[i];
        if (byte == '%') {
            good = i + 2 < encoded.len && isxdigit((unsigned char)encoded.ptr[i + 1]) &&
                   isxdigit((unsigned char)encoded.ptr[i + 2]);
            if (good) {
                byte = (char)strtol((char[]){encoded.ptr[i + 1], encoded.ptr[i + 2], 0}, NULL, 16);
                good = byte != '\0';
            }
            i += 2;
        }
        text_put(&out, (text_view){&byte, 1});
    }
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

static const char *parse_authority(text_view authority, struct sim_db_url *url) {
    const char *at = memrchr(authority.ptr, '@', authority.len);
    if (at != NULL) {
        text_view password = text_between(authority.ptr, at);
        if (!decode(text_cut(&password, ':'), &url->user) || !decode(password, &url->password)) {
            return BAD_ESCAPE;
        }
        authority = text_between(at + 1, authority.ptr + authority.len);
    }
    return parse_address(authority, url);
}

/* JDBC has the credentials here. */
static const char *parse_query(text_view rest, struct sim_db_url *url) {
    struct text others = {0};
    bool good = true;
    while (rest.len > 0 && good) {
        text_view parameter = text_cut(&rest, '&'), value = parameter;
        text_view name = text_cut(&value, '=');
        if (text_is(name, "user") || text_is(name, "password")) {
            good = decode(value, text_is(name, "user") ? &url->user : &url->password);
        } else if (parameter.len > 0) {
            text_format(&others, "%s%.*s", others.len > 0 ? "&" : "", TEXT_ARG(parameter));
        }
    }
    free(url->query);
    url->query = text_terminate(&others);
    return good ? NULL : BAD_ESCAPE;
}

static const char *parse_database(text_view path, struct sim_db_url *url) {
    if (path.len > 1) {
        return decode((text_view){path.ptr + 1, path.len - 1}, &url->database) ? NULL : BAD_ESCAPE;
    }
    if (url->server->default_database == NULL) {
        return "the name of the database (for Kafka: of the topic) is missing after the host";
    }
    decode(text_of(url->server->default_database), &url->database);
    return NULL;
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
        return "it must start with postgresql://, redis://, mysql://, mariadb://, mongodb:// or "
               "kafka://";
    }
    authority += strlen("://");
    const char *path = authority + strcspn(authority, "/?"), *query = path + strcspn(path, "?");
    /* Otherwise a part of a password could be taken for the host, which messages show. */
    if (strchr(authority, '#') != NULL || strcspn(path, "@") < strcspn(path, "=")) {
        return RESERVED;
    }
    const char *problem = parse_authority(text_between(authority, path), ret_url);
    problem = problem != NULL ? problem : parse_database(text_between(path, query), ret_url);
    return problem != NULL ? problem : parse_query(text_of(query + (*query == '?')), ret_url);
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

void sim_db_url_write(const struct sim_db_url *url, const struct sim_tcp_address *address,
                      const char *database, struct text *out) {
    bool is_v6 = strpbrk(address->host, ":%") != NULL;
    text_format(out, "%s://", url->scheme);
    put_encoded(out, url->user, "");
    text_add(out, url->password[0] != '\0' ? ":" : "");
    put_encoded(out, url->password, "");
    text_add(out, url->user[0] != '\0' || url->password[0] != '\0' ? "@" : "");
    text_format(out, "%s%s%s:%u/", is_v6 ? "[" : "", address->host, is_v6 ? "]" : "",
                address->port);
    put_encoded(out, database, ",");
    text_format(out, "%s%s", url->query[0] != '\0' ? "?" : "", url->query);
}
