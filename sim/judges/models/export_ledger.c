/* The export ledger (see export_ledger.h). */
#include "sim/judges/models/export_ledger.h"

#include "sim/base/memory.h"
#include "sim/judges/models/models.h"
#include "sim/judges/models/restored_position.h"

#include <stdlib.h>
#include <string.h>

/* The director's longest back-off and some; and longer than an honest call lasts. */
#define LONGEST_PAUSE (15 * WG_SECOND)
#define LONGEST_CALL (60 * WG_SECOND)
#define FARTHEST_POSITION (INT64_C(1) << 24) /* ahead of the committed log: nonsense, not kept */

void judge_ledger_init(struct judge_ledger *ledger, uint32_t brokers) {
    memset(ledger, 0, sizeof *ledger);
    memset(&ledger->filter, 0xff, sizeof ledger->filter);
    judge_bits_init(&ledger->delivered);
    judge_bits_init(&ledger->durable);
    judge_bits_init(&ledger->vouched);
    judge_bits_init(&ledger->passed_over);
    judge_bits_init(&ledger->owed);
    judge_bits_init(&ledger->filtered);
    judge_tally_init(&ledger->tally);
    ledger->brokers = brokers;
    ledger->digests.elem = sizeof(uint32_t);
    ledger->first_digest = 1;
    ledger->excuses.elem = sizeof(wg_position);
    ledger->sink_highest = ledger->max_ack = WG_POSITION_NONE;
    ledger->stored_highest = ledger->put_highest = WG_POSITION_NONE;
    ledger->slots = sim_must_zeros(brokers * sizeof *ledger->slots);
    for (uint32_t i = 0; i < brokers; i++) {
        ledger->slots[i].instance = JUDGE_NO_INSTANCE;
        judge_bits_init(&ledger->slots[i].offered);
    }
}

void judge_ledger_free(struct judge_ledger *ledger) {
    judge_bits_free(&ledger->delivered);
    judge_bits_free(&ledger->durable);
    judge_bits_free(&ledger->vouched);
    judge_bits_free(&ledger->passed_over);
    judge_bits_free(&ledger->owed);
    judge_bits_free(&ledger->filtered);
    free(ledger->rejected_intents);
    judge_deque_free(&ledger->excuses);
    judge_tally_free(&ledger->tally);
    sim_paged_free(&ledger->stale_rows.positions);
    for (uint32_t i = 0; i < ledger->brokers; i++) {
        judge_bits_free(&ledger->slots[i].offered);
    }
    sim_paged_free(&ledger->digests);
    sim_paged_free(&ledger->holdings.records);
    free(ledger->slots);
}

void judge_ledger_goes_back(struct judge_ledger *ledger) {
    for (uint32_t i = 0; i < ledger->brokers; i++) {
        struct judge_bits offered = ledger->slots[i].offered;
        judge_bits_restart(&offered, 0);
        ledger->slots[i] = (struct judge_slot){.instance = JUDGE_NO_INSTANCE, .offered = offered};
    }
    ledger->prefix = ledger->unsound = ledger->ahead_from = ledger->ahead_to = 0;
    ledger->stats.accepted = 0;
    ledger->rejected = 0;
    ledger->refused_at = ledger->called_at = ledger->awaited_at = 0;
    ledger->in_burst = false;
}

static void cap(wg_position *position, wg_position most) {
    *position = *position < most ? *position : most;
}

/* An exporter that was ever disabled is not owed the records from before it was last enabled in the
 * restored log, nor those that the backup does not deliver again. Later changes are undone. */
static void excuse_after_restore(struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct judge_deque *excuses = &judge_ledger(b, p, exporter)->excuses;
    wg_position excused = judge_restored_position(b, p, exporter);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < excuses->count; i++) {
        wg_position up_to = *(const wg_position *)judge_deque_at(excuses, i);
        if (up_to <= judge_canon(b, p)->last_position) {
            *(wg_position *)judge_deque_at(excuses, kept++) = up_to;
            excused = up_to > excused ? up_to : excused;
        }
    }
    judge_deque_pop_back(excuses, excuses->count - kept);
    judge_ledger_excuse(b, p, exporter, excused);
}

void judge_ledger_went_back(struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    wg_position last = judge_canon(b, p)->last_position;
    /* Forgotten positions count as set, so they must be cleared too: a purge reuses them. */
    judge_bits_roll_back(&ledger->delivered, (uint64_t)last + 1);
    judge_bits_roll_back(&ledger->durable, (uint64_t)last + 1);
    judge_bits_roll_back(&ledger->vouched, (uint64_t)last + 1);
    judge_bits_roll_back(&ledger->passed_over, (uint64_t)last + 1);
    if (last + 1 < ledger->first_digest + (wg_position)ledger->digests.count) {
        wg_position kept = last + 1 > ledger->first_digest ? last + 1 - ledger->first_digest : 0;
        sim_paged_pop_back(&ledger->digests, ledger->digests.count - (uint32_t)kept);
    }
    judge_bits_cut(&ledger->owed, (uint64_t)last + 1);
    judge_bits_cut(&ledger->filtered, (uint64_t)last + 1);
    judge_stale_rows_restored(&ledger->stale_rows, last);
    judge_holdings_cut(&ledger->holdings, last);
    judge_tally_log_restored(&ledger->tally, last);
    ledger->repeats.restored = true;
    cap(&ledger->repeats.delivered, last);
    ledger->went_back = true;
    ledger->restored = last;
    cap(&ledger->reached, last);
    cap(&ledger->written_off_to, last);
    ledger->copied_to = 0;
    cap(&ledger->max_ack, last);
    cap(&ledger->stored_highest, last);
    cap(&ledger->put_highest, last);
    cap(&ledger->sink_highest, last);
    while (ledger->sink_highest > 0 &&
           !judge_bits_get(&ledger->durable, (uint64_t)ledger->sink_highest)) {
        ledger->sink_highest--;
    }
    if (judge_enabled_changed(b, p, exporter)) {
        excuse_after_restore(b, p, exporter);
    }
}

