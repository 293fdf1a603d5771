/* The goals of the liveness phase. Each partition must reach them in order, all within one time
 * limit. The load continues, so a goal refers to what the leader had when the previous goal was
 * reached. Faults excuse nothing here: those that remain hit only brokers that are not needed. */
#include "sim/run/liveness.h"

#include "sim/base/text.h"
#include "sim/exporter_host/clock/library_timers.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/judges/gauges.h"
#include "sim/run/convergence.h"
#include "sim/run/faults/plan.h"
#include "sim/run/stable_core.h"

#include <stdarg.h>
#include <stdlib.h>

#define LIMIT (5 * WG_MINUTE) /* plus the time of two compactions */
#define OUTSIDE_LEADER_GRACE (30 * WG_SECOND) /* in which it may step down or be replaced */
#define COMPACTION_SLACK (15 * WG_SECOND)
/* Longer than the checkers' limits for timers, and for commands between partitions. */
#define OBSERVATION (20 * WG_SECOND)
#define OBSERVATION_WITH_PEERS (100 * WG_SECOND)

struct progress {
    uint32_t goal; /* index of the first one that is not reached */
    /* When the previous goal was reached: */
    wg_time since;
    wg_position committed;
    wg_index commit_index;
    uint64_t jobs_completed;
    wg_position *exporter_positions; /* on the leader */

    wg_position exported; /* the highest sum of positions that `exports` has seen */
    struct sim_wait_reason why;
};

struct sim_liveness {
    struct sim_cluster *c;
    struct sim_core core;
    wg_time began, deadline;
    wg_time faults_end; /* as planned; a wiped broker must not return earlier */
    wg_time connected;  /* when the last partition learned the leaders of the others */
    struct progress *partitions;
};

/* A replica in the core, and its partition's leader. */
struct replica {
    struct sim_liveness *phase;
    const struct sim_cluster *c;
    struct progress *progress;
    wg_partition_id p;
    const struct sim_broker *broker, *leader;
    struct wg_partition_view view;
};

/* Notes what is missing, and returns false. */
__attribute__((format(printf, 3, 4)))
static bool missing(const struct replica *r, const char *id, const char *format, ...) {
    struct sim_wait_reason *why = &r->progress->why;
    *why = (struct sim_wait_reason){.id = id, .partition = r->p, .exporter = -1};
    va_list args;
    va_start(args, format);
    vsnprintf(why->text, sizeof why->text, format, args);
    va_end(args);
    return false;
}

/* --- goals ------------------------------------------------------------------------------------ */

static bool follows_leader(const struct replica *r) {
    if (r->view.leader != r->leader->id) {
        return missing(r, "no-leader", "broker %u follows no current leader in partition %u",
                       r->broker->id, r->p);
    }
    return r->view.services_installed ||
           missing(r, "replica-not-installed", "broker %u has not finished installing partition %u",
                   r->broker->id, r->p);
}

static bool commits(const struct replica *r) {
    wg_index wanted = r->progress->commit_index + (r->c->scenario->workload_count > 0);
    return r->view.commit_index >= wanted ||
           missing(r, "entries-uncommitted",
                   "broker %u has not committed entry %llu of partition %u", r->broker->id,
                   (unsigned long long)wanted, r->p);
}

/* A command that a client sent after the previous goal, on a follower by replay. */
static bool processes(const struct replica *r) {
    return r->c->scenario->workload_count == 0 || r->view.last_processed > r->progress->committed ||
           missing(r, "replica-lags",
                   "broker %u has processed no command of partition %u after position %lld",
                   r->broker->id, r->p, (long long)r->view.last_processed);
}

static wg_position lower(wg_position a, wg_position b) { return a < b ? a : b; }

/* An exporter decides for itself when it flushes. The time that it needs for a backlog depends on
 * its sink, so the limit restarts while deliveries or acknowledgements approach the goal. */
static bool exports(const struct replica *r) {
    struct progress *progress = r->progress;
    wg_position sum = 0;
    bool reached = true;
    for (uint32_t e = 0; e < r->c->scenario->exporter_count; e++) {
        struct sim_export_gauge gauge = sim_gauge_export(r->c->judges, r->p, e);
        sum += lower(gauge.delivered, progress->committed);
        sum += lower(gauge.position, progress->committed);
        if (gauge.delivered < progress->committed && (r->leader->unconfigured >> e & 1) == 0 &&
            !sim_judges_had_all(r->c->judges, r->p, e, progress->committed)) {
            reached = missing(r, "records-missing",
                              "exporter \"%s\" has not received partition %u up to position %lld",
                              r->c->exporters[e].id, r->p, (long long)progress->committed);
            progress->why.exporter = (int32_t)e;
        }
    }
    if (!reached && sum > progress->exported) {
        progress->exported = sum;
        sim_proxies_note_progress(r->c->port);
        r->phase->deadline = r->c->now + LIMIT;
    }
    return reached;
}

