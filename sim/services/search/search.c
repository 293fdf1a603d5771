/* The service `search`: requests go to the search engine (engine.h), committed records to the
 * judges that will look into it (judges.h). */
#include "sim/services/search/judges.h"

#include <stdlib.h>

struct search {
    struct search_engine engine;
    struct search_layout *layout;
    struct operator_view *view; /* NULL = nobody writes for web applications */
    uint32_t viewed;            /* the exporter that does */
};

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    const struct sim_scenario *scenario = sim_service_scenario(service);
    struct search *search = sim_must_zeros(sizeof *search);
    search_engine_init(&search->engine, service, options);
    search->engine.check_records = search_check_sequences_so_far;
    search->layout = search_layout_new(&search->engine);
    for (uint32_t i = 0; i < scenario->exporter_count && search->view == NULL; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        if (exporter->service != 0 && &scenario->services[exporter->service - 1] == options &&
            exporter->type != NULL && strcmp(exporter->type, "camunda") == 0) {
            search->view = operator_view_new(&search->engine, i);
            search->viewed = i;
        }
    }
    return search;
}

static void destroy(void *self) {
    struct search *search = self;
    if (search->view != NULL) {
        operator_view_free(search->view);
    }
    search_layout_free(search->layout);
    search_engine_done(&search->engine);
    free(search);
}

static void serve(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer) {
    struct search *search = self;
    search_layout_begin(search->layout, request);
    search_engine_serve(&search->engine, request, answer);
    search_layout_end(search->layout, answer);
    if (search->view != NULL) {
        operator_view_check_tasks(search->view);
    }
}

static bool strike(void *self, enum sim_blow blow) {
    struct search *search = self;
    if (blow == SIM_BLOW_RESTORE || blow == SIM_BLOW_TEMPLATE_LOSS) {
        search_layout_damaged(search->layout);
    }
    return search_engine_strike(&search->engine, blow);
}

static void filters(void *self, uint32_t exporter, const struct sim_exporter_options *build,
                    const struct wg_record_filter *filter) {
    search_layout_filter(((struct search *)self)->layout, exporter, build, filter);
}

static void witness(void *self, uint32_t exporter, wg_partition_id partition,
                    const struct wg_record *record) {
    struct search *search = self;
    search_layout_witness(search->layout, exporter, partition, record);
    if (search->view != NULL) {
        operator_view_witness(search->view, exporter, partition, record);
    }
}

static void call(void *self, const struct sim_fact *fact) {
    search_layout_call(((struct search *)self)->layout, fact);
}

static void sending(void *self, const struct sim_outgoing_request *request) {
    search_layout_sending(((struct search *)self)->layout, request);
}

static void ended(void *self, const struct sim_outgoing_request *request, uint32_t status) {
    search_layout_ended(((struct search *)self)->layout, request, status);
}

static void acknowledged(void *self, uint32_t exporter, wg_partition_id partition,
                         wg_position position, text_view metadata) {
    struct search *search = self;
    if (search->view != NULL && exporter == search->viewed) {
        operator_view_acknowledged(search->view, partition, position, metadata);
    }
}

static void dump(void *self) { search_engine_dump(&((struct search *)self)->engine); }

static void load_dump(void *self) {
    struct search *search = self;
    search_layout_damaged(search->layout);
    search_engine_load_dump(&search->engine);
}

static void restored(void *self, bool from_dump) {
    struct search *search = self;
    if (search->view != NULL) {
        operator_view_restored(search->view, from_dump);
    }
}

static uint64_t count(void *self, uint32_t exporter) {
    return search_count_exported(&((struct search *)self)->engine, exporter);
}

static void clear(void *self, uint32_t exporter) {
    search_delete_exported(&((struct search *)self)->engine, exporter);
}

/* No later fault undoes the purge: the checkers know nothing of the old logs any more. */
static void purged(void *self) {
    struct search *search = self;
    struct search_engine *engine = &search->engine;
    search_engine_make_permanent(engine);
    for (uint32_t i = 0; i < engine->exporters * engine->partitions; i++) {
        sim_paged_free(&engine->streams[i].stored_at);
    }
    /* Documents that were not purged are those of a discarded log, as after a restore. */
    if (search->view != NULL && search_count_exported(engine, search->viewed) == 0) {
        operator_view_free(search->view);
        search->view = operator_view_new(engine, search->viewed);
    }
}

static bool is_settling(void *self) {
    struct search *search = self;
    return search->view != NULL && operator_view_is_settling(search->view);
}

static void tell_figures(const struct search_engine *engine) {
    uint64_t indices = 0, documents = 0, bytes = 0;
    for (const struct search_index *index = engine->indices; index != NULL; index = index->next) {
        indices++;
        for (uint32_t i = 0; i < search_index_count(index); i++) {
            struct search_version version = search_index_newest(index, i);
            documents += search_is_alive(&version);
            bytes += version.source_len;
        }
    }
    sim_service_figure(engine->service, "indices", indices);
    sim_service_figure(engine->service, "expiredIndices", engine->expired_indices);
    sim_service_figure(engine->service, "documents", documents);
    sim_service_figure(engine->service, "documentBytes", bytes);
}

static void finish(void *self) {
    struct search *search = self;
    search_engine_advance(&search->engine);
    tell_figures(&search->engine);
    search_judge_sequences(&search->engine);
    if (search->view != NULL) {
        operator_view_finish(search->view);
    }
}

const struct sim_service_type sim_search_service = {.create = create,
                                                    .destroy = destroy,
                                                    .serve = serve,
                                                    .strike = strike,
                                                    .witness = witness,
                                                    .filters = filters,
                                                    .call = call,
                                                    .sending = sending,
                                                    .ended = ended,
                                                    .acknowledged = acknowledged,
                                                    .dump = dump,
                                                    .load_dump = load_dump,
                                                    .restored = restored,
                                                    .is_settling = is_settling,
                                                    .finish = finish,
                                                    .count = count,
                                                    .clear = clear,
                                                    .purged = purged};
