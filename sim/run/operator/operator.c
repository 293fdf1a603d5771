/* The operator as a whole: what it does in each phase of a run, and the scenario's steps. */
#include "sim/run/operator/scaling.h"

#include "sim/world/spec/step_table.h"

#include <stdlib.h>

struct sim_operator *sim_operator_new(struct sim_cluster *c) {
    struct sim_operator *o = sim_must_zeros(sizeof *o);
    o->requests = sim_requests_new(c);
    o->changes = sim_exporter_changes_new();
    o->scaling = sim_scaling_new(c);
    o->api = sim_api_new(c);
    o->repairs = sim_repairs_new(c);
    o->backups = sim_backup_calls_new();
    o->schedule = sim_schedule_new();
    o->past = sim_past_new();
    o->dump = sim_dump_new(c);
    o->restores = sim_restores_new(c);
    o->outside = sim_outside_new(c);
    o->restarts = sim_restarts_new(c);
    sim_stream_init(&o->targets, c->choices, SIM_CONCERN_FAULT, UINT32_MAX);
    o->waiting_step = SIM_NO_STEP;
    return o;
}

void sim_operator_free(const struct sim_cluster *c) {
    struct sim_operator *o = c->operator;
    json_decref(o->purge.topology);
    sim_outside_free(o->outside);
    sim_restores_free(c, o->restores);
    sim_backup_calls_free(c, o->backups);
    free(o->schedule);
    sim_past_free(o->past);
    sim_dump_free(o->dump);
    sim_requests_free(o->requests);
    sim_exporter_changes_free(o->changes);
    sim_scaling_free(o->scaling);
    judge_deque_free(&o->change.completed);
    sim_api_free(o->api);
    sim_repairs_free(o->repairs);
    judge_deque_free(&o->progress);
    judge_deque_free(&o->step_times);
    judge_deque_free(&o->requested_backups);
    free(o->restarts);
    judge_deque_free(&o->mistakes);
    judge_deque_free(&o->risks);
    free(o);
}

void sim_operator_resume(struct sim_cluster *c) {
    if (!c->operator->healing) {
        c->operator->healing = true;
        sim_outside_close(c);
        sim_requests_heal(c);
    }
}

bool sim_operator_needs_all_brokers(const struct sim_cluster *c) {
    return c->restoring || c->operator->purge.phase == SIM_PURGE_STOPS;
}

void sim_operator_heal(struct sim_cluster *c) {
    sim_repairs_begin(c);
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, id, 0, NULL);
    }
    sim_operator_resume(c);
}

void sim_operator_watch_times(struct sim_cluster *c) {
    if (c->phase != SIM_PHASE_WARMUP && c->scenario_end == NULL) {
        sim_step_times_tick(c);
        sim_restarts_tick(c);
    }
}

/* The request's kind is its last byte. */
void sim_operator_replied(struct sim_cluster *c, struct sim_broker *broker,
                          const struct wg_effect *effect) {
    if (effect->kind == WG_EFFECT_TOPOLOGY) {
        sim_scaling_observe(c, broker);
        return;
    }
    uint64_t request = effect->u.admin_reply.request_id;
    uint32_t status = effect->u.admin_reply.status;
    uint32_t kind = (uint32_t)(request & 0xff);
    if (kind == WG_ADMIN_CHANGE_CLUSTER) {
        sim_scaling_broker_replied(c, broker, (wg_status)status);
        return;
    }
    if (wg_admin_changes_exporter(kind)) {
        sim_exporter_changes_replied(c, request, status);
        return;
    }
    sim_requests_replied(c, broker, effect->partition, request, status);
    if (sim_step_is_of_backups(kind)) {
        sim_backup_replied(c, effect);
        wg_buf_unref(effect->u.admin_reply.backups);
    }
}

/* --- steps ------------------------------------------------------------------------------------ */

/* The broker that a step names, WG_NODE_NONE = all of them. false = nobody at present. */
static bool find_target(struct sim_cluster *c, const struct sim_step_options *step,
                        wg_node_id *ret_node) {
    const struct wg_partition_options *p;
    wg_node_id leader;
    *ret_node = WG_NODE_NONE;
    switch ((enum sim_target_kind)step->target_kind) {
    case SIM_TARGET_NODE:
        *ret_node = step->target;
        return true;
    case SIM_TARGET_LEADER_OF:
        *ret_node = sim_cluster_leader(c, step->target);
        return *ret_node != WG_NODE_NONE;
    case SIM_TARGET_FOLLOWER_OF:
        p = &c->partitions[step->target - 1];
        leader = sim_cluster_leader(c, step->target);
        for (uint32_t m = 0; m < p->member_count && *ret_node == WG_NODE_NONE; m++) {
            *ret_node = p->members[m] == leader ? WG_NODE_NONE : p->members[m];
        }
        return *ret_node != WG_NODE_NONE;
    case SIM_TARGET_RANDOM:
        *ret_node = sim_choose(&c->operator->targets, 0, c->broker_count);
        return true;
    case SIM_TARGET_NONE:
    case SIM_TARGET_ALL:
        return true;
    }
    return true;
}

