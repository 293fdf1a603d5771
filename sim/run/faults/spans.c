/* Attributes effects to single faults (spans.h). Effects are counted by kind, and some come after
 * their fault has ended. So a fault gets those from its start until, well after its end, the
 * next one of its kind begins. Faults of one kind that overlap share their effects. */
#include "sim/run/faults/spans.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/plan_internal.h"

#define LATE_EFFECTS WG_SECOND

uint64_t sim_fault_effects(const struct sim_cluster *c, uint32_t kind) {
    const struct sim_fault_row *row = sim_fault_row(kind);
    return row->felt != NULL ? row->felt(c) : c->faults->counters.effect[kind];
}

static void settle_earlier(struct sim_cluster *c, const struct sim_fault_action *action) {
    for (uint32_t i = 0; i < c->scenario->fault_count; i++) {
        struct sim_fault_span *span = &c->faults->faults[i].span;
        if (c->scenario->faults[i].kind == action->kind && i + 1 != action->entry &&
            span->has_begun && !span->is_settled && span->active == 0 &&
            span->until + LATE_EFFECTS < c->now) {
            span->has_hit = sim_fault_effects(c, action->kind) > span->effects_before;
            span->is_settled = true;
        }
    }
}

void sim_fault_span_begin(struct sim_cluster *c, const struct sim_fault_action *action) {
    bool is_momentary = sim_fault_row(action->kind)->is_momentary;
    settle_earlier(c, action);
    if (is_momentary) {
        c->faults->last_end = c->now;
    }
    if (action->entry == 0) {
        return;
    }
    struct sim_fault_span *span = &c->faults->faults[action->entry - 1].span;
    if (!span->has_begun) {
        *span = (struct sim_fault_span){.has_begun = true,
                                        .from = c->now,
                                        .until = c->now,
                                        .effects_before = sim_fault_effects(c, action->kind)};
    }
    span->active += !is_momentary;
}

void sim_fault_span_end(struct sim_cluster *c, const struct sim_fault_action *action) {
    if (sim_fault_row(action->kind)->is_momentary) {
        return;
    }
    c->faults->last_end = c->now;
    if (action->entry != 0) {
        struct sim_fault_span *span = &c->faults->faults[action->entry - 1].span;
        span->active--;
        span->until = c->now;
    }
}

struct sim_fault_span sim_fault_span_of(const struct sim_cluster *c, uint32_t index) {
    struct sim_fault_span span = c->faults->faults[index].span;
    if (span.has_begun && !span.is_settled) {
        span.has_hit = sim_fault_effects(c, c->scenario->faults[index].kind) > span.effects_before;
    }
    return span;
}

struct sim_fault_history sim_fault_history_of(const struct sim_cluster *c) {
    struct sim_fault_history history = {.last_end = c->faults->last_end};
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_active_fault *fault = &c->active[i];
        if (!fault->row->is_momentary) {
            history.is_any_active = true;
            history.last_endless =
                fault->action.end == WG_TIME_NEVER ? fault->action.begin : history.last_endless;
        }
    }
    return history;
}
