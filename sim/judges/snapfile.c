/* Reads the files of a snapshot (see snapfile.h). */
#include "sim/judges/snapfile.h"

#include "sim/judges/wire.h"

#include <stdio.h>
#include <string.h>

/* --- metadata -------------------------------------------------------------------------------- */

/* The whole number behind `"name":`. */
static bool json_number(struct wg_bytes json, const char *name, wg_position *ret_number) {
    size_t len = strlen(name);
    for (uint32_t at = 0; at + len < json.len; at++) {
        const uint8_t *next = memchr(json.ptr + at, name[0], json.len - len - at);
        if (next == NULL) {
            return false;
        }
        at = (uint32_t)(next - json.ptr);
        if (next[1] != (uint8_t)name[1] || memcmp(next, name, len) != 0) {
            continue;
        }
        at += (uint32_t)len;
        bool negative = json.ptr[at] == '-';
        at += negative ? 1 : 0;
        uint64_t number = 0;
        uint32_t digits = 0;
        for (; at < json.len && json.ptr[at] >= '0' && json.ptr[at] <= '9'; at++, digits++) {
            number = number * 10 + (uint64_t)(json.ptr[at] - '0');
        }
        *ret_number = negative ? -(wg_position)number : (wg_position)number;
        return digits > 0 && digits <= 19;
    }
    return false;
}

bool judge_snapshot_metadata_read(struct wg_bytes json, struct judge_snapshot_metadata *ret) {
    return json_number(json, "\"processedPosition\":", &ret->processed) &&
           json_number(json, "\"exportedPosition\":", &ret->exported) &&
           json_number(json, "\"lastFollowupEventPosition\":", &ret->last_followup);
}

/* --- state ----------------------------------------------------------------------------------- */

#define HEAD_BYTES 24u
#define CRC_BYTES 4u
#define CRC_FACTOR 0x9E3779B1u /* engine/state/state_file.c says why */
#define META_FAMILY 1u
#define PROCESSED_KEY "lastProcessed"
#define FIRST_LOCAL_FAMILY 200u /* from here on rows may differ between replicas */
#define EXPORTER_FAMILY 200u
#define EXPORTER_FIXED 16u /* position, metadata version */

static void keep_exporter(struct judge_snapshot_state *state, struct wg_bytes id,
                          struct wg_bytes value) {
    if (state->count < JUDGE_STATE_EXPORTERS && value.len >= EXPORTER_FIXED) {
        state->exporters[state->count++] = (struct judge_exporter_row){
            .id = id,
            .metadata = {value.ptr + EXPORTER_FIXED, value.len - EXPORTER_FIXED},
            .position = (wg_position)judge_number(value.ptr, 8),
            .version = judge_number(value.ptr + 8, 8)};
    }
}

static bool take_row(struct judge_cursor *cursor, struct judge_state_row *ret_row) {
    ret_row->family = (uint8_t)judge_read(cursor, 1);
    uint64_t key_len = judge_read(cursor, 1);
    uint64_t value_len = judge_read(cursor, 4);
    ret_row->key = judge_take(cursor, key_len);
    ret_row->value = judge_take(cursor, value_len);
    return !cursor->bad && key_len > 0;
}

/* Reads one row and returns its family; 0 = malformed. */
static uint32_t read_row(struct judge_cursor *cursor, struct judge_snapshot_state *state) {
    struct judge_state_row row;
    if (!take_row(cursor, &row)) {
        return 0;
    }
    if (row.family == META_FAMILY && row.value.len == 8 && row.key.len == strlen(PROCESSED_KEY) &&
        memcmp(row.key.ptr, PROCESSED_KEY, row.key.len) == 0) {
        state->processed = (wg_position)judge_number(row.value.ptr, 8);
    }
    if (row.family == EXPORTER_FAMILY) {
        keep_exporter(state, row.key, row.value);
    }
    return row.family;
}

