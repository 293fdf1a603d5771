/* Judge record-sequence. Importers read each value type by `sequence`: they pass over a record
 * whose number they have had, and wait at a gap. Only acknowledged records are judged, for others
 * may be missing still; and gaps only while nothing has left the search engine.
 * Documents of records that a restore has discarded are left out. It runs at the end, and before
 * retention or a restore removes documents. */
#include "sim/base/sort.h"
#include "sim/judges/lookup.h"
#include "sim/judges/rule.h"
#include "sim/sinks/search_checks/judges.h"

#include <stdlib.h>

#define INVARIANT "record-sequence"

struct numbered {
    int64_t sequence;
    struct sim_origin origin;
};

/* The records of one value type: their positions, each with its place in the stream's items. */
struct series {
    uint32_t value_type;
    struct sim_paged_pairs by_position;
};

struct stream {
    uint32_t exporter;
    wg_partition_id partition;
    bool is_final; /* what cannot be checked is counted only at the end */
    struct sim_paged_deque items; /* struct numbered */
    struct judge_deque series;
    struct judge_map series_by_type;
};

static struct series *series_of(struct stream *stream, uint32_t value_type) {
    uint64_t at = stream->series.count;
    if (!judge_map_get(&stream->series_by_type, value_type, &at)) {
        judge_map_put(&stream->series_by_type, value_type, at);
        ((struct series *)judge_deque_push(&stream->series))->value_type = value_type;
    }
    return judge_deque_at(&stream->series, (uint32_t)at);
}

static void collect(const struct search_engine *engine, const struct search_index *index,
                    struct stream *streams) {
    for (uint32_t i = 0; index->has_records && i < search_index_count(index); i++) {
        struct search_version version = search_index_newest(index, i);
        if (version.sequence <= 0 || version.record.exporter >= engine->exporters) {
            continue;
        }
        struct sim_origin origin =
            sim_service_origin(engine->service, &version.record, version.period);
        if (origin.is_discarded) {
            continue;
        }
        struct stream *stream =
            &streams[version.record.exporter * engine->partitions + version.record.partition - 1];
        sim_pairs_insert(&series_of(stream, version.value_type)->by_position,
                         (struct sim_pair){(uint64_t)version.record.position, stream->items.count});
        *(struct numbered *)sim_paged_push_blank(&stream->items) =
            (struct numbered){version.sequence, origin};
    }
}

static bool may_have_gap(const struct search_engine *engine, const struct stream *stream,
                         struct sim_pair after) {
    return engine->has_lost || engine->has_expired_records ||
           (wg_position)after.key <
               sim_service_written_off_to(engine->service, stream->exporter, stream->partition);
}

/* Two records of a value type with none between them. False after a violation. */
static bool check_step(const struct search_engine *engine, const struct stream *stream,
                       struct sim_pair earlier, struct sim_pair later) {
    const struct numbered *before = sim_paged_at(&stream->items, earlier.value);
    const struct numbered *next = sim_paged_at(&stream->items, later.value);
    int64_t step = next->sequence - before->sequence;
    /* Upstream's numbers begin with the partition; others may count in any way. */
    if (earlier.key == later.key || wg_key_partition(next->sequence) != stream->partition) {
        return true;
    }
    if (before->origin.numbering != next->origin.numbering) {
        sim_service_not_checked(
            engine->service, SIM_UNCHECKED_SEQUENCE, stream->exporter,
            "sequence counters may differ after the exporter was enabled again "
            "or its filter changed",
            stream->is_final);
    } else if (next->origin.is_acknowledged && step > 1 && may_have_gap(engine, stream, earlier)) {
        sim_service_not_checked(
            engine->service, SIM_UNCHECKED_SEQUENCE, stream->exporter,
            "a gap may be caused by documents that were lost or expired", stream->is_final);
    } else if (next->origin.is_acknowledged) {
        sim_service_weigh(engine->service, RULE_RECORD_SEQUENCE);
        if (step == 1) {
            return true;
        }
        sim_service_violate(
            engine->service, INVARIANT,
            sim_reason_position(step < 1 ? "sequence-not-increasing" : "sequence-gap",
                                (wg_position)later.key),
            SIM_BLAME_PLUGIN, stream->partition, (int32_t)stream->exporter,
            "record %lld has sequence %lld, but the next record of its value type, %lld, has "
            "sequence %lld: an importer would %s",
            (long long)earlier.key, (long long)before->sequence, (long long)later.key,
            (long long)next->sequence, step < 1 ? "skip it" : "wait for the missing numbers");
        return false;
    }
    return true;
}

static bool has_lower_type(const void *one, const void *other) {
    return ((const struct series *)one)->value_type < ((const struct series *)other)->value_type;
}

static void judge(struct search_engine *engine, struct stream *stream) {
    struct series *all = judge_deque_at(&stream->series, 0);
    sim_sort(all, stream->series.count, sizeof *all, has_lower_type);
    for (uint32_t i = 0; i < stream->series.count; i++) {
        struct sim_pair_cursor cursor = {0, 0};
        struct sim_pair earlier, later;
        sim_pairs_next(&all[i].by_position, &cursor, &earlier);
        for (; sim_pairs_next(&all[i].by_position, &cursor, &later); earlier = later) {
            if (!check_step(engine, stream, earlier, later)) {
                engine->has_wrong_sequence = true;
                return;
            }
        }
    }
}

static void free_stream(struct stream *stream) {
    for (uint32_t i = 0; i < stream->series.count; i++) {
        sim_pairs_free(&((struct series *)judge_deque_at(&stream->series, i))->by_position);
    }
    judge_deque_free(&stream->series);
    judge_map_free(&stream->series_by_type);
    sim_paged_free(&stream->items);
}

static void check_all(struct search_engine *engine, bool is_final) {
    if (engine->has_wrong_sequence) {
        return;
    }
    uint32_t count = engine->exporters * engine->partitions;
    struct stream *streams = sim_must_zeros((count + 1) * sizeof *streams);
    for (uint32_t i = 0; i < count; i++) {
        streams[i] = (struct stream){.exporter = i / engine->partitions,
                                     .partition = i % engine->partitions + 1,
                                     .is_final = is_final,
                                     .items = {.elem = sizeof(struct numbered)},
                                     .series = {.elem = sizeof(struct series)}};
    }
    for (const struct search_index *index = engine->indices; index != NULL; index = index->next) {
        collect(engine, index, streams);
    }
    for (struct stream *stream = streams; stream < streams + count; stream++) {
        if (sim_service_exceeds_budget(engine->service)) {
            sim_service_not_checked(
                engine->service, SIM_UNCHECKED_SEQUENCE, stream->exporter, SIM_BUDGET_EXCEEDED,
                is_final ? stream->items.count : 0);
        } else if (stream->items.count > 0) {
            judge(engine, stream);
        }
        free_stream(stream);
    }
    free(streams);
}

void search_check_sequences_so_far(struct search_engine *engine) { check_all(engine, false); }

void search_judge_sequences(struct search_engine *engine) { check_all(engine, true); }
