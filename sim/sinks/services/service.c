/* The services of a run, and the world as each of them sees it: time, chance, faults, judges.
 *
 * Invariant: a service draws from its own stream only, and draws for a fault only while that holds.
 */
#include "sim/base/counter_names.h"
#include "sim/base/memory.h"
#include "sim/judges/models/holdings.h"
#include "sim/sinks/services/internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_STREAM (UINT64_C(1) << 32) /* below it are those of the exporters' own sinks */

enum { SITE_OWN = 2, SITE_TROUBLE };

static const struct sim_service_type *const types[] = {
    [SIM_SERVICE_TABLE] = &sim_table_service,
    [SIM_SERVICE_TOPIC] = &sim_topic_service,
    [SIM_SERVICE_RING] = &sim_ring_service,
    [SIM_SERVICE_RECEIVER] = &sim_receiver_service,
    [SIM_SERVICE_DATABASE] = &sim_database_service};

struct sim_services *sim_services_new(const struct sim_services_ports *ports) {
    const struct sim_scenario *scenario = ports->scenario;
    size_t writers = (size_t)scenario->exporter_count * scenario->cluster.partitions;
    struct sim_services *services = sim_must_zeros(sizeof *services);
    services->ports = *ports;
    services->exchanges.elem = sizeof(struct sim_exchange *);
    services->writers = sim_must_zeros((writers + 1) * sizeof *services->writers);
    for (size_t i = 0; i < writers; i++) {
        services->writers[i].acknowledged = services->writers[i].written = WG_POSITION_NONE;
        sim_numbering_init(&services->writers[i], scenario->cluster.brokers);
    }
    services->list = sim_must_zeros((scenario->service_count + 1) * sizeof *services->list);
    for (uint32_t i = 0; i <= scenario->service_count; i++) {
        struct sim_service *service = &services->list[i];
        service->all = services;
        service->figures.elem = sizeof(struct sim_figure);
        sim_stream_init(&service->stream, ports->choices, SIM_CONCERN_SINK, FIRST_STREAM + i);
        if (i < scenario->service_count) {
            service->options = &scenario->services[i];
            bool is_search = (ports->judges == NULL && !ports->has_any_service) ||
                             service->options->kind == SIM_SERVICE_SEARCH;
            service->type = is_search ? ports->search : types[service->options->kind];
            service->self = service->type->create(service, service->options);
        }
    }
    return services;
}

void sim_services_free(struct sim_services *services) {
    sim_exchanges_free(services);
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        service->type->destroy(service->self);
        judge_deque_free(&service->figures);
    }
    const struct sim_scenario *scenario = services->ports.scenario;
    for (size_t i = 0; i < (size_t)scenario->exporter_count * scenario->cluster.partitions; i++) {
        sim_numbering_done(&services->writers[i]);
    }
    free(services->list);
    free(services->writers);
    free(services);
}

struct sim_service *sim_service_of(const struct sim_services *services, uint32_t exporter) {
    const struct sim_scenario *scenario = services->ports.scenario;
    uint32_t number = scenario->exporters[exporter].service;
    return &services->list[number == 0 ? scenario->service_count : number - 1];
}

struct sim_writer *sim_writer_of(const struct sim_services *services, uint32_t exporter,
                                 wg_partition_id partition) {
    size_t exporters = services->ports.scenario->exporter_count;
    return &services->writers[(partition - 1) * exporters + exporter];
}

void sim_services_due(struct sim_services *services, uint32_t what, uint64_t which) {
    if (what == SIM_DUE_WAKE) {
        services->list[which].type->wake(services->list[which].self);
    } else {
        sim_exchange_due(services, what, which);
    }
}

/* --- what happens in the run ------------------------------------------------------------------ */

static void measure(struct sim_service *service, bool may_change) {
    const struct sim_services_ports *ports = &service->all->ports;
    struct sim_holding_counts counts = {0};
    bool advances = service->options->kind == SIM_SERVICE_SEARCH;
    if (service->type->measure != NULL && (may_change || !advances)) {
        service->type->measure(service->self);
    }
    for (uint32_t e = 0; e < ports->scenario->exporter_count; e++) {
        if (sim_service_of(service->all, e) == service) {
            sim_judges_add_holdings(ports->judges, e, &counts);
        }
    }
    sim_service_figure(service, "requests", service->requests);
    sim_service_figure(service, "failedRequests", service->failed_requests);
    sim_service_figure(service, sim_counter_records, counts.held);
    sim_service_figure(service, "storedTwice", counts.twice);
    sim_service_figure(service, "overwrittenEqual", counts.equal);
    sim_service_figure(service, "overwrittenOther", counts.other);
    sim_service_figure(service, "lost", counts.lost);
}

