/* Which sockets count as leaked. */
#include "sim/exporter_host/isolation/resources.h"

#include <netinet/in.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

static int reset_connection(bool sends) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t len = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(bind(listener, (struct sockaddr *)&address, len), 0);
    assert_int_equal(listen(listener, 1), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &len), 0);
    assert_int_equal(connect(client, (struct sockaddr *)&address, len), 0);
    assert_int_equal(write(client, "x", sends), sends);
    close(listener);
    assert_int_equal(poll(&(struct pollfd){client, POLLIN, 0}, 1, -1), 1);
    return client;
}

static bool finds_leak(const char *program, bool sends) {
    struct sim_resources history = {0};
    int sockets[SIM_RESOURCE_SAMPLES];
    char what[100];
    bool is_found = false;
    prctl(PR_SET_NAME, program);
    for (size_t i = 0; i < SIM_RESOURCE_SAMPLES; i++) {
        sockets[i] = reset_connection(sends);
        is_found = sim_resources_sample(&history, 0, what, sizeof what);
    }
    for (size_t i = 0; i < SIM_RESOURCE_SAMPLES; i++) {
        close(sockets[i]);
    }
    sim_resources_done(&history);
    return is_found;
}

static void only_the_unused_sockets_of_a_jvm_are_excused(void **state) {
    (void)state;
    bool can_inspect = syscall(SYS_pidfd_getfd, syscall(SYS_pidfd_open, getpid(), 0), 1, 0) >= 0;
    assert_int_equal(finds_leak("java", false), !can_inspect);
    assert_true(finds_leak("java", true));
    assert_true(finds_leak("other", false));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_unused_sockets_of_a_jvm_are_excused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
