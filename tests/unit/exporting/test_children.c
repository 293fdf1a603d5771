/* Programs and sink commands leave no process and no descriptor behind. */
#define _GNU_SOURCE /* prlimit, closefrom */
#include "sim/exporter_host/isolation/program_pipe.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/exporter_host/sink_access/sink_command.h"

#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

enum { FIRST_FREE = 3, PIPE_ENDS = 6 };

/* Replaces the first call after the start of a program, and holds the simulator there. */
int prlimit(pid_t pid, enum __rlimit_resource resource, const struct rlimit *new_limit,
            struct rlimit *old_limit) {
    (void)pid;
    (void)resource;
    (void)new_limit;
    (void)old_limit;
    return pause();
}

static void a_background_process_ends_if_the_simulator_is_killed_at_the_start(void **state) {
    (void)state;
    const char *const argv[] = {"sh", "-c", "(echo; sleep 30; echo survived) >&2 & wait", NULL};
    int output[2];
    char byte;
    assert_int_equal(pipe(output), 0);
    pid_t simulator = fork();
    if (simulator == 0) {
        struct sim_child_options wrapper = {.program = "sh", .argv = argv, .err = output[1]};
        const struct sim_plugin_port_options run = {0};
        _exit(sim_program_pipe_start(&(struct sim_program_pipe){.run = &run}, wrapper));
    }
    assert_true(simulator > 0);
    close(output[1]);
    assert_int_equal(read(output[0], &byte, 1), 1);
    kill(simulator, SIGKILL);
    waitpid(simulator, NULL, 0);
    assert_int_equal(read(output[0], &byte, 1), 0);
    close(output[0]);
}

static void a_command_closes_its_pipes_if_it_cannot_open_all(void **state) {
    (void)state;
    const struct sim_sink_command command = {.command = "true", .run_id = "run"};
    struct rlimit usual;
    getrlimit(RLIMIT_NOFILE, &usual);
    closefrom(FIRST_FREE);
    for (int limit = FIRST_FREE; limit < FIRST_FREE + PIPE_ENDS; limit += 2) {
        struct text output = {0};
        char message[200];
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){(rlim_t)limit, usual.rlim_max});
        bool has_run = sim_sink_command_run(&command, &output, message, sizeof message);
        setrlimit(RLIMIT_NOFILE, &usual);
        text_free(&output);
        assert_false(has_run);
        assert_non_null(strstr(message, "cannot be started: Too many open files"));
        for (int fd = FIRST_FREE; fd < limit; fd++) {
            assert_int_equal(fcntl(fd, F_GETFD), -1);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_background_process_ends_if_the_simulator_is_killed_at_the_start),
        cmocka_unit_test(a_command_closes_its_pipes_if_it_cannot_open_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