void judge_ledger_sink_restored(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->a);
    wg_position stored = (wg_position)fact->b;
    uint64_t next = stored < 0 ? 1 : (uint64_t)stored + 1;
    judge_bits_roll_back(&ledger->durable, next);
    judge_bits_roll_back(&ledger->passed_over, fact->more >= next ? fact->more + 1 : next);
    judge_bits_roll_back(&ledger->vouched, next);
    judge_tally_sink_restored(&ledger->tally, next);
    judge_holdings_cut(&ledger->holdings, (wg_position)next - 1);
    if (stored < 0) {
        sim_paged_pop_back(&ledger->stale_rows.positions, ledger->stale_rows.positions.count);
    }
    cap(&ledger->sink_highest, stored);
    cap(&ledger->put_highest, stored);
    ledger->prefix = ledger->tally.bypassed_to = (wg_position)next - 1;
    judge_ledger_bypass(b, fact->partition, (uint32_t)fact->a, ledger->excused);
    ledger->prefix = ledger->excused;
    ledger->stats.accepted = 0;
    judge_ledger_advance(b, fact->partition, (uint32_t)fact->a);
}

bool judge_ledger_accepts(const struct judge_ledger *ledger, uint8_t record_type,
                          uint8_t value_type) {
    bool type = record_type >= 64 || (ledger->filter.record_types >> record_type & 1) != 0;
    return type && (ledger->filter.value_types[value_type / 64] >> (value_type % 64) & 1) != 0;
}

__attribute__((noinline))
static bool passes_newer_filters(const struct judge_ledger *ledger,
                                 const struct judge_canon_record *record, wg_position position) {
    return !judge_bits_get(&ledger->filtered, (uint64_t)position) &&
           (ledger->rejected_intents == NULL ||
            wg_intent_passes(ledger->rejected_intents[record->value_type], record->intent));
}

/* Whether the exporter is to get that committed record. */
static bool takes(const struct sim_judges *b, wg_partition_id p, const struct judge_ledger *ledger,
                  wg_position position) {
    const struct judge_canon_record *record = judge_canon_record(judge_canon(b, p), position);
    return record != NULL && !judge_skips(b, position) &&
           judge_ledger_accepts(ledger, record->record_type, record->value_type) &&
           (!ledger->filters_more || passes_newer_filters(ledger, record, position));
}

bool judge_ledger_takes(const struct sim_judges *b, wg_partition_id p,
                        const struct judge_ledger *ledger, wg_position position) {
    return takes(b, p, ledger, position);
}

/* A record in `skipRecords` counts as skipped for the exporters whose filter accepts it. */
__attribute__((cold, noinline))
static void note_configured_skip(const struct sim_judges *b, wg_partition_id p,
                                 struct judge_ledger *ledger, wg_position position) {
    const struct judge_canon_record *record = judge_canon_record(judge_canon(b, p), position);
    if (record != NULL && judge_skips(b, position) &&
        judge_ledger_accepts(ledger, record->record_type, record->value_type)) {
        judge_bits_set(&ledger->tally.skipped, (uint64_t)position);
    }
}

/* For a record that the exporter does not take. Its type is forgotten by the end of the run. */
static void note_not_taken(const struct judge_canon *canon, struct judge_ledger *ledger,
                           wg_position position) {
    if (position >= canon->first_position && position <= canon->last_position) {
        judge_bits_set(&ledger->tally.filtered, (uint64_t)position);
    }
}

static bool is_stored(const struct judge_ledger *ledger, wg_position position) {
    return judge_bits_get(&ledger->durable, (uint64_t)position) ||
           judge_bits_get(&ledger->passed_over, (uint64_t)position);
}

static bool is_written_off(const struct judge_ledger *ledger, wg_position position) {
    return position <= ledger->written_off_to &&
           judge_bits_get(&ledger->tally.written_off, (uint64_t)position);
}

void judge_ledger_advance(struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    const struct judge_canon *canon = judge_canon(b, p);
    while (ledger->prefix < canon->last_position) {
        wg_position next = ledger->prefix + 1;
        bool accepted = takes(b, p, ledger, next);
        if (accepted && !is_stored(ledger, next)) {
            if (!is_written_off(ledger, next)) {
                return;
            }
            judge_bits_set(&ledger->tally.forgone, (uint64_t)next);
        }
        if (!accepted) {
            note_not_taken(canon, ledger, next);
        }
        if (!accepted && b->setup->skip_record_count > 0) {
            note_configured_skip(b, p, ledger, next);
        }
        ledger->prefix = next;
        ledger->stats.accepted += accepted ? 1 : 0;
    }
}

