/* See dump_records.h. */
#include "sim/zeebe/formats/dump_records.h"

#include "reports/dumps/dump_reader.h"
#include "reports/import/import_record.h"
#include "sim/base/exit_codes.h"
#include "sim/base/utf16.h"
#include "sim/os/inflate.h"
#include "sim/zeebe/formats/bytes_io.h"
#include "sim/zeebe/formats/json_value.h"

#include <errno.h>
#include <unistd.h>

struct reading {
    const char *path;
    cli_record_handler *handle;
    void *ctx;
    struct text json, scratch;
    bool is_log;
    int status;
};

static size_t read_file(void *ctx, char *out, size_t most) { return fread(out, 1, most, ctx); }

static bool reject(void *ctx, uint64_t line, const char *why) {
    struct reading *reading = ctx;
    reading->status = cli_usage_error("%s:%llu: %s", reading->path, (unsigned long long)line, why);
    return false;
}

/* A log has other lines too. */
static bool take_malformed(void *ctx, uint64_t line, const char *why) {
    return (((struct reading *)ctx)->is_log && strcmp(why, WG_DUMP_NO_RECORDS) == 0) ||
           reject(ctx, line, why);
}

static void give_up(void *ctx, uint64_t line, const char *why) { reject(ctx, line, why); }

/* Some exporters put the fields below `metadata`, and write large numbers as strings. */
static void lift_metadata(json_t *object) {
    json_t *metadata = json_object_get(object, "metadata"), *value;
    const char *name;
    json_object_foreach(metadata, name, value) {
        const char *text = json_string_value(value);
        json_t *number = text != NULL ? json_loads(text, JSON_DECODE_ANY, NULL) : NULL;
        if (json_object_get(object, name) == NULL) {
            json_object_set(object, name, json_is_integer(number) ? number : value);
        }
        json_decref(number);
    }
}

static void complete(json_t *object, const char *name, int64_t number) {
    if (number > 0 && json_object_get(object, name) == NULL) {
        json_object_set_new(object, name, json_integer(number));
    }
}

static bool take_record(void *ctx, const struct wg_dump_record *record) {
    struct reading *reading = ctx;
    if (record->json.len == 0) {
        return reject(ctx, record->line, "it has only some fields, not the record as JSON");
    }
    reading->json.len = 0;
    text_put(&reading->json, record->json);
    text_room(&reading->json, WG_CURSOR_PADDING);
    struct wg_cursor cursor = wg_cursor_of_text(&reading->json, record->line);
    cursor.long_strings = true;
    json_t *object = cli_json_value(&cursor, &reading->scratch);
    if (object == NULL) {
        return reject(ctx, cursor.line, cursor.error);
    }
    if (json_object_get(object, "metadata") != NULL && json_object_get(object, "value") == NULL &&
        json_object_get(object, "valueType") == NULL) {
        reject(ctx, record->line, "the record has `metadata`, but no `value`");
    } else {
        lift_metadata(object);
        if (reading->is_log) {
            complete(object, "partitionId", record->partition);
            complete(object, "position", record->position);
        }
        reading->status = reading->handle(reading->ctx, object, record->line);
    }
    json_decref(object);
    return reading->status == CLI_OK;
}

static void read_stream(struct reading *reading, FILE *in) {
    char head[8];
    size_t head_len = fread(head, 1, sizeof head, in);
    if (cli_packing_of(head, head_len) != NULL) {
        reject(reading, 1, cli_packing_of(head, head_len));
        return;
    }
    struct wg_dump_consumer consumer = {.ctx = reading,
                                        .record = take_record,
                                        .malformed = take_malformed,
                                        .gave_up = give_up,
                                        .keeps_json = true,
                                        .largest_json = reading->is_log ? WG_IMPORT_MOST_BYTES : 0,
                                        .accepts_any_object = !reading->is_log};
    FILE *text = sim_utf8_stream(in, head, head_len, NULL);
    wg_dump_read((struct wg_byte_source){read_file, text}, &consumer);
    fclose(text);
}

static int read_path(struct reading reading) {
    const char *path = reading.path;
    FILE *in = strcmp(path, "-") == 0 ? fdopen(dup(fileno(stdin)), "rb") : fopen(path, "rb");
    bool is_damaged = false;
    if (in == NULL) {
        return cli_usage_error("%s: %s", path, strerror(errno));
    }
    in = cli_gunzip(in, &is_damaged);
    if (in == NULL) {
        return cli_usage_error("%s is compressed with gzip, and zlib is not installed", path);
    }
    read_stream(&reading, in);
    if (reading.status == CLI_OK && (ferror(in) || is_damaged)) {
        reading.status = cli_usage_error(
            "%s: %s", path, is_damaged ? "the gzip stream is damaged" : strerror(errno));
    }
    fclose(in);
    text_free(&reading.json);
    text_free(&reading.scratch);
    return reading.status;
}

int cli_read_records(const char *path, cli_record_handler *handle, void *ctx) {
    return read_path((struct reading){.path = path, .handle = handle, .ctx = ctx});
}

int cli_read_logged_records(const char *path, cli_record_handler *handle, void *ctx) {
    return read_path((struct reading){.path = path, .handle = handle, .ctx = ctx, .is_log = true});
}
