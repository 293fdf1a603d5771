/* What a gateway makes of the answers of all partitions about their backups, as Zeebe's endpoint
 * `backups` does. */
#include "waggle/management.h"

#include "codec/json_instant.h"

static const char *const states[] = {"DOES_NOT_EXIST", "FAILED", "IN_PROGRESS", "COMPLETED",
                                     "INCOMPLETE"};
#define INCOMPLETE 4u

static uint32_t refuse(struct wg_json_out *out, uint32_t http, const char *why, int64_t id) {
    wg_json_put(out, "{\"message\":\"");
    wg_json_put(out, why);
    if (id >= 0) {
        wg_json_put_number(out, (uint64_t)id);
    }
    wg_json_put(out, "\"}");
    return http;
}

/* The first partition that answered otherwise than OK decides; 0 = none did. */
static uint32_t complain(const struct wg_backup_part *parts, uint32_t count,
                         struct wg_json_out *out) {
    for (uint32_t i = 0; i < count; i++) {
        wg_status status = (wg_status)parts[i].status;
        if (!parts[i].answered) {
            return refuse(out, 504, "no answer came from partition ", parts[i].partition);
        }
        if (status == WG_UNSUPPORTED || status == WG_INVALID) {
            return refuse(out, 400,
                          status == WG_INVALID ? "a backup needs an id above 0"
                                               : "no store of backups is configured",
                          -1);
        }
        if (status != WG_OK) {
            bool full = status == WG_NO_SPACE || status == WG_FULL;
            uint32_t http = status == WG_NOT_LEADER ? 502 : full ? 503 : 500;
            return refuse(out, http, wg_status_text(status), -1);
        }
    }
    return 0;
}

/* Whether the backup was begun; else the latest one is in its way. */
static bool is_begun(int64_t id, const struct wg_backup_part *parts, uint32_t count,
                     int64_t *ret_latest) {
    bool created = false;
    *ret_latest = -1;
    for (uint32_t i = 0; i < count; i++) {
        created = created || parts[i].created;
        *ret_latest = parts[i].checkpoint > *ret_latest ? parts[i].checkpoint : *ret_latest;
    }
    return created && *ret_latest == id;
}

static uint32_t refuse_second(struct wg_json_out *out, uint32_t http, int64_t latest) {
    return refuse(out, http, "there is a backup already; the latest id is ", latest);
}

static uint32_t answer_take(int64_t id, const struct wg_backup_part *parts, uint32_t count,
                            struct wg_json_out *out) {
    int64_t latest;
    return is_begun(id, parts, count, &latest)
               ? refuse(out, 202, "a backup has been begun; ask for it with GET /backups/", id)
               : refuse_second(out, 409, latest);
}

/* --- one backup ------------------------------------------------------------------------------- */

static const struct wg_backup_info *info_of(const struct wg_backup_part *part, int64_t id) {
    for (uint32_t i = 0; i < part->backup_count; i++) {
        if (part->backups[i].id == id) {
            return &part->backups[i];
        }
    }
    return NULL;
}

static uint32_t state_of(int64_t id, const struct wg_backup_part *parts, uint32_t count) {
    uint32_t with[WG_BACKUP_COMPLETED + 1] = {0};
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_backup_info *info = info_of(&parts[i], id);
        with[info == NULL ? WG_BACKUP_DOES_NOT_EXIST : info->status]++;
    }
    if (with[WG_BACKUP_FAILED] > 0) {
        return WG_BACKUP_FAILED;
    }
    if (with[WG_BACKUP_DOES_NOT_EXIST] > 0) {
        return with[WG_BACKUP_DOES_NOT_EXIST] == count ? WG_BACKUP_DOES_NOT_EXIST : INCOMPLETE;
    }
    return with[WG_BACKUP_IN_PROGRESS] > 0 ? WG_BACKUP_IN_PROGRESS : WG_BACKUP_COMPLETED;
}

static void put_digits(struct wg_json_out *out, const char *before, int64_t number, int width) {
    char digits[8] = "";
    for (int i = width; i > 0; i--, number /= 10) {
        digits[i - 1] = (char)('0' + number % 10);
    }
    wg_json_put(out, before);
    wg_json_put(out, digits);
}