void judge_ledger_bypass(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position up_to) {
    struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    struct judge_tally *tally = &ledger->tally;
    wg_position at = ledger->prefix > tally->bypassed_to ? ledger->prefix : tally->bypassed_to;
    while (at++ < up_to) {
        if (!takes(b, p, ledger, at)) {
            note_not_taken(judge_canon(b, p), ledger, at);
        } else if (!is_stored(ledger, at)) {
            judge_bits_set(&tally->bypassed, (uint64_t)at);
        }
        tally->bypassed_to = at;
    }
}

static void make_up(struct judge_ledger *ledger, wg_position position) {
    if (judge_bits_get(&ledger->tally.bypassed, (uint64_t)position)) {
        judge_bits_set(&ledger->tally.made_up, (uint64_t)position);
    }
}

void judge_ledger_excuse(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position up_to) {
    struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    judge_ledger_bypass(b, p, exporter, up_to);
    /* The prefix stops at the first gap in the sink, but what was delivered after it counts too. */
    for (wg_position at = ledger->prefix + 1; at <= up_to && at <= ledger->reached; at++) {
        ledger->stats.accepted +=
            judge_bits_get(&ledger->delivered, (uint64_t)at) && takes(b, p, ledger, at);
    }
    if (up_to > ledger->prefix) {
        ledger->prefix = up_to;
    }
    ledger->excused = up_to > 0 ? up_to : 0;
    *(wg_position *)judge_deque_push(&ledger->excuses) = ledger->excused;
    ledger->reached = 0; /* where it has begun anew is seen with the next record */
    judge_ledger_advance(b, p, exporter);
}

/* Enabled anew it may begin far before what it is owed, and gets that first, in order. */
void judge_ledger_count(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                        struct sim_export_stats *stats) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    wg_position last = judge_canon(b, p)->last_position;
    stats->waiting += ledger->reached < ledger->excused
                          ? (uint64_t)(ledger->excused - ledger->reached)
                          : 0;
    for (wg_position i = ledger->prefix + 1; i <= last; i++) {
        if (takes(b, p, ledger, i)) {
            stats->accepted++;
            stats->missing += !judge_bits_get(&ledger->delivered, (uint64_t)i);
            stats->waiting += i > ledger->reached;
        }
    }
}

bool sim_judges_had_all(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                        wg_position up_to) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    wg_position last = judge_canon(b, p)->last_position;
    last = up_to < last ? up_to : last;
    if (!judge_enabled_owes(b, p, exporter) ||
        judge_ledger_is_vouched(ledger, ledger->prefix + 1)) {
        return true;
    }
    for (wg_position i = ledger->prefix + 1; i <= last; i++) {
        const uint64_t *word = judge_bits_word(&ledger->delivered, (uint64_t)i);
        if (word != NULL && *word == UINT64_MAX) {
            i |= 63;
        } else if (!judge_bits_get(&ledger->delivered, (uint64_t)i) && takes(b, p, ledger, i)) {
            return false;
        }
    }
    return true;
}

void judge_ledger_forget(struct judge_ledger *ledger, wg_position below) {
    if (below <= 0) {
        return;
    }
    judge_bits_forget(&ledger->delivered, (uint64_t)below);
    judge_bits_forget(&ledger->durable, (uint64_t)below);
    judge_bits_forget(&ledger->passed_over, (uint64_t)below);
    wg_position missing = ledger->prefix + 1; /* whose fault it is will be asked */
    judge_bits_forget(&ledger->vouched, (uint64_t)(missing < below ? missing : below));
    for (uint32_t i = 0; i < ledger->brokers; i++) {
        judge_bits_forget(&ledger->slots[i].offered, (uint64_t)below);
    }
    if (below > ledger->first_digest) {
        wg_position drop = below - ledger->first_digest;
        sim_paged_pop_front(&ledger->digests, (uint32_t)drop);
        ledger->first_digest = below;
    }
}

/* --- instances ------------------------------------------------------------------------------- */

static bool knows_stream(const struct sim_judges *b, wg_partition_id p, uint64_t exporter) {
    return p - 1 < b->partition_count && exporter < b->exporter_count;
}

static void __attribute__((cold, noinline)) begin_slot(struct judge_slot *slot, uint64_t instance,
                                                       uint64_t incarnation) {
    struct judge_bits offered = slot->offered;
    *slot = (struct judge_slot){.instance = instance,
                                .incarnation = incarnation,
                                .offered = offered,
                                .start = WG_POSITION_NONE,
                                .max_ack = WG_POSITION_NONE,
                                .stored = WG_POSITION_NONE,
                                .repeats.cause = SIM_DUP_UNEXPLAINED,
                                .earlier_progress = judge_slot_progress(slot)};
}

static inline struct judge_slot *slot_of(struct sim_judges *b, wg_node_id node,
                                         struct judge_ledger *ledger, uint64_t instance) {
    struct judge_slot *slot = &ledger->slots[node];
    uint64_t incarnation = b->brokers[node].incarnation;
    if (slot->instance != instance || slot->incarnation != incarnation) {
        begin_slot(slot, instance, incarnation);
    }
    return slot;
}

