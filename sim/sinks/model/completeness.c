/* Each repetition of an instance must leave the same facts in a table (table.h).
 *
 * A fact is a row for one of the instance's records or entities, a word in such a row, or one of
 * its keys, positions or texts anywhere. The table is looked at directly after the instance's step.
 * So filters, deleted entities and capped tables need no exception: they treat all alike. */
#include "sim/sinks/model/table.h"

#include "sim/sinks/model/protobuf.h"

#include <stdlib.h>

enum { ROW_WIDTH = 90, WORD_WIDTH = 40 };
enum fact_kind { HAS_ROW, HAS_CELL, HAS_TRACE };

struct fact {
    enum fact_kind kind;
    const struct sim_trace *trace;
    const struct sim_seen_row *row;
    const char *column, *word; /* HAS_CELL; `word` is NULL for any value */
    uint32_t group;
    uint64_t steps; /* at which it holds; the members above are those of the last */
};

struct census {
    const struct sim_table *table;
    struct sim_table_run run;
    struct fact *facts;
    size_t count, capacity;
    json_t *indexes; /* by a name that is the same in all repetitions */
    struct text name;
};

static bool corresponds(const struct sim_trace *one, const struct sim_trace *other) {
    return one->kind == other->kind && one->record->original == other->record->original &&
           (one->kind != SIM_TRACE_TEXT || (one->number - other->number) % SIM_TEXTS_APART == 0);
}

static const char *name_of(struct census *census, const struct fact *fact, uint32_t number) {
    const struct sim_trace *trace = fact->trace;
    census->name.len = 0;
    text_format(&census->name, "%u %d %d %u %d %s=%s", number, fact->kind, trace->kind,
                trace->record->original,
                trace->kind == SIM_TRACE_TEXT ? (int)(trace->number % SIM_TEXTS_APART) : 0,
                fact->column != NULL ? fact->column : "", fact->word != NULL ? fact->word : "*");
    return text_terminate(&census->name);
}

static void add(struct census *census, struct fact fact) {
    uint32_t instance = fact.trace->record->instance;
    for (uint32_t half = 0; instance != SIM_NO_INSTANCE && half < 2; half++) {
        uint32_t step = 2 * instance + half;
        fact.steps = fact.row->steps & census->run.seen->settled & SIM_STEP(step);
        fact.group = census->run.seen->sample->steps[step].group;
        if (fact.steps == 0) {
            continue;
        }
        const char *name = name_of(census, &fact, fact.group);
        if (!sim_set_has(census->indexes, name)) {
            json_object_set_new_nocheck(census->indexes, name,
                                        json_integer((json_int_t)census->count));
            census->facts =
                sim_must_grow(census->facts, &census->capacity, census->count + 1, sizeof fact);
            census->facts[census->count++] = fact;
        }
        json_int_t index = json_integer_value(json_object_get(census->indexes, name));
        fact.steps |= census->facts[index].steps;
        census->facts[index] = fact;
    }
}

/* Other numbers may depend on the key, as does that of a shard. */
static bool is_same_in_repetitions(const struct sim_table *table, const char *column,
                                   text_view value) {
    const json_t *fields = json_object_get(table->copies, column);
    return sim_has_digit(value)
               ? fields != NULL && value.len < 3 && !sim_set_has(fields, "partitionId")
               : sim_is_plain_text(value);
}

static void add_value(struct census *census, const struct sim_seen_row *row,
                      const struct sim_trace *identity, const char *column, text_view value) {
    if (identity != NULL && census->table->kind == SIM_TABLE_ENTITIES) {
        struct fact fact = {.kind = HAS_CELL, .trace = identity, .row = row, .column = column};
        add(census, fact);
        if (is_same_in_repetitions(census->table, column, value)) {
            fact.word = value.ptr;
            add(census, fact);
        }
    }
    const struct sim_sample *sample = census->run.seen->sample;
    for (const struct sim_trace *trace; (trace = sim_trace_next(sample, &value)) != NULL;) {
        add(census, (struct fact){.kind = HAS_TRACE, .trace = trace, .row = row});
    }
}

