/* The operator's changes of the exporters that run: enable, disable, and what stands in the
 * brokers' configuration files.
 *
 * Changes are asked of broker 0 in the order in which they were wanted, one at a time, as the
 * management API does; an operator who is refused because the broker is down, busy or has an I/O
 * error asks again every second, and goes on to the next change when every broker has carried out
 * this one.
 *
 * Invariants: at most one change is under way; its number is in the request id that broker 0
 * answered. It has one request at a time to answer. */
#include "sim/run/operator/scaling.h"
#include "sim/run/faults/active.h"
#include "sim/run/operator/failback.h"
#include "waggle/management.h"

#include <stdlib.h>
#include <string.h>

#define LOOK_EVERY WG_SECOND

struct change {
    uint32_t kind; /* WG_ADMIN_ENABLE_EXPORTER, DISABLE_ or DELETE_ */
    int32_t exporter, source;
    uint32_t step; /* that asked for it, SIM_NO_STEP = a fault did */
};

struct sim_exporter_changes {
    struct change *changes; /* waiting ones, the first is under way */
    uint32_t count, capacity;
    uint64_t last_request, request; /* sent and not answered, 0 = none */
    uint64_t incarnation;           /* of broker 0 then */
    bool accepted, looking;
    uint32_t accepted_step; /* that asked for the accepted one, or SIM_NO_STEP */
    struct change direct;    /* asked by somebody who is not to be helped: once, whatever waits */
    uint64_t direct_request; /* 0 = none */
    uint64_t direct_incarnation;
};

struct sim_exporter_changes *sim_exporter_changes_new(void) {
    struct sim_exporter_changes *o = sim_must_alloc(sizeof *o);
    memset(o, 0, sizeof *o);
    return o;
}

void sim_exporter_changes_free(struct sim_exporter_changes *o) {
    if (o != NULL) {
        free(o->changes);
        free(o);
    }
}

/* --- the change under way --------------------------------------------------------------------- */

static void tell(struct sim_cluster *c, enum sim_fact_kind what, uint64_t request,
                 const struct change *change, uint64_t status) {
    struct sim_fact fact = {.kind = (uint32_t)what,
                            .node = sim_coordinator(c)->id,
                            .partition = sim_coordinator(c)->partitions[0].id,
                            .a = request,
                            .b = change->kind,
                            .c = status,
                            .d = (uint64_t)change->exporter << 32 | (uint32_t)(change->source + 1)};
    sim_cluster_fact(c, &fact);
}

static void look_later(struct sim_cluster *c) {
    if (!c->operator->changes->looking) {
        c->operator->changes->looking = true;
        sim_cluster_push(c, c->now + LOOK_EVERY, SIM_ITEM_EXPORTER_CHANGE, 0, 0, NULL);
    }
}

static const char *id_of(const struct sim_cluster *c, int32_t exporter) {
    return exporter < 0 ? NULL : c->exporters[exporter].id;
}

/* Asks broker 0, which runs; the request's id. */
static uint64_t ask(struct sim_cluster *c, const struct change *change) {
    struct sim_broker *broker = sim_coordinator(c);
    uint64_t request = ++c->operator->changes->last_request << 8 | change->kind;
    tell(c, SIM_FACT_ADMIN, request, change, 0);
    struct wg_event event = {.kind = WG_EVENT_ADMIN,
                             .u.admin = {.request_id = request,
                                         .kind = (uint8_t)change->kind,
                                         .exporter = id_of(c, change->exporter),
                                         .initialize_from = id_of(c, change->source)}};
    sim_actor_deliver(sim_broker_actor(broker, broker->partitions[0].id, WG_ACTOR_PARTITION),
                      &event, false);
    return request;
}

/* The coordinator can change. */
static uint64_t process_of(const struct sim_broker *broker) {
    return (uint64_t)broker->id << 32 | broker->incarnation;
}

bool sim_exporter_change_awaits_response(const struct sim_cluster *c) {
    const struct sim_exporter_changes *o = c->operator->changes;
    const struct sim_broker *broker = sim_coordinator(c);
    return broker->node != NULL &&
           ((o->request != 0 && o->incarnation == process_of(broker)) ||
            (o->direct_request != 0 && o->direct_incarnation == process_of(broker)));
}

static bool is_busy(const struct sim_cluster *c) {
    return sim_is_purging(c) || sim_scaling_is_busy(c) || sim_exporter_change_awaits_response(c);
}

