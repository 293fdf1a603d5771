/* Dumps and copies of the services, and what a restore of the cluster does to them. */
#include "sim/sinks/services/internal.h"
#include "sim/sinks/services/record_list.h"

void sim_service_note_written(struct sim_service *service, uint32_t exporter,
                              wg_partition_id partition, wg_position position) {
    struct sim_writer *writer = sim_writer_of(service->all, exporter, partition);
    if (position > writer->written && position <= sim_service_last_position(service, partition)) {
        writer->written = position;
    }
}

bool sim_services_can_dump(const struct sim_services *services, uint32_t exporter) {
    const struct sim_service_type *type = sim_service_of(services, exporter)->type;
    return type != NULL && type->dump != NULL;
}

struct sim_dumped_positions sim_services_dumped(const struct sim_services *services,
                                                uint32_t exporter, wg_partition_id partition) {
    const struct sim_writer *writer = sim_writer_of(services, exporter, partition);
    return (struct sim_dumped_positions){writer->written_at_dump, writer->acknowledged_at_dump};
}

static size_t writer_count(const struct sim_services *services) {
    const struct sim_scenario *scenario = services->ports.scenario;
    return (size_t)scenario->exporter_count * scenario->cluster.partitions;
}

void sim_services_dump(struct sim_services *services) {
    for (size_t i = 0; i < writer_count(services); i++) {
        services->writers[i].acknowledged_at_dump = services->writers[i].acknowledged;
        services->writers[i].written_at_dump = services->writers[i].written;
    }
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (service->type->dump != NULL) {
            service->type->dump(service->self);
        }
    }
}

void sim_services_load_dump(struct sim_services *services) {
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (service->type->load_dump != NULL) {
            service->type->load_dump(service->self);
            service->has_loaded_dump = true;
        }
    }
}

static void restore_writer(struct sim_services *services, uint32_t exporter, wg_partition_id p) {
    wg_position last = sim_judges_last_position(services->ports.judges, p);
    struct sim_writer *writer = sim_writer_of(services, exporter, p);
    if (sim_service_of(services, exporter)->has_loaded_dump) {
        writer->acknowledged = writer->acknowledged_at_dump;
        writer->written = writer->written_at_dump;
        sim_numbering_unacknowledge(writer, writer->acknowledged);
    }
    sim_service_of(services, exporter)->is_ahead |= writer->written > last;
    writer->acknowledged = last < writer->acknowledged ? last : writer->acknowledged;
    writer->written = last < writer->written ? last : writer->written;
    writer->refusal[0] = '\0';
    sim_numbering_restored(writer, last);
}

void sim_services_restored(struct sim_services *services) {
    const struct sim_scenario *scenario = services->ports.scenario;
    for (wg_partition_id p = 1; p <= scenario->cluster.partitions; p++) {
        for (uint32_t e = 0; e < scenario->exporter_count; e++) {
            restore_writer(services, e, p);
        }
    }
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (service->type->restored != NULL) {
            service->type->restored(service->self, service->has_loaded_dump && !service->is_ahead);
        }
        if (service->type->load_dump != NULL) {
            service->loaded_after = services->sent; /* they would overwrite the new log's records */
        }
        service->has_loaded_dump = service->is_ahead = false;
    }
}

wg_position sim_services_deduplicate_to(const struct sim_services *services, uint32_t exporter,
                                        wg_partition_id partition) {
    if (sim_services_has_position(services, exporter)) {
        return sim_services_position(services, exporter, partition, false);
    }
    const struct sim_service *service =
        services == NULL ? NULL : sim_service_of(services, exporter);
    return service != NULL && service->type == &sim_table_service
               ? sim_list_highest(service->self, exporter, partition)
               : WG_POSITION_NONE;
}

/* --- copies ----------------------------------------------------------------------------------- */

bool sim_services_refuse(const struct sim_services *services, uint32_t exporter) {
    return sim_service_of(services, exporter)->troubles.chance[SIM_TROUBLE_REFUSED] > 0;
}

bool sim_services_are_unreachable(const struct sim_services *services, uint32_t exporter) {
    const uint32_t *chance = sim_service_of(services, exporter)->troubles.chance;
    return chance[SIM_TROUBLE_REFUSED] >= SIM_CERTAIN || chance[SIM_TROUBLE_RESET] >= SIM_CERTAIN ||
           chance[SIM_TROUBLE_BLACK_HOLE] >= SIM_CERTAIN;
}

void sim_services_copy(struct sim_services *services, uint32_t exporter, uint32_t source,
                       const uint32_t *heirs) {
    const struct sim_scenario *scenario = services->ports.scenario;
    struct sim_service *to = sim_service_of(services, exporter);
    const struct sim_service *from = sim_service_of(services, source);
    services->is_purging = true;
    to->type->copy(to->self, from->self, heirs);
    services->is_purging = false;
    to->is_damaged |= from->is_damaged;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= scenario->cluster.partitions; p++) {
            sim_writer_of(services, heirs[e], p)->written = sim_writer_of(services, e, p)->written;
        }
    }
}

bool sim_services_compare(struct sim_services *services, uint32_t exporter, uint32_t other,
                          uint64_t *ret_different) {
    const struct sim_service *one = sim_service_of(services, exporter);
    const struct sim_service *two = sim_service_of(services, other);
    return one->type == two->type && one->type->compare != NULL && !one->is_damaged &&
           !two->is_damaged && one->type->compare(one->self, two->self, ret_different);
}
