/* Follows each command that creates an instance from its request to its event. */
#include "sim/judges/rules/process/creations.h"

#include "sim/base/request_ids.h"

void judge_creations_note(struct judge_creations *all, const struct judge_record *record) {
    uint64_t request;
    if (!all->is_initialised) {
        judge_bits_init(&all->created);
        all->is_initialised = true;
    }
    if (record->record_type == WG_COMMAND && record->request_id != UINT64_MAX) {
        judge_map_put(&all->waiting, (uint64_t)record->position, record->request_id);
    } else if (record->source > 0 &&
               judge_map_get(&all->waiting, (uint64_t)record->source, &request)) {
        judge_map_remove(&all->waiting, (uint64_t)record->source);
        if (record->record_type == WG_EVENT) {
            judge_bits_set(&all->created, sim_request_number(request));
        }
    }
}

bool judge_creations_have(const struct judge_creations *all, uint64_t request_id) {
    return judge_bits_get(&all->created, sim_request_number(request_id));
}

void judge_creations_free(struct judge_creations *all) {
    judge_map_free(&all->waiting);
    judge_bits_free(&all->created);
}
