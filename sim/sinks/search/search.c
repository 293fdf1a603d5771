/* The service `search`: requests go to the search engine (engine.h), and everything that happens
 * around it to its checkers (hooks.h). */
#include "sim/base/counter_names.h"
#include "sim/sinks/search/growth.h"
#include "sim/sinks/search/second_copy.h"
#include "sim/sinks/search/hooks.h"
#include "sim/sinks/search/search.h"

#include <stdlib.h>

struct search {
    struct search_engine engine;
    const struct search_hooks *hooks;
    struct search_checks *checks;
};

static void *create_unchecked(struct sim_service *service,
                              const struct sim_service_options *options) {
    struct search *search = sim_must_zeros(sizeof *search);
    search_engine_init(&search->engine, service, options);
    return search;
}

static void destroy_unchecked(void *self) {
    search_engine_done(&((struct search *)self)->engine);
    free(self);
}

static void serve_unchecked(void *self, const struct sim_service_request *request,
                            struct sim_service_answer *answer) {
    search_engine_serve(&((struct search *)self)->engine, request, answer);
}

static enum sim_listing_state list(void *self, bool with_records, struct text *out) {
    return search_engine_list(&((struct search *)self)->engine, with_records, out);
}

const struct sim_service_type sim_unchecked_search_service = {.create = create_unchecked,
                                                              .destroy = destroy_unchecked,
                                                              .serve = serve_unchecked,
                                                              .list = list};

static void observe_write(const struct search_call *call, const struct search_write *write,
                          const struct search_version *before, text_view source) {
    search_growth_write(call, write, before, source);
    if (source.len > 0 && !search_is_alive(before)) {
        search_explain_second_copy(call, write);
    }
}

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    struct search *search = create_unchecked(service, options);
    search->engine.measures = observe_write;
    search->engine.measure_expiry = search_growth_expire;
    search->hooks = sim_service_search_hooks(service);
    search->checks = search->hooks->create(&search->engine);
    return search;
}

static void destroy(void *self) {
    struct search *search = self;
    search->hooks->destroy(search->checks);
    destroy_unchecked(search);
}

static void serve(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer) {
    struct search *search = self;
    search->hooks->before_request(search->checks, request);
    search_engine_serve(&search->engine, request, answer);
    search->hooks->after_request(search->checks, answer);
}

static bool strike(void *self, enum sim_blow blow) {
    struct search *search = self;
    if (blow == SIM_BLOW_RESTORE || blow == SIM_BLOW_TEMPLATE_LOSS) {
        search->hooks->damaged(search->checks);
    }
    bool had_effect = search_engine_strike(&search->engine, blow);
    if (search->engine.has_lost) {
        search_growth_recount(&search->engine);
    }
    return had_effect;
}

static void filters(void *self, uint32_t exporter, const struct sim_exporter_options *build,
                    const struct wg_record_filter *filter) {
    struct search *search = self;
    search->hooks->filters(search->checks, exporter, build, filter);
}

static void witness(void *self, uint32_t exporter, wg_partition_id partition,
                    const struct wg_record *record) {
    struct search *search = self;
    search->hooks->witness(search->checks, exporter, partition, record);
}

static void call(void *self, const struct sim_fact *fact) {
    struct search *search = self;
    search->hooks->call(search->checks, fact);
}

static void sending(void *self, const struct sim_outgoing_request *request) {
    struct search *search = self;
    search->hooks->sending(search->checks, request);
}

static void ended(void *self, const struct sim_outgoing_request *request, uint32_t status) {
    struct search *search = self;
    search->hooks->ended(search->checks, request, status);
}

static void acknowledged(void *self, uint32_t exporter, wg_partition_id partition,
                         wg_position position, text_view metadata) {
    struct search *search = self;
    search->hooks->acknowledged(search->checks, exporter, partition, position, metadata);
}

static void dump(void *self) { search_engine_dump(&((struct search *)self)->engine); }

static void load_dump(void *self) {
    struct search *search = self;
    search->hooks->damaged(search->checks);
    search_engine_load_dump(&search->engine);
    search_growth_recount(&search->engine);
}

static bool compare(const void *self, const void *other, uint64_t *ret_different) {
    const struct search *one = self, *two = other;
    return search_engine_compare(&one->engine, &two->engine, ret_different);
}

static void copy(void *self, void *source, const uint32_t *heirs) {
    struct search *to = self, *from = source;
    search_engine_advance(&to->engine);
    if (to->engine.check_records != NULL) {
        to->engine.check_records(&to->engine);
    }
    search_engine_copy(&to->engine, &from->engine, heirs);
    search_growth_recount(&to->engine);
    to->hooks->copied(to->checks, from->checks);
}

static void restored(void *self, bool from_dump) {
    struct search *search = self;
    search->hooks->restored(search->checks, from_dump);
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
    search->hooks->purged(search->checks);
}

static bool is_settling(void *self) {
    struct search *search = self;
    return search->hooks->is_settling(search->checks);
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
    sim_service_figure(engine->service, sim_counter_documents, documents);
    sim_service_figure(engine->service, "documentBytes", bytes);
    if (engine->late_searches > 0) {
        sim_service_figure(engine->service, sim_counter_late_searches, engine->late_searches);
    }
}

static void measure(void *self) {
    struct search *search = self;
    search_engine_advance(&search->engine);
    tell_figures(&search->engine);
}

static void finish(void *self) {
    struct search *search = self;
    search_engine_advance(&search->engine);
    search_growth_finish(&search->engine);
    search->hooks->finish(search->checks);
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
                                                    .copy = copy,
                                                    .compare = compare,
                                                    .list = list,
                                                    .restored = restored,
                                                    .is_settling = is_settling,
                                                    .measure = measure,
                                                    .finish = finish,
                                                    .count = count,
                                                    .clear = clear,
                                                    .purged = purged};
