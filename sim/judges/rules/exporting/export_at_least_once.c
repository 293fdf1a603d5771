/* Judge export-at-least-once: the rule at the end says what it demands.
 *
 * In detail: all committed records, of an exporter that was disabled or away those since it was
 * enabled on all replicas again (exporter_settings.h), without those of skipRecords; at the end
 * those that were committed when the verify phase began or lie at or below anything durable or
 * acknowledged, because the trickle of load goes on to the last moment; without a verify phase,
 * all. Records under a log that a received snapshot resets are judged where they were compacted
 * first. For opaque exporters accepted calls stand in for the sink. Not judged when the fault
 * budget is exceeded on purpose.
 * Sound: the compaction bound lies below the lowest acknowledged position in a persisted snapshot,
 * and an honest exporter acknowledges only what its sink made durable.
 * Exporters that miss the same record because it was never handed to any of them share one verdict.
 * Blame: plugin if it acknowledged the missing record and could vouch for it (export_ledger.h), has
 * had it and is declared to lie, or, at the end, if an instance that still runs accepted it and
 * holds it back, or if a plugin keeps the partition's exporting from going on; configuration if the
 * run driver gave up on a backlog of that partition that load, sinks or disks are to blame for;
 * else engine. Such a backlog excuses every record that the plugin has not acknowledged.
 * Evidence: facts SINK_DURABLE, PLUGIN_FILTER, PLUGIN_ACK, PLUGIN_RETURN, DISK_REMOVED, PHASE.
 * Memory: the export ledger's. */
#include "sim/judges/rule.h"

#include <stdio.h>

static bool was_handed_out(const struct judge_ledger *ledger, wg_position missing) {
    return judge_bits_get(&ledger->delivered, (uint64_t)missing);
}

static uint32_t blame_for(const struct sim_judges *b, const struct judge_ledger *ledger,
                          uint32_t exporter, wg_position missing) {
    bool lies = b->setup->exporter_lies != NULL && b->setup->exporter_lies[exporter] &&
                was_handed_out(ledger, missing);
    return lies || judge_ledger_is_vouched(ledger, missing) ? SIM_BLAME_PLUGIN : SIM_BLAME_ENGINE;
}

/* An instance that still runs took the record over and has not stored it. */
static bool is_held_back(const struct sim_judges *b, wg_partition_id p,
                         const struct judge_ledger *ledger, wg_position missing) {
    for (wg_node_id node = 0; node < b->setup->brokers; node++) {
        const struct judge_slot *slot = &ledger->slots[node];
        bool runs = slot->opened && b->brokers[node].up &&
                    slot->incarnation == b->brokers[node].incarnation &&
                    judge_replica(b, node, p)->director == 1;
        if (runs && judge_ledger_was_offered(slot, missing) && missing <= slot->last_ok) {
            return true;
        }
    }
    return false;
}

struct fate {
    char text[160];
};

static bool is_in_progress(const struct judge_ledger *ledger, wg_position missing) {
    bool offered = false;
    for (uint32_t node = 0; node < ledger->brokers; node++) {
        offered = offered || judge_ledger_was_offered(&ledger->slots[node], missing);
    }
    return offered && (ledger->awaited_at != 0 || ledger->called_at != 0);
}

/* Why a record was not delivered: one exporter that does not take it keeps it from the others. */
static struct fate fate_of_undelivered(const struct sim_judges *b, wg_partition_id p,
                                       wg_position missing) {
    struct fate fate = {"the broker never delivered it"};
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        const struct judge_ledger *ledger = judge_ledger(b, p, e);
        if (was_handed_out(ledger, missing)) {
            continue;
        }
        if (ledger->rejected == missing) {
            snprintf(fate.text, sizeof fate.text, "exporter %s rejected it %llu time%s",
                     judge_exporter_id(b, e), (unsigned long long)ledger->rejections,
                     ledger->rejections == 1 ? "" : "s");
            return fate;
        }
        if (is_in_progress(ledger, missing)) {
            snprintf(fate.text, sizeof fate.text, "exporter %s never completed its export call",
                     judge_exporter_id(b, e));
            return fate;
        }
    }
    int32_t blocker = judge_ledger_refuser(b, p);
    if (blocker >= 0) {
        snprintf(fate.text, sizeof fate.text,
                 "it was not delivered, because exporter %s blocks the partition",
                 judge_exporter_id(b, (uint32_t)blocker));
    }
    return fate;
}

static struct fate fate_of(const struct sim_judges *b, wg_partition_id p,
                           const struct judge_ledger *ledger, wg_position missing) {
    if (judge_ledger_is_vouched(ledger, missing)) {
        return (struct fate){"the exporter acknowledged it"};
    }
    return was_handed_out(ledger, missing) ? (struct fate){"the exporter accepted it"}
                                           : fate_of_undelivered(b, p, missing);
}

static void on_cut(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                  wg_index first) {
    const struct judge_canon_entry *last = judge_canon_at(judge_canon(b, p), first - 1);
    wg_position highest = last == NULL ? 0 : last->highest;
    for (uint32_t e = 0; last != NULL && e < b->setup->exporter_count; e++) {
        const struct judge_ledger *ledger = judge_ledger(b, p, e);
        wg_position missing = ledger->prefix + 1;
        /* A follower that enables a copy after its leader starts it at a later position. */
        if (missing <= highest && !b->setup->budget_exceeded && judge_enabled_owes(b, p, e) &&
            highest > judge_enabled_copied_at(b, node, p, e)) {
            judge_violate(b, RULE_EXPORT_AT_LEAST_ONCE,
                          sim_reason_position("compacted-before-durable", missing),
                          blame_for(b, ledger, e, missing), p, (int32_t)e,
                          "broker %u compacted its log up to record %lld while record %lld was not "
                          "durable in the sink of exporter %s (%s)",
                          node, (long long)highest, (long long)missing,
                          judge_exporter_id(b, e), fate_of(b, p, ledger, missing).text);
        }
    }
}

