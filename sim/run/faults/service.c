/* Faults of the services that exporters write to. Chances and delays of the same kind add up; of
 * limits the lowest holds, of statuses and options the latest. What they do on the way is in
 * sim/sinks/services/exchange.c, the rest in each service. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/sinks/services/services.h"

#include <string.h>

#define CERTAIN 1000000u
#define NO_TROUBLE SIM_TROUBLE_COUNT

/* Whom a fault can hit. */
#define SEARCH (1u << SIM_SERVICE_SEARCH)
#define LISTS (1u << SIM_SERVICE_TABLE | 1u << SIM_SERVICE_TOPIC | 1u << SIM_SERVICE_RING)
#define STORES (SEARCH | LISTS | 1u << SIM_SERVICE_DATABASE)
#define SIMULATED (STORES | 1u << SIM_SERVICE_RECEIVER)
#define ANY (SIMULATED | SIM_FAULT_FITS_URL)

static const char *const notices[] = {"reset", "timeout"};
static const char *const errors[] = {"unavailable", "badGateway", "gatewayTimeout", "internal"};
static const uint64_t error_statuses[] = {503, 502, 504, 500};
static const char *const denials[] = {"unauthorized", "forbidden"};
static const uint64_t denial_statuses[] = {401, 403};
/* Not 301 and 308, which a client may remember, nor 303, which may mean that a write succeeded. */
static const char *const redirects[] = {"found", "temporaryRedirect"};
static const uint64_t redirect_statuses[] = {302, 307};
static const char *const pages[] = {"maintenance", "login"};
static const char *const gateway_errors[] = {"unavailable",    "badGateway",      "gatewayTimeout",
                                             "requestTimeout", "tooManyRequests", "originDown"};
static const uint64_t gateway_statuses[] = {503, 502, 504, 408, 429, 521};
static const char *const interims[] = {"none", "continue"};
static const char *const malformations[] = {"lastChunk", "chunkSize", "garbage"};

#define RETRY_AFTER SIM_PARAM_DURATION("retryAfter", 0, 60 * WG_MINUTE, 0, 0, 0)

static bool hits(const struct sim_cluster *c, const struct sim_active_fault *fault,
                 uint32_t service) {
    return (fault->action.service == 0 || fault->action.service == service + 1) &&
           sim_fault_fits_service(fault->row, c->scenario, service);
}

/* --- those that last -------------------------------------------------------------------------- */

static uint64_t combine(const struct sim_fault_param *param, uint64_t sum, uint64_t value) {
    if (param->unit == SIM_UNIT_DURATION) {
        return sum + value;
    }
    if (param->unit == SIM_UNIT_SIZE) {
        return sum != 0 && sum < value ? sum : value;
    }
    if (param->words == errors) {
        return error_statuses[value];
    }
    if (param->words == redirects) {
        return redirect_statuses[value];
    }
    if (param->words == gateway_errors) {
        return gateway_statuses[value];
    }
    return param->words == denials ? denial_statuses[value] : value;
}

static bool is_option(const struct sim_fault_param *param) {
    return param->words == pages || param->words == interims ||
           strcmp(param->name, "retryAfter") == 0;
}

static bool is_in_force(const struct sim_cluster *c, const struct sim_active_fault *fault,
                        uint32_t service) {
    return hits(c, fault, service) && fault->row->service.trouble != NO_TROUBLE &&
           sim_fault_has_hits_left(fault);
}

/* `kept` is one more than that, so that 0 means "not known yet". */
static uint64_t first_request_of(const struct sim_active_fault *fault) { return fault->kept - 1; }

static void add(struct sim_troubles *sum, const struct sim_active_fault *fault) {
    uint32_t trouble = fault->row->service.trouble;
    uint64_t chance = CERTAIN;
    if (sum->chance[trouble] == 0 || first_request_of(fault) < sum->first_request[trouble]) {
        sum->first_request[trouble] = first_request_of(fault);
    }
    sum->is_reserved[trouble] = sum->chance[trouble] == 0 && fault->hits == 0;
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS && fault->row->params[i].name != NULL; i++) {
        const struct sim_fault_param *param = &fault->row->params[i];
        if (param->unit == SIM_UNIT_PROBABILITY) {
            chance = sum->chance[trouble] + fault->action.params[i];
        } else if (is_option(param)) {
            sum->option[trouble] = fault->action.params[i];
        } else {
            sum->value[trouble] = combine(param, sum->value[trouble], fault->action.params[i]);
        }
    }
    sum->chance[trouble] = chance < CERTAIN ? (uint32_t)chance : CERTAIN;
}

