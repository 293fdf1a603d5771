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

/* If each event is one write, no experiment tells a version from a count of events. The name
 * decides then. All definitions of the sample log have the version 1. */
static bool is_version(const char *column, struct range range) {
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
    return is_named && (range.low != 1 || range.high != 1);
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
    if (is_key ? is_surrogate_key(table, column) : is_version(column, range)) {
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
                                 json_string("a foreign key"));
        } else if (!sim_set_has(seen->nested, column)) {
            classify(table, column);
        }
    }
}
