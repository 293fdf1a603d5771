/* Finds the fault points of the `db.*` faults if the ordinary logs show no database operation.
 *
 * The proxy declines optional TLS only in a scenario with such a fault, and only then says why it
 * cannot inject one. So the logs run again, with a fault that is too short to matter. */
#ifndef SIM_KIT_DATABASE_LOGS_H
#define SIM_KIT_DATABASE_LOGS_H

#include "sim/kit/cases/fault_points.h"
#include "sim/kit/card/trials.h"

/* `log`: the short log without faults. Returns why the database's cases cannot be tested, to be
 * freed, or NULL. */
char *kit_find_database_points(struct kit_test *test, const struct wg_run_result *log,
                               struct kit_points *points);

#endif
