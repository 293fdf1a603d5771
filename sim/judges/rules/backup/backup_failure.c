/* Checker backup-failure: a backup or a restore fails only for a cause.
 *
 * The time in question begins when the checkpoint's command is committed. A snapshot that is
 * persisted between then and the processing of that command may replace the only usable one.
 * Evidence: committed checkpoint records, the manifests, models/causes.h.
 * Memory: 48 bytes per checkpoint. */
#include "sim/judges/rules/backup/backup_failure.h"

#include "sim/judges/response.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

#include <stdio.h>

#define STARTS_WITHIN (20 * WG_SECOND)
#define STORE_CALLS 20 /* allowed for before the first manifest */
#define MOST_AT_ONCE 15u

struct attempt {
    int64_t id;
    wg_time committed; /* its command */
    wg_time created;   /* the event that follows; 0 = not yet */
    bool settled;      /* it has a manifest, or was reported or excused without one */
    bool overtaken;    /* by a snapshot */
    bool contested;    /* a former leader has worked on it */
    bool may_fail;     /* its command follows a SCALE_UP that has not ended */
    bool must_fail;    /* its event lies between SCALING_UP and SCALED_UP */
};

struct attempts {
    struct judge_deque all; /* in the order of their IDs */
    uint32_t first_open;    /* all before it are settled */
    uint64_t term;          /* the highest in which a leader's services have started */
    wg_node_id leader;      /* of that term */
    uint32_t holds;         /* backups for which it keeps files */
    wg_time crowded;        /* when there were too many last */
    wg_time snapshot_at;    /* when the leader took its last snapshot */
    uint32_t scale_commands; /* SCALE_UP that are not processed yet */
    bool is_scaling;
    wg_time scaled_at; /* the last SCALE event; 0 = none */
    struct judge_map deletions; /* by ID: when one was last requested or carried out */
};

static void release(void *state) {
    judge_deque_free(&((struct attempts *)state)->all);
    judge_map_free(&((struct attempts *)state)->deletions);
}

static struct attempts *attempts_of(const struct sim_judges *b, wg_partition_id p) {
    return judge_state(b, RULE_BACKUP_FAILURE, p - 1);
}

static struct attempt *find(const struct attempts *attempts, int64_t id) {
    for (uint32_t i = attempts->all.count; i > 0; i--) {
        struct attempt *attempt = judge_deque_at(&attempts->all, i - 1);
        if (attempt->id <= id) {
            return attempt->id == id ? attempt : NULL;
        }
    }
    return NULL;
}

bool judge_was_scaling(const struct sim_judges *b, wg_partition_id p, wg_time since) {
    const struct attempts *attempts = attempts_of(b, p);
    return attempts->is_scaling || attempts->scale_commands > 0 || attempts->scaled_at > since;
}

/* --- what happens ----------------------------------------------------------------------------- */

__attribute__((noinline)) static void take_checkpoint(struct sim_judges *b, wg_partition_id p,
                                                      const struct judge_entry *entry) {
    const struct judge_record *record = entry->records;
    struct judge_deque *all = &attempts_of(b, p)->all;
    const struct attempt *last = all->count == 0 ? NULL : judge_deque_at(all, all->count - 1);
    if (record->record_type == WG_COMMAND && record->intent == WG_CHECKPOINT_CREATE &&
        (last == NULL || record->checkpoint > last->id)) {
        all->elem = sizeof *last;
        *(struct attempt *)judge_deque_push(all) = (struct attempt){
            .id = record->checkpoint,
            .committed = b->now,
            .settled = b->goes_back,
            .may_fail = judge_was_scaling(b, p, b->now)};
    } else if (record->record_type == WG_EVENT && record->intent == WG_CHECKPOINT_CREATED) {
        struct attempt *attempt =
            find(attempts_of(b, p), judge_entry_detail(entry, record)->checkpoint);
        if (attempt != NULL) {
            attempt->created = b->now;
            attempt->may_fail = attempt->must_fail = attempts_of(b, p)->is_scaling;
        }
    }
}

