/* How a session's requests arrive: over HTTP, or from waggle/harness.h over a connected socket.
 *
 * On such a socket, a request is "METHOD URI BYTES\n" and a response "STATUS BYTES\n", each
 * followed by a body of that length. */
#ifndef SIM_LIVE_CHANNEL_H
#define SIM_LIVE_CHANNEL_H

#include "sim/os/http_door.h"

#include <stdio.h>

/* The status for a wrong argument or a condition that did not occur. Zeebe's API never has it. */
#define LIVE_REJECTED 422u

struct live_channel {
    struct http_door *door; /* NULL for a connected socket */
    int socket;
    bool is_open, is_local;
    struct http_request request;
    char method[8], uri[1024], body[HTTP_BODY_MAX + 1];
    char buffer[1024];
    size_t received, taken; /* bytes of the buffer */
};

struct sockaddr;

bool live_is_loopback(const struct sockaddr *address);
/* Takes over the socket, which listens or is connected. Returns NULL, or why it cannot. */
const char *live_channel_open(struct live_channel *channel, int socket);
/* NULL if none came in that time. If the client has left, the channel is closed. */
const struct http_request *live_channel_next(struct live_channel *channel, int32_t wait_ms);
void live_channel_answer(struct live_channel *channel, uint32_t status, const char *body);
/* Over HTTP, the text becomes the member `message` of a JSON object. */
void live_channel_say(struct live_channel *channel, uint32_t status, const char *text);
void live_channel_close(struct live_channel *channel);

#endif
