/* The records from which rows are predicted: those of the sample log, or those of a run. */
#ifndef SIM_MODEL_LOG_H
#define SIM_MODEL_LOG_H

#include "sim/sinks/model/packed_values.h"
#include "sim/sinks/model/values.h"
#include "waggle/record.h"

struct sim_log_record {
    const struct wg_record *record;
    wg_partition_id partition;
    json_t *fields;   /* see values.h; only the sample log has them */
    uint32_t *packed; /* their substitute; NULL until it is needed */
};

/* All-zero is empty. The records of each partition are in order. */
struct sim_log {
    struct sim_log_record *records;
    size_t count, capacity;
    json_t *indexes; /* the results of sim_log_subjects */
    struct sim_value_packer packer;
};

json_t *sim_record_fields(const struct wg_record *record, wg_partition_id partition);

/* The record must outlive the log. `fields` may be NULL. */
void sim_log_add(struct sim_log *log, const struct wg_record *record, wg_partition_id partition,
                 json_t *fields);
void sim_log_done(struct sim_log *log);
/* `ptr` is NULL unless the field has exactly one value, which lasts as long as the log. */
text_view sim_log_value(struct sim_log *log, size_t index, const char *field);
/* "?" for a value type or an intent of a later version. */
const char *sim_log_type(const struct sim_log *log, size_t index);
const char *sim_log_intent(const struct sim_log *log, size_t index);
/* The key of the record's process instance, or else its own key. */
wg_key sim_log_instance(struct sim_log *log, size_t index);
/* The key of the outermost instance; not positive if the record belongs to none. */
wg_key sim_log_root(struct sim_log *log, size_t index);
/* Appends a phrase such as "JOB 2251799813685255 (CREATED at position 17 of partition 1)". */
void sim_describe_event(const struct wg_record *event, wg_partition_id partition, struct text *out);

/* A subject is what a row may stand for, as an array of indexes into the log: one record if `link`
 * is `position`, and otherwise all events with one key. Returns, for each value of the field
 * `link`, an array of the subjects of that value type. */
json_t *sim_log_subjects(struct sim_log *log, const char *type, const char *link);
/* One of these arrays, or NULL. */
json_t *sim_log_linked(struct sim_log *log, const char *type, const char *link, int64_t number);

static inline size_t sim_subject_event(const json_t *subject, size_t nth) {
    return (size_t)json_integer_value(json_array_get(subject, nth));
}
static inline size_t sim_last(const json_t *subject) {
    return sim_subject_event(subject, json_array_size(subject) - 1);
}
/* How many of its records have an index below `end`. */
size_t sim_subject_count(const json_t *subject, size_t end);

/* Whether no event of the entity can follow this one. */
bool sim_ends_entity(const struct wg_record *event);

#endif
