/* See load_sequences.h. An estimate assumes that steps and recoveries take no time. */
#include "sim/scenario/load_sequences.h"

#include "reports/phrase.h"
#include "sim/run/faults/fault.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/sequence_links.h"

#include <sys/param.h>

constexpr wg_time LONGEST_SEQUENCE = 365 * 24 * 60 * WG_MINUTE;
constexpr wg_time NO_ESTIMATE = -1;

static const char *const milestone_names[] = {"completed", "recovered"};
const struct sim_words sim_milestone_words = {milestone_names, SIM_COUNT_OF(milestone_names)};

void sim_check_start(struct sim_loader *loader, const struct sim_yaml_node *entry,
                     const char *example) {
    bool at = sim_find_key(entry, "at") != nullptr;
    if (at == (sim_find_key(entry, "after") != nullptr)) {
        struct sim_diagnostic *error = sim_load_error(loader, entry, SIM_WG_TRIGGER,
                                                      at ? "`at` and `after` are mutually exclusive"
                                                         : "the key `at` or `after` is missing");
        sim_diagnostic_help(error, "`at: 30s` fires at a time, %s", example);
    }
}

/* --- estimates -------------------------------------------------------------------------------- */

static uint32_t entry_count(const struct sim_scenario *scenario) {
    return scenario->fault_count + scenario->step_count;
}

static struct sim_entry entry_at(const struct sim_scenario *scenario, uint32_t i) {
    bool is_step = i >= scenario->fault_count;
    return (struct sim_entry){is_step, is_step ? i - scenario->fault_count : i};
}

static wg_time *start_of(struct sim_scenario *scenario, struct sim_entry entry) {
    return entry.is_step ? &scenario->steps[entry.index].at : &scenario->faults[entry.index].at;
}

static wg_time end_of(const struct sim_scenario *scenario, struct sim_entry entry) {
    return entry.is_step ? scenario->steps[entry.index].at + scenario->steps[entry.index].at_range
                         : sim_fault_planned_end(&scenario->faults[entry.index]);
}

/* The upper bound keeps the sums from overflowing. */
static wg_time estimate(struct sim_scenario *scenario, struct sim_entry entry) {
    struct sim_predecessors links = sim_predecessors_of(scenario, entry);
    wg_time ready = 0;
    for (uint32_t i = 0; i < links.count; i++) {
        if (*start_of(scenario, links.all[i]) == NO_ESTIMATE) {
            return NO_ESTIMATE;
        }
        ready = MAX(ready, end_of(scenario, links.all[i]));
    }
    wg_time delay =
        entry.is_step ? scenario->steps[entry.index].delay : scenario->faults[entry.index].delay;
    return MIN(ready + delay, LONGEST_SEQUENCE + 1);
}

bool sim_estimate_starts(struct sim_scenario *scenario) {
    uint32_t left = 0;
    for (uint32_t i = 0; i < entry_count(scenario); i++) {
        if (sim_predecessors_of(scenario, entry_at(scenario, i)).count > 0) {
            *start_of(scenario, entry_at(scenario, i)) = NO_ESTIMATE;
            left++;
        }
    }
    for (uint32_t before = 0; left > 0 && left != before;) {
        before = left;
        for (uint32_t i = 0; i < entry_count(scenario); i++) {
            wg_time *start = start_of(scenario, entry_at(scenario, i));
            if (*start == NO_ESTIMATE) {
                *start = estimate(scenario, entry_at(scenario, i));
                left -= *start != NO_ESTIMATE;
            }
        }
    }
    return left == 0;
}

/* --- checks ----------------------------------------------------------------------------------- */

struct problem {
    struct wg_phrase text;
    const char *help; /* NULL = there is no problem */
};

static bool never_ends(const struct sim_fault_options *fault) {
    return fault->duration == 0 && !sim_fault_row(fault->kind)->is_momentary;
}

static struct problem problem_of_links(const struct sim_scenario *scenario,
                                       struct sim_entry entry) {
    uint32_t other = entry.is_step ? scenario->steps[entry.index].after_fault
                                   : scenario->faults[entry.index].after_step;
    if (other > (entry.is_step ? scenario->fault_count : scenario->step_count)) {
        return (struct problem){
            wg_phrase("there is no %s %u", entry.is_step ? "fault" : "step", other),
            "the entries of a list count from 1"};
    }
    struct sim_predecessors links = sim_predecessors_of(scenario, entry);
    for (const struct sim_entry *link = links.all; link < links.all + links.count; link++) {
        if (!link->is_step && never_ends(&scenario->faults[link->index])) {
            return (struct problem){entry.is_step
                                        ? wg_phrase("fault %u never ends", link->index + 1)
                                        : wg_phrase("the previous fault never ends"),
                                    "give it a `for`"};
        }
    }
    return links.count > 0
               ? (struct problem){}
               : (struct problem){wg_phrase("the first entry of a list has no previous one"),
                                  "start the sequence with `at`"};
}

static struct problem problem_of(struct sim_scenario *scenario, struct sim_entry entry) {
    bool follows = entry.is_step ? scenario->steps[entry.index].follows
                                 : scenario->faults[entry.index].trigger == SIM_AFTER_PREVIOUS;
    wg_time start = *start_of(scenario, entry);
    if (start == NO_ESTIMATE) {
        return (struct problem){wg_phrase("this can never start, because a fault and a step wait "
                                          "for each other"),
                                "check the numbers in `after.step` and `after.fault`"};
    }
    if (start > LONGEST_SEQUENCE) {
        return (struct problem){wg_phrase("this would start after more than a year"),
                                "shorten the sequence"};
    }
    return follows ? problem_of_links(scenario, entry) : (struct problem){};
}

static void reject(struct sim_loader *loader, const struct sim_yaml_node *root,
                   struct sim_entry entry, const struct problem *problem) {
    const char *key = entry.is_step ? "steps" : "faults";
    size_t length = sim_path_push_key(loader, key);
    sim_path_push_index(loader, entry.index);
    sim_path_push_key(loader, "after");
    const struct sim_yaml_node *after =
        sim_find_key(sim_find_key(root, key)->items[entry.index], "after");
    sim_diagnostic_help(sim_load_error(loader, after, SIM_WG_CONFLICT, "%s", problem->text.text),
                        "%s", problem->help);
    sim_path_pop(loader, length);
}

/* One problem usually affects the rest of its sequence, so only the first is reported. */
void sim_check_sequences(struct sim_loader *loader, const struct sim_yaml_node *root) {
    struct sim_scenario *scenario = loader->scenario;
    (void)sim_estimate_starts(scenario);
    for (uint32_t i = 0; i < entry_count(scenario); i++) {
        struct problem problem = problem_of(scenario, entry_at(scenario, i));
        if (problem.help != nullptr) {
            reject(loader, root, entry_at(scenario, i), &problem);
            return;
        }
    }
}

bool sim_step_follows(const struct sim_scenario *scenario, uint32_t later, uint32_t earlier) {
    bool follows = later > earlier;
    for (uint32_t i = later; follows && i > earlier; i--) {
        follows = scenario->steps[i].follows && scenario->steps[i].milestone != SIM_UNRELATED;
    }
    return follows;
}
