/* Who has taken the memory, by the heap and by asking the kernel each time. Nothing is touched. */
#include "sim/exporter_host/memory_watch.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#define MIB ((size_t)1 << 20)
#define SPACE (1024 * MIB) /* the watch's limit is 768 MiB */
#define CALLS 200
#define AFTER_A_WHILE 50 /* that call comes long after the one before */
#define NEVER 0
#define WRONG_WAY 255

typedef void deed(int call);

static void *volatile kept;
static struct sim_own_work own;

static void map(size_t bytes) {
    kept = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

static void nothing(int call) { (void)call; }
static void leak(int call) { kept = call > 2 && call <= 11 ? malloc(100 * MIB) : NULL; }
static void take_at_once(int call) { kept = call == 37 ? malloc(900 * MIB) : NULL; }
static void take_some(int call) { kept = call == 37 ? malloc(300 * MIB) : NULL; }
static void take_most(int call) { kept = call == 38 ? malloc(600 * MIB) : NULL; }
static void take_late(int call) { kept = call == AFTER_A_WHILE ? malloc(900 * MIB) : NULL; }
static void map_slowly(int call) { map(call <= 30 ? 30 * MIB : 1); }
static void map_at_once(int call) { map(call == 37 ? 900 * MIB : 1); }

static void take_for_pool(int call) {
    take_at_once(call);
    own.pool_bytes += kept != NULL ? 900 * MIB : 0;
}

static void fill_heap(int call) {
    for (int i = 0; call == 37 && i < 900 * 16; i++) {
        kept = malloc(MIB / 16);
    }
}

static void borrow(int call) {
    void *block = kept = malloc(900 * MIB);
    kept = malloc((size_t)call);
    free(block);
}

static void buffer_and_flush(int call) {
    static void *volatile buffer;
    free(buffer);
    buffer = call % 2 == 1 ? malloc(50 * MIB) : NULL;
}

static void buffer_small_blocks(int call) {
    static void *volatile blocks[50 * 16];
    for (size_t i = 0; i < sizeof blocks / sizeof blocks[0]; i++) {
        free(blocks[i]);
        blocks[i] = call % 2 == 1 ? malloc(MIB / 16) : NULL;
    }
}

static void take_nearly_all(int call) { kept = call == 100 ? malloc(800 * MIB) : NULL; }

static int watch_calls(bool always_asks, deed *host, deed *plugin) {
    struct sim_memory_watch watch = {.always_asks = always_asks};
    setrlimit(RLIMIT_AS, &(struct rlimit){SPACE, SPACE});
    for (int call = 1; call <= CALLS; call++) {
        host(call);
        own.events += call == AFTER_A_WHILE ? 1000 : 3;
        sim_memory_watch_enter(&watch, own);
        if (call == 2 && watch.reckoned == always_asks) {
            return WRONG_WAY;
        }
        plugin(call);
        if (sim_memory_watch_leave(&watch)) {
            return call;
        }
    }
    return NEVER;
}

/* The call in which the plugin is blamed, in a process of its own. */
static int blamed_in(bool always_asks, deed *host, deed *plugin) {
    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        _exit(watch_calls(always_asks, host, plugin));
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    return WEXITSTATUS(status);
}

static void expect_both_ways(deed *host, deed *plugin, int call) {
    assert_int_equal(blamed_in(true, host, plugin), call);
    assert_int_equal(blamed_in(false, host, plugin), call);
}

static void test_a_plugin_is_blamed_in_the_call_that_passes_the_limit(void **state) {
    (void)state;
    expect_both_ways(nothing, leak, 10);
    expect_both_ways(nothing, take_at_once, 37);
    expect_both_ways(take_some, take_most, 38);
    expect_both_ways(nothing, map_slowly, 26);
    expect_both_ways(nothing, map_at_once, 37);
    expect_both_ways(nothing, fill_heap, 37);
}

static void test_no_plugin_is_blamed_for_our_memory_or_for_what_it_gave_back(void **state) {
    (void)state;
    expect_both_ways(leak, nothing, NEVER);
    expect_both_ways(take_for_pool, nothing, NEVER);
    expect_both_ways(take_late, nothing, NEVER);
    expect_both_ways(fill_heap, nothing, NEVER);
    expect_both_ways(map_slowly, nothing, NEVER);
    expect_both_ways(take_most, take_some, NEVER);
    expect_both_ways(nothing, borrow, NEVER);
    expect_both_ways(take_nearly_all, buffer_and_flush, NEVER);
    expect_both_ways(take_late, buffer_small_blocks, NEVER);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_plugin_is_blamed_in_the_call_that_passes_the_limit),
        cmocka_unit_test(test_no_plugin_is_blamed_for_our_memory_or_for_what_it_gave_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
