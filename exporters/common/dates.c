/* The Gregorian calendar by arithmetic: even gmtime_r and timegm depend on the machine's time zone,
 * because they apply its leap seconds (TZ=right/UTC). */
#include "exporters/common/dates.h"

#include "exporters/common/json_scan.h"

#define DAY_MS INT64_C(86400000)
#define MONTH_MS (31 * DAY_MS)
#define LAST_MS INT64_C(253402300799999) /* of the year 9999 */

/* Days from 1970 to the first of that month; 13 is the next January. */
static int64_t days_before(int64_t year, int64_t month) {
    /* Counted from March, a year has its leap day last. */
    int64_t years = year - (month <= 2), months = month + (month <= 2 ? 9 : -3);
    return years * 365 + years / 4 - years / 100 + years / 400 + (153 * months + 2) / 5 - 719468;
}

static int64_t year_of(int64_t day) {
    int64_t year = 1970 + day / 366;
    while (days_before(year + 1, 1) <= day) {
        year++;
    }
    return year;
}

static int64_t month_of(int64_t year, int64_t day) {
    int64_t month = 1 + (day - days_before(year, 1)) / 31;
    return month + (days_before(year, month + 1) <= day);
}

/* What a run of `width` such letters stands for; -1 = nothing. */
static int64_t part_of(char letter, size_t width, int64_t ms) {
    int64_t day = ms / DAY_MS, thursday = day - (day + 3) % 7 + 3;
    bool is_year = letter == 'y' || letter == 'Y';
    if (letter == 'S' ? width != 3 : width != 2 && !(is_year && width == 4)) {
        return -1;
    }
    switch (letter) {
    case 'y':
        return year_of(day);
    case 'Y':
        return year_of(thursday);
    case 'M':
        return month_of(year_of(day), day);
    case 'w':
        return (thursday - days_before(year_of(thursday), 1)) / 7 + 1;
    case 'd':
        return day - days_before(year_of(day), month_of(year_of(day), day)) + 1;
    case 'H':
        return ms / 3600000 % 24;
    case 'm':
        return ms / 60000 % 60;
    case 's':
        return ms / 1000 % 60;
    case 'S':
        return ms % 1000;
    default:
        return -1;
    }
}

bool date_format(struct text *out, const char *pattern, int64_t ms) {
    bool quoted = false;
    ms = ms < 0 ? 0 : ms > LAST_MS ? LAST_MS : ms;
    for (const char *at = pattern; *at != 0;) {
        size_t width = 1;
        if (*at == '\'') {
            quoted = !quoted;
        } else if (quoted || (*at | ' ') < 'a' || (*at | ' ') > 'z') {
            text_put(out, (text_view){at, 1});
        } else {
            while (at[width] == *at) {
                width++;
            }
            int64_t part = part_of(*at, width, ms);
            if (part < 0) {
                return false;
            }
            char *digits = text_room(out, width);
            for (size_t i = width; i > 0; i--, part /= 10) {
                digits[i - 1] = (char)('0' + part % 10);
            }
            out->len += width;
        }
        at += width;
    }
    return !quoted;
}

static bool take(text_view *text, char mark) {
    if (!scan_begins(*text, mark)) {
        return false;
    }
    *text = (text_view){text->ptr + 1, text->len - 1};
    return true;
}

static bool take_number(text_view *text, size_t width, int64_t most, int64_t *ret_number) {
    int64_t number = 0;
    for (size_t i = 0; i < width; i++) {
        if (i >= text->len || text->ptr[i] < '0' || text->ptr[i] > '9') {
            return false;
        }
        number = number * 10 + (text->ptr[i] - '0');
    }
    *text = (text_view){text->ptr + width, text->len - width};
    *ret_number = number;
    return number <= most;
}

static bool take_time(text_view *text, int64_t *ms) {
    int64_t hour = 0, minute = 0, second = 0, digit = 0;
    if (!take_number(text, 2, 23, &hour) ||
        (take(text, ':') && !take_number(text, 2, 59, &minute)) ||
        (take(text, ':') && !take_number(text, 2, 59, &second))) {
        return false;
    }
    *ms += ((hour * 60 + minute) * 60 + second) * 1000;
    if (take(text, '.')) {
        for (int64_t worth = 100; take_number(text, 1, 9, &digit); worth /= 10) {
            *ms += digit * worth;
        }
    }
    return true;
}

static bool take_zone(text_view *text, int64_t *ms) {
    int64_t hour = 0, minute = 0, sign = scan_begins(*text, '-') ? -1 : 1;
    if (text->len == 0 || take(text, 'Z')) {
        return true;
    }
    if (!take(text, sign < 0 ? '-' : '+') || !take_number(text, 2, 18, &hour) ||
        ((take(text, ':') || text->len > 0) && !take_number(text, 2, 59, &minute))) {
        return false;
    }
    *ms -= sign * (hour * 60 + minute) * 60000;
    return true;
}

bool date_parse(text_view text, int64_t *ret_ms) {
    int64_t year = 0, month = 0, day = 0;
    if (!take_number(&text, 4, 9999, &year) || !take(&text, '-') ||
        !take_number(&text, 2, 12, &month) || month == 0 || !take(&text, '-') ||
        !take_number(&text, 2, days_before(year, month + 1) - days_before(year, month), &day) ||
        day == 0) {
        return false;
    }
    *ret_ms = (days_before(year, month) + day - 1) * DAY_MS;
    if (take(&text, 'T') && !(take_time(&text, ret_ms) && take_zone(&text, ret_ms))) {
        return false;
    }
    return text.len == 0;
}

bool date_parse_age(text_view text, int64_t *ret_ms) {
    static const struct {
        const char *name;
        int64_t ms;
    } units[] = {{"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", 3600000}, {"d", DAY_MS}};
    int64_t number = 0, digit = 0;
    size_t digits = 0;
    for (; digits < 10 && take_number(&text, 1, 9, &digit); digits++) {
        number = number * 10 + digit;
    }
    for (size_t i = 0; digits > 0 && i < sizeof units / sizeof units[0]; i++) {
        if (text_is(text, units[i].name)) {
            *ret_ms = number * units[i].ms;
            return true;
        }
    }
    return false;
}

bool date_parse_period(text_view text, struct date_period *ret_period) {
    *ret_period = (struct date_period){0, DATE_FIXED};
    if (date_parse_age(text, &ret_period->ms)) {
        return true;
    }
    int64_t count = 0;
    if (text.len < 2 || text.len > 5 || !take_number(&text, text.len - 1, 9999, &count)) {
        return false;
    }
    *ret_period = text_is(text, "w") ? (struct date_period){count * 7 * DAY_MS, DATE_WEEKS}
                                     : (struct date_period){count * MONTH_MS, DATE_MONTHS};
    return text_is(text, "w") || text_is(text, "M");
}

int64_t date_period_start(struct date_period period, int64_t ms) {
    if (period.unit != DATE_MONTHS) { /* 1970 began on a Thursday */
        return ms - (ms + (period.unit == DATE_WEEKS ? 3 * DAY_MS : 0)) % period.ms;
    }
    int64_t year = year_of(ms / DAY_MS);
    int64_t months = (year - 1970) * 12 + month_of(year, ms / DAY_MS) - 1;
    months -= months % (period.ms / MONTH_MS);
    return days_before(1970 + months / 12, months % 12 + 1) * DAY_MS;
}
