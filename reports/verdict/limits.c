/* Compares the values of limits, and converts them to and from JSON. */
#include "reports/verdict/limits.h"

#include "reports/fields.h"
#include "reports/phrase.h"
#include "reports/stored/members.h"
#include "reports/verdict/unrealistic.h"
#include "sim/base/memory.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static const char *const state_keys[] = {[WG_LIMIT_NOT_APPLICABLE] = "not_applicable",
                                         [WG_LIMIT_MET] = "met",
                                         [WG_LIMIT_NOT_SHOWN] = "not_shown",
                                         [WG_LIMIT_MISSED] = "missed"};

/* The number in an unknown value is a lower bound. */
static enum wg_limit_state state_by_value(const struct wg_limit *limit) {
    uint64_t value = limit->value.value;
    if (limit->value.known || value > limit->max) {
        return value >= limit->min && value <= limit->max ? WG_LIMIT_MET : WG_LIMIT_MISSED;
    }
    if (limit->min > 0 && value >= limit->min && limit->max == WG_NO_MAXIMUM) {
        return WG_LIMIT_MET;
    }
    return limit->absence == WG_NEVER_ENDED          ? WG_LIMIT_MISSED
           : limit->absence == WG_NOTHING_TO_MEASURE ? WG_LIMIT_NOT_APPLICABLE
                                                     : WG_LIMIT_NOT_SHOWN;
}

enum wg_limit_state wg_limit_state(const struct wg_run_result *run, const struct wg_limit *limit) {
    return wg_is_unrealistic(run, limit) ? WG_LIMIT_NOT_SHOWN : state_by_value(limit);
}

bool wg_limit_held(const struct wg_limit *limit) {
    return state_by_value(limit) == WG_LIMIT_MET;
}

bool wg_limit_is_missed(const struct wg_limit *limit) {
    return state_by_value(limit) == WG_LIMIT_MISSED;
}

bool wg_limit_applies(const struct wg_limit *limit) {
    return state_by_value(limit) != WG_LIMIT_NOT_APPLICABLE;
}

bool wg_limit_is_met_maximum(const struct wg_limit *limit) {
    return !limit->counts_events && limit->max != WG_NO_MAXIMUM && wg_limit_held(limit);
}

bool wg_limit_is_one_of(const struct wg_limit *limit, const char *const *beginnings) {
    while (*beginnings != NULL && strncmp(limit->name, *beginnings, strlen(*beginnings)) != 0) {
        beginnings++;
    }
    return *beginnings != NULL;
}

bool wg_limit_is_worse(const struct wg_limit *a, const struct wg_limit *b) {
    if (state_by_value(a) != state_by_value(b)) {
        return state_by_value(a) > state_by_value(b);
    }
    if (a->value.known != b->value.known) {
        return a->value.known == wg_limit_held(a);
    }
    bool lower_is_worse = a->max == WG_NO_MAXIMUM || a->value.value < a->min;
    return lower_is_worse ? a->value.value < b->value.value : a->value.value > b->value.value;
}

bool wg_limit_is_same(const struct wg_limit *a, const struct wg_limit *b) {
    return a->line == b->line && a->min == b->min && a->max == b->max &&
           strcmp(a->name, b->name) == 0 &&
           strcmp(a->exporter == NULL ? "" : a->exporter, b->exporter == NULL ? "" : b->exporter) ==
               0;
}

struct wg_phrase wg_limit_name(const char *figure) {
    struct wg_phrase name = {""};
    for (const unsigned char *at = (const unsigned char *)figure; *at != '\0'; at++) {
        wg_phrase_add(&name, "%s%c", isupper(*at) ? " " : "", tolower(*at));
    }
    return name;
}