static void perform(struct sim_cluster *c, uint32_t index) {
    const struct sim_step_options *step = &c->scenario->steps[index];
    wg_node_id only;
    if (!c->operator->healing && step->action == SIM_STEP_REQUEST) {
        sim_api_request(c, index);
        return;
    }
    if (step->action == SIM_STEP_UPGRADE) {
        sim_upgrade_call(c);
        return;
    }
    if (!c->operator->healing && step->action == SIM_STEP_PURGE) {
        sim_route_purge(c, index);
        return;
    }
    if (!c->operator->healing && step->action == SIM_STEP_COPY_SINK) {
        sim_copy_sink(c, index);
        return;
    }
    if (!c->operator->healing && step->action == SIM_STEP_DUMP_SINKS) {
        sim_dump_call(c, index);
        return;
    }
    if (!c->operator->healing && step->action == SIM_STEP_RESTORE_BACKUP) {
        sim_restore_call(c, index);
        return;
    }
    if (!c->operator->healing && sim_step_is_of_backups(step->action)) {
        sim_backup_call(c, index);
        return;
    }
    if (!c->operator->healing && step->exporter >= 0) {
        sim_operator_change_exporter(c, step->action, step->exporter, step->source, index);
        return;
    }
    if (c->operator->healing || !find_target(c, step, &only)) {
        sim_step_note_failure(c, index, c->operator->healing ? "the chaos phase had already ended"
                                                             : "no broker matched its target");
        return;
    }
    if (sim_step_has_answer(step)) {
        sim_api_call(c, index, only);
        return;
    }
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            bool meant = (only == WG_NODE_NONE || only == node) &&
                         (step->partition == 0 || step->partition == p);
            if (meant) {
                sim_step_request_of_replica(c, index, node, p);
            }
        }
    }
}

bool sim_operator_has_waiting_step(const struct sim_cluster *c) {
    return c->operator->waiting_step != SIM_NO_STEP;
}

bool sim_operator_awaits(const struct sim_cluster *c, uint32_t event) {
    return sim_operator_has_waiting_step(c) &&
           c->scenario->steps[c->operator->waiting_step].event == event;
}

void sim_operator_stop_waiting(struct sim_cluster *c) {
    uint32_t index = c->operator->waiting_step;
    if (index != SIM_NO_STEP) {
        c->operator->waiting_step = SIM_NO_STEP;
        sim_step_note_trigger(c, index);
        sim_step_note_start(c, index);
        perform(c, index);
    }
}

void sim_operator_wait_expires(struct sim_cluster *c, const struct sim_item *item) {
    if (c->operator->waiting_step == item->target) {
        sim_step_note_wait(c, item->target, SIM_STEP_WAIT_LIMIT, "its event did not occur");
        sim_operator_stop_waiting(c);
    }
}

void sim_operator_step(struct sim_cluster *c, uint32_t index) {
    sim_operator_stop_waiting(c);
    if (c->scenario->steps[index].waits) {
        c->operator->waiting_step = index;
        sim_cluster_push(c, c->now + SIM_STEP_WAIT_LIMIT, SIM_ITEM_STEP_WAIT, index, 0, NULL);
    } else {
        perform(c, index);
    }
}

void sim_operator_request_is_over(struct sim_cluster *c, uint32_t index) {
    sim_api_request_is_over(c, index);
    sim_scaling_replied(c, index, WG_CLOSED);
}

void sim_step_release(struct sim_cluster *c, uint32_t step) {
    wg_time at = c->now + c->scenario->steps[step].delay;
    sim_step_note_due(c, step, at - c->t0);
    if (c->scenario->steps[step].action == SIM_STEP_REQUEST) {
        sim_outside_look_again(c);
    } else {
        sim_cluster_push(c, at, SIM_ITEM_STEP, step, 0, NULL);
    }
}

bool sim_step_has_completed(const struct sim_cluster *c, uint32_t step) {
    bool has_started =
        sim_step_due_at(c, step) < c->now - c->t0 && step != c->operator->waiting_step;
    return has_started && !sim_step_is_pending(c, step) &&
           !sim_exporter_changes_have_step(c, step) &&
           (sim_api_has_responded(c, step) || sim_step_has_ended_without_response(c, step));
}

void sim_operator_start(struct sim_cluster *c) {
    for (uint32_t i = 0; i < c->scenario->step_count; i++) {
        if (c->scenario->steps[i].action != SIM_STEP_REQUEST && !c->scenario->steps[i].follows) {
            sim_cluster_push(c, c->t0 + c->scenario->steps[i].at, SIM_ITEM_STEP, i, 0, NULL);
        }
    }
    sim_schedule_start(c);
    sim_outside_open(c);
}
