/* Whether all that was asked for has come to its end, and who waits for what if not.
 *
 * Convergence is bounded in virtual time, by more the longer exporters work through what is owed to
 * them, or workers through their jobs. When the bound is passed, the violation "liveness" names who
 * waits for what. */
#include "sim/run/convergence.h"

#include "sim/base/reasons.h"
#include "sim/exporter_host/clock/flush_timers.h"
#include "sim/exporter_host/refusals.h"
#include "sim/exporter_host/clock/library_timers.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/judges/gauges.h"
#include "sim/run/evidence.h"
#include "sim/run/operator/operator.h"
#include "sim/run/overload.h"
#include "sim/sinks/services/services.h"

#include <stdlib.h>
#include <string.h>

#define CONVERGE_LIMIT (5 * WG_MINUTE)
/* A backlog that becomes smaller from one minute to the next is waited for, within reason. */
#define BACKLOG_LOOK WG_MINUTE
#define BACKLOG_LIMIT (120 * WG_MINUTE)
#define ROOM_AGAIN (2 * WG_MINUTE) /* to work off what waited for room on a disk */
#define AFTER_PROGRESS (2 * WG_MINUTE) /* after the last poll, job or upload, for what waited */

void sim_report_wait(struct sim_cluster *c, const struct sim_wait_reason *why, const char *what) {
    struct sim_violation violation = {.invariant = "liveness",
                                      .blame = why->blame,
                                      .at = c->now,
                                      .partition = why->partition,
                                      .exporter = why->exporter};
    snprintf(violation.message, sizeof violation.message, "%s: %s", what, why->text);
    const char *refusal = c->services == NULL || why->exporter < 0 || why->partition == 0
                              ? ""
                              : sim_services_refusal(c->services, (uint32_t)why->exporter,
                                                     why->partition);
    if (refusal[0] != '\0') {
        size_t used = strlen(violation.message);
        snprintf(violation.message + used, sizeof violation.message - used,
                 "; its sink responded: %s",
                 refusal);
    }
    struct sim_reason reason = sim_reason(why->id);
    if (why->exporter >= 0 && why->partition != 0 && strcmp(why->id, SIM_REASON_DISKS_FULL) != 0) {
        reason = sim_refusals_reason(c->plugins.refusals, (uint32_t)why->exporter, why->partition,
                                     why->id);
    }
    if (why->exporter >= 0) {
        sim_evidence_note_threads(c, (uint32_t)why->exporter);
    }
    sim_judges_report(c->judges, reason, &violation);
}

/* Writes why partition `p` is not settled; false = it is. */
static bool unsettled(const struct sim_cluster *c, wg_partition_id p, struct sim_wait_reason *why) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    why->partition = p;
    if (sim_cluster_leader(c, p) == WG_NODE_NONE) {
        why->id = "no-leader";
        snprintf(why->text, sizeof why->text, "partition %u has no leader", p);
        return true;
    }
    for (uint32_t m = 0; m < o->member_count; m++) {
        const struct sim_broker *broker = c->brokers[o->members[m]];
        struct wg_partition_view view;
        if (broker->node == NULL || wg_node_inspect(broker->node, p, &view) != WG_OK) {
            why->id = "broker-down";
            snprintf(why->text, sizeof why->text, "broker %u is down", o->members[m]);
            return true;
        }
        if (view.failed || !view.services_installed) {
            why->id = view.failed ? "replica-failed" : "replica-not-installed";
            why->behind = broker;
            snprintf(why->text, sizeof why->text, "broker %u has %s partition %u", broker->id,
                     view.failed ? "a failed replica of" : "not finished installing", p);
            return true;
        }
    }
    why->partition = 0;
    return false;
}

bool sim_cluster_is_unsettled(const struct sim_cluster *c, struct sim_wait_reason *why) {
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        if (unsettled(c, p, why)) {
            return true;
        }
    }
    return false;
}

