/* Watches the judges' counts of duplicates, and gives each new one to its burst. */
#include "sim/run/story/bursts.h"

#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/grow.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"

#include <jansson.h>
#include <stdlib.h>

#define BURSTS_KEPT 1000u

struct burst {
    uint32_t exporter, cause;
    wg_partition_id partition;
    wg_node_id node;
    uint64_t incarnation, instance, count;
    wg_time begin, end;
    wg_position start, highest; /* the ends of its bound */
    uint32_t before;            /* the stream's burst before it, from 1; 0 = none */
};

struct stream {
    uint64_t duplicates, by_cause[WG_CAUSE_COUNT]; /* that are known here */
    wg_position highest;                           /* that was delivered */
    uint32_t last;                                 /* burst, from 1; 0 = none */
};

struct sim_bursts {
    const struct sim_cluster *c;
    struct stream *streams;
    struct judge_deque all;
};

struct sim_bursts *sim_bursts_new(const struct sim_cluster *c) {
    struct sim_bursts *bursts = sim_must_zeros(sizeof *bursts);
    size_t streams = (size_t)c->partition_count * c->scenario->exporter_count;
    bursts->c = c;
    bursts->streams = sim_must_zeros((streams + 1) * sizeof *bursts->streams);
    bursts->all.elem = sizeof(struct burst);
    return bursts;
}

void sim_bursts_free(struct sim_bursts *bursts) {
    judge_deque_free(&bursts->all);
    free(bursts->streams);
    free(bursts);
}

/* A deposed leader may export beside its successor, so it need not be the last one. NULL = there
 * is no room for another. */
static struct burst *burst_of(struct sim_bursts *bursts, struct stream *stream,
                              const struct sim_fact *fact, uint32_t cause) {
    const struct sim_cluster *c = bursts->c;
    uint64_t incarnation = c->brokers[fact->node]->incarnation;
    struct burst *burst;
    for (uint32_t i = stream->last; i != 0; i = burst->before) {
        burst = judge_deque_at(&bursts->all, i - 1);
        if (burst->node == fact->node && burst->incarnation == incarnation &&
            burst->instance == fact->a && burst->cause == cause) {
            return burst;
        }
    }
    if (bursts->all.count == BURSTS_KEPT) {
        return NULL;
    }
    burst = judge_deque_push(&bursts->all);
    *burst = (struct burst){
        .exporter = (uint32_t)fact->b,
        .cause = cause,
        .partition = fact->partition,
        .node = fact->node,
        .incarnation = incarnation,
        .instance = fact->a,
        .begin = fact->at,
        .start = sim_gauge_start(c->judges, fact->node, fact->partition, (uint32_t)fact->b),
        .before = stream->last};
    stream->last = bursts->all.count;
    return burst;
}

void sim_bursts_return(struct sim_bursts *bursts, const struct sim_fact *fact) {
    const struct sim_cluster *c = bursts->c;
    if (fact->c != ((uint64_t)WG_PLUGIN_EXPORT << 8 | WG_PLUGIN_OK)) {
        return;
    }
    struct stream *stream = &bursts->streams[fact->b * c->partition_count + fact->partition - 1];
    const struct sim_export_stats *stats =
        sim_gauge_counts(c->judges, fact->partition, (uint32_t)fact->b);
    wg_position position = (wg_position)fact->d;
    stream->highest = position > stream->highest ? position : stream->highest;
    if (stats->duplicates == stream->duplicates) {
        return;
    }
    uint32_t cause = 0;
    while (cause + 1 < WG_CAUSE_COUNT && stats->by_cause[cause] == stream->by_cause[cause]) {
        cause++;
    }
    stream->duplicates++;
    stream->by_cause[cause]++;
    struct burst *burst = burst_of(bursts, stream, fact, cause);
    if (burst != NULL) {
        burst->count++;
        burst->end = fact->at;
        burst->highest = stream->highest;
    }
}

void sim_bursts_tell(const struct sim_bursts *bursts, json_t *story) {
    const struct sim_cluster *c = bursts->c;
    json_t *list = json_array();
    for (uint32_t i = 0; i < bursts->all.count; i++) {
        const struct burst *burst = judge_deque_at(&bursts->all, i);
        json_int_t bound = burst->cause == SIM_DUP_UNEXPLAINED ? 0 : burst->highest - burst->start;
        json_array_append_new(
            list,
            json_pack("{s:o, s:i, s:i, s:s, s:I, s:I, s:I, s:I, s:I}", "exporter",
                      wg_json_text(c->exporters[burst->exporter].id), "partition",
                      (int)burst->partition, "broker", (int)burst->node, "cause",
                      wg_cause_name(burst->cause), "begin_ns", (json_int_t)(burst->begin - c->t0),
                      "end_ns", (json_int_t)(burst->end - c->t0), "start", (json_int_t)burst->start,
                      "count", (json_int_t)burst->count, "bound", bound));
    }
    json_object_set_new(story, "bursts", list);
}
