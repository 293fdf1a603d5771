/* Checks and copies what a plugin asks for, hands it to the services, and keeps the response until
 * the plugin has had it (plugin_http.h). */
#include "sim/exporter_host/sink_access/plugin_http.h"

#include "sim/base/grow.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sequence.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/sinks/services/services.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { STARTED_MAX = 1024, TEXT_MAX = 64 << 10, BODY_MAX = 256 << 20, POSITIONS_MAX = 1 << 24 };
#define LONGEST_TIMEOUT (24 * 60 * WG_MINUTE)

struct errand {
    struct wg_exporter_ctx *ctx;
    struct sim_exchange *exchange; /* NULL = it has ended */
    struct sim_http_response response;
    uint32_t timer;
    char request[48]; /* as the observer knows it */
    struct errand *next;
};

struct put {
    int64_t position;
    size_t bytes;
};

struct sim_plugin_http {
    struct errand blocking; /* its response is the one that the plugin may look at */
    struct errand *started;
    uint32_t started_count;
    struct judge_deque puts; /* struct put */
    struct text documents;
    bool flush_failed;
};

static struct sim_plugin_http *state_of(struct wg_exporter_ctx *ctx) {
    if (ctx->http == NULL) {
        ctx->http = sim_must_zeros(sizeof *ctx->http);
        ctx->http->blocking.ctx = ctx;
        ctx->http->puts.elem = sizeof(struct put);
    }
    return ctx->http;
}

/* --- requests --------------------------------------------------------------------------------- */

static bool is_within(struct wg_exporter_str text, unsigned char lowest, unsigned char highest) {
    bool good = text.len <= TEXT_MAX && (text.ptr != NULL || text.len == 0);
    for (uint64_t i = 0; good && i < text.len; i++) {
        good = (unsigned char)text.ptr[i] >= lowest && (unsigned char)text.ptr[i] <= highest;
    }
    return good;
}

static bool begins(struct wg_exporter_str text, const char *start) {
    return text.len >= strlen(start) && strncasecmp(text.ptr, start, strlen(start)) == 0;
}

/* What is wrong with it; NULL = nothing. */
static const char *flaw_of(const struct wg_exporter_http_request *r) {
    if (r == NULL || r->struct_size < sizeof *r) {
        return "a struct that is too small, or more bytes than its process can transfer";
    }
    if (!is_within(r->method, 'A', 'Z')) {
        return "a method that is not in uppercase letters";
    }
    if (!is_within(r->url, '!', UINT8_MAX)) {
        return "a URL with spaces or control characters, or of more than 64 KiB";
    }
    if (r->url.len > 0 && !begins(r->url, "/") && !begins(r->url, "?") &&
        !begins(r->url, "http://") && !begins(r->url, "https://")) {
        return "a URL that begins with none of /, http:// and https://";
    }
    if (!is_within(r->headers, '\t', UINT8_MAX) || !is_within(r->user, ' ', UINT8_MAX) ||
        !is_within(r->password, ' ', UINT8_MAX)) {
        return "headers with control characters, or of more than 64 KiB";
    }
    if (r->body.len > BODY_MAX || (r->body.ptr == NULL && r->body.len > 0)) {
        return "a body that is missing, or of more than 256 MiB";
    }
    if (r->position_count > POSITIONS_MAX || (r->positions == NULL && r->position_count > 0)) {
        return "positions that are missing, or too many";
    }
    return r->timeout_ns < 0 ? "a negative timeout" : NULL;
}

static bool can_send(struct wg_exporter_ctx *ctx, const struct wg_exporter_http_request *request) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    const char *flaw = flaw_of(request);
    char message[256];
    if (flaw != NULL) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_HTTP_REQUEST, 0, "made an HTTP request with %s",
                          flaw);
        return false;
    }
    if (options->exporters[ctx->exporter].sink == SIM_SINK_OWN) {
        snprintf(message, sizeof message,
                 "exporter \"%s\" makes HTTP requests: set `sink: { service: ... }` or `sink: { "
                 "url: ... }`",
                 options->exporters[ctx->exporter].id);
        options->fail(options->ctx, message);
        return false;
    }
    return true;
}