/* Whether a replica lags behind the leader in log, commit index or state. */
static bool replicas_differ(const struct sim_cluster *c, wg_partition_id p,
                            struct sim_wait_reason *why) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    struct wg_partition_view leader = {0};
    wg_node_id leading = sim_cluster_leader(c, p);
    why->partition = p;
    why->exporter = -1; /* one of another partition was looked at before */
    why->blame = SIM_BLAME_ENGINE;
    if (wg_node_inspect(c->brokers[leading]->node, p, &leader) != WG_OK ||
        leader.commit_index != leader.last_index) {
        why->id = "entries-uncommitted";
        snprintf(why->text, sizeof why->text,
                 "the leader of partition %u (broker %u) has uncommitted entries", p,
                 leading);
        return true;
    }
    for (uint32_t m = 0; m < o->member_count; m++) {
        struct wg_partition_view view;
        if (wg_node_inspect(c->brokers[o->members[m]]->node, p, &view) != WG_OK ||
            view.last_index != leader.last_index || view.commit_index != leader.commit_index ||
            view.last_processed != leader.last_processed) {
            why->id = "replica-lags";
            why->behind = c->brokers[o->members[m]];
            snprintf(why->text, sizeof why->text,
                     "broker %u lags in partition %u: last index %llu, commit index %llu, "
                     "processed position %lld; the leader has %llu, %llu and %lld",
                     o->members[m], p, (unsigned long long)view.last_index,
                     (unsigned long long)view.commit_index, (long long)view.last_processed,
                     (unsigned long long)leader.last_index,
                     (unsigned long long)leader.commit_index, (long long)leader.last_processed);
            return true;
        }
    }
    why->partition = 0;
    return false;
}

/* The position that the exporter must have acknowledged. Records behind the last one it takes move
 * its position only when it had acknowledged everything before they came by. */
static wg_position last_owed(const struct sim_cluster *c, wg_partition_id p, uint32_t exporter,
                             wg_position last) {
    if (!sim_judges_all_delivered(c->judges, p, exporter)) {
        return last;
    }
    struct sim_export_stats stats;
    sim_judges_export_stats(c->judges, exporter, p, &stats);
    wg_position highest = stats.accepted == 0 ? WG_POSITION_NONE : stats.sink_highest;
    return highest < last ? highest : last;
}

/* The slow calls of a user's exporter can delay the retries by more than the checkers expect. */
static int32_t refuser_of(const struct sim_cluster *c, wg_partition_id p) {
    int32_t refuser = sim_judges_refuser(c->judges, p);
    for (uint32_t e = 0; refuser < 0 && e < c->scenario->exporter_count; e++) {
        if (c->scenario->exporters[e].path != NULL &&
            sim_refusals_persist(c->plugins.refusals, e, p, c->now)) {
            refuser = (int32_t)e;
        }
    }
    return refuser;
}

/* Exporters get a record one after the other, so one that does not take it stops all. */
static void blame_refuser(const struct sim_cluster *c, wg_partition_id p,
                          struct sim_wait_reason *why) {
    int32_t refuser = refuser_of(c, p);
    if (refuser < 0) {
        return;
    }
    size_t used = strlen(why->text);
    snprintf(why->text + used, sizeof why->text - used,
             "; exporter \"%s\" fails or does not return, which blocks the partition",
             c->exporters[refuser].id);
    why->exporter = refuser;
    why->blame = SIM_BLAME_PLUGIN;
}

static bool not_exported(const struct sim_cluster *c, wg_partition_id p,
                         struct sim_wait_reason *why) {
    wg_position last = sim_judges_last_position(c->judges, p);
    const struct sim_broker *leader = c->brokers[sim_cluster_leader(c, p)];
    if (last <= 0) {
        return false; /* nothing was ever committed */
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_position stored = WG_POSITION_NONE;
        if (!sim_judges_owes(c->judges, p, e)) {
            continue;
        }
        why->partition = p;
        why->exporter = (int32_t)e;
        why->blame =
            sim_judges_had_all(c->judges, p, e, INT64_MAX) ? SIM_BLAME_PLUGIN : SIM_BLAME_ENGINE;
        wg_position owed = last_owed(c, p, e, last);
        if (wg_node_exporter_position(leader->node, p, e, &stored) != WG_OK || stored < owed) {
            why->id = "exporter-lags";
            char acknowledged[32] = "nothing";
            if (stored != WG_POSITION_NONE) {
                snprintf(acknowledged, sizeof acknowledged, "position %lld", (long long)stored);
            }
            snprintf(why->text, sizeof why->text,
                     "exporter \"%s\" has acknowledged %s in partition %u, which is at position "
                     "%lld (leader: broker %u)",
                     c->exporters[e].id, acknowledged, p, (long long)owed, leader->id);
            blame_refuser(c, p, why);
            return true;
        }
        if (!sim_judges_all_delivered(c->judges, p, e)) {
            why->id = "records-missing";
            snprintf(why->text, sizeof why->text,
                     "some records of partition %u (last position %lld) are missing from the sink "
                     "of exporter \"%s\"",
                     p, (long long)last, c->exporters[e].id);
            blame_refuser(c, p, why);
            return true;
        }
    }
    return false;
}

