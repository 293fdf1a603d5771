/* Checker search-layout, for when requests are sent: bulks follow `bulk.delay` and its other
 * limits, background tasks their delays, and what has failed is not taken for done. It watches
 * requests as they leave and end, because a fault may keep them from the search engine.
 *
 * Timers wait while any exporter of the broker is in a call, so that time does not count. */
#include "sim/judges/rule.h"
#include "sim/sinks/search_checks/layout.h"

#include "waggle/base/hash.h"
#include "waggle/node.h"

#include <stdio.h>
#include <stdlib.h>

#define FAILURE_IGNORED sim_reason("failure-ignored") /* of a schema or an incident update */
#define MARGIN WG_SECOND
#define LATENCIES 50 /* for two responses, with any likely jitter */
#define LONGEST_CHECKED_TIMEOUT (10 * WG_MINUTE) /* the host shortens very long ones */
#define LONGEST_CALL (24 * 60 * WG_MINUTE)
#define LONGEST_ERROR_DELAY (10 * WG_SECOND)

struct moment {
    wg_time at; /* 0 = none */
    wg_time busy;
};

struct instance {
    uint64_t number;
    wg_position taken, acknowledged;
    int64_t incident_position; /* in its latest metadata */
    bool has_sent_bulk;        /* in the current call */
    bool must_split;           /* its last bulk in that call was too large */
    char failed_setup[80];     /* the path of a request for the schema that failed in that call */
    int64_t queue_read_after;  /* where it began to read the queue last, ... */
    bool has_failed_marks;     /* ... and whether the bulk of that round failed */
    struct moment waiting;     /* since when it has held records without trying to flush them */
    wg_time timed_flush_at, queue_read_at, archiver_round_at;
    struct moment archiver_request;
    bool has_archived; /* that request completed a move */
    uint64_t component; /* a hash of the component template that it has put last, ... */
    wg_position taken_at_component; /* ... and `taken` at that time */
    text_view filters;              /* sim_service_value_filters */
    bool is_excluded;               /* by them: the record of the current call */
};

struct layout_pace {
    uint32_t brokers;
    wg_time *busy;       /* by broker: the duration of all its exporter calls together */
    wg_time *call_began; /* by replica; 0 = there is no call */
    struct instance *instances;
    struct layout_plan *plans; /* by exporter: of the build that sent its latest request */
};

struct sending {
    struct search_layout *layout;
    const struct sim_outgoing_request *request;
    const struct layout_plan *plan;
    struct instance *instance;
    struct moment now;
};

struct layout_pace *layout_pace_new(const struct search_engine *engine) {
    struct layout_pace *pace = sim_must_zeros(sizeof *pace);
    pace->brokers = sim_service_scenario(engine->service)->cluster.brokers;
    size_t replicas = (size_t)pace->brokers * engine->partitions;
    pace->busy = sim_must_zeros(pace->brokers * sizeof *pace->busy);
    pace->call_began = sim_must_zeros(replicas * sizeof *pace->call_began);
    pace->instances = sim_must_zeros((replicas * engine->exporters + 1) * sizeof *pace->instances);
    pace->plans = sim_must_zeros((engine->exporters + 1) * sizeof *pace->plans);
    return pace;
}

void layout_pace_free(struct layout_pace *pace) {
    free(pace->busy);
    free(pace->call_began);
    free(pace->instances);
    free(pace->plans);
    free(pace);
}

static size_t replica_of(const struct search_layout *layout, wg_node_id node,
                         wg_partition_id partition) {
    return (size_t)node * layout->engine->partitions + partition - 1;
}

static struct instance *instance_of(const struct search_layout *layout, size_t replica,
                                    uint32_t exporter) {
    return &layout->pace->instances[replica * layout->engine->exporters + exporter];
}

/* --- calls ------------------------------------------------------------------------------------ */

static int64_t incident_position_of(const struct sim_fact *fact) {
    return walk_int_or(walk_get((text_view){fact->ptr, fact->len}, "lastIncidentUpdatePosition"),
                       WG_POSITION_NONE);
}

