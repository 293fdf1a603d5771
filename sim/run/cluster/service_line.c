/* The ports of the services (service_line.h). Services stand where the clients do: a broker that is
 * cut off from those is cut off from them too.
 *
 * Invariant: what a real address answers is on the tape before the run learns of it, and a run that
 * replays a tape opens no connection. */
#include "sim/run/cluster/service_line.h"

#include "sim/base/text.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/sequence.h"
#include "sim/storage_checks/storage_checks.h"
#include "sim/judges/controller.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/session.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/cluster/sink_hooks.h"
#include "sim/sinks/real_sink/real_sink.h"
#include "sim/sinks/search_checks/search_checks.h"
#include "waggle/base/hash.h"
#include "sim/sinks/search/search.h"

#include <stdlib.h>
#include <string.h>

/* --- real addresses --------------------------------------------------------------------------- */

/* On the tape; headers and body follow. */
struct recorded {
    uint64_t request; /* a hash, to notice the answers of another run */
    int32_t outcome;
    uint32_t status;
    uint64_t header_bytes;
};

static uint64_t hash_of(const struct sim_cluster *c, const struct sim_http_request *request) {
    return wg_hash_bytes(request->method, strlen(request->method), (uint64_t)c->now);
}

static void record(struct sim_plugin_tape *tape, uint64_t request,
                   const struct sim_http_response *response) {
    struct recorded head = {request, response->outcome, response->status,
                            response->headers == NULL ? 0 : strlen(response->headers)};
    struct text entry = {0};
    text_put(&entry, (text_view){(const char *)&head, sizeof head});
    text_put(&entry, (text_view){response->headers, head.header_bytes});
    text_put(&entry, (text_view){response->body, response->body_bytes});
    sim_plugin_tape_put(tape, SIM_TAPE_RESPONSE, entry.ptr, entry.len);
    sim_plugin_tape_flush(tape); /* the exporter may die of it */
    free(entry.ptr);
}

static bool replay(struct sim_plugin_tape *tape, uint64_t request,
                   struct sim_http_response *ret_response) {
    text_view entry = sim_observe(tape, SIM_TAPE_RESPONSE, nullptr, nullptr);
    const char *bytes = entry.ptr;
    size_t len = entry.len;
    struct recorded head;
    bool fits = len >= sizeof head;
    if (fits) {
        memcpy(&head, bytes, sizeof head);
    }
    if (!fits || head.request != request || head.header_bytes > len - sizeof head) {
        ret_response->outcome = WG_EXPORTER_HTTP_NOT_SENT;
        ret_response->body = sim_http_copy(SIM_TAPE_STRAY, strlen(SIM_TAPE_STRAY));
        return false;
    }
    size_t body = sizeof head + head.header_bytes;
    *ret_response =
        (struct sim_http_response){.outcome = head.outcome,
                                   .status = head.status,
                                   .headers = sim_http_copy(bytes + sizeof head, head.header_bytes),
                                   .body = sim_http_copy(bytes + body, len - body),
                                   .body_bytes = len - body};
    return true;
}

static void ask_real(void *ctx, uint32_t exporter, const struct sim_http_request *request,
                     struct sim_http_response *ret_response) {
    struct sim_cluster *c = ctx;
    const struct sim_exporter_options *options = &c->scenario->exporters[exporter];
    struct sim_plugin_tape *tape = c->run->folder == NULL ? NULL : c->run->folder->tape;
    bool good;
    if (sim_plugin_tape_replays(tape)) {
        good = replay(tape, hash_of(c, request), ret_response);
    } else {
        good = real_sink_ask(c->real_sink, options, request, ret_response);
        record(tape, hash_of(c, request), ret_response);
    }
    if (!good && !c->failed_start) {
        snprintf(c->error, sizeof c->error, "exporter \"%s\": %s", options->id, ret_response->body);
        c->failed_start = c->bad_input = true;
    }
}

/* --- the cluster ------------------------------------------------------------------------------ */

static int64_t wall_ms(void *ctx) { return sim_cluster_wall_ms(ctx); }

static void take_document(void *ctx, const struct sim_held_record *record, text_view text,
                          text_view replaced) {
    const struct sim_cluster *c = ctx;
    struct sim_stored_document document = {record->exporter, record->partition, record->position,
                                           text, true, replaced};
    sim_storage_checks_document(c->plugins.storage_checks, &document);
    sim_driver_note_document(c->run, record->exporter, record->partition, record->position, text);
}

static void set_timer(void *ctx, wg_time at, uint32_t what, uint64_t which) {
    struct sim_cluster *c = ctx;
    sim_cluster_push(c, at > c->now ? at : c->now, SIM_ITEM_SERVICE, what, which, NULL);
}

static uint64_t injected_errors(void *ctx) {
    const struct sim_cluster *c = ctx;
    return sim_plugin_port_counters(c->port).injected_errors;
}

static bool is_cut(void *ctx, wg_node_id node, bool outwards) {
    const struct sim_cluster *c = ctx;
    return outwards ? sim_net_blocked(c->net, node, c->broker_count)
                    : sim_net_blocked(c->net, c->broker_count, node);
}