void wg_limit_add(struct wg_run_result *run, struct wg_limit limit) {
    limit.max = limit.max >= WG_FIELD_MAX ? WG_NO_MAXIMUM : limit.max;
    for (uint32_t i = 0; i < run->limit_count; i++) {
        struct wg_limit *known = &run->limits[i];
        if (wg_limit_is_same(known, &limit)) {
            if (wg_limit_is_worse(&limit, known)) {
                known->value = limit.value;
                known->absence = limit.absence;
            }
            return;
        }
    }
    limit.name = sim_must_copy(limit.name);
    limit.exporter = limit.exporter == NULL ? NULL : sim_must_copy(limit.exporter);
    limit.detail = limit.detail == NULL ? NULL : sim_must_copy(limit.detail);
    run->limits = sim_must_realloc(run->limits, (run->limit_count + 1) * sizeof limit);
    run->limits[run->limit_count++] = limit;
}

static const char *unit_key(uint32_t unit) { return wg_unit_key(unit); }

static json_t *held(const void *limit) { return json_boolean(wg_limit_held(limit)); }

static json_t *state_of(const void *limit) {
    return json_string(state_keys[state_by_value(limit)]);
}

static void read_absence(const json_t *object, void *owner) {
    struct wg_limit *limit = owner;
    const char *state = wg_text_field(object, "state");
    limit->absence = strcmp(state, state_keys[WG_LIMIT_NOT_APPLICABLE]) == 0 ? WG_NOTHING_TO_MEASURE
                     : strcmp(state, state_keys[WG_LIMIT_NOT_SHOWN]) == 0    ? WG_NOT_MEASURED
                                                                             : WG_NEVER_ENDED;
}

static bool has_lower_bound(const void *owner) {
    const struct wg_limit *limit = owner;
    return !limit->value.known && limit->value.value > 0;
}

static void read_lower_bound(const json_t *object, void *owner) {
    struct wg_limit *limit = owner;
    if (!limit->value.known) {
        limit->value.value = wg_count_field(object, "at_least");
    }
}

#define OWNER struct wg_limit
const struct wg_shape wg_limit_shape = SHAPE(
    {FIELD(name), OR_EMPTY},
    {FIELD(exporter)},
    {FIELD(line)}, /* only to place the key; see SCENARIO_LINE */
    {CHOICE("unit", unit), NAMES_BY(unit_key, WG_UNIT_PER_MILLION + 1)},
    {FIELD(counts_events)},
    {NAMED("value", value.value), KNOWN_BY(value.known), OR_NULL},
    {FIELD(min)},
    {FIELD(max), NULL_IF_NEGATIVE}, /* WG_NO_MAXIMUM */
    {DERIVED("held", held)},
    {DERIVED("state", state_of), .read = read_absence},
    {SCENARIO_LINE(line)},
    {NAMED("at_least", value.value), WHEN(has_lower_bound), .read = read_lower_bound},
    {FIELD(in_some_seed), OPTIONAL},
    {FIELD(detail), OPTIONAL});
#undef OWNER

json_t *wg_limits_to_json(const struct wg_run_result *run) {
    json_t *list = wg_shape_write_all(&wg_limit_shape, run->limits, run->limit_count);
    for (uint32_t i = 0; i < run->limit_count; i++) { /* the state also depends on the run */
        json_string_set(json_object_get(json_array_get(list, i), "state"),
                        state_keys[wg_limit_state(run, &run->limits[i])]);
    }
    return list;
}

/* Reports copy these texts into phrases, and compare the copies. */
static char *shortened(char *text) {
    if (text != nullptr) {
        text[strlen(wg_phrase("%s", text).text)] = '\0';
    }
    return text;
}

static char *unless_empty(char *text) { return text != nullptr && *text != '\0' ? text : nullptr; }

void wg_limits_from_json(const json_t *list, struct wg_run_result *run) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        struct wg_limit stored = {};
        wg_shape_read(&wg_limit_shape, json_array_get(list, i), &stored);
        struct wg_limit limit = stored;
        limit.name = shortened(stored.name);
        limit.exporter = unless_empty(shortened(stored.exporter));
        limit.detail = unless_empty(shortened(stored.detail));
        wg_limit_add(run, limit);
        free(stored.name);
        free(stored.exporter);
        free(stored.detail);
    }
}
