/* The fault plan: timing and books. Rules:
 *
 * 1. A fault of the scenario begins at its time, or at the nth event it waits for at or after
 *    t = 0, or so long after that event or its release, and then as often as `repeat` says. It is
 *    always done, whatever it costs; only a target that names nobody stops it, and then the run
 *    fails (ports->selector_failed). With a `budget: keep` of its own, rule 4 holds for it.
 * 2. A fault on several brokers becomes one action per broker; a network or exporter fault is one
 *    action. It ends after its duration, or with heal_all when it has none. With `untilHit`, it
 *    then continues by the second while ports->awaits_hit says so.
 * 3. Faults overlap freely and end one by one: a broker starts again when the last fault that
 *    holds it down ends (action.stays_down says that another one still does).
 * 4. The nemesis works in [from, until] and within the budget: at every moment
 *    the brokers that are up and whose disks are intact hold a majority of every partition, so that
 *    a run which does not recover is a bug. A wiped broker counts as intact again when it has caught
 *    up, a damaged one when it has been wiped and has caught up. What goes beyond is skipped and
 *    counted. Losing power loses no synced byte, so cluster.powerLoss is inside the budget; `budget:
 *    exceed` lifts it. Faults of the scenario count against it.
 *    Damage to a disk in use is beyond any budget of three: until somebody reads the bytes again, the
 *    broker goes on acknowledging, and what it acknowledges with one other is on one good disk only. So
 *    the nemesis damages disks of brokers that are down, when the others hold all that is committed,
 *    or was acknowledged there and may become so, and no election is open that a forgotten vote could
 *    decide twice (the driver looks, when the fault ends).
 * 5. After heal_all or heal_brokers nothing begins, and nothing ends by itself.
 *
 * Ports may come back into the plan (an applied fault is itself an event), so no pointer into the
 * books is held over a call of a port. Timers: number i < fault_count begins fault i, and
 * nemesis_timer + n ends action n. */
#include "sim/run/faults/plan.h"

#include "sim/base/memory.h"
#include "sim/run/faults/plan_internal.h"
#include "sim/world/kernel/assert.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/trigger_table.h"

#include <stdlib.h>
#include <string.h>

/* Not forever: a step of a slow broker is planned with the end of its fault. */
#define PROLONGATION (10 * WG_SECOND)

_Static_assert(SIM_TRIGGER_RECORD < 64, "a bit for each event");

static uint64_t event_bit(uint32_t event) {
    SIM_ASSERT(event <= SIM_TRIGGER_RECORD);
    return (uint64_t)1 << event;
}

static const struct sim_fault_options *fault_at(const struct sim_fault_plan *plan, uint32_t i) {
    return &plan->scenario->faults[i];
}

static bool is_waiting(const struct sim_fault_plan *plan, uint32_t i) {
    return fault_at(plan, i)->trigger == SIM_AFTER_EVENT && !plan->faults[i].triggered;
}

static void note_waiting(struct sim_fault_plan *plan) {
    plan->waiting_events = 0;
    for (uint32_t i = 0; i < plan->scenario->fault_count; i++) {
        if (is_waiting(plan, i)) {
            plan->waiting_events |= event_bit(fault_at(plan, i)->event);
        }
    }
}

struct sim_fault_plan *sim_fault_plan_new(const struct sim_scenario *scenario,
                                          struct sim_choices *choices,
                                          const struct sim_fault_ports *ports) {
    SIM_ASSERT(scenario->cluster.brokers <= SIM_BROKERS_MAX); /* sets of nodes hold no more */
    struct sim_fault_plan *plan = sim_must(calloc(1, sizeof *plan));
    plan->scenario = scenario;
    plan->ports = ports;
    plan->faults = sim_must(calloc(nemesis_timer(plan), sizeof *plan->faults));
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        SIM_ASSERT(scenario->faults[i].kind < sim_fault_count());
        sim_stream_init(&plan->faults[i].stream, choices, SIM_CONCERN_FAULT, i);
        plan->faults[i].event_node = WG_NODE_NONE;
    }
    plan->follow_up_node = WG_NODE_NONE;
    sim_stream_init(&plan->nemesis_time, choices, SIM_CONCERN_NEMESIS, 0);
    sim_stream_init(&plan->nemesis_draw, choices, SIM_CONCERN_NEMESIS, 1);
    sim_stream_init(&plan->delay_draw, choices, SIM_CONCERN_NEMESIS, 2);
    recovery_init(plan);
    note_waiting(plan);
    return plan;
}

