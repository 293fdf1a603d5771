/* Test cases in which the sink fails. `sink.down` and `sink.slow` stand for the faults that fit the
 * exporter's sink (kit_put_for_target). */
#include "sim/kit/cases.h"

#define ONLY_IF(fault, reason) KIT_ONLY_IF("fault.effect." fault, reason)
#define MET_EACH_STATUS(count)                                                                     \
    KIT_AT_LEAST(count, "exposed.outagesThatHit", "the exporter sends less often than every 10 s")
#define WROTE_AFTERWARDS KIT_EXPOSED("recordsDuringFault", "no record came after the fault")

#define OF_SERVICE(fault, keys)                                                                    \
    .service_fault = (fault), .yaml = "faults: [{ fault: " fault ", " keys " }]\n"
#define REQUESTS(fault, keys)                                                                      \
    OF_SERVICE(fault, "at: 4s, for: 12s" keys), .conditions = {KIT_HIT(fault)}
#define SOME_REQUESTS(fault, keys, reason)                                                         \
    OF_SERVICE(fault, keys), .conditions = {ONLY_IF(fault, reason)}
/* The service destroys data, so the exporter only has to continue. */
#define DESTROYS(fault, keys, tolerated, then)                                                     \
    .service_fault = (fault),                                                                      \
    .conditions = {KIT_NEEDS("fault.effect." fault, "the service had nothing to lose yet"), then}, \
    .yaml = "faults: [{ fault: " fault ", " keys " }]\ntolerate:\n" tolerated
#define TOLERATE(invariant, whose)                                                                 \
    "  - { invariant: " invariant ", " whose ", max: 20, reason: \"caused by the service\" }\n"
#define LOSSES TOLERATE("sink-loss", "blame: sink") TOLERATE("operator-view", "blame: sink")
#define DUPLICATES                                                                                 \
    TOLERATE("sink-duplicates", "exporter: @") TOLERATE("operator-view", "exporter: @")

/* Few hits: a client may wait for Retry-After in real time, or back off past the next fault. */
#define ERROR_PAGE(at, status)                                                                     \
    "  - { at: " at ", fault: service.gatewayError, status: " status ", times: 3, for: 10s }\n"
#define MALFORMED(at, damage)                                                                      \
    "  - { at: " at ", fault: service.malformed, damage: " damage                                  \
    ", probability: 100%, times: 3, for: 10s }\n"

#define CHECK_STATUS "Acknowledge only after a 2xx response. Keep the batch and retry otherwise."
#define CHECK_ITEMS                                                                                \
    "A bulk response has status 200 although items failed: check `errors`, and send the failed "   \
    "items again before you acknowledge."
#define NO_UPDATES "the exporter sends no updates"
#define NO_SCHEMA "the exporter does not change templates or mappings"
#define WHILE_OPENING(fault)                                                                       \
    .service_fault = (fault), .conditions = {ONLY_IF(fault, NO_SCHEMA)},                           \
    .cluster = KIT_ONE_BROKER ", quirks: [failed-open-is-tried-again]",                            \
    .yaml = "faults:\n  - { at: 0s, fault: " fault ", for: 14s }\n"                                \
            "  - { at: 5s, fault: broker.kill, target: all, for: 1s }\n"
/* With a restart, because many exporters search only in open, for their last position. */
#define WHILE_SEARCHING(fault)                                                                     \
    .service_fault = (fault),                                                                      \
    .conditions = {KIT_ONLY_IF(".lateSearches", "it does not search while it exports or opens")},  \
    .yaml = "faults:\n  - { at: 4s, fault: " fault ", delay: 10s, for: 16s }\n"                    \
            "  - { at: 12s, fault: broker.stop, target: all, for: 2s }\n"

