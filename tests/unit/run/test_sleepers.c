/* A JVM's thread that waits for a lock of its compiler is at work, even if the compiler has no
 * processor. A child process stands for the JVM, and shares one processor with the observer. */
#include "sim/exporter_host/clock/sleepers.h"

#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static volatile bool compiles;
static int ready[2];

static void *await_lock(void *) {
    pthread_mutex_lock(&lock);
    return nullptr;
}

static void *hold_lock(void *) {
    pthread_t waiter;
    pthread_mutex_lock(&lock);
    pthread_create(&waiter, nullptr, await_lock, nullptr);
    prctl(PR_SET_NAME, "C1 CompilerThread0");
    close(ready[1]);
    while (compiles) {
    }
    pause();
    return nullptr;
}

static struct sim_program_clock start_process() {
    cpu_set_t one = {};
    CPU_SET((size_t)sched_getcpu(), &one);
    assert_int_equal(sched_setaffinity(0, sizeof one, &one), 0);
    assert_int_equal(pipe(ready), 0);
    struct sim_program_clock clock = {.kind = SIM_CLOCK_OF_PROGRAM, .pid = fork()};
    assert_true(clock.pid >= 0);
    if (clock.pid == 0) {
        pthread_t holder;
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        pthread_create(&holder, nullptr, hold_lock, nullptr);
        pthread_join(holder, nullptr);
    }
    close(ready[1]);
    assert_int_equal(read(ready[0], &(char){}, 1), 0);
    close(ready[0]);
    sim_sleepers_find_services(&clock);
    return clock;
}

static bool is_ever_seen_asleep(uint32_t observations) {
    struct sim_program_clock clock = start_process();
    bool is_asleep = false;
    for (uint32_t i = 0; i < observations && !is_asleep; i++) {
        usleep(1000);
        is_asleep = sim_sleepers_observe(&clock).left > 0;
    }
    kill(clock.pid, SIGKILL);
    waitpid(clock.pid, nullptr, 0);
    assert_int_equal(clock.service_count, 2);
    return is_asleep;
}

static void a_lock_of_a_working_compiler_is_no_sleep(void **) {
    compiles = true;
    assert_false(is_ever_seen_asleep(50));
}

static void a_lock_of_a_resting_compiler_is_a_sleep(void **) {
    compiles = false;
    assert_true(is_ever_seen_asleep(30000));
}

int main() {
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_lock_of_a_working_compiler_is_no_sleep),
                                       cmocka_unit_test(a_lock_of_a_resting_compiler_is_a_sleep)};
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
