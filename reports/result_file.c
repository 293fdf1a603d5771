/* Reads results back. */
#include "reports/result_file.h"

#include "reports/fields.h"
#include "reports/result_json.h"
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

static bool fail(char *message, size_t size, const char *path, const char *what) {
    snprintf(message, size, "%s: %s", path, what);
    return false;
}

static bool is_hash(const json_t *value) {
    const char *text = json_string_value(value);
    return text != NULL && strlen(text) == 16 && strspn(text, "0123456789abcdef") == 16;
}

static bool read_run(const json_t *object, struct wg_run_result *ret_run) {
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

static bool read_runs(const json_t *list, struct wg_result_file *file) {
    file->runs = sim_must(calloc(json_array_size(list) + 1, sizeof *file->runs));
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (!read_run(json_array_get(list, i), &file->runs[i])) {
            return false;
        }
        file->run_count++;
    }
    return true;
}

static bool take_object(const json_t *root, const char *path, struct wg_result_file *file,
                        char *message, size_t size) {
    const char *schema = json_string_value(json_object_get(root, "schema"));
    const char *version = json_string_value(json_object_get(root, "version"));
    const json_t *runs = json_object_get(root, "runs");
    if (schema == NULL || strcmp(schema, WG_RESULT_SCHEMA) != 0) {
        return fail(message, size, path, "not a result with the schema " WG_RESULT_SCHEMA);
    }
    if (version == NULL || !json_is_array(runs)) {
        return fail(message, size, path, "`version` or `runs` is missing");
    }
    file->version = strdup(version);
    file->reached = json_incref(json_object_get(root, "reached"));
    file->unmet = wg_unmet_from_json(json_object_get(root, WG_UNMET_KEY));
    if (!read_runs(runs, file)) {
        char what[80];
        snprintf(what, sizeof what, "runs[%u] is not a run of " WG_RESULT_SCHEMA,
                 file->run_count);
        return fail(message, size, path, what);
    }
    return true;
}

static bool fail_at(char *message, size_t size, const char *path, size_t line, const char *what) {
    snprintf(message, size, "%s:%zu: %s", path, line, what);
    return false;
}

static size_t count_lines(const char *text, size_t len) {
    size_t count = 0;
    for (size_t i = 0; i < len; i++) {
        count += text[i] == '\n';
    }
    return count;
}

static size_t blanks(const char *text, size_t len) {
    size_t n = 0;
    while (n < len && (text[n] == ' ' || text[n] == '\t' || text[n] == '\r' || text[n] == '\n')) {
        n++;
    }
    return n;
}

static bool add_run(const json_t *object, struct wg_result_file *file) {
    size_t count = file->run_count;
    if ((count & (count - 1)) == 0) { /* room doubles */
        file->runs = sim_must_realloc(file->runs, (2 * count + 1) * sizeof *file->runs);
    }
    bool good = read_run(object, &file->runs[count]);
    file->run_count += good;
    return good;
}

/* The one object of results.json, or runs one after another. */
static bool take_values(const char *text, size_t len, const char *path, struct wg_result_file *file,
                        char *message, size_t size) {
    bool good = true;
    for (size_t at = blanks(text, len); good && at < len; at += blanks(text + at, len - at)) {
        json_error_t error;
        errno = 0;
        json_t *value = json_loadb(text + at, len - at,
                                   JSON_REJECT_DUPLICATES | JSON_DISABLE_EOF_CHECK, &error);
        if (value == NULL && errno == ENOMEM) { /* Jansson gives no reason, or a wrong one */
            snprintf(message, size, "%s: there is not enough memory to read it", path);
            return false;
        }
        if (value == NULL) {
            return fail_at(message, size, path, count_lines(text, at) + (size_t)error.line,
                           wg_json_problem(&error));
        }
        if (file->runs == NULL && json_object_get(value, "verdict") == NULL) {
            good = take_object(value, path, file, message, size);
        } else if (file->version != NULL || !add_run(value, file)) {
            good = fail_at(message, size, path, count_lines(text, at) + 1,
                           file->version != NULL ? "unexpected data after the end of the result"
                                                 : "not a run of " WG_RESULT_SCHEMA);
        }
        json_decref(value);
        at += (uint32_t)error.position;
    }
    return good;
}

bool wg_result_file_parse(const char *text, size_t len, const char *path,
                          struct wg_result_file *ret_file, char *message, size_t size) {
    *ret_file = (struct wg_result_file){0};
    bool good = take_values(text, len, path, ret_file, message, size) &&
                (ret_file->runs != NULL || fail(message, size, path, "it contains no runs")) &&
                (wg_result_file_sort(ret_file) ||
                 fail(message, size, path, "the same scenario and seed occur twice"));
    if (!good) {
        wg_result_file_done(ret_file);
    } else if (ret_file->version == NULL) {
        ret_file->version = strdup("");
    }
    return good;
}

/* Also of a pipe. It stops at a zero byte, which no JSON has. NULL with errno. */
static char *read_all(const char *path, size_t *ret_len, const char **ret_problem) {
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return NULL;
    }
    char head[4];
    size_t head_len = fread(head, 1, sizeof head, file);
    *ret_problem = sim_encoding_problem((text_view){head, head_len});
    FILE *in = sim_utf8_stream(file, head, head_len, NULL);
    char *text = NULL;
    size_t room = 0;
    ssize_t len = getdelim(&text, &room, '\0', in);
    int error = errno;
    if (len < 0) {
        free(text);
        text = feof(in) ? strdup("") : NULL;
    }
    fclose(in);
    fclose(file);
    errno = error;
    *ret_len = len < 0 ? 0 : (size_t)len;
    return text;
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
    size_t len = 0;
    const char *problem = NULL;
    char *text = read_all(inside, &len, &problem);
    if (problem != NULL) {
        free(text);
        return fail_at(message, size, inside, 1, problem);
    }
    if (text == NULL) {
        return fail(message, size, inside, strerror(errno));
    }
    while (unfinished && len > 0 && text[len - 1] != '\n') {
        len--; /* the line that it was writing */
    }
    bool good = wg_result_file_parse(text, len, inside, ret_file, message, size);
    free(text);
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
