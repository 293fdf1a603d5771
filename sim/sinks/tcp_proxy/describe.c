/* See describe.h. */
#include "sim/sinks/tcp_proxy/describe.h"

#include <stdio.h>
#include <string.h>

enum { EXCERPT_MAX = 72, SHORTEST_TEXT = 3 };

static bool is_printable(uint8_t byte) { return byte >= ' ' && byte <= '~'; }

static bool is_tls(const uint8_t *bytes, size_t len) {
    return len >= 3 && bytes[0] >= 20 && bytes[0] <= 23 && bytes[1] == 3 && bytes[2] <= 4;
}

/* The client's packets of the handshake have odd numbers; the command 0x11 starts another one. */
static bool is_mysql_login(const uint8_t *bytes, size_t len, bool is_cut) {
    size_t packet_len = bytes[0] + 256u * bytes[1] + 4;
    bool is_handshake = bytes[3] == 0 ? bytes[4] == 0x11 : bytes[3] % 2 == 1;
    return is_handshake && bytes[2] == 0 && (packet_len == len || (is_cut && packet_len > len));
}

/* PostgreSQL's password and SASL messages, and MySQL's handshake. */
static bool is_login(const struct sim_tcp_operation *operation) {
    const uint8_t *bytes = operation->head;
    size_t len = operation->head_len;
    return len >= 5 && ((bytes[0] == 'p' && bytes[1] == 0 && bytes[2] == 0) ||
                        is_mysql_login(bytes, len, len == sizeof operation->head));
}

/* Joins the runs of printable characters with spaces; shorter ones are lengths and tags. */
static void extract_text(const uint8_t *bytes, size_t len, char text[static EXCERPT_MAX + 1]) {
    size_t used = 0;
    for (size_t at = 0; at < len && used + 1 < EXCERPT_MAX; at++) {
        size_t from = at;
        while (at < len && is_printable(bytes[at])) {
            at++;
        }
        if (at - from >= SHORTEST_TEXT) {
            used += (size_t)snprintf(text + used, EXCERPT_MAX + 1 - used, "%s%.*s",
                                     used == 0 ? "" : " ", (int)(at - from), bytes + from);
        }
    }
}

/* Credentials may be derived from a secret, or too short to be known as one. */
static void cut_at_credentials(char *text) {
    static const char *const signs[] = {"auth", "pass", "plain", "token", "secret", "sasl"};
    for (size_t i = 0; i < sizeof signs / sizeof signs[0]; i++) {
        char *found = strcasestr(text, signs[i]);
        if (found != NULL) {
            found[strlen(signs[i])] = '\0';
        }
    }
}

void sim_tcp_describe(const struct sim_tcp_operation *operation, char *text, size_t size) {
    char excerpt[EXCERPT_MAX + 1] = "", about[EXCERPT_MAX + 8] = "";
    bool is_request = operation->kind == SIM_TCP_REQUEST;
    if (operation->kind == SIM_TCP_CONNECT) {
        snprintf(text, size, "opening of connection %u", operation->connection);
        return;
    }
    if (operation->kind == SIM_TCP_DATABASE) {
        snprintf(text, size, "%s on connection %u", operation->database.name,
                 operation->connection);
        return;
    }
    extract_text(operation->head, operation->head_len, excerpt);
    cut_at_credentials(excerpt);
    if (is_tls(operation->head, operation->head_len)) {
        snprintf(about, sizeof about, " (TLS)");
    } else if (is_login(operation)) {
        snprintf(about, sizeof about, " (login)");
    } else if (excerpt[0] != '\0') {
        snprintf(about, sizeof about, "%s \"%s\"", is_request ? ":" : " to", excerpt);
    }
    snprintf(text, size, "%s of %zu bytes on connection %u%s", is_request ? "request" : "response",
             operation->bytes, operation->connection, about);
}
