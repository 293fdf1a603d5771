/* Remembers each exported incident until the task's position, which is in the metadata of the
 * exporter's acknowledgements, has passed it. */
#include "sim/run/story/incident_marks.h"

#include "reports/fields.h"
#include "sim/base/grow.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/delays.h"
#include "waggle/codec/values.h"

#include <stdlib.h>

#define TASK_POSITION "lastIncidentUpdatePosition"
#define LONGEST_WAIT (3 * WG_MINUTE) /* three times the task's longest default pause */

struct incident {
    wg_position position;
    wg_time committed;
};

/* One exporter in one partition. */
struct stream {
    bool has_task;
    struct judge_deque unmarked; /* struct incident, in order */
    wg_position last;            /* the last incident, which may be delivered again */
    uint64_t count;
    wg_time longest;
};

struct sim_incident_marks {
    const struct sim_cluster *c;
    wg_time awaited_since;
    uint32_t count;
    struct stream streams[]; /* by exporter, then by partition */
};

struct sim_incident_marks *sim_incident_marks_new(const struct sim_cluster *c) {
    uint32_t count = c->scenario->exporter_count * c->partition_count;
    struct sim_incident_marks *marks =
        sim_must_zeros(sizeof *marks + count * sizeof(struct stream));
    marks->c = c;
    marks->count = count;
    for (uint32_t i = 0; i < count; i++) {
        const char *type = c->scenario->exporters[i / c->partition_count].type;
        marks->streams[i].has_task = type != NULL && strcmp(type, "camunda") == 0;
        marks->streams[i].unmarked.elem = sizeof(struct incident);
    }
    return marks;
}

void sim_incident_marks_free(struct sim_incident_marks *marks) {
    for (uint32_t i = 0; i < marks->count; i++) {
        judge_deque_free(&marks->streams[i].unmarked);
    }
    free(marks);
}

static void note_export(const struct sim_cluster *c, struct stream *stream, wg_partition_id p,
                        const struct wg_record *record) {
    if (record->value_type != WG_VT_INCIDENT || record->intent != WG_INCIDENT_CREATED ||
        record->position <= stream->last) {
        return;
    }
    wg_time committed = sim_delays_committed_at(c->delays, p, record->position);
    stream->last = record->position;
    if (committed != WG_TIME_NEVER) {
        *(struct incident *)judge_deque_push_blank(&stream->unmarked) =
            (struct incident){record->position, committed};
        stream->count++;
    }
}

static void note_acknowledgement(struct stream *stream, const struct sim_fact *fact) {
    json_t *metadata = json_loadb(fact->ptr, fact->len, 0, NULL);
    wg_position done = wg_int_field(metadata, TASK_POSITION);
    json_decref(metadata);
    while (stream->unmarked.count > 0) {
        const struct incident *oldest = judge_deque_at(&stream->unmarked, 0);
        if (oldest->position > done) {
            return;
        }
        wg_time delay = fact->at - oldest->committed;
        stream->longest = delay > stream->longest ? delay : stream->longest;
        judge_deque_pop_front(&stream->unmarked, 1);
    }
}

static void forget(struct stream *stream) {
    stream->count -= stream->unmarked.count;
    judge_deque_pop_back(&stream->unmarked, stream->unmarked.count);
    stream->last = 0;
}

void sim_incident_marks_fact(struct sim_incident_marks *marks, const struct sim_fact *fact) {
    const struct sim_cluster *c = marks->c;
    for (uint32_t i = 0; fact->kind == SIM_FACT_RESTORED && i < marks->count; i++) {
        forget(&marks->streams[i]);
    }
    bool exports = fact->kind == SIM_FACT_PLUGIN_CALL && fact->c == WG_PLUGIN_EXPORT;
    if ((!exports && fact->kind != SIM_FACT_PLUGIN_ACK) || fact->ptr == NULL ||
        fact->partition == 0 || fact->b >= c->scenario->exporter_count || c->scenario_end != NULL) {
        return;
    }
    struct stream *stream = &marks->streams[fact->b * c->partition_count + fact->partition - 1];
    if (exports && stream->has_task) {
        note_export(c, stream, fact->partition, fact->ptr);
    } else if (stream->unmarked.count > 0) {
        note_acknowledgement(stream, fact);
    }
}

/* An exporter that was disabled runs no task. */
static bool has_unmarked(const struct sim_incident_marks *marks, uint32_t i) {
    uint32_t partitions = marks->c->partition_count;
    return marks->streams[i].unmarked.count > 0 &&
           sim_judges_owes(marks->c->judges, i % partitions + 1, i / partitions);
}

bool sim_incident_marks_are_awaited(struct sim_incident_marks *marks) {
    bool any = false;
    for (uint32_t i = 0; i < marks->count; i++) {
        any = any || has_unmarked(marks, i);
    }
    marks->awaited_since = marks->awaited_since == 0 ? marks->c->now : marks->awaited_since;
    return any && marks->c->now < marks->awaited_since + LONGEST_WAIT;
}

void sim_incident_marks_fill(const struct sim_incident_marks *marks, struct wg_run_result *result) {
    for (uint32_t i = 0; i < marks->count; i++) {
        const struct stream *stream = &marks->streams[i];
        struct wg_result_latency *latency = &result->latencies[i / marks->c->partition_count];
        latency->incidents += stream->count - stream->unmarked.count;
        latency->unmarked_incidents += has_unmarked(marks, i) ? stream->unmarked.count : 0;
        if (stream->longest > latency->incident_max_ns) {
            latency->incident_max_ns = stream->longest;
        }
    }
}
