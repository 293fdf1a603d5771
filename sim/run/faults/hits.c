/* Decides which operations on an exporter's storage an active fault hits. */
#include "sim/exporter_host/sink_access/sink_operations.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/sink_hooks.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/plan_internal.h"

enum { SITE_HIT = 0x6869, CERTAIN = 1000000 };

bool sim_fault_has_hits_left(const struct sim_active_fault *fault) {
    return fault->action.times == 0 || fault->hits < fault->action.times;
}

/* NULL if its kind has none. */
static const uint64_t *probability_of(const struct sim_active_fault *fault) {
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
        if (fault->row->params[i].unit == SIM_UNIT_PROBABILITY) {
            return &fault->action.params[i];
        }
    }
    return NULL;
}

static bool is_drawn(struct sim_cluster *c, const struct sim_active_fault *fault) {
    const uint64_t *probability = probability_of(fault);
    return probability == NULL ||
           sim_chance(&c->faults->nemesis_draw, SITE_HIT, (uint32_t)*probability);
}

/* `kind` may have exceptions. */
static bool applies(const struct sim_active_fault *fault, uint32_t kind, uint32_t exporter) {
    uint32_t exceptions = kind - SIM_HIT_KIND(kind);
    return fault->action.kind == SIM_HIT_KIND(kind) &&
           (exceptions == 0 || (exceptions & SIM_HIT_EXCEPT(fault->action.params[0])) == 0) &&
           (fault->action.exporter < 0 || (uint32_t)fault->action.exporter == exporter);
}

const uint64_t *sim_fault_hits(struct sim_cluster *c, uint32_t kind,
                               const struct sim_operation *operation) {
    for (uint32_t i = 0; i < c->active_count; i++) {
        struct sim_active_fault *fault = &c->active[i];
        if (applies(fault, kind, operation->exporter) && sim_fault_has_hits_left(fault) &&
            is_drawn(c, fault)) {
            fault->hits++;
            sim_fault_plan_counters(c->faults)->effect[fault->action.kind]++;
            sim_cluster_note_hit(c, fault->row->name, operation);
            return fault->action.params;
        }
    }
    return NULL;
}

bool sim_fault_may_hit(const struct sim_cluster *c, uint32_t kind, uint32_t exporter) {
    bool any = false;
    for (uint32_t i = 0; i < c->active_count; i++) {
        any |= applies(&c->active[i], kind, exporter) && sim_fault_has_hits_left(&c->active[i]);
    }
    return any;
}

const uint64_t *sim_fault_always_hits(const struct sim_cluster *c, uint32_t kind,
                                      uint32_t exporter) {
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_active_fault *fault = &c->active[i];
        const uint64_t *probability = probability_of(fault);
        if (applies(fault, kind, exporter) && fault->action.times == 0 &&
            (probability == NULL || *probability >= CERTAIN)) {
            return fault->action.params;
        }
    }
    return NULL;
}
