/* Evaluates the conditions of a test case against the counters of its run. */
#include "sim/kit/target/conditions.h"

#include "sim/kit/target/plan.h"

#include <string.h>

static bool is_met(const struct kit_condition *condition, const struct kit_target *target,
                   const struct wg_run_result *run) {
    if (condition->counter[0] == '.') {
        return kit_service_counter(run, target, condition->counter + 1) >= condition->least;
    }
    const char *counter = condition->counter;
    char name[80];
    if (strncmp(counter, KIT_EFFECT, strlen(KIT_EFFECT)) == 0) {
        snprintf(name, sizeof name, KIT_EFFECT "%s",
                 kit_fault_for(target, counter + strlen(KIT_EFFECT)));
        counter = name;
    }
    return kit_counter(run, counter) >= condition->least;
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
