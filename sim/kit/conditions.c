/* Evaluates the conditions of a test case against the counters of its run. */
#include "sim/kit/conditions.h"

#include "sim/kit/plan.h"
#include "sim/kit/text_stream.h"

static bool is_met(const struct kit_condition *condition, const struct kit_target *target,
                   const struct wg_run_result *run) {
    if (condition->counter[0] == '.') {
        return kit_service_counter(run, target, condition->counter + 1) >= condition->least;
    }
    struct kit_text text;
    kit_put_for_target(condition->counter, target, kit_text_open(&text));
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