static struct sim_http_request copy_of(const struct wg_exporter_http_request *r) {
    wg_time timeout = r->timeout_ns == 0 ? SIM_HTTP_TIMEOUT : r->timeout_ns;
    timeout = timeout < WG_MS ? WG_MS : timeout;
    return (struct sim_http_request){
        .method = r->method.len == 0 ? sim_http_copy("GET", 3)
                                     : sim_http_copy(r->method.ptr, r->method.len),
        .url = sim_http_copy(r->url.ptr, r->url.len),
        .headers = sim_http_copy(r->headers.ptr, r->headers.len),
        .user = sim_http_copy(r->user.ptr, r->user.len),
        .password = sim_http_copy(r->password.ptr, r->password.len),
        .body = sim_http_copy(r->body.ptr, r->body.len),
        .body_bytes = r->body.len,
        .follows_redirects = (r->flags & WG_EXPORTER_HTTP_FOLLOW_REDIRECTS) != 0,
        .timeout = timeout < LONGEST_TIMEOUT ? timeout : LONGEST_TIMEOUT,
        .positions = sim_http_copy(r->positions, r->position_count * sizeof *r->positions),
        .position_count = r->position_count};
}

static void has_ended(void *argument, struct sim_http_response response) {
    struct errand *errand = argument;
    struct wg_exporter_ctx *ctx = errand->ctx;
    const struct sim_plugin_port_options *options = &ctx->port->options;
    sim_http_response_done(&errand->response);
    errand->response = response;
    errand->exchange = NULL;
    sim_observe_http_response(sim_plugin_observer(ctx->port, ctx->exporter), errand->request,
                              response.status, (text_view){response.body, response.body_bytes});
    if (errand == &ctx->http->blocking) {
        sim_wait_wake(ctx);
    } else {
        ctx->stale_timers &= ~sim_timer_bit(errand->timer);
        options->wake(options->ctx, ctx->node, ctx->broker, &ctx->wait.call, &errand->timer);
    }
}

/* `${sink.url}` is the sink itself, also where it is a loopback port. */
static void strip_door(char *url, const char *door) {
    size_t len = strlen(door);
    if (strncmp(url, door, len) == 0 && strchr("/?", url[len]) != NULL) {
        memmove(url, url + len, strlen(url + len) + 1);
    }
}

/* The URL may hold a secret, so only an endpoint such as `_bulk` is named. */
static void observe_request(struct errand *errand, const struct sim_http_request *request) {
    struct sim_observer *observer = sim_plugin_observer(errand->ctx->port, errand->ctx->exporter);
    if (observer == NULL) {
        return;
    }
    const char *endpoint = memmem(request->url, strcspn(request->url, "?"), "/_", 2);
    int len = endpoint != NULL ? 1 + (int)strspn(endpoint + 1, "_abcdefghijklmnopqrstuvwxyz") : 0;
    snprintf(errand->request, sizeof errand->request, "%s%s%.*s", request->method,
             len > 0 ? " " : "", len, len > 0 ? endpoint : "");
    sim_observe_payload(observer, text_of(request->url));
    sim_observe_payload(observer, (text_view){request->body, request->body_bytes});
    sim_observe_request(observer, request->body_bytes > 0 ? SIM_REQUEST_WRITE : SIM_REQUEST_OTHER,
                        errand->request);
}

