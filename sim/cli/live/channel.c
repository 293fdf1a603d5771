/* See channel.h. */
#include "sim/cli/live/channel.h"

#include "reports/result_json.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <errno.h>
#include <jansson.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

bool live_is_loopback(const struct sockaddr *address) {
    const struct sockaddr_in *v4 = (const void *)address;
    const struct sockaddr_in6 *v6 = (const void *)address;
    return address->sa_family == AF_INET
               ? ntohl(v4->sin_addr.s_addr) >> 24 == IN_LOOPBACKNET
               : address->sa_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr);
}

const char *live_channel_open(struct live_channel *channel, int socket) {
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } address = {0};
    socklen_t size = sizeof address;
    const char *why = "cannot start the HTTP server";
    *channel = (struct live_channel){.socket = socket};
    if (getsockname(socket, &address.any, &size) != 0) {
        return "the session has no socket";
    }
    if (address.any.sa_family == AF_UNIX) {
        channel->is_open = channel->is_local = true;
        return NULL;
    }
    channel->is_local = live_is_loopback(&address.any);
    channel->door = http_door_is_there(&why) ? http_door_open(socket) : NULL;
    channel->is_open = channel->door != NULL;
    return channel->is_open ? NULL : why;
}

static bool receive(struct live_channel *channel, char *bytes, size_t size) {
    for (size_t done = 0; done < size;) {
        if (channel->taken < channel->received) {
            bytes[done++] = channel->buffer[channel->taken++];
            continue;
        }
        ssize_t n = read(channel->socket, channel->buffer, sizeof channel->buffer);
        if (n == 0 || (n < 0 && errno != EINTR)) {
            return false;
        }
        channel->taken = 0;
        channel->received = n > 0 ? (size_t)n : 0;
    }
    return true;
}

static bool receive_word(struct live_channel *channel, char end, char *word, size_t size) {
    for (size_t i = 0; i < size && receive(channel, &word[i], 1); i++) {
        if (word[i] == end) {
            word[i] = '\0';
            return true;
        }
    }
    return false;
}

static bool receive_request(struct live_channel *channel) {
    char length[24];
    uint64_t bytes = 0;
    if (!receive_word(channel, ' ', channel->method, sizeof channel->method) ||
        !receive_word(channel, ' ', channel->uri, sizeof channel->uri) ||
        !receive_word(channel, '\n', length, sizeof length) ||
        !cli_parse_u64(length, HTTP_BODY_MAX, &bytes) || !receive(channel, channel->body, bytes)) {
        return false;
    }
    channel->body[bytes] = '\0';
    channel->request = (struct http_request){
        .method = channel->method, .uri = channel->uri, .body = channel->body, .body_bytes = bytes};
    return true;
}

const struct http_request *live_channel_next(struct live_channel *channel, int32_t wait_ms) {
    if (channel->door != NULL) {
        return http_door_next(channel->door, wait_ms);
    }
    if (channel->taken == channel->received &&
        poll(&(struct pollfd){.fd = channel->socket, .events = POLLIN}, 1, wait_ms) <= 0) {
        return NULL;
    }
    if (!receive_request(channel)) {
        live_channel_close(channel);
        return NULL;
    }
    return &channel->request;
}

void live_channel_answer(struct live_channel *channel, uint32_t status, const char *body) {
    if (channel->door != NULL) {
        http_door_answer(channel->door, status, body);
        return;
    }
    struct text all = {0};
    text_format(&all, "%u %zu\n%s", status, strlen(body), body);
    for (size_t done = 0; channel->is_open && done < all.len;) {
        ssize_t n = send(channel->socket, all.ptr + done, all.len - done, MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR) {
            live_channel_close(channel);
        }
        done += n > 0 ? (size_t)n : 0;
    }
    text_free(&all);
}

void live_channel_say(struct live_channel *channel, uint32_t status, const char *text) {
    json_t *object = sim_must(json_pack("{s:o}", "message", wg_json_text(text)));
    char *json = sim_must(json_dumps(object, JSON_COMPACT));
    live_channel_answer(channel, status, channel->door != NULL ? json : text);
    free(json);
    json_decref(object);
}

void live_channel_close(struct live_channel *channel) {
    if (channel->door != NULL) {
        http_door_close(channel->door);
    } else if (channel->is_open) {
        close(channel->socket);
    }
    channel->door = NULL;
    channel->is_open = false;
}
