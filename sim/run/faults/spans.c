/* Attributes effects to single faults (spans.h). Effects are counted by kind, and some come after
 * their fault has ended. So a fault gets those from its start until, well after its end, the
 * next one of its kind begins. Faults of one kind that overlap share their effects, because one
 * may block exporting before the other hits; but not with a fault whose target was out of use. */
#include "sim/run/faults/spans.h"

#include "sim/base/memory.h"
#include "sim/base/quorum.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/plan_internal.h"

#define LATE_EFFECTS WG_SECOND

uint64_t sim_fault_effects(const struct sim_cluster *c, uint32_t kind) {
    const struct sim_fault_row *row = sim_fault_row(kind);
    return row->felt != NULL ? row->felt(c) : c->faults->counters.effect[kind];
}

static bool names_exporters(const struct sim_fault_action *action) {
    return action->service != 0 ||
           (sim_fault_row(action->kind)->targets == SIM_TARGETS_EXPORTER && action->exporter >= 0);
}

static bool is_target(const struct sim_cluster *c, const struct sim_fault_action *action,
                      uint32_t exporter) {
    return action->service != 0 ? c->scenario->exporters[exporter].service == action->service
                                : action->exporter == (int32_t)exporter;
}

struct work {
    uint64_t deliveries;
    bool is_waiting; /* for an exporter that is enabled */
};

static struct work work_of_exporters(const struct sim_cluster *c,
                                     const struct sim_fault_action *action) {
    struct work work = {0};
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; is_target(c, action, e) && p <= c->partition_count; p++) {
            work.deliveries += sim_gauge_counts(c->judges, p, e)->delivered;
            work.is_waiting |=
                sim_judges_owes(c->judges, p, e) &&
                sim_gauge_export(c->judges, p, e).position < sim_judges_last_position(c->judges, p);
        }
    }
    return work;
}

static struct sim_fault_window *window_of(const struct sim_fault_span *span, uint32_t exporter,
                                          wg_partition_id p) {
    return &span->windows[(size_t)exporter * span->window_partitions + p - 1];
}

static void open_windows(const struct sim_cluster *c, struct sim_fault_span *span) {
    size_t count = (size_t)c->scenario->exporter_count * c->partition_count;
    span->windows = sim_must_zeros(count * sizeof *span->windows);
    span->window_partitions = c->partition_count;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            window_of(span, e, p)->after = sim_gauge_export(c->judges, p, e).sink_highest;
        }
    }
}

/* Those of other exporters stay empty. */
static void close_windows(const struct sim_cluster *c, const struct sim_fault_action *action,
                          const struct sim_fault_span *span) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; is_target(c, action, e) && p <= span->window_partitions; p++) {
            window_of(span, e, p)->last = sim_judges_last_position(c->judges, p);
        }
    }
}

/* In a cluster that can change, a broker without replicas may be about to get some. */
static bool is_in_use(const struct sim_cluster *c, wg_node_id node) {
    bool is_used = node >= c->broker_count || c->scenario->cluster.can_change;
    for (uint32_t p = 0; !is_used && p < c->partition_count; p++) {
        is_used = sim_member_bit(&c->partitions[p], node) != 0;
    }
    return is_used;
}

static void note_sharing(struct sim_cluster *c, const struct sim_fault_action *action) {
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_fault_action *other = &c->active[i].action;
        if (other->kind == action->kind && other->entry != action->entry) {
            if (other->entry != 0) {
                c->faults->faults[other->entry - 1].span.is_shared = true;
            }
            if (action->entry != 0) {
                c->faults->faults[action->entry - 1].span.is_shared = true;
            }
        }
    }
}

static bool has_hit(const struct sim_cluster *c, uint32_t kind, const struct sim_fault_span *span) {
    return span->had_target && sim_fault_effects(c, kind) > span->effects_before;
}

static void settle_earlier(struct sim_cluster *c, const struct sim_fault_action *action) {
    for (uint32_t i = 0; i < c->scenario->fault_count; i++) {
        struct sim_fault_span *span = &c->faults->faults[i].span;
        if (c->scenario->faults[i].kind == action->kind && i + 1 != action->entry &&
            span->has_begun && !span->is_settled && span->active == 0 &&
            span->until + LATE_EFFECTS < c->now) {
            span->has_hit = has_hit(c, action->kind, span);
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
        note_sharing(c, action);
        return;
    }
    struct sim_fault_span *span = &c->faults->faults[action->entry - 1].span;
    if (!span->has_begun) {
        *span = (struct sim_fault_span){.has_begun = true,
                                        .had_no_process = true,
                                        .from = c->now,
                                        .until = c->now,
                                        .effects_before = sim_fault_effects(c, action->kind)};
        if (!is_momentary && names_exporters(action)) {
            open_windows(c, span);
        }
    }
    span->active += !is_momentary;
    span->until = is_momentary ? c->now : span->until;
    span->had_target |= is_in_use(c, action->node);
    span->had_no_process &=
        action->node < c->broker_count && c->brokers[action->node]->node == NULL;
    span->deliveries_before = names_exporters(action) ? work_of_exporters(c, action).deliveries : 0;
    note_sharing(c, action);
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
        if (span->windows != NULL) {
            close_windows(c, action, span);
            span->has_own_hit |= sim_active_find(c, action->number)->hits > 0;
        }
        if (span->is_shared && names_exporters(action)) {
            struct work work = work_of_exporters(c, action);
            span->had_target = work.is_waiting || work.deliveries > span->deliveries_before ||
                               sim_active_find(c, action->number)->hits > 0;
        }
    }
}

struct sim_fault_span sim_fault_span_of(const struct sim_cluster *c, uint32_t index) {
    struct sim_fault_span span = c->faults->faults[index].span;
    if (span.has_begun && !span.is_settled) {
        span.has_hit = has_hit(c, c->scenario->faults[index].kind, &span);
    }
    return span;
}

bool sim_fault_met_nothing_to_store(const struct sim_cluster *c, uint32_t index) {
    const struct sim_fault_span *span = &c->faults->faults[index].span;
    if (span->windows == NULL || !span->is_shared || span->has_own_hit || span->active > 0) {
        return false;
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= span->window_partitions; p++) {
            const struct sim_fault_window *window = window_of(span, e, p);
            if (sim_gauge_may_have_stored(c->judges, p, e, window->after, window->last)) {
                return false;
            }
        }
    }
    return true;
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
