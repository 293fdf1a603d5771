/* Compares what a sink holds at the end of the run with what it should hold (sink_tally.h). */
#include "sim/judges/models/sink_tally.h"

#include "sim/judges/committed_record.h"
#include "sim/judges/gauges.h"
#include "sim/judges/held_records.h"
#include "sim/judges/models/models.h"
#include "sim/judges/write_offs.h"

void judge_tally_init(struct judge_tally *tally) {
    *tally = (struct judge_tally){.more_copies.elem = sizeof(wg_position)};
    judge_bits_init(&tally->stored);
    judge_bits_init(&tally->twice);
    judge_bits_init(&tally->skipped);
    judge_bits_init(&tally->doubted);
    judge_bits_init(&tally->acknowledged);
    judge_bits_init(&tally->missed_alerts);
    judge_bits_init(&tally->written_off);
    judge_bits_init(&tally->forgone);
    judge_bits_init(&tally->bypassed);
    judge_bits_init(&tally->made_up);
    judge_bits_init(&tally->filtered);
    judge_bits_init(&tally->orphans);
}

void judge_tally_free(struct judge_tally *tally) {
    judge_bits_free(&tally->stored);
    judge_bits_free(&tally->twice);
    judge_bits_free(&tally->skipped);
    judge_bits_free(&tally->doubted);
    judge_bits_free(&tally->acknowledged);
    judge_bits_free(&tally->missed_alerts);
    judge_bits_free(&tally->written_off);
    judge_bits_free(&tally->forgone);
    judge_bits_free(&tally->bypassed);
    judge_bits_free(&tally->made_up);
    judge_bits_free(&tally->filtered);
    judge_bits_free(&tally->orphans);
    judge_deque_free(&tally->more_copies);
}

void judge_tally_store_again(struct judge_tally *tally, wg_position position) {
    if (judge_bits_set(&tally->twice, (uint64_t)position)) {
        *(wg_position *)judge_deque_push(&tally->more_copies) = position;
    }
}

void judge_tally_sink_restored(struct judge_tally *tally, uint64_t next) {
    judge_tally_note_change(tally, (wg_position)next);
    judge_bits_cut(&tally->stored, next);
    judge_bits_cut(&tally->twice, next);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < tally->more_copies.count; i++) {
        wg_position position = *(wg_position *)judge_deque_at(&tally->more_copies, i);
        if ((uint64_t)position < next) {
            *(wg_position *)judge_deque_at(&tally->more_copies, kept++) = position;
        }
    }
    judge_deque_pop_back(&tally->more_copies, tally->more_copies.count - kept);
}

void judge_tally_log_restored(struct judge_tally *tally, wg_position last) {
    judge_tally_sink_restored(tally, (uint64_t)last + 1);
    judge_bits_cut(&tally->skipped, (uint64_t)last + 1);
    judge_bits_cut(&tally->acknowledged, (uint64_t)last + 1);
    judge_bits_cut(&tally->written_off, (uint64_t)last + 1);
    judge_bits_cut(&tally->forgone, (uint64_t)last + 1);
    judge_bits_cut(&tally->bypassed, (uint64_t)last + 1);
    judge_bits_cut(&tally->made_up, (uint64_t)last + 1);
    judge_bits_cut(&tally->filtered, (uint64_t)last + 1);
    tally->bypassed_to = 0;
}

void sim_judges_end_scenario(struct sim_judges *judges) {
    for (wg_partition_id p = 1; p <= judges->setup->partition_count; p++) {
        for (uint32_t e = 0; e < judges->setup->exporter_count; e++) {
            wg_position last = judge_canon(judges, p)->last_position;
            judge_ledger(judges, p, e)->tally.added_from = last > 0 ? last + 1 : 1;
        }
    }
}

static bool is_added(const struct judge_tally *tally, wg_position at) {
    return tally->added_from > 0 && at >= tally->added_from;
}