/* Beyond any committed log: judge export-committed complains at the call. */
static bool is_nonsense(const struct sim_judges *b, wg_partition_id p, wg_position position) {
    return position < 1 || position > judge_canon(b, p)->last_position + FARTHEST_POSITION;
}

static void note_offer(struct judge_slot *slot, wg_position position) {
    if (slot->first_offer == 0) {
        slot->first_offer = position;
        judge_bits_restart(&slot->offered, (uint64_t)position);
    }
    slot->last_offer = position > slot->last_offer ? position : slot->last_offer;
    judge_bits_set(&slot->offered, (uint64_t)position);
}

bool judge_ledger_was_offered(const struct judge_slot *slot, wg_position position) {
    return slot->first_offer != 0 && position >= slot->first_offer &&
           judge_bits_get(&slot->offered, (uint64_t)position);
}

static void open_slot(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                      struct judge_ledger *ledger, struct judge_slot *slot) {
    if (slot->opened) {
        return;
    }
    slot->repeats = judge_repeats_open(b, node, p, ledger);
    slot->opened = true;
    ledger->instances++;
    ledger->last_node = node;
    ledger->last_incarnation = slot->incarnation;
}

/* --- handlers -------------------------------------------------------------------------------- */

/* A record is owed only if every filter so far accepts it: another filter in a later instance may
 * rightly have skipped it. */
void judge_ledger_filter(struct sim_judges *b, const struct sim_fact *fact) {
    const struct wg_record_filter *filter = fact->ptr;
    if (!knows_stream(b, fact->partition, fact->b) || filter == NULL) {
        return;
    }
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    ledger->filter.record_types &= filter->record_types;
    for (uint32_t i = 0; i < 4; i++) {
        ledger->filter.value_types[i] &= filter->value_types[i];
    }
    judge_ledger_advance(b, fact->partition, (uint32_t)fact->b);
}

void judge_ledger_broker_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (uint32_t i = 0; fact->d > 0 && i < b->partition_count * b->exporter_count; i++) {
        b->ledgers[i].may_refilter = true;
    }
}

void judge_ledger_contract(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    if (fact->c == SIM_CONTRACT_INTENTS) {
        if (ledger->rejected_intents == NULL) {
            ledger->rejected_intents = sim_must_zeros((UINT8_MAX + 1) * sizeof(uint64_t));
        }
        ledger->filters_more = true;
        ledger->rejected_intents[fact->d] |= *(const uint64_t *)fact->ptr;
        judge_ledger_advance(b, fact->partition, (uint32_t)fact->b);
    } else if (fact->c == SIM_CONTRACT_REPLAY_GRANTED) {
        struct judge_slot *slot = slot_of(b, fact->node, ledger, fact->a);
        if (!slot->has_requested || (wg_position)fact->d < slot->requested) {
            slot->requested = (wg_position)fact->d;
        }
        slot->has_requested = true;
    }
}

/* A replay that was granted begins if the open succeeds. */
__attribute__((noinline))
static void end_open(struct judge_slot *slot, bool has_succeeded) {
    wg_position had = judge_slot_had(slot);
    had = slot->last_ok >= slot->replay_to && slot->stored > had ? slot->stored : had;
    if (slot->has_requested && has_succeeded && slot->requested < had) {
        slot->replay_to = had > slot->replay_to ? had : slot->replay_to;
        slot->replay_from = slot->last_ok = slot->requested;
    }
    slot->has_requested = false;
    slot->ended = slot->ended && !has_succeeded; /* it may have been reopened */
}

/* Who holds up whom: an instance answers each call but destroy. */
static void note_call(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    ledger->last_call = fact->at;
    ledger->called_at = fact->c == WG_PLUGIN_DESTROY ? 0 : fact->at;
    ledger->awaited_at = fact->c == WG_PLUGIN_TIMER ? ledger->awaited_at : 0;
    struct judge_slot *slot = &ledger->slots[fact->node];
    slot->call_began = ledger->called_at;
    slot->ended = slot->ended || (slot->instance == fact->a && (fact->c == WG_PLUGIN_CLOSE ||
                                                                fact->c == WG_PLUGIN_DESTROY));
}

static void note_answer(struct sim_judges *b, const struct sim_fact *fact) {
    uint64_t result = fact->c & 0xff;
    uint64_t kind = fact->c >> 8;
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    bool is_reopened = ledger->slots[fact->node].ended; /* then its export is still failing */
    wg_time began = ledger->slots[fact->node].call_began; /* other brokers call meanwhile */
    began = began != 0 ? began : ledger->called_at;
    if (began != 0) {
        judge_call_lasts(b, fact->node, began, fact->at);
    }
    if (kind == WG_PLUGIN_OPEN && judge_has_quirk(b, WG_QUIRK_OPEN_TRIED_AGAIN)) {
        sim_judges_hit(b, fact->node, fact->partition, SIM_CAUSE_DIRECTOR, fact->at);
    }
    ledger->called_at = ledger->slots[fact->node].call_began = 0;
    if (kind == WG_PLUGIN_EXPORT) {
        ledger->awaited_at = result == WG_PLUGIN_PENDING ? fact->at : 0;
    }
    if (result == WG_PLUGIN_FAILED && kind != WG_PLUGIN_CLOSE) {
        ledger->refused_at = fact->at;
        if (kind == WG_PLUGIN_EXPORT) {
            bool again = ledger->rejected == (wg_position)fact->d;
            ledger->rejections = again ? ledger->rejections + 1 : 1;
            ledger->rejected = (wg_position)fact->d;
        }
    } else if (result != WG_PLUGIN_PENDING &&
               (kind == WG_PLUGIN_EXPORT || (kind == WG_PLUGIN_OPEN && !is_reopened))) {
        ledger->refused_at = 0;
    }
}

