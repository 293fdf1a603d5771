/* See entities.h. Only an older entity is evidence, because retention removes the oldest rows, and
 * an exporter that was added late may skip the instances whose start it has not seen. */
#include "sim/exporter_host/storage_checks/entities.h"

#include "sim/base/sort.h"
#include "sim/exporter_host/storage_checks/reference.h"
#include "sim/exporter_host/storage_checks/selection.h"
#include "sim/exporter_host/storage_checks/twins.h"
#include "sim/judges/stored.h"
#include "sim/sinks/model/row_records.h"
#include "waggle/base/hash.h"

enum { KEY_BITS = 51 };

struct entity {
    const struct sim_offered_record *first, *last; /* of its events */
    size_t index;                                  /* of the first in the feed */
    uint64_t history; /* a hash of all by which an exporter may select them */
    wg_key instance;
};

struct entities {
    struct entity *items;
    size_t count;
    bool *has_rows; /* by partition */
};

static int compare(int64_t one, int64_t other) { return (one > other) - (one < other); }

static int by_identity(const struct entity *one, const struct entity *other) {
    int order = compare(one->first->partition, other->first->partition);
    return order != 0 ? order : compare(one->first->record.key, other->first->record.key);
}

static bool has_lower_identity(const void *one, const void *other) {
    return by_identity(one, other) < 0;
}

static bool has_lower_history(const void *one, const void *other) {
    return ((const struct entity *)one)->history < ((const struct entity *)other)->history;
}

static bool has_row(const json_t *keys, const struct sim_offered_record *event) {
    return sim_keys_have(keys, event->record.key);
}

/* The keys of definitions are those of partition 1 everywhere. */
static bool is_of_partition(const struct sim_offered_record *event) {
    return event->record.key >> KEY_BITS == event->partition;
}

static void merge_events(struct entities *all) {
    size_t count = 0;
    sim_sort(all->items, all->count, sizeof *all->items, has_lower_identity);
    for (const struct entity *event = all->items; event < all->items + all->count; event++) {
        if (count > 0 && by_identity(event, &all->items[count - 1]) == 0) {
            struct entity *entity = &all->items[count - 1];
            entity->history = wg_hash_mix(entity->history, event->history);
            entity->last = event->last;
        } else {
            all->items[count++] = *event;
        }
    }
    all->count = count;
}

/* Those of the value types of which the table has some. */
static struct entities entities_of(const struct sim_subject *subject, const struct sim_feed *feed,
                                   const json_t *keys) {
    struct entities all = {sim_must_zeros(feed->count * sizeof *all.items), 0,
                           sim_must_zeros((subject->offered.partition_count + 1) * sizeof(bool))};
    bool is_stored[UINT8_MAX + 1] = {false};
    for (size_t i = 0; i < feed->count; i++) {
        const struct sim_offered_record *each = feed->records[i];
        if (each->record.record_type != WG_EVENT || each->record.key <= 0) {
            continue;
        }
        is_stored[each->record.value_type] |= has_row(keys, each);
        all.has_rows[each->partition] |= has_row(keys, each) && is_of_partition(each);
        if (is_stored[each->record.value_type]) {
            struct entity *event = &all.items[all.count++];
            event->first = event->last = each;
            event->index = i;
            event->history = sim_selection_hash(subject, each, &event->instance);
        }
    }
    merge_events(&all);
    sim_sort(all.items, all.count, sizeof *all.items, has_lower_history);
    return all;
}

static bool precedes(const struct sim_offered_record *one, const struct sim_offered_record *other) {
    return one->record.position < other->record.position &&
           one->record.timestamp_ms <= other->record.timestamp_ms;
}

/* Partitions export at their own pace, so another one is evidence only against an empty one. */
static bool is_older(const struct entities *all, const struct entity *one,
                     const struct entity *other) {
    if (one->first->partition != other->first->partition) {
        return !all->has_rows[other->first->partition] &&
               one->last->record.timestamp_ms < other->first->record.timestamp_ms;
    }
    return precedes(one->first, other->first) && precedes(one->last, other->last) &&
           one->instance <= other->instance;
}

