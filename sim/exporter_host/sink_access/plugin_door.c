/* The loopback port of an isolated exporter (plugin_door.h).
 *
 * Invariants
 *  1. A request is on the tape before it has an effect, and a replayed run opens no port.
 *  2. The number of the port reaches no fact, and a header for a real sink no file. */
#include "sim/exporter_host/sink_access/plugin_door.h"

#include "exporters/process/http_parcel.h"
#include "sim/base/references.h"
#include "sim/base/text.h"
#include "sim/exporter_host/clock/behind.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/plugin_http.h"
#include "sim/exporter_host/sink_access/stopped_server.h"
#include "sim/os/http_door.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/sinks/services/gateway.h"
#include "sim/sinks/services/services.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAME "${sink.url}"

enum { BODY_MAX = 256 << 20, TOO_MANY_REQUESTS = 429, SERVER_ERROR = 500 };

static bool has_name(const char *text) { return text != NULL && strstr(text, NAME) != NULL; }

static char *with_url(const char *text, const char *url) {
    return text == NULL ? NULL : wg_references_replace(text, NAME, url);
}

/* It only receives: a request waits for sim_door_serve, in a call of its own exporter. */
static void transfer(void *server, struct wg_exporter_ctx *caller) {
    (void)caller;
    http_door_transfer(server);
}

bool sim_door_open(struct sim_plugin_door *door, const struct sim_plugin_port_options *port,
                   uint32_t exporter, char *message, size_t size) {
    const struct sim_plugin_exporter *options = &port->exporters[exporter];
    *door = (struct sim_plugin_door){.url = SIM_SINK_URL};
    if (options->database != NULL) { /* its proxy fills in the URL */
        snprintf(door->url, sizeof door->url, NAME);
    } else if (options->isolated && !sim_plugin_tape_replays(port->tape) &&
               (has_name(options->args_json) || has_name(options->program_json))) {
        const char *why = NULL;
        uint16_t number = 0;
        if (http_door_is_there(&why)) {
            door->server = http_door_open_loopback(BODY_MAX, &number);
            why = strerror(errno);
        }
        if (door->server == NULL) {
            snprintf(message, size, "exporter \"%s\": no port for " NAME ": %s", options->id, why);
            return false;
        }
        snprintf(door->url, sizeof door->url, "http://127.0.0.1:%u", number);
        door->http_port = number;
        sim_jumps_note_own_port(number);
        door->watcher = (struct sim_watcher){
            .fd = http_door_descriptor(door->server), .serve = transfer, .self = door->server};
        door->watchers = port->watchers;
        sim_watchers_add(door->watchers, &door->watcher);
    }
    door->args_json = with_url(options->args_json, door->url);
    door->program_json = with_url(options->program_json, door->url);
    return true;
}

void sim_door_stop_listening(struct sim_plugin_door *door) {
    if (door->server != NULL) {
        sim_watchers_remove(door->watchers, &door->watcher);
        http_door_close(door->server);
        door->server = NULL;
    }
}

void sim_door_close(struct sim_plugin_door *door) {
    sim_door_stop_listening(door);
    text_free(&door->last_request);
    free(door->args_json);
    free(door->program_json);
    *door = (struct sim_plugin_door){.server = NULL};
}

struct sim_plugin_door *sim_door_of(const struct wg_exporter_ctx *ctx) {
    return &ctx->port->brokers[ctx->broker].doors[ctx->exporter];
}

/* --- requests --------------------------------------------------------------------------------- */

/* A request that repeats the last one is recorded as empty: a large one may come very often. */
static void record(const struct wg_exporter_ctx *ctx, struct wg_exporter_http_request request) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    uint64_t len;
    if (port->exporters[ctx->exporter].sink == SIM_SINK_REAL) {
        /* The server's response is recorded anyway, but the gateway responds again in a replay. */
        request.url = text_of(sim_gateway_page_of(request.url));
        request.headers = text_of("");
    }
    char *packed = wg_pack_request(&request, UINT32_MAX, &len);
    struct text *last = &sim_door_of(ctx)->last_request;
    bool repeats = text_equal(text_all(last), (text_view){packed, len});
    sim_plugin_tape_put(port->tape,
                        sim_door_of(ctx)->client_has_left ? SIM_TAPE_ABANDONED_REQUEST
                                                          : SIM_TAPE_REQUEST,
                        packed, repeats ? 0 : len);
    text_free(last);
    *last = (struct text){packed, len, len};
}

static void note_outcome(struct wg_exporter_ctx *ctx, int64_t status) {
    bool has_failed = status == 0 || status == TOO_MANY_REQUESTS || status >= SERVER_ERROR;
    sim_silence_note_request(ctx, has_failed);
    if (has_failed) {
        sim_jumps_note_fault(ctx);
        sim_leaks_note_error(ctx);
    } else {
        sim_jumps_note_response(&ctx->port->jumps);
    }
}