static bool reaches_other_partitions(const struct replica *r) {
    bool sends = r->c->scenario->cluster.peers;
    for (wg_partition_id other = 1; sends && other <= sim_cluster_partitions(r->c); other++) {
        if (other != r->p &&
            wg_node_known_leader(r->broker->node, other) != sim_cluster_leader(r->c, other)) {
            return missing(r, "leader-unknown",
                           "broker %u does not know where to send commands for partition %u",
                           r->broker->id, other);
        }
    }
    return true;
}

/* Workers may be slower than the load, so that some jobs always wait. */
static bool offers_jobs(const struct replica *r) {
    return sim_gauge_jobs_completed(r->c->judges, r->p) > r->progress->jobs_completed ||
           !sim_has_abandoned_jobs(r->c, r->p, &r->progress->why);
}

static bool finishes_backups(const struct replica *r) {
    return !sim_has_backup_in_progress(r->c, &r->progress->why);
}

/* A change of exporters passes through all brokers in turn, and one of the configuration needs a
 * restart. Until then, a follower may keep its log for an exporter that the leader does not run. */
static bool has_leaders_exporters(const struct replica *r) {
    bool same = true;
    for (uint32_t e = 0; e < r->c->scenario->exporter_count; e++) {
        struct wg_exporter_setting own, leaders;
        wg_node_exporter_setting(r->broker->node, e, &own);
        wg_node_exporter_setting(r->leader->node, e, &leaders);
        same = same && own.enabled == leaders.enabled && own.version == leaders.version;
    }
    return same;
}

/* The remaining goals wait for periodic work. Without faults, the verify phase checks the same. */
static bool skips_periodic_work(const struct replica *r) {
    const struct sim_cluster *c = r->c;
    return c->active_count == 0 || c->run->brief || c->scenario->verify == SIM_VERIFY_BRIEF ||
           !has_leaders_exporters(r);
}

static wg_position exporter_position(const struct sim_broker *broker, wg_partition_id p,
                                     uint32_t exporter) {
    wg_position position;
    wg_status status = wg_node_exporter_position(broker->node, p, exporter, &position);
    return status == WG_OK ? position : WG_POSITION_NONE;
}

/* A new leader may have a lower position than its predecessor. One that lacks the exporter in its
 * configuration may have an idle director, which sends no positions. */
static bool learns_positions(const struct replica *r) {
    for (uint32_t e = 0; e < r->c->scenario->exporter_count && !skips_periodic_work(r); e++) {
        wg_position own = exporter_position(r->broker, r->p, e);
        if (sim_judges_owes(r->c->judges, r->p, e) && own < r->progress->exporter_positions[e] &&
            own < exporter_position(r->leader, r->p, e) &&
            (r->leader->unconfigured >> e & 1) == 0) {
            return missing(r, "position-not-distributed",
                           "broker %u has not learned that exporter \"%s\" has reached position "
                           "%lld of partition %u",
                           r->broker->id, r->c->exporters[e].id,
                           (long long)r->progress->exporter_positions[e], r->p);
        }
    }
    return true;
}

/* The time after which the checkers count an exported segment as overdue. */
static wg_time compaction_time(const struct sim_cluster *c) {
    return c->scenario->cluster.snapshot_period + c->scenario->cluster.distribution_interval +
           COMPACTION_SLACK;
}

static bool compacts(const struct replica *r) {
    wg_time installed = sim_gauge_services_since(r->c->judges, r->broker->id, r->p);
    wg_time since = installed > r->progress->since ? installed : r->progress->since;
    return skips_periodic_work(r) ||
           (r->c->now > since + compaction_time(r->c) &&
            sim_judges_cuttable(r->c->judges, r->broker->id, r->p) == 0) ||
           missing(r, "log-not-compacted",
                   "broker %u keeps segments of partition %u that nobody needs", r->broker->id,
                   r->p);
}

static bool (*const goals[])(const struct replica *) = {
    follows_leader, commits,          processes,        exports, reaches_other_partitions,
    offers_jobs,    finishes_backups, learns_positions, compacts};
#define GOAL_COUNT (sizeof goals / sizeof goals[0])

/* --- progress --------------------------------------------------------------------------------- */

static bool reaches_goal(struct replica *r) {
    if (r->broker->node == NULL || wg_node_inspect(r->broker->node, r->p, &r->view) != WG_OK) {
        return missing(r, "broker-down", "broker %u is down", r->broker->id);
    }
    if (r->view.failed) {
        return missing(r, "replica-failed", "broker %u has a failed replica of partition %u",
                       r->broker->id, r->p);
    }
    if (r->leader == NULL) {
        return missing(r, "no-leader", "partition %u has no leader", r->p);
    }
    return goals[r->progress->goal](r);
}

