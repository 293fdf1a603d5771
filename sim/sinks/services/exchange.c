/* The way of one HTTP request: it is sent, arrives, is served, and its answer returns, each at a
 * moment of its own. Real addresses are asked at the moment of serving, so the same faults can fall
 * on the way to them.
 *
 * Invariants
 *  1. A caller that stays hears of the end once, and no later than its timeout.
 *  2. Neither a timeout nor the caller's death calls back a request that has left.
 *  3. An exchange lives as long as a timer of it is set. */
#include "sim/base/memory.h"
#include "sim/os/secrets/secrets.h"
#include "sim/sinks/services/content_encoding.h"
#include "sim/sinks/services/gateway.h"
#include "sim/sinks/services/internal.h"
#include "sim/sinks/services/responses.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { SITE_JITTER = 1, LEGS = 3, HITS_MAX = 3, PATH_SHOWN = 60, THROTTLED_BYTES = 1 << 20 };

struct sim_exchange {
    struct sim_service *service;
    struct sim_exchange_caller caller; /* ended == NULL: it has heard of the end, or is gone */
    uint32_t period; /* of the calling instance */
    const struct sim_exporter_options *build;
    wg_time opened_at;
    wg_position acknowledged;
    struct sim_http_request request;
    struct sim_http_response response;
    uint64_t number;
    wg_time deadline;
    uint32_t timers;
    uint32_t restarts; /* of the service when the request arrived */
    bool times_out;    /* the timer for that is set */
    bool is_silenced;
    struct text sent_before_silence;
    uint64_t ordinal;           /* 0 = not sent yet */
    const char *hits[HITS_MAX]; /* names of the faults that have hit it and are not reported yet */
    uint32_t documents, failed_items, first_failed_item, item_status; /* as in its answer */
};

static void tell(const struct sim_exchange *x, enum sim_http_moment moment, uint64_t detail) {
    const struct sim_services_ports *ports = &x->service->all->ports;
    struct sim_fact fact = {.kind = SIM_FACT_HTTP,
                            .node = x->caller.node,
                            .partition = x->caller.partition,
                            .at = *ports->now,
                            .a = x->number,
                            .b = x->caller.exporter,
                            .c = moment,
                            .d = detail};
    x->service->all->latest_request = x->ordinal;
    x->service->all->latest_at = fact.at;
    ports->fact(ports->ctx, &fact);
}

static char *path_of(char *url) {
    if (strncasecmp(url, "http", 4) == 0) {
        url = strstr(url, "://") + 3;
        url += strcspn(url, "/?");
    }
    return url;
}

static uint64_t kind_of(const struct sim_exchange *x) {
    const char *path = path_of(x->request.url);
    uint64_t kind = sim_operation_kind(x->caller.exporter, text_of(x->request.method));
    return sim_operation_kind(kind, text_between(path, path + strcspn(path, "?")));
}

static struct sim_outgoing_request outgoing_of(const struct sim_exchange *x) {
    const char *path = path_of(x->request.url);
    return (struct sim_outgoing_request){.node = x->caller.node,
                                         .partition = x->caller.partition,
                                         .exporter = x->caller.exporter,
                                         .build = x->build,
                                         .call_kind = x->caller.call_kind,
                                         .leaves_at = x->caller.leaves_at,
                                         .timeout = x->request.timeout,
                                         .path = {path, strcspn(path, "?")},
                                         .body = {x->request.body, x->request.body_bytes}};
}

/* --- hits ------------------------------------------------------------------------------------- */

uint64_t sim_services_latest_request(const struct sim_services *services) {
    return services->latest_at == *services->ports.now ? services->latest_request : 0;
}

