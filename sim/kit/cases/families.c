/* The table of enumerated test cases. A family exists for an exporter if one of its events occurs
 * in a fault-free run. */
#include "sim/kit/cases/fault_points.h"

#define SHORT (1u << KIT_LOG_SHORT)
#define FULL (1u << KIT_LOG_FULL)
#define RESTARTED (1u << KIT_LOG_RESTARTED)
#define HISTORY (1u << KIT_LOG_HISTORY)
#define ALL (SHORT | FULL | RESTARTED)

#define ONCE ", times: 1, for: 2s"
#define CERTAIN ", probability: 100%"
#define KILL "broker.kill, for: 1s"
#define POWER_LOSS "broker.powerLoss, for: 1s"
#define AFTER_HIT(delay, fault) "after: { event: sink.fault, delay: " delay " }, fault: " fault

#define AT(when, what, where) .event = (when), .fault = (what), .logs = (where)
#define RESUMED .replay = KIT_REPLAY_LATEST
#define THEN_KILL RESUMED, .then = AFTER_HIT("1200ms", KILL)
#define THEN_CLOSE RESUMED, .then = AFTER_HIT("1ms", "broker.stop, for: 1s")
#define AFTER_BACKLOG .after_backlog = true
#define IN_PAIRS .in_pairs = true

/* The sync after a write is one of data. It may be repeated at once or by a timer, and the power
 * must fail before the next batch writes the same page again. */
#define LOSES_FAILED_SYNC(delay)                                                                   \
    AT("file.write", "file.syncError" ONCE, SHORT), .then = AFTER_HIT(delay, POWER_LOSS),          \
                                                    .only_with = "file.sync", .is_essential = true

