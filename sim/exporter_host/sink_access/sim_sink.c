/* Of what was made durable a sink remembers the highest position only: facts tell the judges, who
 * keep what they need.
 *
 * Invariants
 *  1. Every SINK_DURABLE has an earlier SINK_PUT of the same session, position and hash, and
 *     durable puts of a session come in the order of the puts.
 *  2. A failed put or flush leaves no fact and loses nothing that was pending. */
#include "sim/exporter_host/sink_access/sim_sink.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/sinks/services/meter.h"
#include "waggle/base/hash.h"

#include <stdlib.h>

enum { SITE_LATENCY = 1 };

struct sim_sink {
    struct sim_sink_options options;
    struct sim_stream stream;
    bool down;
    bool (*gate)(void *ctx);
    void *gate_ctx;
    wg_time slow;
    struct sim_sink_counters counters;
    wg_position *stored; /* by partition - 1 */
    uint32_t partitions; /* that it has heard of */
    struct text files;
    struct sim_meter *meter; /* may be NULL */
};

struct sim_sink *sim_sink_new(const struct sim_sink_options *options) {
    struct sim_sink *sink = sim_must_zeros(sizeof *sink);
    sink->options = *options;
    sim_stream_init(&sink->stream, options->choices, SIM_CONCERN_SINK, options->exporter);
    return sink;
}

void sim_sink_free(struct sim_sink *sink) {
    free(sink->stored);
    text_free(&sink->files);
    free(sink);
}

void sim_sink_set_meter(struct sim_sink *sink, struct sim_meter *meter) { sink->meter = meter; }

wg_position sim_sink_stored(const struct sim_sink *sink, wg_partition_id partition) {
    return partition <= sink->partitions ? sink->stored[partition - 1] : WG_POSITION_NONE;
}

void sim_sink_note_stored(struct sim_sink *sink, wg_partition_id partition, wg_position position) {
    if (partition > sink->partitions) {
        wg_position *grown = sim_must_realloc(sink->stored, partition * sizeof *grown);
        sink->stored = grown;
        while (sink->partitions < partition) {
            grown[sink->partitions++] = WG_POSITION_NONE;
        }
    }
    sink->stored[partition - 1] = position;
}

struct text *sim_sink_files(struct sim_sink *sink) { return &sink->files; }

bool sim_sink_delete_all(struct sim_sink *sink) {
    sink->counters.refusals += sink->down;
    for (uint32_t i = 0; i < sink->partitions && !sink->down; i++) {
        sink->stored[i] = WG_POSITION_NONE;
    }
    return !sink->down;
}

void sim_sink_set_down(struct sim_sink *sink, bool down) { sink->down = down; }
bool sim_sink_is_down(const struct sim_sink *sink) { return sink->down; }
bool sim_sink_accepts_all(const struct sim_sink *sink) { return !sink->down && sink->gate == NULL; }
void sim_sink_set_gate(struct sim_sink *sink, bool (*fails)(void *ctx), void *ctx) {
    sink->gate = fails;
    sink->gate_ctx = ctx;
}

static bool refuses(const struct sim_sink *sink) {
    return sink->down || (sink->gate != NULL && sink->gate(sink->gate_ctx));
}

void sim_sink_set_slow(struct sim_sink *sink, wg_time extra) { sink->slow = extra; }

bool sim_sink_admits(struct sim_sink *sink, wg_time *ret_delay) {
    sink->counters.refusals += sink->down;
    sink->counters.slowed += sink->slow > 0;
    *ret_delay = sink->slow;
    return !sink->down;
}

struct sim_sink_counters sim_sink_counters(const struct sim_sink *sink) { return sink->counters; }

void sim_sink_session_init(struct sim_sink_session *session, struct sim_sink *sink,
                           wg_node_id node, wg_partition_id partition, uint32_t instance) {
    *session = (struct sim_sink_session){
        .sink = sink, .node = node, .partition = partition, .instance = instance};
}

void sim_sink_session_done(struct sim_sink_session *session) {
    free(session->pending);
    session->pending = NULL;
    session->count = 0;
    session->capacity = 0;
}

static void tell(const struct sim_sink_session *session, enum sim_fact_kind kind, wg_time now,
                 const struct sim_sink_put *put) {
    const struct sim_sink_options *options = &session->sink->options;
    struct sim_fact fact = {.kind = (uint32_t)kind,
                            .node = session->node,
                            .partition = session->partition,
                            .at = now,
                            .a = options->exporter,
                            .b = (uint64_t)put->position,
                            .c = put->hash,
                            .d = session->instance};
    options->fact(options->ctx, &fact);
}

bool sim_sink_put(struct sim_sink_session *session, wg_time now, wg_position position,
                  const void *bytes, size_t len) {
    if (refuses(session->sink)) {
        session->sink->counters.refusals++;
        return false;
    }
    if (session->count == session->capacity) {
        session->capacity = session->capacity == 0 ? 16 : session->capacity * 2;
        struct sim_sink_put *grown =
            sim_must_realloc(session->pending, session->capacity * sizeof *grown);
        session->pending = grown;
    }
    struct sim_sink_put *put = &session->pending[session->count++];
    *put = (struct sim_sink_put){position, wg_digest_bytes(bytes, len, 0), (int64_t)len};
    tell(session, SIM_FACT_SINK_PUT, now, put);
    return true;
}

bool sim_sink_flush(struct sim_sink_session *session, wg_time now, wg_time *spent) {
    struct sim_sink *sink = session->sink;
    if (session->count == 0) {
        return true;
    }
    *spent += sink->options.base + sink->slow;
    if (sink->options.jitter > 0) {
        *spent += sim_exponential(&sink->stream, SITE_LATENCY, sink->options.jitter);
    }
    sink->counters.slowed += sink->slow > 0;
    if (refuses(sink)) {
        sink->counters.refusals++;
        return false;
    }
    for (uint32_t i = 0; i < session->count; i++) {
        tell(session, SIM_FACT_SINK_DURABLE, now, &session->pending[i]);
        sim_meter_add(sink->meter, session->partition, session->pending[i].position, 1,
                      session->pending[i].bytes);
        if (session->pending[i].position > sim_sink_stored(sink, session->partition)) {
            sim_sink_note_stored(sink, session->partition, session->pending[i].position);
        }
    }
    sim_meter_set_retention(sink->meter, WG_STEADY_UNBOUNDED, 0);
    session->count = 0;
    return true;
}