bool sim_has_abandoned_jobs(const struct sim_cluster *c, wg_partition_id p,
                            struct sim_wait_reason *why) {
    uint64_t jobs = sim_judges_abandoned_jobs(c->judges, p);
    if (jobs > 0) {
        *why = (struct sim_wait_reason){.blame = SIM_BLAME_ENGINE, .partition = p, .exporter = -1};
        why->id = "jobs-abandoned";
        snprintf(why->text, sizeof why->text,
                 "%llu job(s) of partition %u were not given to the workers that polled for them",
                 (unsigned long long)jobs, p);
    }
    return jobs > 0;
}

bool sim_has_backup_in_progress(const struct sim_cluster *c, struct sim_wait_reason *why) {
    wg_partition_id p;
    int64_t backup;
    if (!sim_judges_backup_goes_on(c->judges, &p, &backup)) {
        return false;
    }
    *why = (struct sim_wait_reason){.id = "backup-in-progress", .partition = p, .exporter = -1};
    snprintf(why->text, sizeof why->text, "backup %lld of partition %u is still in progress",
             (long long)backup, p);
    return true;
}

/* A change that is still in progress concerns no single partition. */
static bool has_unfinished_change(const struct sim_cluster *c, struct sim_wait_reason *why) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct sim_wait_reason found = {.blame = SIM_BLAME_ENGINE, .exporter = -1};
        wg_node_id node;
        found.id = sim_judges_change_remainder(c->judges, p, &node, found.text, sizeof found.text);
        if (found.id != NULL) {
            found.partition = node == WG_NODE_NONE ? 0 : p;
            found.behind = node == WG_NODE_NONE ? NULL : c->brokers[node];
            *why = found;
            return true;
        }
    }
    return false;
}

bool sim_has_work_left(const struct sim_cluster *c, struct sim_wait_reason *why) {
    *why = (struct sim_wait_reason){.blame = SIM_BLAME_ENGINE, .exporter = -1};
    if (sim_cluster_is_unsettled(c, why)) {
        return true;
    }
    if (sim_operator_waits(c, why->text, sizeof why->text)) {
        why->id = "operation-pending";
        return true;
    }
    if (sim_has_backup_in_progress(c, why)) {
        return true;
    }
    if (!sim_workload_idle(c->workload)) {
        why->id = "workload-unfinished";
        sim_workload_describe_pending(c->workload, c->now, why->text, sizeof why->text);
        return true;
    }
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        if (replicas_differ(c, p, why) || not_exported(c, p, why) ||
            sim_has_abandoned_jobs(c, p, why)) {
            return true;
        }
    }
    return has_unfinished_change(c, why);
}

bool sim_has_not_converged(const struct sim_cluster *c, struct sim_wait_reason *why) {
    if (sim_has_work_left(c, why)) {
        return true;
    }
    const char *service = c->services == NULL ? NULL : sim_services_settling(c->services);
    if (service != NULL) {
        *why = (struct sim_wait_reason){.blame = SIM_BLAME_PLUGIN, .exporter = -1};
        why->id = "service-unsettled";
        snprintf(why->text, sizeof why->text,
                 "exporters still have unfinished work in service \"%s\"",
                 service);
    }
    return service != NULL;
}

/* --- patience --------------------------------------------------------------------------------- */

/* Records of a partition that are still to come to exporters, over all of them. */
static uint64_t backlog(const struct sim_cluster *c, wg_partition_id p) {
    uint64_t sum = 0;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        struct sim_export_stats stats = {0};
        sim_judges_export_stats(c->judges, e, p, &stats);
        sum += stats.waiting;
    }
    return sum;
}

/* Positions that isolated exporters have yet to acknowledge. Their threads work in real time. */
static wg_position unacknowledged(const struct sim_cluster *c) {
    wg_position sum = 0;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            if (c->scenario->exporters[e].isolated != 0 && sim_judges_owes(c->judges, p, e)) {
                wg_position left = sim_judges_last_position(c->judges, p) -
                                   sim_gauge_export(c->judges, p, e).position;
                sum += left > 0 ? left : 0;
            }
        }
    }
    return sum;
}

/* What is owed in one partition. */
struct owed {
    uint64_t backlog; /* when it was looked at last */
    bool shrinks;     /* it was less than the time before */
    wg_position last, earlier_last; /* of the log, at these two times */
};

