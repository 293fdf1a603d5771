/* See stored_backups.h. Manifests are looked at as they were given to the store: damage that the
 * store does to them later is not the engine's word. */
#include "sim/judges/rule.h"

#include "sim/base/memory.h"
#include "sim/judges/gauges.h"
#include "waggle/store.h"

#include <stdio.h>
#include <stdlib.h>

#define MOST_BYTES (1u << 20)

/* --- reading ---------------------------------------------------------------------------------- */

/* What follows behind `word`, up to the end; empty = it is not there. */
static struct wg_bytes behind(struct wg_bytes text, const char *word) {
    uint32_t len = (uint32_t)strlen(word);
    for (uint32_t at = 0; at + len <= text.len; at++) {
        if (text.ptr[at] == (uint8_t)word[0] && memcmp(text.ptr + at, word, len) == 0) {
            return (struct wg_bytes){text.ptr + at + len, text.len - at - len};
        }
    }
    return (struct wg_bytes){text.ptr, 0};
}

static struct wg_bytes until(struct wg_bytes text, char end) {
    const uint8_t *at = text.len == 0 ? NULL : memchr(text.ptr, end, text.len);
    return (struct wg_bytes){text.ptr, at == NULL ? 0 : (uint32_t)(at - text.ptr)};
}

static int64_t number_at(struct wg_bytes text) {
    int64_t number = 0;
    for (uint32_t i = 0; i < text.len && i < 18 && text.ptr[i] >= '0' && text.ptr[i] <= '9'; i++) {
        number = number * 10 + (text.ptr[i] - '0');
    }
    return number;
}

static uint32_t state_named(struct wg_bytes name) {
    static const char *const names[] = {"", "FAILED", "IN_PROGRESS", "COMPLETED"};
    for (uint32_t i = 1; i < sizeof names / sizeof *names; i++) {
        if (name.len == strlen(names[i]) && memcmp(name.ptr, names[i], name.len) == 0) {
            return i;
        }
    }
    return WG_BACKUP_DOES_NOT_EXIST;
}

uint32_t judge_manifest_files(struct wg_bytes list,
                              void (*each)(void *ctx, struct wg_bytes name), void *ctx) {
    uint32_t count = 0;
    for (struct wg_bytes rest = behind(list, "\"name\":\""); rest.len > 0;
         rest = behind(rest, "\"name\":\"")) {
        each(ctx, until(rest, '"'));
        count++;
    }
    return count;
}

static bool read_manifest(struct wg_bytes text, struct judge_manifest *manifest) {
    struct wg_bytes snapshot = until(behind(text, "\"snapshotId\":\""), '"');
    manifest->backup.state = state_named(until(behind(text, "\"statusCode\":\""), '"'));
    manifest->position = number_at(behind(text, "\"checkpointPosition\":"));
    manifest->snapshot_files = until(behind(text, "\"snapshot\":{\"files\":["), ']');
    manifest->segments = until(behind(text, "\"segments\":{\"files\":["), ']');
    manifest->failure = until(behind(text, "\"failureReason\":\""), '"');
    manifest->broker_version = until(behind(text, "\"brokerVersion\":\""), '"');
    manifest->created = until(behind(text, "\"createdAt\":\""), '"');
    manifest->modified = until(behind(text, "\"modifiedAt\":\""), '"');
    manifest->partition_count = (uint32_t)number_at(behind(text, "\"numberOfPartitions\":"));
    if (snapshot.len > 0) {
        char path[160];
        snprintf(manifest->snapshot_id, sizeof manifest->snapshot_id, "%.*s", (int)snapshot.len,
                 (const char *)snapshot.ptr);
        snprintf(path, sizeof path, "partitions/%u/snapshots/%s.checksum",
                 manifest->backup.partition, manifest->snapshot_id);
        manifest->snapshot = judge_path_read(path, (uint32_t)strlen(path));
    }
    return manifest->backup.state != WG_BACKUP_DOES_NOT_EXIST;
}

/* --- names ------------------------------------------------------------------------------------ */

/* PARTITION/ID/NODE/ behind `folder`; *ret_rest = what follows. */
static bool read_name(const struct sim_fact *fact, const char *folder, struct judge_backup *backup,
                      const char **ret_rest) {
    size_t len = strlen(folder);
    const char *name = fact->ptr; /* ends in NUL */
    int64_t numbers[3];
    if (strncmp(name, folder, len) != 0) {
        return false;
    }
    name += len;
    for (uint32_t i = 0; i < 3; i++) {
        const char *slash = strchr(name, '/');
        if (slash == NULL) {
            return false;
        }
        numbers[i] = number_at((struct wg_bytes){(const uint8_t *)name, (uint32_t)(slash - name)});
        name = slash + 1;
    }
    *backup = (struct judge_backup){.partition = (wg_partition_id)numbers[0],
                                    .id = numbers[1],
                                    .node = (wg_node_id)numbers[2]};
    *ret_rest = name;
    return true;
}

