/* See rewritten_copies.h. A value is wrong only if no record of the run explains it. Exporters may
 * store a part of a text, change its case, and replace long, blank and unprintable ones. */
#include "sim/exporter_host/storage_checks/rewritten_copies.h"

#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/judges/stored.h"
#include "sim/sinks/model/values.h"
#include "sim/world/spec/rewrite.h"

#define IN_VALUE "value."
enum { LONGEST_KEPT = 24, VALUE_WIDTH = 60 };

/* The values of one field in all records. */
struct field {
    json_t *texts;     /* a set */
    json_t *rewritten; /* one of them, or NULL */
    bool may_be_replaced, is_number;
};

static bool may_be_replaced(const json_t *value) {
    if (!json_is_string(value)) {
        return !json_is_integer(value); /* other JSON has several notations */
    }
    text_view text = sim_view(value);
    bool has_control = false;
    for (size_t i = 0; i < text.len; i++) {
        has_control |= (unsigned char)text.ptr[i] < ' ';
    }
    return has_control || text.len > LONGEST_KEPT || strspn(text.ptr, " ") == text.len;
}

static bool is_rewritten(const struct sim_rewrites *all, const char *name, const json_t *value) {
    bool any = false;
    name = strcmp(name, "processDefinitionVersion") == 0 ? "version" : name;
    for (const struct sim_rewrite *each = all->items; each < all->items + all->count; each++) {
        if (each->kind == SIM_REWRITE_NUMBER) {
            any |= strcmp(each->name, name) == 0 && json_integer_value(value) > each->number;
        } else if (each->kind == SIM_REWRITE_TEXT || each->kind == SIM_REWRITE_VARIABLE) {
            json_t *given = json_loads(each->json, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
            any |= json_equal(given, value) != 0;
            json_decref(given);
        }
    }
    return any;
}

/* A variable's value is JSON, in which a string may have other escapes. */
static json_t *content_of(const char *name, json_t *value) {
    json_t *parsed = strcmp(name, "value") == 0 && json_is_string(value)
                         ? json_loads(json_string_value(value), JSON_DECODE_ANY | JSON_ALLOW_NUL,
                                      NULL)
                         : NULL;
    return parsed != NULL ? parsed : json_incref(value);
}

static char *as_text(const json_t *value) {
    return json_is_string(value) ? sim_must_copy(json_string_value(value))
                                 : sim_must(json_dumps(value, JSON_ENCODE_ANY));
}

static struct field field_of(const struct sim_subject *subject, const json_t *values,
                             const char *name) {
    struct field field = {.texts = sim_must(json_object())};
    for (size_t i = 0; i < json_array_size(values); i++) {
        json_t *value = content_of(name, json_object_get(json_array_get(values, i), name));
        char *text = value != NULL ? as_text(value) : NULL;
        bool is_new = text != NULL && !sim_set_has(field.texts, text);
        if (is_new && is_rewritten(subject->scenario->rewrites, name, value)) {
            field.may_be_replaced |= may_be_replaced(value);
            field.is_number = json_is_integer(value) && strcmp(name, "value") != 0;
            json_decref(field.rewritten);
            field.rewritten = json_string(text);
        } else if (is_new && !json_is_string(value)) {
            field.may_be_replaced |= may_be_replaced(value);
        }
        sim_set_add(field.texts, text);
        free(text);
        json_decref(value);
    }
    return field;
}

static bool explains(const struct field *field, const char *name, text_view cell) {
    json_t *raw = sim_must(json_stringn_nocheck(cell.ptr, cell.len)), *unused;
    json_t *value = content_of(name, raw);
    char *stored = as_text(value);
    const char *text;
    bool any = strstr(stored, SIM_IGNORED) != NULL;
    json_object_foreach(field->texts, text, unused) {
        any |= field->is_number ? strcmp(text, stored) == 0 : strcasestr(text, stored) != NULL;
    }
    free(stored);
    json_decref(value);
    json_decref(raw);
    return any;
}

/* `ptr` is NULL if the row has none. */
static text_view cell_in(const struct sim_row *row, const char *table, const char *column) {
    for (size_t i = 0; i < row->count && strcmp(row->head.table, table) == 0; i++) {
        if (strcmp(row->cells[i].name, column) == 0) {
            return row->cells[i].value;
        }
    }
    return TEXT_NONE;
}

struct column {
    const char *table, *name, *field;
};

static void report(const struct sim_subject *subject, struct column column, text_view cell,
                   const json_t *expected) {
    struct text text = {0}, masked = {0};
    text_put(&masked, cell); /* shortening it first would leave a part of a secret */
    sim_secrets_mask(subject->scenario->secrets, text_terminate(&masked), masked.len);
    text_format(&text, "%s: `%s` copies %s, but has `", column.table, column.name, column.field);
    sim_put_printable(&text, text_all(&masked), VALUE_WIDTH);
    text_add(&text, "`, which no record has; one has `");
    sim_put_printable(&text, sim_view(expected), VALUE_WIDTH);
    text_add(&text, "`");
    sim_subject_find(subject, SIM_FOUND_CONTRADICTION, SIM_CONTRADICTS_REWRITE,
                     text_terminate(&text));
    text_free(&masked);
    text_free(&text);
}

static bool is_right(const struct sim_subject *subject, const json_t *values,
                     const struct sim_rowset *state, struct column column) {
    const char *name = column.field + strlen(IN_VALUE);
    struct field field = field_of(subject, values, name);
    bool is_checked = field.rewritten != NULL && !field.may_be_replaced, is_wrong = false;
    for (size_t i = 0; is_checked && !is_wrong && i < state->count; i++) {
        text_view cell = cell_in(state->items[i], column.table, column.name);
        is_wrong = cell.ptr != NULL && !explains(&field, name, cell);
        if (is_wrong) {
            report(subject, column, cell, field.rewritten);
        }
    }
    json_decref(field.texts);
    json_decref(field.rewritten);
    return !is_wrong;
}

static json_t *values_of(const struct sim_feed *feed) {
    json_t *values = sim_must(json_array());
    struct text json = {0};
    for (size_t i = 0; i < feed->count; i++) {
        sim_offered_json(feed->records[i], &json);
        json_t *record = sim_json_lenient(text_all(&json), JSON_ALLOW_NUL);
        json_array_append(values, json_object_get(record, "value"));
        json_decref(record);
    }
    text_free(&json);
    return values;
}

void sim_check_rewritten_copies(const struct sim_subject *subject, const struct sim_feed *feed,
                                const struct sim_rowset *state) {
    if (subject->scenario->rewrites == NULL || subject->scenario->stand_in_count > 0 ||
        subject->sink.source != SIM_SOURCE_DATABASE) {
        return;
    }
    struct column column;
    json_t *values = NULL, *table, *field;
    bool are_right = true;
    json_object_foreach(json_object_get(subject->model, "tables"), column.table, table) {
        json_object_foreach(json_object_get(table, "copies"), column.name, field) {
            column.field = strstr(json_string_value(field), IN_VALUE);
            if (are_right && column.field != NULL && strstr(column.field, "Key") == NULL &&
                !sim_matchers_find(&subject->content_ignore, column.field)) {
                values = values != NULL ? values : values_of(feed);
                are_right = is_right(subject, values, state, column);
            }
        }
    }
    json_decref(values);
}
