/* Begins and ends faults by the functions of their rows, and keeps in force what those that hold
 * come to together. When a fault begins, and on whom, the plan says (plan.c). */
#include "sim/exporter_host/outage/outage.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/spans.h"
#include "sim/world/sim_store.h"

#include <string.h>

/* Time never stands still or runs back, however many drifts come together. */
#define SLOWEST_PPM (-900000)

/* --- the list --------------------------------------------------------------------------------- */

struct sim_active_fault *sim_active_find(struct sim_cluster *c, uint32_t number) {
    for (uint32_t i = 0; i < c->active_count; i++) {
        if (c->active[i].action.number == number) {
            return &c->active[i];
        }
    }
    return NULL;
}

static struct sim_active_fault *active_add(struct sim_cluster *c,
                                           const struct sim_fault_action *action) {
    SIM_ASSERT(sim_active_find(c, action->number) == NULL);
    if (c->active_count == c->active_capacity) {
        c->active_capacity = c->active_capacity == 0 ? 16 : c->active_capacity * 2;
        c->active = sim_must_realloc(c->active, c->active_capacity * sizeof *c->active);
    }
    struct sim_active_fault *fault = &c->active[c->active_count++];
    *fault = (struct sim_active_fault){
        .row = sim_fault_row(action->kind),
        .action = *action,
        .incarnation = action->node == WG_NODE_NONE ? 0 : c->brokers[action->node]->incarnation};
    return fault;
}

static struct sim_active_fault active_take(struct sim_cluster *c, uint32_t number) {
    struct sim_active_fault *fault = sim_active_find(c, number);
    SIM_ASSERT(fault != NULL);
    struct sim_active_fault taken = *fault;
    struct sim_active_fault *end = c->active + --c->active_count;
    for (; fault < end; fault++) {
        *fault = fault[1];
    }
    return taken;
}

/* --- what holds ------------------------------------------------------------------------------- */

struct sim_conditions sim_conditions_of_broker(const struct sim_cluster *c,
                                               const struct sim_broker *process) {
    struct sim_conditions sum = {.process = process, .slow_factor = 1};
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_active_fault *fault = &c->active[i];
        if (fault->row->add != NULL && fault->action.node == process->id) {
            fault->row->add(&sum, fault);
        }
    }
    sum.clock_ppm = sum.clock_ppm < SLOWEST_PPM ? SLOWEST_PPM : sum.clock_ppm;
    return sum;
}

struct sim_conditions sim_conditions_of_exporter(const struct sim_cluster *c, uint32_t exporter) {
    struct sim_conditions sum = {0};
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_active_fault *fault = &c->active[i];
        bool is_meant = fault->action.exporter < 0 || (uint32_t)fault->action.exporter == exporter;
        if (fault->row->add != NULL && fault->row->targets == SIM_TARGETS_EXPORTER && is_meant) {
            fault->row->add(&sum, fault);
        }
    }
    return sum;
}

struct sim_conditions sim_conditions_of_store(const struct sim_cluster *c) {
    struct sim_conditions sum = {0};
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_active_fault *fault = &c->active[i];
        if (fault->row->add != NULL && fault->row->targets == SIM_TARGETS_SHARED) {
            fault->row->add(&sum, fault);
        }
    }
    return sum;
}

static void enforce_on_broker(struct sim_cluster *c, struct sim_broker *broker) {
    struct sim_conditions sum = sim_conditions_of_broker(c, broker);
    sim_broker_set_tearing(broker, &sum);
    sim_broker_set_pace(broker, &sum);
    sim_disk_slow_by_clock(&sum.disk, broker);
    sim_disk_set_faults(broker->disk, &sum.disk);
    sim_broker_stand_still(broker, sum.stands_still);
    sim_broker_stall(broker, sum.stalled);
    broker->command_failures = sum.command_failures;
    if (broker->twin != NULL) {
        sim_broker_share_machine(broker, broker->twin);
        sum = sim_conditions_of_broker(c, broker->twin);
        sim_broker_stand_still(broker->twin, sum.stands_still);
        sim_broker_stall(broker->twin, sum.stalled);
        broker->twin->command_failures = sum.command_failures;
    }
}

static void enforce_on_exporters(struct sim_cluster *c) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        struct sim_conditions sum = sim_conditions_of_exporter(c, e);
        sim_plugin_port_set_error(c->port, e, sum.export_fails);
        sim_plugin_port_set_sink_down(c->port, e, sum.sink_down);
        sim_plugin_port_set_sink_slow(c->port, e, sum.sink_slow);
    }
}

static bool rejects_everything(const struct sim_active_fault *fault) {
    static const char *const names[] = {"sink.down", "tcp.refuse", "service.refused", "file.error"};
    bool rejects = false;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        rejects |= strcmp(fault->row->name, names[i]) == 0;
    }
    return rejects && fault->action.times == 0;
}

