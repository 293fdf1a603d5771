/* Reads results back, with the text and the tree of only one run in memory at a time. */
#include "reports/result_file.h"

#include "reports/dumps/json_cursor.h"
#include "reports/fields.h"
#include "reports/result_json.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"
#include "sim/base/utf16.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define PATH_ROOM 4096
#define GAPS_MAX 8u

static bool fail(char *message, size_t size, const char *path, const char *what) {
    snprintf(message, size, "%s: %s", path, what);
    return false;
}

static bool is_hash(const json_t *value) {
    const char *text = json_string_value(value);
    return text != NULL && strlen(text) == 16 && strspn(text, "0123456789abcdef") == 16;
}

static bool read_run(json_t *object, struct wg_run_result *ret_run) {
    bool good = json_is_string(json_object_get(object, "scenario")) &&
                is_hash(json_object_get(object, "hash")) &&
                is_hash(json_object_get(object, "claim_hash")) &&
                json_is_object(json_object_get(object, "records")) &&
                json_is_object(json_object_get(object, "log_bytes")) &&
                json_is_array(json_object_get(object, "violations")) &&
                json_is_object(json_object_get(object, "counters"));
    return good && wg_run_result_from_json(object, ret_run);
}

static bool comes_before(const void *one, const void *other) {
    const struct wg_run_result *left = one, *right = other;
    int names = strcmp(left->scenario, right->scenario);
    return names != 0 ? names < 0 : left->seed < right->seed;
}

bool wg_result_file_sort(struct wg_result_file *file) {
    size_t count = file->run_count;
    sim_sort(file->runs, count, sizeof *file->runs, comes_before);
    for (size_t i = 1; i < count; i++) {
        if (!comes_before(&file->runs[i - 1], &file->runs[i])) {
            return false;
        }
    }
    return true;
}

struct reader {
    struct wg_result_file *file;
    const char *path;
    char *message;
    size_t message_size;
    bool offloads;
    struct wg_cursor cursor;
    size_t capacity; /* of file->runs */
    struct text value; /* the JSON value that is being read, without the entries that were cut */
    size_t first_line; /* of that value */
    struct gap {
        size_t at, lines; /* its place in `value`, and the line breaks that were in it */
    } gaps[GAPS_MAX];
    size_t gap_count;
};

static bool add_run(struct reader *reader, json_t *object) {
    struct wg_result_file *file = reader->file;
    file->runs = sim_must_grow(file->runs, &reader->capacity, (size_t)file->run_count + 1,
                               sizeof *file->runs);
    if (!read_run(object, &file->runs[file->run_count])) {
        return false;
    }
    if (reader->offloads) {
        wg_run_offload(&file->runs[file->run_count]);
    }
    file->run_count++;
    return true;
}

static bool fail_reading(const struct reader *reader, const char *what) {
    return fail(reader->message, reader->message_size, reader->path, what);
}

static bool fail_at(const struct reader *reader, size_t line, const char *what) {
    snprintf(reader->message, reader->message_size, "%s:%zu: %s", reader->path, line, what);
    return false;
}

static bool take_object(struct reader *reader, const json_t *root) {
    struct wg_result_file *file = reader->file;
    const char *schema = json_string_value(json_object_get(root, "schema"));
    const char *version = json_string_value(json_object_get(root, "version"));
    const json_t *runs = json_object_get(root, "runs");
    if (schema == NULL || strcmp(schema, WG_RESULT_SCHEMA) != 0) {
        return fail_reading(reader, "not a result with the schema " WG_RESULT_SCHEMA);
    }
    if (version == NULL || !json_is_array(runs)) {
        return fail_reading(reader, "`version` or `runs` is missing");
    }
    file->version = sim_must_copy(version);
    file->reached = json_incref(json_object_get(root, "reached"));
    file->unmet = wg_unmet_from_json(json_object_get(root, WG_UNMET_KEY));
    file->runs = file->runs != NULL ? file->runs : sim_must_zeros(sizeof *file->runs);
    for (size_t i = 0; i < json_array_size(runs); i++) {
        if (!add_run(reader, json_array_get(runs, i))) {
            char what[80];
            snprintf(what, sizeof what, "runs[%u] is not a run of " WG_RESULT_SCHEMA,
                     file->run_count);
            return fail_reading(reader, what);
        }
    }
    return true;
}

/* Parses the entries of an array one by one, and cuts each out of `value` together with the comma
 * after it. The last entry stays there, and so does a wrong one with all that follow it. */
