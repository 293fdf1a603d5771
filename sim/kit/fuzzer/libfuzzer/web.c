/* See web.h. */
#include "sim/kit/fuzzer/libfuzzer/web.h"

#include "sim/base/epoch.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/sinks/real_sink/real_sink.h"
#include "sim/sinks/search/search.h"
#include "sim/sinks/services/responses.h"

#include <stdlib.h>

#define JSON_TYPE "content-type: application/json\n"
enum { PAGE_BYTES = 20000 }; /* more than an HTTP client passes on at once */

struct kit_web {
    const struct kit_target *target;
    struct wg_outage *outage;
    struct kit_ledger *ledger;
    struct real_sink *real;
    /* Of a simulated service. */
    struct sim_scenario scenario;
    struct sim_choices *choices;
    struct sim_services *services;
    wg_time now;
    struct wake {
        wg_time at; /* 0 = it has asked for none */
        uint32_t what;
        uint64_t which;
    } wake;
};

static int64_t fixed_wall_ms(void *ctx) {
    (void)ctx;
    return SIM_EPOCH_MS;
}

static void drop_fact(void *ctx, const struct sim_fact *fact) {
    (void)ctx;
    (void)fact;
}

static void drop_timer(void *ctx, wg_time at, uint32_t what, uint64_t which) {
    (void)ctx;
    (void)at;
    (void)what;
    (void)which;
}

static bool is_never_cut(void *ctx, wg_node_id node, bool outwards) {
    (void)ctx;
    (void)node;
    (void)outwards;
    return false;
}

static void drop_not_simulated(void *ctx, uint32_t exporter, const char *what) {
    (void)ctx;
    (void)exporter;
    (void)what;
}

struct sim_services_ports kit_unchecked_ports(const struct sim_scenario *scenario,
                                              struct sim_choices *choices) {
    return (struct sim_services_ports){.scenario = scenario,
                                       .choices = choices,
                                       .search = &sim_unchecked_search_service,
                                       .wall_ms = fixed_wall_ms,
                                       .fact = drop_fact,
                                       .set_timer = drop_timer,
                                       .is_cut = is_never_cut,
                                       .not_simulated = drop_not_simulated};
}

static void take_fact(void *ctx, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_SINK_DURABLE) {
        kit_ledger_mark(((struct kit_web *)ctx)->ledger, (wg_position)fact->b, KIT_DURABLE);
    }
}

static void note_timer(void *ctx, wg_time at, uint32_t what, uint64_t which) {
    struct kit_web *web = ctx;
    web->wake = (struct wake){at, what, which};
}

struct kit_web *kit_web_new(const struct kit_target *target, struct kit_worker *worker) {
    const struct sim_exporter_options *exporter = target->exporter;
    if (exporter->service == 0 && exporter->url == NULL) {
        return NULL;
    }
    struct kit_web *web = sim_must_zeros(sizeof *web);
    web->target = target;
    web->outage = &worker->outage;
    web->ledger = &worker->ledger;
    if (exporter->url != NULL) {
        web->real = real_sink_new(target->source->secrets);
    } else if (target->source->services[exporter->service - 1].kind != SIM_SERVICE_DATABASE) {
        web->scenario = *target->source;
        web->scenario.exporters += exporter - target->source->exporters;
        web->scenario.exporter_count = 1;
        web->choices = sim_choices_new(1);
        struct sim_services_ports ports = kit_unchecked_ports(&web->scenario, web->choices);
        ports.has_any_service = true;
        ports.now = &web->now;
        ports.ctx = web;
        ports.fact = take_fact;
        ports.set_timer = note_timer;
        web->services = sim_services_new(&ports);
    }
    return web;
}

void kit_web_free(struct kit_web *web) {
    if (web != NULL && web->real != NULL) {
        real_sink_free(web->real);
    }
    if (web != NULL && web->services != NULL) {
        sim_services_free(web->services);
        sim_choices_free(web->choices);
    }
    free(web);
}

/* Takes `body` over. */
static struct sim_http_response response_with(uint32_t status, const char *headers, char *body) {
    return (struct sim_http_response){.status = status,
                                      .headers = sim_must_copy(headers),
                                      .body = body,
                                      .body_bytes = strlen(body)};
}

