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
            IN6_ARE_ADDR_EQUAL(&host, &wanted) || (is_loopback(host) && is_loopback(wanted));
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

static unsigned usual_port_after(const char *word) {
    return strncasecmp(word, "http://", strlen("http://")) == 0     ? 80
           : strncasecmp(word, "https://", strlen("https://")) == 0 ? 443
                                                                    : 0;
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

/* As in "port": 8081, --port 8081 or REGISTRY_PORT=8081. */
static bool has_port_setting(const char *text, uint16_t port) {
    for (const char *at = text; (at = strcasestr(at, "port")) != NULL;) {
        at += strlen("port");
        at += strspn(at, "\":=, ");
        if (isdigit((unsigned char)*at) && strtoul(at, NULL, 10) == port) {
            return true;
        }
    }
    return false;
}

bool sim_destination_is_named(const struct sockaddr_storage *address, const char *text) {
    char path[SIM_DESTINATION_BYTES];
    if (address->ss_family == AF_UNIX) {
        sim_destination_write(address, path);
        return has_path(text, path);
    }
    if (sim_destination_is_loopback(address) &&
        has_port_setting(text, sim_destination_port(address))) {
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