static bool is_under_way(const struct sim_service *service, uint64_t ordinal) {
    const struct judge_deque *exchanges = &service->all->exchanges;
    for (uint32_t i = 0; i < exchanges->count; i++) {
        const struct sim_exchange *x = *(struct sim_exchange **)judge_deque_at(exchanges, i);
        if (x != NULL && x->ordinal == ordinal) {
            return x->service == service && x->caller.ended != NULL;
        }
    }
    return false;
}

bool sim_exchange_is_exposed(const struct sim_service *service, enum sim_trouble trouble) {
    const struct sim_exchange *x = service->all->current;
    uint64_t first = service->troubles.first_request[trouble];
    if (first == 0 || x == NULL || x->ordinal <= first) {
        return first == 0 || (x != NULL && x->ordinal == first);
    }
    return !service->troubles.is_reserved[trouble] || !is_under_way(service, first);
}

void sim_exchange_hit(struct sim_service *service, enum sim_trouble trouble) {
    const struct sim_services_ports *ports = &service->all->ports;
    struct sim_exchange *x = service->all->current;
    if (x == NULL) {
        return;
    }
    const char *fault =
        ports->take_hit(ports->ctx, (uint32_t)(service - service->all->list), trouble, x->ordinal);
    for (uint32_t i = 0; i < HITS_MAX; i++) {
        if (x->hits[i] == NULL || x->hits[i] == fault) {
            x->hits[i] = fault;
            return;
        }
    }
}

/* The path to a real address is left out: it may be a secret. */
static void describe_request(const struct sim_exchange *x, struct text *out) {
    if (x->request.is_refused_connection) {
        text_add(out, "opening of a connection");
        return;
    }
    char *path = sim_must_copy(x->service->type == NULL ? "" : path_of(x->request.url));
    sim_secrets_mask_text(sim_service_scenario(x->service)->secrets, path);
    size_t len = strcspn(path, "?");
    size_t records = x->documents > 0 ? x->documents : x->request.position_count;
    text_format(out, "%s %.*s", x->request.method, len < PATH_SHOWN ? (int)len : PATH_SHOWN, path);
    text_add(out, len > 0 ? "" : x->service->type == NULL ? "to sink.url" : "/");
    free(path);
    if (records > 0) {
        text_format(out, " (%zu record%s)", records, records == 1 ? "" : "s");
    } else if (x->request.body_bytes > 0) {
        text_format(out, " (%zu bytes)", x->request.body_bytes);
    }
}

static void describe_response(const struct sim_exchange *x, struct text *out) {
    const struct sim_http_response *response = &x->response;
    if (x->caller.ended == NULL) {
        text_add(out, "no response, as the exporter was gone");
    } else if (response->is_silenced && response->raw.len > 0) {
        text_add(out, "the response stalled after its headers");
    } else if (response->outcome != WG_EXPORTER_HTTP_ANSWERED) {
        text_add(out, response->outcome == WG_EXPORTER_HTTP_TIMEOUT ? "no response"
                                                                    : response->body);
    } else {
        text_format(out, "%u", response->status);
        if (x->failed_items > 0) {
            text_format(out, " with item %u failed: %u", x->first_failed_item, x->item_status);
        }
        if (x->failed_items > 1) {
            text_format(out, ", and %u more", x->failed_items - 1);
        }
        if (response->missing_bytes > 0) {
            text_format(out, ", body truncated to %zu bytes", response->body_bytes);
        }
    }
}

static void report_hits(struct sim_exchange *x) {
    const struct sim_services_ports *ports = &x->service->all->ports;
    struct text description = {0};
    if (x->hits[0] == NULL) {
        return;
    }
    describe_request(x, &description);
    text_add(&description, " -> ");
    describe_response(x, &description);
    for (uint32_t i = 0; i < HITS_MAX && x->hits[i] != NULL; i++) {
        ports->report_hit(ports->ctx, x->hits[i], &x->caller, text_terminate(&description));
        x->hits[i] = NULL;
    }
    text_free(&description);
}

/* --- time ------------------------------------------------------------------------------------- */