__attribute__((noinline))
static void follow_scaling(struct sim_judges *b, wg_partition_id p,
                           const struct judge_entry *entry) {
    struct attempts *attempts = attempts_of(b, p);
    const struct judge_record *last = &entry->records[entry->count - 1];
    if (last->intent == WG_SCALE_UP && last->record_type == WG_COMMAND) {
        attempts->scale_commands++;
    } else if (last->intent == WG_SCALE_UP || last->intent == WG_SCALING_UP) {
        attempts->scale_commands--;
    }
    if (last->record_type == WG_EVENT) {
        attempts->is_scaling = last->intent != WG_SCALED_UP;
        attempts->scaled_at = b->now;
    }
}

static void on_snapshot(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct attempts *attempts = attempts_of(b, claim->partition);
    if (judge_replica(b, node, claim->partition)->role != WG_ROLE_LEADER) {
        return;
    }
    attempts->snapshot_at = b->now;
    for (uint32_t i = attempts->first_open; i < attempts->all.count; i++) {
        struct attempt *attempt = judge_deque_at(&attempts->all, i);
        attempt->overtaken |= attempt->created == 0;
    }
}

/* Whether the replica still runs the services of a leader whose term is over. */
static bool is_former_leader(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_replica_life *life = judge_life(b, node, p);
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count && life->services == WG_ROLE_LEADER; i++) {
        if (judge_replica(b, members->members[i], p)->term > life->services_term) {
            return true;
        }
    }
    return false;
}

/* Until those services close, they read the next leader's checkpoints from the log. Each of the two
 * then takes the other's backup for an abandoned one. */
__attribute__((noinline))
static void on_work(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct attempt *attempt = find(attempts_of(b, claim->partition), (int64_t)claim->a);
    if (attempt != NULL && is_former_leader(b, node, claim->partition)) {
        attempt->contested = true;
    }
}

static void on_hold(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    on_work(b, node, claim);
    struct attempts *attempts = attempts_of(b, claim->partition);
    struct attempt *attempt = find(attempts, (int64_t)claim->a);
    const struct judge_replica *replica = judge_replica(b, node, claim->partition);
    const struct judge_snapshot *latest = &replica->snapshot;
    /* The step that persists a snapshot may end after the step that reserves it. */
    bool is_unclaimed = replica->unclaimed.valid && replica->unclaimed.index == claim->c &&
                        replica->unclaimed.processed == (wg_position)claim->d;
    if (attempt != NULL && claim->b != 0 &&
        (is_unclaimed || (wg_position)claim->d > (latest->valid ? latest->processed : 0))) {
        attempt->overtaken = true;
    }
    if (node != attempts->leader) {
        return; /* a former leader releases its own backups when it steps down */
    }
    if (claim->b != 0 && ++attempts->holds >= MOST_AT_ONCE) {
        attempts->crowded = b->now;
    } else if (claim->b == 0 && attempts->holds > 0) {
        attempts->crowded = attempts->holds-- >= MOST_AT_ONCE ? b->now : attempts->crowded;
    }
}

/* A leader that was paused while starting its services may finish after its successor. */
static void on_transition(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct attempts *attempts = attempts_of(b, claim->partition);
    if (claim->a == WG_ROLE_LEADER && claim->b >= attempts->term) {
        attempts->term = claim->b;
        attempts->leader = node;
        attempts->holds = 0;
    }
}

static void on_deletion(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b == WG_ADMIN_DELETE_BACKUP && judge_knows(b, fact->node, fact->partition)) {
        struct attempts *attempts = attempts_of(b, fact->partition);
        judge_map_put(&attempts->deletions, fact->more, (uint64_t)b->now);
    }
}

/* --- backups ---------------------------------------------------------------------------------- */

/* The mark of a backup with a corrupted object in that folder of the store. */
static uint64_t marks_of(const struct sim_judges *b, const char *folder, wg_partition_id p,
                         int64_t id) {
    char prefix[JUDGE_FOLDER_TEXT];
    snprintf(prefix, sizeof prefix, "%s/%u/%lld/", folder, p, (long long)id);
    return judge_store_corrupted(b, prefix) ? SIM_BY(STORE) : 0;
}

/* The earlier of its checkpoint and its first manifest, which may be from before a restore. */
static wg_time start_of(const struct judge_backup *backup, const struct attempt *attempt) {
    wg_time committed = attempt == NULL ? 0 : attempt->committed;
    return backup->begun < committed ? backup->begun : committed;
}