static void add_row(struct census *census, const struct sim_seen_row *row) {
    const struct sim_trace *identity = sim_row_identity(census->run, row, census->table->identity);
    const char *column;
    json_t *values;
    if (identity != NULL && !census->table->has_batches) {
        add(census, (struct fact){.kind = HAS_ROW, .trace = identity, .row = row});
    }
    json_object_foreach(row->values, column, values) {
        size_t count = sim_set_has(census->table->generated, column) ? 0 : json_array_size(values);
        for (size_t i = 0; i < count; i++) {
            add_value(census, row, identity, column, sim_view(json_array_get(values, i)));
        }
    }
}

/* --- violations ------------------------------------------------------------------------------- */

static const struct sim_trace *counterpart(const struct sim_sample *sample,
                                           const struct sim_trace *trace, uint32_t instance) {
    for (size_t i = 0; i < sample->trace_count; i++) {
        const struct sim_trace *each = &sample->traces[i];
        if (each->record->instance == instance && corresponds(each, trace)) {
            return each;
        }
    }
    return trace;
}

static void report(struct census *census, const struct fact *fact, uint32_t step, int repetitions,
                   struct sim_found *found) {
    const struct sim_sample *sample = census->run.seen->sample;
    struct text evidence = {0};
    text_format(&evidence, "after position %lld, it ",
                (long long)sample->records[sample->steps[step].end - 1].record.position);
    if (fact->kind == HAS_CELL) {
        text_format(&evidence, "lacks `%s%s", fact->column, fact->word != NULL ? "=" : "");
        sim_put_printable(&evidence, text_of(fact->word != NULL ? fact->word : ""), WORD_WIDTH);
        text_add(&evidence, "` for ");
    } else {
        text_add(&evidence, fact->kind == HAS_ROW ? "has no row for " : "lacks ");
    }
    const struct sim_trace *own = counterpart(sample, fact->trace, sample->steps[step].instance);
    sim_trace_describe(own, &evidence);
    text_format(&evidence, ", unlike %d of %d equal instances, such as ",
                __builtin_popcountll(fact->steps), repetitions);
    sim_seen_describe(fact->row, ROW_WIDTH, &evidence);
    sim_add_violation(found, name_of(census, fact, step), &evidence, own->record->record.key,
                      fact->column);
}

static void report_leftover(struct census *census, const struct fact *fact, int repetitions,
                            struct sim_found *found) {
    struct text evidence = {0};
    text_format(&evidence, "unlike %d of %d equal instances, it still has the row ",
                repetitions - __builtin_popcountll(fact->steps), repetitions);
    sim_seen_describe(fact->row, ROW_WIDTH, &evidence);
    text_add(&evidence, " of ");
    sim_trace_describe(fact->trace, &evidence);
    uint32_t step = (uint32_t)__builtin_ctzll(fact->steps);
    sim_add_violation(found, name_of(census, fact, step), &evidence,
                      fact->trace->record->record.key, NULL);
}

/* As is a list of the ten slowest instances, after ten equal ones. */
static bool is_full(const struct census *census, const struct fact *fact, uint32_t step) {
    size_t rows = sim_seen_count(census->run.table, SIM_STEP(step));
    return fact->steps < SIM_STEP(step) && rows > 0 && census->table->removes_rows &&
           census->table->kind != SIM_TABLE_RECORDS &&
           rows == sim_seen_count(census->run.table, SIM_LAST_STEP);
}

/* The first repetition may have more, such as a minimum, and less, such as a predecessor. */
static void check_fact(struct census *census, const struct fact *fact, bool is_of_majority,
                       struct sim_found *found) {
    const struct sim_sample_step *steps = census->run.seen->sample->steps;
    uint64_t all = 0, first = 0;
    for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
        all |= steps[i].group == fact->group ? SIM_STEP(i) & census->run.seen->settled : 0;
        first |= steps[i].is_first ? SIM_STEP(i) : 0;
    }
    int repetitions = __builtin_popcountll(all);
    if ((fact->steps & ~first) == 0 ||
        is_of_majority != (2 * __builtin_popcountll(fact->steps) > repetitions)) {
        return;
    }
    uint64_t lacking = all & ~fact->steps & ~(fact->kind == HAS_ROW ? 0 : first);
    for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
        if ((lacking & SIM_STEP(i)) == 0 || is_full(census, fact, i)) {
            continue;
        }
        if (!is_of_majority && fact->kind == HAS_ROW && census->table->removes_rows &&
            fact->group % 2 == 1) {
            report_leftover(census, fact, repetitions, found);
        } else {
            report(census, fact, i, repetitions, found);
        }
    }
}