static void begin_next_goal(const struct replica *r) {
    struct progress *progress = r->progress;
    if (goals[progress->goal] == reaches_other_partitions) {
        r->phase->connected = r->c->now;
    }
    progress->goal++;
    progress->since = r->c->now;
    progress->jobs_completed = sim_gauge_jobs_completed(r->c->judges, r->p);
    progress->committed = sim_judges_last_position(r->c->judges, r->p);
    progress->commit_index = sim_judges_last_index(r->c->judges, r->p);
    for (uint32_t e = 0; e < r->c->scenario->exporter_count; e++) {
        progress->exporter_positions[e] = exporter_position(r->leader, r->p, e);
    }
}

/* Returns whether the partition has reached all goals. */
static bool advance(struct sim_liveness *phase, wg_partition_id p) {
    const struct sim_cluster *c = phase->c;
    const struct wg_partition_options *partition = &c->partitions[p - 1];
    wg_node_id leader = sim_cluster_leader(c, p);
    struct replica r = {.phase = phase, .c = c, .progress = &phase->partitions[p - 1], .p = p};
    if (leader != WG_NODE_NONE) {
        r.leader = c->brokers[leader];
        /* As a gateway learns it. A deposed leader with a stalled thread never redirects them. */
        sim_workload_set_leader(c->workload, p, leader);
    }
    while (r.progress->goal < GOAL_COUNT) {
        for (uint32_t m = 0; m < partition->member_count; m++) {
            r.broker = c->brokers[partition->members[m]];
            if (sim_nodes_has(&phase->core.members, r.broker->id) && !reaches_goal(&r)) {
                return false;
            }
        }
        SIM_ASSERT(r.leader != NULL);
        begin_next_goal(&r);
    }
    return true;
}

static void report(struct sim_liveness *phase, struct sim_wait_reason *why) {
    struct sim_cluster *c = phase->c;
    struct text what = {0};
    const char *before = "the stable core (broker ";
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        if (sim_nodes_has(&phase->core.members, id)) {
            text_format(&what, "%s%u", before, id);
            before = ", ";
        }
    }
    text_format(&what, ") is stuck %lld min after it was healed",
              (long long)((c->now - phase->began) / WG_MINUTE));
    sim_blame_stuck_core(c, phase->core.healed, why);
    sim_report_wait(c, why, text_terminate(&what));
    text_free(&what);
}

/* Timers, correlations and distributions have no goals. Their checkers' time limits must be able to
 * expire before the remaining faults end. */
static bool is_observing(const struct sim_liveness *phase) {
    const struct sim_cluster *c = phase->c;
    wg_time period = c->scenario->cluster.peers ? OBSERVATION_WITH_PEERS : OBSERVATION;
    return c->active_count > 0 && c->now < phase->connected + period;
}

bool sim_liveness_is_over(struct sim_liveness *phase) {
    struct sim_cluster *c = phase->c;
    struct progress *last = NULL; /* the partition that has reached the fewest goals */
    /* A coordinator that crashed while it stored a change reveals it only when it restarts. */
    if (sim_judges_change_is_pending(c->judges)) {
        sim_judges_not_checked_because(
            c->judges, SIM_UNCHECKED_NO_STABLE_CORE, -1,
            "a change of the cluster began after the stable core was chosen", 1);
        return true;
    }
    sim_core_start_brokers(c, &phase->core);
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        struct progress *progress = &phase->partitions[p - 1];
        if (!advance(phase, p) && (last == NULL || progress->goal < last->goal)) {
            last = progress;
        }
        if (c->now >= phase->began + OUTSIDE_LEADER_GRACE &&
            sim_core_heal_leader(c, &phase->core, p)) {
            phase->deadline = c->now + LIMIT;
        }
    }
    if (c->active_count > 0 && c->now < phase->faults_end) {
        return false;
    }
    if (last == NULL && is_observing(phase)) {
        return false;
    }
    if (last == NULL) {
        sim_situations_counts(c->situations)[SIM_MET_CORE_PROGRESS] += c->active_count > 0;
        return true;
    }
    if (c->now < phase->deadline + 2 * compaction_time(c)) {
        return false;
    }
    if (sim_library_timers_await(c->port)) { /* a client library may back off in real time */
        phase->deadline += SIM_AFTER_REAL_TIME;
        return false;
    }
    report(phase, &last->why);
    return true;
}

struct sim_liveness *sim_liveness_begin(struct sim_cluster *c) {
    struct sim_liveness *phase = sim_must_alloc(sizeof *phase);
    *phase = (struct sim_liveness){.c = c, .began = c->now, .deadline = c->now + LIMIT};
    phase->core = sim_core_form(c);
    phase->faults_end = sim_fault_plan_busy_until(c->faults);
    phase->partitions = sim_must_zeros(c->partition_count * sizeof *phase->partitions);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        phase->partitions[i].exporter_positions =
            sim_must_zeros((c->scenario->exporter_count + 1) * sizeof(wg_position));
    }
    return phase;
}

void sim_liveness_free(struct sim_liveness *phase) {
    for (uint32_t i = 0; i < phase->c->partition_count; i++) {
        free(phase->partitions[i].exporter_positions);
    }
    free(phase->partitions);
    free(phase);
}
