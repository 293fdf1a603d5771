/* See twins.h. An entity outside any instance is its own. */
#include "sim/exporter_host/storage_checks/twins.h"

#include "reports/import/import_record.h"
#include "sim/base/epoch.h"
#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/exporter_host/storage_checks/reference.h"

enum { NAME_BYTES = 24 };

static json_t *value_of(const struct sim_twins *twins, size_t index) {
    return json_object_get(json_array_get(twins->records, index), "value");
}

static wg_key instance_of(const struct sim_twins *twins, size_t index) {
    wg_key key = json_integer_value(json_object_get(value_of(twins, index), "processInstanceKey"));
    return key > 0 ? key : twins->feed->records[index]->record.key;
}

static json_t *shape_of(const struct sim_twins *twins, size_t index) {
    char name[NAME_BYTES];
    snprintf(name, sizeof name, "%lld", (long long)instance_of(twins, index));
    return sim_member(twins->shapes, name);
}

static void add_field(void *shape, const struct sim_leaf *leaf) {
    if (leaf->value.len > 0 && !text_is(leaf->value, "-1")) {
        sim_set_add(shape, leaf->column);
    }
}

static void parse_feed(struct sim_twins *twins) {
    struct text json = {0};
    twins->records = sim_must(json_array());
    twins->shapes = sim_must(json_object());
    for (size_t i = 0; i < twins->feed->count; i++) {
        const struct wg_record *record = &twins->feed->records[i]->record;
        const char *type = wg_value_type_name(record->value_type);
        sim_offered_json(twins->feed->records[i], &json);
        json_t *parsed = sim_json_lenient(text_all(&json), JSON_ALLOW_NUL);
        json_array_append_new(twins->records, parsed != NULL ? parsed : json_null());
        if (record->record_type == WG_EVENT && type != NULL) {
            sim_leaves_visit(type, text_all(&json), add_field, shape_of(twins, i));
        }
    }
    text_free(&json);
}

bool sim_twins_has_shape(struct sim_twins *twins, size_t one, size_t model) {
    if (twins->records == NULL) {
        parse_feed(twins);
    }
    json_t *own = shape_of(twins, one), *required = shape_of(twins, model), *unused;
    const char *field;
    bool has_all = true;
    json_object_foreach(required, field, unused) {
        has_all &= sim_set_has(own, field);
    }
    return has_all;
}

static bool is_same_kind(const struct wg_record *one, const struct wg_record *other) {
    return one->record_type == other->record_type && one->value_type == other->value_type &&
           one->intent == other->intent;
}

/* The first record of the instance with that kind that is not used yet, or NULL. */
static json_t *take_counterpart(const struct sim_twins *twins, const struct wg_record *record,
                                wg_key instance, bool *is_used) {
    for (size_t i = 0; i < twins->feed->count; i++) {
        if (!is_used[i] && is_same_kind(&twins->feed->records[i]->record, record) &&
            instance_of(twins, i) == instance) {
            is_used[i] = true;
            return value_of(twins, i);
        }
    }
    return NULL;
}

/* Keys and times are the large numbers, and arrays hold paths of keys. */
static json_t *with_values_of(const json_t *record, json_t *model) {
    json_t *copy = sim_must(json_deep_copy(record)), *value = sim_must(json_deep_copy(model)), *own;
    const char *name;
    json_object_foreach(json_object_get(copy, "value"), name, own) {
        if (json_is_array(own) || json_integer_value(own) >= SIM_EPOCH_MS) {
            json_object_set(value, name, own);
        }
    }
    json_object_set_new(copy, "value", value);
    return copy;
}

const struct sim_reference *sim_twins_run(struct sim_twins *twins, struct sim_subject *subject,
                                          size_t one, size_t model) {
    struct sim_offered changed;
    bool *is_used = sim_must_zeros(twins->feed->count * sizeof *is_used);
    sim_offered_init(&changed, subject->offered.partition_count, true);
    for (size_t i = 0; i < twins->feed->count; i++) {
        const struct sim_offered_record *each = twins->feed->records[i];
        json_t *values =
            instance_of(twins, i) == instance_of(twins, one)
                ? take_counterpart(twins, &each->record, instance_of(twins, model), is_used)
                : NULL;
        json_t *json =
            values == NULL ? NULL : with_values_of(json_array_get(twins->records, i), values);
        struct wg_record record = each->record;
        struct wg_imported imported = {0};
        char why[WG_IMPORT_WHY_BYTES];
        if (json != NULL && wg_import_record(json, &imported, why)) {
            record.value = imported.record.value;
        }
        sim_offered_add(&changed, each->partition, &record);
        wg_imported_free(&imported);
        json_decref(json);
    }
    struct sim_feed feed = sim_feed_of(&changed);
    const struct sim_reference *run = sim_reference_run(subject, &feed, SIM_REFERENCE_PLAIN, NULL);
    free(feed.records);
    free(is_used);
    sim_offered_done(&changed);
    return run;
}

void sim_twins_done(struct sim_twins *twins) {
    json_decref(twins->records);
    json_decref(twins->shapes);
}
