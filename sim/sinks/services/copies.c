/* See copies.h. */
#include "sim/sinks/services/copies.h"

#include "sim/judges/rule.h"
#include "sim/sinks/services/internal.h"

/* NULL if there are none: a document may name any partition. */
static struct judge_holdings *holdings_of(const struct sim_service *service,
                                          const struct sim_held_record *record) {
    const struct sim_judges *judges = service->all->ports.judges;
    bool exists = judges != NULL && record->partition >= 1 &&
                  record->partition <= judges->setup->partition_count;
    return exists ? &judge_ledger(judges, record->partition, record->exporter)->holdings : NULL;
}

bool sim_service_holds_once(const struct sim_service *service,
                            const struct sim_held_record *record) {
    const struct judge_holdings *holdings = holdings_of(service, record);
    if (holdings == NULL || record->position < 1 || record->position > holdings->records.count) {
        return false;
    }
    const struct judge_holding *holding =
        sim_paged_at(&holdings->records, (uint32_t)record->position - 1);
    return holding->copies == 1;
}

void sim_service_note_other_index(struct sim_service *service, const struct sim_held_record *record,
                                  bool has_other_version) {
    struct judge_holdings *holdings = holdings_of(service, record);
    holdings->in_two_indices++;
    holdings->in_two_versions += has_other_version;
}