static const char *take_hit(void *ctx, uint32_t service, enum sim_trouble trouble,
                            uint64_t ordinal) {
    struct sim_cluster *c = ctx;
    return c->hooks->take_service_hit(c, service, trouble, ordinal);
}

static void report_hit(void *ctx, const char *fault, const struct sim_exchange_caller *caller,
                       const char *description) {
    struct wg_record record = {.position = caller->exported};
    struct wg_plugin_call call = {
        .kind = caller->call_kind, .partition = caller->partition, .record = &record};
    struct sim_operation operation = {caller->exporter, caller->node, &call, description};
    sim_cluster_note_hit(ctx, fault, &operation);
}

static bool holds_records(void *ctx, uint32_t exporter, text_view index, bool is_whole) {
    const struct sim_cluster *c = ctx;
    return sim_storage_checks_holds_records(c->plugins.storage_checks, exporter, index, is_whole);
}

/* For the case that the exporter dies of the rejection. */
static void keep_not_simulated(void *ctx, uint32_t exporter, const char *what) {
    const struct sim_cluster *c = ctx;
    struct sim_black_box *box = c->run->black_box;
    snprintf(box->not_simulated, sizeof box->not_simulated, "%s", what);
    snprintf(box->not_simulated_for, sizeof box->not_simulated_for, "%s",
             c->scenario->exporters[exporter].id);
}

static void take_service_fact(void *ctx, const struct sim_fact *fact) {
    sim_sequence_fact(fact);
    sim_cluster_fact(ctx, fact);
}

void sim_service_line_open(struct sim_cluster *c) {
    c->run->black_box->not_simulated[0] = '\0';
    struct sim_services_ports ports = {.scenario = c->scenario,
                                       .choices = c->choices,
                                       .judges = c->judges,
                                       .search = &sim_search_service,
                                       .search_hooks = &sim_search_checks,
                                       .now = &c->now,
                                       .ctx = c,
                                       .wall_ms = wall_ms,
                                       .fact = take_service_fact,
                                       .document = take_document,
                                       .holds_records = holds_records,
                                       .set_timer = set_timer,
                                       .is_cut = is_cut,
                                       .injected_errors = injected_errors,
                                       .ask_real = ask_real,
                                       .take_hit = take_hit,
                                       .report_hit = report_hit,
                                       .not_simulated = keep_not_simulated};
    bool needed = c->scenario->service_count > 0;
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        needed = needed || c->scenario->exporters[i].url != NULL;
    }
    if (needed) {
        c->services = sim_services_new(&ports);
        c->real_sink = real_sink_new(c->scenario->secrets);
    }
}

void sim_service_line_close(struct sim_cluster *c) {
    if (c->services != NULL) {
        sim_services_free(c->services);
        real_sink_free(c->real_sink);
        c->services = NULL;
    }
}

void sim_service_line_due(struct sim_cluster *c, const struct sim_item *item) {
    sim_services_due(c->services, item->target, item->a);
}

void sim_service_line_fact(struct sim_cluster *c, const struct sim_fact *fact) {
    static const uint32_t events[] = {[SIM_HTTP_SENT] = SIM_TRIGGER_HTTP_SENT,
                                      [SIM_HTTP_ARRIVED] = SIM_TRIGGER_HTTP_ARRIVED,
                                      [SIM_HTTP_SERVED] = SIM_TRIGGER_HTTP_SERVED,
                                      [SIM_HTTP_ENDED] = SIM_TRIGGER_HTTP_ANSWERED};
    if (fact->kind != SIM_FACT_HTTP) {
        sim_services_fact(c->services, fact);
        return;
    }
    bool failed = fact->c == SIM_HTTP_ENDED && fact->d >> 16 != WG_EXPORTER_HTTP_ANSWERED;
    sim_cluster_trigger(c, failed ? SIM_TRIGGER_HTTP_UNANSWERED : events[fact->c], (int32_t)fact->b,
                        fact->node, fact->partition);
    if (fact->c == SIM_HTTP_SENT && sim_services_sent_new_kind(c->services)) {
        sim_cluster_trigger(c, SIM_TRIGGER_HTTP_NEW_KIND, (int32_t)fact->b, fact->node,
                            fact->partition);
    }
}

/* By the queue and the mailbox, so that a process that stands still hears of it when it goes on. */
void sim_service_line_wake(void *ctx, wg_node_id node, wg_node_id process,
                           const struct wg_plugin_call *call, const uint32_t *timer) {
    struct sim_cluster *c = ctx;
    struct sim_broker *newest = c->brokers[node];
    struct sim_broker *broker = newest->process == process ? newest : newest->twin;
    struct sim_actor *actor = sim_broker_actor(broker, call->partition, WG_ACTOR_EXPORTER);
    if (timer == NULL) {
        sim_cluster_push(c, c->now, SIM_ITEM_PLUGIN_RETURN, actor->number, broker->incarnation,
                         NULL);
        return;
    }
    if (broker == newest) {
        sim_judges_exporter_woken(c->judges, node, call, *timer);
    }
    struct wg_event event = {.kind = WG_EVENT_POST,
                             .u.post = {WG_POST_PLUGIN_TIMER, call->instance, *timer, NULL}};
    sim_actor_deliver(actor, &event, false);
}
