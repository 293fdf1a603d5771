/* What checkers need to follow migrations and modifications of process instances. */
#ifndef SIM_JUDGES_MODELS_INSTANCE_CHANGES_H
#define SIM_JUDGES_MODELS_INSTANCE_CHANGES_H

#include "sim/judges/models/scopes.h"
#include "waggle/intents.h"

/* By value type, a bit for each event that moves an entity to another process definition. */
extern const uint32_t judge_migrated_intents[UINT8_MAX + 1];

static inline bool judge_is_migrated_intent(uint8_t value_type, uint8_t intent) {
    return (judge_migrated_intents[value_type] >> (intent % 32) & 1) != 0;
}

/* Gives the row of a migrated element instance its new element. */
void judge_scope_migrate(const struct sim_judges *b, struct judge_scopes *scopes,
                         const struct judge_record *record);

/* Whether the record is such an event, which is no step in the life of its entity. */
static inline bool judge_follow_migration(const struct sim_judges *b, struct judge_scopes *scopes,
                                          const struct judge_record *record) {
    if (!judge_is_migrated_intent(record->value_type, record->intent) ||
        record->record_type != WG_EVENT) {
        return false;
    }
    judge_scope_migrate(b, scopes, record);
    return true;
}

/* The event or rejection of that value type in the entry; NULL if there is none. */
const struct judge_record *judge_result_in(const struct judge_entry *entry, uint8_t value_type);
/* Whether the record is part of a migration or modification, whose own event comes last. */
bool judge_is_part_of(const struct judge_entry *entry, const struct judge_record *record,
                      uint8_t value_type);

/* What a modification means by that ID in the process of `beside`: the body, if it has one. */
const struct sim_judge_element *judge_activated_element(const struct sim_judges *b,
                                                        struct judge_scopes *scopes,
                                                        const struct sim_judge_element *beside,
                                                        struct wg_bytes id);

/* A property of a MessagePack map as it is encoded; empty if there is none. */
struct wg_bytes judge_raw_in(struct wg_bytes map, const char *name);
/* The same for the content of a string. */
struct wg_bytes judge_text_in(struct wg_bytes map, const char *name);
/* The last integer of an array property; -1 if there is none. */
wg_key judge_last_key_in(struct wg_bytes map, const char *name);

/* Whether commands that the engine wrote for a later batch may still be waiting. */
struct judge_backlog {
    wg_position last_deferred;
};
static inline void judge_backlog_note(struct judge_backlog *backlog,
                                      const struct judge_record *record) {
    if (record->record_type == WG_COMMAND && record->source > 0 && !record->skip) {
        backlog->last_deferred = record->position;
    }
}

/* What a client's command may result in: a bit for each type of rejection, and this one. */
#define JUDGE_ACCEPTED (UINT32_C(1) << 31)
#define JUDGE_REJECTED(type) (UINT32_C(1) << WG_REJECT_##type)
/* Unexpected failures are left to the checker command-results. */
bool judge_is_due_result(const struct judge_record *result, uint32_t due);

#endif
