/* The sample log, from which the model of a sink is learned (docs/reference/sink-checks.md).
 *
 * It repeats a few process instances that the engine has written. Repetitions differ only in their
 * partition, keys, positions, times and free texts, so an exporter should store the same for each.
 * Each key, position and free text has a unique number, by which it is found in the sink. */
#ifndef SIM_MODEL_SAMPLE_H
#define SIM_MODEL_SAMPLE_H

#include "sim/sinks/model/values.h"
#include "waggle/record.h"

#define SIM_NO_INSTANCE UINT32_MAX
enum { SIM_SAMPLE_STEPS = 37 };

struct sim_sample_record {
    struct wg_record record;
    wg_partition_id partition;
    uint32_t instance; /* SIM_NO_INSTANCE in deployments and in the last step */
    uint32_t original; /* the index of the engine's record that it repeats */
    json_t *fields;    /* see values.h */
};

/* The sink is read after each step. An instance has two, so that it is also seen while it is open.
 * The last step consists of commands and their rejections. */
struct sim_sample_step {
    size_t first, end; /* of the records */
    uint32_t instance;
    uint32_t group; /* steps of one group repeat the same records */
    bool is_first;  /* of its group in its partition */
    wg_partition_id partition;
};

enum sim_trace_kind { SIM_TRACE_POSITION, SIM_TRACE_KEY, SIM_TRACE_TEXT };

struct sim_trace {
    int64_t number;
    enum sim_trace_kind kind;
    const struct sim_sample_record *record; /* the first that has it; an event if there is one */
    json_t *own; /* the set of the values in that record, or in the events with that key */
};

struct sim_sample {
    struct sim_sample_record *records;
    size_t count, capacity;
    struct sim_sample_step steps[SIM_SAMPLE_STEPS];
    struct sim_trace *traces; /* sorted by number */
    size_t trace_count, trace_capacity;
    int64_t clock_ms; /* the exporter's, at the start */
    bool is_of_today; /* its times are close to the real one */
};

enum sim_sample_date { SIM_SAMPLE_TURN_OF_YEAR, SIM_SAMPLE_DISTANT, SIM_SAMPLE_TODAY };

struct sim_sample_options {
    const struct wg_record *const *originals; /* the log of the scenario's `sample` */
    size_t count;
    wg_partition_id other_partition; /* gets some of the instances; may be 1 */
    bool is_unusual;                 /* quotes, non-ASCII letters and large numbers */
    const char *process_id; /* replaces those of the originals; may be NULL */
    int64_t present_ms;     /* of the scenario's cluster */
    enum sim_sample_date date; /* only an unusual sample has the turn of a year */
    bool has_large_counters;   /* in its keys: they need more than 32 bits */
};

/* That of SIM_SAMPLE_DISTANT: a future Wednesday in the middle of April, at 10:20:20 UTC. */
int64_t sim_ordinary_date_ms(int64_t present_ms);
void sim_sample_make(struct sim_sample *ret_sample, const struct sim_sample_options *options);
void sim_sample_done(struct sim_sample *sample);

/* --- traces.c --- */

#define SIM_FIRST_TEXT_NUMBER INT64_C(900000000)
#define SIM_TEXTS_APART 1000 /* between repetitions */
/* Above that of most earlier exports. Positions soon gain a digit, and then sort wrongly as text.
 */
#define SIM_FIRST_POSITION INT64_C(999999700)

void sim_traces_collect(struct sim_sample *sample);
/* NULL if the sample has no such number. */
const struct sim_trace *sim_trace_find(const struct sim_sample *sample, int64_t number);
/* Takes the text up to the next one off `rest`; NULL at its end. */
const struct sim_trace *sim_trace_next(const struct sim_sample *sample, text_view *rest);
/* Appends a phrase such as "JOB 2251799813685255 (CREATED at position 17)". */
void sim_trace_describe(const struct sim_trace *trace, struct text *out);

#endif
