/* See log.h. Most records are never parsed, because no row stands for them. */
#include "sim/sinks/model/log.h"

#include "exporters/common/json_scan.h"
#include "sim/os/host_env.h"
#include "waggle/codec/record_json.h"

#include <stdio.h>
#include <stdlib.h>

enum { NUMBER_BYTES = 24 };

json_t *sim_record_fields(const struct wg_record *record, wg_partition_id partition) {
    struct wg_env env = cli_host_env();
    struct wg_text json = {.env = &env};
    json_t *fields = sim_must(json_object());
    if (wg_record_json(record, partition, &json) == WG_OK) {
        sim_leaves_visit("", (text_view){json.ptr, json.len}, sim_values_add, fields);
    }
    wg_text_free(&json);
    return fields;
}

void sim_log_add(struct sim_log *log, const struct wg_record *record, wg_partition_id partition,
                 json_t *fields) {
    struct sim_log_record next = {record, partition, json_incref(fields), NULL};
    log->records = sim_must_grow(log->records, &log->capacity, log->count + 1, sizeof next);
    log->records[log->count++] = next;
}

void sim_log_done(struct sim_log *log) {
    for (size_t i = 0; i < log->count; i++) {
        json_decref(log->records[i].fields);
        free(log->records[i].packed);
    }
    sim_value_packer_done(&log->packer);
    json_decref(log->indexes);
    free(log->records);
    *log = (struct sim_log){0};
}

text_view sim_log_value(struct sim_log *log, size_t index, const char *field) {
    struct sim_log_record *each = &log->records[index];
    if (each->fields != NULL) {
        return sim_only_value(each->fields, field);
    }
    if (each->packed == NULL) {
        struct wg_env env = cli_host_env();
        struct wg_text json = {.env = &env};
        bool is_valid = wg_record_json(each->record, each->partition, &json) == WG_OK;
        each->packed =
            sim_pack_values(&log->packer, is_valid ? (text_view){json.ptr, json.len} : TEXT_NONE);
        wg_text_free(&json);
    }
    return sim_packed_value(&log->packer, each->packed, field);
}

const char *sim_log_type(const struct sim_log *log, size_t index) {
    const char *name = wg_value_type_name(log->records[index].record->value_type);
    return name != NULL ? name : "?";
}

const char *sim_log_intent(const struct sim_log *log, size_t index) {
    const struct wg_record *record = log->records[index].record;
    const char *name = wg_intent_name(record->value_type, record->intent);
    return name != NULL ? name : "?";
}

wg_key sim_log_instance(struct sim_log *log, size_t index) {
    wg_key key = scan_int_or(sim_log_value(log, index, "value.processInstanceKey"), 0);
    return key > 0 ? key : log->records[index].record->key;
}

void sim_describe_event(const struct wg_record *event, wg_partition_id partition,
                        struct text *out) {
    struct sim_log one = {.records = &(struct sim_log_record){.record = event}};
    text_format(out, "%s %lld (%s at position %lld of partition %u)", sim_log_type(&one, 0),
                (long long)event->key, sim_log_intent(&one, 0), (long long)event->position,
                (unsigned)partition);
}

/* --- subjects --------------------------------------------------------------------------------- */

static const char *spell(int64_t number, char name[static NUMBER_BYTES]) {
    snprintf(name, NUMBER_BYTES, "%lld", (long long)number);
    return name;
}

static json_t *add_subject(json_t *index, int64_t number) {
    char name[NUMBER_BYTES];
    json_t *subject = sim_must(json_array());
    if (!sim_set_has(index, spell(number, name))) {
        json_object_set_new_nocheck(index, name, json_array());
    }
    json_array_append_new(json_object_get(index, name), subject);
    return subject;
}

static void fill_index(struct sim_log *log, const char *type, const char *link, json_t *index) {
    bool by_position = strcmp(link, "position") == 0, by_key = strcmp(link, "key") == 0;
    json_t *entities = sim_must(json_object());
    char key[NUMBER_BYTES];
    for (size_t i = 0; i < log->count; i++) {
        const struct wg_record *record = log->records[i].record;
        if (strcmp(sim_log_type(log, i), type) != 0 ||
            !(by_position || (record->record_type == WG_EVENT && record->key > 0))) {
            continue;
        }
        json_t *subject = by_position ? add_subject(index, record->position)
                                      : json_object_get(entities, spell(record->key, key));
        if (subject == NULL) {
            subject = add_subject(index, by_key ? record->key
                                                : scan_int_or(sim_log_value(log, i, link), -1));
            json_object_set_nocheck(entities, key, subject);
        }
        json_array_append_new(subject, json_integer((json_int_t)i));
    }
    json_decref(entities);
}

json_t *sim_log_subjects(struct sim_log *log, const char *type, const char *link) {
    log->indexes = log->indexes != NULL ? log->indexes : sim_must(json_object());
    json_t *of_type = sim_member(log->indexes, type);
    if (!sim_set_has(of_type, link)) {
        fill_index(log, type, link, sim_member(of_type, link));
    }
    return json_object_get(of_type, link);
}

json_t *sim_log_linked(struct sim_log *log, const char *type, const char *link, int64_t number) {
    char name[NUMBER_BYTES];
    return json_object_get(sim_log_subjects(log, type, link), spell(number, name));
}

wg_key sim_log_root(struct sim_log *log, size_t index) {
    int64_t key = scan_int_or(sim_log_value(log, index, "value.processInstanceKey"), 0);
    for (int64_t parent = key; parent > 0 && parent <= key;) { /* a caller is older */
        const json_t *events =
            json_array_get(sim_log_linked(log, "PROCESS_INSTANCE", "key", parent), 0);
        key = parent;
        parent = events == NULL ? 0
                                : scan_int_or(sim_log_value(log, sim_subject_event(events, 0),
                                                            "value.parentProcessInstanceKey"),
                                              0);
        parent = parent == key ? 0 : parent;
    }
    return key;
}

size_t sim_subject_count(const json_t *subject, size_t end) {
    size_t count = json_array_size(subject);
    while (count > 0 && sim_subject_event(subject, count - 1) >= end) {
        count--;
    }
    return count;
}

/* A job whose error is not caught lives on, as does a subscription that has been correlated. */
bool sim_ends_entity(const struct wg_record *event) {
    static const struct {
        uint8_t value_type;
        const char *intent;
    } endings[] = {{WG_VT_PROCESS_INSTANCE, "ELEMENT_COMPLETED"},
                   {WG_VT_PROCESS_INSTANCE, "ELEMENT_TERMINATED"},
                   {WG_VT_JOB, "COMPLETED"},
                   {WG_VT_JOB, "CANCELED"},
                   {WG_VT_USER_TASK, "COMPLETED"},
                   {WG_VT_USER_TASK, "CANCELED"},
                   {WG_VT_TIMER, "TRIGGERED"},
                   {WG_VT_TIMER, "CANCELED"},
                   {WG_VT_INCIDENT, "RESOLVED"}};
    const char *intent = wg_intent_name(event->value_type, event->intent);
    bool ends = false;
    for (size_t i = 0; intent != NULL && i < sizeof endings / sizeof endings[0]; i++) {
        ends |=
            endings[i].value_type == event->value_type && strcmp(endings[i].intent, intent) == 0;
    }
    return ends;
}