static bool cut_entries(struct reader *reader, bool are_runs) {
    struct wg_cursor *cursor = &reader->cursor;
    uint64_t line = cursor->line;
    struct gap *gap = &reader->gaps[reader->gap_count++];
    *gap = (struct gap){.at = wg_cursor_kept(cursor)};
    bool is_cutting = true;
    if (wg_cursor_take(cursor, ']')) {
        return true;
    }
    while (wg_cursor_skip_value(cursor)) {
        if (!wg_cursor_take(cursor, ',')) {
            return wg_cursor_take(cursor, ']');
        }
        /* Without the entry before it, a surplus comma would go unnoticed. */
        is_cutting = is_cutting && wg_cursor_next(cursor) == '{' && cursor->keep != NULL;
        size_t len = wg_cursor_kept(cursor) - gap->at;
        json_t *entry = is_cutting
                            ? json_loadb(reader->value.ptr + gap->at, len,
                                         JSON_REJECT_DUPLICATES | JSON_DISABLE_EOF_CHECK, NULL)
                            : NULL;
        is_cutting = entry != NULL && (!are_runs || add_run(reader, entry));
        json_decref(entry);
        if (is_cutting) {
            reader->value.len = gap->at;
            gap->lines = cursor->line - line;
        }
    }
    return false;
}

/* The arrays of results.json that grow with a sweep. Nothing reads those other than `runs`. */
static bool is_long_list(text_view name) {
    return text_is(name, "runs") || text_is(name, "summary") || text_is(name, "rows");
}

/* Passes a value. If it is the object of results.json, its runs are taken on the way. */
static bool pass_and_cut(struct reader *reader, bool is_root) {
    struct wg_cursor *cursor = &reader->cursor;
    if (!wg_cursor_take(cursor, '{')) {
        return wg_cursor_skip_value(cursor);
    }
    bool good = true;
    for (bool is_first = true; good && !wg_cursor_take(cursor, '}'); is_first = false) {
        struct wg_cursor_word word;
        if (!(is_first || wg_cursor_take(cursor, ',')) || !wg_cursor_word(cursor, &word)) {
            return false;
        }
        text_view name = {word.text, word.len};
        bool are_runs = is_root && text_is(name, "runs");
        bool may_cut = is_long_list(name) && reader->gap_count < GAPS_MAX;
        good = wg_cursor_take(cursor, ':') &&
               (may_cut && wg_cursor_take(cursor, '[') ? cut_entries(reader, are_runs)
                : is_root                              ? pass_and_cut(reader, false)
                                                       : wg_cursor_skip_value(cursor));
    }
    return good;
}

static size_t line_of_error(const struct reader *reader, const json_error_t *error) {
    size_t line = reader->first_line - 1 + (size_t)error->line;
    for (size_t i = 0; i < reader->gap_count; i++) {
        line += (size_t)error->position > reader->gaps[i].at ? reader->gaps[i].lines : 0;
    }
    return line;
}

/* The cursor only finds the end of a value; Jansson judges it and words the error. NULL after a
 * message. */
static json_t *next_value(struct reader *reader, bool is_first) {
    struct wg_cursor *cursor = &reader->cursor;
    reader->first_line = cursor->line;
    reader->gap_count = 0;
    wg_cursor_keep(cursor, &reader->value);
    bool is_whole = is_first ? pass_and_cut(reader, true) : wg_cursor_skip_value(cursor);
    if (!is_whole) { /* Jansson needs the rest of the wrong token */
        wg_cursor_fill(cursor);
        cursor->at = cursor->end;
    }
    wg_cursor_kept(cursor);
    cursor->keep = NULL;
    if (cursor->is_too_large) {
        fail_at(reader, cursor->line, WG_CURSOR_TOO_LARGE);
        return NULL;
    }
    json_error_t error;
    json_t *value =
        json_loadb(reader->value.ptr, reader->value.len, JSON_REJECT_DUPLICATES, &error);
    if (value == NULL) {
        fail_at(reader, line_of_error(reader, &error), wg_json_problem(&error));
    }
    return value;
}

/* The one object of results.json, or runs one after another. */
static bool take_values(struct reader *reader) {
    const struct wg_result_file *file = reader->file;
    bool good = true;
    for (bool is_first = true; good && wg_cursor_next(&reader->cursor) != WG_CURSOR_END;
         is_first = false) {
        json_t *value = next_value(reader, is_first);
        if (value == NULL) {
            return false;
        }
        if (is_first && (file->runs != NULL || json_object_get(value, "verdict") == NULL)) {
            good = take_object(reader, value);
        } else if (file->version != NULL || !add_run(reader, value)) {
            good = fail_at(reader, reader->first_line,
                           file->version != NULL ? "unexpected data after the end of the result"
                                                 : "not a run of " WG_RESULT_SCHEMA);
        }
        json_decref(value);
    }
    return good;
}

