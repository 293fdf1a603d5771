/* The search engine and an exporter without a cluster around them, for tests and fuzz targets. */
#ifndef TESTS_SEARCH_SMALL_WORLD_H
#define TESTS_SEARCH_SMALL_WORLD_H

#include "sim/sinks/search/engine.h"

struct sim_service {
    struct search_engine engine;
    struct sim_service_options options;
    wg_time now;
    bool troubles[SIM_TROUBLE_COUNT];
    bool alternates; /* troubles hit at every other chance, starting with the first */
    uint32_t chances;
    uint32_t told[SIM_HOLD_EXPIRED + 1]; /* how often each was told of a record */
    struct sim_service_answer answer;
};

void world_begin(struct sim_service *world);
void world_end(struct sim_service *world);
/* `request`: "GET /path?query". Returns the status. */
uint32_t world_ask(struct sim_service *world, text_view request, text_view body);
text_view world_answer(const struct sim_service *world);

#define HOST_TIMERS 4u

struct wg_exporter_ctx {
    struct sim_service *world;
    const struct wg_exporter_plugin *plugin;
    void *instance;
    const char *args;
    text_view json; /* of the record that is being exported */
    int64_t acknowledged;
    struct wg_exporter_filter filter;
    struct text metadata, log;
    struct text requests; /* each with its whole URL, and its body */
    bool is_due[HOST_TIMERS];
    struct text started[HOST_TIMERS];
    /* May change an answer on its way. */
    void (*meddle)(struct wg_exporter_http_response *response);
};

/* The records of instance 7, from position 1: it has an open incident after the first four. */
#define HOST_STORY 8u
extern const char *const host_story[HOST_STORY];

/* Creates and configures the exporter; what `configure` answered. */
int32_t host_begin(struct wg_exporter_ctx *host, struct sim_service *world, wg_exporter_entry entry,
                   const char *args);
void host_end(struct wg_exporter_ctx *host);
/* Hands it the record that this JSON tells of. */
int32_t host_export(struct wg_exporter_ctx *host, text_view json);
/* Lets every timer that is set come, that many times over. */
void host_wait(struct wg_exporter_ctx *host, uint32_t turns);

#endif
