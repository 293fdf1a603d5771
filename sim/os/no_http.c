/* In place of http_door.c where libmicrohttpd's header was missing. */
#include "sim/os/http_door.h"

#include <stddef.h>

bool http_door_is_there(const char **ret_why) {
    *ret_why =
        "this waggle was built without an HTTP server; build it again where libmicrohttpd is "
        "installed (Debian: libmicrohttpd-dev)";
    return false;
}

struct http_door *http_door_open(int socket) {
    (void)socket;
    return NULL;
}

const struct http_request *http_door_next(struct http_door *door, int32_t wait_ms) {
    (void)door;
    (void)wait_ms;
    return NULL;
}

void http_door_answer(struct http_door *door, uint32_t status, const char *body) {
    (void)door;
    (void)status;
    (void)body;
}

struct http_door *http_door_open_loopback(size_t body_max, uint16_t *ret_port) {
    (void)body_max;
    *ret_port = 0;
    return NULL;
}

void http_door_answer_with(struct http_door *door, uint32_t status, const char *headers,
                           const char *body, size_t body_bytes, size_t missing_bytes) {
    (void)headers;
    (void)missing_bytes;
    (void)body_bytes;
    http_door_answer(door, status, body);
}

bool http_door_client_has_left(const struct http_request *request) {
    (void)request;
    return false;
}

void http_door_withhold(struct http_door *door) { (void)door; }

bool http_door_has_hangup(struct http_door *door) {
    (void)door;
    return false;
}

void http_door_drop_withheld(struct http_door *door) { (void)door; }

int http_door_descriptor(const struct http_door *door) {
    (void)door;
    return -1;
}

void http_door_transfer(struct http_door *door) { (void)door; }

void http_door_close(struct http_door *door) { (void)door; }
