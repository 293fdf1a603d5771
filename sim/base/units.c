/* Parses and formats numbers with units. */
#include "sim/base/units.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DAY UINT64_C(86400000000000)
static const struct sim_quantity_unit printed_durations[] = {
    {"min", UINT64_C(60000000000)}, {"day", DAY},          {"days", DAY},
    {"year", 365 * DAY},            {"years", 365 * DAY}, {NULL, 0}};
const struct sim_quantity sim_durations = {.what = "a duration",
                                           .example = "30s",
                                           .has_parts = true,
                                           .units = {{"ns", 1},
                                                     {"us", 1000},
                                                     {"ms", 1000000},
                                                     {"s", 1000000000},
                                                     {"m", UINT64_C(60000000000)},
                                                     {"h", UINT64_C(3600000000000)},
                                                     {"d", DAY}},
                                           .printed_units = printed_durations};

/* Spring's KB to TB are powers of 1024. Kubernetes' k to T are powers of 1000. */
#define TEBI (UINT64_C(1) << 40)
static const struct sim_quantity_unit other_sizes[] = {
    {"TiB", TEBI},
    {"Ki", 1 << 10}, {"Mi", 1 << 20}, {"Gi", 1 << 30},   {"Ti", TEBI},
    {"KB", 1 << 10}, {"MB", 1 << 20}, {"GB", 1 << 30},   {"TB", TEBI},
    {"k", 1000},     {"M", 1000000},  {"G", 1000000000}, {"T", UINT64_C(1000000000000)},
    {NULL, 0}};
const struct sim_quantity sim_sizes = {
    .what = "a size",
    .example = "64KiB",
    .units = {{"B", 1}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}},
    .other_units = other_sizes};

static const struct sim_quantity_unit per_day[] = {{"/d", 1}, {NULL, 0}}; /* divided later */
#define RATES_OF(things)                                                                           \
    {.what = "a rate",                                                                             \
     .example = "20/s",                                                                            \
     .units = {{"/h", 1}, {"/m", 60}, {"/s", 3600}},                                               \
     .other_units = per_day,                                                                       \
     .printed_units =                                                                              \
         (const struct sim_quantity_unit[]){{"/min", 60}, {things "/s", 3600}, {NULL, 0}}}
const struct sim_quantity sim_rates = RATES_OF("instances");
const struct sim_quantity sim_record_rates = RATES_OF("records");
const struct sim_quantity sim_percentages = {
    .what = "a percentage", .example = "2%", .units = {{"%", 10000}}};

bool cli_parse_u64(const char *text, uint64_t max, uint64_t *ret_value) {
    uint64_t value = 0;
    if (*text == '\0') {
        return false;
    }
    for (; *text != '\0'; text++) {
        if (*text < '0' || *text > '9') {
            return false;
        }
        uint64_t digit = (uint64_t)(*text - '0');
        if (digit > max || value > (max - digit) / 10) {
            return false;
        }
        value = value * 10 + digit;
    }
    *ret_value = value;
    return true;
}

static size_t count_digits(const char *text) {
    return strspn(text, "0123456789");
}

/* The length of the whole number at the start of the text, with its thousands separators. */
static size_t grouped_length(const char *text) {
    size_t len = count_digits(text);
    bool may_have_groups = len >= 1 && len <= 3 && text[0] != '0';
    while (may_have_groups && text[len] == ',' && count_digits(text + len + 1) == 3) {
        len += 4;
    }
    return len;
}

bool sim_has_stray_comma(const char *text) {
    size_t len = grouped_length(text);
    if (len > 0 && text[len] == '.') {
        len += 1 + count_digits(text + len + 1);
    }
    return len > 0 && text[len] == ',' && isdigit((unsigned char)text[len + 1]);
}

/* The number in front of the unit: value = mantissa / 10^decimals. NULL if there is none. */
static const char *parse_number(const char *text, uint64_t *ret_mantissa, uint32_t *ret_decimals) {
    size_t whole = grouped_length(text);
    size_t decimals = text[whole] == '.' ? count_digits(text + whole + 1) : 0;
    const char *end = text + whole + (text[whole] == '.') + decimals;
    if (whole == 0 || (text[whole] == '.' && decimals == 0) || decimals > 9) {
        return NULL;
    }
    uint64_t mantissa = 0;
    for (; text < end; text++) {
        if (isdigit((unsigned char)*text) &&
            (__builtin_mul_overflow(mantissa, 10, &mantissa) ||
             __builtin_add_overflow(mantissa, *text - '0', &mantissa))) {
            return NULL;
        }
    }
    *ret_mantissa = mantissa;
    *ret_decimals = (uint32_t)decimals;
    return end;
}

