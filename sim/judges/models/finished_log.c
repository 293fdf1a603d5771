/* Takes a sample each second of how far a partition's log is done with (see finished_log.h). */
#include "sim/base/memory.h"
#include "sim/judges/detail.h"
#include "sim/judges/models/models.h"

#include <stdlib.h>

#define SLACK (15 * WG_SECOND)
#define LONGEST_SILENCE (5 * WG_SECOND) /* between two commits */
#define LOOK_EVERY WG_SECOND
#define MOST_SAMPLES 1024u

void judge_finished_init(struct sim_judges *b) {
    b->finished_logs = sim_must_zeros(b->setup->partition_count * sizeof *b->finished_logs);
    for (uint32_t i = 0; i < b->setup->partition_count; i++) {
        b->finished_logs[i].samples.elem = sizeof(struct judge_finished_sample);
        b->finished_logs[i].moves.elem = sizeof(struct judge_finished_sample);
    }
}

void judge_finished_free(struct sim_judges *b) {
    for (uint32_t i = 0; i < b->setup->partition_count; i++) {
        judge_deque_free(&b->finished_logs[i].samples);
        judge_deque_free(&b->finished_logs[i].moves);
    }
    free(b->finished_logs);
}

/* --- samples --------------------------------------------------------------------------------- */

/* The lowest position that the leader has from its exporters. */
static wg_position acknowledged(const struct sim_judges *b, wg_node_id leader, wg_partition_id p) {
    wg_position lowest = judge_canon(b, p)->last_position;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        if (sim_judges_is_held_for(b, p, e)) {
            return WG_POSITION_NONE;
        }
        if (!judge_enabled_runs(b, leader, p, e)) {
            continue;
        }
        const struct judge_slot *slot = &judge_ledger(b, p, e)->slots[leader];
        /* An exporter that was enabled again has no position until the director starts it. */
        bool counts = slot->has_start && slot->incarnation == b->brokers[leader].incarnation &&
                      !judge_enabled_on(b, leader, p, e)->opens_soon;
        wg_position own = counts ? slot->stored : WG_POSITION_NONE;
        if (counts && judge_exporting_moves(b, leader, p)) {
            wg_position earned = judge_ledger_earned(b, leader, p, e);
            own = earned > own ? earned : own;
        }
        lowest = own < lowest ? own : lowest;
    }
    return lowest;
}

wg_index judge_finished_entry_before(const struct sim_judges *b, wg_partition_id p,
                                     wg_position position) {
    const struct judge_canon *canon = judge_canon(b, p);
    wg_index low = canon->first, high = judge_canon_last(canon) + 1;
    while (low < high) {
        wg_index middle = low + (high - low) / 2;
        if (judge_canon_at(canon, middle)->highest < position) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > judge_canon_last(canon) || low == canon->first ? 0 : low - 1;
}

static struct judge_finished_sample take_sample(const struct sim_judges *b, wg_partition_id p) {
    wg_node_id leader = judge_leader(b, p);
    wg_position position = leader == WG_NODE_NONE ? 0 : acknowledged(b, leader, p);
    wg_position followed = b->finished_logs[p - 1].followed;
    position = position < followed ? position : followed;
    if (b->setup->continuous_backups && b->finished_logs[p - 1].backed_up < position) {
        position = b->finished_logs[p - 1].backed_up;
    }
    wg_index index = position <= 0 ? 0 : judge_finished_entry_before(b, p, position);
    return (struct judge_finished_sample){b->now, index};
}

static void keep(struct judge_deque *samples, struct judge_finished_sample sample) {
    if (samples->count == MOST_SAMPLES) {
        judge_deque_pop_front(samples, 1);
    }
    *(struct judge_finished_sample *)judge_deque_push(samples) = sample;
}

static void note_backups(struct judge_finished *log, const struct judge_entry *entry) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->value_type == WG_VT_CHECKPOINT && record->record_type == WG_EVENT &&
            record->intent == WG_CHECKPOINT_CONFIRMED_BACKUP) {
            wg_position position = judge_entry_detail(entry, record)->cut;
            log->backed_up = position > log->backed_up ? position : log->backed_up;
        }
    }
}

void judge_finished_entry(struct sim_judges *b, wg_partition_id p,
                          const struct judge_entry *entry) {
    struct judge_finished *log = &b->finished_logs[p - 1];
    wg_position source = entry->count == 0 ? WG_POSITION_NONE : entry->records[0].source;
    log->followed = source > log->followed ? source : log->followed;
    if (b->setup->continuous_backups) {
        note_backups(log, entry);
    }
    if (b->now - log->last_commit > LONGEST_SILENCE) {
        log->busy_since = b->now;
    }
    log->last_commit = b->now;
    if (b->now >= log->next_look) {
        log->next_look = b->now + LOOK_EVERY;
        keep(&log->samples, take_sample(b, p));
    }
}

/* Exporters go on although nothing is committed: on a full disk, for one. */
void judge_finished_stored(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    (void)node;
    struct judge_finished *log = &b->finished_logs[claim->partition - 1];
    log->last_move = b->now;
    if (b->now >= log->next_move) {
        log->next_move = b->now + LOOK_EVERY;
        keep(&log->moves, take_sample(b, claim->partition));
    }
}

/* --- what is due ----------------------------------------------------------------------------- */

wg_time judge_finished_bound_ago(const struct sim_judges *b) {
    return b->now - b->setup->snapshot_period - b->setup->distribution_interval - SLACK;
}

const struct judge_finished_sample *judge_finished_latest(const struct sim_judges *b,
                                                          wg_partition_id p) {
    const struct judge_deque *samples = &b->finished_logs[p - 1].samples;
    return samples->count == 0 ? NULL : judge_deque_at(samples, samples->count - 1);
}

static const struct judge_finished_sample *due_of(const struct sim_judges *b,
                                                  struct judge_deque *samples) {
    wg_time until = judge_finished_bound_ago(b);
    while (samples->count >= 2 &&
           ((const struct judge_finished_sample *)judge_deque_at(samples, 1))->at <= until) {
        judge_deque_pop_front(samples, 1);
    }
    const struct judge_finished_sample *sample =
        samples->count == 0 ? NULL : judge_deque_at(samples, 0);
    return sample != NULL && sample->at <= until ? sample : NULL;
}

const struct judge_finished_sample *judge_finished_due(const struct sim_judges *b,
                                                       wg_partition_id p) {
    return due_of(b, &b->finished_logs[p - 1].samples);
}

wg_index judge_finished_due_index(const struct sim_judges *b, wg_partition_id p) {
    struct judge_finished *log = &b->finished_logs[p - 1];
    wg_time ago = judge_finished_bound_ago(b);
    if (log->last_move <= ago && log->last_commit <= ago) {
        return take_sample(b, p).index; /* as it was then: nothing has moved since */
    }
    const struct judge_finished_sample *move = due_of(b, &log->moves);
    const struct judge_finished_sample *commit = due_of(b, &log->samples);
    const struct judge_finished_sample *later =
        move == NULL || (commit != NULL && commit->at > move->at) ? commit : move;
    return later == NULL ? 0 : later->index;
}