static void on_call(struct search_layout *layout, struct instance *instance,
                    const struct sim_fact *fact) {
    if (fact->c == WG_PLUGIN_OPEN) {
        *instance = (struct instance){.number = fact->a,
                                      .taken = WG_POSITION_NONE,
                                      .acknowledged = WG_POSITION_NONE,
                                      .incident_position = incident_position_of(fact)};
        instance->filters =
            sim_service_value_filters(layout->engine->service, fact->node, (uint32_t)fact->b);
    } else if (fact->c == WG_PLUGIN_EXPORT && instance->filters.len > 0) {
        instance->is_excluded = !layout_wants_record(&layout->name, instance->filters, fact->ptr);
    }
    instance->has_sent_bulk = instance->must_split = false;
    instance->failed_setup[0] = '\0';
}

static void on_acknowledgement(struct search_layout *layout, struct instance *instance,
                               const struct sim_fact *fact) {
    int64_t position = incident_position_of(fact);
    if (position < instance->incident_position && layout->exporters[fact->b].plan.is_camunda) {
        layout_report_on(layout, (uint32_t)fact->b, fact->partition,
                         sim_reason("incident-position-reverted"),
                         "moved lastIncidentUpdatePosition back from %lld to %lld",
                         (long long)instance->incident_position, (long long)position);
    }
    instance->incident_position = position;
    instance->acknowledged = (wg_position)fact->c;
    instance->waiting.at = 0;
}

static void on_return(struct search_layout *layout, struct instance *instance,
                      const struct sim_fact *fact) {
    uint64_t kind = fact->c >> 8;
    bool is_ok = (fact->c & 0xff) == WG_PLUGIN_OK;
    if (kind == WG_PLUGIN_EXPORT && is_ok) {
        instance->taken = (wg_position)fact->d;
    }
    if (kind == WG_PLUGIN_EXPORT &&
        (fact->c & 0xff) == (instance->is_excluded ? WG_PLUGIN_OK : WG_PLUGIN_FILTERED)) {
        layout_report_on(layout, (uint32_t)fact->b, fact->partition,
                         sim_reason_position("wrong-filter", (wg_position)fact->d),
                         "%s record %lld, contrary to its filters by variable and process ID",
                         is_ok ? "accepted" : "filtered out", (long long)fact->d);
    }
    if (is_ok && instance->failed_setup[0] != '\0') {
        layout_report_on(layout, (uint32_t)fact->b, fact->partition, FAILURE_IGNORED,
                         "went on although its request for %s had failed", instance->failed_setup);
    }
    if (instance->must_split) {
        layout_report_on(layout, (uint32_t)fact->b, fact->partition, sim_reason("bulk-not-split"),
                         "did not split a bulk that was rejected as too large");
    }
    if (instance->taken <= instance->acknowledged) {
        return;
    }
    if (kind == WG_PLUGIN_CLOSE && is_ok && !instance->has_sent_bulk) {
        layout_report_on(
            layout, (uint32_t)fact->b, fact->partition, sim_reason("closed-without-flush"),
            "closed without trying to flush the records up to %lld", (long long)instance->taken);
    }
    if (instance->waiting.at == 0) {
        instance->waiting = (struct moment){fact->at, layout->pace->busy[fact->node]};
    }
}

static void on_fact(struct search_layout *layout, struct instance *instance,
                    const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_PLUGIN_CALL) {
        on_call(layout, instance, fact);
    } else if (fact->a == instance->number && fact->kind == SIM_FACT_PLUGIN_ACK) {
        on_acknowledgement(layout, instance, fact);
    } else if (fact->a == instance->number) {
        on_return(layout, instance, fact);
    }
}