static void check_facts(struct census *census, enum fact_kind kind, bool is_of_majority,
                        struct sim_found *found) {
    for (size_t i = 0; i < census->count; i++) {
        const struct fact *fact = &census->facts[i];
        bool is_copy = fact->word == NULL && sim_set_has(census->table->copies, fact->column);
        if (fact->kind == kind && (is_of_majority || kind == HAS_ROW || is_copy)) {
            check_fact(census, fact, is_of_majority, found);
        }
    }
}

/* The clearest evidence comes first. */
void sim_check_completeness(const struct sim_table *table, struct sim_table_run run,
                            struct sim_found *found) {
    struct census census = {.table = table, .run = run, .indexes = sim_must(json_object())};
    SIM_FOR_ROWS(row, run.table) {
        add_row(&census, row);
    }
    if (table->kind != SIM_TABLE_POSITIONS) {
        check_facts(&census, HAS_ROW, true, found);
        check_facts(&census, HAS_ROW, false, found);
        check_facts(&census, HAS_CELL, true, found);
        check_facts(&census, HAS_CELL, false, found);
        check_facts(&census, HAS_TRACE, true, found);
    }
    free(census.facts);
    json_decref(census.indexes);
    text_free(&census.name);
}

/* The index of the record that a row stands for. It is the same in both samples. */
static size_t record_of(const struct sim_table *table, struct sim_table_run run,
                        const struct sim_seen_row *row, size_t index) {
    const struct sim_trace *trace = sim_row_trace(run, row, table->identity, index);
    return trace == NULL ? SIZE_MAX : (size_t)(trace->record - run.seen->sample->records);
}

static void mark_records(const struct sim_table *table, struct sim_table_run run, uint8_t bit,
                         uint8_t *marks) {
    SIM_FOR_ROWS(row, run.table) {
        size_t record;
        for (size_t i = 0; (record = record_of(table, run, row, i)) != SIZE_MAX; i++) {
            marks[record] |= bit;
        }
    }
}

/* Within a longer text, the escapes of unusual characters add numbers in front of the row's own. */
static void mark_mentioned(const struct sim_table *table, struct sim_table_run run, uint8_t bit,
                           uint8_t *marks) {
    const struct sim_sample *sample = run.seen->sample;
    enum sim_trace_kind kind =
        table->kind == SIM_TABLE_RECORDS ? SIM_TRACE_POSITION : SIM_TRACE_KEY;
    SIM_FOR_ROWS(row, run.table) {
        text_view rest = sim_only_value(row->values, table->identity.column);
        const struct sim_trace *trace = sim_row_identity(run, row, table->identity);
        bool has_moved = table->identity.index > 0 && (trace == NULL || trace->kind != kind);
        while (has_moved && (trace = sim_trace_next(sample, &rest)) != NULL) {
            marks[trace->record - sample->records] |= trace->kind == kind ? bit : 0;
        }
    }
}

void sim_check_same_rows(const struct sim_table *table, struct sim_table_run run,
                         struct sim_found *found) {
    enum { FIRST = 1, SECOND = 2, UNUSUAL = 4 };
    const struct sim_sample *sample = run.seen->sample;
    uint8_t *marks = sim_must_zeros(sample->count);
    mark_records(table, table->runs[0], FIRST, marks);
    mark_records(table, table->runs[1], SECOND, marks);
    mark_records(table, run, UNUSUAL, marks);
    mark_mentioned(table, run, UNUSUAL, marks);
    for (size_t i = 0; i < sample->count && run.seen->settled == table->runs[0].seen->settled;
         i++) {
        const struct wg_record *record = &sample->records[i].record;
        if (marks[i] == (FIRST | SECOND) &&
            !sim_is_diverted(table->runs[0].seen, run.seen, sample->records[i].instance)) {
            struct text evidence = {0};
            int64_t number = table->kind == SIM_TABLE_RECORDS ? record->position : record->key;
            text_add(&evidence, "it has no row for ");
            sim_trace_describe(sim_trace_find(sample, number), &evidence);
            text_add(&evidence,
                     ", but has one if numbers are smaller, texts are ASCII without quotes, "
                     "and the date is not at the turn of a year");
            sim_add_violation(found, "", &evidence, record->key, NULL);
        }
    }
    free(marks);
}
