/* See controls.h. */
#include "sim/kit/cases/generator/controls.h"

#include "sim/base/memory.h"
#include "sim/os/elf_symbols.h"
#include "sim/os/files.h"
#include "sim/sweep/exporter_files.h"

#include <stdlib.h>
#include <string.h>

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

struct mention {
    const char *name;
    bool is_found;
};

static void look_in_file(void *ctx, const char *path) {
    struct mention *mention = ctx;
    mention->is_found = mention->is_found || sim_file_has_text(path, mention->name);
}

/* A run's hash omits the content of external storage, which may be all that an argument changes. */
static bool may_change_content(const struct kit_target *target, const char *argument) {
    const char *dot = strrchr(argument, '.');
    struct mention mention = {.name = dot != nullptr ? dot + 1 : argument};
    if (target->exporter->sink.is_readable) {
        cli_exporter_files(target->source, look_in_file, &mention);
    }
    return mention.is_found;
}

bool kit_controls_next(struct kit_controls *controls, struct kit_command *command,
                       const char *name, struct cli_job *ret_job) {
    while (controls->next < controls->count) {
        const struct kit_control *control = &controls->all[controls->next++];
        if (!has_effect(controls, control->argument) &&
            may_change_content(&command->target, control->argument)) {
            json_object_set_new(controls->effects, control->argument, json_true());
        }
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
