/* Follows each exporter in each partition, and keeps each exporter's longest backlog. */
#include "sim/run/story/backlogs.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/availability.h"
#include "sim/run/story/delays.h"
#include "sim/run/story/timeline.h"

#include <stdlib.h>
#include <string.h>

#define TICKS_KEPT (SIM_LATE_SECONDS + 1)
#define MUCH_BUSIER 4 /* times, than the exporter that waits */

struct partition {
    wg_position committed[TICKS_KEPT]; /* [0] now, [1] a second ago, ... */
    wg_time grew_at; /* when the last of these changed */
    wg_time idle;    /* if it just has, for how long it had not */
};

/* One exporter in one partition. */
struct stream {
    uint32_t late_ticks;
    wg_position behind; /* a second ago */
    wg_position read;  /* the last record that the director has passed to it or filtered out */
    bool was_reading;  /* in the last second, without getting to the end of the log */
    uint64_t busy_records, busy_ticks; /* in whole seconds of such reading */
};

/* Seconds in which an exporter did not catch up in a partition, and for whom it waited then. */
struct waits {
    uint32_t all, by_exporter[SIM_EXPORTERS_MAX];
};

struct exporter {
    struct wg_backlog current, longest; /* `records` is 0 if there is none; cluster time */
    wg_time peak_at;                    /* of the current one */
    struct waits current_waits, longest_waits;
};

struct sim_backlogs {
    const struct sim_cluster *c;
    struct partition *partitions;
    struct stream *streams; /* by exporter, then by partition */
    struct exporter *exporters;
    wg_time outage_ended_at;
};

struct sim_backlogs *sim_backlogs_new(const struct sim_cluster *c) {
    struct sim_backlogs *backlogs = sim_must_zeros(sizeof *backlogs);
    size_t exporters = c->scenario->exporter_count;
    backlogs->c = c;
    backlogs->partitions = sim_must_zeros(c->partition_count * sizeof(struct partition));
    backlogs->streams =
        sim_must_zeros((exporters * c->partition_count + 1) * sizeof(struct stream));
    backlogs->exporters = sim_must_zeros((exporters + 1) * sizeof(struct exporter));
    return backlogs;
}

void sim_backlogs_free(struct sim_backlogs *backlogs) {
    free(backlogs->partitions);
    free(backlogs->streams);
    free(backlogs->exporters);
    free(backlogs);
}

void sim_backlogs_fact(struct sim_backlogs *backlogs, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_FAULT_END || fact->b == WG_ADMIN_RESUME_EXPORTING) {
        backlogs->outage_ended_at = backlogs->c->now;
    }
}

static struct stream *stream_of(const struct sim_backlogs *backlogs, uint32_t e,
                                wg_partition_id p) {
    return &backlogs->streams[(size_t)e * backlogs->c->partition_count + p - 1];
}

uint64_t sim_backlogs_records_late(const struct sim_backlogs *backlogs) {
    uint64_t records = 0;
    for (size_t i = 0;
         i < (size_t)backlogs->c->scenario->exporter_count * backlogs->c->partition_count; i++) {
        records += backlogs->streams[i].late_ticks > 0 ? (uint64_t)backlogs->streams[i].behind : 0;
    }
    return records;
}

/* Positions in the sink move by whole bulks, so the rate is taken from the director's reading. */
static void measure_rate(struct stream *stream, const struct wg_node *leader, wg_partition_id p,
                         uint32_t e, wg_position committed_before) {
    const struct wg_exporter_metrics *metrics =
        leader == NULL ? NULL : wg_node_exporter_metrics(leader, p);
    wg_position read = metrics == NULL ? 0 : metrics->last_exported[e];
    bool is_reading = stream->read != 0 && read > stream->read && read < committed_before;
    if (is_reading && stream->was_reading) {
        stream->busy_records += (uint64_t)(read - stream->read);
        stream->busy_ticks++;
    }
    stream->was_reading = is_reading;
    stream->read = read;
}

/* The director hands each record to all exporters before it reads the next. Returns the one that
 * fails, or whose calls take much longer than those of `e`; otherwise `e`. */
