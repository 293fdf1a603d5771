/* Zeebe's management endpoints as a table: backups, exporting, exporters, rebalance, partitions.
 * Says what is to be asked of whom, and with which status and body it is answered; knows no
 * transport. What upstream answers to an unknown operation is not an error of the path: exporting
 * fails (500), partitions says nothing (204). */
#include "waggle/management.h"

#include "waggle/codec/json_reader.h"
#include "waggle/query_boolean.h"

#include <string.h>

struct row {
    const char *method, *path;
    struct wg_management_call call;
};

#define CALL(what, whom, kind, count, reply)                                                       \
    {.action = (what), .scope = (whom), .admins = {kind}, .admin_count = (count), .answer = (reply)}
#define EXPORTING(kind) CALL(WG_MANAGEMENT_ADMIN, WG_SCOPE_REPLICAS, kind, 1, WG_ANSWER_EXPORTING)
#define ON_BROKER(kind) CALL(WG_MANAGEMENT_ADMIN, WG_SCOPE_BROKER, kind, 1, WG_ANSWER_STATUS)
#define CHANGE(kind) CALL(WG_MANAGEMENT_CHANGE, WG_SCOPE_COORDINATOR, kind, 1, WG_ANSWER_CHANGE)
#define BACKUP(kind) CALL(WG_MANAGEMENT_BACKUP, WG_SCOPE_LEADERS, kind, 1, WG_ANSWER_BACKUP)

/* A path that ends with a slash stands for all operations below it that have no row before it. */
static const struct row rows[] = {
    {"POST", "/backups", BACKUP(WG_ADMIN_TAKE_BACKUP)},
    {"GET", "/backups", BACKUP(WG_ADMIN_LIST_BACKUPS)},
    {"GET", "/backups/*", BACKUP(WG_ADMIN_BACKUP_STATUS)},
    {"DELETE", "/backups/*", BACKUP(WG_ADMIN_DELETE_BACKUP)},
    {"POST", "/backups/*",
     {.action = WG_MANAGEMENT_BACKUP,
      .scope = WG_SCOPE_LEADERS,
      .admins = {WG_ADMIN_TAKE_BACKUP},
      .admin_count = 1,
      .answer = WG_ANSWER_BACKUP,
      .documented_only = true}},
    {"POST", "/exporting/pause", EXPORTING(WG_ADMIN_PAUSE_EXPORTING)},
    {"POST", "/exporting/resume", EXPORTING(WG_ADMIN_RESUME_EXPORTING)},
    {"POST", "/exporting/", {.answer = WG_ANSWER_EXPORTING, .unknown_operation = true}},
    {"GET", "/exporters",
     CALL(WG_MANAGEMENT_EXPORTERS, WG_SCOPE_COORDINATOR, 0, 0, WG_ANSWER_EXPORTERS)},
    {"POST", "/exporters/*/enable", CHANGE(WG_ADMIN_ENABLE_EXPORTER)},
    {"POST", "/exporters/*/disable", CHANGE(WG_ADMIN_DISABLE_EXPORTER)},
    {"POST", "/rebalance",
     CALL(WG_MANAGEMENT_ADMIN, WG_SCOPE_LEADERS, WG_ADMIN_REBALANCE, 1, WG_ANSWER_EMPTY)},
    {"GET", "/partitions", CALL(WG_MANAGEMENT_STATUS, WG_SCOPE_BROKER, 0, 0, WG_ANSWER_STATUS)},
    {"POST", "/partitions/pauseProcessing", ON_BROKER(WG_ADMIN_PAUSE_PROCESSING)},
    {"POST", "/partitions/resumeProcessing", ON_BROKER(WG_ADMIN_RESUME_PROCESSING)},
    {"POST", "/partitions/takeSnapshot", ON_BROKER(WG_ADMIN_TAKE_SNAPSHOT)},
    {"POST", "/partitions/pauseExporting", ON_BROKER(WG_ADMIN_PAUSE_EXPORTING)},
    {"POST", "/partitions/softPauseExporting", ON_BROKER(WG_ADMIN_SOFT_PAUSE_EXPORTING)},
    {"POST", "/partitions/resumeExporting", ON_BROKER(WG_ADMIN_RESUME_EXPORTING)},
    {"POST", "/partitions/prepareUpgrade",
     {.action = WG_MANAGEMENT_ADMIN,
      .scope = WG_SCOPE_BROKER,
      .admins = {WG_ADMIN_PAUSE_PROCESSING, WG_ADMIN_PAUSE_EXPORTING, WG_ADMIN_TAKE_SNAPSHOT},
      .admin_count = 3,
      .answer = WG_ANSWER_STATUS}},
    {"POST", "/partitions/", {.answer = WG_ANSWER_NO_CONTENT}},
};