static void set_timer(struct sim_exchange *x, enum sim_service_timer what, wg_time at) {
    const struct sim_services_ports *ports = &x->service->all->ports;
    x->timers++;
    ports->set_timer(ports->ctx, at, what, x->number);
}

/* Only when it is clear that it will come: most exchanges leave nothing behind in the queue. */
static void await_timeout(struct sim_exchange *x) {
    if (!x->times_out) {
        x->times_out = true;
        set_timer(x, SIM_DUE_TIMEOUT, x->deadline);
    }
}

static struct sim_latency latency_of(const struct sim_exchange *x) {
    return x->service->options != NULL
               ? x->service->options->latency
               : sim_service_scenario(x->service)->exporters[x->caller.exporter].sink_latency;
}

/* A leg takes some time in any case, or who asks again at once could stop the clock. */
static void go_on(struct sim_exchange *x, enum sim_service_timer next, wg_time extra) {
    wg_time leg = latency_of(x).base / LEGS;
    wg_time at = sim_service_now(x->service) + (leg > 10 * WG_US ? leg : 10 * WG_US) + extra;
    if (at > x->deadline) {
        await_timeout(x);
    }
    set_timer(x, next, at);
}

/* --- ends ------------------------------------------------------------------------------------- */

static void fail(struct sim_exchange *x, int32_t outcome, const char *why) {
    sim_http_response_done(&x->response);
    x->response = (struct sim_http_response){
        .outcome = outcome, .body = sim_http_copy(why, strlen(why)), .body_bytes = strlen(why)};
}

static void turn_back(struct sim_exchange *x, int32_t outcome, const char *why) {
    fail(x, outcome, why);
    go_on(x, SIM_DUE_RETURN, 0);
}

static bool is_for_simulated_service(const struct sim_exchange *x) {
    return x->service->type != NULL && !x->request.is_refused_connection;
}

static void end(struct sim_exchange *x) {
    struct sim_exchange_caller caller = x->caller;
    struct sim_http_response response = x->response;
    if (caller.ended != NULL) {
        uint32_t status = response.status == 200 && x->failed_items > 0 ? x->item_status
                                                                        : response.status;
        sim_failed_calls_note_response(x->service->all, &caller, status, x->hits[0] != NULL);
        if (!x->request.is_refused_connection) {
            sim_retry_growth_note_request(x->service, &caller, kind_of(x), &x->request,
                                          status == 0 || status >= 300);
        }
        if (is_for_simulated_service(x) && x->service->type->ended != NULL) {
            struct sim_outgoing_request outgoing = outgoing_of(x);
            x->service->type->ended(x->service->self, &outgoing, status);
        }
        report_hits(x);
        x->caller.ended = NULL;
        x->response = (struct sim_http_response){0};
        x->service->failed_requests += response.status == 0 || response.status >= 300;
        tell(x, SIM_HTTP_ENDED, (uint64_t)response.outcome << 16 | response.status);
        caller.ended(caller.ctx, response);
    }
}

/* --- serving ---------------------------------------------------------------------------------- */

static bool bears_token(const char *headers, const char *token) {
    static const char scheme[] = "bearer ";
    text_view value = sim_http_header(headers, "authorization");
    if (value.len >= sizeof scheme && strncasecmp(value.ptr, scheme, sizeof scheme - 1) == 0) {
        value = text_between(value.ptr + sizeof scheme - 1, value.ptr + value.len);
    }
    return value.ptr != NULL && text_is(value, token);
}

static uint64_t limit_for(struct sim_service *service, size_t bytes) {
    uint64_t lowered = service->troubles.value[SIM_TROUBLE_TOO_LARGE];
    if (bytes > lowered && sim_service_suffers(service, SIM_TROUBLE_TOO_LARGE)) {
        return lowered;
    }
    return service->options == NULL ? UINT64_MAX : service->options->max_request_bytes;
}