void sim_fault_plan_free(struct sim_fault_plan *plan) {
    if (plan != NULL) {
        for (uint32_t i = 0; i < plan->scenario->fault_count; i++) {
            free(plan->faults[i].span.windows);
        }
        free(plan->faults);
        free(plan->active);
        free(plan->recovery_goals);
        free(plan);
    }
}

/* --- actions ---------------------------------------------------------------------------------- */

static void action_add(struct sim_fault_plan *plan, const struct sim_fault_action *action) {
    if (plan->active_count == plan->active_capacity) {
        uint32_t capacity = plan->active_capacity == 0 ? 16 : plan->active_capacity * 2;
        plan->active = sim_must(realloc(plan->active, capacity * sizeof *plan->active));
        plan->active_capacity = capacity;
    }
    plan->active[plan->active_count++] = *action;
}

static void action_begin(struct sim_fault_plan *plan, struct sim_fault_action action) {
    action.number = ++plan->last_number;
    action_add(plan, &action);
    if (sim_fault_takes_down(action.kind, action.params)) {
        plan->held_down[action.node]++;
    }
    plan->ports->apply(plan->ports->ctx, &action, action.begin);
    if (action.end != WG_TIME_NEVER) {
        uint32_t timer = nemesis_timer(plan) + action.number;
        plan->ports->set_timer(plan->ports->ctx, timer, action.end);
    }
}

static void action_end(struct sim_fault_plan *plan, uint32_t index, wg_time now) {
    struct sim_fault_action action = plan->active[index];
    plan->active_count--;
    memmove(&plan->active[index], &plan->active[index + 1],
            (plan->active_count - index) * sizeof *plan->active);
    if (sim_fault_takes_down(action.kind, action.params)) {
        SIM_ASSERT(plan->held_down[action.node] > 0);
        plan->held_down[action.node]--;
        action.stays_down = plan->held_down[action.node] > 0;
    }
    recovery_note_end(plan);
    plan->ports->heal(plan->ports->ctx, &action, now);
}

static void action_prolong(struct sim_fault_plan *plan, uint32_t index, wg_time by) {
    plan->active[index].end += by;
    struct sim_fault_action action = plan->active[index];
    plan->ports->prolong(plan->ports->ctx, &action);
    plan->ports->set_timer(plan->ports->ctx, nemesis_timer(plan) + action.number, action.end);
}

static void action_expire(struct sim_fault_plan *plan, uint32_t number, wg_time now) {
    for (uint32_t i = 0; i < plan->active_count; i++) {
        if (plan->active[i].number != number) {
            continue;
        }
        uint32_t entry = plan->active[i].entry;
        if (plan->closed) {
            action_prolong(plan, i, PROLONGATION);
        } else if (entry > 0 && fault_at(plan, entry - 1)->until_hit > 0 &&
                   plan->ports->awaits_hit(plan->ports->ctx, &plan->active[i])) {
            action_prolong(plan, i, WG_SECOND);
        } else {
            action_end(plan, i, now);
        }
        return;
    }
}

/* False: the budget allowed it on none of them. */
static bool begin_on_nodes(struct sim_fault_plan *plan, struct sim_fault_action action,
                           struct sim_node_set nodes) {
    bool begun = false;
    for (uint32_t node = sim_nodes_next(&nodes, 0); node < SIM_NODES_MAX;
         node = sim_nodes_next(&nodes, node + 1)) {
        action.node = node;
        if (!action.keeps_budget || nemesis_affords(plan, action.kind, action.params, node)) {
            action_begin(plan, action);
            begun = true;
        }
    }
    return begun;
}