struct sim_patience {
    wg_time began, ends, ends_for_good, look_at;
    wg_time rested_at; /* see sim_patience_note_rest; 0 = never */
    wg_time overdue;  /* spent on waiting for a flush before real time was granted */
    uint64_t backlog; /* of all partitions */
    bool shrinks;
    wg_time short_at; /* when a disk was last seen with too little room to process commands */
    bool had_room;    /* a disk had room again shortly before the end: that was waited for once */
    uint32_t upgraded; /* sim_operator_upgraded at the last look */
    uint64_t jobs_completed; /* by workers, at the last look */
    wg_position unacknowledged; /* see exporters_advanced */
    struct owed *partitions;
};

struct sim_patience *sim_patience_new(const struct sim_cluster *c) {
    struct sim_patience *patience = sim_must_alloc(sizeof *patience);
    *patience = (struct sim_patience){.began = c->now,
                                      .ends = c->now + CONVERGE_LIMIT,
                                      .ends_for_good = c->now + BACKLOG_LIMIT,
                                      .look_at = c->now + BACKLOG_LOOK,
                                      .upgraded = sim_operator_upgraded(c)};
    patience->jobs_completed = sim_workload_counters(c->workload).jobs_completed;
    patience->partitions = sim_must_alloc(c->partition_count * sizeof *patience->partitions);
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        wg_position last = sim_judges_last_position(c->judges, p);
        patience->partitions[p - 1] = (struct owed){backlog(c, p), false, last, last};
        patience->backlog += patience->partitions[p - 1].backlog;
    }
    return patience;
}

void sim_patience_free(struct sim_patience *patience) {
    free(patience->partitions);
    free(patience);
}

static void look_at_backlog(const struct sim_cluster *c, struct sim_patience *patience) {
    uint64_t sum = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct owed *owed = &patience->partitions[p - 1];
        uint64_t left = backlog(c, p);
        wg_position last = sim_judges_last_position(c->judges, p);
        *owed = (struct owed){left, left < owed->backlog, last, owed->last};
        sum += left;
    }
    patience->shrinks = sum < patience->backlog;
    patience->backlog = sum;
    patience->look_at += BACKLOG_LOOK;
}

static bool is_short_of_room(const struct sim_cluster *c) {
    bool is = false;
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        uint64_t free_bytes = sim_disk_free_bytes(c->brokers[id]->disk);
        is = is || free_bytes < c->scenario->cluster.min_free_processing;
    }
    return is;
}

/* Whether workers have completed a job since the last call. */
static bool workers_advanced(const struct sim_cluster *c, struct sim_patience *patience) {
    uint64_t before = patience->jobs_completed;
    patience->jobs_completed = sim_workload_counters(c->workload).jobs_completed;
    return patience->jobs_completed > before;
}

/* Only a new minimum counts, so that the wait ends even if the log keeps growing. Early on, clients
 * still add records, and progress would not extend the wait anyway. */
static bool exporters_advanced(const struct sim_cluster *c, struct sim_patience *patience) {
    wg_position left = unacknowledged(c);
    bool is_early = c->now < patience->began + CONVERGE_LIMIT - AFTER_PROGRESS;
    if (!is_early && left >= patience->unacknowledged) {
        return false;
    }
    patience->unacknowledged = left;
    return !is_early;
}

static bool transfers_snapshot(const struct sim_cluster *c) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        if (sim_gauge_transfer_advanced(c->judges, p) > c->now - WG_SECOND) {
            return true;
        }
    }
    return false;
}

static bool has_acknowledged(const struct sim_cluster *c, wg_partition_id p, wg_position last) {
    bool has = true;
    for (uint32_t e = 0; has && e < c->scenario->exporter_count; e++) {
        has = !sim_judges_owes(c->judges, p, e) ||
              sim_gauge_export(c->judges, p, e).position >= last_owed(c, p, e, last);
    }
    return has;
}

/* Brokers can write for a long time without clients, as when they resend commands that flow control
 * rejects. An exporter that buffers records then always has some that are not acknowledged. */
static bool awaits_only_new_records(const struct sim_cluster *c, const struct sim_wait_reason *why,
                                    const struct sim_patience *patience) {
    bool awaits = strcmp(why->id, sim_reason_name(REASON_EXPORTER_LAGS)) == 0 &&
                  patience->partitions[why->partition - 1].earlier_last <
                      sim_judges_last_position(c->judges, why->partition);
    for (wg_partition_id p = 1; awaits && p <= sim_cluster_partitions(c); p++) {
        awaits = has_acknowledged(c, p, patience->partitions[p - 1].earlier_last);
    }
    return awaits;
}

