/* See timer_phases.h. */
#include "sim/run/cluster/timer_phases.h"

#include "reports/moment.h"
#include "reports/phrase.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/warnings.h"
#include "sim/exporter_host/clock/flush_phase.h"
#include "sim/run/cluster/cluster.h"

#define PHASE_STREAM UINT32_C(0x7a5e0000)

enum site { DISTRIBUTION, SNAPSHOTS, BACKUPS, FLUSHES };

/* Whole milliseconds, from 0 to below `period`. */
static wg_time head_start(struct sim_stream *stream, enum site site, wg_time period) {
    return period > 0 ? sim_between(stream, site, 0, period / WG_MS - 1) * WG_MS : 0;
}

static void set_head_starts(struct sim_cluster *c, wg_time distribution, wg_time snapshots) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        c->brokers[id]->options.distribution_head_start = distribution;
        c->brokers[id]->options.snapshot_head_start = snapshots;
    }
}

static bool varies_flushes(const struct sim_scenario *scenario) {
    return !scenario->old.fixed_flush_phase && scenario->exporter_count > 0;
}

void sim_timer_phases_begin(struct sim_cluster *c) {
    const struct sim_cluster_options *options = &c->scenario->cluster;
    wg_time every = options->store.every;
    c->first_backup_at = every;
    if (c->scenario->has_any_phase) {
        struct sim_stream stream;
        sim_stream_init(&stream, c->choices, SIM_CONCERN_SCHEDULE, PHASE_STREAM);
        wg_time distribution = head_start(&stream, DISTRIBUTION, options->distribution_interval);
        set_head_starts(c, distribution, head_start(&stream, SNAPSHOTS, options->snapshot_period));
        c->first_backup_at -= head_start(&stream, BACKUPS, every);
        if (varies_flushes(c->scenario)) {
            sim_flush_phase_set(c->port,
                                (uint32_t)sim_between(&stream, FLUSHES, 0, SIM_FLUSH_PHASES - 1));
        }
    }
    struct wg_moment *moment = c->run->first_moment;
    if (moment != NULL && every > 0) {
        wg_time since_last = (moment->at_ns + every - c->first_backup_at) % every;
        moment->distance_ns[WG_TIMER_BACKUP] = every - since_last;
    }
}

wg_time sim_timer_phases_end(struct sim_cluster *c) {
    wg_time idle = sim_flush_phase_idle_time(c->port);
    set_head_starts(c, 0, 0);
    sim_flush_phase_set(c->port, 0);
    return idle;
}

static bool has_fixed_time(const struct sim_scenario *scenario) {
    bool found = scenario->step_count > 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        found |= scenario->faults[i].trigger == SIM_AT;
    }
    return found;
}

/* A scenario that switches the phases off, and has no range, asks for one phase. */
void sim_timer_phases_warn(const struct sim_cluster *c, struct wg_run_result *result) {
    const struct sim_scenario *scenario = c->scenario;
    const struct wg_moment *moment = c->run->first_moment;
    if (c->port == nullptr || !varies_flushes(scenario) || !has_fixed_time(scenario) ||
        (!scenario->has_any_phase && moment == nullptr)) {
        return;
    }
    wg_time range = moment != nullptr ? moment->latest_ns - moment->earliest_ns : 0;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const char *id = scenario->exporters[i].id;
        wg_time interval = sim_flush_phase_fixed_interval(c->port, i);
        /* An interval that was measured includes the time of a flush. */
        if (interval - interval / 10 > range) {
            struct wg_phrase text =
                wg_phrase("%s flushes every %s, at the same times in each seed", id,
                          wg_span(interval).text);
            wg_warnings_add(&result->warnings, DOUBT_FIXED_FLUSH, id, text.text);
        }
    }
}
