/* The mixed test cases (first_pass.h). `script/bench --defects` measures what they find. */
#include "sim/kit/cases/first_pass.h"

#define REPLACES(case) .name = (case), .replaces = true
#define CHAINED(when, what) .injection = {.event = (when), .fault = (what)}
#define IN_DATABASE(when, what, request, kind)                                                     \
    .injection = {                                                                                 \
        .event = (when), .fault = (what), .database = {SIM_WIRE_##request, SIM_WIRE_##kind}}
#define REQUEST(what) .also = "each-failed-request", CHAINED("http.sent", "service." what)
#define SWEEPS .sweeps = true
#define ONCE ", times: 1"
#define CERTAIN ", probability: 100%"

static const struct kit_part values[] = {{REPLACES("content")},    {REPLACES("odd-texts")},
                                         {REPLACES("odd-keys")},   {REPLACES("long-texts")},
                                         {0}};

static const struct kit_part histories[] = {
    {REPLACES("every-element")},
    {REPLACES("rejections")},
    {"strict-configuration", .yaml = "contract: strictConfiguration"},
    {0}};

/* No restart, because it would deliver again what a fault has lost. */
static const struct kit_part sink_faults[] = {
    {"each-db-error", IN_DATABASE("db.write", "db.error, error: deadlock" ONCE, WRITE, DEADLOCK)},
    {"each-db-error", IN_DATABASE("db.write", "db.error, error: timeout" ONCE, WRITE, TIMEOUT),
     SWEEPS},
    {"each-db-error",
     IN_DATABASE("db.write", "db.error, error: lockTimeout" ONCE, WRITE, LOCK_TIMEOUT)},
    {"each-db-error", IN_DATABASE("db.commit", "db.error, error: conflict" ONCE, COMMIT, CONFLICT)},
    {"each-db-error",
     IN_DATABASE("db.write", "db.error, error: outOfMemory" ONCE, WRITE, OUT_OF_MEMORY), SWEEPS},
    {"each-db-error",
     IN_DATABASE("db.write", "db.error, error: partialBatch" ONCE, WRITE, PARTIAL_BATCH)},
    {"each-lost-response", CHAINED("db.commit", "tcp.responseLoss" ONCE)},
    {"each-lost-response", CHAINED("tcp.response", "tcp.responseLoss" ONCE)},
    {"each-reset", CHAINED("tcp.request", "tcp.reset" ONCE), SWEEPS},
    {"db-failover", IN_DATABASE("db.write", "db.readOnly, for: 2s", WRITE, READ_ONLY)},
    {"each-db-shutdown", IN_DATABASE("db.write", "db.shutdown, for: 2s", WRITE, SHUTDOWN)},
    {"each-file-error", CHAINED("file.write", "file.error, errno: ENOSPC" ONCE)},
    {"each-file-error", CHAINED("file.sync", "file.syncError" ONCE)},
    {"each-file-error", CHAINED("file.sync", "file.error, errno: EIO" ONCE), SWEEPS},
    {"each-file-error", CHAINED("file.lock", "file.locked, by: writer, for: 1200ms")},
    {"each-file-error", CHAINED("file.lock", "file.locked, by: reader" ONCE)},
    {"each-short-write", CHAINED("file.write", "file.shortWrite" ONCE)},
    {"service-errors", REQUEST("error, status: internal" ONCE), SWEEPS},
    {"service-busy", REQUEST("busy" CERTAIN ONCE)},
    {"answer-lost", REQUEST("answerLoss" CERTAIN ONCE)},
    {"service-resets", REQUEST("reset" CERTAIN ONCE)},
    {"service-read-only", REQUEST("readOnly" ONCE)},
    {"response-truncated", REQUEST("truncated" CERTAIN ONCE)},
    {"redirect-to-login", REQUEST("redirect, to: login" ONCE)},
    {"gateway-errors", REQUEST("gatewayError, status: badGateway" ONCE)},
    {"service-splits", REQUEST("tooLarge, limit: 4KiB, for: 2s")},
    {"items-fail", REQUEST("itemError, probability: 30%, for: 1s")},
    {"version-conflict", REQUEST("versionConflict, probability: 30%, for: 1s")},
    {"sink-down", "each-outage", CHAINED("exporter.export", "sink.down, for: 12s")},
    {0}};

/* Records arrive just before each fault. A snapshot keeps a restart from repairing a loss. */
static const struct kit_part restarts[] = {
    {"two-partitions", .yaml = "cluster: { partitions: 2 }"},
    {REPLACES("close-without-open"),
     .yaml = "{ close: check, cluster: { quirks: [unopened-exporters-are-closed] } }"},
    {"re-delivery", "kill,each-restart",
     .yaml = "faults: [{ at: 4550ms, fault: broker.kill, target: all, for: 1s }]"},
    {REPLACES("restart"), .also = "each-restart",
     .yaml = "steps: [{ at: 8700ms, do: takeSnapshot }]\n"
             "faults: [{ at: 9050ms, fault: broker.stop, target: all, for: 1s }]"},
    {"power-loss", "each-power-loss,each-acknowledgement",
     .yaml = "steps: [{ at: 13200ms, do: takeSnapshot }]\n"
             "faults: [{ at: 13550ms, fault: cluster.powerLoss, for: 1s }]"},
    {"each-db-overload", "power-loss", /* after which it logs in */
     IN_DATABASE("db.write", "db.overloaded", CONNECT, OVERLOADED),
     .yaml = "faults: [{ at: 14s, fault: db.overloaded, for: 3s }]"},
    {REPLACES("metadata-round-trip")},
    {"open-fails", "kill,sink-down,each-outage,each-restart",
     .yaml = "cluster: { quirks: [failed-open-is-tried-again] }\n"
             "steps: [{ at: 19700ms, do: takeSnapshot }]\n"
             "faults: [{ at: 17900ms, fault: sink.down, for: 6s },\n"
             "         { at: 20s, fault: broker.kill, target: all, for: 1s }]"},
    {0}};

static const struct kit_part operations[] = {
    {"every-type", .replaces = false},
    {"unknown-type", .replaces = false},
    {REPLACES("huge-record")},
    {"gaps", .yaml = "cluster: { skipRecords: [1, 2, 20, 21, 22, 23, 100] }"},
    {REPLACES("soft-pause"), .yaml = "faults: [{ at: 2s, fault: exporting.softPause, for: 5s }]"},
    {REPLACES("pause"), .yaml = "faults: [{ at: 8s, fault: exporting.pause, for: 10s }]"},
    {"sink-down", "each-outage", .yaml = "faults: [{ at: 18s, fault: sink.down, for: 500ms }]"},
    {"clock-jumps",
     .yaml = "faults: [{ at: 4s, fault: clock.jump, by: 25h, target: all, for: 2s }]"},
    {"index-missing", .yaml = "faults: [{ at: 0s, fault: service.noAutoCreate, for: 2s }]"},
    {"items-unreadable", "items-busy,response-truncated,each-failed-request",
     .yaml = "faults: [{ at: 3s, fault: service.itemBusy, probability: 20%, for: 4s },\n"
             "         { at: 3s, fault: service.truncated, probability: 70%, for: 4s }]"},
    {"context", .yaml = "contract: context"},
    {0}};

#define MIXES(list)                                                                                \
    .parts = (list), .is_in_first_pass = true, .rank = KIT_RANK_LAST, .keys = kit_mixed_keys,      \
    .decide = kit_mixed_decide
#define GOT_RECORDS KIT_ONLY_IF("reached.exporter.export", KIT_NO_RECORDS)

static const struct kit_case rows[] = {
    {.name = "mixed-sink-faults",
     MIXES(sink_faults),
     .next_run = kit_mixed_again,
     .expected = "loses nothing when its sink fails in one way after another",
     .limits = "Two quiet periods of two minutes, in which only timers run, come between the "
               "faults. The last fault hits the last write, after which no record follows. If "
               "the exporter sends too few requests for all faults, a longer run follows.",
     .conditions = {KIT_NEEDS("reached.exporter.export", KIT_NO_RECORDS),
                    KIT_EXPOSED("outagesThatHit", NULL)}},
    {.name = "mixed-restarts",
     MIXES(restarts),
     .expected = "loses nothing in kills, a stop and a power loss, with two partitions",
     .workload = "burst: { size: 2, every: 2250ms }, until: 28s",
     .workers = "timeout: 1s, until: 12s", /* the built-in load then ends quietly */
     .conditions = {KIT_NEEDS("reached.exporter.export", KIT_NO_RECORDS), KIT_CONTINUED}},
    {.name = "mixed-values",
     MIXES(values),
     .expected = "accepts unusual and long texts, and any names of variables",
     .needs_built_in_load = true,
     .conditions = {KIT_ONLY_IF(KIT_GENERATED_RECORDS, KIT_NO_RECORDS)},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "mixed-histories",
     MIXES(histories),
     .expected = "accepts each kind of element, rejections, incidents and cancellations",
     .cluster = KIT_HISTORY_CLUSTER("1"),
     .may_store_nothing = true,
     .conditions = {GOT_RECORDS},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "mixed-operations",
     MIXES(operations),
     .expected = "accepts each type of record, gaps and pauses, and an error after a backlog",
     .needs_built_in_load = true,
     .may_store_nothing = true,
     .conditions = {GOT_RECORDS},
     .requirement = KIT_REQUIRES_CALLS},
};
const struct kit_case_table kit_mixed_cases = {"Mixed cases", rows, KIT_COUNT(rows)};
