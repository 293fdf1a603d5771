/* Two tables. What they lack goes by its name: results may come from another version. */
#include "reports/wording.h"

#include <inttypes.h>
#include <string.h>

static const struct {
    const char *invariant, *phrase;
} rules[] = {
    {"ack-soundness", "an exporter acknowledged records that its sink had not stored"},
    {"ad-hoc-sub-processes", "an ad-hoc sub-process did not do what was requested"},
    {"answers", "a request timed out in a healthy cluster"},
    {"assertion", "an assertion of the engine failed"},
    {"backup-cut", "a checkpoint was inconsistent across partitions"},
    {"backup-deletion", "a deletion removed too much or too little of the backups"},
    {"backup-end", "a backup never finished"},
    {"backup-failure", "a backup or a restore failed without a cause"},
    {"backup-kept", "the newest good backup was deleted"},
    {"backup-reserved", "files were deleted while a backup needed them"},
    {"backup-restorable", "a completed backup cannot be restored"},
    {"backup-states", "a backup made an invalid state transition"},
    {"backup-status", "the reported status of a backup was wrong"},
    {"catch-events", "an event was not awaited or caught as its process specifies"},
    {"checkpoint-ids", "checkpoint IDs did not increase"},
    {"client-model", "the log contradicts a client's response or the process model"},
    {"command-effects", "an event does not match its command"},
    {"command-results", "a command was skipped, or failed without a cause"},
    {"compensation", "an activity was not compensated as its process specifies"},
    {"commit-monotone", "a commit index decreased"},
    {"commit-progress", "a leader did not commit what a majority had stored"},
    {"committed-durable", "an entry was committed before a majority had stored it"},
    {"committed-stable", "a committed entry changed or disappeared"},
    {"compaction", "a replica compacted log entries that were still needed"},
    {"configuration-fidelity", "the running exporters differ from those configured and enabled"},
    {"disk-leaks", "a replica kept files that it no longer needed"},
    {"disk-space", "a leader did not respect its disk watermark"},
    {"distribution", "a deployment did not reach every partition once"},
    {"duplicates", "a record was delivered again without a cause"},
    {"durable-log", "a disk did not contain the committed log"},
    {"election-protocol", "a replica broke a rule of Raft's elections"},
    {"election-safety", "a partition had two leaders in one term"},
    {"element-properties", "a task or a subscription does not match its model"},
    {"error-responses", "a request got an error without a cause"},
    {"expectation", "an expectation of the scenario was not met"},
    {"export-at-least-once", "records were missing from a sink"},
    {"export-committed", "an exported record differs from the committed one"},
    {"export-order", "records were exported out of order"},
    {"export-position", "an exporter's stored position changed incorrectly"},
    {"exporter-filter", "an exporter's filter was not applied consistently"},
    {"exporter-isolation", "an exporter received the wrong metadata"},
    {"exporter-lifecycle", "an exporter's functions were called in the wrong order"},
    {"exporter-purge", "an exporter's purge failed or left records behind"},
    {"exporter-controller", "an exporter's timer, retry or start position was wrong"},
    {"exporter-changes", "a change of exporters was accepted or described wrongly"},
    {"backup-confirmation", "the log confirmed a backup wrongly or not at all"},
    {"exporter-replay", "a replay was refused or incomplete"},
    {"fault-target", "a fault found no target"},
    {"flow-control", "a leader exceeded its flow control limits"},
    {"follower-progress", "a follower stopped committing or replaying"},
    {"giving-up", "a replica failed although its disk was healthy"},
    {"heartbeat", "a heartbeat alert did not arrive in time"},
    {"job-activation", "a job was withheld from workers, or given out wrongly"},
    {"keys", "a key was assigned twice or by the wrong partition"},
    {"leader-append-only", "a leader overwrote its own log"},
    {"leader-stability", "a partition lost or lacked its leader without a cause"},
    {"listeners", "a transition did not run its listeners as its process specifies"},
    {"liveness", "the cluster did not converge"},
    {"log-limits", "a segment, an entry or a message exceeded its size limit"},
    {"log-matching", "the logs of two replicas disagree"},
    {"membership-change", "the members of a partition were changed unsafely"},
    {"message-correlation", "a message did not reach its instance exactly once"},
    {"message-starts", "a message did not start exactly the instances that it should"},
    {"migration", "a migration did not follow its plan, or was wrongly accepted or rejected"},
    {"modification", "a modification did not do what was requested, or was wrongly rejected"},
    {"multi-instance", "a multi-instance activity had wrong instances or results"},
    {"once", "a command took effect twice or out of order"},
    {"operator-view", "the search indices differ from the log"},
    {"output-collections", "a multi-instance body had the wrong items or results"},
    {"pause-fidelity", "exporting did not pause or resume as requested"},
    {"plugin-contract", "an exporter violated the exporter interface contract"},
    {"plugin-crash", "an exporter crashed"},
    {"plugin-hang", "an exporter call never returned"},
    {"plugin-memory", "an exporter leaked or exhausted memory"},
    {"position-progress", "an exporter's position did not follow its acknowledgements"},
    {"positions", "log positions were not consecutive"},
    {"process-flow", "an instance did not follow its process model"},
    {"process-variables", "an instance's variables differ from what its model prescribes"},
    {"process-versions", "a wrong version of a process was deployed or started"},
    {"processing-pause", "processing did not pause or resume as requested"},
    {"record-fields", "a record has a wrong property"},
    {"record-sequence", "the sequence numbers of stored records have gaps or repeats"},
    {"recovery", "a replica started from the wrong state"},
    {"refused-requests", "a request was wrongly rejected, or took effect despite its rejection"},
    {"rejections", "a command was wrongly executed or rejected"},
    {"removed-replica", "a replica kept working after it had left, or was deleted too early"},
    {"replay-equal", "replicas had different states after the same command"},
    {"replication-progress", "a follower did not catch up"},
    {"replication-protocol", "a replica broke a rule of Raft's log replication"},
    {"management-requests", "a management request failed without a cause or had no effect"},
    {"management-status", "the reported status of a partition or an exporter was wrong"},
    {"position-distribution", "a follower did not learn the exporters' positions"},
    {"restored-log", "a restored log differs from its backup"},
    {"restored-sinks", "a restored sink was ahead of the backup"},
    {"safe-operations", "an operator's action was unsafe"},
    {"retention", "the log was not compacted although it was no longer needed"},
    {"role-transition", "a replica did not finish starting, stopping or changing its role"},
    {"search-layout", "the search indices differ from the exporter's arguments"},
    {"sequence-flows", "an element took the wrong sequence flows"},
    {"signal-delivery", "a signal did not reach exactly those who waited for it"},
    {"single-director", "a replica exported without being the only active exporter director"},
    {"single-vote", "a replica voted twice in one term"},
    {"sink-content", "a record was stored with the wrong content"},
    {"sink-duplicates", "a service contains a record twice"},
    {"sink-loss", "a service lost a record that it had confirmed"},
    {"exporter-upgrade", "a new build of an exporter cannot read its old metadata"},
    {"sink-state", "a sink differs from that of a fault-free run"},
    {"snapshot", "a snapshot is inconsistent with its log"},
    {"snapshot-transfer", "a snapshot's chunks were sent out of order or rejected"},
    {"snapshot-install", "a snapshot transfer to a follower went wrong"},
    {"snapshot-progress", "a replica stopped taking snapshots"},
    {"snapshot-state", "snapshots of one position differ"},
    {"state-leaks", "the state kept a row of something that had ended"},
    {"timer-dates", "a timer's due date contradicts its process"},
    {"timers", "a timer, timeout or retry triggered early or late"},
    {"user-tasks", "a user task has the wrong attributes"},
};