void judge_tally_storage(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node != WG_NODE_NONE) {
        return; /* a listing after a process died, not the final one */
    }
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->a);
    const struct sim_stored *rows = fact->ptr;
    wg_position last = judge_canon(b, fact->partition)->last_position;
    judge_tally_sink_restored(&ledger->tally, 0);
    ledger->tally.listed = true;
    ledger->tally.added_rows = ledger->tally.added_copies = 0;
    for (uint64_t i = 0, earlier = 0; i < fact->b; i++) {
        wg_position at = rows[i].position;
        earlier = i > 0 && rows[i - 1].position == at ? earlier + 1 : 0;
        if (at >= 1 && at <= last && earlier >= judge_stale_rows_at(&ledger->stale_rows, at)) {
            judge_tally_store(&ledger->tally, at);
            ledger->tally.added_rows += is_added(&ledger->tally, at);
            ledger->tally.added_copies += is_added(&ledger->tally, at) && earlier > 0;
        }
    }
}

void sim_judges_missed_alert(struct sim_judges *judges, uint32_t exporter,
                             wg_partition_id partition, wg_position position) {
    struct judge_tally *tally = &judge_ledger(judges, partition, exporter)->tally;
    judge_bits_set(&tally->missed_alerts, (uint64_t)position);
}

/* --- the count -------------------------------------------------------------------------------- */

struct stream {
    const struct sim_judges *b;
    const struct judge_ledger *ledger;
    wg_partition_id partition;
    wg_position passed; /* the exporter's position, 0 if it is not owed every record now */
    bool is_enabled;
    bool unseen;        /* external storage that nobody has listed */
};

static bool has(const struct judge_bits *bits, wg_position position) {
    return judge_bits_get(bits, (uint64_t)position);
}

/* What a simulated service did with the record; NULL if the sink is none, or never got it. */
static const struct judge_holding *holding_of(const struct judge_ledger *ledger, wg_position at) {
    const struct sim_paged_deque *records = &ledger->holdings.records;
    return ledger->tally.listed || at > records->count ? NULL
                                                       : sim_paged_at(records, (uint32_t)at - 1);
}

static bool is_stored_twice(const struct judge_ledger *ledger, wg_position at) {
    const struct judge_holding *holding = holding_of(ledger, at);
    return holding != NULL ? holding->copies > 1 : has(&ledger->tally.twice, at);
}

static bool was_acknowledged(const struct judge_ledger *ledger, wg_position at) {
    return has(&ledger->tally.acknowledged, at) || has(&ledger->owed, at) ||
           (at > ledger->prefix && judge_ledger_is_vouched(ledger, at));
}

static bool is_due(const struct stream *stream, wg_position at) {
    const struct judge_ledger *ledger = stream->ledger;
    return has(&ledger->tally.acknowledged, at) || has(&ledger->owed, at) ||
           has(&ledger->tally.forgone, at) ||
           (at > ledger->prefix && at <= stream->passed &&
            judge_ledger_takes(stream->b, stream->partition, ledger, at));
}

static bool is_lost(const struct stream *stream, wg_position at) {
    const struct judge_ledger *ledger = stream->ledger;
    const struct judge_holding *holding = holding_of(ledger, at);
    if (holding != NULL && judge_holding_is_lost(holding)) {
        return true;
    }
    /* An unseen sink is also assumed to hold a record that was acknowledged after a failed call. */
    bool arrived = stream->unseen ? has(&ledger->delivered, at) || has(&ledger->durable, at)
                                  : has(&ledger->tally.stored, at);
    return !arrived && !has(&ledger->tally.skipped, at) && is_due(stream, at);
}

/* With a stale row at its position, the record may have replaced a row of a discarded log. */
static bool is_loss_doubtful(const struct judge_ledger *ledger, wg_position at) {
    return judge_stale_rows_at(&ledger->stale_rows, at) > 0 || has(&ledger->tally.doubted, at);
}

static void count_record(const struct stream *stream, wg_position at,
                         struct sim_sink_count *count) {
    const struct judge_ledger *ledger = stream->ledger;
    const struct judge_tally *tally = &ledger->tally;
    count->stored_twice += is_stored_twice(ledger, at);
    bool lost = is_lost(stream, at);
    bool is_absent = !has(&tally->stored, at) && !is_added(tally, at);
    if (is_absent && has(&tally->skipped, at)) {
        count->skipped++;
        count->skipped_by_configuration += judge_skips(stream->b, at);
    } else if (is_absent && !lost) {
        count->missed += has(&tally->bypassed, at) && !has(&tally->made_up, at);
    }
    if (lost && is_loss_doubtful(ledger, at)) {
        count->lost_known = false;
    } else if (lost || has(&tally->missed_alerts, at)) {
        count->first_lost = count->lost++ == 0 ? at : count->first_lost;
        count->last_lost = at;
        count->lost_acknowledged += was_acknowledged(ledger, at);
    }
}