bool judge_snapshot_state_read(struct wg_bytes bytes, struct judge_snapshot_state *ret_state) {
    if (bytes.len < HEAD_BYTES + CRC_BYTES) {
        return false;
    }
    uint32_t end = bytes.len - CRC_BYTES;
    struct judge_cursor cursor = {bytes.ptr, end, 0, false};
    bool head = memcmp(bytes.ptr, "WGST\1\0\0\0", 8) == 0;
    judge_read(&cursor, 8);
    uint64_t rows = judge_read(&cursor, 8);
    uint64_t section = judge_read(&cursor, 8);
    if (!head || section != end - HEAD_BYTES ||
        judge_number(bytes.ptr + end, 4) != (uint32_t)(judge_crc32c(bytes.ptr, end) * CRC_FACTOR)) {
        return false;
    }
    uint64_t shared = end; /* where the rows of this replica alone begin */
    uint32_t family = 1, before = 1;
    ret_state->count = 0;
    ret_state->processed = WG_POSITION_NONE;
    for (uint64_t i = 0; i < rows && family != 0; i++) {
        uint64_t start = cursor.at;
        family = read_row(&cursor, ret_state);
        shared = family >= FIRST_LOCAL_FAMILY && before < FIRST_LOCAL_FAMILY ? start : shared;
        before = family;
    }
    ret_state->shared = (struct wg_bytes){bytes.ptr + HEAD_BYTES, (uint32_t)(shared - HEAD_BYTES)};
    ret_state->digest = (shared - HEAD_BYTES) << 32 |
                        judge_crc32c(bytes.ptr + HEAD_BYTES, shared - HEAD_BYTES);
    return family != 0 && cursor.at == cursor.len;
}

/* --- rows ------------------------------------------------------------------------------------ */

#define KEY_BYTES_SHOWN 24u

bool judge_state_row_take(struct wg_bytes *rows, struct judge_state_row *ret_row) {
    struct judge_cursor cursor = {rows->ptr, rows->len, 0, false};
    if (!take_row(&cursor, ret_row)) {
        return false;
    }
    *rows = (struct wg_bytes){rows->ptr + cursor.at, rows->len - (uint32_t)cursor.at};
    return true;
}

static const char *family_name(uint8_t family) {
    static const char *const names[UINT8_MAX + 1] = {
        [1] = "metadata",           [2] = "key counter",       [3] = "processes",
        [4] = "processes by ID",    [5] = "element instances", [7] = "jobs",
        [8] = "activatable jobs",   [9] = "job deadlines",     [10] = "variables",
        [11] = "incidents",         [13] = "banned instances", [14] = "event triggers",
        [17] = "activatable jobs",  [18] = "job back-offs",    [19] = "timers",
        [20] = "timer due dates",   [25] = "user tasks",       [40] = "messages",
        [43] = "message deadlines", [45] = "message subscriptions",
        [49] = "process message subscriptions",                [51] = "distributions"};
    return names[family];
}

const char *judge_state_row_text(const struct judge_state_row *row, char text[JUDGE_ROW_TEXT]) {
    size_t at = (size_t)snprintf(text, JUDGE_ROW_TEXT, "row 0x");
    for (uint32_t i = 0; i < row->key.len && i < KEY_BYTES_SHOWN; i++) {
        at += (size_t)snprintf(text + at, JUDGE_ROW_TEXT - at, "%02x", row->key.ptr[i]);
    }
    at += (size_t)snprintf(text + at, JUDGE_ROW_TEXT - at, "%s of column family %u",
                           row->key.len > KEY_BYTES_SHOWN ? "..." : "", row->family);
    if (family_name(row->family) != NULL) {
        snprintf(text + at, JUDGE_ROW_TEXT - at, " (%s)", family_name(row->family));
    }
    return text;
}

static int compare_bytes(struct wg_bytes one, struct wg_bytes other) {
    int order = memcmp(one.ptr, other.ptr, one.len < other.len ? one.len : other.len);
    return order != 0 ? order : (one.len > other.len) - (one.len < other.len);
}

static int compare_rows(const struct judge_state_row *one, const struct judge_state_row *other) {
    return one->family != other->family ? one->family - other->family
                                        : compare_bytes(one->key, other->key);
}

const char *judge_state_difference(struct wg_bytes rows, wg_node_id node,
                                   struct wg_bytes other_rows, wg_node_id other,
                                   char text[JUDGE_ROW_TEXT]) {
    char name[JUDGE_ROW_TEXT];
    for (;;) {
        struct judge_state_row one, two;
        bool has_one = judge_state_row_take(&rows, &one);
        bool has_two = judge_state_row_take(&other_rows, &two);
        if (!has_one && !has_two) {
            text[0] = '\0';
            return text;
        }
        int order = !has_one ? 1 : !has_two ? -1 : compare_rows(&one, &two);
        if (order != 0) {
            snprintf(text, JUDGE_ROW_TEXT, ": only broker %u has %.140s", order < 0 ? node : other,
                     judge_state_row_text(order < 0 ? &one : &two, name));
            return text;
        }
        if (compare_bytes(one.value, two.value) != 0) {
            snprintf(text, JUDGE_ROW_TEXT, ": %.140s has different values",
                     judge_state_row_text(&one, name));
            return text;
        }
    }
}
