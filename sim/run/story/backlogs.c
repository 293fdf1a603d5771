/* Follows each exporter in each partition, and keeps each exporter's longest backlog. */
#include "sim/run/story/backlogs.h"

#include "reports/verdict/doubts.h"
#include "reports/verdict/warnings.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/story/availability.h"
#include "sim/run/story/delays.h"
#include "sim/run/story/pace.h"
#include "sim/run/story/timeline.h"
#include "sim/sinks/services/services.h"
#include "sim/world/spec/load_end.h"

#include <stdlib.h>
#include <string.h>

#define TICKS_KEPT (SIM_LATE_SECONDS + 1)
#define MUCH_BUSIER 4 /* times, than the exporter that waits */

struct partition {
    wg_position committed[TICKS_KEPT]; /* [0] now, [1] a second ago, ... */
    wg_time grew_at;                   /* when the last of these changed */
    wg_time idle;                      /* if it just has, for how long it had not */
};

/* One exporter in one partition. */
struct stream {
    uint32_t late_ticks;
    wg_position behind; /* a second ago */
    struct sim_lag_peaks peaks;
    uint32_t instances_at_position; /* a second ago; 0 = the sink was ahead of the position */
    wg_position read; /* the last record that the director has passed to it or filtered out */
    bool was_reading; /* in the last second, without getting to the end of the log */
    uint64_t busy_records, busy_ticks; /* in whole seconds of such reading */
    struct sim_pace pace, reading;     /* the second also moves between large bulks */
};

/* Seconds in which an exporter did not catch up in a partition, and for whom it waited then. */
struct waits {
    uint32_t all, by_exporter[SIM_EXPORTERS_MAX];
};

struct exporter {
    struct wg_backlog current, longest; /* `records` is 0 if there is none; cluster time */
    uint64_t sampled_peak;              /* of the current one */
    wg_time peak_at;
    struct waits current_waits, longest_waits;
};

struct sim_backlogs {
    const struct sim_cluster *c;
    struct partition *partitions;
    struct stream *streams; /* by exporter, then by partition */
    struct exporter *exporters;
    struct sim_pace *readers; /* by service */
    wg_time outage_ended_at;
    bool was_pause;                   /* that outage */
    bool is_under_load, is_disturbed; /* in this second */
};

struct sim_backlogs *sim_backlogs_new(const struct sim_cluster *c) {
    struct sim_backlogs *backlogs = sim_must_zeros(sizeof *backlogs);
    size_t exporters = c->scenario->exporter_count;
    backlogs->c = c;
    backlogs->partitions = sim_must_zeros(c->partition_count * sizeof(struct partition));
    backlogs->streams =
        sim_must_zeros((exporters * c->partition_count + 1) * sizeof(struct stream));
    backlogs->exporters = sim_must_zeros((exporters + 1) * sizeof(struct exporter));
    backlogs->readers = sim_must_zeros((c->scenario->service_count + 1) * sizeof(struct sim_pace));
    return backlogs;
}

void sim_backlogs_free(struct sim_backlogs *backlogs) {
    free(backlogs->partitions);
    free(backlogs->streams);
    free(backlogs->exporters);
    free(backlogs->readers);
    free(backlogs);
}

