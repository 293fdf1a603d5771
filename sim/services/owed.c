/* What a service may know of the judges' account of an exporter. */
#include "sim/judges/models/models.h"
#include "sim/services/internal.h"

bool sim_service_was_owed_all(const struct sim_service *service, uint32_t exporter,
                              wg_partition_id partition) {
    const struct sim_judges *judges = service->all->ports.judges;
    const struct judge_ledger *ledger = judge_ledger(judges, partition, exporter);
    return ledger->excused == 0 && ledger->restored == 0 && !judges->setup->budget_exceeded &&
           sim_judges_owes(judges, partition, exporter);
}
