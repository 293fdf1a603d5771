/* See backup_states.h. The best copy counts for a partition: COMPLETED, then IN_PROGRESS, then
 * DELETED, then FAILED. Over all partitions the first of these that fits:
 *
 *   DELETED      one partition is
 *   FAILED       one partition is
 *   INCOMPLETE   one has no manifest, and another has
 *   IN_PROGRESS  one is
 *   COMPLETED    all are
 *
 * How many partitions there have to be is what the manifests of the same id say; if none does, as
 * many as any backup in the store knows of. */
#include "sim/zeebe/backup/backup_states.h"

#include "reports/text.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { TIME_BYTES = 40, LONGEST_BACKUP_SECONDS = 2 * 3600 };

const char *cli_backup_status_name(enum wg_backup_status status) {
    static const char *const names[] = {"DOES_NOT_EXIST", "FAILED", "IN_PROGRESS", "COMPLETED"};
    return names[status];
}

static const char *state_of_copy(const struct wg_backup_manifest *copy) {
    return copy != NULL && copy->deleted
               ? "DELETED"
               : cli_backup_status_name(copy == NULL ? WG_BACKUP_DOES_NOT_EXIST : copy->status);
}

static uint32_t partitions_of(const struct wg_backup_manifest *manifest) {
    return manifest->has_descriptor && manifest->number_of_partitions > manifest->partition_id
               ? manifest->number_of_partitions
               : manifest->partition_id;
}

static const char *state_of(const struct cli_backup *backup) {
    uint32_t of[4] = {0};
    for (uint32_t i = 0; i < backup->partitions; i++) {
        if (backup->best[i] != NULL && backup->best[i]->deleted) {
            return "DELETED";
        }
        of[backup->best[i] == NULL ? WG_BACKUP_DOES_NOT_EXIST : backup->best[i]->status]++;
    }
    return of[WG_BACKUP_FAILED] > 0           ? "FAILED"
           : of[WG_BACKUP_DOES_NOT_EXIST] > 0 ? "INCOMPLETE"
           : of[WG_BACKUP_IN_PROGRESS] > 0    ? "IN_PROGRESS"
                                              : "COMPLETED";
}

static int by_id(const void *a, const void *b) {
    int64_t first = (*(const struct wg_backup_manifest *const *)a)->checkpoint_id;
    int64_t second = (*(const struct wg_backup_manifest *const *)b)->checkpoint_id;
    return first < second ? -1 : first > second;
}

/* The backup whose manifests these are. */
static struct cli_backup gather(const struct wg_backup_manifest **manifests, uint32_t count,
                                uint32_t most) {
    struct cli_backup backup = {.id = manifests[0]->checkpoint_id};
    bool known = false;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t partitions = partitions_of(manifests[i]);
        known = known || manifests[i]->has_descriptor;
        backup.partitions = partitions > backup.partitions ? partitions : backup.partitions;
    }
    backup.partitions = known ? backup.partitions : most;
    backup.best = sim_must_zeros(backup.partitions * sizeof(struct wg_backup_manifest *));
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_backup_manifest **best = &backup.best[manifests[i]->partition_id - 1];
        if (*best == NULL || (*best)->status < manifests[i]->status ||
            ((*best)->status == manifests[i]->status && manifests[i]->deleted)) {
            *best = manifests[i];
        }
    }
    backup.state = state_of(&backup);
    return backup;
}

struct cli_backups cli_backups_of(const struct wg_backup_manifest *manifests, uint32_t count) {
    const struct wg_backup_manifest **sorted =
        sim_must(calloc(count + 1, sizeof(struct wg_backup_manifest *)));
    struct cli_backups backups = {.items = sim_must(calloc(count + 1, sizeof *backups.items))};
    uint32_t most = 1;
    for (uint32_t i = 0; i < count; i++) {
        sorted[i] = &manifests[i];
        most = partitions_of(sorted[i]) > most ? partitions_of(sorted[i]) : most;
    }
    qsort(sorted, count, sizeof(struct wg_backup_manifest *), by_id);
    uint32_t end = 0;
    for (uint32_t i = 0; i < count; i = end) {
        while (end < count && sorted[end]->checkpoint_id == sorted[i]->checkpoint_id) {
            end++;
        }
        backups.items[backups.count++] = gather(&sorted[i], end - i, most);
    }
    free(sorted);
    return backups;
}