static bool targets_first_sink(const struct sim_cluster *c, const struct sim_active_fault *fault) {
    const struct sim_exporter_options *first = &c->scenario->exporters[0];
    if (fault->row->targets == SIM_TARGETS_SERVICE) {
        return (first->service != 0 || first->url != NULL) &&
               (fault->action.service == 0 || fault->action.service == first->service);
    }
    bool is_remote = first->service != 0 || first->sink.is_remote;
    return fault->action.exporter <= 0 && (!fault->row->needs_proxy || first->sink.has_proxy) &&
           !(is_remote && strcmp(fault->row->name, "file.error") == 0);
}

/* Whether no operation of the first exporter can reach its sink. */
static bool has_outage(const struct sim_cluster *c) {
    bool has = false;
    for (uint32_t i = 0; i < c->active_count && c->scenario->exporter_count > 0; i++) {
        has |= rejects_everything(&c->active[i]) && targets_first_sink(c, &c->active[i]);
    }
    return has;
}

/* Links need nothing: the network itself keeps what each fault does to them. */
static void enforce(struct sim_cluster *c, const struct sim_active_fault *fault) {
    if (fault->row->targets == SIM_TARGETS_EXPORTER) {
        enforce_on_exporters(c);
    } else if (fault->row->targets == SIM_TARGETS_SERVICE) {
        sim_faults_enforce_on_services(c);
    } else if (fault->row->targets == SIM_TARGETS_SHARED) {
        struct sim_conditions sum = sim_conditions_of_store(c);
        sim_store_set_faults(c->store, &sum.store);
    } else if (fault->row->targets != SIM_TARGETS_LINKS && fault->action.node != WG_NODE_NONE) {
        enforce_on_broker(c, c->brokers[fault->action.node]);
    }
    sim_outage_set_down(c->port, has_outage(c), c->now);
    c->hooks->availability_fault(c->availability, &fault->action);
}

/* --- begin and end ---------------------------------------------------------------------------- */

static uint64_t harm_of(const struct sim_fault_row *row) {
    return (row->holds_up ? SIM_HARM_HOLDS_UP : 0u) |
           (row->delays_notes ? SIM_HARM_LATE_NOTES : 0u);
}

static void tell(struct sim_cluster *c, enum sim_fact_kind kind,
                 const struct sim_fault_action *action) {
    struct sim_fact fact = {.kind = (uint32_t)kind,
                            .node = action->node,
                            .a = action->number,
                            .b = action->kind,
                            .c = action->node,
                            .d = harm_of(sim_fault_row(action->kind)),
                            .more = action->exporter < 0 ? 0 : (uint64_t)action->exporter + 1};
    sim_cluster_fact(c, &fact);
}

void sim_fault_apply(void *ctx, const struct sim_fault_action *action, wg_time now) {
    struct sim_cluster *c = ctx;
    (void)now;
    sim_fault_span_begin(c, action);
    tell(c, SIM_FACT_FAULT_BEGIN, action);
    struct sim_active_fault *fault = active_add(c, action);
    if (fault->row->begin != NULL) {
        fault->row->begin(c, fault);
    }
    enforce(c, fault);
}

/* A graceful stop that never came to its end is cut short, as an orchestrator would do. Nothing
 * happens to a broker that is up. */
static void start_again(struct sim_cluster *c, struct sim_broker *broker) {
    if (broker->stopping) {
        sim_judges_excused(c->judges, "role-transition",
                           "a graceful stop was cut short when its fault ended",
                           broker->node != NULL);
        sim_broker_kill(broker, SIM_END_KILL);
    }
    sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, broker->id, 0, NULL);
}

void sim_fault_heal(void *ctx, const struct sim_fault_action *action, wg_time now) {
    struct sim_cluster *c = ctx;
    (void)now;
    sim_fault_span_end(c, action);
    tell(c, SIM_FACT_FAULT_END, action);
    struct sim_active_fault fault = active_take(c, action->number);
    if (fault.row->end != NULL) {
        fault.row->end(c, &fault);
    }
    enforce(c, &fault);
    if (sim_fault_takes_down(action->kind, action->params) && !action->stays_down) {
        start_again(c, c->brokers[action->node]);
    }
}

void sim_fault_prolong(void *ctx, const struct sim_fault_action *action) {
    struct sim_active_fault *fault = sim_active_find(ctx, action->number);
    SIM_ASSERT(fault != NULL);
    fault->action.end = action->end;
    enforce(ctx, fault);
}

void sim_fault_felt(struct sim_cluster *c, const struct sim_active_fault *fault) {
    SIM_ASSERT(fault->row->felt == NULL);
    sim_fault_plan_counters(c->faults)->effect[fault->row->kind]++;
}

void sim_fault_tick_at(struct sim_cluster *c, const struct sim_active_fault *fault, wg_time at) {
    SIM_ASSERT(fault->row->tick != NULL);
    sim_cluster_push(c, at, SIM_ITEM_FAULT_TICK, fault->action.number, 0, NULL);
}

void sim_fault_tick(struct sim_cluster *c, uint32_t number) {
    struct sim_active_fault *fault = sim_active_find(c, number);
    if (fault != NULL) {
        fault->row->tick(c, fault);
        enforce(c, fault);
    }
}