static bool is_long_ago(const struct sim_judges *b, wg_time since) {
    return since != 0 && since + LONGEST_CALL <= b->now;
}

int32_t judge_ledger_refuser(const struct sim_judges *b, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        const struct judge_ledger *ledger = judge_ledger(b, p, e);
        bool refuses = ledger->refused_at != 0 && ledger->refused_at + LONGEST_PAUSE >= b->now;
        if (refuses || is_long_ago(b, ledger->called_at) || is_long_ago(b, ledger->awaited_at)) {
            return (int32_t)e;
        }
    }
    return -1;
}

/* --- what a position should be ---------------------------------------------------------------- */

/* The last committed record behind `position` before the next one that the exporter is to get. */
static wg_position clear_up_to(const struct sim_judges *b, wg_partition_id p,
                               const struct judge_ledger *ledger, struct judge_slot *slot,
                               wg_position position) {
    wg_position last = judge_canon(b, p)->last_position;
    wg_position at = slot->looked_from == position ? slot->looked_for : position;
    while (at < last && !takes(b, p, ledger, at + 1)) {
        at++;
    }
    slot->looked_from = position;
    slot->looked_for = at;
    return at;
}

static struct judge_slot *running_slot(const struct sim_judges *b, wg_node_id node,
                                       wg_partition_id p, uint32_t exporter) {
    struct judge_slot *slot = &judge_ledger(b, p, exporter)->slots[node];
    return slot->opened && !slot->ended && slot->has_start &&
                   slot->incarnation == b->brokers[node].incarnation &&
                   judge_enabled_runs(b, node, p, exporter)
               ? slot
               : NULL;
}

/* How far the director can have read for all it knows of that instance: up to the next record that
 * is for it. */
static wg_position read_past(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                             struct judge_slot *slot) {
    wg_position had = judge_slot_had(slot);
    return clear_up_to(b, p, judge_ledger(b, p, exporter), slot, had > 0 ? had : 0);
}

wg_position judge_ledger_earned(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                uint32_t exporter) {
    struct judge_slot *own = running_slot(b, node, p, exporter);
    if (own == NULL) {
        return WG_POSITION_NONE;
    }
    wg_position told = own->max_ack > own->start ? own->max_ack : own->start;
    bool begins = told < 0 && (judge_canon(b, p)->first_position > 1 ||
                               judge_enabled_changed(b, p, exporter));
    if (begins || told < own->last_offer) {
        return told; /* nobody knows with which record it begins, or it holds one */
    }
    wg_position earned =
        clear_up_to(b, p, judge_ledger(b, p, exporter), own, told > 0 ? told : 0);
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct judge_slot *slot = running_slot(b, node, p, e);
        bool holds_up = slot != NULL && (e != exporter || slot->last_ok < slot->replay_to);
        wg_position read = holds_up ? read_past(b, p, e, slot) : earned;
        earned = read < earned ? read : earned;
    }
    return earned > told && earned > own->passed ? earned : told;
}

/* --- who holds the log ------------------------------------------------------------------------ */

static wg_position furthest(const struct judge_ledger *ledger) {
    return ledger->max_ack > ledger->stored_highest ? ledger->max_ack : ledger->stored_highest;
}

/* The first record behind `position` that the exporter is to get; 0 = it has not had that one. */
static wg_position first_had(const struct sim_judges *b, wg_partition_id p,
                             const struct judge_ledger *ledger, wg_position position) {
    wg_position at = position < 0 ? 1 : position + 1;
    while (at <= ledger->reached && !takes(b, p, ledger, at)) {
        at++;
    }
    return at <= ledger->reached && judge_bits_get(&ledger->delivered, (uint64_t)at) ? at : 0;
}

static bool has_stood(const struct sim_judges *b, const struct judge_ledger *ledger) {
    return ledger->moved_at + LONGEST_CALL <= b->now;
}

/* Where no leader gets its services installed, no exporter runs: then only the time until it was
 * last handed a record speaks against it. */
static bool had_time(const struct sim_judges *b, wg_partition_id p,
                     const struct judge_ledger *ledger) {
    return judge_leader(b, p) != WG_NODE_NONE ||
           (ledger->instances > 0 &&
            ledger->moved_at + LONGEST_CALL <= ledger->slots[ledger->last_node].called);
}

/* An exporter that does not take the record after all that it has acknowledged. */
static bool is_refused(const struct sim_judges *b, wg_partition_id p,
                       struct sim_log_holder *ret_holder) {
    int32_t refuser = judge_ledger_refuser(b, p);
    if (refuser < 0) {
        return false;
    }
    const struct judge_ledger *ledger = judge_ledger(b, p, (uint32_t)refuser);
    *ret_holder = (struct sim_log_holder){.exporter = refuser,
                                          .blame = SIM_BLAME_PLUGIN,
                                          .acknowledged = furthest(ledger),
                                          .had = ledger->reached,
                                          .refuses = true};
    return has_stood(b, ledger) && first_had(b, p, ledger, ret_holder->acknowledged) == 0;
}

