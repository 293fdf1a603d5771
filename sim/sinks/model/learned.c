/* Stores, loads and frees a model, all from one list of each structure's members (learned.h). */
#include "sim/sinks/model/learned.h"

#include <stdlib.h>

enum type { FLAG, UINT32, INT64, SIZE, TEXT, JSON, ARRAY };

struct shape {
    const struct member *members;
    size_t count, bytes;
};

struct member {
    const char *name;
    enum type type;
    size_t offset;
    size_t count_offset; /* these two are for an array */
    const struct shape *item;
};

#define TYPE_OF(value)                                                                             \
    _Generic((value), bool: FLAG, uint32_t: UINT32, int64_t: INT64, size_t: SIZE, char *: TEXT,    \
             const char *: TEXT, json_t *: JSON)
#define MEMBER(of, name)                                                                           \
    { #name, TYPE_OF(((struct of *)0)->name), offsetof(struct of, name), 0, NULL }
#define LIST(of, name, count, item)                                                                \
    { #name, ARRAY, offsetof(struct of, name), offsetof(struct of, count), &item##_shape }
#define SHAPE(name, of)                                                                            \
    static const struct shape name##_shape = {                                                     \
        name##_members, sizeof name##_members / sizeof *name##_members, sizeof(struct of)}

static const struct member field_members[] = {
    MEMBER(sim_field_rule, name),
    MEMBER(sim_field_rule, functions),
    MEMBER(sim_field_rule, at),
};
SHAPE(field, sim_field_rule);

static const struct member column_members[] = {
    MEMBER(sim_column_rule, name),
    LIST(sim_column_rule, fields, field_count, field),
    MEMBER(sim_column_rule, words),
    MEMBER(sim_column_rule, is_optional),
};
SHAPE(column, sim_column_rule);

static const struct member rules_members[] = {
    MEMBER(sim_rules, type),
    MEMBER(sim_rules, link),
    LIST(sim_rules, columns, column_count, column),
    MEMBER(sim_rules, observed),
    MEMBER(sim_rules, stored),
    MEMBER(sim_rules, members),
    MEMBER(sim_rules, lacks_members),
    MEMBER(sim_rules, open),
    MEMBER(sim_rules, closing),
    MEMBER(sim_rules, deletes),
    MEMBER(sim_rules, doubtful),
};
SHAPE(rules, sim_rules);

static const struct member table_members[] = {
    MEMBER(sim_table_model, name),
    MEMBER(sim_table_model, layout),
    MEMBER(sim_table_model, is_known),
    MEMBER(sim_table_model, role),
    MEMBER(sim_table_model, is_declared),
    MEMBER(sim_table_model, is_ignored),
    MEMBER(sim_table_model, is_traced),
    MEMBER(sim_table_model, has_progress),
    MEMBER(sim_table_model, is_queue),
    MEMBER(sim_table_model, is_capped),
    MEMBER(sim_table_model, has_parts),
    MEMBER(sim_table_model, has_batches),
    MEMBER(sim_table_model, lists_records),
    MEMBER(sim_table_model, has_all_entities),
    MEMBER(sim_table_model, keeps_entities),
    MEMBER(sim_table_model, updates_rows),
    MEMBER(sim_table_model, position.column),
    MEMBER(sim_table_model, position.index),
    MEMBER(sim_table_model, partition.column),
    MEMBER(sim_table_model, partition.index),
    MEMBER(sim_table_model, key.column),
    MEMBER(sim_table_model, key.index),
    MEMBER(sim_table_model, left_out),
    MEMBER(sim_table_model, counters),
    MEMBER(sim_table_model, bookkeeping),
    MEMBER(sim_table_model, highest),
    LIST(sim_table_model, sources, source_count, rules),
    MEMBER(sim_table_model, time),
};
SHAPE(table, sim_table_model);

static const struct member violation_members[] = {
    MEMBER(sim_contradiction, kind),  MEMBER(sim_contradiction, evidence),
    MEMBER(sim_contradiction, table), MEMBER(sim_contradiction, column),
    MEMBER(sim_contradiction, field), MEMBER(sim_contradiction, key),
};
SHAPE(violation, sim_contradiction);

static const struct member model_members[] = {
    MEMBER(sim_model, is_learned),
    LIST(sim_model, tables, table_count, table),
    LIST(sim_model, violations, violation_count, violation),
    MEMBER(sim_model, declared),
    MEMBER(sim_model, sampled),
    MEMBER(sim_model, diverted),
    MEMBER(sim_model, empty),
    MEMBER(sim_model, lines),
    MEMBER(sim_model, unchecked),
    MEMBER(sim_model, checked),
    MEMBER(sim_model, entities),
    MEMBER(sim_model, filled),
    MEMBER(sim_model, needs_dated),
    MEMBER(sim_model, needs_large),
    MEMBER(sim_model, removes_rows),
    MEMBER(sim_model, has_only_queues),
    MEMBER(sim_model, error),
    MEMBER(sim_model, problem),
    MEMBER(sim_model, is_blamed),
    MEMBER(sim_model, evidence),
    MEMBER(sim_model, has_no_instances),
    MEMBER(sim_model, rejects_distant_dates),
    MEMBER(sim_model, is_undated),
    MEMBER(sim_model, unserved),
};
SHAPE(model, sim_model);

#define FOR_MEMBERS(each, shape)                                                                   \
    for (const struct member *each = (shape)->members; each < (shape)->members + (shape)->count;   \
         each++)

struct array {
    char *items;
    size_t count;
};

static struct array array_in(const char *object, const struct member *member) {
    struct array array;
    memcpy((void *)&array.items, object + member->offset, sizeof array.items);
    memcpy(&array.count, object + member->count_offset, sizeof array.count);
    return array;
}

/* --- storing ---------------------------------------------------------------------------------- */

static json_t *pack(const char *object, const struct shape *shape);

static json_t *pack_array(struct array array, const struct shape *shape) {
    json_t *json = sim_must(json_array());
    for (size_t i = 0; i < array.count; i++) {
        json_array_append_new(json, pack(array.items + i * shape->bytes, shape));
    }
    return json;
}

/* NULL for a null pointer. */
static json_t *pack_member(const char *object, const struct member *member) {
    const void *at = object + member->offset;
    switch (member->type) {
    case FLAG:
        return json_boolean(*(const bool *)at);
    case UINT32:
        return json_integer(*(const uint32_t *)at);
    case INT64:
        return json_integer(*(const int64_t *)at);
    case SIZE:
        return json_integer((json_int_t)(*(const size_t *)at));
    case TEXT:
        return json_string_nocheck(*(const char *const *)at);
    case JSON:
        return json_incref(*(json_t *const *)at);
    default:
        return pack_array(array_in(object, member), member->item);
    }
}

static json_t *pack(const char *object, const struct shape *shape) {
    json_t *json = sim_must(json_object());
    FOR_MEMBERS(each, shape) {
        json_object_set_new(json, each->name, pack_member(object, each));
    }
    return json;
}

json_t *sim_model_to_json(const struct sim_model *model) {
    return pack((const char *)model, &model_shape);
}

/* --- loading ---------------------------------------------------------------------------------- */

static void unpack(const json_t *json, char *object, const struct shape *shape);

static void unpack_array(const json_t *json, char *object, const struct member *member) {
    size_t count = json_array_size(json);
    char *items = sim_must_zeros(count * member->item->bytes);
    for (size_t i = 0; i < count; i++) {
        unpack(json_array_get(json, i), items + i * member->item->bytes, member->item);
    }
    memcpy(object + member->offset, (const void *)&items, sizeof items);
    memcpy(object + member->count_offset, &count, sizeof count);
}

static void unpack_member(json_t *json, char *object, const struct member *member) {
    void *at = object + member->offset;
    switch (member->type) {
    case FLAG:
        *(bool *)at = json_is_true(json);
        break;
    case UINT32:
        *(uint32_t *)at = (uint32_t)json_integer_value(json);
        break;
    case INT64:
        *(int64_t *)at = json_integer_value(json);
        break;
    case SIZE:
        *(size_t *)at = (size_t)json_integer_value(json);
        break;
    case TEXT:
        *(char **)at = sim_copy_or_null(json_string_value(json));
        break;
    case JSON:
        *(json_t **)at = json_incref(json);
        break;
    default:
        unpack_array(json, object, member);
        break;
    }
}

static void unpack(const json_t *json, char *object, const struct shape *shape) {
    FOR_MEMBERS(each, shape) {
        unpack_member(json_object_get(json, each->name), object, each);
    }
}

struct sim_model *sim_model_from_json(const json_t *json) {
    struct sim_model *model = sim_must_zeros(sizeof *model);
    unpack(json, (char *)model, &model_shape);
    return model;
}

/* --- freeing ---------------------------------------------------------------------------------- */

static void release(void *object, const struct shape *shape) {
    FOR_MEMBERS(each, shape) {
        void *at = (char *)object + each->offset;
        if (each->type == TEXT) {
            free(*(char **)at);
        } else if (each->type == JSON) {
            json_decref(*(json_t **)at);
        } else if (each->type == ARRAY) {
            struct array array = array_in(object, each);
            for (size_t i = 0; i < array.count; i++) {
                release(array.items + i * each->item->bytes, each->item);
            }
            free(array.items);
        }
    }
}

void sim_model_free(struct sim_model *model) {
    if (model != NULL) {
        release(model, &model_shape);
    }
    free(model);
}

void sim_rules_done(struct sim_rules *rules) {
    release(rules, &rules_shape);
}

void sim_column_rule_done(struct sim_column_rule *rule) {
    release(rule, &column_shape);
}

void sim_field_rule_done(struct sim_field_rule *rule) {
    release(rule, &field_shape);
}
