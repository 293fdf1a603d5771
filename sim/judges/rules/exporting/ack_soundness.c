/* Judge ack-soundness: the rule at the end says what it demands.
 *
 * In detail: every acknowledgement of every exporter. An instance vouches for what it was called
 * with itself (export_ledger.h): what the engine has passed over it cannot know of;
 * export-at-least-once tells of that. An exporter that does not use the simulated sink may have
 * stored whatever it was handed; that it vouches for records which are still to come is wrong all
 * the same. Sound: it is the contract of the plugin ABI, and what the log's compaction relies on.
 * Positions beyond the committed log cannot be sound: the records there are still to come.
 * Evidence: facts PLUGIN_ACK against PLUGIN_CALL, SINK_DURABLE and PLUGIN_FILTER. The sink's fact
 * comes first.
 *
 * Where somebody tells what an exporter's own storage holds, that is the truth: it must have all
 * that the exporter had been handed and had acknowledged when its process died.
 *
 * Memory: the export ledger's, and up to three bits per record if the storage is listed. */
#include "sim/judges/rule.h"
#include "sim/judges/stored.h"

#include <stdio.h>

#define LOST "acked-record-lost"
#define DISAPPEARED "stored-record-disappeared"

/* Of one partition and exporter, for the review after a reference run. */
struct losses {
    struct judge_bits positions; /* that some listing lacked */
    struct judge_bits listed;    /* by the previous listing */
    struct judge_bits removed;   /* those of `positions` that the listing before still had */
    uint32_t reported;           /* violations, ... */
    uint32_t reported_removed;   /* ... and those of them that are about removed records */
    bool has_bits;
    wg_time t0, listed_at;
    wg_time removed_after, removed_before;
};

/* Records that a listing lacks. */
struct gap {
    wg_position first;
    uint64_t count;
};

struct gaps {
    struct gap never_seen, removed;
};

static void add_gap(struct gaps *gaps, const struct losses *losses, wg_position position) {
    bool was_stored = judge_bits_get(&losses->removed, (uint64_t)position);
    struct gap *gap = was_stored ? &gaps->removed : &gaps->never_seen;
    gap->first = gap->count++ == 0 ? position : gap->first;
}

static struct losses *losses_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    return judge_state(b, RULE_ACK_SOUNDNESS, (p - 1) * b->setup->exporter_count + exporter);
}

static void release(void *state) {
    struct losses *losses = state;
    judge_bits_free(&losses->positions);
    judge_bits_free(&losses->listed);
    judge_bits_free(&losses->removed);
}

static void on_phase(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count && fact->a == SIM_PHASE_CHAOS; e++) {
            losses_of(b, p, e)->t0 = b->now;
        }
    }
}

static void on_unsound(struct sim_judges *b, wg_node_id node, wg_partition_id p, uint32_t exporter,
                       wg_position acked, wg_position missing) {
    bool opaque = judge_ledger_is_opaque(b, p, exporter);
    judge_violate(b, RULE_ACK_SOUNDNESS,
                  sim_reason_position(opaque ? "ack-before-delivery" : "ack-before-durable",
                                      missing),
                  SIM_BLAME_PLUGIN, p, (int32_t)exporter,
                  "exporter %s on broker %u acknowledged position %lld while record %lld was not "
                  "%s",
                  judge_exporter_id(b, exporter), node, (long long)acked, (long long)missing,
                  opaque ? "delivered to it yet" : "durable in its sink");
}

static void on_ack(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id p = fact->partition;
    if (p < 1 || p > b->setup->partition_count) {
        return;
    }
    judge_weigh(b, RULE_ACK_SOUNDNESS);
    const struct judge_ledger *ledger = judge_ledger(b, p, (uint32_t)fact->b);
    if (ledger->unsound != 0) {
        on_unsound(b, fact->node, p, (uint32_t)fact->b, (wg_position)fact->c, ledger->unsound);
    }
}

/* --- storage that is told -------------------------------------------------------------------- */

static void note_removal(struct losses *losses, wg_position position, wg_time now) {
    judge_bits_set(&losses->removed, (uint64_t)position);
    losses->removed_after = losses->removed_before == 0 ? losses->listed_at : losses->removed_after;
    losses->removed_before = now;
}

