/* Remembers when records were committed until every sink has them. What an exporter does is told
 * at the beginning of its call, so arrivals wait here until the call's end is known. */
#include "sim/run/story/delays.h"

#include "reports/figures/latency.h"
#include "sim/base/grow.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"

#include <stdlib.h>
#include <string.h>

struct commit { /* of the records behind `after`, up to `last` */
    wg_position after, last;
    wg_time at;
};

struct partition {
    struct sim_paged_deque commits;
    wg_position last;
};

struct stream {
    struct commit recent; /* looked up last: records come in order */
    uint32_t recent_at;   /* its place among the commits at that time */
    wg_position acknowledged;
    wg_time busy;
    wg_time call_ends_at; /* of its last call, whose whole duration is known when it starts */
};

struct exporter {
    struct wg_latency stored, acknowledged;
    bool sends_alerts; /* which may arrive long after their records were acknowledged */
};

struct arrival {
    const struct stream *stream;
    struct wg_latency *latency;
    wg_time committed, at;
    uint64_t count;
};

struct sim_delays {
    wg_time unfinished_at; /* when the scenario ended with work left; otherwise 0 */
    wg_time ended_at;      /* when the scenario ended */
    const struct sim_cluster *c;
    uint32_t exporter_count;
    struct partition *partitions;
    struct stream *streams;
    struct exporter *exporters;
    struct judge_deque arrivals;
};

struct sim_delays *sim_delays_new(const struct sim_cluster *c) {
    struct sim_delays *delays = sim_must_zeros(sizeof *delays);
    size_t exporters = c->scenario->exporter_count;
    delays->c = c;
    delays->exporter_count = c->scenario->exporter_count;
    delays->partitions = sim_must_zeros(c->partition_count * sizeof *delays->partitions);
    delays->streams = sim_must_zeros((c->partition_count * exporters + 1) * sizeof(struct stream));
    delays->exporters = sim_must_zeros((exporters + 1) * sizeof *delays->exporters);
    delays->arrivals.elem = sizeof(struct arrival);
    for (uint32_t e = 0; e < exporters; e++) {
        uint32_t service = c->scenario->exporters[e].service;
        delays->exporters[e].sends_alerts =
            service != 0 && c->scenario->services[service - 1].kind == SIM_SERVICE_RECEIVER;
    }
    for (uint32_t i = 0; i < c->partition_count; i++) {
        delays->partitions[i].commits.elem = sizeof(struct commit);
    }
    return delays;
}

void sim_delays_free(struct sim_delays *delays) {
    for (uint32_t i = 0; i < delays->c->partition_count; i++) {
        sim_paged_free(&delays->partitions[i].commits);
    }
    judge_deque_free(&delays->arrivals);
    free(delays->partitions);
    free(delays->streams);
    free(delays->exporters);
    free(delays);
}

static struct stream *stream_of(const struct sim_delays *delays, wg_partition_id p, uint32_t e) {
    return &delays->streams[(size_t)(p - 1) * delays->exporter_count + e];
}

/* --- commits ---------------------------------------------------------------------------------- */

