/* Dates, times and durations as texts. */
#include "feel/calendar.h"

int64_t feel_read_count(struct wg_reader *r) {
    int64_t number = 0;
    int digits = 0;
    for (; digits <= 12 && feel_is_digit(feel_peek(r)); digits++) {
        number = number * 10 + (*r->at++ - '0');
    }
    return digits >= 1 && digits <= 12 ? number : -1;
}

/* Exactly so many digits, behind `lead` if that is not 0. */
static int64_t read_field(struct wg_reader *r, int lead, int digits, int64_t most) {
    bool led = lead == 0 || feel_take(r, lead);
    const uint8_t *first = r->at;
    int64_t number = feel_read_count(r);
    r->failed |= !led || r->at - first != digits || number > most;
    return r->failed ? 0 : number;
}

static int64_t read_fraction(struct wg_reader *r) {
    int64_t ticks = 0;
    if (feel_take(r, '.')) {
        for (int64_t unit = FEEL_SECOND / 10; feel_is_digit(feel_peek(r)); unit /= 10) {
            ticks += unit * (*r->at++ - '0');
        }
    }
    return ticks;
}

static int64_t read_clock(struct wg_reader *r) {
    int64_t ticks = read_field(r, 0, 2, 23) * FEEL_HOUR;
    ticks += read_field(r, ':', 2, 59) * FEEL_MINUTE;
    if (feel_peek(r) == ':') {
        ticks += read_field(r, ':', 2, 59) * FEEL_SECOND;
        ticks += read_fraction(r);
    }
    return ticks;
}

static struct feel_value read_date(struct wg_reader *r) {
    int64_t year = read_field(r, 0, 4, 9999);
    int64_t month = read_field(r, '-', 2, 12);
    return feel_date(year, month, read_field(r, '-', 2, 31));
}

static struct wg_bytes read_rest(struct wg_reader *r) {
    struct wg_bytes rest = wg_bytes_of(r->at, wg_reader_left(r));
    r->at = r->end;
    return rest;
}

static struct feel_value zone_place(struct wg_feel *feel, struct wg_bytes name) {
    struct feel_value place = feel_empty(FEEL_TIME);
    place.zone = feel_zone_named(feel, name);
    if (place.zone == NULL) {
        return feel_null();
    }
    place.has_offset = true;
    place.offset = feel_zone_offset(place.zone, 0);
    return place;
}

static struct feel_value read_offset(struct wg_reader *r) {
    struct feel_value place = feel_empty(FEEL_TIME);
    bool behind = feel_take(r, '-');
    if (behind || feel_take(r, '+')) {
        int64_t offset = read_clock(r);
        r->failed |= offset > FEEL_MAX_OFFSET || offset % FEEL_MINUTE != 0;
        place.offset = behind ? -offset : offset;
        place.has_offset = true;
    } else {
        place.has_offset = feel_take(r, 'Z');
    }
    return place;
}

struct feel_value feel_parse_place(struct wg_feel *feel, struct wg_bytes text) {
    struct wg_reader r = wg_reader_on(text);
    struct feel_value place = read_offset(&r);
    if (!place.has_offset) {
        return zone_place(feel, text);
    }
    return r.failed || r.at < r.end ? feel_null() : place;
}

static struct feel_value read_time(struct wg_feel *feel, struct wg_reader *r, enum feel_kind kind,
                                   int64_t midnight) {
    struct feel_value value = feel_temporal(kind, midnight + read_clock(r));
    if (feel_take(r, '@')) {
        return feel_placed(value, zone_place(feel, read_rest(r)));
    }
    value = feel_placed(value, read_offset(r));
    if (value.has_offset && r->end[-1] == ']' && feel_take(r, '[')) {
        /* The offset says which instant it is, so a zone that is not known does no harm. */
        struct wg_bytes name = read_rest(r);
        name.len--;
        if (feel_zone_is_known(name)) {
            return feel_seen_from(value, zone_place(feel, name));
        }
    }
    return value;
}

static bool take_letter(struct wg_reader *r, int capital) {
    return feel_take(r, capital) || feel_take(r, capital + 'a' - 'A');
}

/* Adds a part such as `12H`, if that comes next. */
static bool read_part(struct wg_reader *r, int letter, int64_t unit, int64_t *sum) {
    struct wg_reader ahead = *r;
    bool negative = feel_take(&ahead, '-');
    int64_t count = feel_read_count(&ahead);
    int64_t fraction = letter == 'S' ? read_fraction(&ahead) : 0;
    if (count < 0 || count > FEEL_MAX_DURATION / unit || !take_letter(&ahead, letter)) {
        return false;
    }
    *sum += (negative ? -1 : 1) * (count * unit + fraction);
    *r = ahead;
    return true;
}

bool feel_parse_interval(struct wg_bytes text, struct feel_interval *ret_interval) {
    struct wg_reader r = wg_reader_on(text);
    struct feel_interval sum = {0};
    int64_t sign = feel_take(&r, '-') ? -1 : 1;
    if (!take_letter(&r, 'P')) {
        return false;
    }
    sum.has_months = read_part(&r, 'Y', 12, &sum.months);
    sum.has_months |= read_part(&r, 'M', 1, &sum.months);
    sum.has_weeks = read_part(&r, 'W', 7 * FEEL_DAY, &sum.ticks);
    sum.has_ticks = read_part(&r, 'D', FEEL_DAY, &sum.ticks);
    if (take_letter(&r, 'T')) {
        sum.has_ticks = read_part(&r, 'H', FEEL_HOUR, &sum.ticks);
        sum.has_ticks |= read_part(&r, 'M', FEEL_MINUTE, &sum.ticks);
        sum.has_ticks |= read_part(&r, 'S', FEEL_SECOND, &sum.ticks);
        r.failed = !sum.has_ticks;
    }
    sum.months *= sign;
    sum.ticks *= sign;
    *ret_interval = sum;
    return !r.failed && r.at == r.end && (sum.has_months || sum.has_weeks || sum.has_ticks);
}