void sim_services_end_scenario(struct sim_services *services) {
    for (struct sim_service *service = services->list;
         !services->is_measured && service->type != NULL; service++) {
        measure(service, true);
    }
    services->is_measured = true;
}

void sim_services_peek(struct sim_services *services, uint32_t service,
                       void (*take)(void *ctx, const struct sim_figure *figure), void *ctx) {
    struct sim_service *own = &services->list[service];
    struct judge_deque kept = own->figures;
    own->figures = (struct judge_deque){.elem = kept.elem};
    measure(own, false);
    for (uint32_t i = 0; i < own->figures.count; i++) {
        take(ctx, judge_deque_at(&own->figures, i));
    }
    judge_deque_free(&own->figures);
    own->figures = kept;
}

static void enter_phase(struct sim_services *services, uint64_t phase) {
    services->is_healed = phase >= SIM_PHASE_HEAL;
    if (phase == SIM_PHASE_END) {
        sim_services_end_scenario(services);
    }
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (phase == SIM_PHASE_CHAOS && service->type->start != NULL) {
            service->type->start(service->self);
        } else if (phase == SIM_PHASE_END && service->type->finish != NULL) {
            service->type->finish(service->self);
        }
    }
}

static void note_acknowledgement(struct sim_services *services, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->b;
    wg_position position = (wg_position)fact->c;
    const struct sim_service *service = sim_service_of(services, exporter);
    struct sim_writer *writer = sim_writer_of(services, exporter, fact->partition);
    writer->acknowledged = position > writer->acknowledged ? position : writer->acknowledged;
    sim_numbering_acknowledged(writer, fact->node, position);
    sim_retry_growth_note_acknowledgement(writer);
    if (service->type != NULL && service->type->acknowledged != NULL) {
        service->type->acknowledged(service->self, exporter, fact->partition, position,
                                    (text_view){fact->ptr, fact->len});
    }
}

static void note_filter(struct sim_services *services, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->b;
    const struct sim_service *service = sim_service_of(services, exporter);
    if (service->type != NULL && service->type->filters != NULL && fact->ptr != NULL &&
        fact->node < services->ports.scenario->cluster.brokers) {
        service->type->filters(service->self, exporter,
                               sim_services_build_on(services, fact->node, exporter), fact->ptr);
    }
}

static void note_call(struct sim_services *services, const struct sim_fact *fact) {
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (service->type->call != NULL) {
            service->type->call(service->self, fact);
        }
    }
}

