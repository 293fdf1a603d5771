/* Dumps of the services, and what a restore of the cluster does to them. */
#include "sim/sinks/services/internal.h"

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
            service->type->restored(service->self, service->has_loaded_dump);
        }
        if (service->type->load_dump != NULL) {
            service->loaded_after = services->sent; /* they would overwrite the new log's records */
        }
        service->has_loaded_dump = false;
    }
}
