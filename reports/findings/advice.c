/* Maps a violation to the usual mistake that causes it, and to the fix. */
#include "reports/findings/advice.h"

#include <string.h>

#define ANY ""
#define ADD_ONCE                                                                                   \
    "After a failed export, the broker offers the same record again. Add it to the batch only "    \
    "once, and build each request from an empty buffer."
#define REPORT_IT "Please send us the scenario file, the seed and the output of `waggle --version`."
#define BACKLOG                                                                                    \
    "The load exceeds what the sinks or disks of this scenario can handle. Lower the rate, or "    \
    "make them faster or larger."

/* The first matching row applies. One for any reason and any blame only describes its checker, so
 * no finding about an exporter shows it. */
static const struct row {
    const char *invariant, *reason, *blame, *advice;
} rows[] = {
    {ANY, "capability-missing", ANY,
     "The exporter needs a newer version of Zeebe. Set `cluster.version`, or --zeebe-version."},
    {"ack-soundness", ANY, "configuration",
     "Empty the exporter's storage before each run with `sink.clear`, or name it after ${run.id}."},
    {"ack-soundness", ANY, ANY,
     "Acknowledge a position only when every record up to it is durable or deliberately skipped."},
    {"expectation", "work-limit", ANY,
     "The cluster may be overloaded, or repeat work without progress. Look at the run's timeline, "
     "or raise `maxWork` in its scenario to let it finish."},
    {"expectation", WG_REASON_RECORDS_LOST, ANY,
     "Let the exporter keep its position until a record is stored, or allow the loss by a limit."},
    {"expectation", ANY, ANY,
     "The run does not meet an entry of the scenario's `expect`. Fix the cause, or correct the "
     "entry."},
    {"export-at-least-once", ANY, "configuration", BACKLOG},
    {"export-at-least-once", ANY, ANY,
     "Accept every record eventually, and write every accepted record to the sink."},
    {"exporter-filter", ANY, "plugin",
     "Let acceptRecord depend only on the record, so that every instance decides alike."},
    {"exporter-purge", ANY, ANY,
     "Connect in purge itself, because open is not called. Delete the records of all partitions, "
     "and do not fail if there are none."},
    {"plugin-contract", "license-key-logged", ANY, "Keep the licence key out of log messages."},
    {"plugin-contract", "unknown-argument-accepted", ANY,
     "Report every argument that the exporter does not know."},
    {"export-committed", ANY, ANY, "Store the same document each time a record is delivered."},
    {"fault-target", ANY, ANY,
     "The fault was not injected, so it tested nothing. Change its time, trigger or target."},
    {"heartbeat", ANY, ANY,
     "Check each stage from the incident to the receiver: exporter filter, webhook URL and "
     "receiver. Raise `silence` if an outage of this length is acceptable."},
    {"liveness", WG_REASON_NEVER_ACKNOWLEDGES, ANY,
     "The exporter never acknowledges, so the brokers' disks fill up. Acknowledge after each "
     "flush, and check that flushes happen with these args."},
    {"liveness", WG_REASON_RECORD_REJECTED, ANY,
     "A rejected record is retried forever and blocks all exporters of its partition. Fix the "
     "error. Skipping the record loses it, and is right only if the sink can never take it."},
    {"liveness", WG_REASON_RECORD_PENDING, ANY,
     "Call complete for every export that returned PENDING."},
    {"liveness", WG_REASON_CALL_FAILS, ANY,
     "No exporter of the partition makes progress until this call succeeds. Look for the error "
     "in the exporter's log."},
    {"liveness", WG_REASON_NO_TIMEOUT, ANY,
     "Set connect and read timeouts in the exporter's client. If they are longer than this "
     "wait, raise `sink.stallLimit`."},
    {"liveness", ANY, "configuration", BACKLOG},
    {"liveness", ANY, "sink",
     "The sink did not recover. Check its limits and the faults that target it."},
    {"liveness", ANY, ANY,
     "Flush and acknowledge the last records too, schedule the timer again after a failure, and "
     "make sure that every call returns."},
    {"operator-view", ANY, "configuration",
     "Set the exporter's `index.prefix` to the `indexPrefix` of the service."},
    {"operator-view", ANY, "sink",
     "The search engine lost documents. Check its durability settings and the faults that target "
     "it."},
    {"operator-view", "task-stalled", ANY,
     "Schedule a background task again after every round, also after a failed one."},
    {"operator-view", ANY, ANY,
     "Make updates and archiving idempotent, so that a late or repeated write cannot undo a newer "
     "one."},
    {"plugin-contract", WG_REASON_NO_TIMEOUT, ANY,
     "Set a timeout on every request: without one, it can block the partition forever. If its "
     "timeout is longer than this wait, raise `sink.stallLimit` in the scenario."},
    {"plugin-contract", "misconfigured", ANY,
     "Test with the version of Zeebe that the exporter was built for (`cluster.version`), and name "
     "the libraries that your brokers provide in `classPath`."},
    {"plugin-contract", "backlog-unbounded", ANY,
     "Limit the buffer and fail export when it is full. Otherwise a long outage exhausts the "
     "broker's memory or loses records. Pass records that the exporter never stores to skip. If "
     "its buffer has a higher limit by design, give that as `maxBacklog` (--max-backlog)."},
    {"plugin-contract", "close-without-open-fails", ANY,
     "Make close succeed when open was never called. The broker logs this error at every start."},
    {"plugin-contract", "retry-grows", ANY, ADD_ONCE},
    {"plugin-contract", "stack-grows", ANY,
     "Retry in a loop with a pause, or fail the call so that the broker retries it. Recursion "
     "overflows the stack in a long outage."},
    {"plugin-contract", "returned-fatal", ANY,
     "A scheduled task must catch its errors and try again later: an exception from it stops all "
     "exporters of the partition on a real broker."},
    {"plugin-contract", "database-forgotten", ANY,
     "Send SELECT on every new connection, or name the database in the client's configuration."},
    {"plugin-contract", "close-blocks", ANY,
     "Limit how long close waits for the sink. It holds up the broker's shutdown and every change "
     "of leader, and unacknowledged records are delivered again anyway."},
    {"plugin-contract", "memory-grows", ANY,
     "Forget records once they are stored: an instance may live for months. If a cache holds more "
     "records by design, give that number as `maxBacklog` (--max-backlog)."},
    {"plugin-contract", "resources-outlive-close", ANY,
     "Release threads and connections in close: a broker opens a new instance at every change of "
     "leader."},
    {"plugin-contract", ANY, ANY,
     "Check the call against the rules in docs/reference/exporter-api.md. A program must also "
     "follow docs/reference/programs.md, and log to standard error only."},
    {"plugin-crash", ANY, ANY,
     "A crash terminates the broker. For a program or a JAR, read exporters.txt in the run's "
     "folder. For a shared object, use --debug, or build it with -g -fsanitize=address."},
    {"plugin-hang", ANY, ANY,
     "Make sure that every loop in the call ends, and that every wait has a timeout."},
    {"plugin-memory", ANY, ANY, "A broker runs for months: free what each call allocates."},
    {"record-sequence", ANY, ANY,
     "Advance a sequence counter once per record, also on retries, and save the counters with "
     "each acknowledgement."},
    {"safe-operations", "sink-behind-backup", ANY,
     "Soft-pause exporting, back up the sinks and then the brokers, and resume only afterwards."},
    {"safe-operations", "sink-ahead-of-log", ANY,
     "Restore the sinks too (`sinks: dump`), from a dump that was taken before the brokers' "
     "backup and in the same soft pause."},
    {"safe-operations", "sink-overwritten", ANY,
     "Pause exporting, and copy the complete sink over that of a disabled exporter."},
    {"safe-operations", "no-copy", ANY,
     "Pause exporting, and copy the surviving sink before you enable the exporter."},
    {"safe-operations", "copy-before-pause", ANY,
     "Pause exporting without `soft`, and check the response before you copy the sink."},
    {"safe-operations", "early-resume", ANY,
     "Resume exporting only when GET /cluster shows the enabling as COMPLETED."},
    {"safe-operations", "no-initialize-from", ANY,
     "Name the surviving region's exporter in `initializeFrom`."},
    {"safe-operations", "sinks-differ", ANY,
     "After the pause, let the exporter flush its last records before you copy its sink."},
    {"safe-operations", "not-disabled", ANY,
     "Disable the lost region's exporter as soon as its brokers are removed."},
    {"safe-operations", "not-enabled", ANY,
     "After the copy, enable the region's exporter, and check the response."},
    {"safe-operations", "old-volumes", ANY,
     "Deploy the region with empty volumes. In a scenario, lose it with `broker.wipe`."},
    {"safe-operations", ANY, ANY,
     "Delete one volume at a time, and let its broker catch up. If all are lost, restore the "
     "brokers and the sinks from a backup before any broker starts, or empty the sinks too."},
    {"search-layout", ANY, ANY,
     "Compare the exporter's templates, policies and requests with its arguments."},
    {"sink-content", "value-differs", ANY,
     "Store each value as it is in the record. For exporters that change values by design, such "
     "as by redacting them, see docs/reference/sink-checks.md."},
    {"sink-content", ANY, ANY,
     "Store each value as it is in the record, also when the record is delivered again."},
    {"sink-duplicates", ANY, "configuration",
     "An ID is unique only within one index, and a repeated record can reach a successor, or the "
     "indices of two versions after an upgrade. Readers must deduplicate by partition and "
     "position. Once they do, set `duplicates: allowed` for the service."},
    {"sink-duplicates", ANY, ANY,
     "Give each document an ID made of partition and position, so that a repeated write replaces "
     "the first."},
    {"sink-loss", WG_CAUSE_DATABASE_FAILOVER, "sink",
     "The database failed over to a replica that lagged, and the brokers had compacted the missing "
     "records. Set `asyncReplication.enabled: true` in the exporter's args, so that it "
     "acknowledges only what the replicas have. A fixed `delay` must exceed their lag."},
    {"sink-loss", ANY, "sink",
     "The service dropped records after confirming them. Check its durability and capacity "
     "settings, and that different records never share an ID."},
    {"sink-loss", "overwritten", ANY,
     "Give each record its own ID, made of partition and position. If the index should keep only "
     "the last record of each entity, declare that: `sink.roles: [INDEX=projection]`."},
    {"sink-loss", ANY, ANY,
     "Give each record its own ID, made of partition and position, and do not delete stored "
     "records."},
    {"exporter-upgrade", ANY, ANY,
     "Make `open` accept every format of metadata that earlier builds stored. A broker keeps the "
     "metadata across upgrades, and retries `open` with it for ever."},
    {"sink-state", "partitions-collide", ANY,
     "Identify a record by its partition and its position."},
    {"sink-state", "partition-order", ANY,
     "Several partitions write this row, each at its own pace. If the column only names the last "
     "writer, exclude it with `sink.stateIgnore` (--state-ignore)."},
    {"sink-state", "timestamp-order", ANY,
     "Timestamps do not rise with positions: order and deduplicate records by position."},
    {"sink-state", "incomplete", ANY,
     "If the exporter filters on purpose, name the field in `sink.selectsBy` (--selects-by)."},
    {"sink-state", "swapped-columns", ANY,
     "Compare the order of the statement's columns with that of its parameters. If the names "
     "are intended, list both fields in `sink.contentIgnore` (--content-ignore)."},
    {"sink-state", "changed-by-command", ANY,
     "Change entities only for records of the type EVENT: a command may be rejected."},
    {"sink-state", "wrong-copy", ANY,
     "If the exporter changes the field on purpose, name it in `sink.contentIgnore` "
     "(--content-ignore)."},
    {"sink-state", "shared-row", ANY, "Identify a row by its entity's key."},
    {"sink-state", "erased-value", ANY, "Keep the stored value if an event has none."},
    {"sink-state", "missing-parent", ANY,
     "Keep a parent's ID when you update it, and have the database enforce foreign keys."},
    {"sink-state", "wrong-parent", ANY, "Look up the parent row by its entity's key."},
    {"sink-state", "out-of-order", ANY,
     "Send the records of a partition in the order of their positions. If consumers do not depend "
     "on that, set `sink.order: any` (--order any)."},
    {"sink-state", "split-instance", ANY,
     "Choose a message's partition by its process instance key, or by its Zeebe partition."},
    {"sink-state", "retry-grows", ANY, ADD_ONCE},
    {"sink-state", "needless-dead-letter", ANY,
     "Give up on a record only if the sink rejects that record itself, and for good."},
    {"sink-state", "shared-dead-letter", ANY,
     "Identify a dead letter by its record's partition and position, not by the key."},
    {"sink-state", "empty-messages", ANY,
     "Check that the converter knows this kind of record. To omit it, send nothing."},
    {"sink-state", "differs-from-approved", ANY,
     "If the change is intended, approve it with `waggle plugin approve`, and commit the changed "
     "file."},
    {"sink-state", "not-approved", ANY,
     "Run `waggle plugin approve`; then review its files and commit them."},
    {"sink-state", "blocking-record", ANY,
     "A broker would offer this record for ever. Store it, or skip and acknowledge it."},
    {"sink-state", "dropped-by-upgrade", ANY,
     "If the new build filters on purpose, name the field in `sink.selectsBy` (--selects-by), or "
     "accept this as a known failure."},
    {"sink-state", ANY, ANY,
     "Keep each record until it is stored, and make writes idempotent: the sink must end up as if "
     "every record had been exported exactly once."},
};