bool sim_patience_is_worn_out(const struct sim_cluster *c, const struct sim_wait_reason *why,
                              struct sim_patience *patience) {
    if (c->now >= patience->look_at) {
        look_at_backlog(c, patience);
    }
    if (patience->upgraded != sim_operator_upgraded(c)) { /* each restart disrupts the cluster */
        patience->upgraded = sim_operator_upgraded(c);
        patience->ends = c->now + CONVERGE_LIMIT;
    }
    patience->short_at = is_short_of_room(c) ? c->now : patience->short_at;
    bool has_again = patience->short_at != 0 && patience->short_at != c->now &&
                     c->now - patience->short_at < ROOM_AGAIN;
    if (c->now >= patience->ends && has_again && !patience->had_room) {
        patience->had_room = true;
        patience->ends = c->now + ROOM_AGAIN;
    }
    if (c->now >= patience->ends && c->now < patience->ends_for_good &&
        (patience->shrinks || awaits_only_new_records(c, why, patience))) {
        patience->ends += BACKLOG_LOOK;
    }
    /* How long workers stay after their last work is not up to the engine, and their polls write
     * records. Nor is the bandwidth of the backup store or the network, or the number of jobs. */
    bool advances =
        workers_advanced(c, patience) || sim_purge_waits_for_upload(c) || transfers_snapshot(c);
    bool is_busy = sim_workload_lingers(c->workload, c->now) ||
                   (advances && c->now < patience->ends_for_good);
    if (exporters_advanced(c, patience)) {
        sim_proxies_note_progress(c->port);
        patience->overdue = 0;
        is_busy = true;
    }
    if (is_busy && patience->ends < c->now + AFTER_PROGRESS) {
        patience->ends = c->now + AFTER_PROGRESS;
    }
    if (c->now < patience->ends + sim_services_ack_delay(c->services)) {
        return false;
    }
    if (sim_flush_is_awaited(c->port, c->now, c->now - patience->ends + patience->overdue)) {
        return false;
    }
    if (sim_library_timers_await(c->port)) {
        patience->overdue += c->now - patience->ends;
        patience->ends = c->now + SIM_AFTER_REAL_TIME;
    }
    return c->now >= patience->ends;
}

void sim_patience_note_rest(const struct sim_cluster *c, struct sim_patience *patience) {
    patience->rested_at = c->now;
}

bool sim_patience_saw_recent_rest(const struct sim_cluster *c,
                                  const struct sim_patience *patience) {
    return patience->rested_at != 0 && c->now - patience->rested_at < CONVERGE_LIMIT;
}

static void add_story(struct sim_wait_reason *why, const char *story) {
    if (strstr(why->text, story) != NULL) {
        return; /* partitions share disks */
    }
    size_t used = strlen(why->text);
    snprintf(why->text + used, sizeof why->text - used, "; %s", story);
}

/* What there is to say for the engine in partition `p`. */
struct excuse {
    char story[240]; /* empty = nothing */
    bool slow;       /* exporters get on, but slower than their load */
    bool full;       /* its disks are too small */
    bool unfit;      /* they are too small or too slow */
    bool stalled;    /* an exporter call outlasts the wait, or has only just ended */
    bool stuck;      /* one replica has no space to catch up, which excuses no missing record */
    bool held;       /* a disk is full because of an exporter */
    struct sim_log_holder holder;
};

static bool is_stalled(const struct sim_cluster *c, wg_partition_id p, char *story, size_t size) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    for (uint32_t m = 0; m < o->member_count; m++) {
        wg_time until = sim_judges_stalled_until(c->judges, o->members[m]);
        if (until > c->now - 2 * BACKLOG_LOOK) {
            snprintf(story, size, "a slow exporter call blocks broker %u until %lld s into the run",
                     o->members[m], (long long)((until - c->t0) / WG_SECOND));
            return true;
        }
    }
    return false;
}

/* Calls that keep sending what the service rejects are slow because of the exporter. */
static bool is_rejected_by_service(const struct sim_cluster *c, wg_partition_id p) {
    bool is_rejected = c->services != NULL && sim_services_throttle(c->services, p);
    for (uint32_t e = 0; c->services != NULL && e < c->scenario->exporter_count; e++) {
        is_rejected |= sim_services_refusal(c->services, e, p)[0] != '\0';
    }
    return is_rejected;
}