void sim_faults_enforce_on_services(struct sim_cluster *c) {
    for (uint32_t service = 0; service <= c->scenario->service_count; service++) {
        struct sim_troubles sum = {0};
        for (uint32_t i = 0; i < c->active_count; i++) {
            struct sim_active_fault *fault = &c->active[i];
            if (!is_in_force(c, fault, service)) {
                continue;
            }
            if (fault->kept == 0) {
                fault->kept =
                    1 + (fault->action.times == 0 ? 0 : sim_services_latest_request(c->services));
            }
            add(&sum, fault);
        }
        sim_services_set_troubles(c->services, service, &sum);
    }
}

const char *sim_faults_take_service_hit(struct sim_cluster *c, uint32_t service, uint32_t trouble,
                                        uint64_t ordinal) {
    for (uint32_t i = 0; i < c->active_count; i++) {
        struct sim_active_fault *fault = &c->active[i];
        if (is_in_force(c, fault, service) && fault->row->service.trouble == trouble &&
            first_request_of(fault) <= ordinal) {
            fault->hits++;
            if (fault->action.times != 0) {
                sim_faults_enforce_on_services(c);
            }
            return fault->row->name;
        }
    }
    return NULL;
}

#define FELT(name, trouble)                                                                        \
    static uint64_t felt_##name(const struct sim_cluster *c) {                                     \
        return c->services == NULL ? 0 : sim_services_felt(c->services, trouble);                  \
    }
FELT(refused, SIM_TROUBLE_REFUSED)
FELT(reset, SIM_TROUBLE_RESET)
FELT(black_hole, SIM_TROUBLE_BLACK_HOLE)
FELT(slow, SIM_TROUBLE_SLOW)
FELT(answer_loss, SIM_TROUBLE_ANSWER_LOSS)
FELT(busy, SIM_TROUBLE_BUSY)
FELT(too_large, SIM_TROUBLE_TOO_LARGE)
FELT(error, SIM_TROUBLE_ERROR)
FELT(denied, SIM_TROUBLE_DENIED)
FELT(truncated, SIM_TROUBLE_TRUNCATED)
FELT(redirect, SIM_TROUBLE_REDIRECT)
FELT(gateway, SIM_TROUBLE_GATEWAY)
FELT(malformed, SIM_TROUBLE_MALFORMED)
FELT(item_busy, SIM_TROUBLE_ITEM_BUSY)
FELT(item_error, SIM_TROUBLE_ITEM_ERROR)
FELT(mapping, SIM_TROUBLE_MAPPING)
FELT(read_only, SIM_TROUBLE_READ_ONLY)
FELT(no_auto_create, SIM_TROUBLE_NO_AUTO_CREATE)
FELT(document_missing, SIM_TROUBLE_DOCUMENT_MISSING)
FELT(version_conflict, SIM_TROUBLE_VERSION_CONFLICT)
FELT(template_refused, SIM_TROUBLE_TEMPLATE_REFUSED)
FELT(not_acknowledged, SIM_TROUBLE_NOT_ACKNOWLEDGED)
FELT(late_refresh, SIM_TROUBLE_LATE_REFRESH)
FELT(partial_failure, SIM_TROUBLE_PARTIAL_FAILURE)
FELT(uneven_refresh, SIM_TROUBLE_UNEVEN_REFRESH)

/* --- those that strike ------------------------------------------------------------------------ */

static void strike(struct sim_cluster *c, const struct sim_active_fault *fault,
                   enum sim_blow blow) {
    for (uint32_t service = 0; service < c->scenario->service_count; service++) {
        if (hits(c, fault, service) &&
            (sim_services_strike(c->services, service, blow) || blow == SIM_BLOW_RESTART)) {
            sim_fault_felt(c, fault);
        }
    }
}

static void restart(struct sim_cluster *c, struct sim_active_fault *fault) {
    strike(c, fault, SIM_BLOW_RESTART);
}

static void copy(struct sim_cluster *c, struct sim_active_fault *fault) {
    strike(c, fault, SIM_BLOW_COPY);
}

static void restore(struct sim_cluster *c, const struct sim_active_fault *fault) {
    strike(c, fault, SIM_BLOW_RESTORE);
}

static void lose_templates(struct sim_cluster *c, struct sim_active_fault *fault) {
    strike(c, fault, SIM_BLOW_TEMPLATE_LOSS);
}

static void expire(struct sim_cluster *c, struct sim_active_fault *fault) {
    strike(c, fault, SIM_BLOW_EXPIRE);
}

