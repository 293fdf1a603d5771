/* The unique numbers of the sample log, and the records that they lead back to (sample.h). */
#include "sim/sinks/model/sample.h"

static size_t index_of(const struct sim_sample *sample, int64_t number) {
    size_t low = 0;
    for (size_t high = sample->trace_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (sample->traces[middle].number < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

const struct sim_trace *sim_trace_find(const struct sim_sample *sample, int64_t number) {
    size_t at = index_of(sample, number);
    return at < sample->trace_count && sample->traces[at].number == number ? &sample->traces[at]
                                                                           : NULL;
}

const struct sim_trace *sim_trace_next(const struct sim_sample *sample, text_view *rest) {
    const struct sim_trace *trace = NULL;
    for (text_view digits; trace == NULL && (digits = sim_next_digits(rest)).len > 0;) {
        trace = sim_trace_find(sample, sim_nth_number(digits, 0));
    }
    return trace;
}

static const struct sim_trace *add(struct sim_sample *sample, int64_t number,
                                   enum sim_trace_kind kind,
                                   const struct sim_sample_record *record) {
    size_t at = index_of(sample, number);
    if (sim_trace_find(sample, number) == NULL) {
        struct sim_trace trace = {number, kind, record, json_object()};
        sample->traces = sim_must_grow(sample->traces, &sample->trace_capacity,
                                       sample->trace_count + 1, sizeof trace);
        memmove(sample->traces + at + 1, sample->traces + at,
                (sample->trace_count++ - at) * sizeof trace);
        sample->traces[at] = trace;
    }
    return &sample->traces[at];
}

static void index_fields(json_t *index, json_t *fields) {
    const char *field;
    json_t *values;
    json_object_foreach(fields, field, values) {
        for (size_t i = 0; i < json_array_size(values); i++) {
            const char *value = json_string_value(json_array_get(values, i));
            sim_set_add(index, value);
        }
    }
}

static void follow_fields(struct sim_sample *sample, const struct sim_sample_record *event) {
    const char *field;
    json_t *values;
    json_object_foreach(event->fields, field, values) {
        int64_t number = sim_nth_number(sim_view(json_array_get(values, 0)), 0);
        if (number >= SIM_FIRST_TEXT_NUMBER && number < SIM_FIRST_POSITION) {
            add(sample, number, SIM_TRACE_TEXT, event);
        }
    }
}

void sim_traces_collect(struct sim_sample *sample) {
    const struct sim_sample_record *end = sample->records + sample->count;
    for (const struct sim_sample_record *each = sample->records; each < end; each++) {
        const struct wg_record *record = &each->record;
        index_fields(add(sample, record->position, SIM_TRACE_POSITION, each)->own, each->fields);
        if (record->record_type == WG_EVENT && record->key > 0) {
            index_fields(add(sample, record->key, SIM_TRACE_KEY, each)->own, each->fields);
        }
    }
    for (const struct sim_sample_record *each = sample->records; each < end; each++) {
        if (each->record.record_type == WG_EVENT) {
            follow_fields(sample, each);
        }
    }
}

void sim_trace_describe(const struct sim_trace *trace, struct text *out) {
    const struct wg_record *record = &trace->record->record;
    const char *type = wg_value_type_name(record->value_type);
    const char *intent = wg_intent_name(record->value_type, record->intent);
    if (trace->kind == SIM_TRACE_KEY) {
        text_format(out, "%s %lld (%s at position %lld)", type, (long long)record->key, intent,
                    (long long)record->position);
        return;
    }
    if (trace->kind == SIM_TRACE_TEXT) {
        text_format(out, "the value with %lld of ", (long long)trace->number);
    }
    text_format(out, "%s %s at position %lld", type, intent, (long long)record->position);
}
