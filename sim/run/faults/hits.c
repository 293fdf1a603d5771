/* Decides which operations on an exporter's storage an active fault hits. */
#include "sim/exporter_host/sink_access/sink_operations.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/sink_hooks.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/plan_internal.h"

enum { SITE_HIT = 0x6869 };

bool sim_fault_has_hits_left(const struct sim_active_fault *fault) {
    return fault->action.times == 0 || fault->hits < fault->action.times;
}

static bool is_drawn(struct sim_cluster *c, const struct sim_active_fault *fault) {
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
        if (fault->row->params[i].unit == SIM_UNIT_PROBABILITY) {
            return sim_chance(&c->faults->nemesis_draw, SITE_HIT,
                              (uint32_t)fault->action.params[i]);
        }
    }
    return true;
}

static bool is_excepted(uint32_t exceptions, const struct sim_active_fault *fault) {
    return exceptions != 0 && (exceptions & SIM_HIT_EXCEPT(fault->action.params[0])) != 0;
}

const uint64_t *sim_fault_hits(struct sim_cluster *c, uint32_t kind,
                               const struct sim_operation *operation) {
    uint32_t exceptions = kind - SIM_HIT_KIND(kind);
    kind = SIM_HIT_KIND(kind);
    for (uint32_t i = 0; i < c->active_count; i++) {
        struct sim_active_fault *fault = &c->active[i];
        int32_t exporter = fault->action.exporter;
        if (fault->action.kind == kind && sim_fault_has_hits_left(fault) &&
            !is_excepted(exceptions, fault) &&
            (exporter < 0 || (uint32_t)exporter == operation->exporter) && is_drawn(c, fault)) {
            fault->hits++;
            sim_fault_plan_counters(c->faults)->effect[kind]++;
            sim_cluster_note_hit(c, fault->row->name, operation);
            return fault->action.params;
        }
    }
    return NULL;
}