static void send(struct sim_cluster *c) {
    struct sim_exporter_changes *o = c->operator->changes;
    struct sim_broker *broker = sim_coordinator(c);
    const struct change *change = &o->changes[0];
    look_later(c);
    if (is_busy(c)) {
        return;
    }
    if (change->step != SIM_NO_STEP) {
        sim_api_change(c, change->step);
    }
    if (broker->node == NULL || broker->stopping) {
        return;
    }
    o->incarnation = process_of(broker);
    o->request = ask(c, change);
}

static void add(struct sim_exporter_changes *o, const struct change *change) {
    if (o->count == o->capacity) {
        o->capacity = o->capacity == 0 ? 8 : o->capacity * 2;
        o->changes = sim_must_realloc(o->changes, o->capacity * sizeof *o->changes);
    }
    o->changes[o->count++] = *change;
}

static void drop_first(struct sim_exporter_changes *o) {
    o->count--;
    memmove(o->changes, o->changes + 1, o->count * sizeof *o->changes);
    o->accepted = false;
    o->request = 0;
}

static void next(struct sim_cluster *c) {
    struct sim_exporter_changes *o = c->operator->changes;
    drop_first(o);
    if (o->count > 0) {
        send(c);
    }
}

void sim_operator_change_exporter(struct sim_cluster *c, uint32_t kind, int32_t exporter,
                                  int32_t source, uint32_t step) {
    SIM_ASSERT(exporter >= 0 && exporter < (int32_t)c->scenario->exporter_count);
    SIM_ASSERT(source < (int32_t)c->scenario->exporter_count);
    struct sim_exporter_changes *o = c->operator->changes;
    struct change change = {kind, exporter, source, step};
    add(o, &change);
    if (o->count == 1) {
        send(c);
    }
}

bool sim_exporter_changes_request(struct sim_cluster *c, uint32_t kind, int32_t exporter,
                                  int32_t source, uint32_t step) {
    struct sim_exporter_changes *o = c->operator->changes;
    if (is_busy(c)) {
        return false;
    }
    o->direct = (struct change){kind, exporter, source, step};
    o->direct_incarnation = process_of(sim_coordinator(c));
    o->direct_request = ask(c, &o->direct);
    return true;
}

static void note_accepted(struct sim_cluster *c, const struct change *change) {
    uint64_t id = wg_node_last_change(sim_coordinator(c)->node) + c->operator->change.id_offset;
    c->operator->changes->accepted_step = change->step;
    sim_failback_exporter_changes(c, change->step, change->kind, (uint32_t)change->exporter,
                                  change->source);
    sim_cluster_change_begins(c, (struct sim_change){.id = id,
                                                     .kind = change->kind,
                                                     .exporter = change->exporter,
                                                     .step = change->step});
}

/* Broker 0 carries out one change at a time. So one that it had accepted before is done; this one
 * has taken its place. */
static void direct_replied(struct sim_cluster *c, uint64_t request, uint32_t status) {
    struct sim_exporter_changes *o = c->operator->changes;
    struct change change = o->direct;
    o->direct_request = 0;
    tell(c, SIM_FACT_ADMIN_DONE, request, &change, status);
    if (status == WG_OK) {
        c->felt.admin[change.kind]++;
        if (o->accepted) {
            drop_first(o);
        }
        add(o, &change);
        memmove(o->changes + 1, o->changes, (o->count - 1) * sizeof *o->changes);
        o->changes[0] = change;
        o->changes[0].step = SIM_NO_STEP; /* who asked has his answer, also if it gets lost again */
        o->accepted = true;
        o->request = 0;
        note_accepted(c, &change);
        look_later(c);
    }
    sim_api_changed(c, change.step, status);
}

void sim_exporter_changes_replied(struct sim_cluster *c, uint64_t request, uint32_t status) {
    struct sim_exporter_changes *o = c->operator->changes;
    if (request == o->direct_request) {
        direct_replied(c, request, status);
        return;
    }
    if (o->count == 0 || request != o->request) {
        return;
    }
    const struct change *change = &o->changes[0];
    o->request = 0;
    tell(c, SIM_FACT_ADMIN_DONE, request, change, status);
    if (change->step != SIM_NO_STEP) {
        sim_api_changed(c, change->step, status);
    }
    if (status == WG_OK) {
        o->accepted = true;
        note_accepted(c, change);
        c->felt.admin[change->kind]++;
    } else if (status == WG_INVALID || status == WG_NOT_FOUND || status == WG_EXISTS) {
        next(c); /* nobody can do that: asking again would not help */
    }
}