static uint32_t blocker_of(const struct sim_cluster *c, wg_partition_id p, uint32_t e) {
    int32_t refuser = sim_judges_refuser(c->judges, p);
    if (refuser >= 0) {
        return (uint32_t)refuser;
    }
    uint32_t blocker = e;
    wg_time most = MUCH_BUSIER * sim_delays_busy(c->delays, p, e);
    for (uint32_t other = 0; other < c->scenario->exporter_count; other++) {
        wg_time busy = sim_delays_busy(c->delays, p, other);
        if (sim_gauge_waits(c->judges, p, other)) {
            return other;
        }
        blocker = busy > most ? other : blocker;
        most = busy > most ? busy : most;
    }
    return blocker;
}

/* An exporter does not wait for another during a pause, or if it has most of its backlog itself. */
static void note_wait(struct sim_backlogs *backlogs, uint32_t e, wg_partition_id p,
                      wg_position behind) {
    const struct sim_cluster *c = backlogs->c;
    struct sim_export_gauge gauge = sim_gauge_export(c->judges, p, e);
    const struct wg_node *leader = c->brokers[gauge.node]->node;
    const struct wg_exporter_metrics *director =
        leader == NULL ? NULL : wg_node_exporter_metrics(leader, p);
    struct waits *waits = &backlogs->exporters[e].current_waits;
    waits->all++;
    if (director != NULL && director->state != WG_EXPORTING_PAUSED &&
        sim_judges_last_position(c->judges, p) - gauge.delivered > behind / 2) {
        waits->by_exporter[blocker_of(c, p, e)]++;
    }
}

/* The other exporter for which it waited most of the time, or NULL. To be freed. */
static char *waited_for(const struct sim_cluster *c, uint32_t e, const struct waits *waits) {
    for (uint32_t other = 0; other < c->scenario->exporter_count; other++) {
        if (other != e && waits->by_exporter[other] > waits->all / 2) {
            return sim_must_copy(c->exporters[other].id);
        }
    }
    return NULL;
}

/* Returns by how many records it is behind, or 0 if it is not late. */
static uint64_t follow_stream(struct sim_backlogs *backlogs, uint32_t e, wg_partition_id p) {
    const struct sim_cluster *c = backlogs->c;
    const wg_position *committed = backlogs->partitions[p - 1].committed;
    struct stream *stream = stream_of(backlogs, e, p);
    struct sim_export_gauge gauge = sim_gauge_export(c->judges, p, e);
    wg_position done = gauge.complete > gauge.position ? gauge.complete : gauge.position;
    if (gauge.position < gauge.delivered && sim_gauge_is_unseen(c->judges, p, e)) {
        done = gauge.position; /* the rest may only be in its buffer */
    }
    bool is_late = done < committed[SIM_LATE_SECONDS] && done < committed[0] &&
                   sim_judges_owes(c->judges, p, e);
    if (is_late != (stream->late_ticks > 0)) {
        sim_availability_late(c->availability, e, p, is_late, backlogs->partitions[p - 1].idle);
    }
    if (!is_late) {
        stream->late_ticks = 0;
        stream->read = 0;
        return 0;
    }
    stream->late_ticks++;
    if (stream->late_ticks >= SIM_BACKLOG_SECONDS && committed[0] - done >= stream->behind) {
        note_wait(backlogs, e, p, committed[0] - done);
    }
    stream->behind = committed[0] - done;
    measure_rate(stream, c->brokers[gauge.node]->node, p, e, committed[1]);
    return (uint64_t)(committed[0] - done);
}

static uint64_t slowest_rate(const struct sim_backlogs *backlogs, uint32_t e) {
    uint64_t slowest = 0;
    for (wg_partition_id p = 1; p <= backlogs->c->partition_count; p++) {
        const struct stream *stream = stream_of(backlogs, e, p);
        uint64_t rate = stream->busy_ticks == 0 ? 0 : stream->busy_records / stream->busy_ticks;
        slowest = rate > 0 && (slowest == 0 || rate < slowest) ? rate : slowest;
    }
    return slowest;
}

/* A backlog grows until the exporter goes on, so its outage ends before the first sample after its
 * peak. Faults that end later, while it shrinks, were not its cause. */
