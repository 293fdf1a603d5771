/* See whole_records.h. */
#include "sim/zeebe/formats/whole_records.h"

#include "reports/import/import_record.h"
#include "sim/base/exit_codes.h"
#include "sim/os/inflate.h"
#include "sim/os/input_files.h"
#include "sim/zeebe/formats/audit_files.h"
#include "sim/zeebe/formats/dump_records.h"
#include "sim/zeebe/formats/journal_audit.h"
#include "sim/zeebe/formats/stream_window.h"

#include <inttypes.h>
#include <sys/stat.h>

enum { KEY_BITS = 51, VOTES_MAX = 10000 };

struct reading {
    const char *path;
    cli_whole_record_handler *handle;
    void *ctx;
    wg_partition_id partition; /* of records that name none; 0 = not known yet */
    uint64_t count, limit;     /* of records; 0 = no limit */
    int status;
};

static void read_file(struct reading *reading);

/* A log also has some keys of other partitions, so the majority decides. */
struct vote {
    wg_partition_id leader;
    uint64_t lead;
};

static const char *vote_by_key(void *ctx, const struct wg_record *record, wg_partition_id unused) {
    struct vote *vote = ctx;
    wg_partition_id own = record->key > 0 ? (wg_partition_id)(record->key >> KEY_BITS) : 0;
    (void)unused;
    if (own != 0) {
        vote->leader = vote->lead == 0 ? own : vote->leader;
        vote->lead = own == vote->leader ? vote->lead + 1 : vote->lead - 1;
    }
    return NULL;
}

static void find_partition(struct reading *reading) {
    struct vote vote = {.leader = 1};
    struct reading ahead = {reading->path, vote_by_key, &vote, 1, 0, VOTES_MAX, CLI_OK};
    read_file(&ahead);
    reading->partition = vote.leader;
    reading->status = ahead.status == CLI_NOTHING ? CLI_OK : ahead.status;
}

static const char *deliver(struct reading *reading, const struct wg_record *record,
                           wg_partition_id partition) {
    if (partition == 0 && reading->partition == 0) {
        find_partition(reading);
    }
    if (reading->status == CLI_OK && ++reading->count == reading->limit) {
        reading->status = CLI_NOTHING;
    }
    partition = partition != 0 ? partition : reading->partition;
    return reading->status == CLI_OK ? reading->handle(reading->ctx, record, partition) : NULL;
}

/* --- journals --------------------------------------------------------------------------------- */

static void reject_bytes(void *ctx, uint64_t offset, const char *why) {
    struct reading *reading = ctx;
    if (why != NULL && reading->status == CLI_OK) {
        reading->status = cli_usage_error("%s: offset %" PRIu64 ": %s", reading->path, offset, why);
    }
}

static void take_entry(void *ctx, const struct wg_record *record, uint16_t partition,
                       uint64_t offset) {
    if (((struct reading *)ctx)->status == CLI_OK) {
        reject_bytes(ctx, offset, deliver(ctx, record, partition));
    }
}

static FILE *open_unpacked(const char *path, bool *is_damaged) {
    FILE *in = fopen(path, "rbe");
    return in == NULL ? NULL : cli_gunzip(in, is_damaged);
}

/* false: it is no segment, or cannot be opened, which the reader of dumps then reports. */
static bool read_segment(struct reading *reading) {
    bool is_damaged = false, is_segment = false;
    char head[8] = {0};
    FILE *in = open_unpacked(reading->path, &is_damaged);
    if (in != NULL) {
        is_segment = fread(head, 1, sizeof head, in) > 0 && cli_is_segment(reading->path, head);
        fclose(in);
    }
    in = is_segment ? open_unpacked(reading->path, &is_damaged) : NULL;
    if (in == NULL) {
        return false;
    }
    struct cli_segment_reader reader = {reading, take_entry, reject_bytes};
    bool fits = cli_read_segment(reading->path, cli_file_source(in), &reader);
    if (reading->status == CLI_OK && (!fits || is_damaged || ferror(in))) {
        reading->status =
            cli_usage_error("%s: %s", reading->path,
                            fits ? "it is damaged or truncated" : WG_VERIFY_FRAME_TOO_LARGE);
    }
    fclose(in);
    return true;
}

/* --- dumps ------------------------------------------------------------------------------------ */

static bool has(const json_t *object, const char *name) {
    return json_object_get(object, name) != NULL;
}

static int take_object(void *ctx, const json_t *object, uint64_t line) {
    struct reading *reading = ctx;
    struct wg_imported imported;
    char why[WG_IMPORT_WHY_BYTES] = "a whole record has recordType, valueType, intent and value";
    const char *problem = why;
    if (has(object, "recordType") && has(object, "valueType") && has(object, "intent") &&
        (has(object, "value") || has(object, "recordValue")) &&
        wg_import_record(object, &imported, why)) {
        problem =
            deliver(reading, &imported.record, has(object, "partitionId") ? imported.partition : 0);
        wg_imported_free(&imported);
    }
    return problem == NULL ? reading->status
                           : cli_usage_error("%s:%" PRIu64 ": %s", reading->path, line, problem);
}

static void read_file(struct reading *reading) {
    struct stat info;
    if (stat(reading->path, &info) != 0 || !S_ISREG(info.st_mode)) { /* it is opened again */
        reading->status = cli_usage_error("%s: expected a regular file or a folder", reading->path);
    } else if (!read_segment(reading)) {
        reading->status = cli_read_logged_records(reading->path, take_object, reading);
    }
}

static void read_path(struct reading reading, const char *given, int *status) {
    struct wg_phrase error = {""};
    json_t *found = cli_find_dumps(given, &error);
    for (void *at = json_object_iter(found); at != NULL; at = json_object_iter_next(found, at)) {
        reading.path = json_string_value(json_object_iter_value(at));
        reading.partition = 0;
        if (reading.path != NULL && reading.status == CLI_OK && error.text[0] == '\0') {
            sim_input_add(reading.path);
            read_file(&reading);
        }
    }
    json_decref(found);
    *status = error.text[0] != '\0' ? cli_usage_error("%s", error.text)
              : reading.status == CLI_OK && reading.count == 0
                  ? cli_usage_error("%s: " WG_DUMP_NO_RECORDS, given)
                  : reading.status;
}

int cli_read_whole_records(const char *const *paths, cli_whole_record_handler *handle, void *ctx) {
    int status = CLI_OK;
    for (; *paths != NULL && status == CLI_OK; paths++) {
        read_path((struct reading){.handle = handle, .ctx = ctx}, *paths, &status);
    }
    return status;
}
