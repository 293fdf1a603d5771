/* The outside system that one exporter id writes to, over all partitions and brokers. It says what
 * is durable (facts SINK_PUT and SINK_DURABLE); exporters are never asked. */
#ifndef SIM_WORLD_SIM_SINK_H
#define SIM_WORLD_SIM_SINK_H

#include "sim/base/facts.h"
#include "sim/world/kernel/choice.h"

struct sim_sink_options {
    uint32_t exporter;    /* index, for facts and for the stream of latencies */
    wg_time base, jitter; /* of a flush: at least `base`, plus an exponential with mean `jitter` */
    struct sim_choices *choices;
    void (*fact)(void *ctx, const struct sim_fact *fact);
    void *ctx;
};

struct sim_meter;
struct sim_sink;

struct sim_sink *sim_sink_new(const struct sim_sink_options *options);
void sim_sink_free(struct sim_sink *sink);
/* The meter hears of every document that becomes durable. */
void sim_sink_set_meter(struct sim_sink *sink, struct sim_meter *meter);
/* Faults. While down, put and flush fail; slow adds to every flush, 0 ends it. */
void sim_sink_set_down(struct sim_sink *sink, bool down);
bool sim_sink_is_down(const struct sim_sink *sink);
/* It is up, and has no gate. */
bool sim_sink_accepts_all(const struct sim_sink *sink);
/* `fails` decides on each put and flush while the sink is not down. */
void sim_sink_set_gate(struct sim_sink *sink, bool (*fails)(void *ctx), void *ctx);
void sim_sink_set_slow(struct sim_sink *sink, wg_time extra);
/* For a request to a service instead: whether the faults let it through, and how much later. */
bool sim_sink_admits(struct sim_sink *sink, wg_time *ret_delay);

/* The highest position of a partition that was made durable, WG_POSITION_NONE = nothing; and what
 * it is from now on, because somebody else has changed what the sink holds. */
wg_position sim_sink_stored(const struct sim_sink *sink, wg_partition_id partition);
void sim_sink_note_stored(struct sim_sink *sink, wg_partition_id partition, wg_position position);

/* The names of the output files that hold its documents, each followed by a NUL. */
struct text *sim_sink_files(struct sim_sink *sink);
/* Deletes all documents. false: the sink is away. */
bool sim_sink_delete_all(struct sim_sink *sink);

struct sim_sink_put {
    wg_position position;
    uint64_t hash; /* of the content */
    int64_t bytes;
};

/* What the faults achieved. */
struct sim_sink_counters {
    uint64_t refusals; /* puts and flushes */
    uint64_t slowed;   /* flushes */
};
struct sim_sink_counters sim_sink_counters(const struct sim_sink *sink);

/* One writer's connection: what it has put and not flushed. It dies with the writer. */
struct sim_sink_session {
    struct sim_sink *sink;
    wg_node_id node;
    wg_partition_id partition;
    uint32_t instance;
    struct sim_sink_put *pending; /* in order */
    uint32_t count, capacity;
};

void sim_sink_session_init(struct sim_sink_session *session, struct sim_sink *sink,
                           wg_node_id node, wg_partition_id partition, uint32_t instance);
/* Pending puts are lost. */
void sim_sink_session_done(struct sim_sink_session *session);
/* false: the sink is away, nothing was taken. */
bool sim_sink_put(struct sim_sink_session *session, wg_time now, wg_position position,
                  const void *bytes, size_t len);
/* Makes everything pending durable; *spent grows by the time that it took. false: the sink is
 * away, everything stays pending. */
bool sim_sink_flush(struct sim_sink_session *session, wg_time now, wg_time *spent);

#endif