static void send_off(struct errand *errand, struct sim_http_request request) {
    struct wg_exporter_ctx *ctx = errand->ctx;
    struct sim_exchange_caller caller = {.node = ctx->node,
                                         .partition = (wg_partition_id)ctx->partition,
                                         .exporter = ctx->exporter,
                                         .leaves_at = ctx->now + ctx->spent,
                                         .ended = has_ended,
                                         .ctx = errand};
    caller.call_kind = ctx->call->kind;
    caller.exported = ctx->call->kind == WG_PLUGIN_EXPORT ? ctx->call->record->position : 0;
    strip_door(request.url, sim_door_of(ctx)->url);
    caller.has_hung_up = sim_door_of(ctx)->client_has_left;
    sim_door_of(ctx)->client_has_left = false;
    caller.is_refused = !sim_sink_admits(ctx->session.sink, &caller.delay);
    if (request.is_refused_connection) {
        sim_sequence_note(SIM_SEQUENCE_REQUEST, ctx->exporter, caller.partition, "%s",
                          request.method);
    } else { /* the URL may hold a secret */
        sim_sequence_note(SIM_SEQUENCE_REQUEST, ctx->exporter, caller.partition, "%s of %zu bytes",
                          request.method, request.body_bytes);
    }
    observe_request(errand, &request);
    sim_pace_note_operation(ctx);
    if (ctx->port->options.exporters[ctx->exporter].isolated) {
        sim_sink_note_use(ctx->port->options.exporters[ctx->exporter].id);
    }
    errand->exchange = sim_exchange_begin(ctx->port->options.services, &caller, request);
}

/* Unlike 404 or 413, which an exporter may provoke many times in a call that makes progress. */
static bool shows_outage(uint32_t status) {
    return status == 0 || status == 401 || status == 403 || status == 429 || status >= 500;
}

static void note_response(struct wg_exporter_ctx *ctx, uint32_t status) {
    if (shows_outage(status)) {
        sim_pace_note_failure(ctx);
    }
}

/* false: the broker has died meanwhile. */
static bool send_and_wait(struct wg_exporter_ctx *ctx, struct sim_http_request request) {
    struct errand *errand = &state_of(ctx)->blocking;
    if (ctx->phase == SIM_IN_PURGE) {
        strip_door(request.url, sim_door_of(ctx)->url);
        sim_http_response_done(&errand->response);
        errand->response =
            sim_exchange_for_purge(ctx->port->options.services, ctx->exporter, request);
        return true;
    }
    send_off(errand, request);
    sim_wait_until(ctx, ctx->now + ctx->spent + request.timeout);
    ctx->flush_timer.has_used_sink = true;
    ctx->flush_timer.has_failed |= shows_outage(errand->response.status);
    if (!request.is_refused_connection) { /* stopped_server.c has counted it */
        note_response(ctx, errand->response.status);
    }
    /* Each exchange takes some virtual time, and within our process it costs little real time. */
    if (ctx->process != NULL && shows_outage(errand->response.status)) {
        sim_retry_note_failure(ctx);
    } else {
        ctx->retries.failures = 0;
    }
    return !ctx->wait.is_cut_off;
}

/* --- responses -------------------------------------------------------------------------------- */

static struct wg_exporter_str view_of(const char *text) {
    return (struct wg_exporter_str){text == NULL ? "" : text, text == NULL ? 0 : strlen(text)};
}

/* What the plugin finds there unless an exchange ends; false: there is no room for that. */
static bool prepare(struct wg_exporter_http_response *response) {
    if (response == NULL || response->struct_size < sizeof *response) {
        return false;
    }
    *response = (struct wg_exporter_http_response){.struct_size = response->struct_size,
                                                   .outcome = WG_EXPORTER_HTTP_NOT_SENT,
                                                   .headers = view_of(NULL),
                                                   .body = view_of(NULL),
                                                   .error = view_of("rejected by the host")};
    return true;
}

static int32_t admit(struct wg_exporter_ctx *ctx, struct wg_exporter_http_response *response,
                     const char *function) {
    bool has_room = prepare(response);
    if (!sim_plugin_allowed(ctx, SIM_IN_RUNNING | SIM_IN_PURGE, function)) {
        sim_wait_ask_in_vain(ctx);
        return WG_EXPORTER_RETRY;
    }
    if (!has_room) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_HTTP_RESPONSE, 0,
                          "passed %s a response without its struct_size", function);
    }
    return has_room ? WG_EXPORTER_OK : WG_EXPORTER_FATAL;
}

