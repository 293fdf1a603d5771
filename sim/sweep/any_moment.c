/* See any_moment.h. */
#include "sim/sweep/any_moment.h"

#include "reports/fields.h"
#include "sim/base/units.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/periods.h"
#include "sim/scenario/setting_names.h"

#include <stdlib.h>

#define MOST_MOMENTS 1000 /* that are advised */

/* Workers and replays load the file again, so the window must be among the overrides. */
static void set_window(struct sim_scenario *scenario, wg_time window) {
    struct text overrides = {0};
    char value[SIM_QUANTITY_BYTES];
    sim_quantity_format(&sim_durations, (uint64_t)window, value);
    text_add(&overrides, scenario->overrides != NULL ? scenario->overrides : "");
    sim_overrides_add(&overrides, wg_phrase("anyMoment=%s", value).text);
    free(scenario->overrides);
    scenario->overrides = overrides.ptr;
    scenario->any_moment = window;
    scenario->has_any_phase = false;
}

void cli_allow_any_moment(struct cli_selection *selection) {
    wg_time common = 0;
    uint32_t timed = 0;
    for (uint32_t i = 0; selection->variation != NULL && i < selection->count; i++) {
        wg_time period = sim_longest_period(selection->scenarios[i]);
        common = period > common ? period : common;
    }
    for (uint32_t i = 0; i < selection->count; i++) {
        struct sim_scenario *scenario = selection->scenarios[i];
        bool is_timed = sim_has_timed_entry(scenario);
        if (is_timed && scenario->any_moment == 0) {
            set_window(scenario, common > 0 ? common : sim_longest_period(scenario));
        }
        timed += is_timed;
    }
    if (timed == 0) {
        fputs("waggle: warning: --any-moment moves nothing, because no fault or step has `at`\n",
              stderr);
    }
}

static wg_time longest_value(const json_t *plan, size_t index, const char *key) {
    const json_t *rows = json_object_get(plan, "rows");
    wg_time longest = 0;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *values = json_object_get(json_array_get(rows, i), "values");
        wg_time period = sim_period_of(key, json_string_value(json_array_get(values, index)));
        longest = period > longest ? period : longest;
    }
    return longest;
}

static wg_time shortest_window(const struct cli_selection *selection) {
    wg_time shortest = selection->scenarios[0]->any_moment;
    for (uint32_t i = 1; i < selection->count; i++) {
        wg_time window = selection->scenarios[i]->any_moment;
        shortest = window < shortest ? window : shortest;
    }
    return shortest;
}

/* A burst affects duplicates only until its positions are distributed, so two moments should fall
 * into such a time. */
static void note_moments_needed(const struct cli_selection *selection) {
    wg_time needed = 0;
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        wg_time interval = scenario->cluster.distribution_interval;
        wg_time own = interval > 0 ? 2 * sim_burst_period(scenario) / interval : 0;
        needed = own > needed ? own : needed;
    }
    if (needed > 0) {
        json_object_set_new(selection->variation, "moments_for_bursts",
                            json_integer(needed < MOST_MOMENTS ? needed : MOST_MOMENTS));
    }
}

void cli_add_moment_caveats(const struct cli_selection *selection) {
    struct sim_timed_entry least = sim_least_free_entry(selection->scenarios, selection->count);
    json_t *plan = selection->variation, *keys = json_object_get(plan, "keys"), *entry;
    size_t i;
    wg_time longest = 0;
    json_array_foreach(keys, i, entry) {
        struct wg_phrase key = sim_scenario_key_for(wg_text_field(entry, "key"), NULL);
        const struct sim_scenario *first = selection->scenarios[0];
        if (first->has_any_phase && !least.follows_event && sim_period_has_any_phase(key.text)) {
            continue;
        }
        wg_time period = longest_value(plan, i, key.text);
        struct wg_phrase caveat = sim_moment_caveat(least, shortest_window(selection), period);
        if (caveat.text[0] != '\0') {
            json_object_set_new(entry, "caveat", json_string(caveat.text));
        }
        if (caveat.text[0] != '\0' && period > longest) { /* its window suits the other keys too */
            longest = period;
            json_object_set_new(plan, "caveat", json_string(caveat.text));
        }
    }
    note_moments_needed(selection);
}
