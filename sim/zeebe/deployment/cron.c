/* See cron.h. The gap is found by going through the calendar. */
#include "sim/zeebe/deployment/cron.h"

#include "sim/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

enum { SECONDS, MINUTES, HOURS, DAYS, MONTHS, WEEKDAYS, FIELDS };
enum { DAY_SECONDS = 86400, SUNDAY = 0, MONDAY = 1, FRIDAY = 5, SATURDAY = 6 };
enum { YEARS = 2 * 28 }; /* the calendar repeats after 28 years */

static const struct {
    int min, max;
    const char *names; /* three letters each, from `min` */
} ranges[FIELDS] = {{0, 59, ""},
                    {0, 59, ""},
                    {0, 23, ""},
                    {1, 31, ""},
                    {1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"},
                    {0, 7, "sunmontuewedthufrisat"}};

/* Sets of numbers, as bits. */
struct cron {
    uint64_t fields[FIELDS];
    uint64_t before_last;     /* L and L-3 */
    uint64_t workdays_near;   /* 15W; 0 stands for LW */
    uint64_t nth_weekdays[6]; /* FRI#2; index 0 stands for FRIL */
};

static uint64_t bit(int number) {
    return number >= 0 && number < 64 ? UINT64_C(1) << number : 0;
}

static bool has(uint64_t set, int number) {
    return (set & bit(number)) != 0;
}

/* --- parsing ---------------------------------------------------------------------------------- */

static bool skip(const char **at, char wanted) {
    bool is_there = toupper((unsigned char)**at) == wanted;
    *at += is_there;
    return is_there;
}

/* Negative if there is none in that range. */
static int take_number(const char **at, int min, int max) {
    char *end;
    if (!isdigit((unsigned char)**at)) {
        return -1;
    }
    long number = strtol(*at, &end, 10);
    *at = end;
    return number >= min && number <= max ? (int)number : -1;
}

static int take_value(const char **at, int field) {
    int value = ranges[field].min;
    for (const char *name = ranges[field].names; *name != '\0'; name += 3, value++) {
        if (strncasecmp(*at, name, 3) == 0) {
            *at += 3;
            return value;
        }
    }
    return take_number(at, ranges[field].min, ranges[field].max);
}

static bool take_step(struct cron *cron, const char **at, int field, int first, int last) {
    int step = skip(at, '/') ? take_number(at, 1, 1000) : 1;
    for (int value = first; step > 0 && value <= last; value += step) {
        cron->fields[field] |= bit(field == WEEKDAYS ? value % 7 : value);
    }
    return step > 0 && first <= last;
}

static bool take_last_day(struct cron *cron, const char **at) {
    if (skip(at, 'W')) {
        cron->workdays_near |= bit(0);
        return true;
    }
    int before = skip(at, '-') ? take_number(at, 1, 30) : 0;
    cron->before_last |= bit(before);
    return before >= 0;
}

static bool take_item(struct cron *cron, const char **at, int field) {
    if (skip(at, '*') || skip(at, '?')) {
        return take_step(cron, at, field, field == WEEKDAYS ? MONDAY : ranges[field].min,
                         ranges[field].max);
    }
    if (field == DAYS && skip(at, 'L')) {
        return take_last_day(cron, at);
    }
    int first = take_value(at, field);
    if (first < 0) {
        return false;
    }
    if (field == DAYS && skip(at, 'W')) {
        cron->workdays_near |= bit(first);
        return true;
    }
    if (field == WEEKDAYS && (**at == '#' || skip(at, 'L'))) {
        int nth = skip(at, '#') ? take_number(at, 1, 5) : 0;
        cron->nth_weekdays[nth < 0 ? 0 : nth] |= bit(first % 7);
        return nth >= 0;
    }
    int last = skip(at, '-') ? take_value(at, field) : **at == '/' ? ranges[field].max : first;
    bool wraps = field == WEEKDAYS && last >= 0 && last < first; /* SAT-SUN */
    return take_step(cron, at, field, first, wraps ? last + 7 : last);
}

static bool parse(struct cron *cron, const char *at, int first_field) {
    *cron = (struct cron){.fields[SECONDS] = first_field == SECONDS ? 0 : bit(0)};
    for (int field = first_field; field < FIELDS; field++) {
        at += strspn(at, " \t");
        do {
            if (!take_item(cron, &at, field)) {
                return false;
            }
        } while (skip(&at, ','));
        if (*at != '\0' && !isspace((unsigned char)*at)) {
            return false;
        }
    }
    return at[strspn(at, " \t\r\n")] == '\0';
}

static const char *without_macro(const char *expression) {
    static const char *const macros[][2] = {{"@hourly", "0 * * * *"},   {"@daily", "0 0 * * *"},
                                            {"@midnight", "0 0 * * *"}, {"@weekly", "0 0 * * 0"},
                                            {"@monthly", "0 0 1 * *"},  {"@yearly", "0 0 1 1 *"},
                                            {"@annually", "0 0 1 1 *"}};
    for (size_t i = 0; i < sizeof macros / sizeof macros[0]; i++) {
        if (strcasecmp(expression, macros[i][0]) == 0) {
            return macros[i][1];
        }
    }
    return expression;
}

/* --- the calendar ----------------------------------------------------------------------------- */

struct matches {
    int64_t count, first, last, longest_gap;
};

static void add_match(struct matches *matches, int64_t at) {
    if (matches->count++ == 0) {
        matches->first = at;
    } else if (at - matches->last > matches->longest_gap) {
        matches->longest_gap = at - matches->last;
    }
    matches->last = at;
}

/* A day on a weekend moves to the nearest workday of the same month. */
static bool is_nearest_workday(uint64_t wanted, int day, int weekday, int length) {
    wanted = (wanted | (has(wanted, 0) ? bit(length) : 0)) & (bit(length + 1) - 2);
    uint64_t near = bit(day);
    if (weekday == FRIDAY) {
        near |= bit(day + 1) | (day + 2 == length ? bit(length) : 0);
    } else if (weekday == MONDAY) {
        near |= bit(day - 1) | (day == 3 ? bit(1) : 0);
    }
    return weekday != SATURDAY && weekday != SUNDAY && (wanted & near) != 0;
}

/* To Spring, both the day and the weekday must match. */
static bool matches_day(const struct cron *cron, int day, int weekday, int length) {
    uint64_t weekdays = cron->fields[WEEKDAYS] | cron->nth_weekdays[(day + 6) / 7] |
                        (day + 7 > length ? cron->nth_weekdays[0] : 0);
    return has(weekdays, weekday) &&
           (has(cron->fields[DAYS], day) || has(cron->before_last, length - day) ||
            is_nearest_workday(cron->workdays_near, day, weekday, length));
}

static struct matches matching_days(const struct cron *cron) {
    static const int lengths[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    struct matches days = {0};
    for (int month = 0, number = 0; month < 12 * YEARS; month++) {
        int length = lengths[month % 12] + (month % 48 == 1);
        for (int day = 1; day <= length; day++, number++) {
            if (has(cron->fields[MONTHS], month % 12 + 1) &&
                matches_day(cron, day, number % 7, length)) {
                add_match(&days, number);
            }
        }
    }
    return days;
}

int64_t sim_cron_longest_gap(const char *expression) {
    struct cron cron;
    if (!parse(&cron, expression, SECONDS) && !parse(&cron, without_macro(expression), MINUTES)) {
        return -1;
    }
    struct matches times = {0}, days = matching_days(&cron);
    for (int second = 0; second < DAY_SECONDS; second++) {
        if (has(cron.fields[HOURS], second / 3600) && has(cron.fields[MINUTES], second / 60 % 60) &&
            has(cron.fields[SECONDS], second % 60)) {
            add_match(&times, second);
        }
    }
    add_match(&times, days.longest_gap * DAY_SECONDS + times.first);
    return days.count < 2 ? -1 : times.longest_gap;
}
