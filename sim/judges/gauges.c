/* Readings of the export ledger, the committed log and the mirrors of disks. */
#include "sim/judges/gauges.h"

#include "sim/judges/committed_record.h"
#include "sim/judges/models/models.h"
#include "sim/judges/stored.h"

#include <string.h>

static wg_position from_zero(wg_position position) {
    return position > 0 ? position : 0;
}

struct sim_export_gauge sim_gauge_export(const struct sim_judges *b, wg_partition_id p,
                                         uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    return (struct sim_export_gauge){.position = from_zero(ledger->slots[ledger->last_node].stored),
                                     .complete = ledger->prefix,
                                     .delivered = ledger->reached,
                                     .sink_highest = from_zero(ledger->sink_highest),
                                     .node = ledger->last_node,
                                     .instances = ledger->instances};
}

const struct sim_export_stats *sim_gauge_counts(const struct sim_judges *b, wg_partition_id p,
                                                uint32_t exporter) {
    return &judge_ledger(b, p, exporter)->stats;
}

wg_position sim_gauge_start(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                            uint32_t exporter) {
    return from_zero(judge_ledger(b, p, exporter)->slots[node].start);
}

bool sim_gauge_is_unseen(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    return judge_ledger_is_opaque(b, p, exporter);
}

bool sim_gauge_is_stored(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position position) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    return position <= ledger->sink_highest && judge_bits_get(&ledger->durable, (uint64_t)position);
}

bool sim_gauge_may_have_stored(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                               wg_position after, wg_position last) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    bool is_hidden = b->setup->restores || sim_gauge_is_unseen(b, p, exporter);
    for (wg_position at = last; at > after; at--) {
        if (is_hidden || judge_tally_holds(ledger, at)) {
            return true;
        }
    }
    return false;
}

bool sim_gauge_waits(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    return ledger->called_at != 0 || ledger->awaited_at != 0;
}

/* --- what sinks lack -------------------------------------------------------------------------- */

static uint64_t word_of(const struct judge_bits *bits, uint64_t word) {
    if (word < bits->floor_word) {
        return UINT64_MAX;
    }
    word -= bits->floor_word;
    return word < bits->words.count ? *(const uint64_t *)sim_paged_at(&bits->words, word) : 0;
}

uint64_t sim_gauge_unstored(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    uint64_t end = ledger->vouched.floor_word + ledger->vouched.words.count, count = 0;
    for (uint64_t word = (uint64_t)ledger->prefix / 64; word < end; word++) {
        uint64_t stored = word_of(&ledger->durable, word) | word_of(&ledger->passed_over, word);
        count += (uint64_t)__builtin_popcountll(word_of(&ledger->vouched, word) & ~stored);
    }
    return count;
}

static bool is_for_sink(const struct sim_judges *b, wg_partition_id p,
                        const struct judge_ledger *ledger, wg_position position) {
    return judge_ledger_takes(b, p, ledger, position) &&
           !judge_bits_get(&ledger->passed_over, (uint64_t)position);
}

struct sim_loss_gauge sim_gauge_loss(const struct sim_judges *b, wg_partition_id p,
                                     uint32_t exporter) {
    const struct judge_ledger *ledger = judge_ledger(b, p, exporter);
    struct sim_loss_gauge loss = {0};
    if (!judge_enabled_owes(b, p, exporter)) {
        return loss;
    }
    wg_position passed = sim_gauge_export(b, p, exporter).position;
    wg_position last = judge_canon(b, p)->last_position;
    for (wg_position at = ledger->prefix + 1; at <= passed && at <= last; at++) {
        if (!is_for_sink(b, p, ledger, at)) {
            continue;
        }
        if (!judge_bits_get(&ledger->durable, (uint64_t)at)) {
            loss.first = loss.first == 0 ? at : loss.first;
            loss.first_end = at;
        } else if (loss.first != 0) {
            break;
        }
    }
    return loss;
}

/* --- logs ------------------------------------------------------------------------------------- */