static uint32_t entry_of(const struct sim_fault_plan *plan, const struct sim_fault_options *fault) {
    uint32_t entry = plan->scenario->fault_count;
    while (entry > 0 && fault_at(plan, entry - 1) != fault) {
        entry--;
    }
    return entry;
}

bool fault_begin(struct sim_fault_plan *plan, const struct sim_fault_options *fault,
                 struct sim_stream *stream, struct fault_moment moment) {
    SIM_ASSERT(plan->started && !plan->closed && moment.now >= plan->t0 && fault->duration >= 0);
    struct sim_fault_action action = {.kind = fault->kind,
                                      .line = fault->line,
                                      .entry = entry_of(plan, fault),
                                      .node = WG_NODE_NONE,
                                      .exporter = -1,
                                      .times = fault->times,
                                      .begin = moment.now,
                                      .end = WG_TIME_NEVER};
    memcpy(action.params, fault->params, sizeof action.params);
    if (fault->duration > 0) {
        action.end = moment.now + fault->duration;
    }
    action.keeps_budget =
        fault->keeps_budget != 0 && sim_fault_row(fault->kind)->targets == SIM_TARGETS_BROKER;
    struct sim_node_set nodes = sim_nodes_none();
    switch ((enum sim_fault_targets)sim_fault_row(fault->kind)->targets) {
    case SIM_TARGETS_ALL:
        nodes = fault_all_brokers(plan);
        break;
    case SIM_TARGETS_BROKER:
        nodes = fault_nodes(plan, fault, stream, moment);
        if (sim_nodes_empty(&nodes)) {
            return false;
        }
        break;
    case SIM_TARGETS_LINKS:
        if (!fault_links(plan, fault, stream, moment, &action)) {
            return false;
        }
        break;
    case SIM_TARGETS_EXPORTER:
        action.exporter = fault->exporter;
        break;
    case SIM_TARGETS_SERVICE:
        action.service = fault->service;
        break;
    case SIM_TARGETS_SHARED:
        break;
    }
    if (sim_nodes_empty(&nodes)) {
        action_begin(plan, action);
    } else if (!begin_on_nodes(plan, action, nodes)) {
        plan->counters.skipped[fault->kind]++;
        return true;
    }
    plan->counters.fired[fault->kind]++;
    return true;
}

/* --- when ------------------------------------------------------------------------------------- */

bool fault_has_starts_left(const struct sim_fault_plan *plan, uint32_t i) {
    return plan->faults[i].starts < sim_fault_starts(fault_at(plan, i));
}

static void fire(struct sim_fault_plan *plan, uint32_t i, struct fault_moment moment) {
    struct fault_state *state = &plan->faults[i];
    state->starts++;
    state->due = moment.now + fault_at(plan, i)->repeat_every;
    if (is_waiting(plan, i)) { /* it is pinned, and its event has not come */
        state->triggered = true;
        state->event_node = moment.event_node = fault_at(plan, i)->pin.node;
        note_waiting(plan);
    }
    if (!fault_at(plan, i)->is_omitted &&
        !fault_begin(plan, fault_at(plan, i), &plan->faults[i].stream, moment)) {
        plan->ports->selector_failed(plan->ports->ctx, fault_at(plan, i)->line, moment.now);
    }
    if (fault_has_starts_left(plan, i)) {
        plan->ports->set_timer(plan->ports->ctx, i, plan->faults[i].due);
    }
}

/* The timer of a pinned fault remains when its event comes first. */
static bool is_due(const struct sim_fault_plan *plan, uint32_t i, wg_time now) {
    return plan->faults[i].starts == 0 ||
           (fault_has_starts_left(plan, i) && now >= plan->faults[i].due);
}

