/* Checker backup-deletion: only what an operator deletes leaves the store, and all of it does.
 *
 * A backup that is still being taken may write after its deletion, so only manifests from before
 * the request and the files of completed backups must be gone.
 * Evidence: facts ADMIN, ADMIN_DONE and OBJECT, and the store itself.
 * Memory: 32 bytes per request. */
#include "sim/judges/rule.h"

#include "waggle/store.h"

#include <stdio.h>

struct deletion {
    uint64_t request;
    int64_t id;
    wg_time asked;
    wg_node_id completed_by; /* of a completed copy whose manifest is gone, or WG_NODE_NONE */
};

struct deletions {
    struct judge_deque all;
};

static void release(void *state) { judge_deque_free(&((struct deletions *)state)->all); }

/* Calls of a process that has ended may still reach the store. */
static void inherit(void *state, void *old) {
    *(struct deletions *)state = *(struct deletions *)old;
    *(struct deletions *)old = (struct deletions){0};
}

static struct judge_deque *deletions_of(const struct sim_judges *b, wg_partition_id p) {
    return &((struct deletions *)judge_state(b, RULE_BACKUP_DELETION, p - 1))->all;
}

static struct deletion *latest_of(const struct sim_judges *b, wg_partition_id p, int64_t id) {
    const struct judge_deque *all = deletions_of(b, p);
    for (uint32_t i = all->count; i > 0; i--) {
        struct deletion *deletion = judge_deque_at(all, i - 1);
        if (deletion->id == id) {
            return deletion;
        }
    }
    return NULL;
}

static void on_request(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b != WG_ADMIN_DELETE_BACKUP || !judge_knows(b, fact->node, fact->partition)) {
        return;
    }
    const struct deletion *earlier = latest_of(b, fact->partition, (int64_t)fact->more);
    struct deletion deletion = {fact->a, (int64_t)fact->more, b->now,
                                earlier == NULL ? WG_NODE_NONE : earlier->completed_by};
    struct judge_deque *all = deletions_of(b, fact->partition);
    all->elem = sizeof deletion;
    *(struct deletion *)judge_deque_push(all) = deletion;
}

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    const struct judge_backup *backup = &manifest->backup;
    struct deletion *deletion = latest_of(b, backup->partition, backup->id);
    if (backup->state != WG_BACKUP_DOES_NOT_EXIST) {
        if (deletion != NULL && deletion->completed_by == backup->node) {
            deletion->completed_by = WG_NODE_NONE; /* the ID is used again */
        }
    } else if (deletion == NULL && manifest->before != WG_BACKUP_DOES_NOT_EXIST) {
        judge_violate(b, RULE_BACKUP_DELETION, sim_reason("deleted-unasked"), SIM_BLAME_ENGINE,
                      backup->partition, -1,
                      "the manifest of backup %lld was deleted, although nobody asked for that",
                      (long long)backup->id);
    } else if (deletion != NULL && manifest->before == WG_BACKUP_COMPLETED) {
        deletion->completed_by = backup->node;
    }
}

static void on_object(struct sim_judges *b, const struct sim_fact *fact) {
    const struct judge_backup *backup =
        fact->a == WG_STORE_DELETE && fact->b == WG_STORE_OK ? judge_backup_of_file(b, fact) : NULL;
    if (backup == NULL) {
        return;
    }
    if (backup->state == WG_BACKUP_COMPLETED ||
        latest_of(b, backup->partition, backup->id) == NULL) {
        bool completed = backup->state == WG_BACKUP_COMPLETED;
        judge_violate(b, RULE_BACKUP_DELETION,
                      sim_reason(completed ? "completed-backup-loses-file" : "deleted-unasked"),
                      SIM_BLAME_ENGINE, backup->partition, -1,
                      "broker %u deleted %.120s, although %s backup %lld", fact->node,
                      (const char *)fact->ptr,
                      completed ? "the store still shows the completed" : "nobody asked to delete",
                      (long long)backup->id);
    }
}

#define NAME_BYTES 160u

static void note_name(void *ctx, const char *name, uint64_t size, bool damaged) {
    (void)size, (void)damaged;
    snprintf(ctx, NAME_BYTES, "%s", name);
}

/* Without a manifest, a leader deletes files only if its log has told it of the backup. */
static void check_files(struct sim_judges *b, wg_node_id leader, wg_partition_id p,
                        const struct deletion *deletion) {
    struct judge_backup copy = {.id = deletion->id, .partition = p, .node = deletion->completed_by};
    char folder[JUDGE_FOLDER_TEXT], left[NAME_BYTES] = "";
    judge_backup_folder(&copy, folder);
    b->setup->store.look(b->setup->store.ctx, folder, note_name, left);
    if (left[0] == '\0') {
        return;
    }
    wg_time since = judge_life(b, leader, p)->processing_since;
    if (since == 0 || since + SIM_LATEST_NOTE >= deletion->asked || b->restored_at != 0) {
        judge_excuse(b, RULE_BACKUP_DELETION,
                     "files without a manifest remained, because the leader's log did not show "
                     "their backup");
        return;
    }
    judge_violate(b, RULE_BACKUP_DELETION, sim_reason("file-remains"), SIM_BLAME_ENGINE, p, -1,
                  "broker %u confirmed the deletion of backup %lld, but %s is still in the store",
                  leader, (long long)deletion->id, left);
}

static void check_gone(struct sim_judges *b, wg_node_id leader, wg_partition_id p,
                       const struct deletion *deletion) {
    judge_weigh(b, RULE_BACKUP_DELETION);
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *backup = judge_deque_at(&b->backups, i);
        if (backup->partition == p && backup->id == deletion->id &&
            backup->begun < deletion->asked) {
            judge_violate(b, RULE_BACKUP_DELETION, sim_reason("manifest-remains"), SIM_BLAME_ENGINE,
                          p, -1,
                          "broker %u confirmed the deletion of backup %lld, but the copy by broker "
                          "%u is still in the store",
                          leader, (long long)deletion->id, backup->node);
        }
    }
    struct deletion now = *deletion;
    now.completed_by = latest_of(b, p, deletion->id)->completed_by;
    if (now.completed_by != WG_NODE_NONE) {
        check_files(b, leader, p, &now);
    }
}

static void on_done(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b != WG_ADMIN_DELETE_BACKUP || fact->c != WG_OK ||
        !judge_knows(b, fact->node, fact->partition)) {
        return;
    }
    const struct judge_deque *all = deletions_of(b, fact->partition);
    for (uint32_t i = all->count; i > 0; i--) {
        const struct deletion *deletion = judge_deque_at(all, i - 1);
        if (deletion->request == fact->a) {
            check_gone(b, fact->node, fact->partition, deletion);
            return;
        }
    }
}

const struct judge_rule judge_backup_deletion_rule = {
    .id = "backup-deletion",
    .demand = "A completed backup keeps all its files for as long as it has its manifest. Nothing "
              "of a backup is deleted unless its deletion was requested. When a deletion is "
              "confirmed, the backup is gone.",
    .scope = "Every deletion in the simulated backup store. A backup that was still being taken "
             "may leave files behind.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct deletions),
    .release = release,
    .inherit = inherit,
    .on = {.fact[SIM_FACT_ADMIN] = on_request,
           .fact[SIM_FACT_ADMIN_DONE] = on_done,
           .fact[SIM_FACT_OBJECT] = on_object,
           .manifest = on_manifest}};