const struct kit_case kit_sink_cases[] = {
    {.name = "sink-down",
     .expected = "acknowledges nothing new while its sink is down, and catches up",
     .advice = "Check the result of each write and flush. If one fails, keep the batch, report "
               "the failure, and reconnect at the next attempt.",
     .yaml = "faults: [{ at: 5s, fault: sink.down, for: 12s }]\n",
     .conditions = {KIT_HIT("sink.down"), KIT_CONTINUED}},
    {.name = "sink-down-for-long",
     .expected = "keeps retrying for ten minutes, and then catches up",
     .advice =
         "Do not limit the number of retries or the age of a batch, and cap the back-off at a "
         "minute or less.",
     .workload = "rate: 1/s, until: 10s",
     .yaml = "faults: [{ at: 5s, fault: sink.down, for: 10m }]\n",
     .conditions = {KIT_HIT("sink.down")}},
    {.name = "sink-flaps",
     .expected = "loses nothing when its sink fails between write and flush",
     .advice = "A failed flush leaves the batch pending: retry it, from the timer too.",
     .yaml = "faults:\n"
             "  - { after: { event: exporter.export, nth: 3 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 17 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 41 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 99 }, fault: sink.down, for: 11s }\n",
     .conditions = {KIT_HIT("sink.down")}},
    {.name = "open-fails",
     .expected = "recovers when it is opened while its sink is down",
     .advice = "Let open fail, and release what it has created: the same instance may be opened "
               "again.",
     .cluster = KIT_ONE_BROKER ", quirks: [failed-open-is-tried-again]",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }\n"
             "  - { at: 5s, fault: sink.down, for: 14s }\n",
     .conditions = {KIT_HIT("sink.down"),
                    KIT_EXPOSED("opensDuringOutage", "it was not opened during the outage")}},
    {.name = "close-with-sink-down",
     .expected = "returns from close while its sink is down, and loses nothing",
     .advice = "If the last flush fails, acknowledge nothing: the records are delivered again.",
     /* Both faults last until the heal phase, which waits for close. */
     .workload = "rate: 2/s, until: 12s",
     .yaml = "close: check\n"
             "faults:\n"
             "  - { at: 8s, fault: sink.down }\n"
             "  - { at: 10s, fault: broker.stop, target: { leaderOf: 1 } }\n",
     /* An exporter that blocks and retries is closed only if no earlier call meets the outage. */
     .yaml_if_unmet = "close: check\n"
                      "faults:\n"
                      "  - { after: { event: exporter.export, nth: 3 }, fault: sink.down }\n"
                      "  - { after: { event: exporter.export, nth: 3 }, fault: broker.stop }\n",
     .conditions = {KIT_HIT("sink.down"),
                    KIT_EXPOSED("closesDuringOutage", "the outage did not last through close")}},
    {.name = "slow-sink",
     .expected = "catches up after its sink was slow",
     .advice = "Write in batches: each flush holds up all exporters of the partition.",
     .yaml = "faults: [{ at: 4s, fault: sink.slow, for: 12s }]\n",
     .conditions = {KIT_HIT("sink.slow")},
     .not_for_files = true},
    {.name = "kill-in-mid-flush",
     .expected = "is killed while it waits for a flush, and stores that batch again",
     .advice = "A batch may be in the sink although no response arrived: make writes idempotent.",
     .yaml = "faults:\n"
             "  - { at: 0s, fault: sink.slow, latency: 200ms, for: 10s }\n"
             "  - { after: { event: exporter.flush, nth: 2, delay: 100ms }, fault: broker.kill, "
             "for: 2s }\n",
     .conditions = {KIT_NEEDS("fault.fired.broker.kill", NULL)},
     .needs_simulated_sink = true},
    {.name = "long-outage",
     .expected = "stops accepting records when its sink is down for long",
     .advice = "Never drop a record because the buffer is full: the broker keeps rejected records "
               "on disk and delivers them again.",
     .yaml = "faults: [{ at: 0s, fault: sink.down, for: 62s }]\n"
             "steps: [{ at: 61s, do: disableExporter, exporter: @ }]\n",
     .yaml_with_recovery = "faults: [{ at: 0s, fault: sink.down, for: 62s }]\n",
     .neighbour = "mode: none",
     .conditions = {KIT_HIT("sink.down")},
     .claim = KIT_CLAIM_CALLS,
     .floods = true},

    {.name = "answer-lost",
     .expected = "sends a request again when its response is lost",
     .advice = "No response does not mean no effect: make requests idempotent.",
     REQUESTS("service.answerLoss", ", probability: 70%")},
    {.name = "service-errors",
     .expected = "retries after a 5xx response",
     .advice = CHECK_STATUS,
     .workload = "rate: 1/s, until: 48s",
     .service_fault = "service.error",
     .yaml = "faults:\n"
             "  - { at: 2s, fault: service.error, status: unavailable, for: 10s }\n"
             "  - { at: 13s, fault: service.error, status: internal, for: 10s }\n"
             "  - { at: 24s, fault: service.error, status: badGateway, for: 10s }\n"
             "  - { at: 35s, fault: service.error, status: gatewayTimeout, for: 10s }\n",
     .conditions = {KIT_HIT("service.error"), MET_EACH_STATUS(4)}},
    {.name = "service-redirects",
     .expected = "does not take a redirect for a success",
     .advice = "A 3xx response means that nothing was stored. " CHECK_STATUS,
     .workload = "rate: 2/s, until: 24s",
     .service_fault = "service.redirect",
     .yaml = "faults:\n"
             "  - { at: 2s, fault: service.redirect, status: found, for: 10s }\n"
             "  - { at: 13s, fault: service.redirect, status: temporaryRedirect, for: 10s }\n",
     .conditions = {KIT_HIT("service.redirect"), MET_EACH_STATUS(2)}},
    {.name = "redirect-to-login",
     .expected = "does not take the page that a redirect leads to for a success",
     .advice = "Many HTTP clients follow a 302 with GET and without the body, and a login page "
               "responds with 200. Switch redirects off, or check the body of the response.",
     .service_fault = "service.redirect",
     .yaml = "faults: [{ at: 4s, fault: service.redirect, to: login, for: 12s }]\n",
     .conditions = {KIT_HIT("service.redirect")}},
    {.name = "gateway-errors",
     .expected = "retries after an error page from a gateway",
     .advice = "Expect any status, a body that is not JSON, and a date in Retry-After. After 502 "
               "or 504, the request may have taken effect. " CHECK_STATUS,
     .workload = "rate: 2/s, until: 68s",
     .service_fault = "service.gatewayError",
     .yaml = "faults:\n" ERROR_PAGE("2s", "unavailable") ERROR_PAGE("13s", "tooManyRequests")
         ERROR_PAGE("24s", "requestTimeout") ERROR_PAGE("35s", "originDown, interim: continue")
             ERROR_PAGE("46s", "badGateway") ERROR_PAGE("57s", "gatewayTimeout"),
     .conditions = {KIT_HIT("service.gatewayError"), MET_EACH_STATUS(6)}},
    {.name = "service-silent",
     .expected = "gives up a request that gets no response, and sends it again",
     .advice = "Otherwise one silent request stops the partition.",
     REQUESTS("service.blackHole", "")},
    {.name = "service-resets",
     .expected = "retries when the connection is reset",
     .advice = "Keep the batch until a response confirms it, and open a new connection.",
     REQUESTS("service.reset", ", probability: 70%")},
    {.name = "service-busy",
     .expected = "retries after 429",
     .advice = "429 is a client error, but it asks for a retry. " CHECK_STATUS,
     REQUESTS("service.busy", ", probability: 70%")},
    {.name = "service-too-large",
     .expected = "splits or retries a request after 413",
     .advice = "Split the batch, or retry it. Never drop it.",
     REQUESTS("service.tooLarge", ", limit: 256B")},
    {.name = "service-splits",
     .expected = "loses nothing when only its larger requests get 413",
     .advice = "When you split a batch, send every part, and acknowledge after the last one.",
     SOME_REQUESTS("service.tooLarge", "at: 4s, for: 12s, limit: 4KiB", "its requests are small")},
    {.name = "service-size-limit",
     .expected = "sends smaller requests when a size limit lasts",
     .advice = "Split a batch that gets 413, or limit batches by bytes.",
     /* The record of a larger job batch would exceed the limit by itself. */
     .workload = "burst: { size: 3, every: 2s }, until: 7s",
     .service_fault = "service.tooLarge",
     /* Long enough for an exporter that sends one small request every few seconds. */
     .yaml = "faults: [{ at: 0s, fault: service.tooLarge, limit: 4KiB, for: 302s }]\n"
             "steps: [{ at: 301s, do: disableExporter, exporter: @ }]\n",
     .neighbour = "mode: none",
     .conditions = {ONLY_IF("service.tooLarge", "its requests are small")},
     .claim = KIT_CLAIM_CALLS,
     .needs_built_in_load = true,
     .must_get_through = true},
    {.name = "service-denies",
     .expected = "retries after 401 or 403",
     .advice = "Credentials expire and are renewed. " CHECK_STATUS,
     .workload = "rate: 1/s, until: 26s",
     .service_fault = "service.denied",
     .yaml = "faults:\n"
             "  - { at: 2s, fault: service.denied, status: unauthorized, for: 10s }\n"
             "  - { at: 13s, fault: service.denied, status: forbidden, for: 10s }\n",
     .conditions = {KIT_HIT("service.denied"), MET_EACH_STATUS(2)}},
    {.name = "service-read-only",
     .expected = "retries while the service rejects writes",
     .advice = "A full disk at the service is temporary: keep the batch and retry.",
     REQUESTS("service.readOnly", "")},
    {.name = "response-truncated",
     .expected = "loses nothing when the body of a response is cut short",
     .advice = "Treat a response that you cannot read as a failure.",
     REQUESTS("service.truncated", ", probability: 70%")},
    {.name = "response-malformed",
     .expected = "retries after a response that violates HTTP",
     .advice = "HTTP clients report this with other exceptions than a broken connection: catch "
               "them too, open a new connection, and retry.",
     .workload = "rate: 2/s, until: 35s",
     .service_fault = "service.malformed",
     .yaml = "faults:\n" MALFORMED("2s", "garbage") MALFORMED("13s", "lastChunk")
         MALFORMED("24s", "chunkSize"),
     .conditions = {KIT_HIT("service.malformed"),
                    KIT_AT_LEAST(3, "exposed.outagesThatHit",
                                 "the exporter gets a response with a body less often than every "
                                 "10 s")}},
    {.name = "document-rejected",
     .expected = "does not lose a document that is rejected with 400 for a while",
     .advice = "Retry it. If the exporter drops such documents by design, pass the one record to "
               "skip.",
     OF_SERVICE("service.mappingError", "at: 4s, for: 8s"),
     .conditions = {KIT_HIT("service.mappingError")}},
    {.name = "service-restarts",
     .expected = "continues after the service has restarted",
     .advice = "Open a new connection, and retry.",
     DESTROYS("service.restart", "at: 8s, for: 4s", LOSSES, KIT_CONTINUED)},
    {.name = "service-restored",
     .expected = "continues after the service was restored from an older copy",
     .advice = "Do not rely on finding earlier documents in the service.",
     DESTROYS("service.restore", "at: 8s, for: 6s", LOSSES, KIT_CONTINUED)},
    /* The first failover meets stopped brokers, and shows whether the exporter requests replays. */
    {.name = "db-rewind",
     .expected = "continues after a failover to a lagging replica, and repairs the gap if it uses "
                 "requestReplay",
     .advice = "Compare the database's position with your own before each write. If it is behind, "
               "ask to be reopened, and request a replay.",
     .needs_own_database = true,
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
     .advice = CHECK_ITEMS,
     SOME_REQUESTS("service.itemBusy", "at: 4s, for: 12s, probability: 20%", "it sends no bulks")},
    {.name = "items-fail",
     .expected = "retries the items of a bulk that got 503",
     .advice = CHECK_ITEMS,
     SOME_REQUESTS("service.itemError", "at: 4s, for: 12s, probability: 20%", "it sends no bulks")},
    {.name = "items-unreadable",
     .expected = "retries a bulk whose response is cut short",
     .advice = "If you cannot read a bulk response, you do not know which items failed: retry.",
     .service_fault = "service.itemBusy",
     .yaml = "faults:\n"
             "  - { at: 4s, fault: service.itemBusy, probability: 20%, for: 12s }\n"
             "  - { at: 4s, fault: service.truncated, probability: 70%, for: 12s }\n",
     .conditions = {ONLY_IF("service.itemBusy", "it sends no bulks"),
                    KIT_HIT("service.truncated")}},
    {.name = "index-missing",
     .expected = "retries when its index does not exist",
     .advice = "Create the index, or retry after 404.",
     SOME_REQUESTS("service.noAutoCreate", "at: 0s, for: 8s", "it creates its indices itself")},
    {.name = "document-missing",
     .expected = "retries an update that got 404",
     .advice = CHECK_ITEMS,
     SOME_REQUESTS("service.documentMissing", "at: 4s, for: 12s, probability: 30%", NO_UPDATES)},
    {.name = "version-conflict",
     .expected = "retries an update that got 409",
     .advice = CHECK_ITEMS,
     SOME_REQUESTS("service.versionConflict", "at: 4s, for: 12s, probability: 30%", NO_UPDATES)},
    {.name = "template-rejected",
     .expected = "loses nothing when its templates are rejected for a while",
     .advice = "Fail the call, and put the template again at the next attempt.",
     WHILE_OPENING("service.templateRefused")},
    {.name = "schema-unacknowledged",
     .expected = "loses nothing when a change of the schema is not acknowledged",
     .advice = "`acknowledged: false` means that the change may still take effect.",
     WHILE_OPENING("service.notAcknowledged")},
    {.name = "late-refresh",
     .expected = "does not rely on searches seeing its writes at once",
     .advice = "Searches see a write only after the next refresh: read by ID instead.",
     WHILE_SEARCHING("service.lateRefresh")},
    {.name = "uneven-refresh",
     .expected = "does not rely on searches seeing its writes in order",
     .advice = "Each shard refreshes separately: refresh before a search, or read by ID.",
     WHILE_SEARCHING("service.unevenRefresh")},
    {.name = "shards-fail",
     .expected = "notices failed items and shards in a 200 response",
     .advice = "Check `errors`, `failures` and `_shards.failed` in every response, and retry.",
     SOME_REQUESTS("service.partialFailure", "at: 4s, for: 12s, probability: 20%",
                   "it sends no requests for several documents")},
    {.name = "templates-lost",
     .expected = "continues after the search engine has lost its templates",
     .advice = "Existing indices keep working: continue to write.",
     OF_SERVICE("service.templateLoss", "at: 8s"),
     .conditions = {ONLY_IF("service.templateLoss", NO_SCHEMA), WROTE_AFTERWARDS}},
    {.name = "index-deleted",
     .expected = "continues after one of its indices was deleted",
     .advice = "Retention policies delete indices: create them again.",
     DESTROYS("service.expire", "at: 8s", LOSSES, WROTE_AFTERWARDS)},
    {.name = "index-rollover",
     .expected = "continues when its writes go to new indices",
     .advice = "After a rollover, earlier documents are in another index.",
     DESTROYS("service.rollover", "at: 8s", DUPLICATES, WROTE_AFTERWARDS)},
};
const uint32_t kit_sink_case_count = KIT_COUNT(kit_sink_cases);