void search_layout_call(struct search_layout *layout, const struct sim_fact *fact) {
    struct layout_pace *pace = layout->pace;
    if (fact->node >= pace->brokers) {
        return;
    }
    size_t replica = replica_of(layout, fact->node, fact->partition);
    wg_time *began = &pace->call_began[replica];
    if (fact->kind != SIM_FACT_PLUGIN_ACK) { /* a call that is abandoned ends with the next one */
        pace->busy[fact->node] += *began == 0 ? 0 : fact->at - *began;
        *began = fact->kind == SIM_FACT_PLUGIN_CALL && fact->c != WG_PLUGIN_DESTROY ? fact->at : 0;
    }
    struct instance *instance = instance_of(layout, replica, (uint32_t)fact->b);
    if (layout->exporters[fact->b].is_checked) {
        on_fact(layout, instance, fact);
    }
    if (fact->kind == SIM_FACT_PLUGIN_RETURN) {
        wg_time rest = (wg_time)fact->more; /* capped, so that the sum cannot overflow */
        pace->busy[fact->node] += rest < LONGEST_CALL ? rest : LONGEST_CALL;
    }
}

/* --- requests --------------------------------------------------------------------------------- */

#define REPORT(sending, ...)                                                                       \
    layout_report_on((sending)->layout, (sending)->request->exporter,                              \
                     (sending)->request->partition, __VA_ARGS__)

static long long ms(wg_time time) { return (long long)(time / WG_MS); }

static struct judge_place place_of(const struct sending *s) {
    return judge_at_replica(s->request->node, s->request->partition);
}

static bool is_late(const struct sending *s, struct moment since, wg_time limit) {
    return since.at != 0 && s->now.at - since.at - (s->now.busy - since.busy) > limit + MARGIN;
}

/* Notes the time of something that a timer with that delay repeats. */
static void check_interval(const struct sending *s, wg_time *last, wg_time delay, const char *what,
                           const char *key) {
    if (*last != 0 && s->now.at - *last < delay - delay / 10) {
        REPORT(s, JUDGE_WHERE(sim_reason("delay-too-short"), place_of(s), *last),
               "%s twice within %lld ms, but %s is %lld ms", what, ms(s->now.at - *last), key,
               ms(delay));
    }
    *last = s->now.at;
}

struct bulk_size {
    int64_t documents, bytes, largest;
};

static struct bulk_size size_of(text_view body) {
    const int64_t update_wrapper = sizeof "{\"doc\":,\"upsert\":}" - 1;
    struct bulk_size size = {0, 0, 0};
    for (; body.len > 0; size.documents++) {
        text_cut(&body, '\n');
        int64_t bytes = (int64_t)text_cut(&body, '\n').len - update_wrapper;
        size.bytes += bytes;
        size.largest = bytes > size.largest ? bytes : size.largest;
    }
    return size;
}

/* The record that fills a bulk of `camunda` may change any two of its documents. */
static void check_size(const struct sending *s) {
    const struct layout_plan *plan = s->plan;
    bool is_large = (int64_t)s->request->body.len >= plan->bulk_bytes;
    if (is_large && plan->is_camunda) {
        struct bulk_size size = size_of(s->request->body);
        if (size.bytes - 2 * size.largest >= plan->bulk_bytes) {
            REPORT(s, sim_reason("bulk-exceeds-memory-limit"),
                   "sent a bulk of %lld bytes, but bulk.memoryLimit is %lld", (long long)size.bytes,
                   (long long)plan->bulk_bytes);
        }
    } else if (!is_large && s->request->call_kind == WG_PLUGIN_EXPORT) {
        int64_t documents = size_of(s->request->body).documents;
        if (documents < plan->bulk_size) {
            REPORT(s, sim_reason("bulk-sent-early"),
                   "flushed %lld documents in export, although neither bulk.size nor "
                   "bulk.memoryLimit was reached",
                   (long long)documents);
        }
    }
}

