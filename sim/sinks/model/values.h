/* Rows and records in the form in which the model compares them: an object with an array of strings
 * for each column. A null adds no string. Dates are epoch milliseconds. */
#ifndef SIM_MODEL_VALUES_H
#define SIM_MODEL_VALUES_H

#include "sim/sinks/model/leaves.h"

#include <jansson.h>

/* A sim_leaf_visitor that adds to such an object. */
void sim_values_add(void *values, const struct sim_leaf *leaf);

/* If not 0, it replaces the real time below, for rows that were recorded at that time. */
extern int64_t sim_replayed_time_ms;
/* Whether it is a date or a time in milliseconds, within a day or so of the real one. */
bool sim_is_real_time(text_view value);
/* For logs of today, which those days cannot be told from: whether it is a time within minutes of
 * the real one. */
bool sim_is_now(text_view value);
/* Whether it is the real hour or day in UTC, and that began after `since_ms`. */
bool sim_is_new_period(text_view value, int64_t since_ms);
/* A date without a time of day is not. */
bool sim_is_between(text_view value, int64_t first_ms, int64_t last_ms);
/* Whether it is a record's key, or a time of a log that starts at `start_ms`. */
bool sim_is_from_log(text_view value, int64_t start_ms);

static inline text_view sim_view(const json_t *string) {
    return (text_view){json_string_value(string), json_string_length(string)};
}

/* `ptr` is NULL unless the column has exactly one value, which then ends with a NUL. */
static inline text_view sim_only_value(const json_t *values, const char *column) {
    const json_t *all = json_object_get(values, column);
    return json_array_size(all) == 1 ? sim_view(json_array_get(all, 0)) : TEXT_NONE;
}
/* A new string with the text in that form. */
json_t *sim_normal_value(text_view text);
json_t *sim_leaf_normal_form(const struct sim_leaf *leaf);
/* If true, that function would only copy the value. */
bool sim_leaf_is_normal(const struct sim_leaf *leaf);

/* The member with that name, which is first added as an empty object if it is missing. */
json_t *sim_member(json_t *object, const char *name);
/* The object there, which is first created if it is NULL. */
json_t *sim_table_at(json_t **place);
/* For objects that serve as sets. */
void sim_set_add(json_t *set, const char *name);
static inline bool sim_set_has(const json_t *set, const char *name) {
    return json_object_get(set, name) != NULL;
}

#endif
