/* Keeps the threads of native code in step with virtual time (docs/reference/native-code.md).
 *
 * Virtual minutes pass in real milliseconds. So while an exporter owes acknowledgements, some calls
 * wait until its threads sleep, and move their clocks by the virtual time that has passed. */
#ifndef SIM_EXPORTER_HOST_NATIVE_THREADS_H
#define SIM_EXPORTER_HOST_NATIVE_THREADS_H

#include "sim/exporter_host/clock/sleepers.h"
#include "waggle/exporter.h"

struct sim_plugin_port;

/* At the start of each call of another process, which `clock` belongs to; it may be NULL. What the
 * threads do to their sink meanwhile is a part of the call. */
void sim_threads_catch_up(struct wg_exporter_ctx *ctx, struct sim_program_clock *clock);
/* The same for a shared object in this process. */
void sim_threads_before_own_call(struct wg_exporter_ctx *ctx);

/* Between calls: serves the transfers and file operations of all threads until they sleep. */
struct sim_sleepers sim_threads_let_work(struct sim_plugin_port *port);

/* These are about all processes of a run. */
bool sim_threads_have_native(const struct sim_plugin_port *port);
bool sim_threads_may_await_server(const struct sim_plugin_port *port);
/* One that only a call can serve. A jump would let it time out before that. */
bool sim_threads_have_request(const struct sim_plugin_port *port);

#endif
