/* See history_file.h. */
#include "sim/storage_checks/history_file.h"

#include "reports/fields.h"
#include "reports/import/import_exact.h"
#include "sim/base/utf16.h"
#include "sim/os/host_env.h"

#include <errno.h>
#include <stdlib.h>

#define REPLACEMENT "\xef\xbf\xbd"

text_view sim_plain_line(text_view line) {
    while (line.len > 0 && (line.ptr[line.len - 1] == '\n' || line.ptr[line.len - 1] == '\r')) {
        line.len--;
    }
    return sim_without_mark(line);
}

static bool fail(struct sim_history_file *file, const char *why) {
    snprintf(file->error, sizeof file->error, "%s", why);
    return false;
}

bool sim_history_next_line(struct sim_history_file *file) {
    for (ssize_t len; (len = getline(&file->buffer, &file->capacity, file->in)) >= 0;) {
        file->line = sim_plain_line((text_view){file->buffer, (size_t)len});
        if (++file->line_number == 1 && sim_encoding_or_line_problem(file->line) != NULL) {
            return fail(file, sim_encoding_or_line_problem(file->line));
        }
        if (strspn(file->line.ptr, " \t") < file->line.len) {
            file->count++;
            return true;
        }
    }
    return !feof(file->in) && fail(file, strerror(errno));
}

static const char *check_place(const struct wg_record *record, wg_partition_id partition) {
    return record->position < 1 ? "the record needs a position of at least 1"
           : partition < 1 || partition > SIM_HISTORY_PARTITIONS_MAX
               ? "the record's partition must be between 1 and 1000"
               : NULL;
}

bool sim_history_parse_line(struct sim_history_file *file) {
    json_error_t error;
    struct wg_imported next, *current = &file->current;
    json_t *object = json_loadb(file->line.ptr, file->line.len, JSON_ALLOW_NUL, &error);
    if (object == NULL) {
        snprintf(file->error, sizeof file->error, "invalid JSON in column %d: %s", error.column,
                 wg_json_problem(&error));
        return false;
    }
    bool is_record = json_object_get(object, "value") != NULL
                         ? wg_import_record(object, &next, file->error)
                         : fail(file, "the record has no `value`");
    json_decref(object);
    if (!is_record) {
        return false;
    }
    bool follows = next.partition != current->partition
                       ? next.partition > current->partition
                       : next.record.position > current->record.position;
    const char *problem = check_place(&next.record, next.partition);
    wg_imported_free(current);
    *current = next;
    return problem != NULL
               ? fail(file, problem)
               : follows || fail(file, "the records are not sorted by partition and position");
}

void sim_history_close(struct sim_history_file *file) {
    if (file->in != NULL) {
        fclose(file->in);
    }
    wg_imported_free(&file->current);
    free(file->buffer);
}

/* Whether an exporter gets the same from the plain JSON, which people can read and redact. A
 * replacement character may stand for any invalid bytes. */
static bool is_faithful(const struct wg_text *json) {
    struct wg_text again = {.env = json->env};
    struct wg_imported imported = {0};
    char why[WG_IMPORT_WHY_BYTES];
    json_t *object = json_loadb(json->ptr, json->len, JSON_ALLOW_NUL, NULL);
    bool is_same = memmem(json->ptr, json->len, REPLACEMENT, strlen(REPLACEMENT)) == NULL &&
                   wg_import_record(object, &imported, why) &&
                   imported.record.intent != WG_INTENT_NULL &&
                   wg_record_json(&imported.record, imported.partition, &again) == WG_OK &&
                   text_equal((text_view){json->ptr, json->len}, (text_view){again.ptr, again.len});
    wg_imported_free(&imported);
    wg_text_free(&again);
    json_decref(object);
    return is_same;
}

const char *sim_history_put(const struct wg_record *record, wg_partition_id partition,
                            struct text *out) {
    struct wg_env env = cli_host_env();
    struct wg_text json = {.env = &env};
    const char *problem = check_place(record, partition);
    wg_status status = wg_record_json(record, partition, &json);
    if (status == WG_OK && !is_faithful(&json)) {
        json.len = 0;
        status = wg_record_json_exact(record, partition, &json);
    }
    if (status != WG_OK) {
        problem = "the record's value is malformed";
    }
    if (problem == NULL) {
        text_put(out, (text_view){json.ptr, json.len});
        text_add(out, "\n");
    }
    wg_text_free(&json);
    return problem;
}
