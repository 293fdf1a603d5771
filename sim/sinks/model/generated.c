/* A column is generated if most rows have another value there in the second run, or if it holds
 * the real time or the numbers of a sequence (table.h). */
#include "sim/sinks/model/table.h"

#include "exporters/common/json_scan.h"
#include "sim/sinks/model/protobuf.h"
#include "waggle/base/hash.h"

#include <inttypes.h>
#include <stdio.h>

enum { NAME_BYTES = 24, ALL_ROWS = 2, SAMPLE_PARTITIONS = 2 };

/* Rows correspond by their key or position, or else by their words. Those without either change
 * with the order of the steps, so they count only at the end; otherwise the result is 0. */
static uint64_t row_name(const struct sim_table *table, struct sim_table_run run,
                         const struct sim_seen_row *row) {
    const struct sim_trace *trace = sim_row_trace(run, row, table->key, 0);
    trace = trace != NULL ? trace : sim_row_trace(run, row, table->position, 0);
    if (trace != NULL || (row->steps & SIM_LAST_STEP) == 0) {
        return trace != NULL ? (uint64_t)trace->number : 0;
    }
    uint64_t hash = 0;
    const char *column;
    json_t *values;
    json_object_foreach(row->values, column, values) {
        text_view value = sim_view(json_array_get(values, 0));
        bool is_word = !sim_has_digit(value) && sim_is_plain_text(value);
        hash += is_word && value.len > 0 ? wg_hash_bytes(value.ptr, value.len, 0) : 0;
    }
    return hash | 1;
}

static const char *spell(uint64_t number, char name[static NAME_BYTES]) {
    snprintf(name, NAME_BYTES, "%" PRIx64, number);
    return name;
}

/* For each column and row, the set of the hashes of its values. Words are never generated. The
 * items of a batch may move to another row. */
static json_t *collect(const struct sim_table *table, struct sim_table_run run) {
    json_t *columns = sim_must(json_object()), *values;
    const char *column;
    char name[NAME_BYTES];
    SIM_FOR_ROWS(row, run.table) {
        uint64_t own = row_name(table, run, row);
        json_object_foreach(row->values, column, values) {
            uint64_t identity = json_array_size(values) > 1 ? ALL_ROWS : own;
            for (size_t i = 0; own != 0 && i < json_array_size(values); i++) {
                text_view value = sim_view(json_array_get(values, i));
                if (sim_has_digit(value) || !sim_is_plain_text(value)) {
                    json_t *set = sim_member(sim_member(columns, column), spell(identity, name));
                    sim_set_add(set, spell(wg_hash_bytes(value.ptr, value.len, 0), name));
                }
            }
        }
    }
    return columns;
}

static bool mostly_differs(json_t *first, const json_t *second) {
    size_t same = 0, different = 0;
    const char *row, *hash;
    json_t *values, *unused;
    json_object_foreach(first, row, values) {
        const json_t *others = json_object_get(second, row);
        json_object_foreach(values, hash, unused) {
            same += sim_set_has(others, hash);
            different += others != NULL && !sim_set_has(others, hash);
        }
    }
    return different > same;
}

/* Any number that is no key, position or text of the sample is below those. */
static bool is_small_number(text_view value) {
    int64_t number = scan_int_or(value, -1);
    return number >= 0 && number < SIM_FIRST_TEXT_NUMBER;
}

static bool has_only(const struct sim_seen_table *table, const char *column,
                     bool (*is_such)(text_view value)) {
    size_t count = 0;
    SIM_FOR_ROWS(row, table) {
        const json_t *values = json_object_get(row->values, column);
        for (size_t i = 0; i < json_array_size(values); i++, count++) {
            if (!is_such(sim_view(json_array_get(values, i)))) {
                return false;
            }
        }
    }
    return count > 0;
}

static bool may_name_row(text_view value) {
    return value.len > 0 && (sim_is_key(value) || !sim_has_digit(value));
}

/* The exporter updates a row for each partition, and has no other key or word to find it by. */
static bool is_given_row_number(const struct sim_seen_table *table, const char *column) {
    size_t last_rows = sim_seen_count(table, SIM_LAST_STEP);
    bool is_given = text_is(sim_view(json_object_get(table->defaults, column)), SIM_A_ROW_NUMBER) &&
                    json_object_size(table->keys) == 1 && last_rows > 0 && table->count > last_rows;
    const char *name;
    json_t *values;
    SIM_FOR_ROWS(row, table) {
        is_given &= scan_int_or(sim_only_value(row->values, column), 0) <= SAMPLE_PARTITIONS;
        json_object_foreach(row->values, name, values) {
            is_given &= !may_name_row(sim_view(json_array_get(values, 0)));
        }
    }
    return is_given;
}

/* Both runs may get the same numbers from a sequence, although rollbacks skip some. */
static bool is_chosen_by_server(struct sim_table_run run, const char *column) {
    const struct sim_seen_table *table = run.table;
    return sim_set_has(table->declared, column) ||
           has_only(table, column, run.seen->sample->is_of_today ? sim_is_now : sim_is_real_time) ||
           (sim_set_has(table->defaults, column) && has_only(table, column, is_small_number) &&
            !is_given_row_number(table, column));
}

/* What is written once with its time, as by a migration tool, may also say how long it took. */
static void add_measurements(struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    const char *column;
    json_t *unused;
    bool has_time = false;
    json_object_foreach(seen->columns, column, unused) {
        has_time |= has_only(seen, column, sim_is_real_time);
    }
    if (!has_time || !sim_observation_is_set_up(table->runs[0].seen, seen->name)) {
        return;
    }
    json_object_foreach(seen->columns, column, unused) {
        if (!sim_set_has(seen->keys, column) && has_only(seen, column, is_small_number)) {
            json_object_set_new(table->generated, column, json_string("a part of the set-up"));
        }
    }
}

/* Random bytes can look like a message, whose fields then seem to be columns. */
static void drop_parts(const struct sim_seen_table *seen, const char *whole) {
    const char *column;
    json_t *unused;
    void *next;
    json_object_foreach_safe(seen->columns, next, column, unused) {
        if (strncmp(column, whole, strlen(whole)) == 0 && column[strlen(whole)] == '.') {
            json_object_del(seen->keys, column);
            json_object_del(seen->columns, column);
        }
    }
}

void sim_find_generated(struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    json_t *first = collect(table, table->runs[0]), *second = collect(table, table->runs[1]),
           *unused;
    const char *column;
    table->generated = sim_must(json_object());
    add_measurements(table);
    json_object_foreach(seen->columns, column, unused) {
        const char *reason = json_string_value(json_object_get(seen->defaults, column));
        if (sim_foreign_key(column).len > 0 && has_only(seen, column, sim_is_key)) {
            continue; /* another parent in the second run is a bug */
        }
        if (is_chosen_by_server(table->runs[0], column) ||
            (!sim_set_has(table->counters, column) &&
             mostly_differs(json_object_get(first, column), json_object_get(second, column)))) {
            json_object_set_new(table->generated, column,
                                json_string(reason != NULL ? reason : ""));
        }
    }
    json_object_foreach(table->generated, column, unused) {
        drop_parts(seen, column);
    }
    json_decref(first);
    json_decref(second);
}
