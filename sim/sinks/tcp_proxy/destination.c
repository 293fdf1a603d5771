/* See destination.h. */
#include "sim/sinks/tcp_proxy/destination.h"

#include "sim/sinks/tcp_proxy/address.h"

#include <ctype.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>

/* What ends an address in a URL, a list, a command or JSON. */
#define DELIMITERS " \t\r\n\"'\\/@,;=?&#(){}<>|"

/* IPv6 has the port in the same place. */
uint16_t sim_destination_port(const struct sockaddr_storage *address) {
    bool has_port = address->ss_family == AF_INET || address->ss_family == AF_INET6;
    return has_port ? ntohs(((const struct sockaddr_in *)address)->sin_port) : 0;
}

/* IPv4 is mapped into IPv6, as Java does. */
static struct in6_addr host_of(const void *address) {
    const struct sockaddr_in *v4 = address;
    struct in6_addr host = {.s6_addr = {[10] = 0xff, [11] = 0xff}};
    if (v4->sin_family == AF_INET6) {
        return ((const struct sockaddr_in6 *)address)->sin6_addr;
    }
    memcpy(&host.s6_addr[12], &v4->sin_addr, sizeof v4->sin_addr);
    return host;
}

/* The address 0 leads to this machine too. */
static bool is_loopback(struct in6_addr host) {
    return IN6_IS_ADDR_LOOPBACK(&host) || IN6_IS_ADDR_UNSPECIFIED(&host) ||
           (IN6_IS_ADDR_V4MAPPED(&host) &&
            (host.s6_addr[12] == IN_LOOPBACKNET || host.s6_addr[12] == 0));
}

/* Another server may have the same port at 127.0.0.2. */
static bool is_localhost(struct in6_addr host) {
    uint32_t v4 = ntohl(host.s6_addr32[3]);
    return is_loopback(host) &&
           (!IN6_IS_ADDR_V4MAPPED(&host) || v4 == INADDR_LOOPBACK || v4 == INADDR_ANY);
}

bool sim_destination_is_localhost(const struct sockaddr_storage *address) {
    return sim_destination_port(address) != 0 && is_localhost(host_of(address));
}

bool sim_destination_is_loopback(const struct sockaddr_storage *address) {
    return sim_destination_port(address) != 0 && is_loopback(host_of(address));
}

void sim_destination_write(const struct sockaddr_storage *address,
                           char ret_text[static SIM_DESTINATION_BYTES]) {
    if (address->ss_family == AF_UNIX) {
        const struct sockaddr_un *local = (const struct sockaddr_un *)address;
        int is_abstract = local->sun_path[0] == '\0';
        snprintf(ret_text, SIM_DESTINATION_BYTES, "%s%.*s", is_abstract ? "@" : "",
                 (int)sizeof local->sun_path - is_abstract, local->sun_path + is_abstract);
        return;
    }
    char digits[INET6_ADDRSTRLEN] = "";
    const struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_addr = host_of(address)};
    getnameinfo((const struct sockaddr *)&v6, sizeof v6, digits, sizeof digits, NULL, 0,
                NI_NUMERICHOST);
    bool is_v4 = IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr);
    snprintf(ret_text, SIM_DESTINATION_BYTES, is_v4 ? "%s:%u" : "[%s]:%u",
             is_v4 ? strrchr(digits, ':') + 1 : digits, sim_destination_port(address));
}

static bool resolves_to(const char *name, struct in6_addr wanted) {
    struct addrinfo *list;
    bool is_found = false;
    if (getaddrinfo(name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &list) != 0) {
        return false;
    }
    for (const struct addrinfo *each = list; each != NULL; each = each->ai_next) {
        struct in6_addr host = host_of(each->ai_addr);
        is_found |=
            IN6_ARE_ADDR_EQUAL(&host, &wanted) || (is_localhost(host) && is_localhost(wanted));
    }
    freeaddrinfo(list);
    return is_found;
}

/* `usual_port` is that of the URL in which the word stands, or 0. */
static bool word_names(const char *word, size_t len, unsigned usual_port,
                       const struct sockaddr_storage *address) {
    struct sim_tcp_address named;
    char text[sizeof named.host + 16];
    if (len == 0 || len >= sizeof named.host) {
        return false;
    }
    snprintf(text, sizeof text, "%.*s", (int)len, word);
    if (usual_port != 0 && (strchr(text, ':') == NULL || text[len - 1] == ']')) {
        snprintf(text + len, sizeof text - len, ":%u", usual_port);
    }
    return sim_tcp_pattern_parse(text, &named) == NULL &&
           named.port == sim_destination_port(address) &&
           (strcmp(named.host, SIM_TCP_ANY_HOST) == 0 || resolves_to(named.host, host_of(address)));
}

