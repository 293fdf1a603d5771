/* Parses and formats numbers with units. */
#include "sim/base/units.h"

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
const struct sim_quantity sim_sizes = {
    "a size", "64KiB", false, {{"B", 1}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}}};
const struct sim_quantity sim_rates = {
    "a rate", "20/s", false, {{"/h", 1}, {"/m", 60}, {"/s", 3600}}};
const struct sim_quantity sim_percentages = {"a percentage", "2%", false, {{"%", 10000}}};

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

/* Steps over the unit and returns its factor; 0 if there is no such unit. */
static uint64_t take_unit(const struct sim_quantity *kind, const char **text) {
    size_t len = strcspn(*text, kind->has_parts ? "0123456789" : "");
    for (const struct sim_quantity_unit *unit = kind->units; unit->name != NULL; unit++) {
        if (strlen(unit->name) == len && memcmp(unit->name, *text, len) == 0) {
            *text += len;
            return unit->factor;
        }
    }
    return 0;
}

struct sim_parsed_quantity sim_quantity_parse(const struct sim_quantity *kind, const char *text) {
    uint64_t sum = 0;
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
        uint64_t factor = take_unit(kind, &rest);
        if (factor == 0) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_UNKNOWN_UNIT, 0, rest};
        }
        if (!scale(mantissa, decimals, factor, &part) || part > INT64_MAX - sum) {
            return (struct sim_parsed_quantity){SIM_QUANTITY_OUT_OF_RANGE, 0, text};
        }
        sum += part;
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
