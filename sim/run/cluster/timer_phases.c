/* See timer_phases.h. */
#include "sim/run/cluster/timer_phases.h"

#include "reports/moment.h"
#include "sim/run/cluster/cluster.h"

#define PHASE_STREAM UINT32_C(0x7a5e0000)

enum site { DISTRIBUTION, SNAPSHOTS, BACKUPS };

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
    }
    struct wg_moment *moment = c->run->first_moment;
    if (moment != NULL && every > 0) {
        wg_time since_last = (moment->at_ns + every - c->first_backup_at) % every;
        moment->distance_ns[WG_TIMER_BACKUP] = every - since_last;
    }
}

void sim_timer_phases_end(struct sim_cluster *c) { set_head_starts(c, 0, 0); }