/* The event has come that fault `i` waited for. */
static void set_off(struct sim_fault_plan *plan, uint32_t i, struct fault_moment moment) {
    struct fault_state *state = &plan->faults[i];
    state->triggered = true;
    state->event_node = moment.event_node;
    state->due = moment.now + fault_at(plan, i)->delay;
    note_waiting(plan);
    if (state->due == moment.now) {
        fire(plan, i, moment);
    } else {
        plan->ports->set_timer(plan->ports->ctx, i, state->due);
    }
}

void sim_fault_plan_release(struct sim_fault_plan *plan, uint32_t index, wg_time now) {
    SIM_ASSERT(sim_fault_plan_is_held(plan, index));
    plan->faults[index].triggered = true;
    plan->faults[index].due = now + fault_at(plan, index)->delay;
    plan->ports->set_timer(plan->ports->ctx, index, plan->faults[index].due);
}

bool sim_fault_plan_is_held(const struct sim_fault_plan *plan, uint32_t index) {
    return fault_at(plan, index)->trigger == SIM_AFTER_PREVIOUS && !plan->faults[index].triggered;
}

bool sim_fault_plan_has_completed(const struct sim_fault_plan *plan, uint32_t index) {
    return !fault_has_starts_left(plan, index) && plan->faults[index].span.active == 0;
}

void sim_fault_plan_on_start(struct sim_fault_plan *plan, wg_time t0) {
    SIM_ASSERT(!plan->started);
    plan->started = true;
    plan->t0 = t0;
    for (uint32_t i = 0; i < plan->scenario->fault_count; i++) {
        if (fault_at(plan, i)->trigger == SIM_AT) {
            plan->ports->set_timer(plan->ports->ctx, i, t0 + fault_at(plan, i)->at);
        } else if (fault_at(plan, i)->pin.due_at > 0) {
            plan->ports->set_timer(plan->ports->ctx, i, t0 + fault_at(plan, i)->pin.due_at);
        }
    }
    nemesis_start(plan);
}

void sim_fault_plan_add(struct sim_fault_plan *plan, struct sim_choices *choices) {
    uint32_t i = plan->scenario->fault_count - 1;
    SIM_ASSERT(plan->started && i < SIM_SESSION_FAULTS_MAX && fault_at(plan, i)->trigger == SIM_AT);
    sim_stream_init(&plan->faults[i].stream, choices, SIM_CONCERN_FAULT, i);
    plan->faults[i].event_node = WG_NODE_NONE;
    plan->ports->set_timer(plan->ports->ctx, i, plan->t0 + fault_at(plan, i)->at);
}

void sim_fault_plan_on_timer(struct sim_fault_plan *plan, uint32_t id, wg_time now) {
    uint32_t nemesis = nemesis_timer(plan);
    if (id == NEMESIS_FOLLOW_UP_TIMER) {
        nemesis_follow_up(plan, now);
        return;
    }
    SIM_ASSERT(plan->started && id <= nemesis + plan->last_number); /* its own */
    if (id > nemesis) {
        action_expire(plan, id - nemesis, now);
    } else if (plan->closed) {
        return;
    } else if (id == nemesis) {
        nemesis_tick(plan, now);
    } else if (is_due(plan, id, now)) {
        fire(plan, id, (struct fault_moment){now, plan->faults[id].event_node});
    }
}

void sim_fault_plan_on_trigger(struct sim_fault_plan *plan, const struct sim_trigger_hit *hit,
                               wg_time now) {
    uint32_t event = hit->event;
    wg_node_id node = hit->node;
    SIM_ASSERT(node == WG_NODE_NONE || node < plan->scenario->cluster.brokers);
    SIM_ASSERT(hit->partition <= plan->scenario->cluster.partitions);
    if (!sim_fault_plan_wants(plan, event)) {
        return;
    }
    for (uint32_t i = 0; i < plan->scenario->fault_count; i++) {
        if (!is_waiting(plan, i) || !sim_trigger_matches(fault_at(plan, i), hit) ||
            now < plan->t0 + fault_at(plan, i)->pin.opens_at || !recovery_allows(plan, i) ||
            now < plan->t0 + fault_at(plan, i)->counts_at) {
            continue;
        }
        if (++plan->faults[i].seen >= fault_at(plan, i)->nth) {
            set_off(plan, i, (struct fault_moment){now, node});
        }
    }
    if (nemesis_wants(plan, event)) {
        nemesis_on_event(plan, event, (struct fault_moment){now, node});
    }
}