static uint64_t word_at(const struct judge_bits *bits, wg_position at) {
    const uint64_t *word = judge_bits_word(bits, (uint64_t)at);
    return word == NULL ? 0 : *word;
}

static uint64_t bits_in_word(const struct judge_bits *bits, wg_position at) {
    return (uint64_t)__builtin_popcountll(word_at(bits, at));
}

/* The fast path: of the 64 records from `at` on, none is skipped or lost in the default sink. */
static bool is_plain_word(const struct judge_ledger *ledger, wg_position at) {
    const struct judge_tally *tally = &ledger->tally;
    return !tally->listed && ledger->holdings.records.count == 0 && at + 63 <= ledger->prefix &&
           bits_in_word(&tally->bypassed, at) + bits_in_word(&tally->forgone, at) == 0 &&
           bits_in_word(&tally->skipped, at) + bits_in_word(&tally->acknowledged, at) +
                   bits_in_word(&tally->missed_alerts, at) + bits_in_word(&ledger->owed, at) ==
               0;
}

static uint64_t copies_after_the_second(const struct judge_ledger *ledger) {
    const struct sim_paged_deque *records = &ledger->holdings.records;
    if (ledger->tally.listed || records->count == 0) {
        return ledger->tally.more_copies.count;
    }
    uint64_t count = 0;
    for (uint32_t i = 0; i < records->count; i++) {
        const struct judge_holding *holding = sim_paged_at(records, i);
        count += holding->copies > 2 ? holding->copies - 2u : 0;
    }
    return count;
}

uint64_t sim_gauge_written_off(const struct sim_judges *b, struct sim_stretch stretch) {
    struct stream stream = {.b = b,
                            .ledger = judge_ledger(b, stretch.partition, stretch.exporter),
                            .partition = stretch.partition};
    uint64_t count = 0;
    for (wg_position at = stretch.after + 1; at <= stretch.last; at++) {
        count += has(&stream.ledger->tally.written_off, at) && is_lost(&stream, at);
    }
    return count;
}

static struct stream stream_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    return (struct stream){
        .b = b,
        .ledger = ledger,
        .partition = p,
        .passed = judge_enabled_owes(b, p, exporter) ? sim_gauge_export(b, p, exporter).position
                                                     : 0,
        .is_enabled = judge_enabled_owes(b, p, exporter),
        .unseen = judge_ledger_is_opaque(b, p, exporter) && !ledger->tally.listed &&
                  ledger->stats.delivered > 0};
}

wg_position sim_gauge_first_copy(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    for (wg_position at = 1; at <= judge_canon(b, p)->last_position; at++) {
        if (is_stored_twice(judge_ledger(b, p, exporter), at)) {
            return at;
        }
    }
    return 0;
}

bool sim_record_is_lost(const struct sim_judges *b, uint32_t exporter, wg_partition_id p,
                        wg_position position) {
    struct stream stream = stream_of(b, p, exporter);
    return position <= judge_canon(b, p)->last_position && is_lost(&stream, position) &&
           !is_loss_doubtful(stream.ledger, position);
}

struct sim_sink_count sim_gauge_sink(const struct sim_judges *b, wg_partition_id p,
                                     uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    const struct judge_tally *tally = &ledger->tally;
    struct stream stream = stream_of(b, p, exporter);
    struct sim_sink_count count = {
        .added_rows = tally->added_rows,
        .added_copies = tally->added_copies,
        .stored_twice_known = !stream.unseen,
        .forbids_duplicates = ledger->holdings.forbids_duplicates,
        .lost_known = !stream.unseen && !tally->late_sink && !b->setup->budget_exceeded};
    wg_position last = judge_canon(b, p)->last_position;
    for (wg_position at = 1; at <= last; at++) {
        if (at % 64 == 0 && is_plain_word(ledger, at)) {
            count.stored_twice += bits_in_word(&tally->twice, at);
            at += 63;
        } else {
            count_record(&stream, at, &count);
        }
    }
    if (count.stored_twice_known) {
        count.extra_copies = count.stored_twice + copies_after_the_second(ledger);
    }
    return count;
}

