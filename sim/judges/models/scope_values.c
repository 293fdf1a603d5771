/* See scope_values.h. */
#include "sim/judges/models/scope_values.h"

#include "sim/judges/models/fields.h"

#define NIL 0xC0
#define TRUE 0xC3 /* and false is one less */

static struct judge_value *named(const struct judge_valued_scope *row, uint64_t name) {
    for (uint32_t i = 0; i < row->values.count; i++) {
        struct judge_value *each = judge_deque_at(&row->values, i);
        if (each->name == name) {
            return each;
        }
    }
    return NULL;
}

static void add_item(void *ctx, uint64_t index, struct wg_bytes item) {
    struct judge_value *list = ctx;
    struct wg_bytes text = judge_content_of(item);
    int64_t number;
    if (judge_int(item, &number)) {
        list->integers += judge_integer_share((int64_t)index + 1, number);
    } else if (text.len > 0) {
        list->texts += judge_text_hash(text);
    }
}

static struct judge_value value_of(struct wg_bytes content) {
    struct judge_value value = {.kind = JUDGE_IS_INTEGER};
    if (content.len == 1 && *content.ptr == NIL) {
        value.kind = JUDGE_IS_NULL;
    } else if (content.len == 1 && (*content.ptr | 1) == TRUE) {
        value = (struct judge_value){
            .kind = JUDGE_IS_OTHER, .is_boolean = true, .number = *content.ptr == TRUE};
    } else if (!judge_int(content, &value.number)) {
        value.number = judge_array_items(content, add_item, &value);
        value.kind = value.number >= 0 ? JUDGE_IS_LIST : JUDGE_IS_OTHER;
        struct wg_bytes text = judge_content_of(content);
        value.text = text.len > 0 ? judge_text_hash(text) : 0;
    }
    return value;
}

/* The variables of a process instance come before it does. */
void judge_value_set(struct judge_scopes *scopes, const struct judge_record *record,
                     uint32_t row_bytes) {
    struct wg_bytes name = {NULL, 0}, content = {NULL, 0};
    wg_key key = judge_key_in(record->value, "scopeKey");
    struct judge_valued_scope *row = key == judge_key_in(record->value, "processInstanceKey")
                                         ? judge_scope_add(scopes, key, row_bytes)
                                         : judge_scope_find(scopes, key);
    if (row == NULL || !judge_map_text(record->value, "name", &name)) {
        return;
    }
    judge_map_bytes(record->value, "value", &content);
    struct judge_value value = value_of(content);
    value.name = judge_text_hash(name);
    value.changed = record->position;
    struct judge_value *known = named(row, value.name);
    known = known != NULL ? known : judge_scope_list_push(&row->values, sizeof value);
    *known = value;
}

struct judge_value judge_value_visible(const struct judge_scopes *scopes, wg_key scope,
                                       struct wg_bytes name) {
    uint64_t hash = judge_text_hash(name);
    for (const struct judge_valued_scope *row; (row = judge_scope_find(scopes, scope)) != NULL;
         scope = row->scope.around) {
        const struct judge_value *found = named(row, hash);
        if (found != NULL) {
            return *found;
        }
    }
    return (struct judge_value){.kind = JUDGE_IS_NULL};
}

static enum judge_outcome boolean_outcome(const struct sim_judge_condition *condition,
                                          struct judge_value variable) {
    if (variable.kind == JUDGE_IS_NULL) {
        return condition->test == SIM_TEST_VARIABLE ? JUDGE_FAILS : JUDGE_NO;
    }
    return !variable.is_boolean                   ? JUDGE_UNKNOWN
           : variable.number == condition->number ? JUDGE_YES
                                                  : JUDGE_NO;
}

/* In FEEL, null is unequal to every number, and neither less nor greater. */
enum judge_outcome judge_condition_outcome(const struct sim_judge_condition *condition,
                                           struct judge_value variable) {
    enum sim_judge_test test = condition->test;
    if (test < SIM_TEST_EQUAL) {
        return test == SIM_TEST_FALSE ? JUDGE_NO : JUDGE_YES;
    }
    if (test > SIM_TEST_OTHER) {
        return boolean_outcome(condition, variable);
    }
    if (test == SIM_TEST_OTHER || variable.kind > JUDGE_IS_INTEGER) {
        return JUDGE_UNKNOWN;
    }
    if (variable.kind == JUDGE_IS_NULL) {
        return test == SIM_TEST_EQUAL     ? JUDGE_NO
               : test == SIM_TEST_UNEQUAL ? JUDGE_YES
                                          : JUDGE_FAILS;
    }
    bool holds = test == SIM_TEST_LESS      ? variable.number < condition->number
                 : test == SIM_TEST_GREATER ? variable.number > condition->number
                 : (variable.number == condition->number) == (test == SIM_TEST_EQUAL);
    return holds ? JUDGE_YES : JUDGE_NO;
}

void judge_valued_scope_drop(struct judge_scopes *scopes, wg_key key) {
    struct judge_valued_scope *row = judge_scope_find(scopes, key);
    if (row != NULL) {
        judge_deque_free(&row->values);
        judge_scope_drop(scopes, key);
    }
}

static void free_values(void *, void *row) {
    judge_deque_free(&((struct judge_valued_scope *)row)->values);
}

void judge_valued_scopes_free(void *scopes) {
    judge_scopes_each(scopes, free_values, NULL);
    judge_scopes_free(scopes);
}
