/* See proxy_hooks.h. */
#include "sim/run/cluster/proxy_hooks.h"

#include "reports/result.h"
#include "sim/base/reasons.h"
#include "sim/run/cluster/cluster.h"

#include <stdio.h>

static void expect_delay(void *ctx, bool is_expected) {
    const struct sim_cluster *c = ctx;
    __atomic_store_n(&c->run->black_box->waits, is_expected, __ATOMIC_RELAXED);
    __atomic_store_n(&c->run->black_box->is_stalled, is_expected, __ATOMIC_RELAXED);
}

static void no_timeout(void *ctx, uint32_t exporter, const struct sim_proxy_wait *wait) {
    const struct wg_plugin_call *call = wait->call;
    struct sim_cluster *c = ctx;
    struct sim_violation violation = {.invariant = "liveness",
                                      .blame = SIM_BLAME_PLUGIN,
                                      .at = c->now,
                                      .partition = call == NULL ? 0 : call->partition,
                                      .exporter = (int32_t)exporter};
    char where[48] = "without progress";
    if (call != NULL) {
        snprintf(where, sizeof where, "in its %s call", sim_plugin_call_name(call->kind));
    }
    const char *how = "of real time on a connection that did not respond (sink.stallLimit)";
    if (wait->stack[0] != '\0') {
        how = "by its own clock on a silent connection: ";
    }
    snprintf(violation.message, sizeof violation.message,
             "no timeout seen: exporter \"%s\" waited %s for %g s %s%s; Waggle then reset it",
             c->exporters[exporter].id, where, (double)wait->limit / (double)WG_SECOND, how,
             wait->stack);
    sim_judges_report(c->judges, sim_reason(sim_reason_name(REASON_LIVENESS_NO_TIMEOUT)),
                      &violation);
    if (wait->stack[0] == '\0' || wait->has_deadline) {
        sim_judges_not_checked_because(c->judges, SIM_UNCHECKED_LONGER_TIMEOUT, violation.exporter,
                                       "the client may have a timeout above sink.stallLimit", 1);
    } else if (wait->has_keep_alive) {
        sim_judges_not_checked_because(c->judges, SIM_UNCHECKED_KEEP_ALIVE, violation.exporter,
                                       "no timeout seen: the client relies on TCP keep-alive, "
                                       "which notices a dead server, but not a hung one",
                                       1);
    }
}

static void not_checked(void *ctx, enum sim_unchecked code, uint32_t exporter, const char *reason) {
    struct sim_cluster *c = ctx;
    sim_judges_not_checked_because(c->judges, code, (int32_t)exporter, reason, 1);
}

static bool is_database_fault(uint32_t kind) {
    return kind >= SIM_FAULT_DB_ERROR && kind <= SIM_FAULT_DB_OVERLOADED;
}

static bool has_database_faults(void *ctx, uint32_t exporter) {
    const struct sim_scenario *scenario = ((const struct sim_cluster *)ctx)->scenario;
    bool any = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        bool waits = fault->trigger == SIM_AFTER_EVENT && sim_trigger_is_of_database(fault->event);
        any |= (waits || is_database_fault(fault->kind)) &&
               (fault->exporter < 0 || (uint32_t)fault->exporter == exporter);
    }
    for (uint32_t kind = 0; kind < SIM_FAULT_KINDS_MAX; kind++) {
        any |= is_database_fault(kind) && scenario->nemesis.weights[kind] > 0;
    }
    return any;
}

static void saw_protocols(void *ctx, uint32_t protocols) {
    ((struct sim_cluster *)ctx)->plugins.protocols |= protocols;
}

static const uint64_t *always_hits(void *ctx, uint32_t fault_kind, uint32_t exporter) {
    const struct sim_cluster *c = ctx;
    return c->hooks->fault_always_hits(c, fault_kind, exporter);
}

static bool may_hit(void *ctx, uint32_t fault_kind, uint32_t exporter) {
    const struct sim_cluster *c = ctx;
    return c->hooks->fault_may_hit(c, fault_kind, exporter);
}

const struct sim_proxy_hooks sim_cluster_proxy_hooks = {
    expect_delay, no_timeout, not_checked, has_database_faults, saw_protocols, always_hits,
    may_hit};
