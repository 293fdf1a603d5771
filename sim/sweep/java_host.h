/* Prepares a command for Java exporters: builds their host on first use, and sets up --debug. */
#ifndef SIM_SWEEP_JAVA_HOST_H
#define SIM_SWEEP_JAVA_HOST_H

#include "sim/sweep/selection.h"

/* Unless it is up to date. False after a message on standard error. */
bool cli_build_java_host(void);
/* Call it before any worker starts, so that the build counts towards no time limit. Does nothing
 * unless a scenario has a Java exporter. False after a message on standard error. */
bool cli_prepare_java_host(const struct cli_selection *selection);
/* Makes later runs wait for a Java debugger or gdb, and lifts the time limit. The caller has to use
 * one worker. False after a message on standard error if there is nothing to debug. */
bool cli_start_debugging(const struct cli_selection *selection, int64_t *ret_run_timeout_ns);

#endif