/* 0 unless a URL with a known scheme begins here. */
static unsigned usual_port_after(const char *word) {
    static const struct {
        const char *scheme;
        unsigned port;
    } usual[] = {{"http", 80},       {"https", 443},   {"postgres", 5432}, {"postgresql", 5432},
                 {"mysql", 3306},    {"mariadb", 3306}, {"redis", 6379},    {"rediss", 6379},
                 {"mongodb", 27017}, {"amqp", 5672},   {"amqps", 5671},    {"nats", 4222}};
    word += strncasecmp(word, "jdbc:", strlen("jdbc:")) == 0 ? strlen("jdbc:") : 0;
    for (size_t i = 0; i < sizeof usual / sizeof usual[0]; i++) {
        size_t len = strlen(usual[i].scheme);
        if (strncasecmp(word, usual[i].scheme, len) == 0 && strncmp(word + len, "://", 3) == 0) {
            return usual[i].port;
        }
    }
    return 0;
}

static bool has_path(const char *text, const char *path) {
    for (const char *at = text; (at = strstr(at, path)) != NULL; at++) {
        char next = at[strlen(path)];
        if ((at == text || !isalnum((unsigned char)at[-1])) && next != '/' &&
            strchr(DELIMITERS ":", next) != NULL) {
            return true;
        }
    }
    return false;
}

/* libpq takes the folder of a socket, and adds the name itself. */
static bool has_socket(const char *text, char *path) {
    char *name = strstr(path, "/.s.PGSQL.");
    if (has_path(text, path)) {
        return true;
    }
    if (name == NULL || name == path) {
        return false;
    }
    name[1] = '\0';
    bool is_found = has_path(text, path);
    name[0] = '\0';
    return is_found || has_path(text, path);
}

/* As in "host": "db.example", --hostname db.example or PGHOST=db.example. */
static bool has_host_setting(const char *text, const struct sockaddr_storage *address) {
    for (const char *at = text; (at = strcasestr(at, "host")) != NULL;) {
        at += strlen("host");
        at += strncasecmp(at, "name", strlen("name")) == 0 ? strlen("name") : 0;
        size_t gap = strspn(at, "\":=, ");
        at += gap;
        size_t len = strcspn(at, DELIMITERS);
        if (gap > 0 && strspn(at, "0123456789") < len && /* not the port of localhost:8081 */
            word_names(at, len, sim_destination_port(address), address)) {
            return true;
        }
    }
    return false;
}

/* As in "port": 8081, --port 8081 or REGISTRY_PORT=8081. 0 stands for any port. */
static bool has_port_setting(const char *text, uint16_t port) {
    for (const char *at = text; (at = strcasestr(at, "port")) != NULL;) {
        at += strlen("port");
        at += strspn(at, "\":=, ");
        if (isdigit((unsigned char)*at) && (port == 0 || strtoul(at, NULL, 10) == port)) {
            return true;
        }
    }
    return false;
}

bool sim_destination_is_named(const struct sockaddr_storage *address, const char *text) {
    char path[SIM_DESTINATION_BYTES];
    if (address->ss_family == AF_UNIX) {
        sim_destination_write(address, path);
        return has_socket(text, path);
    }
    if (sim_destination_port(address) != 0 &&
        has_port_setting(text, sim_destination_port(address)) &&
        (sim_destination_is_localhost(address) || has_host_setting(text, address))) {
        return true;
    }
    for (unsigned usual_port = 0; *text != '\0';) {
        size_t len = strcspn(text, DELIMITERS);
        if (usual_port_after(text) != 0) {
            usual_port = usual_port_after(text);
            text += len + strlen("//");
            continue;
        }
        bool is_login = text[len] == '@';
        if (!is_login && word_names(text, len, usual_port, address)) {
            return true;
        }
        usual_port = is_login ? usual_port : 0;
        text += len + (text[len] != '\0');
    }
    return false;
}

bool sim_destination_any_is_named(const char *text) {
    bool is_found = has_port_setting(text, 0);
    for (bool is_in_url = false; *text != '\0' && !is_found;) {
        struct sim_tcp_address named;
        char word[sizeof named.host + 16];
        size_t len = strcspn(text, DELIMITERS);
        snprintf(word, sizeof word, "%.*s", (int)len, text);
        is_found = is_in_url ? len > 0 && *text != '$'
                             : sim_tcp_pattern_parse(word, &named) == nullptr;
        is_in_url = usual_port_after(text) != 0;
        text += len + (is_in_url ? strlen("//") : text[len] != '\0');
    }
    return is_found;
}
