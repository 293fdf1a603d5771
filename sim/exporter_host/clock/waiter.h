/* Finds the thread of an exporter that waits too long, and gets its stack. */
#ifndef SIM_EXPORTER_HOST_WAITER_H
#define SIM_EXPORTER_HOST_WAITER_H

#include "sim/exporter_host/clock/jumps.h"

#include <sys/types.h>

struct sim_waiter {
    struct sim_program_clock *clock; /* NULL = unknown, or without the clock hook */
    pid_t thread; /* that is blocked on the connection, or 0 */
    bool has_deadline; /* of that thread */
    bool has_keep_alive;
};

struct sim_waiter sim_waiter_of_call(const struct wg_exporter_ctx *ctx);
/* `client_port`: of the exporter's end of a connection to the proxy. */
struct sim_waiter sim_waiter_of_connection(const struct sim_jumps *jumps, uint16_t client_port);

struct sim_stack_summary {
    char text[216]; /* "at A < B < C", the innermost frame first */
};

/* Also prints the whole stack with the exporters' output. */
struct sim_stack_summary sim_waiter_stack(struct sim_plugin_port *port, struct sim_waiter waiter);
/* The same, and it is recorded; in a replay, it is the recorded one. Empty without a clock. */
struct sim_stack_summary sim_waiter_evidence(struct sim_plugin_port *port,
                                             struct sim_waiter waiter);

/* Ends the run, because clock jumps have shown that the call hangs. */
void sim_waiter_report_hang(const struct wg_exporter_ctx *caller);
/* Tells the watchdog where the call is, if it has asked. Jumps cannot show that a busy one hangs.
 */
void sim_waiter_serve_request(const struct wg_exporter_ctx *caller);
/* For native code in a call: where it is, and where its other threads are. The whole stacks are to
 * be freed, and may be NULL. `path` is that of the shared object or program. */
struct sim_stack_summary sim_waiter_native_stacks(struct sim_program_clock *clock, const char *path,
                                                  char **ret_stacks);

/* The most frequent frame of the exporter's own code. */
struct sim_recursion {
    struct sim_stack_summary frame;
    uint32_t depth;    /* its number of occurrences; 0 = the stack is unknown */
    bool is_truncated; /* the stack is too deep to be read in full */
};
struct sim_recursion sim_waiter_recursion(struct sim_plugin_port *port, struct sim_waiter waiter);

/* A line for each thread that is in the exporter's own code, and their whole stacks. Both are to be
 * freed, and NULL if there is no such thread, or the runtime cannot tell. */
char *sim_waiting_threads(struct sim_plugin_port *port, uint32_t exporter, char **ret_stacks);

#endif
