/* Judge backup-restorable: the rule at the end says what it demands.
 *
 * In detail, when a manifest becomes "completed": every file that it names is in the store. Its
 * snapshot has the checksums that its own checksum file tells, and nothing in it is of the time
 * after the checkpoint: neither what was processed, nor what was written meanwhile, nor what
 * exporters have taken. The segments follow on each other from the entry behind the snapshot, or
 * from the first one, to the checkpoint's command, and hold the entries that were committed.
 * Sound: the checkpoint's command is committed before it is processed.
 * Evidence: the objects as they were given to the store, read by readers of our own. */
#include "sim/base/memory.h"
#include "sim/judges/rule.h"
#include "sim/judges/scan.h"

#include <stdio.h>
#include <stdlib.h>

#define MOST_FILE (64u << 20)

struct check {
    struct sim_judges *b;
    const struct judge_manifest *manifest;
    char folder[JUDGE_FOLDER_TEXT];
    const char *set; /* "snapshot/" or "segments/" */
    char wrong[200]; /* what is; "" = nothing yet */
    struct sim_reason reason; /* of `wrong` */
    wg_index first, last, checkpoint;
    struct wg_bytes sums; /* the checksum file */
    uint32_t summed;      /* files that it vouches for */
};

#define WRONG(check, why, ...)                                                                     \
    do {                                                                                           \
        if ((check)->wrong[0] == 0) {                                                              \
            (check)->reason = (why);                                                               \
            snprintf((check)->wrong, sizeof(check)->wrong, __VA_ARGS__);                           \
        }                                                                                          \
    } while (0)

struct found {
    const char *name;
    bool there;
    uint64_t size;
};

/* `look` goes by what names begin with. */
static void find_one(void *ctx, const char *name, uint64_t size, bool damaged) {
    struct found *found = ctx;
    (void)damaged;
    if (strcmp(name, found->name) == 0) {
        found->there = true;
        found->size = size;
    }
}

static struct found look_up(const struct check *check, const char *name) {
    const struct sim_store_reader *store = &check->b->setup->store;
    struct found found = {.name = name};
    store->look(store->ctx, name, find_one, &found);
    return found;
}

/* The whole object, to be freed; ptr = NULL: there is none. */
static struct wg_bytes object(const struct check *check, const char *set, const char *file) {
    const struct sim_store_reader *store = &check->b->setup->store;
    char name[300];
    snprintf(name, sizeof name, "%s%s%s", check->folder, set, file);
    struct found found = look_up(check, name);
    if (!found.there || found.size > MOST_FILE) {
        return (struct wg_bytes){NULL, 0};
    }
    uint8_t *bytes = sim_must_zeros(found.size + 1); /* ends in NUL */
    return (struct wg_bytes){
        bytes, (uint32_t)store->read(store->ctx, name, 0, bytes, found.size)};
}

static void is_there(void *ctx, struct wg_bytes name) {
    struct check *check = ctx;
    char text[300];
    snprintf(text, sizeof text, "%s%s%.*s", check->folder, check->set, (int)name.len,
             (const char *)name.ptr);
    if (!look_up(check, text).there) {
        WRONG(check, sim_reason("file-missing"), "%.120s is missing", text);
    }
}

/* --- the snapshot ----------------------------------------------------------------------------- */

/* The checksum file has a line for each file: its name, three spaces, eight digits. */
static void has_its_sum(void *ctx, struct wg_bytes name) {
    struct check *check = ctx;
    char file[200], line[220];
    snprintf(file, sizeof file, "%.*s", (int)name.len, (const char *)name.ptr);
    if (strstr(file, ".checksum") != NULL) {
        return;
    }
    struct wg_bytes bytes = object(check, "snapshot/", file);
    snprintf(line, sizeof line, "\n%s   %08x\n", file, judge_crc32c(bytes.ptr, bytes.len));
    if (strstr((const char *)check->sums.ptr, line) == NULL) {
        WRONG(check, sim_reason("snapshot-checksum-differs"),
              "snapshot file %.100s does not match its checksum", file);
    }
    free((void *)(uintptr_t)bytes.ptr);
}

static void check_metadata(struct check *check, struct wg_bytes bytes) {
    struct judge_snapshot_metadata metadata;
    wg_position cut = check->manifest->position;
    if (bytes.ptr == NULL || !judge_snapshot_metadata_read(bytes, &metadata)) {
        WRONG(check, sim_reason("snapshot-metadata-missing"), "the snapshot has no metadata");
    } else if (metadata.processed >= cut || metadata.last_followup >= cut) {
        WRONG(check, sim_reason("snapshot-beyond-checkpoint"),
              "the snapshot's processed position %lld and written position %lld are not both "
              "before the checkpoint at %lld",
              (long long)metadata.processed, (long long)metadata.last_followup, (long long)cut);
    }
}

static void check_state(struct check *check, struct wg_bytes bytes) {
    struct judge_snapshot_state state;
    if (bytes.ptr == NULL || !judge_snapshot_state_read(bytes, &state)) {
        WRONG(check, sim_reason("snapshot-state-unreadable"), "the snapshot's state is corrupt");
        return;
    }
    for (uint32_t i = 0; i < state.count; i++) {
        if (state.exporters[i].position >= check->manifest->position) {
            WRONG(check, sim_reason("exporter-beyond-checkpoint"),
                  "the snapshot has an exporter position of %lld, which is not before the "
                  "checkpoint at %lld",
                  (long long)state.exporters[i].position, (long long)check->manifest->position);
        }
    }
}