/* Without a response the connection is closed, unless a silence keeps it open. */
static void pass_on(struct wg_exporter_ctx *ctx, struct http_door *server,
                    const struct http_request *came) {
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    struct wg_exporter_http_request request = {
        .struct_size = sizeof request,
        .method = text_of(came->method),
        .url = text_of(strcmp(came->uri, "/") == 0 ? "" : came->uri),
        .headers = text_of(came->headers),
        .body = {came->body, came->body_bytes}};
    sim_door_of(ctx)->client_has_left = http_door_client_has_left(came);
    record(ctx, request);
    sim_plugin_http(ctx, &request, &response);
    note_outcome(ctx, response.status);
    if (ctx->wait.is_cut_off) {
        return;
    }
    const struct sim_http_response *seen = sim_plugin_http_last(ctx);
    if (seen->is_silenced && sim_silence_begin(ctx, text_all(&seen->raw))) {
        return;
    }
    if (seen->is_reset && !ctx->port->options.closes_in_order) {
        http_door_reset(server);
    } else if (seen->raw.len > 0) {
        http_door_answer_with(server, 0, "", seen->raw.ptr, seen->raw.len, 0);
    } else {
        http_door_answer_with(server, (uint32_t)response.status, response.headers.ptr,
                              response.body.ptr, response.body.len, seen->missing_bytes);
    }
}

static void serve_refusal(struct wg_exporter_ctx *ctx) {
    if (sim_stopped_server_take_refusal(ctx)) {
        sim_plugin_tape_put(ctx->port->options.tape, SIM_TAPE_REFUSED_CONNECTION, "", 0);
        sim_plugin_http_report_refusal(ctx);
        if (!ctx->wait.is_cut_off) {
            sim_silence_note_request(ctx, true);
            sim_outage_pace_attempt(ctx);
            sim_close_limit_watch(ctx);
        }
    }
}

static void serve_live(struct wg_exporter_ctx *ctx, struct http_door *server) {
    const struct http_request *came;
    sim_silence_watch(ctx);
    serve_refusal(ctx);
    while (!ctx->wait.is_cut_off && (came = http_door_next(server, 0)) != NULL) {
        if ((ctx->phase & (SIM_IN_RUNNING | SIM_IN_PURGE)) != 0) {
            uint64_t faults = ctx->port->jumps.faults;
            pass_on(ctx, server, came);
            if (ctx->port->jumps.faults > faults) {
                sim_outage_pace_attempt(ctx);
            }
            sim_close_limit_watch(ctx); /* a client that retries at once keeps this loop busy */
        } else {
            http_door_answer(server, 503,
                             "{\"message\":\"the sink is available only between open and close\"}");
        }
    }
}

static bool serve_recorded_request(struct wg_exporter_ctx *ctx, struct sim_plugin_tape *tape) {
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    struct wg_exporter_http_request request;
    text_view entry = sim_observe(tape, SIM_TAPE_ABANDONED_REQUEST, nullptr, nullptr);
    bool has_left = sim_is_present(entry);
    entry = has_left ? entry : sim_observe(tape, SIM_TAPE_REQUEST, nullptr, nullptr);
    if (!sim_is_present(entry)) {
        return false;
    }
    struct text *last = &sim_door_of(ctx)->last_request;
    if (entry.len > 0) {
        last->len = 0;
        text_put(last, entry);
    }
    if (!wg_unpack_request(text_all(last), &request)) {
        return false;
    }
    sim_door_of(ctx)->client_has_left = has_left;
    sim_plugin_http(ctx, &request, &response);
    return true;
}

static bool serve_recorded_refusal(struct wg_exporter_ctx *ctx, struct sim_plugin_tape *tape) {
    bool is_next = sim_observe_mark(tape, SIM_TAPE_REFUSED_CONNECTION, false);
    if (is_next) {
        sim_plugin_http_report_refusal(ctx);
    }
    return is_next;
}

static void serve_recorded(struct wg_exporter_ctx *ctx, struct sim_plugin_tape *tape) {
    while (!ctx->wait.is_cut_off &&
           (serve_recorded_request(ctx, tape) || serve_recorded_refusal(ctx, tape) ||
            sim_sink_replay_next(ctx) || sim_proxy_replay_next(ctx) ||
            sim_silence_replay_next(ctx) || sim_close_limit_replay_next(ctx) ||
            sim_outage_replay_next(ctx) || sim_behind_replay_next(ctx) ||
            sim_retry_replay_next(ctx))) {
    }
}

__attribute__((noinline))
bool sim_door_serve(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_tape *tape = ctx->port->options.tape;
    sim_masked_pipe_drain(ctx->port->options.masked);
    if (ctx->port->brokers[ctx->broker].doors != NULL) {
        sim_door_of(ctx)->is_exposed = (ctx->phase & SIM_IN_RUNNING) != 0;
    }
    if (ctx->port->proxies != NULL) {
        sim_proxy_begin_call(ctx);
    }
    if (sim_plugin_tape_replays(tape)) {
        serve_recorded(ctx, tape);
        return !ctx->wait.is_cut_off;
    }
    sim_close_limit_watch(ctx);
    sim_outage_catch_up(ctx);
    sim_outage_follow_retries(ctx);
    if (sim_door_of(ctx)->server != NULL) {
        serve_live(ctx, sim_door_of(ctx)->server);
    }
    return !ctx->wait.is_cut_off;
}
