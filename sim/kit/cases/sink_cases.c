/* Test cases in which the sink fails. `sink.down` and `sink.slow` stand for the faults that fit the
 * exporter's sink (kit_fault_for). */
#include "reports/figures/figures.h"
#include "sim/base/counter_names.h"
#include "sim/base/memory.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/fault_points.h"
#include "sim/kit/cases/long_outage.h"

#include <inttypes.h>

#define ONLY_IF(fault, reason) KIT_ONLY_IF("fault.effect." fault, reason)
#define MET_EACH_STATUS(count)                                                                     \
    KIT_AT_LEAST(count, "exposed.outagesThatHit", "the exporter sends less often than every 10 s")
#define WROTE_AFTERWARDS KIT_EXPOSED("recordsDuringFault", "no record came after the fault")

#define OF_SERVICE(fault, keys) .yaml = "faults: [{ fault: " fault ", " keys " }]\n"
#define REQUESTS(fault, keys)                                                                      \
    OF_SERVICE(fault, "at: 4s, for: 12s" keys), .conditions = {KIT_HIT(fault)}
#define SOME_REQUESTS(fault, keys, reason)                                                         \
    OF_SERVICE(fault, keys), .conditions = {ONLY_IF(fault, reason)}
/* The service destroys data, so the exporter only has to continue. */
#define DESTROYS(fault, keys, tolerated, then)                                                     \
    .conditions = {KIT_NEEDS("fault.effect." fault, "the service had nothing to lose yet"), then}, \
    .yaml = "faults: [{ fault: " fault ", " keys " }]\ntolerate:\n" tolerated
#define TOLERATE(invariant, whose)                                                                 \
    "  - { invariant: " invariant ", " whose ", max: 20, reason: \"caused by the service\" }\n"
#define LOSSES TOLERATE("sink-loss", "blame: sink") TOLERATE("operator-view", "blame: sink")
#define DUPLICATES                                                                                 \
    TOLERATE("sink-duplicates", "exporter: tested") TOLERATE("operator-view", "exporter: tested")

/* Few hits: a client may wait for Retry-After in real time, or back off past the next fault. */
#define ERROR_PAGE(at, status)                                                                     \
    "  - { at: " at ", fault: service.gatewayError, status: " status ", times: 3, for: 10s }\n"
#define MALFORMED(at, damage)                                                                      \
    "  - { at: " at ", fault: service.malformed, damage: " damage                                  \
    ", probability: 100%, times: 3, for: 10s }\n"

#define NO_UPDATES "the exporter sends no updates"
#define NO_SCHEMA "the exporter does not change templates or mappings"
#define WHILE_OPENING(fault)                                                                       \
    .conditions = {ONLY_IF(fault, NO_SCHEMA)},                                                     \
    .cluster = KIT_ONE_BROKER ", quirks: [failed-open-is-tried-again]",                            \
    .yaml = "faults:\n  - { at: 0s, fault: " fault ", for: 14s }\n"                                \
            "  - { at: 5s, fault: broker.kill, target: all, for: 1s }\n"
/* With a restart, because many exporters search only in open, for their last position. */
#define WHILE_SEARCHING(fault)                                                                     \
    .conditions = {KIT_ONLY_IF(".lateSearches", "it does not search while it exports or opens")},  \
    .yaml = "faults:\n  - { at: 4s, fault: " fault ", delay: 10s, for: 16s }\n"                    \
            "  - { at: 12s, fault: broker.stop, target: all, for: 2s }\n"

/* --- kinds of sink ---------------------------------------------------------------------------- */

static struct kit_fit unless_in_files(const struct kit_target *target) {
    return kit_require(!kit_target_has_files(target), KIT_NOT_APPLICABLE,
                       "the exporter writes to local files");
}

static struct kit_fit if_sink_is_simulated(const struct kit_target *target) {
    return kit_require(!target->has_external_storage, KIT_NOT_APPLICABLE,
                       "for a real sink, the each-... cases test this");
}

static struct kit_fit if_service_is_simulated(const struct kit_target *target) {
    return kit_require(target->exporter->service != 0, KIT_UNRELATED, KIT_NO_SUCH_SERVICE);
}

static struct kit_fit if_service_has_records(const struct kit_target *target) {
    return kit_require(!target->has_external_storage, KIT_NOT_APPLICABLE,
                       "only the indices of an archive of all records are rolled over");
}

