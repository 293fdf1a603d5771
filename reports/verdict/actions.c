/* Keeps the actions of a run, and converts them to and from JSON. */
#include "reports/verdict/actions.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "reports/scenario_line.h"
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

static void set_if(json_t *object, const char *key, bool is_set) {
    if (is_set) {
        json_object_set_new(object, key, json_true());
    }
}

json_t *wg_actions_to_json(const struct wg_run_result *run) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *own = &run->actions[i];
        json_t *object =
            sim_must(json_pack("{s:s, s:o, s:I, s:I, s:b}", "kind", kind_keys[own->kind], "name",
                               wg_json_text(own->name), "at_ns", (json_int_t)own->at_ns, "for_ns",
                               (json_int_t)own->for_ns, "acted", own->acted));
        if (own->number != 0) {
            json_object_set_new(object, "number", json_integer(own->number));
        }
        if (own->load != WG_LOAD_NOT_NEEDED) {
            json_object_set_new(object, "load", json_string(load_keys[own->load]));
        }
        if (own->idle_reason != WG_IDLE_UNEXPLAINED) {
            json_object_set_new(object, "idle_reason", json_string(idle_keys[own->idle_reason]));
        }
        wg_line_to_json(own->line, object);
        set_if(object, "skipped", own->was_skipped);
        set_if(object, "optional", own->is_optional);
        set_if(object, "missed_bursts", own->missed_bursts);
        set_if(object, "began_between_bursts", own->began_between_bursts);
        json_array_append_new(list, object);
    }
    return list;
}

/* `count` if it is none of them. */
static uint32_t index_of(const json_t *object, const char *field, const char *const *keys,
                         uint32_t count) {
    uint32_t index = 0;
    while (index < count && !wg_field_is(object, field, keys[index])) {
        index++;
    }
    return index;
}

/* Even in a damaged file, the sum of two times must not overflow. */
static int64_t time_of(const json_t *object, const char *key) {
    uint64_t time = wg_count_field(object, key);
    return time < INT64_MAX / 2 ? (int64_t)time : INT64_MAX / 2;
}

static const char *after(const char *prefix, const char *name) {
    return strncmp(name, prefix, strlen(prefix)) == 0 ? name + strlen(prefix) : NULL;
}

static void migrate_counters(struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->counter_count; i++) {
        const char *name = run->counters[i].name;
        const char *idle = after("fault.idle.", name), *hit = after("fault.effect.", name);
        if (strcmp(name, "nemesis.idle") == 0) {
            wg_action_add(run, (struct wg_action){.kind = WG_ACTION_NEMESIS,
                                                  .name = "nemesis",
                                                  .was_skipped = true});
        } else if (idle != NULL || (hit != NULL && run->counters[i].value > 0)) {
            wg_action_add(run, (struct wg_action){.kind = WG_ACTION_FAULT,
                                                  .name = idle != NULL ? idle : hit,
                                                  .acted = idle == NULL});
        }
    }
}

void wg_actions_from_json(const json_t *list, struct wg_run_result *run) {
    if (list == NULL && run->violation_count == 0 && run->stopped == NULL) {
        migrate_counters(run);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *object = json_array_get(list, i);
        uint32_t kind = index_of(object, "kind", kind_keys, WG_ACTION_KINDS);
        uint32_t load = index_of(object, "load", load_keys, WG_LOADS);
        uint32_t idle = index_of(object, "idle_reason", idle_keys, WG_IDLE_REASONS);
        if (kind == WG_ACTION_KINDS) {
            continue;
        }
        wg_action_add(run,
                      (struct wg_action){
                          .kind = (enum wg_action_kind)kind,
                          .name = wg_text_field(object, "name"),
                          .number = (uint32_t)wg_count_field(object, "number"),
                          .at_ns = time_of(object, "at_ns"),
                          .for_ns = time_of(object, "for_ns"),
                          .acted = json_is_true(json_object_get(object, "acted")),
                          .line = wg_line_from_json(object),
                          .idle_reason = idle == WG_IDLE_REASONS ? WG_IDLE_UNEXPLAINED
                                                                 : (enum wg_idle_reason)idle,
                          .was_skipped = json_is_true(json_object_get(object, "skipped")),
                          .is_optional = json_is_true(json_object_get(object, "optional")),
                          .load = load == WG_LOADS ? WG_LOAD_NONE : (enum wg_load)load,
                          .missed_bursts = json_is_true(json_object_get(object, "missed_bursts")),
                          .began_between_bursts =
                              json_is_true(json_object_get(object, "began_between_bursts"))});
    }
}
