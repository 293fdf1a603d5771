/* See damaged_records.h. A row stands for the records whose positions it has, or else for the
 * youngest entity whose key it has. */
#include "sim/storage_checks/damaged_records.h"

#include "exporters/common/json_scan.h"
#include "sim/sinks/model/row_records.h"

#include <inttypes.h>
#include <sys/param.h>

enum { MOST_REPORTED = 2000, NAME_BYTES = 72 };

struct tally {
    const struct sim_subject *subject;
    json_t *counts; /* by "partition position key" */
    int step;
    bool has_position; /* the current row */
};

static void name_of(struct sim_damage damage, char name[static NAME_BYTES]) {
    snprintf(name, NAME_BYTES, "%u %" PRId64 " %" PRId64, (unsigned)damage.partition,
             damage.position, damage.key);
}

static struct sim_damage damage_named(const char *name, enum sim_damage_kind kind) {
    char *rest;
    struct sim_damage damage = {kind, (wg_partition_id)strtoul(name, &rest, 10), 0, 0};
    damage.position = strtoll(rest, &rest, 10);
    damage.key = strtoll(rest, NULL, 10);
    return damage;
}

void sim_report_damage(const struct sim_subject *subject, struct sim_damage damage) {
    char name[NAME_BYTES];
    name_of(damage, name);
    struct sim_finding finding = {
        .kind = SIM_FOUND_DAMAGE, .exporter = subject->index, .number = damage.kind};
    sim_findings_add(subject->findings, finding, name);
}

void sim_forward_damage(const struct sim_findings *findings, uint32_t exporter,
                        struct sim_observer *observer) {
    struct sim_finding each;
    size_t offset = 0;
    for (const char *name; (name = sim_findings_next(findings, &offset, &each)) != NULL;) {
        if (each.kind == SIM_FOUND_DAMAGE && each.exporter == exporter) {
            sim_observe_damage(observer, damage_named(name, (enum sim_damage_kind)each.number));
        }
    }
}

static void count(struct tally *tally, struct sim_damage damage) {
    char name[NAME_BYTES];
    name_of(damage, name);
    json_int_t before = json_integer_value(json_object_get(tally->counts, name));
    json_object_set_new(tally->counts, name, json_integer(before + tally->step));
}

static void count_record(void *ctx, struct sim_row_record record) {
    struct tally *tally = ctx;
    if (record.partition > 0 || tally->subject->scenario->cluster.partitions == 1) {
        tally->has_position = true;
        count(tally, (struct sim_damage){.partition = (wg_partition_id)record.partition,
                                         .position = record.position});
    }
}

static wg_key highest_key(text_view rest, wg_key highest) {
    for (text_view key; (key = sim_next_key(&rest)).len > 0;) {
        highest = scan_int_or(key, 0) > highest ? scan_int_or(key, 0) : highest;
    }
    return highest;
}

static void count_rows(struct tally *tally, const struct sim_rowset *rows, int step) {
    tally->step = step;
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        struct sim_table_model table =
            sim_model_table(tally->subject->model, row->head.kind, row->cells, row->count);
        wg_key key = highest_key(text_of(row->head.table), 0);
        tally->has_position = false;
        if (!table.keeps_entities && (row->head.flags & SIM_ROW_POSITION) == 0) {
            sim_row_records(&table, row->cells, row->count, count_record, tally);
        }
        SIM_FOR_CELLS(cell, row) {
            key = highest_key(cell->value, highest_key(text_of(cell->name), key));
        }
        if (!tally->has_position && key != 0) {
            count(tally, (struct sim_damage){.key = key});
        }
    }
}

/* SIM_UNDAMAGED unless the rows differ only in counts, and these all in one direction. */
static enum sim_damage_kind damage_of_totals(const struct sim_difference *difference) {
    static const int64_t highest_count = INT64_C(1) << 31; /* below times and keys */
    size_t cells = 0, higher = 0, lower = 0;
    for (size_t i = 0; i < difference->after.count && i < MOST_REPORTED; i++) {
        json_t *changes = sim_row_changes(difference->before.items[i], difference->after.items[i]);
        json_t *values;
        const char *column;
        json_object_foreach(changes, column, values) {
            int64_t expected = scan_int_or(sim_view(json_array_get(values, 0)), -1);
            int64_t actual = scan_int_or(sim_view(json_array_get(values, 1)), -1);
            bool are_counts = MIN(expected, actual) >= 0 && MAX(expected, actual) < highest_count;
            cells++;
            higher += are_counts && actual > expected;
            lower += are_counts && actual < expected;
        }
        json_decref(changes);
    }
    return cells > 0 && higher == cells && difference->missing.count == 0 ? SIM_STORED_TWICE
           : cells > 0 && lower == cells && difference->extra.count == 0  ? SIM_MISSING
                                                                          : SIM_UNDAMAGED;
}

void sim_report_damaged_rows(const struct sim_subject *subject,
                             const struct sim_difference *difference,
                             const struct sim_rowset *expected) {
    struct tally surplus = {subject, sim_must(json_object()), 0, false};
    struct tally owed = {subject, sim_must(json_object()), 0, false};
    count_rows(&surplus, &difference->before, -1);
    count_rows(&surplus, &difference->missing, -1);
    count_rows(&surplus, &difference->after, 1);
    count_rows(&surplus, &difference->extra, 1);
    count_rows(&owed, expected, 1);
    const char *name;
    json_t *number;
    size_t reported = 0;
    json_object_foreach(surplus.counts, name, number) {
        struct sim_damage damage = damage_named(name, SIM_CHANGED);
        if (json_integer_value(number) < 0) {
            damage.kind = SIM_MISSING;
        } else if (json_integer_value(number) > 0 && damage.key == 0 &&
                   sim_set_has(owed.counts, name)) {
            damage.kind = SIM_STORED_TWICE;
        }
        if (damage.kind != SIM_CHANGED || reported++ < MOST_REPORTED) {
            sim_report_damage(subject, damage);
        }
    }
    sim_report_damage(subject, (struct sim_damage){.kind = damage_of_totals(difference)});
    json_decref(surplus.counts);
    json_decref(owed.counts);
}
