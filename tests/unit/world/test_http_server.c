/* The HTTP server at an exporter's loopback port, as a client's socket sees it. */
#include "sim/os/http_door.h"

#include <netinet/in.h>
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define REQUEST "POST / HTTP/1.1\r\nHost: here\r\nContent-Length: 2\r\n\r\n{}"
#define TEXT_BYTES 400

static struct http_door *open_server(uint16_t *ret_port) {
    const char *why;
    if (!http_door_is_there(&why)) {
        skip();
    }
    struct http_door *server = http_door_open_loopback(HTTP_BODY_MAX, ret_port);
    assert_non_null(server);
    return server;
}

static int connect_to(uint16_t port) {
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int client = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(connect(client, (struct sockaddr *)&address, sizeof address), 0);
    return client;
}

static void send_request(int client) {
    assert_int_equal(write(client, REQUEST, strlen(REQUEST)), strlen(REQUEST));
}

static const struct http_request *await_request(struct http_door *server) {
    const struct http_request *request = NULL;
    while (request == NULL) {
        request = http_door_next(server, 10);
    }
    return request;
}

/* Until the server closes the connection. */
static void receive_all(int client, char text[TEXT_BYTES]) {
    ssize_t bytes = recv(client, text, TEXT_BYTES - 1, MSG_WAITALL);
    assert_true(bytes > 0);
    text[bytes] = '\0';
    close(client);
}

static void a_request_that_arrives_while_the_server_closes_is_rejected(void **state) {
    (void)state;
    uint16_t port;
    char text[TEXT_BYTES];
    struct http_door *server = open_server(&port);
    int late = connect_to(port), early = connect_to(port);
    send_request(early);
    await_request(server);
    send_request(late);
    http_door_close(server);
    receive_all(early, text);
    assert_non_null(strstr(text, " 503 "));
    close(late);
}

static void a_truncated_body_is_shorter_than_its_content_length(void **state) {
    (void)state;
    uint16_t port;
    char text[TEXT_BYTES];
    struct http_door *server = open_server(&port);
    for (size_t kept = 0; kept < 10; kept += 9) {
        int client = connect_to(port);
        send_request(client);
        await_request(server);
        http_door_answer_with(server, 200, "", "0123456789", kept, 10 - kept);
        assert_null(http_door_next(server, 0));
        receive_all(client, text);
        assert_non_null(strstr(text, "Content-Length: 10\r\n"));
        assert_int_equal(strlen(strstr(text, "\r\n\r\n") + 4), kept);
    }
    http_door_close(server);
}

static void a_client_that_hangs_up_is_noticed(void **state) {
    (void)state;
    uint16_t port;
    struct http_door *server = open_server(&port);
    int client = connect_to(port);
    send_request(client);
    const struct http_request *request = await_request(server);
    assert_false(http_door_client_has_left(request));
    close(client);
    while (!http_door_client_has_left(request)) {
        usleep(1000);
    }
    http_door_close(server);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_request_that_arrives_while_the_server_closes_is_rejected),
        cmocka_unit_test(a_truncated_body_is_shorter_than_its_content_length),
        cmocka_unit_test(a_client_that_hangs_up_is_noticed)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