static struct sim_http_response no_response(int32_t outcome, const char *why) {
    return (struct sim_http_response){.outcome = outcome, .body = sim_must_copy(why)};
}

static struct sim_http_response error_with(uint32_t status, const char *headers, const char *type) {
    return response_with(status, headers,
                         cli_text("{\"error\":{\"type\":\"%s\",\"reason\":\"The server could not "
                                  "process the request\"},\"status\":%u}",
                                  type, status));
}

static void *copy_of(const void *items, size_t count, size_t size) {
    return items != NULL ? sim_http_copy(items, count * size) : NULL;
}

static struct sim_http_response serve(struct kit_web *web, const struct sim_http_request *request) {
    struct sim_http_response response = {0};
    if (web->real != NULL) {
        real_sink_ask(web->real, web->target->exporter, request, &response);
        return response;
    }
    if (web->services == NULL) {
        return response_with(200, JSON_TYPE, sim_must_copy("{}"));
    }
    size_t count = request->position_count;
    struct sim_http_request copy = {
        .method = sim_must_copy(request->method),
        .url = sim_must_copy(request->url),
        .headers = sim_must_copy(request->headers),
        .user = sim_must_copy(request->user),
        .password = sim_must_copy(request->password),
        .body = sim_http_copy(request->body, request->body_bytes),
        .body_bytes = request->body_bytes,
        .positions = copy_of(request->positions, count, sizeof *request->positions),
        .document_bytes = copy_of(request->document_bytes, count, sizeof *request->document_bytes),
        .position_count = count};
    struct wake wake = web->wake;
    web->now += WG_SECOND;
    if (wake.at != 0 && wake.at <= web->now) {
        web->wake.at = 0;
        sim_services_due(web->services, wake.what, wake.which);
    }
    return sim_exchange_at_once(web->services, 0, copy);
}

/* Takes `whole` over. */
static struct sim_http_response stalled(struct sim_http_response whole) {
    struct sim_http_response response = no_response(WG_EXPORTER_HTTP_TIMEOUT, "no response");
    if (whole.outcome == WG_EXPORTER_HTTP_ANSWERED && whole.body_bytes > 0) {
        response.raw = sim_response_start(&whole, whole.body_bytes / 2);
    }
    sim_http_response_done(&whole);
    return response;
}

struct sim_http_response kit_web_respond(struct kit_web *web,
                                         const struct sim_http_request *request) {
    if (!wg_outage_strikes(web->outage)) {
        struct sim_http_response response = serve(web, request);
        web->ledger->was_refused =
            web->ledger->was_refused || response.status / 100 != 2 ||
            (web->services != NULL && sim_services_rejected_document(web->services, 0));
        return response;
    }
    switch (atomic_load(&web->outage->kind)) {
    case WG_OUTAGE_SILENT:
        return no_response(WG_EXPORTER_HTTP_TIMEOUT, "no response");
    case WG_OUTAGE_STALLED:
        return stalled(serve(web, request));
    case WG_OUTAGE_DOWN:
    case WG_OUTAGE_REFUSED:
        return no_response(WG_EXPORTER_HTTP_NOT_SENT, "connection refused");
    case WG_OUTAGE_ERROR:
        return web->outage->left % 2 == 0 ? error_with(500, JSON_TYPE, "internal_error")
                                          : response_with(503, "", sim_must_copy(""));
    case WG_OUTAGE_BUSY:
        return error_with(429, JSON_TYPE "retry-after: 1\n", "too_many_requests");
    case WG_OUTAGE_FULL:
        return error_with(413, JSON_TYPE, "request_too_large");
    case WG_OUTAGE_DENIED:
        return error_with(401, JSON_TYPE, "unauthorized");
    case WG_OUTAGE_GARBLED:
        return response_with(502, "content-type: text/html\n",
                             cli_text("<html><body>%*s</body></html>", PAGE_BYTES, "Bad Gateway"));
    default: {
        struct sim_http_response lost = serve(web, request);
        sim_http_response_done(&lost);
        return no_response(WG_EXPORTER_HTTP_BROKEN, "connection reset");
    }
    }
}