static const struct {
    const char *fault, *before, *behind; /* its target */
} faults[] = {
    {"broker.kill", "", "killed"},
    {"broker.stop", "", "stopped"},
    {"broker.powerLoss", "", "without power"},
    {"broker.pause", "", "frozen"},
    {"broker.slow", "", "slow"},
    {"broker.wipe", "", "wiped"},
    {"broker.duplicate", "", "started twice"},
    {"network.partition", "", "isolated"},
    {"network.loss", "links of ", "lossy"},
    {"network.latency", "links of ", "slow"},
    {"network.clog", "links of ", "clogged"},
    {"network.flap", "links of ", "flapping"},
    {"disk.slow", "disk of ", "slow"},
    {"disk.full", "disk of ", "full"},
    {"clock.jump", "clock of ", "shifted"},
    {"clock.drift", "clock of ", "drifting"},
    {"exporter.error", "", "failing"},
    {"exporter.disable", "", "disabled"},
    {"sink.down", "sink of ", "down"},
    {"sink.slow", "sink of ", "slow"},
};

static const char *phrase_of(const char *invariant) {
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        if (strcmp(rules[i].invariant, invariant) == 0) {
            return rules[i].phrase;
        }
    }
    return NULL;
}

bool wg_has_rule_phrase(const char *invariant) { return phrase_of(invariant) != NULL; }

struct wg_phrase wg_rule_phrase(const char *invariant) {
    return wg_has_rule_phrase(invariant) ? wg_phrase("%s", phrase_of(invariant))
                                         : wg_phrase("the invariant %s was violated", invariant);
}

struct wg_phrase wg_fault_phrase(const char *fault, int64_t broker, const char *exporter) {
    if (broker < 0 && exporter == NULL) {
        return wg_phrase("%s", fault);
    }
    struct wg_phrase target =
        broker >= 0 ? wg_phrase("broker %" PRId64, broker) : wg_phrase("%s", exporter);
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        if (strcmp(faults[i].fault, fault) == 0) {
            return wg_phrase("%s%s %s", faults[i].before, target.text, faults[i].behind);
        }
    }
    return wg_phrase("%s on %s", fault, target.text);
}