bool sim_judges_log_holder(const struct sim_judges *b, wg_partition_id p,
                           struct sim_log_holder *ret_holder) {
    if (is_refused(b, p, ret_holder)) {
        return true;
    }
    ret_holder->refuses = false;
    const struct judge_ledger *lowest = NULL;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        const struct judge_ledger *ledger = judge_ledger(b, p, e);
        if (judge_enabled_owes(b, p, e) &&
            (lowest == NULL || furthest(ledger) < furthest(lowest))) {
            lowest = ledger;
            ret_holder->exporter = (int32_t)e;
        }
    }
    if (lowest == NULL || !has_stood(b, lowest) || !had_time(b, p, lowest)) {
        return false;
    }
    ret_holder->acknowledged = furthest(lowest);
    ret_holder->had = lowest->reached;
    wg_position waits = first_had(b, p, lowest, ret_holder->acknowledged);
    bool stored = is_stored(lowest, waits);
    ret_holder->blame = !stored && waits <= lowest->put_highest ? SIM_BLAME_SINK : SIM_BLAME_PLUGIN;
    return waits != 0;
}

void judge_ledger_call(struct sim_judges *b, const struct sim_fact *fact) {
    note_call(b, fact);
    bool runs = fact->c == WG_PLUGIN_OPEN || fact->c == WG_PLUGIN_EXPORT;
    if (!runs) {
        return;
    }
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    struct judge_slot *slot = slot_of(b, fact->node, ledger, fact->a);
    open_slot(b, fact->node, fact->partition, ledger, slot);
    slot->called = b->now;
    if (fact->c == WG_PLUGIN_EXPORT && !is_nonsense(b, fact->partition, (wg_position)fact->d)) {
        note_offer(slot, (wg_position)fact->d);
    }
}

/* The lag is largest just before the leader's position changes. */
static void note_lag(const struct sim_judges *b, const struct wg_claim *claim,
                     struct judge_ledger *ledger) {
    const struct judge_slot *slot = &ledger->slots[ledger->last_node];
    wg_position behind =
        judge_canon(b, claim->partition)->last_position - (slot->stored > 0 ? slot->stored : 0);
    if (behind > ledger->most_behind && slot->has_start &&
        sim_judges_owes(b, claim->partition, (uint32_t)claim->a)) {
        ledger->most_behind = behind;
    }
}

wg_position sim_judges_take_most_behind(struct sim_judges *judges, wg_partition_id partition,
                                        uint32_t exporter) {
    struct judge_ledger *ledger = judge_ledger(judges, partition, exporter);
    wg_position most = ledger->most_behind;
    ledger->most_behind = 0;
    return most;
}

void judge_ledger_start(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a >= b->setup->exporter_count) {
        return;
    }
    struct judge_ledger *ledger = judge_ledger(b, claim->partition, (uint32_t)claim->a);
    note_lag(b, claim, ledger);
    struct judge_slot *slot = slot_of(b, node, ledger, claim->c);
    slot->has_start = true;
    slot->start = (wg_position)claim->b;
    slot->stored = slot->start;
}

void judge_ledger_stored(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a < b->setup->exporter_count) {
        struct judge_ledger *ledger = judge_ledger(b, claim->partition, (uint32_t)claim->a);
        wg_position position = (wg_position)claim->b;
        if (node == ledger->last_node) {
            note_lag(b, claim, ledger);
        }
        ledger->slots[node].stored = position;
        ledger->moved_at = position > ledger->stored_highest ? b->now : ledger->moved_at;
    }
}

static void count_repeat(struct judge_ledger *ledger, bool duplicate) {
    if (!duplicate) {
        ledger->in_burst = false;
        return;
    }
    ledger->stats.duplicates++;
    if (!ledger->in_burst) {
        ledger->in_burst = true;
        ledger->burst = 0;
        ledger->stats.bursts++;
    }
    ledger->burst++;
    if (ledger->burst > ledger->stats.longest_burst) {
        ledger->stats.longest_burst = ledger->burst;
    }
}

/* For an opaque exporter. */
static void assume_stored(struct sim_judges *b, const struct sim_fact *fact,
                          struct judge_ledger *ledger, wg_position position) {
    judge_bits_set(&ledger->durable, (uint64_t)position);
    make_up(ledger, position);
    ledger->sink_highest = position > ledger->sink_highest ? position : ledger->sink_highest;
    judge_ledger_advance(b, fact->partition, (uint32_t)fact->b);
}

static void deliver(struct sim_judges *b, const struct sim_fact *fact,
                    struct judge_ledger *ledger) {
    wg_position position = (wg_position)fact->d;
    if (is_nonsense(b, fact->partition, position)) {
        return;
    }
    struct judge_slot *slot = slot_of(b, fact->node, ledger, fact->a);
    struct judge_delivery delivery = {.node = fact->node,
                                      .partition = fact->partition,
                                      .exporter = (uint32_t)fact->b,
                                      .position = position,
                                      .slot = slot};
    delivery.duplicate = judge_bits_set(&ledger->delivered, (uint64_t)position);
    judge_tell_delivery(b, &delivery);
    count_repeat(ledger, delivery.duplicate);
    slot->last_ok = position;
    ledger->reached = position > ledger->reached ? position : ledger->reached;
    if (position > ledger->repeats.delivered) {
        ledger->repeats.delivered = position;
    }
    ledger->stats.delivered++;
    if (judge_ledger_is_opaque(b, fact->partition, (uint32_t)fact->b)) {
        assume_stored(b, fact, ledger, position);
    }
}

