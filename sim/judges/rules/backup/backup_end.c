/* Judge backup-end: the rule at the end says what it demands.
 *
 * Sound: a call of the store is repeated ten times, 10 s apart at most, and a lost answer is
 * noticed after 30 s. Whoever leads next looks for what others have left behind, once its
 * services run. `liveness` reports a partition that gets no such leader.
 * Evidence: the manifests in the store (models/stored_backups.h), causes.h. */
#include "sim/judges/rule.h"

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    if (manifest->backup.state != WG_BACKUP_IN_PROGRESS) {
        judge_weigh(b, RULE_BACKUP_END);
    }
}

static void on_finish(struct sim_judges *b) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        if (judge_backup_is_slow(b, judge_deque_at(&b->backups, i))) {
            sim_judges_not_checked(
                b, SIM_UNCHECKED_UNFINISHED_WORK, judge_backup_end_rule.id, -1,
                "a backup was still being uploaded when the run ended", 1);
        }
    }
    const struct judge_backup *backup = judge_backup_under_way(b);
    if (backup == NULL) {
        return;
    }
    wg_time since = b->now - JUDGE_BACKUP_PATIENCE;
    if (backup->since <= since) {
        wg_node_id leader = judge_raft_leader(b, backup->partition);
        judge_weigh(b, RULE_BACKUP_END);
        judge_violate(b, RULE_BACKUP_END,
                      JUDGE_WHERE(sim_reason("backup-never-ends"),
                                  judge_at_replica(leader, backup->partition), since + 1),
                      SIM_BLAME_ENGINE, backup->partition, -1,
                      "backup %lld by broker %u is still in progress after %lld s without a "
                      "disruption",
                      (long long)backup->id, backup->node,
                      (long long)((b->now - since) / WG_SECOND));
    }
}

const struct judge_rule judge_backup_end_rule = {
    .id = "backup-end",
    .demand = "Every backup that was started eventually completes or fails.",
    .scope = "Every undamaged manifest in the simulated backup store, 4 min after the last "
             "disruption of the store and the cluster, unless its broker or a successor is still "
             "uploading. The partition must have a leader whose services have started.",
    .on = {.manifest = on_manifest, .finish = on_finish}};
