/* Counts discarded records, and those of them that stay in a sink (see discards.h). */
#include "sim/judges/models/discards.h"

#include "sim/judges/models/models.h"

void judge_removal_add(struct judge_removal *removal, const struct judge_entry *entry, wg_time at) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        removal->first_at = removal->records++ == 0 ? at : removal->first_at;
        removal->last_at = at;
        removal->instances +=
            record->record_type == WG_EVENT && record->value_type == WG_VT_PROCESS_INSTANCE &&
            record->intent == WG_PI_ELEMENT_ACTIVATING && record->key == record->instance;
    }
}

static void note_orphans(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position kept, wg_position end) {
    struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    struct judge_tally *tally = &ledger->tally;
    bool is_external = judge_ledger_is_opaque(b, p, exporter);
    tally->are_orphans_unknown |=
        is_external && ledger->sink_highest > kept && ledger->stale_rows.positions.count < end;
    judge_bits_cut(&tally->orphans, 0);
    tally->orphans_end = end;
    for (wg_position at = kept + 1; at <= end; at++) {
        if (is_external ? judge_stale_rows_has_current(&ledger->stale_rows, at)
                        : judge_tally_holds(ledger, at)) {
            judge_bits_set(&tally->orphans, (uint64_t)at);
            tally->orphan_count++;
        }
    }
}

static void discard(struct sim_judges *b, wg_partition_id p, wg_position kept, wg_position end,
                    enum sim_discard_cause cause) {
    b->discards.records += (uint64_t)(end - kept);
    b->discards.causes |= end > kept ? 1u << cause : 0;
    for (uint32_t e = 0; e < b->exporter_count; e++) {
        note_orphans(b, p, e, kept, end);
    }
}

void judge_discards_restored(struct sim_judges *b, const struct sim_fact *fact,
                             const wg_position *ends, struct judge_removal removal) {
    struct sim_discards *all = &b->discards;
    if (fact->a == 0 && fact->b == 0) {
        for (uint32_t i = 0; i < b->partition_count; i++) {
            b->purged_records += (uint64_t)ends[i];
        }
        return;
    }
    uint64_t before = all->records;
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        discard(b, p, judge_canon(b, p)->last_position, ends[p - 1],
                fact->a != 0 ? SIM_BY_RESTORE : SIM_BY_VOLUME_LOSS);
    }
    wg_time span = removal.last_at - removal.first_at;
    all->span_ns = span > all->span_ns ? span : all->span_ns;
    all->instances += removal.instances;
    all->is_partial |= removal.records < all->records - before;
}

void judge_discards_forced(struct sim_judges *b, wg_partition_id p, wg_position kept) {
    struct judge_canon *canon = judge_canon(b, p);
    if (canon->forced_out == 0 && kept < canon->last_position) {
        canon->forced_out = canon->last_position - kept;
        b->discards.is_partial = true;
        discard(b, p, kept, canon->last_position, SIM_BY_FORCING);
    }
}

void sim_judges_dump_loaded(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                            wg_position last) {
    struct judge_tally *tally = &judge_ledger(b, p, exporter)->tally;
    for (; tally->orphans_end > last && tally->orphans_end > 0; tally->orphans_end--) {
        tally->orphan_count -= judge_bits_get(&tally->orphans, (uint64_t)tally->orphans_end);
    }
}

struct sim_discards sim_gauge_discards(const struct sim_judges *b) { return b->discards; }

struct sim_fates sim_gauge_fates(const struct sim_judges *b, uint32_t exporter) {
    struct sim_fates fates = {
        .of = {[SIM_FATE_PURGED] = b->purged_records, [SIM_FATE_DISCARDED] = b->discards.records}};
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        const struct judge_tally *tally = &judge_ledger(b, p, exporter)->tally;
        judge_tally_add_fates(b, p, exporter, fates.of);
        fates.orphans += tally->orphan_count;
        fates.are_orphans_unknown |= tally->are_orphans_unknown;
    }
    return fates;
}
