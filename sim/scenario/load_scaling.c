/* See load_scaling.h. */
#include "sim/scenario/load_scaling.h"

#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/base/sort.h"
#include "sim/scenario/disk_room.h"
#include "sim/world/spec/cluster_request.h"
#include "sim/world/spec/forced_removal.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/unsimulated.h"

#include <stdio.h>
#include <stdlib.h>

static const struct sim_yaml_node *child(const struct sim_yaml_node *node, const char *key) {
    return node != NULL && node->kind == SIM_YAML_MAPPING ? sim_find_key(node, key) : NULL;
}

static const char *text_at(const struct sim_yaml_node *node, const char *key) {
    const struct sim_yaml_node *value = child(node, key);
    return value != NULL && value->kind == SIM_YAML_SCALAR ? value->text : "";
}

/* A request beyond the limit is not simulated. */
static void reserve(uint32_t *spare, uint32_t initial, uint32_t needed, uint32_t limit) {
    if (needed > initial + *spare && needed <= limit) {
        *spare = needed - initial;
    }
}

static void reserve_for_steps(struct sim_cluster_options *cluster,
                              const struct sim_yaml_node *steps) {
    for (uint32_t i = 0; steps != NULL && i < steps->item_count; i++) {
        struct sim_cluster_request request;
        char line[2 * SIM_REQUEST_MAX];
        snprintf(line, sizeof line, "%s", text_at(steps->items[i], "request"));
        sim_request_drop_prefix(line);
        if (sim_cluster_request_parse(line, text_at(steps->items[i], "body"), &request)) {
            cluster->can_change = true;
            reserve(&cluster->spare_brokers, cluster->brokers,
                    request.error[0] == '\0' ? request.brokers_needed : 0, WG_CHANGE_MAX_BROKERS);
            reserve(&cluster->spare_partitions, cluster->partitions,
                    request.error[0] == '\0' ? request.partitions : 0, WG_CHANGE_MAX_PARTITIONS);
        }
    }
}

void sim_reserve_spares(struct sim_loader *loader) {
    struct sim_cluster_options *cluster = &loader->scenario->cluster;
    const struct sim_yaml_node *key = child(child(loader->root, "cluster"), "spareBrokers");
    key = key != NULL ? key : child(child(loader->root, "cluster"), "sparePartitions");
    cluster->can_change = key != NULL;
    if (cluster->brokers + cluster->spare_brokers <= WG_CHANGE_MAX_BROKERS &&
        cluster->partitions + cluster->spare_partitions <= WG_CHANGE_MAX_PARTITIONS) {
        reserve_for_steps(cluster, child(loader->root, "steps"));
        cluster->brokers += cluster->spare_brokers;
        cluster->partitions += cluster->spare_partitions;
        cluster->distribute_deployments |= cluster->spare_partitions > 0;
        cluster->peers |= cluster->spare_partitions > 0;
    } else if (key != NULL) {
        sim_load_error(loader, key, SIM_WG_RANGE,
                       "a cluster that can change has at most %u brokers and %u partitions, "
                       "including the spare ones",
                       WG_CHANGE_MAX_BROKERS, WG_CHANGE_MAX_PARTITIONS);
    }
}

/* --- checking --------------------------------------------------------------------------------- */

static void warn(struct sim_loader *loader, uint32_t step, const char *outcome,
                 const char *reason) {
    for (uint32_t i = 0; i < loader->scenario->expect_count; i++) {
        const struct sim_expect_options *expect = &loader->scenario->expects[i];
        if (expect->kind == SIM_EXPECT_ANSWER && expect->step == step + 1 &&
            expect->status != 202) {
            return;
        }
    }
    size_t length = sim_path_push_key(loader, "steps");
    sim_path_push_index(loader, step);
    struct sim_diagnostic *entry =
        sim_load_error(loader, sim_find_key(loader->root, "steps")->items[step], SIM_WG_CONFLICT,
                       "step %u %s. %s", step + 1, outcome, reason);
    sim_diagnostics_only_warn(loader->diagnostics, entry);
    sim_path_pop(loader, length);
}

/* Unlike a request that is merely repeated, it probably has a typo. */
static bool is_vacuous(const struct sim_scenario *scenario,
                       const struct sim_cluster_request *request) {
    uint64_t existing = wg_broker_bit(scenario->cluster.brokers) - 1;
    return (request->wanted | request->added | (request->removed & existing)) == 0 &&
           request->partitions == 0 && request->replication_factor == 0;
}

static uint32_t most_replicas_per_broker(const struct wg_cluster_state *state) {
    uint32_t most = 0;
    for (uint32_t broker = 0; broker < WG_CHANGE_MAX_BROKERS; broker++) {
        uint32_t count = 0;
        for (uint32_t i = 0; i < state->partition_count; i++) {
            count += (wg_brokers_of(&state->partitions[i]) & wg_broker_bit(broker)) != 0;
        }
        most = count > most ? count : most;
    }
    return most;
}

/* Stays silent unless the step raises the replicas per broker, so that one cause warns once. */
static void warn_of_small_disk(struct sim_loader *loader, uint32_t step,
                               const struct wg_cluster_state *before,
                               const struct wg_cluster_state *after) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    uint32_t replicas = most_replicas_per_broker(after);
    struct sim_disk_shortage shortage;
    if (replicas > most_replicas_per_broker(before) &&
        replicas > sim_most_initial_replicas(cluster) &&
        sim_disk_is_too_small(cluster, replicas, &shortage)) {
        warn(loader, step, "can fill a disk", shortage.text);
    }
}