void sim_describe_entity(const struct sim_offered_record *event, struct text *out) {
    const struct wg_record *record = &event->record;
    text_format(out, "%s %lld (%s at position %lld of partition %u)",
                wg_value_type_name(record->value_type), (long long)record->key,
                wg_intent_name(record->value_type, record->intent), (long long)record->position,
                (unsigned)event->partition);
}

/* A row that appears with the other instance's values was omitted because of a value. That may be
 * a filter, unless the scenario has put an unusual value there. */
static bool is_confirmed(struct sim_subject *subject, struct sim_twins *twins, const char *table,
                         const struct entity *missing, const struct entity *stored) {
    if (subject->scenario->rewrites != NULL) {
        return true;
    }
    const struct sim_reference *run = sim_twins_run(twins, subject, missing->index, stored->index);
    json_t *keys = sim_entity_keys(subject->model, &run->state, false);
    bool is_still_missing =
        run->problem[0] == '\0' && !has_row(json_object_get(keys, table), missing->first);
    json_decref(keys);
    return is_still_missing;
}

static void report(struct sim_subject *subject, struct sim_twins *twins, const char *table,
                   const struct entity *missing, const struct entity *stored) {
    struct text text = {0};
    sim_put_printable(&text, text_of(table), SIZE_MAX);
    text_add(&text, " has no row for ");
    sim_describe_entity(missing->first, &text);
    text_format(&text, ", although it has one for %lld, which is older and has the same kinds of "
                       "events", (long long)stored->first->record.key);
    if (is_confirmed(subject, twins, table, missing, stored)) {
        sim_subject_find(subject, SIM_FOUND_CONTRADICTION, SIM_CONTRADICTS_RUN,
                         text_terminate(&text));
    } else {
        text_add(&text, "; their values differ, so this may be a filter");
        sim_subject_doubt(subject, SIM_UNCHECKED_CELLS, text_terminate(&text));
    }
    text_free(&text);
}

static void check_table(struct sim_subject *subject, struct sim_twins *twins, const char *table,
                        const json_t *keys) {
    struct entities all = entities_of(subject, twins->feed, keys);
    const struct entity *stored = NULL;
    for (const struct entity *each = all.items; each < all.items + all.count; each++) {
        stored = stored != NULL && stored->history == each->history ? stored : NULL;
        if (has_row(keys, each->first)) {
            bool is_known = stored != NULL && stored->first->partition == each->first->partition;
            stored = is_known ? stored : each;
        } else if (stored != NULL && is_older(&all, stored, each) &&
                   sim_twins_has_shape(twins, each->index, stored->index)) {
            report(subject, twins, table, each, stored);
            break;
        }
    }
    free(all.items);
    free(all.has_rows);
}

static void add_key(void *keys, struct sim_row_record found) {
    struct text key = {0};
    text_int(&key, found.position);
    sim_set_add(keys, text_terminate(&key));
    text_free(&key);
}

json_t *sim_entity_keys(const json_t *model, const struct sim_rowset *state, bool may_omit) {
    json_t *keys = sim_must(json_object());
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row *row = state->items[i];
        struct sim_table_model table = sim_model_table(model, row->head.kind, NULL, 0);
        if ((may_omit ? table.keeps_entities : table.has_all_entities) &&
            (row->head.flags & SIM_ROW_LINE) == 0) {
            sim_row_records(&(struct sim_table_model){.position = table.key}, row->cells,
                            row->count, add_key, sim_member(keys, row->head.kind));
        }
    }
    return keys;
}

void sim_check_entities(struct sim_subject *subject, const struct sim_feed *feed,
                        const struct sim_rowset *state) {
    struct sim_twins twins = {.feed = feed};
    json_t *keys = sim_entity_keys(subject->model, state, false), *of_table;
    const char *table;
    json_object_foreach(keys, table, of_table) {
        check_table(subject, &twins, table, of_table);
    }
    json_decref(keys);
    sim_twins_done(&twins);
}