static void put_instant(struct wg_json_out *out, const char *key, const struct wg_instant *at) {
    int64_t date[3];
    wg_date_of_day(at->seconds / 86400, date);
    put_digits(out, key, date[0], 4);
    put_digits(out, "-", date[1], 2);
    put_digits(out, "-", date[2], 2);
    put_digits(out, "T", at->seconds / 3600 % 24, 2);
    put_digits(out, ":", at->seconds / 60 % 60, 2);
    put_digits(out, ":", at->seconds % 60, 2);
    put_digits(out, ".", at->nanos / 1000000, 3);
    wg_json_put(out, "Z\"");
}

static void put_text(struct wg_json_out *out, const char *key, struct wg_bytes text) {
    wg_json_put(out, key);
    wg_json_put_chars(out, (const char *)text.ptr, text.len);
}

static void put_detail(struct wg_json_out *out, wg_partition_id partition,
                       const struct wg_backup_info *info) {
    wg_json_put(out, "{\"partitionId\":");
    wg_json_put_number(out, partition);
    wg_json_put(out, ",\"state\":\"");
    wg_json_put(out, states[info == NULL ? WG_BACKUP_DOES_NOT_EXIST : info->status]);
    wg_json_put(out, "\"");
    if (info != NULL && info->status == WG_BACKUP_FAILED) {
        put_text(out, ",\"failureReason\":", info->reason);
    }
    if (info != NULL) {
        put_instant(out, ",\"createdAt\":\"", &info->created);
        put_instant(out, ",\"lastUpdatedAt\":\"", &info->modified);
    }
    if (info != NULL && info->has_descriptor && info->status != WG_BACKUP_FAILED) {
        if (info->snapshot.len > 0) {
            put_text(out, ",\"snapshotId\":", info->snapshot);
        }
        wg_json_put(out, ",\"checkpointPosition\":");
        wg_json_put_number(out, (uint64_t)info->position);
        wg_json_put(out, ",\"brokerId\":");
        wg_json_put_number(out, info->node);
        put_text(out, ",\"brokerVersion\":", info->version);
    }
    wg_json_put(out, "}");
}

/* What went wrong on each partition that failed; nothing if none did. */
static void put_reasons(struct wg_json_out *out, int64_t id, const struct wg_backup_part *parts,
                        uint32_t count) {
    bool any = false;
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_backup_info *info = info_of(&parts[i], id);
        if (info != NULL && info->status == WG_BACKUP_FAILED) {
            wg_json_put(out, any ? "; partition " : ",\"failureReason\":\"partition ");
            wg_json_put_number(out, parts[i].partition);
            wg_json_put(out, ": ");
            wg_json_put_escaped(out, (const char *)info->reason.ptr, info->reason.len);
            any = true;
        }
    }
    wg_json_put(out, any ? "\"" : "");
}

static void put_backup(struct wg_json_out *out, int64_t id, const struct wg_backup_part *parts,
                       uint32_t count) {
    wg_json_put(out, "{\"backupId\":");
    wg_json_put_number(out, (uint64_t)id);
    wg_json_put(out, ",\"state\":\"");
    wg_json_put(out, states[state_of(id, parts, count)]);
    wg_json_put(out, "\"");
    put_reasons(out, id, parts, count);
    wg_json_put(out, ",\"details\":[");
    for (uint32_t i = 0; i < count; i++) {
        wg_json_put(out, i == 0 ? "" : ",");
        put_detail(out, parts[i].partition, info_of(&parts[i], id));
    }
    wg_json_put(out, "]}");
}

/* --- all of them ------------------------------------------------------------------------------ */

/* The lowest id above `after` that a partition knows, or -1. */
static int64_t next_id(const struct wg_backup_part *parts, uint32_t count, int64_t after) {
    int64_t next = -1;
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < parts[i].backup_count; k++) {
            int64_t id = parts[i].backups[k].id;
            next = id > after && (next < 0 || id < next) ? id : next;
        }
    }
    return next;
}

static bool has_prefix(int64_t id, int64_t prefix) {
    while (id > prefix) {
        id /= 10;
    }
    return id == prefix;
}

uint32_t wg_management_backup_list(int64_t prefix, const struct wg_backup_part *parts,
                                   uint32_t count, struct wg_json_out *out) {
    uint32_t complaint = complain(parts, count, out);
    if (complaint != 0) {
        return complaint;
    }
    wg_json_put(out, "[");
    for (int64_t one = next_id(parts, count, 0); one > 0; one = next_id(parts, count, one)) {
        if (prefix == 0 || has_prefix(one, prefix)) {
            wg_json_put(out, out->len > 1 ? "," : "");
            put_backup(out, one, parts, count);
        }
    }
    wg_json_put(out, "]");
    return 200;
}