/* What stands in front of any service: proxy, login, limits. */
static bool is_turned_away(const struct sim_exchange *x, struct sim_service_answer *answer) {
    struct sim_service *service = x->service;
    const char *token = service->options == NULL ? NULL : service->options->token;
    uint64_t limit = limit_for(service, x->request.body_bytes);
    if (x->request.body_bytes > limit) {
        sim_answer_error(answer, 413, "content_too_long",
                         "the request has %zu bytes, at most %llu are taken", x->request.body_bytes,
                         (unsigned long long)limit);
    } else if (sim_service_suffers(service, SIM_TROUBLE_ERROR)) {
        sim_answer_error(answer, (uint32_t)sim_service_trouble_value(service, SIM_TROUBLE_ERROR),
                         "unavailable", "the service is not available");
        answer->retry_after = (wg_time)service->hit_option[SIM_TROUBLE_ERROR];
    } else if (sim_service_suffers(service, SIM_TROUBLE_DENIED)) {
        sim_answer_error(answer, (uint32_t)sim_service_trouble_value(service, SIM_TROUBLE_DENIED),
                         "security_exception", "the credentials are not accepted");
    } else if (token != NULL && !bears_token(x->request.headers, token) &&
               !bears_token(x->request.headers, service->options->expanded_token)) {
        sim_answer_error(answer, 401, "security_exception", "the token is wrong or missing");
    } else if (sim_service_suffers(service, SIM_TROUBLE_BUSY)) {
        sim_answer_error(answer, 429, "es_rejected_execution_exception", "the queue is full");
        answer->retry_after = (wg_time)service->hit_option[SIM_TROUBLE_BUSY];
    }
    return answer->status != 200;
}

static void ask_service(struct sim_exchange *x, struct sim_service_answer *answer) {
    char *path = path_of(x->request.url);
    char *query = path + strcspn(path, "?");
    if (*query == '?') {
        *query++ = '\0';
    }
    struct sim_service_request request = {.method = x->request.method,
                                          .path = *path == '\0' ? "/" : path,
                                          .query = query,
                                          .period = x->period,
                                          .build = x->build,
                                          .opened_at = x->opened_at,
                                          .acknowledged = x->acknowledged,
                                          .headers = x->request.headers,
                                          .body = x->request.body,
                                          .body_bytes = x->request.body_bytes,
                                          .exporter = x->caller.exporter,
                                          .partition = x->caller.partition,
                                          .positions = x->request.positions,
                                          .position_count = x->request.position_count,
                                          .document_bytes = x->request.document_bytes,
                                          .records_path = x->service->options->records_path,
                                          .is_purge = x->service->all->is_purging};
    struct text decoded = {0};
    if (sim_content_decode(&request, x->service->options->max_request_bytes, &decoded, answer)) {
        x->service->type->serve(x->service->self, &request, answer);
    }
    text_free(&decoded);
    struct sim_writer *exporter = sim_writer_of(x->service->all, x->caller.exporter, 1);
    exporter->found_full = answer->is_full;
    exporter->has_sent_invalid_document |= answer->has_invalid_document;
    if (answer->not_simulated[0] != '\0') {
        sim_service_note_not_simulated(x->service, x->caller.exporter, answer->not_simulated);
    }
}

static void take_answer(struct sim_exchange *x, const struct sim_service_answer *answer) {
    const struct sim_service_options *options = x->service->options;
    /* Elastic's clients talk to nobody who does not say so. */
    bool elastic =
        options != NULL && options->kind == SIM_SERVICE_SEARCH && !options->is_opensearch;
    struct text headers = {0};
    text_add(&headers, "content-type: ");
    text_add(&headers, answer->content_type == NULL ? "application/json" : answer->content_type);
    text_add(&headers, elastic ? "\nx-elastic-product: Elasticsearch\n" : "\n");
    x->documents = answer->documents;
    x->failed_items = answer->failed_items;
    x->first_failed_item = answer->first_failed_item;
    x->item_status = answer->item_status;
    bool head = strcmp(x->request.method, "HEAD") == 0;
    x->response = (struct sim_http_response){.status = answer->status,
                                             .headers = text_terminate(&headers),
                                             .body = answer->body.ptr,
                                             .body_bytes = head ? 0 : answer->body.len};
    if (answer->retry_after > 0) {
        sim_response_add_retry_after(&x->response, answer->retry_after);
    }
}

