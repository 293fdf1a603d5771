/* Rolling upgrades, as a StatefulSet does them: the broker with the highest ID stops, starts with
 * the new version and builds, and must be back before the next one stops. A broker that restarts
 * for another reason before its turn keeps what it had. An upgrade goes on after the chaos phase,
 * and the next one waits for it. */
#include "sim/run/operator/parts.h"

#include "sim/world/spec/upgrades.h"

#define LOOK_EVERY (500 * WG_MS)
/* A replica that lacks more committed entries than this is still catching up. */
#define CAUGHT_UP_WITHIN 100u
#define ELECTION_WITHIN (10 * WG_SECOND)
#define POSITION_WITHIN (30 * WG_SECOND) /* twice the default distribution interval */

static wg_node_id whose_turn(const struct sim_cluster *c) {
    return c->broker_count - 1 - c->operator->rollout.brokers_done;
}

bool sim_broker_is_back(const struct sim_cluster *c, const struct sim_broker *broker) {
    bool back = sim_broker_is_ready(broker);
    for (uint32_t i = 0; back && i < broker->partition_count; i++) {
        wg_partition_id p = broker->partitions[i].id;
        struct wg_partition_view view;
        back = !sim_broker_replicates(broker, p) ||
               (wg_node_glance(broker->node, p, &view) == WG_OK && view.leader != WG_NODE_NONE &&
                view.commit_index + CAUGHT_UP_WITHIN >= c->committed[p - 1]);
    }
    return back;
}

/* A replica without a snapshot starts without exporter positions and metadata. Whether it has yet
 * to receive them from a leader; if it became the leader now, a new build would start afresh and
 * its handling of old metadata would not be tested. */
static bool lacks_position(const struct sim_cluster *c, const struct sim_broker *broker,
                           uint32_t exporter) {
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        wg_partition_id p = broker->partitions[i].id;
        wg_node_id leader = sim_cluster_leader(c, p);
        wg_position own, leaders;
        if (leader != WG_NODE_NONE &&
            wg_node_exporter_position(c->brokers[leader]->node, p, exporter, &leaders) == WG_OK &&
            wg_node_exporter_position(broker->node, p, exporter, &own) == WG_OK &&
            own == WG_POSITION_NONE && leaders != WG_POSITION_NONE) {
            return true;
        }
    }
    return false;
}

static bool waits_for_position(const struct sim_cluster *c, const struct sim_broker *broker) {
    const struct sim_rollout *rollout = &c->operator->rollout;
    uint32_t step = sim_upgrade_step(c->scenario, rollout->done + 1);
    int32_t exporter = c->scenario->steps[step].exporter;
    return exporter >= 0 && c->now < rollout->stop_began + POSITION_WITHIN &&
           lacks_position(c, broker, (uint32_t)exporter);
}

/* A real broker takes longer to start than the others take to elect a leader. */
static bool may_start(const struct sim_cluster *c, const struct sim_broker *broker) {
    bool has_successors = true;
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        has_successors &= !sim_broker_replicates(broker, broker->partitions[i].id) ||
                          sim_cluster_leader(c, broker->partitions[i].id) != WG_NODE_NONE;
    }
    return !sim_broker_is_held_down(c, broker->id) &&
           (has_successors || c->now >= c->operator->rollout.stop_began + ELECTION_WITHIN);
}

static void respond(struct sim_cluster *c) {
    const struct sim_rollout *rollout = &c->operator->rollout;
    uint32_t index = sim_upgrade_step(c->scenario, rollout->done);
    const struct sim_exporter_options *build = c->scenario->steps[index].build;
    char body[200];
    snprintf(body, sizeof body, "All brokers run version %s%s%.100s",
             wg_zeebe_version_names[sim_version_after(c->scenario, rollout->done)],
             build == NULL ? "" : " with the new build of exporter ",
             build == NULL ? "" : build->id);
    sim_api_keep(c, index, "rolling upgrade", rollout->began, 200, body);
}

/* Whether the broker whose turn it is has the upgrade and is back. */
static bool advance(struct sim_cluster *c, struct sim_broker *broker) {
    struct sim_rollout *rollout = &c->operator->rollout;
    if (broker->upgrades == rollout->done) {
        broker->upgrades++;
        rollout->replaced = broker->incarnation;
        rollout->stop_began = c->now;
        sim_broker_stop(broker);
    }
    if (broker->node == NULL) {
        if (may_start(c, broker)) {
            sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, broker->id, 0, NULL);
        }
        return false;
    }
    if (broker->incarnation == rollout->replaced) {
        if (c->now >= rollout->stop_began + SIM_STOP_GRACE) {
            sim_broker_kill(broker, SIM_END_KILL);
        }
        return false;
    }
    return sim_broker_is_back(c, broker) && !waits_for_position(c, broker);
}

void sim_operator_look_at_upgrade(struct sim_cluster *c) {
    struct sim_rollout *rollout = &c->operator->rollout;
    bool may_restart = !sim_operator_needs_all_brokers(c) && c->phase != SIM_PHASE_LIVENESS;
    if (!may_restart || sim_broker_is_held_down(c, whose_turn(c)) ||
        (c->brokers[whose_turn(c)]->upgrades > rollout->done &&
         c->now > rollout->stop_began + SIM_STOP_GRACE + POSITION_WITHIN)) {
        sim_step_note_wait(c, sim_upgrade_step(c->scenario, rollout->done + 1), LOOK_EVERY,
                           "it waited for a broker to restart and rejoin its partitions");
    }
    if (may_restart && advance(c, c->brokers[whose_turn(c)]) &&
        ++rollout->brokers_done == c->broker_count) {
        rollout->brokers_done = 0;
        rollout->done++;
        respond(c);
        rollout->began = c->now;
    }
    if (rollout->done < rollout->due) {
        sim_cluster_push(c, c->now + LOOK_EVERY, SIM_ITEM_UPGRADE, 0, 0, NULL);
    }
}

void sim_upgrade_call(struct sim_cluster *c) {
    struct sim_rollout *rollout = &c->operator->rollout;
    if (rollout->due++ == rollout->done) {
        rollout->began = c->now;
        sim_operator_look_at_upgrade(c);
    }
}

uint32_t sim_operator_upgraded(const struct sim_cluster *c) {
    return c->operator->rollout.done * c->broker_count + c->operator->rollout.brokers_done;
}

bool sim_upgrade_waits(const struct sim_cluster *c, char *text, size_t size) {
    const struct sim_rollout *rollout = &c->operator->rollout;
    if (rollout->done == rollout->due) {
        return false;
    }
    snprintf(text, size, "the upgrade of step %u is waiting for broker %u",
             sim_upgrade_step(c->scenario, rollout->done + 1) + 1, whose_turn(c));
    return true;
}
