/* Dates in UTC, as epoch milliseconds. */
#ifndef SIM_BASE_CALENDAR_H
#define SIM_BASE_CALENDAR_H

#include <stdint.h>

#define SIM_MINUTE_MS INT64_C(60000)
#define SIM_HOUR_MS (60 * SIM_MINUTE_MS)
#define SIM_DAY_MS (24 * SIM_HOUR_MS)

/* `ms` itself, or its first anniversary after `after_ms` that is as special: on the same day of the
 * week, or for 29 February and 1 March, in a leap year. */
int64_t sim_next_anniversary(int64_t ms, int64_t after_ms);

#endif