/* An isolated exporter that sends megabytes again and again, although they are too large for good,
 * would take minutes of real time until the run gives up on it. So each repeat is rejected more
 * slowly. */
static wg_time throttle(const struct sim_exchange *x) {
    struct sim_writer *writer =
        sim_writer_of(x->service->all, x->caller.exporter, x->caller.partition);
    if (x->response.status != 413 || x->request.body_bytes <= THROTTLED_BYTES ||
        x->hits[0] != NULL ||
        !sim_service_scenario(x->service)->exporters[x->caller.exporter].isolated) {
        writer->throttle = kind_of(x) == writer->throttled_kind ? 0 : writer->throttle;
        return 0;
    }
    writer->throttled_kind = kind_of(x);
    wg_time delay = writer->throttle, longest = x->request.timeout / 2;
    writer->throttle = delay == 0 ? 10 * WG_MS : delay < longest / 2 ? 2 * delay : longest;
    return delay < longest ? delay : longest;
}

static void respond(struct sim_exchange *x, struct sim_service_answer *answer) {
    struct sim_services *all = x->service->all;
    struct sim_gateway_exchange gateway = {x->service, &x->request, outgoing_of(x).path,
                                           x->caller.has_hung_up, &x->response};
    if (sim_gateway_responds(&gateway)) {
        return;
    }
    if (is_turned_away(x, answer)) {
        take_answer(x, answer);
        return;
    }
    if (x->service->type == NULL) {
        all->ports.ask_real(all->ports.ctx, x->caller.exporter, &x->request, &x->response);
    } else {
        ask_service(x, answer);
        take_answer(x, answer);
    }
    if (sim_gateway_fails_to_relay(&gateway)) {
        x->failed_items = 0; /* the exporter does not learn of them */
    }
}

/* Fills the response; how long the work takes. */
static wg_time carry_out(struct sim_exchange *x) {
    struct sim_services *all = x->service->all;
    struct sim_service_answer answer = {.status = 200};
    all->serving = &x->caller;
    sim_writer_of(all, x->caller.exporter, x->caller.partition)->refusal[0] = '\0';
    sim_http_response_done(&x->response);
    respond(x, &answer);
    if (x->response.outcome != WG_EXPORTER_HTTP_ANSWERED) {
        sim_service_refuses(x->service, "%s", x->response.body);
    } else if (x->response.status >= 300) {
        sim_service_refuses(x->service, "%u%s%s", x->response.status,
                            answer.reason[0] == '\0' ? "" : ", ", answer.reason);
    }
    all->serving = NULL;
    return answer.work + throttle(x);
}

/* --- the moments ------------------------------------------------------------------------------ */

static bool is_swallowed(struct sim_exchange *x, bool outwards) {
    const struct sim_services_ports *ports = &x->service->all->ports;
    if (ports->is_cut(ports->ctx, x->caller.node, outwards)) {
        return true;
    }
    x->is_silenced = sim_service_suffers(x->service, SIM_TROUBLE_BLACK_HOLE);
    return x->is_silenced;
}

bool sim_services_sent_new_kind(const struct sim_services *services) {
    return services->is_new_kind;
}

