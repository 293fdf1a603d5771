/* Cycles in cron's notation with six fields, seconds first: `0 0 9-17 * * MON-FRI`. Both the day of
 * the month and the weekday have to fit. */
#include "feel/calendar.h"

enum { SECOND, MINUTE, HOUR, DAY, MONTH, WEEKDAY, FIELD_COUNT };
enum { LAST_DAY = 0 };                 /* the bit for `L` among the days */
enum { MOST_DAYS_BETWEEN = 41 * 366 }; /* two 29ths of February on the same weekday */

static const struct field {
    int64_t least, most;
    const char *names; /* three letters each, from `least` on */
} field_table[FIELD_COUNT] = {{0, 59, ""},
                              {0, 59, ""},
                              {0, 23, ""},
                              {1, 31, ""},
                              {1, 12, "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC"},
                              {0, 7, "SUNMONTUEWEDTHUFRISAT"}};

static const char *const macros[][2] = {{"@yearly", "0 0 0 1 1 *"},  {"@annually", "0 0 0 1 1 *"},
                                        {"@monthly", "0 0 0 1 * *"}, {"@weekly", "0 0 0 * * 0"},
                                        {"@daily", "0 0 0 * * *"},   {"@midnight", "0 0 0 * * *"},
                                        {"@hourly", "0 0 * * * *"}};

static int64_t read_value(struct wg_reader *r, const struct field *field) {
    char name[3] = {0};
    for (size_t i = 0; i < sizeof name && i < wg_reader_left(r); i++) {
        name[i] = (char)feel_ascii_case(r->at[i], true);
    }
    for (int64_t i = 0; field->names[3 * i] != '\0'; i++) {
        if (memcmp(name, field->names + 3 * i, sizeof name) == 0) {
            r->at += sizeof name;
            return field->least + i;
        }
    }
    return feel_read_count(r);
}

/* 0 if it is malformed. */
static uint64_t read_range(struct wg_reader *r, int index) {
    const struct field *field = &field_table[index];
    if (index == DAY && feel_take(r, 'L')) {
        return 1U << LAST_DAY;
    }
    int64_t from = index == WEEKDAY ? 1 : field->least, to = field->most;
    if (!feel_take(r, '*') && !feel_take(r, '?')) {
        from = read_value(r, field);
        to = feel_take(r, '-') ? read_value(r, field) : feel_peek(r) == '/' ? to : from;
    }
    if (index == WEEKDAY && from > 0 && to == 0) {
        to = 7;
    }
    int64_t step = feel_take(r, '/') ? feel_read_count(r) : 1;
    if (from < field->least || to > field->most || step < 1) {
        return 0;
    }
    uint64_t bits = 0;
    for (; from <= to; from += step) {
        bits |= (uint64_t)1 << (index == WEEKDAY ? from % 7 : from);
    }
    return bits;
}

bool feel_parse_cron(struct wg_bytes text, uint64_t ret_fields[6]) {
    for (size_t i = 0; i < FEEL_COUNT(macros); i++) {
        if (feel_spells(text, macros[i][0])) {
            text = wg_bytes_str(macros[i][1]);
        }
    }
    for (int i = 0; i < FIELD_COUNT; i++) {
        text = feel_trim(text);
        struct wg_reader r = wg_reader_on(feel_cut(&text, ' '));
        ret_fields[i] = 0;
        do {
            uint64_t bits = read_range(&r, i);
            r.failed |= bits == 0;
            ret_fields[i] |= bits;
        } while (feel_take(&r, ','));
        if (r.failed || r.at < r.end) {
            return false;
        }
    }
    return text.len == 0;
}

static bool has(uint64_t bits, int64_t number) {
    return (bits >> number & 1) != 0;
}

/* The largest unit of time in which nothing is due around `ticks`; 0 if it is due then. */
static int64_t idle_unit(const uint64_t fields[6], int64_t ticks) {
    struct feel_civil at = feel_civil_of(ticks);
    bool day = has(fields[DAY], at.day) ||
               (has(fields[DAY], LAST_DAY) && at.day == feel_days_in_month(at.year, at.month));
    if (!day || !has(fields[MONTH], at.month) || !has(fields[WEEKDAY], at.weekday % 7)) {
        return FEEL_DAY;
    }
    if (!has(fields[HOUR], at.time / FEEL_HOUR)) {
        return FEEL_HOUR;
    }
    if (!has(fields[MINUTE], at.time / FEEL_MINUTE % 60)) {
        return FEEL_MINUTE;
    }
    return has(fields[SECOND], at.time / FEEL_SECOND % 60) ? 0 : FEEL_SECOND;
}

int64_t feel_cron_next(const uint64_t fields[6], int64_t after_ms) {
    struct feel_value after = feel_utc(after_ms);
    int64_t ticks = after.ticks;
    for (int64_t unit = FEEL_SECOND; unit > 0; unit = idle_unit(fields, ticks)) {
        if (after.kind == FEEL_NULL || ticks > after.ticks + MOST_DAYS_BETWEEN * FEEL_DAY) {
            return INT64_MAX;
        }
        ticks += unit - ticks % unit;
    }
    return ticks / FEEL_MILLISECOND;
}
