/* What a run cannot tell if an exporter's clock has fallen behind virtual time. */
#ifndef SIM_RUN_SLOW_CLOCKS_H
#define SIM_RUN_SLOW_CLOCKS_H

#include "reports/result.h"

/* Withdraws the violations and the times that only show how slow the clock was. */
void sim_slow_clocks_withdraw(struct wg_run_result *r);

#endif
