/* The command that migrates an instance. Its plan maps every element that has a counterpart in the
 * target, whether it is active or not, as a plan for many instances does. */
#include "sim/base/memory.h"
#include "sim/run/workload/guide.h"
#include "waggle/codec/msgpack.h"

#include <stdlib.h>

#define RENEWED 200000u /* per million timer and signal events, which then start again */

enum { SITE_RENEWED = 20 };
enum mistake {
    NO_MISTAKE,
    UNKNOWN_INSTANCE,
    UNKNOWN_TARGET,
    NOTHING_MAPPED,
    MAPPED_TWICE,
    UNKNOWN_SOURCE_ELEMENT,
    UNKNOWN_TARGET_ELEMENT,
    OTHER_TYPES,
    MISTAKES
};

#define MAPPING_BYTES_MAX (2 * WG_MODEL_GENERAL_NAME_MAX + 48)

struct plan {
    const struct wg_model *source, *target;
    uint32_t *targets; /* by source element; 0 = none */
};

static bool has_same_shape(const struct plan *plan) {
    uint32_t i = 0;
    while (i < plan->source->count && i < plan->target->count &&
           wg_model_at(plan->source, i).kind == wg_model_at(plan->target, i).kind) {
        i++;
    }
    return i == plan->source->count && i == plan->target->count;
}

static void find_counterparts(struct plan *plan) {
    bool by_place = has_same_shape(plan);
    for (uint32_t i = 1; i < plan->source->count; i++) {
        uint32_t named = wg_model_find(plan->target, wg_model_id(plan->source, i));
        plan->targets[i] = by_place ? i : named % plan->target->count;
    }
}

static bool has_same(const struct plan *plan, uint32_t event, enum wg_model_property name) {
    return wg_bytes_equal(wg_model_property(plan->source, event, name),
                          wg_model_property(plan->target, plan->targets[event], name));
}

/* A mapped event keeps its timer or subscription, so it must mean the same as before. */
static bool is_same_event(const struct plan *plan, uint32_t event) {
    struct wg_model_element from = wg_model_at(plan->source, event);
    struct wg_model_element to = wg_model_at(plan->target, plan->targets[event]);
    uint32_t holder = wg_model_at(plan->target, to.source).kind == WG_MODEL_MULTI
                          ? wg_model_at(plan->target, to.source).target
                          : to.source;
    return from.event == to.event && from.flags == to.flags &&
           (plan->targets[from.source] == holder || plan->targets[from.source] == to.source) &&
           has_same(plan, event, WG_PROP_NAME) && has_same(plan, event, WG_PROP_CYCLE);
}

static void leave_out(struct guide *g, struct plan *plan) {
    for (uint32_t i = plan->source->count; i-- > 1;) {
        struct wg_model_element e = wg_model_at(plan->source, i);
        bool may_be_renewed = e.event == WG_ON_TIMER || e.event == WG_ON_SIGNAL;
        if ((e.flags & WG_MODEL_ATTACHED) != 0 && plan->targets[i] != 0 &&
            (!is_same_event(plan, i) ||
             (may_be_renewed && sim_chance(&g->changes, SITE_RENEWED, RENEWED)))) {
            plan->targets[i] = 0;
        }
    }
    for (uint32_t i = 1; i < plan->source->count; i++) {
        struct wg_model_element e = wg_model_at(plan->source, i);
        struct wg_model_element next = wg_model_at(plan->source, e.target);
        bool never_waits = e.kind == WG_MODEL_FLOW && !wg_model_is_join(&next);
        if (never_waits || e.kind == WG_MODEL_MULTI) { /* a body has the ID of its activity */
            plan->targets[i] = 0;
        }
    }
}

static void write_mapping(struct wg_writer *out, struct wg_bytes source, struct wg_bytes target) {
    wg_mp_write_map(out, 2);
    wg_mp_write_str(out, wg_bytes_str("sourceElementId"));
    wg_mp_write_str(out, source);
    wg_mp_write_str(out, wg_bytes_str("targetElementId"));
    wg_mp_write_str(out, target);
}

static struct wg_bytes write_plan(struct wg_writer out, const struct plan *plan,
                                  enum mistake mistake) {
    const struct wg_bytes unknown = wg_bytes_str("no-such-element");
    uint32_t count = 0, last = 0;
    for (uint32_t i = 1; i < plan->source->count && mistake != NOTHING_MAPPED; i++) {
        count += plan->targets[i] != 0;
        last = plan->targets[i] != 0 ? i : last;
    }
    bool has_extra = mistake >= MAPPED_TWICE && mistake <= UNKNOWN_TARGET_ELEMENT;
    wg_mp_write_array(&out, count + has_extra);
    if (has_extra) {
        write_mapping(
            &out, mistake == UNKNOWN_SOURCE_ELEMENT ? unknown : wg_model_id(plan->source, last),
            mistake == UNKNOWN_TARGET_ELEMENT ? unknown
                                              : wg_model_id(plan->target, plan->targets[last]));
    }
    for (uint32_t i = 1; i <= last; i++) {
        uint32_t start = wg_model_at(plan->target, 0).first_out; /* no element waits in one */
        if (plan->targets[i] != 0) {
            write_mapping(
                &out, wg_model_id(plan->source, i),
                wg_model_id(plan->target, mistake == OTHER_TYPES ? start : plan->targets[i]));
        }
    }
    return wg_writer_bytes(&out);
}

/* From a copy, an instance goes back. A called one goes to the newest version of its process. */
static uint32_t target_process(const struct sim_workload *w, const struct thing *instance) {
    if (instance->changes == NULL) {
        return instance->process;
    }
    bool returns = w->processes[instance->process].source->is_copy;
    uint32_t number =
        returns ? instance->changes->by->process : instance->changes->by->migration_target;
    return (uint32_t)(workload_process(w, number) - w->processes);
}

bool guide_send_migration(struct sim_workload *w, uint32_t slot, wg_time now) {
    struct guide *g = w->guide;
    const struct job_slot *j = &w->jobs[slot];
    const struct thing *instance = guide_find(g, j->job);
    uint32_t target = target_process(w, instance);
    struct plan plan = {&g->models[instance->process], &g->models[target], NULL};
    plan.targets = sim_must_zeros(plan.source->count * sizeof *plan.targets);
    size_t room = (plan.source->count + 1) * (size_t)MAPPING_BYTES_MAX;
    uint8_t *mappings = sim_must_alloc(room);
    enum mistake mistake = (enum mistake)guide_draw_mistake(w, MISTAKES);
    find_counterparts(&plan);
    leave_out(g, &plan);
    wg_key definition = guide_newest_definition(g, j->partition, target);
    struct wg_value_process_instance_migration value = {
        .process_instance_key = mistake == UNKNOWN_INSTANCE ? definition : instance->key,
        .target_process_definition_key = mistake == UNKNOWN_TARGET ? instance->key : definition,
        .mapping_instructions = write_plan(wg_writer_on(mappings, room), &plan, mistake),
    };
    struct wg_bytes encoded = workload_encoded(w, WG_VT_PROCESS_INSTANCE_MIGRATION, &value);
    free(mappings);
    free(plan.targets);
    return workload_send(w, now, PURPOSE_MIGRATE, j->partition, slot,
                         WG_VT_PROCESS_INSTANCE_MIGRATION, WG_MIGRATE, value.process_instance_key,
                         encoded);
}