void sim_backlogs_fact(struct sim_backlogs *backlogs, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_FAULT_END || fact->b == WG_ADMIN_RESUME_EXPORTING) {
        backlogs->outage_ended_at = backlogs->c->now;
        backlogs->was_pause = fact->kind != SIM_FACT_FAULT_END;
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

struct sim_lag_peaks sim_backlogs_peaks(const struct sim_backlogs *backlogs, uint32_t exporter,
                                        wg_partition_id p) {
    return stream_of(backlogs, exporter, p)->peaks;
}

static wg_position last_read(const struct wg_node *leader, wg_partition_id p, uint32_t e) {
    const struct wg_exporter_metrics *metrics =
        leader == NULL ? NULL : wg_node_exporter_metrics(leader, p);
    return metrics == NULL ? 0 : metrics->last_exported[e];
}

/* Positions in the sink move by whole bulks, so the rate is taken from the director's reading. */
static void measure_rate(struct stream *stream, wg_position read, wg_position committed_before) {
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

/* An exporter does not wait for another during a pause, if the leader's configuration lacks it, or
 * if it has most of its backlog itself. */
static void note_wait(struct sim_backlogs *backlogs, uint32_t e, wg_partition_id p,
                      wg_position behind) {
    const struct sim_cluster *c = backlogs->c;
    struct sim_export_gauge gauge = sim_gauge_export(c->judges, p, e);
    const struct wg_node *leader = c->brokers[gauge.node]->node;
    const struct wg_exporter_metrics *director =
        leader == NULL ? NULL : wg_node_exporter_metrics(leader, p);
    struct waits *waits = &backlogs->exporters[e].current_waits;
    waits->all++;
    bool is_removed = (c->brokers[gauge.node]->unconfigured >> e & 1) != 0;
    if (director != NULL && director->state != WG_EXPORTING_PAUSED && !is_removed &&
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

/* Keeps the seconds before the end of the load, back to the last disturbance. */
static void follow_pace(const struct sim_backlogs *backlogs, struct sim_pace *pace,
                        struct sim_pace_sample sample) {
    if (backlogs->is_under_load) {
        if (backlogs->is_disturbed) {
            sim_pace_interrupt(pace);
        }
        sim_pace_add(pace, sample);
    }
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
    wg_position left = sim_judges_owes(c->judges, p, e) ? done : committed[0];
    follow_pace(backlogs, &stream->pace,
                (struct sim_pace_sample){(uint64_t)committed[0], left > 0 ? (uint64_t)left : 0});
    wg_position read = is_late ? last_read(c->brokers[gauge.node]->node, p, e) : committed[0];
    follow_pace(backlogs, &stream->reading,
                (struct sim_pace_sample){(uint64_t)committed[0], read > 0 ? (uint64_t)read : 0});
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
    measure_rate(stream, read, committed[1]);
    return (uint64_t)(committed[0] - done);
}

/* A backlog peaks between two samples. The peak of the position's lag is that of the backlog,
 * unless the sink was ahead of the position, or a new instance has gone back. */
static uint64_t peak_between_samples(struct sim_backlogs *backlogs, uint32_t e, wg_partition_id p) {
    struct stream *stream = stream_of(backlogs, e, p);
    struct sim_export_gauge gauge = sim_gauge_export(backlogs->c->judges, p, e);
    bool applies = stream->late_ticks >= SIM_BACKLOG_SECONDS &&
                   stream->instances_at_position == gauge.instances;
    stream->peaks.recent = (uint64_t)sim_judges_take_most_behind(backlogs->c->judges, p, e);
    stream->instances_at_position = gauge.complete <= gauge.position ? gauge.instances : 0;
    return applies ? stream->peaks.recent : 0;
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
        backlog->after_pause = backlog->after_outage && backlogs->was_pause;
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
    exporter->sampled_peak = 0;
    *backlog = (struct wg_backlog){0};
}

static void follow_exporter(struct sim_backlogs *backlogs, uint32_t e) {
    struct exporter *exporter = &backlogs->exporters[e];
    struct wg_backlog *backlog = &exporter->current;
    uint64_t most = 0, peak = 0;
    wg_partition_id worst = 0;
    for (wg_partition_id p = 1; p <= backlogs->c->partition_count; p++) {
        struct stream *stream = stream_of(backlogs, e, p);
        uint64_t own = peak_between_samples(backlogs, e, p), behind = follow_stream(backlogs, e, p);
        behind = stream->late_ticks >= SIM_BACKLOG_SECONDS ? behind : 0;
        most = behind > most ? behind : most;
        own = behind > own ? behind : own;
        worst = own > peak ? p : worst;
        peak = own > peak ? own : peak;
        if (own > stream->peaks.backlog && backlogs->c->scenario_end == NULL) {
            stream->peaks.backlog = own;
        }
    }
    if (most > 0 && backlog->records == 0) {
        begin_backlog(backlogs, e);
    }
    if (peak > backlog->records) {
        backlog->records = peak;
        backlog->partition = worst;
    }
    if (most > 0 && most >= exporter->sampled_peak) {
        exporter->sampled_peak = most;
        exporter->peak_at = backlogs->c->now;
    }
    if (backlog->records > 0) {
        find_recovery(backlogs, exporter);
    }
    if (most == 0 && backlog->records > 0) {
        end_backlog(backlogs, e);
    }
}

/* A fault without an end is a condition under which the exporters must keep up. */
static void note_conditions(struct sim_backlogs *backlogs) {
    const struct sim_cluster *c = backlogs->c;
    backlogs->is_under_load =
        c->phase == SIM_PHASE_CHAOS &&
        (sim_has_open_load(c->scenario) || c->now <= c->t0 + sim_load_end(c->scenario));
    backlogs->is_disturbed = backlogs->outage_ended_at + WG_SECOND > c->now;
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_active_fault *fault = &c->active[i];
        backlogs->is_disturbed |= !fault->row->is_momentary && fault->action.end != WG_TIME_NEVER;
    }
}

void sim_backlogs_tick(struct sim_backlogs *backlogs) {
    const struct sim_cluster *c = backlogs->c;
    note_conditions(backlogs);
    for (uint32_t i = 0; c->services != NULL && i < c->scenario->service_count; i++) {
        struct sim_pace_sample ring;
        if (sim_services_ring_counts(c->services, i, &ring.arrived, &ring.left)) {
            follow_pace(backlogs, &backlogs->readers[i], ring);
        }
    }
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

void sim_backlogs_add_warnings(const struct sim_backlogs *backlogs, struct wg_warnings *warnings) {
    const struct sim_cluster *c = backlogs->c;
    struct sim_shortfall rates;
    for (uint32_t i = 0; i < c->scenario->exporter_count * c->partition_count; i++) {
        const char *id = c->exporters[i / c->partition_count].id;
        if (sim_pace_falls_behind(&backlogs->streams[i].pace, &rates) ||
            sim_pace_falls_behind(&backlogs->streams[i].reading, &rates)) {
            struct wg_phrase text = wg_phrase(
                "the backlog of %s was still growing when the load ended: it exported %s of "
                "partition %u's %s records/s",
                id, wg_count(rates.leaving).text, i % c->partition_count + 1,
                wg_count(rates.arriving).text);
            wg_warnings_add(warnings, DOUBT_SLOW_EXPORTER, id, text.text);
        }
    }
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        const char *id = c->scenario->services[i].id;
        if (sim_pace_falls_behind(&backlogs->readers[i], &rates)) {
            struct wg_phrase text = wg_phrase(
                "the reader of %s took %s of %s records/s until the load ended, so a larger ring "
                "only delays the loss",
                id, wg_count(rates.leaving).text, wg_count(rates.arriving).text);
            wg_warnings_add(warnings, DOUBT_SLOW_READER, id, text.text);
        }
    }
}
