/* The table of situations. Most have one broker and little load: an exporter may be a JVM, which
 * starts anew with each broker. */
#include "sim/kit/situations.h"

#include "sim/kit/hostile.h"
#include "sim/kit/text_stream.h"

#define ONE "brokers: 1, replicationFactor: 1"
#define THREE "brokers: 3"

#define NO_SINK "it wrote to no simulated sink at that time"
#define GOT_RECORDS "reached.exporter.export", "its filter takes no record of this load"
#define RESTARTED "reached.broker.restart", "no broker started again"
#define STOOD_IN "exporter.standIns", "its filter takes no such record"
#define FIRED(fault) "fault.fired." fault, "the fault did not strike"
#define SINK_FELT(fault) "fault.effect." fault, NO_SINK

const struct kit_situation kit_situations[] = {
    {.name = "steady",
     .expected = "stores and acknowledges every record when nothing goes wrong",
     .advice = "Mend this one first: all others build on it.",
     .proof = {GOT_RECORDS}},
    {.name = "quiet-log",
     .expected = "acknowledges a bulk that never fills up",
     .advice = "Flush from a timer too, and schedule it again each time.",
     .workload = "rate: 2/m, until: 3m",
     .proof = {GOT_RECORDS}},
    {.name = "burst",
     .expected = "takes thousands of records at once",
     .advice = "Flush by count and by bytes, not by time alone.",
     .workload = "burst: { size: 100, every: 5s }, until: 9s",
     .proof = {GOT_RECORDS}},
    {.name = "two-partitions",
     .expected = "keeps two partitions of one broker apart",
     .advice = "Instances share globals, and positions repeat across partitions: keep state in the "
               "instance, and identify a record by partition and position.",
     .cluster = ONE ", partitions: 2",
     .yaml = "faults:\n"
             "  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }\n",
     .proof = {RESTARTED}},
    {.name = "restart",
     .expected = "is closed, and goes on after a restart",
     .advice = "In close, acknowledge only what a last flush has made durable.",
     .yaml = "faults:\n"
             "  - { at: 10s, fault: broker.stop, target: { leaderOf: 1 }, for: 2s }\n",
     .proof = {RESTARTED}},
    {.name = "kill",
     .expected = "loses nothing when its broker is killed",
     .advice = "A killed broker calls no close: what is only in memory must not be acknowledged.",
     .yaml = "steps:\n"
             "  - { at: 10s, do: takeSnapshot }\n"
             "faults:\n"
             "  - { at: 10300ms, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }\n",
     .proof = {RESTARTED}},
    {.name = "kill-in-mid-flush",
     .expected = "is killed while it waits for a flush, and stores that bulk again",
     .advice = "A bulk may be in the sink though nobody has heard so: make writes idempotent.",
     .yaml = "faults:\n"
             "  - { at: 0s, fault: sink.slow, latency: 200ms, for: 10s }\n"
             "  - { after: { event: exporter.flush, nth: 2, delay: 100ms }, fault: broker.kill, "
             "for: 2s }\n",
     .proof = {"fault.fired.broker.kill", NO_SINK}},
    {.name = "kill-at-acknowledge",
     .expected = "has stored all that it acknowledges, at that very moment",
     .advice = "Commit first, then acknowledge.",
     .yaml = "faults:\n"
             "  - { after: { event: exporter.ack, nth: 2 }, fault: broker.kill, for: 2s }\n",
     .proof = {"fault.fired.broker.kill", "it acknowledges too seldom"}},
    {.name = "crash-loop",
     .expected = "gets on although its broker dies again and again",
     .advice = "Open must cope with what a killed instance left: locks, half-written files, tables "
               "that exist.",
     .yaml = "faults:\n"
             "  - { at: 3s, fault: broker.kill, target: all, for: 1s }\n"
             "  - { at: 9s, fault: broker.kill, target: all, for: 1s }\n"
             "  - { at: 15s, fault: broker.kill, target: all, for: 1s }\n",
     .proof = {RESTARTED}},
    {.name = "power-loss",
     .expected = "loses nothing when the power fails",
     .advice = "Sync files before you acknowledge.",
     .yaml = "faults:\n"
             "  - { at: 10s, fault: cluster.powerLoss, for: 2s }\n",
     .proof = {RESTARTED},
     .needs_simulated_sink = true},
    {.name = "failover",
     .expected = "goes on at another broker",
     .advice = "The next leader has the acknowledged position and metadata, and nothing of this "
               "instance.",
     .cluster = THREE,
     .yaml = "faults:\n"
             "  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 8s }\n",
     .proof = {RESTARTED}},
    {.name = "leader-cut-off",
     .expected = "is closed when its leader is cut off, while another one is opened",
     .advice =
         "For a moment two instances may write for one partition: hold no lock between calls.",
     .cluster = THREE,
     .yaml = "faults:\n"
             "  - { at: 8s, fault: network.partition, target: { leaderOf: 1 }, for: 8s }\n",
     .proof = {FIRED("network.partition")}},
    {.name = "frozen-leader",
     .expected = "wakes up after another broker has taken over",
     .advice =
         "A late flush of the old leader must not undo or collide with what the new one wrote.",
     .cluster = THREE,
     .yaml = "faults:\n"
             "  - { at: 8s, fault: broker.pause, target: { leaderOf: 1 }, for: 8s }\n",
     .proof = {FIRED("broker.pause")}},
    {.name = "re-delivery",
     .expected = "takes records again that it has acknowledged, and stores the same",
     .without_duplicate_check = "takes records again that it has acknowledged",
     .advice = "Positions are kept in snapshots only. Upsert by partition and position, and put no "
               "time or counter into a document.",
     .yaml = "faults:\n"
             "  - { at: 19s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }\n",
     .proof = {RESTARTED}},
    {.name = "metadata-round-trip",
     .expected = "reads the metadata that it stored with a position",
     .advice = "Metadata is bytes without a closing NUL, valid during the call, and as old as the "
               "stored position.",
     .yaml = "steps:\n"
             "  - { at: 12s, do: takeSnapshot }\n"
             "faults:\n"
             "  - { at: 15s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }\n",
     .proof = {"exporter.openedWithMetadata", "it stores no metadata"}},
    {.name = "open-fails",
     .expected = "is opened while its sink is away, and tried again",
     .advice = "Answer RETRY from open, and release what it had made: the same instance may be "
               "opened again.",
     .cluster = ONE ", quirks: [failed-open-is-tried-again]",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }\n"
             "  - { at: 5s, fault: sink.down, for: 14s }\n",
     .proof = {SINK_FELT("sink.down")}},
    {.name = "neighbour-open-fails",
     .expected = "is opened and closed without a record, as another exporter fails to open",
     .advice = "With no record yet there is nothing to flush, and no position to acknowledge.",
     .neighbour = "mode: open-fails, mendAfter: 12s",
     .proof = {GOT_RECORDS}},
    {.name = "neighbour-refuses",
     .expected = "waits while another exporter refuses records",
     .advice = "Timers go on while no record comes, and the last record may come again.",
     .neighbour = "mode: fails, chance: 3, mendAfter: 20s",
     .proof = {"reached.exporter.error", "no record was refused"}},
    {.name = "close-without-open",
     .expected = "is closed although it was never opened",
     .advice = "Later versions of 8.6 close the instance that tries the configuration: close must "
               "not need what open makes.",
     .cluster = ONE ", quirks: [unopened-exporters-are-closed]",
     .proof = {GOT_RECORDS}},
    {.name = "slow-sink",
     .expected = "keeps up again after its sink was slow",
     .advice = "Write in bulks: each flush holds up all exporters of the partition.",
     .yaml = "faults:\n"
             "  - { at: 4s, fault: sink.slow, for: 12s }\n",
     .proof = {SINK_FELT("sink.slow")}},
    {.name = "sink-down",
     .expected = "acknowledges nothing new while its sink is away, and catches up",
     .advice = "Look at the result of each write and flush. If one fails, keep the bulk and answer "
               "RETRY.",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: sink.down, for: 12s }\n",
     .proof = {SINK_FELT("sink.down")}},
    {.name = "sink-flaps",
     .expected = "loses nothing when its sink fails between write and flush",
     .advice = "A failed flush leaves the bulk pending: try it again, from the timer too.",
     .yaml = "faults:\n"
             "  - { after: { event: exporter.export, nth: 3 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 17 }, fault: sink.down, for: 3s }\n"
             "  - { after: { event: exporter.export, nth: 41 }, fault: sink.down, for: 3s }\n",
     .proof = {SINK_FELT("sink.down")}},
    {.name = "close-with-sink-down",
     .expected = "is closed while its sink is away",
     .advice = "If the last flush fails, acknowledge nothing: the records come again.",
     .yaml = "faults:\n"
             "  - { at: 8s, fault: sink.down, for: 7s }\n"
             "  - { at: 10s, fault: broker.stop, target: { leaderOf: 1 }, for: 2s }\n",
     .proof = {SINK_FELT("sink.down")}},
    {.name = "answer-lost",
     .expected = "sends again what the service has taken without an answer",
     .advice = "No answer does not mean no effect: make requests idempotent.",
     .yaml = "faults: [{ at: 4s, fault: service.answerLoss, probability: 70%, for: 12s }]\n",
     .proof = {SINK_FELT("service.answerLoss")},
     .needs_service = true},
    {.name = "service-errors",
     .expected = "tries again after 503",
     .advice = "Look at the status before you acknowledge.",
     .yaml = "faults: [{ at: 4s, fault: service.error, for: 12s }]\n",
     .proof = {SINK_FELT("service.error")},
     .needs_service = true},
    {.name = "service-silent",
     .expected = "gives up a request that is never answered, and sends it again",
     .advice = "Each request needs a timeout.",
     .yaml = "faults: [{ at: 4s, fault: service.blackHole, for: 12s }]\n",
     .proof = {SINK_FELT("service.blackHole")},
     .needs_service = true},
    {.name = "pause",
     .expected = "goes on after exporting was paused",
     .advice = "No record comes in a pause, and many after it.",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: exporting.pause, for: 10s }\n",
     .proof = {FIRED("exporting.pause")}},
    {.name = "soft-pause",
     .expected = "exports while its acknowledgements are held back",
     .advice = "In a soft pause the stored position stands still: do not wait for it to move.",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: exporting.softPause, for: 10s }\n",
     .proof = {FIRED("exporting.softPause")}},
    {.name = "disable-and-enable",
     .expected = "begins anew in the middle of the log",
     .advice = "Enabled again, it has no position and no metadata, and sees the end of things "
               "whose beginning it missed.",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: exporter.disable, exporter: @, for: 6s }\n",
     .neighbour = "mode: none", /* alone it would begin with the oldest record */
     .proof = {FIRED("exporter.disable")}},
    {.name = "gaps",
     .expected = "takes positions with gaps between them",
     .advice = "Filters and skipped records leave gaps: never wait for position + 1.",
     .cluster = ONE ", skipRecords: [1, 2, 20, 21, 22, 23, 100]",
     .proof = {GOT_RECORDS}},
    {.name = "clock-jumps",
     .expected = "goes on when the clock jumps back an hour and ahead a day",
     .advice = "Timestamps do not rise with positions. Wait with timers, not by comparing clocks.",
     .yaml = "faults:\n"
             "  - { at: 4s, fault: clock.jump, by: -1h, target: all, for: 5s }\n"
             "  - { at: 12s, fault: clock.jump, by: 25h, target: all, for: 5s }\n",
     .proof = {FIRED("clock.jump")}},
    {.name = "rejections",
     .expected = "takes rejected commands, incidents and cancellations",
     .advice =
         "A rejection has the intent of its command, and often no key: look at the record type.",
     .workload = "rate: 3/s, until: 20s, mistakes: 50%, cancels: 30%, errors: 20%",
     .proof = {GOT_RECORDS}},
    {.name = "every-type",
     .expected = "takes each value type and intent, with empty values",
     .advice = "Filter what you do not store in configure, or pass it to skip.",
     .records = kit_records_of_all_types,
     .proof = {STOOD_IN}},
    {.name = "unknown-type",
     .expected = "takes value types, intents and properties of a later version",
     .advice = "Store or skip what you do not know; index no table by its number.",
     .records = kit_records_unknown,
     .proof = {STOOD_IN}},
    {.name = "huge-record",
     .expected = "takes a record of 3 MiB",
     .advice = "Size buffers by the record. One that the sink can never take must be cut or "
               "skipped: refused, it stops the partition for ever.",
     .records = kit_records_huge,
     .proof = {STOOD_IN}},
    {.name = "odd-texts",
     .expected = "takes quotes, line breaks, NUL, % and emoji in every text",
     .advice =
         "Texts have a length and no closing NUL. Bind or escape them; never use one as a format.",
     .records = kit_records_with_odd_texts,
     .proof = {STOOD_IN}},
    {.name = "odd-numbers",
     .expected = "takes 0, -1 and the ends of 32 and 64 bits in every number",
     .advice = "Keys need 64 bits, which a double does not have; -1 means none.",
     .records = kit_records_with_odd_numbers,
     .proof = {STOOD_IN}},
    {.name = "leaks",
     .expected = "frees what it allocates, also when calls fail",
     .advice = "Free on the paths that answer RETRY too, and in destroy all that open made: close "
               "may not come.",
     .yaml = "faults:\n"
             "  - { at: 3s, fault: sink.down, for: 3s }\n"
             "  - { at: 9s, fault: broker.stop, target: all, for: 1s }\n"
             "  - { at: 17s, fault: broker.kill, target: all, for: 1s }\n",
     .proof = {RESTARTED},
     .checks_leaks = true},
    {.name = "chaos",
     .expected = "loses nothing under random faults",
     .advice = "`waggle shrink` with this scenario and seed finds the faults that it takes.",
     .cluster = THREE,
     .workload = "rate: 2/s, until: 40s",
     .yaml = "nemesis:\n  until: 40s\n  every: { mean: 5s }\n"
             "  weights: { broker.kill: 2, broker.stop: 1, network.partition: 1, sink.down: 2 }\n",
     .proof = {"reached.fault.begin", "no fault was drawn"}},
};
const uint32_t kit_situation_count = KIT_COUNT(kit_situations);

struct kit_plan kit_situation_plan(const struct kit_situation *situation,
                                   const struct kit_target *target) {
    struct kit_text text;
    fprintf(kit_text_open(&text),
            "cluster: { %s, distributionInterval: 2s }\n"
            "workload: [{ process: one-task, %s, failures: %d%%, variables: 16B, trickle: 4s }]\n"
            "%s",
            situation->cluster == NULL ? ONE : situation->cluster,
            situation->workload == NULL ? "rate: 2/s, until: 20s" : situation->workload,
            situation->records == NULL ? 20 : 50, /* enough incidents for who takes only those */
            situation->yaml == NULL ? "" : situation->yaml);
    return (struct kit_plan){
        .yaml = kit_text_close(&text),
        .neighbour = situation->neighbour,
        .records = situation->records == NULL ? NULL : situation->records(&target->traits.filter),
        .checks_leaks = situation->checks_leaks && target->checks_leaks};
}