/* Stays silent if the scenario is about that loss. */
static void warn_of_loss(struct sim_loader *loader, uint32_t step, struct sim_removal_risk risk) {
    for (uint32_t i = 0; i < loader->scenario->expect_count; i++) {
        const char *invariant = loader->scenario->expects[i].invariant;
        if (sim_invariant_named(invariant) == INVARIANT_MEMBERSHIP_CHANGE) {
            return;
        }
    }
    if (risk.text[0] != '\0') {
        char reason[sizeof risk.text + 100];
        snprintf(reason, sizeof reason,
                 "After the forced removal, %s; each must keep at least half", risk.text);
        warn(loader, step, SIM_FORCED_LOSS, reason);
    }
}

/* Assumes that each change completes before the next. */
static void rehearse(struct sim_loader *loader, uint32_t index, uint32_t version,
                     struct wg_cluster_state *state) {
    const struct sim_step_options *step = &loader->scenario->steps[index];
    struct wg_cluster_state after = *state;
    struct sim_cluster_request request;
    struct wg_cluster_goal goal;
    if (!sim_cluster_request_parse(step->request, step->body, &request) ||
        sim_step_why_unsimulated(loader->scenario, step) != NULL) {
        return;
    }
    if (!sim_cluster_request_goal(&request, state, &wg_zeebe_traits[version], &goal)) {
        warn(loader, index, "will get status 400", request.error);
        return;
    }
    bool changes = wg_cluster_begin(&after, &goal);
    if (request.has_unknown_member) {
        warn(loader, index, "has a member in its body that is ignored",
             "`brokers` has `add`, `remove` and `count`; `partitions` has `count` and "
             "`replicationFactor`");
    } else if (!changes && is_vacuous(loader->scenario, &request)) {
        warn(loader, index, "changes nothing", "It names no existing broker and no number");
    }
    while (after.goal.id != 0) {
        wg_cluster_advance(&after);
    }
    if (!request.dry_run) {
        warn_of_loss(loader, index, sim_removal_risk_of(state, &goal));
        warn_of_small_disk(loader, index, state, &after);
        *state = after;
    }
}

struct turn {
    wg_time at;
    uint32_t step;
    uint32_t partitions; /* before the step */
    bool has_backup;     /* the step took one, and no deletion so far can refer to it */
};

/* A continuous backup gets its ID in the run, so any deletion may refer to it. */
static void rehearse_deletion(const struct sim_step_options *steps, struct turn *turns,
                              uint32_t now) {
    for (uint32_t i = 0; i < now; i++) {
        int64_t id = steps[turns[i].step].backup;
        turns[i].has_backup &= id != 0 && id != steps[turns[now].step].backup;
    }
}

/* Assumes the initial partitions unless the restore uses the backup of a `takeBackup` step: only
 * the run shows what another backup has. */
static void rehearse_restore(struct sim_loader *loader, const struct turn *turns, uint32_t now,
                             struct wg_cluster_state *state) {
    const struct sim_step_options *steps = loader->scenario->steps;
    struct sim_cluster_options restored = sim_initial_cluster(&loader->scenario->cluster);
    const struct sim_step_options *restore = &steps[turns[now].step];
    bool takes_newest = restore->backup == 0 && restore->to == 0 && restore->from_dump == 0;
    for (uint32_t i = now; i-- > 0;) {
        const struct sim_step_options *step = &steps[turns[i].step];
        bool is_named = restore->backup > 0 && step->backup == restore->backup;
        if (turns[i].has_backup && (takes_newest || is_named)) {
            restored.partitions = turns[i].partitions;
            break;
        }
    }
    struct wg_cluster_state before = *state;
    wg_cluster_init(state, restored.brokers, restored.partitions, restored.replication_factor);
    warn_of_small_disk(loader, turns[now].step, &before, state);
}

static bool is_earlier(const void *a, const void *b) {
    const struct turn *one = a, *other = b;
    return one->at != other->at ? one->at < other->at : one->step < other->step;
}

void sim_check_cluster_changes(struct sim_loader *loader) {
    const struct sim_scenario *scenario = loader->scenario;
    if (!scenario->cluster.can_change || loader->diagnostics->errors > 0) {
        return;
    }
    struct turn *turns = sim_must_alloc((scenario->step_count + 1) * sizeof *turns);
    struct wg_cluster_state state;
    uint32_t version = scenario->cluster.version;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        turns[i] = (struct turn){.at = scenario->steps[i].at, .step = i};
    }
    sim_sort(turns, scenario->step_count, sizeof *turns, is_earlier);
    sim_initial_topology(&scenario->cluster, &state);
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[turns[i].step];
        version = step->version > version ? step->version : version;
        turns[i].partitions = state.partition_count;
        turns[i].has_backup = step->action == WG_ADMIN_TAKE_BACKUP;
        if (step->action == SIM_STEP_RESTORE_BACKUP) {
            rehearse_restore(loader, turns, i, &state);
        } else if (step->action == WG_ADMIN_DELETE_BACKUP) {
            rehearse_deletion(scenario->steps, turns, i);
        } else if (step->action == SIM_STEP_REQUEST) {
            rehearse(loader, turns[i].step, version, &state);
        }
    }
    free(turns);
}