static struct kit_fit if_run_has_own_database(const struct kit_target *target) {
    if (!target->exporter->sink.has_server) {
        return (struct kit_fit){.kind = KIT_UNRELATED, .reason = "it needs --database URL"};
    }
    return kit_require(target->exporter->sink.storage == SIM_STORAGE_PER_RUN, KIT_UNRELATED,
                       "it needs a database for each run, but a disposable one is shared");
}

/* --- sink-down-for-long ----------------------------------------------------------------------- */

/* Errors that leave a connection usable. The first that fits the sink is used. */
static const struct kit_injection rejections[] = {
    {"db.write", "db.error, error: timeout", .database = {SIM_WIRE_WRITE, SIM_WIRE_TIMEOUT}},
    {"db.write", "db.error, error: outOfMemory",
     .database = {SIM_WIRE_WRITE, SIM_WIRE_OUT_OF_MEMORY}},
    {.event = "http.sent", .fault = "service.error, status: internal"}};

static const struct kit_injection *fitting_rejection(const struct kit_target *target) {
    for (size_t i = 0; target->steady != NULL && i < KIT_COUNT(rejections); i++) {
        if (kit_counter(target->steady, wg_phrase("reached.%s", rejections[i].event).text) > 0 &&
            kit_injection_may_apply(&rejections[i], target, target->steady)) {
            return &rejections[i];
        }
    }
    return NULL;
}

/* More of them than a usual pool has connections, also with the broker's back-off of 10 s. They
 * hit new records of the first `count` workloads, so that no batch fails for over ten minutes. */
static void add_errors(json_t *keys, const struct kit_target *target, size_t count,
                       const char *fault, uint64_t at_seconds) {
    enum { LOAD_SECONDS = 3, LONGEST_FLUSH_SECONDS = 10 };
    json_t *loads = json_object_get(keys, "workload");
    if (count == 0 || target->flush_seconds > LONGEST_FLUSH_SECONDS) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        json_t *again = sim_must(json_deep_copy(json_array_get(loads, i)));
        json_object_del(json_object_get(again, "workers"), "until");
        KIT_SET(again, "from: %" PRIu64 "s, until: %" PRIu64 "s", at_seconds,
                at_seconds + LOAD_SECONDS);
        json_array_append_new(loads, again);
    }
    KIT_ADD(keys, "faults", "at: %" PRIu64 "s, fault: %s, times: 72, for: 10m", at_seconds, fault);
}

/* The ten minutes count from the first flush that can meet the outage. */
static json_t *ten_minute_keys(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = kit_case_keys(test, target);
    KIT_ADD(keys, "faults", "at: 5s, fault: sink.down, for: %" PRIu64 "s",
            600 + target->flush_seconds);
    const struct kit_injection *rejection = fitting_rejection(target);
    size_t loads = json_array_size(json_object_get(keys, "workload"));
    uint64_t later = 5 + 600 + target->flush_seconds + 60;
    if (rejection != NULL) {
        add_errors(keys, target, loads, rejection->fault, later);
    }
    /* In the outage, its own client has never got as far as a request. */
    if (rejection != NULL && target->exporter->service != 0 && target->exporter->isolated) {
        add_errors(keys, target, loads, "service.reset, probability: 100%", later + 600 + 20);
    }
    return keys;
}

static void decide_ten_minutes(struct kit_case_result *result, const struct kit_case *test,
                               const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    kit_decide(result, test, target);
    if (result->verdict == WG_PASSED && kit_counter(run, sim_counter_timed_outages) == 0) {
        kit_result_not_tested(
            result,
            kit_counter(run, sim_counter_slow_attempts) > 0
                ? "the attempts of ten minutes would take too much real time"
                : "Waggle cannot move the clocks of its client library, for which "
                  "the outage lasted only seconds",
            "--skip sink-down-for-long after checking the library's retry limits");
    }
}

/* --- close-with-sink-down --------------------------------------------------------------------- */

/* The log pauses after the third record, so no later export call blocks. But a projection may store
 * nothing until then, and so gets a few instances in another round. */
static json_t *stop_with_outage_keys(const struct kit_case *test, const struct kit_target *target) {
    static const char *const faults[] = {"sink.down", "broker.stop"};
    uint64_t instances = test->round > 1 ? 4 : 0;
    uint64_t nth = 3 + instances * target->steady_records / (target->steady_instances + 1);
    json_t *keys = kit_case_keys(test, target);
    for (size_t i = 0; i < KIT_COUNT(faults); i++) {
        KIT_ADD(keys, "faults", "after: { event: exporter.export, nth: %" PRIu64 " }, fault: %s",
                nth, faults[i]);
    }
    return keys;
}