static const char *cause_of_failure(const struct sim_judges *b, const struct judge_backup *backup,
                                    const struct attempt *attempt, wg_time since) {
    const struct attempts *attempts = attempts_of(b, backup->partition);
    uint64_t deleted;
    if (judge_map_get(&attempts->deletions, (uint64_t)backup->id, &deleted) &&
        (wg_time)deleted >= since - WG_MINUTE) {
        return "a backup was deleted while it was taken";
    }
    if (attempt != NULL && attempt->contested) {
        return "a former leader worked on a backup before its services closed";
    }
    if (attempt != NULL && attempt->overtaken) {
        return "a newer snapshot replaced the one that a backup needed";
    }
    if ((b->setup->quirks & wg_quirk_bit(WG_QUIRK_RESERVED_LATE)) != 0 &&
        attempts->snapshot_at >= since) {
        return "the quirk backup-reserves-late let a snapshot remove the files of a backup";
    }
    if (attempts->crowded >= since || attempts->holds >= MOST_AT_ONCE) {
        return "too many backups were in progress";
    }
    return NULL;
}

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    const struct judge_backup *backup = &manifest->backup;
    struct attempts *attempts = attempts_of(b, backup->partition);
    struct attempt *attempt = find(attempts, backup->id);
    if (backup->state == WG_BACKUP_DOES_NOT_EXIST) {
        judge_map_put(&attempts->deletions, (uint64_t)backup->id, (uint64_t)b->now);
        return;
    }
    judge_weigh(b, RULE_BACKUP_FAILURE);
    if (attempt != NULL) {
        attempt->settled = true;
    }
    if (backup->state == WG_BACKUP_COMPLETED && attempt != NULL && attempt->must_fail &&
        backup->begun >= attempt->committed) {
        judge_violate(b, RULE_BACKUP_FAILURE, sim_reason("completed-while-scaling"),
                      SIM_BLAME_ENGINE, backup->partition, -1,
                      "backup %lld is completed, although partitions were being added at its "
                      "checkpoint",
                      (long long)backup->id);
    }
    if (backup->state != WG_BACKUP_FAILED || (attempt != NULL && attempt->may_fail)) {
        return;
    }
    wg_time since = start_of(backup, attempt);
    const char *cause = cause_of_failure(b, backup, attempt, since);
    if (cause != NULL) {
        judge_excuse(b, RULE_BACKUP_FAILURE, cause);
        return;
    }
    judge_violate(b, RULE_BACKUP_FAILURE,
                  JUDGE_WHERE(sim_reason("failed-without-cause"),
                              judge_at_replica(backup->node, backup->partition), since,
                              .marks = marks_of(b, "manifests", backup->partition, backup->id)),
                  SIM_BLAME_ENGINE, backup->partition, -1,
                  "backup %lld by broker %u failed (\"%.*s\"), although its leader, disk and store "
                  "have worked since its checkpoint",
                  (long long)backup->id, backup->node,
                  (int)(manifest->failure.len < 200 ? manifest->failure.len : 200),
                  (const char *)manifest->failure.ptr);
}

static bool is_stored(const struct sim_judges *b, wg_partition_id p, int64_t id) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *backup = judge_deque_at(&b->backups, i);
        if (backup->partition == p && backup->id == id) {
            return true;
        }
    }
    return false;
}

/* Whether its time to start is over. */
static bool check_start(struct sim_judges *b, wg_partition_id p, const struct attempt *attempt) {
    wg_time due = b->now - STARTS_WITHIN - STORE_CALLS * b->setup->store.latency;
    struct judge_place leader = judge_at_replica(WG_NODE_NONE, p);
    if (attempt->created == 0 || attempt->created > due ||
        judge_disturbed(b, leader, SIM_BY(SLOW)).until > due) {
        return false;
    }
    uint64_t deleted;
    if (is_stored(b, p, attempt->id) ||
        judge_map_get(&attempts_of(b, p)->deletions, (uint64_t)attempt->id, &deleted)) {
        return true; /* the store has or had one with this ID from before a restore */
    }
    judge_weigh(b, RULE_BACKUP_FAILURE);
    judge_violate(b, RULE_BACKUP_FAILURE,
                  JUDGE_WHERE(sim_reason("never-started"), leader, attempt->committed,
                              .marks = marks_of(b, "manifests", p, attempt->id)),
                  SIM_BLAME_ENGINE, p, -1,
                  "checkpoint %lld was created %lld s ago, but its backup has no manifest",
                  (long long)attempt->id, (long long)((b->now - attempt->created) / WG_SECOND));
    return true;
}

