/* Judge log-limits: the rule at the end says what it demands.
 *
 * In detail: a segment is begun when its file, empty until then, gets its size.
 * Sound: the engine looks at the free space in the job that makes the file, and nothing else writes
 * to the disk while a job's code runs. How large a message may be bounds the records by the
 * engine's own count; in the log each has up to 28 bytes more than that, and the entry a header.
 * Evidence: facts DISK_RESIZE (with the space that was free before), entries as they are stored.
 * Memory: none. */
#include "sim/judges/rule.h"

#define RECORD_EXTRA 28u
#define ENTRY_EXTRA 128u

static void on_resize(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id p = judge_mirror_segment_of(b, fact->node, fact->a);
    if (p == 0) {
        return;
    }
    uint64_t needed = b->setup->min_free_replication;
    needed = needed > b->setup->segment_bytes ? needed : b->setup->segment_bytes;
    judge_weigh(b, RULE_LOG_LIMITS);
    if (fact->b > b->setup->segment_bytes) {
        judge_violate(b, RULE_LOG_LIMITS, sim_reason("segment-too-large"), SIM_BLAME_ENGINE, p, -1,
                      "broker %u grew a segment to %llu bytes, but logSegmentSize is %u",
                      fact->node, (unsigned long long)fact->b, b->setup->segment_bytes);
    }
    if (fact->more > 0 && fact->more - 1 < needed) {
        judge_violate(b, RULE_LOG_LIMITS, sim_reason("segment-without-space"), SIM_BLAME_ENGINE, p,
                      -1,
                      "broker %u created a segment with %llu bytes of free disk space; %llu are "
                      "required",
                      fact->node, (unsigned long long)fact->more - 1, (unsigned long long)needed);
    }
}

static void on_written(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       const struct judge_entry *entry) {
    uint64_t most =
        (uint64_t)b->setup->max_message_bytes + ENTRY_EXTRA + entry->count * RECORD_EXTRA;
    if (entry->kind == JUDGE_APPLICATION && entry->bytes > most) {
        judge_violate(
            b, RULE_LOG_LIMITS, sim_reason_entry("entry-too-large", entry->index), SIM_BLAME_ENGINE,
            p, -1,
            "broker %u wrote records %lld to %lld as one entry of %u bytes, but the maximum "
            "message size is %u",
            node, (long long)entry->lowest, (long long)entry->highest, entry->bytes,
            b->setup->max_message_bytes);
    }
}

const struct judge_rule judge_log_limits_rule = {
    .id = "log-limits",
    .demand = "A replica creates a log segment only if its disk has space for the segment plus "
              "`freeSpace.replication`. No segment is larger than `logSegmentSize`. No entry "
              "exceeds the maximum message size: 4 MiB, or half a segment if that is less.",
    .scope = "Every replica, leader or follower, at any time.",
    .copies = JUDGE_PER_RUN,
    .on = {.fact[SIM_FACT_DISK_RESIZE] = on_resize, .written = on_written},
};