/* An exporter that blocks and retries is closed only if no earlier call meets the outage. The
 * first run has then shown that the outage hits, so the second needs only the other condition. */
static bool stop_with_outage(struct kit_case *next, const struct kit_target *target,
                             const struct wg_run_result *run) {
    if (next->round == 2) {
        return target->exporter->sink.has_proxy && kit_counter(run, "reached.tcp.connect") == 0;
    }
    if (next->round > 1 || kit_first_unmet(next->conditions, target, run) != &next->conditions[1]) {
        return false;
    }
    next->conditions[0] = next->conditions[1];
    next->yaml = "close: check";
    next->keys = stop_with_outage_keys;
    return true;
}

/* --- service-size-limit ----------------------------------------------------------------------- */

/* An exporter that is stuck on a batch has accepted records that the service does not hold. */
static bool has_got_through(const struct wg_run_result *run, const struct kit_target *target) {
    struct kit_totals totals = kit_totals_of(run, target);
    uint64_t stored = kit_service_counter(run, target, "records");
    uint64_t skipped = wg_run_figures(run, target->exporter->id).of[WG_FIGURE_SKIPPED].value;
    return stored + skipped >= totals.delivered - totals.duplicates;
}

/* Retrying is no failure here, but it does not show the claim either. */
static void decide_size_limit(struct kit_case_result *result, const struct kit_case *test,
                              const struct kit_target *target) {
    if (!kit_result_got_records(result, target) ||
        !kit_result_meets_conditions(result, test, target)) {
        return;
    }
    if (has_got_through(&result->job.result, target)) {
        kit_result_conclude(result, test, target, NULL);
    } else {
        kit_result_not_tested(
            result,
            "some records were not stored while the limit lasted, so it may stall "
            "for ever if a batch exceeds the real server's limit",
            "that limit as the service's maxRequestSize, and --skip this case");
    }
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct kit_case rows[] = {
    {.name = "sink-down",
     .needs_full_load = true, /* so that batches fill up during the outage */
     .rank = 10,
     .expected = "loses nothing while its sink is down, and catches up",
     .yaml = "faults: [{ at: 5s, fault: sink.down, for: 12s }]\n",
     .conditions = {KIT_HIT("sink.down"), KIT_CONTINUED}},
    {.name = "sink-down-for-long",
     .rank = 320,
     .expected = "keeps retrying for ten minutes, and then catches up",
     .workload = "rate: 1/s, until: 10s",
     .limits = "The outage also lasts [ten minutes for client libraries](outages.md#long-outages), "
               "and retries need [a sensible pace](outages.md#the-pace-of-retries), without "
               "recursion. A server later rejects up to 72 requests, and a service resets as many. "
               "No error may [leak connections](outages.md#leaks-at-errors).",
     .yaml = "outage: clocks",
     .keeps_its_times = true,
     .keys = ten_minute_keys,
     .decide = decide_ten_minutes,
     .conditions = {KIT_HIT("sink.down")}},
    {.name = "sink-flaps",
     .expected = "loses nothing when its sink fails between write and flush",
     .yaml = "faults:\n"
             "  - { after: { event: exporter.export, nth: 3 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 17 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 41 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 99 }, fault: sink.down, for: 11s }\n",
     .conditions = {KIT_HIT("sink.down")}},
    {.name = "open-fails",
     .rank = 310,
     .expected = "recovers when it is opened while its sink is down",
     .cluster = KIT_ONE_BROKER ", quirks: [failed-open-is-tried-again]",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }\n"
             "  - { at: 5s, fault: sink.down, for: 14s }\n",
     .conditions = {KIT_HIT("sink.down"),
                    KIT_EXPOSED("opensDuringOutage", "it was not opened during the outage")}},
    {.name = "close-with-sink-down",
     .rank = 170,
     .expected = "returns from close while its sink is down, and loses nothing",
     .limits = "If an exporter [blocks](programs.md#retrying-within-a-call) during the outage, "
               "the broker cannot close it. A second run then begins the outage together with the "
               "broker's stop.",
     /* Both faults last until the heal phase, which waits for close. */
     .workload = "rate: 2/s, until: 12s",
     .yaml = "close: check\n"
             /* Otherwise the restart would undo an acknowledgement during the outage. */
             "steps: [{ at: 9700ms, do: takeSnapshot }]\n"
             "faults:\n"
             "  - { at: 8s, fault: sink.down }\n"
             "  - { at: 10s, fault: broker.stop, target: { leaderOf: 1 } }\n",
     .next_run = stop_with_outage,
     .conditions = {KIT_HIT("sink.down"),
                    KIT_EXPOSED("closesDuringOutage", "the outage did not last through close")}},
    {.name = "slow-sink",
     .expected = "catches up after its sink was slow",
     .yaml = "faults: [{ at: 4s, fault: sink.slow, for: 12s }]\n",
     .conditions = {KIT_HIT("sink.slow")},
     .needs = "a sink other than files",
     .applies = unless_in_files},
    {.name = "kill-in-mid-flush",
     .expected = "is killed while it waits for a flush, and stores that batch again",
     .yaml = "faults:\n"
             "  - { at: 0s, fault: sink.slow, latency: 200ms, for: 10s }\n"
             "  - { after: { event: exporter.flush, nth: 2, delay: 100ms }, fault: broker.kill, "
             "for: 2s }\n",
     .conditions = {KIT_NEEDS("fault.fired.broker.kill", NULL)},
     .needs = "a simulated sink",
     .applies = if_sink_is_simulated},
    {.name = "long-outage",
     .rank = 322,
     .expected = "stops accepting records in a long outage, and then catches up",
     .limits = "The buffer may hold about 64 MiB of records, or as many as `--max-backlog` says. "
               "The exporter then catches up from its full buffer, while later transactions of "
               "that flush fail. See [Buffers](outages.md#buffers).",
     .cluster = KIT_ONE_BROKER ", disk: { size: 1GiB }", /* a full disk would end the load */
     .neighbour = "mode: none",
     .conditions = {KIT_HIT("sink.down")},
     .requirement = KIT_REQUIRES_CALLS,
     .workers = KIT_PATIENT_WORKERS,
     .keys = kit_flood_keys,
     .next_run = kit_flood_again,
     .decide = kit_decide_flood,
     .diagnose = kit_diagnose_flood},

    {.name = "answer-lost",
     .rank = 440,
     .expected = "sends a request again when its response is lost",
     REQUESTS("service.answerLoss", ", probability: 70%")},
    {.name = "service-errors",
     .rank = 40,
     .expected = "retries after a 5xx response",
     .limits = "The service returns 503, 500, 502 and 504 for 10 s each. The case is not tested "
               "if the exporter misses one.",
     .workload = "rate: 1/s, until: 48s",
     .yaml = "faults:\n"
             "  - { at: 2s, fault: service.error, status: unavailable, for: 10s }\n"
             "  - { at: 13s, fault: service.error, status: internal, for: 10s }\n"
             "  - { at: 24s, fault: service.error, status: badGateway, for: 10s }\n"
             "  - { at: 35s, fault: service.error, status: gatewayTimeout, for: 10s }\n",
     .conditions = {KIT_HIT("service.error"), MET_EACH_STATUS(4)}},
    {.name = "service-redirects",
     .expected = "does not take a redirect for a success",
     .workload = "rate: 2/s, until: 24s",
     .yaml = "faults:\n"
             "  - { at: 2s, fault: service.redirect, status: found, for: 10s }\n"
             "  - { at: 13s, fault: service.redirect, status: temporaryRedirect, for: 10s }\n",
     .conditions = {KIT_HIT("service.redirect"), MET_EACH_STATUS(2)}},
    {.name = "redirect-to-login",
     .rank = 640,
     .expected = "does not take the page that a redirect leads to for a success",
     .yaml = "faults: [{ at: 4s, fault: service.redirect, to: login, for: 12s }]\n",
     .conditions = {KIT_HIT("service.redirect")}},
    {.name = "gateway-errors",
     .rank = 650,
     .expected = "retries after an error page from a gateway",
     .limits = "The [HTML pages](services.md#gateways-and-invalid-responses) have six statuses, "
               "some with `Retry-After`.",
     .workload = "rate: 2/s, until: 68s",
     .yaml = "faults:\n" ERROR_PAGE("2s", "unavailable") ERROR_PAGE("13s", "tooManyRequests")
         ERROR_PAGE("24s", "requestTimeout") ERROR_PAGE("35s", "originDown, interim: continue")
             ERROR_PAGE("46s", "badGateway") ERROR_PAGE("57s", "gatewayTimeout"),
     .conditions = {KIT_HIT("service.gatewayError"), MET_EACH_STATUS(6)}},
    {.name = "service-silent",
     .rank = 445,
     .expected = "gives up a request whose response stalls, and loses nothing",
     .limits = "The service [stalls](services.md#requests-without-a-response) before a response, "
               "and then after the headers of the next one that has a body.",
     .workload = "rate: 1/s, until: 12s",
     .yaml = "faults:\n"
             "  - { at: 4s, fault: service.blackHole, for: 12s }\n"
             "  - { at: 4s, fault: service.truncated, noticed: timeout, probability: 100%, "
             "times: 1, for: 2m }\n",
     .conditions = {KIT_HIT("service.blackHole")}},
    {.name = "service-resets",
     .expected = "retries when the connection is reset",
     REQUESTS("service.reset", ", probability: 70%")},
    {.name = "service-busy",
     .rank = 50,
     .expected = "retries after 429",
     REQUESTS("service.busy", ", probability: 70%")},
    {.name = "service-too-large",
     .expected = "splits or retries a request after 413",
     REQUESTS("service.tooLarge", ", limit: 256B")},
    {.name = "service-splits",
     .rank = 450,
     .expected = "loses nothing when only its larger requests get 413",
     SOME_REQUESTS("service.tooLarge", "at: 4s, for: 12s, limit: 4KiB", "its requests are small")},
    {.name = "service-size-limit",
     .expected = "sends smaller requests when a size limit lasts",
     .limits = "Retrying the same request counts as not tested, because batches may be configured "
               "to fit the real limit.",
     /* The record of a larger job batch would exceed the limit by itself. */
     .workload = "burst: { size: 3, every: 2s }, until: 7s",
     /* Long enough for an exporter that sends one small request every few seconds. */
     .yaml = "faults: [{ at: 0s, fault: service.tooLarge, limit: 4KiB, for: 302s }]\n"
             "steps: [{ at: 301s, do: disableExporter, exporter: tested }]\n",
     .neighbour = "mode: none",
     .conditions = {ONLY_IF("service.tooLarge", "its requests are small")},
     .requirement = KIT_REQUIRES_CALLS,
     .needs = "a simulated service",
     .applies = if_service_is_simulated, /* only that counts its records */
     .needs_built_in_load = true,
     .keeps_its_times = true,
     .decide = decide_size_limit},
    {.name = "service-denies",
     .expected = "retries after 401 or 403",
     .workload = "rate: 1/s, until: 26s",
     .yaml = "faults:\n"
             "  - { at: 2s, fault: service.denied, status: unauthorized, for: 10s }\n"
             "  - { at: 13s, fault: service.denied, status: forbidden, for: 10s }\n",
     .conditions = {KIT_HIT("service.denied"), MET_EACH_STATUS(2)}},
    {.name = "service-read-only",
     .rank = 460,
     .expected = "retries while the service rejects writes",
     REQUESTS("service.readOnly", "")},
    {.name = "response-truncated",
     .rank = 480,
     .expected = "loses nothing when the body of a response is cut short",
     REQUESTS("service.truncated", ", probability: 70%")},
    {.name = "response-malformed",
     .expected = "retries after a response that violates HTTP",
     .workload = "rate: 2/s, until: 35s",
     .yaml = "faults:\n" MALFORMED("2s", "garbage") MALFORMED("13s", "lastChunk")
         MALFORMED("24s", "chunkSize"),
     .conditions = {KIT_HIT("service.malformed"),
                    KIT_AT_LEAST(3, "exposed.outagesThatHit",
                                 "the exporter gets a response with a body less often than every "
                                 "10 s")}},
    {.name = "document-rejected",
     .expected = "does not lose a document that is rejected with 400 for a while",
     OF_SERVICE("service.mappingError", "at: 4s, for: 8s"),
     .conditions = {KIT_HIT("service.mappingError")}},
    {.name = "service-restarts",
     .rank = 470,
     .expected = "continues after the service has restarted",
     DESTROYS("service.restart", "at: 8s, for: 4s", LOSSES, KIT_CONTINUED)},
    {.name = "service-restored",
     .expected = "continues after the service was restored from an older copy",
     DESTROYS("service.restore", "at: 8s, for: 6s", LOSSES, KIT_CONTINUED)},
    /* The first failover meets stopped brokers, and shows whether the exporter requests replays. */
    {.name = "db-rewind",
     .needs_full_load = true, /* so that each failover has something to lose */
     .rank = 570,
     .expected = "continues after a failover to a lagging replica, and repairs the gap if it uses "
                 "requestReplay",
     .limits = "See [A lagging replica](database-faults.md#a-lagging-replica).",
     .needs = "`--database` without `--disposable`",
     .applies = if_run_has_own_database,
     .yaml = "steps: [{ at: 5s, do: takeSnapshot }]\nfaults:\n"
             "  - { at: 2s, fault: db.rewind, for: 5s }\n"
             "  - { at: 6s, fault: broker.stop, target: all, for: 3s }\n"
             "  - { at: 13s, fault: db.rewind, for: 3s }\n"
             "tolerate:\n" TOLERATE("sink-loss", "blame: sink"),
     .conditions = {KIT_AT_LEAST(2, "fault.effect.db.rewind",
                                 "the database could not be copied, or had nothing to lose"),
                    KIT_CONTINUED}},
    {.name = "items-busy",
     .expected = "retries the items of a bulk that got 429",
     SOME_REQUESTS("service.itemBusy", "at: 4s, for: 12s, probability: 20%", "it sends no bulks")},
    {.name = "items-fail",
     .rank = 490,
     .expected = "retries the items of a bulk that got 503",
     SOME_REQUESTS("service.itemError", "at: 4s, for: 12s, probability: 20%", "it sends no bulks")},
    {.name = "items-unreadable",
     .rank = 500,
     .expected = "retries a bulk whose response is cut short",
     .yaml = "faults:\n"
             "  - { at: 4s, fault: service.itemBusy, probability: 20%, for: 12s }\n"
             "  - { at: 4s, fault: service.truncated, probability: 70%, for: 12s }\n",
     .conditions = {ONLY_IF("service.itemBusy", "it sends no bulks"),
                    KIT_HIT("service.truncated")}},
    {.name = "index-missing",
     .rank = 510,
     .expected = "retries when its index does not exist",
     SOME_REQUESTS("service.noAutoCreate", "at: 0s, for: 8s", "it creates its indices itself")},
    {.name = "document-missing",
     .expected = "retries an update that got 404",
     SOME_REQUESTS("service.documentMissing", "at: 4s, for: 12s, probability: 30%", NO_UPDATES)},
    {.name = "version-conflict",
     .rank = 520,
     .expected = "retries an update that got 409",
     SOME_REQUESTS("service.versionConflict", "at: 4s, for: 12s, probability: 30%", NO_UPDATES)},
    {.name = "template-rejected",
     .rank = 530,
     .expected = "loses nothing when its templates are rejected for a while",
     WHILE_OPENING("service.templateRefused")},
    {.name = "schema-unacknowledged",
     .expected = "loses nothing when a change of the schema is not acknowledged",
     WHILE_OPENING("service.notAcknowledged")},
    {.name = "late-refresh",
     .rank = 560,
     .expected = "does not rely on searches seeing its writes at once",
     WHILE_SEARCHING("service.lateRefresh")},
    {.name = "uneven-refresh",
     .expected = "does not rely on searches seeing its writes in order",
     WHILE_SEARCHING("service.unevenRefresh")},
    {.name = "shards-fail",
     .expected = "notices failed items and shards in a 200 response",
     SOME_REQUESTS("service.partialFailure", "at: 4s, for: 12s, probability: 20%",
                   "it sends no requests for several documents")},
    {.name = "templates-lost",
     .rank = 540,
     .expected = "continues after the search engine has lost its templates",
     OF_SERVICE("service.templateLoss", "at: 8s"),
     .conditions = {ONLY_IF("service.templateLoss", NO_SCHEMA), WROTE_AFTERWARDS}},
    {.name = "index-deleted",
     .rank = 550,
     .expected = "continues after one of its indices was deleted",
     DESTROYS("service.expire", "at: 8s", LOSSES, WROTE_AFTERWARDS)},
    {.name = "index-rollover",
     .expected = "continues when its writes go to new indices",
     .needs = "an archive in a simulated search engine",
     .applies = if_service_has_records,
     DESTROYS("service.rollover", "at: 8s", DUPLICATES, WROTE_AFTERWARDS)},
};
const struct kit_case_table kit_sink_cases = {"Failing sinks", rows, KIT_COUNT(rows)};