static void check_snapshot(struct check *check) {
    const struct judge_manifest *manifest = check->manifest;
    char name[120];
    if (manifest->snapshot.kind != JUDGE_PATH_SNAPSHOT) {
        return;
    }
    snprintf(name, sizeof name, "%s.checksum", manifest->snapshot_id);
    check->sums = object(check, "snapshot/", name);
    if (check->sums.ptr == NULL) {
        WRONG(check, sim_reason("checksum-file-missing"),
              "the snapshot's checksum file is missing");
        return;
    }
    (void)judge_manifest_files(manifest->snapshot_files, has_its_sum, check);
    struct wg_bytes metadata = object(check, "snapshot/", "zeebe.metadata");
    struct wg_bytes state = object(check, "snapshot/", "state.bin");
    check_metadata(check, metadata);
    check_state(check, state);
    free((void *)(uintptr_t)metadata.ptr);
    free((void *)(uintptr_t)state.ptr);
    free((void *)(uintptr_t)check->sums.ptr);
}

/* --- the log, as if it lay on a disk ---------------------------------------------------------- */

struct listing {
    const struct check *check;
    void (*each)(void *ctx, const char *path, uint64_t size);
    void *ctx;
};

static void list_one(void *ctx, struct wg_bytes file) {
    const struct listing *listing = ctx;
    const struct check *check = listing->check;
    char name[300], path[200];
    snprintf(name, sizeof name, "%ssegments/%.*s", check->folder, (int)file.len,
             (const char *)file.ptr);
    snprintf(path, sizeof path, "partitions/%u/%.*s", check->manifest->backup.partition,
             (int)file.len, (const char *)file.ptr);
    struct found found = look_up(check, name);
    if (found.there) {
        listing->each(listing->ctx, path, found.size);
    }
}

/* A restore fetches only what the manifest names. The folder may also have files of an earlier
 * backup with the same ID, whose deletion was interrupted. */
static void list_segments(void *ctx, wg_node_id node, wg_partition_id partition,
                          void (*each)(void *, const char *path, uint64_t size), void *each_ctx) {
    struct listing listing = {ctx, each, each_ctx};
    (void)node, (void)partition;
    (void)judge_manifest_files(listing.check->manifest->segments, list_one, &listing);
}

static uint64_t read_segment(void *ctx, wg_node_id node, const char *path, uint64_t offset,
                             void *out, uint64_t len) {
    const struct check *check = ctx;
    const struct sim_store_reader *store = &check->b->setup->store;
    char name[300];
    (void)node;
    snprintf(name, sizeof name, "%ssegments/%s", check->folder, strrchr(path, '/') + 1);
    return store->read(store->ctx, name, offset, out, len);
}

static void take_frame(void *ctx, const struct judge_scan_frame *found) {
    struct check *check = ctx;
    const struct judge_frame *frame = found->frame;
    const struct judge_canon_entry *entry =
        judge_canon_at(judge_canon(check->b, check->manifest->backup.partition), frame->index);
    if (check->checkpoint != 0) {
        return; /* what follows is cut off when it is restored */
    }
    check->first = check->first == 0 ? frame->index : check->first;
    check->last = frame->index;
    if (entry != NULL && (entry->term != frame->term || entry->checksum != frame->checksum)) {
        WRONG(check, sim_reason_entry("entry-differs", frame->index),
              "entry %llu differs from the committed entry", (unsigned long long)frame->index);
    }
    if (frame->kind == JUDGE_APPLICATION && frame->lowest == check->manifest->position) {
        check->checkpoint = frame->index;
    }
}

static void check_log(struct check *check) {
    const struct judge_manifest *manifest = check->manifest;
    bool based = manifest->snapshot.kind == JUDGE_PATH_SNAPSHOT;
    wg_index needed = based ? manifest->snapshot.index + 1 : 1;
    struct sim_disk_reader disk = {check, list_segments, read_segment};
    struct judge_scan scan = {.ctx = check, .each = take_frame};
    judge_scan_log(&disk, 0, manifest->backup.partition, &scan);
    if (check->first == 0 || check->first > needed) {
        WRONG(check, sim_reason_entry("log-starts-late", needed),
              "the log begins at entry %llu, but entry %llu is needed",
              (unsigned long long)check->first, (unsigned long long)needed);
    } else if (check->checkpoint == 0) {
        WRONG(check, sim_reason_entry("log-ends-early", check->last),
              "the log ends at entry %llu, before the checkpoint's command %lld",
              (unsigned long long)check->last, (long long)manifest->position);
    }
}

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    const struct judge_backup *backup = &manifest->backup;
    if (backup->state != WG_BACKUP_COMPLETED) {
        return;
    }
    struct check check = {.b = b, .manifest = manifest};
    judge_weigh(b, RULE_BACKUP_RESTORABLE);
    judge_backup_folder(backup, check.folder);
    check.set = "snapshot/";
    (void)judge_manifest_files(manifest->snapshot_files, is_there, &check);
    check.set = "segments/";
    if (judge_manifest_files(manifest->segments, is_there, &check) == 0) {
        WRONG(&check, sim_reason("segments-missing"), "it has no segments");
    }
    check_snapshot(&check);
    check_log(&check);
    if (check.wrong[0] != 0) {
        judge_violate(b, RULE_BACKUP_RESTORABLE, check.reason, SIM_BLAME_ENGINE, backup->partition,
                      -1,
                      "backup %lld by broker %u is marked as completed, but cannot be restored: %s",
                      (long long)backup->id, backup->node, check.wrong);
    }
}

const struct judge_rule judge_backup_restorable_rule = {
    .id = "backup-restorable",
    .demand = "A completed backup can be restored: all its files are in the store, its snapshot is "
              "intact and precedes the checkpoint, and its segments contain the committed log from "
              "the snapshot to the checkpoint.",
    .scope = "Each partition's backup when its manifest is marked as completed. The data is "
             "checked as it was written, so corruption by the store does not count.",
    .on = {.manifest = on_manifest}};
