/* Parses numbers and durations. */
#include "sim/base/units.h"

#include <stdlib.h>
#include <string.h>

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

/* One number with its unit; -1 if there is none. */
static int64_t take_duration_part(const char **text) {
    static const struct {
        const char *name;
        int64_t ns;
    } units[] = {{"ms", 1000000},
                 {"s", 1000000000},
                 {"m", INT64_C(60000000000)},
                 {"h", INT64_C(3600000000000)}};
    size_t digits = strspn(*text, "0123456789");
    for (size_t i = 0; i < sizeof units / sizeof units[0] && digits > 0 && digits < 7; i++) {
        size_t letters = strlen(units[i].name);
        if (strncmp(*text + digits, units[i].name, letters) == 0) {
            int64_t count = strtoll(*text, NULL, 10);
            *text += digits + letters;
            return count * units[i].ns;
        }
    }
    return -1;
}

bool cli_parse_duration(const char *text, int64_t *ret_ns) {
    int64_t sum = 0;
    while (*text != '\0') {
        int64_t part = take_duration_part(&text);
        if (part < 0 || part > INT64_MAX / 2 - sum) {
            return false;
        }
        sum += part;
    }
    if (sum > 0) {
        *ret_ns = sum;
    }
    return sum > 0;
}