static struct excuse excuse_of(const struct sim_cluster *c, wg_partition_id p, bool slow,
                               const struct sim_broker *behind) {
    struct excuse excuse = {.slow = slow};
    char *story = excuse.story;
    bool full = sim_overload_is_full(c, p, story, sizeof excuse.story);
    excuse.stuck =
        !full && behind != NULL && sim_overload_is_stuck(c, behind, story, sizeof excuse.story);
    excuse.held = full && sim_overload_is_held(c, p, story, sizeof excuse.story, &excuse.holder);
    excuse.full = full && !excuse.held;
    excuse.unfit = !excuse.held && (full || sim_overload_is_slow(c, p, story, sizeof excuse.story));
    excuse.stalled = !excuse.held && !excuse.unfit && refuser_of(c, p) < 0 &&
                     !is_rejected_by_service(c, p) &&
                     is_stalled(c, p, story, sizeof excuse.story);
    return excuse;
}

/* Load and sinks, or load and disks, do not fit together: then nobody but the scenario is to blame
 * that not all has come through, or the exporter that fills the disks. Weighed for each partition;
 * what concerns none of them (clients that are not done) is excused by any. */
static void find_excuse(struct sim_cluster *c, struct sim_wait_reason *why,
                        const struct sim_patience *patience) {
    bool found = false, full = false;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct excuse excuse = excuse_of(c, p, patience->partitions[p - 1].shrinks,
                                         why->partition == p ? why->behind : NULL);
        if (excuse.slow || excuse.unfit || excuse.stalled || excuse.held) {
            sim_judges_excuse_backlog(c->judges, p,
                                      excuse.held ? excuse.holder.blame : SIM_BLAME_CONFIGURATION);
        }
        if (excuse.full) {
            sim_judges_note_full_disks(c->judges, p);
        }
        bool concerns = why->partition == 0 || why->partition == p;
        full = full || (concerns && (excuse.full || excuse.stuck));
        if (found || !concerns) {
            continue;
        }
        if (excuse.story[0] != 0) {
            add_story(why, excuse.story);
        }
        bool blameless = why->blame != SIM_BLAME_ENGINE;
        if (excuse.held && !blameless) {
            why->blame = excuse.holder.blame;
            why->exporter = excuse.holder.exporter;
            found = true;
        } else if (((excuse.slow || excuse.stalled) && why->exporter >= 0) ||
                   ((excuse.unfit || excuse.stalled || excuse.stuck) && !blameless)) {
            why->blame = SIM_BLAME_CONFIGURATION;
            found = true;
        }
    }
    if (full && why->blame == SIM_BLAME_CONFIGURATION) {
        why->id = SIM_REASON_DISKS_FULL;
    }
}

void sim_give_up(struct sim_cluster *c, struct sim_wait_reason *why,
                 const struct sim_patience *patience) {
    sim_judges_report_failed_upgrades(c->judges);
    if (!c->run->is_probe) { /* which is too short to weigh excuses */
        find_excuse(c, why, patience);
    }
    char what[80];
    snprintf(what, sizeof what, "the cluster did not converge during %lld min without faults",
             (long long)((c->now - patience->began) / WG_MINUTE));
    sim_report_wait(c, why, what);
}

/* Each broker of the core is needed, so one full disk is enough to stop it. */
void sim_blame_stuck_core(const struct sim_cluster *c, struct sim_node_set core,
                          struct sim_wait_reason *why) {
    const struct wg_partition_options *o = &c->partitions[why->partition - 1];
    char story[240] = "";
    bool full = false;
    for (uint32_t m = 0; m < o->member_count && !full; m++) {
        full = sim_nodes_has(&core, o->members[m]) &&
               sim_overload_stops_broker(c, c->brokers[o->members[m]], story, sizeof story);
    }
    struct sim_log_holder holder;
    if (full && sim_overload_is_held(c, why->partition, story, sizeof story, &holder)) {
        why->blame = holder.blame;
        why->exporter = holder.exporter;
    } else if (full || sim_overload_is_slow(c, why->partition, story, sizeof story)) {
        why->blame = SIM_BLAME_CONFIGURATION;
        why->id = full ? SIM_REASON_DISKS_FULL : why->id;
    } else if (why->exporter >= 0) {
        blame_refuser(c, why->partition, why);
    } else if (strcmp(why->id, "replica-not-installed") == 0 &&
               sim_overload_restarts_transfers(c, why->partition, story, sizeof story)) {
        why->blame = SIM_BLAME_CONFIGURATION;
    }
    add_story(why, story);
}
