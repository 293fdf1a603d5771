/* See cluster_replicas.h. The task of each replica follows from the topology alone, so a restart
 * needs no special case.
 *
 * Invariants
 *  1. A replica joins with an empty folder, or with what it has stored since `has_begun`.
 *  2. Its files are deleted only when the topology on disk no longer lists it. */
#include "partition/cluster_replicas.h"

#include "partition/new_partitions.h"

#include <string.h>

#define LOOK_EVERY (100 * WG_MS)

struct task {
    struct wg_replica_change change;
    bool is_set, is_done;
};

struct wg_cluster_replicas {
    struct wg_partition_shared *shared;
    struct wg_partition *const *by_id;
    struct wg_cluster_state state; /* version 0 = none yet */
    struct task tasks[WG_CHANGE_MAX_PARTITIONS];
    struct wg_scale_attempt attempt;
};

struct wg_cluster_replicas *wg_cluster_replicas_new(struct wg_partition_shared *shared,
                                                    struct wg_partition *const *by_id) {
    struct wg_cluster_replicas *replicas = wg_alloc(shared->env, sizeof *replicas);
    memset(replicas, 0, sizeof *replicas);
    replicas->shared = shared;
    replicas->by_id = by_id;
    return replicas;
}

void wg_cluster_replicas_free(struct wg_cluster_replicas *replicas) {
    if (replicas != NULL) {
        wg_buf_unref(replicas->shared->bootstraps);
        wg_free(replicas->shared->env, replicas, sizeof *replicas);
    }
}

const struct wg_cluster_state *wg_cluster_in_force(const struct wg_cluster_replicas *replicas) {
    return replicas == NULL || replicas->state.version == 0 ? NULL : &replicas->state;
}

static bool own_operation(const struct wg_cluster_replicas *replicas,
                          struct wg_cluster_operation *ret_operation) {
    return wg_cluster_next(&replicas->state, ret_operation) &&
           ret_operation->broker == replicas->shared->env->node;
}

static struct wg_replica_change wanted_of(const struct wg_cluster_replicas *replicas,
                                          wg_partition_id id) {
    const struct wg_cluster_state *state = &replicas->state;
    struct wg_cluster_operation operation;
    struct wg_replica_change change = {
        .kind = WG_REPLICA_OPEN, .id = state->revision, .members = state->partitions[id - 1]};
    bool is_due = own_operation(replicas, &operation) && operation.partition == id;
    if (is_due && operation.kind == WG_PARTITION_LEAVE) {
        change.kind = WG_REPLICA_LEAVE;
    } else if (is_due && operation.kind == WG_PARTITION_FORCE_RECONFIGURE) {
        change.kind = WG_REPLICA_FORCE;
        change.id = state->version;
        wg_operation_apply(&operation, &change.members);
    } else if (is_due &&
               (state->has_begun || operation.kind == WG_PARTITION_RECONFIGURE_PRIORITY)) {
        change.kind = operation.kind == WG_PARTITION_JOIN ? WG_REPLICA_JOIN : WG_REPLICA_OPEN;
        wg_operation_apply(&operation, &change.members);
    } else if (!wg_brokers_have(wg_brokers_of(&change.members), replicas->shared->env->node)) {
        change.kind = WG_REPLICA_REMOVE;
        change.members = (struct wg_partition_options){.id = id};
    }
    return change;
}

void wg_cluster_replicas_follow(struct wg_cluster_replicas *replicas,
                                const struct wg_cluster_state *state, struct wg_buf *bootstraps) {
    struct wg_partition_shared *shared = replicas->shared;
    struct wg_env *env = shared->env;
    if (replicas->state.version != 0 && replicas->state.revision == state->revision) {
        return;
    }
    replicas->state = *state;
    wg_buf_unref(shared->bootstraps);
    shared->bootstraps = bootstraps == NULL ? NULL : wg_buf_ref(bootstraps);
    shared->topology.existing = shared->options.backup.partitions = state->partition_count;
    env->ops->emit(env, &(struct wg_effect){.kind = WG_EFFECT_TOPOLOGY, .partition = 1});
    for (wg_partition_id id = 1; id <= replicas->shared->options.partition_count; id++) {
        struct task *task = &replicas->tasks[id - 1];
        struct wg_replica_change change = wanted_of(replicas, id);
        if (!task->is_set || task->change.kind != change.kind ||
            memcmp(&task->change.members, &change.members, sizeof change.members) != 0) {
            *task = (struct task){.change = change, .is_set = true};
            wg_partition_change(replicas->by_id[id], &task->change);
        }
    }
}

void wg_cluster_replica_changed(struct wg_cluster_replicas *replicas,
                                const struct wg_event *event) {
    struct task *task = &replicas->tasks[event->partition - 1];
    task->is_done |=
        event->u.post.value == task->change.id && event->u.post.value2 == task->change.kind;
}

static bool is_done(struct wg_cluster_replicas *replicas,
                    const struct wg_cluster_operation *operation, struct wg_buf **bootstraps) {
    struct wg_env *env = replicas->shared->env;
    if (operation->kind != WG_START_PARTITION_SCALE_UP &&
        operation->kind != WG_AWAIT_REDISTRIBUTION) {
        return operation->partition == 0 || replicas->tasks[operation->partition - 1].is_done;
    }
    wg_emit_timer(env, 1, WG_ACTOR_PARTITION, WG_SCALING_TIMER, env->now + LOOK_EVERY);
    if (operation->kind == WG_AWAIT_REDISTRIBUTION) {
        return wg_scale_up_finish(replicas->by_id[1], &replicas->state, &replicas->attempt);
    }
    return wg_scale_up_start(replicas->by_id[1], &replicas->state, &replicas->attempt, bootstraps);
}

bool wg_cluster_replicas_progress(struct wg_cluster_replicas *replicas,
                                  struct wg_cluster_state *state, struct wg_buf **bootstraps) {
    struct wg_cluster_operation operation;
    if (!own_operation(replicas, &operation) || !is_done(replicas, &operation, bootstraps)) {
        return false;
    }
    bool adds = operation.kind == WG_PARTITION_JOIN || operation.kind == WG_PARTITION_BOOTSTRAP;
    if (adds && !state->has_begun) {
        state->has_begun = true;
    } else {
        wg_cluster_advance(state);
    }
    return true;
}