/* Records up to `last` that are not among the entries though they must be. */
static struct gaps find_gaps(const struct judge_ledger *ledger, const struct sim_fact *fact,
                             wg_position last, wg_time now, struct losses *losses) {
    const struct sim_stored *entries = fact->ptr;
    struct gaps gaps = {{0, 0}, {0, 0}};
    struct judge_bits listed;
    uint64_t at = 0;
    judge_bits_init(&listed);
    for (wg_position i = 1; i <= last; i++) {
        while (at < fact->b && entries[at].position < i) {
            at++;
        }
        if (at < fact->b && entries[at].position == i) {
            judge_bits_set(&listed, (uint64_t)i);
        } else if (judge_bits_get(&ledger->owed, (uint64_t)i)) {
            /* After a restore, the position may have been that of another record. */
            if (judge_bits_get(&losses->listed, (uint64_t)i) && !ledger->went_back) {
                note_removal(losses, i, now);
            }
            judge_bits_set(&losses->positions, (uint64_t)i);
            add_gap(&gaps, losses, i);
        }
    }
    judge_bits_free(&losses->listed);
    losses->listed = listed;
    losses->listed_at = now;
    return gaps;
}

static uint64_t count_again(const struct sim_fact *fact) {
    const struct sim_stored *entries = fact->ptr;
    uint64_t again = 0;
    for (uint64_t i = 1; i < fact->b; i++) {
        again += entries[i].position == entries[i - 1].position;
    }
    return again;
}

static void report_loss(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                        wg_position first, uint64_t lost) {
    judge_violate(b, RULE_ACK_SOUNDNESS, sim_reason_position(LOST, first), SIM_BLAME_PLUGIN, p,
                  (int32_t)exporter,
                  "exporter %s had acknowledged position %lld when its process ended, but record "
                  "%lld is not in its storage (records missing: %llu)",
                  judge_exporter_id(b, exporter), (long long)judge_ledger(b, p, exporter)->max_ack,
                  (long long)first, (unsigned long long)lost);
}

static void format_time(wg_time time, char *out, size_t size) {
    snprintf(out, size, "%.3fs", (double)time / (double)WG_SECOND);
}

static void report_gaps(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                        struct gaps gaps) {
    struct losses *losses = losses_of(b, p, exporter);
    char after[32], before[32];
    if (gaps.never_seen.count > 0) {
        losses->reported++;
        report_loss(b, p, exporter, gaps.never_seen.first, gaps.never_seen.count);
    }
    if (gaps.removed.count > 0) {
        losses->reported++;
        losses->reported_removed++;
        format_time(losses->removed_after - losses->t0, after, sizeof after);
        format_time(losses->removed_before - losses->t0, before, sizeof before);
        judge_violate(b, RULE_ACK_SOUNDNESS, sim_reason_position(DISAPPEARED, gaps.removed.first),
                      SIM_BLAME_PLUGIN, p, (int32_t)exporter,
                      "stored records of exporter %s disappeared between %s and %s: record %lld "
                      "was in its storage before, and is missing afterwards (records missing: "
                      "%llu)",
                      judge_exporter_id(b, exporter), after, before, (long long)gaps.removed.first,
                      (unsigned long long)gaps.removed.count);
    }
}

static void on_storage(struct sim_judges *b, const struct sim_fact *fact) {
    const struct sim_stored *entries = fact->ptr;
    uint32_t exporter = (uint32_t)fact->a;
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, exporter);
    wg_position last = judge_canon(b, fact->partition)->last_position;
    judge_weigh(b, RULE_ACK_SOUNDNESS);
    ledger->stats.stored = fact->b;
    if (b->setup->restores) {
        judge_stale_rows_listed(&ledger->stale_rows, entries, fact->b, last);
    }
    ledger->stats.stored_again = count_again(fact) - judge_stale_rows_distinct(&ledger->stale_rows);
    struct losses *losses = losses_of(b, fact->partition, exporter);
    if (!losses->has_bits) {
        losses->has_bits = true;
        judge_bits_init(&losses->positions);
        judge_bits_init(&losses->listed);
        judge_bits_init(&losses->removed);
    }
    report_gaps(b, fact->partition, exporter, find_gaps(ledger, fact, last, b->now, losses));
    wg_position highest = fact->b == 0 ? 0 : entries[fact->b - 1].position;
    if (highest > last && !ledger->went_back) {
        judge_violate(b, RULE_ACK_SOUNDNESS, sim_reason_position("storage-not-empty", highest),
                      SIM_BLAME_CONFIGURATION, fact->partition, (int32_t)exporter,
                      "the storage of exporter %s contains record %lld, but the log ends at "
                      "position %lld",
                      judge_exporter_id(b, exporter), (long long)highest, (long long)last);
    }
}