uint32_t wg_management_backup_answer(enum wg_admin_kind kind, int64_t id,
                                     const struct wg_backup_part *parts, uint32_t count,
                                     struct wg_json_out *out) {
    uint32_t complaint = complain(parts, count, out);
    if (complaint != 0) {
        return complaint;
    }
    if (kind == WG_ADMIN_TAKE_BACKUP) {
        return answer_take(id, parts, count, out);
    }
    if (kind == WG_ADMIN_DELETE_BACKUP) {
        return 204;
    }
    if (kind == WG_ADMIN_BACKUP_STATUS) {
        if (state_of(id, parts, count) == WG_BACKUP_DOES_NOT_EXIST) {
            return refuse(out, 404, "there is no backup with the id ", id);
        }
        put_backup(out, id, parts, count);
        return 200;
    }
    return wg_management_backup_list(0, parts, count, out);
}

/* --- as documented ---------------------------------------------------------------------------- */

static void put_reason(struct wg_json_out *out, const struct wg_backup_info *info) {
    if (info != NULL && info->status == WG_BACKUP_FAILED) {
        put_text(out, ",\"failureReason\":", info->reason);
    } else {
        wg_json_put(out, ",\"failureReason\":null");
    }
}

static void put_partition(struct wg_json_out *out, wg_partition_id partition,
                          const struct wg_backup_info *info) {
    wg_json_put(out, "{\"partitionId\":");
    wg_json_put_number(out, partition);
    wg_json_put(out, ",\"status\":\"");
    wg_json_put(out, states[info == NULL ? WG_BACKUP_DOES_NOT_EXIST : info->status]);
    wg_json_put(out, "\",\"description\":");
    if (info != NULL && info->has_descriptor) {
        wg_json_put(out, "{\"snapshotId\":");
        if (info->snapshot.len > 0) {
            put_text(out, "", info->snapshot);
        } else {
            wg_json_put(out, "null");
        }
        wg_json_put(out, ",\"checkpointPosition\":");
        wg_json_put_number(out, (uint64_t)info->position);
        wg_json_put(out, ",\"brokerId\":");
        wg_json_put_number(out, info->node);
        put_text(out, ",\"brokerVersion\":", info->version);
        wg_json_put(out, "}");
    } else {
        wg_json_put(out, "null");
    }
    put_reason(out, info);
    if (info != NULL) {
        put_instant(out, ",\"createdAt\":\"", &info->created);
        put_instant(out, ",\"lastUpdatedAt\":\"", &info->modified);
    }
    wg_json_put(out, "}");
}

static void put_documented(struct wg_json_out *out, int64_t id, const struct wg_backup_part *parts,
                           uint32_t count) {
    const struct wg_backup_info *failed = NULL;
    uint32_t state = state_of(id, parts, count);
    for (uint32_t i = 0; i < count && failed == NULL; i++) {
        const struct wg_backup_info *info = info_of(&parts[i], id);
        failed = info != NULL && info->status == WG_BACKUP_FAILED ? info : NULL;
    }
    wg_json_put(out, "{\"backupId\":");
    wg_json_put_number(out, (uint64_t)id);
    wg_json_put(out, ",\"status\":\"");
    wg_json_put(out, states[state == INCOMPLETE ? WG_BACKUP_DOES_NOT_EXIST : state]);
    wg_json_put(out, "\"");
    put_reason(out, failed);
    wg_json_put(out, ",\"partitions\":[");
    for (uint32_t i = 0; i < count; i++) {
        wg_json_put(out, i == 0 ? "" : ",");
        put_partition(out, parts[i].partition, info_of(&parts[i], id));
    }
    wg_json_put(out, "]}");
}

uint32_t wg_management_documented_backup_answer(enum wg_admin_kind kind, int64_t id,
                                                const struct wg_backup_part *parts, uint32_t count,
                                                struct wg_json_out *out) {
    int64_t latest;
    if (complain(parts, count, out) != 0) {
        return 500;
    }
    if (kind == WG_ADMIN_BACKUP_STATUS) {
        put_documented(out, id, parts, count);
        return 200;
    }
    if (!is_begun(id, parts, count, &latest)) {
        return refuse_second(out, 500, latest);
    }
    wg_json_put(out, "{\"id\":");
    wg_json_put_number(out, (uint64_t)id);
    wg_json_put(out, "}");
    return 200;
}