/* How many bytes come before the first of two, or the end. */
static size_t before(const char *text, char one, char other) {
    size_t len = 0;
    while (text[len] != '\0' && text[len] != one && text[len] != other) {
        len++;
    }
    return len;
}

/* What stands for the row's `*` in the path, or a length of 0. */
static size_t find_id(const char *row, const char *path, const char **ret_id) {
    const char *star = strchr(row, '*');
    *ret_id = path + (star - row);
    if (strncmp(row, path, (size_t)(star - row)) != 0) {
        return 0;
    }
    size_t len = before(*ret_id, '/', '?');
    size_t left = before(*ret_id + len, '?', '?');
    return left == strlen(star + 1) && strncmp(*ret_id + len, star + 1, left) == 0 ? len : 0;
}

/* The path is the row's, apart from its query. */
static bool is_path(const char *row, const char *path) {
    const char *id;
    if (path[0] != '/' || path[1] != row[1]) {
        return false;
    }
    if (strchr(row, '*') != NULL) {
        return find_id(row, path, &id) > 0;
    }
    size_t len = strlen(row);
    if (strncmp(row, path, len) != 0) {
        return false;
    }
    if (row[len - 1] == '/') {
        return path[len] != '\0' && path[len + before(path + len, '/', '?')] != '/';
    }
    return path[len] == '\0' || path[len] == '?';
}

/* An id, or 0. */
static int64_t parse_id(const char *text, size_t len) {
    int64_t id = 0;
    for (size_t i = 0; i < len; i++) {
        int digit = text[i] - '0';
        if (digit < 0 || digit > 9 || id > (INT64_MAX - digit) / 10) {
            return 0;
        }
        id = id * 10 + digit;
    }
    return id;
}

/* What the row's `*` stands for. */
static void take_id(const char *row, const char *path, struct wg_management_call *call) {
    const char *id;
    size_t len = find_id(row, path, &id);
    if (call->action == WG_MANAGEMENT_CHANGE) {
        call->exporter = id;
        call->exporter_len = len;
    } else {
        call->backup = parse_id(id, len);
    }
}

/* `soft` of the exporting endpoint and `dryRun` of a change. */
static void take_booleans(const char *path, struct wg_management_call *call) {
    bool soft = false, valid = true;
    if (call->answer == WG_ANSWER_EXPORTING) {
        valid = wg_query_boolean(path, "soft", &soft);
    } else if (call->answer == WG_ANSWER_CHANGE) {
        valid = wg_query_boolean(path, "dryRun", &call->dry_run);
    }
    if (!valid) {
        *call = (struct wg_management_call){.action = WG_MANAGEMENT_NOTHING,
                                            .answer = WG_ANSWER_BAD_BOOLEAN};
    } else if (soft && call->admin_count > 0 && call->admins[0] == WG_ADMIN_PAUSE_EXPORTING) {
        call->admins[0] = WG_ADMIN_SOFT_PAUSE_EXPORTING;
    }
}

void wg_management_parse(const char *method, const char *path,
                         struct wg_management_call *ret_call) {
    *ret_call = (struct wg_management_call){.action = WG_MANAGEMENT_NOTHING,
                                            .answer = WG_ANSWER_NOT_FOUND};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (!is_path(rows[i].path, path)) {
            continue;
        }
        if (strcmp(rows[i].method, method) == 0) {
            *ret_call = rows[i].call;
            if (strchr(rows[i].path, '*') != NULL) {
                take_id(rows[i].path, path, ret_call);
            }
            take_booleans(path, ret_call);
            return;
        }
        ret_call->answer = WG_ANSWER_BAD_METHOD;
    }
}

void wg_management_parse_deletion(const char *method, const char *path,
                                  struct wg_management_call *call) {
    static const struct row row = {"DELETE", "/exporters/*", CHANGE(WG_ADMIN_DELETE_EXPORTER)};
    if (strcmp(row.method, method) == 0 && is_path(row.path, path)) {
        *call = row.call;
        take_id(row.path, path, call);
        take_booleans(path, call);
    }
}