bool cli_parse_count(const char *text, uint64_t max, uint64_t *ret_value) {
    uint64_t value;
    uint32_t decimals;
    const char *end = parse_number(text, &value, &decimals);
    if (end == NULL || *end != '\0' || decimals > 0 || value > max) {
        return false;
    }
    *ret_value = value;
    return true;
}

/* mantissa / 10^decimals * factor, if that fits. A result that is not whole is rounded, unless it
 * must be exact, the unit is the smallest one, or nothing would be left. */
static bool scale(uint64_t mantissa, uint32_t decimals, uint64_t factor, bool must_be_exact,
                  uint64_t *ret_value) {
    uint64_t divisor = 1;
    for (; decimals > 0; decimals--) {
        divisor *= 10;
    }
    __uint128_t product = (__uint128_t)mantissa * factor;
    __uint128_t rounded = (product + divisor / 2) / divisor;
    *ret_value = (uint64_t)rounded;
    return rounded <= INT64_MAX &&
           (product % divisor == 0 || (!must_be_exact && factor > 1 && rounded > 0));
}

static const struct sim_quantity_unit *find_unit(const struct sim_quantity_unit *units,
                                                 const char *text, size_t len) {
    for (; units != NULL && units->name != NULL; units++) {
        if (strlen(units->name) == len && memcmp(units->name, text, len) == 0) {
            return units;
        }
    }
    return NULL;
}

/* Steps over the unit, and the spaces around it; NULL if there is no such unit. */
static const struct sim_quantity_unit *take_unit(const struct sim_quantity *kind, bool is_compact,
                                                 const char **text) {
    *text += !is_compact && (*text)[0] == ' ' && (*text)[1] != '\0';
    size_t len = strcspn(*text, kind->has_parts ? "0123456789 " : "");
    const struct sim_quantity_unit *unit = find_unit(kind->units, *text, len);
    unit = unit != NULL ? unit : find_unit(kind->other_units, *text, len);
    unit = unit != NULL || is_compact ? unit : find_unit(kind->printed_units, *text, len);
    if (unit != NULL) {
        *text += len;
        *text += !is_compact && (*text)[0] == ' ' && isdigit((unsigned char)(*text)[1]);
    }
    return unit;
}

/* Weeks and days, then after a T hours, minutes and seconds, in either case. `text` follows the
 * P. Months and years have no fixed length and are rejected. */
static struct sim_parsed_quantity parse_iso_duration(const char *text) {
    const char *allowed = "wd";
    bool has_time = false;
    uint64_t sum = 0;
    do {
        uint64_t mantissa, part;
        uint32_t decimals;
        if (!has_time && tolower((unsigned char)*text) == 't') {
            has_time = true;
            allowed = "hms";
            text++;
        }
        if (strchr(text, ',') != NULL) { /* ISO 8601 reads it as a decimal point */
            return (struct sim_parsed_quantity){SIM_QUANTITY_COMMA, 0, text};
        }
        const char *rest = parse_number(text, &mantissa, &decimals);
        if (rest == NULL || *rest == '\0') {
            return (struct sim_parsed_quantity){
                rest == NULL ? SIM_QUANTITY_NO_NUMBER : SIM_QUANTITY_NO_UNIT, 0, text};
        }
        const char *letter = strchr(allowed, tolower((unsigned char)*rest));
        if (letter == NULL) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_UNKNOWN_UNIT, 0, rest};
        }
        uint64_t factor = *letter == 'w' ? 7 * find_unit(sim_durations.units, "d", 1)->factor
                                         : find_unit(sim_durations.units, letter, 1)->factor;
        if (!scale(mantissa, decimals, factor, true, &part) || part > INT64_MAX - sum) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_OUT_OF_RANGE, 0, text};
        }
        sum += part;
        allowed = letter + 1;
        text = rest + 1;
    } while (*text != '\0');
    return (struct sim_parsed_quantity){SIM_QUANTITY_OK, sum, NULL};
}

static bool is_iso_duration(const char *text) {
    return tolower((unsigned char)text[0]) == 'p' &&
           (isdigit((unsigned char)text[1]) || tolower((unsigned char)text[1]) == 't');
}