void cli_backups_free(struct cli_backups *backups) {
    for (uint32_t i = 0; i < backups->count; i++) {
        free(backups->items[i].best);
    }
    free(backups->items);
    *backups = (struct cli_backups){0};
}

const struct cli_backup *cli_backup_by_id(const struct cli_backups *backups, uint64_t id) {
    for (uint32_t i = 0; i < backups->count; i++) {
        if ((uint64_t)backups->items[i].id == id) {
            return &backups->items[i];
        }
    }
    return NULL;
}

static bool is_under_way(const struct cli_backup *backup) {
    bool is_recent = false;
    for (uint32_t i = 0; i < backup->partitions; i++) {
        const struct wg_backup_manifest *copy = backup->best[i];
        is_recent |=
            copy != NULL && copy->modified_at.seconds > time(NULL) - LONGEST_BACKUP_SECONDS;
    }
    return is_recent &&
           (strcmp(backup->state, "IN_PROGRESS") == 0 || strcmp(backup->state, "INCOMPLETE") == 0);
}

const struct cli_backup *cli_newest_due_backup(const struct cli_backups *backups) {
    for (uint32_t i = backups->count; i-- > 0;) {
        const struct cli_backup *backup = &backups->items[i];
        if (strcmp(backup->state, "DELETED") != 0 && !is_under_way(backup)) {
            return backup;
        }
    }
    return NULL;
}

/* --- as text ---------------------------------------------------------------------------------- */

static const char *time_text(const struct wg_instant *instant, char out[TIME_BYTES]) {
    time_t seconds = (time_t)instant->seconds;
    struct tm at;
    gmtime_r(&seconds, &at);
    size_t len = strftime(out, TIME_BYTES, "%Y-%m-%dT%H:%M:%S", &at);
    if (instant->nanos > 0) {
        len += (size_t)snprintf(out + len, TIME_BYTES - len, ".%09" PRIu32, instant->nanos);
        while (out[len - 1] == '0') {
            len--;
        }
    }
    snprintf(out + len, TIME_BYTES - len, "Z");
    return out;
}

/* Texts of manifests are foreign: nothing in them may steer a terminal. */
static void print_bytes(struct wg_bytes text, FILE *out) {
    char *chars = sim_must(strndup(text.len > 0 ? (const char *)text.ptr : "", text.len));
    wg_print_safe(chars, out);
    free(chars);
}

static const struct wg_backup_manifest *first_of(const struct cli_backup *backup) {
    const struct wg_backup_manifest *first = NULL;
    for (uint32_t i = 0; i < backup->partitions; i++) {
        const struct wg_backup_manifest *one = backup->best[i];
        if (one != NULL && (first == NULL || one->created_at.seconds < first->created_at.seconds)) {
            first = one;
        }
    }
    return first;
}

void cli_backup_print_list(const struct cli_backups *backups, FILE *out) {
    if (backups->count == 0) {
        fputs("no backups\n", out);
        return;
    }
    fprintf(out, "%-20s %-12s %-11s %s\n", "id", "state", "partitions", "begun");
    for (uint32_t i = 0; i < backups->count; i++) {
        const struct cli_backup *backup = &backups->items[i];
        char partitions[32];
        char begun[TIME_BYTES];
        uint32_t completed = 0;
        for (uint32_t p = 0; p < backup->partitions; p++) {
            completed += backup->best[p] != NULL && backup->best[p]->status == WG_BACKUP_COMPLETED;
        }
        snprintf(partitions, sizeof partitions, "%" PRIu32 " of %" PRIu32, completed,
                 backup->partitions);
        fprintf(out, "%-20" PRId64 " %-12s %-11s %s\n", backup->id, backup->state, partitions,
                time_text(&first_of(backup)->created_at, begun));
    }
}

