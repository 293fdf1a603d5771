/* Builds the answers of why.h, and decides which effects are large. */
#include "reports/why/why.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"

#include <inttypes.h>

/* Leaving anything out changes the rest of a run a little, which can move a figure by a quarter. */
#define LEAST_EFFECT (1.0 / 3)
#define SLIGHT_EFFECT 0.1
#define LEAST_SHARE_OF_LARGEST 0.5

static json_t *value_json(struct wg_figure value) {
    return value.known ? json_integer((json_int_t)value.value) : json_null();
}

static struct wg_phrase hash_of(const struct wg_run_result *run) {
    return wg_phrase("%016" PRIx64, run->hash);
}

json_t *wg_why_new(const struct wg_why_subject *subject) {
    const struct wg_run_result *run = subject->run;
    const struct wg_limit *limit = subject->limit;
    struct wg_phrase name =
        limit != NULL ? wg_phrase("%s", limit->name) : wg_limit_name(subject->figure->name);
    json_t *answer = sim_must(json_pack(
        "{s:o, s:I, s:s, s:s?, s:o, s:o, s:s, s:o}", "scenario", wg_json_text(run->scenario),
        "seed", (json_int_t)run->seed, "hash", hash_of(run).text, "figure",
        subject->figure != NULL ? subject->figure->name : NULL, "name", wg_json_text(name.text),
        "exporter", wg_json_text(subject->exporter), "unit",
        wg_unit_key(limit != NULL ? limit->unit : subject->figure->unit), "value",
        value_json(wg_why_value(subject, run))));
    if (subject->partition != 0) {
        json_object_set_new(answer, "partition", json_integer(subject->partition));
    }
    json_object_set_new(answer, "span_ns", json_integer(run->scenario_end_ns));
    return answer;
}

static json_t *value_in(const struct wg_why_subject *subject, const struct wg_run_result *run) {
    return run != NULL ? value_json(wg_why_value(subject, run)) : json_null();
}

void wg_why_add_trial(json_t *answer, json_t *trial, const struct wg_why_subject *subject,
                      const struct wg_run_result *without) {
    json_object_set_new(trial, "value", value_in(subject, without));
    json_array_append_new(json_object_get(answer, "without"), trial);
}

/* How much better the figure is `without`, as a share of the larger value. */
static double gain(const struct wg_limit *limit, struct wg_figure with, uint64_t without) {
    if (!with.known) {
        return limit != NULL && without >= limit->min && without <= limit->max;
    }
    bool is_too_low = limit != NULL && (with.value < limit->min || limit->max == WG_NO_MAXIMUM);
    uint64_t high = is_too_low ? without : with.value, low = is_too_low ? with.value : without;
    return high > low ? (double)(high - low) / (double)high : 0;
}

static double effect_of(const json_t *trial, const struct wg_why_subject *subject) {
    return json_is_integer(json_object_get(trial, "value"))
               ? gain(subject->limit, wg_why_value(subject, subject->run),
                      wg_count_field(trial, "value"))
               : 0;
}

static bool meets_missed_limit(const json_t *trial, const struct wg_why_subject *subject) {
    const struct wg_limit *limit = subject->limit;
    uint64_t value = wg_count_field(trial, "value");
    return limit != NULL && wg_limit_is_missed(limit) &&
           json_is_integer(json_object_get(trial, "value")) && value >= limit->min &&
           value <= limit->max;
}

static void mark(json_t *trial, const struct wg_why_subject *subject, double largest_effect) {
    double effect = effect_of(trial, subject);
    bool is_large = effect >= LEAST_EFFECT && effect >= LEAST_SHARE_OF_LARGEST * largest_effect;
    json_object_set_new(trial, "is_cause",
                        json_boolean(is_large || meets_missed_limit(trial, subject)));
}

void wg_why_conclude(json_t *answer, const struct wg_why_subject *subject) {
    const json_t *trials = json_object_get(answer, "without");
    double largest = 0;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        double effect = effect_of(json_array_get(trials, i), subject);
        largest = effect > largest ? effect : largest;
    }
    for (size_t i = 0; i < json_array_size(trials); i++) {
        mark(json_array_get(trials, i), subject, largest);
    }
}

bool wg_why_needs_calm_trial(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without");
    bool is_needed = json_array_size(trials) > 1;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        is_needed = is_needed && !wg_why_is_cause(json_array_get(trials, i));
    }
    return is_needed;
}

void wg_why_add_calm_trial(json_t *answer, const struct wg_why_subject *subject,
                           const struct wg_run_result *without) {
    const json_t *trials = json_object_get(answer, "without");
    json_t *calm = sim_must(json_pack("{s:o}", "value", value_in(subject, without)));
    mark(calm, subject, 0);
    bool is_each_enough = wg_why_is_cause(calm) && json_array_size(trials) == 2;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        is_each_enough &= effect_of(json_array_get(trials, i), subject) <= SLIGHT_EFFECT;
    }
    json_object_set_new(calm, "is_each_enough", json_boolean(is_each_enough));
    json_object_set_new(answer, "without_any", calm);
}