bool sim_fault_plan_wants(const struct sim_fault_plan *plan, uint32_t event) {
    return plan->started && !plan->closed &&
           ((plan->waiting_events & event_bit(event)) != 0 || nemesis_wants(plan, event));
}

/* An operator's pause has an action for each broker, but is resumed on all of them. */
static bool hits_any_of(const struct sim_fault_action *action, struct sim_node_set brokers) {
    const struct sim_fault_row *row = sim_fault_row(action->kind);
    for (uint32_t i = 0; i < action->link_count; i++) {
        struct sim_node_set from = sim_nodes_and(action->links[i].from, brokers);
        struct sim_node_set to = sim_nodes_and(action->links[i].to, brokers);
        if (!sim_nodes_empty(&from) || !sim_nodes_empty(&to)) {
            return true;
        }
    }
    return (row->targets == SIM_TARGETS_BROKER || row->takes_down) &&
           sim_nodes_has(&brokers, action->node);
}

void sim_fault_plan_heal_brokers(struct sim_fault_plan *plan, struct sim_node_set brokers,
                                 wg_time now) {
    SIM_ASSERT(plan->started && now >= plan->t0);
    struct sim_node_set others = sim_nodes_without(fault_all_brokers(plan), brokers);
    plan->closed = true;
    for (uint32_t i = 0; i < plan->active_count;) {
        if (hits_any_of(&plan->active[i], others)) {
            i++;
        } else {
            action_end(plan, i, now);
        }
    }
}

void sim_fault_plan_heal_all(struct sim_fault_plan *plan, wg_time now) {
    sim_fault_plan_heal_brokers(plan, fault_all_brokers(plan), now);
}

static wg_time last_planned(const struct sim_fault_plan *plan, bool counts_ends) {
    wg_time until = plan->t0;
    for (uint32_t i = 0; i < plan->scenario->fault_count; i++) {
        const struct sim_fault_options *fault = fault_at(plan, i);
        const struct fault_state *state = &plan->faults[i];
        bool is_delayed = state->triggered && fault_has_starts_left(plan, i);
        wg_time first =
            is_delayed ? state->due - state->starts * fault->repeat_every : plan->t0 + fault->at;
        wg_time last = first + sim_fault_length(fault) - (counts_ends ? 0 : fault->duration);
        if ((is_delayed || fault->trigger == SIM_AT) && last > until) {
            until = last;
        }
    }
    for (uint32_t i = 0; i < plan->active_count && counts_ends; i++) {
        wg_time end = plan->active[i].end;
        if (end != WG_TIME_NEVER && end > until) {
            until = end;
        }
    }
    if (plan->scenario->nemesis.on && plan->t0 + plan->scenario->nemesis.until > until) {
        until = plan->t0 + plan->scenario->nemesis.until;
    }
    return until;
}

wg_time sim_fault_plan_busy_until(const struct sim_fault_plan *plan) {
    return last_planned(plan, true);
}

wg_time sim_fault_plan_last_start(const struct sim_fault_plan *plan) {
    return last_planned(plan, false);
}

uint32_t sim_fault_plan_waiting(const struct sim_fault_plan *plan) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < plan->scenario->fault_count; i++) {
        count += is_waiting(plan, i);
    }
    return count;
}

struct sim_fault_counters *sim_fault_plan_counters(struct sim_fault_plan *plan) {
    return &plan->counters;
}
