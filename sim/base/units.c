/* Parses and formats numbers with units. */
#include "sim/base/units.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

const struct sim_quantity sim_durations = {.what = "a duration",
                                           .example = "30s",
                                           .has_parts = true,
                                           .units = {{"ns", 1},
                                                     {"us", 1000},
                                                     {"ms", 1000000},
                                                     {"s", 1000000000},
                                                     {"m", UINT64_C(60000000000)},
                                                     {"h", UINT64_C(3600000000000)},
                                                     {"d", UINT64_C(86400000000000)}}};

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
const struct sim_quantity sim_rates = {.what = "a rate",
                                       .example = "20/s",
                                       .units = {{"/h", 1}, {"/m", 60}, {"/s", 3600}},
                                       .other_units = per_day};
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

/* The number in front of the unit: value = mantissa / 10^decimals. NULL if there is none. */
static const char *parse_number(const char *text, uint64_t *ret_mantissa, uint32_t *ret_decimals) {
    uint64_t mantissa = 0;
    uint32_t decimals = 0;
    bool digits = false;
    bool point = false;
    for (; (*text >= '0' && *text <= '9') || (*text == '.' && !point && digits); text++) {
        if (*text == '.') {
            point = true;
            digits = false;
            continue;
        }
        digits = true;
        decimals += point ? 1 : 0;
        uint64_t digit = (uint64_t)(*text - '0');
        if (mantissa > (UINT64_MAX - digit) / 10 || decimals > 9) {
            return NULL;
        }
        mantissa = mantissa * 10 + digit;
    }
    *ret_mantissa = mantissa;
    *ret_decimals = decimals;
    return digits ? text : NULL;
}

/* mantissa / 10^decimals * factor when that is whole and fits. */
static bool scale(uint64_t mantissa, uint32_t decimals, uint64_t factor, uint64_t *ret_value) {
    uint64_t product;
    for (; decimals > 0 && factor % 10 == 0; decimals--) {
        factor /= 10; /* first, or 30.123456789s would not fit on the way */
    }
    if (__builtin_mul_overflow(mantissa, factor, &product)) {
        return false;
    }
    for (; decimals > 0; decimals--) {
        if (product % 10 != 0) {
            return false;
        }
        product /= 10;
    }
    *ret_value = product;
    return product <= INT64_MAX;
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

/* Steps over the unit; NULL if there is no such unit. */
static const struct sim_quantity_unit *take_unit(const struct sim_quantity *kind,
                                                 const char **text) {
    size_t len = strcspn(*text, kind->has_parts ? "0123456789" : "");
    const struct sim_quantity_unit *unit = find_unit(kind->units, *text, len);
    unit = unit != NULL ? unit : find_unit(kind->other_units, *text, len);
    *text += unit != NULL ? len : 0;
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
        if (!scale(mantissa, decimals, factor, &part) || part > INT64_MAX - sum) {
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

struct sim_parsed_quantity sim_quantity_parse(const struct sim_quantity *kind, const char *text) {
    uint64_t sum = 0;
    if (kind == &sim_durations && is_iso_duration(text)) {
        return parse_iso_duration(text + 1);
    }
    do {
        uint64_t mantissa, part;
        uint32_t decimals;
        const char *rest = parse_number(text, &mantissa, &decimals);
        if (rest == NULL) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_NO_NUMBER, 0, text};
        }
        if (*rest == '\0') {
            return (struct sim_parsed_quantity){SIM_QUANTITY_NO_UNIT, 0, text};
        }
        const struct sim_quantity_unit *unit = take_unit(kind, &rest);
        if (unit == NULL) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_UNKNOWN_UNIT, 0, rest};
        }
        if (!scale(mantissa, decimals, unit->factor, &part) || part > INT64_MAX - sum) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_OUT_OF_RANGE, 0, text};
        }
        sum += unit == per_day ? (part + 12) / 24 : part;
        text = rest;
    } while (*text != '\0');
    return (struct sim_parsed_quantity){SIM_QUANTITY_OK, sum, NULL};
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
