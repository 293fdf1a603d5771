/* The search checkers' own date arithmetic, so that a bug in the exporters' cannot hide itself.
 * Times are epoch milliseconds in UTC. */
#ifndef SIM_SEARCH_CHECKS_CALENDAR_H
#define SIM_SEARCH_CHECKS_CALENDAR_H

#include "sim/base/text.h"

#define CALENDAR_DAY_MS INT64_C(86400000)

/* Appends a time since 1970 by a pattern of Java's. */
void calendar_put(struct text *out, text_view pattern, int64_t ms);
/* Reads an ISO 8601 date, with or without a time of day and an offset. */
bool calendar_time(text_view text, int64_t *ret_ms);
/* Reads an age such as "30d" or "500ms". */
bool calendar_age(text_view text, int64_t *ret_ms);
/* Appends the start of the period that contains `ms`, as in the name of an archive. `interval` is
 * an age, or a number of weeks or months such as "1w" or "3M". Anything else counts as a day. */
void calendar_put_period(struct text *out, text_view interval, int64_t ms);

#endif
