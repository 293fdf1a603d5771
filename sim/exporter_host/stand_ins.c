/* The engine writes a part of Zeebe's types only, and tame values; so other records are put in
 * where exporters are called.
 *
 * Invariants
 *  1. Each exporter gets them in each partition, in their order, but none that its filter refuses.
 *  2. A position has the same content whenever that exporter gets it: a stand-in takes a position
 *     that the exporter has not had yet, and keeps it. */
#include "sim/exporter_host/stand_ins.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/rewriter.h"
#include "sim/world/spec/stand_in.h"

#include <stdlib.h>
#include <string.h>

struct stream {
    struct wg_record_filter filter;
    uint64_t rejected_intents[UINT8_MAX + 1]; /* by value type */
    struct sim_rewriter rewriter;
    struct delivery *rewritten; /* the latest one, whose value a retry shares */
    wg_position highest;
    uint32_t next;          /* the first stand-in that waits */
    wg_position *positions; /* by stand-in, of those before `next`; 0 = filtered out */
};

struct delivery {
    struct wg_plugin_call call;
    struct wg_record record;
    const struct wg_record *original;
    struct delivery *before;
    struct text value; /* if it was rewritten */
};

struct sim_stand_ins {
    const struct sim_scenario *scenario;
    struct delivery *last;
    int64_t first_ms;
    uint64_t count;
    size_t stream_count;
    struct stream streams[];
};

struct sim_stand_ins *sim_stand_ins_new(const struct sim_scenario *scenario) {
    if (scenario->stand_in_count == 0 && scenario->rewrites == NULL) {
        return NULL;
    }
    size_t count = (size_t)scenario->exporter_count * scenario->cluster.partitions;
    struct sim_stand_ins *all = sim_must_zeros(sizeof *all + count * sizeof(struct stream));
    all->scenario = scenario;
    all->stream_count = count;
    for (size_t i = 0; i < count; i++) {
        memset(&all->streams[i].filter, 0xff, sizeof all->streams[i].filter);
        all->streams[i].positions = sim_must_zeros(scenario->stand_in_count * sizeof(wg_position));
    }
    return all;
}

void sim_stand_ins_free(struct sim_stand_ins *stand_ins) {
    if (stand_ins == NULL) {
        return;
    }
    while (stand_ins->last != NULL) {
        struct delivery *delivery = stand_ins->last;
        stand_ins->last = delivery->before;
        text_free(&delivery->value);
        free(delivery);
    }
    for (size_t i = 0; i < stand_ins->stream_count; i++) {
        free(stand_ins->streams[i].positions);
    }
    free(stand_ins);
}

static struct stream *stream_of(struct sim_stand_ins *all, uint64_t exporter, uint32_t partition) {
    return &all->streams[exporter * all->scenario->cluster.partitions + partition - 1];
}

static const struct sim_stand_in *stand_in_for(const struct sim_scenario *scenario,
                                               struct stream *stream, wg_position position) {
    if (position <= stream->highest) {
        for (uint32_t i = 0; i < stream->next; i++) {
            if (stream->positions[i] == position) {
                return &scenario->stand_ins[i];
            }
        }
        return NULL;
    }
    stream->highest = position;
    while (stream->next < scenario->stand_in_count &&
           scenario->stand_ins[stream->next].from <= (uint64_t)position) {
        const struct sim_stand_in *next = &scenario->stand_ins[stream->next++];
        const struct wg_record *record = &next->record;
        if (sim_filter_takes(&stream->filter, record->record_type, record->value_type) &&
            wg_intent_passes(stream->rejected_intents[record->value_type], record->intent)) {
            stream->positions[stream->next - 1] = position;
            return next;
        }
    }
    return NULL;
}

static void rewrite(struct sim_stand_ins *all, struct stream *stream, struct delivery *delivery) {
    struct wg_record *record = &delivery->record;
    const struct delivery *last = stream->rewritten;
    all->first_ms = all->first_ms == 0 ? record->timestamp_ms : all->first_ms;
    stream->rewriter.rewrites = all->scenario->rewrites;
    stream->rewriter.first_ms = all->first_ms;
    record->timestamp_ms = sim_rewrite_time(&stream->rewriter, record->timestamp_ms);
    sim_rewrite_value(&stream->rewriter, record, &delivery->value);
    if (last != NULL && text_equal(text_all(&last->value), text_all(&delivery->value))) {
        text_free(&delivery->value);
    } else {
        last = stream->rewritten = delivery;
    }
    record->value = wg_bytes_of(last->value.ptr, last->value.len);
}

static void replace(struct wg_record *record, const struct sim_stand_in *stand_in,
                    wg_partition_id partition) {
    struct wg_record original = *record;
    for (uint32_t p = 1; p < partition && stand_in->in_next_partition != NULL; p++) {
        stand_in = stand_in->in_next_partition;
    }
    *record = stand_in->record;
    record->position = original.position;
    record->source_position = original.source_position;
    record->key = stand_in->has_key ? record->key : original.key;
    record->timestamp_ms = stand_in->has_timestamp ? record->timestamp_ms : original.timestamp_ms;
}

__attribute__((noinline))
const struct wg_plugin_call *sim_stand_ins_call(struct sim_stand_ins *stand_ins,
                                                const struct wg_plugin_call *call) {
    const struct sim_scenario *scenario = stand_ins->scenario;
    struct stream *stream = stream_of(stand_ins, call->exporter, call->partition);
    const struct sim_stand_in *found = stand_in_for(scenario, stream, call->record->position);
    if (found == NULL && scenario->rewrites == NULL) {
        return call;
    }
    struct delivery *delivery = sim_must_alloc(sizeof *delivery);
    *delivery = (struct delivery){*call, *call->record, call->record, stand_ins->last, {0}};
    if (scenario->rewrites != NULL) {
        rewrite(stand_ins, stream, delivery);
    }
    if (found != NULL) {
        replace(&delivery->record, found, call->partition);
        stand_ins->count++;
    }
    delivery->call.record = &delivery->record;
    stand_ins->last = delivery;
    return &delivery->call;
}

struct sim_fact sim_stand_ins_fact(struct sim_stand_ins *stand_ins, const struct sim_fact *fact) {
    struct sim_fact judged = *fact;
    if (fact->kind == SIM_FACT_PLUGIN_FILTER) {
        const struct wg_record_filter *filter = fact->ptr;
        stream_of(stand_ins, fact->b, fact->partition)->filter = *filter;
    } else if (fact->kind == SIM_FACT_PLUGIN_CONTRACT && fact->c == SIM_CONTRACT_INTENTS) {
        const uint64_t *rejected = fact->ptr;
        stream_of(stand_ins, fact->b, fact->partition)->rejected_intents[fact->d] = *rejected;
    } else if (stand_ins->last != NULL && fact->ptr == &stand_ins->last->record) {
        judged.ptr = stand_ins->last->original;
    }
    return judged;
}

uint64_t sim_stand_ins_count(const struct sim_stand_ins *stand_ins) {
    return stand_ins == NULL ? 0 : stand_ins->count;
}