static void print_partition(uint32_t number, const struct wg_backup_manifest *best, FILE *out) {
    char begun[TIME_BYTES];
    char changed[TIME_BYTES];
    if (best == NULL) {
        fprintf(out, "  partition %" PRIu32 ": DOES_NOT_EXIST\n", number);
        return;
    }
    fprintf(out, "  partition %" PRIu32 ": %s, broker %" PRIu32, number,
            state_of_copy(best), best->node_id);
    if (best->has_descriptor) {
        fputs(" (", out);
        print_bytes(best->broker_version, out);
        fprintf(out, "), checkpoint at %" PRId64 ", snapshot ", best->checkpoint_position);
        struct wg_bytes none = {(const uint8_t *)"none", 4};
        print_bytes(best->snapshot_id.len > 0 ? best->snapshot_id : none, out);
    }
    fprintf(out, ", %s to %s\n", time_text(&best->created_at, begun),
            time_text(&best->modified_at, changed));
    if (best->has_failure_reason) {
        fputs("    ", out);
        print_bytes(best->failure_reason, out);
        fputc('\n', out);
    }
}

void cli_backup_print(const struct cli_backup *backup, FILE *out) {
    fprintf(out, "backup %" PRId64 ": %s\n", backup->id, backup->state);
    for (uint32_t i = 0; i < backup->partitions; i++) {
        print_partition(i + 1, backup->best[i], out);
    }
}

/* --- as JSON ---------------------------------------------------------------------------------- */

static json_t *text_json(struct wg_bytes text) {
    return json_stringn(text.len > 0 ? (const char *)text.ptr : "", text.len);
}

static json_t *partition_json(uint32_t number, const struct wg_backup_manifest *best) {
    char time[TIME_BYTES];
    json_t *json = json_pack("{s:i,s:s}", "partitionId", (int)number, "state", state_of_copy(best));
    if (best == NULL) {
        return json;
    }
    if (best->has_failure_reason) {
        json_object_set_new(json, "failureReason", text_json(best->failure_reason));
    }
    json_object_set_new(json, "createdAt", json_string(time_text(&best->created_at, time)));
    json_object_set_new(json, "lastUpdatedAt", json_string(time_text(&best->modified_at, time)));
    if (best->has_descriptor) {
        if (best->snapshot_id.len > 0) {
            json_object_set_new(json, "snapshotId", text_json(best->snapshot_id));
        }
        json_object_set_new(json, "checkpointPosition", json_integer(best->checkpoint_position));
        json_object_set_new(json, "brokerVersion", text_json(best->broker_version));
    }
    json_object_set_new(json, "brokerId", json_integer(best->node_id));
    return json;
}

/* What went wrong on each partition that failed. */
static json_t *reasons_json(const struct cli_backup *backup) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    for (uint32_t i = 0; i < backup->partitions; i++) {
        const struct wg_backup_manifest *best = backup->best[i];
        if (best != NULL && best->status == WG_BACKUP_FAILED) {
            fprintf(out, "%spartition %" PRIu32 ": ", ftell(out) > 0 ? "; " : "", i + 1);
            fwrite(best->failure_reason.ptr, 1, best->failure_reason.len, out);
        }
    }
    fclose(out);
    json_t *json = json_stringn(sim_must(text), len);
    free(text);
    return json;
}

json_t *cli_backup_json(const struct cli_backup *backup) {
    json_t *json = json_pack("{s:I,s:s}", "backupId", (json_int_t)backup->id, "state",
                             backup->state);
    if (strcmp(backup->state, "FAILED") == 0) {
        json_object_set_new(json, "failureReason", reasons_json(backup));
    }
    json_t *details = json_array();
    for (uint32_t i = 0; i < backup->partitions; i++) {
        json_array_append_new(details, partition_json(i + 1, backup->best[i]));
    }
    json_object_set_new(json, "details", details);
    return json;
}