/* How many of the commits end before that position. */
static uint32_t commits_before(const struct sim_paged_deque *commits, wg_position position) {
    uint32_t low = 0, high = commits->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (((const struct commit *)sim_paged_at(commits, middle))->last < position) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* After a restore the positions behind `last` are given out anew. */
static void go_back(struct sim_delays *delays, wg_partition_id p, wg_position last) {
    struct sim_paged_deque *commits = &delays->partitions[p - 1].commits;
    sim_paged_pop_back(commits, commits->count - commits_before(commits, last + 1));
    for (uint32_t e = 0; e < delays->exporter_count; e++) {
        struct stream *stream = stream_of(delays, p, e);
        stream->recent = (struct commit){0};
        stream->acknowledged = stream->acknowledged < last ? stream->acknowledged : last;
    }
}

void sim_delays_commit(struct sim_delays *delays, wg_partition_id p) {
    struct partition *partition = &delays->partitions[p - 1];
    wg_position last = sim_judges_last_position(delays->c->judges, p);
    if (last > partition->last) {
        *(struct commit *)sim_paged_push_blank(&partition->commits) =
            (struct commit){partition->last, last, delays->c->now};
    } else if (last < partition->last) {
        go_back(delays, p, last);
    }
    partition->last = last;
}

/* Leaves the record's commit in `stream->recent`; false if it is forgotten or has not come. */
static inline bool find_commit(struct sim_delays *delays, wg_partition_id p, struct stream *stream,
                               wg_position position) {
    if (position > stream->recent.after && position <= stream->recent.last) {
        return true;
    }
    const struct sim_paged_deque *commits = &delays->partitions[p - 1].commits;
    uint32_t i = stream->recent_at + 1;
    const struct commit *next = i < commits->count ? sim_paged_at(commits, i) : NULL;
    if (next == NULL || position <= next->after || position > next->last) {
        i = commits_before(commits, position);
    }
    stream->recent_at = i;
    if (i == commits->count) {
        return false;
    }
    stream->recent = *(const struct commit *)sim_paged_at(commits, i);
    return position > stream->recent.after;
}

wg_time sim_delays_committed_at(const struct sim_delays *delays, wg_partition_id p,
                                wg_position position) {
    const struct sim_paged_deque *commits = &delays->partitions[p - 1].commits;
    uint32_t i = commits_before(commits, position);
    const struct commit *commit = i < commits->count ? sim_paged_at(commits, i) : NULL;
    return commit != NULL && position > commit->after ? commit->at : WG_TIME_NEVER;
}

/* --- calls ------------------------------------------------------------------------------------ */

/* Those that came about in this call of `called` are at the sink when it ends. */
static void settle(struct sim_delays *delays, const struct stream *called, wg_time spent) {
    for (uint32_t i = 0; i < delays->arrivals.count; i++) {
        const struct arrival *arrival = judge_deque_at(&delays->arrivals, i);
        wg_time more = arrival->stream == called && arrival->at == delays->c->now ? spent : 0;
        wg_latency_add(arrival->latency, arrival->at + more - arrival->committed, arrival->count);
    }
    delays->arrivals.count = 0;
}

void sim_delays_call(struct sim_delays *delays, wg_partition_id p, uint32_t exporter,
                     wg_time spent) {
    struct stream *stream = stream_of(delays, p, exporter);
    stream->busy += spent;
    stream->call_ends_at = delays->c->now + spent;
    if (delays->arrivals.count > 0) {
        settle(delays, stream, spent);
    }
}

void sim_delays_end_scenario(struct sim_delays *delays) {
    delays->ended_at = delays->c->now;
}

void sim_delays_await_rest(struct sim_delays *delays) { delays->unfinished_at = delays->c->now; }

static inline bool is_measured(const struct sim_delays *delays, wg_partition_id p, uint32_t e,
                               wg_position position) {
    if (delays->c->scenario_end == NULL) {
        return true;
    }
    wg_time until = delays->exporters[e].sends_alerts ? delays->ended_at : delays->unfinished_at;
    return until > 0 && sim_delays_committed_at(delays, p, position) <= until;
}

static inline void arrive(struct sim_delays *delays, wg_partition_id p, uint32_t e,
                          wg_position position, struct wg_latency *latency) {
    struct stream *stream = stream_of(delays, p, e);
    if (!is_measured(delays, p, e, position) || !find_commit(delays, p, stream, position)) {
        return;
    }
    uint32_t count = delays->arrivals.count;
    struct arrival *last = count == 0 ? NULL : judge_deque_at(&delays->arrivals, count - 1);
    if (last == NULL || last->committed != stream->recent.at || last->latency != latency ||
        last->at != delays->c->now) {
        last = judge_deque_push_blank(&delays->arrivals);
        *last = (struct arrival){stream, latency, stream->recent.at, delays->c->now, 0};
    }
    last->count++;
}

static void acknowledge(struct sim_delays *delays, wg_partition_id p, uint32_t e, wg_position to) {
    struct stream *stream = stream_of(delays, p, e);
    while (stream->acknowledged < to && stream->acknowledged < delays->partitions[p - 1].last) {
        wg_position position = ++stream->acknowledged;
        /* The record of this very call is not known as accepted yet. */
        if (position == to || sim_gauge_is_stored(delays->c->judges, p, e, position)) {
            arrive(delays, p, e, position, &delays->exporters[e].acknowledged);
        }
    }
}

void sim_delays_fact(struct sim_delays *delays, const struct sim_fact *fact) {
    wg_partition_id p = fact->partition;
    uint32_t e = (uint32_t)(fact->kind == SIM_FACT_SINK_DURABLE ? fact->a : fact->b);
    if (p == 0 || e >= delays->exporter_count) {
        return;
    }
    if (fact->kind == SIM_FACT_SINK_DURABLE) {
        if (!sim_gauge_is_stored(delays->c->judges, p, e, (wg_position)fact->b)) {
            arrive(delays, p, e, (wg_position)fact->b, &delays->exporters[e].stored);
        }
    } else if (sim_gauge_is_unseen(delays->c->judges, p, e)) {
        acknowledge(delays, p, e, (wg_position)fact->c);
    }
}

/* The position up to which the exporter needs no commit's time any more. */
static wg_position done_with(const struct sim_delays *delays, wg_partition_id p, uint32_t e) {
    const struct sim_judges *judges = delays->c->judges;
    struct sim_export_gauge gauge = sim_gauge_export(judges, p, e);
    if (!sim_judges_owes(judges, p, e)) {
        return WG_POSITION_MAX;
    }
    if (delays->exporters[e].sends_alerts) {
        return 0;
    }
    return sim_gauge_is_unseen(judges, p, e) ? gauge.position : gauge.complete;
}

void sim_delays_tick(struct sim_delays *delays) {
    for (wg_partition_id p = 1; p <= delays->c->partition_count; p++) {
        struct partition *partition = &delays->partitions[p - 1];
        if (partition->commits.count == 0) {
            continue;
        }
        wg_position done = partition->last;
        for (uint32_t e = 0; e < delays->exporter_count; e++) {
            wg_position own = done_with(delays, p, e);
            done = own < done ? own : done;
            /* Calls that wait for a response are sampled, and so is a long call while it lasts. */
            struct stream *stream = stream_of(delays, p, e);
            bool in_call = sim_gauge_waits(delays->c->judges, p, e) ||
                           stream->call_ends_at > delays->c->now + WG_SECOND;
            stream->busy += (in_call ? WG_SECOND : 0) - stream->busy / 4;
        }
        sim_paged_pop_front(&partition->commits, commits_before(&partition->commits, done + 1));
    }
}

wg_time sim_delays_busy(const struct sim_delays *delays, wg_partition_id p, uint32_t exporter) {
    return stream_of(delays, p, exporter)->busy;
}

void sim_delays_fill(struct sim_delays *delays, struct wg_run_result *result) {
    settle(delays, NULL, 0);
    result->latency_count = delays->exporter_count;
    result->latencies = sim_must_zeros((delays->exporter_count + 1) * sizeof *result->latencies);
    for (uint32_t e = 0; e < delays->exporter_count; e++) {
        struct wg_result_latency *latency = &result->latencies[e];
        const struct exporter *exporter = &delays->exporters[e];
        latency->exporter = strdup(delays->c->exporters[e].id);
        latency->unseen = sim_gauge_is_unseen(delays->c->judges, 1, e);
        wg_latency_store(latency->unseen ? &exporter->acknowledged : &exporter->stored, latency);
    }
}
