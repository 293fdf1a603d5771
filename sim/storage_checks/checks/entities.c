/* An entity must have a row if its twin has one: an entity with the same kinds of events.
 * Only an older entity is evidence, because retention removes the oldest rows, and
 * an exporter that was added late may skip the instances whose start it has not seen. */
#include "sim/storage_checks/checks/interventions.h"

#include "sim/sinks/model/row_records.h"
#include "waggle/base/hash.h"

enum { KEY_BITS = 51 };

struct entity {
    const struct sim_offered_record *first, *last; /* of its events */
    size_t index;                                  /* of the first in the feed */
    uint64_t history; /* a hash of all by which an exporter may select them */
    wg_key instance;
};

struct check {
    const struct sim_study *study;
    struct sim_log log;
    json_t *shapes; /* for each instance, the set of the fields that have a value */
    const char *table;
    bool *has_rows; /* by partition */
};

static bool has_row(const json_t *keys, const struct sim_offered_record *event) {
    return sim_keys_have(keys, event->record.key);
}

/* Each partition repeats the events of a definition. Only those of the first count. */
static struct entity entity_of(const struct sim_study *study, const json_t *events) {
    size_t index = sim_subject_event(events, 0);
    struct entity entity = {study->feed->records[index], study->feed->records[index], index, 0, 0};
    for (size_t i = 0; i < json_array_size(events); i++) {
        const struct sim_offered_record *each = study->feed->records[sim_subject_event(events, i)];
        if (each->partition == entity.first->partition) {
            uint64_t hash = sim_selection_hash(study->subject, each, &entity.instance);
            entity.history = wg_hash_mix(entity.history, hash);
            entity.last = each;
        }
    }
    return entity;
}

static bool precedes(const struct sim_offered_record *one, const struct sim_offered_record *other) {
    return one->record.position < other->record.position &&
           one->record.timestamp_ms <= other->record.timestamp_ms;
}

/* Partitions export at their own pace, so another one is evidence only against an empty one. */
static bool is_older(const struct check *check, const struct entity *one,
                     const struct entity *other) {
    if (one->first->partition != other->first->partition) {
        return !check->has_rows[other->first->partition] &&
               one->last->record.timestamp_ms < other->first->record.timestamp_ms;
    }
    return precedes(one->first, other->first) && precedes(one->last, other->last) &&
           one->instance <= other->instance;
}

static json_t *shape_of(struct check *check, size_t index) {
    char name[24];
    snprintf(name, sizeof name, "%lld", (long long)sim_log_instance(&check->log, index));
    return sim_member(check->shapes, name);
}

static void add_field(void *shape, const struct sim_leaf *leaf) {
    if (leaf->value.len > 0 && !text_is(leaf->value, "-1")) {
        sim_set_add(shape, leaf->column);
    }
}

/* Whether the instance of `one` has all kinds of events of that of `twin`, and their values. */
static bool has_shape(struct check *check, size_t one, size_t twin) {
    struct text json = {0}, kind = {0};
    size_t unread = json_object_size(check->shapes) == 0 ? check->log.count : 0;
    for (size_t i = 0; i < unread; i++) {
        if (check->log.records[i].record->record_type == WG_EVENT) {
            sim_offered_json(check->study->feed->records[i], &json);
            kind.len = 0;
            text_format(&kind, "%s %s %.*s", sim_log_type(&check->log, i),
                        sim_log_intent(&check->log, i),
                        TEXT_ARG(sim_log_value(&check->log, i, "value.bpmnElementType")));
            sim_leaves_visit(text_terminate(&kind), text_all(&json), add_field, shape_of(check, i));
        }
    }
    text_free(&json);
    text_free(&kind);
    json_t *own = shape_of(check, one), *required = shape_of(check, twin), *unused;
    const char *field;
    bool has_all = true;
    json_object_foreach(required, field, unused) {
        has_all &= sim_set_has(own, field);
    }
    return has_all;
}

static bool stores(const struct check *check, const struct sim_reference *run,
                   const struct entity *entity) {
    json_t *keys = sim_entity_keys(check->study->subject->model, &run->state, false);
    bool is_stored = has_row(json_object_get(keys, check->table), entity->first);
    json_decref(keys);
    return is_stored;
}

/* The row with a definition's key may come from its instances, or from other later entities. */
static const struct sim_reference *export_alone(struct check *check, const struct entity *entity) {
    bool *is_omitted = sim_other_instances(&check->log, entity->index);
    for (size_t i = 0; entity->instance <= 0 && i < check->log.count; i++) {
        const struct sim_offered_record *each = check->study->feed->records[i];
        is_omitted[i] |= each->partition == entity->last->partition &&
                         each->record.position > entity->last->record.position &&
                         each->record.value_type != WG_VT_DEPLOYMENT;
    }
    return sim_run_without(check->study, SIM_WITH_TWIN_ALONE, is_omitted);
}

