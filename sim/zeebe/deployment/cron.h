/* Cron expressions, as in the schedule of backups. */
#ifndef SIM_DEPLOYMENT_CRON_H
#define SIM_DEPLOYMENT_CRON_H

#include <stdint.h>

/* The longest time between two consecutive matches, in seconds and without daylight saving time.
 * Takes Spring's six fields and macros such as @daily, or five fields without the seconds.
 * Negative if the expression is invalid or never matches. */
int64_t sim_cron_longest_gap(const char *expression);

#endif