/* Later requests of the same call are parts of a bulk that was too large. */
static void check_bulk(const struct sending *s) {
    struct instance *instance = s->instance;
    instance->must_split = false;
    if (instance->has_sent_bulk) {
        return;
    }
    check_size(s);
    if (s->request->call_kind != WG_PLUGIN_CLOSE &&
        is_late(s, instance->waiting, s->plan->bulk_delay)) {
        REPORT(s, JUDGE_WHERE(sim_reason("bulk-sent-late"), place_of(s), instance->waiting.at),
               "held records for %lld ms, but bulk.delay is %lld ms",
               ms(s->now.at - instance->waiting.at), ms(s->plan->bulk_delay));
    }
    if (s->request->call_kind == WG_PLUGIN_TIMER) {
        check_interval(s, &instance->timed_flush_at, s->plan->bulk_delay, "flushed by timer",
                       "bulk.delay");
    }
    instance->has_sent_bulk = true;
    instance->waiting.at = 0;
}

/* It takes a record only when the templates for that record's version are complete. The name has
 * that version, except with a quirk. */
static void check_component(const struct sending *s) {
    struct instance *instance = s->instance;
    uint64_t component = wg_hash_bytes(s->request->path.ptr, s->request->path.len, 0);
    if (!s->plan->has_quirks && component == instance->component &&
        instance->taken > instance->taken_at_component) {
        REPORT(s, sim_reason("schema-repeated"),
               "put %.*s again, although its templates were complete", TEXT_ARG(s->request->path));
    }
    instance->component = component;
    instance->taken_at_component = instance->taken;
}

static void check_queue_read(const struct sending *s) {
    int64_t size = walk_int_or(walk_get(s->request->body, "size"), 0);
    int64_t after = WG_POSITION_NONE;
    struct walk filter = walk_items(walk_path(s->request->body, text_of("query.bool.filter")));
    while (walk_next(&filter)) {
        after = walk_int_or(walk_path(filter.value, text_of("range.position.gt")), after);
    }
    if (size > s->plan->incident_batch) {
        REPORT(s, sim_reason("incident-batch-too-large"),
               "asked for %lld entries of the queue at once, but postExport.batchSize is %lld",
               (long long)size, (long long)s->plan->incident_batch);
    }
    if (s->instance->has_failed_marks && after > s->instance->queue_read_after) {
        REPORT(s, FAILURE_IGNORED,
               "read the queue after position %lld, although the incident updates after %lld had "
               "failed",
               (long long)after, (long long)s->instance->queue_read_after);
    }
    s->instance->queue_read_after = after;
    s->instance->has_failed_marks = false;
    check_interval(s, &s->instance->queue_read_at, s->plan->incident_delay, "ran the incident task",
                   "postExport.delayBetweenRuns");
}

static wg_time longer(wg_time one, wg_time other) { return one > other ? one : other; }

/* The archiver backs off while it is idle or fails, but not after it has moved something. */
static void check_archiver_round(const struct sending *s) {
    struct instance *instance = s->instance;
    struct sim_latency latency = s->layout->engine->options->latency;
    bool has_worked = instance->has_archived;
    wg_time pause = has_worked ? 0 : longer(s->plan->archiver_longest_delay, LONGEST_ERROR_DELAY);
    pause = longer(pause, s->plan->archiver_delay);
    if (is_late(s, instance->archiver_request,
                pause + LATENCIES * (latency.base + latency.jitter))) {
        REPORT(s,
               JUDGE_WHERE(sim_reason("archiver-late"), place_of(s), instance->archiver_request.at),
               "paused its archiver for %lld ms %s, but history.%s is %lld ms",
               ms(s->now.at - instance->archiver_request.at),
               has_worked ? "after a move" : "between two runs",
               has_worked ? "delayBetweenRuns" : "maxDelayBetweenRuns",
               ms(has_worked ? s->plan->archiver_delay : s->plan->archiver_longest_delay));
    }
    check_interval(s, &instance->archiver_round_at, s->plan->archiver_delay, "ran the archiver",
                   "history.delayBetweenRuns");
}

