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
 * Memory: the export ledger's, and a bit per record once a listing has lacked one. */
#include "sim/judges/rule.h"
#include "sim/judges/stored.h"

#define LOST "acked-record-lost"

/* Of one partition and exporter, for the review after a reference run. */
struct losses {
    struct judge_bits positions; /* that some listing lacked */
    uint32_t reported;           /* violations */
};

static struct losses *losses_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    return judge_state(b, RULE_ACK_SOUNDNESS, (p - 1) * b->setup->exporter_count + exporter);
}

static void release(void *state) { judge_bits_free(&((struct losses *)state)->positions); }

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

/* Records up to `last` that are not among the entries though they must be; the first of them. */
static uint64_t count_lost(const struct judge_ledger *ledger, const struct sim_fact *fact,
                           wg_position last, struct losses *losses, wg_position *ret_first) {
    const struct sim_stored *entries = fact->ptr;
    uint64_t at = 0, lost = 0;
    for (wg_position i = 1; i <= last; i++) {
        while (at < fact->b && entries[at].position < i) {
            at++;
        }
        bool held = at < fact->b && entries[at].position == i;
        if (!held && judge_bits_get(&ledger->owed, (uint64_t)i)) {
            *ret_first = lost == 0 ? i : *ret_first;
            lost++;
            judge_bits_set(&losses->positions, (uint64_t)i);
        }
    }
    return lost;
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

static void on_storage(struct sim_judges *b, const struct sim_fact *fact) {
    const struct sim_stored *entries = fact->ptr;
    uint32_t exporter = (uint32_t)fact->a;
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, exporter);
    wg_position last = judge_canon(b, fact->partition)->last_position, first = 0;
    judge_weigh(b, RULE_ACK_SOUNDNESS);
    ledger->stats.stored = fact->b;
    if (b->setup->restores) {
        judge_stale_rows_listed(&ledger->stale_rows, entries, fact->b, last);
    }
    ledger->stats.stored_again = count_again(fact) - judge_stale_rows_distinct(&ledger->stale_rows);
    struct losses *losses = losses_of(b, fact->partition, exporter);
    if (losses->reported == 0 && losses->positions.words.count == 0) {
        judge_bits_init(&losses->positions);
    }
    uint64_t lost = count_lost(ledger, fact, last, losses, &first);
    if (lost != 0) {
        losses->reported++;
        report_loss(b, fact->partition, exporter, first, lost);
    }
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
    uint32_t reported = 0;
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        reported += losses_of(b, p, exporter)->reported;
    }
    judge_withdraw(b, RULE_ACK_SOUNDNESS, LOST, exporter, reported);
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        const struct judge_bits *skipped = &judge_ledger(b, p, exporter)->tally.skipped;
        const struct judge_bits *missing = &losses_of(b, p, exporter)->positions;
        const struct judge_bits *doubted = &judge_ledger(b, p, exporter)->tally.doubted;
        wg_position first = 0;
        uint64_t lost = 0;
        for (wg_position i = 1; i <= judge_canon(b, p)->last_position; i++) {
            if (judge_bits_get(missing, (uint64_t)i) && !judge_bits_get(skipped, (uint64_t)i) &&
                !judge_bits_get(doubted, (uint64_t)i)) {
                first = lost++ == 0 ? i : first;
            }
        }
        if (lost != 0) {
            report_loss(b, p, exporter, first, lost);
        }
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            const struct judge_ledger *ledger = judge_ledger(b, p, e);
            sim_judges_not_checked(b, judge_ack_soundness_rule.id, (int32_t)e,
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
           .unsound = on_unsound,
           .fact[SIM_FACT_STORAGE] = on_storage,
           .finish = on_finish},
};