static void leave(struct sim_exchange *x) {
    if (x->caller.ended != NULL) {
        struct sim_services *all = x->service->all;
        x->service->requests++;
        x->ordinal = ++all->sent;
        all->is_new_kind = !x->request.is_refused_connection &&
                           sim_operation_kinds_add(&all->request_kinds, kind_of(x));
        tell(x, SIM_HTTP_SENT, x->request.body_bytes);
        go_on(x, SIM_DUE_ARRIVE, 0);
    }
}

static void arrive(struct sim_exchange *x) {
    struct sim_service *service = x->service;
    if (!x->request.is_refused_connection && is_swallowed(x, true)) {
        await_timeout(x);
        return;
    }
    if (x->caller.is_refused || sim_service_suffers(service, SIM_TROUBLE_REFUSED) ||
        x->request.is_refused_connection) { /* the fault may have ended since */
        turn_back(x, WG_EXPORTER_HTTP_NOT_SENT, "connection refused");
        return;
    }
    wg_time wait = x->caller.delay, jitter = latency_of(x).jitter;
    wait += jitter > 0 ? sim_exponential(&service->stream, SITE_JITTER, jitter) : 0;
    if (sim_service_suffers(service, SIM_TROUBLE_SLOW)) {
        wait += (wg_time)sim_service_trouble_value(service, SIM_TROUBLE_SLOW);
        /* If that outlasts the timeout, a client's connection stays open. */
        x->is_silenced = !sim_service_scenario(service)->old.orderly_close;
    }
    x->restarts = service->restarts;
    tell(x, SIM_HTTP_ARRIVED, 0);
    go_on(x, SIM_DUE_SERVE, wait);
}

static void serve(struct sim_exchange *x) {
    if (x->restarts != x->service->restarts || x->ordinal <= x->service->loaded_after ||
        sim_service_suffers(x->service, SIM_TROUBLE_RESET)) {
        turn_back(x, WG_EXPORTER_HTTP_BROKEN, "connection reset");
        x->response.is_reset = true;
        return;
    }
    wg_time work = carry_out(x);
    tell(x, SIM_HTTP_SERVED, x->response.status);
    go_on(x, SIM_DUE_RETURN, work);
}

static void come_back(struct sim_exchange *x) {
    struct sim_service *service = x->service;
    struct sim_http_response *response = &x->response;
    bool answered = response->outcome == WG_EXPORTER_HTTP_ANSWERED;
    if (x->caller.ended == NULL) {
        return;
    }
    bool lost = answered && sim_service_suffers(service, SIM_TROUBLE_ANSWER_LOSS);
    bool silently = lost && sim_service_trouble_value(service, SIM_TROUBLE_ANSWER_LOSS) != 0;
    x->is_silenced = silently;
    if (silently || response->outcome == WG_EXPORTER_HTTP_TIMEOUT || is_swallowed(x, false)) {
        await_timeout(x);
        return;
    }
    if (lost) {
        fail(x, WG_EXPORTER_HTTP_BROKEN, "connection reset");
    } else if (answered && response->body_bytes > 0 && response->raw.len == 0 &&
               !x->caller.has_hung_up && sim_service_suffers(service, SIM_TROUBLE_TRUNCATED)) {
        size_t kept = sim_service_choose(service, (uint32_t)response->body_bytes);
        if (sim_service_trouble_value(service, SIM_TROUBLE_TRUNCATED) != 0) {
            x->sent_before_silence = sim_response_start(response, kept);
            x->is_silenced = true;
            await_timeout(x);
            return;
        }
        response->missing_bytes = response->body_bytes - kept;
        response->body_bytes = kept;
        response->body[kept] = '\0';
    }
    end(x);
}

static void time_out(struct sim_exchange *x) {
    fail(x, WG_EXPORTER_HTTP_TIMEOUT, "no answer came in time");
    x->response.is_silenced = x->is_silenced;
    x->response.raw = x->sent_before_silence;
    x->sent_before_silence = (struct text){};
    end(x);
}

/* --- the list --------------------------------------------------------------------------------- */

