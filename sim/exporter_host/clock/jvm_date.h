/* Keeps a JVM's wall clock at the broker's time, which the exporter's own code sees anyway, so that
 * its libraries and the JDK agree with it (docs/contributing/clocks.md). */
#ifndef SIM_EXPORTER_HOST_JVM_DATE_H
#define SIM_EXPORTER_HOST_JVM_DATE_H

#include "sim/exporter_host/clock/program_clock.h"

struct sim_plugin_port;

/* After sim_follow_before_call, with the time that the call shows. It leaves other runtimes alone,
 * and a JVM that may connect to a server for which it needs the real date. */
void sim_jvm_date_update(struct sim_plugin_port *port, struct sim_program_clock *clock,
                         int64_t broker_ms);

#endif
