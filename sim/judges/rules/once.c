/* Judge once: the rule at the end says what it demands.
 *
 * Sound: a processor handles commands in log order and writes all follow-ups of one in one batch.
 * An execution whose batch was lost before its commit is repeated by the next leader, but only one
 * of the two batches can be committed, because a new leader first replays all that was.
 * Evidence: committed records (facts DISK_WRITE, claim COMMIT).
 * Memory: 8 bytes per partition. */
#include "sim/judges/rule.h"

struct once {
    wg_position last; /* 0 = none */
};

static wg_position outer_source(const struct judge_entry *entry, uint32_t i) {
    wg_position source = entry->records[i].source;
    return source >= 0 && source < entry->lowest ? source : WG_POSITION_NONE;
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct once *once = judge_state(b, RULE_ONCE, p - 1);
    wg_position source = WG_POSITION_NONE;
    for (uint32_t i = 0; i < entry->count; i++) {
        wg_position own = outer_source(entry, i);
        if (own != WG_POSITION_NONE && source != WG_POSITION_NONE && own != source) {
            judge_violate(b, RULE_ONCE, sim_reason_entry("two-commands-in-entry", entry->index),
                          SIM_BLAME_ENGINE, p, -1,
                          "committed entry %llu contains the results of both command %lld and "
                          "command %lld",
                          (unsigned long long)entry->index, (long long)source, (long long)own);
        }
        source = own != WG_POSITION_NONE ? own : source;
    }
    if (source == WG_POSITION_NONE) {
        return;
    }
    judge_weigh(b, RULE_ONCE);
    if (source <= once->last) {
        judge_violate(b, RULE_ONCE, sim_reason_entry("command-applied-again", entry->index),
                      SIM_BLAME_ENGINE, p, -1,
                      "committed entry %llu (positions %lld to %lld) contains the results of "
                      "command %lld, but those of command %lld were already committed: effects are "
                      "applied twice or out of order",
                      (unsigned long long)entry->index, (long long)entry->lowest,
                      (long long)entry->highest, (long long)source, (long long)once->last);
        return;
    }
    once->last = source;
}

const struct judge_rule judge_once_rule = {
    .id = "once",
    .demand =
        "The effects of each command are applied once and in order: a command results in at most "
        "one committed entry, which comes after the entries of all earlier commands.",
    .scope = "All committed entries that result from a command.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct once),
    .on = {.entry = on_entry},
};