static bool has_path(const struct sending *s, const char *pattern) {
    return search_name_fits(text_of(pattern), s->request->path);
}

static bool is_bulk(const struct sim_outgoing_request *request) {
    return search_name_fits(text_of("*/_bulk"), request->path);
}

/* Only the incident task of `camunda` sends bulks that begin with such an update. */
static bool has_marks(const struct sim_outgoing_request *request) {
    text_view body = request->body;
    return walk_path(text_cut(&body, '\n'), text_of("update.if_seq_no")).len > 0;
}

/* The incident task's other requests name the incident index, and both tasks refresh. */
static void check_task(const struct sending *s) {
    if (has_path(s, "*-queue-8.3.0_/_search,-*-list-view-8.3.0_*")) {
        check_queue_read(s);
    } else if (has_path(s, "*,-*/_bulk,-*/_refresh,-*-incident-8.3.1_/_search")) {
        if (has_path(s, "*-list-view-8.3.0_/_search,-*-queue-8.3.0_*")) {
            check_archiver_round(s);
        }
        s->instance->archiver_request = s->now;
        s->instance->has_archived = has_path(s, "*-list-view-8.3.0_*/_delete_by_query");
    }
}

void search_layout_sending(struct search_layout *layout,
                           const struct sim_outgoing_request *request) {
    struct layout_pace *pace = layout->pace;
    struct layout_plan *plan = &pace->plans[request->exporter];
    if (!layout->exporters[request->exporter].is_checked || request->node >= pace->brokers) {
        return;
    }
    if (plan->build != request->build) {
        layout_plan_of(request->build, plan);
    }
    size_t replica = replica_of(layout, request->node, request->partition);
    struct sending s = {.layout = layout,
                        .request = request,
                        .plan = plan,
                        .instance = instance_of(layout, replica, request->exporter),
                        .now = {request->leaves_at, pace->busy[request->node]}};
    sim_service_weigh(layout->engine->service, RULE_SEARCH_LAYOUT);
    if (pace->call_began[replica] != 0) {
        s.now.busy += request->leaves_at - pace->call_began[replica];
    }
    if (request->timeout != plan->timeout && plan->timeout <= LONGEST_CHECKED_TIMEOUT) {
        REPORT(&s, sim_reason("wrong-timeout"),
               "sent a request with a timeout of %lld ms, but its arguments ask for %lld ms",
               ms(request->timeout), ms(plan->timeout));
    }
    if (is_bulk(request) && !has_marks(request)) {
        check_bulk(&s);
    } else if (plan->is_camunda && request->call_kind == WG_PLUGIN_TIMER) {
        check_task(&s);
    } else if (has_path(&s, "/_component_template/*")) {
        check_component(&s);
    }
}

/* Other statuses may be what a request for the schema wants to find out. */
static bool is_transient(uint32_t status) {
    return status == 0 || status / 100 == 3 || status == 401 || status == 408 || status == 429 ||
           status >= 500;
}

void search_layout_ended(struct search_layout *layout, const struct sim_outgoing_request *request,
                         uint32_t status) {
    const struct layout_pace *pace = layout->pace;
    const struct layout_plan *plan = &pace->plans[request->exporter];
    if (!layout->exporters[request->exporter].is_checked || request->node >= pace->brokers) {
        return;
    }
    struct instance *instance = instance_of(
        layout, replica_of(layout, request->node, request->partition), request->exporter);
    if (is_bulk(request) && has_marks(request)) {
        instance->has_failed_marks = status != 200;
    } else if (is_bulk(request)) {
        instance->must_split =
            status == 413 && !plan->has_quirks && size_of(request->body).documents > 1;
    } else if (request->call_kind != WG_PLUGIN_TIMER && is_transient(status)) {
        snprintf(instance->failed_setup, sizeof instance->failed_setup, "%.*s",
                 TEXT_ARG(request->path));
    } else if (status != 200 && request->leaves_at == instance->archiver_request.at) {
        instance->has_archived = false;
    }
}
