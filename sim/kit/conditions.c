/* Evaluates the conditions of a test case against the counters of its run. */
#include "sim/kit/conditions.h"

#include "sim/kit/plan.h"
#include "sim/kit/text_stream.h"

#include <string.h>

uint64_t kit_counter(const struct wg_run_result *run, const char *name) {
    uint64_t sum = 0;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        sum += strcmp(run->counters[i].name, name) == 0 ? run->counters[i].value : 0;
    }
    return sum;
}

static bool is_met(const struct kit_condition *condition, const struct kit_target *target,
                   const struct wg_run_result *run) {
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    if (condition->counter[0] == '.') {
        fprintf(out, "service.%s", target->source->services[target->exporter->service - 1].id);
    }
    kit_put_for_target(condition->counter, target, out);
    char *name = kit_text_close(&text);
    uint64_t value = kit_counter(run, name);
    free(name);
    return value >= condition->least;
}

const struct kit_condition *
kit_first_unmet(const struct kit_condition conditions[KIT_CONDITIONS_MAX],
                const struct kit_target *target, const struct wg_run_result *run) {
    for (uint32_t i = 0; i < KIT_CONDITIONS_MAX && conditions[i].counter != NULL; i++) {
        if (!is_met(&conditions[i], target, run)) {
            return &conditions[i];
        }
    }
    return NULL;
}
