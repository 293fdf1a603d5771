/* Judge record-sequence. Importers read each value type by `sequence`: they pass over a record
 * whose number they have had, and wait at a gap. Only acknowledged records are judged, for others
 * may be missing still; and gaps only while nothing has left the search engine.
 * Documents of records that a restore has discarded are left out. */
#include "sim/base/sort.h"
#include "sim/services/search/judges.h"

#include <stdlib.h>

#define INVARIANT "record-sequence"

struct numbered {
    wg_position position;
    int64_t sequence;
    uint32_t value_type;
    struct sim_origin origin;
};

struct stream {
    struct numbered *items;
    size_t count, capacity;
};

static bool comes_before(const void *one, const void *other) {
    const struct numbered *a = one, *b = other;
    return a->value_type != b->value_type ? a->value_type < b->value_type
                                          : a->position < b->position;
}

static void collect(const struct search_engine *engine, const struct search_index *index,
                    struct stream *streams) {
    for (size_t i = 0; index->has_records && i < index->count; i++) {
        const struct search_version *version = index->documents[i].newest;
        if (version == NULL || version->sequence <= 0 ||
            version->record.exporter >= engine->exporters) {
            continue;
        }
        struct sim_origin origin =
            sim_service_origin(engine->service, &version->record, version->period);
        if (origin.is_discarded) {
            continue;
        }
        struct stream *stream =
            &streams[version->record.exporter * engine->partitions + version->record.partition - 1];
        stream->items = sim_must_grow(stream->items, &stream->capacity, stream->count + 1,
                                      sizeof *stream->items);
        stream->items[stream->count++] = (struct numbered){
            version->record.position, version->sequence, version->value_type, origin};
    }
}

static void judge(const struct search_engine *engine, struct stream *stream, uint32_t exporter,
                  wg_partition_id partition) {
    bool is_whole = !engine->has_lost && engine->expired_indices == 0;
    sim_sort(stream->items, stream->count, sizeof *stream->items, comes_before);
    for (size_t i = 1; i < stream->count; i++) {
        const struct numbered *before = &stream->items[i - 1], *next = &stream->items[i];
        int64_t step = next->sequence - before->sequence;
        /* Upstream's numbers begin with the partition; others may count in any way. */
        bool is_comparable = before->value_type == next->value_type &&
                             before->position < next->position &&
                             wg_key_partition(next->sequence) == partition;
        if (!is_comparable) {
            continue;
        }
        if (before->origin.numbering != next->origin.numbering) {
            sim_service_not_checked(engine->service, INVARIANT, exporter,
                                    "sequence counters may restart when the exporter is enabled "
                                    "again", 1);
        } else if (next->origin.is_acknowledged && step > 1 && !is_whole) {
            sim_service_not_checked(engine->service, INVARIANT, exporter,
                                    "a gap may be caused by documents that were lost or expired",
                                    1);
        } else if (next->origin.is_acknowledged && step != 1) {
            sim_service_violate(
                engine->service, INVARIANT,
                sim_reason_position(step < 1 ? "sequence-not-increasing" : "sequence-gap",
                                    next->position),
                SIM_BLAME_PLUGIN, partition, (int32_t)exporter,
                "record %lld has sequence %lld, but the next record of its value type, %lld, has "
                "sequence %lld: an importer would %s",
                (long long)before->position, (long long)before->sequence, (long long)next->position,
                (long long)next->sequence, step < 1 ? "skip it" :
                    "wait for the missing numbers");
            return;
        }
    }
}

void search_judge_sequences(const struct search_engine *engine) {
    uint32_t count = engine->exporters * engine->partitions;
    struct stream *streams = sim_must_zeros((count + 1) * sizeof *streams);
    for (const struct search_index *index = engine->indices; index != NULL; index = index->next) {
        collect(engine, index, streams);
    }
    for (uint32_t i = 0; i < count; i++) {
        uint32_t exporter = i / engine->partitions;
        wg_partition_id partition = i % engine->partitions + 1;
        if (sim_service_exceeds_budget(engine->service)) {
            sim_service_not_checked(engine->service, INVARIANT, exporter, SIM_BUDGET_EXCEEDED,
                                    streams[i].count);
        } else if (streams[i].count > 0) {
            judge(engine, &streams[i], exporter, partition);
        }
        free(streams[i].items);
    }
    free(streams);
}
