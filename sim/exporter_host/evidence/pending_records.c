/* The records that an exporter has not acknowledged yet (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/exporter_host/evidence/record_text.h"
#include "sim/exporter_host/plugin_port.h"

#include <inttypes.h>
#include <stdlib.h>

enum { MOST_RECORDS = 2048, MOST_BYTES = 1 << 20, KINDS_SHOWN = 6, SHORTEST_QUOTE = 5 };

/* If the list is full, the newest record replaces the last one. */
void sim_pending_add(struct sim_observed_stream *stream, const struct wg_record *record,
                     wg_time now) {
    if (stream->record_count == MOST_RECORDS) {
        sim_pending_remove(stream, MOST_RECORDS - 1, MOST_RECORDS);
    }
    struct wg_record copy = *record;
    copy.rejection_reason = copy.authorization = copy.agent = copy.request_tool_name = copy.value =
        (struct wg_bytes){0};
    size_t len = record->value.len;
    if (len > 0 && stream->record_bytes + len <= MOST_BYTES) {
        copy.value = wg_bytes_of(memcpy(sim_must_alloc(len), record->value.ptr, len), len);
        stream->record_bytes += len;
    }
    stream->records = sim_must_grow(stream->records, &stream->record_capacity,
                                    stream->record_count + 1, sizeof *stream->records);
    stream->records[stream->record_count++] = (struct sim_pending_record){copy, now};
}

void sim_pending_remove(struct sim_observed_stream *stream, size_t from, size_t end) {
    struct sim_pending_record *records = stream->records;
    for (size_t i = from; i < end; i++) {
        stream->record_bytes -= records[i].record.value.len;
        free((void *)(uintptr_t)records[i].record.value.ptr);
    }
    if (end > from) {
        memmove(records + from, records + end, (stream->record_count - end) * sizeof *records);
    }
    stream->record_count -= end - from;
}

size_t sim_pending_accepted(const struct sim_observed_stream *stream) {
    return stream->record_count - (stream->record_count > 0 && stream->rejects_record);
}

/* With many kinds, their names say nothing. */
struct wg_phrase sim_pending_describe(const struct sim_observed_stream *stream) {
    size_t count = sim_pending_accepted(stream), kinds = 0;
    struct wg_phrase names = {""};
    for (size_t i = 0; i < count && kinds <= KINDS_SHOWN; i++) {
        struct wg_phrase kind = sim_record_kind(&stream->records[i].record);
        if (strstr(names.text, kind.text) == NULL) {
            wg_phrase_add(&names, "%s%s", kinds++ == 0 ? ": " : ", ", kind.text);
        }
    }
    struct wg_phrase text = wg_phrase("%s%s", stream->record_count == MOST_RECORDS ? "over " : "",
                                      wg_counted(count, "accepted record").text);
    if (stream->has_acknowledged) {
        wg_phrase_add(&text, " after position %" PRId64, stream->acknowledged);
    }
    wg_phrase_add(&text, "%s%s", kinds <= KINDS_SHOWN ? names.text : "",
                  stream->has_acknowledged ? "" : "; it has never acknowledged one");
    return text;
}

static char *json_of(const struct sim_observed_stream *stream, size_t index) {
    const struct wg_record *record = &stream->records[index].record;
    return record->value.len > 0 ? sim_plugin_record_json(record, stream->partition) : NULL;
}

char *sim_pending_last_json(const struct sim_observed_stream *stream) {
    return stream->record_count > 0 ? json_of(stream, stream->record_count - 1) : NULL;
}

static bool is_quoted_in(const char *error, const char *value) {
    const char *at = error != NULL && value != NULL && strlen(value) >= SHORTEST_QUOTE
                         ? strstr(error, value)
                         : NULL;
    return at != NULL && at > error && strchr("'\"", at[-1]) != NULL && at[strlen(value)] == at[-1];
}

static bool find_quoted_value(const struct sim_observed_stream *stream, size_t index,
                              struct wg_evidence *evidence) {
    char *json = json_of(stream, index);
    json_t *record = json != NULL ? json_loads(json, JSON_ALLOW_NUL, NULL) : NULL, *value;
    const char *error = evidence->response != NULL ? evidence->response : evidence->error, *name;
    json_object_foreach(json_object_get(record, "value"), name, value) {
        if (evidence->field == NULL && is_quoted_in(error, json_string_value(value))) {
            evidence->field = sim_must_copy(name);
            evidence->value = sim_value_excerpt(value);
        }
    }
    json_decref(record);
    free(json);
    return evidence->field != NULL;
}

/* A value that several kinds of record have, such as a process ID, singles out none of them. */
static bool is_in_other_kinds(const struct sim_observed_stream *stream, size_t index,
                              const struct wg_evidence *evidence) {
    struct wg_evidence other = {.error = evidence->error, .response = evidence->response};
    bool is_found = false;
    for (size_t i = index + 1; i < stream->record_count && !is_found; i++) {
        const struct wg_record *record = &stream->records[i].record;
        is_found = record->value_type != stream->records[index].record.value_type &&
                   record->position <= evidence->last_suspect &&
                   find_quoted_value(stream, i, &other);
    }
    free(other.field);
    free(other.value);
    return is_found;
}

void sim_pending_find_suspect(const struct sim_observed_stream *stream,
                              struct wg_evidence *evidence) {
    size_t count = 0, found = 0;
    while (count < stream->record_count &&
           stream->records[count].record.position <= evidence->last_suspect) {
        count++;
    }
    while (found < count && !find_quoted_value(stream, found, evidence)) {
        found++;
    }
    found = count == 1 ? 0 : found;
    evidence->first_suspect = count > 0 ? stream->records->record.position : 0;
    if (found < count && !is_in_other_kinds(stream, found, evidence)) {
        evidence->likely_suspect = stream->records[found].record.position;
        evidence->record = sim_must_copy(sim_record_kind(&stream->records[found].record).text);
    } else {
        free(evidence->field);
        free(evidence->value);
        evidence->field = evidence->value = NULL;
    }
}