bool wg_why_depends_on_faults(const json_t *answer) {
    const json_t *trials = json_object_get(answer, "without");
    bool found = wg_why_is_cause(json_object_get(answer, "without_any"));
    for (size_t i = 0; i < json_array_size(trials); i++) {
        found |= wg_why_is_cause(json_array_get(trials, i));
    }
    return found;
}

void wg_why_add_setting_trial(json_t *answer, json_t *trial, const struct wg_why_subject *subject,
                              const struct wg_run_result *without) {
    json_object_set_new(trial, "value", value_in(subject, without));
    json_object_set_new(trial, "is_cause", json_false());
    json_array_append_new(json_object_get(answer, "settings"), trial);
}

bool wg_why_is_cure(const json_t *trial, const struct wg_why_subject *subject) {
    double effect = effect_of(trial, subject);
    return effect >= LEAST_EFFECT || (effect > SLIGHT_EFFECT && meets_missed_limit(trial, subject));
}

bool wg_why_is_unchanged(const json_t *trial, const struct wg_why_subject *subject) {
    struct wg_figure with = wg_why_value(subject, subject->run);
    double change = (double)wg_count_field(trial, "value") - (double)with.value;
    double slack = SLIGHT_EFFECT * (double)with.value;
    return with.known && json_is_integer(json_object_get(trial, "value")) && change <= slack &&
           -change <= slack;
}

bool wg_why_is_better(const struct wg_why_subject *subject, const struct wg_run_result *before,
                      const struct wg_run_result *after) {
    if (before == NULL || after == NULL || !wg_why_value(subject, after).known) {
        return false;
    }
    return gain(subject->limit, wg_why_value(subject, before), wg_why_value(subject, after).value) >
           SLIGHT_EFFECT;
}

json_t *wg_why_trials(const json_t *answer) {
    json_t *all = sim_must(json_array());
    json_array_extend(all, json_object_get(answer, "settings"));
    json_array_extend(all, json_object_get(answer, "without"));
    return all;
}

bool wg_why_is_cause(const json_t *trial) {
    return json_is_true(json_object_get(trial, "is_cause"));
}

enum wg_unit wg_why_unit(const json_t *answer) {
    enum wg_unit unit = WG_UNIT_PER_MILLION;
    while (unit > WG_UNIT_COUNT && !wg_field_is(answer, "unit", wg_unit_key(unit))) {
        unit--;
    }
    return unit;
}

json_t *wg_why_of_report(const struct wg_report *report) {
    json_t *answers = sim_must(json_array());
    for (uint32_t i = 0; i < report->run_count; i++) {
        json_array_extend(answers, report->runs[i].why);
    }
    return answers;
}

void wg_why_attach(const json_t *answers, struct wg_run_result *runs, uint32_t count) {
    for (size_t i = 0; i < json_array_size(answers); i++) {
        json_t *answer = json_array_get(answers, i);
        for (struct wg_run_result *run = runs; run < runs + count; run++) {
            if (run->seed == wg_count_field(answer, "seed") &&
                wg_field_is(answer, "scenario", run->scenario) &&
                wg_field_is(answer, "hash", hash_of(run).text)) {
                run->why = run->why != NULL ? run->why : sim_must(json_array());
                json_array_append(run->why, answer);
            }
        }
    }
}

/* The one without which the figure is lowest; NULL if there is none. */
static const json_t *main_cause(const json_t *trials) {
    const json_t *found = NULL;
    for (size_t i = 0; i < json_array_size(trials); i++) {
        const json_t *trial = json_array_get(trials, i);
        if (wg_why_is_cause(trial) &&
            (found == NULL || wg_int_field(trial, "value") < wg_int_field(found, "value"))) {
            found = trial;
        }
    }
    return found;
}

static bool is_about(const json_t *answer, const struct wg_result_bound *bound) {
    const struct wg_named_figure *figure = wg_figure_named(wg_text_field(answer, "figure"));
    return figure != NULL && bound->subject != NULL && bound->value > bound->limit &&
           bound->value == wg_count_field(answer, "value") &&
           strstr(bound->subject, figure->label) != NULL;
}

void wg_why_set_leading_causes(const struct wg_run_result *run, json_t *object) {
    for (size_t i = 0; i < json_array_size(run->why); i++) {
        const json_t *answer = json_array_get(run->why, i);
        const json_t *cause = main_cause(json_object_get(answer, "without"));
        cause = cause != NULL ? cause : main_cause(json_object_get(answer, "settings"));
        for (uint32_t k = 0; cause != NULL && k < run->violation_count; k++) {
            const struct wg_result_bound *bound = &run->violations[k].bound;
            if (bound->leading_cause == NULL && is_about(answer, bound)) {
                json_object_set(json_array_get(json_object_get(object, "violations"), k),
                                "leading_cause", json_object_get(cause, "name"));
            }
        }
    }
}