static const struct row in_broker = {
    ANY, ANY, ANY,
    "Unless the scenario enables a Zeebe quirk or exceeds the fault budget, this is a bug in "
    "Waggle. " REPORT_IT};
static const struct row known_defect = {
    ANY, ANY, ANY,
    "Upgrade to a release with the fix, or avoid this situation. To simulate a fixed broker, use "
    "`behaviour: documented` without that quirk."};
static const struct row in_harness = {ANY, ANY, ANY,
                                      "This is a bug in Waggle, not in the exporter. " REPORT_IT};
static const struct row unknown = {
    ANY, ANY, ANY, "Run `waggle explain` with the name of the invariant to see what it requires."};

static bool matches(const char *pattern, const char *value) {
    return pattern[0] == '\0' || (value != NULL && strcmp(pattern, value) == 0);
}

static const struct row *find(const char *invariant, const char *reason, const char *blame) {
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (matches(rows[i].invariant, invariant) && matches(rows[i].reason, reason) &&
            matches(rows[i].blame, blame)) {
            return &rows[i];
        }
    }
    return NULL;
}

static const struct row *row_of(const struct wg_result_violation *violation) {
    if (matches("engine", violation->blame)) {
        return violation->defect_of != NULL ? &known_defect : &in_broker;
    }
    if (matches("harness", violation->blame)) {
        return &in_harness;
    }
    const char *reason = violation->cause != NULL ? violation->cause : violation->reason;
    const struct row *row = find(violation->invariant, reason, violation->blame);
    return row != NULL ? row : &unknown;
}

const char *wg_advice(const struct wg_result_violation *violation) {
    return row_of(violation)->advice;
}

bool wg_advice_is_guess(const struct wg_result_violation *violation) {
    const struct row *row = row_of(violation);
    return matches("plugin", violation->blame) && row != &unknown && row->reason[0] == '\0' &&
           row->blame[0] == '\0';
}

const char *wg_advice_for_invariant(const char *invariant) {
    const struct row *row = find(invariant, NULL, NULL);
    return (row != NULL ? row : &in_broker)->advice;
}
