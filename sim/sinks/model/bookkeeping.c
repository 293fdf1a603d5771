/* Finds the numbers that a persistence framework adds to rows: IDs and versions (table.h). They may
 * be equal in all fault-free runs, and still differ after a restart or a rollback. */
#include "sim/sinks/model/table.h"

#include "exporters/common/json_scan.h"
#include "waggle/base/hash.h"

enum { FEWEST_ROWS = 3 }; /* two rows may be those of two partitions */

struct range {
    int64_t low, high;
};

/* `low` is negative unless all cells are numbers below the sample's keys and positions. */
static struct range range_of(const struct sim_seen_table *seen, const char *column) {
    struct range range = {INT64_MAX, 0};
    SIM_FOR_ROWS(row, seen) {
        int64_t number = scan_int_or(sim_only_value(row->values, column), -1);
        number = number < SIM_FIRST_TEXT_NUMBER ? number : -1;
        range.low = number < range.low ? number : range.low;
        range.high = number > range.high ? number : range.high;
    }
    return range;
}

/* Whether the last rows differ in this key column alone, or else in all the others. */
static bool tells_rows_apart(const struct sim_seen_table *seen, const char *column, bool alone) {
    json_t *hashes = sim_must(json_object()), *unused;
    const char *key;
    SIM_FOR_ROWS(row, seen) {
        uint64_t hash = 0;
        json_object_foreach(seen->keys, key, unused) {
            if ((strcmp(key, column) == 0) == alone) {
                hash = wg_hash_mix(hash, sim_value_hash(sim_only_value(row->values, key)));
            }
        }
        if ((row->steps & SIM_LAST_STEP) != 0) {
            json_object_setn_new_nocheck(hashes, (const char *)&hash, sizeof hash, json_true());
        }
    }
    size_t count = json_object_size(hashes);
    json_decref(hashes);
    return count >= FEWEST_ROWS && count == sim_seen_count(seen, SIM_LAST_STEP);
}

/* It is unique, and the rows have a natural key besides. */
static bool is_surrogate_key(const struct sim_table *table, const char *column) {
    const struct sim_seen_table *seen = table->runs[0].table;
    return tells_rows_apart(seen, column, true) &&
           (table->identity.column != NULL || tells_rows_apart(seen, column, false));
}

/* The same row after the next step, if that has changed it. */
static const struct sim_seen_row *next_state(const struct sim_table *table,
                                             const struct sim_seen_row *row) {
    struct sim_table_run run = table->runs[0];
    const char *key;
    json_t *unused;
    SIM_FOR_ROWS(next, run.table) {
        bool is_same = (next->steps & row->steps) == 0 && (next->steps & row->steps << 1) != 0 &&
                       sim_row_identity(run, row, table->identity) ==
                           sim_row_identity(run, next, table->identity);
        json_object_foreach(run.table->keys, key, unused) {
            is_same = is_same && text_equal(sim_only_value(row->values, key),
                                            sim_only_value(next->values, key));
        }
        if (is_same) {
            return next;
        }
    }
    return NULL;
}

static bool changes_other_data(const struct sim_table *table, const struct sim_seen_row *row,
                               const struct sim_seen_row *next, const char *except) {
    const char *position = table->kind != SIM_TABLE_POSITIONS ? table->position.column : NULL;
    const char *column;
    json_t *values;
    bool changes = false;
    json_object_foreach(next->values, column, values) {
        changes |= strcmp(column, except) != 0 && !sim_set_has(table->generated, column) &&
                   (position == NULL || strcmp(column, position) != 0) &&
                   !json_equal(values, json_object_get(row->values, column));
    }
    return changes;
}

/* It rises with most changes of its row, never falls, and is not all that changes. Without any
 * change, 1 may be the version of a definition. */
static bool behaves_like_version(const struct sim_table *table, const char *column,
                                 struct range range) {
    size_t changes = 0, rises = 0;
    bool has_other_data = false;
    SIM_FOR_ROWS(row, table->runs[0].table) {
        const struct sim_seen_row *next = next_state(table, row);
        if (next == NULL) {
            continue;
        }
        int64_t growth = scan_int_or(sim_only_value(next->values, column), 0) -
                         scan_int_or(sim_only_value(row->values, column), 0);
        if (growth < 0) {
            return false;
        }
        changes++;
        rises += growth > 0;
        has_other_data |= changes_other_data(table, row, next, column);
    }
    return changes > 0 ? has_other_data && 3 * rises > 2 * changes
                       : table->kind == SIM_TABLE_ENTITIES && range.low <= 1 &&
                             (range.high == 0 || range.high == range.low + 1);
}

/* If each event is one write, no experiment tells a version from a count of events. */
static bool is_named_version(const char *column) {
    static const char *const names[] = {"version",    "versionid", "lockversion", "rowversion",
                                        "optlock",    "rev",       "revision",    "entityversion",
                                        "recversion", "dbversion"};
    struct text name = {0};
    bool is_named = strcmp(column, "__v") == 0;
    sim_put_simplified(&name, column);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        is_named |= text_is(text_all(&name), names[i]);
    }
    text_free(&name);
    return is_named;
}

/* A gauge, or a total for each definition, must not depend on batches. */
static bool may_count_writes(const struct sim_table *table, const char *column) {
    struct sim_table_run run = table->runs[0];
    const struct sim_trace *key = sim_row_identity(run, &run.table->rows[0], table->key);
    return table->kind == SIM_TABLE_ENTITIES && key != NULL &&
           key->record->instance != SIM_NO_INSTANCE &&
           !json_is_false(json_object_get(table->counters, column));
}

static void classify(struct sim_table *table, const char *column) {
    const struct sim_seen_table *seen = table->runs[0].table;
    struct range range = range_of(seen, column);
    bool is_key = sim_set_has(seen->keys, column);
    if (range.low < 0 || sim_set_has(table->bookkeeping, column)) {
        return;
    }
    if (is_key ? is_surrogate_key(table, column)
               : is_named_version(column) && behaves_like_version(table, column, range)) {
        json_object_set_new(table->bookkeeping, column,
                            json_string(is_key ? SIM_AN_ID : SIM_A_VERSION));
        json_object_del(table->counters, column);
    } else if (!is_key && may_count_writes(table, column)) {
        json_object_set_new(table->highest, column, json_integer(range.high));
    }
}

void sim_find_bookkeeping(struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    const char *column;
    json_t *unused;
    table->bookkeeping = sim_must(json_object());
    table->highest = sim_must(json_object());
    if (sim_observation_is_set_up(table->runs[0].seen, seen->name)) {
        return;
    }
    json_object_foreach(seen->columns, column, unused) {
        text_view key = sim_foreign_key(column);
        if ((seen->flags & SIM_CELL_OF_PARENT) != 0 && key.len > 0) {
            json_object_setn_new(table->bookkeeping, key.ptr, key.len,
                                 json_string(SIM_A_FOREIGN_KEY));
        } else if (!sim_set_has(seen->nested, column)) {
            classify(table, column);
        }
    }
}