static void read_members(struct wg_management_call *call, const char *body) {
    struct wg_bytes text = {(const uint8_t *)body, (uint32_t)strlen(body)};
    struct wg_json_reader reader = wg_json_reader_on(text);
    struct wg_bytes key, digits, source = {NULL, 0};
    int64_t backup = 0;
    bool first = true;
    if (!wg_json_open_object(&reader)) {
        return;
    }
    while (wg_json_next_member(&reader, &first, &key)) {
        enum wg_json_kind kind = wg_json_peek(&reader);
        if (wg_json_raw_is(key, "backupId") && kind == WG_JSON_NUMBER) {
            wg_json_int64(&reader, &backup);
        } else if (wg_json_raw_is(key, "backupId") && kind == WG_JSON_STRING) {
            backup = wg_json_raw_string(&reader, &digits)
                         ? parse_id((const char *)digits.ptr, digits.len)
                         : 0;
        } else if (wg_json_raw_is(key, "initializeFrom") && kind == WG_JSON_STRING) {
            wg_json_raw_string(&reader, &source);
        } else {
            wg_json_skip_value(&reader);
        }
    }
    if (reader.error != NULL || !wg_json_at_end(&reader)) {
        return;
    }
    if (call->action == WG_MANAGEMENT_BACKUP && call->admins[0] == WG_ADMIN_TAKE_BACKUP &&
        !call->documented_only) {
        call->backup = backup;
    } else if (call->action == WG_MANAGEMENT_CHANGE) {
        call->source = (const char *)source.ptr;
        call->source_len = source.len;
    }
}

void wg_management_read_body(struct wg_management_call *call, const char *body) {
    read_members(call, body);
    if (call->action == WG_MANAGEMENT_BACKUP && call->admins[0] != WG_ADMIN_LIST_BACKUPS &&
        call->backup <= 0) {
        *call = (struct wg_management_call){.action = WG_MANAGEMENT_NOTHING,
                                            .answer = WG_ANSWER_BAD_ID};
    }
}

/* --- answers ---------------------------------------------------------------------------------- */

/* What went wrong as text, NULL = nothing. */
static const char *complaint(const struct wg_management_call *call,
                             enum wg_management_outcome outcome) {
    if (call->unknown_operation) {
        return "Cannot set exporting to an unknown state";
    }
    switch (outcome) {
    case WG_OUTCOME_INCOMPLETE:
        return "Expected all partitions to have a leader and all followers, but the topology is "
               "incomplete";
    case WG_OUTCOME_FAILED:
        return "Expected all replicas to change exporting, but some did not";
    case WG_OUTCOME_DONE:
        break;
    }
    return NULL;
}

static uint32_t answer_exporting(const char *complaint, bool as_8_6, struct wg_json_out *out) {
    if (as_8_6) {
        wg_json_put(out, "{\"body\":");
    }
    if (complaint != NULL) {
        wg_json_put(out, "{\"message\":\"");
        wg_json_put(out, complaint);
        wg_json_put(out, "\"}");
    } else if (as_8_6) {
        wg_json_put(out, "null");
    }
    if (as_8_6) {
        wg_json_put(out, complaint == NULL ? ",\"status\":204,\"contentType\":null}"
                                           : ",\"status\":500,\"contentType\":null}");
        return 200;
    }
    return complaint == NULL ? 204 : 500;
}

uint32_t wg_management_answer(const struct wg_management_call *call,
                              enum wg_management_outcome outcome, bool as_8_6,
                              const struct wg_node *node, struct wg_json_out *out) {
    switch ((enum wg_management_answer)call->answer) {
    case WG_ANSWER_EXPORTING:
        return answer_exporting(complaint(call, outcome), as_8_6, out);
    case WG_ANSWER_EMPTY:
        return 200;
    case WG_ANSWER_STATUS:
        wg_node_status_json(node, out);
        return 200;
    case WG_ANSWER_NO_CONTENT:
        return 204;
    case WG_ANSWER_BAD_METHOD:
        return 405;
    case WG_ANSWER_BAD_ID:
        wg_json_put(out, "{\"message\":\"a backup needs an id above 0, as in /backups/7 or "
                         "{\\\"backupId\\\":7}\"}");
        return 400;
    case WG_ANSWER_BAD_BOOLEAN:
        wg_json_put(out, "{\"message\":\"invalid boolean parameter; expected true, on, yes, 1, "
                         "false, off, no or 0\"}");
        return 400;
    case WG_ANSWER_EXPORTERS:
        wg_node_exporters_json(node, out);
        return 200;
    case WG_ANSWER_NOT_FOUND:
    case WG_ANSWER_CHANGE: /* its status tells: wg_management_change_answer */
    case WG_ANSWER_BACKUP: /* the partitions do: wg_management_backup_answer */
        break;
    }
    return 404;
}
