/* Reads and writes numbers with units. What is written reads back as the same number. */
#include "sim/sweep/shrink/quantity.h"

#include "sim/base/units.h"
#include "sim/world/spec/scenario.h"

#include <inttypes.h>
#include <stdio.h>

/* Of each measure the largest first. */
static const struct unit {
    const char *name;
    int64_t size;
    enum shrink_measure measure;
    bool has_fractions;
} units[] = {
    {"", 1, SHRINK_COUNT, false},         {"h", 60 * WG_MINUTE, SHRINK_TIME, false},
    {"m", WG_MINUTE, SHRINK_TIME, false}, {"s", WG_SECOND, SHRINK_TIME, true},
    {"ms", WG_MS, SHRINK_TIME, true},     {"us", WG_US, SHRINK_TIME, true},
    {"ns", 1, SHRINK_TIME, false},        {"/s", 3600, SHRINK_RATE, false},
    {"/m", 60, SHRINK_RATE, false},       {"/h", 1, SHRINK_RATE, false},
    {"%", 10000, SHRINK_SHARE, true},
};
#define UNIT_COUNT (sizeof units / sizeof units[0])

bool shrink_quantity_read(const char *text, struct shrink_quantity *ret) {
    static const struct sim_quantity *const kinds[] = {
        [SHRINK_TIME] = &sim_durations, [SHRINK_RATE] = &sim_rates,
        [SHRINK_SHARE] = &sim_percentages};
    uint64_t count;
    *ret = (struct shrink_quantity){SHRINK_COUNT, -1};
    if (cli_parse_u64(text, INT64_MAX - 2, &count)) {
        ret->value = (int64_t)count;
    }
    while (ret->value < 0 && ret->measure < SHRINK_SHARE) {
        ret->measure++;
        ret->value = sim_quantity_value(kinds[ret->measure], text);
    }
    return ret->value >= 0;
}

static const struct unit *unit_for(struct shrink_quantity quantity) {
    const struct unit *unit = &units[0];
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        if (units[i].measure != quantity.measure) {
            continue;
        }
        unit = &units[i];
        bool fits = unit->has_fractions ? quantity.value >= unit->size || quantity.value == 0
                                        : quantity.value > 0 && quantity.value % unit->size == 0;
        if (fits) {
            break;
        }
    }
    return unit;
}

void shrink_quantity_write(struct shrink_quantity quantity, char out[SHRINK_QUANTITY_ROOM]) {
    const struct unit *unit = unit_for(quantity);
    size_t used =
        (size_t)snprintf(out, SHRINK_QUANTITY_ROOM, "%" PRId64, quantity.value / unit->size);
    int64_t rest = quantity.value % unit->size;
    if (rest > 0) {
        out[used++] = '.';
    }
    for (int64_t place = unit->size / 10; rest > 0 && place > 0; rest %= place, place /= 10) {
        out[used++] = (char)('0' + rest / place);
    }
    snprintf(out + used, SHRINK_QUANTITY_ROOM - used, "%s", unit->name);
}