static struct sim_exchange **slot_of(const struct sim_services *services, uint64_t number) {
    return judge_deque_at(&services->exchanges, (uint32_t)(number - services->first_exchange));
}

struct sim_exchange *sim_exchange_begin(struct sim_services *services,
                                        const struct sim_exchange_caller *caller,
                                        struct sim_http_request request) {
    struct sim_exchange *x = sim_must_zeros(sizeof *x);
    x->service = sim_service_of(services, caller->exporter);
    x->caller = *caller;
    x->request = request;
    const struct sim_writer *writer = sim_writer_of(services, caller->exporter, caller->partition);
    x->period = writer->period_on[caller->node];
    x->build = sim_services_build_on(services, caller->node, caller->exporter);
    x->opened_at = writer->opened_on[caller->node];
    x->acknowledged = writer->acknowledged;
    x->number = services->first_exchange + services->exchanges.count;
    x->deadline = caller->leaves_at + request.timeout;
    *(struct sim_exchange **)judge_deque_push(&services->exchanges) = x;
    set_timer(x, SIM_DUE_SEND, caller->leaves_at);
    if (is_for_simulated_service(x) && x->service->type->sending != NULL) {
        struct sim_outgoing_request outgoing = outgoing_of(x);
        x->service->type->sending(x->service->self, &outgoing);
    }
    return x;
}

void sim_exchange_leave(struct sim_exchange *exchange) { exchange->caller.ended = NULL; }

static void free_request(struct sim_http_request *request) {
    free(request->method);
    free(request->url);
    free(request->headers);
    free(request->user);
    free(request->password);
    free(request->body);
    free(request->positions);
    free(request->document_bytes);
}

static struct sim_http_response serve_at_once(struct sim_exchange x) {
    carry_out(&x);
    free_request(&x.request);
    return x.response;
}

struct sim_http_response sim_exchange_at_once(struct sim_services *services, uint32_t exporter,
                                              struct sim_http_request request) {
    return serve_at_once(
        (struct sim_exchange){.service = sim_service_of(services, exporter),
                              .caller = {.partition = 1, .exporter = exporter},
                              .build = sim_services_build_on(services, 0, exporter),
                              .request = request});
}

struct sim_http_response sim_exchange_for_purge(struct sim_services *services, uint32_t exporter,
                                                struct sim_http_request request) {
    services->is_purging = true;
    struct sim_http_response response =
        serve_at_once((struct sim_exchange){.service = sim_service_of(services, exporter),
                                            .caller = {.partition = 1, .exporter = exporter},
                                            .request = request});
    services->is_purging = false;
    return response;
}

static void release(struct sim_services *services, struct sim_exchange *x) {
    *slot_of(services, x->number) = NULL;
    free_request(&x->request);
    sim_http_response_done(&x->response);
    text_free(&x->sent_before_silence);
    free(x);
    while (services->exchanges.count > 0 && *slot_of(services, services->first_exchange) == NULL) {
        judge_deque_pop_front(&services->exchanges, 1);
        services->first_exchange++;
    }
}

void sim_exchange_due(struct sim_services *services, uint32_t what, uint64_t number) {
    static void (*const moments[])(struct sim_exchange *) = {[SIM_DUE_SEND] = leave,
                                                             [SIM_DUE_ARRIVE] = arrive,
                                                             [SIM_DUE_SERVE] = serve,
                                                             [SIM_DUE_RETURN] = come_back,
                                                             [SIM_DUE_TIMEOUT] = time_out};
    struct sim_exchange *x = *slot_of(services, number);
    services->current = x;
    moments[what](x);
    services->current = NULL;
    if (--x->timers == 0) {
        report_hits(x);
        release(services, x);
    }
}

void sim_exchanges_free(struct sim_services *services) {
    while (services->exchanges.count > 0) {
        release(services, *slot_of(services, services->first_exchange));
    }
    judge_deque_free(&services->exchanges);
}
