/* See omitted_kinds.h. */
#include "sim/storage_checks/experiments/omitted_kinds.h"

#include "sim/base/memory.h"
#include "sim/sinks/model/values.h"

#include <stdio.h>

enum { NAME_BYTES = 32 };

static void add_record(json_t *set, wg_partition_id partition, wg_position position) {
    char name[NAME_BYTES];
    snprintf(name, sizeof name, "%u %lld", partition, (long long)position);
    sim_set_add(set, name);
}

void sim_kinds_note_exported(struct sim_omitted_kinds *kinds, wg_partition_id partition,
                             const struct wg_record *record) {
    char kind[NAME_BYTES];
    snprintf(kind, sizeof kind, "%u %u %u", record->record_type, record->value_type,
             record->intent);
    kinds->exported = kinds->exported != NULL ? kinds->exported : sim_must(json_object());
    add_record(sim_member(kinds->exported, kind), partition, record->position);
}

void sim_kinds_note_stored(struct sim_omitted_kinds *kinds, wg_partition_id partition,
                           wg_position position) {
    kinds->stored = kinds->stored != NULL ? kinds->stored : sim_must(json_object());
    add_record(kinds->stored, partition, position);
}

bool sim_kinds_has_omitted(const struct sim_omitted_kinds *kinds) {
    const char *kind, *record;
    json_t *records, *unused;
    bool has_omitted = false;
    json_object_foreach(kinds->exported, kind, records) {
        bool is_stored = false;
        json_object_foreach(records, record, unused) {
            is_stored |= sim_set_has(kinds->stored, record);
        }
        has_omitted |= !is_stored && json_object_size(records) > 1;
    }
    return has_omitted;
}

void sim_kinds_done(struct sim_omitted_kinds *kinds) {
    json_decref(kinds->exported);
    json_decref(kinds->stored);
}
