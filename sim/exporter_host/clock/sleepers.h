/* What the threads of an exporter's process are waiting for. */
#ifndef SIM_EXPORTER_HOST_SLEEPERS_H
#define SIM_EXPORTER_HOST_SLEEPERS_H

#include "sim/exporter_host/clock/program_clock.h"

struct sim_sleepers {
    /* Nanoseconds until the first thread wakes by itself, or WG_CLOCK_NEVER. Not positive if a
     * thread is busy, has a child process, or is in a wait that a jump would overtake. */
    int64_t left;
    int64_t used;    /* processor time; only differences mean something */
    bool is_running; /* a thread runs, waits only for a processor, or has a wake-up to take */
    bool is_busy;    /* or it waits for a disk or its tracer, or is about to wake */
    bool polls;      /* a thread may be waiting for a socket */
    bool has_child;
    bool is_unknown; /* a thread is blocked in `call`, a system call whose end is not known */
    long call;
};

/* With shared objects, it does not allocate, and may be called on any thread. */
struct sim_sleepers sim_sleepers_observe(const struct sim_program_clock *clock);
/* Whether a thread has yet to take the signal of the last move. */
bool sim_sleepers_are_waking(const struct sim_program_clock *clock);
/* The thread that waits for that descriptor alone, and not just briefly; or 0. */
pid_t sim_sleepers_blocked_on(const struct sim_program_clock *clock, int fd, bool *ret_is_timed);
bool sim_sleepers_may_have_child(pid_t pid, pid_t thread);

/* Once a JVM has responded: notes the threads that never work for an exporter, which are most of
 * them. They are not observed or listed from then on. */
void sim_sleepers_find_services(struct sim_program_clock *clock);

/* The oldest first. With shared objects, these are only the threads that the hook follows. */
struct sim_threads {
    pid_t ids[WG_CLOCK_THREADS];
    uint32_t count;
    bool is_complete;
};
void sim_sleepers_list(const struct sim_program_clock *clock, struct sim_threads *ret_threads);

#endif
