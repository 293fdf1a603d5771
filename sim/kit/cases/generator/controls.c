/* See controls.h. */
#include "sim/kit/cases/generator/controls.h"

#include "sim/base/memory.h"
#include "sim/os/files.h"

#include <stdlib.h>

struct kit_control {
    struct kit_plan plan;
    const char *argument;
    uint64_t hash; /* of the run with the variant */
};

bool kit_controls_apply(const struct kit_target *target) {
    return json_object_size(target->settings) == 0;
}

void kit_controls_add(struct kit_controls *controls, struct kit_plan plan,
                      const struct wg_run_result *run) {
    if (json_object_size(plan.variant) != 1) {
        kit_plan_done(&plan);
        return;
    }
    const char *argument =
        json_object_iter_key(json_object_iter((json_t *)(uintptr_t)plan.variant));
    plan.variant = nullptr;
    controls->all = sim_must_realloc(controls->all, (controls->count + 1) * sizeof *controls->all);
    controls->all[controls->count++] = (struct kit_control){plan, argument, run->hash};
    controls->effects = controls->effects != nullptr ? controls->effects : sim_must(json_object());
}

static bool has_effect(const struct kit_controls *controls, const char *argument) {
    return json_is_true(json_object_get(controls->effects, argument));
}

bool kit_controls_next(struct kit_controls *controls, struct kit_command *command,
                       const char *name, struct cli_job *ret_job) {
    while (controls->next < controls->count) {
        const struct kit_control *control = &controls->all[controls->next++];
        if (!has_effect(controls, control->argument)) {
            char *own = cli_text("%s-control-%zu", name, controls->next);
            bool is_made = kit_command_job(command, &control->plan, own, true, ret_job);
            free(own);
            return is_made;
        }
    }
    return false;
}

void kit_controls_take(struct kit_controls *controls, const struct wg_run_result *run) {
    const struct kit_control *control = &controls->all[controls->next - 1];
    json_object_set_new(controls->effects, control->argument,
                        json_boolean(run->hash != control->hash));
}

const char *kit_controls_idle_argument(const struct kit_controls *controls) {
    for (size_t i = 0; i < controls->count; i++) {
        if (json_is_false(json_object_get(controls->effects, controls->all[i].argument))) {
            return controls->all[i].argument;
        }
    }
    return nullptr;
}

void kit_controls_done(struct kit_controls *controls) {
    for (size_t i = 0; i < controls->count; i++) {
        kit_plan_done(&controls->all[i].plan);
    }
    free(controls->all);
    json_decref(controls->effects);
}
