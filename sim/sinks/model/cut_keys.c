/* Finds columns that keep only the low 32 bits of keys (table.h). In the usual sample, those bits
 * are a key's whole counter, which a correct exporter may store apart from its partition. Only the
 * sample with large counters tells the two apart. */
#include "sim/sinks/model/table.h"

#include "exporters/common/json_scan.h"
#include "sim/sinks/model/functions.h"

enum { FEWEST_KEYS = 4 }; /* different ones; so many numbers do not match by chance */

static const struct sim_trace *key_with_low_bits(const struct sim_sample *sample, text_view cell) {
    int64_t number = scan_int_or(cell, 0);
    for (size_t i = 0; number >= INT32_MIN && number <= UINT32_MAX && i < sample->trace_count;
         i++) {
        const struct sim_trace *trace = &sample->traces[i];
        if (trace->kind == SIM_TRACE_KEY && (uint32_t)trace->number == (uint32_t)number) {
            return trace;
        }
    }
    return NULL;
}

/* A row whose cell is such a part of a key, if most cells are; otherwise NULL. The others may be
 * parts of keys that no event of the sample has. */
static const struct sim_seen_row *example_of(struct sim_table_run run, const char *column) {
    const struct sim_seen_row *example = NULL;
    size_t matches = 0, others = 0;
    if (sim_count_values(run.table, column, FEWEST_KEYS) < FEWEST_KEYS) {
        return NULL;
    }
    SIM_FOR_ROWS(row, run.table) {
        text_view cell = sim_only_value(row->values, column);
        if (sim_is_unset(cell)) {
            continue;
        }
        bool is_match = key_with_low_bits(run.seen->sample, cell) != NULL;
        example = is_match ? row : example;
        matches += is_match;
        others += !is_match;
        if (others > matches + FEWEST_KEYS) {
            return NULL;
        }
    }
    return matches > others ? example : NULL;
}

bool sim_may_cut_keys(const struct sim_table *table) {
    const char *column;
    json_t *unused;
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        if (example_of(table->runs[0], column) != NULL) {
            return true;
        }
    }
    return false;
}

void sim_check_cut_keys(const struct sim_table *table, struct sim_table_run run,
                        struct sim_found *found) {
    const char *column;
    json_t *unused;
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        const struct sim_seen_row *row = example_of(run, column);
        if (row != NULL) {
            text_view cell = sim_only_value(row->values, column);
            const struct sim_trace *key = key_with_low_bits(run.seen->sample, cell);
            struct text evidence = {0};
            text_format(&evidence, "`%s` keeps only the low 32 bits of a key: it is %.*s for ",
                        column, TEXT_ARG(cell));
            sim_trace_describe(key, &evidence);
            sim_add_violation(found, "key", &evidence, key->number, column);
        }
    }
}