/* A row that appears with the other instance's values was omitted because of a value. That may be
 * a filter, unless the scenario has put an unusual value there. It may also be in another table. */
static bool is_confirmed(struct check *check, const struct entity *missing,
                         const struct entity *stored) {
    struct sim_change change = {check->study, &(struct sim_prediction){.log = &check->log},
                                &(struct sim_miss){.event = missing->index}, .twin = stored->index};
    const struct sim_reference *run = sim_intervene(&change, SIM_WITH_VALUES_OF_TWIN);
    sim_change_done(&change);
    return run->problem[0] == '\0' && (!stores(check, run, missing) ||
                                       (check->study->subject->scenario->rewrites != NULL &&
                                        run->state.count > check->study->plain->state.count));
}

static enum sim_outcome examine(struct check *check, const struct entity *missing,
                                const struct entity *stored) {
    const struct sim_subject *subject = check->study->subject;
    const struct sim_reference *alone = export_alone(check, stored);
    if (!stores(check, alone, stored) || !is_confirmed(check, missing, stored)) {
        return SIM_HELD; /* it may be a filter */
    }
    struct sim_place place = sim_place_of(subject, check->table, missing->first->record.key, NULL);
    struct text text = {0};
    text_format(&text, "%s has no row for ", place.table);
    sim_describe_event(&missing->first->record, missing->first->partition, &text);
    text_format(&text, ", although it has one for %lld, which is older and has the same kinds of "
                       "events", (long long)stored->first->record.key);
    sim_violated(subject, SIM_CONTRADICTS_RUN, &place, "%s", text_terminate(&text));
    text_free(&text);
    return SIM_VIOLATED;
}

static enum sim_outcome check_type(struct check *check, const char *type, const json_t *keys) {
    json_t *all = sim_log_subjects(&check->log, type, "key"), *subjects;
    struct entity *twins = sim_must_zeros(json_object_size(all) * sizeof *twins);
    enum sim_outcome outcome = SIM_HELD;
    const char *key;
    json_object_foreach(all, key, subjects) {
        struct entity each = entity_of(check->study, json_array_get(subjects, 0)), *twin = twins;
        while (twin->first != NULL && twin->history != each.history) {
            twin++;
        }
        if (sim_set_has(keys, key)) {
            bool is_known = twin->first != NULL && twin->first->partition == each.first->partition;
            *twin = is_known ? *twin : each;
        } else if (twin->first != NULL && is_older(check, twin, &each) &&
                   !sim_is_set_aside(check->study, &check->log, each.index) &&
                   has_shape(check, each.index, twin->index)) {
            outcome = examine(check, &each, twin);
            break;
        }
    }
    free(twins);
    return outcome;
}

/* The keys of definitions are those of partition 1 everywhere. */
static enum sim_outcome check_table(struct check *check, const json_t *keys) {
    json_t *types = sim_must(json_object()), *unused;
    enum sim_outcome outcome = SIM_HELD;
    const char *type;
    check->has_rows = sim_must_zeros(check->study->subject->offered.partition_count + 1);
    for (size_t i = 0; i < check->log.count; i++) {
        const struct sim_offered_record *each = check->study->feed->records[i];
        if (each->record.record_type == WG_EVENT && has_row(keys, each)) {
            sim_set_add(types, sim_log_type(&check->log, i));
            check->has_rows[each->partition] |= each->record.key >> KEY_BITS == each->partition;
        }
    }
    json_object_foreach(types, type, unused) {
        outcome = outcome == SIM_HELD ? check_type(check, type, keys) : outcome;
    }
    json_decref(types);
    free(check->has_rows);
    return outcome;
}

static void add_key(void *keys, struct sim_row_record found) {
    struct text key = {0};
    text_int(&key, found.position);
    sim_set_add(keys, text_terminate(&key));
    text_free(&key);
}

json_t *sim_entity_keys(const struct sim_model *model, const struct sim_rowset *state,
                        bool may_omit) {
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

enum sim_outcome sim_check_entities(struct sim_study *study) {
    struct check check = {study, sim_log_of_feed(study->feed), .shapes = sim_must(json_object())};
    json_t *keys = sim_entity_keys(study->subject->model, &study->state, false), *of_table;
    enum sim_outcome outcome = SIM_HELD;
    json_object_foreach(keys, check.table, of_table) {
        outcome = sim_worse(outcome, check_table(&check, of_table));
    }
    json_decref(keys);
    json_decref(check.shapes);
    sim_log_done(&check.log);
    return outcome;
}