void judge_backup_folder(const struct judge_backup *backup, char text[JUDGE_FOLDER_TEXT]) {
    snprintf(text, JUDGE_FOLDER_TEXT, "contents/%u/%lld/%u/", backup->partition,
             (long long)backup->id, backup->node);
}

static bool is_same(const struct judge_backup *one, const struct judge_backup *other) {
    return one->id == other->id && one->partition == other->partition && one->node == other->node;
}

static struct judge_backup *find(const struct sim_judges *b, const struct judge_backup *wanted,
                                 uint32_t *ret_at) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        struct judge_backup *backup = judge_deque_at(&b->backups, i);
        if (is_same(backup, wanted)) {
            *ret_at = i;
            return backup;
        }
    }
    return NULL;
}

const struct judge_backup *judge_backup_of_file(const struct sim_judges *b,
                                                const struct sim_fact *fact) {
    struct judge_backup backup;
    const char *rest;
    uint32_t at;
    return read_name(fact, "contents/", &backup, &rest) ? find(b, &backup, &at) : NULL;
}

const struct judge_backup *judge_cancelled_backup_of_file(const struct sim_judges *b,
                                                          const struct sim_fact *fact) {
    struct judge_backup backup;
    const char *rest;
    if (!read_name(fact, "contents/", &backup, &rest)) {
        return NULL;
    }
    for (uint32_t i = b->cancelled_backups.count; i-- > 0;) {
        const struct judge_backup *cancelled = judge_deque_at(&b->cancelled_backups, i);
        if (is_same(cancelled, &backup)) {
            return cancelled;
        }
    }
    return NULL;
}

bool judge_backup_changed(const struct sim_judges *b, wg_partition_id p, wg_time since) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *backup = judge_deque_at(&b->backups, i);
        if (backup->partition == p && backup->since >= since) {
            return true;
        }
    }
    return false;
}

static void note_damage(void *ctx, const char *name, uint64_t size, bool damaged) {
    (void)name, (void)size;
    *(bool *)ctx |= damaged;
}

bool judge_store_corrupted(const struct sim_judges *b, const char *prefix) {
    bool corrupted = false;
    if (b->setup->store.look != NULL) {
        b->setup->store.look(b->setup->store.ctx, prefix, note_damage, &corrupted);
    }
    return corrupted;
}

/* A new leader that takes the same backup fails its predecessor's only in the search after that. */
static bool is_taken_again(const struct sim_judges *b, const struct judge_backup *backup) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *other = judge_deque_at(&b->backups, i);
        if (other != backup && other->partition == backup->partition && other->id == backup->id &&
            other->node == judge_raft_leader(b, other->partition) &&
            (other->state == WG_BACKUP_IN_PROGRESS || b->now - other->since < 2 * WG_MINUTE) &&
            b->now - b->brokers[other->node].uploaded < 2 * WG_MINUTE) {
            return true;
        }
    }
    return false;
}

/* A single file can take longer than a minute. */
static bool is_uploading(const struct sim_judges *b, wg_node_id node) {
    const struct sim_store_reader *store = &b->setup->store;
    return b->now - b->brokers[node].uploaded < WG_MINUTE ||
           (store->has_long_upload != NULL && store->has_long_upload(store->ctx, node));
}

bool judge_backup_is_slow(const struct sim_judges *b, const struct judge_backup *backup) {
    return backup->state == WG_BACKUP_IN_PROGRESS &&
           b->now - backup->since >= JUDGE_BACKUP_PATIENCE &&
           (is_uploading(b, backup->node) || is_taken_again(b, backup));
}

const struct judge_backup *judge_backup_under_way(const struct sim_judges *b) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *backup = judge_deque_at(&b->backups, i);
        /* After a restore, an added partition may be gone, and no leader can fail its backup. */
        if (backup->state != WG_BACKUP_IN_PROGRESS ||
            backup->partition > judge_current_partitions(b)) {
            continue;
        }
        bool damaged = false;
        char name[JUDGE_FOLDER_TEXT + 16];
        snprintf(name, sizeof name, "manifests/%u/%lld/%u/manifest.json", backup->partition,
                 (long long)backup->id, backup->node);
        b->setup->store.look(b->setup->store.ctx, name, note_damage, &damaged);
        if (!damaged && !judge_backup_is_slow(b, backup)) {
            return backup;
        }
    }
    return NULL;
}

bool sim_judges_backup_goes_on(const struct sim_judges *judges, wg_partition_id *ret_partition,
                               int64_t *ret_id) {
    const struct judge_backup *backup = judge_backup_under_way(judges);
    if (backup != NULL) {
        *ret_partition = backup->partition;
        *ret_id = backup->id;
    }
    return backup != NULL;
}