__attribute__((noinline)) static void check_starts(struct sim_judges *b, wg_partition_id p) {
    struct attempts *attempts = attempts_of(b, p);
    for (; attempts->first_open < attempts->all.count; attempts->first_open++) {
        const struct attempt *attempt = judge_deque_at(&attempts->all, attempts->first_open);
        if (!attempt->settled && !check_start(b, p, attempt)) {
            return;
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->setup->store.look == NULL) {
        return;
    }
    if (entry->count > 0 && entry->records->value_type == WG_VT_CHECKPOINT) {
        take_checkpoint(b, p, entry);
    } else if (entry->count > 0 && entry->records->value_type == WG_VT_SCALE) {
        follow_scaling(b, p, entry);
    }
    check_starts(b, p);
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        check_starts(b, p);
    }
}

/* --- restores --------------------------------------------------------------------------------- */

static bool is_completed_since(const struct sim_judges *b, wg_partition_id p, int64_t id,
                               wg_time since) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *backup = judge_deque_at(&b->backups, i);
        if (backup->partition == p && backup->id == id && backup->state == WG_BACKUP_COMPLETED &&
            backup->since < since) {
            return true;
        }
    }
    return false;
}

static void on_response(struct sim_judges *b, const struct sim_response *response) {
    if (response->subject != SIM_OF_RESTORE || response->status == 200) {
        return;
    }
    if (response->left_files && (response->marks & SIM_BY(DISK_ERROR)) == 0) {
        judge_violate(b, RULE_BACKUP_FAILURE, sim_reason("failed-restore-left-files"),
                      SIM_BLAME_ENGINE, 0, -1,
                      "restoring backup %lld failed and left files in the data directory: %.250s",
                      (long long)response->backup, response->body);
    }
    uint64_t marks = response->marks;
    for (wg_partition_id p = 1; p <= response->partitions; p++) {
        if (!is_completed_since(b, p, response->backup, response->asked)) {
            return; /* an incomplete backup must be rejected */
        }
        marks |= marks_of(b, "manifests", p, response->backup) |
                 marks_of(b, "contents", p, response->backup);
    }
    judge_weigh(b, RULE_BACKUP_FAILURE);
    judge_violate(b, RULE_BACKUP_FAILURE,
                  JUDGE_WHERE(sim_reason("restore-failed-without-cause"), judge_at_cluster(),
                              response->asked, .marks = marks),
                  SIM_BLAME_ENGINE, 0, -1,
                  "backup %lld is complete and intact, but restoring it failed: %.250s",
                  (long long)response->backup, response->body);
}

const struct judge_rule judge_backup_failure_rule = {
    .id = "backup-failure",
    .demand = "Every checkpoint starts a backup within 20 s. A backup fails, or does not start, "
              "only for a cause, and so does the restore of a completed backup. A failed "
              "restore leaves the data directory empty. A backup fails if partitions are being "
              "added at its checkpoint.",
    .scope = "The causes for a backup, after its checkpoint: a change of leader, a former leader "
             "that works on it too, a fault of the store or of the leader's disk, its deletion, a "
             "snapshot just before it was processed, or 15 backups at once. For a restore: a fault "
             "of the store or of a disk.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct attempts),
    .release = release,
    .on = {.fact[SIM_FACT_ADMIN] = on_deletion,
           .claim[WG_CLAIM_SNAPSHOT] = on_snapshot,
           .claim[WG_CLAIM_BACKUP] = on_work,
           .claim[WG_CLAIM_BACKUP_HOLD] = on_hold,
           .claim[WG_CLAIM_TRANSITION] = on_transition,
           .entry = on_entry,
           .manifest = on_manifest,
           .response = on_response,
           .finish = on_finish}};
