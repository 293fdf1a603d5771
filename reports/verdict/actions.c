/* Keeps the actions of a run, and converts them to and from JSON. */
#include "reports/verdict/actions.h"

#include "reports/scenario_line.h"
#include "reports/stored/members.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

static const char *const kind_keys[WG_ACTION_KINDS] = {
    "workload", "fault", "nemesis", "drawn_fault", "step", "backups", "bursts"};
static const char *const load_keys[WG_LOADS] = {"", "none", "partial", "full"};
static const char *const idle_keys[WG_IDLE_REASONS] = {"", "broker_down", "unused_target",
                                                       "other_storage"};
static const char *const idle_texts[WG_IDLE_REASONS] = {
    "", "its broker was already down", "its target had no work", "the exporter stores elsewhere"};

void wg_action_add(struct wg_run_result *run, struct wg_action action) {
    action.name = sim_must_copy(action.name);
    run->actions = sim_must_realloc(run->actions, (run->action_count + 1) * sizeof action);
    run->actions[run->action_count++] = action;
}

const struct wg_action *wg_action_find(const struct wg_run_result *run, enum wg_action_kind kind) {
    for (uint32_t i = 0; i < run->action_count; i++) {
        if (run->actions[i].kind == kind) {
            return &run->actions[i];
        }
    }
    return NULL;
}

/* A fault of that kind that began, or was in force, at that time; one that acted is preferred. */
static const struct wg_action *fault_at(const struct wg_run_result *run, const char *name,
                                        int64_t at_ns, bool is_start) {
    const struct wg_action *found = NULL;
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *own = &run->actions[i];
        int64_t until = own->at_ns + (is_start ? 0 : own->for_ns);
        if (own->kind == WG_ACTION_FAULT && own->number != 0 && !own->was_skipped &&
            own->at_ns <= at_ns && at_ns <= until && strcmp(own->name, name) == 0) {
            found = found == NULL || own->acted ? own : found;
        }
    }
    return found;
}

const struct wg_action *wg_idle_fault_at(const struct wg_run_result *run, const char *name,
                                         int64_t at_ns) {
    const struct wg_action *found = fault_at(run, name, at_ns, true);
    if (found == NULL && wg_action_find(run, WG_ACTION_NEMESIS) == NULL) { /* a repetition */
        found = fault_at(run, name, at_ns, false);
    }
    return found != NULL && !found->acted ? found : NULL;
}

struct wg_phrase wg_idle_fault_detail(const struct wg_action *fault) {
    struct wg_phrase text = {""};
    if (fault->line != 0) {
        text = wg_phrase(" (%s)", wg_line_phrase(fault->line).text);
    }
    if (fault->idle_reason != WG_IDLE_UNEXPLAINED) {
        wg_phrase_add(&text, ": %s", idle_texts[fault->idle_reason]);
    }
    return text;
}

#define OWNER struct wg_action
const struct wg_shape wg_action_shape = SHAPE(
    {CHOICE("kind", kind), NAMES(kind_keys), REQUIRED},
    {FIELD(name), OR_EMPTY},
    {FIELD(at_ns), NATURAL},
    {FIELD(for_ns), NATURAL},
    {FIELD(acted)},
    {FIELD(number), OPTIONAL},
    {CHOICE("load", load), NAMES(load_keys), OPTIONAL, .fallback = WG_LOAD_NONE},
    {CHOICE("idle_reason", idle_reason), NAMES(idle_keys), OPTIONAL},
    {SCENARIO_LINE(line)},
    {NAMED("skipped", was_skipped), OPTIONAL},
    {NAMED("optional", is_optional), OPTIONAL},
    {FIELD(missed_bursts), OPTIONAL},
    {FIELD(began_between_bursts), OPTIONAL});
#undef OWNER