#define ON_CONNECT "db.connect"
#define ON_READ "db.read"
#define ON_WRITE "db.write"
#define ON_COMMIT "db.commit"
#define IF_POSSIBLE(request, kind) .database = {SIM_WIRE_##request, SIM_WIRE_##kind}
#define IN_DATABASE(request, kind, what, where)                                                    \
    {AT(ON_##request, what, where), IF_POSSIBLE(request, kind)}
#define DB_ERROR(word) "db.error, error: " word ONCE
/* An error at each distinct statement, and at the first write after a backlog, the first one after
 * a reconnection, and the last one before `close`. */
#define AT_EACH_KIND(kind, word)                                                                   \
    {AT("db.newKind", DB_ERROR(word), FULL | RESTARTED | HISTORY), IF_POSSIBLE(WRITE, kind)},      \
        {AT(ON_WRITE, DB_ERROR(word), FULL), IF_POSSIBLE(WRITE, kind), AFTER_BACKLOG},             \
        {AT(ON_WRITE, "tcp.reset" ONCE, SHORT), IF_POSSIBLE(WRITE, kind),                          \
         .then = AFTER_HIT("1us", "db.error, error: " word ", times: 1, for: 10s")},               \
        {AT(ON_WRITE, DB_ERROR(word), SHORT), IF_POSSIBLE(WRITE, kind), THEN_CLOSE}

/* A later batch may repair what a lost response has broken, so these have none behind them. */
#define AT_LAST_COMMITS(when, what)                                                                \
    {AT(when, what, SHORT | FULL), .last_commit_in = "export"},                                    \
        {AT(when, what, SHORT | FULL), .last_commit_in = "timer"},                                 \
        {AT(when, what, RESTARTED), .last_commit_in = "close"},                                    \
        {AT(when, what, RESTARTED), .last_commit_in = "open"}

const struct kit_family kit_families[] = {
    {.name = "each-restart",
     .rank = 690,
     .expected = "loses nothing in a restart at any record, from any stored position",
     .injections = {{AT("exporter.export", KILL, SHORT)},
                    {AT("exporter.export", KILL, SHORT | FULL), RESUMED},
                    {AT("exporter.export", KILL, SHORT), .replay = KIT_REPLAY_EACH},
                    {AT("exporter.export", "broker.stop, for: 1s", SHORT), RESUMED}}},
    {.name = "each-acknowledgement",
     .rank = 680,
     .expected = "has made every record durable at the moment it acknowledges it",
     .requirement = KIT_REQUIRES_ACKNOWLEDGED,
     .injections = {{AT("exporter.ack", POWER_LOSS, ALL)}}},
    {.name = "each-late-flush",
     .expected = "does no harm when a deposed leader flushes after its successor has moved on",
     .requirement = KIT_REQUIRES_STATE,
     .conditions = {KIT_OVERLAPPED},
     .injections = {{AT("exporter.export", "broker.pause, for: 25s", 1u << KIT_LOG_REPLICATED)}}},
    {.name = "each-outage",
     .rank = 700,
     .expected = "loses nothing when its sink goes down at any record",
     .limits = "Only for the default sink; the others have their own cases.",
     .conditions = {KIT_HIT("sink.down")},
     .injections = {{AT("exporter.export", "sink.down, for: 3s", SHORT | FULL)},
                    {AT("exporter.export", "sink.down, for: 1500ms", SHORT), IN_PAIRS}}},

    {.name = "each-file-error",
     .rank = 130,
     .expected = "loses nothing when any file operation fails",
     .limits = "It injects `EIO`, `ENOSPC` or a failed sync, also followed by a kill. A power loss "
               "follows a failed sync of data, on the quick card too. In SQLite, another client "
               "also [holds a lock](file-faults.md#locks).",
     .injections = {{AT("file.operation", "file.error, errno: EIO" ONCE, ALL)},
                    {AT("file.newKind", "file.error, errno: EIO" ONCE, FULL | RESTARTED)},
                    {AT("file.operation", "file.error, errno: ENOSPC, for: 3s", SHORT | FULL)},
                    {AT("file.sync", "file.syncError" ONCE, SHORT | FULL)},
                    {LOSES_FAILED_SYNC("1ms")},
                    {LOSES_FAILED_SYNC("1200ms")},
                    {AT("file.operation", "file.error, errno: EIO" ONCE, SHORT), THEN_KILL},
                    {AT("file.operation", "file.error, errno: EIO" ONCE, SHORT), THEN_CLOSE},
                    {AT("file.operation", "file.error, errno: EIO" ONCE, FULL), AFTER_BACKLOG},
                    {AT("file.lock", "file.locked, by: writer" ONCE, RESTARTED)},
                    {AT("file.lock", "file.locked, by: reader" ONCE, RESTARTED)}}},
    {.name = "each-short-write",
     .rank = 710,
     .expected = "loses nothing when a write stores only part of its bytes",
     .injections = {{AT("file.write", "file.shortWrite" ONCE, SHORT | FULL)}}},
    {.name = "each-file-kill",
     .expected = "recovers from a kill at any file operation",
     .injections = {{AT("file.operation", KILL, ALL), RESUMED},
                    {AT("file.operation", KILL, SHORT)}}},
    {.name = "each-power-loss",
     .rank = 720,
     .expected = "recovers from a power loss at any file operation",
     .injections = {{AT("file.operation", POWER_LOSS, ALL), RESUMED},
                    {AT("file.newKind", POWER_LOSS, FULL), RESUMED}}},

    {.name = "each-reset",
     .rank = 670,
     .expected = "loses nothing when its connection is reset at any request",
     .injections = {{AT("tcp.request", "tcp.reset" ONCE, ALL)},
                    {AT("tcp.request", "tcp.reset, point: inside" ONCE, SHORT)},
                    {AT("tcp.request", "tcp.refuse, for: 3s", ALL)},
                    {AT("tcp.connect", "tcp.refuse, for: 3s", ALL)},
                    {AT("tcp.request", "tcp.reset" ONCE, SHORT), THEN_KILL},
                    {AT("tcp.request", "tcp.reset" ONCE, SHORT), THEN_CLOSE},
                    {AT("tcp.request", "tcp.reset, times: 2, for: 10s", SHORT)},
                    {AT("tcp.request", "tcp.reset" ONCE, FULL), AFTER_BACKLOG}}},
    {.name = "each-lost-response",
     .rank = 660,
     .expected = "loses nothing when any response is lost",
     .injections = {{AT("tcp.response", "tcp.responseLoss" ONCE, ALL)},
                    {AT("tcp.response", "tcp.responseLoss" ONCE, SHORT), THEN_KILL},
                    {AT("db.newKind", "tcp.responseLoss" ONCE, RESTARTED)},
                    AT_LAST_COMMITS(ON_COMMIT, "tcp.responseLoss" ONCE),
                    AT_LAST_COMMITS(ON_WRITE, "tcp.responseLoss" ONCE),
                    AT_LAST_COMMITS("tcp.response", "tcp.responseLoss" ONCE)}},
    {.name = "each-request-kill",
     .expected = "recovers from a kill at any request or response",
     .injections = {{AT("tcp.request", KILL, SHORT | FULL), RESUMED},
                    {AT("tcp.response", KILL, SHORT)},
                    {AT("http.served", KILL, SHORT | FULL), RESUMED},
                    {AT("http.sent", KILL, SHORT)}}},
    {.name = "each-stall",
     .rank = 760,
     .expected = "gives up a stalled request, and loses nothing of its backlog",
     .limits = "Six points are tried. Two of them stall the first request after a backlog of "
               "about 2,500 records. Whether a [missing timeout](time.md#missing-timeouts) "
               "fails the case depends on clock jumps and TCP keep-alive.",
     .slow_points = 4,
     .injections = {{AT("tcp.response", "tcp.stall, times: 1, for: 30s", FULL), AFTER_BACKLOG},
                    {AT("tcp.response", "tcp.stall" ONCE, FULL)}}},
    {.name = "each-late-request",
     .expected = "stores the same when a request arrives after its own retry",
     .requirement = KIT_REQUIRES_STATE,
     .injections = {{AT("tcp.request", "tcp.lateRequest" ONCE, SHORT | FULL)}}},
    {.name = "each-half-open",
     .rank = 770,
     .expected = "gives up a request on a silent connection, and sends it again",
     .limits = "It waits like `each-stall`, and tries one point.",
     .slow_points = 1,
     .injections = {{AT("tcp.request", "tcp.halfOpen" ONCE, SHORT)}}},

    {.name = "each-db-error",
     .rank = 100,
     .expected = "loses nothing, and continues, when its database rejects any statement or commit",
     .conditions = {KIT_HIT("db.error")},
     .injections = {IN_DATABASE(WRITE, DEADLOCK, DB_ERROR("deadlock"), SHORT | FULL),
                    IN_DATABASE(WRITE, CONFLICT, DB_ERROR("conflict"), SHORT),
                    IN_DATABASE(WRITE, TIMEOUT, DB_ERROR("timeout"), SHORT),
                    IN_DATABASE(WRITE, LOCK_TIMEOUT, DB_ERROR("lockTimeout"), SHORT),
                    IN_DATABASE(WRITE, OUT_OF_MEMORY, DB_ERROR("outOfMemory"), SHORT | FULL),
                    IN_DATABASE(WRITE, DISK_FULL, "db.error, error: diskFull, for: 3s", SHORT),
                    IN_DATABASE(WRITE, NO_REPLICAS, DB_ERROR("noReplicas"), SHORT),
                    IN_DATABASE(WRITE, PARTIAL_BATCH, DB_ERROR("partialBatch"), SHORT | FULL),
                    IN_DATABASE(WRITE, UNCONFIRMED, DB_ERROR("unconfirmed"), SHORT),
                    IN_DATABASE(COMMIT, UNCONFIRMED, DB_ERROR("unconfirmed"), SHORT),
                    IN_DATABASE(COMMIT, OUT_OF_MEMORY, DB_ERROR("outOfMemory"), SHORT | FULL),
                    IN_DATABASE(COMMIT, DISK_FULL, DB_ERROR("diskFull"), SHORT),
                    IN_DATABASE(COMMIT, NO_REPLICAS, DB_ERROR("noReplicas"), SHORT),
                    IN_DATABASE(COMMIT, CONFLICT, DB_ERROR("conflict"), SHORT | FULL),
                    IN_DATABASE(COMMIT, LOCK_TIMEOUT, DB_ERROR("lockTimeout"), SHORT),
                    IN_DATABASE(READ, TIMEOUT, DB_ERROR("timeout"), RESTARTED),
                    IN_DATABASE(READ, OUT_OF_MEMORY, DB_ERROR("outOfMemory"), SHORT),
                    AT_EACH_KIND(TIMEOUT, "timeout"), AT_EACH_KIND(NO_REPLICAS, "noReplicas")}},
    {.name = "db-failover",
     .rank = 110,
     .expected = "reconnects, and loses nothing, when its primary becomes read-only at any write",
     .conditions = {KIT_HIT("db.readOnly")},
     .injections = {IN_DATABASE(WRITE, READ_ONLY, "db.readOnly, for: 3s", SHORT | FULL),
                    IN_DATABASE(COMMIT, READ_ONLY, "db.readOnly, for: 3s", SHORT)}},
    {.name = "each-db-shutdown",
     .rank = 740,
     .expected = "loses nothing when its database shuts down at any operation",
     .conditions = {KIT_HIT("db.shutdown")},
     .injections = {IN_DATABASE(WRITE, SHUTDOWN, "db.shutdown, for: 3s", SHORT),
                    IN_DATABASE(COMMIT, SHUTDOWN, "db.shutdown, for: 3s", SHORT),
                    IN_DATABASE(READ, SHUTDOWN, "db.shutdown, for: 3s", RESTARTED),
                    IN_DATABASE(CONNECT, SHUTDOWN, "db.shutdown, for: 3s", RESTARTED)}},
    {.name = "each-db-overload",
     .rank = 750,
     .expected = "loses nothing when its database has too many connections at any login",
     .conditions = {KIT_HIT("db.overloaded")},
     .injections = {IN_DATABASE(CONNECT, OVERLOADED, "db.overloaded, for: 3s", RESTARTED)}},

    {.name = "each-failed-request",
     .rank = 120,
     .expected = "loses nothing when any HTTP request fails",
     .limits = "It injects an HTTP error, a redirect, a lost, truncated or malformed response, or "
               "failed bulk items.",
     .injections = {{AT("http.sent", "service.error" ONCE, ALL)},
                    {AT("http.sent", "service.busy" CERTAIN ONCE, SHORT | FULL)},
                    {AT("http.sent", "service.reset" CERTAIN ONCE, SHORT | FULL)},
                    {AT("http.sent", "service.answerLoss" CERTAIN ONCE, ALL)},
                    AT_LAST_COMMITS("http.sent", "service.answerLoss" CERTAIN ONCE),
                    {AT("http.sent", "service.refused, for: 3s", SHORT)},
                    {AT("http.sent", "service.denied" ONCE, SHORT)},
                    {AT("http.sent", "service.error, status: internal" ONCE, SHORT)},
                    {AT("http.sent", "service.tooLarge, limit: 1B" ONCE, SHORT | FULL)},
                    {AT("http.sent", "service.truncated" CERTAIN ONCE, SHORT)},
                    {AT("http.sent", "service.redirect" ONCE, SHORT)},
                    {AT("http.sent", "service.gatewayError, status: gatewayTimeout" ONCE, SHORT)},
                    {AT("http.sent", "service.malformed, damage: garbage" CERTAIN ONCE, SHORT)},
                    {AT("http.sent", "service.readOnly" ONCE, SHORT)},
                    {AT("http.sent", "service.itemBusy, probability: 30%" ONCE, SHORT | FULL)},
                    {AT("http.sent", "service.itemError" CERTAIN ONCE, SHORT | FULL)},
                    {AT("http.sent", "service.error" ONCE, SHORT), THEN_KILL},
                    {AT("http.sent", "service.error" ONCE, SHORT), THEN_CLOSE},
                    {AT("http.sent", "service.error" ONCE, FULL), AFTER_BACKLOG},
                    {AT("http.newKind", "service.error" ONCE, RESTARTED | HISTORY)}}},
    {.name = "each-request-pair",
     .rank = 730,
     .expected = "loses nothing when two HTTP requests fail",
     .injections = {{AT("http.sent", "service.error" ONCE, SHORT), IN_PAIRS},
                    {AT("http.sent", "service.answerLoss" CERTAIN ONCE, SHORT), IN_PAIRS},
                    {AT("http.sent", "service.error, times: 5, for: 1m", SHORT | FULL)},
                    {AT("http.sent", "service.tooLarge, limit: 1B" ONCE, SHORT | FULL),
                     .then = AFTER_HIT("1us", "service.error" ONCE)},
                    {AT("http.sent", "service.itemBusy, probability: 30%, times: 3, for: 2s",
                        SHORT),
                     .then = AFTER_HIT("1us", "service.itemError, probability: 50%, for: 3s")}}},
};
const uint32_t kit_family_count = KIT_COUNT(kit_families);
