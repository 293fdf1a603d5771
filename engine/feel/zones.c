/* The time zones that are known by name, with the rules of 2024 for all years. A run must not
 * depend on the machine's zone database. */
#include "feel/calendar.h"

enum summer { NO_SUMMER, EUROPEAN, AMERICAN, AUSTRALIAN };

struct feel_zone {
    const char *name;
    int32_t minutes; /* ahead of UTC in winter */
    enum summer summer;
};

static const struct feel_zone zones[] = {
    {"UTC", 0, NO_SUMMER},
    {"GMT", 0, NO_SUMMER},
    {"Etc/UTC", 0, NO_SUMMER},
    {"Europe/Dublin", 0, EUROPEAN},
    {"Europe/Lisbon", 0, EUROPEAN},
    {"Europe/London", 0, EUROPEAN},
    {"CET", 60, EUROPEAN},
    {"Europe/Amsterdam", 60, EUROPEAN},
    {"Europe/Berlin", 60, EUROPEAN},
    {"Europe/Brussels", 60, EUROPEAN},
    {"Europe/Budapest", 60, EUROPEAN},
    {"Europe/Copenhagen", 60, EUROPEAN},
    {"Europe/Madrid", 60, EUROPEAN},
    {"Europe/Oslo", 60, EUROPEAN},
    {"Europe/Paris", 60, EUROPEAN},
    {"Europe/Prague", 60, EUROPEAN},
    {"Europe/Rome", 60, EUROPEAN},
    {"Europe/Stockholm", 60, EUROPEAN},
    {"Europe/Vienna", 60, EUROPEAN},
    {"Europe/Warsaw", 60, EUROPEAN},
    {"Europe/Zurich", 60, EUROPEAN},
    {"Europe/Athens", 120, EUROPEAN},
    {"Europe/Bucharest", 120, EUROPEAN},
    {"Europe/Helsinki", 120, EUROPEAN},
    {"Europe/Istanbul", 180, NO_SUMMER},
    {"Europe/Moscow", 180, NO_SUMMER},
    {"America/New_York", -300, AMERICAN},
    {"America/Toronto", -300, AMERICAN},
    {"America/Chicago", -360, AMERICAN},
    {"America/Denver", -420, AMERICAN},
    {"America/Los_Angeles", -480, AMERICAN},
    {"America/Sao_Paulo", -180, NO_SUMMER},
    {"America/Mexico_City", -360, NO_SUMMER},
    {"Africa/Johannesburg", 120, NO_SUMMER},
    {"Asia/Riyadh", 180, NO_SUMMER},
    {"Asia/Dubai", 240, NO_SUMMER},
    {"Asia/Kolkata", 330, NO_SUMMER},
    {"Asia/Bangkok", 420, NO_SUMMER},
    {"Asia/Jakarta", 420, NO_SUMMER},
    {"Asia/Hong_Kong", 480, NO_SUMMER},
    {"Asia/Shanghai", 480, NO_SUMMER},
    {"Asia/Singapore", 480, NO_SUMMER},
    {"Asia/Seoul", 540, NO_SUMMER},
    {"Asia/Tokyo", 540, NO_SUMMER},
    {"Australia/Melbourne", 600, AUSTRALIAN},
    {"Australia/Sydney", 600, AUSTRALIAN},
};

static const struct feel_zone *find_zone(struct wg_bytes name) {
    for (size_t i = 0; i < FEEL_COUNT(zones); i++) {
        if (feel_spells(name, zones[i].name)) {
            return &zones[i];
        }
    }
    return NULL;
}

bool feel_zone_is_known(struct wg_bytes name) {
    return find_zone(name) != NULL;
}

const struct feel_zone *feel_zone_named(struct wg_feel *feel, struct wg_bytes name) {
    const struct feel_zone *zone = find_zone(name);
    if (zone == NULL) {
        feel_fail(feel, "the time zone `%` is not supported; write an offset such as +02:00", name);
    }
    return zone;
}

const char *feel_zone_name(const struct feel_zone *zone) {
    return zone->name;
}

/* Whether `ticks` has reached that hour of the first Sunday from that day on, in its own year. */
static bool reached(int64_t ticks, int64_t month, int64_t day, int64_t hour) {
    int64_t first = feel_ticks_of(feel_civil_of(ticks).year, month, day);
    return ticks >= first + (7 - feel_civil_of(first).weekday) * FEEL_DAY + hour * FEEL_HOUR;
}

int64_t feel_zone_offset(const struct feel_zone *zone, int64_t utc_ticks) {
    int64_t offset = zone->minutes * FEEL_MINUTE;
    int64_t winter = utc_ticks + offset;
    bool summer = false;
    if (zone->summer == EUROPEAN) {
        summer = reached(utc_ticks, 3, 25, 1) && !reached(utc_ticks, 10, 25, 1);
    } else if (zone->summer == AMERICAN) {
        summer = reached(winter, 3, 8, 2) && !reached(winter, 11, 1, 1);
    } else if (zone->summer == AUSTRALIAN) {
        summer = reached(winter, 10, 1, 2) || !reached(winter, 4, 1, 2);
    }
    return summer ? offset + FEEL_HOUR : offset;
}
