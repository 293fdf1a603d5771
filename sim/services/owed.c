/* What a service may know of the judges' account of an exporter. */
#include "sim/judges/models/models.h"
#include "sim/services/internal.h"

wg_position sim_service_owed_after(const struct sim_service *service, uint32_t exporter,
                                   wg_partition_id partition) {
    const struct sim_judges *judges = service->all->ports.judges;
    return sim_judges_owes(judges, partition, exporter)
               ? judge_ledger(judges, partition, exporter)->excused
               : WG_POSITION_MAX;
}

bool sim_service_exceeds_budget(const struct sim_service *service) {
    return service->all->ports.judges->setup->budget_exceeded;
}

void sim_service_not_checked(struct sim_service *service, const char *invariant, uint32_t exporter,
                             const char *reason, uint64_t count) {
    sim_judges_not_checked(service->all->ports.judges, invariant, (int32_t)exporter, reason, count);
}

void sim_service_excused(struct sim_service *service, const char *invariant, const char *reason,
                         uint64_t count) {
    sim_judges_excused(service->all->ports.judges, invariant, reason, count);
}
