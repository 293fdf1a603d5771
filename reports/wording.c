/* Two tables. What they lack goes by its name: results may come from another version. */
#include "reports/wording.h"

#include <inttypes.h>
#include <string.h>

static const struct {
    const char *invariant, *phrase;
} rules[] = {
    {"ack-soundness", "an exporter acknowledged what its sink had not stored"},
    {"answers", "a request timed out although nothing was wrong"},
    {"assertion", "an assertion of the engine failed"},
    {"backup-cut", "a checkpoint was no clean cut through the partitions"},
    {"backup-end", "a backup never ended"},
    {"backup-kept", "the newest good backup was deleted"},
    {"backup-reserved", "files went while a backup needed them"},
    {"backup-restorable", "a completed backup cannot be restored"},
    {"backup-states", "a backup changed its state in a forbidden way"},
    {"checkpoint-ids", "the IDs of checkpoints did not ascend"},
    {"client-model", "the log disagrees with what clients were told or processes allow"},
    {"commit-monotone", "a commit index fell"},
    {"commit-progress", "a leader did not commit what a majority had stored"},
    {"committed-durable", "an entry was committed before a majority had stored it"},
    {"committed-stable", "a committed entry changed or vanished"},
    {"compaction", "a replica deleted log that was still needed"},
    {"configuration-fidelity", "other exporters ran than were configured and enabled"},
    {"disk-space", "a leader did not keep to its disk's watermark"},
    {"distribution", "a deployment did not reach every partition once"},
    {"duplicates", "a record was sent again without a cause"},
    {"durable-log", "a disk did not hold the committed log"},
    {"election-safety", "a partition had two leaders in one term"},
    {"expectation", "what the scenario expects did not come true"},
    {"export-at-least-once", "records never reached a sink"},
    {"export-committed", "something else was exported than was committed"},
    {"export-order", "records were exported out of order"},
    {"export-position", "an exporter's stored position moved wrongly"},
    {"exporter-isolation", "an exporter got metadata that was not its own"},
    {"exporter-lifecycle", "an exporter was called out of turn"},
    {"fault-target", "a fault found no target"},
    {"flow-control", "a leader did not keep to its limits"},
    {"giving-up", "a replica gave up although its disk was sound"},
    {"heartbeat", "a heartbeat alert did not arrive in time"},
    {"keys", "a key was given out twice or by the wrong partition"},
    {"leader-append-only", "a leader overwrote its own log"},
    {"liveness", "the cluster did not come to rest"},
    {"log-limits", "a segment, an entry or a message broke its limit"},
    {"log-matching", "the logs of two replicas disagree"},
    {"message-correlation", "a message did not reach its instance exactly once"},
    {"once", "a command took effect twice or out of order"},
    {"operator-view", "the search indices differ from the log"},
    {"output-collections", "a multi-instance body had the wrong items or results"},
    {"pause-fidelity", "exporting did not do what an operator had asked for"},
    {"plugin-contract", "an exporter broke the rules of the interface"},
    {"plugin-crash", "an exporter crashed"},
    {"plugin-hang", "a call of an exporter never returned"},
    {"plugin-memory", "an exporter took all memory"},
    {"position-progress", "an exporter's position did not follow its acknowledgements"},
    {"positions", "positions in the log did not follow each other"},
    {"process-flow", "an instance did not take the way that its model prescribes"},
    {"process-variables", "an instance had other variables than its model prescribes"},
    {"processing-pause", "processing did not do what an operator had asked for"},
    {"record-sequence", "the sequence numbers of stored records have gaps or repeats"},
    {"recovery", "a replica started from the wrong state"},
    {"refused-requests", "a request was refused wrongly, or took effect all the same"},
    {"rejections", "a command was wrongly carried out or rejected"},
    {"replay-equal", "replicas had different states after the same command"},
    {"replication-progress", "a follower was left behind"},
    {"restored-log", "a restored log was not that of the backup"},
    {"restored-sinks", "a restored sink was ahead of the backup"},
    {"retention", "the log was not cut although nobody needed it"},
    {"single-director", "a replica exported that was not to"},
    {"single-vote", "a replica voted twice in one term"},
    {"sink-content", "a record was stored with the wrong content"},
    {"sink-duplicates", "a service holds a record twice"},
    {"sink-loss", "a service lost a record that it had answered for"},
    {"sink-state", "a sink differs from that of a fault-free run"},
    {"snapshot", "a snapshot did not fit its log"},
    {"snapshot-install", "a follower did not get its snapshot as it should"},
    {"snapshot-state", "snapshots of one position differ"},
    {"timers", "something that was due came early or late"},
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
    {"network.partition", "", "cut off"},
    {"network.loss", "links of ", "lossy"},
    {"network.latency", "links of ", "slow"},
    {"network.clog", "links of ", "clogged"},
    {"network.flap", "links of ", "flapping"},
    {"disk.slow", "disk of ", "slow"},
    {"disk.full", "disk of ", "full"},
    {"clock.jump", "clock of ", "set wrong"},
    {"clock.drift", "clock of ", "drifting"},
    {"exporter.error", "", "failing"},
    {"exporter.disable", "", "disabled"},
    {"sink.down", "sink of ", "down"},
    {"sink.slow", "sink of ", "slow"},
};

struct wg_phrase wg_rule_phrase(const char *invariant) {
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        if (strcmp(rules[i].invariant, invariant) == 0) {
            return wg_phrase("%s", rules[i].phrase);
        }
    }
    return wg_phrase("the rule %s did not hold", invariant);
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