static uint32_t blame_at_end(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                             wg_position missing) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    uint32_t blame = blame_for(b, ledger, exporter, missing);
    /* Even a faulty exporter may drop what it has not acknowledged, because it gets that again. */
    bool is_backlog = blame == SIM_BLAME_ENGINE ||
                      (missing > ledger->max_ack && !judge_ledger_is_vouched(ledger, missing));
    if (is_backlog && b->backlog_excused[p - 1] != 0) {
        return b->backlog_excused[p - 1] - 1u;
    }
    bool stopped = judge_ledger_refuser(b, p) >= 0;
    return stopped || is_held_back(b, p, ledger, missing) ? SIM_BLAME_PLUGIN : blame;
}

static wg_position owed_up_to(const struct sim_judges *b, wg_partition_id p,
                              const struct judge_ledger *ledger) {
    wg_position last = judge_canon(b, p)->last_position;
    wg_position owed = b->verify_from[p - 1];
    if (owed == WG_POSITION_NONE) {
        return last;
    }
    owed = ledger->sink_highest > owed ? ledger->sink_highest : owed;
    owed = ledger->max_ack > owed ? ledger->max_ack : owed;
    return owed < last ? owed : last;
}

/* The first record that an exporter is owed and its sink does not have, 0 = none. */
static wg_position missing_at_end(const struct sim_judges *b, wg_partition_id p,
                                  uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    wg_position missing = ledger->prefix + 1;
    bool counts = missing <= owed_up_to(b, p, ledger) && !b->setup->budget_exceeded &&
                  judge_enabled_owes(b, p, exporter);
    return counts ? missing : 0;
}

/* Whether the engine kept the record back from both exporters, for the same reason. */
static bool is_same_case(const struct sim_judges *b, wg_partition_id p, uint32_t one,
                         uint32_t other, wg_position missing) {
    return missing_at_end(b, p, one) == missing && missing_at_end(b, p, other) == missing &&
           !was_handed_out(judge_ledger(b, p, one), missing) &&
           !was_handed_out(judge_ledger(b, p, other), missing) &&
           blame_at_end(b, p, one, missing) == blame_at_end(b, p, other, missing);
}

/* Whom the verdict names: the exporter that misses the record, or the one that stops them all. */
static int32_t culprit_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                          bool alone, wg_position missing) {
    bool is_stopped = blame_at_end(b, p, exporter, missing) == SIM_BLAME_PLUGIN &&
                      !was_handed_out(judge_ledger(b, p, exporter), missing);
    int32_t refuser = judge_ledger_refuser(b, p);
    if (is_stopped && refuser >= 0) {
        return refuser;
    }
    return alone ? (int32_t)exporter : -1;
}

/* Tells of the exporter and of those after it that are in the same case; not if one before it was.
 */
static void tell_missing(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position missing) {
    char names[200];
    int used = snprintf(names, sizeof names, "%s", judge_exporter_id(b, exporter));
    bool alone = true;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        if (e == exporter || !is_same_case(b, p, exporter, e, missing)) {
            continue;
        }
        if (e < exporter) {
            return;
        }
        alone = false;
        used += used < (int)sizeof names ? snprintf(names + used, sizeof names - (size_t)used,
                                                    ", %s", judge_exporter_id(b, e))
                                         : 0;
    }
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    uint32_t blame = blame_at_end(b, p, exporter, missing);
    bool full = blame == SIM_BLAME_CONFIGURATION && b->disks_full[p - 1];
    judge_violate(
        b, RULE_EXPORT_AT_LEAST_ONCE,
        sim_reason_position(full ? SIM_REASON_DISKS_FULL : "missing-at-end", missing),
        blame, p, culprit_of(b, p, exporter, alone, missing),
        "record %lld was not durable in the sink%s of exporter%s %s at the end of the run (%s)",
        (long long)missing, alone ? "" : "s", alone ? "" : "s", names,
        fate_of(b, p, ledger, missing).text);
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            judge_weigh(b, RULE_EXPORT_AT_LEAST_ONCE);
            if (!judge_enabled_owes(b, p, e)) {
                judge_ledger_bypass(b, p, e, judge_canon(b, p)->last_position);
            }
            wg_position missing = missing_at_end(b, p, e);
            if (missing != 0) {
                tell_missing(b, p, e, missing);
            }
        }
    }
}

const struct judge_rule judge_export_at_least_once_rule = {
    .id = "export-at-least-once",
    .demand =
        "Every committed record that passes an exporter's filter is durable in its sink before any "
        "replica removes it by compaction, and in any case by the end of the run.",
    .scope =
        "All committed records except those in `skipRecords`. For an exporter that was disabled or "
        "not configured, only records since it was last enabled on all replicas. A restore undoes "
        "the changes after its backup, and such an exporter must then also store the records that "
        "it is given again from the backup's log, except those from before it was last enabled. "
        "Records committed during the verify phase may still be in flight at the end. For an "
        "exporter with external storage, a successful export call counts as durable. The figure "
        "`missed` counts the records that a disabled exporter did not store, and `safe-operations` "
        "reports those that an operator's mistake cost.",
    .blame =
        "plugin if it acknowledged the missing record; else configuration if the load, sinks or "
        "disks left a backlog that could not be cleared; else plugin if it is a deliberately "
        "faulty exporter, still buffers the record or blocks exporting; otherwise engine",
    .on = {.cut = on_cut,
           .finish = on_finish},
};