wg_time sim_judges_stalled_since(const struct sim_judges *b, uint32_t exporter) {
    wg_time since = 0;
    bool owes = false;
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
        since = ledger->moved_at > since ? ledger->moved_at : since;
        owes = owes || (ledger->reached > 0 && ledger->reached > ledger->max_ack) ||
               sim_judges_refuser(b, p) == (int32_t)exporter;
    }
    return owes ? since : -1;
}

bool sim_judges_is_lost(const struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                        wg_position position) {
    return judge_bits_get(&losses_of(b, partition, exporter)->positions, (uint64_t)position);
}

bool sim_judges_found_loss(const struct sim_judges *b, uint32_t exporter) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        if (losses_of(b, p, exporter)->reported > 0) {
            return true;
        }
    }
    return false;
}

void sim_judges_unselected(struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                           wg_position position) {
    if (partition >= 1 && position >= 1 && position <= judge_canon(b, partition)->last_position) {
        judge_bits_set(&judge_ledger(b, partition, exporter)->tally.skipped, (uint64_t)position);
    }
}

void sim_judges_doubt_loss(struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                           wg_position position) {
    if (partition >= 1 && position >= 1 && sim_judges_is_lost(b, exporter, partition, position)) {
        judge_bits_set(&judge_ledger(b, partition, exporter)->tally.doubted, (uint64_t)position);
    }
}

void sim_judges_review_losses(struct sim_judges *b, uint32_t exporter) {
    uint32_t reported = 0, removed = 0;
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        reported += losses_of(b, p, exporter)->reported;
        removed += losses_of(b, p, exporter)->reported_removed;
    }
    judge_withdraw(b, RULE_ACK_SOUNDNESS, LOST, exporter, reported - removed);
    judge_withdraw(b, RULE_ACK_SOUNDNESS, DISAPPEARED, exporter, removed);
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        const struct judge_bits *skipped = &judge_ledger(b, p, exporter)->tally.skipped;
        const struct judge_bits *missing = &losses_of(b, p, exporter)->positions;
        const struct judge_bits *doubted = &judge_ledger(b, p, exporter)->tally.doubted;
        struct gaps gaps = {{0, 0}, {0, 0}};
        for (wg_position i = 1; i <= judge_canon(b, p)->last_position; i++) {
            if (judge_bits_get(missing, (uint64_t)i) && !judge_bits_get(skipped, (uint64_t)i) &&
                !judge_bits_get(doubted, (uint64_t)i)) {
                add_gap(&gaps, losses_of(b, p, exporter), i);
            }
        }
        report_gaps(b, p, exporter, gaps);
    }
}

void sim_judges_place_losses(struct sim_judges *b, uint32_t exporter,
                             const struct sim_place *place) {
    for (uint32_t i = 0; i < b->violation_count; i++) {
        struct sim_violation *each = &b->violations[i];
        if (each->exporter == (int32_t)exporter &&
            strcmp(each->invariant, judge_ack_soundness_rule.id) == 0) {
            each->place = *place;
        }
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            const struct judge_ledger *ledger = judge_ledger(b, p, e);
            sim_judges_not_checked_because(
                b, SIM_UNCHECKED_REUSED_POSITIONS, (int32_t)e,
                "positions were reused after a restore, and sink.contents "
                "cannot distinguish a new record from the discarded one",
                judge_stale_rows_undecided(&ledger->stale_rows, &ledger->owed));
        }
    }
}

const struct judge_rule judge_ack_soundness_rule = {
    .id = "ack-soundness",
    .demand =
        "An exporter acknowledges a position only when every record delivered to it up to that "
        "position is durable in its sink. It never acknowledges beyond the last record delivered "
        "to it.",
    .scope =
        "Every acknowledgement. Records that the exporter skipped need not be in its sink; records "
        "that the engine skipped are covered by export-at-least-once. External storage is checked "
        "only if `sink: { contents }` lists its records. Records that the exporter also omits in a "
        "fault-free run do not count as lost. After a restore, a reused position is checked only "
        "if its number of rows has changed.",
    .blame = "plugin; configuration if the storage was not empty at the start",
    .copies = JUDGE_PER_STREAM,
    .bytes = sizeof(struct losses),
    .release = release,
    .on = {.fact[SIM_FACT_PLUGIN_ACK] = on_ack,
           .fact[SIM_FACT_PHASE] = on_phase,
           .unsound = on_unsound,
           .fact[SIM_FACT_STORAGE] = on_storage,
           .finish = on_finish},
};