/* A record that some instance has accepted stays owed: the filter may know that it is stored. */
__attribute__((noinline))
static void note_filtered(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    wg_position position = (wg_position)fact->d;
    if (is_nonsense(b, fact->partition, position)) {
        return;
    }
    struct judge_delivery filtered = {.node = fact->node,
                                      .partition = fact->partition,
                                      .exporter = (uint32_t)fact->b,
                                      .position = position,
                                      .duplicate = judge_bits_get(&ledger->delivered, fact->d) &&
                                                   !ledger->may_refilter,
                                      .slot = slot_of(b, fact->node, ledger, fact->a)};
    judge_tell_filtered(b, &filtered);
    filtered.slot->last_ok = position;
    make_up(ledger, position);
    if (!filtered.duplicate) {
        ledger->filters_more = true;
        judge_bits_set(&ledger->filtered, fact->d);
        judge_bits_set(&ledger->passed_over, fact->d);
        judge_ledger_advance(b, fact->partition, (uint32_t)fact->b);
    } else if (b->setup->exporter_told != NULL && b->setup->exporter_told[fact->b] &&
               !judge_bits_get(&ledger->passed_over, fact->d)) {
        judge_bits_set(&ledger->owed, fact->d);
    }
}

void judge_ledger_return(struct sim_judges *b, const struct sim_fact *fact) {
    note_answer(b, fact);
    if (fact->c >> 8 == WG_PLUGIN_OPEN) {
        struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
        end_open(&ledger->slots[fact->node], (fact->c & 0xff) == WG_PLUGIN_OK);
    }
    if (fact->c >> 8 != WG_PLUGIN_EXPORT) {
        return;
    }
    if ((fact->c & 0xff) == WG_PLUGIN_FILTERED) {
        note_filtered(b, fact);
    } else if ((fact->c & 0xff) == WG_PLUGIN_OK) {
        deliver(b, fact, judge_ledger(b, fact->partition, (uint32_t)fact->b));
    } /* an attempt that failed is no delivery; what is PENDING is answered by another return */
}

static bool vouches(const struct judge_slot *slot, wg_position position) {
    return judge_ledger_was_offered(slot, position) ||
           (position > slot->last_offer && position > slot->start);
}

/* The first record that an acknowledgement of `acked` vouches for wrongly, 0 = none; notes them all. Looks at
 * each record once per instance. `opaque`: what the exporter was handed it may have stored. */
__attribute__((noinline))
static wg_position find_unsound(const struct sim_judges *b, wg_partition_id p,
                                struct judge_ledger *ledger, struct judge_slot *slot,
                                wg_position acked, bool opaque) {
    wg_position last = judge_canon(b, p)->last_position;
    wg_position to = acked < last ? acked : last;
    wg_position at = ledger->prefix > slot->looked_to ? ledger->prefix : slot->looked_to;
    wg_position first = 0;
    while (at < to) {
        at++;
        if (vouches(slot, at) && takes(b, p, ledger, at) && !is_stored(ledger, at) &&
            !is_written_off(ledger, at)) {
            judge_bits_set(&ledger->vouched, (uint64_t)at);
            judge_bits_set(&ledger->tally.acknowledged, (uint64_t)at);
            bool may_be = opaque && judge_ledger_was_offered(slot, at);
            first = first == 0 && !may_be ? at : first;
        }
    }
    slot->looked_to = at;
    if (acked > last && vouches(slot, acked) &&
        !judge_bits_get(&ledger->durable, (uint64_t)acked)) {
        ledger->ahead_from = ledger->ahead_to == 0 ? last + 1 : ledger->ahead_from;
        ledger->ahead_to = acked > ledger->ahead_to ? acked : ledger->ahead_to;
        first = first == 0 ? acked : first;
    }
    return first;
}

bool judge_ledger_is_vouched(const struct judge_ledger *ledger, wg_position position) {
    return judge_bits_get(&ledger->vouched, (uint64_t)position) ||
           (ledger->ahead_to != 0 && position >= ledger->ahead_from && position <= ledger->ahead_to);
}

/* Records that the engine has passed over, as those before the start of the instance, are not its
 * own. Nor are those from while it was disabled, if they arrive after it has acknowledged later
 * ones: it cannot tell them from duplicates. */
__attribute__((noinline))
static void note_owed(struct judge_ledger *ledger, struct judge_slot *slot, wg_position acked) {
    wg_position to = acked < slot->last_offer ? acked : slot->last_offer;
    wg_position at = slot->owed_to > slot->first_offer ? slot->owed_to : slot->first_offer;
    for (; at > 0 && at <= to; at++) {
        if (judge_ledger_was_offered(slot, at) && (at > ledger->excused || at > ledger->max_ack) &&
            !judge_bits_get(&ledger->passed_over, (uint64_t)at)) {
            judge_bits_set(&ledger->owed, (uint64_t)at);
        }
    }
    slot->owed_to = at;
}