/* A time on a timeline, which always ends with seconds: 1:25, 1:25.425 or 2:01:25. */
static struct sim_parsed_quantity parse_clock(const char *text) {
    uint64_t ns = 0, part;
    uint32_t fields = 0, decimals = 0;
    const char *rest = text;
    do {
        const char *field = rest + (fields > 0);
        size_t digits = count_digits(field);
        bool fits = fields++ == 0 ? digits <= 6 : digits == 2 && field[0] < '6';
        if (!fits || (rest = parse_number(field, &part, &decimals)) == NULL) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_NO_NUMBER, 0, text};
        }
        scale(part, decimals, 1000000000, true, &part);
        ns = ns * 60 + part;
    } while (*rest == ':' && fields < 3 && decimals == 0);
    if (*rest != '\0' || strchr(text, ',') != NULL) {
        return (struct sim_parsed_quantity){SIM_QUANTITY_NO_NUMBER, 0, text};
    }
    return (struct sim_parsed_quantity){SIM_QUANTITY_OK, ns, NULL};
}

static struct sim_parsed_quantity parse_quantity(const struct sim_quantity *kind, const char *text,
                                                 bool is_compact) {
    uint64_t sum = 0;
    if (kind == &sim_durations && is_iso_duration(text)) {
        return parse_iso_duration(text + 1);
    }
    if (kind == &sim_durations && !is_compact && text[count_digits(text)] == ':') {
        return parse_clock(text);
    }
    do {
        uint64_t mantissa, part;
        uint32_t decimals;
        if (is_compact ? strchr(text, ',') != NULL : sim_has_stray_comma(text)) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_COMMA, 0, text};
        }
        const char *rest = parse_number(text, &mantissa, &decimals);
        if (rest == NULL) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_NO_NUMBER, 0, text};
        }
        if (*rest == '\0') {
            return (struct sim_parsed_quantity){SIM_QUANTITY_NO_UNIT, 0, text};
        }
        const struct sim_quantity_unit *unit = take_unit(kind, is_compact, &rest);
        if (unit == NULL) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_UNKNOWN_UNIT, 0, rest};
        }
        if (!scale(mantissa, decimals, unit->factor, is_compact, &part) || part > INT64_MAX - sum) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_OUT_OF_RANGE, 0, text};
        }
        sum += unit == per_day ? (part + 12) / 24 : part;
        text = rest;
    } while (*text != '\0');
    return (struct sim_parsed_quantity){SIM_QUANTITY_OK, sum, NULL};
}

struct sim_parsed_quantity sim_quantity_parse(const struct sim_quantity *kind, const char *text) {
    return parse_quantity(kind, text, false);
}

int64_t sim_compact_quantity_value(const struct sim_quantity *kind, const char *text) {
    struct sim_parsed_quantity parsed = parse_quantity(kind, text, true);
    return parsed.status == SIM_QUANTITY_OK ? (int64_t)parsed.value : -1;
}

const char *sim_number_hint(const char *text) {
    return sim_quantity_parse(&sim_durations, text).status == SIM_QUANTITY_COMMA
               ? "a comma may only separate thousands, as in 1,500; write decimals as in 1.5"
               : NULL;
}

int64_t sim_quantity_value(const struct sim_quantity *kind, const char *text) {
    struct sim_parsed_quantity parsed = sim_quantity_parse(kind, text);
    return parsed.status == SIM_QUANTITY_OK ? (int64_t)parsed.value : -1;
}

void sim_quantity_format(const struct sim_quantity *kind, uint64_t value,
                         char out[static SIM_QUANTITY_BYTES]) {
    const struct sim_quantity_unit *unit = kind->units;
    while (value != 0 && unit[1].name != NULL && value % unit[1].factor == 0) {
        unit++;
    }
    if (value % unit->factor != 0) { /* a percentage */
        snprintf(out, SIM_QUANTITY_BYTES, "%" PRIu64 ".%04" PRIu64 "%s", value / unit->factor,
                 value % unit->factor, unit->name);
    } else {
        snprintf(out, SIM_QUANTITY_BYTES, "%" PRIu64 "%s", value / unit->factor, unit->name);
    }
}

bool cli_parse_duration(const char *text, int64_t *ret_ns) {
    int64_t ns = sim_quantity_value(&sim_durations, text);
    if (ns <= 0 || ns > INT64_MAX / 2) {
        return false;
    }
    *ret_ns = ns;
    return true;
}