void sim_services_fact(struct sim_services *services, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->b;
    if (fact->kind == SIM_FACT_PLUGIN_CALL || fact->kind == SIM_FACT_PLUGIN_ACK ||
        fact->kind == SIM_FACT_PLUGIN_RETURN) {
        note_call(services, fact);
    }
    if (fact->kind == SIM_FACT_PHASE) {
        enter_phase(services, fact->a);
    } else if (fact->kind == SIM_FACT_PLUGIN_ACK) {
        note_acknowledgement(services, fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_CALL && fact->c == WG_PLUGIN_OPEN) {
        sim_numbering_opened(services, fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_RETURN) {
        sim_failed_calls_note_return(services, fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_CALL && fact->c == WG_PLUGIN_CONFIGURE) {
        sim_numbering_filtered(services, fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_FILTER) {
        sim_numbering_filtered(services, fact);
        note_filter(services, fact);
    } else if (fact->kind == SIM_FACT_RESTORED) {
        sim_services_restored(services);
    } else if (fact->kind == SIM_FACT_PLUGIN_CALL && fact->c == WG_PLUGIN_EXPORT) {
        const struct sim_service *service = sim_service_of(services, exporter);
        sim_retry_growth_note_export(services, fact);
        if (service->type != NULL && service->type->witness != NULL) {
            service->type->witness(service->self, exporter, fact->partition, fact->ptr);
        }
    }
}

const char *sim_services_settling(const struct sim_services *services) {
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (service->type->is_settling != NULL && service->type->is_settling(service->self)) {
            return service->options->id;
        }
    }
    return NULL;
}

/* --- purges ----------------------------------------------------------------------------------- */

bool sim_services_can_purge(const struct sim_services *services, uint32_t exporter) {
    const struct sim_service_type *type = sim_service_of(services, exporter)->type;
    return type != NULL && type->clear != NULL;
}

uint64_t sim_services_count(const struct sim_services *services, uint32_t exporter) {
    const struct sim_service *service = sim_service_of(services, exporter);
    return service->type->count(service->self, exporter);
}

void sim_services_clear(struct sim_services *services, uint32_t exporter) {
    const struct sim_service *service = sim_service_of(services, exporter);
    services->is_purging = true;
    service->type->clear(service->self, exporter);
    services->is_purging = false;
}

enum sim_listing_state sim_services_list(const struct sim_services *services, uint32_t exporter,
                                         bool with_records, struct text *out) {
    const struct sim_service *service = sim_service_of(services, exporter);
    enum sim_listing_state state = service->type->list(service->self, with_records, out);
    return state == SIM_LISTING_EXPIRED && service->is_damaged ? SIM_LISTING_DAMAGED : state;
}

bool sim_services_are_busy(const struct sim_services *services) {
    return services->exchanges.count > 0;
}

void sim_services_purged(struct sim_services *services) {
    for (struct sim_service *service = services->list; service->type != NULL; service++) {
        if (service->type->purged != NULL) {
            service->type->purged(service->self);
        }
    }
}

/* --- time and chance -------------------------------------------------------------------------- */

wg_time sim_service_now(const struct sim_service *service) { return *service->all->ports.now; }

int64_t sim_service_wall_ms(const struct sim_service *service) {
    return service->all->ports.wall_ms(service->all->ports.ctx);
}

const struct sim_scenario *sim_service_scenario(const struct sim_service *service) {
    return service->all->ports.scenario;
}

bool sim_service_is_healed(const struct sim_service *service) { return service->all->is_healed; }

void sim_service_wake_at(struct sim_service *service, wg_time at) {
    const struct sim_services_ports *ports = &service->all->ports;
    ports->set_timer(ports->ctx, at, SIM_DUE_WAKE, (uint64_t)(service - service->all->list));
}

uint32_t sim_service_choose(struct sim_service *service, uint32_t bound) {
    return sim_choose(&service->stream, SITE_OWN, bound);
}

wg_position sim_service_acknowledged(const struct sim_service *service, uint32_t exporter,
                                     wg_partition_id partition) {
    return sim_writer_of(service->all, exporter, partition)->acknowledged;
}

/* --- faults ----------------------------------------------------------------------------------- */

void sim_services_set_troubles(struct sim_services *services, uint32_t service,
                               const struct sim_troubles *troubles) {
    services->list[service].troubles = *troubles;
    if (troubles->chance[SIM_TROUBLE_MAPPING] == 0) {
        services->list[service].has_poison = false;
    }
}

bool sim_services_strike(struct sim_services *services, uint32_t service, enum sim_blow blow) {
    struct sim_service *hit = &services->list[service];
    hit->restarts += blow == SIM_BLOW_RESTART;
    hit->is_damaged |=
        blow == SIM_BLOW_RESTORE || blow == SIM_BLOW_TEMPLATE_LOSS || blow == SIM_BLOW_EXPIRE;
    return hit->type != NULL && hit->type->strike != NULL && hit->type->strike(hit->self, blow);
}

uint64_t sim_services_felt(const struct sim_services *services, enum sim_trouble trouble) {
    return services->felt[trouble];
}

bool sim_service_suffers(struct sim_service *service, enum sim_trouble trouble) {
    uint32_t chance = service->troubles.chance[trouble];
    if (chance == 0 || service->all->is_purging || !sim_exchange_is_exposed(service, trouble) ||
        (chance < SIM_CERTAIN && !sim_chance(&service->stream, SITE_TROUBLE + trouble, chance))) {
        return false;
    }
    service->all->felt[trouble]++;
    service->hit_value[trouble] = service->troubles.value[trouble];
    service->hit_option[trouble] = service->troubles.option[trouble];
    sim_exchange_hit(service, trouble);
    return true;
}

uint64_t sim_service_trouble_value(const struct sim_service *service, enum sim_trouble trouble) {
    return service->hit_value[trouble];
}

bool sim_service_is_poison(struct sim_service *service, uint64_t identity) {
    if ((service->has_poison && service->poison != identity) ||
        !sim_service_suffers(service, SIM_TROUBLE_MAPPING)) {
        return false;
    }
    service->has_poison = service->troubles.chance[SIM_TROUBLE_MAPPING] > 0; /* it has hits left */
    service->poison = identity;
    return true;
}

/* --- what a service tells --------------------------------------------------------------------- */

void sim_service_holds(struct sim_service *service, const struct sim_held_record *record,
                       enum sim_holding how) {
    const struct sim_services_ports *ports = &service->all->ports;
    const struct sim_exchange_caller *caller = service->all->serving;
    if (record->partition < 1 || record->partition > ports->scenario->cluster.partitions ||
        record->position < 1 || service->all->is_purging) {
        return;
    }
    struct sim_fact fact = {.node = caller == NULL ? WG_NODE_NONE : caller->node,
                            .partition = record->partition,
                            .at = *ports->now,
                            .a = record->exporter,
                            .b = (uint64_t)record->position};
    if (caller != NULL && how <= SIM_HOLD_DROPPED) { /* the exporter has done its part */
        sim_service_note_written(service, record->exporter, record->partition, record->position);
        fact.kind = SIM_FACT_SINK_PUT;
        ports->fact(ports->ctx, &fact);
        fact.kind = SIM_FACT_SINK_DURABLE;
        ports->fact(ports->ctx, &fact);
    }
    fact.kind = SIM_FACT_SINK_HOLDS;
    fact.c = record->hash;
    fact.d = how;
    fact.more = service->options->forbids_duplicates;
    ports->fact(ports->ctx, &fact);
}

void sim_service_show_document(struct sim_service *service, const struct sim_held_record *record,
                               struct wg_exporter_str text, struct wg_exporter_str replaced) {
    const struct sim_services_ports *ports = &service->all->ports;
    if (ports->document != NULL && !service->all->is_purging) {
        ports->document(ports->ctx, record, text, replaced);
    }
}

bool sim_service_index_holds_records(const struct sim_service *service, uint32_t exporter,
                                     text_view index, bool is_whole) {
    const struct sim_services_ports *ports = &service->all->ports;
    return ports->holds_records == NULL ||
           ports->holds_records(ports->ctx, exporter, index, is_whole);
}

void sim_service_missed_alert(struct sim_service *service, const struct sim_held_record *record) {
    sim_judges_missed_alert(service->all->ports.judges, record->exporter, record->partition,
                            record->position);
}

void sim_service_refuses(struct sim_service *service, const char *format, ...) {
    const struct sim_exchange_caller *caller = service->all->serving;
    struct sim_writer *writer = sim_writer_of(service->all, caller->exporter, caller->partition);
    va_list list;
    va_start(list, format);
    vsnprintf(writer->refusal, sizeof writer->refusal, format, list);
    va_end(list);
}

const char *sim_services_refusal(const struct sim_services *services, uint32_t exporter,
                                 wg_partition_id partition) {
    return sim_writer_of(services, exporter, partition)->refusal;
}

void sim_service_note_not_simulated(struct sim_service *service, uint32_t exporter,
                                    const char *what) {
    const struct sim_services_ports *ports = &service->all->ports;
    struct sim_writer *writer = sim_writer_of(service->all, exporter, 1);
    snprintf(writer->not_simulated, sizeof writer->not_simulated, "%s", what);
    ports->not_simulated(ports->ctx, exporter, writer->not_simulated);
}

bool sim_services_throttle(const struct sim_services *services, wg_partition_id partition) {
    for (uint32_t e = 0; e < services->ports.scenario->exporter_count; e++) {
        if (sim_writer_of(services, e, partition)->throttle > 0) {
            return true;
        }
    }
    return false;
}

const char *sim_services_not_simulated(const struct sim_services *services, uint32_t exporter) {
    return sim_writer_of(services, exporter, 1)->not_simulated;
}

bool sim_services_found_full(const struct sim_services *services, uint32_t exporter) {
    return sim_writer_of(services, exporter, 1)->found_full;
}

bool sim_services_rejected_document(const struct sim_services *services, uint32_t exporter) {
    return sim_writer_of(services, exporter, 1)->has_sent_invalid_document;
}

bool sim_service_violate(struct sim_service *service, const char *invariant,
                         struct sim_reason reason, enum sim_blame blame, wg_partition_id partition,
                         int32_t exporter, const char *format, ...) {
    struct sim_violation violation = {.invariant = invariant,
                                      .blame = blame,
                                      .at = sim_service_now(service),
                                      .partition = partition,
                                      .exporter = exporter};
    va_list list;
    va_start(list, format);
    vsnprintf(violation.message, sizeof violation.message, format, list);
    va_end(list);
    return sim_judges_report(service->all->ports.judges, reason, &violation);
}

void sim_service_figure(struct sim_service *service, const char *name, uint64_t value) {
    for (uint32_t i = 0; i < service->figures.count; i++) {
        struct sim_figure *figure = judge_deque_at(&service->figures, i);
        if (strcmp(figure->name, name) == 0) {
            figure->value = value;
            return;
        }
    }
    *(struct sim_figure *)judge_deque_push(&service->figures) = (struct sim_figure){name, value};
}

const struct sim_figure *sim_services_figure(const struct sim_services *services, uint32_t service,
                                             uint32_t i) {
    const struct judge_deque *figures = &services->list[service].figures;
    return i < figures->count ? judge_deque_at(figures, i) : NULL;
}