static void roll_over(struct sim_cluster *c, struct sim_active_fault *fault) {
    strike(c, fault, SIM_BLOW_ROLLOVER);
}

#define OF_SERVICES(number, text)                                                                  \
    .kind = (number), .name = (text), .targets = SIM_TARGETS_SERVICE, .by_name = true
#define OF_REQUESTS(number, text) OF_SERVICES(number, text), .hits_operations = true

const struct sim_fault_row sim_faults_of_service[] = {
    {OF_REQUESTS(SIM_FAULT_SERVICE_REFUSED, "service.refused"),
     .effect = "New connections to the service are refused, and open ones are closed at their next "
               "request.",
     .healing = "The service accepts connections again.", .service = {ANY, SIM_TROUBLE_REFUSED},
     .felt = felt_refused},
    {OF_REQUESTS(SIM_FAULT_SERVICE_RESET, "service.reset"),
     .effect = "Connections are reset before the request takes effect.",
     .healing = "Connections are no longer reset.", .params = {SIM_PARAM_PROBABILITY(30, 100)},
     .service = {ANY, SIM_TROUBLE_RESET}, .felt = felt_reset},
    {OF_REQUESTS(SIM_FAULT_SERVICE_BLACK_HOLE, "service.blackHole"),
     .effect =
         "Requests and responses are silently dropped, so the exporter waits until its timeout.",
     .healing = "Requests and responses get through again; dropped ones are not resent.",
     .service = {ANY, SIM_TROUBLE_BLACK_HOLE}, .felt = felt_black_hole},
    {OF_REQUESTS(SIM_FAULT_SERVICE_SLOW, "service.slow"),
     .effect = "Requests are delayed before they are served. They take effect even if the exporter "
               "has timed out.",
     .healing = "New requests are served immediately and may overtake delayed ones.",
     .params = {SIM_PARAM_DURATION("latency", WG_US, 10 * WG_MINUTE, 2 * WG_SECOND, 10 * WG_MS,
                                   40 * WG_SECOND)},
     .service = {ANY, SIM_TROUBLE_SLOW}, .felt = felt_slow},
    {OF_REQUESTS(SIM_FAULT_SERVICE_ANSWER_LOSS, "service.answerLoss"),
     .effect = "A request takes effect, but its response is lost.",
     .healing = "Responses arrive again.",
     .params = {SIM_PARAM_PROBABILITY(30, 100), SIM_PARAM_WORD("noticed", notices)},
     .service = {ANY, SIM_TROUBLE_ANSWER_LOSS}, .felt = felt_answer_loss},
    {OF_REQUESTS(SIM_FAULT_SERVICE_BUSY, "service.busy"),
     .effect = "Whole requests are rejected with 429, and with the header `Retry-After` unless "
               "`retryAfter` is 0.",
     .healing = "Requests are accepted again.",
     .params = {SIM_PARAM_PROBABILITY(50, 100), RETRY_AFTER}, .undrawn_params = 1u << 1,
     .service = {ANY, SIM_TROUBLE_BUSY}, .felt = felt_busy},
    {OF_REQUESTS(SIM_FAULT_SERVICE_TOO_LARGE, "service.tooLarge"),
     .effect = "Requests above a size are rejected with 413.",
     .healing = "The service's normal size limit applies again.",
     .params = {{"limit", SIM_UNIT_SIZE, 1, UINT64_C(1) << 30, 16 << 10, NULL, false, 256,
                 1 << 20}},
     .service = {ANY, SIM_TROUBLE_TOO_LARGE}, .felt = felt_too_large},
    {OF_REQUESTS(SIM_FAULT_SERVICE_ERROR, "service.error"),
     .effect = "Requests fail with 503, 502, 504 or 500, and have no effect. The response has the "
               "header `Retry-After` unless `retryAfter` is 0.",
     .healing = "Requests are served again.",
     .params = {SIM_PARAM_PROBABILITY(100, 100), SIM_PARAM_WORD("status", errors), RETRY_AFTER},
     .undrawn_params = 1u << 2, .service = {ANY, SIM_TROUBLE_ERROR}, .felt = felt_error},
    {OF_REQUESTS(SIM_FAULT_SERVICE_DENIED, "service.denied"),
     .effect = "Requests are rejected with 401 or 403.",
     .healing = "The credentials are accepted again.",
     .params = {SIM_PARAM_WORD("status", denials)}, .service = {ANY, SIM_TROUBLE_DENIED},
     .felt = felt_denied},
    {OF_REQUESTS(SIM_FAULT_SERVICE_TRUNCATED, "service.truncated"),
     .effect = "A request takes effect and returns its status, but the response body is truncated "
               "or empty. An exporter's own HTTP client receives less than `Content-Length`, and "
               "`sink_flush` fails. With `noticed: timeout`, the response stalls after its "
               "headers, and the connection stays open.",
     .healing = "Responses are complete again.",
     .params = {SIM_PARAM_PROBABILITY(30, 100), SIM_PARAM_WORD("noticed", notices)},
     .undrawn_params = 1u << 1, .service = {ANY, SIM_TROUBLE_TRUNCATED}, .felt = felt_truncated},
    {OF_REQUESTS(SIM_FAULT_SERVICE_ITEM_BUSY, "service.itemBusy"),
     .effect = "Individual items of a bulk are rejected with 429; the others are written.",
     .healing = "All items are accepted again.", .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .service = {SEARCH, SIM_TROUBLE_ITEM_BUSY}, .felt = felt_item_busy},
    {OF_REQUESTS(SIM_FAULT_SERVICE_ITEM_ERROR, "service.itemError"),
     .effect = "Individual items of a bulk fail with 503; the others are written.",
     .healing = "All items are accepted again.", .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .service = {SEARCH, SIM_TROUBLE_ITEM_ERROR}, .felt = felt_item_error},
    {OF_REQUESTS(SIM_FAULT_SERVICE_MAPPING_ERROR, "service.mappingError"),
     .effect = "The next document is rejected with 400, and so is every retry of it.",
     .healing = "The document is accepted.", .service = {SIMULATED, SIM_TROUBLE_MAPPING},
     .felt = felt_mapping},
    {OF_REQUESTS(SIM_FAULT_SERVICE_READ_ONLY, "service.readOnly"),
     .effect = "The service's disk is full: it serves reads and rejects writes.",
     .healing = "Writes are accepted again.", .service = {SIMULATED, SIM_TROUBLE_READ_ONLY},
     .felt = felt_read_only},
    {OF_REQUESTS(SIM_FAULT_SERVICE_NO_AUTO_CREATE, "service.noAutoCreate"),
     .effect = "Writes to an index that does not exist fail with 404.",
     .healing = "A write creates its index automatically again.",
     .service = {SEARCH, SIM_TROUBLE_NO_AUTO_CREATE}, .felt = felt_no_auto_create},
    {OF_REQUESTS(SIM_FAULT_SERVICE_DOCUMENT_MISSING, "service.documentMissing"),
     .effect = "Individual updates fail with 404.",
     .healing = "Updates find their documents.", .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .service = {SEARCH, SIM_TROUBLE_DOCUMENT_MISSING}, .felt = felt_document_missing},
    {OF_REQUESTS(SIM_FAULT_SERVICE_VERSION_CONFLICT, "service.versionConflict"),
     .effect = "Individual updates fail with 409.",
     .healing = "Updates succeed.", .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .service = {SEARCH, SIM_TROUBLE_VERSION_CONFLICT}, .felt = felt_version_conflict},
    {OF_REQUESTS(SIM_FAULT_SERVICE_TEMPLATE_REFUSED, "service.templateRefused"),
     .effect = "Templates are rejected with 400.",
     .healing = "Templates are accepted again.", .service = {SEARCH, SIM_TROUBLE_TEMPLATE_REFUSED},
     .felt = felt_template_refused},
    {OF_REQUESTS(SIM_FAULT_SERVICE_NOT_ACKNOWLEDGED, "service.notAcknowledged"),
     .effect = "Schema changes are applied, but the response says `acknowledged: false`.",
     .healing = "Schema changes are acknowledged again.",
     .service = {SEARCH, SIM_TROUBLE_NOT_ACKNOWLEDGED}, .felt = felt_not_acknowledged},
    {OF_REQUESTS(SIM_FAULT_SERVICE_LATE_REFRESH, "service.lateRefresh"),
     .effect = "Writes become visible to searches later than usual.",
     .healing = "Writes become visible after the next refresh.",
     .params = {SIM_PARAM_DURATION("delay", WG_US, 10 * WG_MINUTE, 5 * WG_SECOND, 10 * WG_MS,
                                   30 * WG_SECOND)},
     .service = {SEARCH, SIM_TROUBLE_LATE_REFRESH}, .felt = felt_late_refresh},
    {OF_REQUESTS(SIM_FAULT_SERVICE_RESTART, "service.restart"),
     .effect = "The service crashes, loses its unsynced writes (`syncEvery`), and refuses "
               "connections. A database fails over, and loses the writes of its `replicationLag`.",
     .healing = "The service restarts.", .service = {SIMULATED, SIM_TROUBLE_REFUSED},
     .begin = restart},
    {OF_SERVICES(SIM_FAULT_SERVICE_RESTORE, "service.restore"),
     .effect = "A backup of the service is taken; `for` is the backup's age when it is restored.",
     .healing = "The service is restored from the backup and loses all later writes.",
     .service = {STORES, NO_TROUBLE}, .begin = copy, .end = restore},
    {OF_SERVICES(SIM_FAULT_SERVICE_TEMPLATE_LOSS, "service.templateLoss"),
     .effect = "The search engine loses its templates; new indices get dynamic mappings.",
     .healing = "None: an exporter must create the templates again.", .is_momentary = true,
     .service = {SEARCH, NO_TROUBLE}, .begin = lose_templates},
    {OF_SERVICES(SIM_FAULT_SERVICE_EXPIRE, "service.expire"),
     .effect = "The oldest index is deleted while it is still needed.",
     .healing = "None: its documents are gone.", .is_momentary = true,
     .service = {SEARCH, NO_TROUBLE}, .begin = expire},
    {OF_SERVICES(SIM_FAULT_SERVICE_ROLLOVER, "service.rollover"),
     .effect =
         "As after an upgrade, writes go to new indices, so a redelivered record is stored twice.",
     .healing = "None.", .is_momentary = true, .service = {SEARCH, NO_TROUBLE}, .begin = roll_over},
    {OF_REQUESTS(SIM_FAULT_SERVICE_PARTIAL_FAILURE, "service.partialFailure"),
     .effect = "Individual items or shards fail inside a 200 response to a bulk, multi-get, "
               "search, count, reindex, delete by query, refresh or flush. A query whose shards "
               "all fail returns 503.",
     .healing = "All items and shards succeed again.", .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .service = {SEARCH, SIM_TROUBLE_PARTIAL_FAILURE}, .felt = felt_partial_failure},
    {OF_REQUESTS(SIM_FAULT_SERVICE_UNEVEN_REFRESH, "service.unevenRefresh"),
     .effect = "About half of the shards refresh late, so a search can see a later write and miss "
               "an earlier one. An explicit refresh still covers all shards.",
     .healing = "All shards refresh together again.",
     .params = {SIM_PARAM_DURATION("delay", WG_US, 10 * WG_MINUTE, 5 * WG_SECOND, 500 * WG_MS,
                                   30 * WG_SECOND)},
     .service = {SEARCH, SIM_TROUBLE_UNEVEN_REFRESH}, .felt = felt_uneven_refresh},
    {OF_REQUESTS(SIM_FAULT_SERVICE_REDIRECT, "service.redirect"),
     .effect = "A gateway redirects requests with 302 or 307, and they have no effect. Its "
               "maintenance page responds with 503, and its login page with 200.",
     .healing = "Requests reach the service again.",
     .params = {SIM_PARAM_PROBABILITY(100, 100), SIM_PARAM_WORD("status", redirects),
                SIM_PARAM_WORD("to", pages)},
     .undrawn_params = 1u << 2, .service = {ANY, SIM_TROUBLE_REDIRECT}, .felt = felt_redirect},
    {OF_REQUESTS(SIM_FAULT_SERVICE_GATEWAY_ERROR, "service.gatewayError"),
     .effect = "A gateway responds with an HTML page and 503, 502, 504, 408, 429 or 521. With 502 "
               "and 504, the request has taken effect. 429 and 503 have the header `Retry-After`.",
     .healing = "The gateway passes on requests and responses again.",
     .params = {SIM_PARAM_PROBABILITY(100, 100), SIM_PARAM_WORD("status", gateway_errors),
                SIM_PARAM_WORD("interim", interims)},
     .service = {ANY, SIM_TROUBLE_GATEWAY}, .felt = felt_gateway},
    {OF_REQUESTS(SIM_FAULT_SERVICE_MALFORMED, "service.malformed"),
     .effect = "A request takes effect, but its chunked response lacks the last chunk or has an "
               "invalid chunk size. With `garbage`, it has no effect and the response is not HTTP.",
     .healing = "Responses are valid again.",
     .params = {SIM_PARAM_PROBABILITY(30, 100), SIM_PARAM_WORD("damage", malformations)},
     .service = {ANY, SIM_TROUBLE_MALFORMED}, .felt = felt_malformed},
    {.name = NULL}};