struct feel_value feel_parse_temporal(struct wg_feel *feel, enum feel_kind kind,
                                      struct wg_bytes text) {
    if (kind == FEEL_DURATION) {
        struct feel_interval sum;
        if (!feel_parse_interval(text, &sum) || sum.has_weeks || sum.has_months == sum.has_ticks) {
            return feel_null();
        }
        return sum.has_months ? feel_temporal(FEEL_PERIOD, sum.months)
                              : feel_temporal(FEEL_DURATION, sum.ticks);
    }
    struct wg_reader r = wg_reader_on(text);
    struct feel_value value;
    if (kind == FEEL_TIME) {
        feel_take(&r, 'T');
        value = read_time(feel, &r, kind, 0);
    } else {
        value = read_date(&r);
        if (value.kind != FEEL_NULL && kind == FEEL_DATE_TIME) {
            value = feel_take(&r, 'T') ? read_time(feel, &r, kind, value.ticks)
                                       : feel_temporal(kind, value.ticks);
        }
    }
    return r.failed || r.at < r.end ? feel_null() : value;
}

static void write_word(struct wg_writer *w, const char *word) {
    wg_write_bytes(w, word, strlen(word));
}

static void write_field(struct wg_writer *w, const char *lead, int64_t number, int digits) {
    struct wg_decimal decimal = wg_decimal_of(number);
    write_word(w, lead);
    for (int i = decimal.count > 0 ? decimal.count : 1; i < digits; i++) {
        write_word(w, "0");
    }
    wg_decimal_write(w, decimal);
}

static void write_fraction(struct wg_writer *w, int64_t ticks, bool in_threes) {
    int64_t fraction = ticks % FEEL_SECOND, group = in_threes ? 1000 : 10;
    if (fraction == 0) {
        return;
    }
    int digits = 6;
    for (; fraction % group == 0; fraction /= group) {
        digits -= in_threes ? 3 : 1;
    }
    write_field(w, ".", fraction, digits);
}

static void write_part(struct wg_writer *w, const char *sign, int64_t count, const char *letter) {
    if (count > 0) {
        write_field(w, sign, count, 1);
        write_word(w, letter);
    }
}

/* FEEL: -P1DT2H3M. Java: PT-26H-3M. */
static void write_duration(struct wg_writer *w, struct feel_value value, bool stored) {
    int64_t ticks = value.ticks < 0 ? -value.ticks : value.ticks;
    const char *sign = value.ticks < 0 && stored ? "-" : "";
    write_word(w, value.ticks < 0 && !stored ? "-P" : "P");
    if (value.kind == FEEL_PERIOD) {
        write_part(w, sign, ticks / 12, "Y");
        write_part(w, sign, ticks % 12, "M");
        write_word(w, ticks > 0 ? "" : stored ? "0D" : "0Y");
        return;
    }
    write_word(w, ticks > 0 ? "" : stored ? "T0S" : "0D");
    if (!stored) {
        write_part(w, sign, ticks / FEEL_DAY, "D");
        ticks %= FEEL_DAY;
    }
    write_word(w, ticks > 0 ? "T" : "");
    write_part(w, sign, ticks / FEEL_HOUR, "H");
    write_part(w, sign, ticks / FEEL_MINUTE % 60, "M");
    if (ticks % FEEL_MINUTE > 0) {
        write_field(w, sign, ticks / FEEL_SECOND % 60, 1);
        write_fraction(w, ticks, false);
        write_word(w, "S");
    }
}

static void write_place(struct wg_writer *w, struct feel_value value, bool stored) {
    int64_t minutes = (value.offset < 0 ? -value.offset : value.offset) / FEEL_MINUTE;
    if (value.has_offset && (stored || value.zone == NULL)) {
        if (minutes == 0) {
            write_word(w, "Z");
        } else {
            write_field(w, value.offset < 0 ? "-" : "+", minutes / 60, 2);
            write_field(w, ":", minutes % 60, 2);
        }
    }
    if (value.zone != NULL) {
        write_word(w, stored ? "[" : "@");
        write_word(w, feel_zone_name(value.zone));
        write_word(w, stored ? "]" : "");
    }
}

void feel_write_temporal(struct wg_writer *w, struct feel_value value, bool stored) {
    if (value.kind == FEEL_DURATION || value.kind == FEEL_PERIOD) {
        write_duration(w, value, stored);
        return;
    }
    struct feel_civil civil = feel_civil_of(value.ticks);
    if (value.kind != FEEL_TIME) {
        write_field(w, "", civil.year, 4);
        write_field(w, "-", civil.month, 2);
        write_field(w, "-", civil.day, 2);
    }
    if (value.kind != FEEL_DATE) {
        write_field(w, value.kind == FEEL_TIME ? "" : "T", civil.time / FEEL_HOUR, 2);
        write_field(w, ":", civil.time / FEEL_MINUTE % 60, 2);
        write_field(w, ":", civil.time / FEEL_SECOND % 60, 2);
        write_fraction(w, civil.time, stored);
        write_place(w, value, stored);
    }
}
