/* A small HTTP/1.1 server without threads. Requests wait in the order in which they came in whole;
 * one after the other is handed out and answered. */
#ifndef SIM_LIVE_HTTP_DOOR_H
#define SIM_LIVE_HTTP_DOOR_H

#include <stddef.h>
#include <stdint.h>

#define HTTP_BODY_MAX 8192u

struct http_request {
    char *method, *uri; /* as sent, with the query */
    char *body;         /* "" = none; a 0 byte ends it */
    size_t body_bytes;
    char *headers; /* lines of "Name: value", without those about the connection */
};

/* False: this program or this machine has no HTTP server, and *ret_why says what is missing. */
bool http_door_is_there(const char **ret_why);

/* Serves a socket that listens, and closes it in the end. NULL = it cannot be served. */
struct http_door *http_door_open(int socket);
/* The same on a free port of 127.0.0.1, for bodies of another size. NULL and errno. */
struct http_door *http_door_open_loopback(size_t body_max, uint16_t *ret_port);
/* The next request, for which it waits up to so many milliseconds; NULL = none came. Belongs to the
 * door, until it is answered. */
const struct http_request *http_door_next(struct http_door *door, int32_t wait_ms);
/* Answers the request that was handed out last; `status` 0 closes its connection without a word. */
void http_door_answer(struct http_door *door, uint32_t status, const char *body);
/* The same with any bytes, and with lines of "name: value". Content-Length also counts
 * `missing_bytes`; if there are any, the connection is closed after `body`. With `status` 0, only
 * `body` is sent, which must fit the socket's buffer, and the connection is closed. */
void http_door_answer_with(struct http_door *door, uint32_t status, const char *headers,
                           const char *body, size_t body_bytes, size_t missing_bytes);
/* Resets the connection of the request that was handed out last. */
void http_door_reset(struct http_door *door);
/* Whether the client of a request that was handed out has closed its connection. */
bool http_door_client_has_left(const struct http_request *request);
/* Withholds the response to the request that was handed out last, except for the bytes of `start`,
 * which must fit the socket's buffer. Its connection stays open. */
void http_door_withhold(struct http_door *door, const char *start, size_t start_bytes);
/* The client's port of the latest such request, or 0. */
uint16_t http_door_withheld_port(const struct http_door *door);
/* Whether the client of such a request has closed its connection. */
bool http_door_has_hangup(struct http_door *door);
/* Closes the connections of all such requests. */
void http_door_drop_withheld(struct http_door *door);

/* Whether new connections to a loopback port are refused from now on. */
void http_door_set_refusing(struct http_door *door, bool refuses);

/* For callers that wait themselves: a descriptor that is readable when there is something to
 * receive or send, and the function that does so without waiting. */
int http_door_descriptor(const struct http_door *door);
void http_door_transfer(struct http_door *door);

/* Refuses who still waits, and sends what is to be sent. */
void http_door_close(struct http_door *door);

#endif