/* What was skipped behind an acknowledgement in a soft pause moves no position, then or later: the
 * next record does. */
void judge_ledger_resumed(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b != WG_ADMIN_RESUME_EXPORTING || !judge_knows(b, fact->node, fact->partition)) {
        return;
    }
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct judge_slot *slot = running_slot(b, fact->node, fact->partition, e);
        if (slot != NULL) {
            slot->passed = judge_canon(b, fact->partition)->last_position;
        }
    }
}

void judge_ledger_ack(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    struct judge_slot *slot = slot_of(b, fact->node, ledger, fact->a);
    wg_position position = (wg_position)fact->c;
    if (position > slot->max_ack) {
        slot->max_ack = position;
        slot->passed = judge_canon(b, fact->partition)->last_position;
    }
    ledger->moved_at = position > ledger->max_ack ? b->now : ledger->moved_at;
    if (b->setup->exporter_told != NULL && b->setup->exporter_told[fact->b]) {
        note_owed(ledger, slot, position);
    }
    ledger->max_ack = position > ledger->max_ack ? position : ledger->max_ack;
    bool opaque = judge_ledger_is_opaque(b, fact->partition, (uint32_t)fact->b);
    ledger->unsound = position <= ledger->prefix
                          ? 0 : find_unsound(b, fact->partition, ledger, slot, position, opaque);
    /* It may keep a record whose export call failed and store it later, in a timer. Once it has
     * acknowledged the record, the director does not try that call again. */
    if (opaque && slot->last_offer > slot->last_ok && slot->last_offer <= position) {
        assume_stored(b, fact, ledger, slot->last_offer);
    }
}

void judge_ledger_skip(struct sim_judges *b, const struct sim_fact *fact) {
    wg_position position = (wg_position)fact->c;
    if (knows_stream(b, fact->partition, fact->b) && !is_nonsense(b, fact->partition, position)) {
        struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
        judge_bits_set(&ledger->passed_over, (uint64_t)position);
        judge_bits_set(&ledger->tally.skipped, (uint64_t)position);
        judge_ledger_advance(b, fact->partition, (uint32_t)fact->b);
    }
}

/* --- sinks that nobody can see ---------------------------------------------------------------- */

bool judge_ledger_is_opaque(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    return b->setup->exporter_opaque != NULL && b->setup->exporter_opaque[exporter] &&
           !judge_ledger(b, p, exporter)->uses_sink;
}

/* What it had acknowledged when its sink was still empty is judged now. */
static void look_back(struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    ledger->tally.late_sink = ledger->delivered.floor_word > 0 && ledger->stats.delivered > 1;
    judge_bits_restart(&ledger->durable, ledger->delivered.floor_word * 64);
    ledger->prefix = ledger->excused;
    ledger->stats.accepted = 0;
    ledger->sink_highest = WG_POSITION_NONE;
    judge_ledger_advance(b, p, exporter);
    for (wg_node_id node = 0; node < ledger->brokers; node++) {
        struct judge_slot *slot = &ledger->slots[node];
        slot->looked_to = 0;
        wg_position missing =
            slot->max_ack <= ledger->prefix
                ? 0 : find_unsound(b, p, ledger, slot, slot->max_ack, false);
        if (missing != 0) {
            judge_tell_unsound(b, node, p, exporter, slot->max_ack, missing);
        }
    }
}

__attribute__((cold, noinline))
static void note_use(struct sim_judges *b, uint32_t exporter) {
    for (wg_partition_id each = 1; each <= b->setup->partition_count; each++) {
        judge_ledger(b, each, exporter)->uses_sink = true;
    }
    for (wg_partition_id each = 1; each <= b->setup->partition_count; each++) {
        look_back(b, each, exporter);
    }
}

void judge_ledger_put(struct sim_judges *b, const struct sim_fact *fact) {
    wg_position position = (wg_position)fact->b;
    if (knows_stream(b, fact->partition, fact->a) && !is_nonsense(b, fact->partition, position)) {
        struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->a);
        if (judge_ledger_is_opaque(b, fact->partition, (uint32_t)fact->a)) {
            note_use(b, (uint32_t)fact->a);
        }
        ledger->put_highest = position > ledger->put_highest ? position : ledger->put_highest;
    }
}

/* Given to the sink before the restore, and stored after it. */
static bool is_of_another_log(const struct judge_ledger *ledger, wg_position position) {
    return ledger->went_back && position > ledger->restored && position > ledger->put_highest;
}

void judge_ledger_durable(struct sim_judges *b, const struct sim_fact *fact) {
    wg_position position = (wg_position)fact->b;
    if (!knows_stream(b, fact->partition, fact->a) || is_nonsense(b, fact->partition, position)) {
        return;
    }
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->a);
    if (is_of_another_log(ledger, position)) {
        return;
    }
    judge_tally_store(&ledger->tally, position);
    judge_bits_set(&ledger->durable, (uint64_t)position);
    ledger->sink_highest = position > ledger->sink_highest ? position : ledger->sink_highest;
    if (position == ledger->prefix + 1) {
        judge_ledger_advance(b, fact->partition, (uint32_t)fact->a);
    }
}