static uint32_t bytes_between(const struct judge_mirror *mirror, wg_index from, wg_index to) {
    const struct judge_mirror_frame *first = judge_mirror_at(mirror, from);
    const struct judge_mirror_frame *last = judge_mirror_at(mirror, to);
    return first == NULL || last == NULL ? 0 : last->offset + last->len - first->offset;
}

static uint64_t bytes_from(const struct judge_mirror *mirror, wg_index from) {
    uint64_t bytes = 0;
    from = from > mirror->first ? from : mirror->first;
    for (uint32_t i = 0; i < mirror->segments.count; i++) {
        struct judge_mirror_segment *segment = judge_deque_at(&mirror->segments, i);
        if (segment->first < from) {
            bytes += from > segment->last ? 0 : bytes_between(mirror, from, segment->last);
            continue;
        }
        if (segment->measured != segment->last) {
            segment->measured = segment->last;
            segment->measured_bytes = bytes_between(mirror, segment->first, segment->last);
        }
        bytes += segment->measured_bytes;
    }
    return bytes;
}

wg_time sim_gauge_services_since(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_life(b, node, p)->services_since;
}

uint64_t sim_gauge_log_used(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return bytes_from(judge_mirror(b, node, p), 0);
}

uint64_t sim_gauge_log_behind(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                              wg_position position) {
    const struct judge_canon *canon = judge_canon(b, p);
    wg_index low = canon->first, high = canon->first + canon->entries.count;
    while (low < high) {
        wg_index middle = low + (high - low) / 2;
        if (judge_canon_at(canon, middle)->highest > position) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return bytes_from(judge_mirror(b, node, p), low);
}

struct sim_log_extent sim_gauge_log_extent(const struct sim_judges *b, wg_node_id node,
                                           wg_partition_id p) {
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    if (mirror->frames.count == 0) {
        return (struct sim_log_extent){};
    }
    return (struct sim_log_extent){mirror->first, judge_mirror_second_segment(mirror),
                                   judge_mirror_last(mirror)};
}

wg_partition_id sim_gauge_segment_partition(const char *path) {
    struct judge_path read = judge_path_read(path, (uint32_t)strlen(path));
    return read.kind == JUDGE_PATH_SEGMENT ? read.partition : 0;
}

bool sim_gauge_backup_holds(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return b->kept[judge_replica_number(b, node, p)].count > 0;
}

bool sim_gauge_has_overtaken_backup(const struct sim_judges *b) {
    for (uint32_t i = 0; i < b->backups.count; i++) {
        const struct judge_backup *old = judge_deque_at(&b->backups, i);
        for (uint32_t k = 0; old->state == WG_BACKUP_IN_PROGRESS && k < b->backups.count; k++) {
            const struct judge_backup *other = judge_deque_at(&b->backups, k);
            if (other->partition == old->partition && other->id > old->id) {
                return true;
            }
        }
    }
    return false;
}

wg_position sim_gauge_backed_up(const struct sim_judges *b, wg_partition_id p) {
    return b->finished_logs[p - 1].backed_up;
}

bool sim_committed_record(const struct sim_judges *b, wg_partition_id p, wg_position position,
                          struct wg_record *ret_record) {
    const struct judge_canon_record *kept = judge_canon_record(&b->canons[p - 1], position);
    if (kept != NULL) {
        *ret_record = (struct wg_record){.position = position,
                                         .key = kept->key,
                                         .record_type = kept->record_type,
                                         .value_type = kept->value_type,
                                         .intent = kept->intent};
    }
    return kept != NULL;
}

uint32_t sim_stored_copies(const struct sim_judges *b, uint32_t exporter, wg_partition_id p,
                           wg_position position, bool in_service) {
    const struct sim_paged_deque *held = &judge_ledger(b, p, exporter)->holdings.records;
    if (!in_service) {
        return sim_gauge_is_stored(b, p, exporter, position) &&
               !sim_judges_is_lost(b, exporter, p, position);
    }
    const struct judge_holding *holding =
        position < 1 || (uint64_t)position > held->count
            ? NULL
            : sim_paged_at_sized(held, (uint64_t)position - 1, sizeof *holding);
    return holding == NULL ? 0 : holding->copies;
}
