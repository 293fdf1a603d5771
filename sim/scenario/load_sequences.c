/* See load_sequences.h. An estimate assumes that steps and recoveries take no time. */
#include "sim/scenario/load_sequences.h"

#include "sim/run/faults/fault.h"
#include "sim/world/spec/load_end.h"

constexpr wg_time LONGEST_SEQUENCE = 365 * 24 * 60 * WG_MINUTE;

static const char *const milestone_names[] = {"completed", "recovered"};
const struct sim_words sim_milestone_words = {milestone_names, SIM_COUNT_OF(milestone_names)};

void sim_check_start(struct sim_loader *loader, const struct sim_yaml_node *entry,
                     const char *example) {
    bool at = sim_find_key(entry, "at") != nullptr;
    if (at == (sim_find_key(entry, "after") != nullptr)) {
        struct sim_diagnostic *error = sim_load_error(
            loader, entry, SIM_WG_TRIGGER,
            at ? "`at` and `after` are mutually exclusive" : "the key `at` or `after` is missing");
        sim_diagnostic_help(error, "`at: 30s` fires at a time, %s", example);
    }
}

static void reject(struct sim_loader *loader, const struct sim_yaml_node *list, uint32_t index,
                   const char *problem, const char *help) {
    size_t length = sim_path_push_index(loader, index);
    sim_path_push_key(loader, "after");
    const struct sim_yaml_node *after = sim_find_key(list->items[index], "after");
    sim_diagnostic_help(sim_load_error(loader, after, SIM_WG_CONFLICT, "%s", problem), "%s", help);
    sim_path_pop(loader, length);
}

static void reject_first(struct sim_loader *loader, const struct sim_yaml_node *list) {
    reject(loader, list, 0, "the first entry of a list has no previous one",
           "start the sequence with `at`");
}

/* The limit also keeps the sums from overflowing. */
static wg_time checked_start(struct sim_loader *loader, const struct sim_yaml_node *list,
                             uint32_t index, wg_time start) {
    if (start <= LONGEST_SEQUENCE) {
        return start;
    }
    reject(loader, list, index, "this would start after more than a year", "shorten the sequence");
    return 0;
}

void sim_link_faults(struct sim_loader *loader, const struct sim_yaml_node *list) {
    struct sim_fault_options *faults = loader->scenario->faults;
    for (uint32_t i = 0; i < loader->scenario->fault_count; i++) {
        if (faults[i].trigger != SIM_AFTER_PREVIOUS) {
            continue;
        }
        if (i == 0) {
            reject_first(loader, list);
        } else if (faults[i - 1].duration == 0 &&
                   !sim_fault_row(faults[i - 1].kind)->is_momentary) {
            reject(loader, list, i, "the previous fault never ends", "give it a `for`");
        } else {
            wg_time start = sim_fault_planned_end(&faults[i - 1]) + faults[i].delay;
            faults[i].at = checked_start(loader, list, i, start);
        }
    }
}

void sim_link_steps(struct sim_loader *loader, const struct sim_yaml_node *list) {
    struct sim_step_options *steps = loader->scenario->steps;
    for (uint32_t i = 0; i < loader->scenario->step_count; i++) {
        if (steps[i].follows && i == 0) {
            reject_first(loader, list);
        } else if (steps[i].follows) {
            wg_time start = steps[i - 1].at + steps[i - 1].at_range + steps[i].delay;
            steps[i].at = checked_start(loader, list, i, start);
        }
    }
}

bool sim_step_follows(const struct sim_scenario *scenario, uint32_t later, uint32_t earlier) {
    bool follows = later > earlier;
    for (uint32_t i = later; follows && i > earlier; i--) {
        follows = scenario->steps[i].follows;
    }
    return follows;
}
