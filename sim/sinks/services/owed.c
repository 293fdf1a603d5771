/* What a service may know of the judges' account of an exporter. */
#include "sim/judges/rule.h"
#include "sim/sinks/services/internal.h"
#include "sim/world/spec/upgrades.h"

const struct sim_exporter_options *sim_services_build_on(const struct sim_services *services,
                                                         wg_node_id node, uint32_t exporter) {
    const struct sim_judges *judges = services->ports.judges; /* a reference run has none */
    uint32_t upgrades = judges == NULL ? 0 : judges->brokers[node].upgrades;
    return sim_build_after(services->ports.scenario, upgrades, exporter);
}

wg_position sim_service_owed_after(const struct sim_service *service, uint32_t exporter,
                                   wg_partition_id partition) {
    const struct sim_judges *judges = service->all->ports.judges;
    return sim_judges_owes(judges, partition, exporter)
               ? judge_ledger_whole_after(judge_ledger(judges, partition, exporter))
               : WG_POSITION_MAX;
}

wg_position sim_service_written_off_to(const struct sim_service *service, uint32_t exporter,
                                       wg_partition_id partition) {
    return judge_ledger(service->all->ports.judges, partition, exporter)->written_off_to;
}

const struct search_hooks *sim_service_search_hooks(const struct sim_service *service) {
    return service->all->ports.search_hooks;
}

bool sim_service_exceeds_budget(const struct sim_service *service) {
    return service->all->ports.scenario->budget_exceed;
}

void sim_service_note_other_document(struct sim_service *service, uint32_t exporter) {
    const struct sim_services_ports *ports = &service->all->ports;
    if (ports->judges == NULL || exporter >= ports->scenario->exporter_count) {
        return;
    }
    const struct sim_exporter_options *entry = &ports->scenario->exporters[exporter];
    if (entry->path != NULL && !entry->sink.has_state) {
        sim_judges_not_checked_because(
            ports->judges, SIM_UNCHECKED_STATE_NOT_COMPARED, (int32_t)exporter,
            "it shares its search engine, so only documents that are records are checked; give "
            "it a service of its own",
            1);
    }
}

void sim_service_weigh(struct sim_service *service, uint32_t rule) {
    judge_weigh(service->all->ports.judges, rule);
}

void sim_service_not_checked(struct sim_service *service, enum sim_unchecked code,
                             uint32_t exporter, const char *reason, uint64_t count) {
    sim_judges_not_checked_because(service->all->ports.judges, code, (int32_t)exporter, reason,
                                   count);
}

void sim_service_excused(struct sim_service *service, const char *invariant, const char *reason,
                         uint64_t count) {
    sim_judges_excused(service->all->ports.judges, invariant, reason, count);
}

wg_position sim_service_last_position(const struct sim_service *service,
                                      wg_partition_id partition) {
    const struct sim_judges *judges = service->all->ports.judges;
    return judges != NULL ? sim_judges_last_position(judges, partition) : WG_POSITION_MAX;
}

bool sim_service_is_added(const struct sim_service *service, uint32_t exporter,
                          wg_partition_id partition, wg_position position) {
    const struct sim_judges *judges = service->all->ports.judges;
    wg_position first = judge_ledger(judges, partition, exporter)->tally.added_from;
    return first > 0 && position >= first;
}

bool sim_service_may_be_restored(const struct sim_service *service) {
    return service->all->ports.judges->setup->restores;
}

wg_time sim_service_calm_since(const struct sim_service *service, uint32_t exporter,
                               wg_partition_id partition) {
    const struct sim_judges *judges = service->all->ports.judges;
    wg_node_id leader = judge_leader(judges, partition);
    if (leader == WG_NODE_NONE || judge_enabled_on(judges, leader, partition, exporter)->absent) {
        return WG_TIME_NEVER;
    }
    wg_time until =
        judge_disturbed(judges, judge_at_replica(leader, partition), JUDGE_DELAYS_EXPORTER_TASKS)
            .until;
    return until < judges->now ? until : WG_TIME_NEVER;
}

wg_position sim_service_leader_position(const struct sim_service *service, uint32_t exporter,
                                        wg_partition_id partition) {
    wg_node_id leader = judge_leader(service->all->ports.judges, partition);
    return leader == WG_NODE_NONE
               ? WG_POSITION_NONE
               : sim_writer_of(service->all, exporter, partition)->position_on[leader];
}