static int32_t show(const struct sim_http_response *from, struct wg_exporter_http_response *to) {
    bool answered = from->outcome == WG_EXPORTER_HTTP_ANSWERED;
    to->outcome = from->outcome;
    to->status = (int32_t)from->status;
    to->headers = view_of(from->headers);
    to->error = view_of(answered ? NULL : from->body);
    if (answered && from->body_bytes > 0) {
        to->body = (struct wg_exporter_str){from->body, from->body_bytes};
    }
    return answered ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

int32_t sim_plugin_http(struct wg_exporter_ctx *ctx, const struct wg_exporter_http_request *request,
                        struct wg_exporter_http_response *response) {
    int32_t result = admit(ctx, response, "http");
    if (result != WG_EXPORTER_OK) {
        return result;
    }
    if (!can_send(ctx, request)) {
        return WG_EXPORTER_FATAL;
    }
    sim_retry_await(ctx);
    bool is_alive = !ctx->wait.is_cut_off && send_and_wait(ctx, copy_of(request));
    return is_alive ? show(&ctx->http->blocking.response, response) : WG_EXPORTER_RETRY;
}

void sim_plugin_http_report_refusal(struct wg_exporter_ctx *ctx) {
    sim_retry_await(ctx);
    if (!ctx->wait.is_cut_off) {
        struct sim_http_request attempt =
            copy_of(&(struct wg_exporter_http_request){.method = view_of("connect")});
        attempt.is_refused_connection = true;
        send_and_wait(ctx, attempt);
    }
}

const struct sim_http_response *sim_plugin_http_last(struct wg_exporter_ctx *ctx) {
    return &state_of(ctx)->blocking.response;
}

/* --- without waiting -------------------------------------------------------------------------- */

static struct errand **find(struct sim_plugin_http *http, uint32_t timer) {
    struct errand **link = &http->started;
    while (*link != NULL && (*link)->timer != timer) {
        link = &(*link)->next;
    }
    return link;
}

static void give_up(struct errand *errand) {
    if (errand->exchange != NULL) {
        sim_exchange_leave(errand->exchange);
    }
    sim_http_response_done(&errand->response);
}

void sim_plugin_http_cancel(struct wg_exporter_ctx *ctx, uint32_t timer) {
    struct errand **link = ctx->http == NULL ? NULL : find(ctx->http, timer);
    if (link != NULL && *link != NULL) {
        struct errand *errand = *link;
        *link = errand->next;
        ctx->http->started_count--;
        give_up(errand);
        free(errand);
    }
}

int32_t sim_plugin_http_start(struct wg_exporter_ctx *ctx,
                              const struct wg_exporter_http_request *request, uint32_t timer) {
    if (!sim_plugin_allowed(ctx, SIM_IN_BEFORE_CLOSE, "http_start") ||
        state_of(ctx)->started_count == STARTED_MAX) {
        return WG_EXPORTER_RETRY;
    }
    struct errand **link = find(ctx->http, timer);
    if (*link != NULL) {
        sim_plugin_breach(
            ctx, SIM_BREACH_EXCHANGE_IN_USE, timer,
            "started exchange %u before collecting the previous response with that number", timer);
        return WG_EXPORTER_FATAL;
    }
    if (!can_send(ctx, request)) {
        return WG_EXPORTER_FATAL;
    }
    *link = sim_must_zeros(sizeof **link);
    **link = (struct errand){.ctx = ctx, .timer = timer};
    ctx->http->started_count++;
    send_off(*link, copy_of(request));
    return WG_EXPORTER_OK;
}

int32_t sim_plugin_http_take(struct wg_exporter_ctx *ctx, uint32_t timer,
                             struct wg_exporter_http_response *response) {
    int32_t result = admit(ctx, response, "http_take");
    if (result != WG_EXPORTER_OK) {
        return result;
    }
    struct errand *errand = *find(state_of(ctx), timer);
    if (errand == NULL || errand->exchange != NULL) {
        return errand == NULL ? WG_EXPORTER_FATAL : WG_EXPORTER_PENDING;
    }
    struct sim_http_response *shown = &ctx->http->blocking.response;
    sim_http_response_done(shown);
    *shown = errand->response;
    errand->response = (struct sim_http_response){0};
    sim_plugin_http_cancel(ctx, timer);
    note_response(ctx, shown->status);
    return show(shown, response);
}

/* --- the document sink ------------------------------------------------------------------------ */

static struct put *put_at(const struct sim_plugin_http *http, uint32_t i) {
    return judge_deque_at(&http->puts, i);
}

/* Who puts again what a failed flush has left means to repeat it, not to have it twice. */
static void take_back_from(struct sim_plugin_http *http, int64_t position) {
    while (http->puts.count > 0 && put_at(http, http->puts.count - 1)->position >= position) {
        http->documents.len -= put_at(http, http->puts.count - 1)->bytes;
        judge_deque_pop_back(&http->puts, 1);
    }
}

int32_t sim_plugin_http_put(struct wg_exporter_ctx *ctx, int64_t position,
                            struct wg_exporter_str document) {
    if (!sim_plugin_allowed(ctx, SIM_IN_RUNNING, "sink_put")) {
        return WG_EXPORTER_RETRY;
    }
    struct sim_plugin_http *http = state_of(ctx);
    if (http->flush_failed) {
        take_back_from(http, position);
        http->flush_failed = false;
    }
    if (document.len > BODY_MAX - http->documents.len) {
        return WG_EXPORTER_RETRY;
    }
    *(struct put *)judge_deque_push(&http->puts) = (struct put){position, document.len};
    text_put(&http->documents, document);
    return WG_EXPORTER_OK;
}

static struct sim_http_request request_of_puts(const struct sim_plugin_http *http) {
    struct wg_exporter_http_request post = {
        .method = view_of("POST"), .body = {http->documents.ptr, http->documents.len}};
    struct sim_http_request request = copy_of(&post);
    request.position_count = http->puts.count;
    request.positions = sim_must_realloc(request.positions, http->puts.count * sizeof(int64_t));
    request.document_bytes = sim_must_zeros(http->puts.count * sizeof(size_t));
    for (uint32_t i = 0; i < http->puts.count; i++) {
        request.positions[i] = put_at(http, i)->position;
        request.document_bytes[i] = put_at(http, i)->bytes;
    }
    return request;
}

int32_t sim_plugin_http_flush(struct wg_exporter_ctx *ctx) {
    sim_retry_await(ctx);
    if (!sim_plugin_allowed(ctx, SIM_IN_RUNNING | SIM_IN_PURGE, "sink_flush")) {
        sim_wait_ask_in_vain(ctx);
        return WG_EXPORTER_RETRY;
    }
    struct sim_plugin_http *http = state_of(ctx);
    http->flush_failed = http->puts.count > 0 && (!send_and_wait(ctx, request_of_puts(http)) ||
                                                  http->blocking.response.status / 100 != 2 ||
                                                  http->blocking.response.missing_bytes > 0);
    if (http->flush_failed) {
        return WG_EXPORTER_RETRY;
    }
    take_back_from(http, INT64_MIN);
    return WG_EXPORTER_OK;
}

__attribute__((noinline))
void sim_plugin_http_free(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_http *http = ctx->http;
    if (http == NULL) {
        return;
    }
    while (http->started != NULL) {
        ctx->stale_timers |= sim_timer_bit(http->started->timer);
        sim_plugin_http_cancel(ctx, http->started->timer);
    }
    give_up(&http->blocking);
    judge_deque_free(&http->puts);
    free(http->documents.ptr);
    free(http);
    ctx->http = NULL;
}
