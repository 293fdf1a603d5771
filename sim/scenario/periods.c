/* See periods.h. */
#include "sim/scenario/periods.h"

#include "reports/moment.h"
#include "sim/base/units.h"
#include "sim/world/spec/load_end.h"

#include <fnmatch.h>
#include <jansson.h>
#include <string.h>

#define HOUR (60 * WG_MINUTE)
#define DAY (24 * HOUR)
#define LONGEST_WINDOW (30 * DAY) /* that `anyMoment` accepts */
#define UNKNOWN_PERIOD 1

static wg_time longer(wg_time a, wg_time b) {
    return a > b ? a : b;
}

static bool is_period_key(const char *key) {
    static const char *const patterns[] = {"*Interval",    "*-interval",  "*Period",
                                           "*.bulk.delay", "*.syncEvery", "*DatePattern"};
    if (fnmatch("cluster.*", key, 0) == 0) { /* the seed chooses their phase */
        return false;
    }
    bool found = false;
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
        found |= fnmatch(patterns[i], key, 0) == 0;
    }
    return found;
}

/* The smallest field of a date pattern says how often it rolls over. */
static wg_time period_of_pattern(const char *pattern) {
    return strchr(pattern, 's') != NULL   ? WG_SECOND
           : strchr(pattern, 'm') != NULL ? WG_MINUTE
           : strchr(pattern, 'H') != NULL ? HOUR
                                          : DAY;
}

wg_time sim_period_of(const char *key, const char *value) {
    if (!is_period_key(key)) {
        return 0;
    }
    if (fnmatch("*DatePattern", key, 0) == 0) {
        return period_of_pattern(value);
    }
    uint64_t seconds = 0;
    if (fnmatch("*.bulk.delay", key, 0) == 0 && cli_parse_u64(value, 86400, &seconds)) {
        return longer((wg_time)seconds * WG_SECOND, UNKNOWN_PERIOD);
    }
    return longer(sim_quantity_value(&sim_durations, value), UNKNOWN_PERIOD);
}

bool sim_period_has_any_phase(const char *key) { return fnmatch("*.bulk.delay", key, 0) == 0; }

struct search {
    wg_time most; /* longer periods do not matter */
    wg_time longest;
};

static void consider(struct search *search, wg_time period) {
    search->longest = period <= search->most ? longer(search->longest, period) : search->longest;
}

static void consider_args(struct search *search, const char *path, json_t *value) {
    const char *key;
    json_t *member;
    json_object_foreach(value, key, member) {
        consider_args(search, wg_phrase("%s.%s", path, key).text, member);
    }
    if (json_is_string(value)) {
        consider(search, sim_period_of(path, json_string_value(value)));
    } else if (json_is_integer(value)) {
        struct wg_phrase text = wg_phrase("%" JSON_INTEGER_FORMAT, json_integer_value(value));
        consider(search, sim_period_of(path, text.text));
    }
}

wg_time sim_burst_period(const struct sim_scenario *scenario) {
    wg_time longest = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        longest = longer(longest, sim_load_period(&scenario->workloads[i]));
    }
    return longest;
}

/* A timer of hours that never ticks in the scenario, such as a daily rollover, does not matter. */
wg_time sim_longest_period(const struct sim_scenario *scenario) {
    struct search search = {.most = longer(HOUR, scenario->duration), .longest = WG_SECOND};
    search.most = longer(search.most, sim_load_end(scenario));
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        consider(&search, scenario->workloads[i].burst_every);
        consider(&search, scenario->workloads[i].quiet_every);
    }
    consider(&search, scenario->cluster.snapshot_period);
    consider(&search, scenario->cluster.distribution_interval);
    consider(&search, scenario->cluster.store.every);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        consider(&search, scenario->services[i].sync_every);
    }
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const char *text = scenario->exporters[i].args_json;
        json_t *args = text != NULL ? json_loads(text, 0, NULL) : NULL;
        consider_args(&search, "args", args);
        json_decref(args);
    }
    return search.longest;
}

struct wg_phrase sim_moment_caveat(struct sim_timed_entry entry, wg_time any_moment,
                                   wg_time period) {
    if (entry.name != NULL && entry.follows_event && period > 0) {
        return wg_phrase("this holds only with %s after its event, so use a range in `at`",
                         entry.name);
    }
    wg_time range = entry.range + any_moment;
    if (entry.name == NULL || range >= period) {
        return (struct wg_phrase){""};
    }
    struct wg_phrase at = wg_moment_time(entry.at);
    struct wg_phrase when =
        range == 0 ? wg_phrase("at %s", at.text)
                   : wg_phrase("between %s and %s", at.text, wg_moment_time(entry.at + range).text);
    char window[SIM_QUANTITY_BYTES];
    sim_quantity_format(&sim_durations,
                        (uint64_t)(period < LONGEST_WINDOW ? period : LONGEST_WINDOW), window);
    struct wg_phrase option =
        any_moment > 0 ? wg_phrase("--set anyMoment=%s", window) : wg_phrase("--any-moment");
    return wg_phrase("this holds only with %s %s, so run with `%s`", entry.name, when.text,
                     option.text);
}
