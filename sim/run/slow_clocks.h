/* What a run cannot tell if an exporter's clock has fallen behind virtual time. */
#ifndef SIM_RUN_SLOW_CLOCKS_H
#define SIM_RUN_SLOW_CLOCKS_H

#include "reports/result.h"

struct sim_plugin_port;

/* With the violations, and before the skipped checks are collected: reports a clock that may be
 * the cause of one. The port may be NULL. */
void sim_slow_clocks_excuse(struct sim_plugin_port *port, const struct wg_run_result *r);
/* Withdraws the violations and the times that only show how slow the clock was. */
void sim_slow_clocks_withdraw(struct wg_run_result *r);

#endif
