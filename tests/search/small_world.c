/* What the search engine asks of its world, as plain values that a test sets and reads. */
#include "tests/search/small_world.h"

#include "sim/base/epoch.h"

#include <stdlib.h>

wg_time sim_service_now(const struct sim_service *service) {
    return service->now;
}

int64_t sim_service_wall_ms(const struct sim_service *service) {
    return SIM_EPOCH_MS + service->now / WG_MS;
}

const struct sim_scenario *sim_service_scenario(const struct sim_service *service) {
    static struct sim_exporter_options exporter;
    static const struct sim_scenario scenario = {
        .cluster = {.partitions = 3}, .exporters = &exporter, .exporter_count = 1};
    (void)service;
    return &scenario;
}

bool sim_service_suffers(struct sim_service *service, enum sim_trouble trouble) {
    return service->troubles[trouble] && (!service->alternates || service->chances++ % 2 == 0);
}

uint32_t sim_service_choose(struct sim_service *service, uint32_t bound) {
    (void)service;
    (void)bound;
    return 0;
}

uint64_t sim_service_trouble_value(const struct sim_service *service, enum sim_trouble trouble) {
    return service->troubles[trouble] ? WG_MINUTE : 0;
}

bool sim_service_is_poison(struct sim_service *service, uint64_t identity) {
    (void)identity;
    return service->troubles[SIM_TROUBLE_MAPPING];
}

bool sim_service_note_numbered(struct sim_service *service, const struct sim_held_record *record,
                               uint32_t period) {
    (void)period;
    return record->exporter < service->engine.exporters;
}

void sim_service_holds(struct sim_service *service, const struct sim_held_record *record,
                       enum sim_holding how) {
    (void)record;
    service->told[how]++;
}

void sim_service_note_other_document(struct sim_service *, uint32_t) {}

void sim_service_note_written(struct sim_service *service, uint32_t exporter,
                              wg_partition_id partition, wg_position position) {
    (void)service;
    (void)exporter;
    (void)partition;
    (void)position;
}

void sim_service_show_document(struct sim_service *service, const struct sim_held_record *record,
                               struct wg_exporter_str text, struct wg_exporter_str replaced) {
    (void)service;
    (void)record;
    (void)text;
    (void)replaced;
}

bool sim_service_index_holds_records(const struct sim_service *service, uint32_t exporter,
                                     text_view index, bool is_whole) {
    (void)service;
    (void)exporter;
    (void)index;
    (void)is_whole;
    return true;
}

void sim_service_refuses(struct sim_service *service, const char *format, ...) {
    (void)service;
    (void)format;
}

void world_begin(struct sim_service *world) {
    *world = (struct sim_service){.options = {.refresh = WG_SECOND}};
    search_engine_init(&world->engine, world, &world->options);
}

void world_end(struct sim_service *world) {
    search_engine_done(&world->engine);
    free(world->answer.body.ptr);
}

static char *copy_of(text_view text) {
    char *copy = sim_must_zeros(text.len + 1);
    return text.len == 0 ? copy : memcpy(copy, text.ptr, text.len);
}

uint32_t world_ask(struct sim_service *world, text_view request, text_view body) {
    char *method = copy_of(text_cut(&request, ' '));
    char *path = copy_of(text_cut(&request, '?'));
    char *query = copy_of(request), *bytes = copy_of(body);
    struct sim_service_request whole = {.method = method,
                                        .path = path,
                                        .query = query,
                                        .headers = "",
                                        .body = bytes,
                                        .body_bytes = body.len,
                                        .partition = 1};
    world->answer.body.len = 0;
    world->now += WG_US;
    search_engine_serve(&world->engine, &whole, &world->answer);
    free(method);
    free(path);
    free(query);
    free(bytes);
    return world->answer.status;
}

text_view world_answer(const struct sim_service *world) {
    return (text_view){world->answer.body.ptr, world->answer.body.len};
}
