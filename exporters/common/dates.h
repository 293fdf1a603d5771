/* Dates and ages as search engines write them. All in UTC and epoch milliseconds. */
#ifndef WG_EXPORTERS_DATES_H
#define WG_EXPORTERS_DATES_H

#include "sim/base/text.h"

/* Appends a date by a pattern of Java's with yyyy, yy, MM, dd, HH, mm, ss, SSS and the ISO week,
 * YYYY and ww; letters between single quotes stand for themselves. False for other letters. */
bool date_format(struct text *out, const char *pattern, int64_t ms);
#define DATE_ISO "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'"
/* "2023-11-14", with or without "T22:13:20.000" and "Z", "+01:00" or "+0100". */
bool date_parse(text_view text, int64_t *ret_ms);
/* "30d", "12h", "5m", "1s" or "500ms". */
bool date_parse_age(text_view text, int64_t *ret_ms);

/* Divides time into periods. Weeks begin on a Monday, and months on their first day. */
struct date_period {
    int64_t ms; /* a month counts as 31 days */
    enum { DATE_FIXED, DATE_WEEKS, DATE_MONTHS } unit;
};
/* An age, "2w" or "1M". */
bool date_parse_period(text_view text, struct date_period *ret_period);
/* The start of the period that contains `ms`. */
int64_t date_period_start(struct date_period period, int64_t ms);

#endif