/* Whether that broker, which runs, can tell how the exporter stands. */
static bool knows(const struct sim_broker *broker, const struct change *change,
                  const struct wg_exporter_setting *setting) {
    bool has = (broker->unconfigured >> change->exporter & 1) == 0;
    return has || change->kind == WG_ADMIN_DELETE_EXPORTER ||
           (wg_traits_of(&broker->options)->removed_exporter_holds_log && !setting->deleted);
}

static bool is_in_force(const struct change *change, const struct wg_exporter_setting *setting) {
    if (change->kind == WG_ADMIN_DELETE_EXPORTER) {
        return !setting->held;
    }
    return (setting->enabled || setting->held) == (change->kind == WG_ADMIN_ENABLE_EXPORTER);
}

/* Whether every broker that shares the settings has them; none that is down has. While nobody has
 * the exporter in his configuration nobody can say: the change may be lost with a disk. */
static bool is_carried_out(const struct sim_cluster *c, const struct change *change) {
    bool anybody = false;
    for (wg_node_id id = 0; id < sim_coordinator(c)->options.settings_brokers; id++) {
        const struct sim_broker *broker = c->brokers[id];
        struct wg_exporter_setting setting;
        if (wg_brokers_have(sim_known_cluster(c).outsiders, id)) {
            continue;
        }
        if (broker->node == NULL ||
            wg_node_exporter_setting(broker->node, (uint32_t)change->exporter, &setting)) {
            return false; /* or some change is still on its way there */
        }
        bool has = knows(broker, change, &setting);
        if (has && !is_in_force(change, &setting)) {
            return false;
        }
        anybody |= has;
    }
    return anybody;
}

/* A broker that has lost its disk, and with it the change it had accepted, is asked again. */
static bool has_been_lost(const struct sim_cluster *c, const struct change *change) {
    struct wg_exporter_setting setting;
    const struct sim_broker *broker = sim_coordinator(c);
    return broker->node != NULL &&
           !wg_node_exporter_setting(broker->node, (uint32_t)change->exporter, &setting) &&
           knows(broker, change, &setting) && !is_in_force(change, &setting);
}

void sim_operator_look_at_change(struct sim_cluster *c) {
    struct sim_exporter_changes *o = c->operator->changes;
    o->looking = false;
    if (o->count == 0) {
        return;
    }
    if (o->accepted && is_carried_out(c, &o->changes[0])) {
        sim_cluster_change_ends(c);
        next(c);
    } else if (!is_busy(c) && (!o->accepted || has_been_lost(c, &o->changes[0]))) {
        o->accepted = false;
        send(c);
    } else {
        sim_step_note_wait(c, o->accepted ? o->accepted_step : SIM_NO_STEP, LOOK_EVERY,
                           "it was accepted, but waited for every broker to apply it");
        look_later(c);
    }
}

bool sim_exporter_change_is_pending(const struct sim_cluster *c) {
    return c->operator->changes->count > 0 || is_busy(c);
}

bool sim_exporter_changes_have_step(const struct sim_cluster *c, uint32_t step) {
    const struct sim_exporter_changes *o = c->operator->changes;
    bool found = false;
    for (uint32_t i = 0; i < o->count; i++) {
        found |= o->changes[i].step == step;
    }
    return found;
}

bool sim_operator_waits(const struct sim_cluster *c, char *text, size_t size) {
    const struct sim_exporter_changes *o = c->operator->changes;
    if (sim_is_purging(c)) {
        snprintf(text, size, "the purge has not finished");
        return true;
    }
    if (sim_upgrade_waits(c, text, size)) {
        return true;
    }
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        if (sim_exporter_changes_miss(c, c->brokers[id])) {
            snprintf(text, size, "broker %u still runs with an old configuration", id);
            return true;
        }
    }
    if (o->count > 0) {
        snprintf(text, size, "exporter \"%s\" is not %s on every broker yet",
                 id_of(c, o->changes[0].exporter),
                 o->changes[0].kind == WG_ADMIN_ENABLE_EXPORTER    ? "enabled"
                 : o->changes[0].kind == WG_ADMIN_DISABLE_EXPORTER ? "disabled"
                                                                   : "deleted");
    }
    return o->count > 0;
}

bool sim_operator_has_exporter(const struct sim_cluster *c, uint32_t exporter) {
    return !sim_conditions_of_exporter(c, exporter).unconfigured;
}

bool sim_exporter_changes_miss(const struct sim_cluster *c, const struct sim_broker *broker) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        bool has = (broker->unconfigured >> e & 1) == 0;
        if (broker->node != NULL && has != sim_operator_has_exporter(c, e)) {
            return true;
        }
    }
    return false;
}
