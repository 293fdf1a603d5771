/* Judge recovery: the rule at the end says what it demands.
 *
 * Sound: state is dropped when leadership is lost or a snapshot was received, and rebuilt from the
 * latest snapshot; replay passes over events whose source lies at or below its position; a snapshot
 * that a power loss cut off was never the latest (the models take it back). From the close of a
 * replica's director to its next installation nothing is judged: new services begin to replay
 * before they are announced. The same holds from a change of role that cancels an installation
 * before its director has started. A snapshot taken meanwhile may hold what a slow job has
 * processed, whose claims come at its end: it sets no floor for the state that it was copied from.
 * Evidence: claims PROCESSED (a=position), ROLE, TRANSITION and DIRECTOR against the latest of
 * SNAPSHOT and SNAPSHOT_RECEIVED, which judge snapshot checks against the disk.
 * Memory: 24 bytes per replica. */
#include "sim/judges/rule.h"

struct recovery {
    bool installed;
    bool suspended; /* its services are closing: the next ones begin before they are announced */
    wg_position floor; /* of the latest snapshot when services were installed */
};

static struct recovery *recovery_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    struct recovery *all = b->states[RULE_RECOVERY];
    return all + judge_replica_number(b, node, p);
}

static void on_transition(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    const struct judge_replica *replica = judge_replica(b, node, claim->partition);
    const struct judge_snapshot *snapshot = &replica->snapshot;
    bool is_cancelled = claim->a == WG_ROLE_LEADER && replica->role != WG_ROLE_LEADER;
    *recovery_of(b, node, claim->partition) =
        (struct recovery){claim->a != WG_ROLE_INACTIVE, is_cancelled,
                          snapshot->valid ? snapshot->processed : WG_POSITION_NONE};
}

static void on_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    recovery_of(b, node, claim->partition)->suspended |=
        judge_replica(b, node, claim->partition)->director == 0;
}

static void on_director(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    recovery_of(b, node, claim->partition)->suspended = claim->a == 0;
}

static void on_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        recovery_of(b, fact->node, p)->installed = false;
    }
}

static void on_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    const struct recovery *recovery = recovery_of(b, node, claim->partition);
    wg_position last = judge_replica(b, node, claim->partition)->processed;
    wg_position position = (wg_position)claim->a;
    if (!recovery->installed || recovery->suspended) {
        return;
    }
    judge_weigh(b, RULE_RECOVERY);
    if (position <= recovery->floor || position <= last) {
        judge_violate(b, RULE_RECOVERY,
                      sim_reason_position(claim->c == 0 ? "processed-again" : "replayed-again",
                                          position),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u %s command %lld, although %s up to %lld", node,
                      claim->c == 0 ? "processed" : "replayed", (long long)position,
                      position <= recovery->floor ? "its latest snapshot already covers commands"
                                                  : "its state already includes commands",
                      (long long)(position <= recovery->floor ? recovery->floor : last));
    }
}

const struct judge_rule judge_recovery_rule = {
    .id = "recovery",
    .demand =
        "A replica starts from its latest complete snapshot, and never processes or replays a "
        "command that its state already contains.",
    .scope = "Every replica, from one installation of its services to the next.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct recovery),
    .on = {.fact[SIM_FACT_BROKER_END] = on_end,
           .claim[WG_CLAIM_TRANSITION] = on_transition,
           .claim[WG_CLAIM_ROLE] = on_role,
           .claim[WG_CLAIM_DIRECTOR] = on_director,
           .claim_before[WG_CLAIM_PROCESSED] = on_processed},
};
