/* See incident_causes.h. */
#include "reports/figures/incident_causes.h"

#include "reports/result_parts.h"
#include "sim/base/text.h"

#include <jansson.h>

enum { CAUSES_NAMED = 3 };

const char *wg_incident_cause_of(const struct wg_result_counter *counter) {
    size_t len = strlen(WG_INCIDENT_COUNTER);
    return strncmp(counter->name, WG_INCIDENT_COUNTER, len) == 0 ? counter->name + len : NULL;
}

static text_view meaning_of(text_view type) {
    static const char *const meanings[][2] = {
        {"UNHANDLED_ERROR_EVENT", "nothing catches its error"},
        {"CONDITION_ERROR", "no condition is true"},
        {"EXTRACT_VALUE_ERROR", "an expression fails"},
        {"IO_MAPPING_ERROR", "a variable mapping fails"},
        {"CALLED_ELEMENT_ERROR", "the process cannot be called"},
        {"CALLED_DECISION_ERROR", "the decision cannot be called"},
        {"JOB_NO_RETRIES", "its job has no retries left"}};
    for (size_t i = 0; i < sizeof meanings / sizeof meanings[0]; i++) {
        if (text_is(type, meanings[i][0])) {
            return text_of(meanings[i][1]);
        }
    }
    return type;
}

static uint64_t count_of(const json_t *counts, const char *cause) {
    return (uint64_t)json_integer_value(json_object_get(counts, cause));
}

/* Of equal ones the first by name, so that the order of the runs does not matter. */
static const char *commonest(json_t *counts) {
    const char *best = json_object_iter_key(json_object_iter(counts)), *cause;
    json_t *value;
    json_object_foreach(counts, cause, value) {
        uint64_t own = count_of(counts, cause), most = count_of(counts, best);
        best = own > most || (own == most && strcmp(cause, best) < 0) ? cause : best;
    }
    return best;
}

struct wg_phrase wg_incident_causes_phrase(const struct wg_run_result *runs, uint32_t count) {
    struct wg_phrase line = {""};
    json_t *counts = json_object();
    WG_FOR_RUNS(run, runs, count) {
        for (uint32_t i = 0; i < run->counter_count; i++) {
            const char *cause = wg_incident_cause_of(&run->counters[i]);
            if (cause != NULL) {
                uint64_t sum = count_of(counts, cause) + run->counters[i].value;
                json_object_set_new(counts, cause, json_integer((json_int_t)sum));
            }
        }
    }
    for (int named = 0; named < CAUSES_NAMED && json_object_size(counts) > 0; named++) {
        const char *cause = commonest(counts);
        text_view element = text_of(cause), meaning = meaning_of(text_cut(&element, '.'));
        wg_phrase_add(&line, "%s%s at `%.*s` (%.*s)", named == 0 ? "open incidents: " : ", ",
                      wg_count(count_of(counts, cause)).text, TEXT_ARG(element), TEXT_ARG(meaning));
        json_object_del(counts, cause);
    }
    if (json_object_size(counts) > 0) {
        wg_phrase_add(&line, ", and %s", wg_counted(json_object_size(counts), "other cause").text);
    }
    json_decref(counts);
    return line;
}