static void find_recovery(const struct sim_backlogs *backlogs, struct exporter *exporter) {
    struct wg_backlog *backlog = &exporter->current;
    if (backlogs->c->now <= exporter->peak_at + WG_SECOND) {
        backlog->after_outage = backlogs->outage_ended_at > backlog->from_ns;
        backlog->recovery_ns =
            backlog->after_outage ? backlogs->outage_ended_at : exporter->peak_at;
    }
}

static void begin_backlog(struct sim_backlogs *backlogs, uint32_t e) {
    const struct sim_cluster *c = backlogs->c;
    wg_time late_for = (SIM_BACKLOG_SECONDS + SIM_LATE_SECONDS) * WG_SECOND;
    backlogs->exporters[e].current.from_ns = c->now - late_for;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        stream_of(backlogs, e, p)->busy_records = stream_of(backlogs, e, p)->busy_ticks = 0;
    }
}

static void end_backlog(struct sim_backlogs *backlogs, uint32_t e) {
    struct exporter *exporter = &backlogs->exporters[e];
    struct wg_backlog *backlog = &exporter->current, *longest = &exporter->longest;
    backlog->until_ns = backlogs->c->now;
    backlog->caught_up = true;
    backlog->export_rate = slowest_rate(backlogs, e);
    sim_timeline_caught_up(backlogs->c->timeline, e, backlog);
    if (backlog->until_ns - backlog->from_ns > longest->until_ns - longest->from_ns) {
        *longest = *backlog;
        exporter->longest_waits = exporter->current_waits;
    }
    exporter->current_waits = (struct waits){0};
    *backlog = (struct wg_backlog){0};
}

static void follow_exporter(struct sim_backlogs *backlogs, uint32_t e) {
    struct exporter *exporter = &backlogs->exporters[e];
    struct wg_backlog *backlog = &exporter->current;
    uint64_t most = 0;
    for (wg_partition_id p = 1; p <= backlogs->c->partition_count; p++) {
        uint64_t behind = follow_stream(backlogs, e, p);
        if (stream_of(backlogs, e, p)->late_ticks >= SIM_BACKLOG_SECONDS && behind > most) {
            most = behind;
        }
    }
    if (most > 0 && backlog->records == 0) {
        begin_backlog(backlogs, e);
    }
    if (most > 0 && most >= backlog->records) {
        backlog->records = most;
        exporter->peak_at = backlogs->c->now;
    }
    if (backlog->records > 0) {
        find_recovery(backlogs, exporter);
    }
    if (most == 0 && backlog->records > 0) {
        end_backlog(backlogs, e);
    }
}

void sim_backlogs_tick(struct sim_backlogs *backlogs) {
    const struct sim_cluster *c = backlogs->c;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct partition *partition = &backlogs->partitions[p - 1];
        wg_position *committed = partition->committed;
        bool grows = committed[SIM_LATE_SECONDS - 1] != committed[SIM_LATE_SECONDS];
        partition->idle = grows ? c->now - WG_SECOND - partition->grew_at : 0;
        partition->grew_at = grows ? c->now : partition->grew_at;
        memmove(committed + 1, committed, SIM_LATE_SECONDS * sizeof *committed);
        committed[0] = sim_judges_last_position(c->judges, p);
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        follow_exporter(backlogs, e);
    }
}

void sim_backlogs_fill(const struct sim_backlogs *backlogs, struct wg_usage *usage) {
    const struct sim_cluster *c = backlogs->c;
    usage->backlogs = sim_must_zeros((c->scenario->exporter_count + 1) * sizeof *usage->backlogs);
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        struct wg_backlog backlog = backlogs->exporters[e].current;
        backlog.until_ns = c->now;
        backlog.export_rate = slowest_rate(backlogs, e);
        const struct waits *waits = backlog.records > 0 ? &backlogs->exporters[e].current_waits
                                                        : &backlogs->exporters[e].longest_waits;
        backlog = backlog.records > 0 ? backlog : backlogs->exporters[e].longest;
        if (backlog.records > 0) {
            backlog.exporter = sim_must_copy(c->exporters[e].id);
            backlog.waited_for = waited_for(c, e, waits);
            backlog.from_ns -= c->t0;
            backlog.recovery_ns -= c->t0;
            backlog.until_ns -= c->t0;
            usage->backlogs[usage->backlog_count++] = backlog;
        }
    }
}
