/* The names of all that a sweep can reach. */
#ifndef SIM_CLI_REACHED_NAMES_H
#define SIM_CLI_REACHED_NAMES_H

#include "reports/verdict/reached.h"

/* Freed with wg_reached_done. */
void cli_reached_init(struct wg_reached *ret_reached);

#endif