static bool read_source(struct reader *reader, struct wg_byte_source source) {
    struct wg_result_file *file = reader->file;
    *file = (struct wg_result_file){0};
    reader->cursor = wg_cursor_of_source(source);
    bool good = take_values(reader) &&
                (file->runs != NULL || fail_reading(reader, "it contains no runs")) &&
                (wg_result_file_sort(file) ||
                 fail_reading(reader, "the same scenario and seed occur twice"));
    for (uint32_t i = 0; good && reader->offloads && i < file->run_count; i++) {
        wg_run_offload(&file->runs[i]); /* in their new order */
    }
    if (!good) {
        wg_result_file_done(file);
    } else if (file->version == NULL) {
        file->version = sim_must_copy("");
    }
    free(reader->cursor.window);
    text_free(&reader->value);
    return good;
}

static size_t read_view(void *ctx, char *out, size_t most) {
    text_view *rest = ctx;
    size_t len = rest->len < most ? rest->len : most;
    if (len > 0) {
        memcpy(out, rest->ptr, len);
        *rest = (text_view){rest->ptr + len, rest->len - len};
    }
    return len;
}

bool wg_result_file_parse(const char *text, size_t len, const char *path,
                          struct wg_result_file *ret_file, char *message, size_t size) {
    struct reader reader = {.file = ret_file, .path = path, .message_size = size};
    reader.message = message;
    return read_source(&reader, (struct wg_byte_source){read_view, &(text_view){text, len}});
}

struct stream {
    FILE *in;
    bool has_whole_lines; /* only: a killed sweep was still writing the last one */
    char *line;
    size_t line_room;
    text_view rest; /* of that line */
    int error;
};

static size_t read_stream(void *ctx, char *out, size_t most) {
    struct stream *stream = ctx;
    if (stream->has_whole_lines && stream->rest.len == 0) {
        ssize_t len = getline(&stream->line, &stream->line_room, stream->in);
        bool is_whole = len > 0 && stream->line[len - 1] == '\n';
        stream->rest = (text_view){stream->line, is_whole ? (size_t)len : 0};
    }
    size_t len = stream->has_whole_lines ? read_view(&stream->rest, out, most)
                                         : fread(out, 1, most, stream->in);
    if (len == 0 && !feof(stream->in)) {
        stream->error = errno;
    }
    return len;
}

static bool read_open_file(struct reader *reader, FILE *file, bool has_whole_lines) {
    char head[4];
    size_t head_len = fread(head, 1, sizeof head, file);
    const char *problem = sim_encoding_problem((text_view){head, head_len});
    if (problem != NULL) {
        return fail_at(reader, 1, problem);
    }
    struct stream stream = {.in = sim_utf8_stream(file, head, head_len, NULL),
                            .has_whole_lines = has_whole_lines};
    bool good = read_source(reader, (struct wg_byte_source){read_stream, &stream});
    if (stream.error != 0) {
        wg_result_file_done(reader->file);
        good = fail_reading(reader, strerror(stream.error));
    }
    free(stream.line);
    fclose(stream.in);
    return good;
}

/* A sweep that was killed has only lines. */
static bool is_unfinished(const char *folder) {
    char path[PATH_ROOM];
    struct stat info;
    snprintf(path, sizeof path, "%s/results.json", folder);
    if (stat(path, &info) == 0) {
        return false;
    }
    snprintf(path, sizeof path, "%s/results.ndjson", folder);
    return stat(path, &info) == 0;
}

bool wg_result_file_read(const char *path, struct wg_result_file *ret_file, char *message,
                         size_t size) {
    char inside[PATH_ROOM];
    struct stat info;
    *ret_file = (struct wg_result_file){0};
    if (stat(path, &info) != 0) {
        return fail(message, size, path, strerror(errno));
    }
    bool unfinished = S_ISDIR(info.st_mode) && is_unfinished(path);
    const char *name = unfinished ? "/results.ndjson" : "/results.json";
    snprintf(inside, sizeof inside, "%s%s", path, S_ISDIR(info.st_mode) ? name : "");
    FILE *file = fopen(inside, "rb");
    if (file == NULL) {
        return fail(message, size, inside, strerror(errno));
    }
    struct reader reader = {.file = ret_file,
                            .path = inside,
                            .message = message,
                            .message_size = size,
                            .offloads = true};
    bool good = read_open_file(&reader, file, unfinished);
    fclose(file);
    return good;
}

void wg_result_file_done(struct wg_result_file *file) {
    for (uint32_t i = 0; i < file->run_count; i++) {
        wg_run_result_done(&file->runs[i]);
    }
    free(file->runs);
    free(file->version);
    json_decref(file->reached);
    *file = (struct wg_result_file){0};
}