/* --- the fate of each record ------------------------------------------------------------------ */

bool judge_tally_holds(const struct judge_ledger *ledger, wg_position at) {
    const struct judge_holding *holding = holding_of(ledger, at);
    return holding != NULL ? holding->copies > 0 : has(&ledger->tally.stored, at);
}

bool sim_sink_holds(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                    wg_position position) {
    return judge_tally_holds(judge_ledger(b, p, exporter), position);
}

wg_position sim_sink_take_changes(struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct judge_tally *tally = &judge_ledger(b, p, exporter)->tally;
    wg_position last = judge_canon(b, p)->last_position, next = last > 0 ? last + 1 : 1;
    judge_tally_note_change(tally, next);
    wg_position from = tally->changed_from > 0 ? tally->changed_from : 1;
    tally->changed_from = next;
    return from;
}

static bool is_filtered(const struct stream *stream, wg_position at) {
    return has(&stream->ledger->tally.filtered, at) || has(&stream->ledger->filtered, at) ||
           (judge_canon_record(judge_canon(stream->b, stream->partition), at) != NULL &&
            !judge_ledger_takes(stream->b, stream->partition, stream->ledger, at));
}

/* Of a record that the sink should get, and that is neither known to be there nor lost. */
static enum sim_fate fate_of_absent(const struct stream *stream, wg_position at) {
    const struct judge_ledger *ledger = stream->ledger;
    const struct judge_tally *tally = &ledger->tally;
    if (has(&tally->bypassed, at) && !has(&tally->made_up, at)) {
        return SIM_FATE_MISSED;
    }
    if ((stream->unseen || tally->late_sink) && has(&ledger->durable, at)) {
        return SIM_FATE_UNVERIFIED;
    }
    if (at > stream->passed && (at > ledger->prefix || tally->listed)) {
        return stream->is_enabled ? SIM_FATE_PENDING : SIM_FATE_MISSED;
    }
    return has(&tally->bypassed, at) ? SIM_FATE_MISSED : SIM_FATES;
}

/* Each fate needs evidence. A record without any gets SIM_FATES, so that the sum shows the gap. */
static enum sim_fate fate_of(const struct stream *stream, wg_position at) {
    const struct judge_ledger *ledger = stream->ledger;
    if (is_lost(stream, at)) {
        return is_loss_doubtful(ledger, at) ? SIM_FATE_UNVERIFIED : SIM_FATE_LOST;
    }
    if (has(&ledger->tally.missed_alerts, at)) {
        return SIM_FATE_LOST;
    }
    if (judge_tally_holds(ledger, at)) {
        return SIM_FATE_IN_SINK;
    }
    const struct judge_holding *holding = holding_of(ledger, at);
    if (holding != NULL && holding->has_expired) {
        return SIM_FATE_EXPIRED;
    }
    if (has(&ledger->tally.skipped, at)) {
        return SIM_FATE_SKIPPED;
    }
    return is_filtered(stream, at) ? SIM_FATE_FILTERED : fate_of_absent(stream, at);
}

void judge_tally_add_fates(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                           uint64_t *counts) {
    struct stream stream = stream_of(b, p, exporter);
    const struct judge_tally *tally = &stream.ledger->tally;
    wg_position last = judge_canon(b, p)->last_position - judge_canon(b, p)->forced_out;
    for (wg_position at = 1; at <= last; at++) {
        if (at % 64 == 0 && at + 63 <= last && is_plain_word(stream.ledger, at) &&
            (word_at(&tally->stored, at) ^ word_at(&tally->filtered, at)) == UINT64_MAX) {
            counts[SIM_FATE_IN_SINK] += bits_in_word(&tally->stored, at);
            counts[SIM_FATE_FILTERED] += bits_in_word(&tally->filtered, at);
            at += 63;
            continue;
        }
        enum sim_fate fate = fate_of(&stream, at);
        if (fate != SIM_FATES) {
            counts[fate]++;
        }
    }
}
