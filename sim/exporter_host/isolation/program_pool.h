/* Idle processes of programs, kept from one run of a worker to its next. Starting a JVM or an
 * interpreter costs more than a short run does.
 *
 * Only `waggle test` and `waggle fuzz` switch this on. Their findings are confirmed in new
 * processes, because a reused one keeps its globals and its environment. */
#ifndef SIM_EXPORTER_HOST_PROGRAM_POOL_H
#define SIM_EXPORTER_HOST_PROGRAM_POOL_H

#include "sim/exporter_host/isolation/program_talk.h"

/* For the rest of this process's life. The kernel ends the programs with it.
 * `only_references`: until the next call, brokers get new processes. */
void sim_program_pool_enable(bool only_references);
bool sim_program_pool_is_enabled(void);
/* Whether processes of this port can come from the pool and return to it. */
bool sim_program_pool_serves(const struct sim_plugin_port_options *port);
/* Whether the exporter runs in a JVM whose kill may be imitated. */
bool sim_program_pool_can_reset(const struct sim_plugin_exporter *exporter);
/* Takes over a process that has no instances. false: it is still the caller's. */
bool sim_program_pool_put(const struct sim_program_talk *talk, const json_t *program,
                          int64_t instances);
/* Takes over a JVM in place of its kill, if nothing but `sink_port` leads to a sink.
 * `is_busy`: it has unacknowledged records or is in a call. false: it is still the caller's. */
bool sim_program_pool_spare(const struct sim_program_talk *talk, const json_t *program,
                            uint16_t sink_port, bool is_busy);
/* Once those ports are closed: resets the spared JVMs, or kills them. */
void sim_program_pool_settle(void);
/* Whether the next process will have no static state of the exporter. */
bool sim_program_pool_is_clean(const struct sim_plugin_exporter *exporter);
/* In place of sim_program_talk_start. *ret_instances: how many the process has had. */
bool sim_program_pool_take(struct sim_program_talk *talk, const json_t *program,
                           int64_t *ret_instances);

#endif
