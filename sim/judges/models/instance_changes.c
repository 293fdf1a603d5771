/* See instance_changes.h. */
#include "sim/judges/models/instance_changes.h"

const uint32_t judge_migrated_intents[UINT8_MAX + 1] = {
    [WG_VT_PROCESS_INSTANCE] = 1u << WG_PI_ELEMENT_MIGRATED | 1u << WG_PI_ANCESTOR_MIGRATED,
    [WG_VT_JOB] = 1u << WG_JOB_MIGRATED,
    [WG_VT_VARIABLE] = 1u << WG_VARIABLE_MIGRATED,
    [WG_VT_INCIDENT] = 1u << WG_INCIDENT_MIGRATED,
    [WG_VT_USER_TASK] = 1u << WG_USER_TASK_MIGRATED,
    [WG_VT_TIMER] = 1u << WG_TIMER_MIGRATED,
    [WG_VT_SIGNAL_SUBSCRIPTION] = 1u << WG_SIGNAL_SUBSCRIPTION_MIGRATED,
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = 1u << WG_PROCESS_SUBSCRIPTION_MIGRATED,
    [WG_VT_COMPENSATION_SUBSCRIPTION] = 1u << WG_COMPENSATION_MIGRATED,
};

void judge_scope_migrate(const struct sim_judges *b, struct judge_scopes *scopes,
                         const struct judge_record *record) {
    struct judge_scope *row = judge_scope_find(scopes, record->key);
    if (row != NULL && record->value_type == WG_VT_PROCESS_INSTANCE) {
        row->element = judge_element_of(b, scopes, record);
    }
}

const struct judge_record *judge_result_in(const struct judge_entry *entry, uint8_t value_type) {
    for (const struct judge_record *r = entry->records; r < entry->records + entry->count; r++) {
        if (r->value_type == value_type && r->record_type != WG_COMMAND) {
            return r;
        }
    }
    return NULL;
}

bool judge_is_part_of(const struct judge_entry *entry, const struct judge_record *record,
                      uint8_t value_type) {
    const struct judge_record *result = judge_result_in(entry, value_type);
    return result != NULL && record < result;
}

const struct sim_judge_element *judge_activated_element(const struct sim_judges *b,
                                                        struct judge_scopes *scopes,
                                                        const struct sim_judge_element *beside,
                                                        struct wg_bytes id) {
    const struct sim_judge_element *e = judge_element_named(
        b, scopes, judge_text_hash(beside->process), judge_text_hash(id), false);
    return e != NULL && e->parent != NULL && e->parent->body ? e->parent : e;
}

struct search {
    const char *name;
    struct wg_bytes found;
};

static void match(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    struct search *search = ctx;
    if (name.len == strlen(search->name) && memcmp(name.ptr, search->name, name.len) == 0) {
        search->found = value;
    }
}

struct wg_bytes judge_raw_in(struct wg_bytes map, const char *name) {
    struct search search = {name, {NULL, 0}};
    judge_map_entries(map, match, &search);
    return search.found;
}

struct wg_bytes judge_text_in(struct wg_bytes map, const char *name) {
    struct wg_bytes text = {NULL, 0};
    judge_map_text(map, name, &text);
    return text;
}

static void keep_key(void *ctx, int64_t number) {
    *(wg_key *)ctx = number;
}

wg_key judge_last_key_in(struct wg_bytes map, const char *name) {
    wg_key key = -1;
    judge_map_ints(map, name, keep_key, &key);
    return key;
}

bool judge_is_due_result(const struct judge_record *result, uint32_t due) {
    due |= JUDGE_REJECTED(PROCESSING_ERROR) | JUDGE_REJECTED(EXCEEDED_BATCH_RECORD_SIZE);
    return result->record_type == WG_EVENT
               ? (due & JUDGE_ACCEPTED) != 0
               : result->rejection < 31 && (due >> result->rejection & 1) != 0;
}