bool sim_judges_backup_is_slow(const struct sim_judges *judges) {
    for (uint32_t i = 0; i < judges->backups.count; i++) {
        if (judge_backup_is_slow(judges, judge_deque_at(&judges->backups, i))) {
            return true;
        }
    }
    return false;
}

/* --- what happens ----------------------------------------------------------------------------- */

/* Known while the broker still keeps the log for the backup. */
static wg_position first_position_of(const struct sim_judges *b,
                                     const struct judge_manifest *manifest) {
    const char *name = manifest->snapshot_id;
    wg_index index = strtoull(name, NULL, 10);
    const struct judge_canon_entry *entry =
        judge_canon_at(judge_canon(b, manifest->backup.partition), index);
    return index == 0 ? 1 : entry == NULL ? 0 : entry->highest + 1;
}

wg_position sim_gauge_backup_start(const struct sim_judges *b, wg_partition_id p, wg_node_id node,
                                   int64_t id) {
    struct judge_backup wanted = {.id = id, .partition = p, .node = node};
    uint32_t at;
    const struct judge_backup *backup = find(b, &wanted, &at);
    return backup == NULL ? 0 : backup->first_position;
}

/* Those that are there stay in the order of their first manifests. */
static void keep(struct sim_judges *b, const struct judge_backup *now) {
    uint32_t at;
    struct judge_backup *known = find(b, now, &at);
    if (known == NULL) {
        b->backups.elem = sizeof *now;
        known = judge_deque_push(&b->backups);
    }
    *known = *now;
}

static void drop(struct sim_judges *b, const struct judge_backup *gone) {
    uint32_t at;
    const struct judge_backup *known = find(b, gone, &at);
    if (known != NULL && known->state != WG_BACKUP_COMPLETED) {
        b->cancelled_backups.elem = sizeof *known;
        *(struct judge_backup *)judge_deque_push(&b->cancelled_backups) = *known;
    }
    if (known != NULL) {
        for (; at + 1 < b->backups.count; at++) {
            *(struct judge_backup *)judge_deque_at(&b->backups, at) =
                *(struct judge_backup *)judge_deque_at(&b->backups, at + 1);
        }
        judge_deque_pop_back(&b->backups, 1);
    }
}

void judge_stored_fact(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_manifest manifest = {.before = WG_BACKUP_DOES_NOT_EXIST};
    const char *rest;
    uint32_t at;
    bool writes = fact->a == WG_STORE_PUT || fact->a == WG_STORE_FINISH;
    if (fact->b != WG_STORE_OK ||
        (!writes && fact->a != WG_STORE_DELETE && fact->a != WG_STORE_GET) ||
        !read_name(fact, "manifests/", &manifest.backup, &rest) ||
        strcmp(rest, "manifest.json") != 0 ||
        !judge_knows(b, manifest.backup.node, manifest.backup.partition)) {
        return;
    }
    struct judge_backup *known = find(b, &manifest.backup, &at);
    if (fact->a == WG_STORE_GET) {
        if (known != NULL) {
            known->damaged = known->damaged || fact->more != 0;
        }
        return;
    }
    if (known != NULL && known->damaged) {
        sim_judges_hit(b, WG_NODE_NONE, known->partition, SIM_CAUSE_STORE, b->now);
    }
    manifest.backup.damaged = writes ? fact->more != 0 : known != NULL && known->damaged;
    manifest.before = known == NULL ? WG_BACKUP_DOES_NOT_EXIST : known->state;
    manifest.backup.since = b->now;
    manifest.backup.begun = known == NULL ? b->now : known->begun;
    if (!writes) {
        judge_tell_manifest(b, &manifest);
        drop(b, &manifest.backup);
        return;
    }
    uint8_t *bytes = sim_must_alloc(MOST_BYTES);
    struct wg_bytes text = {bytes, (uint32_t)b->setup->store.read(b->setup->store.ctx, fact->ptr, 0,
                                                                  bytes, MOST_BYTES)};
    if (read_manifest(text, &manifest)) {
        manifest.backup.first_position =
            known != NULL ? known->first_position : first_position_of(b, &manifest);
        judge_tell_manifest(b, &manifest);
        keep(b, &manifest.backup);
    }
    free(bytes);
}

/* Uploads of backups that complete quickly do not explain why another one is stuck. Deleting a
 * backup does not withdraw its queued uploads, so they still delay those of later backups. */
void judge_stored_upload(struct sim_judges *b, const struct sim_fact *fact) {
    bool uploads = (fact->a == WG_STORE_PUT || fact->a == WG_STORE_PART) && fact->b == WG_STORE_OK;
    const struct judge_backup *backup = uploads ? judge_backup_of_file(b, fact) : NULL;
    if (uploads && backup == NULL) {
        backup = judge_cancelled_backup_of_file(b, fact);
    }
    if (backup != NULL && b->now - backup->begun >= WG_MINUTE && fact->node < b->broker_count) {
        b->brokers[fact->node].uploaded = b->now;
    }
}
