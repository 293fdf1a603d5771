/* A fork is seen by a handler, in the same call in every replay. */
#include "sim/exporter_host/plugin_guard.h"

#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

/* One process, one worker: a fork has no other context to look into. */
static struct {
    bool installed, in_call, forked, child;
} process;

/* Foreign code may fork to run a program, and the C library then calls these. */
static void on_fork(void) { process.forked = process.forked || process.in_call; }

static void on_child(void) {
    process.child = true;
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* it must not hold our pipes open behind our end */
}

static void __attribute__((noinline)) begin_watch(struct sim_plugin_guard *guard,
                                                  struct sim_own_work own) {
    if (!process.installed) {
        process.installed = pthread_atfork(on_fork, NULL, on_child) == 0;
    }
    process.in_call = true;
    sim_memory_watch_enter(&guard->memory, own);
}

void sim_plugin_guard_enter(struct sim_plugin_guard *guard, bool watch, struct sim_own_work own) {
    guard->watches = watch;
    if (watch) {
        begin_watch(guard, own);
    }
}

static bool __attribute__((noinline)) end_watch(struct sim_plugin_guard *guard,
                                                struct sim_black_box *box) {
    if (process.child) {
        _exit(0);
    }
    if (sim_memory_watch_leave(&guard->memory)) {
        box->memory_bytes = guard->memory.grown;
        _exit(1);
    }
    bool forked = process.forked;
    process.in_call = false;
    process.forked = false;
    return forked;
}

bool sim_plugin_guard_leave(struct sim_plugin_guard *guard, struct sim_black_box *box) {
    return guard->watches && end_watch(guard, box);
}
