/* A request that keeps failing must not keep growing while its exporter gets no new record. Such an
 * exporter adds the retried record, or its whole batch, to the request again. A long outage then
 * takes the request above any size limit.
 *
 * The request of a cleanup task rightly grows as more becomes due. So only the kind of request that
 * delivers records counts, and not that of a built-in exporter, which may use one kind for both. */
#include "sim/sinks/services/internal.h"

enum {
    LEAST_GROWTH = 8, /* bytes; a counter of attempts or a time grows by less */
    GROWTHS = 6       /* a thread may still add records that it accepted before the failure */
};

void sim_retry_growth_note_export(struct sim_services *services, const struct sim_fact *fact) {
    struct sim_writer *writer = sim_writer_of(services, (uint32_t)fact->b, fact->partition);
    if (writer->offered != (wg_position)fact->d) {
        writer->offered = (wg_position)fact->d;
        sim_writer_of(services, (uint32_t)fact->b, 1)->new_records++; /* they may share a batch */
    }
}

/* The records were in the largest or the last request before their acknowledgement. */
void sim_retry_growth_note_acknowledgement(struct sim_writer *writer) {
    if (writer->succeeded.most_bytes > 0) {
        writer->delivering = writer->succeeded;
    }
    writer->succeeded.most_bytes = 0;
}

static void note_success(struct sim_request_kinds *succeeded, uint64_t kind, size_t bytes) {
    succeeded->last = kind;
    if (bytes > succeeded->most_bytes) {
        *succeeded = (struct sim_request_kinds){kind, kind, bytes};
    }
}

static bool may_deliver(const struct sim_request_kinds *delivering, uint64_t kind) {
    return delivering->most_bytes == 0 || delivering->largest == kind || delivering->last == kind;
}

static void report(struct sim_service *service, const struct sim_exchange_caller *caller,
                   const struct sim_retried_request *retried) {
    sim_service_violate(service, "plugin-contract", sim_reason("retry-grows"), SIM_BLAME_PLUGIN,
                        caller->partition, (int32_t)caller->exporter,
                        "a failing request of exporter %s grew in %u retries from %zu to %zu "
                        "bytes, although no new record arrived",
                        sim_service_scenario(service)->exporters[caller->exporter].id,
                        retried->growths, retried->first_bytes, retried->bytes);
}

/* Several different requests may be in flight, and fail in the order of their sizes. Bodies are
 * read only once they grow, so the first growth has nothing to be compared with. */
static bool repeats_record(struct sim_writer *writer, const struct sim_http_request *request) {
    struct sim_retried_request *retried = &writer->retried;
    struct sim_request_contents before = retried->contents;
    retried->contents = sim_request_contents_of(request, writer->offered);
    return retried->growths == 0 || sim_request_repeats(before, retried->contents);
}

void sim_retry_growth_note_request(struct sim_service *service,
                                   const struct sim_exchange_caller *caller, uint64_t kind,
                                   const struct sim_http_request *request, bool has_failed) {
    struct sim_writer *writer = sim_writer_of(service->all, caller->exporter, caller->partition);
    struct sim_retried_request *retried = &writer->retried;
    size_t bytes = request->body_bytes;
    if (sim_service_scenario(service)->exporters[caller->exporter].path == NULL ||
        writer->offered <= writer->acknowledged) {
        return;
    }
    if (!has_failed) {
        note_success(&writer->succeeded, kind, bytes);
    } else if (!may_deliver(&writer->delivering, kind)) {
        return;
    }
    uint64_t records = sim_writer_of(service->all, caller->exporter, 1)->new_records;
    bool is_current = retried->bytes > 0 && retried->records == records;
    if (is_current && kind != retried->kind && (!has_failed || bytes <= retried->bytes)) {
        return; /* such as a login between the attempts */
    }
    if (!has_failed) {
        retried->bytes = 0;
    } else if (!is_current || kind != retried->kind || bytes < retried->bytes) {
        *retried = (struct sim_retried_request){kind, bytes, bytes, records, 0, {0}};
    } else {
        bool has_grown = bytes >= retried->bytes + LEAST_GROWTH;
        retried->bytes = bytes;
        if (has_grown && repeats_record(writer, request) && ++retried->growths == GROWTHS) {
            report(service, caller, retried);
        }
    }
}
