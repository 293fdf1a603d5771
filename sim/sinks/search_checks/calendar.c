/* Counts through years and months, where the exporters use formulas (see calendar.h). */
#include "sim/sinks/search_checks/calendar.h"

#include <string.h>

#define MINUTE_MS INT64_C(60000)
#define HOUR_MS (60 * MINUTE_MS)
#define LONGEST_AGE_DIGITS 10
#define RECENT_YEAR 2024 /* counting starts here for later dates, ... */
#define RECENT_YEAR_DAY 19723 /* ... at this day since 1970 */

struct calendar_day {
    int64_t year, month, day, day_of_year; /* the last from 0 */
};

static int64_t days_in_year(int64_t year) {
    return 365 + (year % 4 == 0 && (year % 100 != 0 || year % 400 == 0));
}

static int64_t days_in_month(int64_t year, int64_t month) {
    static const uint8_t lengths[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    return lengths[month - 1] + (month == 2) * (days_in_year(year) - 365);
}

static struct calendar_day calendar_day_of(int64_t days_since_1970) {
    struct calendar_day date = {1970, 1, 0, days_since_1970};
    if (days_since_1970 >= RECENT_YEAR_DAY) {
        date = (struct calendar_day){RECENT_YEAR, 1, 0, days_since_1970 - RECENT_YEAR_DAY};
    }
    for (; date.day_of_year >= days_in_year(date.year); date.year++) {
        date.day_of_year -= days_in_year(date.year);
    }
    for (date.day = date.day_of_year + 1;; date.month++) {
        int64_t length = days_in_month(date.year, date.month);
        if (date.day <= length) {
            return date;
        }
        date.day -= length;
    }
}

static void put_padded(struct text *out, int64_t number, size_t width) {
    if (number < 0) {
        text_format(out, "%0*lld", (int)width, (long long)number);
        return;
    }
    for (int64_t rest = number / 10; width > 1; width--, rest /= 10) {
        text_put(out, (text_view){"0", rest == 0});
    }
    text_int(out, number);
}

void calendar_put(struct text *out, text_view pattern, int64_t ms) {
    static const char letters[] = "yMdHmsSYw";
    int64_t days = ms / CALENDAR_DAY_MS;
    struct calendar_day date = calendar_day_of(days);
    /* An ISO week belongs to the year of its Thursday, and 1970 began on a Thursday. */
    struct calendar_day thursday = calendar_day_of((days + 3) / 7 * 7);
    const int64_t parts[] = {date.year,         date.month,      date.day,
                             ms / 3600000 % 24, ms / 60000 % 60, ms / 1000 % 60,
                             ms % 1000,         thursday.year,   thursday.day_of_year / 7 + 1};
    bool is_quoted = false;
    for (size_t i = 0, width = 1; i < pattern.len; i += width) {
        const char *letter = is_quoted ? NULL : strchr(letters, pattern.ptr[i]);
        for (width = 1; letter != NULL && i + width < pattern.len;) {
            if (pattern.ptr[i + width] != *letter) {
                break;
            }
            width++;
        }
        if (letter != NULL) {
            int64_t part = parts[letter - letters];
            put_padded(out, width == 2 ? part % 100 : part, width);
        } else if (pattern.ptr[i] == '\'') {
            is_quoted = !is_quoted;
        } else {
            text_put(out, (text_view){pattern.ptr + i, 1});
        }
    }
}

/* --- reading ---------------------------------------------------------------------------------- */

struct reader {
    text_view text;
    size_t at;
    bool has_failed;
};

static bool skip(struct reader *reader, char expected) {
    bool is_there = reader->at < reader->text.len && reader->text.ptr[reader->at] == expected;
    reader->at += is_there;
    return is_there;
}

static bool has_digit(const struct reader *reader) {
    return reader->at < reader->text.len && reader->text.ptr[reader->at] >= '0' &&
           reader->text.ptr[reader->at] <= '9';
}

/* A number with exactly that many digits. If there is none in the range, it gives `least`. */
static int64_t read_field(struct reader *reader, int digits, int64_t least, int64_t most) {
    int64_t number = 0;
    for (; digits > 0 && has_digit(reader); digits--) {
        number = 10 * number + reader->text.ptr[reader->at++] - '0';
    }
    bool is_valid = digits == 0 && number >= least && number <= most;
    reader->has_failed |= !is_valid;
    return is_valid ? number : least;
}

static int64_t read_days_since_1970(struct reader *reader) {
    int64_t year = read_field(reader, 4, 0, 9999);
    reader->has_failed |= !skip(reader, '-');
    int64_t month = read_field(reader, 2, 1, 12);
    reader->has_failed |= !skip(reader, '-');
    int64_t days = read_field(reader, 2, 1, days_in_month(year, month)) - 1;
    while (--month > 0) {
        days += days_in_month(year, month);
    }
    for (int64_t between = year; between < 1970; between++) {
        days -= days_in_year(between);
    }
    days += year >= RECENT_YEAR ? RECENT_YEAR_DAY : 0;
    for (int64_t between = year >= RECENT_YEAR ? RECENT_YEAR : 1970; between < year; between++) {
        days += days_in_year(between);
    }
    return days;
}

static int64_t read_time_of_day(struct reader *reader) {
    int64_t ms = read_field(reader, 2, 0, 23) * HOUR_MS;
    ms += skip(reader, ':') ? read_field(reader, 2, 0, 59) * MINUTE_MS : 0;
    ms += skip(reader, ':') ? read_field(reader, 2, 0, 59) * 1000 : 0;
    int64_t unit = skip(reader, '.') ? 1000 : -1;
    while (unit >= 0 && has_digit(reader)) {
        unit /= 10;
        ms += read_field(reader, 1, 0, 9) * unit;
    }
    return ms;
}

static int64_t read_offset(struct reader *reader) {
    bool is_west = skip(reader, '-');
    if (!is_west && !skip(reader, '+')) {
        skip(reader, 'Z');
        return 0;
    }
    int64_t ms = read_field(reader, 2, 0, 18) * HOUR_MS;
    if (skip(reader, ':') || has_digit(reader)) {
        ms += read_field(reader, 2, 0, 59) * MINUTE_MS;
    }
    return is_west ? -ms : ms;
}

bool calendar_time(text_view text, int64_t *ret_ms) {
    struct reader reader = {.text = text};
    int64_t ms = read_days_since_1970(&reader) * CALENDAR_DAY_MS;
    if (skip(&reader, 'T')) {
        ms += read_time_of_day(&reader);
        ms -= read_offset(&reader);
    }
    if (reader.has_failed || reader.at < text.len) {
        return false;
    }
    *ret_ms = ms;
    return true;
}

bool calendar_age(text_view text, int64_t *ret_ms) {
    struct reader reader = {.text = text};
    int64_t count = read_field(&reader, 1, 0, 9);
    while (reader.at < LONGEST_AGE_DIGITS && has_digit(&reader)) {
        count = 10 * count + read_field(&reader, 1, 0, 9);
    }
    int64_t unit = skip(&reader, 'd')   ? CALENDAR_DAY_MS
                   : skip(&reader, 'h') ? HOUR_MS
                   : skip(&reader, 's') ? 1000
                   : skip(&reader, 'm') ? (skip(&reader, 's') ? 1 : MINUTE_MS)
                                        : 0;
    if (reader.has_failed || unit == 0 || reader.at < text.len) {
        return false;
    }
    *ret_ms = count * unit;
    return true;
}

/* --- periods ---------------------------------------------------------------------------------- */

static int64_t first_day_of_months(int64_t day, int64_t count) {
    for (;; day--) {
        struct calendar_day date = calendar_day_of(day);
        day -= date.day - 1;
        if (((date.year - 1970) * 12 + date.month - 1) % count == 0) {
            return day;
        }
    }
}

void calendar_put_period(struct text *out, text_view interval, int64_t ms) {
    struct reader reader = {.text = interval};
    int64_t count = 0, length = CALENDAR_DAY_MS, day = ms / CALENDAR_DAY_MS;
    while (reader.at < LONGEST_AGE_DIGITS && has_digit(&reader)) {
        count = 10 * count + read_field(&reader, 1, 0, 9);
    }
    if (count > 0 && skip(&reader, 'w')) {
        int64_t week = (day + 3) / 7 / count * count;
        ms = week == 0 ? 0 : (7 * week - 3) * CALENDAR_DAY_MS;
    } else if (count > 0 && skip(&reader, 'M')) {
        ms = first_day_of_months(day, count) * CALENDAR_DAY_MS;
    } else if (count > 0 && calendar_age(interval, &length)) {
        ms -= ms % length;
    }
    bool is_by_day = length % CALENDAR_DAY_MS == 0;
    calendar_put(out, text_of(is_by_day ? "yyyy-MM-dd" : "yyyy-MM-dd-HH-mm"), ms);
}
